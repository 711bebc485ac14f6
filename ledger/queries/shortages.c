/*
 * shortages.c - for a CheckStock that failed, how many units of each SKU an order could get.
 *
 * A failed line describes one warehouse: placement.c assigns the units that no source can supply to
 * the first source. This file checks each SKU in every source, with Reserve's own check. That
 * check walks the whole replaced order, so it is given all SKUs at once.
 */
#include "queries/shortages.h"

#include <assert.h>
#include <stdlib.h>

#include "commands/allocation/pools.h"
#include "commands/allocation/purchase_limits.h"
#include "commands/orders/hold.h"
#include "commands/orders/terms.h"

struct demand {
    struct bytes sku;
    uint32_t first; /* its position in the request */
    int64_t requested;
    int64_t limit; /* the part of `requested` that the purchase limits allow */
    int64_t obtainable;
    int64_t trial; /* the quantity to check in the current source; 0 if none */
};

struct demands {
    struct demand *items; /* sorted by SKU */
    uint32_t count;
    struct ledger_line *lines; /* scratch space for as many lines as the command has */
};

/* Checks each trial quantity in the source, and reduces those that are refused. Returns true if
 * none was. Overwrites context->lines. */
static bool check_trials(struct order_context *context, const struct demands *demands,
                         uint32_t source)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < demands->count; i++) {
        const struct demand *demand = &demands->items[i];
        if (demand->trial > 0) {
            demands->lines[count++] = (struct ledger_line){demand->sku, source, demand->trial};
        }
    }
    line_set_sum(context->lines, demands->lines, count);
    assert(context->lines->count == count);
    ledger_check_availability(context, NULL, context->command->allow_backorder);
    bool is_accepted = true;
    for (uint32_t i = 0, at = 0; i < demands->count; i++) {
        struct demand *demand = &demands->items[i];
        const struct summed_line *checked = demand->trial > 0 ? &context->lines->items[at++] : NULL;
        if (checked != NULL && checked->reason != LEDGER_VERDICT_UNSPECIFIED) {
            demand->trial = checked->available < demand->trial ? checked->available : 0;
            is_accepted = false;
        }
    }
    return is_accepted;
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

static void add_supply(struct order_context *context, const struct demands *demands,
                       uint32_t source, bool adds_up)
{
    for (uint32_t i = 0; i < demands->count; i++) {
        struct demand *demand = &demands->items[i];
        demand->trial = demand->obtainable < demand->limit ? demand->limit : 0;
    }
    while (!check_trials(context, demands, source)) {
        /* A line that one check refuses skips the others, so a reduced line is checked again. */
    }
    for (uint32_t i = 0; i < demands->count; i++) {
        struct demand *demand = &demands->items[i];
        demand->obtainable = adds_up ? smaller(demand->obtainable + demand->trial, demand->limit)
                                     : larger(demand->obtainable, demand->trial);
    }
}

/* Sums each SKU's lines that name no warehouse. The caller frees both lists. Overwrites
 * context->lines. */
static struct demands sum_unplaced_lines(const struct order_context *context)
{
    const struct ledger_command *command = context->command;
    struct demands demands = {.items = memory_alloc(command->line_count * sizeof *demands.items),
                              .lines = memory_alloc(command->line_count * sizeof *demands.lines)};
    uint32_t unplaced = 0;
    for (uint32_t i = 0; i < command->line_count; i++) {
        if (command->lines[i].warehouse == 0) {
            demands.lines[unplaced++] = command->lines[i];
        }
    }
    line_set_sum(context->lines, demands.lines, unplaced);
    demands.count = context->lines->count;
    for (uint32_t i = 0; i < demands.count; i++) {
        const struct summed_line *sum = &context->lines->items[i];
        /* The first call plans the counters, which walks the replaced order. The rest reuse them.
         */
        int64_t allowance =
            i == 0 ? ledger_new_order_allowance(context, sum->sku)
                   : ledger_purchase_allowance(context->ledger, context->terms.limits, sum->sku);
        int64_t requested = smaller(sum->quantity, LIMIT_QUANTITY);
        demands.items[i] = (struct demand){.sku = sum->sku,
                                           .first = sum->first,
                                           .requested = requested,
                                           .limit = smaller(requested, allowance)};
    }
    return demands;
}

static int compare_by_position(const void *left, const void *right)
{
    const struct demand *a = left;
    const struct demand *b = right;
    return (a->first > b->first) - (a->first < b->first);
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
    const struct demands demands = sum_unplaced_lines(context);
    for (uint32_t i = 0; i < sources.count; i++) {
        add_supply(context, &demands, sources.warehouses[i],
                   context->command->split_lines && !is_repeated_source(&sources, i));
    }
    qsort(demands.items, demands.count, sizeof *demands.items, compare_by_position);
    for (uint32_t i = 0; i < demands.count; i++) {
        const struct demand *demand = &demands.items[i];
        if (demand->obtainable < demand->requested) {
            visit(user, demand->sku, demand->requested, demand->obtainable);
        }
    }
    free(demands.items);
    free(demands.lines);
}
