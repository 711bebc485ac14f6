/*
 * new_levels.h - warns about stock levels that are created in an unregistered warehouse.
 *
 * The ledger accepts any number as a warehouse. If some are registered, another one is probably a
 * typo, unless it is the default, 1. JSON output gets no warning, and a failed lookup is ignored.
 */
#ifndef CLUSTER_NEW_LEVELS_H
#define CLUSTER_NEW_LEVELS_H

#include "base/id_table.h"
#include "cli/cli.h"

struct new_levels {
    bool are_registered; /* true if the command registers their warehouses, or would in a dry run */
    struct id_table warehouses; /* private: their numbers, as text */
};

void new_levels_add(struct new_levels *levels, uint32_t warehouse);
/* Prints the warnings, and frees `levels`. */
void new_levels_report(struct new_levels *levels, struct cli *cli);

/* Does both for the stock levels that one command created. */
void warn_about_new_levels(struct cli *cli, const hf_request *request, const hf_result *result);

#endif
