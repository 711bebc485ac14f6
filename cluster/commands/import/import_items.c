/*
 * import_items.c - the import of items. An item that exists with another name or barcode is
 * reported, and changed only with --overwrite.
 */
#include <holdfast/messages.h>
#include <inttypes.h>
#include <stdlib.h>

#include "cli/pages.h"
#include "import.h"
#include "import_send.h"
#include "output/summary.h"

enum column { COLUMN_SKU, COLUMN_NAME, COLUMN_BARCODE };

static const struct table_column columns[] = {{.name = "sku"},
                                              {.name = "item_name"},
                                              {.name = "barcode"},
                                              {.name = "log_index"},
                                              {.name = NULL}};
static const struct table_layout layout = {.name = "a list of items",
                                           .columns = columns,
                                           .kind = FILE_ITEMS,
                                           .is_own = true,
                                           .marks = COLUMN_NAMES("item_name", "log_index")};
const struct table_layout *const item_layouts[] = {&layout, NULL};

struct item_row {
    uint64_t line;
    char *name;
    char *barcode;
    enum { ITEM_NEW, ITEM_SAME, ITEM_DIFFERENT } found;
};

struct items_import {
    const struct import *import;
    struct id_table skus;  /* in the order of `rows` */
    struct buffer rows;    /* struct item_row */
    struct buffer to_send; /* the uint32_t indexes of the rows to send */
    uint64_t counts[3];    /* the number of rows that were not refused, indexed by `found` */
    struct line_errors refused;
};

static struct item_row *row_at(const struct items_import *run, uint32_t number)
{
    return (struct item_row *)(void *)run->rows.data + number;
}

static bool take_text(const struct table_file *file, size_t column, char **text,
                      struct error *error)
{
    struct bytes cell = table_file_free_text(file, column);
    *text = memory_zalloc(cell.len + 1);
    if (cell.len > 0) {
        memcpy(*text, cell.data, cell.len);
    }
    return cell.len <= LIMIT_TEXT_BYTES ||
           table_file_refuse(file, column, error, "is longer than %d bytes", LIMIT_TEXT_BYTES);
}

static bool take_row(void *user, const struct table_file *file, struct error *error)
{
    struct items_import *run = user;
    struct bytes sku;
    uint32_t previous_count = run->skus.count;
    if (!table_file_id(file, COLUMN_SKU, &sku, error)) {
        return false;
    }
    uint32_t number = id_table_add(&run->skus, sku);
    if (number < previous_count) {
        return table_file_refuse(file, COLUMN_SKU, error, "is a duplicate of line %" PRIu64,
                                 row_at(run, number)->line);
    }
    buffer_append(&run->rows, &(struct item_row){.line = table_file_line(file)},
                  sizeof(struct item_row));
    return take_text(file, COLUMN_NAME, &row_at(run, number)->name, error) &&
           take_text(file, COLUMN_BARCODE, &row_at(run, number)->barcode, error);
}

static bool find_existing(struct items_import *run)
{
    struct cli *cli = run->import->cli;
    struct pages pages = pages_of(cli, NULL);
    bool is_read = true;
    while (pages_next(&pages)) {
        const hf_v1_search_items_request all = {
            .size = sizeof all, .page_size = LIMIT_PAGE_ROWS, .page_token = pages.token};
        hf_v1_search_items_response *page;
        hf_verdict verdict = CLI_CALL(cli, hf_v1_search_items(cli->client, &all, NULL, &page));
        is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            const hf_v1_item *item = page->items[i];
            uint32_t number;
            if (id_table_find(&run->skus, bytes_of_string(item->sku), &number)) {
                struct item_row *row = row_at(run, number);
                row->found =
                    strcmp(row->name, item->name) == 0 && strcmp(row->barcode, item->barcode) == 0
                        ? ITEM_SAME
                        : ITEM_DIFFERENT;
            }
        }
    }
    return is_read;
}

static uint32_t number_of(const struct items_import *run, struct attempt attempt)
{
    return ((const uint32_t *)(const void *)run->to_send.data)[attempt.item];
}

/* Builds a PutItem. The request id includes the import's start time, so it is new in each run.
 * Repeating an import is still safe, because only items that differ are sent. */
static struct hash128 make(void *user, struct attempt attempt, hf_request *request)
{
    const struct items_import *run = user;
    uint32_t number = number_of(run, attempt);
    request->command = (hf_command){
        .kind = HF_PUT_ITEM, .sku = id_table_text(&run->skus, number), .reason = IMPORT_REASON};
    request->name = row_at(run, number)->name;
    request->barcode = row_at(run, number)->barcode;
    return hash128_of_pair(bytes_of(&run->import->now_ms, sizeof run->import->now_ms),
                           bytes_of_string(request->command.sku));
}

static bool handle_result(void *user, struct attempt attempt, const hf_result *result)
{
    struct items_import *run = user;
    const struct item_row *row = row_at(run, number_of(run, attempt));
    if (result->verdict == HF_OK) {
        run->counts[row->found]++;
    } else {
        import_add_error(run->import, &run->refused, row->line, "was refused: %s: %s",
                         hf_verdict_name(result->verdict), result->message);
    }
    return true;
}

static void run_import(struct items_import *run)
{
    const struct import *import = run->import;
    for (uint32_t i = 0; i < run->skus.count; i++) {
        const struct item_row *row = row_at(run, i);
        if (row->found == ITEM_DIFFERENT && !import->overwrite) {
            import_add_error(import, &run->refused, row->line,
                             "the item already exists with another name or barcode; to change it, "
                             "use --overwrite");
        } else if (row->found == ITEM_SAME || import->dry_run) {
            run->counts[row->found]++;
        } else {
            buffer_append(&run->to_send, &i, sizeof i);
        }
    }
    const struct sending sending = {.cli = import->cli,
                                    .count = run->to_send.len / sizeof(uint32_t),
                                    .what = "items",
                                    .user = run,
                                    .make = make,
                                    .handle_result = handle_result};
    if (sending.count == 0 || sending_run(&sending)) {
        const struct statistic statistics[] = {
            {"lines", (double)run->skus.count, 0},
            {"created", (double)run->counts[ITEM_NEW], 0},
            {"changed", (double)run->counts[ITEM_DIFFERENT], 0},
            {"unchanged", (double)run->counts[ITEM_SAME], 0},
            {"refused", (double)run->refused.count, 0},
        };
        summary_print(import->cli, statistics, sizeof statistics / sizeof *statistics);
    }
    import_report_refused(import, &run->refused);
}

void import_items(const struct import *import, struct table_file *file)
{
    struct items_import run = {.import = import};
    struct line_errors bad = {0};
    import_report_columns(import, file, NULL);
    if (!import_read_rows(import, file, take_row, &run, &bad)) {
        import_refuse_file(import, &bad);
    } else if (cli_connect(import->cli) && (run.skus.count == 0 || find_existing(&run))) {
        run_import(&run);
    }
    for (uint32_t i = 0; i < run.skus.count; i++) {
        free(row_at(&run, i)->name);
        free(row_at(&run, i)->barcode);
    }
    id_table_free(&run.skus);
    buffer_free(&run.rows);
    buffer_free(&run.to_send);
    line_errors_free(&bad);
    line_errors_free(&run.refused);
}
