/*
 * view_breaks.c - pauses a slow read after each slice of work, in proportion to the CPU time that
 * the rest of the node uses. On an idle node, the read runs at full speed. On a busy node, it
 * sleeps three times as long as the slice took, and so uses at most a quarter of one CPU.
 *
 * Such reads count as load for each other only while the node has other work. Two reads
 * therefore leave CPU time for that work, but do not pause on an idle node.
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
    /* The node is idle if its other work took less than a fiftieth of the last window. */
    WINDOW_NS = 100000000,
    IDLE_DIVISOR = 50,
};

static int64_t read_clock_ns(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

/* The CPU time of all throttled reads in this process, up to their last pauses. */
static _Atomic int64_t throttled_ns;

static struct load_sample take_sample(const struct load_sample *last)
{
    struct load_sample now = {.own_ns = read_clock_ns(CLOCK_THREAD_CPUTIME_ID),
                              .wall_ns = read_clock_ns(CLOCK_MONOTONIC)};
    atomic_fetch_add(&throttled_ns, now.own_ns - last->own_ns);
    int64_t process_ns = read_clock_ns(CLOCK_PROCESS_CPUTIME_ID);
    int64_t work_ns = process_ns - atomic_load(&throttled_ns);
    now.others_ns = process_ns - now.own_ns;
    /* Another read's unfinished slice is included until that read pauses. If work_ns could then
     * fall, each of its slices would count as new work. */
    now.work_ns = work_ns > last->work_ns ? work_ns : last->work_ns;
    return now;
}

int64_t view_breaks_load_ns(struct view_breaks *throttle, struct load_sample now)
{
    int64_t window_ns = now.wall_ns - throttle->window.wall_ns;
    if (window_ns >= WINDOW_NS) {
        throttle->is_idle = now.work_ns - throttle->window.work_ns < window_ns / IDLE_DIVISOR;
        throttle->window = now;
    }
    int64_t load_ns = throttle->is_idle ? now.work_ns - throttle->last.work_ns
                                        : now.others_ns - throttle->last.others_ns;
    throttle->last = now;
    return load_ns;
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
    struct load_sample now = take_sample(&throttle->last);
    int64_t pause_ns =
        view_breaks_pause_ns(now.wall_ns - throttle->since_ns, view_breaks_load_ns(throttle, now));
    if (pause_ns > 0) {
        nanosleep(&(struct timespec){.tv_nsec = (long)pause_ns}, NULL);
    }
    throttle->since_ns = read_clock_ns(CLOCK_MONOTONIC);
    return true;
}

void view_breaks_begin(struct view_breaks *throttle, struct view_read *read)
{
    const struct load_sample now =
        take_sample(&(struct load_sample){.own_ns = read_clock_ns(CLOCK_THREAD_CPUTIME_ID)});
    *throttle = (struct view_breaks){.breaks = {pause_read, throttle},
                                     .read = read,
                                     .last = now,
                                     .window = now,
                                     .since_ns = now.wall_ns};
}
