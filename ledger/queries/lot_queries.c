/*
 * lot_queries.c - lists lots, the lots of stock levels, and the movements of a lot.
 *
 * Each list scans one kind of record, whose keys begin with the SKU. A cursor is the letter of that
 * kind, followed by the key of the last record examined.
 */
#include "ledger/lot_queries.h"

#include "commands/lots/level_lots.h"
#include "commands/lots/lot_sweep.h"
#include "commands/stock/stock.h"
#include "queries/level_walk.h"
#include "records/store_access.h"
#include "records/stored_times.h"

/* The costs of starting a scan and of looking up a key. The unit is the time that a scan takes to
 * read one record. */
enum { NEW_SCAN_COST = 10, LOOKUP_COST = 5 };

struct lot_search {
    struct ledger *ledger;
    const struct lot_filter *filter;
    enum ledger_kind kind;
    struct buffer prefix;  /* the prefix that all matching keys share */
    struct buffer *cursor; /* identifies the last record examined */
    uint32_t examined;     /* the work so far: records read, plus the costs of scans and lookups */
    bool has_more;         /* the search stopped because `examined` reached its limit */
    bool is_stopped;       /* the visitor stopped a trace */
    union {
        ledger_lot_visit lot;
        ledger_found_visit row;
    } visit;
    void *context;
};

/* ---- scanning ---- */

static struct bytes cursor_key(const struct lot_search *search)
{
    return bytes_of(search->cursor->data + 1, search->cursor->len - 1);
}

/* Derives the key prefix from the filter. In a key, the SKU ends with a zero byte. The lot's id
 * follows in a LOT key, and the warehouse follows in the other kinds. */
static void write_prefix(struct buffer *prefix, const struct lot_filter *filter,
                         enum ledger_kind kind)
{
    struct ledger_key key;
    struct error why;
    if (filter->sku.len == 0) {
        buffer_append_bytes(prefix, filter->sku_prefix);
    } else if (kind != LEDGER_KIND_LOT && filter->warehouse != 0 &&
               ledger_id_check("sku", filter->sku, &why)) {
        ledger_key_stock(&key, STOCK_KEY_OF(filter));
        buffer_append_bytes(prefix, ledger_key_bytes(&key));
    } else {
        buffer_append_bytes(prefix, filter->sku);
        write_u8(prefix, 0);
        if (kind == LEDGER_KIND_LOT) {
            buffer_append_bytes(prefix, filter->lot);
        }
    }
}

static bool refuse_cursor(struct error *error)
{
    return error_refuse(error, ERROR_ARGUMENT,
                        "invalid page token for this list; omit it to start from the first page");
}

static bool begin_search(struct lot_search *search, struct bytes cursor, struct error *error)
{
    buffer_clear(search->cursor);
    if (cursor.len != 0 && (cursor.len < 2 || cursor.len >= sizeof((struct ledger_key *)0)->data ||
                            cursor.data[0] != search->kind)) {
        return refuse_cursor(error);
    }
    buffer_append_bytes(search->cursor, cursor);
    write_prefix(&search->prefix, search->filter, search->kind);
    return true;
}

/* Scans the records of the range that follow the cursor. `visit` must begin by calling examine().
 */
static void scan_range(struct lot_search *search, struct bytes from, struct bytes to,
                       store_visit visit)
{
    struct buffer successor = {0};
    if (search->cursor->len != 0 && bytes_compare(cursor_key(search), from) >= 0) {
        buffer_append_bytes(&successor, cursor_key(search));
        write_u8(&successor, 0);
        from = buffer_bytes(&successor);
    }
    ledger_scan(search->ledger, search->kind, from, to, visit, search);
    buffer_free(&successor);
}

static void scan(struct lot_search *search, store_visit visit)
{
    scan_range(search, buffer_bytes(&search->prefix), bytes_of(NULL, 0), visit);
}

/* Moves the cursor to a record. Returns false if the search ends before that record. */
static bool examine(struct lot_search *search, struct bytes key)
{
    if (!bytes_begin_with(key, buffer_bytes(&search->prefix)) ||
        !bytes_begin_with(key, search->filter->sku_prefix)) {
        return false;
    }
    if (search->examined >= LIMIT_PAGE_RECORDS) {
        search->has_more = true;
        return false;
    }
    search->examined++;
    buffer_clear(search->cursor);
    write_u8(search->cursor, (uint8_t)search->kind);
    buffer_append_bytes(search->cursor, key);
    return true;
}

static bool end_search(struct lot_search *search, struct error *error)
{
    buffer_free(&search->prefix);
    if (!search->has_more) {
        buffer_clear(search->cursor);
    }
    return ledger_take_error(search->ledger, error);
}

static bool matches_lot(const struct lot_filter *filter, struct bytes lot)
{
    return filter->lot.len == 0 || bytes_equal(filter->lot, lot);
}

/* ---- lots ---- */

bool ledger_get_lot(struct ledger *ledger, struct bytes sku, struct bytes lot,
                    struct lot_record *record, bool *found, struct error *error)
{
    struct error why;
    *record = (struct lot_record){0};
    *found = ledger_id_check("sku", sku, &why) && lot_id_check(lot, &why) &&
             ledger_read_lot(ledger, sku, lot, record);
    return ledger_take_error(ledger, error);
}

static bool visit_lot(void *context, struct bytes key, struct bytes value)
{
    struct lot_search *search = context;
    struct ledger *ledger = search->ledger;
    struct lot_record record;
    struct bytes sku;
    struct bytes lot;
    if (!examine(search, key) ||
        !stored_lot_decode(&ledger->times, value, &record, &ledger->error)) {
        return false;
    }
    if (!ledger_key_read_lot(key, &sku, &lot)) {
        ledger_inconsistent(ledger, "invalid lot key");
        return false;
    }
    return !matches_lot(search->filter, lot) ||
           search->visit.lot(search->context, sku, lot, &record, buffer_bytes(search->cursor));
}

bool ledger_list_lots(struct ledger *ledger, const struct lot_filter *filter, struct bytes cursor,
                      ledger_lot_visit visit, void *context, struct buffer *next_cursor,
                      struct error *error)
{
    struct lot_search search = {.ledger = ledger,
                                .filter = filter,
                                .kind = LEDGER_KIND_LOT,
                                .cursor = next_cursor,
                                .visit.lot = visit,
                                .context = context};
    if (!begin_search(&search, cursor, error)) {
        return false;
    }
    scan(&search, visit_lot);
    return end_search(&search, error);
}

/* ---- the lots of stock levels ---- */

struct lot_stock_search {
    struct level_walk walk;
    const struct lot_filter *filter;
    ledger_lot_stock_visit visit;
    void *context;
};

static bool visit_lots_of(struct lot_stock_search *search, struct stock_slot *level,
                          struct bytes cursor)
{
    struct ledger *ledger = search->walk.ledger;
    struct lot_stock stock = {.level = level->key, .stock = &level->record};
    record_cache_clear(&ledger->cache);
    search->walk.visitor_work += 2 * (uint64_t)LOOKUP_COST;
    const struct level_lots *lots = ledger_load_lots(ledger, level);
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        search->walk.visitor_work += LOOKUP_COST;
        if (matches_lot(search->filter, lot->balance.lot)) {
            stock.lots[stock.count++] = (struct stocked_lot){lot->balance, lot->record};
        }
    }
    bool wants_more = !ledger_failed(ledger) && search->visit(search->context, &stock, cursor);
    record_cache_clear(&ledger->cache); /* it points to `level` */
    return wants_more;
}

static bool visit_level(void *context, struct stock_key key, struct bytes value,
                        struct bytes cursor)
{
    struct lot_stock_search *search = context;
    struct ledger *ledger = search->walk.ledger;
    struct stock_slot level = {.key = key, .found = true};
    if (search->walk.kind == LEDGER_KIND_LOT_TABLE) {
        ledger_read_stock(ledger, key, &level);
    } else if (!stored_stock_decode(&ledger->times, value, &level.record, &ledger->error)) {
        return false;
    }
    return !ledger_failed(ledger) && bytes_begin_with(key.sku, search->filter->sku_prefix) &&
           (level.record.has_lots == 0 || visit_lots_of(search, &level, cursor));
}

bool ledger_list_lot_stock(struct ledger *ledger, const struct lot_filter *filter,
                           struct bytes cursor, ledger_lot_stock_visit visit, void *context,
                           struct buffer *next_cursor, struct error *error)
{
    struct buffer prefix = {0};
    write_prefix(&prefix, filter, LEDGER_KIND_STOCK);
    struct lot_stock_search search = {
        .walk = {.ledger = ledger,
                 .kind = filter->needs_lots ? LEDGER_KIND_LOT_TABLE : LEDGER_KIND_STOCK,
                 .list_type = LEDGER_KIND_STOCK,
                 .prefix = buffer_bytes(&prefix),
                 .warehouse = filter->warehouse,
                 .select = level_select_from_set,
                 .selection = &filter->levels,
                 .max_work = LIMIT_PAGE_RECORDS,
                 .error = error},
        .filter = filter,
        .visit = visit,
        .context = context,
    };
    bool ok = level_walk_resume(&search.walk, cursor) &&
              level_walk_in_batches(&search.walk, visit_level, &search);
    buffer_free(&prefix);
    buffer_clear(next_cursor);
    buffer_append_bytes(next_cursor, level_walk_rest(&search.walk));
    return ledger_take_error(ledger, error) && ok;
}

/* ---- movements ---- */

/* Returns the bytes that describe `lot` in an encoded list of lots. The result is empty if the lot
 * is not in the list. */
static struct bytes find_item(struct bytes list, struct bytes lot)
{
    const uint8_t *start = list.data;
    struct lot_units item;
    for (struct reader in = reader_of(list); lot_units_next(&in, &item); start = in.next) {
        if (bytes_equal(item.lot, lot)) {
            return bytes_of(start, (size_t)(in.next - start));
        }
    }
    return bytes_of(NULL, 0);
}

static bool visit_row(void *context, struct bytes key, struct bytes value)
{
    struct lot_search *search = context;
    struct ledger *ledger = search->ledger;
    struct history_record row;
    struct stock_key level;
    if (!examine(search, key) ||
        !stored_history_decode(&ledger->times, value, &row, &ledger->error)) {
        return false;
    }
    if (!ledger_key_read_history(key, &level, &row.index, &row.sub)) {
        ledger_inconsistent(ledger, "invalid history key");
        return false;
    }
    search->examined += lot_list_page_cost(row.lots);
    row.lots = find_item(row.lots, search->filter->lot);
    search->is_stopped =
        row.lots.len != 0 && !search->visit.row(search->context, level.sku, level.warehouse, &row,
                                                buffer_bytes(search->cursor));
    return !search->is_stopped;
}

/* Each stock level has a scan of its own, because its purged rows lie between its history and that
 * of the previous level. Returns false if the page has ended. */
static bool trace_level(struct lot_search *search, struct stock_key level)
{
    struct ledger_key first;
    struct ledger_key end;
    ledger_history_start(search->ledger, &first, level, 0, 0);
    ledger_key_history_end(&end, level);
    search->examined += 2 * NEW_SCAN_COST;
    scan_range(search, ledger_key_bytes(&first), ledger_key_bytes(&end), visit_row);
    /* The cursor also moves past a level without rows, so that every page makes progress. */
    return !search->is_stopped && examine(search, ledger_key_bytes(&end));
}

bool ledger_trace_lot(struct ledger *ledger, const struct lot_filter *filter, struct bytes cursor,
                      ledger_found_visit visit, void *context, struct buffer *next_cursor,
                      struct error *error)
{
    struct lot_search search = {.ledger = ledger,
                                .filter = filter,
                                .kind = LEDGER_KIND_HISTORY,
                                .cursor = next_cursor,
                                .visit.row = visit,
                                .context = context};
    struct stock_key level = {filter->sku, 1};
    struct ledger_position at;
    struct error why;
    if (cursor.len != 0 && !(ledger_key_read_history(bytes_of(cursor.data + 1, cursor.len - 1),
                                                     &level, &at.index, &at.sub) &&
                             bytes_equal(level.sku, filter->sku))) {
        return refuse_cursor(error);
    }
    if (!begin_search(&search, cursor, error)) {
        return false;
    }
    level = (struct stock_key){filter->sku,
                               filter->warehouse != 0 ? filter->warehouse : level.warehouse};
    bool has_level = ledger_id_check("sku", filter->sku, &why);
    while (has_level && trace_level(&search, level)) {
        has_level = filter->warehouse == 0 && ledger_next_level_of_sku(ledger, &level);
    }
    return end_search(&search, error);
}
