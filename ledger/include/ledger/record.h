/*
 * record.h - the ledger's records and their fixed binary layouts. The first byte of each record is
 * its format version.
 *
 * An order's quantities, not its state, decide which commands it accepts. `state` records the
 * action that closed its last unit, and order_outcome() gives the overall outcome.
 *
 * Ownership: a decoded record points into the bytes that it was decoded from. Its arrays are stored
 * in a buffer that the caller passes in.
 * Threads: no shared state.
 * Errors: decoding fails if the bytes are truncated, too long, invalid or in an unknown format. The
 * message names the record.
 *
 * Terms used below:
 * - Stock level: the stock of one SKU in one warehouse.
 * - Observation: a report of how many units were there at a given time, such as a count.
 * - Movement: units that arrive or leave, such as a sale. It may be reported late.
 * - Booked: written to the ledger. A movement is booked when it is reported.
 * - Correction: the change that makes on_hand agree with an observation.
 * - Basis: the observation from which on_hand is computed, by adding the later movements.
 * - Mark: a counter of units that are on hand but not sellable: `damaged` or `inspection`.
 * - Signed quantity: the quantity that the observations and movements add up to. It may be
 *   negative. For example, if it is -3, on_hand is 0 and the "shortfall" is 3.
 * - Import: a group of SetStock and SetPolicy commands that can be undone together. Records refer
 *   to an import by a number, its tag.
 * - Feed row: a SetStock that belongs to an import and states the time of its observation.
 */
#ifndef LEDGER_RECORD_H
#define LEDGER_RECORD_H

#include <inttypes.h>

#include "base/bytes.h"
#include "base/codec.h"
#include "base/error.h"
#include "base/hash.h"
#include "base/limits.h"
#include "base/quantities.h"
#include "ledger/settings.h"
#include "ledger/verdict.h"
#include "ledger/versions.h"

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

/* The quantities of a stock level (base/quantities.h), or a change in them. */
struct stock_quantities {
    STOCK_QUANTITIES(QUANTITY_MEMBER, )
};

/* Numbers the marks, in the order of base/quantities.h. */
enum stock_mark {
#define X(name, unused) STOCK_MARK_##name,
    STOCK_MARKS(X, )
#undef X
        STOCK_MARK_COUNT
};

/* Units that an observed quantity leaves out. NET_OF_BACKORDERED is set only together with
 * NET_OF_CONFIRMED. NET_OF_OMITTED_LOTS stands for the blocked lots that a SetStock by lot does not
 * list. */
enum {
    NET_OF_CONFIRMED = 1,
    NET_OF_UNSELLABLE = 2,
    NET_OF_BACKORDERED = 4,
    NET_OF_OMITTED_LOTS = 8,
    NET_OF_ALL = 15
};

/* The bookkeeping of one mark, such as `damaged` (commands/stock/signed_stock.h). */
struct mark_state {
    /* The part of the mark that readers do not see, because it exceeds the units on hand. */
    int64_t hidden;
    /* The amount by which the ledger changed the mark on its own, to keep the quantities
     * consistent. It is negative if an observation found fewer units than were marked. It is
     * positive if the mark would otherwise have been negative. A movement that is reported late may
     * still account for this amount. */
    int64_t assumed;
    int64_t stated_ms; /* the newest observation that stated the mark; 0 if none did */
};

/*
 * The newest observations of a stock level. See commands/stock/observation.h, and
 * ledger_is_feed_row for feed rows.
 *
 * All members are 0 if the newest observation is the one at stock_record.counted_ms, or if the
 * level has not been observed since its creation.
 */
struct stock_observed {
    int64_t time_ms;      /* the newest observation, ignoring feed rows that made no correction */
    int64_t newest_ms;    /* the newest observation of any kind, if later than time_ms */
    int64_t basis_ms;     /* the observation that on_hand is based on, if later than time_ms */
    int64_t net_of;       /* the NET_OF flags of the observation that on_hand is based on */
    int64_t import;       /* the tag of the import that made the last observation; 0 if none */
    int64_t shortfall;    /* the units by which the signed quantity is below zero */
    int64_t shortfall_ms; /* when the shortfall was recorded, if that was at ledger version 4 */
    /* From ledger version 5 on: */
    /* The sender of the basis observation knew only the orders that were confirmed by this time. 0
     * unless this time is earlier than the observation. */
    int64_t orders_until_ms;
    /* Lets an undo detect that the stock level has missed a report. It is the time of the newest
     * observation of these two kinds:
     * - An observation that was refused as stale, because a newer one had superseded it.
     * - A feed row that made no correction, if a count or SetStock was booked after the row but
     *   dated before it. */
    int64_t stale_ms;
    /* The time of the newest feed row that an undo had to skip. The record of a feed row that made
     * no correction may have been removed, and an undo then cannot apply that row again
     * (commands/stock/imports.c). */
    int64_t skipped_ms;
    struct mark_state marks[STOCK_MARK_COUNT];
    int64_t assumed_ms; /* the newest observation that changed mark_state.assumed */
    /* The number of units that lost their mark because a feed row reported them missing. With the
     * setting keep_missing_marks, they are marked again if a later feed row finds them. */
    int64_t restorable_marks;
    int64_t lots_ms;         /* the newest observation by lot */
    int64_t lots_booked_ms;  /* when that was booked */
    int64_t lots_counted_ms; /* the newest count by lot; a count covers blocked lots too */
    /* The number of observations by lot that an undo cannot reverse exactly. */
    int64_t lossy_lot_observations;
    /* Separates the shortfalls that an observation has replaced from newer ones. A shortfall counts
     * as replaced if it arose by stock_basis_ms() + shortfall_offset_ms. That sum must grow with
     * each replacement. The offset makes it grow even if the observation is dated no later than the
     * previous one (commands/stock/departure.h). */
    int64_t shortfall_offset_ms;
    /* These two apply if the basis is a SetStock by lot. unnamed_units is the quantity that it
     * reported without a lot. omitted_units is the quantity that was then in the blocked lots that
     * it did not list. on_hand includes only the larger of the two. omitted_units is kept only if
     * unnamed_units is not 0. */
    int64_t unnamed_units;
    int64_t omitted_units;
    /* If the observation at basis_ms excluded unsellable units, the ledger added back both the
     * marked units and those of blocked lots. A marked unit whose lot is unknown may be in both
     * groups. This is the number of such units, which were added only once. */
    int64_t overlap_units;
    /* For such an observation: the minimum shelf life that decided which lots were blocked. */
    int64_t min_shelf_life_ms;
    /* From ledger version 8 on: the time of the newest count, until a SetStock writes a row. No
     * rule reads it; see signed_details.last_count_ms. */
    int64_t last_count_ms;
};

/* The data for limiting a stock level's unmatched units (commands/stock/limits.h). Units are
 * unmatched if they moved without a matching change of on_hand. For example, a sale that is
 * reported late subtracts nothing if a count already reflects it. */
struct stock_allowance {
    int64_t observed; /* the quantity that the newest observation reported */
    /* The difference that the last correcting observation found, which is negative if units were
     * missing. It shrinks when movements that account for it are reported late. */
    int64_t unexplained;
    /* A late movement can explain the difference only if it occurred after unexplained_since_ms and
     * no later than unexplained_ms. unexplained_ms is the time of the observation that found the
     * difference. unexplained_since_ms is the time of the previous observation, if any. Both are 0
     * once nothing is unexplained. */
    int64_t unexplained_ms;
    int64_t unexplained_since_ms;
    int64_t used; /* the unmatched units since the newest observation */
};

/* Records when and how the units of an order line or a transfer line left their stock level. All
 * members are 0 if no units have left at ledger version 5 or later. */
struct departure {
    int64_t first_ms; /* 0 if some units left at an earlier ledger version */
    int64_t last_ms;
    /* The units that left without reducing on_hand, and have not been returned or received yet.
     * Either an observation already included their departure, or they exceeded the stock. */
    int64_t unmatched;
    int64_t owed;      /* the part of `unmatched` that became a shortfall */
    int64_t owed_ms;   /* an observation before this time includes none of `owed` */
    int64_t owed_last; /* the part of `owed` that left at last_ms */
    int64_t marked;    /* unsellable units forced to leave as sellable; not in `unmatched` */
    /* 1 if the order had no space for the lots of some units. Only the history has those. */
    int64_t has_unlisted_lots;
};

/* The value of stock_observed.time_ms for a stock level that was created by a movement of units,
 * and not by an observation. */
#define NEVER_OBSERVED_MS 1

/* The position of a history row. Index 0 means no row. */
struct row_link {
    int64_t index;
    int64_t sub;
};

enum stock_policy { POLICY_LOW_STOCK, POLICY_SAFETY_STOCK, POLICY_BACKORDER_LIMIT, STOCK_POLICIES };

struct stock_record {
    STOCK_QUANTITIES(QUANTITY_MEMBER, )
    int64_t low_stock_threshold;
    uint64_t version; /* starts at 1, and increases when on_hand changes */
    int64_t created_ms;
    int64_t updated_ms;
    uint64_t last_index;
    int64_t safety_stock; /* units withheld from sale */
    int64_t incoming;     /* units in transit to the warehouse */
    bool retired;         /* the SKU is no longer sold, and lists omit it */
    uint32_t waits_sub;   /* the second part of the position in waits_index */
    /* The time of the last count or SetStock, and the stock level's version at that time. A
     * SetStock that created the level is ignored. Both are 0 if there was no such command. */
    int64_t counted_ms;
    uint64_t counted_version;
    int64_t backorder_limit;
    /* While units are backordered, (waits_index, waits_sub) is a lower bound on the position of the
     * first order line in the backorder queue. */
    uint64_t waits_index;
    /* From ledger version 4 on: */
    struct stock_observed observed;
    struct row_link last_dated; /* the last history row that has occurred_ms */
    /* For each policy, the tag of the import that set it, or 0. */
    int64_t policy_import[STOCK_POLICIES];
    struct stock_allowance allowance; /* from ledger version 5 on */
    int64_t quota_count;
    /* The total unused units of the stock level's active quotas. The total may exceed the stock
     * (commands/allocation/quotas.h). */
    int64_t quota_remaining;
    /* 1 once the stock level has had a lot or a policy for lots. Until then, the six members below
     * are 0. */
    int64_t has_lots;
    int64_t in_lots;     /* the sum of all lots; the rest of on_hand is unassigned */
    int64_t blocked;     /* unmarked units of lots that must not be shipped */
    int64_t short_dated; /* unmarked units of lots that expire too soon for new holds */
    int64_t min_shelf_life_ms;
    int64_t shipping_window_ms;
    int64_t lots_required;
    bool disabled; /* the warehouse is disabled; not stored, but set on every read */
};

/* Returns when the stock level was last observed, ignoring feed rows that made no correction. */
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

/* Returns the units on hand that are fit for sale, whether or not they are held. */
static inline int64_t stock_sellable(const struct stock_record *stock)
{
    int64_t sellable = STOCK_SELLABLE(stock) - stock->blocked;
    return sellable > 0 ? sellable : 0;
}

/* Returns the reserved units that are missing or unsellable, for example after a count or a forced
 * SetStock. */
static inline int64_t stock_overcommitted(const struct stock_record *stock)
{
    int64_t missing = stock->reserved - stock_sellable(stock);
    return missing > 0 ? missing : 0;
}

/* Returns the sellable units minus short-dated lots, holds and safety stock. Backorders have first
 * claim on them. The result may be negative. */
static inline int64_t stock_free(const struct stock_record *stock)
{
    return STOCK_SELLABLE(stock) - stock->blocked - stock->short_dated - stock->reserved -
           stock->safety_stock;
}

/* Returns the units that quotas divide among their channels and the public. */
static inline int64_t stock_available_without_quotas(const struct stock_record *stock)
{
    int64_t available = stock_free(stock) - stock->backordered;
    return available > 0 && !stock->retired ? available : 0;
}

/* Returns `available` as if the warehouse were enabled. Alerts and transfers use this quantity. */
static inline int64_t stock_available_if_enabled(const struct stock_record *stock)
{
    int64_t available = stock_free(stock) - stock->backordered - stock->quota_remaining;
    return available > 0 && !stock->retired ? available : 0;
}

/* Returns the units that a new hold can take. Every reply gets `available` from this function. */
static inline int64_t stock_available(const struct stock_record *stock)
{
    return stock->disabled ? 0 : stock_available_if_enabled(stock);
}

/* Returns true if the stock level has a low-stock threshold and is at or below it. */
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

/* The units of an order line that count as used in a quota. All members are 0 if there are none. */
struct quota_draw {
    struct row_link quota; /* the quota's id (allocation.h) */
    int64_t units;
};

/* The sales channel and the purchase limits that an order's units count against
 * (commands/orders/terms.h). Both members may be empty. */
struct order_terms {
    struct bytes channel;
    struct bytes limits; /* a list of purchase limits (allocation.h) */
};

struct order_line {
    struct bytes sku;
    uint32_t warehouse;
    int64_t reserved; /* the ordered quantity; only SET_LINES changes it */
    int64_t deducted;
    int64_t released;
    int64_t expired;
    int64_t returned;
    int64_t released_last; /* the part of `released` from the Release that closed the order */
    /* The open units that are promised but not yet in stock. While there are any, the line is in
     * the backorder queue. Its position in the queue, (waits_index, waits_sub), is that of the
     * history row that first backordered the line. */
    int64_t backordered;
    uint64_t waits_index;
    uint32_t waits_sub;
    struct departure departure; /* when the deducted units left */
    struct quota_draw draw;
    struct bytes lots; /* the lots that are pinned or were shipped (lot.h) */
};

static inline int64_t order_line_open(const struct order_line *line)
{
    return line->reserved - line->deducted - line->released - line->expired;
}

/* Returns the units that the order still has: those that are open, or sold and not returned. */
static inline int64_t order_line_kept(const struct order_line *line)
{
    return order_line_open(line) + line->deducted - line->returned;
}

static inline int64_t order_line_backordered(const struct order_line *line)
{
    return line->backordered;
}

/* Returns the open units that are held, as opposed to backordered. */
static inline int64_t order_line_held(const struct order_line *line)
{
    return order_line_open(line) - line->backordered;
}

/* Returns the units freed by the expiry or Release that ended the hold. A late payment can
 * reacquire them. */
static inline int64_t order_line_reacquirable(const struct order_line *line)
{
    return line->expired + line->released_last;
}

/* Identifies the request that created an order, so that a retry is recognized in any order state.
 * All 0 if the request had no id, or the ledger was at version 1. */
struct order_request {
    uint64_t id;     /* hash of the request id */
    uint64_t fields; /* hash of the request's fields (idempotency.c) */
};

/* The expiry that replies show for a confirmed order: 2200-01-01. Programs that keep times in
 * nanoseconds can still represent it. */
#define ORDER_NEVER_EXPIRES_MS INT64_C(7258118400000)
/* Keeps confirmed orders from expiring. Each open order has an expiry row, an index entry that is
 * sorted by expires_hold_ms. For a confirmed order, expires_hold_ms is this constant plus
 * confirmed_ms, so the row is never due. The expiry rows of confirmed orders sort after all other
 * expiry rows, oldest first. */
#define ORDER_CONFIRMED_ROWS_MS (LIMIT_DUE_MS + 1)

struct order_record {
    enum order_state state; /* ACTIVE, or the closing action: DEDUCTED, RELEASED or EXPIRED */
    bool tombstone;         /* released before it was reserved, so it has no lines */
    int64_t created_ms;
    /* When the hold expires. An open order uses expires_hold_ms, which is in hold time. Hold time
     * is ledger time minus the time credited for outages, so an outage extends every open hold. A
     * closed order uses expires_ms, which is in ledger time and is not moved by outages. An order
     * closed at ledger version 1 still uses expires_hold_ms, and its expires_ms is 0. */
    int64_t expires_hold_ms;
    int64_t expires_ms;
    int64_t closed_ms;    /* 0 while open */
    int64_t purge_ms;     /* in retention time (records/time_record.h); 0 while open */
    int64_t confirmed_ms; /* 0 if never confirmed */
    /* For a closed order that was confirmed: when its hold ended, if that was not at closed_ms.
     * Otherwise 0. From ledger version 5 on. */
    int64_t released_ms;
    struct bytes replaced_by; /* the first order that replaced it, from ledger version 4 on */
    struct order_request request;
    struct bytes actor;
    struct bytes reason;
    /* The times at which the order's units changed, other than its creation and closing, as
     * ascending i64 values. Only the first LIMIT_ORDER_TIMES are kept. change_search.c uses them to
     * find the order's history rows. From ledger version 2 on. */
    struct bytes changed;
    struct order_terms terms;       /* from ledger version 5 on */
    const struct order_line *lines; /* sorted by SKU, then warehouse */
    uint32_t line_count;
};

/* Returns the order's overall state. An open order is ACTIVE. A closed order is DEDUCTED if any
 * sold units were not returned, and RETURNED if all sold units were. If nothing was sold, it is
 * RELEASED or EXPIRED. */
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
    HISTORY_BACKORDER = 11, /* units were promised before they were in stock */
    HISTORY_COVER = 12,     /* backordered units arrived and became reserved */
    HISTORY_CONFIRM = 15,   /* reserved units become confirmed */
    HISTORY_CORRECTION =
        13,            /* offsets a movement that an observation included, or undoes an import */
    HISTORY_MARK = 17, /* units changed their condition */
    HISTORY_WRITE_OFF = 18,
    /* The operations below move no units. An alarm is a separate row that follows the stock or
     * policy change that triggered it. */
    HISTORY_LOW_STOCK = 20,
    HISTORY_RECOVERED = 21,
    HISTORY_OVERCOMMITTED = 22,  /* orders hold more units than are sellable */
    HISTORY_MADE_GOOD = 23,      /* the stock level is no longer overcommitted */
    HISTORY_RESERVE_FAILED = 24, /* an order was refused for lack of stock (refusal.c) */
    HISTORY_REJECTED = 25,       /* a pending adjustment was rejected (adjustments.c) */
    /* From ledger version 4 on: */
    HISTORY_POLICY = 26,
    HISTORY_RETIRE = 27,
    HISTORY_REVIVE = 28,
    HISTORY_CREATE = 29, /* a shipment created its destination's stock level, without units */
    /* The values 30 to 32 are used by Watch events that have no history row. The next two
     * operations are stored under WAREHOUSE_SKU. */
    HISTORY_WAREHOUSE_DISABLED = 33,
    HISTORY_WAREHOUSE_ENABLED = 34,
    HISTORY_LOST = 35, /* units in transit were written off */
    /* From ledger version 5 on: */
    HISTORY_QUOTA = 36,   /* the quotas changed, other than through a posting to the stock level */
    HISTORY_UNUSUAL = 37, /* follows a change that exceeds the setting unusual_units */
    HISTORY_LOT = 38,     /* a date, a recall or a policy changed the state of lots */
    HISTORY_BLOCKED_SALE = 39, /* follows a forced sale of blocked lots */
};
#define HISTORY_KINDS 40 /* greater than every enum history_op value */

/* The history rows about a warehouse itself are stored under this pseudo-SKU. They thus appear in
 * the change feed, and are purged, like any other row. No command can name the pseudo-SKU, because
 * it is not UTF-8. */
#define WAREHOUSE_SKU BYTES_LITERAL("\xff")

static inline bool history_op_is_of_warehouse(enum history_op op)
{
    return op == HISTORY_WAREHOUSE_DISABLED || op == HISTORY_WAREHOUSE_ENABLED;
}

/* Returns true if the row records a change of policy or status, and not of units. */
static inline bool history_op_is_edit(enum history_op op)
{
    return (op >= HISTORY_POLICY && op <= HISTORY_WAREHOUSE_ENABLED) || op == HISTORY_QUOTA ||
           op == HISTORY_LOT;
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

/* Returns true if the row records a change to the order in its order_id. Other rows use order_id
 * for a transfer or count, or for an order that only triggered an alarm or was refused. */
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

/* Where the units of a TRANSFER_IN or LOST row came from. */
enum history_origin {
    ORIGIN_UNKNOWN, /* any other row, LOST before ledger version 8, and all rows before 7 */
    ORIGIN_WAREHOUSE,
    ORIGIN_OUTSIDE,
};

enum {
    NET_UNNAMED_UNITS = 1,   /* stock_observed.unnamed_units was not 0 */
    NET_GUESSED_OVERLAP = 2, /* stock_observed.overlap_units was not 0 */
    NET_GUESSES_ALL = 3,
};

/* Which units an observation left out, so that the ledger added them. All members are 0 if it left
 * none out. See struct stock_observed for their meanings. */
struct net_terms {
    int64_t net_of;
    int64_t orders_until_ms;
    int64_t guesses;
    /* The added units that no movement accounts for yet: the assumed marks less overlap_units, or
     * with NET_UNNAMED_UNITS, unnamed_units less omitted_units. It may be negative. */
    int64_t assumed_units;
    /* Only with NET_OF_UNSELLABLE: */
    int64_t assumed_ms;
    int64_t stated_ms[STOCK_MARK_COUNT];
};

/* What the movement report needs besides on_hand. From ledger version 7 on, it is in the row of
 * each observation and undo. A movement's row has it if the shortfall changed, or on_hand changed
 * by another amount than the movement's, and from version 8 on if it has basis_ms. It then covers
 * the corrections beside that row too. */
struct signed_details {
    bool is_stored;
    int64_t shortfall_before;
    int64_t shortfall_after;
    /* The time of the observation that a SET or COUNT replaced, or that an undo restored. That
     * observation has no row if it changed nothing. From ledger version 8 on, a late movement has
     * the first known observation that included it, or NEVER_OBSERVED_MS if none did. */
    int64_t previous_basis_ms;
    /* From ledger version 8 on: stock_observed.last_count_ms, or NEVER_OBSERVED_MS if that is 0.
     * The observation at previous_basis_ms is a count if the two times are equal, and else a set.
     */
    int64_t last_count_ms;
    /* From ledger version 8 on: the observation that on_hand is based on, or 0. A movement has it
     * if that observation included it, or if it changed the assumed marks. An undo has it if that
     * observation had superseded the import, so that only the past changes. */
    int64_t basis_ms;
    /* Of that observation or, in the row of an observation or undo, of previous_basis_ms. */
    struct net_terms basis_terms;
    struct net_terms terms; /* of the row's own observation */
    int64_t revision;       /* how a movement changed the units that were added to its basis */
    /* For an undo with basis_ms: the time of a withdrawn feed row that has no row, or 0. */
    int64_t withdrawn_ms;
    /* For a movement or a SET, even without is_stored: see records/lot_facts.h. */
    struct bytes lot_facts;
};

/* Returns whether an observation included the movement. Only from ledger version 8 on. */
static inline bool details_show_inclusion(const struct signed_details *details)
{
    return details->basis_ms != 0 && details->previous_basis_ms > NEVER_OBSERVED_MS;
}

static inline bool details_change_shortfall(const struct signed_details *details)
{
    return details->shortfall_before != details->shortfall_after;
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
    int64_t low_stock_threshold; /* for alarms, the policies at that time */
    int64_t safety_stock;
    int64_t requested; /* RESERVE_FAILED, LOST, QUOTA: the units; REJECTED, UNUSUAL: the signed
                          change */
    int64_t available; /* RESERVE_FAILED: the units available to the order */
    struct bytes approved_by; /* SET, ADJUST: the approver, if approval was required */
    struct bytes asked_by;    /* REJECTED: the actor who requested the adjustment */
    /* From ledger version 4 on: */
    bool has_available;       /* the row was written at version 4 or later */
    int64_t available_before; /* before and after, from stock_available_if_enabled */
    int64_t available_after;
    int64_t low_stock_threshold_before; /* this and the next three are for policy changes */
    int64_t safety_stock_before;
    int64_t backorder_limit_before;
    int64_t backorder_limit;
    bool retired;
    bool warehouse_disabled;
    /* Set on a command's last row if the command sold out or restocked the stock level. */
    bool crossed_zero;
    /* When the movement occurred or the level was observed, or 0 if that time equals time_ms. A row
     * with a nonzero occurred_ms is called dated. Dated rows form a chain that starts at
     * stock_record.last_dated. */
    int64_t occurred_ms;
    struct row_link previous_dated;
    struct bytes import_id;
    /* From ledger version 5 on: */
    bool forced; /* the command had `force` */
    /* From ledger version 6 on: available_before is 0 only because quotas protected the units. */
    bool had_only_quota_units;
    uint8_t origin; /* enum history_origin */
    /* When the order was confirmed. Set only if the row changes the order's open units. */
    int64_t confirmed_ms;
    struct bytes metadata;
    struct bytes channel; /* of the quota or, from ledger version 6 on, of the order */
    struct bytes lots;    /* the change of each lot (lot.h) */
    int64_t blocked_before;
    int64_t blocked_after;
    int64_t short_dated_before;
    int64_t short_dated_after;
    struct signed_details details;
    /* From ledger version 8 on: when the row takes effect in reports by occurrence, or 0 if no such
     * time is stored. Unlike occurred_ms, it affects no rule. It is:
     * - for an undo, the time of the oldest observation that was withdrawn or, with
     *   details.basis_ms, of the observation before the import;
     * - for an offset, the time of the observation that included the movement, or that it revises;
     * - for units that were discarded on arrival or lost in transit, when that occurred. */
    int64_t report_ms;
};

/* Returns when the row's movement or observation occurred, or 0 if that was when it was booked. */
static inline int64_t history_stated_ms(const struct history_record *row)
{
    return row->report_ms != 0 && row->op != HISTORY_CORRECTION ? row->report_ms : row->occurred_ms;
}

/* ---- all quantities at once ---- */

static inline int64_t *quantities_mark(struct stock_quantities *quantities, int mark)
{
#define X(name, unused) &quantities->name,
    int64_t *const marks[STOCK_MARK_COUNT] = {STOCK_MARKS(X, )};
#undef X
    return marks[mark];
}

static inline struct stock_quantities quantities_subtract(struct stock_quantities a,
                                                          struct stock_quantities b)
{
#define X(name, unused) .name = a.name - b.name,
    return (struct stock_quantities){STOCK_QUANTITIES(X, )};
#undef X
}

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

/* Returns the number of units in the change, regardless of direction. This includes the backordered
 * units that an order gave up. For a refused order, it is the requested quantity. */
static inline int64_t history_units(const struct history_record *row)
{
    int64_t on_hand = row->on_hand_after - row->on_hand_before;
    int64_t reserved = row->reserved_after - row->reserved_before;
    if (row->op >= HISTORY_RESERVE_FAILED) {
        return row->requested < 0 ? -row->requested : row->requested;
    }
    /* If both `damaged` and `inspection` change, they change by the same amount. */
    if (row->op == HISTORY_MARK) {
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

/* A line that was refused, and the reason. */
struct ledger_failed_line {
    struct bytes sku;
    uint32_t warehouse;
    int64_t requested;
    int64_t available;
    enum ledger_verdict reason;
};

/* The fingerprint and result of the command with a given request id. A retry gets the same
 * result. */
struct request_record {
    struct hash128 fields; /* hash of the relevant fields, decoded and normalized */
    uint64_t owner;        /* hash of the authenticated sender; 0 if unknown */
    int64_t purge_ms;      /* in retention time */
    enum ledger_verdict verdict;
    enum order_state order_state;
    bool existed;
    bool has_stock; /* `stock` is the stock level that the request names */
    struct stock_record stock;
    const struct ledger_failed_line *failed_lines; /* at most LIMIT_STORED_FAILED_LINES */
    uint32_t failed_line_count;
    uint32_t refused; /* 1-based position of a batch's refused command; 0 if none */
    /* For an adjustment that needs or needed approval: its number and, if it was rejected, the
     * rejecting actor and the reason. */
    uint64_t adjustment;
    struct bytes rejected_by;
    struct bytes rejected_why;
};

/* The ledger's version, time and log position. */
struct clock_record {
    uint16_t ledger_version; /* the version set by the last RaiseVersion */
    int64_t time_ms;
    /* The total time credited to holds for outages. */
    int64_t credits_ms;
    uint64_t last_index; /* the last entry applied */
    /* The newest changes, buffered until there are enough for a CHANGES record, and in that
     * record's format (changes.c). From ledger version 2 on. */
    struct bytes changes;
};

/* The current ledger settings. */
struct settings_record {
    struct ledger_settings settings;
    struct ledger_request_floor floor;
    int64_t changed_ms; /* 0 if never changed */
    struct bytes actor;
    /* While settings.read_only is on: when it was turned on, by whom and why. */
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

/* The attributes of a warehouse. A warehouse has no record until its first PutWarehouse, and is
 * enabled until then. */
struct warehouse_record {
    bool enabled; /* it accepts new holds */
    int64_t created_ms;
    int64_t updated_ms;
    uint64_t last_index;
    struct bytes name;
    struct bytes address;
    struct bytes contact;
    struct bytes kind;
    struct bytes position; /* from ledger version 5 on; see commands/allocation/position.h */
};

struct transfer_line {
    struct bytes sku;
    uint32_t warehouse; /* the source */
    int64_t quantity;   /* in transit */
    /* The units that were cancelled are shipped - quantity - received - lost. */
    int64_t shipped;
    int64_t received;
    int64_t lost;
    struct departure departure;
    struct bytes lots; /* the lots that were shipped (lot.h) */
};

/* A supplier's delivery that was received, and whose record a transfer with the same id replaced.
 */
struct earlier_delivery {
    uint32_t warehouse;
    int64_t purge_ms; /* of the replaced record */
};

constexpr size_t EARLIER_DELIVERY_BYTES = 12;
constexpr size_t EARLIER_DELIVERIES_MAX_BYTES = 1000 * EARLIER_DELIVERY_BYTES;

void earlier_delivery_write(struct buffer *out, struct earlier_delivery delivery);
/* Returns false at the end of the list. */
bool earlier_delivery_next(struct reader *in, struct earlier_delivery *delivery);

/* A transfer that is in transit or closed. Before ledger version 4, the record has only the units
 * in transit, and is removed when the transfer closes. */
struct transfer_record {
    uint32_t to_warehouse;
    bool from_outside;
    bool has_progress; /* written at ledger version 4 or later */
    int64_t created_ms;
    int64_t closed_ms; /* 0 while in transit */
    int64_t purge_ms;
    int64_t expected_ms; /* 0 if unknown */
    uint8_t condition;   /* the enum ledger_condition of unsellable units; 0 for sellable ones */
    struct bytes actor;
    struct bytes reason;
    const struct transfer_line *lines; /* sorted by SKU, then warehouse */
    uint32_t line_count;
    /* For a closed transfer, from ledger version 8 on: a list of struct earlier_delivery, newest
     * first, with at most one for each warehouse. */
    struct bytes earlier_deliveries;
};

/* A pending adjustment: a command that awaits approval. If the command exceeds a limit in several
 * stock levels, the record names the level with the largest change. */
struct adjustment_record {
    bool is_set;
    bool force;
    struct bytes sku;
    uint32_t warehouse;
    int64_t change;   /* the change of on_hand */
    int64_t on_hand;  /* at the time of the request */
    uint64_t version; /* the stock level's version then; 0 if it did not exist */
    int64_t asked_ms;
    /* When the adjustment expires. Stored in retention time, but queries convert it to ledger
     * time. */
    int64_t purge_ms;
    struct bytes request_id;
    struct bytes actor;
    struct bytes reason;
    struct bytes remark;
    struct bytes trace_id;
    /* The members below are set only for an adjustment requested at ledger version 4 or later. */
    /* The position of the first history row after the request. Its index is 0 before version 4. */
    struct row_link from;
    int64_t given_ms; /* the command's as_of or occurred_at */
    int64_t quantity; /* this and the next two are for a SetStock */
    int64_t net_of;
    struct bytes import_id;
    bool is_superseded; /* no longer pending; kept to explain why an approval is refused */
    /* The encoded command, if it was requested at ledger version 5 or later. Before that, only
     * SetStock and AdjustStock could wait, and the members above describe them fully. */
    struct bytes command;
    int64_t orders_until_ms; /* copied from the command, so that a time rewind corrects it */
    /* True for a SetStock that was requested at ledger version 8 or later, and would have ended no
     * retirement then. Its approval must end none either. An earlier SetStock reactivates without
     * the flag `reactivate`. */
    bool keeps_retirement;
};

/* Returns when the adjustment's quantity was observed, or its movement occurred. */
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
    bool is_undone; /* set by the first UndoImport */
    bool is_purging;
    int64_t purge_ms;
    struct undo_totals undo;
    struct bytes next; /* the key of the imported_level at which the undo or purge resumes */
    /* From ledger version 5 on: */
    uint64_t approved_undo_index; /* the log entry that requested an approved undo, or 0 */
    int64_t largest_change;       /* the import's largest correction, with its sign */
    struct bytes largest_level;   /* the STOCK key of that correction */
    /* From ledger version 6 on, while the setting unusual_units is set: */
    struct import_losses {
        int64_t units;    /* the sellable units that the import has removed */
        int64_t on_hand;  /* the previous on_hand of the stock levels that lost them */
        bool is_reported; /* the UNUSUAL row is written, and the sums are final */
    } losses;
};

enum {
    IMPORTED_STOCK = 1, /* the import observed the stock level */
    /* Set for every observation of the import, except a feed row that changed nothing. If this flag
     * is set without IMPORTED_STOCK, the observation had to wait for approval. */
    IMPORTED_CHANGE = 2,
    IMPORTED_REVIVAL = 4,
    IMPORTED_POLICY = 8, /* shifted left by enum stock_policy */
    IMPORTED_REPLACED_RECORD = IMPORTED_POLICY << STOCK_POLICIES, /* see imported_level.replaced */
    /* From ledger version 8 on: an observation of the import changed the signed quantity. */
    IMPORTED_CORRECTION = 2 * IMPORTED_REPLACED_RECORD,
    /* These two are for reports, also from version 8 on (commands/stock/feed_times.h). */
    IMPORTED_NAMED = 2 * IMPORTED_CORRECTION, /* a row names the time of this unchanged feed row */
    IMPORTED_CONFIRMED = 2 * IMPORTED_NAMED,  /* a later observation has the same time */
};

/* What an import did to one stock level. */
struct imported_level {
    int64_t flags;
    int64_t as_of_ms; /* this and `quantity` are from the import's last SetStock */
    int64_t quantity;
    int64_t observed_ms; /* from version 8 on: a feed row's time if it is not as_of_ms, else 0 */
    /* The end of the history just before the import's first SetStock: the position of the next row
     * to be written. */
    struct row_link from;
    struct stock_observed before;
    int64_t policies[STOCK_POLICIES]; /* the values before the import changed them */
    int64_t policy_import[STOCK_POLICIES];
    /* Set with IMPORTED_REPLACED_RECORD. Writing this record removed the record of an earlier
     * import (the one with the tag before.import). These are that record's `from` and `before`. */
    struct {
        struct row_link from;
        struct stock_observed before;
    } replaced;
};

/* Records that an import listed all of a warehouse's stock under sku_prefix, as of as_of_ms
 * (commands/stock/cutoffs.h). */
struct cutoff {
    int64_t as_of_ms;
    int64_t booked_ms;
    struct bytes sku_prefix;
    struct bytes import_id;
};

/* Counters for the adjustments that require approval. */
struct adjustments_record {
    uint64_t last; /* the last number assigned */
    uint32_t waiting;
};

enum count_state { COUNT_OPEN = 1, COUNT_POSTED = 2, COUNT_CANCELLED = 3 };

/* The numbers of lines in a count. A count has one record of its own, and one for each line. */
struct count_totals {
    uint32_t lines;
    uint32_t counted; /* lines that have a counted quantity */
    uint32_t posted;  /* counted lines that were posted to the stock level */
};

/* A count (a stocktake). The record is retained for a while after the count closes. */
struct count_record {
    uint32_t warehouse;
    enum count_state state;
    bool strict;   /* a line is not posted if its stock level changed after it was counted */
    bool whole;    /* it covers the whole warehouse, not selected SKUs */
    bool observes; /* opened at ledger version 4 or later, so its lines are observations */
    int64_t opened_ms;
    uint64_t opened_index;
    uint32_t opened_sub; /* its position among the counts opened by that entry */
    int64_t closed_ms;   /* 0 while open */
    int64_t purge_ms;    /* in retention time; applies to open counts too */
    struct count_totals totals;
    struct bytes actor;
    struct bytes reason;
    struct bytes waiting_from; /* no line with a smaller SKU is waiting to be posted */
    struct bytes lines_from;   /* during the purge, the first remaining line */
};

struct count_line {
    bool is_counted; /* if false, the other members are unset */
    bool is_posted;
    int64_t counted;
    int64_t expected; /* on_hand when it was counted */
    uint64_t version; /* the stock level's version then; 0 if it is no longer comparable */
    int64_t counted_ms;
    struct bytes actor;
    /* Used only if count_record.observes is set. `expected` does not yet include the dated rows at
     * or after this history position, and may be negative. */
    struct row_link from;
    /* If the quantity was submitted in several parts, the time at which the last part was
     * counted. */
    int64_t until_ms;
    /* The contributors other than `actor`, each as a u16 length and a name. From ledger version 5
     * on. */
    struct bytes contributors;
    bool is_by_lot;
    struct bytes lots; /* the counted lots (lot.h) */
};

/* Buffers for decoded arrays, reused across records. Zero-initialize them. They can be used again
 * after their _free function. */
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

/* Each encoder appends to `out`. */
void stock_record_encode(struct buffer *out, const struct stock_record *stock);
[[nodiscard]] bool stock_record_decode(struct bytes value, struct stock_record *stock,
                                       struct error *error);
void order_record_encode(struct buffer *out, const struct order_record *order);
[[nodiscard]] bool order_record_decode(struct bytes value, struct order_record *order,
                                       struct order_lines *line_buffer, struct error *error);
/* Reads the creation and closing times of a valid order record, without decoding its lines. */
void order_record_read_times(struct bytes value, int64_t *created_ms, int64_t *closed_ms);
/* `index` and `sub` are stored in the row's key, so the decoder leaves them 0. */
void history_record_encode(struct buffer *out, const struct history_record *row);
[[nodiscard]] bool history_record_decode(struct bytes value, struct history_record *row,
                                         struct error *error);
void request_record_encode(struct buffer *out, const struct request_record *request);
[[nodiscard]] bool request_record_decode(struct bytes value, struct request_record *request,
                                         struct failed_lines *line_buffer, struct error *error);
void clock_record_encode(struct buffer *out, const struct clock_record *clock);
[[nodiscard]] bool clock_record_decode(struct bytes value, struct clock_record *clock,
                                       struct error *error);
void settings_record_encode(struct buffer *out, const struct settings_record *record);
[[nodiscard]] bool settings_record_decode(struct bytes value, struct settings_record *record,
                                          struct error *error);
void node_record_encode(struct buffer *out, const struct node_record *node);
[[nodiscard]] bool node_record_decode(struct bytes value, struct node_record *node,
                                      struct error *error);
void warehouse_record_encode(struct buffer *out, const struct warehouse_record *warehouse);
[[nodiscard]] bool warehouse_record_decode(struct bytes value, struct warehouse_record *warehouse,
                                           struct error *error);
void transfer_record_encode(struct buffer *out, const struct transfer_record *transfer);
[[nodiscard]] bool transfer_record_decode(struct bytes value, struct transfer_record *transfer,
                                          struct transfer_lines *line_buffer, struct error *error);
/* An arrivals record holds the number of units expected at one time, which is never 0. */
void arrivals_record_encode(struct buffer *out, int64_t quantity);
[[nodiscard]] bool arrivals_record_decode(struct bytes value, int64_t *quantity,
                                          struct error *error);
void adjustment_record_encode(struct buffer *out, const struct adjustment_record *adjustment);
[[nodiscard]] bool adjustment_record_decode(struct bytes value,
                                            struct adjustment_record *adjustment,
                                            struct error *error);
void adjustments_record_encode(struct buffer *out, const struct adjustments_record *counters);
[[nodiscard]] bool adjustments_record_decode(struct bytes value,
                                             struct adjustments_record *counters,
                                             struct error *error);
void import_record_encode(struct buffer *out, const struct import_record *import);
[[nodiscard]] bool import_record_decode(struct bytes value, struct import_record *import,
                                        struct error *error);
void imported_level_encode(struct buffer *out, const struct imported_level *level);
[[nodiscard]] bool imported_level_decode(struct bytes value, struct imported_level *level,
                                         struct error *error);
/* A CUTOFF record lists 1 to LIMIT_CUTOFFS cutoffs. The decoder returns their number, or 0 if the
 * record is damaged. */
void cutoffs_record_encode(struct buffer *out, const struct cutoff *cutoffs, uint32_t count);
uint32_t cutoffs_record_decode(struct bytes value, struct cutoff cutoffs[LIMIT_CUTOFFS],
                               struct error *error);
void count_record_encode(struct buffer *out, const struct count_record *count);
[[nodiscard]] bool count_record_decode(struct bytes value, struct count_record *count,
                                       struct error *error);
void count_line_encode(struct buffer *out, const struct count_line *line);
[[nodiscard]] bool count_line_decode(struct bytes value, struct count_line *line,
                                     struct error *error);
void digest_record_encode(struct buffer *out, struct hash128 digest);
[[nodiscard]] bool digest_record_decode(struct bytes value, struct hash128 *digest,
                                        struct error *error);

#endif
