/* shop_values.h - converts ids, numbers and times between the shops' formats and the ledger's. */
#ifndef GATEWAY_SHOP_VALUES_H
#define GATEWAY_SHOP_VALUES_H

#include "google/protobuf/timestamp.pb-c.h"
#include "job.h"

/* Returns the SKU for a numeric product id, which is the id in decimal. For an id below 1, returns
 * "", which the ledger refuses. */
const char *shop_sku(struct job *job, int64_t id);
/* Returns the numeric product id for a SKU, or 0 if the SKU is not a number. */
int64_t shop_id(const char *sku);

/* Clamps the value to the range of int32_t. */
int32_t shop_int32(int64_t value);

/* The default and maximum number of rows in a page. shop_page_size applies both to the size that a
 * caller has requested. */
#define SHOP_PAGE_ROWS     20
#define SHOP_PAGE_MAX_ROWS 100
int64_t shop_page_size(int32_t wanted);

/* Converts seconds to milliseconds. To avoid overflow, values beyond about 146 million years are
 * clamped. */
int64_t shop_ms(int64_t seconds);

/* Fills in `time` and returns it. Returns NULL if `ms` is 0, so that the field is omitted. */
Google__Protobuf__Timestamp *shop_time(Google__Protobuf__Timestamp *time, int64_t ms);
/* Converts a timestamp to Unix milliseconds. Returns 0 if `time` is NULL. */
int64_t shop_time_ms(const Google__Protobuf__Timestamp *time);

#endif
