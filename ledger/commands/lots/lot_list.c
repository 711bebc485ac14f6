/*
 * lot_list.c - decodes, edits and encodes lists of lots (production batches).
 *
 * A list has one item for each lot. An item's `marked` units are damaged or under inspection. Its
 * `pinned` units are reserved from this specific lot.
 */
#include "commands/lots/lot_list.h"

#include "numbers.h"
#include "records/store_access.h"

void lot_list_decode(struct lot_list *list, struct bytes encoded)
{
    struct reader in = reader_of(encoded);
    lot_list_clear(list);
    while (list->count < LIMIT_LISTED_LOTS && lot_units_next(&in, &list->items[list->count])) {
        list->count++;
    }
}

struct bytes lot_list_encode(struct ledger *ledger, const struct lot_list *list)
{
    struct buffer *out = ledger_encode_buffer(ledger);
    for (uint32_t i = 0; i < list->count; i++) {
        const struct lot_units *item = &list->items[i];
        if (item->quantity != 0 || item->marked != 0 || item->pinned != 0) {
            lot_units_write(out, item);
        }
    }
    return record_cache_copy(&ledger->cache, buffer_bytes(out));
}

struct lot_units *lot_list_find(struct lot_list *list, struct bytes lot)
{
    for (uint32_t i = 0; i < list->count; i++) {
        if (bytes_equal(list->items[i].lot, lot)) {
            return &list->items[i];
        }
    }
    return NULL;
}

struct lot_units *lot_list_item(struct lot_list *list, struct bytes lot)
{
    struct lot_units *item = lot_list_find(list, lot);
    if (item != NULL) {
        return item;
    }
    /* The array has one spare item, which is returned but not counted if the list is full. */
    item = &list->items[list->count];
    *item = (struct lot_units){.lot = lot};
    if (list->count < LIMIT_LISTED_LOTS) {
        list->count++;
    } else {
        list->has_overflowed = true;
    }
    return item;
}

bool lot_list_add_row(struct ledger *ledger, struct lot_list *list,
                      const struct history_record *row)
{
    struct lot_units change;
    for (struct reader in = reader_of(row->lots); lot_units_next(&in, &change);) {
        struct lot_units *sum = lot_list_find(list, change.lot);
        if (sum == NULL) {
            sum = lot_list_item(list, record_cache_copy(&ledger->cache, change.lot));
        }
        sum->quantity = clamp(sum->quantity + change.quantity, -LIMIT_QUANTITY, LIMIT_QUANTITY);
        sum->marked = clamp(sum->marked + change.marked, -LIMIT_QUANTITY, LIMIT_QUANTITY);
    }
    return !list->has_overflowed;
}

/* Lowers the item's quantity to `units`. The item describes incoming units, which are either all
 * marked or all unmarked. `marked` therefore becomes `units` or stays 0. */
static void reduce_item(struct lot_units *item, int64_t units)
{
    item->quantity = units;
    item->marked = smaller(item->marked, units);
}

struct bytes lot_list_split(struct ledger *ledger, struct bytes *encoded, int64_t units)
{
    struct lot_list first;
    struct lot_list rest;
    lot_list_decode(&first, *encoded);
    lot_list_clear(&rest);
    for (uint32_t i = 0; i < first.count; i++) {
        int64_t kept = smaller(first.items[i].quantity, units);
        rest.items[rest.count++] = first.items[i];
        reduce_item(&rest.items[i], first.items[i].quantity - kept);
        reduce_item(&first.items[i], kept);
        units -= kept;
    }
    *encoded = lot_list_encode(ledger, &first);
    return lot_list_encode(ledger, &rest);
}

struct bytes lot_list_negate(struct ledger *ledger, struct bytes encoded)
{
    struct lot_list list;
    lot_list_decode(&list, encoded);
    for (uint32_t i = 0; i < list.count; i++) {
        list.items[i].quantity = -list.items[i].quantity;
        list.items[i].marked = -list.items[i].marked;
    }
    return lot_list_encode(ledger, &list);
}

size_t lot_list_maximum_bytes(struct bytes encoded)
{
    /* An item's encoding has a fixed part, the lot id, and a varint for each of `quantity`,
     * `pinned` and `arrived`. A nonzero `reported` is a fourth varint. None of these can grow
     * beyond quantity + pinned, and each needs one byte per 7 bits. */
    enum { FIXED_BYTES = 9, VARINTS_PER_ITEM = 3 };
    struct lot_units item;
    size_t bytes = 0;
    for (struct reader in = reader_of(encoded); lot_units_next(&in, &item);) {
        bytes += FIXED_BYTES + item.lot.len;
        for (int64_t units = item.quantity + item.pinned; units > 0; units /= 128) {
            bytes += VARINTS_PER_ITEM + (item.reported != 0 ? 1U : 0U);
        }
    }
    return bytes;
}
