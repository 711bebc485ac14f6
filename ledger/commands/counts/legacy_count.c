/*
 * legacy_count.c - SubmitCount for a count (stocktake) that was opened before ledger version 4.
 *
 * Each line of a count compares the counted quantity of one SKU with an expected quantity. Here,
 * the expected quantity is the on_hand that the ledger showed at the time of counting. Newer counts
 * correct it if a sale or delivery from before that time is reported late. Legacy counts do not.
 *
 * Several submissions, such as one per shelf, can add to the same line. The line then keeps the
 * time of the first submission.
 */
#include <assert.h>

#include "commands/counts/count.h"
#include "records/store_access.h"

struct first_change {
    uint64_t index;
    int64_t time_ms;
};

static bool read_first_change(void *context, struct bytes, uint32_t,
                              const struct history_record *row)
{
    *(struct first_change *)context = (struct first_change){row->index, row->time_ms};
    return false;
}

/* The cost of the search below, which is charged to the log entry's work limit. The unit is the
 * work of processing one order line. */
enum { SEARCH_COST_LINES = 50 };

/* Returns the first log index whose history rows are later than counted_ms. Uses a binary search in
 * the change feed, starting at the index where the count was opened. */
uint64_t legacy_count_later_index(struct ledger *ledger, const struct count_record *count,
                                  int64_t counted_ms)
{
    uint64_t from = count->opened_index;
    uint64_t to = ledger->index + 1;
    assert(!count->observes); /* set only in counts of ledger version 4 or later */
    if (counted_ms >= ledger_now_ms(ledger)) {
        return to;
    }
    ledger_touch(ledger, SEARCH_COST_LINES);
    while (from < to && !ledger_failed(ledger)) {
        uint64_t middle = from + (to - from) / 2;
        struct ledger_position at = {middle, 0};
        struct first_change first = {.time_ms = INT64_MAX};
        (void)ledger_list_changes(ledger, &at, read_first_change, &first, &ledger->error);
        if (first.time_ms > counted_ms) {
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

static bool read_first_row(void *context, struct bytes, struct bytes value)
{
    struct first_row *first = context;
    struct history_record row;
    (void)history_record_decode(value, &row, first->error);
    first->on_hand = row.on_hand_before;
    return false;
}

/* Returns the stock level's on_hand just before the log entry `index`. This is the "before" value
 * of the first history row from that entry on, or the current on_hand if there is no such row. */
static int64_t on_hand_before(struct ledger *ledger, const struct stock_slot *level, uint64_t index)
{
    const struct stock_record *stock = &level->record;
    struct first_row first = {.on_hand = stock->on_hand, .error = &ledger->error};
    struct ledger_key from;
    struct ledger_key to;
    if (stock->last_index >= index) {
        ledger_key_history(&from, level->key, index, 0);
        ledger_key_history_end(&to, level->key);
        ledger_scan(ledger, LEDGER_KIND_HISTORY, ledger_key_bytes(&from), ledger_key_bytes(&to),
                    read_first_row, &first);
    }
    return first.on_hand;
}

/* Fills in the expected quantity and the stock version of a submitted line. later_index comes from
 * legacy_count_later_index. `earlier` is the stored line that this submission adds to, or a zeroed
 * line if there is none. */
void legacy_count_complete_line(const struct count_command *submit, const struct stock_slot *level,
                                uint64_t later_index, const struct count_line *earlier,
                                struct count_line *line)
{
    const struct stock_record *stock = &level->record;
    line->expected = on_hand_before(submit->ledger, level, later_index);
    /* A line->version of 0 marks the line as stale, so that it cannot be posted (applied to
     * on_hand). A line is stale if the stock level was counted again later. In a strict count, a
     * line is also stale if on_hand no longer equals the expected quantity. */
    if (stock->counted_ms > line->counted_ms ||
        (submit->count->record.strict && line->expected != stock->on_hand)) {
        line->version = 0;
    }
    if (earlier->is_posted) { /* on_hand already includes the posted quantity */
        line->expected = earlier->counted;
    } else if (earlier->is_counted) {
        line->expected = earlier->expected;
        line->version = earlier->version;
        line->counted_ms = earlier->counted_ms;
    }
}
