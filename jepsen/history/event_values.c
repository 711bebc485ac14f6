/* event_values.c - parses single values in the maps of an event (see event_reading.h). */
#include "base/limits.h"
#include "event_reading.h"

bool reading_fail(struct reading *reading, const char *key, const char *wanted)
{
    return error_set(reading->error, ":%s is not %s", key, wanted);
}

/* ---- scalar values ---- */

bool reading_integer(struct reading *reading, uint32_t map, const char *key, int64_t minimum,
                     int64_t *value)
{
    uint32_t node = edn_get(reading->edn, map, key);
    if (node == EDN_NONE || edn_at(reading->edn, node)->kind == EDN_NIL) {
        return true;
    }
    if (edn_at(reading->edn, node)->kind != EDN_INTEGER ||
        edn_at(reading->edn, node)->number < minimum) {
        return reading_fail(reading, key, minimum < 0 ? "an integer" : "a non-negative integer");
    }
    *value = edn_at(reading->edn, node)->number;
    return true;
}

bool reading_u64(struct reading *reading, uint32_t map, const char *key, uint64_t *value)
{
    /* Start from the current value, so that a missing key leaves it unchanged. */
    int64_t number = (int64_t)*value;
    if (!reading_integer(reading, map, key, 0, &number)) {
        return false;
    }
    *value = (uint64_t)number;
    return true;
}

bool reading_u32(struct reading *reading, uint32_t map, const char *key, uint32_t *value)
{
    int64_t number = *value;
    if (!reading_integer(reading, map, key, 0, &number)) {
        return false;
    }
    if (number > UINT32_MAX) {
        return reading_fail(reading, key, "an integer of 32 bits");
    }
    *value = (uint32_t)number;
    return true;
}

bool reading_flag(struct reading *reading, uint32_t map, const char *key, bool *flag)
{
    uint32_t node = edn_get(reading->edn, map, key);
    if (node == EDN_NONE || edn_at(reading->edn, node)->kind == EDN_NIL) {
        return true;
    }
    if (edn_at(reading->edn, node)->kind != EDN_BOOL) {
        return reading_fail(reading, key, "true or false");
    }
    *flag = edn_at(reading->edn, node)->number != 0;
    return true;
}

bool reading_text(struct reading *reading, uint32_t map, const char *key, struct bytes *text)
{
    uint32_t node = edn_get(reading->edn, map, key);
    if (node == EDN_NONE || edn_at(reading->edn, node)->kind == EDN_NIL) {
        return true;
    }
    if (edn_at(reading->edn, node)->kind != EDN_STRING) {
        return reading_fail(reading, key, "a string");
    }
    *text = edn_text(reading->edn, node);
    return true;
}

bool reading_keyword(struct reading *reading, uint32_t node, const char *key, int count,
                     const char *(*names)(int), int *number)
{
    for (int i = 0; i < count; i++) {
        if (edn_is_keyword(reading->edn, node, names(i))) {
            *number = i;
            return true;
        }
    }
    return reading_fail(reading, key, "a known keyword");
}

/* ---- stock levels and collections ---- */

bool reading_stock_name(struct reading *reading, uint32_t node, struct bytes *sku,
                        uint32_t *warehouse)
{
    const struct edn *edn = reading->edn;
    *warehouse = 1;
    /* The name is "SKU" or ["SKU" warehouse]. In the second form, read the warehouse and move
     * `node` to the SKU. */
    if (edn_at(edn, node)->kind == EDN_VECTOR && edn_at(edn, node)->count == 2) {
        uint32_t number = edn_at(edn, edn_at(edn, node)->first)->next;
        if (edn_at(edn, number)->kind != EDN_INTEGER || edn_at(edn, number)->number < 1 ||
            edn_at(edn, number)->number > UINT32_MAX) {
            return error_set(reading->error, "a warehouse is not a positive integer");
        }
        *warehouse = (uint32_t)edn_at(edn, number)->number;
        node = edn_at(edn, node)->first;
    }
    if (edn_at(edn, node)->kind != EDN_STRING || edn_at(edn, node)->text_len == 0 ||
        edn_at(edn, node)->text_len > LIMIT_ID_BYTES) {
        return error_set(reading->error, "a stock is neither \"SKU\" nor [\"SKU\" warehouse]");
    }
    *sku = edn_text(edn, node);
    return true;
}

bool reading_collection(struct reading *reading, uint32_t node, const char *key, enum edn_kind kind,
                        uint32_t max_count, uint32_t *first)
{
    const struct edn_node *at = edn_at(reading->edn, node);
    if (at->kind != kind) {
        return reading_fail(reading, key, kind == EDN_MAP ? "a map" : "a vector");
    }
    if (at->count > max_count) {
        return reading_fail(reading, key, "within the maximum number of elements");
    }
    *first = at->first;
    return true;
}

bool reading_warehouses(struct reading *reading, uint32_t value, const char *key,
                        uint32_t max_count, const uint32_t **warehouses, uint32_t *count)
{
    uint32_t node = edn_get(reading->edn, value, key);
    struct buffer *list = &reading->reader->warehouses;
    if (node == EDN_NONE) {
        return true;
    }
    /* From here on, `node` is an element of the vector, starting with the first. */
    if (!reading_collection(reading, node, key, EDN_VECTOR, max_count, &node)) {
        return false;
    }
    for (; node != EDN_NONE; node = edn_at(reading->edn, node)->next) {
        const struct edn_node *number = edn_at(reading->edn, node);
        if (number->kind != EDN_INTEGER || number->number < 1 || number->number > UINT32_MAX) {
            return reading_fail(reading, key, "a list of warehouses, which are positive integers");
        }
        uint32_t warehouse = (uint32_t)number->number;
        buffer_append(list, &warehouse, sizeof warehouse);
        (*count)++;
    }
    *warehouses = (const uint32_t *)list->data;
    return true;
}
