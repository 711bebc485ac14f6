/* slowness.c - see slowness.h. */
#include "slowness.h"

#include <assert.h>
#include <sys/resource.h>
#include <time.h>

/* Counting a thread's blocks is a system call, so it is repeated only after this much work. */
enum { SAMPLE_NS = 250000 };

/* Nothing else reads this clock, so tests/endurance/cloud_disk.c can advance it alone. */
static uint64_t now_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC_RAW, &now);
    return ((uint64_t)now.tv_sec * 1000000000) + (uint64_t)now.tv_nsec;
}

static long thread_blocks(void)
{
    struct rusage usage;
    /* If a sandbox forbids the call, nothing is ever slow. */
    return getrusage(RUSAGE_THREAD, &usage) == 0 ? usage.ru_nvcsw : 0;
}

bool slowness_begin(struct state_attempt *attempt)
{
    if (attempt == NULL) {
        return true;
    }
    attempt->since_ns = now_ns();
    return !attempt->is_slow;
}

bool slowness_update(struct state_attempt *attempt)
{
    if (attempt == NULL) {
        return true;
    }
    if (attempt->stop != NULL) {
        attempt->is_slow = atomic_load(attempt->stop);
        return !attempt->is_slow;
    }
    uint64_t now = now_ns();
    attempt->spent_ns += now - attempt->since_ns;
    attempt->since_ns = now;
    if (attempt->spent_ns >= UINT64_C(1000000) * SLOW_AFTER_MS &&
        attempt->spent_ns - attempt->sampled_ns >= SAMPLE_NS) {
        long blocks = thread_blocks();
        if (attempt->sampled_ns == 0) {
            attempt->first_blocks = blocks;
        }
        attempt->sampled_ns = attempt->spent_ns;
        attempt->is_slow = blocks - attempt->first_blocks >= SLOW_AFTER_BLOCKS;
    }
    return !attempt->is_slow;
}

bool slowness_give_up(struct state_attempt *attempt, struct error *error)
{
    assert(attempt->is_slow);
    attempt->gave_up = true;
    return error_set(error, "the work waits for the disk too often to run on this thread");
}
