/* amount.c - parses and prints numbers with units (amount.h). */
#include "base/amount.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <stdio.h>
#include <string.h>

const struct amount_unit amount_bytes[] = {
    {"B", 1},
    {"KiB", UINT64_C(1) << 10},
    {"MiB", UINT64_C(1) << 20},
    {"GiB", UINT64_C(1) << 30},
    {"TiB", UINT64_C(1) << 40},
    {NULL, 0},
};

const struct amount_unit amount_ms[] = {
    {"ms", 1}, {"s", 1000}, {"m", 60000}, {"h", 3600000}, {"d", 86400000}, {NULL, 0},
};

static const struct amount_unit *unit_named(const struct amount_unit *units, const char *name,
                                            size_t len)
{
    for (; units->name != NULL; units++) {
        if (strlen(units->name) == len && memcmp(units->name, name, len) == 0) {
            return units;
        }
    }
    return NULL;
}

bool amount_parse(const char *text, const struct amount_unit *units, uint64_t default_multiplier,
                  uint64_t *amount)
{
    static const char digits[] = "0123456789";
    uint64_t sum = 0;
    /* Each iteration parses one number and its unit, such as the "1h" and the "30m" of "1h30m". */
    const char *at = text;
    do {
        uint64_t number = 0;
        size_t len = strspn(at, digits);
        for (size_t i = 0; i < len; i++) {
            if (ckd_mul(&number, number, UINT64_C(10)) ||
                ckd_add(&number, number, (uint64_t)(at[i] - '0'))) {
                return false;
            }
        }
        /* The unit may be omitted only if the whole text is a single number. */
        bool is_bare = at == text && at[len] == '\0';
        const char *name = at + len + strspn(at + len, " ");
        size_t name_len = strcspn(name, "0123456789 ");
        const struct amount_unit *unit = unit_named(units, name, name_len);
        if (len == 0 || (unit == NULL && !is_bare)) {
            return false;
        }
        uint64_t multiplier = is_bare ? default_multiplier : unit->size;
        if (ckd_mul(&number, number, multiplier) || ckd_add(&sum, sum, number)) {
            return false;
        }
        at = name + name_len;
    } while (*at != '\0');
    *amount = sum;
    return true;
}

void amount_print(uint64_t amount, const struct amount_unit *units, char *out, size_t size)
{
    const struct amount_unit *best = units;
    for (; units->name != NULL; units++) {
        if (amount >= units->size && amount % units->size == 0) {
            best = units;
        }
    }
    snprintf(out, size, "%" PRIu64 "%s", amount / best->size, best->name);
}
