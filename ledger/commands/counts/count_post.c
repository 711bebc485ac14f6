/*
 * count_post.c - PostCount: applies counted lines to the stock levels, all of them or none.
 *
 * Each line is an observation (observation.h): it states how many units were there at the time when
 * they were counted. Later movements are applied on top of it, so sales and transfers can continue
 * during a count. A count that works this way has the flag `observes`. A count that was opened
 * before ledger version 4 lacks the flag. Each of its lines instead applies the difference that was
 * computed when the line was submitted.
 *
 * If the command names no lines, it posts up to LIMIT_LINES unposted lines, and closes the count
 * when none are left.
 *
 * Posting may leave fewer units than orders hold. The command still succeeds, and reports each such
 * stock level in the result's failed lines as a warning.
 */
#include <assert.h>
#include <stdio.h>

#include "base/planted.h"
#include "commands/admin/settings.h"
#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/counts/count.h"
#include "commands/counts/count_lot_warnings.h"
#include "commands/lots/lot_observations.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/stock.h"
#include "records/store_access.h"

/* ---- selecting the lines ---- */

struct unposted_lines {
    struct ledger *ledger;
    struct buffer *skus;
    uint32_t count;
};

static bool collect_unposted(void *context, struct bytes key, struct bytes value)
{
    struct unposted_lines *lines = context;
    struct count_line line;
    struct bytes sku;
    if (!stored_count_line_decode(&lines->ledger->times, value, &line, &lines->ledger->error) ||
        !ledger_key_read_count_line(key, &sku)) {
        ledger_inconsistent(lines->ledger, "invalid count line key");
        return false;
    }
    if (line.is_counted && !line.is_posted) {
        write_bytes16(lines->skus, sku);
        lines->count++;
    }
    return lines->count < LIMIT_LINES;
}

/* Loads up to LIMIT_LINES counted but unposted lines into post->lines. The scan starts at the SKU
 * count->waiting_from. */
static void load_unposted(struct count_command *post)
{
    struct ledger *ledger = post->ledger;
    const struct count_record *count = &post->count->record;
    struct unposted_lines found = {.ledger = ledger, .skus = ledger_encode_buffer(ledger)};
    struct ledger_key from;
    ledger_key_count_line(&from, count, count->waiting_from);
    struct ledger_key to;
    ledger_key_count_end(&to, count);
    ledger_touch(ledger, count->totals.lines); /* the scan may visit every line of the count */
    ledger_scan(ledger, LEDGER_KIND_COUNT, ledger_key_bytes(&from), ledger_key_bytes(&to),
                collect_unposted, &found);
    struct reader skus = reader_of(record_cache_copy(&ledger->cache, buffer_bytes(found.skus)));
    post->lines = &ledger->lines;
    line_set_start(post->lines, found.count);
    while (reader_left(&skus) > 0) {
        line_set_add(post->lines, read_bytes16(&skus), count->warehouse, 0);
    }
}

/* ---- check ---- */

/* Returns whether the line must be counted again. That is the case if:
 * - SubmitCount already found it unusable, and set its version to 0.
 * - Another count or a SetStock has corrected the stock level since the line was counted.
 * - The count is strict, and the stock level has changed at all. */
static bool is_stale(const struct count_record *count, const struct count_line *line,
                     const struct stock_record *stock)
{
    /* A count from before ledger version 4 detects a later correction by comparing versions. A
     * newer count (`observes`) compares times, and uses the versions only if the times are
     * equal. */
    bool was_corrected = line->version < stock->counted_version;
    if (count->observes) {
        was_corrected = line->counted_ms < stock_observed_ms(stock) ||
                        (was_corrected && line->counted_ms == stock->counted_ms &&
                         line->counted_ms == stock_observed_ms(stock));
    }
    return line->version == 0 || was_corrected ||
           (count->strict && line->version != stock->version);
}

const char *ledger_review_count_line(struct ledger *ledger, const struct count_record *count,
                                     const struct stock_slot *level, struct count_line *line)
{
    const struct dated_range range = {
        .from = line->from, .time_ms = line->counted_ms, .until_ms = line->until_ms};
    struct dated_sums sums = {0};
    assert(line->is_counted);
    if (is_stale(count, line, &level->record)) {
        return "a stock level was corrected after it was counted (or changed, in a strict count); "
               "count it again";
    }
    /* Sum the changes that were booked after the line was submitted, but are dated before it was
     * counted. They change the quantity that should have been found. */
    const char *refusal = count->observes ? ledger_sum_dated(ledger, level, range, &sums) : NULL;
    if (refusal != NULL) {
        return refusal;
    }
    line->expected += sums.net;
    return sums.has_between
               ? "units moved between the times when the shelves of a line were counted, and may "
                 "have been on either; count all its shelves again"
               : NULL;
}

/* Converts a counted line to an observation. For a count from before ledger version 4, the
 * observation is dated now instead of at the time of counting. */
static struct observation observation_of(const struct count_command *post,
                                         const struct count_line *line,
                                         const struct stock_record *stock)
{
    int64_t expected = PLANTED(COUNT_FORGETS_SALES) ? stock->on_hand : line->expected;
    struct observation observation = {.time_ms = line->counted_ms,
                                      .from = line->from,
                                      .difference = line->counted - expected,
                                      .found = line->counted};
    if (!post->count->record.observes) {
        observation.time_ms = ledger_now_ms(post->ledger);
        observation.difference = observation_correction(&observation, stock);
        observation.found = stock->on_hand + observation.difference;
    }
    observation_set_lots(&observation, stock, line->is_by_lot, line->lots);
    return observation;
}

/* Returns whether the sender of PostCount is known to differ from `contributor`, a person who
 * counted the line. Returns false if either has no name. */
static bool may_approve(const struct count_command *post, struct bytes contributor)
{
    return post->command->actor.len != 0 && contributor.len != 0 &&
           !ledger_is_same_person(post->ledger, post->command, contributor);
}

/* Returns true if the line's correction is large enough to need approval, and the sender may not
 * give it. The sender must differ from everyone who counted the line. */
static bool needs_other_approver(const struct count_command *post, const struct stock_slot *level,
                                 const struct count_line *line, int64_t largest_lot_change)
{
    int64_t change = line->counted - line->expected;
    if (ledger_has(post->ledger, FEATURE_SIGNED_STOCK)) {
        /* A shortfall is the amount by which the recorded stock is below zero. Posting the line
         * also clears the shortfall, so it is part of the correction. */
        change += level->record.observed.shortfall;
    }
    if (post->ledger->state.settings.larger_adjustments_wait == 0 ||
        !ledger_exceeds_adjustment_limit(post->ledger,
                                         larger_magnitude(change, largest_lot_change))) {
        return false;
    }
    bool is_approved = may_approve(post, line->actor);
    for (struct reader others = reader_of(line->contributors); reader_left(&others) > 0;) {
        is_approved = may_approve(post, read_bytes16(&others)) && is_approved;
    }
    return !is_approved;
}

/* Checks one line, and sets its refusal reason if it cannot be posted. Returns a message if the
 * line is stale, and NULL otherwise. */
static const char *check_line(struct count_command *post, struct summed_line *line)
{
    struct stock_slot *level = line->stock;
    struct count_line counted =
        ledger_load_count_line(post->ledger, &post->count->record, line->sku)->record;
    line->quantity = counted.counted;
    line->available = level->record.on_hand;
    if (!counted.is_counted) {
        line->reason = LEDGER_SKU_NOT_FOUND;
    }
    if (!counted.is_counted || counted.is_posted) {
        return NULL;
    }
    const char *stale_message =
        ledger_review_count_line(post->ledger, &post->count->record, level, &counted);
    struct observation observation = observation_of(post, &counted, &level->record);
    bool overflows = observation_overflows(&observation, &level->record);
    if (stale_message == NULL && !overflows) {
        observation.signed_change = observation.difference + level->record.observed.shortfall;
        stale_message = ledger_check_later_returns(post->ledger, level, &observation);
    }
    if (stale_message == NULL && !overflows) {
        stale_message = ledger_measure_lots(post->ledger, level, post->command, &observation);
    }
    if (stale_message != NULL) {
        line->reason = LEDGER_COUNT_STALE;
    } else if (overflows) {
        line->reason = LEDGER_OVERFLOW;
    } else if (needs_other_approver(post, level, &counted, observation.largest_lot_change)) {
        line->reason = LEDGER_NOT_APPROVED;
    }
    return stale_message;
}

/* The most lots that one line loads: those in stock, those that have moved since it was counted,
 * and the counted ones, both in the line and in the stock level. */
enum { MAX_LOTS_OF_LINE = 3 * LIMIT_LEVEL_LOTS + LIMIT_LISTED_LOTS };

static enum ledger_verdict check(struct count_command *post)
{
    const char *stale_message = NULL;
    enum ledger_verdict verdict = count_check_open(post);
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    if (post->command->line_count == 0) {
        load_unposted(post);
    } else {
        count_load_lines(post);
    }
    for (uint32_t i = 0; i < post->lines->count; i++) {
        struct summed_line *line = &post->lines->items[i];
        if (post->command->line_count == 0) {
            if (i > 0 && post->ledger->guard.lots_left < MAX_LOTS_OF_LINE) {
                post->lines->count = i; /* the next PostCount continues here */
                break;
            }
            line->stock = ledger_load_stock(post->ledger, STOCK_KEY_OF(line));
        }
        const char *message = check_line(post, line);
        stale_message = stale_message != NULL ? stale_message : message;
    }
    verdict = ledger_lines_verdict(post->ledger, post->lines, post->result);
    post->result->message =
        verdict == LEDGER_SKU_NOT_FOUND ? "a line specifies a SKU that was not counted"
        : verdict == LEDGER_COUNT_STALE ? stale_message
        : verdict == LEDGER_NOT_APPROVED
            ? "a line's difference exceeds the setting largest_adjustment: it must be posted by "
              "someone other than the people who counted it, and all of them must set actor"
            : NULL;
    return verdict;
}

/* ---- apply ---- */

static void post_line(struct count_command *post, const struct summed_line *line,
                      struct lot_warning *undated)
{
    struct ledger *ledger = post->ledger;
    struct stock_slot *level = line->stock;
    struct count_line_slot *slot = ledger_load_count_line(ledger, &post->count->record, line->sku);
    struct count_line posted = slot->record;
    assert(line->reason == LEDGER_VERDICT_UNSPECIFIED && posted.is_counted);
    if (posted.is_posted ||
        ledger_review_count_line(ledger, &post->count->record, level, &posted) != NULL) {
        return; /* posted earlier, or the store has failed since the check */
    }
    struct observation observation = observation_of(post, &posted, &level->record);
    if (ledger_measure_lots(ledger, level, post->command, &observation) != NULL) {
        return; /* the store has failed since the check */
    }
    if (observation.is_by_lot) {
        count_warn_of_undated_lot(ledger, level, &posted, undated);
    }
    ledger_plan_observation(ledger, level, post->command, &observation);
    post->result->removed_marks =
        smaller(post->result->removed_marks + observation.removed_marks, LIMIT_QUANTITY);
    bool has_lot_note = post->result->message != NULL && post->result->message != ledger->message;
    if (observation.change.on_hand != observation.difference && !has_lot_note) {
        snprintf(ledger->message, sizeof ledger->message,
                 "more units of %.*s have left since it was counted than were found, so its "
                 "on_hand is 0",
                 (int)line->sku.len, (const char *)line->sku.data);
        post->result->message = ledger->message;
    }
    ledger_observe(ledger, &observation,
                   (struct posting){.stock = level,
                                    .op = HISTORY_COUNT,
                                    .document = post->command->count_id,
                                    .command = post->command});
    /* A surplus may be blocked units that were written off, but are still on the shelf. */
    bool finds_unassigned = level->record.has_lots != 0 && observation.change.on_hand > 0 &&
                            level->record.on_hand > level->record.in_lots;
    bool lots_are_in_doubt = finds_unassigned || level->record.in_lots > level->record.on_hand ||
                             (level->record.blocked != 0 && observation.change.on_hand != 0);
    if (!observation.is_by_lot && lots_are_in_doubt && ledger_has(ledger, FEATURE_SAFE_LOTS) &&
        post->result->message == NULL) {
        snprintf(ledger->message, sizeof ledger->message,
                 "a count without lots cannot tell which lots of %.*s have changed; count the "
                 "stock level by lot",
                 (int)line->sku.len, (const char *)line->sku.data);
        post->result->message = ledger->message;
    }
    posted.is_posted = true;
    if (post->count->record.observes) {
        /* Update the line, so that the correction just posted does not make it look stale. */
        posted.version = level->record.version;
    }
    ledger_save_count_line(ledger, post->count, line->sku, slot, &posted);
}

static void list_if_overcommitted(struct count_command *post, const struct summed_line *line)
{
    const struct stock_record *stock = &line->stock->record;
    if (stock_overcommitted(stock) > 0) {
        ledger_add_failed_line(post->ledger, post->result,
                               (struct ledger_failed_line){line->sku, line->warehouse,
                                                           stock->reserved, stock_sellable(stock),
                                                           LEDGER_INSUFFICIENT_STOCK});
    }
}

static void add_undated_warning(struct count_command *post, const struct lot_warning *undated)
{
    struct ledger *ledger = post->ledger;
    const char *earlier = post->result->message;
    struct buffer text = {0};
    buffer_printf(&text, "%s", earlier != NULL ? earlier : "");
    count_append_undated_warning(&text, undated);
    size_t start = earlier != NULL ? 0 : strlen("; ");
    snprintf(ledger->message, sizeof ledger->message, "%.*s", (int)(text.len - start),
             (const char *)text.data + start);
    post->result->message = ledger->message;
    buffer_free(&text);
}

static void apply(struct count_command *post)
{
    struct count_record *count = &post->count->record;
    const struct line_set *lines = post->lines;
    struct lot_warning undated = {0};
    for (uint32_t i = 0; i < lines->count; i++) {
        post_line(post, &lines->items[i], &undated);
        list_if_overcommitted(post, &lines->items[i]);
    }
    if (undated.lines != 0) {
        add_undated_warning(post, &undated);
    }
    if (post->command->line_count != 0) {
        return;
    }
    /* The lines were posted in SKU order, so the next PostCount can start its scan at the last
     * one. */
    if (lines->count > 0) {
        count->waiting_from = lines->items[lines->count - 1].sku;
    }
    if (count->totals.counted > 0 && count->totals.posted == count->totals.counted) {
        count->state = COUNT_POSTED;
        count->closed_ms = ledger_now_ms(post->ledger);
    }
}

/* Records stale lines for UndoImport. An import can make a line stale by setting the quantity after
 * the line was counted. If that import is undone later, the undo lists the stock levels for which a
 * count was refused. The refusal is therefore noted in each stock level whose quantity was last
 * reported by an import. */
static void note_stale_lines(struct count_command *post)
{
    for (uint32_t i = 0; i < post->lines->count; i++) {
        const struct summed_line *line = &post->lines->items[i];
        if (line->reason == LEDGER_COUNT_STALE && line->stock->record.observed.import != 0) {
            const struct count_line_slot *slot =
                ledger_load_count_line(post->ledger, &post->count->record, line->sku);
            ledger_note_stale_report(post->ledger, line->stock, slot->record.counted_ms);
        }
    }
}

void ledger_execute_post_count(struct ledger *ledger, const struct ledger_command *command,
                               struct ledger_result *result)
{
    struct count_command post = {.ledger = ledger, .command = command, .result = result};
    count_command_run(&post, check, apply);
    if (result->verdict == LEDGER_COUNT_STALE && post.lines != NULL) {
        note_stale_lines(&post);
    }
}
