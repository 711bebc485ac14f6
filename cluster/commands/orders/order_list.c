/*
 * order_list.c - `holdfast order list`: which orders are open, expire next, hold this SKU.
 */
#include "base/limits.h"
#include "cli/pages.h"
#include "cli/reading.h"
#include "commands/stock/warehouse.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/table.h"

/* In the order of hf_order_state. */
static const char *const states[] = {"any",     "active",   "deducted", "released",
                                     "expired", "returned", NULL};

static const char *const headings[] = {"ORDER",         "STATE", ">LINES",  ">HELD",
                                       "?>BACKORDERED", ">SOLD", "EXPIRES", NULL};

static void tabulate_order(struct table *table, const hf_order *order)
{
    char expires[READABLE_BYTES] = "";
    int64_t held = 0;
    int64_t backordered = 0;
    int64_t sold = 0;
    for (size_t i = 0; i < order->line_count; i++) {
        held += order->lines[i].open - order->backordered[i];
        backordered += order->backordered[i];
        sold += order->lines[i].deducted - order->lines[i].returned;
    }
    table_text(table, order->order_id);
    table_text(table, hf_order_state_name(order->state));
    table_int(table, (int64_t)order->line_count);
    table_int(table, held);
    table_some(table, backordered);
    table_int(table, sold);
    table_text(table, order->state == HF_STATE_ACTIVE
                          ? readable_local_time(order->expires_at_ms, expires)
                          : expires);
}

static void list_orders(struct verb *verb, const hf_order_filter *filter, struct reading *reading)
{
    struct pages pages = pages_of(verb, reading, stdout);
    struct table table;
    hf_order_list *page;
    table_begin(&table, stdout, headings);
    reading_begin(reading);
    while (pages_next(&pages)) {
        verb_wait(verb);
        hf_verdict verdict =
            verb_waited(verb, hf_list_orders(verb->client, filter, LIMIT_PAGE_ROWS, pages.token,
                                             &reading->options, &page));
        if (PAGES_TAKE(&pages, verdict, page)) {
            PAGES_PRINT(&pages, &table, page, tabulate_order, render_listed_order);
        }
    }
    reading_end(verb, reading);
    table_free(&table);
}

int verb_order_list(int argc, char **argv)
{
    struct verb verb = {0};
    struct reading reading = {0};
    hf_order_filter filter = HF_ORDER_FILTER;
    int state = HF_STATE_ACTIVE;
    int64_t warehouse = 0;
    int64_t within_ms = 0;
    const struct command_option options[] = {
        {.kind = OPTION_CHOICE,
         .name = "state",
         .target = &state,
         .value_name = "S",
         .choices = states,
         .help = "Filter by state: active, deducted, released, expired, returned or any"},
        {.kind = OPTION_TEXT,
         .name = "sku",
         .target = &filter.sku,
         .value_name = "SKU",
         .max = LIMIT_ID_BYTES,
         .help = "Show only orders that contain this SKU"},
        WAREHOUSE_OPTION(warehouse, "With --sku, match only this warehouse (default: any)"),
        {.kind = OPTION_TIME,
         .name = "expires-within",
         .target = &within_ms,
         .value_name = "TIME",
         .min = 1,
         .max = INT64_C(24) * 3600 * 1000 * LIMIT_TTL_DAYS,
         .help = "Show only active orders that expire within this time"},
        READING_OPTION_TABLE(reading),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order list",
        .operands = "",
        .summary = "List active orders, earliest expiry first. With another --state, orders are "
                   "sorted by id.",
        .details = "Listing any state other than active scans all orders, which is slow if there "
                   "are millions.",
        .examples = "holdfast order list --expires-within 5m\n"
                    "holdfast order list --sku apple --state any\n",
        .options = options,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (warehouse != 0 && filter.sku == NULL) {
        verb_misused(&verb, "--warehouse requires --sku");
    } else if (within_ms != 0 && state != HF_STATE_ACTIVE) {
        verb_misused(&verb, "--expires-within applies only to active orders; omit --state");
    } else if (verb_connect(&verb)) {
        filter.state = (hf_order_state)state;
        filter.warehouse = (uint32_t)warehouse;
        filter.expires_before_ms = within_ms != 0 ? clock_wall_ms() + within_ms : 0;
        list_orders(&verb, &filter, &reading);
    }
    return verb_end(&verb);
}
