/*
 * export_history.c - `holdfast export history`: exports the changes of every stock level.
 *
 * The exit status is 3 if the cluster does not answer.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/limits.h"
#include "cli/moment.h"
#include "cli/setting_value.h"
#include "cli/subcommand.h"
#include "export.h"
#include "history_position.h"
#include "output/readable.h"

#define COMMON_COLUMNS                                                                             \
    "sku", "warehouse", "log_index", "sub", "op", "on_hand_change", "on_hand_before",              \
        "on_hand_after", "reserved_change", "reserved_before", "reserved_after", "order_id",       \
        "request_id", "time", "actor", "reason", "remark", "trace_id", "backordered_change",       \
        "backordered_before", "backordered_after", "low_stock_threshold", "safety_stock",          \
        "requested", "available", "other_warehouse", "approved_by", "asked_by",                    \
        "available_before", "available_after", "damaged_change", "damaged_after",                  \
        "inspection_change", "inspection_after", "low_stock_threshold_before",                     \
        "safety_stock_before", "backorder_limit_before", "backorder_limit", "occurred_at",         \
        "import_id", "forced", "metadata", "channel"

static const char *const plain_columns[] = {COMMON_COLUMNS, "from_outside", NULL};
static const char *const lot_columns[] = {COMMON_COLUMNS, "lots", "blocked_change", "from_outside",
                                          NULL};

struct history_export {
    bool has_lots;
    /* --done: record the finished export in the ledger, which allows the history to be purged. */
    bool done;
    const char *after;                /* the earlier export to continue from, or NULL */
    struct history_position position; /* the last change in `after`, or all zero */
    struct period period;
    int64_t since_ms;
    int64_t until_ms;
    uint64_t first_index; /* the log index at which the first page was read */
    /* 0 unless the ledger has purged changes that the export asks for. In that case, the time up to
     * which the history is purged. */
    int64_t purged_until_ms;
};

/* Writes the lots as in "L1=-2; L2=-1 (assumed)". */
static void write_lots(struct sheet *sheet, const hf_v1_history_row *row)
{
    struct buffer text = {0};
    for (size_t i = 0; i < row->lots_count; i++) {
        const hf_v1_lot_units *units = row->lots[i];
        buffer_printf(&text, "%s%s=%" PRId64 "%s", i > 0 ? "; " : "", units->lot, units->quantity,
                      units->assumed ? " (assumed)" : "");
    }
    buffer_append(&text, "", 1);
    sheet_text(sheet, (const char *)text.data);
    sheet_int(sheet, row->blocked_change);
    buffer_free(&text);
}

/* Writes the availability, condition and policy columns. available_before and available_after are
 * empty for rows from before ledger version 4. */
static void write_availability(struct sheet *sheet, const hf_v1_history_row *row)
{
    if (row->has_available_after) {
        sheet_int(sheet, row->available_before);
        sheet_int(sheet, row->available_after);
    } else {
        sheet_none(sheet);
        sheet_none(sheet);
    }
    sheet_int(sheet, row->damaged_change);
    sheet_int(sheet, row->damaged_after);
    sheet_int(sheet, row->inspection_change);
    sheet_int(sheet, row->inspection_after);
    sheet_int(sheet, row->low_stock_threshold_before);
    sheet_int(sheet, row->safety_stock_before);
    sheet_int(sheet, row->backorder_limit_before);
    sheet_int(sheet, row->backorder_limit);
}

static void write_row(struct sheet *sheet, const hf_v1_history_row *row, bool has_lots)
{
    sheet_text(sheet, row->sku);
    sheet_uint(sheet, row->warehouse);
    sheet_uint(sheet, row->log_index);
    sheet_uint(sheet, row->sub);
    sheet_text(sheet, hf_history_op_name(row->op));
    sheet_int(sheet, row->on_hand_change);
    sheet_int(sheet, row->on_hand_before);
    sheet_int(sheet, row->on_hand_after);
    sheet_int(sheet, row->reserved_change);
    sheet_int(sheet, row->reserved_before);
    sheet_int(sheet, row->reserved_after);
    sheet_text(sheet, row->order_id);
    sheet_text(sheet, row->request_id);
    sheet_time(sheet, row->time_ms);
    sheet_text(sheet, row->actor);
    sheet_text(sheet, row->reason);
    sheet_text(sheet, row->remark);
    sheet_text(sheet, row->trace_id);
    sheet_int(sheet, row->backordered_change);
    sheet_int(sheet, row->backordered_before);
    sheet_int(sheet, row->backordered_after);
    sheet_int(sheet, row->low_stock_threshold);
    sheet_int(sheet, row->safety_stock);
    sheet_int(sheet, row->requested);
    sheet_int(sheet, row->available);
    sheet_uint(sheet, row->other_warehouse);
    sheet_text(sheet, row->approved_by);
    sheet_text(sheet, row->asked_by);
    write_availability(sheet, row);
    sheet_time(sheet, row->occurred_at_ms);
    sheet_text(sheet, row->import_id);
    sheet_uint(sheet, row->forced);
    sheet_text(sheet, row->metadata);
    sheet_text(sheet, row->channel);
    if (has_lots) {
        write_lots(sheet, row);
    }
    if (row->has_from_outside) {
        sheet_uint(sheet, row->from_outside);
    } else {
        sheet_none(sheet);
    }
}

static void write_page(struct export *export, const hf_v1_list_history_response *page)
{
    struct history_export *state = export->user;
    if (page->incomplete_until_ms > state->position.time_ms) {
        state->purged_until_ms = page->incomplete_until_ms;
    }
    for (size_t i = 0; i < page->count; i++) {
        /* Changes from after the start of this export belong to the next one. */
        if (page->items[i]->log_index <= state->first_index) {
            write_row(&export->sheet, page->items[i], state->has_lots);
            export->rows++;
        }
    }
}

static void write_pages(struct export *export)
{
    struct cli *cli = export->cli;
    struct history_export *state = export->user;
    struct pages pages = pages_of(cli, export->sheet.out);
    hf_v1_list_history_request list = {.size = sizeof list,
                                       .page_size = LIMIT_PAGE_ROWS,
                                       .all_skus = true,
                                       .by_stock_level = true,
                                       .sku_prefix = export_filter.sku_prefix,
                                       .warehouse = export_filter.warehouse,
                                       .after_log_index = state->position.log_index,
                                       .since_ms = state->since_ms,
                                       .until_ms = state->until_ms};
    while (pages_next(&pages)) {
        hf_v1_list_history_response *page;
        bool is_first = *pages.token == '\0';
        list.page_token = pages.token;
        export_show_progress(export);
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_history(cli->client, &list, &cli->reading.options, &page));
        if (pages_accept(&pages, verdict, page)) {
            state->first_index = is_first ? page->log_index : state->first_index;
            write_page(export, page);
        }
    }
}

/* Implements --done: records in the ledger that the history is exported up to first_index.
 * first_index is the log index at which the export began. Every page was read at that index or
 * later, so the file has all changes up to that index. */
static void record_export(struct export *export)
{
    const struct history_export *state = export->user;
    const hf_setting_value exported = {"history_exported", (int64_t)state->first_index};
    hf_request change = HF_REQUEST(HF_CHANGE_SETTINGS);
    hf_result *result;
    change.settings = &exported;
    change.setting_count = 1;
    hf_verdict verdict =
        CLI_CALL(export->cli, hf_call_request(export->cli->client, &change, NULL, &result));
    if (verdict < 0) {
        cli_fail_call(export->cli, verdict, result->message, result);
    } else if (verdict != HF_OK) {
        cli_fail(export->cli, EXIT_CODE_REFUSED,
                 "the file was written, but the export was not recorded in the ledger: %s: %s",
                 hf_verdict_name(verdict), result->message);
    }
    hf_free(result);
}

/* Returns true if `path` is the output file. Overwriting the --after file could destroy the only
 * copy of its changes. */
static bool is_same_file(const struct export *export, const char *path)
{
    struct stat after;
    struct stat file;
    const struct cli *cli = export->cli;
    return cli->arguments.operand_count > 0 && stat(path, &after) == 0 &&
           stat(cli->arguments.operands[0], &file) == 0 && after.st_dev == file.st_dev &&
           after.st_ino == file.st_ino;
}

static bool read_position(struct export *export)
{
    struct history_export *state = export->user;
    struct error error;
    if (state->after == NULL) {
        return true;
    }
    if (is_same_file(export, state->after)) {
        return cli_fail(export->cli, EXIT_CODE_USAGE,
                        "the output would overwrite the --after file %s; choose another FILE",
                        state->after);
    }
    return history_position_read(state->after, &state->position, &error) ||
           cli_fail(export->cli, EXIT_CODE_USAGE, "%s", error.text);
}

/* check_position searches this far beyond the time that the --after file gives for its last change.
 * That time may be up to a minute early, because a spreadsheet may have dropped the seconds. */
#define TIME_TOLERANCE_MS 60000

enum position_search { POSITION_KEEP_SEARCHING, POSITION_FOUND, POSITION_PURGED, POSITION_MISSING };

/* Looks for the change at `position` in a page of history, whose rows are in log order.
 * POSITION_PURGED means that the history of that time is gone, so the change cannot be checked. */
static enum position_search search_page(const struct history_position *position,
                                        const hf_history *page)
{
    if (page->verdict != HF_OK) {
        return POSITION_MISSING;
    }
    if (page->incomplete_until_ms >= position->time_ms) {
        return POSITION_PURGED;
    }
    for (size_t i = 0; i < page->count; i++) {
        if (page->rows[i].log_index >= position->log_index) {
            return page->rows[i].log_index == position->log_index ? POSITION_FOUND
                                                                  : POSITION_MISSING;
        }
    }
    return *page->next_page_token != '\0' ? POSITION_KEEP_SEARCHING : POSITION_MISSING;
}

/* Checks that the ledger still has the last change of the --after file. A restore from a backup may
 * have lost that change. Searching for the change itself works even after several restores, and
 * also detects a file from another cluster. Returns false after reporting a failure. */
static bool check_position(struct export *export)
{
    const struct history_export *state = export->user;
    const struct history_position *position = &state->position;
    hf_call_options options = export->cli->reading.options;
    hf_history_filter filter = HF_HISTORY_FILTER;
    hf_history *page = NULL;
    /* A log index of 0 means that there is no earlier change to look for. */
    enum position_search search =
        position->log_index != 0 ? POSITION_KEEP_SEARCHING : POSITION_FOUND;
    /* A lagging node must not answer, because the change would appear to be missing. */
    if (options.consistency != HF_LINEARIZABLE && options.min_log_index < position->log_index) {
        options.min_log_index = position->log_index;
    }
    filter.sku = position->sku[0] != '\0' ? position->sku : NULL;
    filter.warehouse = position->warehouse;
    filter.since_ms = position->time_ms;
    filter.until_ms = position->time_ms + TIME_TOLERANCE_MS;
    while (search == POSITION_KEEP_SEARCHING) {
        hf_history *previous_page = page;
        hf_verdict verdict =
            CLI_CALL(export->cli,
                     hf_find_history(export->cli->client, &filter, DEFAULT_PAGE_ROWS,
                                     previous_page != NULL ? previous_page->next_page_token : "",
                                     &options, &page));
        hf_free(previous_page);
        if (verdict < 0) {
            cli_fail_call(export->cli, verdict, page->message, NULL);
            hf_free(page);
            return false;
        }
        search = search_page(position, page);
    }
    hf_free(page);
    return search != POSITION_MISSING ||
           cli_fail(export->cli, EXIT_CODE_REFUSED,
                    "the last change in %s (log index %" PRIu64 ") is not in this ledger: it was "
                    "lost in a restore, or the file is from another cluster. Use an earlier "
                    "export with --after, or export without --after",
                    state->after, position->log_index);
}

/* --done also covers the changes up to the end of the --after file. That file cannot show that they
 * were all exported: it may have been filtered, or belong to a series. So the ledger must have
 * recorded them already. Returns false after reporting a failure. */
static bool check_earlier_export_done(struct export *export)
{
    const struct history_export *state = export->user;
    struct cli *cli = export->cli;
    hf_settings *settings;
    if (!state->done || state->position.log_index == 0) {
        return true;
    }
    hf_verdict verdict = CLI_CALL(cli, hf_get_settings(cli->client, NULL, &settings));
    if (verdict != HF_OK) {
        cli_fail_call(cli, verdict, settings->message, NULL);
    } else if ((uint64_t)setting_value(settings, "history_exported") < state->position.log_index) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "%s was not recorded with --done, so changes that no file has could be purged; "
                 "export once with --done and without --after",
                 state->after);
    }
    hf_free(settings);
    return cli->exit_code == EXIT_CODE_DONE;
}

static bool has_period(const struct history_export *state)
{
    const struct period *period = &state->period;
    return period->since != NULL || period->until != NULL || period->month != NULL;
}

static void write_all(struct export *export)
{
    const struct history_export *state = export->user;
    export->finished = state->done ? record_export : NULL;
    if (!read_position(export) || !check_position(export) || !check_earlier_export_done(export)) {
        return;
    }
    write_pages(export);
    progress_clear();
    char time[READABLE_BYTES];
    if (state->after != NULL && state->purged_until_ms != 0) {
        cli_note(export->cli, "changes after %s and up to %s may be missing: they were purged",
                 state->after, readable_time(state->purged_until_ms, time));
    } else if (has_period(state) && state->purged_until_ms != 0) {
        cli_note(export->cli, "changes up to %s may be missing: they were purged",
                 readable_time(state->purged_until_ms, time));
    }
    /* A restore advances the log index by RESTORED_LOG_GAP, so a gap of that size shows that the
     * ledger was restored. */
    if (state->position.log_index != 0 &&
        state->first_index >= state->position.log_index + RESTORED_LOG_GAP) {
        cli_note(export->cli,
                 "the ledger was restored after the last change in %s; discard any later exports "
                 "from before the restore",
                 state->after);
    }
    /* An empty file is not written, because the next export could not continue from it. */
    export->is_unneeded = state->after != NULL && export->rows == 0;
    if (export->is_unneeded && export->file.file != NULL &&
        export->cli->exit_code == EXIT_CODE_DONE) {
        cli_note(export->cli, "no changes since %s; no file was written", state->after);
    }
}

static struct history_export state;

static bool check_done_option(struct cli *cli)
{
    if (state.done && (export_filter.sku_prefix != NULL || export_filter.warehouse != 0)) {
        return cli_usage_error(cli, "--done lets all history be purged, so it requires a complete "
                                    "export; remove --sku-prefix and --warehouse");
    }
    if (state.done && has_period(&state)) {
        return cli_usage_error(cli, "--done lets all history be purged, so it requires a complete "
                                    "export; remove --since, --until and --month");
    }
    return !state.done || export_names_file(cli) ||
           cli_usage_error(cli,
                           "--done requires a FILE, so that the export is known to be on disk");
}

static bool check_options(struct cli *cli)
{
    if (state.after != NULL && (state.period.since != NULL || state.period.month != NULL)) {
        return cli_usage_error(cli,
                               "--after and the period both set the start; remove one of them");
    }
    return check_done_option(cli) &&
           parse_period_options(cli, &state.period, &state.since_ms, &state.until_ms);
}

static void run_export(struct cli *cli)
{
    if (export_detect_lots(cli, &state.has_lots)) {
        export_run(cli, &state, state.has_lots ? lot_columns : plain_columns, write_all);
    }
}

const struct subcommand export_history_subcommand = {
    .name = "export history",
    .title = "Export the history of stock changes",
    .operands = "[FILE]",
    .summary = "Export the history of all stock levels to FILE or standard output.",
    .details = "Rows are sorted by SKU and warehouse, then oldest first. The log_index and sub "
               "columns give the global order of changes. FILE is replaced only when the "
               "export is complete. --since and --until select changes by the time at which they "
               "were booked.\n\n"
               "An export contains all retained changes up to the time it started. With "
               "--after, it contains exactly the changes made since that earlier export. If "
               "there are none, no FILE is written; use the same --after file next time. If a "
               "restore has lost changes that the earlier export contains, the command fails.",
    .examples = "holdfast export history monday.csv\n"
                "holdfast export history tuesday.csv --after monday.csv\n"
                "holdfast export history december.csv.gz --month 2026-12\n",
    .options = OPTIONS(
        EXPORT_JSON_OPTION, EXPORT_FILTER_OPTIONS, PERIOD_OPTION_TABLE(state.period),
        FLAG_OPTION(
            "done", &state.done,
            "Record the export in the ledger once FILE is on disk, so that history awaiting "
            "export can be purged. With --after, LAST must have been recorded too"),
        TEXT_OPTION(
            "after", &state.after, "LAST", 4096,
            "Continue from this earlier export file (default: export all retained history)")),
    .check = check_options,
    .reads = true,
    .run = run_export,
};
