/*
 * ledger.h - the state machine: log entries in, verdicts and record changes out. Deterministic: the
 * same entries give the same records, byte for byte, on every node. No I/O of its own, no clock, no
 * thread, no randomness.
 *
 * Purpose: the rules of stock and orders - reserve, deduct, release, all or nothing over an order's
 * lines, exactly once. Ownership: the caller owns the store and keeps it until ledger_close;
 * results and records that are handed out view memory of the ledger that is valid until the next
 * call. Threads: one at a time. Units: milliseconds of Unix time; quantities in units of stock.
 * Errors: ledger_apply is total over commands - every command gets a verdict. It fails only when
 * the store fails, the entry is damaged, or the entry was written by a newer version: the node must
 * stop then, for its state can no longer follow the log.
 */
#ifndef LEDGER_LEDGER_H
#define LEDGER_LEDGER_H

#include <stdatomic.h>

#include "base/hash.h"
#include "ledger/command.h"
#include "ledger/record.h"
#include "ledger/store.h"
#include "ledger/user.h"

struct ledger;

/* Reads clock and digest from the store (an empty store is a new ledger). NULL and a reason
 * if the store can't be read or was written by a newer version. */
struct ledger *ledger_open(struct ledger_store store, struct error *error);
/* The same by a program that knows versions up to this one: for tests of upgrades. */
struct ledger *ledger_open_knowing(struct ledger_store store, uint16_t version_known,
                                   struct error *error);
void ledger_close(struct ledger *ledger);
/* For simulations that must come to it: another budget of an entry than LIMIT_ENTRY_LINES, the same
 * on all nodes. */
void ledger_bound_entries(struct ledger *ledger, uint32_t lines);

struct ledger_result {
    enum ledger_verdict verdict;
    bool more;         /* another result of the same command follows: it is one of a batch's */
    uint32_t refused;  /* of a whole batch: the place of the command that was refused, from 1 on */
    const char *words; /* which case of the verdict it was; NULL: ledger_verdict_text says it all */
    bool replayed;
    uint64_t log_index;
    uint32_t log_position;
    enum order_state order_state; /* ORDER_STATE_NONE where no order is meant */
    bool existed;
    int64_t expires_at_ms; /* 0: none; in ledger time, as of now */
    const struct ledger_failed_line *failed_lines;
    uint32_t failed_line_count;
    /* Of a command with `sources` that was granted: what the order has, and where. */
    const struct ledger_line *placed_lines;
    uint32_t placed_line_count;
    bool has_count; /* of a command on a count that is there: as it is now */
    struct count_totals count;
    /* Of a Reserve with `allow_backorder` that was granted: units that the order waits for. */
    const struct ledger_line *backordered_lines;
    uint32_t backordered_line_count;
    uint64_t adjustment; /* the number by which it waits for a second person, or has waited */
    bool has_stock;      /* SetStock, AdjustStock; ApproveAdjustment, but for its repetition */
    struct bytes stock_sku;
    uint32_t stock_warehouse;
    struct stock_record stock;
    int64_t correction; /* SetStock from ledger version 4 on: by how much on_hand changed */
    bool has_undo;      /* UndoImport: as it is now */
    struct undo_totals undo;
};

/* Gets the result of each command, in order, and its place in the entry; a batch has a result for
 * each of its commands. Must not call the ledger. */
typedef void (*ledger_result_visit)(void *context, uint32_t position,
                                    const struct ledger_result *result);

/* Visits the key of each stock level that the entry's commands name, for a store that reads ahead.
 * It guesses, and stops silently where the entry is damaged. */
void ledger_visit_named_stock(struct ledger *ledger, struct bytes entry,
                              void (*visit)(void *context, struct bytes key), void *context);

/* Applies the entry at `index`: first what is due (expiry, trimming), then the commands, as many as
 * its budget allows: from version 2 on none begins once those before it have touched
 * LIMIT_ENTRY_LINES lines. What is left is not executed and not visited; it leaves no trace, and
 * may be put into another entry. The first command always runs. visit may be NULL. The changes are
 * in the store, not yet committed: the caller commits them with the index.
 */
bool ledger_apply(struct ledger *ledger, uint64_t index, struct bytes entry,
                  ledger_result_visit visit, void *context, struct error *error);

/* The same on a thread that has little time: gives up as soon as the entry touches more lines than
 * `most`: those that commands name, and those of orders that are read; each command counts as one
 * more. False, with *gave_up: the store's owner must drop the changes, and the ledger be closed. */
bool ledger_try(struct ledger *ledger, uint64_t index, struct bytes entry, uint32_t most,
                ledger_result_visit visit, void *context, bool *gave_up, struct error *error);
/* Returns a new ledger that is as `given_up` was before ledger_try, once the store has dropped the
 * changes; NULL on failure. Unlike ledger_open, it does not search for the next expiry and purge,
 * which means passing the tombstones of all earlier ones. */
struct ledger *ledger_reopen(const struct ledger *given_up, struct error *error);

/* ---- what the node needs to know between entries ---- */

/* What a leader writes into the headers of entries. */
unsigned ledger_version(const struct ledger *ledger);
/* The stamp of the last entry; 0 before the first. */
int64_t ledger_time_ms(const struct ledger *ledger);
/* By how much ledger time was set back in total, and whether it can be set back once more. */
int64_t ledger_rewound_ms(const struct ledger *ledger);
bool ledger_can_rewind(const struct ledger *ledger);
/* How far ledger time is ahead of the clocks whose requests it accepts as well; 0 if it is not. */
int64_t ledger_accepted_lead_ms(const struct ledger *ledger);
/* How much longer an order is kept than a request id. */
int64_t ledger_order_spare_ms(const struct ledger *ledger);
/* Sum of all outage credits, less ledger_rewound_ms. A hold kept as expiry e (hold time) ends at
 * ledger time e + credits. */
int64_t ledger_credits_ms(const struct ledger *ledger);
/* Ledger time from which an entry would have something to expire or trim, or to give to those who
 * wait; INT64_MAX if nothing is
 * kept. May be early, never late. The leader proposes an empty entry (a tick) then, if nothing else
 * is written. */
int64_t ledger_next_due_ms(const struct ledger *ledger);
/* Could there be orders that will expire? May be true where there are none any more, never false
 * where there are. */
bool ledger_has_holds(const struct ledger *ledger);
/* When the oldest open confirmed order was confirmed; 0 if there is none. */
int64_t ledger_oldest_confirmed_ms(const struct ledger *ledger);
struct hash128 ledger_digest(const struct ledger *ledger);
/* Every node whose incarnation was ever registered, those too that are no members any more, by
 * their ids. The visitor must not call the ledger. And how many were since the ledger was opened.
 */
typedef void (*ledger_node_visit)(void *context, uint64_t node_id, uint64_t incarnation);
bool ledger_list_nodes(struct ledger *ledger, ledger_node_visit visit, void *context,
                       struct error *error);
uint64_t ledger_nodes_registered(const struct ledger *ledger);
/* The incarnation registered for the node; false if none is. */
bool ledger_node_incarnation(struct ledger *ledger, uint64_t node_id, uint64_t *incarnation,
                             bool *found, struct error *error);
/* For a state that another cluster begins with: whose nodes they were says nothing about its own.
 * No entry does this, and no replica may do it alone. The changes are in the store, not committed.
 */
bool ledger_forget_nodes(struct ledger *ledger, struct error *error);

/* ---- reads ---- */

/* *found tells; false only on a store error. An id that no command could name is not found. Views
 * are valid until the next call. */
bool ledger_get_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                      struct stock_record *stock, bool *found, struct error *error);
/* The order as answers show it: `state` is what became of it, and `expires_ms` when its hold ends,
 * or would have ended. */
bool ledger_get_order(struct ledger *ledger, struct bytes order_id, struct order_record *order,
                      bool *found, struct error *error);

/* *found: somebody has put it. */
bool ledger_get_warehouse(struct ledger *ledger, uint32_t warehouse,
                          struct warehouse_record *record, bool *found, struct error *error);

/* As they are now; the defaults if nobody has changed them. */
bool ledger_get_settings(struct ledger *ledger, struct settings_record *settings,
                         struct error *error);

/* Who may do what. By the name, or by a token's hash: *found, then it is the user's, whether or not
 * it has ended. */
bool ledger_get_user(struct ledger *ledger, struct bytes name, struct user_record *user,
                     bool *found, struct error *error);
bool ledger_get_token_user(struct ledger *ledger, struct bytes hash, struct user_record *user,
                           bool *found, struct error *error);
/* Log index of the entry that has changed a user last, or a token; 0: none ever has. As long as it
 * is the same, so are all users. */
uint64_t ledger_users_changed(const struct ledger *ledger);

/* The transfer in transit, or the last one that was `closed` under this id. */
bool ledger_get_transfer(struct ledger *ledger, struct bytes transfer_id, bool closed,
                         struct transfer_record *transfer, bool *found, struct error *error);

/* Units that are expected in a stock at one time, whatever transfers bring them. */
struct ledger_arrival {
    int64_t expected_ms; /* 0: nobody has said */
    int64_t quantity;
};

/* A SKU in one warehouse. */
struct ledger_stock_place {
    uint32_t warehouse;
    bool disabled; /* it takes no new holds */
    struct stock_record stock;
    /* Of its `incoming`, if a time was named: */
    int64_t arriving; /* expected from now until then */
    int64_t overdue;  /* was expected before now */
    int64_t undated;  /* nobody has said when */
    int64_t promisable;
    const struct ledger_arrival *arrivals; /* the first three, by time */
    uint32_t arrival_count;
};

/* In all of them together. A sum that fits no int64_t is INT64_MAX. */
struct ledger_stock_sum {
    int64_t on_hand;
    int64_t reserved;
    int64_t available; /* where new holds are taken */
    int64_t incoming;
    int64_t arriving;
    int64_t overdue;
    int64_t undated;
    int64_t promisable;                      /* what can be promised for that time */
    const struct ledger_stock_place *places; /* by warehouse; none: there is no such SKU */
    uint32_t place_count;
};

/* For which time, and when that is asked. */
struct ledger_promise_time {
    int64_t now_ms;
    int64_t by_ms;
};

/* `by` NULL: nothing is to be promised. *most_records is how many may be read, and is lowered by
 * those that were; where it does not suffice the sum is refused: an ERROR_ARGUMENT. */
bool ledger_sum_stock(struct ledger *ledger, struct bytes sku, const struct ledger_promise_time *by,
                      uint32_t *most_records, struct ledger_stock_sum *sum, struct error *error);

/* Judges a Reserve for a new order without changing anything: its lines, replaces, sources, split,
 * split_lines and allow_backorder. Sets the result's failed lines, and its placed lines if there
 * are sources and no line failed. Lines that ledger_lines_check refuses fail with
 * MALFORMED_COMMAND, sums that overflow with OVERFLOW. */
bool ledger_check_stock(struct ledger *ledger, const struct ledger_command *reserve,
                        struct ledger_result *result, struct error *error);

/* Lists go from a cursor (empty: the beginning; else what the visitor was last given) and visit
 * until it returns false. The cursor is opaque bytes; one that does not parse, or is another
 * list's, is refused: false, and the error is an ERROR_ARGUMENT. */
typedef bool (*ledger_stock_visit)(void *context, struct bytes sku, uint32_t warehouse,
                                   const struct stock_record *stock, struct bytes cursor);
typedef bool (*ledger_history_visit)(void *context, const struct history_record *row,
                                     struct bytes cursor);
typedef bool (*ledger_warehouse_visit)(void *context, uint32_t number,
                                       const struct warehouse_record *warehouse,
                                       struct bytes cursor);
bool ledger_list_warehouses(struct ledger *ledger, struct bytes cursor,
                            ledger_warehouse_visit visit, void *context, struct error *error);
/* By name. */
typedef bool (*ledger_user_visit)(void *context, const struct user_record *user,
                                  struct bytes cursor);
bool ledger_list_users(struct ledger *ledger, struct bytes cursor, ledger_user_visit visit,
                       void *context, struct error *error);
typedef bool (*ledger_transfer_visit)(void *context, struct bytes transfer_id,
                                      const struct transfer_record *transfer, struct bytes cursor);
bool ledger_list_transfers(struct ledger *ledger, bool closed, struct bytes cursor,
                           ledger_transfer_visit visit, void *context, struct error *error);
/* What waits for a second person, by number. */
typedef bool (*ledger_adjustment_visit)(void *context, uint64_t number,
                                        const struct adjustment_record *adjustment,
                                        struct bytes cursor);
bool ledger_list_adjustments(struct ledger *ledger, struct bytes cursor,
                             ledger_adjustment_visit visit, void *context, struct error *error);
/* Of SKUs that begin with the prefix; it may be empty. */
bool ledger_list_stock(struct ledger *ledger, struct bytes prefix, struct bytes cursor,
                       ledger_stock_visit visit, void *context, struct error *error);
/* The same, but may leave out levels that are not in the `wanted` warehouse, so that the work for
 * each SKU is bounded. The visitor sees all that are read, and can end a page there. */
bool ledger_list_warehouse_stock(struct ledger *ledger, struct bytes prefix, uint32_t wanted,
                                 struct bytes cursor, ledger_stock_visit visit, void *context,
                                 struct error *error);
bool ledger_list_history(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                         struct bytes cursor, ledger_history_visit visit, void *context,
                         struct error *error);

/* Stocktakings. *found: it is there, open or closed. */
bool ledger_get_count(struct ledger *ledger, struct bytes count_id, struct count_record *count,
                      bool *found, struct error *error);
/* Sets *all if the count has lines, at most LIMIT_LINES, and `accept` is true of each one's SKU. */
bool ledger_count_skus_are(struct ledger *ledger, const struct count_record *count,
                           bool (*accept)(void *context, struct bytes sku), void *context,
                           bool *all, struct error *error);
typedef bool (*ledger_count_visit)(void *context, struct bytes count_id,
                                   const struct count_record *count, struct bytes cursor);
bool ledger_list_counts(struct ledger *ledger, struct bytes cursor, ledger_count_visit visit,
                        void *context, struct error *error);

enum ledger_count_lines { COUNT_LINES_COUNTED, COUNT_LINES_DIFFERENT, COUNT_LINES_TO_COUNT };
/* A line beside its stock. */
struct ledger_counted {
    struct bytes sku;
    struct count_line line;
    struct stock_record stock; /* now */
    bool is_stale;             /* it can't be posted: to be counted again */
};
/* By SKU; none if there is no such count. A list looks at a bounded number of records: `stopped` as
 * in ledger_list_orders. */
typedef bool (*ledger_counted_visit)(void *context, const struct ledger_counted *line,
                                     struct bytes cursor);
bool ledger_list_count_lines(struct ledger *ledger, struct bytes count_id,
                             enum ledger_count_lines which, struct bytes cursor,
                             ledger_counted_visit visit, void *context, struct buffer *stopped,
                             struct error *error);

struct ledger_order_filter {
    enum order_state state;    /* as answers tell it; NONE: any */
    struct bytes sku;          /* orders with a line of it; empty: all */
    uint32_t warehouse;        /* of that line; 0: any */
    int64_t expires_before_ms; /* ACTIVE only; 0: whenever */
    bool confirmed_only;       /* open confirmed orders, oldest first */
};
/* Those whose state is ACTIVE by the ends of their holds, else by their ids. A list looks at a
 * bounded number of orders, whether they are shown or not: then `stopped` has the cursor to go on
 * from; it is empty at the end, and where the visitor has ended the list. */
typedef bool (*ledger_order_visit)(void *context, struct bytes order_id,
                                   const struct order_record *order, struct bytes cursor);
bool ledger_list_orders(struct ledger *ledger, const struct ledger_order_filter *filter,
                        struct bytes cursor, ledger_order_visit visit, void *context,
                        struct buffer *stopped, struct error *error);

/* ---- all changes, in the order of the log ---- */

/* A change's place: the entry that made it, and its place among the changes of that. */
struct ledger_position {
    uint64_t index;
    uint32_t sub;
};

static inline bool ledger_position_is_before(struct ledger_position a, struct ledger_position b)
{
    return a.index < b.index || (a.index == b.index && a.sub < b.sub);
}

typedef bool (*ledger_change_visit)(void *context, struct bytes sku, uint32_t warehouse,
                                    const struct history_record *row);
/* Visits the changes from *at on, whatever their stocks, and moves *at after the last one that was
 * visited; LIMIT_CHANGES_PER_RECORD at most in one call. *at stays where it is if there is none.
 * The visitor must not call the ledger; views are valid until it returns; false stops. */
bool ledger_list_changes(struct ledger *ledger, struct ledger_position *at,
                         ledger_change_visit visit, void *context, struct error *error);
/* The same backwards: the changes before *at, the last one first; *at ends at the last that was
 * visited. */
bool ledger_list_changes_back(struct ledger *ledger, struct ledger_position *at,
                              ledger_change_visit visit, void *context, struct error *error);
/* The first change that can be listed: the oldest place that can be asked for. Older ones have
 * ended by age, or are of version 1 and get their places still. Once there was a change there
 * always is a first one. */
bool ledger_first_change(struct ledger *ledger, struct ledger_position *first, bool *found,
                         struct error *error);

/* The last change that has ended by age, and when it was made: with it all older ones are gone, of
 * whatever stock. False: none has. */
bool ledger_trimmed_history(const struct ledger *ledger, struct ledger_position *last,
                            int64_t *last_ms);

/* Has history been found that is too old, and has not been exported (settings.h)? */
bool ledger_history_waits(const struct ledger *ledger);

/* Is no command to come to the log but those that change settings? Whatever stands there is
 * executed all the same. */
bool ledger_is_read_only(const struct ledger *ledger);

/* ---- finding changes ---- */

/* What is 0 or empty asks for nothing. */
struct ledger_history_filter {
    struct bytes sku;      /* changes of this stock; empty: of all, in the order of the log */
    uint32_t warehouse;    /* ... in this warehouse; with a SKU 0 is 1 */
    struct bytes order_id; /* changes for this order; without a SKU it must be there */
    struct bytes actor;
    int64_t since_ms; /* made at this time or later */
    int64_t until_ms; /* ... and before this one; 0: no end */
    bool newest_first;
};

typedef bool (*ledger_found_visit)(void *context, struct bytes sku, uint32_t warehouse,
                                   const struct history_record *row, struct bytes cursor);
/* Visits the changes that are meant, from after the cursor on, until the visitor returns false.
 * Looks at a bounded number, whether they are meant or not: `stopped` as of ledger_list_orders. */
bool ledger_find_changes(struct ledger *ledger, const struct ledger_history_filter *filter,
                         struct bytes cursor, ledger_found_visit visit, void *context,
                         struct buffer *stopped, struct error *error);
/* Of what was asked for from since_ms on, changes up to this time are not there, or not all of
 * them; 0: they are. Older ones have ended by age. And for a while after the ledger was raised,
 * what version 1 did stands in each stock's own history only. */
int64_t ledger_incomplete_until_ms(const struct ledger *ledger, bool by_stock, int64_t since_ms);

/* ---- sums, and stocks of a past time ---- */

/* What the changes of one kind have moved. A sum that an int64_t can't hold stays at its end. */
struct ledger_kind_sum {
    uint64_t count;
    int64_t units;    /* whichever way; of orders those, too, that they wait for */
    int64_t smallest; /* by one change */
    int64_t largest;
    int64_t on_hand_change;
    int64_t reserved_change;
};

/* `kinds` by enum history_op. */
typedef bool (*ledger_sums_visit)(void *context, struct bytes sku, uint32_t warehouse,
                                  const struct ledger_kind_sum kinds[HISTORY_KINDS],
                                  struct bytes cursor);
/* What a long read does now and then, after some milliseconds' work: it may rest. False: the read
 * is to end, and fails. */
struct ledger_breaks {
    bool (*take)(void *context);
    void *context;
};
/* Sums up the changes that are meant, of each stock that has some: of one, or of all by SKU, then
 * warehouse. May read millions of rows, so it is for another thread than the one that applies.
 * breaks may be NULL. After LIMIT_SUMMED_ROWS it ends with the stock it is at: `stopped` as of
 * ledger_list_orders. */
bool ledger_sum_changes(struct ledger *ledger, const struct ledger_history_filter *filter,
                        struct bytes cursor, const struct ledger_breaks *breaks,
                        ledger_sums_visit visit, void *context, struct buffer *stopped,
                        struct error *error);

struct ledger_past_stock {
    bool found; /* it was there */
    int64_t on_hand;
    int64_t reserved;
    int64_t created_ms; /* when it was made, if that was later, too; 0: there is none */
};
typedef bool (*ledger_past_visit)(void *context, struct bytes sku, uint32_t warehouse,
                                  const struct ledger_past_stock *stock, struct bytes cursor);
/* As they were when all that this time has is done: those of the keys, whose quantity says nothing,
 * each once; or all that were there, as ledger_list_stock. */
bool ledger_get_past_stocks(struct ledger *ledger, int64_t at_ms, const struct ledger_line *keys,
                            uint32_t count, ledger_past_visit visit, void *context,
                            struct error *error);
bool ledger_list_past_stock(struct ledger *ledger, int64_t at_ms, struct bytes cursor,
                            ledger_past_visit visit, void *context, struct buffer *stopped,
                            struct error *error);

/* The same in two steps, for who wants few of them: whose the changes are, and the row of one.
 * *found false: it is not kept any more. */
typedef bool (*ledger_name_visit)(void *context, struct ledger_position at, struct bytes sku,
                                  uint32_t warehouse);
bool ledger_name_changes(struct ledger *ledger, struct ledger_position *at, ledger_name_visit visit,
                         void *context, struct error *error);
bool ledger_get_change(struct ledger *ledger, struct ledger_position at, struct bytes sku,
                       uint32_t warehouse, struct history_record *row, bool *found,
                       struct error *error);
/* An immediate Transfer leaves a row at either end, one after the other, and none names the other
 * warehouse. This finds it, from a row's place in the order of changes: of where the units went, or
 * (`came`) of where they came from. 0: the row has no place there yet. */
bool ledger_find_other_end(struct ledger *ledger, struct ledger_position at, struct bytes sku,
                           uint32_t warehouse, bool came, uint32_t *other, struct error *error);
/* Who has a place from here on misses nothing; from before it, something may be gone. */
struct ledger_position ledger_oldest_change(const struct ledger *ledger);
/* For a while after the ledger was raised: older changes than that are kept, and have no place yet.
 */
bool ledger_has_unplaced_changes(const struct ledger *ledger);

/* ---- for who counts ---- */

/* Changes by enum history_op, and the units that they are about (history_units). */
struct ledger_moves {
    uint64_t changes[HISTORY_KINDS];
    uint64_t units[HISTORY_KINDS];
};
/* Of the last entry that was applied. Not part of the state. */
const struct ledger_moves *ledger_last_moves(const struct ledger *ledger);

/* ---- proof ---- */

struct ledger_audit {
    uint64_t stocks;
    uint64_t orders;
    uint64_t history_rows;
    struct hash128 stored_digest;
    struct hash128 recomputed_digest;
    uint64_t violation_count;
    char violations[100][200]; /* the first hundred, in words */
};

/* Reads every record of a store that stands still (a snapshot) and checks every invariant of the
 * ledger: on_hand >= 0, 0 <= reserved <= on_hand but for what people have said that there is,
 * reserved = sum of open holds, on_hand and
 * reserved = sum of the history's changes, each row beginning where the one before ended, one
 * expiry row per order with open lines, one purge row per record that ends by age, the digest.
 * False only if the store can't be read. Memory: less than 64 MiB for any state. Any thread. */
bool ledger_audit_run(struct ledger_store store, struct ledger_audit *audit, struct error *error);
/* The same; another thread may set *stop, and then it soon ends with false. */
bool ledger_audit_run_until(struct ledger_store store, const atomic_bool *stop,
                            struct ledger_audit *audit, struct error *error);

#endif
