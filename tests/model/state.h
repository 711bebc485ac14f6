/*
 * state.h - what the model holds, shared by its rules. Private to tests/model.
 *
 * Nothing is overwritten: a stock is the list of its changes, an order the list of what it was
 * after each entry that touched it; the last one is what holds now. So there is no second place
 * that could disagree with the first, and the past can be asked.
 *
 * Every text is kept once, in `names`; one table finds it. Everything else is an array, found by
 * the position that a name carries, or by looking at all of it.
 */
#ifndef TESTS_MODEL_STATE_H
#define TESTS_MODEL_STATE_H

#include "base/limits.h"
#include "ledger/item.h"
#include "ledger/settings.h"
#include "model.h"

/* A growing array: `items` has room for `capacity`, `count` are used. */
#define ARRAY_OF(type)                                                                             \
    struct {                                                                                       \
        type *items;                                                                               \
        uint32_t count;                                                                            \
        uint32_t capacity;                                                                         \
    }
/* Room for one more, zeroed: a pointer to it. */
#define array_add(array)                                                                           \
    ((array)->items =                                                                              \
         array_room((array)->items, &(array)->capacity, (array)->count, sizeof *(array)->items),   \
     &(array)->items[(array)->count++])
void *array_room(void *items, uint32_t *capacity, uint32_t count, size_t size);

#define NONE UINT32_MAX /* a position: nowhere */

static inline int64_t lesser(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static inline int64_t greater(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static inline int64_t within_limit(int64_t units)
{
    return greater(lesser(units, LIMIT_QUANTITY), -LIMIT_QUANTITY);
}

/* A text, and where the things that are called so stand. */
struct name {
    struct bytes text;
    uint32_t first_stock; /* as a SKU: stocks of its warehouses, linked by next_of_sku */
    uint32_t order;
    uint32_t request;
};

struct change {
    struct history_record row;
    struct stock_record after;
    bool is_gone;   /* the row has ended by age */
    bool has_place; /* in the order of all changes, though version 1 has made it */
    /* The last alarms up to here say so. */
    bool told_low;
    bool told_missing;
    bool owes_retire_row; /* the stock level began as retired, and no row says so yet */
    int64_t unusual;      /* a change that is still to be reported as UNUSUAL */
    bool is_unjudged;     /* a row of a movement that has further rows */
    bool was_in_stock;    /* when the last command ended, if the warehouse was enabled */
};

struct stock {
    struct bytes sku;
    uint32_t warehouse;
    uint32_t next_of_sku;
    ARRAY_OF(struct change) changes; /* never empty */
    uint32_t silent_changes;         /* those without a row: their op is 0 */
    /* The invariants' running sums. */
    int64_t held;             /* units that orders hold, counted where orders change */
    int64_t on_hand_changes;  /* of all rows */
    int64_t reserved_changes; /* of all rows */
    uint64_t touched_index;
};

/* Units that an order has of a stock: those that are there for it, and those that are promised. */
struct part {
    int64_t held;
    int64_t waiting;
};

/* Of a line that is to be held so much is not there, and is promised instead. */
struct promise {
    struct bytes sku;
    uint32_t warehouse;
    int64_t units;
    /* The place of the order that is replaced, if it is taken over. */
    uint64_t waits_index;
    uint32_t waits_sub;
};

/* A line as a command means it: its warehouse named, duplicates summed. */
struct want {
    struct bytes sku;
    uint32_t warehouse;
    int64_t quantity;
    uint32_t first; /* where it was named first */
};

/* What was asked under a request id: the fields that count. */
struct wish {
    struct wish **members; /* of a batch */
    uint32_t member_count;
    struct bytes request_id;
    struct bytes actor;
    bool authenticated;
    enum ledger_command_kind kind;
    struct bytes sku;
    uint32_t warehouse;
    int64_t quantity;
    bool has_expected_version;
    uint64_t expected_version;
    struct bytes order_id;
    struct bytes hold_again;
    struct bytes reason;
    bool final;
    bool reacquire;
    enum ledger_reserve_mode mode;
    int64_t ttl_ms; /* Extend */
    struct bytes replaces;
    struct ledger_sources sources;
    bool split;
    bool allow_backorder;
    bool split_lines;
    bool confirm;
    struct want *lines; /* by SKU, then warehouse */
    uint32_t line_count;
    struct want *unplaced; /* with sources: the lines that name no warehouse */
    uint32_t unplaced_count;
    struct ledger_command stocks; /* what is asked of stocks beside these (stocks.c) */
};

struct order_version {
    uint64_t index;
    bool present; /* false: trimmed */
    struct order_record record;
    struct order_line *lines; /* the same as record.lines, to write to */
    const struct wish *first; /* what made it, if that is remembered */
};

struct order {
    struct bytes id;
    ARRAY_OF(struct order_version) versions;
    uint64_t touched_index;
};

struct warehouse {
    uint32_t number;
    struct warehouse_record record;
};

struct shipment {
    struct bytes id;
    struct transfer_record record;
    ARRAY_OF(struct transfer_line) lines; /* those with nothing left, too */
};

struct shipments {
    struct shipment *items;
    uint32_t count;
    uint32_t capacity;
};

struct counted_sku {
    struct bytes sku;
    struct count_line line;
    int64_t blurred; /* by how much rewinds have falsified what the times say was there */
};

struct counting {
    struct bytes id;
    struct count_record record;         /* without totals */
    ARRAY_OF(struct counted_sku) lines; /* by SKU */
};

struct countings {
    struct counting *items;
    uint32_t count;
    uint32_t capacity;
};

struct adjustment {
    uint64_t number;
    struct adjustment_record record;
};

/* An observation that is about to be booked. */
struct sighting {
    int64_t time_ms;
    int64_t net_of;
    int64_t difference; /* what was found, less what should have been there */
    int64_t import;
    bool is_feed;
    /* From version 5 on: */
    int64_t orders_until_ms;
    bool is_approved;
    int64_t approved_change;
    struct row_link from; /* where the history stood when it was reported */
    int64_t found;        /* with the units that a net figure leaves out */
    bool is_inconclusive; /* a net figure of 0 that may stand for a negative one */
    bool has_difference;  /* it waited since before version 4, and is not measured again */
    bool is_by_lot;
    struct bytes lots;
    /* The results of lots_measure: */
    struct bytes later_lots;    /* the sums of the later movements */
    struct bytes revised_lots;  /* the changes of the lots that were assumed for those */
    struct bytes involved_lots; /* stated, or moved later */
    struct bytes lot_changes;
    struct bytes lost_marks; /* as quantities: the marked units that each lot no longer had */
    int64_t largest_lot_change;
    int64_t more_blocked;
    int64_t unnamed_units; /* as in struct stock_observed */
    int64_t omitted_units;
    int64_t overlap_units;
    /* Only for a figure that is net of unsellable units: */
    int64_t reported_marks; /* the marks at time_ms, without those that were only assumed */
    int64_t cleared_marks;  /* by how much the stated marks are below the expected ones */
};

struct import {
    int64_t tag;
    int64_t purge_ms;
    bool is_undone;
    uint64_t approved_undo_index; /* the log entry that requested an approved undo, or 0 */
    struct undo_totals undo;
    struct want largest; /* its largest correction */
    struct import_losses losses;
};

struct complete_feed {
    uint32_t warehouse;
    struct cutoff cutoff;
};

struct imported {
    int64_t tag;
    struct bytes sku;
    uint32_t warehouse;
    struct imported_level did;
};

struct wants {
    struct want *items; /* by SKU, then warehouse */
    uint32_t count;
    bool overflow;
};

struct request {
    struct bytes id; /* its key in the store: the request id, unless it is: */
    bool is_further; /* another user's request had the id before */
    struct wish *asked;
    /* the reply, and its end */
    struct request_record reply;
    struct ledger_failed_line *failed_lines;
};

/* What was done since the savepoint: to a stock, an order or a request, by its position. */
struct deed {
    enum { DEED_CHANGE, DEED_HELD, DEED_ORDER, DEED_REPLY } kind;
    uint32_t position;
    int64_t held;
};

/* From this index on, what is not an order's own and yet decides how it is shown. */
struct era {
    uint64_t index;
    unsigned version;
    int64_t credits_ms;
};

/* Until then requests were remembered for so long. */
struct request_era {
    int64_t until_ms;
    int64_t retention_ms;
    bool follows_closely; /* requests of the era before could still be new when this one ended */
};

/* Ledger time did not pass through this span; or was set back by its length. */
struct leap {
    int64_t from_ms;
    int64_t to_ms;
    bool counts;            /* toward retention */
    int64_t kept_before_ms; /* of a rewind: earlier times were stated by clients, and stay */
};

/* A warehouse was enabled or disabled. */
struct warehouse_switch {
    uint32_t warehouse;
    struct change change;
};

/* Position of a stock, and of one of its changes; or NONE, and the position of a switch. */
struct ordered_row {
    uint32_t stock;
    uint32_t change;
};

/* The stock whose rows come next, or the next one if it is done. */
struct placing {
    uint32_t stock; /* NONE: the first of all */
    bool is_done;
};

struct node {
    uint64_t id;
    uint64_t incarnation;
};

struct item {
    struct bytes sku;
    struct item_record record; /* without texts: removed */
};

struct model_quota {
    struct bytes sku;
    uint32_t warehouse;
    struct bytes channel;
    struct row_link id; /* the history row with which the campaign began */
    int64_t quantity;
    int64_t used;
    int64_t not_restocked; /* the part of `used` that was returned elsewhere, or as unsellable */
    int64_t priority;
    int64_t starts_ms;
    int64_t ends_ms;
    int64_t evaluated_ms; /* the time as of which `available` counts it */
    bool cap;
    bool borrow;
};

struct counter {
    struct bytes id; /* its key in the store, by which counters are purged */
    struct bytes key;
    int64_t until_ms;
    struct purchase_counter record;
};

struct pool {
    struct bytes name;
    struct bytes warehouses; /* as in the command */
};

struct known_lot {
    struct bytes sku;
    struct bytes id;
    struct lot_record record;
};

struct stocked_lot {
    struct bytes sku;
    uint32_t warehouse;
    struct lot_balance balance;
};

/* When the sweep must look at a stock level's lots. */
struct lot_task {
    int64_t time_ms;
    struct bytes sku;
    uint32_t warehouse;
};

struct model {
    struct ledger_settings settings;
    ARRAY_OF(struct request_era) eras_of_requests;
    uint32_t entry_lines;
    uint64_t last_index;
    unsigned version; /* 0: never raised */
    /* Where version 2 began, and how far the rows from before it have come (old_changes.c). */
    uint64_t ordered_from_index;
    uint32_t ordered_from_sub;
    bool has_unordered;
    int64_t placed_ms;
    struct placing placing;
    /* All rows that have a place, in their order; it is cut into pages, which end together. */
    ARRAY_OF(struct ordered_row) ordered;
    ARRAY_OF(uint32_t) pages; /* where each ends */
    uint32_t paged;           /* where the last one does */
    uint32_t pages_gone;
    int64_t gone_until_ms; /* when the last change was made whose row has ended by age */
    uint32_t rows_ended;
    uint64_t gone_rows; /* all together */
    int64_t time_ms;
    int64_t credits_ms;
    /* Wrong clocks (times.c). */
    int64_t retention_ms; /* the time by which records are purged */
    int64_t born_ms;
    int64_t delayed_at_ms;   /* when retention_ms was last set back */
    int64_t delayed_from_ms; /* the highest value from which it was set back */
    int64_t delayed_ms;      /* by how much in total */
    bool is_born_empty;
    int64_t rewound_ms;
    int64_t wall_offset_ms;
    int64_t accepted_lead_ms;
    int64_t oldest_request_ms;
    ARRAY_OF(struct leap) jumps;
    ARRAY_OF(struct leap) rewinds;
    const struct ledger_command *sent; /* the command being evaluated, with its original times */
    ARRAY_OF(struct name) names;
    uint32_t *name_table; /* open addressing: position + 1 */
    uint32_t name_table_size;
    ARRAY_OF(struct stock) stocks;
    ARRAY_OF(struct order) orders; /* every order that was ever seen */
    ARRAY_OF(struct request) requests;
    ARRAY_OF(struct node) nodes;
    ARRAY_OF(struct warehouse) warehouses; /* that somebody has put */
    ARRAY_OF(struct warehouse_switch) switches;
    struct shipments shipments;              /* on their way, or closed and not purged */
    struct countings countings;              /* open or not, until they are trimmed */
    ARRAY_OF(struct adjustment) adjustments; /* that wait or were superseded, by number */
    uint64_t last_adjustment;
    ARRAY_OF(struct item) items; /* every change, oldest first */
    ARRAY_OF(struct import) imports;
    ARRAY_OF(struct imported) imported;
    ARRAY_OF(struct complete_feed) cutoffs;
    ARRAY_OF(struct model_quota) quotas;
    ARRAY_OF(struct counter) counters;
    ARRAY_OF(struct pool) pools;
    ARRAY_OF(struct known_lot) lots;
    ARRAY_OF(struct stocked_lot) stocked_lots;
    ARRAY_OF(struct lot_task) lot_tasks;
    bool uses_lots;     /* a command has, so any later one may have to be taken back */
    bool has_saturated; /* a quota's used units or a counter have reached LIMIT_QUANTITY */
    ARRAY_OF(struct user_record) users; /* in no order */
    uint64_t users_changed;             /* by this entry */
    ARRAY_OF(struct era) eras;          /* never empty */
    ARRAY_OF(struct wish *) firsts;     /* all that orders were made by */
    /* No order is due before the one, no record before the other: what need not be looked for. */
    int64_t no_expiry_before_hold_ms;
    int64_t no_trimming_before_ms;
    /* of the entry that is being applied, or was last */
    uint32_t sub; /* of its next history row */
    ARRAY_OF(uint32_t) touched_stocks;
    ARRAY_OF(uint32_t) touched_orders;
    /* of the command that is being judged */
    uint32_t further_requests; /* among the requests */
    bool is_to_be_kept;        /* its answer, whatever its kind */
    bool holds_wants_next;     /* so that no alarm of their stocks comes before that */
    int64_t occurred_at_ms;
    struct bytes replaced; /* order whose holds count as free; empty: none */
    int64_t confirmed_ms;  /* of its order afterwards; 0: not confirmed */
    bool keeps_waiting;    /* an edit may keep backorders, though it does not ask for any */
    ARRAY_OF(struct ledger_line) placed;
    ARRAY_OF(struct promise) promises;
    ARRAY_OF(struct ledger_line) backordered;
    bool is_forced;
    struct order_terms terms;   /* of its order afterwards */
    struct pool_record sources; /* its warehouses, in the order in which they are tried */
    ARRAY_OF(struct bytes) used_counters;
    /* The largest change beyond a limit, with its sign, and the change that is allowed. */
    struct ledger_failed_line excess;
    struct bytes named_lots;
    ARRAY_OF(struct ledger_line) served_lines; /* those that have taken their named lots */
    struct bytes reported_lots;
    struct bytes considered_lots; /* those that the current movement has looked at */
    struct ledger_failed_line lot_refusal;
    struct stock_allowance first_allowance; /* of the stock level that an arrival creates */
    bool in_batch;
    bool has_savepoint;
    ARRAY_OF(struct deed) deeds;
    struct wants wants;
    ARRAY_OF(struct ledger_failed_line) failed;
    uint32_t worked_lines; /* by the commands of the entry */
    bool is_behind;        /* there are units for those who wait, and the entry had no more room */
};

/* ---- state.c ---- */

struct bytes state_text(struct model *model, struct bytes text); /* kept for good */
struct stock *state_stock(const struct model *model, struct bytes sku, uint32_t warehouse);
/* The stock as it is now; the stock must be there. */
/* Whether the SKU has stock levels, and none is active. The search counts as work. */
bool state_is_retired_everywhere(struct model *model, struct bytes sku);
const struct stock_record *state_stock_now(const struct stock *stock);
/* A copy of the same, or zeros if there is no such stock level. */
struct stock_record state_record(const struct model *model, struct bytes sku, uint32_t warehouse);
/* Appends a change of the stock, which comes into being with its first one. `command` may be NULL:
 * nobody did it. */
void state_change_stock(struct model *model, struct bytes sku, uint32_t warehouse,
                        enum history_op op, int64_t on_hand_change, int64_t reserved_change,
                        struct bytes order_id, const struct ledger_command *command);

/* The same of units that are promised, too. */
struct moved {
    int64_t on_hand;
    int64_t reserved;
    int64_t backordered;
    int64_t confirmed;
    int64_t damaged;
    int64_t inspection;
    int64_t occurred_ms;
    bool more_follows;
    const struct stock_observed *observed;   /* if that changes too */
    int64_t stays_confirmed;                 /* of the reserved units that are given back */
    const struct stock_allowance *allowance; /* if that changes too */
    int64_t confirmed_ms;                    /* of the order, from version 5 on */
    struct departure *departure;             /* receives the unmatched units */
    struct bytes lots;
    struct bytes *line_lots;       /* of the order or transfer line, or NULL */
    bool comes_back;               /* to the stock level that the units left */
    struct signed_details details; /* ignored before version 7 */
    int64_t report_ms;             /* ignored before version 8 */
};
void state_move(struct model *model, struct bytes sku, uint32_t warehouse, enum history_op op,
                struct moved by, struct bytes order_id, const struct ledger_command *command);

/* Writes exactly this row, whatever its time. */
void state_write_row(struct model *model, struct bytes sku, uint32_t warehouse, enum history_op op,
                     struct moved by, struct bytes order_id, const struct ledger_command *command);

/* A stock that is there becomes this, and no unit moves: without a row. */
void state_note_stock(struct model *model, struct stock *stock, const struct stock_record *record);

/* The same for a change of its policies or of `retired`, which has a row from version 4 on. Alarms
 * are the caller's. more_follows: the command changes the stock once more. */
void state_edit_stock(struct model *model, struct stock *stock, const struct stock_record *record,
                      const struct ledger_command *command, bool more_follows);
void state_switch_warehouse(struct model *model, const struct ledger_command *command);

/* The same, and it does not even count as a change. */
void state_note_quietly(struct model *model, struct stock *stock,
                        const struct stock_record *record);

/* After what may have changed how much of it can be sold, other than state_change_stock: a row, if
 * the stock is low by that, or is not any more; and one if orders come to hold more than is there,
 * or no more than that. */
void state_tell_alarm(struct model *model, struct stock *stock, struct bytes order_id,
                      const struct ledger_command *command);

struct order *state_order(const struct model *model, struct bytes order_id); /* ever seen */
/* The order as it is now; NULL if there is none. */
const struct order_record *state_order_now(const struct order *order);
/* A version of the order to write to, of this entry, with room for `line_count` lines (at least as
 * many as it has): what it was so far, or empty if it was not. The order comes into being. */
struct order_version *state_change_order(struct model *model, struct bytes order_id,
                                         uint32_t line_count);
/* The line of the order, NULL if it has none such. */
struct order_line *state_order_line(const struct order_record *order, struct order_line *lines,
                                    struct bytes sku, uint32_t warehouse);

struct request *state_request(const struct model *model, struct bytes request_id);
struct request *state_add_request(struct model *model, struct bytes request_id);
void state_remove_request(struct model *model, uint32_t position);

int state_compare_keys(struct bytes sku_a, uint32_t warehouse_a, struct bytes sku_b,
                       uint32_t warehouse_b);

/* The order as those who ask see it, at a time of this version and these credits. */
struct order_record state_show_order(const struct order_record *order, const struct era *era);
enum order_state state_outcome(const struct order_record *order, unsigned version);
/* Takes everything back that stands in model->deeds. */
void state_undo(struct model *model);

/* An entry is over. */
void state_note_era(struct model *model);

/* ---- compare_changes.c ---- */

struct named_row {
    const struct stock *stock; /* NULL: the row is a warehouse's */
    const struct history_record *row;
    uint32_t warehouse; /* of such a row */
};
/* All that stand in the order of the log, in that order; the caller frees them. */
struct named_row *state_order_rows(const struct model *model, size_t *count);

/* ---- form.c: what can be said of a command alone ---- */

bool form_is_good(const struct ledger_command *command);
bool form_needs_request_id(const struct ledger_command *command);
bool form_lines_are_good(const struct ledger_command *command);
void wants_take(struct wants *wants, const struct ledger_line *lines, uint32_t count);
/* Could all of them lie in one place? */
bool wants_fit_together(const struct wants *wants);
void wants_free(struct wants *wants);
void wants_sort_by_key(struct wants *wants);
void wants_sort_by_appearance(struct wants *wants);

/* ---- the rules: each judges one command and fills the result ---- */

void rules_stock(struct model *model, const struct ledger_command *command,
                 struct ledger_result *result);
/* The same for one that has waited; `sighting` is that of a SetStock. */
void rules_approved(struct model *model, const struct ledger_command *command,
                    const struct sighting *sighting, struct ledger_result *result);
void rules_show_stock(const struct model *model, const struct ledger_command *command,
                      struct ledger_result *result);
void rules_reserve(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result);
void rules_deduct(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result);
void rules_return_order(struct model *model, const struct ledger_command *command,
                        struct ledger_result *result);
void rules_release(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result);
void rules_deduct_now(struct model *model, const struct ledger_command *command,
                      struct ledger_result *result);
void rules_cancel(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result);
void rules_extend(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result);
/* SET_LINES, on an order that is open. */
void rules_set_lines(struct model *model, const struct order_record *order,
                     const struct ledger_command *command, struct ledger_result *result);
/* Applies the rules of the command's kind, to a command that is well-formed and in ledger time. */
void judge_by_kind(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result);
/* Judges a command as if it were alone, whatever its request id. */
void judge_alone(struct model *model, const struct ledger_command *command,
                 struct ledger_result *result);
/* Visits a result for each of its commands; returns how many. */
uint32_t rules_batch(struct model *model, const struct ledger_command *command,
                     struct ledger_result *whole, uint32_t position, ledger_result_visit visit,
                     void *context);
void rules_register_node(struct model *model, const struct ledger_command *command,
                         struct ledger_result *result);

/* A line that failed; the first one's reason becomes the verdict. */
void rules_fail_line(struct model *model, struct ledger_result *result, const struct want *want,
                     int64_t available, enum ledger_verdict reason);
/* The verdict for an order that is closed. */
enum ledger_verdict rules_closed_verdict(const struct order_record *order);
/* Takes everything that is open from the order's lines, as `op` (RELEASE or EXPIRE). */
void rules_give_back(struct model *model, struct order_version *version, struct bytes order_id,
                     enum history_op op, const struct ledger_command *command);
/* The same as rules_settle for a Release or Cancel, which may have occurred earlier. */
void rules_settle_released(struct model *model, struct order_version *version,
                           const struct ledger_command *command);
/* Closes the order with this state if nothing of it is open any more. */
void rules_settle(struct model *model, struct order_version *version, enum order_state act);
/* What a Reserve tells of the order as it is now, if it is there. */
void rules_show_hold(struct model *model, const struct ledger_command *command,
                     struct ledger_result *result);
/* Holds model->wants for the command's order: for a new one, or more for the `old` one. */
void rules_hold(struct model *model, const struct ledger_command *command,
                const struct order_record *old);
/* All of model->wants? Else the result tells. What may be promised instead is in model->promises.
 */
bool rules_all_available(struct model *model, const struct ledger_command *command,
                         struct ledger_result *result);
/* Beyond a setting? Then the result says so. */
bool rules_is_ttl_too_long(const struct model *model, const struct ledger_command *command,
                           struct ledger_result *result);
bool rules_has_too_many_lines(const struct model *model, uint32_t count,
                              struct ledger_result *result);
/* Is the order to be held longer than it may be? */
bool rules_is_held_too_long(const struct model *model, const struct order_record *order,
                            const struct ledger_command *command);
bool rules_ends_later(const struct model *model, const struct order_record *order,
                      const struct ledger_command *command);
/* What an order has of a line: what it holds, and what was paid and has not come back. */
int64_t rules_had_of(const struct order_line *line);
/* Open units of a line become more, or fewer: the stock's other count of what is held. */
void rules_count_held(struct model *model, const struct order_line *line, int64_t change);
void rules_leave_tombstone(struct model *model, struct bytes order_id,
                           const struct ledger_command *command);
/* Is something wrong with a request that would act for its order? */
bool rules_repeats_first(struct model *model, const struct ledger_command *command,
                         struct ledger_result *result);
/* An order comes into being: remember the request that made it. */
void rules_note_first(struct model *model, const struct ledger_command *command);
/* Without lines everything is meant that was sold and is still away. */
void rules_want_all_away(struct model *model, const struct order_record *order);
bool rules_can_come_back(struct model *model, const struct ledger_command *command,
                         const struct order_record *order, struct ledger_result *result);
void rules_bring_back(struct model *model, const struct ledger_command *command,
                      struct order_version *version);

/* The units that a Deduct without lines means. */
void rules_want_everything(struct model *model, const struct order_record *order, bool reacquire);
/* May Deduct or Confirm act on the order, open or reacquired? Otherwise the result has the verdict.
 * `is_repeated`: an order that was sold in full makes it a repetition. */
bool rules_may_go_on(const struct model *model, const struct order_record *order,
                     const struct ledger_command *command, bool is_repeated,
                     struct ledger_result *result);

/* ---- confirm.c ---- */

void rules_confirm(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result);
bool confirm_is_confirmed(const struct model *model, struct bytes order_id);
/* Sets model->confirmed_ms. */
void confirm_look(struct model *model, const struct ledger_command *command);
/* The units on the shelf that an order may ship. */
/* Of the units that a DeductNow wants, those that left earlier as confirmed units of the order that
 * it replaces. */
int64_t confirm_sold_late(const struct model *model, const struct want *want);
int64_t confirm_shippable(const struct model *model, const struct want *want, bool is_confirmed);
/* Can the line be held, and confirmed if model->confirmed_ms says so? The units of `order`, which
 * may be NULL, are its own. */
enum ledger_verdict confirm_judge(const struct model *model, const struct want *want,
                                  const struct order_record *order, bool may_wait,
                                  int64_t *available, int64_t *lacking);
/* Can all that the order holds be confirmed? Otherwise the result has the refusal. */
bool confirm_is_all_there(struct model *model, const struct order_record *order,
                          struct ledger_result *result);
void confirm_order(struct model *model, const struct ledger_command *command,
                   struct order_version *version, int64_t confirmed_ms);

/* ---- places.c: which warehouse, and in whose place ---- */

/* The line of model->replaced; NULL: it has none. */
const struct order_line *places_other_line(const struct model *model, struct bytes sku,
                                           uint32_t warehouse);
/* Units that are its own, and that become free. */
struct part places_freed(const struct model *model, struct bytes sku, uint32_t warehouse);
/* Looking at the other order's lines, and every line up in every source, is work: it counts. */
void places_look(struct model *model, const struct ledger_command *command);
/* Gives each line of the command its warehouse, into model->wants. Returns false if it
 * refuses the command's pool. */
bool places_choose(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result);
/* What the order has, and where, if the command has left that to the ledger. */
void places_show(struct model *model, const struct ledger_command *command,
                 struct ledger_result *result);
/* True: the other order was sold, and the result tells. */
bool places_refuse(const struct model *model, const struct ledger_command *command,
                   struct ledger_result *result);
/* Does the other order hold something, or was it never seen? */
bool places_has_other(const struct model *model, const struct ledger_command *command);
/* It is released. */
void places_take(struct model *model, const struct ledger_command *command, bool holds_wants_next);

/* ---- stocks.c: what is asked of stocks beside setting and adjusting them ---- */

bool stocks_has(enum ledger_command_kind kind);
bool stocks_form_is_good(const struct ledger_command *command);
void stocks_judge(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result);
/* Can model->wants go where the command says? Else the result has the refusal. */
bool stocks_can_go(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result);
/* Before units move from one warehouse to another that has no stock level for their SKU: creates a
 * retired one if the SKU is retired everywhere. */
void stocks_inherit_retirement(struct model *model, const struct ledger_command *command,
                               struct bytes sku, uint32_t from, uint32_t to);
/* shipments.c */
bool shipments_is_from_outside(struct model *model, struct bytes id);
void shipments_judge(struct model *model, const struct ledger_command *command,
                     struct ledger_result *result);
void shipments_free(struct model *model);
/* The record of one that is closed. It views the shipment. */
struct transfer_record shipments_record(const struct shipment *shipment);
void shipments_purge(struct model *model, struct bytes id);
/* All of them, to be taken back: what holds now is freed then, or the copy is. */
struct shipments shipments_copy(const struct model *model);
void shipments_put_back(struct model *model, struct shipments *copy);
void shipments_forget(struct shipments *copy);
/* counts.c */
void counts_judge(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result);
/* What answers tell of the command's count, if it is there. */
void counts_show(const struct model *model, const struct ledger_command *command,
                 struct ledger_result *result);
struct count_totals counts_totals(const struct counting *counting);
/* Can the line still be posted? Updates what it is held against, and counts the work. */
bool counts_review(const struct model *model, const struct counting *counting, struct bytes sku,
                   struct count_line *line, uint32_t *work);
void counts_remove(struct model *model, struct bytes id);
/* As those of shipments. */
struct countings counts_copy(const struct model *model);
void counts_put_back(struct model *model, struct countings *copy);
void counts_forget(struct countings *copy);
/* compare_counts.c */
bool compare_counts(const struct model *model, struct ledger *ledger, struct error *error);
/* NULL: nobody has put it. */
const struct warehouse *stocks_warehouse(const struct model *model, uint32_t number);
/* Why a new hold can't have so much, and what it could have; OK: it can. It takes the place of
 * its `own` units, and of those of model->replaced. */
enum ledger_verdict stocks_judge_hold(const struct model *model, const struct want *want,
                                      struct part own, int64_t *available);
/* What is to be kept of the command to know it again; and is it the same? */
struct ledger_command stocks_note(struct model *model, const struct ledger_command *command);
bool stocks_same(const struct ledger_command *asked, const struct ledger_command *command);

/* ---- conditions.c: units that cannot be sold ---- */

/* Does the command need version 4 for this? */
bool conditions_are_used(const struct ledger_command *command);
bool conditions_form_is_good(const struct ledger_command *command);
bool conditions_same(const struct ledger_command *a, const struct ledger_command *b);
int64_t conditions_unmarked(const struct stock_record *now);
int64_t conditions_sellable(const struct stock_record *now);
/* The units that can back new holds, whether or not they are held. May be negative. */
int64_t conditions_holdable(const struct stock_record *now);
uint32_t conditions_destination(const struct ledger_command *command, uint32_t otherwise);
/* The units of one line of a transfer leave their source. */
void conditions_send(struct model *model, const struct ledger_command *command,
                     const struct want *want, struct departure *departure, struct bytes *lots);
void conditions_mark(struct model *model, const struct ledger_command *command,
                     struct ledger_result *result);

/* ---- adjustments.c ---- */

bool adjustments_is_too_large(const struct model *model, int64_t change);
/* What one person may not do alone: it waits, or is refused. */
enum ledger_verdict adjustments_wait(struct model *model, const struct ledger_command *command,
                                     struct bytes sku, uint32_t warehouse, int64_t change);
void adjustments_judge(struct model *model, const struct ledger_command *command,
                       struct ledger_result *result);
bool adjustments_same_person(const struct model *model, const struct ledger_command *command,
                             struct bytes actor);
/* An observation ends those of its stock that are older. */
void adjustments_supersede(struct model *model, struct bytes sku, uint32_t warehouse,
                           int64_t time_ms, bool only_feed_rows,
                           const struct ledger_command *command);
/* The time of the stock level's newest pending observation, or 0. Counts the work. */
int64_t adjustments_newest_observation(struct model *model, struct bytes sku, uint32_t warehouse);
/* Has the import pending observations? The second function ends them. Both count the work. */
bool adjustments_has_import(struct model *model, struct bytes import_id);
void adjustments_withdraw(struct model *model, struct bytes import_id);
/* Nobody has agreed in time. */
void adjustments_end(struct model *model, uint64_t number);
bool adjustments_compare(const struct model *model, struct ledger *ledger, struct error *error);

/* ---- items.c ---- */

bool items_form_is_good(const struct ledger_command *command);
bool items_same(const struct ledger_command *a, const struct ledger_command *b);
void items_put(struct model *model, const struct ledger_command *command,
               struct ledger_result *result);
bool compare_items(const struct model *model, struct ledger *ledger, struct error *error);
/* ---- observations.c ---- */

bool observations_are_used(const struct ledger_command *command);
bool observations_need_version_5(const struct ledger_command *command);
int64_t observations_net_of(const struct ledger_command *command);
bool observations_form_is_good(const struct ledger_command *command);
bool observations_same(const struct ledger_command *a, const struct ledger_command *b);
bool observations_corrects(const struct history_record *row);
struct moved observations_change(const struct history_record *row);
/* By how much the row changes what an observation with these NET_OF flags finds. */
int64_t observations_seen_change(const struct history_record *row, int64_t net_of);
struct row_link observations_here(const struct model *model);
bool observations_is_from(const struct history_record *row, struct row_link from);
/* Can the ledger still read the dated rows from there on, or all that it needs since that time?
 * Both count the work. `stock` may be NULL, here and in the next function. */
bool observations_look_back(const struct stock *stock, struct row_link from, uint32_t *work);
bool observations_know_since(struct model *model, const struct stock *stock, int64_t time_ms);
/* Finds the first change after that time, or at that position if it is earlier; the number of
 * changes if there is none. Counts the work, and returns false if the history no longer tells. */
bool observations_first_after(struct model *model, const struct stock *stock, int64_t time_ms,
                              struct row_link from, uint32_t *first);
struct row_link observations_position(const struct model *model, const struct stock *stock,
                                      uint32_t change);
/* The sum of the movements after that time, for an observation reported at that position. */
struct moved observations_moved_since(const struct stock *stock, int64_t time_ms,
                                      struct row_link from);
/* What was there at that time, as reported at that position. */
int64_t observations_expected(const struct stock *stock, int64_t time_ms, struct row_link from,
                              int64_t net_of);
/* Has a movement between those times been reported late, from that position on? */
bool observations_late_between(const struct stock *stock, struct row_link from, int64_t time_ms,
                               int64_t until_ms);
/* Is it known that nothing moved between those times? */
bool observations_still_between(struct model *model, const struct stock *stock,
                                struct row_link from, int64_t time_ms, int64_t until_ms);
void observations_book(struct model *model, struct bytes sku, uint32_t warehouse,
                       const struct sighting *sighting, const struct ledger_command *command);
/* Returns whether the command occurred before the newest observation. */
bool observations_saw(const struct model *model, const struct stock_record *now,
                      const struct ledger_command *command);
/* Were these units already missing from the newest observation? */
bool observations_saw_leave(const struct model *model, const struct ledger_command *command,
                            struct bytes sku, uint32_t warehouse, int64_t units);
/* Did the newest observation leave out the units of an order that was confirmed then? */
bool observations_omit_order(const struct model *model, const struct want *want,
                             int64_t confirmed_ms);
/* True: it is a movement that occurred earlier, and has been booked. */
bool observations_move_late(struct model *model, struct bytes sku, uint32_t warehouse,
                            enum history_op op, struct moved by, struct bytes id,
                            const struct ledger_command *command);

/* ---- unusual.c ---- */

bool unusual_is_large(const struct model *model, int64_t units, int64_t on_hand);
/* Sets `unusual` in the stock's last change if an alert is due. */
void unusual_judge_row(struct model *model, struct stock *stock,
                       const struct ledger_command *command, bool more_follows);

/* ---- imports.c ---- */

int64_t imports_tag(const struct ledger_command *command);
struct import *imports_find(const struct model *model, int64_t tag);
struct imported *imports_find_level(const struct model *model, int64_t tag, struct bytes sku,
                                    uint32_t warehouse);
/* These two add what does not exist yet. */
struct import *imports_begin(struct model *model, int64_t tag);
struct imported_level *imports_make_level(struct model *model, int64_t tag, struct bytes sku,
                                          uint32_t warehouse);
bool imports_is_undone(const struct model *model, const struct ledger_command *command);
bool imports_has_row(const struct model *model, const struct ledger_command *command);
void imports_note_correction(struct model *model, const struct ledger_command *command);
void imports_note_stock(struct model *model, const struct ledger_command *command,
                        const struct sighting *sighting, bool changes, bool revives);
/* `now` is the stock level before the sighting. */
void imports_note_next(struct model *model, struct bytes sku, uint32_t warehouse,
                       const struct stock_record *now, const struct sighting *sighting,
                       bool changes);
void imports_note_size(struct model *model, const struct ledger_command *command, int64_t change);
/* The command, a SetStock, waits for approval. */
void imports_note_pending(struct model *model, const struct ledger_command *command);
void imports_note_policies(struct model *model, const struct ledger_command *command,
                           struct stock_record before, struct stock_record *wanted);
void imports_undo(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result);
/* What a result says of the command's import, as that is now. */
void imports_show(const struct model *model, const struct ledger_command *command,
                  struct ledger_result *result);
uint64_t imports_bytes(const struct model *model, int64_t tag);
void imports_purge(struct model *model, int64_t tag);

/* ---- savepoint.c ---- */

/* Savepoints do not nest. */
struct savepoint *savepoint_set(struct model *model);
void savepoint_end(struct model *model, struct savepoint *savepoint, bool is_taken_back);

/* ---- balance.c ---- */

enum { DAMAGED, INSPECTION, MARKS };

struct balance {
    int64_t quantity;
    int64_t marks[MARKS];
    struct stock_observed observed;
};

struct effect {
    bool was_seen; /* by an observation */
    int64_t quantity;
    int64_t marked;
    bool feed_corrects; /* an unchanged feed row has made a correction after all */
};

struct balance balance_of(const struct stock_record *now);
bool balance_added_order(const struct balance *balance, int64_t confirmed_ms);
/* by->occurred_ms is 0 unless the movement is late. */
struct effect balance_move(struct balance *balance, const struct moved *by, bool is_approved);
/* Raises negative marks to 0. Returns by how much that raises a figure with these NET_OF flags. */
int64_t balance_assume_marks(struct balance *balance, int64_t net_of);
/* Returns what readers see, and keeps the rest in balance->observed. No mark may be negative. */
struct moved balance_show(struct balance *balance, int64_t least_shortfall, int64_t now_ms);
/* The next four use only on_hand and the marks. */
struct moved balance_visible(const struct stock_record *now);
struct moved balance_add(struct moved a, int64_t times, struct moved b);
bool balance_has_units(struct moved units);
int64_t balance_sellable(struct moved units);
/* Returns whether a correction changes units or lots. */
bool balance_has_row(struct moved correction);

/* ---- movements.c ---- */

/* The arguments of state_move. */
struct booking {
    struct bytes sku;
    uint32_t warehouse;
    enum history_op op;
    struct moved by;
    struct bytes id;
    const struct ledger_command *command;
};

/* What a movement will make of its stock level. */
struct outcome {
    int64_t time_ms;
    struct effect effect;
    struct moved shown;
    struct stock_observed observed;
    struct stock_allowance allowance;
    int64_t reassignable; /* the units that can change their lot without using the allowance */
};

bool movements_is_backdated(const struct model *model, const struct ledger_command *command);
/* A step that is booked in the millisecond of an observation counts as later than it. */
/* When discarded or lost units count in reports; 0 for now. They left their source at left_ms. */
int64_t movements_destroyed_ms(const struct model *model, const struct ledger_command *command,
                               int64_t left_ms);
int64_t movements_after_observation(const struct stock_record *now, int64_t booked_ms);
int64_t movements_time(const struct model *model, const struct ledger_command *command,
                       struct bytes sku, uint32_t warehouse);
/* Books nothing but the row of a complete feed that left the stock level out. */
struct outcome movements_foresee(struct model *model, const struct booking *booking);
void movements_write(struct model *model, const struct booking *booking, struct outcome *outcome);
/* Returns false, and books nothing, if it is neither a movement nor a late change of a hold. */
bool movements_book(struct model *model, const struct booking *booking);
/* Returns what remains of a line's refusal reason if the command has `force`. */
enum ledger_verdict movements_force(const struct model *model, const struct want *want,
                                    bool is_hold, enum ledger_verdict reason, int64_t *available);

/* ---- arrivals.c ---- */

struct origin {
    uint32_t warehouse;
    struct departure *departure;
    int64_t away; /* the units that have left and not arrived, including the arriving ones */
    struct bytes *lots;
};

/* left_before units of the line have left earlier, and `away` are away afterwards. */
void arrivals_depart(struct model *model, struct booking booking, struct departure *departure,
                     int64_t left_before, int64_t away);
/* booking.by.on_hand units arrive. `origin` is NULL for a delivery from outside. */
void arrivals_arrive(struct model *model, struct booking booking, enum ledger_condition condition,
                     const struct origin *origin);
int64_t arrivals_off_the_books(const struct model *model, struct bytes sku, uint32_t warehouse,
                               const struct departure *departure);
void arrivals_destroy(struct model *model, const struct ledger_command *command, struct bytes sku,
                      const struct origin *origin, int64_t units);

/* ---- allowances.c ---- */

bool limits_need_approval(const struct model *model);
/* Applies the command, and takes it back if it exceeds a limit or is a dry run. */
void limits_judge(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result);
void limits_exceed(struct model *model, struct ledger_failed_line excess);
void limits_count_size(struct model *model, const struct ledger_command *command, struct bytes sku,
                       uint32_t warehouse, int64_t change);
/* INT64_MAX if the caller's unmatched units are not limited. */
int64_t limits_left(const struct model *model, const struct ledger_command *command,
                    const struct stock_allowance *allowance);
void limits_spend(struct model *model, const struct ledger_command *command, struct bytes sku,
                  uint32_t warehouse, struct stock_allowance *allowance, int64_t change);
/* Uses up and returns the part of an offset change that explains an observation's difference. */
int64_t limits_explain(struct stock_allowance *allowance, int64_t not_booked, int64_t time_ms);

/* ---- sightings.c, net_figures.c ---- */

enum ledger_verdict sightings_set_stock(struct model *model, const struct ledger_command *command,
                                        struct sighting sighting, struct ledger_result *result);
/* Returns the marks that the count line removed. */
int64_t sightings_post_count(struct model *model, const struct ledger_command *command,
                             const struct want *want, const struct sighting *sighting);
/* Is the observation refused, because it falls between too many sales and their returns? */
bool sightings_splits_returns(struct model *model, const struct stock *stock,
                              const struct sighting *sighting);
/* Returns what a history row stores about the units that an observation left out. */
struct net_terms sightings_terms(const struct model *model, const struct stock_observed *observed);
/* A report of that time was dropped because of a newer one. */
void sightings_note_stale(struct model *model, struct bytes sku, uint32_t warehouse,
                          int64_t time_ms);
/* Returns false if the history no longer tells the units. `stock` may be NULL. */
bool net_figures_orders(struct model *model, const struct stock *stock,
                        const struct sighting *sighting, int64_t *units);

/* ---- cutoffs.c ---- */

void cutoffs_complete(struct model *model, const struct ledger_command *command,
                      struct ledger_result *result);
/* Books the row of the newest complete feed, of time_ms or later, that left the level out. */
void cutoffs_apply(struct model *model, struct bytes sku, uint32_t warehouse, int64_t time_ms);
/* Returns the newest complete feed of time_ms or later that left the stock level out, or NULL. */
const struct complete_feed *cutoffs_find(struct model *model, struct bytes sku, uint32_t warehouse,
                                         int64_t time_ms, int64_t ignored_tag);
uint64_t cutoffs_count_warehouses(const struct model *model);

/* ---- undo.c ---- */

struct withdrawn {
    enum ledger_verdict verdict;
    struct stock_record stock; /* afterwards, except for its quantities */
    struct moved by;
    int64_t signed_change;
    int64_t size; /* signed_change, or the change of a lot if that is larger */
    struct bytes involved_lots;
    bool is_incomplete;
    struct imported_level oldest;
};

struct withdrawn undo_plan(struct model *model, const struct imported *level);
/* The restored observation may be a feed row whose record was removed. It gets one again. */
void undo_restore_feed_row(struct model *model, const struct imported *level,
                           const struct imported_level *oldest);

/* ---- allocation_form.c ---- */

/* Returns true for the commands on quotas and pools. */
bool allocation_has(enum ledger_command_kind kind);
/* Returns true if the command needs ledger version 5 for one of these features. */
bool allocation_is_used(const struct ledger_command *command);
bool allocation_form_is_good(const struct ledger_command *command);
/* Replaces the texts that allocation_same compares with the model's copies. */
void allocation_keep_texts(struct model *model, struct ledger_command *command);
bool allocation_same(const struct ledger_command *a, const struct ledger_command *b);

/* ---- quotas.c; `units` is what would be available without quotas ---- */

bool quotas_is_served_before(const struct model_quota *a, const struct model_quota *b);
int64_t quotas_share(const struct model *model, const struct model_quota *quota, int64_t units);
/* Returns the units that an order of the channel can take. The channel may be empty. */
int64_t quotas_available(const struct model *model, const struct stock *stock, struct bytes channel,
                         int64_t units);
/* Returns the largest line that a cap allows an order with model->terms, which has `held` units
 * already. Returns INT64_MAX if no cap applies. */
int64_t quotas_cap(const struct model *model, const struct want *want, int64_t held);
/* Sets the record's quota_count and quota_remaining. */
void quotas_summarize(const struct model *model, const struct stock *stock,
                      struct stock_record *record);
void quotas_count(struct model *model, struct bytes channel, struct order_line *line,
                  int64_t change, bool stays_used);
void quotas_judge(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result);
void quotas_sweep(struct model *model);
int64_t quotas_next_due_ms(const struct model *model);

/* ---- terms.c ---- */

/* A command can merge three lists. */
enum { LIMIT_LIST_CAPACITY = 3 * LIMIT_PURCHASE_LIMITS };

struct limit_list {
    struct purchase_limit items[LIMIT_LIST_CAPACITY];
    uint32_t count;
    bool is_complete; /* all bytes were read */
};

struct limit_list terms_read_limits(struct bytes encoded);
/* True if the command restates the request that created a partial order, which is still intact. */
bool rules_repeats_partial(struct model *model, const struct ledger_command *command);
struct bytes terms_ended_limits(struct model *model, const struct ledger_command *command);
bool terms_are_few_enough(const struct limit_list *list);
/* Returns true if the list counts the SKU in the counter with that key and end time. */
bool terms_count_in(const struct limit_list *list, struct bytes sku,
                    const struct purchase_limit *counter);
/* These two set model->terms: to those of the command's order, or to those that the command gives
 * it. The second returns false if it refuses the command. */
void terms_keep(struct model *model, const struct ledger_command *command);
bool terms_resolve(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result);
bool terms_change(const struct model *model, const struct order_record *order);
/* Refuses the command if the units of its existing order exceed a limit that it adds. */
bool terms_refuse_old_units(struct model *model, const struct ledger_command *command,
                            struct ledger_result *result);
/* Adds the lines of model->wants that exceed a limit to the failed lines. */
void terms_check_limits(struct model *model, const struct ledger_command *command,
                        struct ledger_result *result);
/* Reduces each of the command's lines, copied to `lines`, to its SKU's allowance if it has one. */
void terms_reduce_to_allowances(struct model *model, const struct ledger_command *command,
                                struct ledger_line *lines);
/* Reduces model->wants to what a partial order is granted, and clears the failed lines. Returns
 * false if the order is not partial, or if nothing would be left. */
bool terms_reduce(struct model *model, const struct ledger_command *command);
/* Gives the command's existing order model->terms. */
void terms_apply(struct model *model, const struct ledger_command *command);
/* Counts a change of the units that the line holds or has bought. Call it before the line's row. */
void terms_count(struct model *model, const struct order_record *order, struct order_line *line,
                 int64_t change);
/* Like terms_count, for `units` that the command returns. */
void terms_count_return(struct model *model, const struct ledger_command *command,
                        const struct order_record *order, struct order_line *line, int64_t units);
void terms_purge_counter(struct model *model, struct bytes id);

/* ---- pools.c ---- */

bool pools_is_position(struct bytes text);
/* Returns false if the list is malformed. */
bool pools_read_warehouses(struct bytes list, struct pool_record *pool);
void pools_judge(struct model *model, const struct ledger_command *command,
                 struct ledger_result *result);
/* Sets model->sources. */
enum ledger_verdict pools_find_sources(struct model *model, const struct ledger_command *command);

/* ---- compare_allocation.c ---- */

bool compare_allocation(const struct model *model, struct ledger *ledger, struct error *error);
/* Checks that used units and counters equal the sums over all orders, including purged ones. */
bool allocation_check_sums(const struct model *model, struct error *error);

/* ---- users.c ---- */

bool users_have(enum ledger_command_kind kind);
bool users_form_is_good(const struct ledger_command *command);
bool users_same(const struct ledger_command *a, const struct ledger_command *b);
void users_judge(struct model *model, const struct ledger_command *command,
                 struct ledger_result *result);
bool compare_users(const struct model *model, struct ledger *ledger, struct error *error);

/* ---- settings.c ---- */

bool settings_form_is_good(const struct ledger_command *command);
bool settings_same(const struct ledger_command *a, const struct ledger_command *b);
void settings_change(struct model *model, const struct ledger_command *command,
                     struct ledger_result *result);
/* How long a request that was made then is remembered. */
int64_t settings_request_retention(const struct model *model, int64_t requested_at_ms);
/* The stock's last change has a row, which gets its place among all. NULL: the last switch. */
void settings_note_row(struct model *model, const struct stock *stock);
/* If so many rows are on the last page, or more. */
void settings_end_page(struct model *model, uint32_t least);
/* What is too old goes, so many rows and perhaps some more. */
void settings_end_history(struct model *model, uint32_t left);
int64_t settings_next_due_ms(const struct model *model);

/* ---- old_changes.c: what version 1 has done ---- */

/* The ledger has been raised: rows that are there have no place yet. */
void old_changes_begin(struct model *model);
/* Some get theirs, if it is time. */
void old_changes_place(struct model *model);
int64_t old_changes_due_ms(const struct model *model);
bool old_changes_is_old(const struct model *model, const struct history_record *row);

/* ---- waiting.c: units that are promised before they are there ---- */

struct part waiting_part(const struct order_line *line);
/* The same as stocks_judge_hold, but what is not there may be promised: `lacking` says how much. */
enum ledger_verdict waiting_judge(const struct model *model, const struct want *want,
                                  struct part own, int64_t *available, int64_t *lacking);
/* What the command that is being judged may be promised: is noted, and looked up. */
void waiting_note(struct model *model, const struct want *want, struct part own, int64_t lacking);
const struct promise *waiting_promise_of(const struct model *model, const struct order_line *line);
/* The line waits for so many more: after the others, or where `place` says. */
void waiting_begin(struct model *model, const struct ledger_command *command,
                   struct order_line *line, int64_t units, const struct promise *place);
void waiting_show(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result);
/* The end of an entry: who waits longest gets what there is. */
void waiting_serve(struct model *model);
/* Lines that wait, and stocks that have something for them. */
void waiting_count(const struct model *model, struct model_counts *counts);

/* ---- refusals.c: who lacked stock is told in the history, if a setting says so ---- */

/* The line that is to be told of; NULL: none. */
const struct ledger_failed_line *refusals_line(const struct model *model,
                                               enum ledger_command_kind kind,
                                               const struct ledger_failed_line *lines,
                                               uint32_t count);
/* `command` was refused now, for these lines. */
void refusals_tell(struct model *model, const struct ledger_command *command,
                   const struct ledger_failed_line *lines, uint32_t count);

/* ---- requests.c ---- */

/* Is the request's time one that may still be taken as new? */
bool requests_in_time(const struct model *model, const struct ledger_command *command);
/* True if the request id decides: result is filled. */
bool requests_answer(struct model *model, const struct ledger_command *command,
                     struct ledger_result *result);
void requests_remember(struct model *model, const struct ledger_command *command,
                       const struct ledger_result *result);
/* What the command asks for, in a form to keep. The command's lines are those of model->wants. */
struct wish *requests_note(struct model *model, const struct ledger_command *command);
bool requests_same(const struct wish *asked, const struct ledger_command *command,
                   const struct wants *wants);
void requests_free(struct wish *asked);

/* ---- times.c: ledger time, and wrong clocks from version 5 on ---- */

void times_move(struct model *model, const struct ledger_entry_header *header);
int64_t times_from_stored(const struct model *model, int64_t stored_ms);
int64_t times_elapsed(const struct model *model, int64_t since_ms);
bool times_request_is_new(const struct model *model, int64_t requested_at_ms);
bool times_outlasts_order(const struct model *model, const struct ledger_command *command);
int64_t times_order_purge_ms(const struct model *model, int64_t created_ms);
int64_t times_request_purge_ms(const struct model *model, const struct ledger_command *command);
/* The command with its times converted to ledger time. */
struct ledger_command times_converted(const struct model *model,
                                      const struct ledger_command *command);
/* The expires_hold_ms by which an order that was confirmed at that time is sorted. */
int64_t times_confirmed_row(const struct model *model, int64_t confirmed_ms);

/* ---- due.c: what time does, at the head of an entry ---- */

void due_sweep(struct model *model, uint32_t command_count, size_t entry_bytes);

#endif
