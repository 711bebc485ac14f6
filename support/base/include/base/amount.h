/* amount.h - parses and prints sizes and durations with units, such as 64MiB, 500ms and 1h30m. */
#ifndef BASE_AMOUNT_H
#define BASE_AMOUNT_H

#include <stddef.h>
#include <stdint.h>

/* A table of units is sorted from smallest to largest, and ends with a NULL name. */
struct amount_unit {
    const char *name;
    uint64_t size;
};

extern const struct amount_unit amount_bytes[]; /* B, KiB, MiB, GiB, TiB */
extern const struct amount_unit amount_ms[];    /* ms, s, m, h, d */

/* Parses one or more numbers with units, and adds them up. Spaces may separate a number from its
 * unit. A single number without a unit is also accepted, and is multiplied by `default_multiplier`.
 * Returns false if the text is malformed or the result exceeds 2^64-1. */
bool amount_parse(const char *text, const struct amount_unit *units, uint64_t default_multiplier,
                  uint64_t *amount);

/* Prints the amount in the largest unit that divides it evenly, such as "64MiB". A buffer of 32
 * bytes is always enough. */
void amount_print(uint64_t amount, const struct amount_unit *units, char *out, size_t size);

#endif
