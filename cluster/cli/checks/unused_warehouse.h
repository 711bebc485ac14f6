/*
 * unused_warehouse.h - checks --warehouse in a command that has no lines.
 *
 * The option is only the default for lines. Without lines, a command applies to the whole order or
 * transfer, although the user may have meant to select a part of it, or to redirect it.
 */
#ifndef CLUSTER_UNUSED_WAREHOUSE_H
#define CLUSTER_UNUSED_WAREHOUSE_H

#include "cli/cli.h"

/* Looks up the order or transfer, and returns false after reporting that it contradicts
 * `warehouse`, which is 0 without the option. A command that has nothing left to do passes, so that
 * a retry gets its stored result. So does a command whose lookup fails. */
bool check_unused_warehouse(struct cli *cli, const hf_request *request, uint32_t warehouse);

#endif
