/*
 * predict_level.h - predicts what the ledger does with one row of a stock list, for --dry-run. It
 * follows the ledger's rule for SetStock, as far as a stock level's public fields allow. The
 * function is pure.
 */
#ifndef CLUSTER_PREDICT_LEVEL_H
#define CLUSTER_PREDICT_LEVEL_H

#include "commands/import/rules/ledger_rules.h"
#include "commands/stock/net_figure.h"

/* The value of `damaged` or `inspection` if the row does not give that quantity. */
#define MARK_NOT_STATED (-1)

#define LOT_NOTE_BYTES (LIMIT_LOT_BYTES + 80)

/* What a row does to the lots of its stock level (predict_lots.h). */
struct lot_prediction {
    /* True if the file gives a quantity for each lot. */
    bool is_by_lot;
    bool differs; /* the quantity or the date of a lot differs from the ledger's */
    size_t changed_lots;
    /* The change in units of the lot that changes most. It may be negative. */
    int64_t largest_change;
    /*
     * The ledger keeps blocked lots even if the file omits them. This is the number of units that
     * it therefore adds to the row's quantity.
     */
    int64_t kept;
    int64_t blocked;                   /* the blocked units afterwards */
    char change[LOT_NOTE_BYTES];       /* describes largest_change */
    char conflict[2 * LOT_NOTE_BYTES]; /* the cause of a LOT_CONFLICT and its fix, or empty */
    bool omits_blocked_lots;
    /*
     * A probable typo. `misspelled` is a new lot in the file, and `resembled` is an existing lot
     * that the file omits. Their names differ only in case or leading zeros. Both are empty if
     * there is no such pair.
     */
    char misspelled[LIMIT_LOT_BYTES + 1];
    char resembled[LIMIT_LOT_BYTES + 1];
};

/* What one row of the file states about a stock level. */
struct observed_level {
    int64_t quantity;
    int64_t as_of_ms; /* 0: now */
    int64_t damaged;
    int64_t inspection;
    /* The kinds of units that were already subtracted from `quantity` (--net-of). */
    struct net_figure net;
    const struct lot_prediction *lots; /* may be NULL if the row is not by lot */
};

struct level_prediction {
    /* HF_OK, HF_COUNT_STALE, HF_LOT_CONFLICT, HF_BELOW_RESERVED, HF_LIMIT_EXCEEDED or
     * HF_AWAITS_APPROVAL. */
    hf_verdict verdict;
    /*
     * Why the result cannot be predicted, or NULL if it can. Prediction fails if the ledger would
     * adjust the row's quantity by an amount that the stock level's fields do not show. The text
     * describes that adjustment, such as "plus the movements since". The verdict is then HF_OK, and
     * `found` is the only valid member below.
     */
    const char *unknown;
    int64_t found; /* the row's quantity, plus the units that --net-of adds back */
    /* The size of the change, which is compared with the setting largest_adjustment. */
    int64_t size;
    /* True if any of the next five quantities, or a lot, differs from its current value. */
    bool changes;
    int64_t on_hand;
    int64_t shortfall;
    int64_t damaged;
    int64_t inspection;
    int64_t blocked;
    /* The number of units that would no longer count as damaged or in inspection. */
    int64_t removed_marks;
    const struct lot_prediction *lots;
};

/* For a stock level that does not exist, pass a zeroed `stock`. */
struct level_prediction predict_level(const struct ledger_rules *rules, const hf_v1_stock *stock,
                                      const struct observed_level *observed);

#endif
