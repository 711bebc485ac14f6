/*
 * export_orders.c - `holdfast export orders`: writes a row for each order line.
 *
 * The export lists all orders by id, and filters out the closed ones itself. The list of open
 * orders would be shorter, but it is sorted by expiry time. An order that is extended during the
 * export could be listed twice there, and an import would then hold the order's units twice.
 *
 * The exit status is 3 if the cluster does not answer.
 */
#include "base/limits.h"
#include "cli/subcommand.h"
#include "export.h"
#include "files/stock_keys.h"
#include "output/render.h"

/* An import of open holds relies on the names `quantity`, `created_at` and `expires_at`. */
static const char *const columns[] = {
    "order_id",      "sku",          "warehouse",       "quantity",
    "state",         "reserved",     "deducted",        "released",
    "expired",       "returned",     "created_at",      "expires_at",
    "closed_at",     "actor",        "reason",          "log_index",
    "backordered",   "confirmed_at", "backorder_index", "backorder_sub",
    "overcommitted", "channel",      "purchase_limits", NULL};

/* The overcommitted stock levels, whose orders hold more units than are in stock. The export
 * records the missing units of each level, so that an import of the file may overcommit the level
 * by the same amount. */
static struct id_table overcommitted_levels;
static struct buffer overcommitted_units; /* an int64_t for each key in overcommitted_levels */

/* True if some exported line holds units of a specific (pinned) lot. */
static bool has_pinned_lots;

/* Returns the overcommitted units of the line's stock level, or 0 if there are none. */
static int64_t overcommitted(const hf_v1_order_line *line)
{
    uint32_t number;
    return overcommitted_levels.count > 0 &&
                   stock_keys_find(&overcommitted_levels, line->sku, line->warehouse, &number)
               ? ((const int64_t *)(const void *)overcommitted_units.data)[number]
               : 0;
}

static void read_overcommitted(struct cli *cli)
{
    struct pages pages = pages_of(cli, NULL);
    while (pages_next(&pages)) {
        hf_stock_list *page;
        hf_verdict verdict =
            CLI_CALL(cli, hf_list_overcommitted(cli->client, LIMIT_PAGE_ROWS, pages.token,
                                                &cli->reading.options, &page));
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            const hf_v1_stock *stock = hf_stock_message_at(page, i);
            stock_keys_add(&overcommitted_levels, bytes_of_string(stock->sku), stock->warehouse);
            buffer_append(&overcommitted_units, &stock->overcommitted, sizeof stock->overcommitted);
        }
    }
}

/* Writes a cell with the order's purchase limits as a JSON array, or an empty cell. */
static void write_limits(struct sheet *sheet, const hf_v1_order *order)
{
    if (order->purchase_limits_count == 0) {
        sheet_text(sheet, "");
        return;
    }
    struct buffer text = {0};
    struct json json = json_into(&text);
    json_array_begin(&json);
    for (size_t i = 0; i < order->purchase_limits_count; i++) {
        render_purchase_limit(&json, order->purchase_limits[i]);
    }
    json_array_end(&json);
    buffer_append(&text, "", 1);
    sheet_text(sheet, (const char *)text.data);
    buffer_free(&text);
}

static void write_line(struct export *export, const hf_v1_order *order, size_t at,
                       uint64_t log_index)
{
    const hf_v1_order_line *line = order->lines[at];
    struct sheet *sheet = &export->sheet;
    sheet_text(sheet, order->order_id);
    sheet_text(sheet, line->sku);
    sheet_uint(sheet, line->warehouse);
    sheet_int(sheet, line->open);
    sheet_text(sheet, hf_order_state_name(order->state));
    sheet_int(sheet, line->reserved);
    sheet_int(sheet, line->deducted);
    sheet_int(sheet, line->released);
    sheet_int(sheet, line->expired);
    sheet_int(sheet, line->returned);
    sheet_time(sheet, order->created_at_ms);
    sheet_time(sheet, order->expires_at_ms);
    sheet_time(sheet, order->closed_at_ms);
    sheet_text(sheet, order->actor);
    sheet_text(sheet, order->reason);
    sheet_uint(sheet, log_index);
    sheet_int(sheet, line->backordered);
    sheet_time(sheet, order->confirmed_at_ms);
    sheet_uint(sheet, line->backorder_index);
    sheet_uint(sheet, line->backorder_sub);
    sheet_int(sheet, overcommitted(line));
    sheet_text(sheet, order->channel);
    write_limits(sheet, order);
    for (size_t i = 0; i < line->lots_count; i++) {
        has_pinned_lots = has_pinned_lots || line->lots[i]->pinned > 0;
    }
    export->rows++;
}

static void write_page(struct export *export, const hf_v1_list_orders_response *page)
{
    const bool *include_closed = export->user;
    for (size_t i = 0; i < page->count; i++) {
        const hf_v1_order *order = page->items[i];
        for (size_t k = 0; k < order->lines_count; k++) {
            if (*include_closed || order->lines[k]->open > 0) {
                write_line(export, order, k, page->log_index);
            }
        }
    }
}

static void write_all(struct export *export)
{
    struct cli *cli = export->cli;
    struct pages pages = pages_of(cli, export->sheet.out);
    hf_v1_list_orders_request list = {.size = sizeof list, .page_size = LIMIT_PAGE_ROWS};
    read_overcommitted(cli);
    /* Skip the loop if read_overcommitted has failed. */
    pages.more = cli->exit_code == EXIT_CODE_DONE;
    while (pages_next(&pages)) {
        hf_v1_list_orders_response *page;
        list.page_token = pages.token;
        export_show_progress(export);
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_orders(cli->client, &list, &cli->reading.options, &page));
        if (pages_accept(&pages, verdict, page)) {
            write_page(export, page);
        }
    }
}

static bool include_closed;

static void run_export(struct cli *cli)
{
    export_run(cli, &include_closed, columns, write_all);
    if (has_pinned_lots) {
        cli_note(cli, "warning: pinned lots are not exported; after an import, pin them again with "
                      "holdfast order reserve --lot");
    }
}

const struct subcommand export_orders_subcommand = {
    .name = "export orders",
    .title = "Export order lines",
    .operands = "[FILE]",
    .summary = "Export the lines that orders hold, sorted by order, SKU and warehouse, to FILE "
               "or standard output.",
    .details = "The quantity column has the units still held, and the reserved column has the "
               "units originally reserved. `holdfast import` can load the file as open holds. "
               "FILE is replaced only when the export is complete.",
    .examples = "holdfast export orders holds.csv\n",
    .options = OPTIONS(
        EXPORT_JSON_OPTION,
        FLAG_OPTION("all", &include_closed, "Include closed orders and lines that hold no units")),
    .reads = true,
    .run = run_export,
};
