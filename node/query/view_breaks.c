/*
 * view_breaks.c - pauses a slow read after each slice of work, in proportion to the CPU time that
 * the rest of the node uses. On an idle node, the read runs at full speed. On a busy node, it
 * sleeps three times as long as the slice took, and so uses at most a quarter of one CPU.
 */
#include "view_breaks.h"

#include <time.h>

enum {
    MIN_PAUSE_NS = 200000, /* a shorter pause is not worth a context switch */
    MAX_PAUSE_NS = 100000000,
    MAX_PAUSE_SLICES = 3, /* the longest pause, as a multiple of the slice's duration */
    /* A pause lasts this many times the CPU time that the other threads used during the previous
     * pause and slice. A full pause and its slice span 4 slice lengths. Pauses therefore stay at
     * their maximum if the other threads use 3/8 of one CPU: 2 * 3/8 * 4 = 3 slice lengths. */
    PAUSE_FACTOR = 2,
};

static int64_t read_clock_ns(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

static int64_t other_threads_cpu_ns(void)
{
    int64_t own_ns = read_clock_ns(CLOCK_THREAD_CPUTIME_ID);
    return read_clock_ns(CLOCK_PROCESS_CPUTIME_ID) - own_ns;
}

int64_t view_breaks_pause_ns(int64_t worked_ns, int64_t others_ns)
{
    int64_t longest_ns =
        MAX_PAUSE_SLICES * worked_ns < MAX_PAUSE_NS ? MAX_PAUSE_SLICES * worked_ns : MAX_PAUSE_NS;
    int64_t pause_ns =
        PAUSE_FACTOR * others_ns < longest_ns ? PAUSE_FACTOR * others_ns : longest_ns;
    return pause_ns >= MIN_PAUSE_NS ? pause_ns : 0;
}

static bool pause_read(void *context)
{
    struct view_breaks *throttle = context;
    if (atomic_load(&throttle->read->stop)) {
        return false;
    }
    int64_t others_ns = other_threads_cpu_ns();
    int64_t pause_ns = view_breaks_pause_ns(read_clock_ns(CLOCK_MONOTONIC) - throttle->since_ns,
                                            others_ns - throttle->others_ns);
    if (pause_ns > 0) {
        nanosleep(&(struct timespec){.tv_nsec = (long)pause_ns}, NULL);
    }
    throttle->others_ns = others_ns;
    throttle->since_ns = read_clock_ns(CLOCK_MONOTONIC);
    return true;
}

void view_breaks_begin(struct view_breaks *throttle, struct view_read *read)
{
    *throttle = (struct view_breaks){.breaks = {pause_read, throttle},
                                     .read = read,
                                     .others_ns = other_threads_cpu_ns(),
                                     .since_ns = read_clock_ns(CLOCK_MONOTONIC)};
}
