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
    bool is_by_lot;
    bool differs; /* the quantity or the date of a lot differs from the ledger's */
    size_t changed_lots;
    int64_t largest_change;
    int64_t kept;    /* the units of omitted blocked lots that the ledger adds to the row */
    int64_t blocked; /* the blocked units afterwards */
    char change[LOT_NOTE_BYTES];   /* describes largest_change */
    char conflict[LOT_NOTE_BYTES]; /* describes a date that differs; otherwise empty */
    bool omits_blocked_lots;
    /* A new lot and an omitted one that differ only in case or leading zeros; otherwise empty. */
    char misspelled[LIMIT_LOT_BYTES + 1];
    char resembled[LIMIT_LOT_BYTES + 1];
};

struct observed_level {
    int64_t quantity;
    int64_t as_of_ms; /* 0: now */
    int64_t damaged;
    int64_t inspection;
    struct net_figure net;
    const struct lot_prediction *lots; /* may be NULL if the row is not by lot */
};

struct level_prediction {
    /* HF_OK, HF_COUNT_STALE, HF_LOT_CONFLICT, HF_BELOW_RESERVED, HF_LIMIT_EXCEEDED or
     * HF_AWAITS_APPROVAL. */
    hf_verdict verdict;
    /* NULL if the result can be predicted. Otherwise the ledger would correct `found` by an
     * amount that the stock level's fields do not show. This text then describes the correction,
     * such as "plus the movements since". In that case the verdict is HF_OK, and of the members
     * below only `found` is valid. */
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
    /* The units that lose their damaged or inspection mark. This is 0 below IMPORT_SIGNED_VERSION,
     * because the ledger does not report the number in those versions. */
    int64_t removed_marks;
    const struct lot_prediction *lots;
};

/* For a stock level that does not exist, pass a zeroed `stock`. */
struct level_prediction predict_level(const struct ledger_rules *rules, const hf_v1_stock *stock,
                                      const struct observed_level *observed);

#endif
