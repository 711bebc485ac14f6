/*
 * event_read_answer.c - parses the response fields of a completion, the event that ends an
 * operation in a test history (see event_reading.h). The input is a tree of EDN values. The
 * uint32_t variables such as `node` and `value` are indexes of that tree's nodes.
 */
#include "event_reading.h"

static const char *state_name(int number)
{
    return event_state_name((hf_order_state)number);
}

static const char *op_name(int number)
{
    return event_history_op_name((hf_history_op)number);
}

static bool read_stock_state(struct reading *reading, uint32_t node, struct event_stock *stock)
{
    stock->found = edn_at(reading->edn, node)->kind != EDN_NIL;
    if (!stock->found) {
        return true;
    }
    if (edn_at(reading->edn, node)->kind != EDN_MAP) {
        return error_set(reading->error, "a stock's state is neither nil nor a map");
    }
    return reading_integer(reading, node, "on-hand", INT64_MIN, &stock->on_hand) &&
           reading_integer(reading, node, "reserved", INT64_MIN, &stock->reserved) &&
           reading_u64(reading, node, "version", &stock->version) &&
           reading_integer(reading, node, "incoming", INT64_MIN, &stock->incoming) &&
           reading_integer(reading, node, "safety-stock", 0, &stock->safety_stock) &&
           reading_flag(reading, node, "retired", &stock->retired) &&
           reading_integer(reading, node, "backordered", 0, &stock->backordered) &&
           reading_integer(reading, node, "confirmed", INT64_MIN, &stock->confirmed) &&
           reading_integer(reading, node, "damaged", INT64_MIN, &stock->damaged) &&
           reading_integer(reading, node, "inspection", INT64_MIN, &stock->inspection) &&
           reading_integer(reading, node, "shortfall", INT64_MIN, &stock->shortfall);
}

/* Appends a stock level to the event. `name` is EDN_NONE for the :after of a command, whose
 * request already names the stock level. */
static bool add_stock(struct reading *reading, uint32_t name, uint32_t state)
{
    struct event_stock stock = {.found = false};
    if ((name != EDN_NONE && !reading_stock_name(reading, name, &stock.sku, &stock.warehouse)) ||
        !read_stock_state(reading, state, &stock)) {
        return false;
    }
    buffer_append(&reading->reader->stocks, &stock, sizeof stock);
    reading->event->stocks = (const struct event_stock *)reading->reader->stocks.data;
    reading->event->stock_count++;
    return true;
}

static bool read_stocks(struct reading *reading, uint32_t value)
{
    const struct edn *edn = reading->edn;
    uint32_t node = edn_get(edn, value, "stocks");
    if (node == EDN_NONE) {
        return error_set(reading->error, ":stocks is missing");
    }
    /* A map has two children per entry: the key, and then the value. reading_collection sets `node`
     * to the first key. */
    if (!reading_collection(reading, node, "stocks", EDN_MAP, 2 * EVENT_LINES, &node)) {
        return false;
    }
    while (node != EDN_NONE) {
        uint32_t state = edn_at(edn, node)->next;
        if (!add_stock(reading, node, state)) {
            return false;
        }
        node = edn_at(edn, state)->next;
    }
    return true;
}

static bool read_order_lines(struct reading *reading, uint32_t value)
{
    const struct edn *edn = reading->edn;
    struct buffer *lines = &reading->reader->order_lines;
    uint32_t node = edn_get(edn, value, "lines");
    if (node == EDN_NONE) {
        return true; /* a tombstone (an order released before it was reserved) has no lines */
    }
    if (!reading_collection(reading, node, "lines", EDN_MAP, 2 * EVENT_LINES, &node)) {
        return false;
    }
    while (node != EDN_NONE) {
        struct event_order_line line = {.reserved = 0};
        uint32_t state = edn_at(edn, node)->next;
        if (!reading_stock_name(reading, node, &line.sku, &line.warehouse) ||
            !reading_integer(reading, state, "reserved", 0, &line.reserved) ||
            !reading_integer(reading, state, "deducted", 0, &line.deducted) ||
            !reading_integer(reading, state, "released", 0, &line.released) ||
            !reading_integer(reading, state, "expired", 0, &line.expired) ||
            !reading_integer(reading, state, "returned", 0, &line.returned) ||
            !reading_integer(reading, state, "backordered", 0, &line.backordered)) {
            return false;
        }
        buffer_append(lines, &line, sizeof line);
        reading->event->order_line_count++;
        node = edn_at(edn, state)->next;
    }
    reading->event->order_lines = (const struct event_order_line *)lines->data;
    return true;
}

static const char *verdict_name(int number)
{
    return event_verdict_name(number);
}

static bool read_verdict(struct reading *reading, uint32_t map, const char *key, int *verdict)
{
    uint32_t node = edn_get(reading->edn, map, key);
    return node == EDN_NONE ||
           /* HF_LOT_CONFLICT is the highest verdict. */
           reading_keyword(reading, node, key, HF_LOT_CONFLICT + 1, verdict_name, verdict);
}

static bool read_failed(struct reading *reading, uint32_t value)
{
    const struct edn *edn = reading->edn;
    struct buffer *lines = &reading->reader->failed;
    uint32_t node = edn_get(edn, value, "failed");
    if (node == EDN_NONE) {
        return true;
    }
    if (!reading_collection(reading, node, "failed", EDN_VECTOR, EVENT_LINES, &node)) {
        return false;
    }
    for (; node != EDN_NONE; node = edn_at(edn, node)->next) {
        struct event_failed_line line = {.reason = 0};
        if (edn_at(edn, node)->kind != EDN_VECTOR || edn_at(edn, node)->count != 2) {
            return error_set(reading->error, "a failed line is not [stock {...}]");
        }
        uint32_t details = edn_at(edn, edn_at(edn, node)->first)->next;
        if (!reading_stock_name(reading, edn_at(edn, node)->first, &line.sku, &line.warehouse) ||
            !reading_integer(reading, details, "requested", 0, &line.requested) ||
            !reading_integer(reading, details, "available", INT64_MIN, &line.available) ||
            !read_verdict(reading, details, "reason", &line.reason)) {
            return false;
        }
        buffer_append(lines, &line, sizeof line);
        reading->event->failed_count++;
    }
    reading->event->failed = (const struct event_failed_line *)lines->data;
    return true;
}

static bool read_rows(struct reading *reading, uint32_t value)
{
    const struct edn *edn = reading->edn;
    struct buffer *rows = &reading->reader->rows;
    uint32_t node = edn_get(edn, value, "rows");
    if (node == EDN_NONE) {
        return error_set(reading->error, ":rows is missing");
    }
    if (!reading_collection(reading, node, "rows", EDN_VECTOR, EVENT_ROWS, &node)) {
        return false;
    }
    for (; node != EDN_NONE; node = edn_at(edn, node)->next) {
        struct event_row row = {.sub = 0};
        int op = 0;
        uint32_t op_node = edn_get(edn, node, "op");
        uint32_t stock = edn_get(edn, node, "stock");
        if (op_node == EDN_NONE ||
            (stock == EDN_NONE && reading->event->function == FUNCTION_READ_EVENTS)) {
            return error_set(reading->error, "a row has no :op, or no :stock");
        }
        /* HF_OP_BLOCKED_SALE is the highest hf_history_op. */
        if (!reading_keyword(reading, op_node, "op", HF_OP_BLOCKED_SALE + 1, op_name, &op) ||
            (stock != EDN_NONE && !reading_stock_name(reading, stock, &row.sku, &row.warehouse)) ||
            !reading_u64(reading, node, "log-index", &row.log_index) ||
            !reading_u32(reading, node, "sub", &row.sub) ||
            !reading_integer(reading, node, "on-hand", INT64_MIN, &row.on_hand_change) ||
            !reading_integer(reading, node, "held", INT64_MIN, &row.reserved_change) ||
            !reading_integer(reading, node, "backordered", INT64_MIN, &row.backordered_change) ||
            !reading_text(reading, node, "order", &row.order)) {
            return false;
        }
        row.op = (hf_history_op)op;
        buffer_append(rows, &row, sizeof row);
        reading->event->row_count++;
    }
    reading->event->rows = (const struct event_row *)rows->data;
    return true;
}

/* Parses the response fields that are specific to the event's function. */
static bool read_function_fields(struct reading *reading, uint32_t value)
{
    struct event *event = reading->event;
    uint32_t after = edn_get(reading->edn, value, "after");
    switch (event->function) {
    case FUNCTION_SET_STOCK:
    case FUNCTION_ADJUST_STOCK:
    case FUNCTION_SET_POLICY:
    case FUNCTION_RETIRE_SKU:
        return after == EDN_NONE || add_stock(reading, EDN_NONE, after);
    case FUNCTION_READ_STOCK:
        return read_stocks(reading, value);
    case FUNCTION_READ_ORDER:
        return read_order_lines(reading, value);
    case FUNCTION_READ_HISTORY:
    case FUNCTION_READ_EVENTS:
        return event->verdict != HF_OK || read_rows(reading, value);
    case FUNCTION_READ_ITEM:
        return reading_text(reading, value, "name", &event->name);
    case FUNCTION_READ_DIGEST:
        return reading_u32(reading, value, "node", &event->node) &&
               reading_text(reading, value, "digest", &event->digest);
    default:
        return read_failed(reading, value) &&
               reading_warehouses(reading, value, "placed", EVENT_LINES, &event->placed,
                                  &event->placed_count);
    }
}

bool reading_answer(struct reading *reading, uint32_t value)
{
    struct event *event = reading->event;
    uint32_t state = edn_get(reading->edn, value, "state");
    int number = HF_STATE_NONE;
    if (!read_verdict(reading, value, "verdict", &event->verdict) ||
        !reading_u32(reading, value, "attempts", &event->attempts)) {
        return false;
    }
    /* Without a verdict there was no response, so there is nothing more to parse. */
    if (event->verdict == 0) {
        return event->type != EVENT_OK || error_set(reading->error, "an ok without a :verdict");
    }
    if (event->type == EVENT_INFO) {
        return error_set(reading->error, "an :info event must not have a :verdict");
    }
    if (function_is_command(event->function) &&
        (event->type == EVENT_OK) != (event->verdict == HF_OK)) {
        return error_set(reading->error, "a command is :ok exactly if its :verdict is :ok");
    }
    if (state != EDN_NONE &&
        !reading_keyword(reading, state, "state", HF_STATE_RETURNED + 1, state_name, &number)) {
        return false;
    }
    event->state = (hf_order_state)number;
    if (edn_get(reading->edn, value, "log-index") == EDN_NONE) {
        return error_set(reading->error, "an answer without a :log-index");
    }
    return reading_flag(reading, value, "replayed", &event->replayed) &&
           reading_flag(reading, value, "existed", &event->existed) &&
           reading_u64(reading, value, "log-index", &event->log_index) &&
           reading_u32(reading, value, "log-position", &event->log_position) &&
           reading_integer(reading, value, "age-ms", 0, &event->age_ms) &&
           reading_integer(reading, value, "held-ms", 0, &event->held_ms) &&
           reading_integer(reading, value, "correction", INT64_MIN, &event->correction) &&
           read_function_fields(reading, value);
}
