/*
 * count_file.c - submits the counted quantities in a file. See count_file.h.
 *
 * Rows that were counted at the same time are sent together, in parts. A part's request id is
 * derived from the rows, so submitting the same file again changes nothing. Every row needs a time
 * of counting. Without it, a recount with the same quantities would get the same request id, and
 * look like a retry.
 *
 * The exit status is 2 if the file is invalid, and nothing is sent. It is 1 if the count is not
 * open, or if any SKU is refused. A refused SKU does not keep the others from being submitted. It
 * is 3 or 4 if the cluster does not answer.
 */
#include "count_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "cli/results/change_text.h"
#include "commands/import/import_send.h"
#include "count_blocked.h"
#include "count_list.h"
#include "counted_time.h"
#include "output/readable.h"
#include "output/summary.h"
#include "output/table.h"

/* A command may load only so many lots, even if its lines are totals. Small parts also let sales
 * pass between them. */
#define PART_LINES (LIMIT_LOADED_LOTS / LIMIT_LEVEL_LOTS)

/* The rows of one command. They start at index `first` and have the same time. */
struct part {
    size_t first;
    size_t count; /* decreases when a refused row is dropped */
    size_t lots;
};

struct run {
    const struct counted_file *file;
    const struct import *import;
    struct count_list list;
    hf_line *lines; /* one for each row */
    struct part *parts;
    size_t part_count;
    uint32_t warehouse; /* the count's warehouse */
    int64_t opened_at_ms;
    uint64_t submitted;
    struct line_errors refused;
};

/* ---- reading ---- */

static bool read_file(struct run *run)
{
    struct line_errors bad = {0};
    struct table_file *file = table_input_open_or_fail(run->file->input, count_layouts);
    if (file == NULL) {
        return false;
    }
    bool good = count_list_read(&run->list, run->import, file, &bad);
    if (!good) {
        import_refuse_file(run->import, &bad);
    }
    line_errors_free(&bad);
    table_file_close(file);
    return good;
}

/* ---- the count ---- */

static bool check_warehouses(const struct run *run)
{
    for (size_t i = 0; i < run->list.row_count; i++) {
        const struct count_row *row = &run->list.rows[i];
        if (row->warehouse != 0 && row->warehouse != run->warehouse) {
            return cli_fail(run->file->cli, EXIT_CODE_USAGE,
                            "%s: line %" PRIu64 " is for warehouse %" PRIu32
                            ", but the count is for warehouse %" PRIu32 "; nothing was submitted",
                            run->import->name, row->line, row->warehouse, run->warehouse);
        }
    }
    return true;
}

/* Looks up the count and checks the rows' warehouses against it. Returns false after reporting a
 * failure, such as an unreachable cluster. */
static bool check_count(struct run *run)
{
    struct cli *cli = run->file->cli;
    hf_count_list *list;
    hf_verdict verdict = CLI_CALL(cli, hf_get_count(cli->client, run->file->count_id, NULL, &list));
    bool good = false;
    if (verdict < 0) {
        cli_fail_call(cli, verdict, list->message, NULL);
    } else if (verdict != HF_OK) {
        cli_fail(cli, EXIT_CODE_REFUSED, "count %s not found; create it with holdfast count open",
                 run->file->count_id);
    } else {
        run->warehouse = list->items[0].warehouse;
        run->opened_at_ms = list->items[0].opened_at_ms;
        good = check_warehouses(run);
    }
    hf_free(list);
    return good;
}

/* ---- sending ---- */

static int compare_by_time(const void *left, const void *right)
{
    const struct count_row *a = left;
    const struct count_row *b = right;
    if (a->counted_at_ms != b->counted_at_ms) {
        return a->counted_at_ms < b->counted_at_ms ? -1 : 1;
    }
    return (a->line > b->line) - (a->line < b->line);
}

/* Returns true if the row has the same time as the last part, and that part is not full. */
static bool fits_last_part(const struct run *run, size_t row, size_t lots)
{
    const struct part *last = &run->parts[run->part_count - 1];
    return last->count < PART_LINES && last->lots + lots <= LIMIT_COMMAND_LOTS &&
           run->list.rows[last->first].counted_at_ms == run->list.rows[row].counted_at_ms;
}

/* Sorts the rows by time and groups them into parts. The arrays get one spare element, so that
 * their size is never 0. */
static void make_parts(struct run *run)
{
    if (run->list.row_count > 1) {
        qsort(run->list.rows, run->list.row_count, sizeof *run->list.rows, compare_by_time);
    }
    run->lines = memory_zalloc((run->list.row_count + 1) * sizeof *run->lines);
    run->parts = memory_zalloc((run->list.row_count + 1) * sizeof *run->parts);
    for (size_t i = 0; i < run->list.row_count; i++) {
        run->lines[i] = (hf_line){id_table_text(&run->list.skus, run->list.rows[i].sku), 0,
                                  run->list.rows[i].counted};
        size_t lots = lot_rows_totals(&run->list.lots, run->list.rows[i].lots).lots;
        if (run->part_count > 0 && fits_last_part(run, i, lots)) {
            run->parts[run->part_count - 1].count++;
        } else {
            run->parts[run->part_count++] = (struct part){.first = i, .count = 1};
        }
        run->parts[run->part_count - 1].lots += lots;
    }
}

static struct hash128 hash_with_lots(const hf_request *request, struct hash128 hash)
{
    hash = hash128_of_pair(BYTES_LITERAL("by lot"), bytes_of(&hash, sizeof hash));
    for (size_t i = 0; i < request->lots_count; i++) {
        const hf_named_lot *lot = &request->lots[i];
        struct hash128 key = hash128_of_pair(bytes_of_string(lot->sku), bytes_of_string(lot->lot));
        const uint64_t fields[] = {key.low, key.high, (uint64_t)lot->quantity,
                                   (uint64_t)lot->expires_at_ms};
        hash = hash128_add(hash, hash128_of(bytes_of(fields, sizeof fields)));
    }
    return hash;
}

/* Builds the SubmitCount command for one part. Returns the hash from which its request id is
 * derived (see import_send.h). */
static struct hash128 make_command(void *user, struct attempt attempt, hf_request *request)
{
    struct run *run = user;
    const struct part *part = &run->parts[attempt.item];
    const struct counted_file *file = run->file;
    request->command = *file->command;
    request->command.kind = HF_SUBMIT_COUNT;
    request->command.lines = &run->lines[part->first];
    request->command.line_count = part->count;
    request->count_id = file->count_id;
    request->counted_at_ms = run->list.rows[part->first].counted_at_ms;
    request->add = file->add;
    const int64_t parameters[] = {request->counted_at_ms, file->add, (int64_t)part->count};
    struct hash128 content_hash =
        hash128_of_pair(bytes_of_string(file->count_id), bytes_of(parameters, sizeof parameters));
    for (size_t i = part->first; i < part->first + part->count; i++) {
        const hf_line *line = &run->lines[i];
        content_hash = hash128_add(
            content_hash, hash128_of_pair(bytes_of_string(line->sku),
                                          bytes_of(&line->quantity, sizeof line->quantity)));
        lot_rows_append(&run->list.lots, run->list.rows[i].lots, attempt.lots);
    }
    request->by_lot = run->list.lots.columns.is_by_lot;
    request_set_lots(request, attempt.lots);
    return request->by_lot ? hash_with_lots(request, content_hash) : content_hash;
}

/* Records a line as refused and removes it from its part. The part's last line takes its place. */
static void drop_line(struct run *run, struct part *part, size_t at, const char *why)
{
    struct buffer name = {0};
    append_name(&name, bytes_of_string(run->lines[at].sku));
    import_add_error(run->import, &run->refused, run->list.rows[at].line, "%.*s%s", (int)name.len,
                     (const char *)name.data, why);
    buffer_free(&name);
    part->count--;
    size_t last = part->first + part->count;
    run->lines[at] = run->lines[last];
    run->list.rows[at] = run->list.rows[last];
}

/* Drops the lines that the ledger refused, so that the rest of the part can be sent again.
 *
 * A stale line (HF_COUNT_STALE) may be dropped later than the others, so that it can be reported
 * with the ledger's detailed message. A result has only one message, which explains its overall
 * verdict. A stale line therefore stays in the part until an attempt has the verdict
 * HF_COUNT_STALE. The first failed line is always dropped, so that each attempt makes progress. */
static void drop_failed(struct run *run, struct part *part, const hf_result *result)
{
    for (size_t i = 0; i < result->failed_line_count; i++) {
        const hf_failed_line *failed = &result->failed_lines[i];
        bool is_stale = failed->reason == HF_COUNT_STALE;
        bool has_message =
            (is_stale || failed->reason == HF_LOT_CONFLICT) && result->verdict == failed->reason;
        if (is_stale && !has_message && i > 0) {
            continue; /* the line is sent again, and then refused with its own message */
        }
        struct error why;
        error_set(&why, ": %s: %s", hf_verdict_name(failed->reason),
                  has_message ? result->message : hf_verdict_text(failed->reason));
        for (size_t at = part->first; at < part->first + part->count; at++) {
            if (strcmp(run->lines[at].sku, failed->sku) == 0) {
                drop_line(run, part, at, why.text);
                break;
            }
        }
    }
}

/* Drops the lines whose expected quantity is ambiguous, because their stock changed around the time
 * of counting (counted_time.h). Returns false after reporting a failed call. */
static bool drop_ambiguous_lines(struct run *run)
{
    size_t kept = 0;
    size_t count = run->list.row_count;
    struct counted_sku *skus = memory_alloc((count + 1) * sizeof *skus);
    for (size_t i = 0; i < count; i++) {
        skus[i] = (struct counted_sku){.sku = run->lines[i].sku,
                                       .time_ms = run->list.rows[i].counted_at_ms};
    }
    bool answered =
        counted_time_find_moved(run->file->cli, run->opened_at_ms, run->warehouse, skus, count);
    for (size_t i = 0; answered && i < run->part_count; i++) {
        struct part *part = &run->parts[i];
        /* Iterate backwards, because drop_line moves the last line into the gap. */
        for (size_t k = part->count; k > 0; k--) {
            if (skus[part->first + k - 1].has_moved) {
                drop_line(run, part, part->first + k - 1,
                          " was sold or moved in the same minute as its counted_at; recount it, or "
                          "include seconds, such as 14:05:30");
            }
        }
        if (part->count > 0) {
            run->parts[kept++] = *part;
        }
    }
    run->part_count = kept;
    free(skus);
    return answered;
}

/* Returns true if the part is finished, or false to have it sent again. */
static bool handle_result(void *user, struct attempt attempt, const hf_result *result)
{
    struct run *run = user;
    struct part *part = &run->parts[attempt.item];
    if (result->verdict == HF_OK) {
        run->submitted += part->count;
        if (change_has_note(result)) {
            struct buffer note = {0};
            change_append_count_message(&note, result->message, true);
            cli_note(run->file->cli, "%.*s", (int)note.len, (const char *)note.data);
            buffer_free(&note);
        }
        return true;
    }
    if (is_replayed_refusal(attempt, result)) {
        return false;
    }
    if (result->failed_line_count > 0) {
        drop_failed(run, part, result);
        return part->count == 0;
    }
    import_add_error(run->import, &run->refused, run->list.rows[part->first].line,
                     "%zu %s refused: %s: %s", part->count,
                     readable_plural(part->count, "SKU was", "SKUs were"),
                     hf_verdict_name(result->verdict), result->message);
    return true;
}

static bool send_parts(struct run *run)
{
    const struct sending sending = {.cli = run->file->cli,
                                    .count = run->part_count,
                                    .what = readable_plural(run->part_count, "part", "parts"),
                                    .user = run,
                                    .make = make_command,
                                    .handle_result = handle_result};
    return sending.count == 0 || sending_run(&sending);
}

/* ---- the submission ---- */

static void print_summary(struct run *run)
{
    struct cli *cli = run->file->cli;
    char count[READABLE_BYTES];
    const struct statistic statistics[] = {
        {"skus", (double)run->list.row_count, 0},
        {"submitted", (double)run->submitted, 0},
        {"refused", (double)run->refused.count, 0},
    };
    summary_print(cli, statistics, sizeof statistics / sizeof *statistics);
    if (run->refused.count > 0) {
        stdout_flush();
        line_errors_print(cli, &run->refused);
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "%s refused; fix the errors and submit the same file again (accepted lines are "
                 "not applied twice)",
                 readable_number((int64_t)run->refused.count, count));
    }
}

void count_file_submit(const struct counted_file *file)
{
    struct run run = {.file = file, .import = &file->input->import};
    if (read_file(&run) && cli_connect(file->cli) && check_count(&run) &&
        count_blocked_check(&run.list, run.import, run.warehouse)) {
        make_parts(&run);
        if (drop_ambiguous_lines(&run) && send_parts(&run)) {
            print_summary(&run);
        }
    }
    line_errors_free(&run.refused);
    count_list_free(&run.list);
    free(run.lines);
    free(run.parts);
}
