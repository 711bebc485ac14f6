/*
 * compare_ledger.h - compares a stock list with the ledger before anything is sent, for the rows
 * whose meaning depends on the present stock level.
 */
#ifndef CLUSTER_COMPARE_LEDGER_H
#define CLUSTER_COMPARE_LEDGER_H

#include "commands/import/stock_list.h"

/* Reduces an export's rows to their edits (edits.h), and checks for units that must not be sold
 * (stock_file/unsellable.h). Adds the rows that are refused to `refused`. Returns false after
 * reporting a stop or a failure, in which case nothing may be imported. */
bool compare_ledger(const struct import *import, struct stock_list *list,
                    struct line_errors *refused);

#endif
