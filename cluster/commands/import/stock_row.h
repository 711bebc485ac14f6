/* stock_row.h - one stock level in a stock list (stock_list.h), which is an imported file of
 * quantities. A "feed" is a stock list that also says when its quantities were observed. */
#ifndef CLUSTER_STOCK_ROW_H
#define CLUSTER_STOCK_ROW_H

#include "commands/import/rules/import_policy.h"

/* Why a row's units must not be sold (stock_file/unsellable.h). Of several, the last one is named.
 */
enum __attribute__((packed)) unsellable_cause {
    UNSELLABLE_NONE,
    UNSELLABLE_MARKS,
    UNSELLABLE_OUT_OF_STOCK,
    UNSELLABLE_EXPIRED,
    UNSELLABLE_BLOCKED,
    UNSELLABLE_BLOCKED_LOT, /* the ledger has blocked the lot in an unread column */
    UNSELLABLE_SUBTOTAL,
    UNSELLABLE_CAUSES
};

/* Rows may be stored in a file, so they must not own memory. */
struct stock_row {
    /* The line in the file. 0 if the import added this row for a stock level that the file
     * omits. */
    uint64_t line;
    int64_t on_hand;
    int64_t version;  /* -1 if the row has none */
    int64_t as_of_ms; /* the observation time in a feed; otherwise 0 */
    struct import_policy policy;
    /* The stock level's shortfall before the import. A shortfall is the number of units by which
     * the quantity would be below zero. Set by stock_list_read_shortfalls. */
    int64_t shortfall;
    /* In a feed, `damaged` and `inspection` are MARK_NOT_STATED if the row does not give them. In
     * any other stock list, the members from `damaged` to `retired` apply only if the import
     * creates the stock level. */
    int64_t damaged;
    int64_t inspection;
    /* The shortfall that the file gives. */
    int64_t exported_shortfall;
    /* The units that clamping each row to 0 has added, and the inspection units that capping them
     * at each row's quantity has removed (stock_totals.c). Once a list without lots is read,
     * on_hand + clamped_units is the sum of its clamped rows. */
    int64_t clamped_units;
    int64_t capped_inspection;
    int64_t unsellable; /* the units that the file shows as not for sale */
    uint32_t exported;  /* for stock_list_exported; 0 if the row is not from an export */
    enum unsellable_cause unsellable_cause;
    bool retired;
    /* True if the row's quantity is skipped, and only its other values are imported. on_hand is
     * then meaningless. This happens only if import->edits_catalog is set, or by edits_merge. */
    bool lacks_quantity;
    bool is_created;         /* true if this import, or an earlier run of it, created the level */
    bool has_other_lots : 1; /* the level's lots differed from the row's before the import */
    /* True if the file omits a blocked (for example, recalled) lot that has units in the ledger. */
    bool omits_blocked_lots : 1;
    /* True if only the earliest expiry date of the units has passed, and none is shown as marked.
     */
    bool is_partly_expired : 1;
    /* True if a feed applies the row although it shows units that are not for sale. */
    bool sells_unsellable : 1;
    bool is_refused : 1; /* the row is refused without being sent */
    bool is_merged : 1;  /* edits_merge has reduced the row to its edits */
    /* True if an export's row is applied whole, because its level is missing or is_created. In a
     * list that is not a feed, it may then only create the level. */
    bool is_seed : 1;
    bool has_foreign_cell : 1; /* its cell in the column exported is neither empty nor ours */
    bool is_observed : 1;      /* the ledger already has an observation with this feed row's time */
    bool has_listed_edit : 1;  /* edits_merge has refused one of them */
    /* True if --marks applies the value to an existing stock level. */
    bool states_damaged : 1;
    bool states_inspection : 1;
    bool reactivates : 1; /* the row is an export's, and puts its stock level on sale on purpose */
    bool has_used_id : 1; /* a probe found its request id in use for other values */
    uint32_t lots;        /* identifies the row's lots in stock_list.lots */
};

/* Returns true if no command is to be sent for the row. */
static inline bool stock_row_is_settled(const struct stock_row *row)
{
    return row->is_refused || (row->lacks_quantity && !import_policy_is_specified(row->policy));
}

/* An export's edited policy is sent whatever becomes of its quantity. */
static inline bool stock_row_has_edited_policy(const struct stock_row *row)
{
    return row->is_merged && import_policy_is_specified(row->policy);
}

#endif
