/* stock_row.h - one stock level in a stock list (stock_list.h). */
#ifndef CLUSTER_STOCK_ROW_H
#define CLUSTER_STOCK_ROW_H

#include "commands/import/rules/import_policy.h"

/* Rows may be stored in a file, so they must not own memory. */
struct stock_row {
    uint64_t line; /* the file line; 0 for the row of a missing stock level */
    int64_t on_hand;
    int64_t version;  /* -1 if the row has none */
    int64_t as_of_ms; /* the observation time in a feed; otherwise 0 */
    struct import_policy policy;
    /* The stock level's shortfall before the import. Set by stock_list_read_shortfalls. */
    int64_t shortfall;
    /* In a feed, `damaged` and `inspection` may be MARK_NOT_STATED. In any other stock list, the
     * next four members apply only if the import creates the stock level. */
    int64_t damaged;
    int64_t inspection;
    int64_t exported_shortfall;
    bool retired;
    bool lacks_quantity;     /* only with import->edits_catalog; on_hand is then 0 */
    bool is_created;         /* true if this import, or an earlier run of it, created the level */
    bool has_other_lots : 1; /* the level's lots differed from the row's before the import */
    bool omits_blocked_lots : 1;
    bool has_misspelled_lot : 1; /* the row is refused without being sent */
    uint32_t lots;               /* the row's group in stock_list.lots */
};

#endif
