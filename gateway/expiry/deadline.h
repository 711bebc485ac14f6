/* deadline.h - turns a deadline on the monotonic clock into the timeout of a call to the ledger. */
#ifndef GATEWAY_EXPIRY_DEADLINE_H
#define GATEWAY_EXPIRY_DEADLINE_H

#include <stdint.h>
#include <uv.h>

static inline int64_t expiry_monotonic_ms(void)
{
    return (int64_t)(uv_hrtime() / 1000000);
}

/* Returns at least 1, because 0 would select the default timeout. */
static inline uint32_t expiry_time_left_ms(int64_t deadline_ms)
{
    int64_t left_ms = deadline_ms - expiry_monotonic_ms();
    return left_ms > 0 ? (uint32_t)left_ms : 1;
}

#endif
