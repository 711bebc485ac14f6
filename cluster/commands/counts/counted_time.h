/*
 * counted_time.h - parses the time at which stock was counted, and detects when it is too
 * imprecise.
 *
 * People usually record only the minute. A sale in that minute may have happened before or after
 * the shelf was counted, and a wrong guess makes the count wrong by the units sold. A time on the
 * full minute therefore means that whole minute, and is accepted only for stock levels that did not
 * change during it.
 *
 * The counting time may also be earlier than the time at which the stocktake was opened in the
 * ledger (opened_ms). Ledger versions below 5 then use the opening time instead. That is correct
 * only if the stock level did not change between the two times.
 */
#ifndef CLUSTER_COUNTED_TIME_H
#define CLUSTER_COUNTED_TIME_H

#include "cli/cli.h"

/* Parses the value of --counted-at: "now", a date with a time, or a time of day such as 14:05 or
 * 14:05:30, which means its most recent occurrence. Sets *time_ms to 0 if `text` is NULL. Returns
 * false after reporting an error. */
bool take_counted_time(struct cli *cli, const char *text, int64_t *time_ms);

/* Returns true if the time is on a full minute, such as 14:05:00. */
bool counted_time_is_minute(int64_t time_ms);

struct counted_sku {
    const char *sku;
    int64_t time_ms;
    bool
        has_moved; /* its stock level changed during the period in which it may have been counted */
};

/* Sets has_moved. Returns false after reporting a failed call. */
[[nodiscard]] bool counted_time_find_moved(struct cli *cli, int64_t opened_ms, uint32_t warehouse,
                                           struct counted_sku *skus, size_t count);

#endif
