/*
 * feed_gain.h - finds out whether a feed's row would leave more units on sale than its stock level
 * has without it. console/imports/unsellable.js has the same rule.
 *
 * The ledger adds later movements to the row, so it is compared with the stock level at its time.
 */
#ifndef CLUSTER_FEED_GAIN_H
#define CLUSTER_FEED_GAIN_H

#include "commands/import/rules/predict_level.h"
#include "commands/import/stock_list.h"
#include "later_changes.h"

/* Returns true if the row would leave more on sale, even if all that is unknown lowers the result.
 * `later` has the movements since the row's time, and `lots` is a dry run's prediction. */
bool feed_gain_is_certain(const struct import *import, const struct stock_row *row,
                          const hf_v1_stock *stock, const struct later_changes *later,
                          const struct lot_prediction *lots);

#endif
