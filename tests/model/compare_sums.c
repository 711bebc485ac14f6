/*
 * compare_sums.c - what there is of a SKU in all warehouses, and what can be promised. The model
 * keeps no sums: it adds up its stocks, and looks through all that is on its way.
 */
#include <inttypes.h>

#include "lots.h"
#include "state.h"

static const int64_t day_ms = 86400000;

/* Units that are on their way to the stock and expected from `from_ms` to `to_ms`. */
static int64_t coming(const struct model *model, const struct stock *stock, int64_t from_ms,
                      int64_t to_ms)
{
    int64_t sum = 0;
    for (uint32_t i = 0; i < model->shipments.count; i++) {
        const struct shipment *shipment = &model->shipments.items[i];
        const struct transfer_record *record = &shipment->record;
        bool counts = record->to_warehouse == stock->warehouse && record->expected_ms >= from_ms &&
                      record->expected_ms <= to_ms;
        for (uint32_t k = 0; counts && k < shipment->lines.count; k++) {
            const struct transfer_line *line = &shipment->lines.items[k];
            sum += bytes_equal(line->sku, stock->sku) ? line->quantity : 0;
        }
    }
    return sum;
}

/* Returns the line's units in transit that the stock level could not hold at time_ms. */
static int64_t unfit_units(const struct model *model, const struct stock *stock,
                           const struct transfer_line *line, int64_t time_ms)
{
    struct shelf shelf = lots_load(model, LEVEL_OF(stock), line->lots);
    struct lot_units item;
    int64_t units = 0;
    shelf.now_ms = time_ms;
    FOR_EACH_LOT (item, line->lots) {
        const struct lot *lot = lots_on(&shelf, item.lot);
        if (lots_is_blocked(&shelf, lot) || lots_is_short_dated(&shelf, lot)) {
            units += item.quantity - item.arrived;
        }
    }
    lots_free(&shelf);
    return units;
}

static int64_t unfit_arrivals(const struct model *model, const struct stock *stock,
                              const struct ledger_promise_time *by)
{
    int64_t sum = 0;
    for (uint32_t i = 0; i < model->shipments.count; i++) {
        const struct shipment *shipment = &model->shipments.items[i];
        const struct transfer_record *record = &shipment->record;
        bool counts = record->to_warehouse == stock->warehouse &&
                      record->expected_ms >= by->now_ms && record->expected_ms <= by->by_ms;
        for (uint32_t k = 0; counts && k < shipment->lines.count; k++) {
            const struct transfer_line *line = &shipment->lines.items[k];
            if (line->quantity > 0 && bytes_equal(line->sku, stock->sku)) {
                sum += unfit_units(model, stock, line, by->by_ms);
            }
        }
    }
    return sum;
}

static void add_stock(const struct model *model, const struct stock *stock,
                      const struct ledger_promise_time *by, struct ledger_stock_sum *sum)
{
    const struct stock_record *now = state_stock_now(stock);
    const struct warehouse *warehouse = stocks_warehouse(model, stock->warehouse);
    int64_t arriving = coming(model, stock, by->now_ms, by->by_ms);
    sum->place_count++;
    sum->on_hand += now->on_hand;
    sum->reserved += now->reserved;
    sum->incoming += now->incoming;
    sum->arriving += arriving;
    sum->overdue += coming(model, stock, 1, by->now_ms - 1);
    sum->undated += coming(model, stock, 0, 0);
    if (now->retired || (warehouse != NULL && !warehouse->record.enabled)) {
        return;
    }
    int64_t left = conditions_holdable(now) - now->reserved - now->safety_stock - now->backordered -
                   now->quota_remaining;
    sum->available += left > 0 ? left : 0;
    struct stock_record then = *now;
    lots_sum(model, LEVEL_OF(stock), by->by_ms, &then);
    left +=
        conditions_holdable(&then) - conditions_holdable(now) - unfit_arrivals(model, stock, by);
    if (model_version(model) >= 5 &&
        arriving != 0) { /* they repay the shortfall, and fill hidden marks */
        const struct balance balance = balance_of(now);
        int64_t on_hand =
            within_limit(now->on_hand + greater(arriving - now->observed.shortfall, 0));
        arriving = greater(on_hand - balance.marks[DAMAGED] - balance.marks[INSPECTION], 0) -
                   conditions_unmarked(now);
    }
    sum->promisable += left + arriving > 0 ? left + arriving : 0;
}

static bool same(const char *what, int64_t expected, int64_t actual, struct error *error)
{
    return expected == actual ||
           error_set(error, "%s: %" PRId64 " is expected, not %" PRId64, what, expected, actual);
}

static bool compare_sum(const struct model *model, struct ledger *ledger, const struct name *name,
                        const struct ledger_promise_time *by, struct error *error)
{
    struct ledger_stock_sum a = {0};
    struct ledger_stock_sum b;
    uint32_t most_records = UINT32_MAX;
    for (uint32_t at = name->first_stock; at != NONE; at = model->stocks.items[at].next_of_sku) {
        add_stock(model, &model->stocks.items[at], by, &a);
    }
    return ledger_sum_stock(ledger, name->text, by, &most_records, &b, error) &&
           same("places", a.place_count, b.place_count, error) &&
           same("on_hand", a.on_hand, b.on_hand, error) &&
           same("reserved", a.reserved, b.reserved, error) &&
           same("available", a.available, b.available, error) &&
           same("incoming", a.incoming, b.incoming, error) &&
           same("arriving", a.arriving, b.arriving, error) &&
           same("overdue", a.overdue, b.overdue, error) &&
           same("undated", a.undated, b.undated, error) &&
           same("promisable", a.promisable, b.promisable, error);
}

bool model_compare_sums(const struct model *model, struct ledger *ledger, struct error *error)
{
    /* Shipments are expected in whole days from when they leave. */
    const struct ledger_promise_time by = {
        .now_ms = model->time_ms,
        .by_ms = model->time_ms + (int64_t)(model->last_index % 8) * day_ms,
    };
    for (uint32_t i = 0; i < model->names.count; i++) {
        const struct name *name = &model->names.items[i];
        if (name->first_stock != NONE && !compare_sum(model, ledger, name, &by, error)) {
            return error_wrap(error, "sum of %.*s", (int)name->text.len,
                              (const char *)name->text.data);
        }
    }
    return true;
}
