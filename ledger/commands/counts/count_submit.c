/*
 * count_submit.c - SubmitCount: records counted quantities.
 *
 * Sales and transfers continue during a count, so each line stores the quantity that was expected
 * when it was counted: at `counted_at`, or now. The history has that quantity.
 *
 * A line that is submitted again replaces the first. With `add` it is another shelf of the same
 * SKU, and keeps the time of the first.
 */
#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/counts/count.h"
#include "records/store_access.h"

struct submission {
    struct count_command base; /* first: count_command_run passes it on */
    int64_t counted_ms;
    uint64_t later_index; /* rows from this index on are later than counted_ms */
};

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

/* The cost of the search below, in lines. */
enum { SEARCH_LINES = 50 };

/* A binary search in the change feed, from where the count was opened. */
static uint64_t find_later_index(struct ledger *ledger, uint64_t from, int64_t time_ms)
{
    uint64_t to = ledger->index + 1;
    ledger_touch(ledger, SEARCH_LINES);
    while (from < to && !ledger_failed(ledger)) {
        uint64_t middle = from + (to - from) / 2;
        struct ledger_position at = {middle, 0};
        struct first_change first = {.time_ms = INT64_MAX};
        ledger_list_changes(ledger, &at, note_change, &first, &ledger->error);
        if (first.time_ms > time_ms) {
            to = middle;
        } else {
            from = first.index + 1;
        }
    }
    return from;
}

struct first_row {
    int64_t on_hand;
    struct error *error;
};

static bool note_row(void *context, struct bytes key, struct bytes value)
{
    struct first_row *first = context;
    struct history_record row;
    (void)key;
    history_record_decode(value, &row, first->error);
    first->on_hand = row.on_hand_before;
    return false;
}

static int64_t on_hand_before(struct ledger *ledger, const struct summed_line *line,
                              const struct stock_record *stock, uint64_t index)
{
    struct first_row first = {.on_hand = stock->on_hand, .error = &ledger->error};
    struct ledger_key from;
    struct ledger_key to;
    if (stock->last_index >= index) {
        ledger_key_history(&from, line->sku, line->warehouse, index, 0);
        ledger_key_history_end(&to, line->sku, line->warehouse);
        ledger_scan(ledger, LEDGER_KIND_HISTORY, ledger_key_bytes(&from), ledger_key_bytes(&to),
                    note_row, &first);
    }
    return first.on_hand;
}

/* ---- check ---- */

/* People write down the minute, so the one in which the count was opened is accepted. */
enum { MINUTE_MS = 60000 };

static enum ledger_verdict check_time(struct submission *submit)
{
    const struct ledger *ledger = submit->base.ledger;
    const char **message = &submit->base.result->words;
    int64_t now_ms = ledger_now_ms(ledger);
    int64_t opened_ms = submit->base.count->record.opened_ms;
    int64_t given_ms = submit->base.command->counted_at_ms;
    submit->counted_ms = given_ms == 0 || given_ms > now_ms ? now_ms
                         : given_ms > opened_ms             ? given_ms
                                                            : opened_ms;
    if (given_ms == 0) {
        return LEDGER_OK;
    }
    if (given_ms < opened_ms - MINUTE_MS) {
        *message = "counted_at is before the count was opened; check that it is in UTC";
    } else if (given_ms > now_ms + LEDGER_REQUEST_MARGIN_MS) {
        *message = "counted_at is more than an hour ahead of ledger time; check that it is in UTC";
    } else if (submit->counted_ms < ledger->trimmed.last_ms) {
        *message = "the stock levels at counted_at are unknown because that history has been "
                   "purged; count again";
    } else {
        return LEDGER_OK;
    }
    return LEDGER_COUNT_STALE;
}

static void check_added(struct count_command *submit, struct summed_line *line)
{
    int64_t earlier =
        ledger_load_count_line(submit->ledger, submit->count, line->sku).record.counted;
    if (line->quantity > LIMIT_QUANTITY - earlier) {
        line->reason = LEDGER_OVERFLOW;
        line->available = LIMIT_QUANTITY - earlier;
    }
}

static enum ledger_verdict check(struct count_command *base)
{
    struct submission *submit = (struct submission *)base;
    struct ledger *ledger = base->ledger;
    enum ledger_verdict verdict = count_check_open(base);
    verdict = verdict == LEDGER_OK ? check_time(submit) : verdict;
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    count_load_lines(base);
    for (uint32_t i = 0; base->command->add && i < base->lines->count; i++) {
        if (base->stocks[i].found) {
            check_added(base, &base->lines->items[i]);
        }
    }
    submit->later_index =
        submit->counted_ms < ledger_now_ms(ledger)
            ? find_later_index(ledger, base->count->record.opened_index, submit->counted_ms)
            : ledger->index + 1;
    return ledger_lines_verdict(ledger, base->lines, base->result);
}

/* ---- apply ---- */

static void submit_line(struct submission *submit, const struct summed_line *line,
                        const struct stock_record *stock)
{
    struct count_command *base = &submit->base;
    struct count_line_slot slot = ledger_load_count_line(base->ledger, base->count, line->sku);
    const struct count_line *earlier = &slot.record;
    struct count_line counted = {
        .is_counted = true,
        .counted = line->quantity,
        .expected = on_hand_before(base->ledger, line, stock, submit->later_index),
        .counted_ms = submit->counted_ms,
        .actor = base->command->actor,
    };
    bool is_stale = stock->counted_ms > counted.counted_ms ||
                    (base->count->record.strict && counted.expected != stock->on_hand);
    counted.version = is_stale ? 0 : stock->version;
    if (base->command->add && earlier->is_counted) {
        counted.counted += earlier->counted;
        if (earlier->is_posted) { /* on_hand already has the first part */
            counted.expected = earlier->counted;
        } else {
            counted.expected = earlier->expected;
            counted.version = earlier->version;
            counted.counted_ms = earlier->counted_ms;
        }
    }
    ledger_save_count_line(base->ledger, base->count, line->sku, &slot, &counted);
}

static void apply(struct count_command *base)
{
    for (uint32_t i = 0; i < base->lines->count; i++) {
        submit_line((struct submission *)base, &base->lines->items[i], &base->stocks[i].record);
    }
}

void ledger_execute_submit_count(struct ledger *ledger, const struct ledger_command *command,
                                 struct ledger_result *result)
{
    struct submission submit = {.base = {.ledger = ledger, .command = command, .result = result}};
    count_command_run(&submit.base, check, apply);
}
