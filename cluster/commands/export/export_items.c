/*
 * export_items.c - `holdfast export items`: a row for each SKU that has a name or a barcode.
 */
#include "cli/subcommand.h"
#include "export.h"

static const char *const columns[] = {"sku",        "item_name", "barcode",
                                      "updated_at", "log_index", NULL};

static void write_all(struct export *export)
{
    struct cli *cli = export->cli;
    struct pages pages = pages_of(cli, export->sheet.out);
    export->finished = export_warn_about_size;
    while (pages_next(&pages)) {
        const hf_v1_search_items_request all = {
            .size = sizeof all, .page_size = LIMIT_PAGE_ROWS, .page_token = pages.token};
        hf_v1_search_items_response *page;
        export_show_progress(export);
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_search_items(cli->client, &all, &cli->reading.options, &page));
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            sheet_text(&export->sheet, page->items[i]->sku);
            sheet_text(&export->sheet, page->items[i]->name);
            sheet_text(&export->sheet, page->items[i]->barcode);
            sheet_time(&export->sheet, page->items[i]->updated_at_ms);
            sheet_uint(&export->sheet, page->log_index);
            export->rows++;
        }
    }
}

static void run_export(struct cli *cli)
{
    export_run_or_workbook(cli, NULL, columns, write_all);
}

const struct subcommand export_items_subcommand = {
    .name = "export items",
    .title = "Export the names and barcodes of SKUs",
    .operands = "[FILE]",
    .summary = "Export the items, sorted by SKU, to FILE or standard output.",
    .details = "The file can be read by import. FILE is replaced only when the export is "
               "complete. " EXPORT_WORKBOOK_HELP,
    .examples = "holdfast export items items.csv\n",
    .options = OPTIONS(EXPORT_JSON_OPTION),
    .reads = true,
    .run = run_export,
};
