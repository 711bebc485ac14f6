/*
 * lot_lists.c - lists of lots. Each change makes a new list, so records can share and keep them.
 */
#include "lots.h"

static struct bytes keep(struct model *model, struct buffer *list)
{
    struct bytes kept = state_text(model, buffer_bytes(list));
    buffer_free(list);
    return kept;
}

struct lot_units lots_item(struct bytes list, struct bytes lot)
{
    struct lot_units item;
    FOR_EACH_LOT (item, list) {
        if (bytes_equal(item.lot, lot)) {
            return item;
        }
    }
    return (struct lot_units){0};
}

uint32_t lots_length(struct bytes list)
{
    struct lot_units item;
    uint32_t length = 0;
    FOR_EACH_LOT (item, list) {
        length++;
    }
    return length;
}

int64_t lots_quantity(struct bytes list)
{
    struct lot_units item;
    int64_t sum = 0;
    FOR_EACH_LOT (item, list) {
        sum += item.quantity;
    }
    return sum;
}

void lots_append(struct model *model, struct bytes *list, struct lot_units item)
{
    struct buffer out = {0};
    buffer_append_bytes(&out, *list);
    lot_units_write(&out, &item);
    *list = keep(model, &out);
}

void lots_add(struct model *model, struct bytes *list, struct lot_units change)
{
    struct buffer out = {0};
    struct lot_units item;
    if (lots_item(*list, change.lot).lot.len == 0) {
        lots_append(model, list, change);
        return;
    }
    FOR_EACH_LOT (item, *list) {
        if (bytes_equal(item.lot, change.lot)) {
            item.quantity = within_limit(item.quantity + change.quantity);
            item.marked = within_limit(item.marked + change.marked);
            item.pinned += change.pinned;
            item.reported += change.reported;
            item.arrived += change.arrived;
            item.is_assumed |= change.is_assumed;
        }
        lot_units_write(&out, &item);
    }
    *list = keep(model, &out);
}

void lots_add_all(struct model *model, struct bytes *list, struct bytes changes)
{
    struct lot_units change;
    FOR_EACH_LOT (change, changes) {
        lots_add(model, list, change);
    }
}

struct bytes lots_without_zeros(struct model *model, struct bytes list)
{
    struct buffer out = {0};
    struct lot_units item;
    FOR_EACH_LOT (item, list) {
        if (item.quantity != 0 || item.marked != 0 || item.pinned != 0) {
            lot_units_write(&out, &item);
        }
    }
    return keep(model, &out);
}

struct bytes lots_negated(struct model *model, struct bytes list)
{
    struct buffer out = {0};
    struct lot_units item;
    FOR_EACH_LOT (item, list) {
        item.quantity = -item.quantity;
        item.marked = -item.marked;
        lot_units_write(&out, &item);
    }
    return keep(model, &out);
}

static void append_part(struct model *model, struct bytes *list, struct lot_units item,
                        int64_t units)
{
    item.quantity = units;
    item.marked = item.marked != 0 ? units : 0;
    if (units != 0) {
        lots_append(model, list, item);
    }
}

struct bytes lots_split(struct model *model, struct bytes *list, int64_t units)
{
    struct bytes first = NO_LOTS;
    struct bytes rest = NO_LOTS;
    struct lot_units item;
    FOR_EACH_LOT (item, *list) {
        int64_t kept = lesser(item.quantity, units - lots_quantity(first));
        append_part(model, &first, item, kept);
        append_part(model, &rest, item, item.quantity - kept);
    }
    *list = first;
    return rest;
}
