/*
 * import_feed.c - applies a feed: a stock list whose rows have an observation time.
 *
 * Each row is a SetStock with as_of and the import's id, and the ledger adds the movements since
 * that time. Unchanged rows are sent too, because they supersede older feeds. A SetPolicy follows
 * if the row's policy differs from the stock level's.
 *
 * The exit status is 1 if the ledger version is below 4, a check of --zero-missing fails, or the
 * ledger refuses a row. It is 3 or 4 if the cluster does not answer. A row that is older than the
 * newest observation is not a failure, because feeds may arrive out of order.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "base/quantities.h"
#include "import_id.h"
#include "import_send.h"
#include "output/readable.h"
#include "stock_list.h"

enum outcome {
    OUTCOME_PENDING,
    OUTCOME_CREATED,
    OUTCOME_CHANGED,
    OUTCOME_ZEROED,
    OUTCOME_UNCHANGED,
    OUTCOME_STALE,
    OUTCOME_UNDETERMINED, /* only in a dry run */
    OUTCOME_REFUSED,
    OUTCOMES
};

struct feed {
    const struct import *import;
    struct stock_list *list;
    char id[IMPORT_ID_BYTES];
    enum outcome *outcomes; /* one for each row; OUTCOME_PENDING until its SetStock has a result */
    struct line_errors refused;
    struct line_errors notes;
};

#define NOTE(feed, line_errors, row, ...)                                                          \
    stock_list_add_error((feed)->list, (feed)->import, &(feed)->line_errors, (row), __VA_ARGS__)

/* Returns the outcome of a row that changes its level. Rows added by --zero-missing have no
 * line. */
static enum outcome change_of(const struct stock_row *row)
{
    return row->line == 0 ? OUTCOME_ZEROED : OUTCOME_CHANGED;
}

static void note_stale(struct feed *feed, size_t item)
{
    feed->outcomes[item] = OUTCOME_STALE;
    NOTE(feed, notes, item, "is skipped: COUNT_STALE: it has a newer observation");
}

/* ---- sending ---- */

/* Returns the hash for a command's request id. In a sorted list, the same rows always have the same
 * positions, so the id can be based on the position. Such sequential ids compress well, and the
 * nodes store and purge them in order. */
static struct hash128 request_id_of(const struct feed *feed, size_t item, bool is_policy)
{
    const struct stock_row *row = &feed->list->rows[item];
    uint64_t import = hash128_of(bytes_of_string(feed->id)).low;
    if (feed->list->is_sorted && row->line != 0) {
        /* Each row has two consecutive ids: one for its SetStock and one for its SetPolicy. */
        return (struct hash128){.high = import, .low = 2 * (uint64_t)item + (is_policy ? 1 : 0)};
    }
    hf_stock_key key = stock_list_key(feed->list, item);
    const uint64_t parts[] = {import, is_policy, key.warehouse, (uint64_t)row->as_of_ms};
    return hash128_of_pair(bytes_of(parts, sizeof parts), bytes_of_string(key.sku));
}

static struct hash128 make(void *user, struct attempt attempt, hf_request *request)
{
    const struct feed *feed = user;
    const struct stock_row *row = &feed->list->rows[attempt.item];
    hf_stock_key key = stock_list_key(feed->list, attempt.item);
    bool is_policy = feed->outcomes[attempt.item] != OUTCOME_PENDING;
    request->command = (hf_command){.kind = is_policy ? HF_SET_POLICY : HF_SET_STOCK,
                                    .sku = key.sku,
                                    .warehouse = key.warehouse,
                                    .reason = IMPORT_REASON};
    if (is_policy) {
        import_policy_fill(row->policy, request);
    } else {
        request->command.quantity = row->on_hand;
        request->as_of_ms = row->as_of_ms;
        request->net_of_confirmed = feed->import->net_of_confirmed;
        request->net_of_unsellable = feed->import->net_of_unsellable;
    }
    return request_id_of(feed, attempt.item, is_policy);
}

/* Classifies a successful SetStock. A replayed result has no correction, so a row whose first reply
 * was lost counts as unchanged. */
static enum outcome outcome_of(const struct stock_row *row, const hf_result *result,
                               const hf_v1_command_result *reply)
{
    if (result->replayed && result->attempts == 1) {
        return OUTCOME_UNCHANGED;
    }
    if (!result->existed) {
        return OUTCOME_CREATED;
    }
    return reply->correction != 0 ? change_of(row) : OUTCOME_UNCHANGED;
}

/* Handles a successful SetStock. Returns false if the row's policy still has to be sent. */
static bool handle_level_result(struct feed *feed, struct attempt attempt, const hf_result *result)
{
    const struct stock_row *row = &feed->list->rows[attempt.item];
    const hf_v1_stock *stock = attempt.reply->stock;
    enum outcome outcome = outcome_of(row, result, attempt.reply);
    feed->outcomes[attempt.item] = outcome;
    if (stock == NULL) {
        return !import_policy_is_specified(row->policy);
    }
    if (!result->replayed && stock->shortfall > 0) {
        NOTE(feed, notes, attempt.item, "is set to 0: %s", result->message);
    } else if (outcome != OUTCOME_UNCHANGED && stock->overcommitted > 0) {
        NOTE(feed, notes, attempt.item, "has %" PRId64 " on hand, and is overcommitted by %" PRId64,
             stock->on_hand, stock->overcommitted);
    } else if (outcome != OUTCOME_UNCHANGED && stock->retired) {
        NOTE(feed, notes, attempt.item, "has %" PRId64 " on hand, and stays retired",
             stock->on_hand);
    }
    return stock->retired ||
           import_policy_is_met(row->policy,
                                import_policy_of(result->stock, hf_result_details(result)));
}

static bool handle_result(void *user, struct attempt attempt, const hf_result *result)
{
    struct feed *feed = user;
    enum outcome *outcome = &feed->outcomes[attempt.item];
    if (result->verdict == HF_OK && *outcome == OUTCOME_PENDING) {
        return handle_level_result(feed, attempt, result);
    }
    if (result->verdict == HF_OK) {
        /* This is the result of the row's SetPolicy. */
        if (*outcome == OUTCOME_UNCHANGED && !result->replayed) {
            *outcome = OUTCOME_CHANGED;
        }
    } else if (result->verdict == HF_AWAITS_APPROVAL) { /* a retry would request approval again */
        *outcome = OUTCOME_REFUSED;
        NOTE(feed, refused, attempt.item, "is pending approval: %s", result->message);
    } else if (is_replayed_refusal(attempt, result)) {
        return false;
    } else if (result->verdict == HF_COUNT_STALE) {
        note_stale(feed, attempt.item);
    } else {
        *outcome = OUTCOME_REFUSED;
        NOTE(feed, refused, attempt.item, "was refused: %s: %s", hf_verdict_name(result->verdict),
             result->message);
    }
    return true;
}

static bool send_rows(struct feed *feed)
{
    size_t count = stock_list_count(feed->list);
    const struct sending sending = {
        .cli = feed->import->cli,
        .count = count,
        .what = readable_plural(count, "stock level", "stock levels"),
        .import_id = feed->id,
        .needs_replies = true,
        .has_final_ids = true,
        .user = feed,
        .make = make,
        .handle_result = handle_result,
    };
    return count == 0 || sending_run(&sending);
}

/* ---- dry run ---- */

/* Predicts the outcome for an existing stock level. The outcome is known only if the level has not
 * changed since the row's time. */
static void predict_level(struct feed *feed, size_t item, const hf_v1_stock *stock)
{
    const struct import *import = feed->import;
    const struct stock_row *row = &feed->list->rows[item];
    const struct import_policy policy = {stock->low_stock_threshold, stock->safety_stock,
                                         stock->backorder_limit};
    int64_t on_hand = row->on_hand + (import->net_of_confirmed ? stock->confirmed : 0) +
                      (import->net_of_unsellable ? STOCK_UNSELLABLE(stock) : 0);
    feed->outcomes[item] = OUTCOME_UNCHANGED;
    if (stock->observed_at_ms > row->as_of_ms) {
        note_stale(feed, item);
    } else if (stock->updated_at_ms > row->as_of_ms) {
        feed->outcomes[item] = OUTCOME_UNDETERMINED;
        NOTE(feed, notes, item,
             "has %" PRId64 " on hand, and would be set to %" PRId64 " plus the movements since",
             stock->on_hand, on_hand);
    } else if (stock->on_hand != on_hand) {
        feed->outcomes[item] = change_of(row);
        NOTE(feed, notes, item, "has %" PRId64 " on hand, and would be set to %" PRId64,
             stock->on_hand, on_hand);
    } else if (!stock->retired && !import_policy_is_met(row->policy, policy)) {
        feed->outcomes[item] = OUTCOME_CHANGED;
        NOTE(feed, notes, item, "would get another policy");
    }
}

static bool predict_batch(void *user, size_t first, const hf_stock_list *levels)
{
    struct feed *feed = user;
    for (size_t i = 0; i < levels->count; i++) {
        if (levels->items[i].verdict == HF_OK) {
            predict_level(feed, first + i, hf_stock_message_at(levels, i));
        } else {
            feed->outcomes[first + i] = OUTCOME_CREATED;
        }
    }
    return true;
}

/* ---- the feed ---- */

/* Checks that the ledger version supports feeds. An unknown version (0) is accepted. The settings
 * are requested only to detect an unreachable cluster. Returns false after reporting a failure. */
static bool check_version(const struct import *import)
{
    struct cli *cli = import->cli;
    hf_settings *settings;
    hf_verdict verdict = CLI_CALL(cli, hf_get_settings(cli->client, NULL, &settings));
    bool is_answered = verdict >= 0 || verdict == HF_UNSUPPORTED || verdict == HF_DENIED;
    if (!is_answered) {
        cli_fail_call(cli, verdict, settings->message, NULL);
    }
    hf_free(settings);
    if (!is_answered) {
        return false;
    }
    unsigned version = import_ledger_version(cli, IMPORT_ID_VERSION);
    return version == 0 || version >= IMPORT_ID_VERSION ||
           cli_fail(cli, EXIT_CODE_REFUSED,
                    "a feed requires ledger version %d, but the cluster is at version %u; run "
                    "holdfast cluster upgrade; nothing was changed",
                    IMPORT_ID_VERSION, version);
}

static void print_summary(const struct feed *feed, size_t lines, double seconds)
{
    uint64_t counts[OUTCOMES] = {0};
    for (size_t i = 0; i < stock_list_count(feed->list); i++) {
        counts[feed->outcomes[i]]++;
    }
    struct statistic statistics[] = {
        {"lines", (double)lines, 0},
        {"created", (double)counts[OUTCOME_CREATED], 0},
        {"changed", (double)counts[OUTCOME_CHANGED], 0},
        {"unchanged", (double)counts[OUTCOME_UNCHANGED], 0},
        {"zeroed", (double)counts[OUTCOME_ZEROED], 0},
        {"stale", (double)counts[OUTCOME_STALE], 0},
        {"refused", (double)counts[OUTCOME_REFUSED], 0},
        {"left_out", (double)feed->list->left_out, 0},
        {"undetermined", (double)counts[OUTCOME_UNDETERMINED], 0},
        {"seconds", seconds, 3},
    };
    size_t count = sizeof statistics / sizeof *statistics;
    if (!feed->import->dry_run) {
        /* Only a dry run has "undetermined" rows. Replace that entry with "seconds". */
        statistics[count - 2] = statistics[count - 1];
        count--;
    }
    import_print_summary(feed->import, statistics, count, feed->id);
}

/* Warns if the feed is empty or all of its rows are stale. Such a feed succeeds, but is seldom what
 * the sender intended. */
static void warn_if_unapplied(const struct feed *feed, size_t lines)
{
    const struct import *import = feed->import;
    size_t stale = 0;
    for (size_t i = 0; i < lines; i++) {
        if (feed->outcomes[i] == OUTCOME_STALE) {
            stale++;
        }
    }
    stdout_flush();
    if (lines == 0) {
        cli_note(import->cli, "warning: %s has no stock levels, so nothing was changed%s",
                 import->name,
                 import->zero_missing
                     ? "; --zero-missing applies only to warehouses that occur in the file"
                     : "");
    } else if (stale == lines) {
        char time[READABLE_BYTES];
        bool has_option = import->as_of_ms != 0;
        cli_note(import->cli,
                 "warning: every row of %s is skipped, because its stock level has a newer "
                 "observation; check %s%s",
                 import->name, has_option ? "--as-of, which was read as " : "the as_of column",
                 has_option ? readable_time(import->as_of_ms, time) : "");
    }
}

void import_feed(const struct import *import, struct stock_list *list)
{
    struct feed feed = {.import = import, .list = list};
    struct cli *cli = import->cli;
    uint64_t start_ns = clock_now_ns();
    size_t lines = stock_list_count(list);
    bool zeroes_missing = import->zero_missing && list->unidentified_line == 0;
    import_id_make(import, list->content, feed.id);
    if (!cli_connect(cli) || !check_version(import) ||
        (zeroes_missing && !missing_levels_add(import, list))) {
        return;
    }
    feed.outcomes = memory_zalloc((stock_list_count(list) + 1) * sizeof *feed.outcomes);
    bool is_done = import->dry_run ? stock_list_look_up(list, cli, NULL, predict_batch, &feed)
                                   : send_rows(&feed);
    line_errors_print(cli, &feed.notes);
    if (is_done) {
        print_summary(&feed, lines, (double)(clock_now_ns() - start_ns) / 1e9);
        warn_if_unapplied(&feed, lines);
    }
    import_report_refused(import, &feed.refused);
    if (is_done && import->zero_missing && !zeroes_missing) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "--zero-missing was not applied, because line %" PRIu64
                 " has no readable SKU; correct or remove that row",
                 list->unidentified_line);
    }
    line_errors_free(&feed.notes);
    line_errors_free(&feed.refused);
    free(feed.outcomes);
}
