/*
 * stock_sums.c - sums a SKU's stock over all warehouses or those of a pool, with a breakdown by
 * warehouse, and computes the quantity that is available to promise by a future time. An "arrival"
 * is a quantity of incoming units with an expected time. A "place" is one warehouse's entry in the
 * breakdown.
 *
 * A SKU's stock levels are contiguous in the store, and so are its expected arrivals. The query
 * therefore takes two scans, and the caller limits the number of records that they may read.
 *
 * In a disabled warehouse, nothing is available or promisable. Overdue and undated arrivals are not
 * promisable, because their arrival time is unknown (docs/internals/decisions.md, 25).
 */
#include <inttypes.h>
#include <stdlib.h>

#include "commands/admin/warehouse.h"
#include "commands/lots/level_lots.h"
#include "commands/stock/signed_stock.h"
#include "ledger/allocation.h"
#include "records/store_access.h"

/* The stock levels of a pool up to this size are looked up one by one, instead of scanned. A
 * request then needs no more lookups than an availability read may. */
enum { SMALL_POOL_WAREHOUSES = LIMIT_AVAILABILITY_LOOKUPS / LIMIT_SUMMED_SKUS };

/* Adds a non-negative amount to *sum, saturating at INT64_MAX. */
static void add_saturating(int64_t *sum, int64_t amount)
{
    *sum = amount > INT64_MAX - *sum ? INT64_MAX : *sum + amount;
}

struct query {
    struct ledger *ledger;
    const struct pool_record *pool; /* NULL for all warehouses */
    /* The time for which to compute the promisable quantity, or NULL to skip that computation. */
    const struct ledger_promise_time *by;
    uint32_t *records_left;
    uint32_t count;              /* entries in ledger->places, one per warehouse */
    uint32_t at;                 /* the entry whose arrivals are being read */
    uint32_t arrival_count;      /* entries in ledger->arrivals, for all warehouses */
    struct buffer arriving_lots; /* the lots of the arriving units, sorted by warehouse */
    struct reader unread_lots;   /* the part of arriving_lots that has not been summed yet */
    struct error *error;
    bool failed;
};

static bool fail(struct query *query)
{
    query->failed = true;
    return false;
}

/* Counts one record against the caller's limit. Fails the query if the limit is used up. */
static bool charge_record(struct query *query)
{
    if (*query->records_left == 0) {
        error_refuse(query->error, ERROR_ARGUMENT,
                     "these SKUs have too many warehouses, arrivals or lots for one response; "
                     "request fewer SKUs");
        return fail(query);
    }
    --*query->records_left;
    return true;
}

static bool includes_warehouse(const struct query *query, uint32_t warehouse)
{
    if (query->pool == NULL) {
        return true;
    }
    for (uint32_t i = 0; i < query->pool->count; i++) {
        if (query->pool->warehouses[i] == warehouse) {
            return true;
        }
    }
    return false;
}

static bool gather_stock(void *context, struct bytes key, struct bytes value)
{
    struct query *query = context;
    struct ledger *ledger = query->ledger;
    struct ledger_stock_place place = {0};
    struct stock_key level;
    if (!charge_record(query)) {
        return false;
    }
    if (!ledger_key_read_stock(key, &level)) {
        ledger_contradiction(query->error, "invalid stock level key");
        return fail(query);
    }
    if (!includes_warehouse(query, level.warehouse)) {
        return true;
    }
    place.warehouse = level.warehouse;
    if (!stored_stock_decode(&ledger->times, value, &place.stock, query->error)) {
        return fail(query);
    }
    ledger->places.items = array_grow(ledger->places.items, &ledger->places.capacity,
                                      query->count + 1, sizeof *ledger->places.items);
    ledger->places.items[query->count++] = place;
    return true;
}

/* Adds an arrival to a warehouse's totals. Arrivals after the requested time are ignored. */
static void add_arrival(struct query *query, struct ledger_stock_place *place,
                        struct ledger_arrival arrival)
{
    struct ledger *ledger = query->ledger;
    const struct ledger_promise_time *by = query->by;
    if (arrival.expected_ms == 0) {
        place->undated += arrival.quantity;
    } else if (arrival.expected_ms < by->now_ms) {
        place->overdue += arrival.quantity;
    } else if (arrival.expected_ms <= by->by_ms) {
        place->arriving += arrival.quantity;
    } else {
        return;
    }
    ledger->arrivals.items = array_grow(ledger->arrivals.items, &ledger->arrivals.capacity,
                                        query->arrival_count + 1, sizeof *ledger->arrivals.items);
    ledger->arrivals.items[query->arrival_count++] = arrival;
    place->arrival_count++;
}

/* Reads one arrivals record. These records are sorted by warehouse, like ledger->places. */
static bool gather_arrivals(void *context, struct bytes key, struct bytes value)
{
    struct query *query = context;
    struct ledger_stock_place *places = query->ledger->places.items;
    struct stock_key level;
    struct ledger_arrival arrival;
    struct bytes lot;
    if (!charge_record(query) || !arrivals_record_decode(value, &arrival.quantity, query->error)) {
        return fail(query);
    }
    bool is_key = ledger_key_read_arrivals(key, &level, &arrival.expected_ms, &lot);
    if (is_key && !includes_warehouse(query, level.warehouse)) {
        return true;
    }
    while (is_key && query->at < query->count && places[query->at].warehouse < level.warehouse) {
        query->at++;
    }
    if (!is_key || query->at == query->count || places[query->at].warehouse != level.warehouse) {
        ledger_contradiction(query->error, "an expected arrival refers to a missing stock level");
        return fail(query);
    }
    if (lot.len == 0) {
        add_arrival(query, &places[query->at], arrival);
    } else if (arrival.expected_ms >= query->by->now_ms &&
               arrival.expected_ms <= query->by->by_ms) {
        const struct lot_units item = {
            .lot = lot, .warehouse = level.warehouse, .quantity = arrival.quantity};
        lot_units_write(&query->arriving_lots, &item);
    }
    return true;
}

/* Updates the lot totals in *stock, such as the blocked and short-dated units, to the values that
 * they will have at the requested time. */
static void project_lots(struct query *query, struct stock_key level, struct stock_record *stock)
{
    struct ledger *ledger = query->ledger;
    struct stock_slot slot = {.key = level, .record = *stock};
    record_cache_clear(&ledger->cache);
    const struct level_lots *lots = ledger_load_lots(ledger, &slot);
    level_lots_set_totals(lots, larger(query->by->by_ms, ledger_now_ms(ledger)), stock);
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        if (!charge_record(query)) {
            return;
        }
    }
}

/* Finds the arriving units that will be blocked or short-dated at the requested time, and adds them
 * to stock->blocked or stock->short_dated. Must be called for each warehouse in order. */
static void project_arriving_lots(struct query *query, struct stock_key level,
                                  struct stock_record *stock)
{
    int64_t time_ms = larger(query->by->by_ms, ledger_now_ms(query->ledger));
    struct reader in = query->unread_lots;
    struct lot_units item;
    while (lot_units_next(&in, &item) && item.warehouse == level.warehouse) {
        struct lot_record lot;
        (void)ledger_read_lot(query->ledger, level.sku, item.lot, &lot);
        enum lot_state state = lot_state_at(&lot, stock, time_ms);
        stock->blocked += state == LOT_BLOCKED ? item.quantity : 0;
        stock->short_dated += state == LOT_SHORT_DATED ? item.quantity : 0;
        query->unread_lots = in;
    }
}

/* Returns the quantity that would be available if all arrivals due by the requested time were on
 * hand. Like stock_available, it excludes holds, safety stock and backorders. If the stock is below
 * zero (a shortfall), arrivals make up for that first. The shelf life of lots is evaluated at the
 * requested time. */
static int64_t promisable(struct query *query, struct bytes sku,
                          const struct ledger_stock_place *place)
{
    const struct ledger *ledger = query->ledger;
    int64_t by_ms = query->by->by_ms;
    struct stock_record projected = place->stock;
    if (projected.has_lots != 0) {
        project_lots(query, (struct stock_key){sku, place->warehouse}, &projected);
    }
    project_arriving_lots(query, (struct stock_key){sku, place->warehouse}, &projected);
    if (!ledger_has(ledger, FEATURE_SIGNED_STOCK) || place->arriving == 0) {
        projected.on_hand += place->arriving;
        return stock_available(&projected);
    }
    /* Simulate the arrival on a copy of the stock level, with the rules for a real arrival
     * (signed_stock.h). signed_stock_cap takes the remaining shortfall, and computes the quantities
     * that readers would see. */
    const struct movement arrival = {.change.on_hand = place->arriving, .time_ms = by_ms};
    struct signed_stock level = signed_stock_of(&projected);
    struct stock_quantities after = stock_quantities_of(&projected);
    (void)signed_stock_move(&level, &arrival);
    signed_stock_cap(&level, larger(projected.observed.shortfall - place->arriving, 0), by_ms,
                     &after);
    stock_set_quantities(&projected, after);
    return stock_available(&projected);
}

static bool sum_places(struct query *query, struct bytes sku, struct ledger_stock_sum *sum)
{
    struct ledger *ledger = query->ledger;
    uint32_t count = query->count;
    const struct ledger_arrival *arrivals = ledger->arrivals.items;
    query->unread_lots = reader_of(buffer_bytes(&query->arriving_lots));
    for (uint32_t i = 0; i < count && !query->failed; i++) {
        struct ledger_stock_place *place = &ledger->places.items[i];
        place->arrivals = place->arrival_count > 0 ? arrivals : NULL;
        arrivals += place->arrival_count;
        place->disabled = place->stock.disabled = ledger_is_disabled(ledger, place->warehouse);
        place->promisable = query->by != NULL ? promisable(query, sku, place) : 0;
        add_saturating(&sum->on_hand, place->stock.on_hand);
        add_saturating(&sum->reserved, place->stock.reserved);
        add_saturating(&sum->available, stock_available(&place->stock));
        add_saturating(&sum->incoming, place->stock.incoming);
        add_saturating(&sum->arriving, place->arriving);
        add_saturating(&sum->overdue, place->overdue);
        add_saturating(&sum->undated, place->undated);
        add_saturating(&sum->promisable, place->promisable);
    }
    sum->places = ledger->places.items;
    sum->place_count = count;
    return ledger_take_error(ledger, query->error) && !query->failed;
}

static bool scan(struct query *query, enum ledger_kind kind, struct bytes sku, store_visit visit)
{
    const struct ledger_store *store = &query->ledger->store;
    struct ledger_key begin;
    ledger_key_sku_begin(&begin, kind, sku);
    struct ledger_key end;
    ledger_key_sku_end(&end, kind, sku);
    return store->ops->scan(store->store, kind, ledger_key_bytes(&begin), ledger_key_bytes(&end),
                            visit, query, query->error) &&
           !query->failed;
}

static int compare_places(const void *a, const void *b)
{
    uint32_t left = ((const struct ledger_stock_place *)a)->warehouse;
    uint32_t right = ((const struct ledger_stock_place *)b)->warehouse;
    return (left > right) - (left < right);
}

/* Reads the SKU's stock levels in order of warehouse. Only those that exist count against the
 * caller's limit, so lookups never cost more of it than a scan. */
static bool gather_levels(struct query *query, struct bytes sku)
{
    struct ledger *ledger = query->ledger;
    if (query->pool == NULL || query->pool->count > SMALL_POOL_WAREHOUSES) {
        return scan(query, LEDGER_KIND_STOCK, sku, gather_stock);
    }
    for (uint32_t i = 0; i < query->pool->count; i++) {
        struct ledger_key key;
        struct bytes value;
        ledger_key_stock(&key, (struct stock_key){sku, query->pool->warehouses[i]});
        if (ledger_get(ledger, &key, &value) &&
            !gather_stock(query, ledger_key_bytes(&key), value)) {
            return false;
        }
    }
    if (query->count > 1) {
        qsort(ledger->places.items, query->count, sizeof *ledger->places.items, compare_places);
    }
    return ledger_take_error(ledger, query->error);
}

bool ledger_sum_pool_stock(struct ledger *ledger, struct bytes sku, const struct pool_record *pool,
                           const struct ledger_promise_time *by, uint32_t *records_left,
                           struct ledger_stock_sum *sum, struct error *error)
{
    struct query query = {
        .ledger = ledger, .pool = pool, .by = by, .records_left = records_left, .error = error};
    struct error why;
    *sum = (struct ledger_stock_sum){0};
    if (!ledger_id_check("sku", sku, &why)) { /* an invalid SKU has no stock levels */
        return true;
    }
    bool is_summed = gather_levels(&query, sku) &&
                     (by == NULL || scan(&query, LEDGER_KIND_ARRIVALS, sku, gather_arrivals)) &&
                     sum_places(&query, sku, sum);
    buffer_free(&query.arriving_lots);
    return is_summed;
}

bool ledger_sum_stock(struct ledger *ledger, struct bytes sku, const struct ledger_promise_time *by,
                      uint32_t *records_left, struct ledger_stock_sum *sum, struct error *error)
{
    return ledger_sum_pool_stock(ledger, sku, NULL, by, records_left, sum, error);
}
