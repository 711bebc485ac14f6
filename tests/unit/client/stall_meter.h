/*
 * stall_meter.h - measures how long the machine delays this process, so that a check is repeated
 * only after a stall that was observed. The kernel reports the waits for a processor; a sleeping
 * thread sees the rest, such as a paused virtual machine.
 */
#ifndef STALL_METER_H
#define STALL_METER_H

#include <glob.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "client_fixture.h"

#define STALL_METER_TICK_NS 2000000

struct stall_meter {
    pthread_t sleeper;
    atomic_bool is_over;
    int64_t longest_ns;
    int64_t queued_before_ns;
};

static inline int64_t stall_meter_now_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

/* The time that this process's threads have spent waiting for a processor. */
static inline int64_t stall_meter_queued_ns(void)
{
    glob_t found = {0};
    int64_t total = 0;
    (void)glob("/proc/self/task/*/schedstat", 0, NULL, &found); /* none: no scheduler statistics */
    for (size_t i = 0; i < found.gl_pathc; i++) {
        char line[96];
        FILE *file = fopen(found.gl_pathv[i], "re");
        if (file == NULL) {
            continue; /* the thread has exited */
        }
        const char *second = fgets(line, sizeof line, file) != NULL ? strchr(line, ' ') : NULL;
        total += second != NULL ? strtoll(second, NULL, 10) : 0;
        (void)fclose(file);
    }
    globfree(&found);
    return total;
}

static inline void *stall_meter_sleep(void *argument)
{
    struct stall_meter *meter = argument;
    for (int64_t last = stall_meter_now_ns(); !atomic_load(&meter->is_over);) {
        nanosleep(&(struct timespec){.tv_nsec = STALL_METER_TICK_NS}, NULL);
        int64_t now = stall_meter_now_ns();
        if (now - last - STALL_METER_TICK_NS > meter->longest_ns) {
            meter->longest_ns = now - last - STALL_METER_TICK_NS;
        }
        last = now;
    }
    return NULL;
}

static inline void stall_meter_start(struct stall_meter *meter)
{
    *meter = (struct stall_meter){.queued_before_ns = stall_meter_queued_ns()};
    assert_int_equal(pthread_create(&meter->sleeper, NULL, stall_meter_sleep, meter), 0);
}

/* Returns the delay since the start, in milliseconds. */
static inline int64_t stall_meter_stop(struct stall_meter *meter)
{
    atomic_store(&meter->is_over, true);
    assert_int_equal(pthread_join(meter->sleeper, NULL), 0);
    int64_t queued_ns = stall_meter_queued_ns() - meter->queued_before_ns;
    return (queued_ns > meter->longest_ns ? queued_ns : meter->longest_ns) / 1000000;
}

#endif
