/*
 * cell_time.h - points in time and spans of it as they stand in tables: cell.h has the rules.
 */
#ifndef CLUSTER_CELL_TIME_H
#define CLUSTER_CELL_TIME_H

#include "base/bytes.h"
#include "base/error.h"

/* 2026-11-20 07:35, or with the day as 2026/11/20 or 20.11.2026; with seconds and a fraction of
 * them where there are some, and with a zone, Z or +01:00; without one it is this machine's time. A
 * T may stand in place of the blank. Ten digits are seconds since 1970, thirteen are milliseconds.
 * Refused: 01/02/2026 (which of them is the month?), and a day without a time. */
bool cell_time(struct bytes cell, int64_t *time_ms, struct error *error);

/* From now on a time without a zone, and each that is shown, is of this one: UTC, +08:00, or a name
 * such as Asia/Shanghai. Before the first thread begins. */
bool cell_time_set_zone(const char *zone, struct error *error);

/* 30m, 1h30m, 7d; a number alone counts seconds. At least 1 ms. */
bool cell_span(struct bytes cell, int64_t *span_ms, struct error *error);

#endif
