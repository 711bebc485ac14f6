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
            error_set(&error, "more than %u rows", LIMIT_CSV_ROWS);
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
    verb_fail(import->verb, EXIT_CODE_USAGE, "%s lines can't be taken; nothing was changed",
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
                              : "%s refused; when that is mended, import the same file again: what "
                                "is done stays as it is",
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
        verb_fail(import->verb, EXIT_CODE_USAGE, "--held: %s is no stock list", import->name);
    } else {
        kind->run(import, file);
    }
    table_file_close(file);
}

int verb_import(int argc, char **argv)
{
    /* Long enough for a cluster to lose its leader and find another. */
    struct verb verb = {.timeout_ms = 30000};
    struct import import = {.verb = &verb, .ttl_ms = DEFAULT_TTL_MINUTES * INT64_C(60000)};
    struct table_form form = {.guarded_ids = true};
    const char *zone = NULL;
    struct error error;
    const struct command_option options[] = {
        {.kind = OPTION_FLAG,
         .name = "dry-run",
         .target = &import.dry_run,
         .help = "tell what would be done, and change nothing"},
        {.kind = OPTION_FLAG,
         .name = "overwrite",
         .target = &import.overwrite,
         .help = "change stocks, or warehouses, that are there already, too"},
        {.kind = OPTION_TIME,
         .name = "ttl",
         .target = &import.ttl_ms,
         .value_name = "TIME",
         .min = 1,
         .max = LIMIT_TTL_DAYS * INT64_C(86400000),
         .help = "how long holds last whose end the file does not tell"},
        {.kind = OPTION_TEXT,
         .name = "held",
         .target = &import.held,
         .value_name = "FILE",
         .max = PATH_MAX,
         .help = "add what open holds have, where a stock list tells only what is left"},
        {.kind = OPTION_TEXT,
         .name = "columns",
         .target = &form.columns,
         .value_name = "NAME,...",
         .max = 4096,
         .help = "the names of the columns, of a file that begins with its first row"},
        {.kind = OPTION_TEXT,
         .name = "zone",
         .target = &zone,
         .value_name = "ZONE",
         .max = 64,
         .help = "of times that name none: UTC, +08:00, Asia/Shanghai; else this machine's"},
        FORM_OPTION_TABLE(form),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "import",
        .operands = "FILE",
        .summary = "Takes over a stock list, the open holds of another system, or warehouses, from "
                   "a file.",
        .details =
            "The file is a table or JSON lines (Files, in holdfast(1)). Its columns tell what it "
            "is.\n\n"
            "A stock list has sku and on_hand, and may have warehouse, low_stock_threshold, "
            "safety_stock and backorder_limit (stock policy explains these three). Each line makes "
            "a stock. "
            "One that is there already stays as it is, and is named if it has other numbers; "
            "with --overwrite it is set. Where the file has a column version, as exports do, "
            "--overwrite leaves a stock that has changed since, so that nothing is lost that was "
            "sold meanwhile.\n\n"
            "Open holds have order, sku and quantity, and may have warehouse, since, and until or "
            "ttl. Lines of one order may stand apart; it ends when the last of them does. Holds "
            "that have ended are left out, and named. Without until and ttl, --ttl counts from "
            "since, or from now.\n\n"
            "Tables of a shop's database are known by their usual names, as product_id and "
            "available_stock; how they are read is told first (docs/guides/migrating.md). Where a "
            "stock "
            "list tells only what is left for sale, --held names the list of open holds, whose "
            "units are added. Holds that are confirmed, cancelled or deleted there are left "
            "out.\n\n"
            "Warehouses have warehouse, a number, and enabled, and may have name, address, contact "
            "and kind. One that is there already and otherwise stays as it is, and is named.\n\n"
            "The whole file is checked before anything is changed. An import that was broken off "
            "goes on when it is given again, and one that is given again when it was done changes "
            "nothing, also if orders have changed the stocks since. With --overwrite that holds "
            "for a day, after which the file is a new list; another --request-id makes it one at "
            "once.\n\n"
            "What the ledger refuses is named at the end, with what to do, and the exit status is "
            "1. Then mend it, and import the same file again.",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (zone == NULL || cell_time_set_zone(zone, &error)) {
        run(&import, verb.arguments.operands[0], &form);
    } else {
        verb_fail(&verb, EXIT_CODE_USAGE, "--zone: %s", error.text);
    }
    return verb_end(&verb);
}
