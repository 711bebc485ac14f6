/* cell_time.h - parses timestamps and durations in table cells. The conventions of cell.h apply. */
#ifndef CLUSTER_CELL_TIME_H
#define CLUSTER_CELL_TIME_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/local_time.h"

/*
 * Parses a timestamp such as 2026-11-20 07:35.
 * - The date may also be written 2026/11/20, 20.11.2026, 20 Nov 2026, "Nov 20, 2026", 20/11/2026 or
 *   11/20/2026. A T may replace the space after the date.
 * - Chinese dates and times are accepted, as are 2026.11.20 and the digits of 20261120073500.
 * - Seconds, a fraction, AM or PM, and a zone (Z or +01:00) are optional. A time without a zone is
 *   local time.
 * - A 10-digit number is Unix time in seconds, and a 13-digit number is Unix time in milliseconds.
 *
 * Rejects a date without a time, and an ambiguous date such as 01/02/2026 unless the date order has
 * been set. Also rejects a local time that occurs twice or never because the clocks change, and
 * any local time if TZ is not a known zone.
 */
[[nodiscard]] bool cell_time(struct bytes cell, int64_t *time_ms, struct error *error);

/* Like cell_time, but accepts every local time; see local_time_check. */
[[nodiscard]] bool cell_time_readings(struct bytes cell, struct time_readings *out,
                                      struct error *error);

/* The process-wide rule for reading an ambiguous date such as 01/02/2026. */
enum date_order { DATE_ORDER_UNKNOWN, DATE_ORDER_DAY_FIRST, DATE_ORDER_MONTH_FIRST };
void cell_time_set_date_order(enum date_order order);
enum date_order cell_time_date_order(void);

/* Sets the time zone of the process, which applies to times that are parsed without a zone and to
 * all printed times. `zone` is UTC, an offset such as +08:00, or a name such as Asia/Shanghai. Call
 * this before starting any thread. */
[[nodiscard]] bool cell_time_set_zone(const char *zone, struct error *error);

/* Parses a duration of at least 1 ms, such as 30m, 1h30m or 7d. A bare number means seconds. */
[[nodiscard]] bool cell_duration(struct bytes cell, int64_t *span_ms, struct error *error);

#endif
