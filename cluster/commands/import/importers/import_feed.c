/*
 * import_feed.c - applies a feed: a stock list whose rows state when their quantity was observed.
 *
 * Each row is a SetStock with as_of and the import's id, and the ledger adds the movements since
 * that time. Unchanged rows are sent too, because they supersede older feeds. A SetPolicy follows
 * if the row's policy differs from the stock level's policy.
 *
 * A "mark" records that units are damaged or in inspection. A "shortfall" is the amount by which a
 * stock level is below zero. A "missing" stock level exists in the ledger but not in the file.
 *
 * The exit status is 1 if a safeguard of missing_levels.h fails, a
 * row is refused, or a row sells units that it shows as not for sale. It is 3 or 4 if the cluster
 * does not answer. A row that is older than the newest observation is not a failure, because feeds
 * may arrive out of order.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "base/quantities.h"
#include "cli/checks/new_levels.h"
#include "commands/import/feed.h"
#include "commands/import/import_send.h"
#include "commands/import/lots/lot_records.h"
#include "commands/import/missing_levels.h"
#include "commands/import/predict/predict_lots.h"
#include "commands/import/stock_file/unsellable.h"
#include "output/readable.h"

/* ---- sending ---- */

/* Returns the hash for a command's request id. In a sorted list, the same rows always have the same
 * positions, so the id can be based on the position. Such sequential ids compress well, and the
 * nodes store and purge them in order. */
static struct hash128 request_id_of(const struct feed *feed, size_t item, bool is_policy)
{
    const struct stock_row *row = stock_list_row(feed->list, item);
    uint64_t import = hash128_of(bytes_of_string(feed->id)).low;
    if (feed->list->is_sorted && row->line != 0) {
        /* Each row has two consecutive ids: one for its SetStock and one for its SetPolicy. */
        return (struct hash128){.high = import, .low = 2 * (uint64_t)item + (is_policy ? 1 : 0)};
    }
    hf_stock_key key = stock_list_key(feed->list, item);
    const uint64_t parts[] = {import, is_policy, key.warehouse, (uint64_t)row->as_of_ms};
    return hash128_of_pair(bytes_of(parts, sizeof parts), bytes_of_string(key.sku));
}

/* Builds the next command for a row, and returns the hash for its request id. */
static struct hash128 make_row_command(void *user, struct attempt attempt, hf_request *request)
{
    const struct feed *feed = user;
    attempt.item += feed->first_unsent;
    const struct stock_row *row = stock_list_row(feed->list, attempt.item);
    hf_stock_key key = stock_list_key(feed->list, attempt.item);
    /* A row that already has an outcome has finished its SetStock, so its SetPolicy is next. */
    bool is_policy = feed->outcomes[attempt.item] != FEED_PENDING;
    request->command = (hf_command){.kind = is_policy ? HF_SET_POLICY : HF_SET_STOCK,
                                    .sku = key.sku,
                                    .warehouse = key.warehouse,
                                    .reason = IMPORT_REASON};
    if (is_policy) {
        import_policy_fill(row->policy, request);
    } else {
        stock_list_set_quantity(feed->list, row, attempt.lots, request);
        request->as_of_ms = row->as_of_ms;
        net_figure_apply(&feed->import->net, request);
/* For each kind of mark, such as damaged, copy the quantity if the row states one. */
#define X(name, unused)                                                                            \
    request->has_##name = row->name != MARK_NOT_STATED;                                            \
    request->name = request->has_##name ? row->name : 0;
        STOCK_MARKS(X, )
#undef X
    }
    return request_id_of(feed, attempt.item, is_policy);
}

/* Classifies a successful SetStock. The reply to a retry (a replayed result) does not say by how
 * much on_hand was corrected. A row whose first reply was lost therefore counts as unchanged. */
static enum feed_outcome outcome_of(const struct feed *feed, struct attempt attempt,
                                    const hf_result *result)
{
    const struct stock_row *row = stock_list_row(feed->list, attempt.item);
    const hf_v1_stock *stock = attempt.reply->stock;
    /* A replay at the first attempt means that an earlier run applied the row. */
    if (result->replayed && result->attempts == 1) {
        return FEED_UNCHANGED;
    }
    if (!result->existed) {
        return FEED_CREATED;
    }
    /* The row may have changed only the shortfall, or the damaged or inspection units. A change to
     * those units writes a history row, so the level's last_index then equals this command's log
     * index. */
    bool changes_other_quantities =
        !result->replayed && stock != NULL &&
        (stock->last_index == result->log_index || stock->shortfall != row->shortfall);
    return attempt.reply->correction != 0 || changes_other_quantities
               ? feed_change_of(row, attempt.reply->correction != 0)
               : FEED_UNCHANGED;
}

/* Handles a successful SetStock. Returns false if the row's policy still has to be sent. */
static bool handle_level_result(struct feed *feed, struct attempt attempt, const hf_result *result)
{
    const struct stock_row *row = stock_list_row(feed->list, attempt.item);
    const hf_v1_stock *stock = attempt.reply->stock;
    enum feed_outcome outcome = outcome_of(feed, attempt, result);
    feed->outcomes[attempt.item] = outcome;
    if (stock == NULL) {
        return !import_policy_is_specified(row->policy);
    }
    add_removed_marks(&feed->removed_marks, attempt.reply->removed_marks);
    note_removed_marks(FEED_LEVEL(feed, notes, attempt.item), attempt.reply->removed_marks);
    note_kept_lots(FEED_LEVEL(feed, notes, attempt.item), attempt.reply);
    note_doubtful_lots(FEED_LEVEL(feed, notes, attempt.item), attempt.reply);
    if (!result->replayed && stock->shortfall > 0) {
        FEED_NOTE(feed, notes, attempt.item,
                  "is set to 0, with a shortfall of %" PRId64
                  ": more units have left than the row accounts for",
                  stock->shortfall);
    } else if (outcome != FEED_UNCHANGED && stock->overcommitted > 0) {
        FEED_NOTE(feed, notes, attempt.item,
                  "has %" PRId64 " on hand, and is overcommitted by %" PRId64, stock->on_hand,
                  stock->overcommitted);
    } else if (outcome != FEED_UNCHANGED && stock->retired) {
        FEED_NOTE(feed, notes, attempt.item, "has %" PRId64 " on hand, and stays retired",
                  stock->on_hand);
    }
    return (stock->retired && !row->is_merged) ||
           import_policy_is_met(row->policy,
                                import_policy_of(result->stock, hf_result_details(result)));
}

/* Records the result of a row's command. Returns false if the row needs another command. */
static bool handle_result(void *user, struct attempt attempt, const hf_result *result)
{
    struct feed *feed = user;
    attempt.item += feed->first_unsent;
    enum feed_outcome *outcome = &feed->outcomes[attempt.item];
    const struct stock_row *row = stock_list_row(feed->list, attempt.item);
    bool is_policy_next = *outcome == FEED_PENDING && stock_row_has_edited_policy(row);
    if (result->verdict == HF_OK && *outcome == FEED_PENDING) {
        return handle_level_result(feed, attempt, result);
    }
    if (result->verdict == HF_OK) {
        /* This is the result of the row's SetPolicy. */
        if (*outcome == FEED_UNCHANGED && !result->replayed) {
            *outcome = FEED_CHANGED;
        }
    } else if (result->verdict == HF_AWAITS_APPROVAL) { /* a retry would request approval again */
        *outcome = FEED_REFUSED;
        feed->awaiting_approval++;
        FEED_NOTE(feed, refused, attempt.item, "is pending approval: %s", result->message);
    } else if (is_replayed_refusal(attempt, result)) {
        return false;
    } else if (result->verdict == HF_IDEMPOTENCY_MISMATCH && row->is_observed) {
        *outcome = FEED_UNCHANGED; /* an earlier run applied it, with other unedited quantities */
    } else if (result->verdict == HF_COUNT_STALE) {
        *outcome = FEED_STALE;
        FEED_NOTE(feed, notes, attempt.item, "is skipped: COUNT_STALE: %s", result->message);
    } else {
        *outcome = FEED_REFUSED;
        note_refusal(FEED_LEVEL(feed, refused, attempt.item), result);
    }
    return !is_policy_next;
}

static bool check_lots(void *user, size_t first, const hf_stock_list *levels)
{
    struct feed *feed = user;
    struct lot_prediction *lots =
        predict_lots(feed->import, feed->list, first, levels, feed_row_is_pending, feed);
    if (lots == nullptr) {
        return false;
    }
    for (size_t i = 0; i < levels->count; i++) {
        check_omitted_lots(FEED_LEVEL(feed, refused, first + i), &lots[i]);
        if (lots[i].misspelled[0] != '\0') {
            feed->outcomes[first + i] = FEED_REFUSED;
        }
    }
    free(lots);
    return true;
}

static bool is_skipped(void *user, size_t item)
{
    const struct feed *feed = user;
    return stock_row_is_settled(stock_list_row(feed->list, feed->first_unsent + item));
}

/* Sends the unsent rows before `end`. */
static bool send_rows(struct feed *feed, size_t end)
{
    size_t count = end - feed->first_unsent;
    const struct sending sending = {
        .cli = feed->import->cli,
        .count = count,
        .what = readable_plural(count, "stock level", "stock levels"),
        .import_id = feed->id,
        .needs_replies = true,
        .has_final_ids = true,
        .user = feed,
        .is_skipped = is_skipped,
        .make = make_row_command,
        .handle_result = handle_result,
    };
    if (!stock_list_read_shortfalls(feed->list, sending.cli, feed->first_unsent, end)) {
        return false;
    }
    bool good = count == 0 || sending_run(&sending);
    feed->first_unsent = end;
    return good;
}

/* Makes room for the outcomes of the rows that are not sent yet. */
static void allocate_outcomes(struct feed *feed)
{
    size_t count = stock_list_count(feed->list);
    feed->outcomes = memory_realloc(feed->outcomes, (count + 1) * sizeof *feed->outcomes);
    for (size_t item = feed->first_unsent; item < count; item++) {
        const struct stock_row *row = stock_list_row(feed->list, item);
        feed->outcomes[item] = row->is_refused || (row->lacks_quantity && row->has_listed_edit)
                                   ? FEED_REFUSED
                               : row->lacks_quantity ? FEED_UNCHANGED
                                                     : FEED_PENDING;
    }
}

/* Sends the feed. The first `file_rows` rows are from the file, and the rest are for missing stock
 * levels.
 *
 * With --complete, the feed is declared to list every stock level. From then on, the ledger refuses
 * to create a stock level with a time before the feed's time. A row of the file may have such an
 * earlier time, so the file's rows are sent before the declaration. */
static bool send_feed(struct feed *feed, size_t file_rows, bool is_complete)
{
    if (feed->list->lots.columns.is_by_lot &&
        !stock_list_look_up(feed->list, feed->import->cli, NULL, check_lots, feed)) {
        return false;
    }
    if (is_complete) {
        if (!send_rows(feed, file_rows) ||
            !missing_levels_complete(feed->import, feed->list, feed->id, feed->listed_index)) {
            return false;
        }
        allocate_outcomes(feed);
    }
    return send_rows(feed, stock_list_count(feed->list));
}

/* ---- the feed ---- */

static void print_summary(const struct feed *feed, size_t file_rows, double seconds)
{
    uint64_t counts[FEED_OUTCOMES] = {0};
    struct new_levels new_levels = {.are_registered = feed->import->locations->created.is_allowed};
    for (size_t i = 0; i < stock_list_count(feed->list); i++) {
        counts[feed->outcomes[i]]++;
        if (feed->outcomes[i] == FEED_CREATED) {
            new_levels_add(&new_levels, stock_list_key(feed->list, i).warehouse);
        }
    }
    const struct statistic statistics[] = {
        {"lines", (double)file_rows, 0},
        {"created", (double)counts[FEED_CREATED], 0},
        {"changed", (double)counts[FEED_CHANGED], 0},
        {"unchanged", (double)counts[FEED_UNCHANGED], 0},
        {"zeroed", (double)counts[FEED_ZEROED], 0},
        {"stale", (double)counts[FEED_STALE], 0},
        {"refused",
         import_refused_figure(feed->import, counts[FEED_REFUSED], feed->awaiting_approval), 0},
        {"left_out", (double)feed->list->left_out, 0},
        {"undetermined", (double)counts[FEED_UNDETERMINED], 0}, /* only in a dry run */
    };
    size_t count = sizeof statistics / sizeof *statistics - (feed->import->dry_run ? 0 : 1);
    import_print_summary(
        feed->import, statistics, count,
        (struct import_totals){feed->removed_marks, seconds, feed->id, feed->awaiting_approval});
    new_levels_report(&new_levels, feed->import->cli);
}

static const char *advice_on_removed_marks(const struct feed *feed)
{
    if (feed->import->marks) {
        return "if these units still exist, correct the feed and mark them again";
    }
    if (feed->rules.keep_missing_marks) {
        return "because of the setting keep_missing_marks, the marks return if a later feed finds "
               "the units again";
    }
    return "if a later feed finds these units again, they will be for sale. Undo this import if it "
           "is wrong. To have marks return with their units in future, run: holdfast settings "
           "keep_missing_marks=yes";
}

/* Warns if the feed is empty or all of its rows are stale. Such a feed succeeds, but is seldom what
 * the sender intended. */
static void warn_if_unapplied(const struct feed *feed, size_t file_rows)
{
    const struct import *import = feed->import;
    size_t stale = 0;
    for (size_t i = 0; i < file_rows; i++) {
        if (feed->outcomes[i] == FEED_STALE) {
            stale++;
        }
    }
    stdout_flush();
    if (file_rows == 0 && import_zeroing_option(import) != NULL) {
        cli_note(import->cli,
                 "warning: %s has no stock levels, so nothing was changed; %s applies only to "
                 "warehouses that occur in the file",
                 import->name, import_zeroing_option(import));
    } else if (file_rows == 0) {
        cli_note(import->cli, "warning: %s has no stock levels, so nothing was changed",
                 import->name);
    } else if (stale == file_rows) {
        char time[READABLE_BYTES];
        bool has_option = import->as_of_ms != 0;
        cli_note(import->cli,
                 "warning: every row of %s is skipped, because its stock level has a newer "
                 "observation; check %s%s",
                 import->name, has_option ? "--as-of, which was read as " : "the as_of column",
                 has_option ? readable_time(import->as_of_ms, time) : "");
    }
}

/* Reports the rows that were applied although they show units that are not for sale. */
static void report_unsellable(const struct feed *feed)
{
    const struct import *import = feed->import;
    struct line_errors rows = {0};
    char count[READABLE_BYTES];
    for (size_t i = 0; feed->list->has_unsellable && i < stock_list_count(feed->list); i++) {
        if (stock_list_row(feed->list, i)->sells_unsellable && feed->outcomes[i] != FEED_REFUSED &&
            feed->outcomes[i] != FEED_STALE) {
            unsellable_add_error(import, feed->list, i, &rows);
        }
    }
    if (rows.count > 0) {
        line_errors_print(import->cli, &rows);
        cli_fail(import->cli, EXIT_CODE_REFUSED,
                 "%s such %s %s applied anyway, because a refusal could leave more units on sale; "
                 "import the file again with one of the named options",
                 readable_number((int64_t)rows.count, count),
                 readable_plural(rows.count, "row", "rows"),
                 import->dry_run ? "would be" : readable_plural(rows.count, "was", "were"));
    }
    line_errors_free(&rows);
}

void import_feed(const struct import *import, struct stock_list *list, struct line_errors *refused)
{
    struct feed feed = {.import = import, .list = list, .refused = *refused};
    *refused = (struct line_errors){0};
    struct cli *cli = import->cli;
    uint64_t start_ns = clock_now_ns();
    size_t file_rows = stock_list_count(list);
    const char *zeroing_option = import_zeroing_option(import);
    /* Zero the missing stock levels only if every row has a readable SKU. Otherwise the stock level
     * of an unreadable row would wrongly look missing. */
    bool zeroes_missing = zeroing_option != NULL && list->unidentified_line == 0;
    import_id_make(import, list->content, feed.id);
    if (!ledger_rules_read_settings(&feed.rules, cli) ||
        (zeroes_missing && !missing_levels_add(import, list, &feed.listed_index)) ||
        !import_lot_records(import, list)) {
        line_errors_free(&feed.refused);
        return;
    }
    allocate_outcomes(&feed);
    bool is_done = import->dry_run
                       ? predict_feed(&feed)
                       : send_feed(&feed, file_rows, zeroes_missing && import->complete);
    line_errors_print(cli, &feed.notes);
    if (is_done) {
        print_summary(&feed, file_rows, (double)(clock_now_ns() - start_ns) / 1e9);
        warn_if_unapplied(&feed, file_rows);
        report_unsellable(&feed);
    }
    warn_of_removed_marks(import, feed.removed_marks, advice_on_removed_marks(&feed));
    import_report_unapplied(import, &feed.refused, feed.awaiting_approval);
    if (is_done && zeroing_option != NULL && !zeroes_missing) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "%s was not applied, because line %" PRIu64
                 " has no readable SKU; correct or remove that row",
                 zeroing_option, list->unidentified_line);
    }
    line_errors_free(&feed.notes);
    line_errors_free(&feed.refused);
    free(feed.outcomes);
}
