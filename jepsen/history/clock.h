/*
 * clock.h - the clock for a run's history, schedule and time limits.
 *
 * This is the machine's monotonic clock, which the injected clock faults do not affect. The
 * functions may be called from any thread and from signal handlers.
 */
#ifndef JEPSEN_CLOCK_H
#define JEPSEN_CLOCK_H

#include <assert.h>
#include <stdint.h>
#include <time.h>

static inline int64_t clock_read_ns(clockid_t clock)
{
    struct timespec now;
    int status = clock_gettime(clock, &now);
    assert(status == 0);
    (void)status;
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

static inline int64_t clock_now_ns(void)
{
    return clock_read_ns(CLOCK_MONOTONIC);
}

/* Returns the calling thread's CPU time, for work limits that must not depend on machine load. */
static inline int64_t clock_cpu_ns(void)
{
    return clock_read_ns(CLOCK_THREAD_CPUTIME_ID);
}

static inline int64_t clock_now_ms(void)
{
    return clock_now_ns() / 1000000;
}

#endif
