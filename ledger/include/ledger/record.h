/*
 * record.h - the records of the ledger and their fixed binary layouts, each with a format version
 * in its first byte.
 *
 * Quantities, not the state, decide what can be done with an order; `state` is the act that closed
 * the last unit, and order_outcome() what became of it all.
 *
 * Ownership: a decoded record views the bytes it was decoded from; arrays stand in the room that
 * was passed in. Threads: none. Errors: bytes that are cut, left over, of an unknown format or
 * impossible are refused, with a text that names the record.
 */
#ifndef LEDGER_RECORD_H
#define LEDGER_RECORD_H

#include <inttypes.h>

#include "base/bytes.h"
#include "base/error.h"
#include "base/hash.h"
#include "base/limits.h"
#include "base/quantities.h"
#include "ledger/settings.h"
#include "ledger/verdict.h"

/* The ledger version of observations, stock conditions and history rows that have `available`. */
#define LEDGER_VERSION_SHELF 4

/* Identifies a stock level. The SKU is a valid id, and the warehouse is never 0. */
struct stock_key {
    struct bytes sku;
    uint32_t warehouse;
};

/* The key of a line, or of any other struct that has the members `sku` and `warehouse`. */
#define STOCK_KEY_OF(line) ((struct stock_key){(line)->sku, (line)->warehouse})

/* For printf: SKU@WAREHOUSE. */
#define STOCK_KEY_FORMAT         "%.*s@%" PRIu32
#define STOCK_KEY_ARGUMENTS(key) (int)(key).sku.len, (const char *)(key).sku.data, (key).warehouse

#define QUANTITY_MEMBER(name, suffix) int64_t name##suffix;

/* The quantities of a stock level (base/quantities.h), or a change of them. */
struct stock_quantities {
    STOCK_QUANTITIES(QUANTITY_MEMBER, )
};

/* Units that an observed quantity leaves out. */
enum { NET_OF_CONFIRMED = 1, NET_OF_UNSELLABLE = 2, NET_OF_ALL = 3 };

/* The newest observations of a stock level (commands/stock/observation.h). All 0 if the newest one
 * is the one at counted_ms, or else the level's creation. */
struct stock_observed {
    int64_t time_ms;   /* of the newest one, not counting feed rows that made no correction */
    int64_t newest_ms; /* of the newest one of any kind, if that is later */
    int64_t basis_ms;  /* of the one that on_hand is based on, if that is later than time_ms */
    int64_t net_of;    /* of the basis */
    int64_t import;    /* the tag of the import that made the last one; 0: none */
    /* The last one gave a negative result: by how many units, and when it was booked. */
    int64_t shortfall;
    int64_t shortfall_ms;
};

/* The time_ms of a stock level that a movement created. */
#define NEVER_OBSERVED_MS 1

/* The position of a history row; index 0: none. */
struct row_link {
    int64_t index;
    int64_t sub;
};

enum stock_policy { POLICY_LOW_STOCK, POLICY_SAFETY_STOCK, POLICY_BACKORDER_LIMIT, STOCK_POLICIES };

struct stock_record {
    STOCK_QUANTITIES(QUANTITY_MEMBER, )
    int64_t low_stock_threshold;
    uint64_t version; /* grows when on_hand changes; a new stock has 1 */
    int64_t created_ms;
    int64_t updated_ms;
    uint64_t last_index;
    int64_t safety_stock; /* units that are not sold */
    int64_t incoming;     /* units on their way to it */
    bool retired;         /* nothing of it is sold any more, and lists leave it out */
    uint32_t waits_sub;   /* see waits_index */
    /* When people last said how many there are, by a count or a SetStock of a stock that was there,
     * and the version that it had then. 0: never. */
    int64_t counted_ms;
    uint64_t counted_version;
    int64_t backorder_limit;
    /* While units are backordered: no order line in the queue has an earlier position. */
    uint64_t waits_index;
    /* From ledger version 4 on: */
    struct stock_observed observed;
    struct row_link last_dated;            /* the last history row that has occurred_ms */
    int64_t policy_import[STOCK_POLICIES]; /* the tag of the import that set each; 0: none */
    bool disabled; /* its warehouse is; not stored, but set whenever the ledger reads the record */
};

/* When the stock level was last observed, not counting feed rows that made no correction. */
static inline int64_t stock_observed_ms(const struct stock_record *stock)
{
    return stock->observed.time_ms != 0 ? stock->observed.time_ms
           : stock->counted_ms != 0     ? stock->counted_ms
                                        : stock->created_ms;
}

static inline int64_t stock_newest_observed_ms(const struct stock_record *stock)
{
    return stock->observed.newest_ms != 0 ? stock->observed.newest_ms : stock_observed_ms(stock);
}

static inline int64_t stock_basis_ms(const struct stock_record *stock)
{
    return stock->observed.basis_ms != 0 ? stock->observed.basis_ms : stock_observed_ms(stock);
}

static inline int64_t *stock_policy(struct stock_record *stock, int policy)
{
    return policy == POLICY_LOW_STOCK      ? &stock->low_stock_threshold
           : policy == POLICY_SAFETY_STOCK ? &stock->safety_stock
                                           : &stock->backorder_limit;
}

static inline bool stock_has_same_policies(const struct stock_record *a,
                                           const struct stock_record *b)
{
    return a->low_stock_threshold == b->low_stock_threshold && a->safety_stock == b->safety_stock &&
           a->backorder_limit == b->backorder_limit;
}

static inline int64_t stock_unsellable(const struct stock_record *stock)
{
    return STOCK_UNSELLABLE(stock);
}

/* The units on hand that are fit for sale, held or not. */
static inline int64_t stock_sellable(const struct stock_record *stock)
{
    return STOCK_SELLABLE(stock);
}

/* Units that orders hold, and that are not there: after a count, or a SetStock with `force`. */
static inline int64_t stock_overcommitted(const struct stock_record *stock)
{
    int64_t missing = stock->reserved - stock_sellable(stock);
    return missing > 0 ? missing : 0;
}

/* Units that nobody holds, for those who wait first of all. Below 0 where more are kept back. */
static inline int64_t stock_free(const struct stock_record *stock)
{
    return stock_sellable(stock) - stock->reserved - stock->safety_stock;
}

/* Alerts and transfers go by this quantity, which disabling a warehouse does not change. */
static inline int64_t stock_available_if_enabled(const struct stock_record *stock)
{
    int64_t available = stock_free(stock) - stock->backordered;
    return available > 0 && !stock->retired ? available : 0;
}

/* What a new hold can take. Every reply that has `available` takes it from here. */
static inline int64_t stock_available(const struct stock_record *stock)
{
    return stock->disabled ? 0 : stock_available_if_enabled(stock);
}

/* So little that somebody wants to know, if anybody has said from how many on. */
static inline bool stock_is_low(const struct stock_record *stock)
{
    return stock->low_stock_threshold != 0 && !stock->retired &&
           stock_available_if_enabled(stock) <= stock->low_stock_threshold;
}

enum order_state {
    ORDER_STATE_NONE = 0,
    ORDER_ACTIVE = 1,
    ORDER_DEDUCTED = 2,
    ORDER_RELEASED = 3,
    ORDER_EXPIRED = 4,
    ORDER_RETURNED = 5,
};

struct order_line {
    struct bytes sku;
    uint32_t warehouse;
    int64_t reserved; /* what was ordered; only SET_LINES changes it */
    int64_t deducted;
    int64_t released;
    int64_t expired;
    int64_t returned;
    int64_t released_last; /* of the released units: by the Release that closed the order */
    /* Of the open units: promised, and not there yet. While there are any, the line has its place
     * among those that wait for the stock: that of the history row by which it began to wait. */
    int64_t backordered;
    uint64_t waits_index;
    uint32_t waits_sub;
};

static inline int64_t order_line_open(const struct order_line *line)
{
    return line->reserved - line->deducted - line->released - line->expired;
}

static inline int64_t order_line_backordered(const struct order_line *line)
{
    return line->backordered;
}

/* Of the open units, those that are there for it. */
static inline int64_t order_line_held(const struct order_line *line)
{
    return order_line_open(line) - line->backordered;
}

/* What the end of the hold gave back, whoever ended it: a payment that comes late can have it. */
static inline int64_t order_line_regainable(const struct order_line *line)
{
    return line->expired + line->released_last;
}

/* The request that made an order, so that its repetition is known whatever has become of the order.
 * All 0: it had no request id, or the ledger was of version 1. */
struct order_request {
    uint64_t id;     /* hash of the request id */
    uint64_t fields; /* hash of what was asked (repetition.c) */
};

/* The expiry that replies show for a confirmed order: 2200-01-01. Programs that keep times in
 * nanoseconds can still represent it. */
#define ORDER_NEVER_EXPIRES_MS INT64_C(7258118400000)
/* An open confirmed order has this plus confirmed_ms as its expires_hold_ms. So its expiry row is
 * never due, and lies behind all others, oldest first. */
#define ORDER_CONFIRMED_ROWS_MS (LIMIT_DUE_MS + 1)

struct order_record {
    enum order_state state; /* ACTIVE; DEDUCTED, RELEASED or EXPIRED: by that act it was closed */
    bool tombstone;         /* released before it was ever reserved: no lines */
    int64_t created_ms;
    /* When its hold ends. While it is open in hold time: ledger time minus credits. Once it is
     * closed in ledger time, which outages don't move; 0 if the ledger was of version 1 then, which
     * went on to keep it in hold time. */
    int64_t expires_hold_ms;
    int64_t expires_ms;
    int64_t closed_ms;        /* 0: open */
    int64_t purge_ms;         /* retention time (records/time_record.h) of the purge; 0: open */
    int64_t confirmed_ms;     /* when it was confirmed; 0: never */
    struct bytes replaced_by; /* the first order that replaced it, from ledger version 4 on */
    struct order_request request;
    struct bytes actor;
    struct bytes reason;
    /* When else units of it have moved, an i64 each, rising: the first LIMIT_ORDER_TIMES of these
     * times. So its changes are found in the history (change_search.c). From version 2 on. */
    struct bytes changed;
    const struct order_line *lines; /* sorted by SKU, then warehouse */
    uint32_t line_count;
};

/* What became of the order: ACTIVE; else DEDUCTED if something was sold, in whatever order the rest
 * was given back, and RETURNED if all that was sold has come back; else RELEASED or EXPIRED. */
enum order_state order_outcome(const struct order_record *order);

enum history_op {
    HISTORY_SET = 1,
    HISTORY_ADJUST = 2,
    HISTORY_RESERVE = 3,
    HISTORY_DEDUCT = 4,
    HISTORY_RELEASE = 5,
    HISTORY_EXPIRE = 6,
    HISTORY_RETURN = 7,
    HISTORY_TRANSFER_OUT = 8,
    HISTORY_TRANSFER_IN = 9,
    HISTORY_COUNT = 10,
    HISTORY_BACKORDER = 11, /* units are promised that are not there yet */
    HISTORY_COVER = 12,     /* they are there, and reserved */
    HISTORY_CONFIRM = 15,   /* reserved units become confirmed */
    HISTORY_CORRECTION =
        13,            /* offsets a movement that an observation included, or undoes an import */
    HISTORY_MARK = 17, /* units changed their condition */
    HISTORY_WRITE_OFF = 18,
    /* From here on no unit moves. Alarms: rows of their own after the change that made it so, or
     * the policy. */
    HISTORY_LOW_STOCK = 20,
    HISTORY_RECOVERED = 21,
    HISTORY_OVERCOMMITTED = 22,  /* orders hold more than is there */
    HISTORY_MADE_GOOD = 23,      /* it is enough for them again */
    HISTORY_RESERVE_FAILED = 24, /* an order lacked stock (refusal.c) */
    HISTORY_REJECTED = 25,       /* a change that waited for a second person (adjustments.c) */
    /* From ledger version 4 on: */
    HISTORY_POLICY = 26,
    HISTORY_RETIRE = 27,
    HISTORY_REVIVE = 28,
    HISTORY_CREATE = 29, /* a shipment created its destination's stock level, without units */
    /* 30 to 32 are events of Watch that have no rows. The next two are rows of WAREHOUSE_SKU. */
    HISTORY_WAREHOUSE_DISABLED = 33,
    HISTORY_WAREHOUSE_ENABLED = 34,
    HISTORY_LOST = 35, /* units in transit were written off */
};
#define HISTORY_KINDS 40 /* above each of them */

/* A warehouse's own rows are stored under this SKU, which no command can name because it is not
 * UTF-8. That gives them a position in the change feed, and purges them with the history. */
#define WAREHOUSE_SKU BYTES_LITERAL("\xff")

static inline bool history_op_is_of_warehouse(enum history_op op)
{
    return op == HISTORY_WAREHOUSE_DISABLED || op == HISTORY_WAREHOUSE_ENABLED;
}

/* Whether the row records a change of settings, rather than anything about units. */
static inline bool history_op_is_edit(enum history_op op)
{
    return op >= HISTORY_POLICY && op <= HISTORY_WAREHOUSE_ENABLED;
}

static inline bool history_op_moves_units(enum history_op op)
{
    return op < HISTORY_LOW_STOCK;
}

/* A change of on_hand is either a correction or a movement. */
static inline bool history_op_is_correction(enum history_op op)
{
    return op == HISTORY_SET || op == HISTORY_COUNT || op == HISTORY_CORRECTION;
}

static inline bool history_op_is_alarm(enum history_op op)
{
    return !history_op_moves_units(op) && op < HISTORY_RESERVE_FAILED;
}

/* Is the row's order_id an order that this has happened to? Ids of transfers and counts stand
 * there, too; an alarm is its stock's, whoever has caused it; and an order that lacked stock is as
 * it was.
 */
static inline bool history_op_is_of_order(enum history_op op)
{
    switch (op) {
    case HISTORY_RESERVE:
    case HISTORY_DEDUCT:
    case HISTORY_RELEASE:
    case HISTORY_EXPIRE:
    case HISTORY_RETURN:
    case HISTORY_BACKORDER:
    case HISTORY_COVER:
    case HISTORY_CONFIRM:
        return true;
    default:
        return false;
    }
}

struct history_record {
    uint64_t index;
    uint32_t sub;
    enum history_op op;
    STOCK_QUANTITIES(QUANTITY_MEMBER, _before)
    STOCK_QUANTITIES(QUANTITY_MEMBER, _after)
    int64_t time_ms;
    struct bytes order_id;
    struct bytes request_id;
    struct bytes actor;
    struct bytes reason;
    struct bytes remark;
    struct bytes trace_id;
    int64_t low_stock_threshold; /* of alarms: as they were */
    int64_t safety_stock;
    int64_t requested;        /* RESERVE_FAILED, LOST: units; REJECTED: the change, with its sign */
    int64_t available;        /* RESERVE_FAILED: how many there were for the order */
    struct bytes approved_by; /* SET and ADJUST that have waited for a second person: who it was */
    struct bytes asked_by;    /* REJECTED: whose change it would have been */
    /* From ledger version 4 on: */
    bool has_available;       /* the row is of that version */
    int64_t available_before; /* these two: as stock_available_if_enabled */
    int64_t available_after;
    int64_t low_stock_threshold_before; /* these four: of policy changes */
    int64_t safety_stock_before;
    int64_t backorder_limit_before;
    int64_t backorder_limit;
    bool retired;
    bool warehouse_disabled;
    bool crossed_zero; /* the command, which ends with this row, sold it out or restocked it */
    /* When the movement occurred or the level was observed; 0: when it was booked. Rows that have
     * it are called dated, and form a chain from stock_record.last_dated. */
    int64_t occurred_ms;
    struct row_link previous_dated;
    struct bytes import_id;
};

/* ---- all quantities at once ---- */

static inline struct stock_quantities stock_quantities_of(const struct stock_record *stock)
{
#define X(name, unused) .name = stock->name,
    return (struct stock_quantities){STOCK_QUANTITIES(X, )};
#undef X
}

static inline void stock_set_quantities(struct stock_record *stock, struct stock_quantities to)
{
#define X(name, unused) stock->name = to.name;
    STOCK_QUANTITIES(X, )
#undef X
}

static inline struct stock_quantities quantities_add(struct stock_quantities a,
                                                     struct stock_quantities b)
{
#define X(name, unused) .name = a.name + b.name,
    return (struct stock_quantities){STOCK_QUANTITIES(X, )};
#undef X
}

static inline bool quantities_are_zero(struct stock_quantities quantities)
{
#define X(name, unused) &&quantities.name == 0
    return true STOCK_QUANTITIES(X, );
#undef X
}

static inline bool quantities_have_marks(struct stock_quantities quantities)
{
#define X(name, unused) || quantities.name != 0
    return false STOCK_MARKS(X, );
#undef X
}

static inline struct stock_quantities history_before(const struct history_record *row)
{
#define X(name, unused) .name = row->name##_before,
    return (struct stock_quantities){STOCK_QUANTITIES(X, )};
#undef X
}

static inline struct stock_quantities history_after(const struct history_record *row)
{
#define X(name, unused) .name = row->name##_after,
    return (struct stock_quantities){STOCK_QUANTITIES(X, )};
#undef X
}

static inline struct stock_quantities history_change(const struct history_record *row)
{
#define X(name, unused) .name = row->name##_after - row->name##_before,
    return (struct stock_quantities){STOCK_QUANTITIES(X, )};
#undef X
}

static inline void history_set_quantities(struct history_record *row,
                                          struct stock_quantities before,
                                          struct stock_quantities after)
{
#define X(name, unused)                                                                            \
    row->name##_before = before.name;                                                              \
    row->name##_after = after.name;
    STOCK_QUANTITIES(X, )
#undef X
}

/* How many units the change is about, whichever way they go: what an order gives up it has held, or
 * has waited for; and what it could not have, it has asked for. */
static inline int64_t history_units(const struct history_record *row)
{
    int64_t on_hand = row->on_hand_after - row->on_hand_before;
    int64_t reserved = row->reserved_after - row->reserved_before;
    if (row->op >= HISTORY_RESERVE_FAILED) {
        return row->requested < 0 ? -row->requested : row->requested;
    }
    if (row->op == HISTORY_MARK) { /* if two marks change, they do so by the same amount */
        int64_t marked = 0;
#define X(name, unused) marked = marked != 0 ? marked : row->name##_after - row->name##_before;
        STOCK_MARKS(X, )
#undef X
        return marked < 0 ? -marked : marked;
    }
    if (on_hand != 0) {
        return on_hand < 0 ? -on_hand : on_hand;
    }
    if (reserved > 0) {
        return reserved;
    }
    if (row->op == HISTORY_CONFIRM) {
        return row->confirmed_after - row->confirmed_before;
    }
    int64_t given_up = reserved + row->backordered_after - row->backordered_before;
    return given_up < 0 ? -given_up : given_up;
}

/* Why a line could not be had. */
struct ledger_failed_line {
    struct bytes sku;
    uint32_t warehouse;
    int64_t requested;
    int64_t available;
    enum ledger_verdict reason;
};

/* What was asked under a request id, and the reply that was given: a repetition gets it again. */
struct request_record {
    struct hash128 fields; /* of the decoded, normalised fields that count */
    uint64_t owner;        /* hash of the authenticated user who sent it; 0: unknown */
    int64_t purge_ms;      /* retention time after which it is trimmed */
    enum ledger_verdict verdict;
    enum order_state order_state;
    bool existed;
    bool has_stock; /* of the SKU that the request names */
    struct stock_record stock;
    const struct ledger_failed_line *failed_lines; /* at most LIMIT_STORED_FAILED_LINES */
    uint32_t failed_line_count;
    uint32_t refused; /* of a batch: which command, from 1 on; 0: none */
    /* Of what waits for a second person, or has waited: its number; and who has turned it down, and
     * why. */
    uint64_t adjustment;
    struct bytes rejected_by;
    struct bytes rejected_why;
};

/* Where the ledger stands. */
struct clock_record {
    uint16_t ledger_version; /* as it was raised to */
    int64_t time_ms;
    int64_t credits_ms;
    uint64_t last_index; /* the last entry applied */
    /* The last changes, as a CHANGES record has them (changes.c): too few for one of their own.
     * From version 2 on. */
    struct bytes changes;
};

/* The numbers of the rules, as they were changed last. */
struct settings_record {
    struct ledger_settings settings;
    struct ledger_request_floor floor;
    int64_t changed_ms; /* 0: never */
    struct bytes actor;
    /* While settings.read_only is on: who has switched it on, when and why. */
    struct {
        int64_t since_ms;
        struct bytes actor;
        struct bytes reason;
    } read_only;
};

struct node_record {
    uint64_t incarnation;
    int64_t registered_ms;
};

/* What was said of a warehouse. One that nobody has put has no record, and takes holds. */
struct warehouse_record {
    bool enabled; /* it takes new holds */
    int64_t created_ms;
    int64_t updated_ms;
    uint64_t last_index;
    struct bytes name;
    struct bytes address;
    struct bytes contact;
    struct bytes kind;
};

struct transfer_line {
    struct bytes sku;
    uint32_t warehouse; /* where it comes from */
    int64_t quantity;   /* in transit */
    /* The rest of `shipped` was cancelled. */
    int64_t shipped;
    int64_t received;
    int64_t lost;
};

/* A transfer in transit, or a closed one. Before ledger version 4 the record has only what is in
 * transit: no finished lines, no progress, and nothing once the transfer is closed. */
struct transfer_record {
    uint32_t to_warehouse;
    bool from_outside;
    bool has_progress; /* written at ledger version 4 or later */
    int64_t created_ms;
    int64_t closed_ms; /* 0: in transit */
    int64_t purge_ms;
    int64_t expected_ms; /* 0: nobody has said */
    struct bytes actor;
    struct bytes reason;
    const struct transfer_line *lines; /* sorted by SKU, then warehouse */
    uint32_t line_count;
};

/* A SetStock or AdjustStock that waits for a second person. */
struct adjustment_record {
    bool is_set;
    bool force;
    struct bytes sku;
    uint32_t warehouse;
    int64_t change;   /* by how many units */
    int64_t on_hand;  /* what was there when it was asked for, and */
    uint64_t version; /* the stock's version; 0: there was none */
    int64_t asked_ms;
    int64_t purge_ms; /* retention time at which it lapses; ledger time in a query result */
    struct bytes request_id;
    struct bytes actor;
    struct bytes reason;
    struct bytes remark;
    struct bytes trace_id;
    /* If it was requested at ledger version 4 or later: */
    struct row_link from; /* the next history row at that moment; index 0: an earlier version */
    int64_t given_ms;     /* the command's as_of or occurred_at */
    int64_t quantity;     /* these three: of a SetStock */
    int64_t net_of;
    struct bytes import_id;
    bool is_superseded; /* no longer pending; kept so that an approval can be told why */
};

/* When it was observed, or occurred. */
static inline int64_t adjustment_time_ms(const struct adjustment_record *adjustment)
{
    return adjustment->given_ms != 0 && adjustment->given_ms < adjustment->asked_ms
               ? adjustment->given_ms
               : adjustment->asked_ms;
}

/* The progress of an undo, in stock levels. */
struct undo_totals {
    uint64_t restored;
    uint64_t skipped;
    bool done;
};

/* An import that can be undone (commands/stock/imports.h). */
struct import_record {
    bool is_undone; /* from the first UndoImport on */
    bool is_purging;
    int64_t purge_ms;
    struct undo_totals undo;
    struct bytes next; /* the key of the level record from which the undo or the purge goes on */
};

enum {
    IMPORTED_STOCK = 1,  /* it observed the stock level, */
    IMPORTED_CHANGE = 2, /* and that was more than a feed row without a correction */
    IMPORTED_REVIVAL = 4,
    IMPORTED_POLICY = 8, /* shifted left by enum stock_policy */
};

/* What an import did to one stock level. */
struct imported_level {
    int64_t flags;
    int64_t as_of_ms; /* these two: of its last SetStock */
    int64_t quantity;
    struct row_link from; /* the next history row before its first one */
    struct stock_observed before;
    int64_t policies[STOCK_POLICIES]; /* before it changed them */
    int64_t policy_import[STOCK_POLICIES];
};

/* Of all adjustments that have ever waited. */
struct adjustments_record {
    uint64_t last; /* the number of the last one */
    uint32_t waiting;
};

enum count_state { COUNT_OPEN = 1, COUNT_POSTED = 2, COUNT_CANCELLED = 3 };

/* Records of a count: one of its own, and one for each line. */
struct count_totals {
    uint32_t lines;   /* all */
    uint32_t counted; /* of these: somebody has said how many there are */
    uint32_t posted;  /* of these: it is what the stock has */
};

/* A stocktaking, while it goes on and for a while after. */
struct count_record {
    uint32_t warehouse;
    enum count_state state;
    bool strict;   /* what has changed since it was counted is not posted */
    bool whole;    /* it was opened for the whole warehouse, and not for some SKUs */
    bool observes; /* it was opened at ledger version 4 or later: its lines are observations */
    int64_t opened_ms;
    uint64_t opened_index;
    uint32_t opened_sub; /* among the counts that were opened at this index */
    int64_t closed_ms;   /* 0: open */
    int64_t purge_ms;    /* retention time after which it is trimmed, open or not */
    struct count_totals totals;
    struct bytes actor;
    struct bytes reason;
    struct bytes waiting_from; /* no line of a lesser SKU waits to be posted */
    struct bytes lines_from;   /* once it is being trimmed: its first line that is left */
};

struct count_line {
    bool is_counted; /* else it is still to be counted, and has nothing else */
    bool is_posted;
    int64_t counted;
    int64_t expected;   /* on_hand when it was counted */
    uint64_t version;   /* of the stock then; 0: what was counted can't be compared any more */
    int64_t counted_ms; /* when */
    struct bytes actor; /* who */
    /* If the count observes. Dated rows from this position on are not yet in `expected`, which may
     * be negative. */
    struct row_link from;
    int64_t until_ms; /* when the last of its shelves was counted */
};

/* Room for decoded arrays, reused from record to record. Zero-initialise; the _free calls leave
 * them ready for use again. */
struct order_lines {
    struct order_line *items;
    uint32_t capacity;
};
struct failed_lines {
    struct ledger_failed_line *items;
    uint32_t capacity;
};
struct transfer_lines {
    struct transfer_line *items;
    uint32_t capacity;
};
void order_lines_free(struct order_lines *lines);
void transfer_lines_free(struct transfer_lines *lines);
void failed_lines_free(struct failed_lines *lines);

/* The encoders append. */
void stock_record_encode(struct buffer *out, const struct stock_record *stock);
bool stock_record_decode(struct bytes value, struct stock_record *stock, struct error *error);
void order_record_encode(struct buffer *out, const struct order_record *order);
bool order_record_decode(struct bytes value, struct order_record *order, struct order_lines *room,
                         struct error *error);
/* Of what can be decoded: when it was made and closed, however many lines it has. */
void order_record_read_times(struct bytes value, int64_t *created_ms, int64_t *closed_ms);
/* index and sub stand in a history row's key: the decoder leaves them 0. */
void history_record_encode(struct buffer *out, const struct history_record *row);
bool history_record_decode(struct bytes value, struct history_record *row, struct error *error);
void request_record_encode(struct buffer *out, const struct request_record *request);
bool request_record_decode(struct bytes value, struct request_record *request,
                           struct failed_lines *room, struct error *error);
void clock_record_encode(struct buffer *out, const struct clock_record *clock);
bool clock_record_decode(struct bytes value, struct clock_record *clock, struct error *error);
void settings_record_encode(struct buffer *out, const struct settings_record *record);
bool settings_record_decode(struct bytes value, struct settings_record *record,
                            struct error *error);
void node_record_encode(struct buffer *out, const struct node_record *node);
bool node_record_decode(struct bytes value, struct node_record *node, struct error *error);
void warehouse_record_encode(struct buffer *out, const struct warehouse_record *warehouse);
bool warehouse_record_decode(struct bytes value, struct warehouse_record *warehouse,
                             struct error *error);
void transfer_record_encode(struct buffer *out, const struct transfer_record *transfer);
bool transfer_record_decode(struct bytes value, struct transfer_record *transfer,
                            struct transfer_lines *room, struct error *error);
/* So many units are expected at one time; never 0. */
void arrivals_record_encode(struct buffer *out, int64_t quantity);
bool arrivals_record_decode(struct bytes value, int64_t *quantity, struct error *error);
void adjustment_record_encode(struct buffer *out, const struct adjustment_record *adjustment);
bool adjustment_record_decode(struct bytes value, struct adjustment_record *adjustment,
                              struct error *error);
void adjustments_record_encode(struct buffer *out, const struct adjustments_record *all);
bool adjustments_record_decode(struct bytes value, struct adjustments_record *all,
                               struct error *error);
void import_record_encode(struct buffer *out, const struct import_record *import);
bool import_record_decode(struct bytes value, struct import_record *import, struct error *error);
void imported_level_encode(struct buffer *out, const struct imported_level *level);
bool imported_level_decode(struct bytes value, struct imported_level *level, struct error *error);
void count_record_encode(struct buffer *out, const struct count_record *count);
bool count_record_decode(struct bytes value, struct count_record *count, struct error *error);
void count_line_encode(struct buffer *out, const struct count_line *line);
bool count_line_decode(struct bytes value, struct count_line *line, struct error *error);
void digest_record_encode(struct buffer *out, struct hash128 digest);
bool digest_record_decode(struct bytes value, struct hash128 *digest, struct error *error);

#endif
