/*
 * import_items.c - imports items. An item is the name and barcode of a SKU. An item that exists
 * with another name or barcode is reported, and changed only with --overwrite. A name or barcode
 * that the ledger lacks is always filled in.
 */
#include <holdfast/messages.h>
#include <inttypes.h>
#include <stdlib.h>

#include "cli/pages.h"
#include "commands/import/import_send.h"
#include "commands/import/item_list.h"
#include "output/readable.h"
#include "output/summary.h"

/* How a row compares with the ledger, from the smallest difference to the largest.
 * ITEM_INCOMPLETE means that the item exists, but lacks a name or barcode that the row has.
 * ITEM_OUTDATED means that an export's name was edited, but has also changed in the ledger. */
enum comparison {
    ITEM_SAME,
    ITEM_NEW,
    ITEM_INCOMPLETE,
    ITEM_DIFFERENT,
    ITEM_OUTDATED,
    ITEM_COMPARISONS
};

struct items_import {
    const struct import *import;
    const struct item_list *list;
    enum comparison *found; /* one for each row */
    struct buffer to_send;  /* the uint32_t indexes of the rows to send */
    /* The number of rows with each comparison result, excluding refused rows. */
    uint64_t counts[ITEM_COMPARISONS];
    struct line_errors refused;
    bool is_optional; /* true if a lack of permission is not an error */
};

/* ---- comparing ---- */

static enum comparison compare_text(const char *wanted, const char *present)
{
    if (wanted == NULL || strcmp(wanted, present) == 0) {
        return ITEM_SAME;
    }
    return *present == '\0' ? ITEM_INCOMPLETE : ITEM_DIFFERENT;
}

static void compare_item(struct items_import *run, const hf_v1_item *item)
{
    uint32_t number;
    if (id_table_find(&run->list->skus, bytes_of_string(item->sku), &number)) {
        struct item_row *row = item_list_row(run->list, number);
        enum comparison name = compare_text(row->name, item->name);
        if (name == ITEM_DIFFERENT && row->exported_name != NULL) {
            if (strcmp(row->name, row->exported_name) == 0) {
                free(row->name);
                row->name = NULL;
                name = ITEM_SAME;
            } else if (strcmp(item->name, row->exported_name) != 0) {
                name = ITEM_OUTDATED;
            }
        }
        enum comparison barcode = compare_text(row->barcode, item->barcode);
        /* The larger of the two differences applies to the row. */
        run->found[number] = name > barcode ? name : barcode;
    }
}

/* Compares each row with the ledger's item, and stores the results in run->found. Returns false
 * after reporting a failed call. */
static bool compare_all(struct items_import *run)
{
    struct cli *cli = run->import->cli;
    struct pages pages = pages_of(cli, NULL);
    bool is_read = true;
    run->found = memory_alloc((run->list->skus.count + 1) * sizeof *run->found);
    for (uint32_t i = 0; i < run->list->skus.count; i++) {
        const struct item_row *row = item_list_row(run->list, i);
        run->found[i] = row->name != NULL || row->barcode != NULL ? ITEM_NEW : ITEM_SAME;
    }
    while (run->list->skus.count > 0 && pages_next(&pages)) {
        const hf_v1_search_items_request all = {
            .size = sizeof all, .page_size = LIMIT_PAGE_ROWS, .page_token = pages.token};
        hf_v1_search_items_response *page;
        hf_verdict verdict = CLI_CALL(cli, hf_v1_search_items(cli->client, &all, NULL, &page));
        if (verdict == HF_DENIED && run->is_optional) {
            pages.cli = NULL; /* keeps pages_accept from reporting the denial */
        }
        is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            compare_item(run, page->items[i]);
        }
    }
    return is_read;
}

/* ---- sending ---- */

static uint32_t row_index_of(const struct items_import *run, struct attempt attempt)
{
    return ((const uint32_t *)(const void *)run->to_send.data)[attempt.item];
}

/* Builds a PutItem. The request id includes the import's start time, so it is new in each run.
 * Repeating an import is still safe, because only items that differ are sent. */
static struct hash128 make(void *user, struct attempt attempt, hf_request *request)
{
    const struct items_import *run = user;
    uint32_t number = row_index_of(run, attempt);
    request->command = (hf_command){.kind = HF_PUT_ITEM,
                                    .sku = id_table_text(&run->list->skus, number),
                                    .reason = IMPORT_REASON};
    request->name = item_list_row(run->list, number)->name;
    request->barcode = item_list_row(run->list, number)->barcode;
    return hash128_of_pair(bytes_of(&run->import->now_ms, sizeof run->import->now_ms),
                           bytes_of_string(request->command.sku));
}

static bool handle_result(void *user, struct attempt attempt, const hf_result *result)
{
    struct items_import *run = user;
    uint32_t number = row_index_of(run, attempt);
    if (result->verdict == HF_OK) {
        run->counts[run->found[number]]++;
    } else {
        import_add_error(run->import, &run->refused, item_list_row(run->list, number)->line,
                         "the item was refused: %s: %s", hf_verdict_name(result->verdict),
                         result->message);
    }
    return true;
}

/* Returns false after reporting a failed call. */
static bool send_differences(struct items_import *run)
{
    const struct import *import = run->import;
    for (uint32_t i = 0; i < run->list->skus.count; i++) {
        if (run->found[i] == ITEM_OUTDATED) {
            import_add_error(import, &run->refused, item_list_row(run->list, i)->line,
                             "the item's name has changed since the export; export it again, and "
                             "repeat the edit");
        } else if (run->found[i] == ITEM_DIFFERENT && !import->overwrite) {
            import_add_error(import, &run->refused, item_list_row(run->list, i)->line,
                             "the item already exists with another name or barcode; to change it, "
                             "use --overwrite");
        } else if (run->found[i] == ITEM_SAME || import->dry_run) {
            run->counts[run->found[i]]++;
        } else {
            buffer_append(&run->to_send, &i, sizeof i);
        }
    }
    const struct sending sending = {.cli = import->cli,
                                    .count = run->to_send.len / sizeof(uint32_t),
                                    .what = "items",
                                    .is_optional = run->is_optional,
                                    .user = run,
                                    .make = make,
                                    .handle_result = handle_result};
    return sending.count == 0 || sending_run(&sending);
}

static uint64_t changed_items(const struct items_import *run)
{
    return run->counts[ITEM_INCOMPLETE] + run->counts[ITEM_DIFFERENT];
}

static void free_run(struct items_import *run)
{
    free(run->found);
    buffer_free(&run->to_send);
    line_errors_free(&run->refused);
}

/* ---- a list of items ---- */

static void print_summary(const struct items_import *run)
{
    const struct statistic statistics[] = {
        {"lines", (double)run->list->skus.count, 0},
        {"created", (double)run->counts[ITEM_NEW], 0},
        {"changed", (double)changed_items(run), 0},
        {"unchanged", (double)run->counts[ITEM_SAME], 0},
        {"refused", (double)run->refused.count, 0},
    };
    summary_print(run->import->cli, statistics, sizeof statistics / sizeof *statistics);
}

void import_items(const struct import *import, struct table_file *file)
{
    struct item_list list;
    struct items_import run = {.import = import, .list = &list};
    struct line_errors bad = {0};
    if (!item_list_read(&list, import, file, &bad)) {
        import_refuse_file(import, &bad);
    } else if (compare_all(&run)) {
        if (send_differences(&run)) {
            print_summary(&run);
        }
        import_report_refused(import, &run.refused);
    }
    item_list_free(&list);
    line_errors_free(&bad);
    free_run(&run);
}

/* ---- the items of a stock list ---- */

static void report_stock_items(const struct items_import *run)
{
    const struct import *import = run->import;
    char count[READABLE_BYTES];
    uint64_t set = run->counts[ITEM_NEW] + changed_items(run);
    uint64_t left = run->list->skus.count - set - run->counts[ITEM_SAME];
    line_errors_print(import->cli, &run->refused);
    if (left > 0) {
        cli_note(import->cli, "warning: the name or barcode of %s %s is not imported%s",
                 readable_number((int64_t)left, count), readable_plural(left, "SKU", "SKUs"),
                 left > run->refused.count ? ", because this user lacks the permission" : "");
    }
    if (set > 0) {
        cli_note(import->cli, "the name or barcode of %s %s %s set",
                 readable_number((int64_t)set, count), readable_plural(set, "SKU", "SKUs"),
                 import->dry_run ? "would be" : "was");
    }
}

void import_stock_items(const struct import *import, const struct item_list *list)
{
    struct cli *cli = import->cli;
    struct items_import run = {.import = import, .list = list, .is_optional = true};
    if (list->skus.count == 0) {
        return;
    }
    stdout_flush();
    if (compare_all(&run)) {
        send_differences(&run);
    }
    if (cli->exit_code == EXIT_CODE_DONE) { /* no call has failed */
        report_stock_items(&run);
    }
    free_run(&run);
}
