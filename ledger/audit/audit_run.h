/*
 * audit_run.h - the state of one audit run. Private to ledger/audit: audit.c reads the records, and
 * the other files check them.
 */
#ifndef LEDGER_AUDIT_RUN_H
#define LEDGER_AUDIT_RUN_H

#include <stdatomic.h>

#include "ledger/audit_options.h"
#include "ledger/versions.h"
#include "records/time_record.h"
#include "state.h"

/* The state of one kind of alert, according to a stock level's history. */
struct alert_state {
    bool is_on;    /* state after the last alert row; valid if is_known */
    bool is_known; /* false if the last alert row may have been purged */
};

enum {
    AUDIT_BUCKETS = 4096,
    AUDIT_SUSPECT_LEVELS = 50000, /* approximate limit on levels compared individually */
};

/* The units of a stock level that orders and transfers account for. */
struct level_units {
    uint64_t held;        /* held by open order lines */
    uint64_t confirmed;   /* the part of `held` for confirmed orders */
    uint64_t backordered; /* backordered by orders */
    uint64_t incoming;    /* in transit in transfers */
};

/* A stock level that a second audit run compares individually. The audit hashes stock levels into
 * buckets. Each bucket has a checksum, its "balance", which must end at 0 (audit_balances.c). A
 * bucket whose balance did not end at 0 in the first run is "suspect", and so are its stock
 * levels. */
struct suspect_level {
    size_t key_offset; /* offset in audit_run.keys */
    size_t key_len;
    struct level_units stated; /* according to the stock level's record */
    struct level_units summed; /* according to the orders and transfers */
};

/* The stock levels that are known to exist (audit_level_set.c). */
struct level_set {
    uint64_t *slots;
    uint64_t slot_count;
    uint64_t vacancies; /* how many more levels fit */
};

/* The stock level whose history is being read. */
struct level_totals {
    struct stock_record stock;
    /* Running values, according to the history rows read so far. */
    int64_t on_hand;
    int64_t reserved;
    int64_t backordered;
    int64_t confirmed;
    uint64_t version;
    /* Position of the last row with occurred_ms set. See check_dated. */
    struct row_link last_dated;
    /* True once a row that creates the stock level or moves units has been read. */
    bool has_rows;
    /* The maximum by which reserved units may exceed sellable units in the rows of log entry
     * `index` (check_overcommitted). */
    int64_t overcommitted;
    uint64_t index;    /* the log entry that wrote the last row checked */
    bool is_truncated; /* the level's oldest rows may have been purged */
    struct alert_state low;
    struct alert_state overcommitted_alert;
    /* True if the last row is from ledger version 4 or later. The members below are then the values
     * after that row. */
    bool has_available;
    int64_t available;
    /* Expands to the int64_t members `damaged` and `inspection`. */
    STOCK_MARKS(QUANTITY_MEMBER, )
};

/* The state for checking purge summaries. Purging a record subtracts its hash from the state
 * digest. A purge summary stores such hashes in advance, so that records can be purged without
 * being read.
 *
 * `rows` (for history rows) and `orders` are the differences between the stored hashes and the
 * actual ones. Both end at 0 if the summaries are correct. */
struct audit_summaries {
    struct hash128 rows;
    struct hash128 orders;
    struct ledger_position rows_from; /* start of the range of rows that have a summary */
    struct ledger_position rows_end;
    int64_t last_ms; /* last_ms of the previous summary of rows; it must never decrease */
};

struct audit_run {
    struct ledger_store store;
    struct ledger_audit *audit;
    const struct ledger_audit_options *options;
    struct level_set level_set;
    bool has_lookup_failed; /* audit_level_exists could not read the store, and has set `error` */
    struct error *error;
    struct level_totals total;
    struct buffer current_level_key; /* key of the stock level in `total`; empty if none */
    /* State of audit_balances.c. */
    uint64_t *balances;           /* array of AUDIT_BUCKETS */
    const bool *suspects;         /* per bucket: an earlier run found it unbalanced */
    struct suspect_level *levels; /* in key order */
    uint32_t level_count;
    uint32_t level_capacity;
    struct buffer keys;
    struct buffer full_key; /* kind and key of the current record */
    struct order_lines order_lines;
    struct failed_lines failed_lines;
    struct transfer_lines transfer_lines;
    struct clock_record clock;
    struct time_record times;
    struct ledger_position old_end; /* end of the history rows of ledger version 1 */
    struct ledger_key old_from;     /* key of the first such row not yet in the change feed */
    int64_t purged_until_ms;        /* time of the last purged history row; -1 if none */
    bool has_clock;
    bool has_digest;
    struct ledger_position feed_start; /* position of the first row in the change feed */
    struct hash128 feed_keys_hash;     /* hash sum of the row keys in the change feed */
    struct hash128 history_keys_hash;  /* the same sum over the history rows */
    struct audit_summaries summaries;
    uint64_t transfers_hash;       /* hash sum of the transfers' quantities and arrival times */
    uint64_t arrivals_hash;        /* the same sum over the arrival records */
    uint64_t count_lines_found;    /* number of count line records */
    uint64_t count_lines_expected; /* number of lines that belong to a count */
    struct adjustments_record adjustments; /* the ledger's stored totals */
    uint64_t adjustments_found;
    uint64_t adjustments_indexed; /* adjustments that should have a PENDING row */
    uint64_t pending_rows;
    int64_t import_tag;                  /* tag of the last import record read */
    uint64_t expected_backorder_records; /* backordered lines, plus levels with units to allocate */
    uint64_t backorder_records;
    struct users_record users; /* the ledger's stored totals */
    uint64_t users_found;
    uint64_t user_tokens; /* tokens listed in user records; must equal token_rows */
    uint64_t token_rows;
    uint64_t disabled_warehouses;
    uint64_t disabled_rows;
    uint64_t levels_with_quotas;
    uint64_t quota_tables;
    uint64_t quota_changes; /* number of QUOTA_DUE rows that the tables should have */
    uint64_t quota_due_rows;
    uint64_t expiry_rows;
    uint64_t purge_rows;
    uint64_t records_to_expire; /* must equal expiry_rows */
    uint64_t records_to_purge;  /* must equal purge_rows */
    struct {
        uint64_t levels_with_units; /* stock levels that have units in lots */
        uint64_t tables_with_units;
        uint64_t tables_due; /* lot tables with a due time; must equal due_rows */
        uint64_t due_rows;
        /* Checks pinned units, which are held for orders that asked for a specific lot. Orders add
         * to this checksum, and lot tables subtract from it. It must end at 0. */
        uint64_t pin_checksum;
    } lots;
};

/* Counts a violation, and stores its message unless the list of messages is full. */
void audit_violation(struct audit_run *run, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Reports a violation if the index row is missing or has an invalid value. Returns false only if
 * the store fails. */
[[nodiscard]] bool audit_row(struct audit_run *run, const struct ledger_key *row, const char *what,
                             struct bytes id, struct error *error);
bool audit_is_id(struct bytes id);
/* Visits the records with from <= key < to. Unlike the visitor of a store's scan, this one may call
 * the store. Returns false if the store fails or the audit is cancelled. */
[[nodiscard]] bool audit_range(struct audit_run *run, const struct ledger_key *from,
                               const struct ledger_key *to, store_visit visit, void *context,
                               struct error *error);

/* ---- audit_level_set.c ---- */

void audit_level_set_init(struct level_set *set, uint64_t levels, size_t max_bytes);
/* In these two functions, `hash` is the hash of the stock level's key. */
void audit_level_set_add(struct level_set *set, struct hash128 hash);
/* Returns whether the stock level exists. May read the store. If the read fails, this returns true,
 * and the audit fails after the current record. */
bool audit_level_exists(struct audit_run *run, struct bytes key, struct hash128 hash);

/* ---- audit_summaries.c ---- */

/* The first function adds the hash in a change-feed record's summary to summaries.rows. The second
 * subtracts the hash of a history row, if a summary covers that row. */
void audit_change_summary(struct audit_run *run, struct bytes record);
void audit_summarized_row(struct audit_run *run, struct ledger_position at, struct bytes value);
/* The first function adds the summary that a closed order should have to summaries.orders. The
 * second subtracts the summary that the order's purge row has. */
void audit_closed_order(struct audit_run *run, const struct ledger_key *row, struct bytes value);
[[nodiscard]] bool audit_order_summary(struct audit_run *run, struct bytes key, struct bytes value,
                                       struct error *error);
/* Returns whether row_key is the key of an order's purge row, `value` decodes as a summary, and the
 * ledger version supports summaries. row_key begins with the kind byte. */
bool audit_is_order_summary(const struct audit_run *run, struct bytes row_key, struct bytes value);
void audit_summary_sums(struct audit_run *run);

/* ---- audit_balances.c ---- */

/* Checks that `row`, an expiry or purge row, exists. There are too many such rows to look up one by
 * one. Instead, this adds the row's hash to a bucket's balance, and audit_due_row_found subtracts
 * the hash when the row is read. Only rows in suspect buckets are looked up with audit_row. */
[[nodiscard]] bool audit_due_row(struct audit_run *run, const struct ledger_key *row,
                                 const char *what, struct bytes id, struct error *error);
/* Subtracts the current record, an expiry or purge row, from its balance. */
void audit_due_row_found(struct audit_run *run, struct bytes value);
/* Call this for each stock level in key order, before any call of audit_refer_to_level. */
void audit_level_found(struct audit_run *run, struct bytes key, const struct stock_record *stock);
/* Adds an order's or transfer's units to the stock level's balance. Returns false if the stock
 * level does not exist. May read the store. */
bool audit_refer_to_level(struct audit_run *run, struct stock_key level, struct level_units units);
/* Reports the balances that are not 0. Call it after all records have been read. */
void audit_balances(struct audit_run *run);
/* Selects the buckets for a second run to examine. Returns false if all balances are 0. */
bool audit_select_suspects(const struct audit_run *run, bool suspects[AUDIT_BUCKETS]);

/* ---- the records ---- */

/* Checks one record. check_records determines the order of the calls. Returns false only if the
 * store fails. */
typedef bool audit_record(struct audit_run *run, struct bytes key, struct bytes value,
                          struct error *error);
audit_record audit_meta;
audit_record audit_stock;
audit_record audit_order;
audit_record audit_changes;
audit_record audit_history;
audit_record audit_request;
audit_record audit_transfer, audit_closed_transfer;
audit_record audit_arrivals;
audit_record audit_count;
audit_record audit_adjustment;
audit_record audit_pending;
audit_record audit_import;
audit_record audit_cutoffs;
audit_record audit_backorder;
audit_record audit_quotas, audit_quota_due;
audit_record audit_purchase_counter;
audit_record audit_pool;
audit_record audit_user;
audit_record audit_token;
/* Checks the numbers of users and tokens, after all records have been read. */
void audit_user_sums(struct audit_run *run);
/* Checks the numbers of quota tables and their schedule rows, after all records have been read. */
void audit_quota_sums(struct audit_run *run);
/* Compares the current stock level with its history, after all its rows have been read. */
void audit_end_stock(struct audit_run *run);

/* ---- audit_lots.c ---- */

[[nodiscard]] bool audit_lot(struct audit_run *run, struct bytes key, struct bytes value,
                             struct error *error);
[[nodiscard]] bool audit_lot_table(struct audit_run *run, struct bytes key, struct bytes value,
                                   struct error *error);
[[nodiscard]] bool audit_empty_lot(struct audit_run *run, struct bytes key, struct bytes value,
                                   struct error *error);
[[nodiscard]] bool audit_lot_due(struct audit_run *run, struct bytes key, struct bytes value,
                                 struct error *error);
void audit_order_lots(struct audit_run *run, struct bytes id, const struct order_record *order);
void audit_lot_sums(struct audit_run *run);

#endif
