/*
 * availability.c - the units of a SKU that a sales channel can sell from a set of warehouses.
 *
 * Each stock level goes through Reserve's own check. No placement is needed, because an order with
 * FILL_UNITS can take the units of every warehouse.
 */
#include "commands/lots/level_lots.h"
#include "commands/orders/backorder.h"
#include "commands/orders/hold.h"
#include "commands/stock/stock.h"
#include "ledger/allocation.h"
#include "ledger/hints.h"
#include "records/store_access.h"

static_assert(LIMIT_POOL_WAREHOUSES <= INT64_MAX / LIMIT_QUANTITY, "a pool's sum cannot overflow");

/* Recomputes the blocked and short-dated units in memory, as Reserve would before its check.
 * Returns the number of lots that were read. */
static uint32_t update_lot_totals(struct ledger *ledger, struct stock_slot *level)
{
    uint32_t count = 0;
    const struct level_lots *lots = ledger_load_lots(ledger, level);
    level_lots_set_totals(lots, ledger_now_ms(ledger), &level->record);
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        count++;
    }
    return count;
}

/* Returns how many of the units that a checked line lacks can be backordered. */
static int64_t backorderable_units(const struct ledger *ledger, struct summed_line *line)
{
    int64_t in_stock = line->available;
    ledger_check_backorder(ledger, line, (struct own_units){0});
    /* A line that stays refused has its allowance added to `available`. */
    return line->backordered + (line->available - in_stock);
}

bool ledger_get_availability(struct ledger *ledger, struct availability_query *query,
                             struct bytes sku, int64_t *units, bool *is_known, struct error *error)
{
    const struct order_context order = {.ledger = ledger, .terms.channel = query->channel};
    const struct own_units none = {0};
    bool is_sweep_behind = ledger->first_lot_ms <= ledger_now_ms(ledger);
    int64_t backorderable = 0;
    *units = 0;
    *is_known = false;
    for (uint32_t i = 0; i < query->warehouses->count; i++) {
        uint32_t warehouse = query->warehouses->warehouses[i];
        struct stock_slot level;
        struct summed_line line = {.quantity = LIMIT_QUANTITY, .stock = &level};
        ledger_prefetch_stock(ledger, query->upcoming_sku, warehouse);
        ledger_read_stock(ledger, (struct stock_key){sku, warehouse}, &level);
        if (level.record.has_lots != 0 || level.record.quota_count != 0) {
            record_cache_clear(&ledger->cache); /* lots and quotas are loaded into it */
        }
        if (level.record.has_lots != 0 && is_sweep_behind) {
            query->lots_read += update_lot_totals(ledger, &level);
        }
        ledger_check_line_for_order(&order, &line, none, none);
        *units = smaller(*units + line.available, LIMIT_QUANTITY);
        *is_known = *is_known || line.reason != LEDGER_SKU_NOT_FOUND;
        if (query->backorderable != NULL) {
            backorderable += backorderable_units(ledger, &line);
        }
    }
    if (query->backorderable != NULL) {
        *query->backorderable = smaller(backorderable, LIMIT_QUANTITY - *units);
    }
    return ledger_take_error(ledger, error) &&
           (query->lots_read <= LIMIT_AVAILABILITY_LOTS ||
            error_refuse(
                error, ERROR_ARGUMENT,
                "these SKUs have more than %d lots to check while an expiry or a recall is "
                "being applied; request fewer SKUs",
                LIMIT_AVAILABILITY_LOTS));
}
