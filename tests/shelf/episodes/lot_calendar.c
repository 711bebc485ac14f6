/*
 * lot_calendar.c - the dates and recalls of lots, and the policies for them. See lots.h.
 */
#include <time.h>

#include "episodes/episodes.h"

/* A lot expires in a millisecond of the second in which nothing else happens. */
enum { EXPIRY_MILLISECOND = 900, LAST_EXPIRY_STEP = 70, FRESH_DAYS = 1000 };

struct bytes lot_name(uint32_t lot)
{
    static const char *const names[LOT_COUNT] = {"", "L1", "L2", "L3", "L4"};
    return bytes_of_string(names[lot]);
}

uint32_t lot_number(struct bytes name)
{
    uint32_t lot = LOT_COUNT - 1;
    while (lot != UNLABELED && !bytes_equal(lot_name(lot), name)) {
        lot--;
    }
    return lot;
}

struct lot *lot_of(struct shop *shop, const struct shelf *shelf, uint32_t lot)
{
    return &shop->lots[shelf_index(shop, shelf) / WAREHOUSES][lot];
}

bool is_blocked(struct shop *shop, const struct shelf *shelf, uint32_t lot)
{
    const struct lot *label = lot_of(shop, shelf, lot);
    return label->is_recalled ||
           (label->expires_ms != 0 && shop->now_ms + shelf->min_shelf_life_ms >= label->expires_ms);
}

int64_t blocked_units(struct shop *shop, const struct shelf *shelf)
{
    int64_t units = 0;
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        units += is_blocked(shop, shelf, lot) ? shelf->lots[GOOD].units[lot] : 0;
    }
    return units;
}

/* ---- dates ---- */

static void print_date(struct lot *label, int64_t expires_ms)
{
    const time_t seconds = expires_ms / SECOND_MS;
    struct tm day;
    gmtime_r(&seconds, &day);
    label->expires_ms = expires_ms;
    label->date =
        expires_ms != 0 ? (day.tm_year + 1900) * 10000 + (day.tm_mon + 1) * 100 + day.tm_mday : 0;
    lot_date_format(label->date, label->printed);
}

/* Most lots reach the minimum shelf life during the story. Some have no date. */
static void draw_date(const struct shop *shop, struct lot *label, struct random *random)
{
    int64_t end_ms = START_MS + random_between(random, -3, LAST_EXPIRY_STEP) * shop->plan.step_ms;
    print_date(label, random_percent(random, 80) && !shop->plan.has_no_expiry
                          ? end_ms + shop->plan.min_shelf_life_ms + EXPIRY_MILLISECOND
                          : 0);
}

static struct request lot_request(const struct shop *shop, enum ledger_command_kind kind,
                                  const struct shelf *shelf, uint32_t lot)
{
    return (struct request){.command = {.kind = kind, .sku = shelf->sku, .lot = lot_name(lot)},
                            .site = shop->plan.works_by_prefix ? shelf : NULL};
}

/* The manager approves at once if the request unblocks many units. */
static void send_with_approval(struct shop *shop, struct request request)
{
    const struct reply reply = shop_send(shop, &request);
    if (reply.verdict == LEDGER_AWAITS_APPROVAL) {
        shop->story->totals->approvals++;
        send_or_fail(shop, approval_request(&request, reply.adjustment));
    } else if (reply.verdict != LEDGER_OK) {
        story_fail(shop->story, "%s was refused with %s",
                   ledger_command_row(request.command.kind)->name,
                   ledger_verdict_name(reply.verdict));
    }
}

void announce_lot(struct shop *shop, const struct shelf *shelf, uint32_t lot)
{
    const struct lot *label = lot_of(shop, shelf, lot);
    struct request request = lot_request(shop, LEDGER_PUT_LOT, shelf, lot);
    request.command.has_expires = true;
    request.command.expires = bytes_of_string(label->printed);
    request.command.expires_at_ms = label->expires_ms;
    send_with_approval(shop, request);
}

void open_lots(struct shop *shop, const struct shelf *shelf, struct random *random)
{
    for (uint32_t lot = FIRST_LOT; lot < FRESH_LOT; lot++) {
        draw_date(shop, lot_of(shop, shelf, lot), random);
        announce_lot(shop, shelf, lot);
    }
    print_date(lot_of(shop, shelf, FRESH_LOT), START_MS + FRESH_DAYS * DAY_MS);
}

void set_lot_policies(struct shop *shop, struct shelf *shelf, struct random *random)
{
    struct request request = level_request(LEDGER_SET_POLICY, shelf, 0);
    struct ledger_command *command = &request.command;
    shelf->min_shelf_life_ms =
        shop->plan.min_shelf_life_ms + random_between(random, 0, 5) * shop->plan.step_ms;
    shelf->shipping_window_ms = random_between(random, 0, 15) * shop->plan.step_ms;
    command->has_min_shelf_life = command->has_shipping_window = command->has_lots_required = true;
    command->min_shelf_life_ms = shelf->min_shelf_life_ms;
    command->shipping_window_ms = shelf->shipping_window_ms;
    command->lots_required = shop_has_trait(shop, TRUE_LOTS) && random_percent(random, 25);
    send_with_approval(shop, request);
}

void change_dates(struct shop *shop, struct episode *episode)
{
    uint32_t lot = (uint32_t)draw(episode, FIRST_LOT, FRESH_LOT - 1);
    if (episode->shelf->is_new || chance(episode, 60)) {
        draw_date(shop, lot_of(shop, episode->shelf, lot), &episode->random);
        announce_lot(shop, episode->shelf, lot);
    } else {
        set_lot_policies(shop, episode->shelf, &episode->random);
    }
}

static void run_tick(struct shop *shop, struct job *job)
{
    (void)job;
    shop_tick(shop);
}

static void tick_at(struct shop *shop, int64_t time_ms)
{
    shop_schedule(shop, maximum(time_ms, shop->now_ms), &(struct job){.run = run_tick});
}

void watch_dates(struct shop *shop)
{
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        for (uint32_t lot = FIRST_LOT; lot < FRESH_LOT; lot++) {
            int64_t expires_ms = lot_of(shop, shelf, lot)->expires_ms;
            if (expires_ms != 0) {
                tick_at(shop, expires_ms - shelf->min_shelf_life_ms - shelf->shipping_window_ms);
                tick_at(shop, expires_ms - shelf->min_shelf_life_ms);
            }
        }
    }
}

/* ---- recalls ---- */

void set_recalled(struct shop *shop, const struct shelf *shelf, uint32_t lot, bool is_recalled)
{
    if (lot == FRESH_LOT) { /* its receipt may not have been reported yet */
        announce_lot(shop, shelf, lot);
    }
    lot_of(shop, shelf, lot)->is_recalled = is_recalled;
    lot_of(shop, shelf, lot)->was_recalled = true;
    send_with_approval(
        shop, lot_request(shop, is_recalled ? LEDGER_BLOCK_LOT : LEDGER_UNBLOCK_LOT, shelf, lot));
}

static void end_recall(struct shop *shop, struct episode *recall)
{
    set_recalled(shop, recall->shelf, recall->lot, false);
}

/* The staff quarantine the lot's units, or throw them away. */
static void clear_shelf(struct shop *shop, struct episode *recall)
{
    struct shelf *shelf = recall->shelf;
    struct parcel parcel = {0};
    int64_t in_back_room = shelf->in_back_room;
    int64_t units = shelf->lots[GOOD].units[recall->lot];
    enum pile to = chance(recall, 50) ? INSPECTION : PILES;
    if (units == 0) {
        return;
    }
    parcel.units[recall->lot] = units;
    take_parcel(shop, recall, shelf, GOOD, parcel, "recall");
    if (to != PILES) {
        move_units(shop, recall, shelf, to, units, "quarantine");
        shelf->in_back_room = in_back_room;
    }
    report_movement(shop, recall, mark_request(shelf, GOOD, to, units));
}

void recall_lot(struct shop *shop, struct episode *recall)
{
    recall->lot = (uint32_t)draw(recall, FIRST_LOT, FRESH_LOT);
    if (lot_of(shop, recall->shelf, recall->lot)->was_recalled &&
        !shop_has_trait(shop, CHANGING_DATES)) {
        return;
    }
    set_recalled(shop, recall->shelf, recall->lot, true);
    if (chance(recall, 70)) {
        shop_continue(shop, recall, 20, chance(recall, 50) ? end_recall : clear_shelf);
    }
}
