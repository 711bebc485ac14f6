/*
 * warehouse.c - error hints for users who write "apple@2" to mean the SKU apple in warehouse 2.
 */
#include "warehouse.h"

#include <inttypes.h>

#include "output/table.h"

/* The parts of a name such as "apple@2". `sku` is empty if the name does not have that form. */
struct sku_parts {
    struct bytes sku;
    int64_t warehouse;
};

static struct sku_parts split_sku(const char *text)
{
    struct sku_parts parts = {0};
    struct error ignored;
    const char *at = strrchr(text, '@');
    /* The '@' must be followed directly by a digit, not by a sign. */
    if (at != NULL && at[1] >= '0' && at[1] <= '9' &&
        parse_number("", at + 1, 0, UINT32_MAX, &parts.warehouse, &ignored)) {
        parts.sku = bytes_of(text, (size_t)(at - text));
    }
    return parts;
}

bool sku_has_warehouse_suffix(const char *sku)
{
    return split_sku(sku).sku.len > 0;
}

static void append_hint_prefix(struct buffer *out, const struct sku_parts *parts)
{
    buffer_printf(out, "; for ");
    append_name(out, parts->sku);
    buffer_printf(out, " in warehouse %" PRId64 ", use ", parts->warehouse);
}

void warehouse_append_hint(struct buffer *out, const char *sku)
{
    struct sku_parts parts = split_sku(sku);
    if (parts.sku.len > 0) {
        append_hint_prefix(out, &parts);
        buffer_printf(out, "--warehouse %" PRId64, parts.warehouse);
    }
}

void warehouse_append_line_hint(struct buffer *out, const char *sku, int64_t quantity)
{
    struct sku_parts parts = split_sku(sku);
    if (parts.sku.len > 0) {
        append_hint_prefix(out, &parts);
        append_name(out, parts.sku);
        buffer_printf(out, "=%" PRId64 "@%" PRId64, quantity, parts.warehouse);
    }
}
