/*
 * count_submit.c - SubmitCount: records counted quantities.
 *
 * A count (physical inventory) has one line per SKU. Sales and transfers continue during a count,
 * so each line stores an expected quantity: the units on hand at the time of counting, according to
 * the history. The time of counting is `counted_at`, or now if that is omitted.
 *
 * Submitting a SKU again replaces its line. With `add`, the quantity is instead added to the line
 * as another shelf of the same SKU, and the line takes the earlier of the two times. If units moved
 * between the two times, the submission is refused, because it is unknown which shelf they were on.
 *
 * These rules apply if count_record.observes is set, which means that the count was opened at
 * ledger version 4 or later. Older counts follow legacy_count.c.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/counts/count.h"
#include "commands/counts/count_lot_warnings.h"
#include "commands/guard.h"
#include "commands/lots/lot_observations.h"
#include "records/store_access.h"

struct submission {
    struct count_command base; /* must be first: the callbacks cast it to struct submission */
    int64_t counted_ms;
    uint64_t later_index; /* for legacy_count.c */
    uint32_t replaced;    /* number of lines replaced */
    /* SKU of the first replaced line that was counted more recently than its replacement. */
    struct bytes replaced_later;
    struct lot_warning undated;
    struct lot_warning omitted;
};

/* ---- lines ---- */

/* Checks that two shelves of the same SKU can be added up. `existing` is the stored line, and
 * `line` is the new one. Widens the period from line->counted_ms to line->until_ms to include both
 * times of counting. Returns NULL, or a message that explains the refusal. */
static const char *add_shelf(struct count_command *submit, const struct stock_slot *level,
                             struct count_line existing, struct count_line *line)
{
    bool moved = false;
    struct row_link from = existing.counted_ms <= line->counted_ms ? existing.from : line->from;
    line->counted_ms =
        existing.counted_ms < line->counted_ms ? existing.counted_ms : line->counted_ms;
    line->until_ms = existing.until_ms > line->until_ms ? existing.until_ms : line->until_ms;
    const char *refusal =
        ledger_moved_between(submit->ledger, level, line->counted_ms, from, line->until_ms, &moved);
    if (refusal == NULL && moved) {
        return "units have moved since the other shelf was counted, and may have been on either; "
               "the line still holds only the first quantity, which posting would apply; count all "
               "shelves again and submit the total without add to replace the line";
    }
    /* If the stored line is stale (it can no longer be posted), so is the sum. A version of 0 makes
     * PostCount refuse the new line. */
    if (ledger_review_count_line(submit->ledger, &submit->count->record, level, &existing) !=
        NULL) {
        line->version = 0;
    }
    return refusal;
}

/* Sets the line's expected quantity from the history. `existing` is the stored line that this one
 * adds to, or a zeroed line. Returns NULL, or a message that explains the refusal. */
static const char *set_expected_quantity(struct count_command *submit,
                                         const struct stock_slot *level,
                                         const struct count_line *existing, struct count_line *line)
{
    assert(submit->count->record.observes && level->found);
    line->from = ledger_next_row(submit->ledger);
    line->until_ms = line->counted_ms;
    const char *refusal = existing->is_counted ? add_shelf(submit, level, *existing, line) : NULL;
    if (refusal == NULL) {
        refusal = ledger_expected_at(submit->ledger, level, line->counted_ms, 0, &line->expected);
    }
    /* In a strict count, any change since the time of counting makes the line stale (version 0). */
    if (submit->count->record.strict && line->expected != level->record.on_hand) {
        line->version = 0;
    }
    return refusal;
}

/* Records the names of everyone who counted a part of the line, because a large difference must be
 * posted by someone else. Returns NULL, or a message that explains the refusal. */
static const char *add_contributor(struct ledger *ledger, const struct count_line *existing,
                                   struct count_line *line)
{
    /* line->actor names the current submitter, and line->contributors lists the previous ones. Add
     * the stored line's actor to that list, unless the line already has that name in either
     * place. */
    bool is_listed = bytes_equal(existing->actor, line->actor);
    /* The length of the list once the stored line's actor is added. */
    uint32_t count = 1;
    for (struct reader names = reader_of(existing->contributors); reader_left(&names) > 0;
         count++) {
        is_listed = bytes_equal(read_bytes16(&names), existing->actor) || is_listed;
    }
    line->contributors = existing->contributors;
    if (is_listed) {
        return NULL;
    }
    if (count >= LIMIT_COUNT_CONTRIBUTORS) {
        return "too many people have added to the line; submit the total without add to replace "
               "the line";
    }
    struct buffer *names = ledger_encode_buffer(ledger);
    buffer_append_bytes(names, existing->contributors);
    write_bytes16(names, existing->actor);
    line->contributors = record_cache_copy(&ledger->cache, buffer_bytes(names));
    return NULL;
}

/* Builds the line that replaces the stored one. Returns NULL, or a message that explains the
 * refusal. */
static const char *make_line(struct submission *submit, uint32_t i, const struct count_line *stored,
                             struct count_line *line)
{
    struct count_command *base = &submit->base;
    const struct summed_line *given = &base->lines->items[i];
    const struct stock_slot *level = given->stock;
    const struct count_line existing = base->command->add ? *stored : (struct count_line){0};
    *line = (struct count_line){
        .is_counted = true,
        .counted = existing.counted + given->quantity,
        .version = level->record.version,
        .counted_ms = submit->counted_ms,
        .actor = base->command->actor,
    };
    if (base->count->record.observes) {
        const char *refusal = set_expected_quantity(base, level, &existing, line);
        bool has_contributors =
            existing.is_counted && ledger_has(base->ledger, FEATURE_EXACT_COUNT_LINES);
        return refusal == NULL && has_contributors ? add_contributor(base->ledger, &existing, line)
                                                   : refusal;
    }
    legacy_count_complete_line(base, level, submit->later_index, &existing, line);
    return NULL;
}

/* ---- check ---- */

/* People record times to the minute, so counted_at may be up to a minute before the count was
 * opened. */
enum { MINUTE_MS = 60000 };

static enum ledger_verdict check_time(struct submission *submit)
{
    const struct ledger *ledger = submit->base.ledger;
    const char **message = &submit->base.result->message;
    int64_t now_ms = ledger_now_ms(ledger);
    int64_t opened_ms = submit->base.count->record.opened_ms;
    int64_t given_ms = submit->base.command->counted_at_ms;
    bool uses_exact_time =
        submit->base.count->record.observes && ledger_has(ledger, FEATURE_EXACT_COUNT_LINES);
    submit->counted_ms = ledger_time_or_now(ledger, given_ms);
    /* Under the rules of older ledger versions, a counted_at from before the count was opened is
     * replaced with the opening time. */
    if (given_ms != 0 && given_ms <= now_ms && !uses_exact_time) {
        submit->counted_ms = larger(given_ms, opened_ms);
    }
    if (given_ms == 0) {
        return LEDGER_OK;
    }
    if (given_ms < opened_ms - MINUTE_MS) {
        *message = "counted_at is before the count was opened; check that it is in UTC";
    } else if (given_ms > now_ms + LEDGER_REQUEST_MARGIN_MS) {
        *message = "counted_at is more than an hour ahead of ledger time; check that it is in UTC";
    } else if (given_ms > now_ms + LIMIT_TIME_AHEAD_MS && submit->base.count->record.observes) {
        *message = "counted_at is in the future; check the time zone and the sender's clock";
    } else if (submit->counted_ms < ledger->history_progress.last_ms) {
        *message = "the stock levels at counted_at are unknown because that history has been "
                   "purged; count again";
    } else {
        return LEDGER_OK;
    }
    return LEDGER_COUNT_STALE;
}

/* Checks one line, and sets its refusal reason if necessary. Returns a message if the line is
 * stale, and NULL otherwise. */
static const char *check_line(struct submission *submit, uint32_t i)
{
    struct count_command *base = &submit->base;
    struct summed_line *line = &base->lines->items[i];
    const struct count_line stored =
        ledger_load_count_line(base->ledger, &base->count->record, line->sku)->record;
    struct count_line new_line;
    if (stored.is_by_lot || base->command->by_lot) {
        ledger_begin_guard(base->ledger);
    }
    if (base->command->add && line->quantity > LIMIT_QUANTITY - stored.counted) {
        line->reason = LEDGER_OVERFLOW;
        line->available = LIMIT_QUANTITY - stored.counted;
        return NULL;
    }
    const char *refusal =
        base->count->record.observes ? make_line(submit, i, &stored, &new_line) : NULL;
    if (refusal != NULL) {
        line->reason = LEDGER_COUNT_STALE;
        line->available = line->stock->record.on_hand;
    }
    return refusal;
}

static enum ledger_verdict check(struct count_command *base)
{
    struct submission *submit = (struct submission *)base;
    struct ledger *ledger = base->ledger;
    const char *stale_message = NULL;
    enum ledger_verdict verdict = count_check_open(base);
    verdict = verdict == LEDGER_OK ? check_time(submit) : verdict;
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    count_load_lines(base);
    for (uint32_t i = 0; i < base->lines->count; i++) {
        const char *message = base->lines->items[i].stock->found ? check_line(submit, i) : NULL;
        stale_message = stale_message != NULL ? stale_message : message;
    }
    if (!base->count->record.observes) {
        submit->later_index =
            legacy_count_later_index(ledger, &base->count->record, submit->counted_ms);
    }
    verdict = ledger_lines_verdict(ledger, base->lines, base->result);
    base->result->message = verdict == LEDGER_COUNT_STALE ? stale_message : NULL;
    return verdict;
}

/* ---- apply ---- */

static void submit_line(struct submission *submit, uint32_t i)
{
    struct count_command *base = &submit->base;
    struct bytes sku = base->lines->items[i].sku;
    struct count_line_slot *slot = ledger_load_count_line(base->ledger, &base->count->record, sku);
    struct count_line line;
    assert(base->lines->items[i].reason == LEDGER_VERDICT_UNSPECIFIED);
    (void)make_line(submit, i, &slot->record, &line); /* cannot fail: check_line accepted it */
    ledger_submit_lots(base->ledger, base->command, base->lines->items[i].stock,
                       base->command->add ? &slot->record : &(struct count_line){0}, &line);
    if (line.is_by_lot) {
        count_warn_of_undated_lot(base->ledger, base->lines->items[i].stock, &line,
                                  &submit->undated);
        count_warn_of_omitted_lot(base->ledger, base->lines->items[i].stock, &line,
                                  &submit->omitted);
    }
    if (slot->record.is_counted && !base->command->add) {
        submit->replaced++;
        if (slot->record.counted_ms > line.counted_ms && submit->replaced_later.len == 0) {
            submit->replaced_later = sku;
        }
    }
    ledger_save_count_line(base->ledger, base->count, sku, slot, &line);
}

/* Sets a message about effects that the client may not have intended, such as replaced lines. */
static void set_warning_message(const struct submission *submit)
{
    struct ledger *ledger = submit->base.ledger;
    int64_t given_ms = submit->base.command->counted_at_ms;
    struct bytes later = submit->replaced_later;
    struct buffer text = {0};
    count_append_omitted_warning(&text, &submit->omitted);
    count_append_undated_warning(&text, &submit->undated);
    if (submit->replaced != 0) {
        buffer_printf(&text,
                      "; %" PRIu32
                      " %s submitted before and replaced (to count another shelf, use add)",
                      submit->replaced, submit->replaced == 1 ? "line was" : "lines were");
    }
    if (later.len != 0) {
        buffer_printf(&text, "; warning: the replaced quantity of %.*s was counted more recently",
                      (int)later.len, (const char *)later.data);
    }
    if (given_ms != 0 && given_ms < submit->counted_ms) {
        buffer_printf(
            &text,
            "; counted_at is just before the count was opened, so the opening time was used");
    }
    if (text.len != 0) {
        /* Each part begins with "; ". Skip those two bytes of the first part. */
        snprintf(ledger->message, sizeof ledger->message, "%.*s", (int)text.len - 2,
                 (const char *)text.data + 2);
        submit->base.result->message = ledger->message;
    }
    buffer_free(&text);
}

static void apply(struct count_command *base)
{
    struct submission *submit = (struct submission *)base;
    for (uint32_t i = 0; i < base->lines->count; i++) {
        submit_line(submit, i);
    }
    set_warning_message(submit);
}

void ledger_execute_submit_count(struct ledger *ledger, const struct ledger_command *command,
                                 struct ledger_result *result)
{
    struct submission submit = {.base = {.ledger = ledger, .command = command, .result = result}};
    count_command_run(&submit.base, check, apply);
}
