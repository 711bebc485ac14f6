/* arrays.h - helpers for the growable arrays that hold the results of a listing. */
#ifndef ARCHIVE_ARRAYS_H
#define ARCHIVE_ARRAYS_H

#include <stdlib.h>

#include "base/bytes.h"

/* Limits the memory used by a listing. */
#define MAX_LISTED_OBJECTS (8u << 20)

/* Grows the array, if necessary, to hold one more item, and returns it. The capacity is always
 * `count` rounded up to a power of two, so it need not be stored. */
static inline void *array_grow(void *items, size_t count, size_t item_size)
{
    /* True if `count` is 0 or a power of two. */
    bool is_full = (count & (count - 1)) == 0;
    return is_full ? memory_realloc(items, (count == 0 ? 1 : 2 * count) * item_size) : items;
}

static inline void array_sort(void *items, size_t count, size_t item_size,
                              int (*compare)(const void *, const void *))
{
    if (count > 1) {
        qsort(items, count, item_size, compare);
    }
}

static inline int compare_u64(uint64_t a, uint64_t b)
{
    return (a > b) - (a < b);
}

#endif
