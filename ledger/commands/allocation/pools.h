/*
 * pools.h - finds the warehouses that an order's lines can be placed in.
 *
 * A pool is only a named list of warehouses. It has no stock of its own: units are always held in a
 * specific warehouse. Two pools that share a warehouse therefore cannot sell the same unit twice.
 */
#ifndef LEDGER_COMMANDS_ALLOCATION_POOLS_H
#define LEDGER_COMMANDS_ALLOCATION_POOLS_H

#include "ledger/allocation.h"
#include "state.h"

/* Fills `sources` with the warehouses of command->pool, or with command->sources if the command
 * names no pool. If the command has a geographic position (`near`), sorts the warehouses by their
 * distance from it. Refuses a pool that is unknown, or that has too many warehouses for the
 * command's number of lines. */
enum ledger_verdict ledger_find_sources(struct ledger *ledger, const struct ledger_command *command,
                                        struct pool_record *sources, struct ledger_result *result);

#endif
