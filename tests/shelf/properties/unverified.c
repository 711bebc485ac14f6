/*
 * unverified.c - pickers take any unit, and scan it or not, but never name a wrong lot. Whenever
 * all reports have arrived:
 *
 * - A shelf that has recalled units on sale is listed as unverified, and one that has expired units
 *   on sale is on the date check. Only the limits in docs/guides/lots.md are exempt.
 * - A shelf that has expired units, on sale or not, is on the morning list, within the same limits.
 * - A shelf is on the date check only if a date has passed since its last count by lot, or if
 *   the ledger may since have assumed that blocked units left.
 * - If every movement and observation names its lots, no shelf is unverified.
 */
#include "ledger/unverified.h"
#include "episodes/episodes.h"
#include "ledger/lot_queries.h"

enum { PURPOSE_UNVERIFIED = 1300, LAST_STEP = 70 };

/* What has happened to a shelf since it was last counted by lot. Selling out does not end an
 * exemption, because the same units may be returned. */
struct exemptions {
    bool got_unscanned_remainder;   /* of a partly arrived line with several lots */
    struct parcel expired_arrivals; /* unscanned */
    /* A feed omitted blocked units that were not booked to their lot, so they left the books. */
    bool lost_units_in_feed;
};

struct record {
    unsigned scan_percent;
    struct exemptions exemptions[MAX_SHELVES];
    int64_t counted_ms[MAX_SHELVES];
    /* Since then, an unscanned departure exceeded the sellable units, or may have been late, or a
     * scanned one included unlabeled units. */
    bool may_guess_blocked[MAX_SHELVES];
    bool has_several_lots[MAX_EPISODES];
    bool has_partly_arrived[MAX_EPISODES];
};

static struct record *record_of(const struct shop *shop)
{
    return shop->hooks.context;
}

static int64_t shipping_ends_ms(struct shop *shop, const struct shelf *shelf, uint32_t lot)
{
    int64_t expires_ms = lot_of(shop, shelf, lot)->expires_ms;
    return expires_ms != 0 ? expires_ms - shelf->min_shelf_life_ms : INT64_MAX;
}

/* ---- movements ---- */

/* Reports the episode's latest movement, and returns whether it was scanned. */
static bool report_moved(struct shop *shop, struct episode *episode, struct request request)
{
    struct ledger_command *command = &request.command;
    bool is_scanned = chance(episode, record_of(shop)->scan_percent);
    command->occurred_at_ms = shop->now_ms;
    command->force = command->kind != LEDGER_RETURN_ORDER &&
                     (ledger_command_row(command->kind)->fields & LEDGER_FIELD_SET(force)) != 0;
    if (is_scanned) {
        name_lots(&request, episode->shelf, episode->moved);
    }
    report(shop, episode, request);
    return is_scanned;
}

/* Reports a departure, and returns whether it was scanned. */
static bool report_departure(struct shop *shop, struct episode *episode, struct request request)
{
    const struct stock_record stock = shop_stock_level(shop, episode->shelf);
    bool lacks_units = stock_sellable(&stock) < parcel_total(episode->moved);
    bool is_scanned = report_moved(shop, episode, request);
    record_of(shop)->may_guess_blocked[shelf_index(shop, episode->shelf)] |=
        is_scanned ? episode->moved.units[UNLABELED] > 0 : lacks_units || shop->plan.max_delay != 0;
    return is_scanned;
}

static int64_t pick(struct shop *shop, struct episode *episode)
{
    int64_t units = take_units(shop, episode, 2 * shop->plan.usual_units, "pick");
    for (uint32_t lot = 0; lot < LOT_COUNT; lot++) {
        int64_t of_lot = episode->away.units[lot];
        record_of(shop)->has_several_lots[episode->index] |= of_lot != 0 && of_lot != units;
    }
    return units;
}

static void note_unscanned_arrival(struct shop *shop, const struct episode *episode,
                                   const struct shelf *shelf)
{
    struct record *record = record_of(shop);
    struct exemptions *exemptions = &record->exemptions[shelf_index(shop, shelf)];
    exemptions->got_unscanned_remainder |=
        record->has_several_lots[episode->index] && record->has_partly_arrived[episode->index];
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        if (shipping_ends_ms(shop, shelf, lot) <= shop->now_ms) {
            exemptions->expired_arrivals.units[lot] += episode->moved.units[lot];
        }
    }
}

/* Puts some or all of the units that are away on a shelf. Returns whether any are still away. */
static bool arrive(struct shop *shop, struct episode *episode, struct shelf *shelf,
                   struct request request)
{
    int64_t away = parcel_total(episode->away);
    int64_t units = chance(episode, 30) ? draw(episode, 1, away) : away;
    move_units(shop, episode, shelf, GOOD, units, "arrival");
    add_line(&request, episode->shelf, units);
    request.site = shelf;
    if (!report_moved(shop, episode, request)) {
        note_unscanned_arrival(shop, episode, shelf);
    }
    record_of(shop)->has_partly_arrived[episode->index] = true;
    return units < away;
}

static void take_return(struct shop *shop, struct episode *sale)
{
    struct shelf *shelf = chance(sale, 40) ? shelf_neighbor(shop, sale->shelf) : sale->shelf;
    struct request request = order_request(LEDGER_RETURN_ORDER, sale, 0);
    request.command.has_destination = shelf != sale->shelf;
    request.command.destination = shelf != sale->shelf ? shelf->warehouse : 0;
    if (arrive(shop, sale, shelf, request) && chance(sale, 70)) {
        shop_continue(shop, sale, 10, take_return);
    }
}

static void sell(struct shop *shop, struct episode *sale)
{
    int64_t units = pick(shop, sale);
    if (units > 0) {
        (void)report_departure(shop, sale, order_request(LEDGER_DEDUCT_NOW, sale, units));
    }
    if (units > 0 && chance(sale, 30)) {
        shop_continue(shop, sale, 20, take_return);
    }
}

static void receive_transfer(struct shop *shop, struct episode *transfer)
{
    if (arrive(shop, transfer, shelf_neighbor(shop, transfer->shelf),
               transfer_request(LEDGER_RECEIVE_TRANSFER, transfer, 0))) {
        shop_continue(shop, transfer, 10, receive_transfer);
    }
}

static void ship_transfer(struct shop *shop, struct episode *transfer)
{
    int64_t units = pick(shop, transfer);
    struct shelf *other = shelf_neighbor(shop, transfer->shelf);
    bool is_direct = chance(transfer, 30);
    struct request request =
        transfer_request(is_direct ? LEDGER_TRANSFER : LEDGER_SHIP_TRANSFER, transfer, units);
    request.command.to_warehouse = other->warehouse;
    if (units == 0) {
        return;
    }
    if (!is_direct) {
        (void)report_departure(shop, transfer, request);
        shop_continue(shop, transfer, 15, receive_transfer);
        return;
    }
    move_units(shop, transfer, other, GOOD, units, "arrival");
    if (!report_departure(shop, transfer, request)) {
        note_unscanned_arrival(shop, transfer, other);
    }
}

static void deliver(struct shop *shop, struct episode *delivery)
{
    int64_t units = draw(delivery, 1, shop->plan.usual_units);
    move_units(shop, delivery, delivery->shelf, GOOD, units, "delivery");
    if (!report_moved(shop, delivery, level_request(LEDGER_ADJUST_STOCK, delivery->shelf, units))) {
        note_unscanned_arrival(shop, delivery, delivery->shelf);
    }
}

static void write_off(struct shop *shop, struct episode *loss)
{
    int64_t units = pick(shop, loss);
    if (units > 0) {
        (void)report_departure(shop, loss, level_request(LEDGER_ADJUST_STOCK, loss->shelf, -units));
    }
}

/* ---- recalls and observations, which are sent at once ---- */

static void recall(struct shop *shop, struct episode *episode)
{
    set_recalled(shop, episode->shelf, (uint32_t)draw(episode, FIRST_LOT, FRESH_LOT), true);
}

static void count(struct shop *shop, struct episode *episode)
{
    const struct shelf *shelf = episode->shelf;
    struct request line = count_request(LEDGER_SUBMIT_COUNT, episode, shelf_total(shelf));
    if (chance(episode, 70) || shop_has_trait(shop, TRUE_LOTS)) {
        state_lots(&line, shelf, shelf_lots(shelf));
        record_of(shop)->exemptions[shelf_index(shop, shelf)] = (struct exemptions){0};
        record_of(shop)->counted_ms[shelf_index(shop, shelf)] = shop->now_ms;
        record_of(shop)->may_guess_blocked[shelf_index(shop, shelf)] = false;
    }
    send_or_fail(shop, count_request(LEDGER_OPEN_COUNT, episode, 0));
    send_or_fail(shop, line);
    send_or_fail(shop, count_request(LEDGER_POST_COUNT, episode, -1));
}

/* A row has the total, or all lots, or only those that are not blocked. */
static void feed(struct shop *shop, struct episode *episode)
{
    const struct shelf *shelf = episode->shelf;
    struct request row = level_request(LEDGER_SET_STOCK, shelf, shelf_total(shelf));
    row.command.as_of_ms = shop->now_ms;
    row.command.import_id = bytes_of_string(episode->id);
    if (chance(episode, 60) || shop_has_trait(shop, TRUE_LOTS)) {
        bool omits_blocked = chance(episode, 50);
        const struct parcel booked = shop_lots(shop, shelf).quantity;
        state_lots(&row, shelf, shelf_lots(shelf));
        for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
            if (omits_blocked && is_blocked(shop, shelf, lot)) {
                row.lots.is_listed[lot] = false;
                row.command.quantity -= row.lots.parcel.units[lot];
                record_of(shop)->exemptions[shelf_index(shop, shelf)].lost_units_in_feed |=
                    row.lots.parcel.units[lot] > booked.units[lot];
            }
        }
    }
    send_or_fail(shop, row);
}

/* ---- the check ---- */

static bool note_listed(void *context, const struct unverified_level *level, struct bytes cursor)
{
    (void)level;
    (void)cursor;
    *(bool *)context = true;
    return true;
}

static bool is_listed(struct shop *shop, const struct shelf *shelf, bool is_date_check)
{
    const struct unverified_filter filter = {
        .levels = {.sku = shelf->sku, .warehouse = shelf->warehouse},
        .is_date_check = is_date_check,
        .now_ms = shop->now_ms};
    struct buffer cursor = {0};
    struct error error;
    bool found = false;
    if (!ledger_list_unverified(shop->ledger, &filter, bytes_of(NULL, 0), note_listed, &found,
                                &cursor, &error)) {
        story_fail(shop->story, "listing unverified stock failed: %s", error.text);
    }
    buffer_free(&cursor);
    return found;
}

/* Blocked units are on sale if the ledger would sell more than the good ones. The loop leaves out
 * the unlabeled units, whose date nobody has recorded. */
static void check_blocked_units(struct shop *shop, const struct shelf *shelf)
{
    const struct exemptions *exemptions = &record_of(shop)->exemptions[shelf_index(shop, shelf)];
    const struct stock_record stock = shop_stock_level(shop, shelf);
    const struct parcel booked = shop_lots(shop, shelf).quantity;
    int64_t on_sale = stock_sellable(&stock) - (shelf_total(shelf) - blocked_units(shop, shelf));
    /* The units that are exempt, or in a lot for which the shelf is listed. */
    int64_t explained = 0;
    uint32_t missed = UNLABELED;
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT && on_sale > 0; lot++) {
        bool is_recalled = lot_of(shop, shelf, lot)->is_recalled;
        int64_t units = is_blocked(shop, shelf, lot) ? shelf->lots[GOOD].units[lot] : 0;
        int64_t unbooked = maximum(units - booked.units[lot], 0);
        int64_t exempt = is_recalled ? 0 : exemptions->expired_arrivals.units[lot];
        exempt = exemptions->got_unscanned_remainder ? units : exempt;
        if (unbooked > 0 && is_listed(shop, shelf, !is_recalled)) {
            shop->story->totals->compared++;
            exempt = maximum(exempt, unbooked);
        } else if (unbooked > exempt) {
            missed = lot;
        } else {
            shop->story->totals->not_compared += unbooked > 0;
        }
        explained += exempt;
    }
    if (missed != UNLABELED && on_sale > explained) {
        story_fail(shop->story, SHELF_FORMAT " sells the %s lot %" PRIu32 ", but is not listed",
                   SHELF_ARGUMENTS(shelf),
                   lot_of(shop, shelf, missed)->is_recalled ? "recalled" : "expired", missed);
    }
}

static bool note_first_expiry(void *context, const struct lot_stock *stock, struct bytes cursor)
{
    int64_t *first_ms = context;
    (void)cursor;
    for (uint32_t i = 0; i < stock->count; i++) {
        if (stock->lots[i].balance.quantity > 0 && stock->lots[i].record.expires_ms != 0) {
            *first_ms = minimum(*first_ms, stock->lots[i].record.expires_ms);
        }
    }
    return true;
}

/* Makes the two reads of `holdfast report expiring`, with the minimum shelf life as --within. */
static bool is_on_morning_list(struct shop *shop, const struct shelf *shelf)
{
    const struct lot_filter filter = {.sku = shelf->sku, .warehouse = shelf->warehouse};
    struct buffer cursor = {0};
    struct error error;
    int64_t first_ms = INT64_MAX;
    if (!ledger_list_lot_stock(shop->ledger, &filter, bytes_of(NULL, 0), note_first_expiry,
                               &first_ms, &cursor, &error)) {
        story_fail(shop->story, "listing lots failed: %s", error.text);
    }
    buffer_free(&cursor);
    return first_ms <= shop->now_ms + shelf->min_shelf_life_ms || is_listed(shop, shelf, true);
}

/* A till sells whatever is on the shelf, so it does not suffice that the ledger blocks the units.
 */
static void check_morning_list(struct shop *shop, const struct shelf *shelf)
{
    const struct exemptions *exemptions = &record_of(shop)->exemptions[shelf_index(shop, shelf)];
    const struct stock_record stock = shop_stock_level(shop, shelf);
    const struct parcel booked = shop_lots(shop, shelf).quantity;
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        int64_t units = shelf->lots[GOOD].units[lot];
        if (units == 0 || shipping_ends_ms(shop, shelf, lot) > shop->now_ms) {
            continue;
        }
        bool is_exempt = exemptions->got_unscanned_remainder || exemptions->lost_units_in_feed ||
                         units <= exemptions->expired_arrivals.units[lot] ||
                         stock_sellable(&stock) == 0;
        if (is_on_morning_list(shop, shelf)) {
            shop->story->totals->compared += booked.units[lot] == 0;
        } else if (is_exempt && booked.units[lot] == 0) {
            shop->story->totals->not_compared++;
        } else {
            story_fail(shop->story,
                       SHELF_FORMAT " has the expired lot %" PRIu32
                                    ", but is not on the morning list",
                       SHELF_ARGUMENTS(shelf), lot);
        }
    }
}

static bool has_date_passed(struct shop *shop, const struct shelf *shelf, int64_t since_ms)
{
    bool has_passed = false;
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        const int64_t dates[] = {shipping_ends_ms(shop, shelf, lot),
                                 lot_of(shop, shelf, lot)->expires_ms};
        for (size_t i = 0; i < sizeof dates / sizeof *dates; i++) {
            has_passed |= dates[i] > since_ms && dates[i] <= shop->now_ms;
        }
    }
    return has_passed;
}

static void check_shelves(struct shop *shop, struct job *job)
{
    const struct record *record = record_of(shop);
    (void)job;
    for (size_t i = 0; i < MAX_EPISODES; i++) {
        if (shop->episodes[i].reports_finished != shop->episodes[i].reports_made) {
            return;
        }
    }
    shop_tick(shop);
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        check_blocked_units(shop, shelf);
        check_morning_list(shop, shelf);
        size_t index = shelf_index(shop, shelf);
        int64_t since_ms = record->may_guess_blocked[index] ? 0 : record->counted_ms[index];
        if (!has_date_passed(shop, shelf, since_ms) && is_listed(shop, shelf, true)) {
            story_fail(shop->story, SHELF_FORMAT " is on the date check, but no date has passed",
                       SHELF_ARGUMENTS(shelf));
        }
        if (shop_has_trait(shop, TRUE_LOTS) && is_listed(shop, shelf, false)) {
            story_fail(shop->story, SHELF_FORMAT " is unverified, although everything is scanned",
                       SHELF_ARGUMENTS(shelf));
        }
    }
}

void check_unverified(struct story *story)
{
    static episode_step *const steps[] = {sell,    sell,    sell,          sell,          deliver,
                                          deliver, deliver, ship_transfer, ship_transfer, write_off,
                                          recall,  count,   feed};
    static const unsigned scan_percents[] = {30, 70, 90, 100};
    struct random random = story_random(story, PURPOSE_UNVERIFIED);
    struct record record = {.scan_percent = scan_percents[random_between(&random, 0, 3)]};
    struct plan plan = plan_draw(story, 0);
    /* An unlabeled unit cannot be scanned. */
    plan.traits = LOTS | (record.scan_percent == 100 ? TRUE_LOTS : 0);
    plan.approval_limit = 0;
    plan.tills_lack_stock_role = false;
    plan.max_delay = random_percent(&random, 50) ? 0 : plan.max_delay;
    struct shop *shop = shop_open(story, plan);
    shop->hooks.context = &record;
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        struct request opening = level_request(LEDGER_SET_STOCK, shelf, shelf_total(shelf));
        state_lots(&opening, shelf, shelf_lots(shelf));
        send_or_fail(shop, opening);
    }
    for (uint32_t i = 0; i < plan.episode_count; i++) {
        struct episode *episode = shop_new_episode(shop, i);
        if (episode != NULL) {
            shop_continue(shop, episode, LAST_STEP / 2,
                          steps[draw(episode, 0, sizeof steps / sizeof *steps - 1)]);
        }
    }
    for (int64_t step = 2; step <= LAST_STEP; step += 2) {
        shop_schedule(shop, shop_time_after(shop, step * plan.step_ms, SECOND_MS - 2),
                      &(struct job){.run = check_shelves});
    }
    shop_run(shop);
    check_shelves(shop, NULL);
    shop_close(shop);
}
