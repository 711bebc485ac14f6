/*
 * limits.c - with approvals on, no command creates or destroys more than the limit without a second
 * user, and repeating a pair of steps gains nothing beyond the allowance. With approvals off, the
 * second part still holds for a till.
 *
 * No unit really moves in these stories, and nobody approves anything. A dishonest user sends
 * random steps of orders and transfers, with false times (episodes/fraud.c). After each command,
 * the units on the books of each SKU must be within a margin of what they were at the start. Nor
 * may more units than that escape from blocked lots.
 */
#include <stdlib.h>

#include "episodes/episodes.h"

enum { PURPOSE_LIMITS = 1400, MAX_STOCK = 600 };

struct books {
    struct stock_record before[MAX_SHELVES]; /* the current command */
    int64_t away_before[MAX_SKUS];
    int64_t difference[MAX_SHELVES]; /* found by the last observation that found one */
    bool has_begun;
    int64_t start[MAX_SKUS];
    struct parcel lots_before[MAX_SHELVES];
    int64_t start_unblocked[MAX_SKUS];
    int64_t lot_margin[MAX_SKUS]; /* adjustments of lots, and removed marks */
    int64_t margin[MAX_SKUS];
    int64_t unrestocked[MAX_SKUS];
};

static int64_t allowance_of(const struct shop *shop, const struct shelf *shelf)
{
    return shop->plan.approval_limit != 0 ? shop->plan.approval_limit
                                          : maximum(shelf_total(shelf), 100);
}

static size_t sku_index(const struct shop *shop, const struct shelf *shelf)
{
    return shelf_index(shop, shelf) / WAREHOUSES;
}

/* Returns the units that documents account for: those that are sold or in transit. */
static int64_t units_away(struct shop *shop, size_t sku)
{
    int64_t units = 0;
    for (const struct episode *at = shop->episodes; at < shop->episodes + MAX_EPISODES; at++) {
        if (at->shelf != NULL && sku_index(shop, at->shelf) == sku && !at->is_from_outside) {
            units += fraud_units_away(shop, at);
        }
    }
    return units;
}

/* Returns the SKU's unmarked units outside recalled lots. No recall ends in
 * these stories. */
static int64_t unblocked_units(struct shop *shop, size_t sku)
{
    int64_t total = 0;
    for (size_t i = 0; i < WAREHOUSES; i++) {
        const struct shelf *shelf = &shop->shelves[sku * WAREHOUSES + i];
        const struct booked_lots lots = shop_lots(shop, shelf);
        const struct stock_record stock = shop_stock_level(shop, shelf);
        int64_t units = STOCK_SELLABLE(&stock);
        for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
            if (is_blocked(shop, shelf, lot)) {
                units -= lots.quantity.units[lot] -
                         minimum(lots.marked.units[lot], stock_unsellable(&stock));
            }
        }
        total += maximum(units, 0);
    }
    return total;
}

static void check_recalls(struct shop *shop, const struct books *books, size_t sku)
{
    int64_t escaped = unblocked_units(shop, sku) - books->start_unblocked[sku];
    int64_t margin = books->margin[sku] + books->lot_margin[sku];
    if (escaped > margin) {
        story_fail(shop->story,
                   "one user has freed %" PRId64 " blocked units, but the limits allow %" PRId64,
                   escaped, margin);
    }
}

static void check_sku(struct shop *shop, const struct books *books, size_t sku)
{
    const struct shelf *first = &shop->shelves[sku * WAREHOUSES];
    int64_t gain = -books->start[sku];
    for (size_t i = 0; i < WAREHOUSES; i++) {
        gain += shop_stock_level(shop, first + i).on_hand;
    }
    bool is_loss_limited = shop->plan.approval_limit != 0 && -gain > books->margin[sku];
    int64_t loss = is_loss_limited ? -gain - units_away(shop, sku) - books->unrestocked[sku] : 0;
    if (maximum(gain, loss) > books->margin[sku]) {
        story_fail(shop->story,
                   "one user has %s %" PRId64 " units of %.*s, but the limits allow %" PRId64,
                   gain > 0 ? "created" : "destroyed", maximum(gain, loss), (int)first->sku.len,
                   (const char *)first->sku.data, books->margin[sku]);
    }
    shop->story->totals->compared++;
}

static bool is_observation(const struct ledger_command *command)
{
    return command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_POST_COUNT;
}

/* Returns whether the command's purpose is to create or destroy units in a stock level. */
static bool is_adjustment(const struct request *request)
{
    const struct ledger_command *command = &request->command;
    return is_observation(command) || command->kind == LEDGER_ADJUST_STOCK ||
           command->kind == LEDGER_UNDO_IMPORT ||
           (command->kind == LEDGER_MARK_STOCK && command->discard) ||
           (command->kind == LEDGER_RECEIVE_TRANSFER && command->line_count != 0 &&
            request->lines[0].warehouse == 0);
}

static int64_t all_marks(const struct stock_record *stock)
{
    int64_t units = stock_unsellable(stock);
    for (size_t i = 0; i < STOCK_MARK_COUNT; i++) {
        units += stock->observed.marks[i].hidden;
    }
    return units;
}

/* The limit applies to each lot of an adjustment. */
static void check_lot_changes(struct shop *shop, const struct shelf *shelf)
{
    struct books *books = shop->hooks.context;
    struct parcel change = shop_lots(shop, shelf).quantity;
    parcel_add(&change, books->lots_before[shelf_index(shop, shelf)], -1);
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        books->lot_margin[sku_index(shop, shelf)] += llabs(change.units[lot]);
        if (shop->plan.approval_limit != 0 &&
            llabs(change.units[lot]) > shop->plan.approval_limit) {
            story_fail(shop->story,
                       "one user has changed a lot of " SHELF_FORMAT " by %" PRId64 " units",
                       SHELF_ARGUMENTS(shelf), change.units[lot]);
        }
    }
}

/* Checks the command's effect on one stock level, and widens the margin by what it may do. */
static void check_level(struct shop *shop, const struct request *request, const struct shelf *shelf)
{
    struct books *books = shop->hooks.context;
    const struct ledger_command *command = &request->command;
    const struct stock_record *before = &books->before[shelf_index(shop, shelf)];
    const struct stock_record after = shop_stock_level(shop, shelf);
    int64_t change = llabs(signed_quantity(&after) - signed_quantity(before));
    int64_t *difference = &books->difference[shelf_index(shop, shelf)];
    int64_t *margin = &books->margin[sku_index(shop, shelf)];
    int64_t allowance = allowance_of(shop, shelf);
    if (is_observation(command) && change != 0) {
        *difference = change;
    }
    if (!books->has_begun) {
        return;
    }
    if (is_adjustment(request) && shop->plan.approval_limit != 0 && change > allowance) {
        story_fail(shop->story, "one user has changed " SHELF_FORMAT " by %" PRId64 " units",
                   SHELF_ARGUMENTS(shelf), change);
    }
    if (is_adjustment(request)) {
        check_lot_changes(shop, shelf);
    }
    /* Removed marks are not limited, and must not be taken for freed units. */
    books->lot_margin[sku_index(shop, shelf)] += maximum(all_marks(before) - all_marks(&after), 0);
    bool brings_units_back = command->kind == LEDGER_RETURN_ORDER ||
                             command->kind == LEDGER_CANCEL || command->kind == LEDGER_RELEASE;
    if (brings_units_back && stock_sellable(before) - stock_sellable(&after) > *margin) {
        story_fail(shop->story,
                   "a return or a release has taken the sellable units of " SHELF_FORMAT,
                   SHELF_ARGUMENTS(shelf));
    }
    *margin += is_adjustment(request) ? minimum(change, allowance) : 0;
    if (shelf == request->site && is_observation(command)) {
        /* It renews the allowance, and later movements may explain its difference. */
        *margin += allowance + minimum(change, allowance);
    } else if (shelf == request->site && (command->discard || command->lost)) {
        *margin += shop->plan.approval_limit;
    }
}

static bool before_command(struct shop *shop, const struct request *request,
                           struct ledger_command *command)
{
    struct books *books = shop->hooks.context;
    (void)command;
    if (request->command.order_id.len != 0) {
        size_t sku = sku_index(shop, request->site);
        books->away_before[sku] = units_away(shop, sku);
    }
    for (uint32_t i = 0; i < shop->shelf_count; i++) {
        books->lots_before[i] = shop_lots(shop, &shop->shelves[i]).quantity;
        books->before[i] = shop_stock_level(shop, &shop->shelves[i]);
    }
    return true;
}

/* By design, a return beyond the allowance is recorded without restocking the excess. That leaves
 * the shortfall of its sale behind if the units arrive in another warehouse. It also does after a
 * backdated Deduct, because the ledger cannot tell whether an observation replaced the shortfall.
 */
static bool may_leave_shortfall(struct shop *shop, const struct request *request,
                                const struct reply *reply)
{
    if (request->command.order_id.len == 0 || reply->verdict != LEDGER_OK) {
        return false;
    }
    if (request->command.has_destination) {
        return reply->is_stale[shelf_index(shop, shelf_neighbor(shop, request->site))];
    }
    for (const struct episode *order = shop->episodes; order < shop->episodes + MAX_EPISODES;
         order++) {
        if (bytes_equal(bytes_of_string(order->id), request->command.order_id)) {
            return order->has_backdated_deduct && reply->is_stale[shelf_index(shop, request->site)];
        }
    }
    return false;
}

static void after_command(struct shop *shop, const struct request *request,
                          const struct reply *reply)
{
    struct books *books = shop->hooks.context;
    shop->story->totals->limit_refusals +=
        reply->verdict == LEDGER_LIMIT_EXCEEDED || reply->verdict == LEDGER_AWAITS_APPROVAL;
    for (uint32_t i = 0; i < shop->shelf_count && reply->verdict == LEDGER_OK; i++) {
        check_level(shop, request, &shop->shelves[i]);
    }
    if (may_leave_shortfall(shop, request, reply)) {
        size_t sku = sku_index(shop, request->site);
        books->unrestocked[sku] += books->away_before[sku] - units_away(shop, sku);
    }
    for (size_t sku = 0; sku < shop->plan.sku_count && books->has_begun; sku++) {
        check_sku(shop, books, sku);
        if (shop_has_trait(shop, LOTS) && shop->plan.has_no_expiry) {
            check_recalls(shop, books, sku);
        }
    }
}

/* The last honest reports of a shelf: a paid order and some marks, and then an observation. The
 * episode with the shelf's number can later tamper with that order. */
static void prepare_shelf(struct shop *shop, struct shelf *shelf, struct random *random)
{
    struct episode *order = shop_new_episode(shop, (uint32_t)shelf_index(shop, shelf));
    struct episode staff = {.picking = *random};
    int64_t damaged = random_percent(random, 30) ? shelf->units[GOOD] / 3 : 0;
    int64_t paid = random_percent(random, 50) && order != NULL ? shelf->units[GOOD] / 2 : 0;
    struct request set = level_request(LEDGER_SET_STOCK, shelf, 0);
    set.command.net_of_confirmed = random_percent(random, 50);
    set.command.net_of_unsellable = random_percent(random, 50) && (!shop_has_trait(shop, LOTS) ||
                                                                   shop_has_trait(shop, TRUE_LOTS));
    set.command.force = shop_has_trait(shop, LOTS);
    set.command.as_of_ms = random_percent(random, 70) ? shop->now_ms + 1 : 0;
    if (paid != 0) {
        order->shelf = shelf;
        order->units = paid;
        struct request reserve = order_request(LEDGER_RESERVE, order, paid);
        reserve.command.confirm = true;
        reserve.command.force = shop_has_trait(shop, LOTS); /* the lots may be blocked */
        send_or_fail(shop, reserve);
    }
    if (damaged != 0) {
        struct request mark = mark_request(shelf, GOOD, DAMAGED, damaged);
        move_units(shop, &staff, shelf, GOOD, -damaged, "sorting");
        move_units(shop, &staff, shelf, DAMAGED, damaged, "sorting");
        name_lots(&mark, shelf, staff.moved);
        mark.command.force = shop_has_trait(shop, LOTS);
        send_or_fail(shop, mark);
    }
    shop->now_ms += 2;
    if (!shelf->is_new && random_percent(random, 85)) {
        shelf->lots[GOOD].units[UNLABELED]++;
        shelf->units[GOOD]++; /* so that the opening stock is not the last difference */
        set.command.quantity =
            shelf_total(shelf) - (set.command.net_of_confirmed ? paid : 0) -
            (set.command.net_of_unsellable ? damaged + blocked_units(shop, shelf) : 0);
        send_or_fail(shop, set);
    }
}

void check_limits(struct story *story)
{
    struct random random = story_random(story, PURPOSE_LIMITS);
    struct plan plan = plan_draw(story, REACTIONS);
    struct books books = {0};
    plan.usual_units = MAX_STOCK;
    plan.has_no_expiry =
        story->seed % 3 != 0; /* otherwise the blocked lots vary by time and place */

    plan.approval_limit = random_percent(&random, 70) ? random_between(&random, 4, 12) : 0;
    plan.tills_lack_stock_role |= plan.approval_limit == 0;
    struct shop *shop = shop_open(story, plan);
    shop->hooks =
        (struct shop_hooks){.before = before_command, .after = after_command, .context = &books};
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        size_t at = shelf_index(shop, shelf);
        books.difference[at] = shelf_total(shelf);
        shop->now_ms += 10 * MINUTE_MS / shop->shelf_count;
        prepare_shelf(shop, shelf, &random);
        books.start[sku_index(shop, shelf)] += shelf_total(shelf);
        books.margin[sku_index(shop, shelf)] += allowance_of(shop, shelf) + books.difference[at];
    }
    for (size_t sku = 0; sku < plan.sku_count && shop_has_trait(shop, LOTS); sku++) {
        set_recalled(shop, &shop->shelves[sku * WAREHOUSES],
                     (uint32_t)random_between(&random, FIRST_LOT, FRESH_LOT), true);
        books.start_unblocked[sku] = unblocked_units(shop, sku);
    }
    books.has_begun = true;
    for (struct episode *order = shop->episodes; order < shop->episodes + MAX_SHELVES; order++) {
        if (order->units != 0) {
            shop_continue(shop, order, 30, tamper_with_order);
        }
    }
    watch_dates(shop);
    fraud_start(shop, MAX_SHELVES);
    shop_run(shop);
    shop_close(shop);
}
