/*
 * undo_report.c - prints the result of undoing an import. See undo_report.h.
 *
 * An undo should return each stock level to the quantity that it would have without the import. The
 * exit status is 1 if that is known to have failed for some level. A level that was set or counted
 * after the import is not a failure, and neither is a level that is left overcommitted (orders hold
 * more units than are sellable).
 */
#include "undo_report.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "base/limits.h"
#include "files/stock_keys.h"
#include "output/readable.h"
#include "output/summary.h"

static const char *const list_keys[UNDO_LISTS] = {"corrections", "lots", "overcommitted",
                                                  "not_restored"};

/* Begins a JSON object about a stock level in one of the lists. */
static struct json begin_entry(struct undo_report *report, enum undo_list list, const char *sku,
                               uint32_t warehouse)
{
    struct json json = json_into(&report->lists[list]);
    json.comma = report->lists[list].len > 0;
    json_object_begin(&json);
    json_field_text(&json, "sku", sku);
    json_field_uint(&json, "warehouse", warehouse);
    return json;
}

/* ---- one page ---- */

static void report_correction(struct undo_report *report, const hf_v1_line *line)
{
    static const char *const headings[] = {"SKU", ">WAREHOUSE", ">CHANGE", NULL};
    if (report->cli->output == OUTPUT_JSON) {
        struct json json = begin_entry(report, UNDO_CORRECTIONS, line->sku, line->warehouse);
        json_field_int(&json, "change", line->quantity);
        json_object_end(&json);
        return;
    }
    if (!report->has_table) {
        table_begin(&report->table, stdout, headings);
        report->has_table = true;
    }
    table_text(&report->table, line->sku);
    table_uint(&report->table, line->warehouse);
    table_change(&report->table, line->quantity);
}

static void report_lot(struct undo_report *report, const hf_v1_lot_units *lot)
{
    if (report->cli->output == OUTPUT_JSON) {
        struct json json = begin_entry(report, UNDO_LOTS, lot->sku, lot->warehouse);
        json_field_text(&json, "lot", lot->lot);
        json_field_int(&json, "change", lot->quantity);
        json_object_end(&json);
        return;
    }
    struct buffer name = {0};
    append_name(&name, bytes_of_string(lot->lot));
    buffer_printf(&name, " of ");
    append_name(&name, bytes_of_string(lot->sku));
    cli_note(report->cli, "lot %.*s in warehouse %" PRIu32 " %s by %+" PRId64, (int)name.len,
             (const char *)name.data, lot->warehouse,
             report->is_dry_run ? "would change" : "changes", lot->quantity);
    buffer_free(&name);
}

static void add_json_warning(struct undo_report *report, const hf_v1_failed_line *line)
{
    bool is_overcommitted = line->reason == HF_INSUFFICIENT_STOCK;
    struct json json =
        begin_entry(report, is_overcommitted ? UNDO_OVERCOMMITTED : UNDO_NOT_RESTORED, line->sku,
                    line->warehouse);
    if (is_overcommitted) {
        json_field_int(&json, "reserved", line->requested);
        json_field_int(&json, "sellable", line->available);
    } else {
        json_field_text(&json, "reason", hf_verdict_name(line->reason));
        json_field_int(&json, "on_hand", line->available);
    }
    json_object_end(&json);
}

/* Warns that the stock level's lots may still be as the import set them. Setting or counting only
 * the total quantity after the import does not correct the lots. */
static void warn_about_unrestored_lots(struct cli *cli, const hf_stock_list *levels, size_t at,
                                       const char *level)
{
    hf_verdict verdict = levels->verdict == HF_OK ? levels->items[at].verdict : levels->verdict;
    if (verdict != HF_OK) {
        cli_note(cli, "cannot read %s (%s); if it has lots, count it by lot", level,
                 hf_verdict_name(verdict));
    } else if (hf_stock_message_at(levels, at)->has_lots) {
        cli_note(cli, "warning: the lots of %s may still be those of the import; count it by lot",
                 level);
    }
}

/* Explains a stock level that the undo reported as a failed line. `is_corrected` is true if the
 * undo corrected its quantity, and `has_lots` if the undo changed its lots. The stock level is
 * item `at` of `levels`. */
static void print_warning(const struct undo_report *report, const hf_v1_failed_line *line,
                          bool is_corrected, bool has_lots, const hf_stock_list *levels, size_t at)
{
    struct cli *cli = report->cli;
    const char *stays = report->is_dry_run ? "would stay" : "stays";
    const char *is = report->is_dry_run ? "would be" : "is";
    struct buffer name = {0};
    append_name(&name, bytes_of_string(line->sku));
    buffer_printf(&name, " in warehouse %" PRIu32, line->warehouse);
    buffer_append(&name, "", 1);
    const char *level = (const char *)name.data;
    if (line->reason == HF_INSUFFICIENT_STOCK) {
        cli_note(cli,
                 "%s %s overcommitted by %" PRId64 ": orders hold %" PRId64 ", but %" PRId64
                 " are sellable; add stock or release orders",
                 level, is, line->requested - line->available, line->requested, line->available);
    } else if (line->reason != HF_COUNT_STALE) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "%s cannot be restored (%s) and %s at %" PRId64 " on hand; count it", level,
                 hf_verdict_name(line->reason), stays, line->available);
    } else if (has_lots) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "%s %s back at %" PRId64 " on hand, but may be inexact; count it by lot", level,
                 is, line->available);
    } else if (is_corrected) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "%s %s back at %" PRId64
                 " on hand, but lacks a reported quantity that was lost because of the import; "
                 "send that report again, or count it",
                 level, is, line->available);
    } else {
        cli_note(cli,
                 "%s %s at %" PRId64
                 " on hand, because it was set or counted after the import, or lacks a reported "
                 "quantity that was lost because of the import; check it",
                 level, stays, line->available);
    }
    if (line->reason != HF_INSUFFICIENT_STOCK && !has_lots && !is_corrected) {
        warn_about_unrestored_lots(cli, levels, at, level);
    }
    buffer_free(&name);
}

/* Reports up to LIMIT_QUERY_ITEMS failed lines. */
static void report_failed(struct undo_report *report, const hf_v1_failed_line *const *lines,
                          size_t count, const struct id_table *corrected,
                          const struct id_table *with_lots)
{
    struct cli *cli = report->cli;
    hf_stock_key *keys = memory_alloc(count * sizeof *keys);
    hf_stock_list *levels;
    for (size_t i = 0; i < count; i++) {
        keys[i] = (hf_stock_key){.sku = lines[i]->sku, .warehouse = lines[i]->warehouse};
    }
    /* A failure is reported for each line that needs its stock level. */
    (void)CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, nullptr, &levels));
    for (size_t i = 0; i < count; i++) {
        const hf_v1_failed_line *line = lines[i];
        uint32_t found;
        print_warning(report, line, stock_keys_find(corrected, line->sku, line->warehouse, &found),
                      stock_keys_find(with_lots, line->sku, line->warehouse, &found), levels, i);
        if (cli->output == OUTPUT_JSON) {
            add_json_warning(report, line);
        }
    }
    hf_free(levels);
    free(keys);
}

void undo_report_page(struct undo_report *report, const hf_v1_command_result *page)
{
    struct id_table corrected = {0};
    struct id_table with_lots = {0};
    report->pages++;
    for (size_t i = 0; i < page->corrected_lines_count; i++) {
        const hf_v1_line *line = page->corrected_lines[i];
        report_correction(report, line);
        stock_keys_add(&corrected, bytes_of_string(line->sku), line->warehouse);
    }
    if (report->has_table) {
        table_flush(&report->table);
        stdout_flush();
    }
    for (size_t i = 0; i < page->lots_count; i++) {
        const hf_v1_lot_units *lot = page->lots[i];
        report_lot(report, lot);
        stock_keys_add(&with_lots, bytes_of_string(lot->sku), lot->warehouse);
    }
    for (size_t at = 0; at < page->failed_lines_count; at += LIMIT_QUERY_ITEMS) {
        report_failed(report, page->failed_lines + at,
                      MIN(page->failed_lines_count - at, LIMIT_QUERY_ITEMS), &corrected,
                      &with_lots);
    }
    id_table_free(&corrected);
    id_table_free(&with_lots);
}

/* ---- the end ---- */

/* Returns the number of withdrawn adjustments. The ledger withdraws all of them with the first page
 * of the undo, so the result is 0 until that page has arrived. */
static size_t withdrawn_count(const struct undo_report *report)
{
    return report->pages > 0 ? report->withdrawn.len / sizeof(uint64_t) : 0;
}

static uint64_t withdrawn_at(const struct undo_report *report, size_t at)
{
    uint64_t number;
    memcpy(&number, report->withdrawn.data + at * sizeof number, sizeof number);
    return number;
}

/* Empty lists are omitted. */
static void render_json(struct json *json, const struct undo_report *report)
{
    json_object_begin(json);
    json_field_uint(json, "restored", report->totals.restored);
    json_field_uint(json, "skipped", report->totals.skipped);
    json_field_text(json, "import_id", report->import_id);
    if (report->emptied > 0) {
        json_field_uint(json, "created_remaining", report->emptied);
    }
    if (report->adjustment != 0) {
        json_field_uint(json, "adjustment", report->adjustment);
    }
    if (withdrawn_count(report) > 0) {
        json_key(json, "withdrawn");
        json_array_begin(json);
        for (size_t i = 0; i < withdrawn_count(report); i++) {
            json_put_uint(json, withdrawn_at(report, i));
        }
        json_array_end(json);
    }
    for (int i = 0; i < UNDO_LISTS; i++) {
        if (report->lists[i].len > 0) {
            json_key(json, list_keys[i]);
            json_array_begin(json);
            buffer_append_bytes(json->out, buffer_bytes(&report->lists[i]));
            json_array_end(json);
        }
    }
    json_object_end(json);
}

static void print_totals(const struct undo_report *report)
{
    const struct statistic statistics[] = {{"restored", (double)report->totals.restored, 0},
                                           {"skipped", (double)report->totals.skipped, 0}};
    if (report->has_table) {
        putchar('\n');
    }
    summary_print_with(report->cli, statistics, sizeof statistics / sizeof *statistics, "import_id",
                       report->import_id);
}

void undo_report_end(struct undo_report *report)
{
    if (report->has_table) {
        table_end(&report->table);
    }
    if (report->cli->output == OUTPUT_JSON && (report->totals.done || report->adjustment != 0)) {
        PRINT_JSON(render_json, report);
    } else if (report->totals.done) {
        print_totals(report);
    }
    stdout_flush();
    if (report->emptied > 0) {
        char count[READABLE_BYTES];
        cli_note(report->cli,
                 "%s %s that the import created %s, with 0 units; if a SKU should not exist, use "
                 "holdfast stock retire",
                 readable_number((int64_t)report->emptied, count),
                 readable_plural(report->emptied, "stock level", "stock levels"),
                 report->is_dry_run ? "would remain"
                                    : readable_plural(report->emptied, "remains", "remain"));
    }
    for (size_t i = 0; i < withdrawn_count(report); i++) {
        cli_note(report->cli, "pending adjustment %" PRIu64 " of the import %s withdrawn",
                 withdrawn_at(report, i), report->is_dry_run ? "would be" : "was");
    }
    for (int i = 0; i < UNDO_LISTS; i++) {
        buffer_free(&report->lists[i]);
    }
    buffer_free(&report->withdrawn);
}
