/*
 * event_read.c - parses a line of EDN into an event.
 *
 * EDN is Clojure's data notation. Each line of a history file is one map. Its :type, :f (function)
 * and :process determine which keys of :value are read. Parsing fails on a missing required key, a
 * value of the wrong type, a number out of range, or an unknown keyword. Other keys are ignored, so
 * other programs may add their own.
 *
 * The nodes of the parsed document are identified by their indexes (see edn_parse). The outer map
 * is node 0, and a parameter named `value` is the node of :value.
 *
 * event->lines holds a command's line items, each a stock level with a quantity. event->order holds
 * the id of the operation's subject, which may also be a transfer, a stock count, a setting and so
 * on (see event_name_key).
 */
#include <stdlib.h>

#include "base/limits.h"
#include "event_reading.h"

static const char *type_name(int number)
{
    return event_type_name((enum event_type)number);
}

static const char *function_name(int number)
{
    return event_function_name((enum event_function)number);
}

/*
 * Parses a line item of the form [stock quantity], or only a stock level if `stocks_only` is set.
 */
static bool read_line_item(struct reading *reading, uint32_t node, bool stocks_only,
                           struct event_line *line)
{
    const struct edn *edn = reading->edn;
    /* Only a stock count may report 0 units. */
    int64_t minimum = reading->event->function == FUNCTION_SUBMIT_COUNT ? 0 : 1;
    if (stocks_only) {
        return reading_stock_name(reading, node, &line->sku, &line->warehouse);
    }
    if (edn_at(edn, node)->kind != EDN_VECTOR || edn_at(edn, node)->count != 2) {
        return error_set(reading->error, "a line is not [stock quantity]");
    }
    uint32_t quantity = edn_at(edn, edn_at(edn, node)->first)->next;
    if (edn_at(edn, quantity)->kind != EDN_INTEGER || edn_at(edn, quantity)->number < minimum) {
        return error_set(reading->error, "a line's quantity is not a positive integer");
    }
    line->quantity = edn_at(edn, quantity)->number;
    return reading_stock_name(reading, edn_at(edn, node)->first, &line->sku, &line->warehouse);
}

static bool read_line_items(struct reading *reading, uint32_t value, const char *key,
                            bool stocks_only)
{
    uint32_t node = edn_get(reading->edn, value, key);
    struct buffer *lines = &reading->reader->lines;
    if (node == EDN_NONE) {
        return true;
    }
    /* From here on, `node` is an element of the vector, starting with the first. */
    if (!reading_collection(reading, node, key, EDN_VECTOR, EVENT_LINES, &node)) {
        return false;
    }
    for (; node != EDN_NONE; node = edn_at(reading->edn, node)->next) {
        struct event_line line = {.quantity = 0};
        if (!read_line_item(reading, node, stocks_only, &line)) {
            return false;
        }
        buffer_append(lines, &line, sizeof line);
        reading->event->line_count++;
    }
    reading->event->lines = (const struct event_line *)lines->data;
    return true;
}

/* Parses :stock into the event's only line item. `quantity_key` is the map key of the item's
 * quantity, or NULL if the item has no quantity. */
static bool read_one_stock(struct reading *reading, uint32_t value, const char *quantity_key,
                           int64_t minimum)
{
    struct event_line line = {.quantity = 0};
    uint32_t node = edn_get(reading->edn, value, "stock");
    if (node == EDN_NONE) {
        return error_set(reading->error, ":stock is missing");
    }
    if (quantity_key != NULL) {
        if (edn_get(reading->edn, value, quantity_key) == EDN_NONE) {
            return error_set(reading->error, ":%s is missing", quantity_key);
        }
        if (!reading_integer(reading, value, quantity_key, minimum, &line.quantity)) {
            return false;
        }
    }
    if (!reading_stock_name(reading, node, &line.sku, &line.warehouse)) {
        return false;
    }
    buffer_append(&reading->reader->lines, &line, sizeof line);
    reading->event->lines = (const struct event_line *)reading->reader->lines.data;
    reading->event->line_count = 1;
    return true;
}

/* ---- requests ---- */

static bool require_order(struct reading *reading)
{
    return reading->event->order.len != 0 || error_set(reading->error, ":order is missing");
}

static bool read_terms(struct reading *reading, uint32_t value)
{
    struct event_terms *terms = &reading->event->terms;
    return reading_text(reading, value, "channel", &terms->channel) &&
           reading_text(reading, value, "limit-key", &terms->limit_key) &&
           reading_integer(reading, value, "limit", 0, &terms->limit);
}

static bool read_order_command(struct reading *reading, uint32_t value)
{
    struct event *event = reading->event;
    if (!require_order(reading) || !read_line_items(reading, value, "lines", false) ||
        !read_terms(reading, value) ||
        !reading_integer(reading, value, "ttl-ms", 0, &event->ttl_ms) ||
        !reading_flag(reading, value, "add-lines", &event->add_lines) ||
        !reading_flag(reading, value, "set-lines", &event->set_lines) ||
        !reading_flag(reading, value, "final", &event->final) ||
        !reading_flag(reading, value, "reacquire", &event->reacquire) ||
        !reading_flag(reading, value, "allow-backorder", &event->allow_backorder) ||
        !reading_flag(reading, value, "split", &event->split) ||
        !reading_flag(reading, value, "split-lines", &event->split_lines) ||
        !reading_flag(reading, value, "confirm", &event->confirm) ||
        !reading_u32(reading, value, "to", &event->to_warehouse) ||
        !reading_warehouses(reading, value, "sources", EVENT_PLACES, &event->sources,
                            &event->source_count) ||
        !reading_text(reading, value,
                      event->function == FUNCTION_RETURN_ORDER ? "hold-again" : "replaces",
                      &event->other)) {
        return false;
    }
    if (event->source_count > 0 && (event->add_lines || event->set_lines)) {
        return error_set(reading->error, "a command with :sources makes no new order");
    }
    if (event->other.len != 0 && event->function == FUNCTION_RETURN_ORDER &&
        event->line_count == 0) {
        return error_set(reading->error, "a return with :hold-again has no :lines");
    }
    return !function_makes_order(event->function) || event->line_count > 0 ||
           error_set(reading->error, "a %s has no :lines", event_function_name(event->function));
}

static bool read_stock_command(struct reading *reading, uint32_t value)
{
    struct event *event = reading->event;
    bool set = event->function == FUNCTION_SET_STOCK;
    uint32_t expected = edn_get(reading->edn, value, "expected-version");
    event->has_expected_version =
        expected != EDN_NONE && edn_at(reading->edn, expected)->kind != EDN_NIL;
    return read_one_stock(reading, value, set ? "on-hand" : "change", set ? 0 : INT64_MIN) &&
           reading_flag(reading, value, "net-of-confirmed", &event->net_of_confirmed) &&
           reading_flag(reading, value, "net-of-unsellable", &event->net_of_unsellable) &&
           reading_u64(reading, value, "expected-version", &event->expected_version);
}

/* Parses a transfer command. It needs a request id, because nothing else distinguishes a retry from
 * a new command. Each SKU may appear in only one line. */
static bool read_transfer(struct reading *reading, uint32_t value)
{
    struct event *event = reading->event;
    bool starts_transfer =
        event->function == FUNCTION_TRANSFER || event->function == FUNCTION_SHIP_TRANSFER;
    if (!read_line_items(reading, value, "lines", false) ||
        !reading_u32(reading, value, "to", &event->to_warehouse) ||
        !reading_flag(reading, value, "from-outside", &event->from_outside)) {
        return false;
    }
    for (uint32_t i = 0; i < event->line_count; i++) {
        for (uint32_t k = 0; k < i; k++) {
            if (bytes_equal(event->lines[i].sku, event->lines[k].sku)) {
                return error_set(reading->error, "a transfer has two lines of one SKU");
            }
        }
    }
    if (starts_transfer && (event->line_count == 0 || event->to_warehouse == 0)) {
        return error_set(reading->error, "a transfer has no :lines, or no :to");
    }
    if (event->function != FUNCTION_TRANSFER && event->order.len == 0) {
        return error_set(reading->error, ":transfer is missing");
    }
    return event->request.len != 0 || error_set(reading->error, "a transfer has no :request-id");
}

static bool read_stock_count(struct reading *reading, uint32_t value)
{
    struct event *event = reading->event;
    bool stocks_only = function_lines_lack_quantities(event->function);
    return read_line_items(reading, value, stocks_only ? "stocks" : "lines", stocks_only) &&
           reading_flag(reading, value, "strict", &event->strict) &&
           ((event->order.len != 0 && event->request.len != 0) ||
            error_set(reading->error, ":count is missing, or :request-id"));
}

static bool read_setting(struct reading *reading, uint32_t value)
{
    struct event *event = reading->event;
    return reading_integer(reading, value, "becomes", 0, &event->setting) &&
           ((event->order.len != 0 && event->request.len != 0) ||
            error_set(reading->error, ":setting is missing, or :request-id"));
}

static bool read_warehouse(struct reading *reading, uint32_t value)
{
    bool enabled = true;
    if (!reading_u32(reading, value, "warehouse", &reading->event->to_warehouse) ||
        !reading_flag(reading, value, "enabled", &enabled)) {
        return false;
    }
    reading->event->disabled = !enabled;
    return (reading->event->to_warehouse != 0 && reading->event->request.len != 0) ||
           error_set(reading->error, "a put-warehouse has no :warehouse, or no :request-id");
}

static bool read_consistency(struct reading *reading, uint32_t value)
{
    uint32_t node = edn_get(reading->edn, value, "consistency");
    reading->event->stale = node != EDN_NONE && edn_is_keyword(reading->edn, node, "stale");
    if (node != EDN_NONE && !reading->event->stale &&
        !edn_is_keyword(reading->edn, node, "linearizable")) {
        return reading_fail(reading, "consistency", ":linearizable or :stale");
    }
    struct event *event = reading->event;
    return reading_u64(reading, value, "min-index", &event->min_index) &&
           reading_u32(reading, value, "max-age-ms", &event->max_age_ms) &&
           (event->max_age_ms == 0 || event->min_index == 0 ||
            reading_fail(reading, "max-age-ms", "absent if there is a :min-index"));
}

static bool read_condition(struct reading *reading, uint32_t value, const char *key,
                           enum event_condition *condition)
{
    uint32_t node = edn_get(reading->edn, value, key);
    int number = CONDITION_NONE;
    if (node != EDN_NONE &&
        !reading_keyword(reading, node, key, CONDITION_COUNT, event_condition_name, &number)) {
        return false;
    }
    *condition = (enum event_condition)number;
    return true;
}

static bool read_request(struct reading *reading, uint32_t value)
{
    struct event *event = reading->event;
    if (!reading_text(reading, value, "request-id", &event->request) ||
        !reading_text(reading, value, "batch", &event->batch) ||
        !reading_integer(reading, value, "at-ms", 0, &event->at_ms) ||
        !reading_flag(reading, value, "force", &event->force) ||
        !reading_flag(reading, value, "dry-run", &event->dry_run) ||
        !read_condition(reading, value, "from", &event->from_condition) ||
        !read_condition(reading, value, "as", &event->condition)) {
        return false;
    }
    if (event->batch.len != 0 && event->request.len == 0) {
        return error_set(reading->error, "a part of a batch has no :request-id");
    }
    switch (event->function) {
    case FUNCTION_SET_STOCK:
    case FUNCTION_ADJUST_STOCK:
        return read_stock_command(reading, value);
    case FUNCTION_SET_POLICY:
        return read_one_stock(reading, value, "safety-stock", 0);
    case FUNCTION_RETIRE_SKU:
        return read_one_stock(reading, value, NULL, 0);
    case FUNCTION_PUT_QUOTA:
        return read_one_stock(reading, value, "quantity", 0) &&
               reading_integer(reading, value, "priority", 0, &event->priority) &&
               (event->order.len != 0 || error_set(reading->error, ":channel is missing"));
    case FUNCTION_PUT_WAREHOUSE:
        return read_warehouse(reading, value);
    case FUNCTION_RESERVE:
    case FUNCTION_DEDUCT:
    case FUNCTION_RELEASE:
    case FUNCTION_DEDUCT_NOW:
    case FUNCTION_CANCEL:
    case FUNCTION_EXTEND:
    case FUNCTION_RETURN_ORDER:
    case FUNCTION_CONFIRM:
        return read_order_command(reading, value);
    case FUNCTION_MARK_STOCK:
        return read_line_items(reading, value, "lines", false);
    case FUNCTION_UNDO_IMPORT:
    case FUNCTION_PUT_ITEM:
        return (event->order.len != 0 && event->request.len != 0) ||
               error_set(reading->error, ":%s or :request-id is missing",
                         event_name_key(event->function));
    case FUNCTION_COMPLETE_IMPORT:
        return read_one_stock(reading, value, NULL, 0) &&
               ((event->order.len != 0 && event->request.len != 0 && event->at_ms != 0) ||
                error_set(reading->error, ":import, :request-id or :at-ms is missing"));
    case FUNCTION_READ_ITEM:
        return read_consistency(reading, value) &&
               (event->order.len != 0 || error_set(reading->error, ":item is missing"));
    case FUNCTION_TRANSFER:
    case FUNCTION_SHIP_TRANSFER:
    case FUNCTION_RECEIVE_TRANSFER:
    case FUNCTION_CANCEL_TRANSFER:
        return read_transfer(reading, value);
    case FUNCTION_OPEN_COUNT:
    case FUNCTION_SUBMIT_COUNT:
    case FUNCTION_POST_COUNT:
    case FUNCTION_CANCEL_COUNT:
        return read_stock_count(reading, value);
    case FUNCTION_CHANGE_SETTINGS:
        return read_setting(reading, value);
    case FUNCTION_READ_STOCK:
        return read_line_items(reading, value, "stocks", true) && read_consistency(reading, value);
    case FUNCTION_CHECK_STOCK:
        return read_line_items(reading, value, "lines", false) && read_consistency(reading, value);
    case FUNCTION_READ_ORDER:
        return require_order(reading) && read_consistency(reading, value);
    case FUNCTION_READ_HISTORY:
        return read_one_stock(reading, value, NULL, 0) && read_consistency(reading, value);
    case FUNCTION_READ_EVENTS:
        event->stale = true; /* a slow consumer can lag by any amount */
        return reading_flag(reading, value, "resumed", &event->resumed) &&
               (event->order.len != 0 || error_set(reading->error, ":consumer is missing"));
    case FUNCTION_READ_DIGEST:
        return reading_u32(reading, value, "node", &event->node);
    case FUNCTION_FAULT:
    case FUNCTION_COUNT:
        break;
    }
    return true;
}

/* ---- whole events ---- */

static bool read_fault(struct reading *reading, uint32_t function)
{
    struct event *event = reading->event;
    uint32_t value = edn_get(reading->edn, 0, "value");
    event->process = EVENT_NEMESIS;
    event->function = FUNCTION_FAULT;
    event->fault = edn_text(reading->edn, function);
    if (value != EDN_NONE && edn_at(reading->edn, value)->kind != EDN_NIL) {
        event->fault_value = edn_raw(reading->edn, value);
    }
    return event->type == EVENT_INFO || error_set(reading->error, "a fault is not an :info");
}

static bool read_operation(struct reading *reading, uint32_t function, uint32_t process)
{
    const struct edn *edn = reading->edn;
    struct event *event = reading->event;
    uint32_t value = edn_get(edn, 0, "value");
    int number = 0;
    if (process == EDN_NONE || edn_at(edn, process)->kind != EDN_INTEGER ||
        edn_at(edn, process)->number < 0 || edn_at(edn, process)->number >= EVENT_PROCESSES) {
        return error_set(reading->error, ":process is neither a number nor :nemesis");
    }
    event->process = (uint32_t)edn_at(edn, process)->number;
    /* Accept only client operations, which precede FUNCTION_FAULT in enum event_function. */
    if (!reading_keyword(reading, function, "f", FUNCTION_FAULT, function_name, &number)) {
        return false;
    }
    event->function = (enum event_function)number;
    if (value == EDN_NONE || edn_at(edn, value)->kind != EDN_MAP) {
        return error_set(reading->error, ":value is not a map");
    }
    return reading_text(reading, value, event_name_key(event->function), &event->order) &&
           (event->type == EVENT_INVOKE ? read_request(reading, value)
                                        : reading_answer(reading, value));
}

static bool read_event(struct reading *reading)
{
    const struct edn *edn = reading->edn;
    struct event *event = reading->event;
    uint32_t type = edn_get(edn, 0, "type");
    uint32_t function = edn_get(edn, 0, "f");
    uint32_t process = edn_get(edn, 0, "process");
    int number = 0;
    if (type == EDN_NONE || function == EDN_NONE || edn_get(edn, 0, "time") == EDN_NONE) {
        return error_set(reading->error, "no map with :type, :f, :process and :time");
    }
    if (edn_at(edn, function)->kind != EDN_KEYWORD) {
        return reading_fail(reading, "f", "a keyword");
    }
    if (!reading_keyword(reading, type, "type", EVENT_INFO + 1, type_name, &number)) {
        return false;
    }
    event->type = (enum event_type)number;
    if (!reading_integer(reading, 0, "time", 0, &event->time_ns) ||
        !reading_u64(reading, 0, "index", &event->index) ||
        !reading_text(reading, 0, "error", &event->error)) {
        return false;
    }
    return process != EDN_NONE && edn_is_keyword(edn, process, "nemesis")
               ? read_fault(reading, function)
               : read_operation(reading, function, process);
}

bool event_read(struct event_reader *reader, struct bytes line, struct event *event,
                struct error *error)
{
    struct reading reading = {reader, &reader->edn, event, error};
    *event = (struct event){.type = EVENT_INVOKE};
    buffer_clear(&reader->lines);
    buffer_clear(&reader->stocks);
    buffer_clear(&reader->order_lines);
    buffer_clear(&reader->failed);
    buffer_clear(&reader->rows);
    buffer_clear(&reader->warehouses);
    return edn_parse(&reader->edn, line, error) && read_event(&reading);
}

void event_reader_free(struct event_reader *reader)
{
    edn_free(&reader->edn);
    buffer_free(&reader->lines);
    buffer_free(&reader->stocks);
    buffer_free(&reader->order_lines);
    buffer_free(&reader->failed);
    buffer_free(&reader->rows);
    buffer_free(&reader->warehouses);
}
