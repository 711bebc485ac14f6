/*
 * audit_run.h - one audit: what audit.c reads, and audit_stocks.c and audit_orders.c check. Private
 * to them.
 */
#ifndef LEDGER_AUDIT_RUN_H
#define LEDGER_AUDIT_RUN_H

#include <stdatomic.h>

#include "records/time_record.h"
#include "state.h"
#include "versions.h"

/* What a stock's alarms of one kind say. */
struct alarm {
    bool is_on;    /* as the last one says, if that */
    bool is_known; /* has not ended by age */
};

enum {
    AUDIT_BUCKETS = 4096,
    AUDIT_SUSPECT_LEVELS = 50000, /* about so many at most are compared one by one */
};

/* The units of a stock level that orders and transfers account for. */
struct level_units {
    uint64_t held;      /* by open lines of orders */
    uint64_t confirmed; /* of those, by confirmed orders */
    uint64_t waiting;   /* units that they wait for */
    uint64_t incoming;  /* by transfers */
};

struct suspect_level {
    size_t key_at; /* in audit_run.keys */
    size_t key_len;
    struct level_units stated; /* by the stock level */
    struct level_units summed;
};

/* The stock level whose history is being read. */
struct stock_total {
    struct stock_record stock;
    /* what the history says, row by row */
    int64_t on_hand;
    int64_t reserved;
    int64_t backordered;
    int64_t confirmed;
    uint64_t version;
    struct row_link last_dated;
    bool begun;
    /* By so much orders may hold more than there is: since the entry that the last row was of */
    int64_t overcommitted;
    uint64_t index;
    bool is_cut; /* its first rows may have ended by age */
    struct alarm low;
    struct alarm short_of_units; /* overcommitted */
    bool has_available;          /* the last row is of ledger version 4, and ends with these: */
    int64_t available;
    STOCK_MARKS(QUANTITY_MEMBER, )
};

/* Each sum is that of the summaries and their records with opposite signs: 0 if they match. */
struct audit_summaries {
    struct hash128 rows;
    struct hash128 orders;
    struct ledger_position rows_from; /* the history rows that have a summary */
    struct ledger_position rows_end;
    int64_t last_ms;
};

struct audit_run {
    struct ledger_store store;
    struct ledger_audit *audit;
    const atomic_bool *stop; /* NULL: nobody will */
    struct stock_total total;
    struct buffer total_key; /* empty: there is no such stock level */
    /* audit_balances.c */
    uint64_t *balances;   /* AUDIT_BUCKETS of them */
    const bool *suspects; /* for each balance: an earlier run did not end it at 0 */
    uint64_t *filter;     /* of the stock levels' keys */
    uint64_t filter_words;
    struct suspect_level *levels; /* in key order */
    uint32_t level_count;
    uint32_t level_capacity;
    struct buffer keys;
    struct buffer full_key; /* kind and key of the record at hand */
    struct order_lines order_lines;
    struct failed_lines failed_lines;
    struct transfer_lines transfer_lines;
    struct clock_record clock;
    struct time_record times;
    struct ledger_position old_end; /* rows from before it have places if their keys come before */
    struct ledger_key old_from;     /* this one */
    int64_t cut_ms; /* when the last change was made that may have ended by age; -1: none has */
    bool has_clock;
    bool has_digest;
    struct ledger_position named_from; /* the first row that the order of changes names, and */
    struct hash128 rows_named;         /* sums over the keys of rows, from there on */
    struct hash128 rows_found;
    struct audit_summaries summaries;
    uint64_t units_shipped;   /* sums over units and the times at which they are expected: as */
    uint64_t units_expected;  /* transfers say, and as the stocks' arrivals do */
    uint64_t count_lines;     /* records, and */
    uint64_t lines_of_counts; /* those that counts have */
    struct adjustments_record adjustments; /* as the ledger counts them, and */
    uint64_t adjustments_found;
    uint64_t adjustments_indexed; /* those that should have a PENDING row, and */
    uint64_t rows_of_pending;
    int64_t import_tag;     /* of the last import record */
    uint64_t waiting_lines; /* and stocks that have units for those who wait */
    uint64_t backorder_records;
    struct users_record users; /* as the ledger counts them, and */
    uint64_t users_found;
    uint64_t user_tokens;
    uint64_t token_rows;
    uint64_t disabled_warehouses;
    uint64_t rows_of_disabled;
    uint64_t rows_of_expiry;
    uint64_t rows_of_purge;
    uint64_t records_to_expire;
    uint64_t records_to_purge;
};

/* Counts it, and keeps its words if there is room. */
void audit_violation(struct audit_run *run, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Is the row there, as it should be? */
bool audit_row(struct audit_run *run, const struct ledger_key *row, const char *what,
               struct bytes id, struct error *error);
bool audit_is_id(struct bytes id);

/* ---- audit_summaries.c ---- */

/* Each is called with the record at hand: a record of the change feed, then a history row. */
void audit_change_summary(struct audit_run *run, struct bytes record);
void audit_summarized_row(struct audit_run *run, struct ledger_position at, struct bytes value);
/* A closed order, then a purge row. */
void audit_closed_order(struct audit_run *run, const struct ledger_key *row, struct bytes value);
bool audit_order_summary(struct audit_run *run, struct bytes key, struct bytes value,
                         struct error *error);
/* True if this value is a summary, and the row may have one. The key begins with its kind. */
bool audit_is_order_summary(const struct audit_run *run, struct bytes row_key, struct bytes value);
void audit_summary_sums(struct audit_run *run);

/* ---- audit_balances.c ---- */

/* Like audit_row, for the expiry and purge rows, which are too many to look up. */
bool audit_due_row(struct audit_run *run, const struct ledger_key *row, const char *what,
                   struct bytes id, struct error *error);
/* The record at hand is such a row. */
void audit_due_row_found(struct audit_run *run, struct bytes value);
/* First the number of stock levels, then each of them in key order, then the references. */
void audit_expect_levels(struct audit_run *run, uint64_t count);
void audit_level_found(struct audit_run *run, struct bytes key, const struct stock_record *stock);
/* Returns false if the stock level does not exist. */
bool audit_refer_to_level(struct audit_run *run, struct stock_key level, struct level_units units);
/* Once all records are read: reports what does not balance. */
void audit_balances(struct audit_run *run);
/* Chooses what a second run examines. Returns false if everything balances. */
bool audit_select_suspects(const struct audit_run *run, bool suspects[AUDIT_BUCKETS]);

/* ---- the records ---- */

/* One record each, in the order of check_records. They are false only if the store has
 * failed. */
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
audit_record audit_backorder;
audit_record audit_user;
audit_record audit_token;
/* Once all are read. */
void audit_user_sums(struct audit_run *run);
/* Compares the last stock level with its history, all of which has been read. */
void audit_end_stock(struct audit_run *run);

#endif
