/*
 * grocery.h - the requests of the climate `lots`: lots that expire within seconds, recalls and
 * pins, added to the requests of the climate `shelf`.
 */
#ifndef TESTS_SIM_GROCERY_H
#define TESTS_SIM_GROCERY_H

#include "request.h"
#include "stats.h"

/* May replace a command on a stock level with one on lots. Call it before the command gets its
 * request id. */
void grocery_rewrite(struct request *request, size_t place, struct random *random,
                     const struct request_origin *origin);
/* May add lots to a finished command. */
void grocery_add_lots(struct request *request, size_t place, struct random *random);
/* Returns the statistic that counts the command if it succeeds, or STAT_COUNT if there is none. */
enum stat grocery_stat(const struct ledger_command *command);

#endif
