/*
 * lookups.c - basic queries: single-record lookups, the availability check, and paginated lists.
 *
 * A cursor is a letter that identifies the list, followed by the key of the last record returned.
 * The list resumes right after that key, even if the record has since been deleted.
 *
 * A query fails on a storage error or an invalid cursor.
 */
#include <stdlib.h>

#include "commands/allocation/purchase_limits.h"
#include "commands/command_lines.h"
#include "commands/orders/hold.h"
#include "commands/orders/order.h"
#include "commands/orders/terms.h"
#include "commands/stock/stock.h"
#include "queries/level_walk.h"
#include "queries/shortages.h"
#include "records/store_access.h"

static bool is_valid_id(struct bytes id)
{
    struct error why;
    return ledger_id_check("id", id, &why);
}

bool ledger_get_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                      struct stock_record *stock, bool *found, struct error *error)
{
    struct stock_slot slot = {0};
    if (is_valid_id(sku)) {
        ledger_read_stock(ledger, (struct stock_key){sku, ledger_warehouse(warehouse)}, &slot);
    }
    *found = slot.found;
    *stock = slot.record;
    return ledger_take_error(ledger, error);
}

bool ledger_get_warehouse(struct ledger *ledger, uint32_t warehouse,
                          struct warehouse_record *record, bool *found, struct error *error)
{
    struct ledger_key key;
    ledger_key_warehouse(&key, LEDGER_KIND_WAREHOUSE, ledger_warehouse(warehouse));
    struct bytes value;
    *record = (struct warehouse_record){0};
    return ledger_load(ledger, &key, &value, found, error) &&
           (!*found || warehouse_record_decode(value, record, error));
}

static enum ledger_kind transfer_kind(bool closed)
{
    return closed ? LEDGER_KIND_CLOSED_TRANSFER : LEDGER_KIND_TRANSFER;
}

bool ledger_get_transfer(struct ledger *ledger, struct bytes transfer_id, bool closed,
                         struct transfer_record *transfer, bool *found, struct error *error)
{
    struct error why;
    struct bytes value;
    *transfer = (struct transfer_record){0};
    *found = false;
    if (!ledger_id_check("transfer_id", transfer_id, &why)) {
        return true;
    }
    struct ledger_key key;
    ledger_key_of(&key, transfer_kind(closed), transfer_id);
    return ledger_load(ledger, &key, &value, found, error) &&
           (!*found || stored_transfer_decode(&ledger->times, value, transfer,
                                              &ledger->decoded_transfer_lines, error));
}

bool ledger_get_order(struct ledger *ledger, struct bytes order_id, struct order_record *order,
                      bool *found, struct error *error)
{
    struct bytes value;
    *order = (struct order_record){0};
    *found = false;
    if (!is_valid_id(order_id)) {
        return true;
    }
    struct ledger_key key;
    ledger_key_order(&key, order_id);
    if (!ledger_load(ledger, &key, &value, found, error)) {
        return false;
    }
    if (!*found) {
        return true;
    }
    if (!stored_order_decode(&ledger->times, value, order, &ledger->decoded_order_lines, error)) {
        return false;
    }
    order->expires_ms = ledger_reported_expiry_ms(ledger, order);
    order->state = ledger_reported_state(ledger, order);
    return true;
}

/* Collects the malformed lines in ledger->failed, and returns their number. */
static uint32_t find_malformed(struct ledger *ledger, const struct ledger_line *lines,
                               uint32_t line_count)
{
    struct failed_lines *failed = &ledger->failed;
    struct error why;
    uint32_t count = 0;
    for (uint32_t i = 0; i < line_count; i++) {
        if (!ledger_lines_check(&lines[i], 1, &why)) {
            failed->items =
                array_grow(failed->items, &failed->capacity, count + 1, sizeof *failed->items);
            failed->items[count++] =
                (struct ledger_failed_line){lines[i].sku, ledger_warehouse(lines[i].warehouse),
                                            lines[i].quantity, 0, LEDGER_MALFORMED_COMMAND};
        }
    }
    return count;
}

/* Stores the lines in the result, each with the warehouse that was chosen for it. */
static void set_placed_lines(struct ledger *ledger, const struct line_set *lines,
                             struct ledger_result *result)
{
    struct ledger_command_lines *placed = &ledger->placed;
    placed->items =
        array_grow(placed->items, &placed->capacity, lines->count, sizeof *placed->items);
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct summed_line *line = &lines->items[i];
        placed->items[i] = (struct ledger_line){line->sku, line->warehouse, line->quantity};
    }
    result->placed_lines = placed->items;
    result->placed_line_count = lines->count;
}

bool ledger_check_stock(struct ledger *ledger, const struct ledger_command *reserve,
                        struct ledger_result *result, struct error *error)
{
    return ledger_check_stock_shortages(ledger, reserve, result, NULL, NULL, error);
}

bool ledger_check_stock_shortages(struct ledger *ledger, const struct ledger_command *reserve,
                                  struct ledger_result *result, ledger_shortage_visit visit,
                                  void *user, struct error *error)
{
    *result = (struct ledger_result){
        .failed_line_count = find_malformed(ledger, reserve->lines, reserve->line_count)};
    result->failed_lines = ledger->failed.items;
    if (result->failed_line_count > 0) {
        return true;
    }
    record_cache_clear(&ledger->cache);
    struct order_slot new_order = {0};
    struct order_context check = {.ledger = ledger,
                                  .command = reserve,
                                  .result = result,
                                  .order = &new_order,
                                  .lines = ledger_command_lines(ledger, reserve)};
    if (is_valid_id(reserve->replaces)) { /* an invalid id cannot match any order */
        ledger_load_replaced(&check);
    }
    check.confirmed_ms = ledger_confirmation_ms(&check);
    if (ledger_resolve_terms(&check) != LEDGER_OK || ledger_place_lines(&check) != LEDGER_OK) {
        return ledger_take_error(ledger, error) &&
               error_refuse(error, ERROR_ARGUMENT, "%s", result->message);
    }
    ledger_check_availability(&check, NULL, reserve->allow_backorder);
    ledger_check_purchase_limits(&check, false);
    for (uint32_t i = 0; i < check.lines->count; i++) {
        struct summed_line *line = &check.lines->items[i];
        /* Lines for the same stock level were summed, so their total can exceed LIMIT_QUANTITY. */
        if (line->quantity > LIMIT_QUANTITY) {
            line->quantity = LIMIT_QUANTITY;
            line->reason = LEDGER_OVERFLOW;
        }
    }
    if (ledger_lines_verdict(ledger, check.lines, result) == LEDGER_OK &&
        ledger_command_has_sources(reserve)) {
        set_placed_lines(ledger, check.lines, result);
    }
    if (result->failed_line_count > 0 && visit != NULL) {
        ledger_find_shortages(&check, visit, user);
    }
    ledger_report_ended_limits(ledger, reserve, result);
    return ledger_take_error(ledger, error);
}

/* ---- lists ---- */

/* A buffer for a cursor (a letter and a key), or for the successor of a key (the key and a NUL). */
struct cursor {
    size_t len;
    uint8_t data[sizeof(struct ledger_key) + 1];
};

enum { STOCK_CURSOR = 's', WAREHOUSE_CURSOR = 'w', TRANSFER_CURSOR = 't', ADJUSTMENT_CURSOR = 'j' };

static struct bytes make_cursor(struct cursor *cursor, uint8_t list_type, struct bytes key)
{
    cursor->data[0] = list_type;
    memcpy(cursor->data + 1, key.data, key.len);
    cursor->len = key.len + 1;
    return bytes_of(cursor->data, cursor->len);
}

/* Returns the smallest key after the cursor's key, which is that key followed by a NUL. */
static struct bytes key_after(struct cursor *from, struct bytes cursor)
{
    from->len = cursor.len;
    memcpy(from->data, cursor.data + 1, cursor.len - 1);
    from->data[from->len - 1] = 0;
    return bytes_of(from->data, from->len);
}

static bool refuse_cursor(struct error *error)
{
    return error_refuse(error, ERROR_ARGUMENT,
                        "invalid page token for this list; omit it to start from the first page");
}

struct stock_list {
    const struct ledger *ledger;
    struct buffer disabled; /* the keys of the disabled warehouses, in order */
    ledger_stock_visit visit;
    void *context;
    struct error *error;
    bool failed;
};

enum { WAREHOUSE_KEY_BYTES = 4 };

static bool collect_key(void *context, struct bytes key, struct bytes)
{
    buffer_append_bytes(context, key);
    return true;
}

static int compare_warehouse_keys(const void *a, const void *b)
{
    return memcmp(a, b, WAREHOUSE_KEY_BYTES);
}

static bool list_stock_visit(void *context, struct stock_key level, struct bytes value,
                             struct bytes cursor)
{
    struct stock_list *list = context;
    struct stock_record stock;
    if (!stored_stock_decode(&list->ledger->times, value, &stock, list->error)) {
        list->failed = true;
        return false;
    }
    stock.disabled = list->disabled.len != 0 && /* the cursor ends with the warehouse key */
                     bsearch(cursor.data + cursor.len - WAREHOUSE_KEY_BYTES, list->disabled.data,
                             list->disabled.len / WAREHOUSE_KEY_BYTES, WAREHOUSE_KEY_BYTES,
                             compare_warehouse_keys) != NULL;
    return list->visit(list->context, level.sku, level.warehouse, &stock, cursor);
}

static bool list_stock(struct level_walk *walk, struct bytes cursor, ledger_stock_visit visit,
                       void *context)
{
    const struct bytes none = {NULL, 0};
    struct ledger *ledger = walk->ledger;
    struct stock_list list = {
        .ledger = ledger, .visit = visit, .context = context, .error = walk->error};
    walk->kind = LEDGER_KIND_STOCK;
    walk->list_type = STOCK_CURSOR;
    /* Load the disabled warehouses first, because a scan callback must not call the store. */
    if (ledger->state.has_disabled_warehouse) {
        ledger_scan(ledger, LEDGER_KIND_DISABLED, none, none, collect_key, &list.disabled);
    }
    bool ok = ledger_take_error(ledger, walk->error) && level_walk_resume(walk, cursor) &&
              level_walk_run(walk, list_stock_visit, &list) && !list.failed;
    buffer_free(&list.disabled);
    return ok;
}

bool ledger_list_stock(struct ledger *ledger, struct bytes prefix, struct bytes cursor,
                       ledger_stock_visit visit, void *context, struct error *error)
{
    struct level_walk walk = {
        .ledger = ledger, .prefix = prefix, .max_work = UINT64_MAX, .error = error};
    return list_stock(&walk, cursor, visit, context);
}

bool ledger_find_stock(struct ledger *ledger, struct ledger_level_filter filter,
                       struct bytes cursor, uint32_t *record_budget, ledger_stock_visit visit,
                       void *context, struct buffer *next_cursor, struct error *error)
{
    struct level_walk walk = {.ledger = ledger,
                              .prefix = filter.sku_prefix,
                              .warehouse = filter.warehouse,
                              .max_work = *record_budget,
                              .error = error};
    bool ok = list_stock(&walk, cursor, visit, context);
    *record_budget = walk.work < walk.max_work ? (uint32_t)(walk.max_work - walk.work) : 0;
    buffer_clear(next_cursor);
    buffer_append_bytes(next_cursor, level_walk_rest(&walk));
    return ok;
}

struct warehouse_list {
    ledger_warehouse_visit visit;
    void *context;
    struct cursor cursor;
    struct error *error;
    bool failed;
};

static bool list_warehouse_visit(void *context, struct bytes key, struct bytes value)
{
    struct warehouse_list *list = context;
    uint32_t number;
    struct warehouse_record warehouse;
    if (!ledger_key_read_warehouse(key, &number)) {
        list->failed = true;
        return ledger_contradiction(list->error, "invalid warehouse key");
    }
    if (!warehouse_record_decode(value, &warehouse, list->error)) {
        list->failed = true;
        return false;
    }
    return list->visit(list->context, number, &warehouse,
                       make_cursor(&list->cursor, WAREHOUSE_CURSOR, key));
}

bool ledger_list_warehouses(struct ledger *ledger, struct bytes cursor,
                            ledger_warehouse_visit visit, void *context, struct error *error)
{
    struct warehouse_list list = {.visit = visit, .context = context, .error = error};
    struct cursor from = {0};
    struct bytes from_key = {NULL, 0};
    uint32_t number;
    if (cursor.len != 0) {
        if (cursor.data[0] != WAREHOUSE_CURSOR ||
            !ledger_key_read_warehouse(bytes_of(cursor.data + 1, cursor.len - 1), &number)) {
            return refuse_cursor(error);
        }
        from_key = key_after(&from, cursor);
    }
    return ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_WAREHOUSE, from_key,
                                   bytes_of(NULL, 0), list_warehouse_visit, &list, error) &&
           !list.failed;
}

struct transfer_list {
    struct ledger *ledger;
    ledger_transfer_visit visit;
    void *context;
    struct cursor cursor;
    struct error *error;
    bool failed;
};

static bool list_transfer_visit(void *context, struct bytes key, struct bytes value)
{
    struct transfer_list *list = context;
    struct transfer_record transfer;
    if (!stored_transfer_decode(&list->ledger->times, value, &transfer,
                                &list->ledger->decoded_transfer_lines, list->error)) {
        list->failed = true;
        return false;
    }
    return list->visit(list->context, key, &transfer,
                       make_cursor(&list->cursor, TRANSFER_CURSOR, key));
}

bool ledger_list_transfers(struct ledger *ledger, bool closed, struct bytes cursor,
                           ledger_transfer_visit visit, void *context, struct error *error)
{
    struct transfer_list list = {
        .ledger = ledger, .visit = visit, .context = context, .error = error};
    struct cursor from = {0};
    struct bytes from_key = {NULL, 0};
    if (cursor.len != 0) {
        if (cursor.data[0] != TRANSFER_CURSOR || cursor.len < 2 ||
            cursor.len > LIMIT_ID_BYTES + 1) {
            return refuse_cursor(error);
        }
        from_key = key_after(&from, cursor);
    }
    return ledger->store.ops->scan(ledger->store.store, transfer_kind(closed), from_key,
                                   bytes_of(NULL, 0), list_transfer_visit, &list, error) &&
           !list.failed;
}

struct adjustment_list {
    struct ledger *ledger;
    uint32_t superseded; /* records that were skipped */
    uint64_t last;       /* the number of the last record examined */
    ledger_adjustment_visit visit;
    void *context;
    struct cursor cursor;
    struct error *error;
    bool failed;
};

static bool list_adjustment_visit(void *context, struct bytes key, struct bytes value)
{
    struct adjustment_list *list = context;
    uint64_t number;
    struct adjustment_record adjustment;
    if (!ledger_key_read_adjustment(key, &number)) {
        list->failed = true;
        return ledger_contradiction(list->error, "invalid adjustment key");
    }
    if (!stored_adjustment_decode(&list->ledger->times, value, &adjustment, list->error)) {
        list->failed = true;
        return false;
    }
    adjustment.purge_ms = ledger_time_of_retention(list->ledger, adjustment.purge_ms);
    list->last = number;
    if (adjustment.is_superseded) {
        return ++list->superseded < LIMIT_WAITING_ADJUSTMENTS;
    }
    return list->visit(list->context, number, &adjustment,
                       make_cursor(&list->cursor, ADJUSTMENT_CURSOR, key));
}

static bool collect_pending_number(void *context, struct bytes key, struct bytes)
{
    uint64_t number = 0;
    (void)ledger_key_read_pending(key, &number);
    buffer_append(context, &number, sizeof number);
    return true;
}

static int compare_numbers(const void *a, const void *b)
{
    uint64_t left = *(const uint64_t *)a;
    uint64_t right = *(const uint64_t *)b;
    return (left > right) - (left < right);
}

/* Finishes a listing of adjustments from the PENDING index, after the scan of the records has
 * skipped too many superseded adjustments.
 *
 * An adjustment is superseded if a newer report of the stock has made it obsolete. Frequent imports
 * can leave any number of these records, but the index omits them.
 *
 * The index also lacks the adjustments from before ledger version 4. None of them is missed: they
 * are older than every superseded adjustment, so the scan has already listed them. */
static bool list_indexed_adjustments(struct adjustment_list *list)
{
    const struct bytes none = {NULL, 0};
    struct buffer collected = {0};
    ledger_scan(list->ledger, LEDGER_KIND_PENDING, none, none, collect_pending_number, &collected);
    uint64_t *numbers = (void *)collected.data;
    size_t count = collected.len / sizeof *numbers;
    if (count > 0) {
        qsort(numbers, count, sizeof *numbers, compare_numbers);
    }
    for (size_t i = 0; i < count; i++) {
        struct ledger_key key;
        struct bytes value;
        if (numbers[i] > list->last &&
            ledger_get(list->ledger, ledger_key_adjustment(&key, numbers[i]), &value) &&
            !list_adjustment_visit(list, ledger_key_bytes(&key), value)) {
            break;
        }
    }
    buffer_free(&collected);
    return ledger_take_error(list->ledger, list->error) && !list->failed;
}

bool ledger_list_adjustments(struct ledger *ledger, struct bytes cursor,
                             ledger_adjustment_visit visit, void *context, struct error *error)
{
    struct adjustment_list list = {
        .ledger = ledger, .visit = visit, .context = context, .error = error};
    struct cursor from = {0};
    struct bytes from_key = {NULL, 0};
    uint64_t number;
    if (cursor.len != 0) {
        if (cursor.data[0] != ADJUSTMENT_CURSOR ||
            !ledger_key_read_adjustment(bytes_of(cursor.data + 1, cursor.len - 1), &number)) {
            return refuse_cursor(error);
        }
        from_key = key_after(&from, cursor);
    }
    ledger_scan(ledger, LEDGER_KIND_ADJUSTMENT, from_key, bytes_of(NULL, 0), list_adjustment_visit,
                &list);
    return ledger_take_error(ledger, error) && !list.failed &&
           (list.superseded < LIMIT_WAITING_ADJUSTMENTS || list_indexed_adjustments(&list));
}
