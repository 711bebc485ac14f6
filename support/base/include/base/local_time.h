/*
 * local_time.h - converts local times to Unix time without guessing. libc silently reads an unknown
 * time zone as UTC, and mktime silently picks one meaning of a time at which the clocks change.
 *
 * Threads: safe on any thread, as long as no thread changes the environment.
 */
#ifndef BASE_LOCAL_TIME_H
#define BASE_LOCAL_TIME_H

#include <stdint.h>
#include <time.h>

#include "base/error.h"

/* The instants that a timestamp can mean. Normally both are the same. They differ for a local
 * time in the hour in which the clocks change. One instant then uses the UTC offset before the
 * change, and the other uses the offset after it. */
struct time_readings {
    int64_t earlier_ms;
    int64_t later_ms;
    bool is_skipped; /* this local time never occurs, because the clocks jump over it */
    bool is_local;   /* the timestamp has no zone, so the instants depend on TZ */
};

/* Finds the Unix times at which the local clock shows `wall`. `wall` is the local date and time,
 * converted to seconds as if it were UTC. */
struct time_readings local_time_readings(time_t wall);

/* Fails unless the readings are one certain instant. The error is a predicate, such as "is
 * ambiguous", and suggests how to add an offset to `timestamp`. */
[[nodiscard]] bool local_time_check(const struct time_readings *readings, const char *timestamp,
                                    struct error *error);

/* Fails if TZ is set, but is neither a known zone nor a POSIX rule. The error is a predicate. */
[[nodiscard]] bool local_time_check_zone(struct error *error);

/* Returns whether libc finds a zone with this name or absolute path. It honors TZDIR. */
bool local_time_is_zone(const char *name);

#endif
