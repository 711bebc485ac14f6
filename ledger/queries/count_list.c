/*
 * count_list.c - queries on counts (stocktakes): get one, list them all, or list the lines of one.
 * A line is the entry for one SKU. Each line is returned with its expected and counted quantities
 * and the current stock level.
 *
 * A count of a whole warehouse stores no lines for uncounted SKUs. Those SKUs are found by scanning
 * the warehouse's stock levels for the ones without a line.
 *
 * One call stops after examining about LIMIT_PAGE_RECORDS records, including those that do not
 * match. It then returns a cursor to continue from.
 */
#include "commands/counts/count.h"
#include "commands/lots/lot_observations.h"
#include "commands/stock/stock.h"
#include "ledger/count_scan.h"
#include "ledger/extent.h"
#include "ledger/lot_queries.h"
#include "queries/level_walk.h"
#include "records/store_access.h"

/* The first byte of a cursor, which identifies the kind of list. */
enum { COUNT_CURSOR = 'q', LINE_CURSOR = 'l' };

/* ---- counts ---- */

bool ledger_get_count(struct ledger *ledger, struct bytes count_id, struct count_record *count,
                      bool *found, struct error *error)
{
    struct error why;
    *count = (struct count_record){0};
    *found = false;
    if (!ledger_id_check("count_id", count_id, &why)) {
        return true;
    }
    record_cache_clear(&ledger->cache);
    const struct count_slot *slot = ledger_load_count(ledger, count_id);
    *found = slot->found;
    *count = slot->record;
    return ledger_take_error(ledger, error);
}

bool ledger_count_lists_sku(struct ledger *ledger, const struct count_record *count,
                            struct bytes sku, bool *is_listed, struct error *error)
{
    struct ledger_key key;
    struct bytes value;
    struct error why;
    *is_listed = ledger_id_check("sku", sku, &why) &&
                 ledger_get(ledger, ledger_key_count_line(&key, count, sku), &value);
    return ledger_take_error(ledger, error);
}

struct sku_test {
    bool (*accept)(void *context, struct bytes sku);
    void *context;
    uint32_t lines;
    bool all;
};

static bool test_sku(void *context, struct bytes key, struct bytes)
{
    struct sku_test *test = context;
    struct bytes sku;
    test->lines++;
    test->all = test->lines <= LIMIT_LINES && ledger_key_read_count_line(key, &sku) &&
                test->accept(test->context, sku);
    return test->all;
}

bool ledger_count_all_skus_match(struct ledger *ledger, const struct count_record *count,
                                 bool (*accept)(void *context, struct bytes sku), void *context,
                                 bool *all, struct error *error)
{
    struct sku_test test = {.accept = accept, .context = context};
    struct ledger_key from;
    struct ledger_key to;
    ledger_key_count_line(&from, count, bytes_of(NULL, 0));
    ledger_key_count_end(&to, count);
    bool ok =
        ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_COUNT, ledger_key_bytes(&from),
                                ledger_key_bytes(&to), test_sku, &test, error);
    *all = test.all;
    return ok;
}

/* Validates a cursor, and appends its count id or SKU to `id`. */
static bool read_cursor(struct bytes cursor, uint8_t list_type, struct buffer *id,
                        struct error *error)
{
    struct error why;
    struct bytes cursor_id = cursor.len != 0 ? bytes_of(cursor.data + 1, cursor.len - 1) : cursor;
    if (cursor.len != 0 &&
        (cursor.data[0] != list_type || !ledger_id_check("id", cursor_id, &why))) {
        return error_refuse(
            error, ERROR_ARGUMENT,
            "invalid page token for this list; omit it to start from the first page");
    }
    buffer_append_bytes(id, cursor_id);
    return true;
}

static struct bytes make_cursor(struct buffer *cursor, uint8_t list_type, struct bytes id)
{
    buffer_clear(cursor);
    write_u8(cursor, list_type);
    buffer_append_bytes(cursor, id);
    return buffer_bytes(cursor);
}

struct count_list {
    const struct ledger *ledger;
    ledger_count_visit visit;
    void *context;
    struct buffer cursor;
    struct error *error;
    bool failed;
};

static bool visit_count(void *context, struct bytes key, struct bytes value)
{
    struct count_list *list = context;
    struct count_record count;
    if (!stored_count_decode(&list->ledger->times, value, &count, list->error)) {
        list->failed = true;
        return false;
    }
    return list->visit(list->context, key, &count, make_cursor(&list->cursor, COUNT_CURSOR, key));
}

bool ledger_list_counts(struct ledger *ledger, struct bytes cursor, ledger_count_visit visit,
                        void *context, struct error *error)
{
    struct count_list list = {.ledger = ledger, .visit = visit, .context = context, .error = error};
    struct buffer from = {0};
    bool ok = read_cursor(cursor, COUNT_CURSOR, &from, error);
    /* Build the first key of the scan. Counts and their lines share one key space, in which the
     * keys of lines start with NUL. Without a cursor, start at the key "\x01" to skip the lines.
     * With a cursor, append a NUL, which gives the smallest key after the cursor's key. */
    uint8_t last_byte = from.len == 0 ? 1 : 0;
    write_u8(&from, last_byte);
    ok = ok &&
         ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_COUNT, buffer_bytes(&from),
                                 bytes_of(NULL, 0), visit_count, &list, error) &&
         !list.failed;
    buffer_free(&from);
    buffer_free(&list.cursor);
    return ok;
}

/* ---- stored lines ---- */

struct line_scan {
    const struct ledger *ledger;
    ledger_count_line_visit visit;
    void *context;
    struct error *error;
    bool failed;
};

static bool decode_line(void *context, struct bytes key, struct bytes value)
{
    struct line_scan *scan = context;
    struct bytes sku;
    struct count_line line;
    if (!ledger_key_read_count_line(key, &sku)) {
        scan->failed = true;
        return ledger_contradiction(scan->error, "invalid SKU in a key");
    }
    scan->failed = !stored_count_line_decode(&scan->ledger->times, value, &line, scan->error);
    return !scan->failed && scan->visit(scan->context, sku, &line);
}

bool ledger_scan_count_lines(struct ledger *ledger, const struct count_record *count,
                             ledger_count_line_visit visit, void *context, struct error *error)
{
    struct line_scan scan = {.ledger = ledger, .visit = visit, .context = context, .error = error};
    struct ledger_key from;
    struct ledger_key to;
    ledger_key_count_line(&from, count, bytes_of(NULL, 0));
    ledger_key_count_end(&to, count);
    return ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_COUNT, ledger_key_bytes(&from),
                                   ledger_key_bytes(&to), decode_line, &scan, error) &&
           !scan.failed;
}

/* ---- lines with their stock levels ---- */

enum {
    BATCH_SKUS = 128,
    LOOKUP_COST = 5 /* a lookup costs as much as scanning this many records */
};

/* The state of a line listing. SKUs are collected in batches before their lines and stock levels
 * are loaded, because a scan callback must not call the store. */
struct line_list {
    struct ledger *ledger;
    struct bytes count_id;
    struct count_record count;
    enum ledger_count_lines which;
    struct level_walk walk; /* finds the uncounted SKUs of a whole warehouse */
    struct buffer skus;     /* the current batch; each SKU has a u16 length prefix */
    struct buffer last;     /* the last SKU examined */
    struct buffer cursor;
    uint32_t found;    /* SKUs in the current batch */
    uint32_t examined; /* records examined in total */
    /* The cost of reading lots and history, as an equivalent number of records. The page ends when
     * either this or `examined` reaches LIMIT_PAGE_RECORDS. */
    uint32_t review_cost;
    bool more;  /* there may be SKUs after `last` */
    bool ended; /* the visitor stopped the listing */
    bool failed;
    ledger_counted_visit visit;
    void *context;
    struct error *error;
};

static void set_last(struct line_list *list, struct bytes sku)
{
    buffer_clear(&list->last);
    buffer_append_bytes(&list->last, sku);
}

/* Returns false if the batch or the page is full. */
static bool add_sku(struct line_list *list, struct bytes sku)
{
    write_bytes16(&list->skus, sku);
    set_last(list, sku);
    list->found++;
    list->examined += 1 + LOOKUP_COST;
    list->more = list->found == BATCH_SKUS || list->examined >= LIMIT_PAGE_RECORDS;
    return !list->more;
}

static bool collect_line(void *context, struct bytes key, struct bytes)
{
    struct line_list *list = context;
    struct bytes sku;
    if (!ledger_key_read_count_line(key, &sku)) {
        list->failed = true;
        return ledger_contradiction(list->error, "invalid SKU in a key");
    }
    return add_sku(list, sku);
}

/* Collects the SKUs of the next lines after list->last. */
static bool find_listed_skus(struct line_list *list)
{
    const struct ledger_store *store = &list->ledger->store;
    struct ledger_key from;
    ledger_key_count_line(&from, &list->count, buffer_bytes(&list->last));
    struct ledger_key to;
    ledger_key_count_end(&to, &list->count);
    struct buffer start = {0};
    buffer_append_bytes(&start, ledger_key_bytes(&from));
    if (list->last.len != 0) {
        write_u8(&start, 0); /* the smallest later key */
    }
    bool ok = store->ops->scan(store->store, LEDGER_KIND_COUNT, buffer_bytes(&start),
                               ledger_key_bytes(&to), collect_line, list, list->error);
    buffer_free(&start);
    return ok && !list->failed;
}

static bool collect_level(void *context, struct stock_key level, struct bytes, struct bytes)
{
    struct line_list *list = context;
    list->walk.visitor_work += LOOKUP_COST;
    return add_sku(list, level.sku);
}

/* Ends the page at the SKU that the walk has reached. A cursor cannot point into a SKU, so the
 * SKU's stock level is looked up if the walk stopped before it. */
static bool end_page_at_sku(struct line_list *list)
{
    struct stock_key level;
    struct stock_record stock;
    bool found = false;
    (void)ledger_key_read_stock(ledger_key_bytes(&list->walk.last), &level);
    if (level.warehouse < list->count.warehouse &&
        !ledger_get_stock(list->ledger, level.sku, list->count.warehouse, &stock, &found,
                          list->error)) {
        return false;
    }
    if (found) {
        add_sku(list, level.sku);
    }
    set_last(list, level.sku);
    list->examined = LIMIT_PAGE_RECORDS;
    list->more = true;
    return true;
}

/* Collects the SKUs of the warehouse's next stock levels after list->last. */
static bool find_stocked_skus(struct line_list *list)
{
    struct level_walk *walk = &list->walk;
    walk->warehouse = list->count.warehouse;
    if (list->last.len != 0) {
        ledger_key_stock(&walk->last,
                         (struct stock_key){buffer_bytes(&list->last), walk->warehouse});
    }
    return level_walk_run(walk, collect_level, list) &&
           (!walk->is_exhausted || end_page_at_sku(list));
}

static bool find_skus(struct line_list *list)
{
    buffer_clear(&list->skus);
    list->found = 0;
    list->more = false;
    return list->which == COUNT_LINES_TO_COUNT && list->count.whole ? find_stocked_skus(list)
                                                                    : find_listed_skus(list);
}

static bool matches_filter(const struct line_list *list, const struct ledger_counted *line)
{
    switch (list->which) {
    case COUNT_LINES_COUNTED:
        return line->line.is_counted;
    case COUNT_LINES_DIFFERENT:
        /* A stale line is one that must be recounted. Its lots cannot be compared with the
         * ledger's, so a stale line that was counted by lot is listed as different. */
        return line->line.is_counted &&
               (line->line.counted != line->line.expected || line->lot_differences.len != 0 ||
                (line->line.is_by_lot && line->is_stale));
    case COUNT_LINES_TO_COUNT:
        return !line->line.is_counted && (!line->stock.retired || line->stock.on_hand != 0);
    }
    return false;
}

struct posting_search {
    const struct line_list *list;
    struct bytes *lots;
};

static bool find_posting(void *context, const struct history_record *row)
{
    const struct posting_search *search = context;
    if (row->op != HISTORY_COUNT || !bytes_equal(row->order_id, search->list->count_id)) {
        return true;
    }
    *search->lots = record_cache_copy(&search->list->ledger->cache, row->lots);
    return false;
}

/* Sets the lot_differences of a line that was counted by lot. A line is "posted" once its result
 * has been applied to the stock level. The differences of a posted line are copied from the history
 * row that was written then. They stay empty if that row was purged, or if the search of the
 * history gives up before reaching the row. */
static void compare_lots(struct line_list *list, struct stock_slot *level,
                         struct ledger_counted *line)
{
    struct posting_search search = {list, &line->lot_differences};
    if (line->line.is_posted) {
        (void)ledger_visit_dated(list->ledger, level, line->line.from, find_posting, &search);
    } else if (!line->is_stale) {
        line->is_stale =
            !ledger_preview_counted_lots(list->ledger, level, &line->line, &line->lot_differences);
    }
    list->review_cost +=
        lot_list_page_cost(line->line.lots) + lot_list_page_cost(line->lot_differences);
}

static bool visit_line(struct line_list *list, struct bytes sku)
{
    struct ledger *ledger = list->ledger;
    uint32_t touched_before = ledger->touched;
    record_cache_clear(&ledger->cache); /* this invalidates the strings in list->count */
    struct stock_slot *level =
        ledger_load_stock(ledger, (struct stock_key){sku, list->count.warehouse});
    struct ledger_counted line = {
        .sku = sku,
        .line = ledger_load_count_line(ledger, &list->count, sku)->record,
        .stock = level->record,
    };
    line.is_stale = line.line.is_counted && !line.line.is_posted &&
                    ledger_review_count_line(ledger, &list->count, level, &line.line) != NULL;
    if (line.line.is_by_lot) {
        compare_lots(list, level, &line);
    }
    /* ledger->touched counts the lots and history rows that were read, mostly by lookups. */
    list->review_cost += (ledger->touched - touched_before) * LOOKUP_COST;
    if (!ledger_take_error(ledger, list->error)) {
        return false;
    }
    if (matches_filter(list, &line)) {
        list->ended =
            !list->visit(list->context, &line, make_cursor(&list->cursor, LINE_CURSOR, sku));
    }
    return true;
}

static bool visit_batch(struct line_list *list)
{
    struct reader skus = reader_of(buffer_bytes(&list->skus));
    while (reader_left(&skus) > 0 && !list->ended) {
        struct bytes sku = read_bytes16(&skus);
        if (!visit_line(list, sku)) {
            return false;
        }
        if (list->review_cost >= LIMIT_PAGE_RECORDS) { /* end the page within the batch */
            set_last(list, sku);
            list->examined += list->review_cost;
            list->more = true;
            break;
        }
    }
    return true;
}

bool ledger_list_count_lines(struct ledger *ledger, struct bytes count_id,
                             enum ledger_count_lines which, struct bytes cursor,
                             ledger_counted_visit visit, void *context, struct buffer *next_cursor,
                             struct error *error)
{
    struct line_list list = {.ledger = ledger,
                             .count_id = count_id,
                             .which = which,
                             .walk = {.ledger = ledger,
                                      .kind = LEDGER_KIND_STOCK,
                                      .max_work = LIMIT_PAGE_RECORDS,
                                      .error = error},
                             .visit = visit,
                             .context = context,
                             .error = error};
    bool found;
    buffer_clear(next_cursor);
    bool ok = read_cursor(cursor, LINE_CURSOR, &list.last, error) &&
              ledger_get_count(ledger, count_id, &list.count, &found, error);
    list.more = ok && found;
    while (ok && list.more && !list.ended && list.examined < LIMIT_PAGE_RECORDS) {
        ok = find_skus(&list) && visit_batch(&list);
    }
    if (ok && list.more && !list.ended) {
        make_cursor(next_cursor, LINE_CURSOR, buffer_bytes(&list.last));
    }
    buffer_free(&list.skus);
    buffer_free(&list.last);
    buffer_free(&list.cursor);
    return ok;
}
