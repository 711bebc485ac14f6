/* predict_lots.h - compares the lots of rows with those of their stock levels in the ledger. */
#ifndef CLUSTER_PREDICT_LOTS_H
#define CLUSTER_PREDICT_LOTS_H

#include "commands/import/rules/predict_level.h"
#include "commands/import/stock_list.h"

/* Predicts how importing rows of `list` would change the lots of their stock levels. `levels` is a
 * batch of stock_list_look_up that begins at the row `first`. Returns a prediction for each level,
 * which the caller frees. It is zeroed if is_wanted returns false for the row, or if the list does
 * not give quantities per lot.
 *
 * `blocked` and `conflict` are reliable only in a dry run. They need the records of the lots that
 * are new to their stock level, which a real import does not read. Returns nullptr after reporting
 * a failed call. */
struct lot_prediction *predict_lots(const struct import *import, const struct stock_list *list,
                                    size_t first, const hf_stock_list *levels,
                                    bool (*is_wanted)(const void *user, size_t row),
                                    const void *user);

#endif
