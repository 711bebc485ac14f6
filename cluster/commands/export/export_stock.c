/*
 * export_stock.c - `holdfast export stock`.
 *
 * An export by lot has these rows:
 * - One row for each stock level. Its on_hand has only the unassigned units, which are in no lot.
 * - After that row, one row for each of the stock level's lots. No unit appears twice in a column,
 *   so the sum of each quantity column is correct.
 * - At the end, one row for each lot that has not appeared yet, without a warehouse or quantity.
 *
 * A Holdfast release without support for lots refuses to import such a file, because the rows of
 * one stock level look like duplicates. This keeps that release from selling recalled units.
 */
#include "base/amount.h"
#include "base/id_table.h"
#include "base/limits.h"
#include "cli/subcommand.h"
#include "export.h"
#include "files/exported_cell.h"
#include "lot_pages.h"

#define LEVEL_COLUMNS                                                                              \
    "sku", "warehouse", "on_hand", "reserved", "available", "version", "low_stock_threshold",      \
        "created_at", "updated_at", "last_index", "log_index", "safety_stock", "backorder_limit",  \
        "backordered", "confirmed", "damaged", "inspection", "retired", "shortfall", "in_quotas"

static const char *const plain_columns[] = {LEVEL_COLUMNS, "exported", NULL};
static const char *const lot_columns[] = {LEVEL_COLUMNS,
                                          "lot",
                                          "expires",
                                          "lot_expires_at",
                                          "recalled",
                                          "lot_marked",
                                          "min_shelf_life",
                                          "shipping_window",
                                          "lots_required",
                                          "exported",
                                          NULL};

struct stock_export {
    bool is_by_lot;
    bool omits_policies;
    struct buffer cell;
    struct lot_pages lots;
    struct id_table written; /* the lots that have a row */
};

/* ---- rows ---- */

/* Writes empty cells up to, but not including, the named column. */
static void skip_to(struct sheet *sheet, const char *column)
{
    while (strcmp(sheet->columns[sheet->column], column) != 0) {
        sheet_none(sheet);
    }
}

/* Returns the exported values that all rows of a stock level have. */
static struct exported_cell exported_level(const hf_v1_stock *stock, int64_t on_hand, int64_t total)
{
    return (struct exported_cell){.sku = bytes_of_string(stock->sku),
                                  .warehouse = stock->warehouse,
                                  .created = stock->created_at_ms,
                                  .observed = stock->observed_at_ms,
                                  .version = (int64_t)stock->version,
                                  .on_hand = on_hand,
                                  .other_rows = total - on_hand,
                                  .retired = stock->retired};
}

static void end_row(struct export *export, const struct exported_cell *exported)
{
    struct stock_export *run = export->user;
    buffer_clear(&run->cell);
    exported_cell_append(&run->cell, exported);
    buffer_append(&run->cell, "", 1);
    skip_to(&export->sheet, "exported");
    sheet_text(&export->sheet, (const char *)run->cell.data);
    export->rows++;
}

static void write_period(struct sheet *sheet, int64_t period_ms)
{
    char text[32] = "";
    if (period_ms != 0) {
        amount_print((uint64_t)period_ms, amount_ms, text, sizeof text);
    }
    sheet_text(sheet, text);
}

static void write_lot_cells(struct sheet *sheet, const hf_v1_lot *lot)
{
    skip_to(sheet, "lot");
    sheet_text(sheet, lot->lot);
    sheet_date(sheet, lot->expires);
    sheet_exact_time(sheet, lot->expires_at_ms);
    sheet_uint(sheet, lot->recalled);
}

static void write_level(struct export *export, const hf_v1_stock *stock, int64_t on_hand,
                        int64_t total, uint64_t log_index)
{
    const struct stock_export *run = export->user;
    struct sheet *sheet = &export->sheet;
    struct exported_cell exported = exported_level(stock, on_hand, total);
    exported.has_available = true;
    exported.available = stock->available;
    exported.low_stock_threshold = stock->low_stock_threshold;
    exported.safety_stock = stock->safety_stock;
    exported.backorder_limit = stock->backorder_limit;
    exported.damaged = stock->damaged;
    exported.inspection = stock->inspection;
    exported.shortfall = stock->shortfall;
    exported.min_shelf_life = stock->min_shelf_life_ms;
    exported.shipping_window = stock->shipping_window_ms;
    exported.lots_required = stock->lots_required;
    sheet_text(sheet, stock->sku);
    sheet_uint(sheet, stock->warehouse);
    sheet_int(sheet, on_hand);
    sheet_int(sheet, stock->reserved);
    sheet_int(sheet, stock->available);
    sheet_uint(sheet, stock->version);
    sheet_int(sheet, stock->low_stock_threshold);
    sheet_time(sheet, stock->created_at_ms);
    sheet_time(sheet, stock->updated_at_ms);
    sheet_uint(sheet, stock->last_index);
    sheet_uint(sheet, log_index);
    sheet_int(sheet, stock->safety_stock);
    sheet_int(sheet, stock->backorder_limit);
    sheet_int(sheet, stock->backordered);
    sheet_int(sheet, stock->confirmed);
    sheet_int(sheet, stock->damaged);
    sheet_int(sheet, stock->inspection);
    sheet_uint(sheet, stock->retired);
    sheet_int(sheet, stock->shortfall);
    sheet_int(sheet, stock->in_quotas);
    if (run->is_by_lot) {
        write_lot_cells(sheet, &(hf_v1_lot){.lot = "", .expires = ""});
        skip_to(sheet, "min_shelf_life");
        write_period(sheet, stock->min_shelf_life_ms);
        write_period(sheet, stock->shipping_window_ms);
        sheet_uint(sheet, stock->lots_required);
    }
    end_row(export, &exported);
}

/* Records that the lot has a row. Returns true if it had none before. */
static bool remember_lot(struct stock_export *run, const char *sku, const char *lot)
{
    struct buffer key = {0};
    uint32_t previous_count = run->written.count;
    buffer_append(&key, sku, strlen(sku) + 1);
    buffer_append_bytes(&key, bytes_of_string(lot));
    id_table_add(&run->written, buffer_bytes(&key));
    buffer_free(&key);
    return run->written.count > previous_count;
}

static void write_lot(struct export *export, const hf_v1_stock *stock, const hf_v1_lot_stock *lot,
                      int64_t total, uint64_t log_index)
{
    struct exported_cell exported = exported_level(stock, lot->quantity, total);
    exported.lot = bytes_of_string(lot->lot);
    exported.recalled = lot->recalled;
    struct sheet *sheet = &export->sheet;
    remember_lot(export->user, stock->sku, lot->lot);
    sheet_text(sheet, stock->sku);
    sheet_uint(sheet, stock->warehouse);
    sheet_int(sheet, lot->quantity);
    skip_to(sheet, "version");
    sheet_uint(sheet, stock->version);
    skip_to(sheet, "log_index");
    sheet_uint(sheet, log_index);
    skip_to(sheet, "retired");
    sheet_uint(sheet, stock->retired);
    write_lot_cells(sheet, &(hf_v1_lot){.lot = lot->lot,
                                        .expires = lot->expires,
                                        .expires_at_ms = lot->expires_at_ms,
                                        .recalled = lot->recalled});
    sheet_int(sheet, lot->marked);
    end_row(export, &exported);
}

/* Writes the row of a stock level, and the rows of its lots. The lots' quantities and the
 * unassigned units come from a single read, so they add up to on_hand even if the stock is
 * changing. */
static bool write_level_by_lot(struct export *export, const hf_v1_stock *stock, uint64_t log_index)
{
    struct stock_export *run = export->user;
    struct level_lot_rows rows;
    if (!lot_pages_find(&run->lots, stock, log_index, &rows)) {
        return false;
    }
    /* The unassigned units, if any, are the last item, which has an empty lot id. */
    bool has_unassigned = rows.count > 0 && rows.items[rows.count - 1]->lot[0] == '\0';
    size_t lot_count = rows.count - (has_unassigned ? 1 : 0);
    int64_t total = 0;
    for (size_t i = 0; i < rows.count; i++) {
        total += rows.items[i]->quantity;
    }
    write_level(export, stock, has_unassigned ? rows.items[lot_count]->quantity : 0, total,
                log_index);
    for (size_t i = 0; i < lot_count; i++) {
        write_lot(export, stock, rows.items[i], total, rows.log_index);
    }
    return true;
}

/* ---- pages ---- */

static bool write_page(struct export *export, const hf_v1_list_stock_response *page)
{
    struct stock_export *run = export->user;
    bool good = true;
    for (size_t i = 0; good && i < page->count; i++) {
        const hf_v1_stock *stock = page->items[i];
        if (!stock->has_lots || stock->unassigned == stock->on_hand) {
            write_level(export, stock, stock->on_hand, stock->on_hand, page->log_index);
        } else {
            good = run->is_by_lot ? write_level_by_lot(export, stock, page->log_index)
                                  : export_refuse_new_lots(export->cli);
        }
        if (stock->min_shelf_life_ms != 0 || stock->shipping_window_ms != 0 ||
            stock->lots_required) {
            run->omits_policies = !run->is_by_lot;
        }
    }
    return good;
}

static void write_levels(struct export *export)
{
    struct cli *cli = export->cli;
    struct pages pages = pages_of(cli, export->sheet.out);
    hf_v1_list_stock_request list = {.size = sizeof list,
                                     .page_size = LIMIT_PAGE_ROWS,
                                     .sku_prefix = export_filter.sku_prefix,
                                     .warehouse = export_filter.warehouse,
                                     .retired_too = true};
    while (pages_next(&pages)) {
        hf_v1_list_stock_response *page;
        list.page_token = pages.token;
        export_show_progress(export);
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_stock(cli->client, &list, &cli->reading.options, &page));
        if (pages_accept(&pages, verdict, page) && !write_page(export, page)) {
            pages.more = false;
        }
    }
}

/* Writes a row for each lot that has none yet. Even an empty lot needs its expiry date and recall
 * status, because units of it may still be returned or be in transit. */
static void write_lots_without_rows(struct export *export)
{
    struct cli *cli = export->cli;
    struct sheet *sheet = &export->sheet;
    struct pages pages = pages_of(cli, sheet->out);
    hf_v1_list_lots_request list = {
        .size = sizeof list, .page_size = LIMIT_PAGE_ROWS, .sku_prefix = export_filter.sku_prefix};
    while (pages_next(&pages)) {
        hf_v1_list_lots_response *page;
        list.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_lots(cli->client, &list, &cli->reading.options, &page));
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            const hf_v1_lot *lot = page->items[i];
            if (remember_lot(export->user, lot->sku, lot->lot)) {
                sheet_text(sheet, lot->sku);
                skip_to(sheet, "log_index");
                sheet_uint(sheet, page->log_index);
                write_lot_cells(sheet, lot);
                end_row(export, &(struct exported_cell){.sku = bytes_of_string(lot->sku),
                                                        .lot = bytes_of_string(lot->lot),
                                                        .recalled = lot->recalled});
            }
        }
    }
}

static void write_all(struct export *export)
{
    const struct stock_export *run = export->user;
    export->finished = export_warn_about_size;
    write_levels(export);
    if (run->is_by_lot && export->cli->exit_code == EXIT_CODE_DONE) {
        bool has_levels = export->cli->reading.has_rows;
        write_lots_without_rows(export);
        export->cli->reading.has_rows = has_levels; /* --warehouse does not filter the lots */
    }
}

/* The reads fail before ledger version 5, which has neither quotas nor pools. */
static void warn_about_allocation(struct cli *cli)
{
    const hf_v1_list_quotas_request first_quota = {.size = sizeof first_quota, .page_size = 1};
    const hf_v1_list_pools_request first_pool = {.size = sizeof first_pool, .page_size = 1};
    hf_v1_list_quotas_response *quotas;
    hf_v1_list_pools_response *pools;
    bool has_quotas = CLI_CALL(cli, hf_v1_list_quotas(cli->client, &first_quota,
                                                      &cli->reading.options, &quotas)) == HF_OK &&
                      quotas->count != 0;
    bool has_pools = CLI_CALL(cli, hf_v1_list_pools(cli->client, &first_pool, &cli->reading.options,
                                                    &pools)) == HF_OK &&
                     pools->count != 0;
    if (has_quotas || has_pools) {
        cli_note(cli, "warning: quotas and pools are not exported; to see them, run holdfast quota "
                      "list and holdfast pool list");
    }
    hf_free(quotas);
    hf_free(pools);
}

static bool by_lot;

static void run_export(struct cli *cli)
{
    struct stock_export run = {.is_by_lot = by_lot,
                               .lots = {.cli = cli,
                                        .sku_prefix = export_filter.sku_prefix,
                                        .warehouse = export_filter.warehouse}};
    if (by_lot || export_detect_lots(cli, &run.is_by_lot)) {
        export_run_or_workbook(cli, &run, run.is_by_lot ? lot_columns : plain_columns, write_all);
    }
    if (cli->exit_code == EXIT_CODE_DONE) {
        warn_about_allocation(cli);
    }
    if (run.omits_policies) {
        cli_note(cli, "warning: the policies for lots are not exported, because the ledger has no "
                      "lot yet; to include them, use --by-lot");
    }
    lot_pages_free(&run.lots);
    id_table_free(&run.written);
    buffer_free(&run.cell);
}

const struct subcommand export_stock_subcommand = {
    .name = "export stock",
    .title = "Export stock levels",
    .operands = "[FILE]",
    .summary = "Export all stock levels, including retired ones, sorted by SKU and warehouse, to "
               "FILE or standard output.",
    .details = EXPORT_WORKBOOK_HELP
    " Every format can be read by import (see Files in holdfast(1)). "
    "The log_index column is the index at which a row was read; it is the same within each "
    "page of 1,000 rows. The exported column lets import apply only the cells that you edit. "
    "FILE is replaced only when the export is complete.\n\n"
    "If the ledger has lots, each lot has a row of its own, and on_hand in the row of a stock "
    "level is only its unassigned units.",
    .examples = "holdfast export stock stock.csv\n"
                "holdfast export stock stock.xlsx\n",
    .options = OPTIONS(EXPORT_JSON_OPTION, EXPORT_FILTER_OPTIONS,
                       FLAG_OPTION("by-lot", &by_lot,
                                   "Write the columns for lots even if the ledger has no lot yet")),
    .reads = true,
    .run = run_export,
};
