/*
 * export_warehouses.c - `holdfast export warehouses`: writes a row for each registered warehouse.
 *
 * The exit status is 3 if the cluster does not answer.
 */
#include <holdfast/messages.h>

#include "base/limits.h"
#include "cli/subcommand.h"
#include "export.h"

static const char *const columns[] = {"warehouse",  "name",      "address",    "contact",
                                      "kind",       "enabled",   "created_at", "updated_at",
                                      "last_index", "log_index", "position",   NULL};

static void write_page(struct export *export, const hf_v1_list_warehouses_response *page)
{
    struct sheet *sheet = &export->sheet;
    for (size_t i = 0; i < page->count; i++) {
        const hf_v1_warehouse *warehouse = page->items[i];
        sheet_uint(sheet, warehouse->warehouse);
        sheet_text(sheet, warehouse->name);
        sheet_text(sheet, warehouse->address);
        sheet_text(sheet, warehouse->contact);
        sheet_text(sheet, warehouse->kind);
        sheet_uint(sheet, warehouse->enabled);
        sheet_time(sheet, warehouse->created_at_ms);
        sheet_time(sheet, warehouse->updated_at_ms);
        sheet_uint(sheet, warehouse->last_index);
        sheet_uint(sheet, page->log_index);
        sheet_text(sheet, warehouse->position);
        export->rows++;
    }
}

static void write_all(struct export *export)
{
    struct cli *cli = export->cli;
    struct pages pages = pages_of(cli, export->sheet.out);
    hf_v1_list_warehouses_response *page;
    while (pages_next(&pages)) {
        const hf_v1_list_warehouses_request list = {
            .size = sizeof list, .page_size = LIMIT_PAGE_ROWS, .page_token = pages.token};
        hf_verdict verdict = CLI_CALL(
            cli, hf_v1_list_warehouses(cli->client, &list, &export->cli->reading.options, &page));
        if (pages_accept(&pages, verdict, page)) {
            write_page(export, page);
        }
    }
}

static void run_export(struct cli *cli)
{
    export_run(cli, NULL, columns, write_all);
}

const struct subcommand export_warehouses_subcommand = {
    .name = "export warehouses",
    .title = "Export warehouses",
    .operands = "[FILE]",
    .summary = "Export the registered warehouses, sorted by number, to FILE or standard output.",
    .details = "The file can be read by import. FILE is replaced only when the export is complete.",
    .examples = "holdfast export warehouses warehouses.csv\n",
    .options = OPTIONS(EXPORT_JSON_OPTION),
    .reads = true,
    .run = run_export,
};
