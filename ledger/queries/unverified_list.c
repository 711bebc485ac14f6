/*
 * unverified_list.c - see ledger/unverified.h.
 *
 * The list finds the SKUs by their LOT records, so SKUs without lots cost nothing. A cursor is the
 * STOCK key of the last stock level examined, with its kind.
 */
#include <stdlib.h>

#include "commands/lots/lot_sweep.h"
#include "commands/stock/stock.h"
#include "numbers.h"
#include "queries/unverified_rule.h"
#include "records/store_access.h"
#include "records/stored_times.h"

/* In the unit of LIMIT_PAGE_RECORDS, which is one record of a scan. */
enum { SCAN_COST = 10, LOOKUP_COST = 5 };

struct lot_date {
    int64_t expires_ms;
    int64_t expires;
};

struct search {
    struct ledger *ledger;
    const struct unverified_filter *filter;
    int64_t now_ms;
    ledger_unverified_visit visit;
    void *context;
    struct buffer *cursor;
    uint32_t work;
    bool is_stopped; /* by the visitor */
    /* Of the current SKU, in a date check: */
    struct buffer dates; /* ascending */
    uint32_t lot_count;
};

static bool may_continue(const struct search *search)
{
    return search->work < LIMIT_PAGE_RECORDS && !search->is_stopped &&
           !ledger_failed(search->ledger);
}

/* ---- dates ---- */

static bool add_date(void *context, struct bytes, struct bytes value)
{
    struct search *search = context;
    struct lot_record lot;
    if (!stored_lot_decode(&search->ledger->times, value, &lot, &search->ledger->error)) {
        return false;
    }
    if (lot.expires_ms != 0) {
        const struct lot_date date = {lot.expires_ms, lot.expires};
        buffer_append(&search->dates, &date, sizeof date);
    }
    return ++search->lot_count <= LIMIT_CHECKED_DATES;
}

static int compare_dates(const void *first, const void *second)
{
    const struct lot_date *a = first;
    const struct lot_date *b = second;
    return (a->expires_ms > b->expires_ms) - (a->expires_ms < b->expires_ms);
}

static void load_dates(struct search *search, struct bytes sku)
{
    struct ledger_key first;
    struct ledger_key end;
    buffer_clear(&search->dates);
    search->lot_count = 0;
    ledger_scan(search->ledger, LEDGER_KIND_LOT,
                ledger_key_bytes(ledger_key_sku_begin(&first, LEDGER_KIND_LOT, sku)),
                ledger_key_bytes(ledger_key_sku_end(&end, LEDGER_KIND_LOT, sku)), add_date, search);
    if (search->dates.len > 0) {
        qsort(search->dates.data, search->dates.len / sizeof(struct lot_date),
              sizeof(struct lot_date), compare_dates);
    }
}

/* Returns the last date that ends by time_ms, or zeros. */
static struct lot_date last_date_by(const struct search *search, int64_t time_ms)
{
    const struct lot_date *dates = (const void *)search->dates.data;
    size_t low = 0;
    for (size_t high = search->dates.len / sizeof *dates; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (dates[middle].expires_ms <= time_ms) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low > 0 ? dates[low - 1] : (struct lot_date){0};
}

/* Returns when a lot last expired or passed the minimum shelf life, or 0 if none has. */
static int64_t last_passed_ms(const struct search *search, const struct stock_record *stock,
                              int64_t *expires)
{
    if (search->lot_count > LIMIT_CHECKED_DATES) {
        return search->now_ms;
    }
    const struct lot_date blocked = last_date_by(search, search->now_ms + stock->min_shelf_life_ms);
    *expires = blocked.expires;
    return larger(last_date_by(search, search->now_ms).expires_ms,
                  blocked.expires_ms - stock->min_shelf_life_ms);
}

/* ---- stock levels ---- */

static void examine_level(struct search *search, struct stock_key key)
{
    struct ledger *ledger = search->ledger;
    struct stock_slot level;
    struct unverified_level found = {.key = key, .stock = &level.record};
    bool is_date_check = search->filter->is_date_check;
    ledger_read_stock(ledger, key, &level);
    search->work += SCAN_COST + LOOKUP_COST;
    int64_t date_ms =
        is_date_check ? last_passed_ms(search, &level.record, &found.expires) : INT64_MAX;
    if (!level.found || date_ms <= 0) {
        return;
    }
    record_cache_clear(&ledger->cache);
    const struct level_lots *lots = ledger_load_lots(ledger, &level);
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        search->work += LOOKUP_COST;
    }
    /* The stored totals lag while a recall or a date is being swept. */
    level_lots_set_totals(lots, search->now_ms, &level.record);
    if (!is_date_check || stock_sellable(&level.record) > 0) {
        search->work += SCAN_COST;
        found.reason = ledger_why_unverified(ledger, lots, date_ms, &search->work);
    }
    record_cache_clear(&ledger->cache); /* it points to `level` */
    if (found.reason != UNVERIFIED_NO && !ledger_failed(ledger)) {
        search->is_stopped = !search->visit(search->context, &found, buffer_bytes(search->cursor));
    }
}

static void set_cursor(struct search *search, struct stock_key level)
{
    struct ledger_key key;
    ledger_key_stock(&key, level);
    buffer_clear(search->cursor);
    buffer_append(search->cursor, key.data, key.len);
}

static bool next_level(const struct search *search, struct stock_key *level)
{
    uint32_t only = search->filter->levels.warehouse;
    if (only == 0) {
        return ledger_next_level_of_sku(search->ledger, level);
    }
    bool is_ahead = level->warehouse < only;
    level->warehouse = only;
    return is_ahead;
}

/* Examines the SKU's stock levels after level.warehouse, as far as the page allows. */
static void examine_sku(struct search *search, struct stock_key level)
{
    if (search->filter->is_date_check) {
        load_dates(search, level.sku);
    }
    while (may_continue(search) && next_level(search, &level)) {
        set_cursor(search, level);
        examine_level(search, level);
    }
    if (may_continue(search)) {
        set_cursor(search, (struct stock_key){level.sku, UINT32_MAX});
    }
    /* The dates are charged last, so that a SKU with many lots still fills a page. */
    search->work += 2 * SCAN_COST + search->lot_count;
}

/* ---- SKUs ---- */

static bool matches(const struct lot_filter *filter, struct bytes sku)
{
    return (filter->sku.len == 0 || bytes_equal(sku, filter->sku)) &&
           bytes_begin_with(sku, filter->sku_prefix);
}

/* Returns false if no SKU remains. */
static bool examine_skus(struct search *search, struct stock_key after)
{
    const struct lot_filter *filter = &search->filter->levels;
    struct bytes first = filter->sku.len != 0 ? filter->sku : filter->sku_prefix;
    struct ledger_key from;
    struct ledger_key found;
    if (first.len > LIMIT_ID_BYTES) {
        return false;
    }
    if (bytes_compare(after.sku, first) < 0 || after.sku.len == 0) {
        ledger_key_of(&from, LEDGER_KIND_LOT, first);
    } else if (after.warehouse == UINT32_MAX) {
        ledger_key_sku_end(&from, LEDGER_KIND_LOT, after.sku);
    } else {
        ledger_key_sku_begin(&from, LEDGER_KIND_LOT, after.sku);
    }
    while (may_continue(search)) {
        struct bytes sku;
        struct bytes lot;
        if (!ledger_find_first_key(search->ledger, &from, bytes_of(NULL, 0), &found)) {
            return false;
        }
        if (!ledger_key_read_lot(ledger_key_bytes(&found), &sku, &lot)) {
            ledger_inconsistent(search->ledger, "invalid lot key");
            return false;
        }
        if (!matches(filter, sku)) {
            return false;
        }
        examine_sku(search,
                    (struct stock_key){sku, bytes_equal(sku, after.sku) ? after.warehouse : 0});
        ledger_key_sku_end(&from, LEDGER_KIND_LOT, sku);
    }
    return true;
}

static bool read_cursor(struct bytes cursor, struct stock_key *after)
{
    struct error why;
    return cursor.len == 0 ||
           (cursor.data[0] == LEDGER_KIND_STOCK &&
            ledger_key_read_stock(bytes_of(cursor.data + 1, cursor.len - 1), after) &&
            ledger_id_check("sku", after->sku, &why));
}

bool ledger_list_unverified(struct ledger *ledger, const struct unverified_filter *filter,
                            struct bytes cursor, ledger_unverified_visit visit, void *context,
                            struct buffer *next_cursor, struct error *error)
{
    struct search search = {.ledger = ledger,
                            .filter = filter,
                            .now_ms = larger(filter->now_ms, ledger_now_ms(ledger)),
                            .visit = visit,
                            .context = context,
                            .cursor = next_cursor};
    struct stock_key after = {0};
    buffer_clear(next_cursor);
    if (!read_cursor(cursor, &after)) {
        return error_refuse(
            error, ERROR_ARGUMENT,
            "invalid page token for this list; omit it to start from the first page");
    }
    if (!examine_skus(&search, after) || search.is_stopped) {
        buffer_clear(next_cursor);
    }
    buffer_free(&search.dates);
    return ledger_take_error(ledger, error);
}
