/*
 * ledger.h - the state machine. It applies log entries, and produces verdicts and record changes.
 * It is deterministic: the same entries give the same records, byte for byte, on every node. It
 * does no I/O of its own, and uses no clock, threads or randomness.
 *
 * The ledger implements the rules for stock and orders. A command such as Reserve, Deduct or
 * Release is atomic across its lines, and takes effect exactly once.
 *
 * Terms: a verdict is the result code of a command. A stock level is one SKU in one warehouse. A
 * line is a quantity of one stock level in a command or an order. A hold is an order's reservation
 * of units.
 *
 * Ownership: the caller owns the store and keeps it until ledger_close. Results and records point
 * into the ledger's memory, and are valid until the next call.
 * Threads: one at a time.
 * Units: times are Unix milliseconds, and quantities are units of stock.
 * Errors: a refused command gets a verdict, and is not an error. ledger_apply fails only if the
 * store fails, or the entry is damaged or was written by a newer version. The node must then stop,
 * because its state can no longer follow the log.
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

/* Opens the ledger in `store`. An empty store is a new ledger. Returns NULL and sets `error` if the
 * store cannot be read or was written by a newer version. */
struct ledger *ledger_open(struct ledger_store store, struct error *error);
/* Like ledger_open, but supports ledger versions only up to `version_known`. For upgrade tests. */
struct ledger *ledger_open_knowing(struct ledger_store store, uint16_t version_known,
                                   struct error *error);
void ledger_close(struct ledger *ledger);
/* Sets how many lines one entry may touch (see ledger_apply), in place of LIMIT_ENTRY_LINES.
 * Simulations lower the limit so that they can reach it. All nodes must use the same value. */
void ledger_bound_entries(struct ledger *ledger, uint32_t lines);

/* The rules of the newest ledger version that refuse a command, or change its effect. The version
 * before it reports them, so that an operator can fix the callers before the raise. */
enum upcoming_rule : uint8_t {
    UPCOMING_CANCEL,       /* FEATURE_CANCEL_KEEPS_SALES */
    UPCOMING_REACTIVATION, /* FEATURE_EXPLICIT_REACTIVATION, for a retired stock level */
    UPCOMING_NEW_LEVEL,    /* the same, for a new stock level */
    UPCOMING_DELIVERY,     /* FEATURE_UNIQUE_DELIVERIES */
    UPCOMING_LOT,          /* FEATURE_RECALLED_SPELLINGS */
    UPCOMING_RULES,
};

struct ledger_result {
    enum ledger_verdict verdict;
    bool more; /* another result of the same batch follows */
    /* A bit for each enum upcoming_rule that applies to the command. It is never stored. */
    uint8_t upcoming_rules;
    /* In the overall result of a refused batch: the 1-based position of the refused command. */
    uint32_t refused;
    /* Details of the verdict, or NULL if ledger_verdict_text is enough. */
    const char *message;
    bool replayed; /* a retry, or a command that had nothing left to do */
    uint64_t log_index;
    uint32_t log_position;
    enum order_state order_state; /* ORDER_STATE_NONE if no order is involved */
    /* Release, Cancel: false if the order was never created */
    bool existed;
    /* When the order's hold expires, in ledger time, or 0 if there is none. A later outage can
     * postpone it. */
    int64_t expires_at_ms;
    const struct ledger_failed_line *failed_lines;
    uint32_t failed_line_count;
    /* For a successful command that lists candidate warehouses (`sources`): the order's lines, each
     * with the warehouse that was chosen. */
    const struct ledger_line *placed_lines;
    uint32_t placed_line_count;
    bool has_count; /* true for a command on an existing count (stocktake) */
    struct count_totals count;
    /* For a successful Reserve with `allow_backorder`: the backordered units. */
    const struct ledger_line *backordered_lines;
    uint32_t backordered_line_count;
    uint64_t adjustment; /* the id of the stock adjustment, if it needs or needed approval */
    /* True for SetStock, AdjustStock and ApproveAdjustment, but not for a retried
     * ApproveAdjustment. */
    bool has_stock;
    struct bytes stock_sku;
    uint32_t stock_warehouse;
    struct stock_record stock;
    int64_t correction; /* the change of on_hand by a SetStock, from ledger version 4 on */
    bool revived;       /* a SetStock put a retired stock level on sale again */
    bool has_undo;      /* true for UndoImport; `undo` is its current progress */
    /* UndoImport reuses other members too. placed_lines lists its stock corrections. After a dry
     * run, stock_sku and stock_warehouse name the stock level at which the next call continues. */
    struct undo_totals undo;
    /* The number of units that are no longer recorded as damaged or awaiting inspection, because a
     * count or SetStock found too few units on hand. */
    int64_t removed_marks;
    struct bytes lots; /* the lots that were moved, corrected or pinned (lot.h) */
    /* The command's purchase limits that cover a line but have ended (allocation.h). */
    struct bytes ended_limits;
    /* ChangeSettings: a struct ledger_setting_change for each setting that got another value. The
     * array need not be aligned. */
    struct bytes setting_changes;
};

/* Receives the result of each command, in order, and the command's position in the entry. A batch
 * has one result for each of its commands. Must not call the ledger. */
typedef void (*ledger_result_visit)(void *context, uint32_t position,
                                    const struct ledger_result *result);

/* Visits the key of each stock level that the entry's commands name, so that a store can prefetch
 * them. Applying the entry may read other keys, or skip some of these. Stops silently if the entry
 * is damaged. */
void ledger_visit_named_stock(struct ledger *ledger, struct bytes entry,
                              void (*visit)(void *context, struct bytes key), void *context);

/*
 * Applies the entry at `index`. First expires and purges the records that are due, then executes
 * the commands. `visit` may be NULL. The changes are left uncommitted in the store, and the caller
 * commits them together with the index.
 *
 * From ledger version 2 on, no further command starts once the entry's commands have touched
 * LIMIT_ENTRY_LINES lines. The remaining commands are neither executed nor visited, and may be
 * proposed again in another entry. The first command always runs.
 */
[[nodiscard]] bool ledger_apply(struct ledger *ledger, uint64_t index, struct bytes entry,
                                ledger_result_visit visit, void *context, struct error *error);

/*
 * Like ledger_apply, but for a thread that must not block for long. Gives up as soon as the entry
 * touches more than `max_lines` lines. That total includes the lines that commands name, the lines
 * of orders that are read, and one for each command.
 *
 * On giving up, the function sets *gave_up and returns false. The store's owner must then drop the
 * changes, and the ledger must be closed.
 */
[[nodiscard]] bool ledger_try(struct ledger *ledger, uint64_t index, struct bytes entry,
                              uint32_t max_lines, ledger_result_visit visit, void *context,
                              bool *gave_up, struct error *error);
/* Returns a new ledger in the state that `given_up` had before ledger_try, or NULL on failure. The
 * store must have dropped the changes. Unlike ledger_open, this function does not search the store
 * for the next expiry and purge. That search is slow, because it must skip the database's deletion
 * markers from all earlier expiries and purges. */
struct ledger *ledger_reopen(const struct ledger *given_up, struct error *error);

/* ---- state that the node reads between entries ---- */

/* Returns the ledger version that a leader writes into entry headers. */
unsigned ledger_version(const struct ledger *ledger);
/* Returns ledger time, the replicated clock. This is the timestamp of the last entry, or 0 before
 * the first entry. */
int64_t ledger_time_ms(const struct ledger *ledger);
/* The first function returns how far ledger time has been set back in total. The second returns
 * whether ledger time can be set back again. */
int64_t ledger_rewound_ms(const struct ledger *ledger);
bool ledger_can_rewind(const struct ledger *ledger);
/* Returns the accepted lead of ledger time over the clients' clocks, or 0 if there is none. If
 * ledger time runs ahead, the timestamps of new requests look old. The ledger allows for the
 * accepted lead before it refuses a request as too old. */
int64_t ledger_accepted_lead_ms(const struct ledger *ledger);
/* Returns how much longer closed orders are kept than request ids: order_retention minus
 * request_retention, or 0 if that is negative. */
int64_t ledger_order_spare_ms(const struct ledger *ledger);
/* Returns the offset to add to a stored expiry to convert it to ledger time. Expiries are stored in
 * hold time, a clock that stops during outages. The offset is the total outage time (the sum of
 * outage_credit_ms over all entries), minus ledger_rewound_ms. */
int64_t ledger_credits_ms(const struct ledger *ledger);
/* Returns the ledger time at which there will be holds to expire, records to purge or backorders to
 * fill, or INT64_MAX if nothing is scheduled. The result may be early, but is never late. At that
 * time, the leader proposes an empty entry (a tick) unless it has another entry to write. */
int64_t ledger_next_due_ms(const struct ledger *ledger);
/* Returns true if any hold may still expire. False positives are possible, but false negatives are
 * not. */
bool ledger_has_holds(const struct ledger *ledger);
/* Returns when the oldest open confirmed order was confirmed, or 0 if there is none. */
int64_t ledger_oldest_confirmed_ms(const struct ledger *ledger);
/* Returns the digest, a hash of the replicated records that is equal on all nodes at the same log
 * index. */
struct hash128 ledger_digest(const struct ledger *ledger);
/* An incarnation is a number that identifies one lifetime of a node's data directory.
 * ledger_list_nodes visits every node that ever registered an incarnation, including former
 * members, in order of node id. The visitor must not call the ledger. ledger_nodes_registered
 * returns the number of registrations since the ledger was opened. */
typedef void (*ledger_node_visit)(void *context, uint64_t node_id, uint64_t incarnation);
[[nodiscard]] bool ledger_list_nodes(struct ledger *ledger, ledger_node_visit visit, void *context,
                                     struct error *error);
uint64_t ledger_nodes_registered(const struct ledger *ledger);
/* Gets the node's registered incarnation. Sets *found to false if there is none. */
[[nodiscard]] bool ledger_node_incarnation(struct ledger *ledger, uint64_t node_id,
                                           uint64_t *incarnation, bool *found, struct error *error);
/* Removes all node registrations, so that a new cluster can start from this state. No log entry
 * does this, so a running replica must not call it. The changes are left uncommitted in the
 * store. */
[[nodiscard]] bool ledger_remove_node_registrations(struct ledger *ledger, struct error *error);

/* ---- reads ---- */

/* Gets a stock level. Like the other getters, it sets *found and returns false only on a store
 * error. For an invalid id, *found is false. Pointers in a record are valid until the next call. */
[[nodiscard]] bool ledger_get_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                                    struct stock_record *stock, bool *found, struct error *error);
/* Gets an order as replies show it. `state` summarizes what happened to all of the order's units
 * (order_outcome), and `expires_ms` is when its hold expires or would have expired. */
[[nodiscard]] bool ledger_get_order(struct ledger *ledger, struct bytes order_id,
                                    struct order_record *order, bool *found, struct error *error);

/* Gets a warehouse. Sets *found only if PutWarehouse has created a record for it. */
[[nodiscard]] bool ledger_get_warehouse(struct ledger *ledger, uint32_t warehouse,
                                        struct warehouse_record *record, bool *found,
                                        struct error *error);

/* Gets the current settings, which are the defaults if they were never changed. */
[[nodiscard]] bool ledger_get_settings(struct ledger *ledger, struct settings_record *settings,
                                       struct error *error);

/* These functions get a user by name and by the hash of a token, respectively. The user is found
 * even if the token has expired. */
[[nodiscard]] bool ledger_get_user(struct ledger *ledger, struct bytes name,
                                   struct user_record *user, bool *found, struct error *error);
[[nodiscard]] bool ledger_get_token_user(struct ledger *ledger, struct bytes hash,
                                         struct user_record *user, bool *found,
                                         struct error *error);
/* Returns the log index of the last entry that changed a user or a token, or 0 if none has. Cached
 * users are valid while this value stays the same. */
uint64_t ledger_users_changed(const struct ledger *ledger);

/* Gets the transfer in transit with this id or, if `closed` is true, the last closed one. */
[[nodiscard]] bool ledger_get_transfer(struct ledger *ledger, struct bytes transfer_id, bool closed,
                                       struct transfer_record *transfer, bool *found,
                                       struct error *error);

/* Gets a pending adjustment. If it is not found, *has_ended is true if the adjustment once existed
 * but is no longer pending. Numbers are never reused. */
[[nodiscard]] bool ledger_get_adjustment(struct ledger *ledger, uint64_t number,
                                         struct adjustment_record *adjustment, bool *found,
                                         bool *has_ended, struct error *error);
/* Decodes the command of a pending adjustment. The command points into the record's bytes. For an
 * adjustment from before ledger version 5, sets only the command's kind, stock level and import. */
[[nodiscard]] bool ledger_waiting_command(const struct adjustment_record *adjustment,
                                          struct ledger_command *command,
                                          struct ledger_command_lines *lines, struct error *error);

/* An authorization check for undoing an import. ledger_test_import calls `accept` for everything
 * that the undo would change, and the test passes if all calls return true. */
struct ledger_import_test {
    /* Called for each affected stock level. An import can also declare that it lists all stock with
     * a given SKU prefix in a warehouse (commands/stock/cutoffs.h). For such a declaration, `sku`
     * is the prefix. */
    bool (*accept)(void *context, struct bytes sku, uint32_t warehouse);
    void *context;
    uint32_t records_left; /* the test fails if it would have to read more records */
    /* The result. The test fails for an import that is unknown or has nothing to undo. However, an
     * empty import passes if it has already been undone. */
    bool is_accepted;
};
[[nodiscard]] bool ledger_test_import(struct ledger *ledger, struct bytes import_id,
                                      struct ledger_import_test *test, struct error *error);

/* The units that are due to arrive at a stock level at expected_ms, summed over all transfers. */
struct ledger_arrival {
    int64_t expected_ms; /* 0 if unknown */
    int64_t quantity;
};

/* The stock of a SKU in one warehouse (one "place"). */
struct ledger_stock_place {
    uint32_t warehouse;
    bool disabled; /* the warehouse accepts no new holds */
    struct stock_record stock;
    /* The next four quantities and `arrivals` are set only if the caller passed a
     * ledger_promise_time. The "promise time" below is ledger_promise_time.by_ms. `arriving`,
     * `overdue` and `undated` are parts of stock.incoming. */
    int64_t arriving; /* expected between now and the promise time */
    int64_t overdue;  /* expected before now */
    int64_t undated;  /* without an expected time */
    int64_t promisable;
    /* The arrivals that make up `arriving`, `overdue` and `undated`, sorted by time. */
    const struct ledger_arrival *arrivals;
    uint32_t arrival_count;
};

/* The totals of a SKU over all warehouses. Sums saturate at INT64_MAX. */
struct ledger_stock_sum {
    int64_t on_hand;
    int64_t reserved;
    int64_t available; /* in enabled warehouses only */
    int64_t incoming;
    int64_t arriving;
    int64_t overdue;
    int64_t undated;
    int64_t promisable; /* units that can be promised by the promise time */
    /* Sorted by warehouse. Empty if the SKU does not exist. */
    const struct ledger_stock_place *places;
    uint32_t place_count;
};

/* The current time, and the time by which units are to be promised. */
struct ledger_promise_time {
    int64_t now_ms;
    int64_t by_ms;
};

/* Sums the stock levels of a SKU. `by` is NULL if the caller needs no promisable quantity.
 * *records_left limits how many records may be read, and is reduced by the number read. Fails with
 * ERROR_ARGUMENT if that limit is too low. */
[[nodiscard]] bool ledger_sum_stock(struct ledger *ledger, struct bytes sku,
                                    const struct ledger_promise_time *by, uint32_t *records_left,
                                    struct ledger_stock_sum *sum, struct error *error);

/* Evaluates a Reserve for a new order without changing anything. Uses the command's lines,
 * replaces, sources, split, split_lines and allow_backorder. Sets result->failed_lines. If no line
 * failed and the command names candidate warehouses, also sets result->placed_lines. Invalid lines
 * (ledger_lines_check) fail with MALFORMED_COMMAND. If a sum of quantities overflows, the failure
 * is OVERFLOW. */
[[nodiscard]] bool ledger_check_stock(struct ledger *ledger, const struct ledger_command *reserve,
                                      struct ledger_result *result, struct error *error);
/* Must not call the ledger. */
typedef void (*ledger_shortage_visit)(void *user, struct bytes sku, int64_t requested,
                                      int64_t available);
/* Like ledger_check_stock. If a line failed, also visits each SKU whose lines without a warehouse
 * ask for more than an order for that SKU alone could get, in request order. `visit` may be NULL.
 */
[[nodiscard]] bool ledger_check_stock_shortages(struct ledger *ledger,
                                                const struct ledger_command *reserve,
                                                struct ledger_result *result,
                                                ledger_shortage_visit visit, void *user,
                                                struct error *error);

/* Each list function starts after a cursor, and visits records until the visitor returns false. The
 * cursor is opaque. Pass an empty one to start at the beginning, or the last one that the visitor
 * received to continue. A cursor that is invalid or belongs to another list fails with
 * ERROR_ARGUMENT. */
typedef bool (*ledger_stock_visit)(void *context, struct bytes sku, uint32_t warehouse,
                                   const struct stock_record *stock, struct bytes cursor);
typedef bool (*ledger_warehouse_visit)(void *context, uint32_t number,
                                       const struct warehouse_record *warehouse,
                                       struct bytes cursor);
[[nodiscard]] bool ledger_list_warehouses(struct ledger *ledger, struct bytes cursor,
                                          ledger_warehouse_visit visit, void *context,
                                          struct error *error);
/* Users are listed by name. */
typedef bool (*ledger_user_visit)(void *context, const struct user_record *user,
                                  struct bytes cursor);
[[nodiscard]] bool ledger_list_users(struct ledger *ledger, struct bytes cursor,
                                     ledger_user_visit visit, void *context, struct error *error);
typedef bool (*ledger_transfer_visit)(void *context, struct bytes transfer_id,
                                      const struct transfer_record *transfer, struct bytes cursor);
[[nodiscard]] bool ledger_list_transfers(struct ledger *ledger, bool closed, struct bytes cursor,
                                         ledger_transfer_visit visit, void *context,
                                         struct error *error);
/* Pending adjustments are listed by number. */
typedef bool (*ledger_adjustment_visit)(void *context, uint64_t number,
                                        const struct adjustment_record *adjustment,
                                        struct bytes cursor);
[[nodiscard]] bool ledger_list_adjustments(struct ledger *ledger, struct bytes cursor,
                                           ledger_adjustment_visit visit, void *context,
                                           struct error *error);
/* Lists the stock levels whose SKU begins with `prefix`, which may be empty. */
[[nodiscard]] bool ledger_list_stock(struct ledger *ledger, struct bytes prefix,
                                     struct bytes cursor, ledger_stock_visit visit, void *context,
                                     struct error *error);
/* The stock levels that a list covers. A member that is 0 or empty does not restrict them. */
struct ledger_level_filter {
    struct bytes sku_prefix;
    uint32_t warehouse;
};
/* The only stock levels that a list covers, unless `count` is 0. */
struct ledger_level_set {
    const struct stock_key *keys; /* in key order */
    size_t count;
};
/* Sorts `keys`, and returns the set that refers to them. */
struct ledger_level_set ledger_level_set_of(struct stock_key *keys, size_t count);
/* Like ledger_list_stock, but subtracts its work from *record_budget. If that runs out, it sets
 * `next_cursor` as ledger_list_orders does. */
[[nodiscard]] bool ledger_find_stock(struct ledger *ledger, struct ledger_level_filter filter,
                                     struct bytes cursor, uint32_t *record_budget,
                                     ledger_stock_visit visit, void *context,
                                     struct buffer *next_cursor, struct error *error);

/* Gets a count (a stocktake), whether it is open or closed. */
[[nodiscard]] bool ledger_get_count(struct ledger *ledger, struct bytes count_id,
                                    struct count_record *count, bool *found, struct error *error);
/* Sets *all to true if the count (stocktake) has 1 to LIMIT_LINES lines and `accept` returns true
 * for the SKU of every line. */
[[nodiscard]] bool ledger_count_all_skus_match(struct ledger *ledger,
                                               const struct count_record *count,
                                               bool (*accept)(void *context, struct bytes sku),
                                               void *context, bool *all, struct error *error);
typedef bool (*ledger_count_visit)(void *context, struct bytes count_id,
                                   const struct count_record *count, struct bytes cursor);
[[nodiscard]] bool ledger_list_counts(struct ledger *ledger, struct bytes cursor,
                                      ledger_count_visit visit, void *context, struct error *error);

enum ledger_count_lines { COUNT_LINES_COUNTED, COUNT_LINES_DIFFERENT, COUNT_LINES_TO_COUNT };
/* A count line with its stock level. */
struct ledger_counted {
    struct bytes sku;
    struct count_line line;
    struct stock_record stock;    /* the current stock level */
    bool is_stale;                /* the line must be recounted before it can be posted */
    struct bytes lot_differences; /* the change of each lot by PostCount (lot.h) */
};
/* Count lines are listed by SKU. The list is empty if the count does not exist. One call examines a
 * bounded number of records, and sets `next_cursor` as ledger_list_orders does. */
typedef bool (*ledger_counted_visit)(void *context, const struct ledger_counted *line,
                                     struct bytes cursor);
[[nodiscard]] bool ledger_list_count_lines(struct ledger *ledger, struct bytes count_id,
                                           enum ledger_count_lines which, struct bytes cursor,
                                           ledger_counted_visit visit, void *context,
                                           struct buffer *next_cursor, struct error *error);

struct ledger_order_filter {
    enum order_state state;    /* as replies show it; ORDER_STATE_NONE for any */
    struct bytes sku;          /* only orders with a line for this SKU; empty for all */
    uint32_t warehouse;        /* the warehouse of that line; 0 for any */
    int64_t expires_before_ms; /* for ACTIVE orders only; 0 for no limit */
    bool confirmed_only;       /* open confirmed orders, oldest first */
    bool recently_closed;      /* closed orders, latest first; not with ACTIVE or confirmed_only */
};
/* Unless a flag of the filter says otherwise, orders are listed by expiry if its state is ACTIVE,
 * and by id if not. One call examines a bounded number of orders, including those that do not
 * match. If the call reaches that bound, `next_cursor` receives the cursor to continue from.
 * Otherwise `next_cursor` is empty. */
typedef bool (*ledger_order_visit)(void *context, struct bytes order_id,
                                   const struct order_record *order, struct bytes cursor);
[[nodiscard]] bool ledger_list_orders(struct ledger *ledger,
                                      const struct ledger_order_filter *filter, struct bytes cursor,
                                      ledger_order_visit visit, void *context,
                                      struct buffer *next_cursor, struct error *error);

/* ---- the change feed ---- */

/* The position of a change: its log entry, and its sequence number within that entry. */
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
/* Visits up to LIMIT_CHANGES_PER_RECORD changes of all stock levels, starting at *at. Moves *at
 * past the last change visited, if there is one. The visitor returns false to stop, and must not
 * call the ledger. Its arguments are valid until it returns. */
[[nodiscard]] bool ledger_list_changes(struct ledger *ledger, struct ledger_position *at,
                                       ledger_change_visit visit, void *context,
                                       struct error *error);
/* Gets the position of the oldest change that can be listed. Older changes were purged, or are from
 * ledger version 1 and not yet in the change feed. Purging never empties the feed completely. */
[[nodiscard]] bool ledger_first_change(struct ledger *ledger, struct ledger_position *first,
                                       bool *found, struct error *error);

/* Gets the position and time of the newest purged change. All older changes are purged too, for
 * every stock level. Returns false if no change was purged. */
bool ledger_trimmed_history(const struct ledger *ledger, struct ledger_position *last,
                            int64_t *last_ms);

/* Returns true if history is being kept past its retention period because it has not been exported
 * yet (history_awaits_export in settings.h). */
bool ledger_history_waits(const struct ledger *ledger);

/* Returns true if the read_only setting is on. The node enforces it before commands enter the log.
 * The ledger still executes every command that is in the log. */
bool ledger_is_read_only(const struct ledger *ledger);

/* ---- searching the history ---- */

/* A member that is 0 or empty does not restrict the search. */
struct ledger_history_filter {
    struct bytes sku;      /* if empty, all SKUs, in log order */
    uint32_t warehouse;    /* with a SKU, 0 means warehouse 1 */
    struct bytes order_id; /* the order must still exist, unless a SKU is given */
    struct bytes actor;
    int64_t since_ms; /* inclusive */
    int64_t until_ms; /* exclusive; 0 for no limit */
    bool newest_first;
    /* Searches all SKUs in key order. It excludes sku, order_id and newest_first. */
    bool by_level;
    struct bytes sku_prefix;        /* only with by_level */
    uint64_t after_index;           /* only with by_level: the rows of later log entries */
    struct ledger_level_set levels; /* only with by_level */
};

typedef bool (*ledger_found_visit)(void *context, struct bytes sku, uint32_t warehouse,
                                   const struct history_record *row, struct bytes cursor);
/* Visits the matching changes after the cursor, until the visitor returns false. One call examines
 * a bounded number of changes, and sets `next_cursor` as ledger_list_orders does. */
[[nodiscard]] bool ledger_find_changes(struct ledger *ledger,
                                       const struct ledger_history_filter *filter,
                                       struct bytes cursor, ledger_found_visit visit, void *context,
                                       struct buffer *next_cursor, struct error *error);
/* Returns the time up to which a search from since_ms may miss changes, or 0 if it misses none.
 * Changes can be missing because they were purged. Also, for a while after an upgrade from ledger
 * version 1, that version's changes can be found only by stock level. Set `by_stock` if the search
 * is for one stock level. */
int64_t ledger_incomplete_until_ms(const struct ledger *ledger, bool by_stock, int64_t since_ms);

/* ---- history sums and past stock levels ---- */

/* The totals of one kind of change. Sums saturate instead of overflowing. */
struct ledger_kind_sum {
    uint64_t count;
    int64_t units;    /* in either direction, including backordered units */
    int64_t smallest; /* the fewest units in one change */
    int64_t largest;
    int64_t on_hand_change;
    int64_t reserved_change;
};

/* `kinds` is indexed by enum history_op. */
typedef bool (*ledger_sums_visit)(void *context, struct bytes sku, uint32_t warehouse,
                                  const struct ledger_kind_sum kinds[HISTORY_KINDS],
                                  struct bytes cursor);
/* A callback that a long read invokes every few milliseconds. The callback may sleep. If the
 * callback returns false, the read is cancelled and fails. */
struct ledger_yield_hook {
    bool (*call)(void *context);
    void *context;
};
/* Sums the matching changes of each stock level that has any, in order of SKU and warehouse. It may
 * read millions of rows, so do not call it on the thread that applies entries. `yield_hook` may be
 * NULL. After LIMIT_SUMMED_ROWS rows, it finishes the current stock level and sets `next_cursor` as
 * ledger_list_orders does. */
[[nodiscard]] bool ledger_sum_changes(struct ledger *ledger,
                                      const struct ledger_history_filter *filter,
                                      struct bytes cursor,
                                      const struct ledger_yield_hook *yield_hook,
                                      ledger_sums_visit visit, void *context,
                                      struct buffer *next_cursor, struct error *error);

struct ledger_past_stock {
    bool found; /* the stock level existed at that time */
    int64_t on_hand;
    int64_t reserved;
    /* When the stock level was created, which may be after the requested time. 0 if it has never
     * been created. */
    int64_t created_ms;
};
typedef bool (*ledger_past_visit)(void *context, struct bytes sku, uint32_t warehouse,
                                  const struct ledger_past_stock *stock, struct bytes cursor);
/* These two functions visit stock levels as they were after all changes up to and including at_ms.
 * ledger_get_past_stocks visits one stock level for each element of `keys`, and ignores the keys'
 * quantities. ledger_list_past_stock lists the stock levels that existed then, like
 * ledger_list_stock. */
[[nodiscard]] bool ledger_get_past_stocks(struct ledger *ledger, int64_t at_ms,
                                          const struct ledger_line *keys, uint32_t count,
                                          ledger_past_visit visit, void *context,
                                          struct error *error);
[[nodiscard]] bool ledger_list_past_stock(struct ledger *ledger, int64_t at_ms,
                                          struct ledger_level_filter filter, struct bytes cursor,
                                          ledger_past_visit visit, void *context,
                                          struct buffer *next_cursor, struct error *error);

/* A two-step form of ledger_list_changes, for callers that need few of the rows.
 * ledger_list_change_refs visits the position and stock key of each change. ledger_get_change reads
 * one row, and sets *found to false if the row was purged. */
typedef bool (*ledger_change_ref_visit)(void *context, struct ledger_position at, struct bytes sku,
                                        uint32_t warehouse);
[[nodiscard]] bool ledger_list_change_refs(struct ledger *ledger, struct ledger_position *at,
                                           ledger_change_ref_visit visit, void *context,
                                           struct error *error);
[[nodiscard]] bool ledger_get_change(struct ledger *ledger, struct ledger_position at,
                                     struct bytes sku, uint32_t warehouse,
                                     struct history_record *row, bool *found, struct error *error);
/* Finds the other warehouse of an immediate Transfer, from the position of one of its two history
 * rows. A Transfer writes the rows of its source and then those of its destination, and no row
 * names the other warehouse. If `is_inbound` is true, the given row is the destination's, and
 * *other receives the source. Otherwise *other receives the destination. *other is 0 if the row is
 * not yet in the change feed. */
[[nodiscard]] bool ledger_find_other_end(struct ledger *ledger, struct ledger_position at,
                                         struct bytes sku, uint32_t warehouse, bool is_inbound,
                                         uint32_t *other, struct error *error);
/* Returns the oldest position from which the change feed is complete. */
struct ledger_position ledger_oldest_change(const struct ledger *ledger);
/* Returns true if older changes exist that are not yet in the change feed. This is the case for a
 * while after an upgrade from ledger version 1. */
bool ledger_has_unplaced_changes(const struct ledger *ledger);

/* ---- metrics ---- */

/* The number of changes and of units (see history_units), indexed by enum history_op. */
struct ledger_moves {
    uint64_t changes[HISTORY_KINDS];
    uint64_t units[HISTORY_KINDS];
};
/* Returns the totals of the last applied entry. They are not part of the replicated state. */
const struct ledger_moves *ledger_last_moves(const struct ledger *ledger);

/* ---- audit ---- */

struct ledger_audit {
    uint64_t stocks;
    uint64_t orders;
    uint64_t history_rows;
    struct hash128 stored_digest;
    struct hash128 recomputed_digest;
    uint64_t violation_count;
    char violations[100][200]; /* messages for the first 100 violations */
};

/*
 * Reads every record of a store that does not change (a snapshot), and checks the ledger's
 * invariants:
 * - on_hand >= 0 and 0 <= reserved <= on_hand, unless a count or SetStock left the stock
 *   overcommitted.
 * - reserved is the sum of the open holds.
 * - on_hand and reserved are the sums of the changes in the history.
 * - Each history row begins with the quantities with which the previous row ended.
 * - Each order with open lines has one expiry row.
 * - Each record with a retention period has one purge row.
 * - The stored digest matches the records.
 *
 * Returns false only if the store cannot be read. Uses less than 64 MiB for any state, and may run
 * on any thread.
 */
[[nodiscard]] bool ledger_audit_run(struct ledger_store store, struct ledger_audit *audit,
                                    struct error *error);
/* Like ledger_audit_run, but returns false soon after another thread sets *stop. */
[[nodiscard]] bool ledger_audit_run_until(struct ledger_store store, const atomic_bool *stop,
                                          struct ledger_audit *audit, struct error *error);

#endif
