/*
 * versions.h - what each ledger version added to the rules.
 *
 * A replica must evaluate a log entry exactly as the release that wrote the entry did. A rule
 * therefore asks whether the ledger has a feature (ledger_has in state.h), and never compares
 * version numbers.
 *
 * New commands and fields are not listed here. proto/methods.toml gives their versions, and an
 * older ledger treats them as malformed.
 */
#ifndef LEDGER_VERSIONS_H
#define LEDGER_VERSIONS_H

/* The newest ledger version that this program supports, and the version of a new ledger. The
 * version defines the meaning of commands. Only a command in the log raises it, once every node
 * supports the new version. */
#define LEDGER_VERSION       8
#define LEDGER_VERSION_FIRST 1

/* The ledger version that added observations, stock conditions and `available` in history rows. */
#define LEDGER_VERSION_OBSERVATIONS 4
/* The first version in which a command may be `authenticated`. */
#define LEDGER_VERSION_REQUEST_OWNERS 4
/* The first version in which a stock level's quantity may be negative, and a command may have
 * `lacks_stock_role`. */
#define LEDGER_VERSION_SIGNED_STOCK 5
/* The first version that distinguishes clock jumps from elapsed time
 * (commands/admin/ledger_time.h). */
#define LEDGER_VERSION_CLOCKS 5
/* From this ledger version on, a cursor identifies the report_result that it came from, so later
 * pages can be served without another scan. At earlier versions, the request for the next page
 * could reach a node of an older release, which would refuse such a cursor. */
#define LEDGER_VERSION_REPORT_RESULTS 5
/* The first version in which a command may have `lasting_id`. */
#define LEDGER_VERSION_LASTING_IDS 7
/* From this version on, nodes refuse a ReturnOrder with neither lines nor `all`, and a Deduct with
 * `final` and no lines. */
#define LEDGER_VERSION_EXPLICIT_LINES 7
/* Below this version, nodes drop `reactivate` and `reuse_id` instead of refusing them, because the
 * rules that they override do not exist yet. */
#define LEDGER_VERSION_OVERRIDES 8
/* The first versions in which a user may have these grants. */
#define LEDGER_VERSION_BACKUP_ROLE       4
#define LEDGER_VERSION_RECORD_ROLE       5
#define LEDGER_VERSION_GRANT_CHANNEL     5
#define LEDGER_VERSION_AVAILABILITY_ROLE 6

/* Each value is the first ledger version that has the feature. Each comment describes the OLD
 * behavior, in the versions that lack the feature. */
enum ledger_feature {
    /* An entry had no work limit. It executed all its commands, and the more commands it had, the
     * more due expiries and purges it processed. */
    FEATURE_BOUNDED_ENTRIES = 2,
    /* The longest ttl was a fixed limit, checked before duplicate detection. */
    FEATURE_SETTINGS = 2,
    /* History rows could be read only by stock level. */
    FEATURE_CHANGE_FEED = 2,
    /* Warehouses had no records. */
    FEATURE_WAREHOUSES = 2,
    /* A stock record had no safety stock, backorders, incoming units, retirement or count time. */
    FEATURE_EXTENDED_STOCK = 2,
    /* An order did not record the request that created it. */
    FEATURE_ORDER_REQUESTS = 2,
    /* An order did not record when its lines changed. */
    FEATURE_ORDER_TIMES = 2,
    /* Replies showed a closed order as released or expired even if a part of it had been sold. */
    FEATURE_ORDER_OUTCOME = 2,
    /* The expiry of a closed order was stored in hold time, a clock that stops during outages.
     * Later outages therefore still moved the expiry. */
    FEATURE_FIXED_EXPIRY = 2,
    /* A retried Reserve was compared with the units originally ordered, including units that had
     * been released in the meantime. A conflict listed no lines. */
    FEATURE_EXACT_RESERVE = 2,
    /* A Reserve never moved the expiry of an existing order. */
    FEATURE_RESERVE_PROLONGS = 2,
    /* Only expired units of an order could be reacquired (taken from stock again for a late
     * Deduct). Released units could not. */
    FEATURE_REACQUIRE_RELEASED = 2,
    /* After a partial reacquisition, a Deduct of the whole order counted as a retry. */
    FEATURE_REACQUIRE_REST = 2,

    /* SetStock, counts and approvals took effect when the ledger applied them, not at the time when
     * the stock was observed. */
    FEATURE_OBSERVATIONS = LEDGER_VERSION_OBSERVATIONS,
    /* History rows did not store `available`. Changing a policy, retiring a stock level or changing
     * a warehouse wrote no row. A shipment wrote a TRANSFER_IN row if it created the destination's
     * stock level. */
    FEATURE_AVAILABILITY_HISTORY = LEDGER_VERSION_OBSERVATIONS,
    /* Purging had to read each order and history row to learn its hash. */
    FEATURE_PURGE_SUMMARIES = LEDGER_VERSION_OBSERVATIONS,
    /* Orders could not be confirmed. */
    FEATURE_CONFIRMED_ORDERS = LEDGER_VERSION_OBSERVATIONS,
    /* A replaced order did not name its successor. Replaced orders and returned orders could be
     * reacquired. */
    FEATURE_FINAL_ORDERS = LEDGER_VERSION_OBSERVATIONS,
    /* SET_LINES without allow_backorder needed all units in stock, even those already promised. */
    FEATURE_EDITS_KEEP_BACKORDERS = LEDGER_VERSION_OBSERVATIONS,
    /* A transfer kept only its units in transit, and was removed when it closed. */
    FEATURE_TRANSFER_PROGRESS = LEDGER_VERSION_OBSERVATIONS,
    /* The names of unauthenticated actors were compared byte by byte. */
    FEATURE_NORMALIZED_ACTORS = LEDGER_VERSION_OBSERVATIONS,

    /* The rules of commands/stock/legacy_movement.c applied:
     * - Stock below zero (a shortfall) was repaid by arriving units only if their arrival was dated
     *   before the shortfall.
     * - If the damaged or inspection quantity was reduced to fit on_hand, it was never restored.
     * - A release could not be backdated.
     * - Units could be returned at a time before they had left. */
    FEATURE_SIGNED_STOCK = LEDGER_VERSION_SIGNED_STOCK,
    /* The setting largest_adjustment limited only SetStock, AdjustStock, counts and MarkStock. Only
     * SetStock and AdjustStock could wait for approval. A stock level could have several pending
     * SetStocks. */
    FEATURE_LIMITS_BY_EFFECT = LEDGER_VERSION_SIGNED_STOCK,
    /* Undoing an import did not withdraw its pending adjustments. It also did not account for
     * successive imports that reported the same values. */
    FEATURE_COMPLETE_UNDO = LEDGER_VERSION_SIGNED_STOCK,
    /* Units that were reserved beyond the sellable stock (overcommitted) did not count against the
     * backorder limit. */
    FEATURE_OVERCOMMIT_IS_BACKORDER = LEDGER_VERSION_SIGNED_STOCK,
    /* A count line recorded only the last actor who counted it. If counted_at was slightly earlier
     * than the count's opening time, the opening time was used instead. */
    FEATURE_EXACT_COUNT_LINES = LEDGER_VERSION_SIGNED_STOCK,
    /* A DeductNow that replaced an order could be assigned to a warehouse in which that order's
     * reserved units were no longer in stock. The DeductNow was then refused. */
    FEATURE_PLACES_PRESENT_UNITS = LEDGER_VERSION_SIGNED_STOCK,

    /* A request with a purchase limit that had ended was refused. */
    FEATURE_ENDED_LIMITS_IGNORED = 6,
    /* The `available` of a refused line could exceed what the purchase limits left for it. */
    FEATURE_REFUSALS_WITHIN_LIMITS = 6,
    /* A partial order conflicted with a repeat of the request that had created it. */
    FEATURE_PARTIAL_REPEATS = 6,
    /* History rows recorded neither an order's channel, nor that only quotas had units left. */
    FEATURE_CHANNEL_HISTORY = 6,
    /* A command could load any number of lots. An order whose lots filled its record could not be
     * shipped. */
    FEATURE_BOUNDED_LOTS = 6,
    /* A transfer's receipt could be dated before its shipment, and vanish in an observation. */
    FEATURE_RECEIPT_FOLLOWS_SHIPMENT = 6,
    /* Blocked units could become sellable without a decision:
     * - A new lot could differ from another only in case, leading zeros or surrounding spaces.
     * - A count could omit a blocked lot, and find its units under another name.
     * - An arrival that named a blocked lot could be booked to another lot.
     * - A write-off could name a lot that lacked the units.
     * - Unblocking a lot needed no approval.
     * - A quantity without lots could bring back sold blocked units as unassigned ones.
     * - A receipt could not add the date to a lot that had none. */
    FEATURE_SAFE_LOTS = 6,
    /* Unassigned units left last, and an assumed lot was never revised. */
    FEATURE_REVISED_GUESSES = 6,
    /* An order lost the pins of the order that it replaced. */
    FEATURE_INHERITED_PINS = 6,
    /* The history rows of PutLot, BlockLot and UnblockLot did not name the lot, and were written
       only if a total changed. */
    FEATURE_TRACED_RECALLS = 6,
    /* UNUSUAL followed each large change of on_hand by a correction, adjustment or write-off,
     * including a delivery (commands/stock/legacy_unusual.c). */
    FEATURE_UNUSUAL_LOSSES = 6,

    /* Cancel restocked the shipped units of a partly shipped order. */
    FEATURE_CANCEL_KEEPS_SHIPMENTS = 7,
    /* A forced Deduct of a whole order counted as a retry even if the sale had been returned. */
    FEATURE_FORCED_DEDUCT_AFTER_RETURN = 7,
    /* A TRANSFER_IN row did not record whether its units came from outside. */
    FEATURE_RECEIPT_ORIGIN = 7,
    /* A return or transfer into a new stock level, or an approval, could undo a retirement. */
    FEATURE_INHERITED_RETIREMENT = 7,
    /* History rows did not store shortfalls. An observation or undo that changed only the shortfall
     * wrote no row. */
    FEATURE_SIGNED_HISTORY = 7,

    /* Cancel restocked the shipped units of a confirmed order that a Deduct had closed, or that
     * a DeductNow had replaced. */
    FEATURE_CANCEL_KEEPS_SALES = 8,
    /* Every SetStock but a feed row reactivated a retired stock level. If a SKU was retired
     * everywhere, only a return or an internal transfer created a retired stock level
     * (commands/stock/legacy_retirement.c). */
    FEATURE_EXPLICIT_REACTIVATION = LEDGER_VERSION_OVERRIDES,
    /* A supplier's delivery could reuse the id of one that had been received. */
    FEATURE_UNIQUE_DELIVERIES = LEDGER_VERSION_OVERRIDES,
    /* A new lot could differ from a recalled one only in separators. Units could arrive in any
     * provisional lot, and a date ended that state. */
    FEATURE_RECALLED_SPELLINGS = 8,
    /* History rows lacked the times and origins that reports need:
     * - An undo did not store the time of the observation that it withdrew, and wrote no row if it
     *   changed only the past.
     * - An offset did not store which observation had included the movement.
     * - No row stored which units an observation had left out, or the ledger had assumed.
     * - Units that were discarded on arrival or lost in transit dropped their occurred_at.
     * - A LOST row did not record whether its units came from outside. */
    FEATURE_REPORT_TIMES = 8,
    /* If a movement removed more marks from a lot than it had, a later backdated movement or undo
     * could take the difference from the lot's newer marks. */
    FEATURE_OWED_MARKS = 8,
    /* The marks that the ledger assumed for a forced movement were added to a net figure in
     * addition to the blocked lots, although they may be the same units. */
    FEATURE_ASSUMED_OVERLAP = 8,
    /* After an approved movement had overruled a feed row by lot, the row still kept other
     * backdated movements out of the lots. */
    FEATURE_OVERRULED_LOTS = 8,
};

static inline bool version_has(unsigned version, enum ledger_feature feature)
{
    return version >= (unsigned)feature;
}

#endif
