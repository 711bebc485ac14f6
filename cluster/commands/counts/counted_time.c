/*
 * counted_time.c - checks that the time given for a stock count (stocktake) is precise enough.
 *
 * A time such as 14:05 stands for a period. If a stock level changed ("moved") in that period, it
 * is unknown whether the shelf was counted before or after the change. To detect a change, each
 * stock level is read as of the start and the end of the period. This takes two calls for every
 * 1,000 lines.
 *
 * If the history of that period has been purged, no change is detected, and the ledger refuses the
 * lines with its own message.
 */
#include "counted_time.h"

#include <stdlib.h>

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

static void flag_differences(const hf_past_stock_list *before, const hf_past_stock_list *after,
                             bool *moved)
{
    for (size_t i = 0; i < before->count && i < after->count; i++) {
        moved[i] = before->items[i].verdict != after->items[i].verdict ||
                   before->items[i].on_hand != after->items[i].on_hand;
    }
}

/* Sets moved[i] if the stock level keys[i] differs between from_ms and to_ms. `count` is at most
 * LIMIT_PAGE_ROWS. Returns false after reporting a failed call. */
static bool compare_times(struct cli *cli, int64_t from_ms, int64_t to_ms, const hf_stock_key *keys,
                          size_t count, bool *moved)
{
    const int64_t times[] = {from_ms, to_ms};
    hf_past_stock_list *lists[2] = {NULL, NULL};
    hf_verdict verdict = HF_OK;
    for (int i = 0; i < 2 && verdict == HF_OK; i++) {
        verdict = CLI_CALL(
            cli, hf_list_past_stock(cli->client, times[i], keys, count, 0, "", NULL, &lists[i]));
        /* HF_INVALID_ARGUMENT is not a failure: the history of that time may have been purged. */
        if (verdict != HF_OK && verdict != HF_INVALID_ARGUMENT) {
            cli_fail_call(cli, verdict, lists[i]->message, NULL);
        }
    }
    if (verdict == HF_OK) {
        flag_differences(lists[0], lists[1], moved);
    }
    hf_free(lists[0]);
    hf_free(lists[1]);
    return verdict == HF_OK || verdict == HF_INVALID_ARGUMENT;
}

bool counted_time_find_moved(struct cli *cli, int64_t time_ms, int64_t opened_ms,
                             uint32_t warehouse, const hf_line *lines, size_t count, bool *moved)
{
    hf_stock_key keys[LIMIT_PAGE_ROWS];
    bool is_minute = counted_time_is_minute(time_ms);
    /* Choose the period in which the stock levels must not have changed:
     * - For a time such as 14:05, the period is that whole minute.
     * - A time such as 14:05:30 means exactly 14:05:30.999, so the period is empty.
     * If the stocktake was opened after the period, the period is extended to opened_ms. */
    int64_t from_ms = is_minute ? time_ms : time_ms + SECOND_MS - 1;
    int64_t to_ms = is_minute ? time_ms + MINUTE_MS - 1 : from_ms;
    if (opened_ms > to_ms) {
        to_ms = opened_ms;
    }
    /* No check is needed for a time more than a minute before the stocktake was opened, because the
     * ledger refuses such a time. */
    bool skips_check = from_ms >= to_ms || time_ms < opened_ms - MINUTE_MS;
    memset(moved, 0, count * sizeof *moved);
    if (skips_check) {
        return true;
    }
    for (size_t first = 0; first < count; first += LIMIT_PAGE_ROWS) {
        size_t batch_size = count - first < LIMIT_PAGE_ROWS ? count - first : LIMIT_PAGE_ROWS;
        for (size_t i = 0; i < batch_size; i++) {
            keys[i] = (hf_stock_key){lines[first + i].sku, warehouse};
        }
        if (!compare_times(cli, from_ms, to_ms, keys, batch_size, moved + first)) {
            return false;
        }
    }
    return true;
}
