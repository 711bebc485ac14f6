/*
 * count_submit.c - SubmitCount: what somebody has counted.
 *
 * Goods go on to be sold and moved while people count. So what a shelf had is not held against what
 * the stock has when somebody types it in, or when it is posted, but against what it had at the
 * moment of counting: `counted_at`, or now. History tells what that was. The difference is the
 * line's, and stays right whatever is sold or moved after that moment.
 *
 * A line that is submitted again takes the place of what was counted before; with `add` it is more
 * of the same, from another shelf, and the moment stays that of the first. Refusals: the count is
 * not open; `counted_at` lies before it was opened, or ahead of now; a line has no stock, or would
 * be more than a stock can have.
 */
#include "machine.h"

#include "base/limits.h"

/* ---- the past ---- */

struct first_change {
    uint64_t index;
    int64_t time_ms;
};

static bool note_change(void *context, struct bytes sku, uint32_t warehouse,
                        const struct history_record *row)
{
    (void)sku;
    (void)warehouse;
    *(struct first_change *)context = (struct first_change){row->index, row->time_ms};
    return false;
}

/* What it takes to find one, as so many lines: some twenty looks at the order of changes. */
enum { MOMENT_LINES = 50 };

/* The index from which on all changes are later than the moment. The count was opened before it:
 * the order of all changes is halved from there. */
static bool find_moment(struct ledger *ledger, int64_t moment_ms, uint64_t *behind,
                        struct error *error)
{
    uint64_t from = ledger->count.record.opened_index;
    uint64_t to = ledger->index + 1;
    if (!ledger_touch(ledger, MOMENT_LINES, error)) {
        return false;
    }
    while (from < to) {
        uint64_t middle = from + (to - from) / 2;
        struct ledger_position at = {middle, 0};
        struct first_change first = {.time_ms = INT64_MAX};
        if (!ledger_list_changes(ledger, &at, note_change, &first, error)) {
            return false;
        }
        if (first.time_ms > moment_ms) {
            to = middle;
        } else {
            from = first.index + 1;
        }
    }
    *behind = from;
    return true;
}

struct first_row {
    int64_t on_hand;
    struct error *error;
    bool failed;
};

static bool note_row(void *context, struct bytes key, struct bytes value)
{
    struct first_row *first = context;
    struct history_record row;
    (void)key;
    first->failed = !history_record_decode(value, &row, first->error);
    first->on_hand = row.on_hand_before;
    return false;
}

/* What the stock had before the changes from that index on. */
static bool find_on_hand(struct ledger *ledger, const struct summed_line *line, uint64_t behind,
                         int64_t *on_hand, struct error *error)
{
    struct first_row first = {.on_hand = *on_hand, .error = error};
    struct ledger_key from;
    ledger_key_history(&from, line->sku, line->warehouse, behind, 0);
    struct ledger_key to;
    ledger_key_history_end(&to, line->sku, line->warehouse);
    bool read =
        ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_HISTORY, ledger_key_bytes(&from),
                                ledger_key_bytes(&to), note_row, &first, error);
    *on_hand = first.on_hand;
    return read && !first.failed;
}

/* ---- lines ---- */

/* What a line is held against. One that somebody has corrected after the moment has nothing that
 * it could be held against, and in a strict count one that has changed otherwise. */
static bool capture(struct ledger *ledger, const struct summed_line *line,
                    const struct stock_record *stock, uint64_t behind, struct count_line *counted,
                    struct error *error)
{
    counted->expected = stock->on_hand;
    if (stock->last_index >= behind &&
        !find_on_hand(ledger, line, behind, &counted->expected, error)) {
        return false;
    }
    bool is_past = stock->counted_ms > counted->counted_ms ||
                   (ledger->count.record.strict && counted->expected != stock->on_hand);
    counted->version = is_past ? 0 : stock->version;
    return true;
}

/* Before anything is changed. */
static bool judge_sums(struct ledger *ledger, const struct ledger_command *command,
                       struct error *error)
{
    for (uint32_t i = 0; command->add && i < ledger->lines.count; i++) {
        struct summed_line *line = &ledger->lines.items[i];
        struct count_line_slot slot;
        if (!ledger_load_count_line(ledger, line->sku, &slot, error)) {
            return false;
        }
        if (line->reason == LEDGER_VERDICT_UNSPECIFIED &&
            line->quantity > LIMIT_QUANTITY - slot.record.counted) {
            line->reason = LEDGER_OVERFLOW;
            line->available = LIMIT_QUANTITY - slot.record.counted;
        }
    }
    return true;
}

/* People write down the minute: that in which the count was opened is good. */
enum { MINUTE_MS = 60000 };

/* When it was counted, since the count was opened; a clock that is ahead of the ledger's means now.
 */
static int64_t moment_of(const struct ledger *ledger, const struct ledger_command *command)
{
    int64_t now_ms = ledger_now_ms(ledger);
    int64_t opened_ms = ledger->count.record.opened_ms;
    int64_t moment_ms = command->counted_at_ms;
    if (moment_ms == 0 || moment_ms > now_ms) {
        return now_ms;
    }
    return moment_ms > opened_ms ? moment_ms : opened_ms;
}

static bool submit_line(struct ledger *ledger, const struct ledger_command *command, uint32_t i,
                        uint64_t behind, struct error *error)
{
    const struct summed_line *line = &ledger->lines.items[i];
    struct count_line_slot slot;
    struct count_line counted = {
        .is_counted = true,
        .counted = line->quantity,
        .counted_ms = moment_of(ledger, command),
        .actor = command->actor,
    };
    if (!capture(ledger, line, &ledger->stocks.items[i].record, behind, &counted, error) ||
        !ledger_load_count_line(ledger, line->sku, &slot, error)) {
        return false;
    }
    if (command->add && slot.record.is_counted) {
        counted.counted += slot.record.counted;
        if (slot.record.is_posted) { /* the stock has the first part already */
            counted.expected = slot.record.counted;
        } else {
            counted.expected = slot.record.expected;
            counted.version = slot.record.version;
            counted.counted_ms = slot.record.counted_ms;
        }
    }
    return ledger_save_count_line(ledger, line->sku, &slot, &counted, error);
}

/* ---- the command ---- */

static bool is_timely(const struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result)
{
    int64_t moment_ms = command->counted_at_ms;
    if (moment_ms == 0) {
        return true;
    }
    if (moment_ms < ledger->count.record.opened_ms - MINUTE_MS) {
        result->verdict = LEDGER_COUNT_STALE;
        result->words = "counted_at is before the count was opened; check that it is in UTC";
    } else if (moment_ms > ledger_now_ms(ledger) + LEDGER_REQUEST_MARGIN_MS) {
        result->verdict = LEDGER_COUNT_STALE;
        result->words =
            "counted_at is more than an hour ahead of ledger time; check that it is in UTC";
    } else if (moment_of(ledger, command) < ledger->trimmed.last_ms) {
        result->verdict = LEDGER_COUNT_STALE;
        result->words = "the stock levels at counted_at are unknown because that history has been "
                        "purged; count again";
    }
    return result->verdict == LEDGER_VERDICT_UNSPECIFIED;
}

static bool submit(struct ledger *ledger, const struct ledger_command *command,
                   struct ledger_result *result, struct error *error)
{
    uint64_t behind = ledger->index + 1;
    int64_t moment_ms = moment_of(ledger, command);
    bool is_past = moment_ms < ledger_now_ms(ledger);
    if (!ledger_load_counted(ledger, command, error) || !judge_sums(ledger, command, error) ||
        (is_past && !find_moment(ledger, moment_ms, &behind, error))) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        return true;
    }
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        if (!submit_line(ledger, command, i, behind, error)) {
            return false;
        }
    }
    result->verdict = LEDGER_OK;
    return ledger_save_count(ledger, command->count_id, error);
}

bool ledger_submit_count(struct ledger *ledger, const struct ledger_command *command,
                         struct ledger_result *result, struct error *error)
{
    if (!ledger_load_count(ledger, command->count_id, error)) {
        return false;
    }
    if (ledger_count_is_open(ledger, result) && is_timely(ledger, command, result) &&
        !submit(ledger, command, result, error)) {
        return false;
    }
    ledger_show_count(ledger, result);
    return true;
}

OLD_STYLE_COMMAND(submit_count)
