/*
 * lot_picking.c - chooses the lots of units, and names them in requests. See lots.h.
 */
#include <assert.h>

#include "episodes/episodes.h"

/* ---- parcels ---- */

struct parcel draw_parcel(const struct shop *shop, struct random *random, int64_t units)
{
    int64_t first = shop_has_trait(shop, TRUE_LOTS) ? FIRST_LOT : UNLABELED;
    int64_t last = shop_has_trait(shop, LOTS) ? FRESH_LOT : UNLABELED;
    int64_t part = random_percent(random, 60) ? random_between(random, 0, units) : 0;
    struct parcel parcel = {0};
    parcel.units[random_between(random, first, last)] += part;
    parcel.units[random_between(random, first, last)] += units - part;
    return parcel;
}

struct parcel pick_from(struct parcel from, struct random *random, int64_t units)
{
    struct parcel picked = {0};
    assert(units <= parcel_total(from));
    while (units > 0) {
        size_t lot = sim_random_below(random, LOT_COUNT);
        int64_t handful = minimum(random_between(random, 1, 2 * units), units);
        handful = minimum(handful, from.units[lot] - picked.units[lot]);
        picked.units[lot] += handful;
        units -= handful;
    }
    return picked;
}

struct parcel unload(const struct shop *shop, struct episode *episode, int64_t units)
{
    if (parcel_total(episode->away) == 0) {
        return draw_parcel(shop, &episode->picking, units);
    }
    const struct parcel parcel = pick_from(episode->away, &episode->picking, units);
    parcel_add(&episode->away, parcel, -1);
    return parcel;
}

/* ---- movements and holds ---- */

static bool can_name_lots(const struct shop *shop, const struct ledger_command *command)
{
    return shop_has_trait(shop, LOTS) &&
           (ledger_command_row(command->kind)->fields & LEDGER_FIELD_SET(lots)) != 0 &&
           !command->from_outside && !ledger_command_has_sources(command) &&
           command->fill == LEDGER_FILL_ALL && !command->allow_backorder;
}

void name_lots(struct request *request, const struct shelf *shelf, struct parcel parcel)
{
    request->lots = (struct listed_lots){.shelf = shelf, .parcel = parcel};
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        request->lots.is_listed[lot] = parcel.units[lot] != 0;
    }
}

void scan_lots(const struct shop *shop, struct episode *episode, struct request *request)
{
    enum ledger_command_kind kind = request->command.kind;
    /* If all units of a document have arrived, the ledger knows their lots without a scan. */
    bool is_evident = (kind == LEDGER_RETURN_ORDER || kind == LEDGER_RECEIVE_TRANSFER) &&
                      !request->command.discard && !episode->is_from_outside &&
                      parcel_total(episode->away) == 0;
    bool must_scan = shop_has_trait(shop, TRUE_LOTS) && !is_evident;
    if ((random_percent(&episode->picking, 50) || must_scan) &&
        can_name_lots(shop, &request->command)) {
        name_lots(request, episode->shelf, episode->moved);
    }
}

void invent_lots(const struct shop *shop, struct episode *episode, struct request *request,
                 int64_t units)
{
    if (can_name_lots(shop, &request->command) && random_percent(&episode->picking, 60)) {
        name_lots(request, episode->shelf, draw_parcel(shop, &episode->picking, units));
    }
}

void add_pins(struct shop *shop, struct episode *order, struct request *request)
{
    struct random *random = &order->picking;
    const struct shelf *shelf = order->shelf;
    if (!can_name_lots(shop, &request->command) || random_percent(random, 60)) {
        return;
    }
    if (random_percent(random, 40)) {
        uint32_t lot = (uint32_t)random_between(random, FIRST_LOT, FRESH_LOT - 1);
        request->command.expires_after = bytes_of_string(lot_of(shop, shelf, lot)->printed);
    } else {
        int64_t units = minimum(request->lines[0].quantity, shelf->units[GOOD]);
        name_lots(request, shelf, pick_from(shelf->lots[GOOD], random, units));
    }
}

/* ---- observations ---- */

bool observes_lots(const struct shop *shop, struct episode *episode)
{
    return shop_has_trait(shop, LOTS) && random_percent(&episode->picking, 55);
}

struct parcel observed_lots(const struct shop *shop, struct episode *episode,
                            const struct shelf *shelf, int64_t figure)
{
    struct parcel found = shelf_lots(shelf);
    if (figure < shelf_total(shelf)) {
        return pick_from(found, &episode->picking, figure);
    }
    parcel_add(&found, draw_parcel(shop, &episode->picking, figure - shelf_total(shelf)), 1);
    return found;
}

void state_lots(struct request *request, const struct shelf *shelf, struct parcel found)
{
    name_lots(request, shelf, found);
    request->command.by_lot = true;
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        request->lots.is_listed[lot] = true;
    }
}

/* ---- encoding ---- */

void encode_lots(struct shop *shop, const struct request *request, struct buffer *out)
{
    const struct listed_lots *lots = &request->lots;
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        if (!lots->is_listed[lot]) {
            continue;
        }
        struct lot_units item = {.lot = lot_name(lot), .quantity = lots->parcel.units[lot]};
        const uint8_t lower_case[] = {'l', item.lot.data[1]};
        if (lots->is_mistyped) {
            item.lot = bytes_of(lower_case, sizeof lower_case);
        }
        if (request->command.line_count > 1) {
            item.sku = lots->shelf->sku;
        }
        if (lot == FRESH_LOT && request->command.order_id.len == 0) {
            item.expires = lot_of(shop, lots->shelf, lot)->date;
        }
        lot_units_write(out, &item);
    }
}
