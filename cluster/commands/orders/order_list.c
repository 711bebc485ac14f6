/* order_list.c - `holdfast order list`: lists orders, filtered by state, SKU or expiry time. */
#include "base/limits.h"
#include "cli/subcommand.h"

#include "output/readable.h"
#include "output/render.h"
#include "output/table.h"

/* State names, indexed by hf_order_state. */
static const char *const states[] = {"any",     "active",   "deducted", "released",
                                     "expired", "returned", NULL};

/* '>' aligns a column to the right, and '?' hides it while it is empty (see table.h). */
static const char *const headings[] = {"ORDER",         "STATE",   ">LINES",  ">HELD",
                                       "?>BACKORDERED", ">SOLD",   "EXPIRES", "?CONFIRMED",
                                       "?CHANNEL",      "?CLOSED", NULL};

static hf_v1_list_orders_request filter = {.size = sizeof filter, .page_size = LIMIT_PAGE_ROWS};
static int state = HF_STATE_ACTIVE;
static bool is_state_given;
static int64_t within_ms;

static void tabulate_order(struct table *table, const hf_v1_order *order)
{
    char time[READABLE_BYTES];
    int64_t held = 0;
    int64_t backordered = 0;
    int64_t sold = 0;
    for (size_t i = 0; i < order->lines_count; i++) {
        /* `open` includes the backordered units, which are not held yet. */
        held += order->lines[i]->open - order->lines[i]->backordered;
        backordered += order->lines[i]->backordered;
        sold += order->lines[i]->deducted - order->lines[i]->returned;
    }
    table_text(table, order->order_id);
    table_text(table, hf_order_state_name(order->state));
    table_int(table, (int64_t)order->lines_count);
    table_int(table, held);
    table_nonzero(table, backordered);
    table_int(table, sold);
    /* The EXPIRES column. A confirmed order does not expire. */
    if (order->state != HF_STATE_ACTIVE) {
        table_text(table, "");
    } else if (order->confirmed_at_ms != 0) {
        table_text(table, "never");
    } else {
        table_text(table, readable_local_time(order->expires_at_ms, time));
    }
    table_text(table, order->confirmed_at_ms != 0
                          ? readable_local_time(order->confirmed_at_ms, time)
                          : "");
    table_text(table, order->channel);
    table_text(table, filter.recently_closed ? readable_local_time(order->closed_at_ms, time) : "");
}

static bool check_filter(struct cli *cli)
{
    if (filter.recently_closed &&
        (filter.confirmed_only || within_ms != 0 || (is_state_given && state == HF_STATE_ACTIVE))) {
        return cli_usage_error(cli, "--recently-closed does not list active orders; omit "
                                    "--state active, --confirmed and --expires-within");
    }
    bool is_any_state = filter.recently_closed && !is_state_given;
    filter.state = (hf_order_state)(is_any_state ? HF_STATE_NONE : state);
    filter.expires_before_ms = within_ms != 0 ? clock_wall_ms() + within_ms : 0;
    if (filter.confirmed_only && state != HF_STATE_ACTIVE) {
        return cli_usage_error(cli, "--confirmed applies only to active orders; omit --state");
    }
    return within_ms == 0 || state == HF_STATE_ACTIVE ||
           cli_usage_error(cli, "--expires-within applies only to active orders; omit --state");
}

static hf_verdict fetch_orders(struct cli *cli, const char *token, void *page)
{
    filter.page_token = token;
    return hf_v1_list_orders(cli->client, &filter, &cli->reading.options, page);
}

static void print_order(struct table *table, const void *page, size_t at)
{
    const hf_v1_list_orders_response *list = page;
    if (table != NULL) {
        tabulate_order(table, list->items[at]);
    } else {
        PRINT_JSON(render_order, list->items[at]);
    }
}

const struct subcommand order_list_subcommand = {
    .name = "order list",
    .title = "List orders",
    .summary = "List active orders, earliest expiry first. With another --state, orders are "
               "sorted by id.",
    .details = "Listing any state other than active scans all orders, which is slow if there "
               "are millions. With --recently-closed, the latest orders are printed first, so you "
               "can stop early.",
    .examples = "holdfast order list --expires-within 5m\n"
                "holdfast order list --confirmed --warehouse 2\n"
                "holdfast order list --sku apple --state any\n"
                "holdfast order list --recently-closed --state deducted\n",
    .options = OPTIONS(
        CHOICE_OPTION("state", &state, "S", states,
                      "Filter by state: active, deducted, released, expired, returned or any",
                      .given = &is_state_given),
        ID_OPTION("sku", &filter.sku, "SKU", "Show only orders that contain this SKU"),
        WAREHOUSE_OPTION("warehouse", &filter.warehouse,
                         "Show only orders with a line in this warehouse"),
        FLAG_OPTION("confirmed", &filter.confirmed_only,
                    "Show only confirmed orders that are still open, oldest first",
                    .excludes = "expires-within"),
        FLAG_OPTION("recently-closed", &filter.recently_closed,
                    "Show closed orders instead of active ones, the most recently closed first"),
        DURATION_OPTION("expires-within", &within_ms, 1, INT64_C(24) * 3600 * 1000 * LIMIT_TTL_DAYS,
                        "Show only active orders that expire within this time")),
    .check = check_filter,
    .reads = true,
    .list = &(const struct listing){fetch_orders, headings, print_order, NULL},
};
