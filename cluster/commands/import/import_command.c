/*
 * import_command.c - `holdfast import`: loads stock levels, open holds, warehouses, transfers or
 * items from a file.
 *
 * The header determines the kind of file. All rows are validated before any are sent.
 *
 * If the file is invalid, nothing is sent and the exit status is 2. The status is 1 if the ledger
 * version is too old, or if the ledger refuses some rows, which are listed at the end. It is 3 or 4
 * if the cluster does not answer.
 */
#include "import.h"

#include <assert.h>
#include <limits.h>

#include "base/limits.h"
#include "cli/previous_release.h"
#include "cli/required_version.h"
#include "cli/subcommand.h"
#include "table_input.h"

/* The importer for each kind of file, and the column layouts that it accepts. A header that matches
 * no layout is reported as an error in the first kind, so stock lists come first. */
static const struct import_kind {
    const struct table_layout *const *layouts;
    void (*run)(const struct import *import, struct table_file *file);
} kinds[] = {
    [FILE_STOCK] = {stock_layouts, import_stocks},
    [FILE_HOLDS] = {hold_layouts, import_holds},
    [FILE_WAREHOUSES] = {warehouse_layouts, import_warehouses},
    [FILE_TRANSFERS] = {transfer_layouts, import_transfers},
    [FILE_ITEMS] = {item_layouts, import_items},
};

#define LAYOUTS_MAX 48

static const struct table_layout *const *collect_layouts(bool confirm)
{
    static const struct table_layout *layouts[LAYOUTS_MAX + 1];
    size_t count = 0;
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        const struct table_layout *const *each =
            confirm && i == FILE_HOLDS ? paid_order_layouts : kinds[i].layouts;
        for (; *each != NULL; each++) {
            assert(count < LAYOUTS_MAX);
            layouts[count++] = *each;
        }
    }
    layouts[count] = NULL;
    return layouts;
}

const struct table_layout *const *import_layouts(void)
{
    return collect_layouts(false);
}

/* If the user passed an option that applies only to stock lists, returns its name. Otherwise
 * returns NULL. */
static const char *stock_option(const struct import *import)
{
    const struct {
        bool is_given;
        const char *name;
    } options[] = {
        {import->held != NULL, "--held"},
        {import->negative_as_zero, "--negative-as-zero"},
        {import->round_down, "--round-down"},
        {import->date_as_lot, "--date-as-lot"},
        {import->as_of_ms != 0, "--as-of"},
        {import->net.confirmed || import->net.unsellable, "--net-of"},
        {import->marks, "--marks"},
        {import->zero_unsellable, "--zero-unsellable"},
        {import->restore_skus, "--restore-skus"},
        {import->by_lot, "--by-lot"},
        {import->locations->created.is_allowed, "--create-warehouses"},
    };
    for (size_t i = 0; i < sizeof options / sizeof *options; i++) {
        if (options[i].is_given) {
            return options[i].name;
        }
    }
    return NULL;
}

static void import_file(const struct import *import, struct table_file *file)
{
    const struct table_layout *layout = table_file_layout(file);
    if (layout->kind != FILE_STOCK && stock_option(import) != NULL) {
        cli_fail(import->cli, EXIT_CODE_USAGE,
                 "%s applies only to a stock list, but %s is read as %s", stock_option(import),
                 import->name, layout->name);
    } else if (import->locations->only != 0 && layout->kind != FILE_STOCK &&
               layout->kind != FILE_HOLDS) {
        cli_fail(import->cli, EXIT_CODE_USAGE,
                 "--warehouse applies only to stock levels and holds, but %s is read as %s",
                 import->name, layout->name);
    } else if (import->confirm && layout->kind != FILE_HOLDS && import->held == NULL) {
        cli_fail(import->cli, EXIT_CODE_USAGE,
                 "--confirm applies only to a file of orders, or together with --held, but %s is "
                 "read as %s; if it has orders, name their columns with --map "
                 "order=COLUMN,sku=COLUMN,quantity=COLUMN",
                 import->name, layout->name);
    } else {
        kinds[layout->kind].run(import, file);
    }
}

static struct table_input input = TABLE_INPUT_DEFAULTS;

static bool check_zeroing_options(struct cli *cli)
{
    return import_zeroing_option(&input.import) != NULL || input.import.sku_prefix == NULL ||
           cli_usage_error(cli, "--sku-prefix requires --zero-missing or --complete");
}

static void run_import(struct cli *cli)
{
    input.import.run_bytes = IMPORT_RUN_BYTES;
    input.locations.created.is_offered = true;
    if (check_zeroing_options(cli) && table_input_begin(&input, cli, cli->arguments.operands[0])) {
        struct table_file *file =
            table_input_open_or_fail(&input, collect_layouts(input.import.confirm));
        if (file != NULL && cli_require_ledger_version(cli)) {
            input.import.has_previous_rules = ledger_has_previous_rules(cli);
            import_file(&input.import, file);
        }
        table_file_close(file);
    }
    table_input_end(&input);
}

const struct subcommand import_subcommand = {
    .name = "import",
    .title = "Import stock levels, holds and other data",
    .operands = "FILE",
    .summary = "Import stock levels, open holds, warehouses, items or transfers from a file, or "
               "load an export.",
    .details =
        "The file is CSV, JSON lines or .xlsx (see Files in holdfast(1)). Its columns determine "
        "what is imported. The command first prints how it reads the file. It stops if the header "
        "is ambiguous, if a column that it does not read would change the result, or if a row "
        "looks like a total. It also stops if units that the file shows as damaged, expired or "
        "blocked would go on sale; a feed reports such a row, and refuses it only if it would "
        "raise the stock on sale. Each message names the option that lets the import continue.\n\n"
        "A file of stock levels needs the columns sku and on_hand. Optional columns are "
        "warehouse, low_stock_threshold, safety_stock and backorder_limit (see stock policy). "
        "Names and barcodes in the columns name and barcode are imported too. "
        "Each row creates a stock level. An existing stock level is reported if it differs, "
        "and is changed only with --overwrite. If the file is an export, only its edited cells are "
        "applied. An edit is skipped and reported if that value has changed since the export, so "
        "no sales are lost. A retired stock level stays retired, unless you change its cell "
        "retired "
        "to 0 in an export.\n\n"
        "With --as-of or an as_of column, the file is a feed from another system. Each stock level "
        "becomes the file's quantity plus the movements since that time, and --overwrite is not "
        "needed. Rows are skipped if the level has a newer observation. A feed applies the columns "
        "damaged and inspection only with --marks. If it lists every stock level of its "
        "warehouses, use --complete to set the others to 0. An import of stock levels "
        "ends with its id, which holdfast undo takes.\n\n"
        "With the columns lot and expires, or with --by-lot, the rows of a stock level state all "
        "its lots. A row without a lot has its unassigned units. An omitted lot becomes 0, unless "
        "it is blocked. Without --by-lot, --sum-duplicates imports only the totals.\n\n"
        "A file of open holds needs the columns order, sku and quantity. Optional columns are "
        "warehouse, since (the start time), and either until (the expiry time) or ttl (the "
        "duration). The rows of an order need not be adjacent. If their expiry times differ, "
        "the latest applies. Expired holds are skipped and reported. A hold without an expiry "
        "time or duration lasts for --ttl, from its start time if it has one, otherwise from "
        "now.\n\n"
        "With --confirm, paid orders are imported as confirmed orders, which never expire. Without "
        "a status column, every order counts as paid. With one, open orders become holds and "
        "closed ones are skipped. Do not reuse an old file: a closed order is purged after "
        "order_retention, and would be confirmed again. Shopify's order export is read as it is; "
        "do not filter it "
        "(see " PAID_ORDERS_GUIDE ").\n\n"
        "Exports of Shopify, Magento, WooCommerce, Square, Amazon and eBay are recognized, as are "
        "common "
        "column names of shop databases, and Chinese ones. Locations are matched to warehouses by "
        "name. If a "
        "stock list has only available quantities, use --held to add the units of open holds. "
        "Holds that another system marks as cancelled or deleted are skipped. Paid ones need "
        "--confirm or --skip-paid. "
        "Confirmed orders in a Holdfast export are imported, and stay confirmed.\n\n"
        "A file of warehouses needs the columns warehouse (a number) and enabled. Optional "
        "columns are name, address, contact and kind. An existing warehouse is reported if it "
        "differs, and is changed only with --overwrite.\n\n"
        "A file of items needs the column sku, and name or barcode. An empty cell keeps the "
        "current "
        "value. Open transfers are read in the form that export transfers writes.\n\n"
        "The whole file is validated before anything changes. To resume an interrupted import, "
        "run it again. Repeating a completed import changes nothing, even if orders have "
        "changed the stock since. With --overwrite, the same file is applied again after 24 "
        "hours, or if you give a different --request-id.\n\n"
        "Refused rows are listed at the end and the exit status is 1. Fix them and import the "
        "same file again.",
    .examples = "holdfast import stock.csv --dry-run\n"
                "holdfast import store.csv --warehouse 2\n"
                "holdfast import products.xlsx --map sku=Reference,on_hand=Qty\n"
                "holdfast import erp.csv --as-of \"2026-11-20 11:00\" --complete\n"
                "holdfast import holds.csv --ttl 30m\n"
                "holdfast import orders_export.csv --confirm\n",
    .options = OPTIONS(
        FLAG_OPTION("dry-run", &input.import.dry_run,
                    "Show what would be done without changing anything"),
        FLAG_OPTION("overwrite", &input.import.overwrite,
                    "Overwrite existing stock levels, warehouses or items"),
        FLAG_OPTION(
            "confirm", &input.import.confirm,
            "Import paid, unshipped orders as confirmed orders; with --held, add their units"),
        FLAG_OPTION("skip-paid", &input.import.skip_paid,
                    "Skip the paid orders in a file of holds, because on_hand excludes their units",
                    .excludes = "confirm"),
        WAREHOUSE_OPTION("warehouse", &input.locations.only,
                         "Warehouse of all stock levels or holds in the file; a row that names "
                         "another is refused",
                         .min = 1, .excludes = "empty-warehouse"),
        FLAG_OPTION("create-warehouses", &input.locations.created.is_allowed,
                    "Create a warehouse for each unknown location of a stock list",
                    .excludes = "location"),
        IMPORT_ROW_OPTIONS(input),
        FLAG_OPTION("complete", &input.import.complete,
                    "Set stock levels that are not in the feed to 0, in the feed's warehouses, and "
                    "keep older feeds from creating them",
                    .requires = "as-of"),
        FLAG_OPTION("zero-missing", &input.import.zero_missing,
                    "Set SKUs that are in no row of the feed to 0, in the feed's warehouses",
                    .requires = "as-of"),
        ID_OPTION("sku-prefix", &input.import.sku_prefix, "TEXT",
                  "Limit --complete and --zero-missing to SKUs with this prefix"),
        FLAG_OPTION("force", &input.import.force,
                    "Allow --complete and --zero-missing to empty a large share of the stock"),
        TEXT_OPTION(
            "held", &input.import.held, "FILE", PATH_MAX,
            "File of open holds whose units are added, if the stock list has only available "
            "quantities"),
        TABLE_INPUT_OPTIONS(input)),
    .timeout_ms = 30000, /* long enough for the cluster to elect a new leader */
    .run = run_import,
};
