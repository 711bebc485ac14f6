/*
 * view_breaks.c - throttles a slow read to about half of one CPU. After each slice of work, the
 * read sleeps for as long as the slice took, up to MAX_PAUSE_NS. If the CPUs are busy, the slices
 * take longer, and so do the pauses.
 */
#include "view_breaks.h"

#include <time.h>

#define MAX_PAUSE_NS UINT64_C(100000000)

static uint64_t now_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

static bool pause_read(void *context)
{
    struct view_breaks *throttle = context;
    uint64_t worked_ns = now_ns() - throttle->since_ns;
    if (atomic_load(&throttle->read->stop)) {
        return false;
    }
    uint64_t pause_ns = worked_ns < MAX_PAUSE_NS ? worked_ns : MAX_PAUSE_NS;
    nanosleep(&(struct timespec){.tv_nsec = (long)pause_ns}, NULL);
    throttle->since_ns = now_ns();
    return true;
}

void view_breaks_begin(struct view_breaks *throttle, struct view_read *read)
{
    *throttle =
        (struct view_breaks){.breaks = {pause_read, throttle}, .read = read, .since_ns = now_ns()};
}
