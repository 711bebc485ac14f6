/*
 * event_reader.c - parses an event with jansson, and extracts its fields under their configured or
 * default names.
 *
 * Each event gets a request id, so that the ledger recognizes duplicates from any sender. An order
 * is created, canceled or closed only once, so for those events the id consists of the event name
 * and the order id. For an event that can occur several times, the request id also includes the
 * event's own id. If the event has no id, its lines and its time are used.
 *
 * event->row is the event's row in the table of known events (see the --events file). The row
 * selects the action, and can override the JSON key of each field.
 */
#include "event_reader.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/derived_id.h"
#include "base/limits.h"
#include "event_json.h"
#include "event_time.h"

static const char *const event_names[] = {"event", "event_type", "event_name", "type"};
static const char *const data_names[] = {"data", "payload"};

/* ---- JSON members ---- */

static json_t *find_member(const json_t *object, const char *const *names, size_t count)
{
    const char *key;
    json_t *value;
    for (size_t i = 0; i < count && names[i] != NULL; i++) {
        json_object_foreach((json_t *)(uintptr_t)object, key, value)
        {
            if (event_names_equal(key, names[i]) && !json_is_null(value)) {
                return value;
            }
        }
    }
    return NULL;
}

static json_t *find_own_field(const struct event *event, const json_t *object,
                              enum event_field which)
{
    const char *configured = event->row->fields[which];
    return configured != NULL ? find_member(object, &configured, 1)
                              : find_member(object, event_default_keys[which], EVENT_MAX_KEYS);
}

/* Finds a field of a line or of the event. A field of the event may also be in its envelope, or in
 * its lines (lift_from_lines). */
static const json_t *find_field(const struct event *event, const json_t *object,
                                enum event_field which)
{
    const json_t *value = find_own_field(event, object, which);
    if (value != NULL || object != event->data) {
        return value;
    }
    value = object != event->root ? find_own_field(event, event->root, which) : NULL;
    return value != NULL ? value : event->lifted[which];
}

static const char *name_of(const struct event *event, enum event_field which)
{
    const char *configured = event->row->fields[which];
    return configured != NULL ? configured : event_default_keys[which][0];
}

/* Returns an id as a string. An integer is converted to decimal. Returns "" if the value is missing
 * or has another type. */
static const char *id_text(struct event *event, const json_t *value)
{
    int64_t number;
    if (json_is_number(value) && event_json_integer(value, &number)) {
        json_t *digits = json_sprintf("%" PRId64, number);
        json_array_append_new(event->owned_json, digits);
        return json_string_value(digits);
    }
    return json_is_string(value) ? json_string_value(value) : "";
}

/* ---- the event and its envelope ---- */

static const char *embedded_name(const json_t *root)
{
    const json_t *name = find_member(root, event_names, sizeof event_names / sizeof *event_names);
    return json_is_string(name) ? json_string_value(name) : "";
}

static const struct event_row *find_row(const struct event_rows *rows,
                                        const struct event_source *source,
                                        const struct event *event)
{
    const char *candidates[] = {embedded_name(event->root), source->type, source->key,
                                embedded_name(event->data)};
    const struct event_row *row = NULL;
    for (size_t i = 0; row == NULL && i < sizeof candidates / sizeof *candidates; i++) {
        row = *candidates[i] != '\0' ? event_rows_find(rows, candidates[i]) : NULL;
    }
    return row;
}

static bool fail_unknown_event(const struct event_source *source, const json_t *root,
                               struct error *error)
{
    const char *name = embedded_name(root);
    return error_set(error, "unknown event '%.100s'. Map it to an action in the --events file",
                     *name != '\0' ? name : source->key);
}

/* Returns the object that holds the event's fields. If `root` has a "data" or "payload" object,
 * that object is the event and `root` is its envelope. Otherwise `root` itself is the event. */
static const json_t *unwrap_envelope(const json_t *root)
{
    const json_t *data = find_member(root, data_names, sizeof data_names / sizeof *data_names);
    return json_is_object(data) ? data : root;
}

/* ---- lines ---- */

/* Returns the event's value under the key at which the line has `value`, or NULL. */
static const json_t *value_under_same_key(const struct event *event, json_t *line,
                                          const json_t *value)
{
    const char *key;
    const json_t *member;
    json_object_foreach(line, key, member)
    {
        if (member == value) {
            const json_t *own = find_member(event->data, &key, 1);
            return own != NULL ? own : find_member(event->root, &key, 1);
        }
    }
    return NULL;
}

/* Reads a field that applies to the whole event from its lines, and refuses lines that disagree.
 * Beside a value of the event, only the same default key can disagree: a line's order_id beside the
 * event's order_sn, or a mapped key such as "id", means something else. */
static bool lift_from_lines(struct event *event, enum event_field which, struct error *error)
{
    const json_t *list = find_field(event, event->data, EVENT_LINES);
    bool is_on_event = find_field(event, event->data, which) != NULL;
    if (event->row->fields[which] != NULL && (is_on_event || which == EVENT_ORDER)) {
        return true;
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *line = json_array_get(list, i);
        const json_t *value = find_own_field(event, line, which);
        const char *text = id_text(event, value);
        if (*text == '\0' || strcmp(text, "0") == 0) {
            continue; /* many serializers write these for a field that is not set */
        }
        const json_t *other =
            is_on_event ? value_under_same_key(event, line, value) : event->lifted[which];
        if (other != NULL && strcmp(text, id_text(event, other)) != 0) {
            return error_set(error, "the event has several values for %s. Send one event for each",
                             name_of(event, which));
        }
        event->lifted[which] = value;
    }
    return true;
}

static bool parse_quantity(const struct event *event, const json_t *value, int64_t *quantity,
                           struct error *error)
{
    if (!event_json_integer(value, quantity)) {
        return error_set(error, "%s of a line is missing or not an integer",
                         name_of(event, EVENT_QUANTITY));
    }
    /* For the actions "set" and "adjust", the node validates the quantity. */
    hf_command_kind kind = event->row->action->kind;
    return *quantity > 0 || kind == HF_SET_STOCK || kind == HF_ADJUST_STOCK ||
           error_set(error, "%s is %" PRId64 "; it must be at least 1",
                     name_of(event, EVENT_QUANTITY), *quantity);
}

/* Reads a warehouse number. A missing value is read as 0, which selects the default warehouse. */
static bool parse_warehouse(const struct event *event, enum event_field which, const json_t *value,
                            uint32_t *warehouse, struct error *error)
{
    int64_t number = 0;
    if (value != NULL &&
        (!event_json_integer(value, &number) || number < 0 || number > UINT32_MAX)) {
        return error_set(error, "%s is not a valid warehouse number", name_of(event, which));
    }
    *warehouse = (uint32_t)number;
    return true;
}

/* Reads the first warehouse other than 0 in the object, the event or its envelope. */
static bool parse_nearest_warehouse(const struct event *event, const json_t *object,
                                    uint32_t *warehouse, struct error *error)
{
    const json_t *const levels[] = {object, event->data, event->root, NULL};
    *warehouse = 0;
    for (size_t i = 0; levels[i] != NULL && *warehouse == 0; i++) {
        const json_t *value = find_own_field(event, levels[i], EVENT_WAREHOUSE);
        if (!parse_warehouse(event, EVENT_WAREHOUSE, value, warehouse, error)) {
            return false;
        }
    }
    return true;
}

static bool parse_line(struct event *event, const json_t *object, hf_line *line,
                       struct error *error)
{
    line->sku = id_text(event, find_field(event, object, EVENT_SKU));
    if (*line->sku == '\0') {
        return error_set(error, "a line has no %s", name_of(event, EVENT_SKU));
    }
    return parse_nearest_warehouse(event, object, &line->warehouse, error) &&
           parse_quantity(event, find_field(event, object, EVENT_QUANTITY), &line->quantity, error);
}

/* Reads the event's list of lines. If there is no list, the event itself is read as a single
 * line. */
static bool parse_lines(struct event *event, const json_t *data, struct error *error)
{
    const json_t *list = find_field(event, data, EVENT_LINES);
    size_t count = json_is_array(list) ? json_array_size(list) : 1;
    if (count == 0 || count > LIMIT_LINES) {
        error_set(error, "%s has %zu lines; it must have 1 to %d", name_of(event, EVENT_LINES),
                  count, LIMIT_LINES);
        return false;
    }
    event->lines = memory_zalloc(count * sizeof *event->lines);
    event->request.command.lines = event->lines;
    event->request.command.line_count = count;
    for (size_t i = 0; i < count; i++) {
        const json_t *line = json_is_array(list) ? json_array_get(list, i) : data;
        if (!parse_line(event, line, &event->lines[i], error)) {
            return false;
        }
    }
    return true;
}

/* Like find_field, but prefers the key that `like` maps to the default keys. */
static const json_t *find_field_like(const struct event *event, const struct event_row *like,
                                     const json_t *object, enum event_field which)
{
    const json_t *value = NULL;
    if (like != NULL && event->row->fields[which] == NULL) {
        const struct event borrowed = {.row = like, .root = event->root, .data = event->data};
        value = find_field(&borrowed, object, which);
    }
    return value != NULL ? value : find_field(event, object, which);
}

/* A line without a quantity stands for all units. Borrowed keys must not make a part look like the
 * whole, so the quantity may then be under the key of any row that creates orders. */
static const json_t *find_listed_quantity(const struct event *event, const struct event_row *like,
                                          const json_t *entry)
{
    const json_t *value = find_field_like(event, like, entry, EVENT_QUANTITY);
    for (size_t i = 0; like != NULL && value == NULL && i < event->rows->count; i++) {
        const struct event_row *row = &event->rows->items[i];
        if (event_action_creates_order(row->action)) {
            value = find_field_like(event, row, entry, EVENT_QUANTITY);
        }
    }
    return value;
}

/* The action does not need these lines, so an entry without a SKU, such as a fee, is skipped and
 * does not make the event unreadable. */
struct listed_lines event_list_lines(struct event *event, const struct event_row *like)
{
    const json_t *list = find_field_like(event, like, event->data, EVENT_LINES);
    size_t entries = json_is_array(list) ? json_array_size(list) : 1;
    hf_line *lines = memory_zalloc((entries + 1) * sizeof *lines);
    size_t count = 0;
    for (size_t i = 0; i < entries; i++) {
        const json_t *entry = json_is_array(list) ? json_array_get(list, i) : event->data;
        hf_line line = {.sku = id_text(event, find_field_like(event, like, entry, EVENT_SKU))};
        if (!event_json_integer(find_listed_quantity(event, like, entry), &line.quantity) ||
            line.quantity < 0 || line.quantity > LIMIT_QUANTITY) {
            line.quantity = 0;
        }
        /* Many serializers write "" or 0 for a field that is not set. */
        if (*line.sku != '\0' && (line.quantity > 0 || strcmp(line.sku, "0") != 0)) {
            lines[count++] = line;
        }
    }
    return (struct listed_lines){lines, count};
}

/* ---- lots ---- */

/* Reads the lot and its date. Leaves named->lot empty if the object has no lot. */
static bool parse_lot(struct event *event, const json_t *object, hf_named_lot *named,
                      struct error *error)
{
    const json_t *lot = find_field(event, object, EVENT_LOT);
    const json_t *date = find_field(event, object, EVENT_EXPIRES);
    *named = (hf_named_lot){.lot = id_text(event, lot), .sku = "", .expires = id_text(event, date)};
    if (lot != NULL && !json_is_string(lot) && !json_is_integer(lot)) {
        return error_set(error, "%s is not a string or an integer", name_of(event, EVENT_LOT));
    }
    if (date != NULL && !json_is_string(date)) {
        return error_set(error, "%s is not a date. Use YYYY-MM-DD", name_of(event, EVENT_EXPIRES));
    }
    return *named->lot != '\0' || *named->expires == '\0' ||
           error_set(error, "%s requires %s", name_of(event, EVENT_EXPIRES),
                     name_of(event, EVENT_LOT));
}

/* Reads how many units belong to the lot. For the actions `adjust` and `mark` there is nothing to
 * read, because all of the event's units belong to its one lot. */
static bool parse_lot_units(struct event *event, const json_t *object, hf_named_lot *named,
                            struct error *error)
{
    const struct event_action *action = event->row->action;
    hf_line line = {0};
    if (action->is_on_stock) {
        return action->kind != HF_SET_STOCK ||
               parse_quantity(event, find_field(event, object, EVENT_QUANTITY), &named->quantity,
                              error);
    }
    if (!parse_line(event, object, &line, error)) {
        return false;
    }
    named->sku = line.sku;
    named->quantity = line.quantity;
    /* Warehouse 0 has two meanings. In a line it means the default warehouse, 1. In a lot it means
     * any warehouse. If the action has lines, use 1 so that the lot matches its line. Otherwise
     * keep 0, because the shipment of a whole order may draw on any warehouse. */
    named->warehouse = line.warehouse == 0 && action->has_lines ? 1 : line.warehouse;
    return true;
}

/* Reads the lot of each line or, for the action `set`, the list of lots. */
static bool parse_lots(struct event *event, const json_t *data, struct error *error)
{
    hf_request *request = &event->request;
    bool is_set = request->command.kind == HF_SET_STOCK;
    const json_t *list = find_field(event, data, is_set ? EVENT_LOTS : EVENT_LINES);
    size_t count = json_is_array(list) ? json_array_size(list) : !is_set;
    if (is_set && list != NULL && !json_is_array(list)) {
        return error_set(error, "%s is not a list", name_of(event, EVENT_LOTS));
    }
    if (count > LIMIT_LINES) {
        return error_set(error, "the event has more than %d lines or lots", LIMIT_LINES);
    }
    enum event_field misplaced =
        find_field(event, data, EVENT_LOT) != NULL ? EVENT_LOT : EVENT_EXPIRES;
    if ((is_set || json_is_array(list)) && find_field(event, data, misplaced) != NULL) {
        return error_set(error, "%s must be set in the entries of %s, and not on the event",
                         name_of(event, misplaced),
                         name_of(event, is_set ? EVENT_LOTS : EVENT_LINES));
    }
    event->lots = memory_zalloc((count + 1) * sizeof *event->lots);
    request->lots = event->lots;
    request->by_lot = is_set && list != NULL;
    for (size_t i = 0; i < count; i++) {
        const json_t *object = json_is_array(list) ? json_array_get(list, i) : data;
        hf_named_lot *named = &event->lots[request->lots_count];
        if (!parse_lot(event, object, named, error)) {
            return false;
        }
        if (*named->lot == '\0' && is_set) {
            return error_set(error, "an entry of %s has no %s", name_of(event, EVENT_LOTS),
                             name_of(event, EVENT_LOT));
        }
        if (*named->lot != '\0' && !parse_lot_units(event, object, named, error)) {
            return false;
        }
        request->lots_count += *named->lot != '\0';
    }
    return true;
}

/* ---- times and conditions ---- */

/* Reads the time from the event, or else from its envelope, and applies it to the request. Sets
 * *time_ms to 0 if the event has no time or its action does not use one. */
static bool parse_time(struct event *event, int64_t *time_ms, struct error *error)
{
    enum event_time time_rule =
        event->row->fields[EVENT_TIME] != NULL ? TIME_REQUIRED : event->row->action->time;
    *time_ms = 0;
    if (time_rule != TIME_IF_MAPPED && !lift_from_lines(event, EVENT_TIME, error)) {
        return false;
    }
    const json_t *value = find_field(event, event->data, EVENT_TIME);
    /* If the event's row has a `time=` mapping, time_rule was set to TIME_REQUIRED above.
     * TIME_IF_MAPPED therefore means that there is no mapping, and the time is ignored. */
    if (time_rule == TIME_IF_MAPPED || value == NULL) {
        return time_rule != TIME_REQUIRED ||
               error_set(error, "the event has no %s", name_of(event, EVENT_TIME));
    }
    return event_time_parse(name_of(event, EVENT_TIME), id_text(event, value), time_ms, error) &&
           event_time_set(&event->request, *time_ms);
}

static bool parse_condition(struct event *event, const json_t *data, struct error *error)
{
    hf_request *request = &event->request;
    const json_t *value = find_field(event, data, EVENT_CONDITION);
    const char *text = value != NULL ? id_text(event, value) : event->row->as;
    if (text != NULL &&
        !event_condition_read(text, &request->condition, &request->discard, error)) {
        return error_wrap(error, "%s", name_of(event, EVENT_CONDITION));
    }
    if (request->command.kind == HF_MARK_STOCK) {
        value = find_field(event, data, EVENT_FROM);
        return value == NULL ||
               event_condition_read(id_text(event, value), &request->from_condition, NULL, error) ||
               error_wrap(error, "%s", name_of(event, EVENT_FROM));
    }
    /* A return has one condition for all of its lines. Reject a condition on an individual line
     * rather than silently ignoring it. */
    const json_t *list = find_field(event, data, EVENT_LINES);
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (find_field(event, json_array_get(list, i), EVENT_CONDITION) != NULL) {
            return error_set(error,
                             "%s cannot be set on a line. Set it on the event, and send one event "
                             "for each condition",
                             name_of(event, EVENT_CONDITION));
        }
    }
    if (!lift_from_lines(event, EVENT_DESTINATION, error)) {
        return false;
    }
    value = find_field(event, data, EVENT_DESTINATION);
    request->has_destination = value != NULL;
    return parse_warehouse(event, EVENT_DESTINATION, value, &request->destination, error);
}

/* ---- observations: `set` events, which report the quantity on hand ---- */

/* Reads the number of units that are marked as damaged or in inspection, depending on `which`.
 * Sets *is_stated if the --events file names a JSON key for that number. The event must then
 * contain the key. */
static bool parse_stated_mark(const struct event *event, const json_t *data, enum event_field which,
                              bool *is_stated, int64_t *units, struct error *error)
{
    *is_stated = event->row->fields[which] != NULL;
    return !*is_stated ||
           (event_json_integer(find_field(event, data, which), units) && *units >= 0) ||
           error_set(error, "%s is missing, negative or not an integer", name_of(event, which));
}

static bool parse_orders_until(struct event *event, struct error *error)
{
    const char *key = event->row->fields[EVENT_ORDERS_UNTIL];
    if (key == NULL) {
        return true;
    }
    const json_t *value = find_field(event, event->data, EVENT_ORDERS_UNTIL);
    if (value == NULL) {
        return error_set(error, "the event has no %s", key);
    }
    return event_time_parse(key, id_text(event, value), &event->request.orders_until_ms, error);
}

/* Validates the quantity of a `set` event. Then fills in the parts of the request that depend on
 * the options net-of=, orders-until=, damaged= and inspection= of the --events file. */
static bool parse_observation(struct event *event, struct error *error)
{
    const json_t *data = event->data;
    hf_request *request = &event->request;
    assert(event->lines != NULL);
    if (event->lines->quantity < 0 && !event->row->net_of_backordered) {
        return error_set(error,
                         "%s is negative. If it leaves out backorders, set net-of=backordered",
                         name_of(event, EVENT_QUANTITY));
    }
    request->net_of_confirmed = event->row->net_of_confirmed;
    request->net_of_backordered = event->row->net_of_backordered;
    request->net_of_unsellable = event->row->net_of_unsellable;
    return parse_orders_until(event, error) &&
           parse_stated_mark(event, data, EVENT_DAMAGED, &request->has_damaged, &request->damaged,
                             error) &&
           parse_stated_mark(event, data, EVENT_INSPECTION, &request->has_inspection,
                             &request->inspection, error);
}

/* Events with the same name and time form one import. */
static void set_import_id(struct event *event, const char *name, int64_t time_ms)
{
    json_t *import_id = json_sprintf("%s:%" PRId64, name, time_ms);
    json_array_append_new(event->owned_json, import_id);
    event->request.import_id = json_string_value(import_id);
}

/* ---- request ids ---- */

static struct hash128 hash_lines(const struct event *event)
{
    struct hash128 hash = {0};
    for (size_t i = 0; i < event->request.command.line_count; i++) {
        const hf_line *line = &event->lines[i];
        hash =
            derived_id_add_line(hash, bytes_of_string(line->sku), line->warehouse, line->quantity);
    }
    for (size_t i = 0; i < event->request.lots_count; i++) {
        const hf_named_lot *named = &event->lots[i];
        hash = derived_id_add_lot(hash, bytes_of_string(named->lot), bytes_of_string(named->sku),
                                  named->warehouse, named->quantity);
    }
    return hash;
}

/* Sets a request id such as "OrderCreated:order-17" or "inventory_lock:order-17:EVENT_ID". An id
 * that is too long is replaced by its hash. */
static void set_request_id(struct event *event, const char *event_id, int64_t time_ms)
{
    const hf_request *request = &event->request;
    struct buffer id = {0};
    buffer_printf(&id, "%s:%s", event->row->name, event->subject);
    if (event->row->action->may_repeat && *event_id != '\0') {
        buffer_printf(&id, ":%s", event_id);
    } else if (event->row->action->may_repeat) {
        buffer_printf(&id, ":%s", derived_id_digits(hash_lines(event)).text);
        if (time_ms != 0) {
            buffer_printf(&id, ":%" PRId64, time_ms);
        }
        if (request->has_damaged || request->has_inspection || request->orders_until_ms != 0) {
            buffer_printf(&id, ":%" PRId64 ":%" PRId64 ":%" PRId64, request->damaged,
                          request->inspection, request->orders_until_ms);
        }
    }
    if (id.len > LIMIT_ID_BYTES) {
        struct hash128 hash = hash128_of(buffer_bytes(&id));
        buffer_clear(&id);
        buffer_printf(&id, DERIVED_ID_LONG_EVENT "%s", derived_id_digits(hash).text);
    }
    buffer_append(&id, "", 1);
    event->request_id = (char *)id.data;
    event->request.command.request_id = event->request_id;
    event->request.command.requested_at_ms = HF_UNDATED;
}

/* ---- building the request ---- */

/* Converts the event's only line to a command on that stock level. */
static bool build_stock_command(struct event *event, const json_t *data, int64_t time_ms,
                                struct error *error)
{
    hf_request *request = &event->request;
    const json_t *list = find_field(event, data, EVENT_LINES);
    if (json_is_array(list)) {
        return error_set(error, "the action %s takes one stock level, without a list of lines",
                         event->row->action->name);
    }
    request->command.sku = event->lines->sku;
    request->command.warehouse = event->lines->warehouse;
    request->command.quantity = event->lines->quantity;
    request->command.reason = event->row->name;
    request->command.lines = NULL;
    request->command.line_count = 0;
    if (request->command.kind == HF_SET_STOCK) {
        set_import_id(event, event->row->name, time_ms);
    }
    return true;
}

/* Builds a CompleteImport, which ends an import made of `set` events. row->feed is the name of
 * those events. The request id includes the import's time and the warehouse. */
static bool build_completion(struct event *event, struct error *error)
{
    hf_request *request = &event->request;
    int64_t time_ms;
    char number[16];
    if (!parse_time(event, &time_ms, error) ||
        !parse_nearest_warehouse(event, event->data, &request->command.warehouse, error)) {
        return false;
    }
    set_import_id(event, event->row->feed, time_ms);
    request->sku_prefix = event->row->sku_prefix;
    event->subject = request->import_id;
    snprintf(number, sizeof number, "%u", request->command.warehouse);
    set_request_id(event, number, time_ms);
    return true;
}

/* Reads the order id and its lines or, for a stock event, the stock level. */
static bool parse_subject(struct event *event, const json_t *data, struct error *error)
{
    const struct event_action *action = event->row->action;
    if (action->is_on_stock) {
        if (!parse_lines(event, data, error)) {
            return false;
        }
        event->subject = event->lines->sku;
        return true;
    }
    if (!lift_from_lines(event, EVENT_ORDER, error)) {
        return false;
    }
    event->subject = id_text(event, find_field(event, data, EVENT_ORDER));
    event->request.command.order_id = event->subject;
    if (*event->subject == '\0') {
        return error_set(error, "the event has no %s", name_of(event, EVENT_ORDER));
    }
    return !action->has_lines || parse_lines(event, data, error);
}

static bool is_set_text(const char *text)
{
    return text != NULL && *text != '\0';
}

struct identity {
    const char *id;            /* "" if the event has none */
    const char *header_sender; /* the source in the message's headers; may be NULL */
    const char *cloud_source;  /* set if `id` is the id of a CloudEvent; may be NULL */
};

/* Finds the first id that is set: in the event, in its envelope, or in the message's metadata. A
 * member named "id" counts only in an envelope. */
static struct identity find_identity(struct event *event, const struct event_source *source)
{
    const json_t *root = event->root;
    struct identity found = {.id = id_text(event, find_field(event, event->data, EVENT_ID)),
                             .header_sender = source->sender};
    if (*found.id == '\0') {
        found.id = id_text(event, find_field(event, root, EVENT_ID));
    }
    if (*found.id == '\0' && root != event->data) {
        found.id = id_text(event, json_object_get(root, "id"));
    }
    if (*found.id != '\0') {
        if (json_object_get(root, "specversion") != NULL &&
            strcmp(found.id, id_text(event, json_object_get(root, "id"))) == 0) {
            found.cloud_source = json_string_value(json_object_get(root, "source"));
        } else if (strcmp(found.id, source->id) == 0) {
            found.cloud_source = source->sender;
        }
    } else if (*source->id != '\0' || !is_set_text(source->fallback_id)) {
        found.id = source->id;
        found.cloud_source = *source->id != '\0' ? source->sender : NULL;
    } else {
        found.id = source->fallback_id;
        found.header_sender =
            is_set_text(source->fallback_sender) ? source->fallback_sender : source->sender;
        found.cloud_source = found.header_sender;
    }
    return found;
}

/* Returns the sender under the key of source=, or "". The envelope and the header come first,
 * because the data may use the key for something else. */
static const char *find_mapped_sender(struct event *event, const char *header_sender)
{
    const char *sender = event->root != event->data
                             ? id_text(event, find_own_field(event, event->root, EVENT_SOURCE))
                             : "";
    sender = *sender != '\0' ? sender : header_sender;
    return is_set_text(sender) ? sender
                               : id_text(event, find_own_field(event, event->data, EVENT_SOURCE));
}

/* Sets *id to what identifies the event, or to "". That includes the sender of a CloudEvent, or the
 * one that source= names. */
static bool parse_identity(struct event *event, const struct event_source *source, const char **id,
                           struct error *error)
{
    const struct event_action *action = event->row->action;
    const struct identity found = find_identity(event, source);
    *id = found.id;
    if (**id == '\0' && action->may_repeat) {
        if (!lift_from_lines(event, EVENT_ID, error)) {
            return false;
        }
        *id = id_text(event, event->lifted[EVENT_ID]);
    }
    if (**id == '\0' || !action->may_repeat) {
        return true;
    }
    event->has_own_id = true;
    const bool is_mapped = event->row->fields[EVENT_SOURCE] != NULL;
    const char *sender =
        is_mapped ? find_mapped_sender(event, found.header_sender) : found.cloud_source;
    if (!is_set_text(sender)) {
        return !is_mapped || error_set(error, "the event has no %s", name_of(event, EVENT_SOURCE));
    }
    /* The length keeps the pairs ("a:b", "c") and ("a", "b:c") apart. */
    json_t *pair = json_sprintf("%zu:%s:%s", strlen(sender), sender, *id);
    if (pair == NULL) {
        return error_set(error, "the event's source or id is not valid UTF-8");
    }
    json_array_append_new(event->owned_json, pair);
    *id = json_string_value(pair);
    return true;
}

static bool build_request(struct event *event, const struct event_source *source,
                          struct error *error)
{
    const struct event_action *action = event->row->action;
    const json_t *data = event->data;
    bool has_condition = action->kind == HF_RETURN_ORDER || action->kind == HF_MARK_STOCK;
    int64_t time_ms;
    event->request = (hf_request)HF_REQUEST(action->kind);
    /* A "hold" event adds its lines to any that the order already holds. A "hold-paid" event lists
     * all lines of the order at once. */
    event->request.command.add_lines = action->kind == HF_RESERVE && !action->confirms;
    event->request.command.actor = event->row->actor;
    event->request.confirm = action->confirms;
    event->request.force = event->row->force;
    event->request.unless_confirmed = event->row->unless_paid;
    if (action->kind == HF_COMPLETE_IMPORT) {
        return build_completion(event, error);
    }
    if (!parse_subject(event, data, error) || !parse_time(event, &time_ms, error) ||
        (has_condition && !parse_condition(event, data, error)) ||
        (event->row->fields[EVENT_LOT] != NULL && !parse_lots(event, data, error)) ||
        (action->kind == HF_SET_STOCK && !parse_observation(event, error))) {
        return false;
    }
    const char *id;
    if (!parse_identity(event, source, &id, error)) {
        return false;
    }
    if (action->is_on_stock && *id == '\0' && time_ms == 0) {
        return error_set(
            error,
            "the event has neither %s nor %s, so a duplicate cannot be told from a new event",
            name_of(event, EVENT_ID), name_of(event, EVENT_TIME));
    }
    set_request_id(event, id, time_ms);
    return !action->is_on_stock || build_stock_command(event, data, time_ms, error);
}

bool event_read(struct event *event, const struct event_rows *rows,
                const struct event_source *source, struct bytes body, struct error *error)
{
    *event = (struct event){0};
    json_t *root = event_json_parse(body, error);
    if (root == NULL) {
        return false;
    }
    event->owned_json = json_array();
    json_array_append_new(event->owned_json, root);
    event->rows = rows;
    event->root = root;
    event->data = unwrap_envelope(root);
    event->row = find_row(rows, source, event);
    bool ok = true;
    if (event->row == NULL) {
        ok = fail_unknown_event(source, root, error);
    } else if (event->row->action->kind != 0) { /* the action is not "ignore" */
        ok = build_request(event, source, error);
    }
    if (!ok && json_is_string(json_object_get(root, "payload"))) {
        const struct error cause = *error;
        error_set(error,
                  "%s. Its payload is a string, not an object; with Debezium, set "
                  "table.expand.json.payload=true",
                  cause.text);
    }
    if (!ok) {
        event_free(event);
    }
    return ok;
}

void event_free(struct event *event)
{
    json_decref(event->owned_json);
    free(event->lines);
    free(event->lots);
    free(event->request_id);
    *event = (struct event){0};
}
