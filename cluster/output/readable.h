/*
 * readable.h - formats numbers, sizes and times for people to read. The formats that programs rely
 * on are in json.h.
 */
#ifndef CLUSTER_READABLE_H
#define CLUSTER_READABLE_H

#include <stdint.h>

#define READABLE_BYTES 48

/* Formats a number with thousands separators, such as "1,234,567". */
const char *readable_number(int64_t number, char out[READABLE_BYTES]);
/* Returns the singular `one` if the number is 1, or else the plural `many`. */
const char *readable_plural(uint64_t number, const char *one, const char *many);
/* Formats a number with `digits` decimal places, such as "1,234.500". */
const char *readable_decimal(double number, int digits, char out[READABLE_BYTES]);
/* Formats a size in binary units, such as "74.2 GiB". */
const char *readable_size(uint64_t bytes, char out[READABLE_BYTES]);
/* Formats a time in the local zone, with its offset, such as "2026-11-20 08:35:00 +01:00". */
const char *readable_time(int64_t time_ms, char out[READABLE_BYTES]);
/* Like readable_time, but without the offset, for table columns. */
const char *readable_local_time(int64_t time_ms, char out[READABLE_BYTES]);

#endif
