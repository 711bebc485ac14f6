/*
 * view_breaks.c - after each slice of work, a slow read sleeps for as long as the slice took. If
 * the CPUs are busy, the slices take longer, and so do the pauses.
 */
#include "view_breaks.h"

#include <time.h>

#define MAX_BREAK_NS UINT64_C(100000000)

static uint64_t now_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

static bool take_break(void *context)
{
    struct view_breaks *pace = context;
    uint64_t worked_ns = now_ns() - pace->since_ns;
    if (atomic_load(&pace->read->stop)) {
        return false;
    }
    uint64_t rest_ns = worked_ns < MAX_BREAK_NS ? worked_ns : MAX_BREAK_NS;
    nanosleep(&(struct timespec){.tv_nsec = (long)rest_ns}, NULL);
    pace->since_ns = now_ns();
    return true;
}

void view_breaks_begin(struct view_breaks *pace, struct view_read *read)
{
    *pace = (struct view_breaks){.breaks = {take_break, pace}, .read = read, .since_ns = now_ns()};
}
