/*
 * shortages.c - for a CheckStock that failed, how many units of each SKU an order could get.
 *
 * A failed line describes one warehouse: placement.c assigns the units that no source can supply to
 * the first source. This file checks each SKU alone in every source, with Reserve's own check.
 */
#include "queries/shortages.h"

#include <stdlib.h>

#include "commands/allocation/pools.h"
#include "commands/allocation/purchase_limits.h"
#include "commands/orders/hold.h"
#include "commands/orders/terms.h"

/* Returns how many of the line's units the source can supply. Overwrites context->lines. */
static int64_t supplied_units(struct order_context *context, struct ledger_line line)
{
    /* A line that one check refuses skips the others, so a reduced line is checked again. */
    while (line.quantity > 0) {
        line_set_sum(context->lines, &line, 1);
        ledger_check_availability(context, NULL, context->command->allow_backorder);
        const struct summed_line *checked = &context->lines->items[0];
        if (checked->reason == LEDGER_VERDICT_UNSPECIFIED) {
            break;
        }
        line.quantity = checked->available < line.quantity ? checked->available : 0;
    }
    return line.quantity;
}

static bool is_repeated_source(const struct pool_record *sources, uint32_t at)
{
    for (uint32_t i = 0; i < at; i++) {
        if (sources->warehouses[i] == sources->warehouses[at]) {
            return true;
        }
    }
    return false;
}

static int64_t obtainable_units(struct order_context *context, const struct pool_record *sources,
                                struct ledger_line wanted)
{
    int64_t limit = smaller(wanted.quantity, ledger_new_order_allowance(context, wanted.sku));
    int64_t units = 0;
    for (uint32_t i = 0; i < sources->count && units < limit; i++) {
        int64_t supplied = supplied_units(
            context, (struct ledger_line){wanted.sku, sources->warehouses[i], limit});
        units = context->command->split_lines && !is_repeated_source(sources, i)
                    ? smaller(units + supplied, limit)
                    : larger(units, supplied);
    }
    return units;
}

/* Returns the sum of each SKU's lines that name no warehouse, in request order. The caller frees
 * the list. Overwrites context->lines. */
static struct ledger_line *sum_unplaced_lines(const struct order_context *context, uint32_t *count)
{
    const struct ledger_command *command = context->command;
    struct ledger_line *lines = memory_alloc(command->line_count * sizeof *lines);
    uint32_t unplaced = 0;
    for (uint32_t i = 0; i < command->line_count; i++) {
        if (command->lines[i].warehouse == 0) {
            lines[unplaced++] = command->lines[i];
        }
    }
    line_set_sum(context->lines, lines, unplaced);
    line_set_sort_by_appearance(context->lines);
    *count = context->lines->count;
    for (uint32_t i = 0; i < *count; i++) {
        const struct summed_line *sum = &context->lines->items[i];
        lines[i] = (struct ledger_line){sum->sku, 0, smaller(sum->quantity, LIMIT_QUANTITY)};
    }
    return lines;
}

void ledger_find_shortages(struct order_context *context, ledger_shortage_visit visit, void *user)
{
    struct pool_record sources = {.count = 1, .warehouses = {ledger_warehouse(0)}};
    if (ledger_command_has_sources(context->command) &&
        ledger_find_sources(context->ledger, context->command, &sources, context->result) !=
            LEDGER_OK) {
        return; /* placement has found the pool, so this is a storage error, which the ledger keeps
                 */
    }
    uint32_t count;
    struct ledger_line *wanted = sum_unplaced_lines(context, &count);
    for (uint32_t i = 0; i < count; i++) {
        int64_t units = obtainable_units(context, &sources, wanted[i]);
        if (units < wanted[i].quantity) {
            visit(user, wanted[i].sku, wanted[i].quantity, units);
        }
    }
    free(wanted);
}
