/*
 * shop_values.c - conversions between the shops' formats and the ledger's. None of them reports an
 * error, because the ledger validates the results.
 */
#include "shop_values.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

const char *shop_sku(struct job *job, int64_t id)
{
    return id > 0 ? job_text(job, "%" PRId64, id) : "";
}

int64_t shop_id(const char *sku)
{
    char *end;
    errno = 0;
    long long id = strtoll(sku, &end, 10);
    return errno == 0 && *sku != '\0' && *end == '\0' ? id : 0;
}

int32_t shop_int32(int64_t value)
{
    if (value > INT32_MAX) {
        return INT32_MAX;
    }
    return value < INT32_MIN ? INT32_MIN : (int32_t)value;
}

int64_t shop_page_size(int32_t wanted)
{
    if (wanted <= 0) {
        return SHOP_PAGE_ROWS;
    }
    return wanted < SHOP_PAGE_MAX_ROWS ? wanted : SHOP_PAGE_MAX_ROWS;
}

int64_t shop_ms(int64_t seconds)
{
    /* Use only half of the range, so that callers can add to the result. */
    const int64_t max = INT64_MAX / 2 / 1000;
    if (seconds > max) {
        seconds = max;
    } else if (seconds < -max) {
        seconds = -max;
    }
    return 1000 * seconds;
}

Google__Protobuf__Timestamp *shop_time(Google__Protobuf__Timestamp *time, int64_t ms)
{
    google__protobuf__timestamp__init(time);
    time->seconds = ms / 1000;
    time->nanos = (int32_t)(ms % 1000) * 1000000;
    return ms != 0 ? time : NULL;
}

int64_t shop_time_ms(const Google__Protobuf__Timestamp *time)
{
    return time != NULL ? shop_ms(time->seconds) + time->nanos / 1000000 : 0;
}
