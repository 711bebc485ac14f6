/*
 * changes.h - the order of all history rows: recording it, and reading it.
 */
#ifndef LEDGER_QUERIES_CHANGES_H
#define LEDGER_QUERIES_CHANGES_H

#include "state.h"

/* The history row ledger->state.sub has been written, with this hash: counts it, and from version 2
 * on notes whose it is. */
void ledger_note_change(struct ledger *ledger, struct stock_key level, struct hash128 row_hash);
/* The end of an entry: what has been noted gets a record if it is enough for one; else it stays in
 * ledger->changes, which the clock's record keeps. */
void ledger_end_changes(struct ledger *ledger);
/* The changes that the clock's record has kept. */
bool ledger_load_changes(struct ledger *ledger, struct bytes changes, struct error *error);

/* What purging needs to know about the rows that a record names. */
struct change_summary {
    struct hash128 rows_hash; /* their share of the digest */
    int64_t last_ms;          /* the stored time of the last one */
};

/* Takes a record apart. */
struct change_reader {
    struct reader in;
    struct ledger_position next;
    bool has_summary; /* known once all changes are read */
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
/* False at the end, and where it is damaged: reader_finished(&reader->in) tells which. */
bool ledger_read_change(struct change_reader *reader, struct change *change);
/* Returns the hash of its history row. A missing row is a storage error. */
struct hash128 ledger_hash_change(struct ledger *ledger, const struct change *change);
/* An older one gets its place: in a record of its own. */
void ledger_place_change(struct ledger *ledger, const struct change *change);
/* Its history row; views last until the store is called again. */
bool ledger_load_change(struct ledger *ledger, const struct change *change,
                        struct history_record *row, struct error *error);

#endif
