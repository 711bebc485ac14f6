/*
 * allocation_book.c - see allocation_book.h.
 */
#include "properties/allocation_book.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>

static uint32_t pool_number(struct bytes name)
{
    uint32_t pool = POOLS - 1;
    while (pool != 0 && !bytes_equal(pool_name(pool), name)) {
        pool--;
    }
    return pool;
}

/* ---- quotas ---- */

bool book_is_active(const struct book *book, const struct booked_quota *quota)
{
    int64_t now_ms = book->shop->now_ms;
    return quota->campaign != 0 && quota->starts_ms <= now_ms && now_ms < quota->ends_ms;
}

static void enter_quota(struct book *book, const struct request *request)
{
    const struct ledger_command *command = &request->command;
    struct booked_quota *old =
        &book->quotas[shelf_index(book->shop, request->site)][channel_number(command->channel)];
    struct booked_quota quota = {.campaign = book->shop->log_index,
                                 .quantity = command->quantity,
                                 .priority = command->priority,
                                 .starts_ms = command->starts_at_ms,
                                 .ends_ms =
                                     command->ends_at_ms != 0 ? command->ends_at_ms : INT64_MAX,
                                 .cap = command->cap,
                                 .borrow = command->borrow};
    if (book_is_active(book, old) && book_is_active(book, &quota)) {
        quota.campaign = old->campaign;
        quota.not_restocked = old->not_restocked;
    }
    *old = command->kind == LEDGER_PUT_QUOTA ? quota : (struct booked_quota){0};
}

static bool is_served_first(const struct booked_quota *a, const struct booked_quota *b)
{
    return a->priority != b->priority ? a->priority > b->priority : a->campaign < b->campaign;
}

/* Each quota gets what the quotas before it leave over. */
static void find_shares(const struct book *book, size_t shelf, struct division *division)
{
    const struct booked_quota *quotas = book->quotas[shelf];
    int64_t wanted[CHANNELS] = {0};
    int64_t all_wanted = 0;
    for (uint32_t i = 1; i < CHANNELS; i++) {
        if (book_is_active(book, &quotas[i])) {
            wanted[i] = maximum(quotas[i].quantity - division->used[i], 0);
            all_wanted += wanted[i];
        }
    }
    for (uint32_t i = 1; i < CHANNELS; i++) {
        int64_t left = division->without_quotas;
        for (uint32_t other = 1; other < CHANNELS; other++) {
            left -= is_served_first(&quotas[other], &quotas[i]) ? wanted[other] : 0;
        }
        division->shares[i] = minimum(wanted[i], maximum(left, 0));
    }
    division->shares[NO_CHANNEL] = maximum(division->without_quotas - all_wanted, 0);
}

static int64_t available_to(const struct book *book, size_t shelf, const int64_t shares[CHANNELS],
                            uint32_t channel)
{
    const struct booked_quota *quotas = book->quotas[shelf];
    if (!book_is_active(book, &quotas[channel])) {
        return shares[NO_CHANNEL];
    }
    int64_t units = shares[channel] + (quotas[channel].cap ? 0 : shares[NO_CHANNEL]);
    for (uint32_t other = 1; other < CHANNELS && quotas[channel].borrow; other++) {
        units += quotas[other].priority < quotas[channel].priority ? shares[other] : 0;
    }
    return units;
}

struct division book_divide(const struct book *book, size_t shelf)
{
    const struct stock_record *level = &book->levels[shelf];
    struct division division = {0};
    for (uint32_t channel = 0; channel < CHANNELS; channel++) {
        division.used[channel] = book->quotas[shelf][channel].not_restocked;
    }
    for (uint32_t i = 0; i < book->order_count; i++) {
        const struct booked_line *line = &book->orders[i].lines[shelf];
        uint32_t channel = book->orders[i].channel;
        division.open += line->open;
        division.kept[channel] += line->open + line->sold;
        if (line->campaign == book->quotas[shelf][channel].campaign) {
            division.used[channel] += line->drawn;
        }
    }
    if (!level->retired) {
        division.without_quotas = maximum(
            stock_sellable(level) - level->short_dated - level->safety_stock - division.open, 0);
    }
    find_shares(book, shelf, &division);
    bool is_disabled = book->is_disabled[book->shop->shelves[shelf].warehouse];
    for (uint32_t channel = 0; channel < CHANNELS && !is_disabled; channel++) {
        division.available[channel] = available_to(book, shelf, division.shares, channel);
    }
    return division;
}

/* ---- purchase limits ---- */

bool book_limit_applies(const struct book *book, const struct purchase_limit *limit, size_t shelf)
{
    return limit->until_ms > book->shop->now_ms &&
           (limit->sku.len == 0 || bytes_equal(limit->sku, book->shop->shelves[shelf].sku));
}

static size_t limit_position(const struct purchase_limit *limit)
{
    return limit->sku.len != 0 ? 0 : 1;
}

int64_t book_purchased(const struct book *book, const struct purchase_limit *limit)
{
    int64_t units = 0;
    for (uint32_t i = 0; i < book->order_count; i++) {
        const struct booked_order *order = &book->orders[i];
        const struct purchase_limit *own = &order->limits[limit_position(limit)];
        if (own->until_ms != limit->until_ms || !bytes_equal(own->key, limit->key)) {
            continue;
        }
        for (size_t at = 0; at < book->shop->shelf_count; at++) {
            units += book_limit_applies(book, own, at)
                         ? order->lines[at].open + order->lines[at].sold
                         : 0;
        }
    }
    return units;
}

/* ---- orders ---- */

struct booked_order *book_order(struct book *book, struct bytes id)
{
    for (uint32_t i = 0; i < book->order_count; i++) {
        if (bytes_equal(book->orders[i].id, id)) {
            return &book->orders[i];
        }
    }
    return NULL;
}

/* An order has one customer and one limited SKU, so a later limit replaces an earlier one. */
static void take_limit(struct booked_order *order, const struct purchase_limit *limit)
{
    struct purchase_limit *own = &order->limits[limit_position(limit)];
    if (limit->until_ms >= own->until_ms) {
        *own = *limit;
    }
}

struct booked_order book_terms(struct book *book, const struct request *request)
{
    const struct ledger_command *command = &request->command;
    const struct booked_order *existing = book_order(book, command->order_id);
    const struct booked_order *replaced = book_order(book, command->replaces);
    struct booked_order order = {.id = command->order_id,
                                 .channel = channel_number(command->channel)};
    if (existing != NULL) {
        order = *existing;
    } else if (replaced != NULL && replaced->channel != NO_CHANNEL) {
        order.channel = replaced->channel;
    }
    for (size_t i = 0; i < MAX_REQUEST_LIMITS && replaced != NULL; i++) {
        if (replaced->limits[i].until_ms > order.limits[i].until_ms) {
            order.limits[i] = replaced->limits[i];
        }
    }
    for (uint32_t i = 0; i < request->limit_count; i++) {
        take_limit(&order, &request->limits[i]);
    }
    return order;
}

static struct booked_order *add_order(struct book *book, struct booked_order order)
{
    assert(book->order_count < MAX_ORDERS);
    book->orders[book->order_count] = order;
    return &book->orders[book->order_count++];
}

/* The units that a line gives up are those that it took last. */
static void change_line(struct book *book, struct booked_order *order, size_t shelf, int64_t open,
                        int64_t sold)
{
    const struct booked_quota *quota = &book->quotas[shelf][order->channel];
    struct booked_line *line = &order->lines[shelf];
    line->open += open;
    line->sold += sold;
    if (line->campaign != quota->campaign) {
        line->campaign = quota->campaign;
        line->drawn = 0;
    }
    if (open + sold < 0 || book_is_active(book, quota)) {
        line->drawn = maximum(line->drawn + open + sold, 0);
    }
}

static bool is_open(const struct booked_order *order)
{
    int64_t units = 0;
    for (size_t at = 0; at < MAX_SHELVES; at++) {
        units += order->lines[at].open;
    }
    return units != 0;
}

static void end_hold(struct book *book, struct booked_order *order)
{
    if (order == NULL || !is_open(order)) {
        return;
    }
    for (size_t at = 0; at < MAX_SHELVES; at++) {
        order->lines[at].lost = order->lines[at].open;
        change_line(book, order, at, -order->lines[at].open, 0);
    }
}

/* Returns the units that the request lists for the shelf, or `all` if it has no lines. */
static int64_t listed_units(const struct book *book, const struct request *request, size_t shelf,
                            int64_t all)
{
    int64_t units = request->command.line_count == 0 ? all : 0;
    for (uint32_t i = 0; i < request->command.line_count; i++) {
        const struct ledger_line *line = &request->lines[i];
        units += shelf_is_level(&book->shop->shelves[shelf], line->sku, line->warehouse)
                     ? line->quantity
                     : 0;
    }
    return units;
}

/* Returns the units that the line has, open or sold, after a Reserve or DeductNow. */
static int64_t granted_units(const struct book *book, const struct request *request,
                             const struct reply *reply, const struct booked_line *line,
                             size_t shelf)
{
    const struct ledger_command *command = &request->command;
    int64_t listed = listed_units(book, request, shelf, 0);
    if (ledger_command_has_sources(command) || command->fill != LEDGER_FILL_ALL) {
        return reply->placed[shelf];
    }
    if (command->mode == LEDGER_RESERVE_SET_LINES) {
        return listed + line->sold;
    }
    return listed != 0 ? listed : line->open + line->sold;
}

static void enter_new_units(struct book *book, const struct request *request,
                            const struct reply *reply)
{
    const struct ledger_command *command = &request->command;
    const struct booked_order terms = book_terms(book, request);
    struct booked_order *order = book_order(book, command->order_id);
    order = order != NULL ? order : add_order(book, terms);
    *order = terms;
    order->expires_ms = reply->expires_ms;
    end_hold(book, book_order(book, command->replaces));
    for (size_t at = 0; at < book->shop->shelf_count; at++) {
        const struct booked_line *line = &order->lines[at];
        int64_t gain = granted_units(book, request, reply, line, at) - line->open - line->sold;
        if (command->kind == LEDGER_RESERVE) {
            change_line(book, order, at, gain, 0);
        } else {
            change_line(book, order, at, 0, gain);
        }
    }
}

static void enter_deduction(struct book *book, struct booked_order *order,
                            const struct request *request)
{
    bool reacquires = !is_open(order);
    for (size_t at = 0; at < book->shop->shelf_count; at++) {
        struct booked_line *line = &order->lines[at];
        int64_t units = listed_units(book, request, at, reacquires ? line->lost : line->open);
        line->lost = reacquires ? line->lost - units : 0;
        change_line(book, order, at, reacquires ? 0 : -units, units);
    }
    if (request->command.final) {
        end_hold(book, order);
    }
}

static void enter_release(struct book *book, struct booked_order *order,
                          const struct request *request)
{
    for (size_t at = 0; at < book->shop->shelf_count; at++) {
        order->lines[at].lost = listed_units(book, request, at, order->lines[at].open);
        change_line(book, order, at, -order->lines[at].lost, 0);
    }
}

bool book_restocks(const struct ledger_command *command, const struct shelf *shelf)
{
    bool goes_elsewhere = command->has_destination && command->destination != shelf->warehouse;
    return !goes_elsewhere && command->condition <= LEDGER_SELLABLE && !command->discard;
}

static void enter_return(struct book *book, struct booked_order *order,
                         const struct request *request, const struct reply *reply)
{
    struct booked_order *again = NULL;
    if (request->command.hold_again.len != 0) {
        again = add_order(book, (struct booked_order){.id = request->command.hold_again,
                                                      .channel = order->channel,
                                                      .expires_ms = reply->expires_ms});
        memcpy(again->limits, order->limits, sizeof again->limits);
    }
    for (size_t at = 0; at < book->shop->shelf_count; at++) {
        int64_t units = listed_units(book, request, at, order->lines[at].sold);
        struct booked_quota *quota = &book->quotas[at][order->channel];
        if (!book_restocks(&request->command, &book->shop->shelves[at]) &&
            order->lines[at].campaign == quota->campaign) {
            quota->not_restocked += minimum(units, order->lines[at].drawn);
        }
        change_line(book, order, at, 0, -units);
        if (again != NULL) {
            change_line(book, again, at, units, 0);
        }
    }
}

static void enter_confirmation(struct book *book, struct booked_order *order)
{
    bool reacquires = !is_open(order);
    for (size_t at = 0; at < book->shop->shelf_count && reacquires; at++) {
        change_line(book, order, at, order->lines[at].lost, 0);
    }
    order->expires_ms = ORDER_NEVER_EXPIRES_MS;
}

static void enter_later_step(struct book *book, struct booked_order *order,
                             const struct request *request, const struct reply *reply)
{
    switch (request->command.kind) {
    case LEDGER_EXTEND:
        order->expires_ms = reply->expires_ms;
        break;
    case LEDGER_CONFIRM:
        enter_confirmation(book, order);
        break;
    case LEDGER_DEDUCT:
        enter_deduction(book, order, request);
        break;
    case LEDGER_RELEASE:
        enter_release(book, order, request);
        break;
    case LEDGER_CANCEL:
        end_hold(book, order);
        enter_return(book, order, request, reply);
        break;
    default:
        assert(request->command.kind == LEDGER_RETURN_ORDER);
        enter_return(book, order, request, reply);
    }
}

/* ---- pools ---- */

/* Returns the angle between two positions, or infinity if the second one is unknown. */
static double distance(struct bytes from, struct bytes to)
{
    const double degree = acos(-1) / 180;
    if (to.len == 0) {
        return INFINITY;
    }
    char *from_comma;
    char *to_comma; /* the stories' positions are C strings */
    double from_latitude = degree * strtod((const char *)from.data, &from_comma);
    double to_latitude = degree * strtod((const char *)to.data, &to_comma);
    double longitudes = degree * (strtod(from_comma + 1, NULL) - strtod(to_comma + 1, NULL));
    return acos(fmin(1, sin(from_latitude) * sin(to_latitude) +
                            cos(from_latitude) * cos(to_latitude) * cos(longitudes)));
}

struct ledger_sources book_sources(const struct book *book, const struct ledger_command *command)
{
    const struct ledger_sources listed =
        command->pool.len != 0 ? book->pools[pool_number(command->pool)] : command->sources;
    struct ledger_sources sources = {0};
    for (uint32_t i = 0; i < listed.count; i++) {
        if (listed.warehouses[i] <= WAREHOUSES) { /* the others have no shelves */
            sources.warehouses[sources.count++] = listed.warehouses[i];
        }
    }
    static_assert(WAREHOUSES == 2, "one comparison sorts the sources");
    uint32_t first = sources.warehouses[0];
    uint32_t second = sources.warehouses[1];
    if (command->near.len != 0 && sources.count == WAREHOUSES &&
        distance(command->near, book->positions[second]) <
            distance(command->near, book->positions[first])) {
        sources = (struct ledger_sources){WAREHOUSES, {second, first}};
    }
    return sources;
}

/* ---- following the story ---- */

void book_refresh(struct book *book, struct shop *shop)
{
    for (size_t at = 0; at < shop->shelf_count; at++) {
        book->levels[at] = shop_stock_level(shop, &shop->shelves[at]);
    }
    for (uint32_t i = 0; i < book->order_count; i++) {
        if (book->orders[i].expires_ms < shop->now_ms) {
            end_hold(book, &book->orders[i]);
        }
    }
}

void book_enter(struct book *book, const struct request *request, const struct reply *reply)
{
    const struct ledger_command *command = &request->command;
    struct booked_order *order = book_order(book, command->order_id);
    if (command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW) {
        enter_new_units(book, request, reply);
    } else if (order != NULL) {
        enter_later_step(book, order, request, reply);
    } else if (command->kind == LEDGER_PUT_QUOTA || command->kind == LEDGER_REMOVE_QUOTA) {
        enter_quota(book, request);
    } else if (command->kind == LEDGER_PUT_POOL || command->kind == LEDGER_REMOVE_POOL) {
        book->pools[pool_number(command->pool)] = request->members;
    } else if (command->has_position) {
        book->positions[command->warehouse] = command->position;
    } else if (command->has_enabled) {
        book->is_disabled[command->warehouse] = !command->enabled;
    }
}
