/*
 * order_list.c - implements ListOrders. Open orders are listed by expiry time, earliest first.
 * Recently closed orders are listed latest first, and other listings are sorted by order id. All
 * can be filtered by SKU and warehouse.
 *
 * There is no dedicated index, so that Reserve does not pay for faster listings. Open orders are
 * found through their expiry rows, recently closed ones through their purge rows, and other
 * listings scan all orders. A listing may thus examine many orders that do not match. To bound the
 * work, one call stops after examining LIMIT_LISTED_LINES order lines or LIMIT_PAGE_RECORDS purge
 * rows, and returns a cursor to continue from.
 */
#include "base/codec.h"
#include "commands/orders/order.h"
#include "ledger/lot_queries.h"
#include "queries/closed_orders.h"
#include "records/store_access.h"

/* A cursor consists of one of these bytes, followed by the last key that was examined, or by a
 * position of closed_orders.h. */
enum { ORDER_CURSOR = 'o', EXPIRY_CURSOR = 'e', CLOSED_CURSOR = 'c' };

struct order_list {
    struct ledger *ledger;
    const struct ledger_order_filter *filter;
    ledger_order_visit visit;
    void *context;
    struct buffer *next_cursor; /* the cursor to resume from, or empty at the end */
    uint32_t lines;             /* orders and order lines examined */
    bool ended;                 /* the visitor stopped the listing */
    bool is_out_of_rows;        /* the limit on purge rows stopped it */
    bool failed;
    struct error *error;
};

/* Returns true if one line has both the SKU and the warehouse, as far as the filter names them. */
static bool matches_lines(const struct ledger_order_filter *filter,
                          const struct order_record *order)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        if ((filter->sku.len == 0 || bytes_equal(line->sku, filter->sku)) &&
            (filter->warehouse == 0 || line->warehouse == filter->warehouse)) {
            return true;
        }
    }
    return filter->sku.len == 0 && filter->warehouse == 0;
}

static void set_cursor(struct buffer *cursor, uint8_t list_type, struct bytes key)
{
    buffer_clear(cursor);
    write_u8(cursor, list_type);
    buffer_append_bytes(cursor, key);
}

/* Decodes an order, and passes it to the visitor if it matches. Returns false if the listing must
 * stop. */
static bool examine_order(struct order_list *list, uint8_t list_type, struct bytes key,
                          struct bytes order_id, struct bytes value)
{
    struct order_record order;
    if (!stored_order_decode(&list->ledger->times, value, &order,
                             &list->ledger->decoded_order_lines, list->error)) {
        list->failed = true;
        return false;
    }
    set_cursor(list->next_cursor, list_type, key);
    list->lines += 1 + order.line_count;
    for (uint32_t i = 0; i < order.line_count; i++) {
        list->lines += lot_list_page_cost(order.lines[i].lots);
    }
    order.expires_ms = ledger_reported_expiry_ms(list->ledger, &order);
    order.state = ledger_reported_state(list->ledger, &order);
    bool matches_state =
        list->filter->state == ORDER_STATE_NONE || list->filter->state == order.state;
    if (matches_state && matches_lines(list->filter, &order) &&
        !list->visit(list->context, order_id, &order, buffer_bytes(list->next_cursor))) {
        list->ended = true;
        return false;
    }
    return list->lines < LIMIT_LISTED_LINES;
}

/* Like examine_order, for the order that an expiry or purge row names. */
static bool examine_order_of_row(struct order_list *list, uint8_t list_type, struct bytes row,
                                 struct bytes order_id)
{
    struct ledger_key key;
    struct bytes value;
    bool found = false;
    if (!ledger_load(list->ledger, ledger_key_order(&key, order_id), &value, &found, list->error)) {
        list->failed = true;
        return false;
    }
    if (!found) {
        list->failed = true;
        return ledger_contradiction(list->error, list_type == EXPIRY_CURSOR
                                                     ? "an expiry row refers to a missing order"
                                                     : "a purge row refers to a missing order");
    }
    return examine_order(list, list_type, row, order_id, value);
}

/* ---- all orders, by id ---- */

static bool visit_order(void *context, struct bytes key, struct bytes value)
{
    return examine_order(context, ORDER_CURSOR, key, key, value);
}

static bool list_all(struct order_list *list, struct bytes from)
{
    const struct ledger_store *store = &list->ledger->store;
    return store->ops->scan(store->store, LEDGER_KIND_ORDER, from, bytes_of(NULL, 0), visit_order,
                            list, list->error) &&
           !list->failed;
}

/* ---- open orders, by expiry time ---- */

enum { EXPIRY_ROWS = 128 };

/* A batch of expiry keys. They are collected before their orders are loaded, because a scan
 * callback must not call the store. */
struct expiry_rows {
    struct buffer *keys;
    uint32_t count;
    bool more; /* the batch is full, and more rows follow */
};

static bool visit_expiry(void *context, struct bytes key, struct bytes)
{
    struct expiry_rows *rows = context;
    rows->more = rows->count == EXPIRY_ROWS;
    if (!rows->more) {
        write_bytes16(rows->keys, key);
        rows->count++;
    }
    return !rows->more;
}

static bool examine_expiry_rows(struct order_list *list, struct bytes rows)
{
    struct reader keys = reader_of(rows);
    while (reader_left(&keys) > 0) {
        struct bytes row = read_bytes16(&keys);
        struct bytes order_id;
        int64_t expires_hold_ms;
        if (!ledger_key_read_expiry(row, &expires_hold_ms, &order_id)) {
            list->failed = true;
            return ledger_contradiction(list->error, "invalid expiry key");
        }
        if (!examine_order_of_row(list, EXPIRY_CURSOR, row, order_id)) {
            return false;
        }
    }
    return true;
}

static bool list_open(struct order_list *list, struct bytes from)
{
    struct buffer next = {0};
    struct expiry_rows rows = {.keys = &list->ledger->due, .more = true};
    struct ledger_key end;
    struct bytes to = {NULL, 0};
    if (list->filter->expires_before_ms != 0) {
        /* The filter uses ledger time, but expiry rows are keyed by hold time. */
        int64_t hold_ms = list->filter->expires_before_ms - list->ledger->clock.credits_ms;
        to = ledger_key_bytes(ledger_key_due_from(&end, LEDGER_KIND_EXPIRY, larger(hold_ms, 0)));
    }
    /* The expiry rows of confirmed orders sort last, because the time in their keys is
     * ORDER_CONFIRMED_ROWS_MS plus the time of confirmation. */
    struct ledger_key confirmed;
    ledger_key_due_from(&confirmed, LEDGER_KIND_EXPIRY, ORDER_CONFIRMED_ROWS_MS);
    if (list->filter->confirmed_only && bytes_compare(from, ledger_key_bytes(&confirmed)) < 0) {
        from = ledger_key_bytes(&confirmed);
    }
    buffer_append_bytes(&next, from);
    bool keep_going = true;
    while (keep_going && rows.more) {
        buffer_clear(rows.keys);
        rows.count = 0;
        rows.more = false;
        ledger_scan(list->ledger, LEDGER_KIND_EXPIRY, buffer_bytes(&next), to, visit_expiry, &rows);
        if (!ledger_take_error(list->ledger, list->error)) {
            list->failed = true;
            break;
        }
        keep_going = examine_expiry_rows(list, buffer_bytes(rows.keys));
        /* Resume at the smallest key after the last one examined. */
        if (list->next_cursor->len > 0) {
            buffer_clear(&next);
            buffer_append(&next, list->next_cursor->data + 1, list->next_cursor->len - 1);
            write_u8(&next, 0);
        }
    }
    buffer_free(&next);
    return !list->failed;
}

/* ---- closed orders, latest first ---- */

static bool list_closed(struct order_list *list, struct closed_walk *walk)
{
    struct buffer *orders = &list->ledger->due;
    while (!walk->is_done && walk->records < LIMIT_PAGE_RECORDS) {
        buffer_clear(orders);
        if (!closed_walk_advance(walk, list->ledger, orders, list->error)) {
            return false;
        }
        struct reader in = reader_of(buffer_bytes(orders));
        while (reader_left(&in) > 0) {
            struct bytes order_id = read_bytes16(&in);
            if (!examine_order_of_row(list, CLOSED_CURSOR, read_bytes16(&in), order_id)) {
                return !list->failed;
            }
        }
    }
    list->is_out_of_rows = !walk->is_done;
    set_cursor(list->next_cursor, CLOSED_CURSOR, bytes_of(NULL, 0));
    closed_walk_position(walk, list->next_cursor);
    return true;
}

/* ---- entry point ---- */

/* Returns false if the cursor is invalid. */
static bool read_closed_cursor(const struct ledger *ledger, struct bytes cursor,
                               struct closed_walk *walk)
{
    if (cursor.len == 0) {
        return closed_walk_start(walk, ledger, cursor);
    }
    return cursor.data[0] == CLOSED_CURSOR && cursor.len > 1 &&
           closed_walk_start(walk, ledger, bytes_of(cursor.data + 1, cursor.len - 1));
}

/* Stores the smallest key after the cursor's key in `from`. Returns false if the cursor is
 * invalid. */
static bool read_cursor(uint8_t list_type, struct bytes cursor, struct buffer *from)
{
    int64_t expires_hold_ms;
    struct bytes order_id;
    struct error why;
    if (cursor.len == 0) {
        return true;
    }
    struct bytes key = bytes_of(cursor.data + 1, cursor.len - 1);
    bool is_key = list_type == EXPIRY_CURSOR
                      ? ledger_key_read_expiry(key, &expires_hold_ms, &order_id)
                      : ledger_id_check("order_id", key, &why);
    buffer_append_bytes(from, key);
    write_u8(from, 0);
    return cursor.data[0] == list_type && is_key;
}

bool ledger_list_orders(struct ledger *ledger, const struct ledger_order_filter *filter,
                        struct bytes cursor, ledger_order_visit visit, void *context,
                        struct buffer *next_cursor, struct error *error)
{
    struct order_list list = {.ledger = ledger,
                              .filter = filter,
                              .visit = visit,
                              .context = context,
                              .next_cursor = next_cursor,
                              .error = error};
    struct buffer from = {0};
    bool lists_open_orders = filter->state == ORDER_ACTIVE || filter->confirmed_only;
    buffer_clear(next_cursor);
    uint8_t list_type = lists_open_orders ? EXPIRY_CURSOR : ORDER_CURSOR;
    struct closed_walk walk = {0};
    bool ok;
    if (filter->recently_closed ? !read_closed_cursor(ledger, cursor, &walk)
                                : !read_cursor(list_type, cursor, &from)) {
        ok = error_refuse(error, ERROR_ARGUMENT,
                          "invalid page token for this list; omit it to start from the first page");
    } else if (filter->recently_closed) {
        ok = list_closed(&list, &walk);
    } else if (lists_open_orders) {
        ok = list_open(&list, buffer_bytes(&from));
    } else {
        ok = list_all(&list, buffer_bytes(&from));
    }
    buffer_free(&from);
    if (list.ended || (list.lines < LIMIT_LISTED_LINES && !list.is_out_of_rows)) {
        buffer_clear(next_cursor); /* the visitor stopped the listing, or no orders remain */
    }
    return ok;
}
