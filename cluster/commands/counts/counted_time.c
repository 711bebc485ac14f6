/*
 * counted_time.c - checks that the time given for a stock count (stocktake) is precise enough.
 *
 * A time such as 14:05 stands for a period. If a stock level changed ("moved") in that period, it
 * is unknown whether the shelf was counted before or after the change. A change is detected in
 * the history of that period.
 *
 * If the history of that period has been purged, no change is detected, and the ledger refuses the
 * lines with its own message.
 */
#include "counted_time.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/limits.h"
#include "cli/level_reads.h"
#include "cli/moment.h"

#define MINUTE_MS INT64_C(60000)
#define SECOND_MS INT64_C(1000)

bool take_counted_time(struct cli *cli, const char *text, int64_t *time_ms)
{
    /* Accepts "now", a time with a colon, or a plain number. Values such as "10m" and "today" are
     * too imprecise for a time of counting. */
    bool is_precise_enough = text == NULL || strcmp(text, "now") == 0 ||
                             strchr(text, ':') != NULL || text[strspn(text, "0123456789")] == '\0';
    return is_precise_enough
               ? parse_time_argument(cli, "--counted-at", text, MOMENT_PAST, time_ms)
               : cli_usage_error(
                     cli, "--counted-at must be a time such as 14:05, \"2026-11-20 14:05\" or now");
}

bool counted_time_is_minute(int64_t time_ms)
{
    return time_ms % MINUTE_MS == 0;
}

/* A stock level must be the same at both times. */
struct counted_period {
    struct counted_sku *counted;
    int64_t from_ms;
    int64_t to_ms;
    int64_t change;
    bool is_created;
};

/* Chooses the period in which the stock level must not have changed:
 * - For a time such as 14:05, the period is that whole minute.
 * - A time such as 14:05:30 means exactly 14:05:30.999, so the period is empty.
 * If the stocktake was opened after the period, the period is extended to opened_ms. */
static struct counted_period period_of(struct counted_sku *counted, int64_t opened_ms)
{
    int64_t time_ms = counted->time_ms;
    bool is_minute = counted_time_is_minute(time_ms);
    int64_t from_ms = is_minute ? time_ms : time_ms + SECOND_MS - 1;
    int64_t to_ms = is_minute ? time_ms + MINUTE_MS - 1 : from_ms;
    return (struct counted_period){
        .counted = counted, .from_ms = from_ms, .to_ms = MAX(to_ms, opened_ms)};
}

static bool is_within(const struct counted_period *period, int64_t time_ms)
{
    return time_ms > period->from_ms && time_ms <= period->to_ms;
}

static void add_change(void *by_level, uint32_t level, const hf_v1_history_row *row)
{
    struct counted_period *period = ((struct counted_period **)by_level)[level];
    period->change += is_within(period, row->time_ms) ? row->on_hand_change : 0;
}

/* Reads the history of the stock levels that have changed since their period began. */
static bool compare_periods(struct cli *cli, struct counted_period *periods,
                            const hf_stock_list *levels)
{
    struct level_read read = {.cli = cli};
    struct counted_period **by_level =
        (struct counted_period **)memory_alloc(levels->count * sizeof(void *));
    int64_t from_ms = INT64_MAX - 1;
    int64_t to_ms = 0;
    for (size_t i = 0; i < levels->count; i++) {
        const hf_stock *stock = &levels->items[i].stock;
        if (levels->items[i].verdict == HF_OK && stock->updated_at_ms > periods[i].from_ms) {
            by_level[stock_keys_add(&read.levels, bytes_of_string(stock->sku), stock->warehouse)] =
                &periods[i];
            periods[i].is_created = is_within(&periods[i], stock->created_at_ms);
            from_ms = MIN(from_ms, periods[i].from_ms);
            to_ms = MAX(to_ms, periods[i].to_ms);
        }
    }
    bool is_read = level_read_accept(
        &read, level_read_history(&read, from_ms + 1, to_ms + 1, add_change, (void *)by_level));
    for (size_t i = 0; i < levels->count; i++) {
        bool is_purged = periods[i].from_ms <= read.incomplete_until_ms;
        periods[i].counted->has_moved =
            !is_purged && (periods[i].is_created || periods[i].change != 0);
    }
    free((void *)by_level);
    level_read_free(&read);
    return is_read;
}

static bool check_periods(struct cli *cli, uint32_t warehouse, struct counted_period *periods,
                          size_t count)
{
    hf_stock_key *keys = memory_alloc(count * sizeof *keys);
    hf_stock_list *levels;
    for (size_t i = 0; i < count; i++) {
        keys[i] = (hf_stock_key){periods[i].counted->sku, warehouse};
    }
    hf_verdict verdict = CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, nullptr, &levels));
    if (verdict != HF_OK) {
        cli_fail_call(cli, verdict, levels->message, nullptr);
    }
    bool is_read = verdict == HF_OK && compare_periods(cli, periods, levels);
    hf_free(levels);
    free(keys);
    return is_read;
}

bool counted_time_find_moved(struct cli *cli, int64_t opened_ms, uint32_t warehouse,
                             struct counted_sku *skus, size_t count)
{
    struct counted_period *periods = memory_alloc(LIMIT_QUERY_ITEMS * sizeof *periods);
    bool is_read = true;
    for (size_t next = 0; is_read && next < count;) {
        size_t size = 0;
        for (; next < count && size < LIMIT_QUERY_ITEMS; next++) {
            const struct counted_period period = period_of(&skus[next], opened_ms);
            /* The ledger refuses a time more than a minute before the stocktake was opened. */
            if (period.from_ms < period.to_ms && skus[next].time_ms >= opened_ms - MINUTE_MS) {
                periods[size++] = period;
            }
        }
        is_read = size == 0 || check_periods(cli, warehouse, periods, size);
    }
    free(periods);
    return is_read;
}
