/*
 * numbers.h - the minimum and maximum of quantities and times.
 */
#ifndef LEDGER_NUMBERS_H
#define LEDGER_NUMBERS_H

#include <stdint.h>

static inline int64_t smaller(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static inline int64_t larger(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static inline int64_t clamp(int64_t value, int64_t minimum, int64_t maximum)
{
    return smaller(larger(value, minimum), maximum);
}

/* Returns the number that is farther from 0. */
static inline int64_t larger_magnitude(int64_t a, int64_t b)
{
    return larger(b, -b) > larger(a, -a) ? b : a;
}

#endif
