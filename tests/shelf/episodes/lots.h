/*
 * lots.h - the lots of the units on the shelves: who picks which, and who tells the ledger.
 *
 * Without the trait LOTS, all units are UNLABELED, and no request names a lot. Choices of lots draw
 * from episode->picking, so they do not affect what else happens in a story.
 */
#ifndef TESTS_SHELF_EPISODES_LOTS_H
#define TESTS_SHELF_EPISODES_LOTS_H

#include "shop.h"

/* ---- lot_calendar.c ---- */

struct bytes lot_name(uint32_t lot);
uint32_t lot_number(struct bytes name);
struct lot *lot_of(struct shop *shop, const struct shelf *shelf, uint32_t lot);
/* Returns whether the lot is recalled, or too old to be shipped from this shelf. */
bool is_blocked(struct shop *shop, const struct shelf *shelf, uint32_t lot);
/* Returns the shelf's good units that belong to blocked lots. */
int64_t blocked_units(struct shop *shop, const struct shelf *shelf);

/* Draws the dates of the lots of the shelf's SKU, and announces all lots but FRESH_LOT. */
void open_lots(struct shop *shop, const struct shelf *shelf, struct random *random);
void announce_lot(struct shop *shop, const struct shelf *shelf, uint32_t lot);
void set_lot_policies(struct shop *shop, struct shelf *shelf, struct random *random);
void set_recalled(struct shop *shop, const struct shelf *shelf, uint32_t lot, bool is_recalled);
/* Writes a log entry whenever a date changes the state of a lot, as a leader does. */
void watch_dates(struct shop *shop);
episode_step recall_lot, change_dates;

/* ---- lot_picking.c ---- */

/* Returns units of one or two random lots, as a supplier delivers them. */
struct parcel draw_parcel(const struct shop *shop, struct random *random, int64_t units);
/* Returns `units` of the units in `from`. A picker pays no attention to dates. */
struct parcel pick_from(struct parcel from, struct random *random, int64_t units);
/* Removes `units` from those that the episode has under way, or else draws new ones. */
struct parcel unload(const struct shop *shop, struct episode *episode, int64_t units);

/* Names the parcel's lots in a request about the shelf's SKU. */
void name_lots(struct request *request, const struct shelf *shelf, struct parcel parcel);
/* Names the lots that the episode has just moved, unless the sender does not scan them. */
void scan_lots(const struct shop *shop, struct episode *episode, struct request *request);
/* Sometimes names lots that are made up, for `units` units. */
void invent_lots(const struct shop *shop, struct episode *episode, struct request *request,
                 int64_t units);
/* Sometimes makes a Reserve ask for certain lots, or for a late date. */
void add_pins(struct shop *shop, struct episode *order, struct request *request);

/* Returns whether the episode's observation is one by lot. */
bool observes_lots(const struct shop *shop, struct episode *episode);
/* Returns the shelf's lots, with units added or removed so that they make up `figure`. */
struct parcel observed_lots(const struct shop *shop, struct episode *episode,
                            const struct shelf *shelf, int64_t figure);
/* Makes the request an observation by lot. It also lists the lots that are empty. */
void state_lots(struct request *request, const struct shelf *shelf, struct parcel found);

/* Appends the request's lots in the encoding of a command. */
void encode_lots(struct shop *shop, const struct request *request, struct buffer *out);

#endif
