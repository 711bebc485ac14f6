/*
 * changes.h - writes and reads the change feed, which lists all history rows in log order.
 *
 * A "change" is a reference to one history row. Changes are buffered, and then stored together in a
 * CHANGES record.
 */
#ifndef LEDGER_QUERIES_CHANGES_H
#define LEDGER_QUERIES_CHANGES_H

#include "state.h"

/* Call this after writing a history row. Advances ledger->state.sub, which numbers the rows within
 * a log entry. From ledger version 2 on, also adds the row to the change feed. */
void ledger_register_change(struct ledger *ledger, struct stock_key level, struct hash128 row_hash);
/* Called at the end of a log entry. Writes the buffered changes as a CHANGES record if there are at
 * least MIN_CHANGES_PER_RECORD. Otherwise they stay in ledger->changes. That buffer is persisted as
 * part of the ledger's clock record, which every entry writes. */
void ledger_end_changes(struct ledger *ledger);
/* Restores the buffered changes from the clock record. Returns false if they are damaged. */
[[nodiscard]] bool ledger_load_changes(struct ledger *ledger, struct bytes changes,
                                       struct error *error);

/* A summary of the history rows that a CHANGES record references. It lets the ledger purge those
 * rows without reading them. */
struct change_summary {
    struct hash128 rows_hash; /* the rows' contribution to the digest */
    int64_t last_ms;          /* the stored time of the last row */
};

/* A parser for a CHANGES record. */
struct change_reader {
    struct reader in;
    struct ledger_position next;
    bool has_summary; /* valid once all changes have been read */
    struct change_summary summary;
};
struct change {
    struct ledger_position at;
    struct stock_key level;
};
static inline struct change_reader change_reader_of(struct bytes changes)
{
    return (struct change_reader){.in = reader_of(changes)};
}
/* Reads the next change. Returns false at the end of the record or if the record is damaged.
 * reader_finished(&reader->in) is true only in the first case. */
bool ledger_read_change(struct change_reader *reader, struct change *change);
/* Returns the hash of the change's history row. A missing row is a storage error. */
struct hash128 ledger_hash_change(struct ledger *ledger, const struct change *change);
/* Adds a change from ledger version 1 to the change feed, in a record of its own. */
void ledger_index_old_change(struct ledger *ledger, const struct change *change);
/* Loads the change's history row. The row's texts are valid until the next call on the store. */
[[nodiscard]] bool ledger_load_change(struct ledger *ledger, const struct change *change,
                                      struct history_record *row, struct error *error);

#endif
