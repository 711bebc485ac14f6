/*
 * amount.h - numbers with units, as people write sizes and durations: 64MiB, 500ms, 1h30m.
 */
#ifndef BASE_AMOUNT_H
#define BASE_AMOUNT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Tables run from the smallest unit to the largest, and end with a name that is NULL. */
struct amount_unit {
    const char *name;
    uint64_t size;
};

extern const struct amount_unit amount_bytes[]; /* B, KiB, MiB, GiB, TiB */
extern const struct amount_unit amount_ms[];    /* ms, s, m, h, d */

/* Numbers that each have a unit, summed, blanks between number and unit allowed; or one number
 * without a unit, which counts `bare` each. False: another form, or more than 2^64-1. */
bool amount_parse(const char *text, const struct amount_unit *units, uint64_t bare,
                  uint64_t *amount);

/* "64MiB": in the largest unit that leaves no rest. Room for 32 characters is always enough. */
void amount_print(uint64_t amount, const struct amount_unit *units, char *out, size_t size);

#endif
