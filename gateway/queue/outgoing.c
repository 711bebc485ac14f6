/*
 * outgoing.c - builds the JSON of outgoing messages. Encoding cannot fail, because all strings come
 * from the ledger or from parsed JSON, and so are valid UTF-8.
 */
#include "outgoing.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/derived_id.h"
#include "base/limits.h"

/* ---- the envelope ---- */

static void set_text(struct buffer *buffer, const char *text)
{
    buffer_clear(buffer);
    buffer_append(buffer, text, strlen(text) + 1);
}

static json_t *time_value(int64_t time_ms)
{
    const time_t seconds = (time_t)(time_ms / 1000);
    struct tm utc;
    char text[40];
    gmtime_r(&seconds, &utc);
    size_t len = strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%S", &utc);
    snprintf(text + len, sizeof text - len, ".%03dZ", (int)(time_ms % 1000));
    return json_string(text);
}

/* Wraps `data` in the envelope and serializes it. Takes ownership of `data`. The time is omitted if
 * time_ms is 0. */
static void write_body(struct outgoing *outgoing, const char *subject, int64_t time_ms,
                       json_t *data, bool cloud_events)
{
    json_t *root = json_object();
    const char *id = (const char *)outgoing->id.data;
    set_text(&outgoing->subject, subject);
    if (cloud_events) {
        json_object_set_new(root, "specversion", json_string("1.0"));
        json_object_set_new(root, "type", json_string(outgoing->type));
        json_object_set_new(root, "source", json_string("/holdfast"));
        json_object_set_new(root, "subject", json_string(subject));
        json_object_set_new(root, "datacontenttype", json_string("application/json"));
    } else {
        json_object_set_new(root, "event", json_string(outgoing->type));
    }
    json_object_set_new(root, "id", json_string(id));
    if (time_ms != 0) {
        json_object_set_new(root, "time", time_value(time_ms));
    }
    json_object_set_new(root, "data", data);
    char *text = json_dumps(root, JSON_COMPACT);
    buffer_clear(&outgoing->body);
    buffer_append(&outgoing->body, text, strlen(text));
    free(text);
    json_decref(root);
    outgoing->content_type = cloud_events ? "application/cloudevents+json" : "application/json";
}

struct broker_outgoing_message outgoing_post(const struct outgoing *outgoing, const char *exchange)
{
    return (struct broker_outgoing_message){.exchange = exchange,
                                            .key = (const char *)outgoing->key.data,
                                            .stream = outgoing->stream,
                                            .subject = (const char *)outgoing->subject.data,
                                            .type = outgoing->type,
                                            .id = (const char *)outgoing->id.data,
                                            .content_type = outgoing->content_type,
                                            .body = buffer_bytes(&outgoing->body)};
}

void outgoing_free(struct outgoing *outgoing)
{
    buffer_free(&outgoing->key);
    buffer_free(&outgoing->subject);
    buffer_free(&outgoing->id);
    buffer_free(&outgoing->body);
}

/* ---- results of events ---- */

/* Lists the lines of a command. Warehouse 0 in a command means the default warehouse, which is
 * reported as 1. */
static json_t *requested_lines(const hf_command *command)
{
    json_t *lines = json_array();
    for (size_t i = 0; i < command->line_count; i++) {
        const hf_line *line = &command->lines[i];
        json_array_append_new(lines, json_pack("{s:s, s:i, s:I}", "sku", line->sku, "warehouse",
                                               (int)(line->warehouse != 0 ? line->warehouse : 1),
                                               "quantity", (json_int_t)line->quantity));
    }
    return lines;
}

static json_t *failed_lines(const hf_failed_line *failed, size_t count)
{
    json_t *lines = json_array();
    for (size_t i = 0; i < count; i++) {
        const hf_failed_line *line = &failed[i];
        json_array_append_new(lines, json_pack("{s:s, s:I, s:I, s:I, s:s}", "sku", line->sku,
                                               "warehouse", (json_int_t)line->warehouse, "quantity",
                                               (json_int_t)line->requested, "available",
                                               (json_int_t)line->available, "reason",
                                               hf_verdict_name(line->reason)));
    }
    return lines;
}

/* Returns the fields that say what the result is about. */
static json_t *subject_fields(const struct event *event)
{
    const hf_command *command = &event->request.command;
    json_t *data = json_object();
    if (command->order_id != NULL) {
        json_object_set_new(data, "order_id", json_string(command->order_id));
    } else if (command->sku != NULL) {
        json_object_set_new(data, "sku", json_string(command->sku));
    }
    json_object_set_new(data, "cause", json_string(event->row->name));
    if (command->order_id == NULL) {
        json_object_set_new(data, "warehouse",
                            json_integer(command->warehouse != 0 ? command->warehouse : 1));
    }
    if (event->request.import_id != NULL) {
        json_object_set_new(data, "import_id", json_string(event->request.import_id));
    }
    return data;
}

static void set_result_id(struct outgoing *outgoing, const char *request_id,
                          const struct event_outcome *outcome)
{
    if (!outcome->is_provisional) {
        set_text(&outgoing->id, request_id);
        return;
    }
    const char *reason = hf_verdict_name(outcome->result.verdict);
    buffer_clear(&outgoing->id);
    if (strlen(request_id) + 1 + strlen(reason) <= LIMIT_ID_BYTES) {
        buffer_printf(&outgoing->id, "%s:%s", request_id, reason);
    } else { /* AMQP would cut off the reason */
        struct hash128 hash = hash128_of(bytes_of_string(request_id));
        buffer_printf(&outgoing->id, DERIVED_ID_LONG_EVENT "%s:%s", derived_id_digits(hash).text,
                      reason);
    }
    buffer_append(&outgoing->id, "", 1);
}

bool outgoing_from_result(struct outgoing *outgoing, const struct event *event,
                          const struct event_outcome *outcome, bool cloud_events)
{
    const hf_result *result = &outcome->result;
    const hf_v1_command_result *details = outcome->details;
    const struct event_action *action = event->row->action;
    const hf_command *command = &event->request.command;
    bool succeeded = result->verdict == HF_OK;
    outgoing->type = succeeded ? action->done : action->failed;
    if (outgoing->type == NULL) {
        return false;
    }
    json_t *data = subject_fields(event);
    if (!succeeded) {
        json_object_set_new(data, "reason", json_string(hf_verdict_name(result->verdict)));
        json_object_set_new(data, "message", json_string(result->message));
    }
    if (command->line_count > 0 || !succeeded) {
        json_object_set_new(data, "lines",
                            succeeded
                                ? requested_lines(command)
                                : failed_lines(result->failed_lines, result->failed_line_count));
    }
    if (succeeded && result->failed_line_count > 0) {
        json_object_set_new(data, "warnings",
                            failed_lines(result->failed_lines, result->failed_line_count));
    }
    if (succeeded && outcome->missing.count > 0) {
        json_object_set_new(data, "missing",
                            failed_lines(outcome->missing.lines, outcome->missing.count));
    }
    if (details != NULL && details->adjustment != 0) {
        json_object_set_new(data, "adjustment", json_integer((json_int_t)details->adjustment));
    }
    if (details != NULL && details->removed_marks != 0) {
        json_object_set_new(data, "removed_marks", json_integer(details->removed_marks));
    }
    outgoing->stream = BROKER_ANSWERS;
    set_text(&outgoing->key, outgoing->type);
    set_result_id(outgoing, command->request_id, outcome);
    write_body(outgoing, event->subject, 0, data, cloud_events);
    return true;
}

/* ---- changes ---- */

static void put_number(json_t *data, const char *name, int64_t value)
{
    json_object_set_new(data, name, json_integer(value));
}

/* Adds the field unless `text` is empty. */
static void put_text(json_t *data, const char *name, const char *text)
{
    if (*text != '\0') {
        json_object_set_new(data, name, json_string(text));
    }
}

/* Adds the fields that apply only to certain kinds of change. */
static void put_details(json_t *data, hf_history_op op, const hf_history_details *details)
{
    if (op == HF_OP_LOW_STOCK || op == HF_OP_RECOVERED) {
        put_number(data, "available", details->available);
        put_number(data, "low_stock_threshold", details->low_stock_threshold);
    } else if (op == HF_OP_OVERCOMMITTED) {
        put_number(data, "overcommitted", details->overcommitted);
    } else if (op == HF_OP_RESERVE_FAILED) {
        put_number(data, "requested", details->requested);
        put_number(data, "available", details->available);
    } else if (details->other_warehouse != 0) {
        put_number(data, "other_warehouse", details->other_warehouse);
    }
    if (details->backordered_before != 0 || details->backordered_after != 0) {
        put_number(data, "backordered_after", details->backordered_after);
    }
}

/* Adds the fields that were introduced by ledger version 4. A quantity such as the damaged units is
 * included only if it is nonzero before or after the change. */
static void put_version4_fields(json_t *data, const hf_v1_history_row *row)
{
    if (row->has_available_after) {
        put_number(data, "available_before", row->available_before);
        put_number(data, "available_after", row->available_after);
    }
    if (row->confirmed_before != 0 || row->confirmed_after != 0) {
        put_number(data, "confirmed_after", row->confirmed_after);
    }
    if (row->damaged_change != 0 || row->damaged_after != 0) {
        put_number(data, "damaged_after", row->damaged_after);
    }
    if (row->inspection_change != 0 || row->inspection_after != 0) {
        put_number(data, "inspection_after", row->inspection_after);
    }
    if (row->has_available_after && row->available_if_enabled != row->available_after) {
        put_number(data, "available_if_enabled", row->available_if_enabled);
    }
    if (row->op == HF_OP_POLICY) {
        put_number(data, "safety_stock", row->safety_stock);
        put_number(data, "low_stock_threshold", row->low_stock_threshold);
        put_number(data, "backorder_limit", row->backorder_limit);
    } else if (row->op == HF_OP_LOST) {
        put_number(data, "lost", row->requested);
    }
    if (row->occurred_at_ms != 0) {
        json_object_set_new(data, "occurred_at", time_value(row->occurred_at_ms));
    }
    put_text(data, "import_id", row->import_id);
}

static void put_lots(json_t *data, const hf_v1_history_row *row)
{
    if (row->op == HF_OP_LOT || row->blocked_change != 0 || row->blocked_after != 0) {
        put_number(data, "blocked_after", row->blocked_after);
    }
    if (row->op == HF_OP_LOT || row->short_dated_change != 0 || row->short_dated_after != 0) {
        put_number(data, "short_dated_after", row->short_dated_after);
    }
    if (row->lots_count == 0) {
        return;
    }
    json_t *lots = json_array();
    for (size_t i = 0; i < row->lots_count; i++) {
        const hf_v1_lot_units *units = row->lots[i];
        json_t *item = json_pack("{s:s, s:I, s:b}", "lot", units->lot, "quantity",
                                 (json_int_t)units->quantity, "assumed", units->assumed);
        if (units->marked != 0) {
            put_number(item, "marked", units->marked);
        }
        json_array_append_new(lots, item);
    }
    json_object_set_new(data, "lots", lots);
}

/* Adds the fields that were introduced by ledger version 5. `metadata` stays a string, as in the
 * API, because parsing and re-encoding that JSON could alter the numbers in it. */
static void put_version5_fields(json_t *data, const hf_v1_history_row *row)
{
    if (row->forced) {
        json_object_set_new(data, "forced", json_true());
    }
    if (row->op == HF_OP_UNUSUAL) {
        put_number(data, "unusual_change", row->requested);
    } else if (row->op == HF_OP_QUOTA && *row->channel != '\0') {
        put_number(data, "quota", row->requested);
    }
    put_text(data, "channel", row->channel);
    put_lots(data, row);
    put_text(data, "metadata", row->metadata);
}

/* Builds the message for a warehouse change. It includes the standard keys of a stock change, for
 * consumers that read those keys without checking the type. */
static void outgoing_from_warehouse(struct outgoing *outgoing, const hf_event *event,
                                    bool cloud_events)
{
    const hf_v1_warehouse_change *change = hf_event_message(event)->warehouse_change;
    const char *op =
        hf_history_op_name(change->enabled ? HF_OP_WAREHOUSE_ENABLED : HF_OP_WAREHOUSE_DISABLED);
    char subject[32];
    json_t *data = json_pack("{s:s, s:I, s:s, s:i, s:i, s:i, s:i, s:I, s:i}", "sku", "",
                             "warehouse", (json_int_t)event->warehouse, "op", op, "on_hand_change",
                             0, "on_hand_after", 0, "reserved_change", 0, "reserved_after", 0,
                             "log_index", (json_int_t)change->log_index, "sub", 0);
    put_text(data, "actor", change->actor);
    put_text(data, "reason", change->reason);
    put_text(data, "remark", change->remark);
    snprintf(subject, sizeof subject, "warehouse %u", event->warehouse);
    outgoing->stream = BROKER_CHANGES;
    outgoing->type = "WarehouseChanged";
    buffer_clear(&outgoing->key);
    buffer_printf(&outgoing->key, "warehouse.%s.%u", op, event->warehouse);
    buffer_append(&outgoing->key, "", 1);
    set_text(&outgoing->id, event->position);
    write_body(outgoing, subject, change->time_ms, data, cloud_events);
}

/* Builds the message that tells consumers that the feed has skipped changes. It includes the
 * standard keys of a stock change, for consumers that read those keys without checking the type.
 * Its log_index is 0, so a consumer that skips old log indexes ignores the message. */
void outgoing_from_gap(struct outgoing *outgoing, const char *reason, bool cloud_events)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    const int64_t now_ms = (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
    char id[32];
    json_t *data = json_pack("{s:s, s:i, s:s, s:i, s:i, s:i, s:i, s:i, s:i}", "sku", "",
                             "warehouse", 0, "op", "GAP", "on_hand_change", 0, "on_hand_after", 0,
                             "reserved_change", 0, "reserved_after", 0, "log_index", 0, "sub", 0);
    /* The reason may quote an invalid feed position, which need not be UTF-8. json_string then
     * returns NULL. */
    json_t *message = json_string(reason);
    json_object_set_new(data, "message",
                        message != NULL ? message : json_string("invalid position"));
    snprintf(id, sizeof id, "gap-%lld", (long long)now_ms);
    outgoing->stream = BROKER_CHANGES;
    outgoing->type = "ChangeFeedGap";
    set_text(&outgoing->key, "feed.GAP");
    set_text(&outgoing->id, id);
    write_body(outgoing, "feed", now_ms, data, cloud_events);
}

bool outgoing_is_change(const hf_event *event)
{
    const hf_v1_watch_event *watch_event = hf_event_message(event);
    return watch_event != NULL &&
           (watch_event->change != NULL || watch_event->warehouse_change != NULL);
}

void outgoing_from_change(struct outgoing *outgoing, const hf_event *event, bool cloud_events)
{
    const hf_history_row *row = event->change;
    if (row == NULL) {
        outgoing_from_warehouse(outgoing, event, cloud_events);
        return;
    }
    const char *op = hf_history_op_name(row->op);
    json_t *data = json_object();
    put_text(data, "sku", event->sku);
    put_number(data, "warehouse", event->warehouse);
    put_text(data, "op", op);
    put_number(data, "on_hand_change", row->on_hand_change);
    put_number(data, "on_hand_after", row->on_hand_after);
    put_number(data, "reserved_change", row->reserved_change);
    put_number(data, "reserved_after", row->reserved_after);
    put_details(data, row->op, &event->details);
    put_version4_fields(data, hf_event_message(event)->change);
    put_version5_fields(data, hf_event_message(event)->change);
    put_text(data, "order_id", row->order_id);
    put_text(data, "actor", row->actor);
    put_text(data, "approved_by", event->details.approved_by);
    put_text(data, "reason", row->reason);
    put_text(data, "remark", row->remark);
    put_text(data, "trace_id", row->trace_id);
    put_number(data, "log_index", (int64_t)row->log_index);
    put_number(data, "sub", row->sub);
    outgoing->stream = BROKER_CHANGES;
    outgoing->type = OUTGOING_STOCK_CHANGED;
    buffer_clear(&outgoing->key);
    buffer_printf(&outgoing->key, "change.%s.%s", op, event->sku);
    buffer_append(&outgoing->key, "", 1);
    set_text(&outgoing->id, event->position);
    write_body(outgoing, event->sku, row->time_ms, data, cloud_events);
}
