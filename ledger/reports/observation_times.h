/* observation_times.h - the times of the counts and SetStocks in one stock level's history. */
#ifndef LEDGER_REPORTS_OBSERVATION_TIMES_H
#define LEDGER_REPORTS_OBSERVATION_TIMES_H

#include "commands/lines.h"

/* Initialize it to zero, and free `items`. */
struct observation_times {
    int64_t *items; /* ascending */
    uint32_t count;
    uint32_t capacity;
};

/* Ignores a time that is not later than the last one. */
static inline void observation_times_add(struct observation_times *times, int64_t time_ms)
{
    if (times->count == 0 || time_ms > times->items[times->count - 1]) {
        times->items =
            array_grow(times->items, &times->capacity, times->count + 1, sizeof *times->items);
        times->items[times->count++] = time_ms;
    }
}

/* Returns the position of the first time at or after time_ms, or times->count if there is none. */
static inline uint32_t observation_times_find(const struct observation_times *times,
                                              int64_t time_ms)
{
    uint32_t low = 0;
    uint32_t high = times->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (times->items[middle] < time_ms) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

#endif
