/* derived_id.c - see derived_id.h. */
#include "base/derived_id.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/limits.h"

struct derived_id_digits derived_id_digits(struct hash128 hash)
{
    struct derived_id_digits digits;
    snprintf(digits.text, sizeof digits.text, "%016" PRIx64 "%016" PRIx64, hash.high, hash.low);
    return digits;
}

bool derived_id_is_opaque(const char *id)
{
    static const char *const prefixes[] = {DERIVED_ID_LONG_EVENT, DERIVED_ID_WAITED,
                                           DERIVED_ID_LATE, DERIVED_ID_ROLLBACK, DERIVED_ID_REBACK};
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++) {
        size_t len = strlen(prefixes[i]);
        if (strncmp(id, prefixes[i], len) == 0 && strlen(id + len) == DERIVED_ID_DIGITS &&
            strspn(id + len, "0123456789abcdef") == DERIVED_ID_DIGITS) {
            return true;
        }
    }
    return false;
}

struct hash128 derived_id_add_line(struct hash128 hash, struct bytes sku, uint32_t warehouse,
                                   int64_t quantity)
{
    char text[64];
    snprintf(text, sizeof text, "%" PRIu32 " %" PRId64, warehouse, quantity);
    return hash128_add(hash, hash128_of_pair(sku, bytes_of_string(text)));
}

struct hash128 derived_id_add_lot(struct hash128 hash, struct bytes lot, struct bytes sku,
                                  uint32_t warehouse, int64_t quantity)
{
    char text[LIMIT_ID_BYTES + 64]; /* only the SKU of an invalid command is cut off */
    snprintf(text, sizeof text, "lot %" PRIu32 " %" PRId64 " %.*s", warehouse, quantity,
             (int)sku.len, sku.len > 0 ? (const char *)sku.data : "");
    return hash128_add(hash, hash128_of_pair(lot, bytes_of_string(text)));
}
