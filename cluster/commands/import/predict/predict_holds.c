/*
 * predict_holds.c - the dry run of an import of holds. It reads the stock levels, and then
 * simulates the orders in sequence to find those that have enough stock.
 *
 * An "export" is an input file that `holdfast export` wrote. An `item` identifies an order of the
 * file, as an index into run->live.
 */
#include <holdfast/messages.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/quantities.h"
#include "commands/import/import_holds.h"
#include "files/stock_keys.h"

/* The units left in each stock level after the orders simulated so far. `available` is negative
 * if the level does not exist. For a file that is not an export, it is also negative if the level
 * is retired. */
struct stocks {
    struct id_table keys;
    int64_t *available;
    int64_t *backorderable; /* the units that can still be backordered */
    int64_t *unheld; /* for an export: sellable minus reserved units, which may be negative */
};

static bool read_stock_levels(struct holds_import *run, struct stocks *stocks)
{
    struct cli *cli = run->import->cli;
    uint32_t total = stocks->keys.count;
    hf_stock_key *keys = memory_alloc(LIMIT_QUERY_ITEMS * sizeof *keys);
    hf_verdict verdict = HF_OK;
    stocks->available = memory_zalloc((total + 1) * sizeof *stocks->available);
    stocks->backorderable = memory_zalloc((total + 1) * sizeof *stocks->backorderable);
    stocks->unheld = memory_zalloc((total + 1) * sizeof *stocks->unheld);
    for (uint32_t first = 0; verdict == HF_OK && first < total; first += LIMIT_QUERY_ITEMS) {
        uint32_t count = total - first < LIMIT_QUERY_ITEMS ? total - first : LIMIT_QUERY_ITEMS;
        hf_stock_list *list;
        for (uint32_t i = 0; i < count; i++) {
            keys[i] = stock_keys_at(&stocks->keys, first + i);
        }
        cli_call_begin(cli);
        verdict = cli_call_end(cli, hf_get_stocks(cli->client, keys, count, NULL, &list));
        for (uint32_t i = 0; verdict == HF_OK && i < count; i++) {
            const hf_stock_item *item = &list->items[i];
            const hf_stock_details *details = hf_stock_list_details(list, i);
            bool is_for_sale = item->verdict == HF_OK && !details->retired;
            int64_t backorderable =
                details->backorder_limit - details->backordered - details->overcommitted;
            stocks->available[first + i] = is_for_sale ? item->stock.available : -1;
            stocks->backorderable[first + i] = is_for_sale && backorderable > 0 ? backorderable : 0;
            if (item->verdict == HF_OK && run->list.exported != NULL) {
                const hf_v1_stock *stock = hf_stock_message_at(list, i);
                stocks->unheld[first + i] =
                    (stock->has_lots ? stock->sellable : STOCK_SELLABLE(stock)) - stock->reserved;
                /* For an export, `available` only records that the level exists. */
                stocks->available[first + i] = 0;
            }
        }
        if (verdict != HF_OK) {
            cli_fail_call(cli, verdict, list->message, NULL);
        }
        hf_free(list);
    }
    free(keys);
    return verdict == HF_OK;
}

static uint32_t stock_index_of(struct stocks *stocks, const hf_line *line)
{
    return stock_keys_add(&stocks->keys, bytes_of_string(line->sku), line->warehouse);
}

/* Simulates one order. Like the ledger, it reserves all lines or none. */
static void predict_order(struct holds_import *run, size_t item, struct stocks *stocks)
{
    const struct held_order *order = live_order(run, item);
    const hf_line *lines = run->list.lines + order->first_line;
    for (size_t i = 0; i < order->line_count; i++) {
        uint32_t stock = stock_index_of(stocks, &lines[i]);
        int64_t available = stocks->available[stock];
        int64_t backorderable = order->allows_backorder ? stocks->backorderable[stock] : 0;
        if (available < lines[i].quantity - backorderable) {
            refuse_hold_line(run, item, &lines[i], available >= 0, available + backorderable);
            return;
        }
    }
    for (size_t i = 0; i < order->line_count; i++) {
        uint32_t stock = stock_index_of(stocks, &lines[i]);
        int64_t available = stocks->available[stock] - lines[i].quantity;
        if (available >= 0) {
            stocks->available[stock] = available;
        } else { /* the missing units are backordered */
            stocks->available[stock] = 0;
            stocks->backorderable[stock] += available;
        }
    }
    count_hold(run, item, 0);
}

/* Returns the units that remain to be reserved for line `at` of an export. May be negative. */
static int64_t units_to_hold(const struct hold_list *list, size_t at)
{
    const struct exported_line *exported = &list->exported[at];
    return list->lines[at].quantity - exported->backordered - exported->restored;
}

/* Simulates one order of an export. The order is refused only if a stock level is missing, or would
 * become more overcommitted than the export says. The first pass checks the lines, and the second
 * takes their units. */
static void predict_exported_order(struct holds_import *run, size_t item, struct stocks *stocks)
{
    const struct held_order *order = live_order(run, item);
    size_t end = order->first_line + order->line_count;
    for (size_t at = order->first_line; at < end; at++) {
        const hf_line *line = &run->list.lines[at];
        uint32_t stock = stock_index_of(stocks, line);
        int64_t to_hold = units_to_hold(&run->list, at);
        int64_t reservable = stocks->unheld[stock] + run->list.exported[at].overcommitted;
        bool exists = stocks->available[stock] >= 0;
        if (!exists || (to_hold > 0 && to_hold > reservable)) {
            refuse_hold_line(run, item, line, exists, reservable > 0 ? reservable : 0);
            return;
        }
    }
    for (size_t at = order->first_line; at < end; at++) {
        uint32_t stock = stock_index_of(stocks, &run->list.lines[at]);
        int64_t to_hold = units_to_hold(&run->list, at);
        if (to_hold > 0) {
            stocks->unheld[stock] -= to_hold;
        }
    }
    count_hold(run, item, 0);
}

static void collect_stock_keys(const struct holds_import *run, size_t item, struct stocks *stocks)
{
    const struct held_order *order = live_order(run, item);
    for (size_t i = 0; i < order->line_count; i++) {
        stock_index_of(stocks, &run->list.lines[order->first_line + i]);
    }
}

bool predict_holds(struct holds_import *run)
{
    struct stocks stocks = {.available = NULL};
    for (size_t i = 0; i < run->live_count; i++) {
        collect_stock_keys(run, i, &stocks);
    }
    bool answered = read_stock_levels(run, &stocks);
    for (size_t i = 0; answered && i < run->live_count; i++) {
        if (run->list.exported != NULL) {
            predict_exported_order(run, i, &stocks);
        } else {
            predict_order(run, i, &stocks);
        }
    }
    free(stocks.available);
    free(stocks.backorderable);
    free(stocks.unheld);
    id_table_free(&stocks.keys);
    return answered;
}
