/*
 * posting.h - the only way to change the quantities of a stock level, and to write its history.
 *
 * A command describes each change as a posting. ledger_post applies it, and writes the stock level,
 * its history row and any alerts together. Orders do not build postings themselves: they change
 * their lines, and each such change generates its posting (orders/order_line.h).
 */
#ifndef LEDGER_COMMANDS_STOCK_POSTING_H
#define LEDGER_COMMANDS_STOCK_POSTING_H

#include "commands/stock/stock.h"
#include "numbers.h"

struct posting {
    struct stock_slot *stock;
    enum history_op op;
    struct stock_quantities change;
    struct bytes document;       /* the id of the order, transfer or count, if any */
    const struct bytes *channel; /* the order's channel, or NULL to record none */
    /* Source of the actor and reason. NULL if the ledger makes the change by itself. */
    const struct ledger_command *command;
    /*
     * The time when the change occurred, or 0 for now. A nonzero time is stored in the history row,
     * which past.h then calls a "dated row". For a POSTING_MOVEMENT, 0 selects the command's time
     * instead of now.
     */
    int64_t occurred_ms;
    int64_t report_ms; /* see struct history_record */
    /* confirmed_ms and `departure` are set from ledger version 5 on. */
    int64_t confirmed_ms; /* when the order was confirmed (see struct history_record) */
    /*
     * An order line or transfer line records when its units left the stock level. This points to
     * that record, which is updated if the posting takes units out.
     */
    struct departure *departure;
    struct bytes *line_lots; /* the lots of the order or transfer line, to be updated; or NULL */
    struct bytes lots;       /* the change of each lot, once chosen (lots/lot_movements.h) */
    const struct signed_details *details; /* for the history row, or NULL */
    bool returns_to_source;               /* the units arrive in the stock level that they left */
    bool from_outside;                    /* the units are a supplier's delivery */
    /* True if the command will post to this stock level again. Alerts wait for the last posting. */
    bool more_follows;
};

enum posting_kind {
    POSTING_HOLD,       /* changes claims on units, but not the physical stock */
    POSTING_MOVEMENT,   /* units arrive, leave or change their condition */
    POSTING_CORRECTION, /* makes the ledger agree with an observed quantity, such as a count */
};

static inline enum posting_kind posting_kind(const struct posting *posting)
{
    if (history_op_is_correction(posting->op)) {
        return POSTING_CORRECTION;
    }
    return posting->change.on_hand != 0 || quantities_have_marks(posting->change) ? POSTING_MOVEMENT
                                                                                  : POSTING_HOLD;
}

static inline bool posting_has_lots(const struct posting *posting)
{
    return posting->stock->record.has_lots != 0 || posting->lots.len != 0;
}

/* Returns the details for the row of a change that took the shortfall from `before` to its current
 * value. */
static inline struct signed_details ledger_signed_details(const struct ledger *ledger,
                                                          const struct stock_record *stock,
                                                          int64_t before, int64_t previous_basis_ms)
{
    if (!ledger_has(ledger, FEATURE_SIGNED_HISTORY)) {
        return (struct signed_details){0};
    }
    int64_t last_count_ms = ledger_has(ledger, FEATURE_REPORT_TIMES)
                                ? larger(stock->observed.last_count_ms, NEVER_OBSERVED_MS)
                                : 0;
    return (struct signed_details){.is_stored = true,
                                   .shortfall_before = before,
                                   .shortfall_after = stock->observed.shortfall,
                                   .previous_basis_ms = previous_basis_ms,
                                   .last_count_ms = last_count_ms};
}

/* Returns whether no quantity is negative, on_hand and reserved are within LIMIT_QUANTITY, and the
 * damaged and inspection units together do not exceed on_hand. A bitwise OR is negative if any
 * operand is. */
static inline bool quantities_are_valid(struct stock_quantities quantities)
{
#define X(name, unused) | quantities.name
    return (0 STOCK_QUANTITIES(X, )) >= 0 && quantities.on_hand <= LIMIT_QUANTITY &&
           quantities.reserved <= LIMIT_QUANTITY && STOCK_SELLABLE(&quantities) >= 0;
#undef X
}

/*
 * Applies a posting that the command has checked, and creates the stock level if necessary. If a
 * movement is reported late or is forced, its effect can differ from its amount. Extra correction
 * rows then make up the difference (movement.h).
 */
void ledger_post(struct ledger *ledger, const struct posting *posting);
/* Applies the posting as one history row. Unlike ledger_post, it adds no correction rows. */
void ledger_apply_posting(struct ledger *ledger, const struct posting *posting);

/* ---- history rows that change no quantity ---- */

/* Saves a stock level whose policies or `retired` flag differ from `before`, and writes its history
 * row and alerts. */
void ledger_record_edit(struct ledger *ledger, struct stock_slot *slot,
                        const struct stock_record *before, const struct ledger_command *command,
                        bool more_follows);
/*
 * Saves a stock level whose quotas have changed, and writes its history row and alerts. `command`
 * is the PutQuota or RemoveQuota, or NULL if the ledger's background sweep made the change.
 */
void ledger_record_quota(struct ledger *ledger, struct stock_slot *slot,
                         const struct ledger_command *command);
/* Records that units of a transfer were lost in transit. `loss` changes no quantity, because the
 * units were not on hand in any warehouse. */
void ledger_record_lost(struct ledger *ledger, const struct posting *loss, int64_t units,
                        bool were_sellable);
/* Records that a forced sale took these blocked lots. */
void ledger_record_blocked_sale(struct ledger *ledger, const struct posting *sale,
                                struct bytes lots);
/* Records that a line of the command's order was refused for lack of stock. */
void ledger_record_refusal(struct ledger *ledger, struct stock_slot *slot,
                           const struct ledger_command *command,
                           const struct ledger_failed_line *line);
/* Records that the command rejected a pending adjustment. Writes no row if the stock level does not
 * exist. */
void ledger_record_rejection(struct ledger *ledger, const struct adjustment_record *adjustment,
                             const struct ledger_command *command);
/* Records that a warehouse was enabled or disabled. */
void ledger_record_warehouse(struct ledger *ledger, uint32_t warehouse, bool enabled,
                             const struct ledger_command *command);

#endif
