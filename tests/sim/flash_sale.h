/*
 * flash_sale.h - the requests of the climate `flash-sale`: quotas, purchase limits, partial orders,
 * pools and metadata, added to the requests of the climate `shelf`.
 */
#ifndef TESTS_SIM_FLASH_SALE_H
#define TESTS_SIM_FLASH_SALE_H

#include "request.h"
#include "stats.h"

/* May replace a command on a stock level with one on quotas, pools or settings. Call it before the
 * command gets its request id. */
void flash_sale_rewrite(struct request *request, size_t place, struct random *random,
                        const struct request_origin *origin);
/* May add terms and metadata to a finished command. */
void flash_sale_add_options(struct request *request, size_t place, struct random *random,
                            const struct request_origin *origin);
/* Returns the statistic that counts the command if it succeeds, or STAT_COUNT if there is none. */
enum stat flash_sale_stat(const struct ledger_command *command);

#endif
