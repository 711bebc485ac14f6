/*
 * numbered_orders.c - see numbered_orders.h.
 */
#include "numbered_orders.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/bytes.h"

#define STOCK_UNITS     INT64_C(1000000000000)
#define STOCKS_PER_CALL 1000

/* ---- what order n is ---- */

enum fate order_fate(int64_t order)
{
    return order % 4 == 0 ? FATE_DEDUCTED : order % 4 == 1 ? FATE_RELEASED : FATE_HELD;
}

int64_t order_quantity(int64_t order)
{
    return 1 + order % 3;
}

/* Neighbours don't share a SKU. */
int64_t order_sku(const struct numbered_orders *orders, int64_t order)
{
    return order * 7919 % orders->sku_count;
}

void order_name_sku(const struct numbered_orders *orders, int64_t sku, char *name)
{
    snprintf(name, ORDER_NAME_BYTES, "%s-sku-%" PRId64, orders->prefix, sku);
}

void order_name(const struct numbered_orders *orders, int64_t order, char *name)
{
    snprintf(name, ORDER_NAME_BYTES, "%s-%" PRId64, orders->prefix, order);
}

/* ---- stocks ---- */

bool orders_set_stocks(const struct numbered_orders *orders, struct cli *cli)
{
    static char names[STOCKS_PER_CALL][ORDER_NAME_BYTES];
    static hf_command commands[STOCKS_PER_CALL];
    bool ok = true;
    for (int64_t sku = 0; ok && sku < orders->sku_count;) {
        size_t count = 0;
        while (count < STOCKS_PER_CALL && sku < orders->sku_count) {
            order_name_sku(orders, sku++, names[count]);
            commands[count] =
                (hf_command){.kind = HF_SET_STOCK, .sku = names[count], .quantity = STOCK_UNITS};
            count++;
        }
        hf_results *results;
        hf_verdict verdict = hf_execute(cli->client, commands, count, NULL, &results);
        ok = verdict == HF_OK ||
             cli_fail(cli, exit_code_of(verdict), "set stock: %s", results->items[0].message);
        hf_free(results);
    }
    return ok;
}

static bool check_stock(const struct numbered_orders *orders, struct cli *cli, int64_t sku,
                        int64_t deducted, int64_t held)
{
    char name[ORDER_NAME_BYTES];
    hf_stock_list *list;
    order_name_sku(orders, sku, name);
    hf_verdict verdict = hf_get_stock(cli->client, name, 0, NULL, &list);
    bool ok;
    if (verdict != HF_OK) {
        ok = cli_fail(cli, exit_code_of(verdict), "stock %s: %s", name, list->message);
    } else {
        const hf_stock *stock = &list->items[0].stock;
        ok = (stock->on_hand == STOCK_UNITS - deducted && stock->reserved == held) ||
             cli_fail(cli, EXIT_CODE_REFUSED,
                      "stock %s: %" PRId64 " on hand and %" PRId64
                      " reserved, where the orders make %" PRId64 " and %" PRId64,
                      name, stock->on_hand, stock->reserved, STOCK_UNITS - deducted, held);
    }
    hf_free(list);
    return ok;
}

bool orders_check_stocks(const struct numbered_orders *orders, struct cli *cli, int64_t order_count)
{
    size_t count = (size_t)orders->sku_count;
    int64_t *deducted = memory_zalloc(count * sizeof *deducted);
    int64_t *held = memory_zalloc(count * sizeof *held);
    for (int64_t order = 0; order < order_count; order++) {
        int64_t *sum = order_fate(order) == FATE_DEDUCTED ? deducted
                       : order_fate(order) == FATE_HELD   ? held
                                                          : NULL;
        if (sum != NULL) {
            sum[order_sku(orders, order)] += order_quantity(order);
        }
    }
    bool ok = true;
    for (size_t i = 0; ok && i < count; i++) {
        ok = check_stock(orders, cli, (int64_t)i, deducted[i], held[i]);
    }
    free(deducted);
    free(held);
    return ok;
}
