/*
 * readable.h - numbers, sizes and times as people read them. JSON has its own forms (json.h), which
 * programs rely on.
 */
#ifndef CLUSTER_READABLE_H
#define CLUSTER_READABLE_H

#include <stdint.h>

#define READABLE_BYTES 48

/* "1,234,567" */
const char *readable_number(int64_t number, char out[READABLE_BYTES]);
/* The words that go with so many: "SKU", or "SKUs". */
const char *readable_words(uint64_t number, const char *one, const char *many);
/* "1,234.500", with so many digits after the point */
const char *readable_decimal(double number, int digits, char out[READABLE_BYTES]);
/* "74.2 GiB" */
const char *readable_size(uint64_t bytes, char out[READABLE_BYTES]);
/* In the zone of this machine, with its offset: "2026-11-20 08:35:00 +01:00". */
const char *readable_time(int64_t time_ms, char out[READABLE_BYTES]);
/* The same without the offset, for columns. */
const char *readable_local_time(int64_t time_ms, char out[READABLE_BYTES]);

#endif
