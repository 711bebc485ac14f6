/*
 * count_post.c - PostCount: the stocks become what was counted.
 *
 * Each line's difference, between what was counted and what should have been there at that moment,
 * is added to what the stock has now. So goods may be sold, held and moved while people count. Less
 * than nothing there can't be: then 0 is left. Without lines all that waits is posted, as much as
 * one command may touch; once nothing waits any more the count is closed, and until then who posts
 * sends another command. A count of which nothing has come yet stays open.
 *
 * All lines of a command or none. Refusals: the count is not open; a line was not counted; its
 * stock has been corrected since by other means, or in a strict count has changed at all
 * (COUNT_STALE: count it again); the stock would be more than one can have; it changes by more than
 * the setting largest_adjustment allows, and who posts it has counted it, where larger adjustments
 * wait for a second person.
 *
 * Orders may hold more than is left. That is granted, for it is the truth: the result names these
 * stocks among its failed lines, with what is held and what is there.
 */
#include "machine.h"

#include "base/limits.h"
#include "base/planted.h"

/* ---- which lines ---- */

struct waiting_lines {
    struct buffer *skus;
    uint32_t count;
    bool failed;
    struct error *error;
};

static bool note_waiting(void *context, struct bytes key, struct bytes value)
{
    struct waiting_lines *lines = context;
    struct count_line line;
    struct bytes sku;
    if (!ledger_key_read_count_line(key, &sku) || !count_line_decode(value, &line, lines->error)) {
        lines->failed = true;
        return false;
    }
    if (line.is_counted && !line.is_posted) {
        write_bytes16(lines->skus, sku);
        lines->count++;
    }
    return lines->count < LIMIT_LINES;
}

/* Those that wait to be posted, into ledger->lines. */
static bool find_waiting(struct ledger *ledger, struct error *error)
{
    const struct count_record *count = &ledger->count.record;
    struct waiting_lines found = {.skus = &ledger->count.skus, .error = error};
    struct ledger_key from;
    ledger_key_count_line(&from, count, count->waiting_from);
    struct ledger_key to;
    ledger_key_count_end(&to, count);
    buffer_clear(found.skus);
    /* Among those that wait may be any number of others. */
    if (!ledger_touch(ledger, count->totals.lines, error) ||
        !ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_COUNT, ledger_key_bytes(&from),
                                 ledger_key_bytes(&to), note_waiting, &found, error)) {
        return false;
    }
    if (found.failed) {
        return error_wrap(error, "count line");
    }
    struct reader skus = reader_of(buffer_bytes(found.skus));
    line_set_start(&ledger->lines, found.count);
    while (reader_left(&skus) > 0) {
        line_set_add(&ledger->lines, read_bytes16(&skus), count->warehouse, 0);
    }
    return ledger_load_stocks(ledger, error);
}

/* ---- can they be posted? ---- */

bool ledger_count_is_stale(const struct count_record *count, const struct count_line *line,
                           const struct stock_record *stock)
{
    return line->version == 0 || line->version < stock->counted_version ||
           (count->strict && line->version != stock->version);
}

/* What the stock becomes. */
static int64_t counted_on_hand(const struct count_line *line, const struct stock_record *stock)
{
    int64_t held_against = PLANTED(COUNT_FORGETS_SALES) ? stock->on_hand : line->expected;
    int64_t on_hand = stock->on_hand + line->counted - held_against;
    return on_hand > 0 ? on_hand : 0;
}

/* Does the line change its stock by more than one person may, and has the same one counted it who
 * posts it? */
static bool needs_another(const struct ledger *ledger, const struct ledger_command *command,
                          const struct count_line *line)
{
    int64_t most = ledger->settings.largest_adjustment;
    int64_t change = line->counted - line->expected;
    bool is_large = most != 0 && (change > most || -change > most);
    return is_large && ledger->settings.larger_adjustments_wait != 0 &&
           (command->actor.len == 0 || line->actor.len == 0 ||
            bytes_equal(command->actor, line->actor));
}

static bool judge_lines(struct ledger *ledger, const struct ledger_command *command,
                        struct error *error)
{
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        struct summed_line *line = &ledger->lines.items[i];
        const struct stock_record *stock = &ledger->stocks.items[i].record;
        struct count_line_slot slot;
        if (!ledger_load_count_line(ledger, line->sku, &slot, error)) {
            return false;
        }
        line->quantity = slot.record.counted;
        line->available = stock->on_hand;
        if (!slot.record.is_counted) {
            line->reason = LEDGER_SKU_NOT_FOUND;
        } else if (slot.record.is_posted) {
            continue; /* nothing is left to do */
        } else if (ledger_count_is_stale(&ledger->count.record, &slot.record, stock)) {
            line->reason = LEDGER_COUNT_STALE;
        } else if (counted_on_hand(&slot.record, stock) > LIMIT_QUANTITY) {
            line->reason = LEDGER_OVERFLOW;
        } else if (needs_another(ledger, command, &slot.record)) {
            line->reason = LEDGER_NOT_APPROVED;
        }
    }
    return true;
}

static const char *words_of(enum ledger_verdict verdict)
{
    return verdict == LEDGER_SKU_NOT_FOUND ? "a line specifies a SKU that was not counted"
           : verdict == LEDGER_COUNT_STALE ? "a stock level was corrected after it was counted (or "
                                             "changed, in a strict count); count it again"
           : verdict == LEDGER_NOT_APPROVED
               ? "a line's difference exceeds the setting largest_adjustment: it must be posted by "
                 "someone other than the person who counted it, and both must set actor"
               : NULL;
}

/* ---- posting ---- */

static bool post_line(struct ledger *ledger, const struct ledger_command *command, uint32_t i,
                      struct error *error)
{
    const struct summed_line *line = &ledger->lines.items[i];
    struct stock_slot *stock = &ledger->stocks.items[i];
    struct count_line_slot slot;
    if (!ledger_load_count_line(ledger, line->sku, &slot, error)) {
        return false;
    }
    if (slot.record.is_posted) {
        return true;
    }
    struct count_line posted = slot.record;
    struct stock_change change = {.op = HISTORY_COUNT,
                                  .on_hand = counted_on_hand(&slot.record, &stock->record) -
                                             stock->record.on_hand,
                                  .order_id = command->count_id,
                                  .command = command};
    posted.is_posted = true;
    ledger_note_counted(ledger, stock, change.on_hand != 0);
    return (change.on_hand != 0
                ? ledger_change_stock(ledger, line->sku, line->warehouse, stock, &change, error)
                : ledger_save_stock(ledger, line->sku, line->warehouse, stock, error)) &&
           ledger_save_count_line(ledger, line->sku, &slot, &posted, error);
}

/* Stocks of which orders hold more than there is now. */
static void tell_overcommitted(struct ledger *ledger, struct ledger_result *result)
{
    struct failed_lines *told = &ledger->failed;
    uint32_t count = 0;
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        const struct summed_line *line = &ledger->lines.items[i];
        const struct stock_record *stock = &ledger->stocks.items[i].record;
        if (stock_overcommitted(stock) > 0) {
            told->items = array_grow(told->items, &told->capacity, count + 1, sizeof *told->items);
            told->items[count++] =
                (struct ledger_failed_line){line->sku, line->warehouse, stock->reserved,
                                            stock->on_hand, LEDGER_INSUFFICIENT_STOCK};
        }
    }
    result->failed_lines = told->items;
    result->failed_line_count = count;
}

static bool post(struct ledger *ledger, const struct ledger_command *command,
                 struct ledger_result *result, struct error *error)
{
    struct count_record *count = &ledger->count.record;
    bool is_whole = command->line_count == 0;
    if (!(is_whole ? find_waiting(ledger, error) : ledger_load_counted(ledger, command, error)) ||
        !judge_lines(ledger, command, error)) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        result->words = words_of(result->verdict);
        return true;
    }
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        if (!post_line(ledger, command, i, error)) {
            return false;
        }
    }
    if (is_whole && ledger->lines.count > 0) {
        count->waiting_from = ledger->lines.items[ledger->lines.count - 1].sku;
    }
    if (is_whole && count->totals.counted > 0 && count->totals.posted == count->totals.counted) {
        count->state = COUNT_POSTED;
        count->closed_ms = ledger_now_ms(ledger);
    }
    tell_overcommitted(ledger, result);
    result->verdict = LEDGER_OK;
    return ledger_save_count(ledger, command->count_id, error);
}

bool ledger_post_count(struct ledger *ledger, const struct ledger_command *command,
                       struct ledger_result *result, struct error *error)
{
    if (!ledger_load_count(ledger, command->count_id, error)) {
        return false;
    }
    if (ledger_count_is_open(ledger, result) && !post(ledger, command, result, error)) {
        return false;
    }
    ledger_show_count(ledger, result);
    return true;
}

OLD_STYLE_COMMAND(post_count)
