/* predict_lots.h - compares the lots of a row with those of its stock level in the ledger. */
#ifndef CLUSTER_PREDICT_LOTS_H
#define CLUSTER_PREDICT_LOTS_H

#include "commands/import/rules/predict_level.h"
#include "stock_list.h"

/* `stock` is NULL if the stock level does not exist. The result is zeroed unless the list is by
 * lot. Outside a dry run, `blocked` and `conflict` are unreliable, which saves a read for each new
 * lot. Returns false after reporting a failed call. */
bool predict_lots(const struct import *import, const struct stock_list *list, size_t row,
                  const hf_v1_stock *stock, struct lot_prediction *prediction);

#endif
