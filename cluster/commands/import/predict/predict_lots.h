/* predict_lots.h - compares the lots of a row with those of its stock level in the ledger. */
#ifndef CLUSTER_PREDICT_LOTS_H
#define CLUSTER_PREDICT_LOTS_H

#include "commands/import/rules/predict_level.h"
#include "commands/import/stock_list.h"

/* Predicts how importing a row of `list` would change the lots of its stock level. `stock` is the
 * level's current state, or NULL if the level does not exist. *prediction is zeroed if the list
 * does not give quantities per lot.
 *
 * prediction->blocked and prediction->conflict are reliable only in a dry run. They need an extra
 * read for each lot that is new to the stock level, and a real import skips those reads. Returns
 * false after reporting a failed call. */
bool predict_lots(const struct import *import, const struct stock_list *list, size_t row,
                  const hf_v1_stock *stock, struct lot_prediction *prediction);

#endif
