/*
 * import_warehouses.c - imports a list of warehouses.
 *
 * Each warehouse is looked up, and registered if it does not exist. An existing warehouse that
 * differs from the file is reported, and is changed only with --overwrite. An empty cell leaves the
 * current value unchanged.
 *
 * The exit status is 1 if a warehouse differs or is refused. It is 2 if the file is invalid, and 3
 * or 4 if the cluster does not answer.
 */
#include <holdfast/messages.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/id_table.h"
#include "base/limits.h"
#include "cli/ordered_send.h"
#include "cli/pages.h"
#include "commands/import/import.h"
#include "files/cell.h"
#include "output/summary.h"

enum column {
    COLUMN_WAREHOUSE,
    COLUMN_ENABLED,
    COLUMN_NAME, /* the first of the TEXT_COLUMNS text columns */
    COLUMN_ADDRESS,
    COLUMN_CONTACT,
    COLUMN_KIND,
    COLUMN_POSITION,
    COLUMN_SKU
};
enum { TEXT_COLUMNS = COLUMN_SKU - COLUMN_NAME };

static const struct table_column warehouse_list_columns[] = {
    [COLUMN_WAREHOUSE] = {.name = "warehouse"},
    [COLUMN_ENABLED] = {.name = "enabled"},
    [COLUMN_NAME] = {.name = "name", .optional = true},
    [COLUMN_ADDRESS] = {.name = "address", .optional = true},
    [COLUMN_CONTACT] = {.name = "contact", .optional = true},
    [COLUMN_KIND] = {.name = "kind", .optional = true},
    [COLUMN_POSITION] = {.name = "position", .optional = true},
    [COLUMN_SKU] = {.name = "sku", .optional = true}, /* a row with a SKU is refused */
    {.name = NULL},
};

static const struct table_layout warehouse_list = {.name = "a list of warehouses",
                                                   .columns = warehouse_list_columns,
                                                   .kind = FILE_WAREHOUSES,
                                                   .is_fallback = true};
const struct table_layout *const warehouse_layouts[] = {&warehouse_list, NULL};

struct warehouse_row {
    uint64_t line;
    uint32_t warehouse;
    bool enabled;
    bool exists;
    bool is_unchanged;
    /* The name, address, contact, kind and position, in that order. */
    char *texts[TEXT_COLUMNS]; /* NULL if the cell is empty or missing */
};

struct warehouses_import {
    const struct import *import;
    struct id_table numbers; /* the warehouse numbers as strings, in the order of `rows` */
    struct warehouse_row *rows;
    struct buffer puts; /* hf_request */
    uint64_t created;
    uint64_t changed;
    uint64_t unchanged;
    struct line_errors refused;
    struct line_errors changes; /* notes on the changes that a dry run predicts */
};

/* ---- the file ---- */

static bool take_enabled(const struct table_file *file, bool *enabled, struct error *error)
{
    struct bytes cell = table_file_text(file, COLUMN_ENABLED);
    *enabled = cell_is_name(cell, "1") || cell_is_name(cell, "yes") || cell_is_name(cell, "true");
    return *enabled || cell_is_name(cell, "0") || cell_is_name(cell, "no") ||
           cell_is_name(cell, "false") ||
           table_file_refuse(file, COLUMN_ENABLED, error, "must be yes or no");
}

static bool take_text(const struct table_file *file, size_t column, char **text,
                      struct error *error)
{
    struct bytes cell = table_file_free_text(file, column);
    if (cell.len > LIMIT_TEXT_BYTES) {
        return table_file_refuse(file, column, error, "is longer than %d bytes", LIMIT_TEXT_BYTES);
    }
    if (cell.len > 0) {
        *text = memory_zalloc(cell.len + 1);
        memcpy(*text, cell.data, cell.len);
    }
    return true;
}

/*
 * Advances *text past an angle in decimal degrees. Returns false if there is no angle, or if its
 * absolute value exceeds `maximum`.
 */
static bool skip_angle(const char **text, double maximum)
{
    static const char digits[] = "0123456789";
    const char *magnitude = **text == '-' ? *text + 1 : *text;
    const char *end = magnitude + strspn(magnitude, digits);
    if (end == magnitude) {
        return false;
    }
    if (*end == '.') {
        end += 1 + strspn(end + 1, digits);
    }
    *text = end;
    return strtod(magnitude, NULL) <= maximum;
}

/* Returns true for a text of the form "LATITUDE,LONGITUDE". Checking it here rejects a bad file
 * before any row is applied. The ledger's own check would find the error only after the earlier
 * rows had been applied. */
static bool is_position(const char *text)
{
    enum { MAX_LATITUDE = 90, MAX_LONGITUDE = 180 };
    if (!skip_angle(&text, MAX_LATITUDE) || *text != ',') {
        return false;
    }
    text += text[1] == ' ' ? 2 : 1;
    return skip_angle(&text, MAX_LONGITUDE) && *text == '\0';
}

static bool take_row(void *user, const struct table_file *file, struct error *error)
{
    struct warehouses_import *run = user;
    struct warehouse_row row = {.line = table_file_line(file)};
    int64_t number;
    char name[24];
    if (table_file_text(file, COLUMN_SKU).len != 0) {
        return table_file_refuse(
            file, COLUMN_SKU, error,
            "is not allowed in a list of warehouses; a stock list needs an on_hand column");
    }
    if (!table_file_number(file, COLUMN_WAREHOUSE, 1, UINT32_MAX, &number, error) ||
        !take_enabled(file, &row.enabled, error)) {
        return false;
    }
    snprintf(name, sizeof name, "%" PRId64, number);
    uint32_t previous_count = run->numbers.count;
    uint32_t at = id_table_add(&run->numbers, bytes_of_string(name));
    if (at != previous_count) {
        return table_file_refuse(file, COLUMN_WAREHOUSE, error, "is a duplicate of line %" PRIu64,
                                 run->rows[at].line);
    }
    row.warehouse = (uint32_t)number;
    run->rows = memory_realloc(run->rows, (previous_count + 1) * sizeof *run->rows);
    run->rows[previous_count] = row;
    bool good = true;
    for (size_t i = 0; good && i < TEXT_COLUMNS; i++) {
        good = take_text(file, COLUMN_NAME + i, &run->rows[previous_count].texts[i], error);
    }
    const char *position = run->rows[previous_count].texts[COLUMN_POSITION - COLUMN_NAME];
    if (good && position != NULL && !is_position(position)) {
        return table_file_refuse(
            file, COLUMN_POSITION, error,
            "is not a latitude and longitude in degrees, such as 52.52,13.405");
    }
    return good;
}

/* ---- the ledger ---- */

static bool matches_existing(const struct warehouse_row *row, const hf_v1_warehouse *existing)
{
    const char *const texts[TEXT_COLUMNS] = {existing->name, existing->address, existing->contact,
                                             existing->kind, existing->position};
    bool matches = row->enabled == existing->enabled;
    for (size_t i = 0; i < TEXT_COLUMNS; i++) {
        matches = matches && (row->texts[i] == NULL || strcmp(row->texts[i], texts[i]) == 0);
    }
    return matches;
}

/* Returns nullptr if the file does not have the warehouse. */
static struct warehouse_row *find_row(const struct warehouses_import *run, uint32_t warehouse)
{
    char name[sizeof "4294967295"];
    uint32_t at;
    snprintf(name, sizeof name, "%" PRIu32, warehouse);
    return id_table_find(&run->numbers, bytes_of_string(name), &at) ? &run->rows[at] : nullptr;
}

/* Returns false after reporting a failed call. */
static bool compare_with_ledger(const struct warehouses_import *run)
{
    struct cli *cli = run->import->cli;
    hf_v1_list_warehouses_request list = {.size = sizeof list, .page_size = LIMIT_PAGE_ROWS};
    bool is_read = true;
    for (struct pages pages = pages_of(nullptr, nullptr); pages_next(&pages);) {
        hf_v1_list_warehouses_response *page;
        list.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_warehouses(cli->client, &list, nullptr, &page));
        is_read = pages_accept(&pages, verdict, page);
        if (!is_read) {
            cli_fail_call(cli, verdict, page->message, nullptr);
        }
        for (size_t i = 0; is_read && i < page->count; i++) {
            struct warehouse_row *row = find_row(run, page->items[i]->warehouse);
            if (row != nullptr) {
                row->exists = true;
                row->is_unchanged = matches_existing(row, page->items[i]);
            }
        }
    }
    return is_read;
}

static void add_put(struct warehouses_import *run, const struct warehouse_row *row)
{
    hf_request request = HF_REQUEST(HF_PUT_WAREHOUSE);
    request.command.warehouse = row->warehouse;
    request.command.reason = IMPORT_REASON;
    request.has_enabled = true;
    request.enabled = row->enabled;
    request.name = row->texts[0];
    request.address = row->texts[1];
    request.contact = row->texts[2];
    request.warehouse_kind = row->texts[3];
    request.position = row->texts[4];
    buffer_append(&run->puts, &request, sizeof request);
}

static bool handle_result(void *user, size_t item, const hf_result *result)
{
    struct warehouses_import *run = user;
    const hf_request *puts = (const void *)run->puts.data;
    const struct warehouse_row *row = find_row(run, puts[item].command.warehouse);
    if (result->verdict < 0) {
        cli_fail_call(run->import->cli, result->verdict, result->message, result);
    } else if (result->verdict == HF_OK) {
        ++*(row->exists ? &run->changed : &run->created);
    } else {
        import_add_error(run->import, &run->refused, row->line, "was refused: %s: %s",
                         hf_verdict_name(result->verdict), result->message);
    }
    return result->verdict >= 0;
}

static void plan_row(struct warehouses_import *run, const struct warehouse_row *row)
{
    const struct import *import = run->import;
    if (row->is_unchanged) {
        run->unchanged++;
    } else if (row->exists && !import->overwrite) {
        import_add_error(import, &run->refused, row->line,
                         "warehouse %" PRIu32
                         " already exists with different values; to change it, use --overwrite",
                         row->warehouse);
    } else if (!import->dry_run) {
        add_put(run, row);
    } else if (row->exists) {
        import_add_error(import, &run->changes, row->line,
                         "warehouse %" PRIu32 " already exists and would be changed",
                         row->warehouse);
        run->changed++;
    } else {
        run->created++;
    }
}

/* ---- the import ---- */

static void print_summary(const struct warehouses_import *run)
{
    const struct statistic statistics[] = {
        {"lines", (double)run->numbers.count, 0},   {"created", (double)run->created, 0},
        {"changed", (double)run->changed, 0},       {"unchanged", (double)run->unchanged, 0},
        {"refused", (double)run->refused.count, 0},
    };
    summary_print(run->import->cli, statistics, sizeof statistics / sizeof *statistics);
}

static void run_import(struct warehouses_import *run)
{
    bool good = run->numbers.count == 0 || compare_with_ledger(run);
    for (uint32_t i = 0; good && i < run->numbers.count; i++) {
        plan_row(run, &run->rows[i]);
    }
    if (good && send_in_order(run->import->cli, &run->puts, handle_result, run)) {
        print_summary(run);
    }
    line_errors_print(run->import->cli, &run->changes);
    import_report_refused(run->import, &run->refused);
}

void import_warehouses(const struct import *import, struct table_file *file)
{
    struct warehouses_import run = {.import = import};
    struct line_errors bad = {0};
    import_report_columns(import, file, NULL);
    if (import_read_rows(import, file, take_row, &run, &bad)) {
        run_import(&run);
    } else {
        import_refuse_file(import, &bad);
    }
    for (uint32_t i = 0; i < run.numbers.count; i++) {
        for (size_t k = 0; k < TEXT_COLUMNS; k++) {
            free(run.rows[i].texts[k]);
        }
    }
    free(run.rows);
    buffer_free(&run.puts);
    id_table_free(&run.numbers);
    line_errors_free(&bad);
    line_errors_free(&run.changes);
    line_errors_free(&run.refused);
}
