/*
 * cell_time.h - points in time and spans of it as they stand in tables: cell.h has the rules.
 */
#ifndef CLUSTER_CELL_TIME_H
#define CLUSTER_CELL_TIME_H

#include "base/bytes.h"
#include "base/error.h"

/* 2026-11-20 07:35, or with the day as 2026/11/20, 20.11.2026, 20 Nov 2026, Nov 20, 2026,
 * 20/11/2026 or 11/20/2026; optionally with seconds and a fraction, AM or PM, and a zone, Z or
 * +01:00. Without a zone it is this machine's time. A T may replace the space. Ten digits are
 * seconds since 1970, thirteen are milliseconds. Refused: 01/02/2026 (which is the month?), and a
 * day without a time. */
bool cell_time(struct bytes cell, int64_t *time_ms, struct error *error);

/* How 01/02/2026 is read from now on. */
enum date_order { DATE_ORDER_UNKNOWN, DATE_ORDER_DAY_FIRST, DATE_ORDER_MONTH_FIRST };
void cell_time_set_date_order(enum date_order order);

/* From now on a time without a zone, and each that is shown, is of this one: UTC, +08:00, or a name
 * such as Asia/Shanghai. Before the first thread begins. */
bool cell_time_set_zone(const char *zone, struct error *error);

/* 30m, 1h30m, 7d; a number alone counts seconds. At least 1 ms. */
bool cell_span(struct bytes cell, int64_t *span_ms, struct error *error);

#endif
