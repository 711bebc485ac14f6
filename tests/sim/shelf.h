/*
 * shelf.h - the requests of a shop with an ERP: late observations and movements, confirmed orders,
 * split lines, marks, destinations, lost goods, undo, barcodes, and the options of ledger version
 * 5, such as force, complete feeds and limits by effect. Only the climate "shelf" makes them.
 */
#ifndef TESTS_SIM_SHELF_H
#define TESTS_SIM_SHELF_H

#include "request.h"
#include "stats.h"

/* May add such fields to the command at this place, or replace it. */
void shelf_rewrite(struct request *request, size_t place, struct random *random,
                   const struct request_origin *origin);

/* May add the options of ledger version 5 to the finished command. */
void shelf_add_options(struct ledger_command *command, struct random *random,
                       const struct request_origin *origin);

/* What the command counts as if it is granted; STAT_COUNT: it uses none of this. */
enum stat shelf_stat(const struct ledger_command *command);

#endif
