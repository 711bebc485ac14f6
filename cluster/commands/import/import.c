/*
 * import.c - `holdfast import`: a stock list, the open holds of another system, or warehouses, from
 * a file.
 *
 * The happy path: the columns tell which of them it is; every row is read and checked; then all
 * of it is sent, in batches.
 * What can fail: the file (exit status 2, with all lines that are wrong, before anything is sent);
 * lines that the ledger refuses (1, named at the end); no answer (3, 4).
 */
#include "import.h"

#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/limits.h"
#include "cli/subcommand.h"
#include "files/cell_time.h"
#include "output/readable.h"

/* ---- rows ---- */

bool import_read_rows(struct table_file *file, row_taker take, void *user,
                      struct complaints *complaints)
{
    struct error error;
    enum table_outcome outcome;
    uint32_t count = 0;
    while ((outcome = table_file_next(file, &error)) != TABLE_FILE_END) {
        bool good = outcome == TABLE_FILE_ROW && take(user, file, &error);
        if (outcome != TABLE_FILE_FAILED && ++count > LIMIT_CSV_ROWS) {
            error_set(&error, "the file has more than %u rows", LIMIT_CSV_ROWS);
            outcome = TABLE_FILE_FAILED;
            good = false;
        }
        if (!good) {
            complaints_add(complaints, table_file_line(file), error.text);
        }
        if (outcome == TABLE_FILE_FAILED) {
            break;
        }
    }
    return complaints->count == 0;
}

void import_complain(const struct import *import, struct complaints *complaints, uint64_t line,
                     const char *format, ...)
{
    struct error text;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text.text, sizeof text.text, format, arguments);
    va_end(arguments);
    error_wrap(&text, "%s: line %" PRIu64, import->name, line);
    complaints_add(complaints, line, text.text);
}

void import_refuse_file(const struct import *import, const struct complaints *complaints)
{
    char count[READABLE_BYTES];
    if (complaints->count == 1) {
        verb_fail(import->verb, EXIT_CODE_USAGE, "%s; nothing was changed",
                  complaints->first[0].text);
        return;
    }
    complaints_print(import->verb, complaints);
    verb_fail(import->verb, EXIT_CODE_USAGE, "%s invalid lines; nothing was changed",
              readable_number((int64_t)complaints->count, count));
}

void import_tell_refused(const struct import *import, const struct complaints *complaints)
{
    struct verb *verb = import->verb;
    enum exit_code before = verb->exit_code;
    char count[READABLE_BYTES];
    if (complaints->count == 0) {
        return;
    }
    stdout_flush();
    complaints_print(verb, complaints);
    verb_fail(verb, before != EXIT_CODE_DONE ? before : EXIT_CODE_REFUSED,
              import->dry_run ? "%s would be refused"
                              : "%s refused; fix the errors and import the same file again "
                                "(imported lines are not applied twice)",
              readable_number((int64_t)complaints->count, count));
}

void import_tell_columns(const struct import *import, const struct table_file *file,
                         const char *what, const char *more)
{
    const struct table_column *columns = table_file_columns(file);
    struct buffer text = {0};
    for (size_t i = 0; columns[i].name != NULL; i++) {
        const char *name = table_file_column_name(file, i);
        if (name != NULL && strcmp(name, columns[i].name) != 0) {
            buffer_printf(&text, "%s%s as %s", text.len > 0 ? ", " : ", with ", name,
                          columns[i].name);
        }
    }
    verb_note(import->verb, "%s is read as %s%.*s%s%s", import->name, what, (int)text.len,
              (const char *)text.data, more != NULL ? "; " : "", more != NULL ? more : "");
    buffer_free(&text);
}

/* ---- the verb ---- */

/* Holds come first: they name a SKU and a quantity, as a stock list may. */
static const struct import_kind {
    const struct table_column *const *tables;
    void (*run)(const struct import *import, struct table_file *file);
    bool takes_held; /* --held is for it */
} kinds[] = {{hold_kinds, import_holds, false},
             {stock_kinds, import_stocks, true},
             {warehouse_kinds, import_warehouses, false}};
enum { KINDS = sizeof kinds / sizeof *kinds };

/* Ours of all kinds, then the next of each: what other systems call their columns takes nothing
 * from a file that has our names. */
static void list_tables(const struct table_column *tables[KINDS * IMPORT_TABLES_MOST + 1])
{
    size_t count = 0;
    for (size_t row = 0; row < IMPORT_TABLES_MOST; row++) {
        for (size_t i = 0; i < KINDS; i++) {
            if (kinds[i].tables[row] != NULL) {
                tables[count++] = kinds[i].tables[row];
            }
        }
    }
    tables[count] = NULL;
}

static const struct import_kind *kind_of(const struct table_column *table)
{
    for (size_t i = 0; i < (size_t)KINDS * IMPORT_TABLES_MOST; i++) {
        if (kinds[i % KINDS].tables[i / KINDS] == table) {
            return &kinds[i % KINDS];
        }
    }
    return NULL; /* never: it is one of them */
}

static void run(struct import *import, const char *path, const struct table_form *form)
{
    const struct table_column *tables[KINDS * IMPORT_TABLES_MOST + 1];
    struct error error;
    list_tables(tables);
    import->name = strcmp(path, "-") == 0 ? "standard input" : path;
    import->now_ms = clock_wall_ms();
    import->form = form;
    struct table_file *file = table_file_open_any(path, tables, form, &error);
    if (file == NULL) {
        verb_fail(import->verb, EXIT_CODE_USAGE, "%s", error.text);
        return;
    }
    const struct import_kind *kind = kind_of(table_file_columns(file));
    if (import->held != NULL && !kind->takes_held) {
        verb_fail(import->verb, EXIT_CODE_USAGE,
                  "--held applies only to a stock list, and %s is not one", import->name);
    } else {
        kind->run(import, file);
    }
    table_file_close(file);
}

static struct import import = {.ttl_ms = DEFAULT_TTL_MINUTES * INT64_C(60000)};
static struct table_form form = {.guarded_ids = true};
static const char *zone;

static void run_import(struct verb *verb)
{
    struct error error;
    import.verb = verb;
    if (zone == NULL || cell_time_set_zone(zone, &error)) {
        run(&import, verb->arguments.operands[0], &form);
    } else {
        verb_fail(verb, EXIT_CODE_USAGE, "--zone: %s", error.text);
    }
}

const struct subcommand import_subcommand = {
    .name = "import",
    .title = "Import stock levels, holds or warehouses",
    .operands = "FILE",
    .summary = "Import stock levels, open holds or warehouses from a file.",
    .details =
        "The file is CSV or JSON lines (see Files in holdfast(1)). Its columns determine what "
        "is imported.\n\n"
        "A file of stock levels needs the columns sku and on_hand. Optional columns are "
        "warehouse, low_stock_threshold, safety_stock and backorder_limit (see stock policy). "
        "Each row creates a stock level. An existing stock level is reported if it differs, "
        "and is changed only with --overwrite. If the file has a version column, as exports "
        "do, --overwrite skips stock levels that have changed since, so no sales are lost.\n\n"
        "A file of open holds needs the columns order, sku and quantity. Optional columns are "
        "warehouse, since (the start time), and either until (the expiry time) or ttl (the "
        "duration). The rows of an order need not be adjacent. If their expiry times differ, "
        "the latest applies. Expired holds are skipped and reported. A hold without an expiry "
        "time or duration lasts for --ttl, from its start time if it has one, otherwise from "
        "now.\n\n"
        "Common column names from shop databases, such as product_id and available_stock, are "
        "recognized, and the mapping is printed first (see docs/guides/migrating.md). If a "
        "stock list has only available quantities, use --held to add the units of open holds. "
        "Confirmed, cancelled and deleted holds are skipped.\n\n"
        "A file of warehouses needs the columns warehouse (a number) and enabled. Optional "
        "columns are name, address, contact and kind. An existing warehouse is reported if it "
        "differs, and is changed only with --overwrite.\n\n"
        "The whole file is validated before anything changes. To resume an interrupted import, "
        "run it again. Repeating a completed import changes nothing, even if orders have "
        "changed the stock since. With --overwrite, the same file is applied again after 24 "
        "hours, or if you give a different --request-id.\n\n"
        "Refused rows are listed at the end and the exit status is 1. Fix them and import the "
        "same file again.",
    .examples = "holdfast import stock.csv --dry-run\n"
                "holdfast import holds.csv --ttl 30m\n",
    .options = OPTIONS(
        FLAG_OPTION("dry-run", &import.dry_run,
                    "Show what would be done without changing anything"),
        FLAG_OPTION("overwrite", &import.overwrite,
                    "Overwrite existing stock levels or warehouses"),
        DURATION_OPTION("ttl", &import.ttl_ms, 1, LIMIT_TTL_DAYS *INT64_C(86400000),
                        "Duration of holds that have no expiry in the file"),
        TEXT_OPTION(
            "held", &import.held, "FILE", PATH_MAX,
            "File of open holds whose units are added, if the stock list has only available "
            "quantities"),
        TEXT_OPTION("columns", &form.columns, "NAME,...", 4096,
                    "Column names for a file without a header"),
        TEXT_OPTION(
            "zone", &zone, "ZONE", 64,
            "Time zone for times without one, such as UTC, +08:00 or Asia/Shanghai (default: "
            "local)"),
        FORM_OPTION_TABLE(form)),
    .timeout_ms = 30000, /* Long enough for a cluster to lose its leader and find another. */
    .run = run_import,
};
