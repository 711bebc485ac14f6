/*
 * render.c - one function per message of proto/holdfast/v1, in the proto's order of fields. Nothing
 * can fail.
 */
#include "render.h"

#include <inttypes.h>
#include <stdio.h>

#include "readable.h"

static void field_time(struct json *json, const char *key, int64_t time_ms)
{
    if (time_ms != 0) {
        json_field_time(json, key, time_ms);
    }
}

static void field_verdict(struct json *json, const char *key, hf_verdict verdict)
{
    json_field_text(json, key, hf_verdict_name(verdict));
}

static void field_state(struct json *json, const char *key, hf_order_state state)
{
    json_field_text(json, key,
                    state == HF_STATE_NONE ? "STATE_UNSPECIFIED" : hf_order_state_name(state));
}

static void render_failed_lines(struct json *json, const hf_failed_line *lines, size_t count)
{
    json_key(json, "failed_lines");
    json_array_begin(json);
    for (size_t i = 0; i < count; i++) {
        json_object_begin(json);
        json_field_text(json, "sku", lines[i].sku);
        json_field_uint(json, "warehouse", lines[i].warehouse);
        json_field_int(json, "requested", lines[i].requested);
        json_field_int(json, "available", lines[i].available);
        field_verdict(json, "reason", lines[i].reason);
        json_object_end(json);
    }
    json_array_end(json);
}

void render_stock(struct json *json, const hf_stock *stock, const hf_stock_details *details)
{
    json_object_begin(json);
    json_field_text(json, "sku", stock->sku);
    json_field_uint(json, "warehouse", stock->warehouse);
    json_field_int(json, "on_hand", stock->on_hand);
    json_field_int(json, "reserved", stock->reserved);
    json_field_int(json, "available", stock->available);
    json_field_uint(json, "version", stock->version);
    json_field_int(json, "low_stock_threshold", stock->low_stock_threshold);
    field_time(json, "created_at", stock->created_at_ms);
    field_time(json, "updated_at", stock->updated_at_ms);
    json_field_uint(json, "last_index", stock->last_index);
    json_field_int(json, "safety_stock", details->safety_stock);
    json_field_bool(json, "retired", details->retired);
    json_field_int(json, "incoming", details->incoming);
    json_field_int(json, "overcommitted", details->overcommitted);
    field_time(json, "counted_at", details->counted_at_ms);
    json_field_int(json, "backorder_limit", details->backorder_limit);
    json_field_int(json, "backordered", details->backordered);
    json_object_end(json);
}

void render_age(struct json *json, bool with_age, int64_t age_ms)
{
    char text[32];
    if (with_age) {
        snprintf(text, sizeof text, "%" PRId64 ".%03ds", age_ms / 1000, (int)(age_ms % 1000));
        json_field_text(json, "age", text);
    }
}

/* GetStockResponse. Of a SKU that isn't there the name is shown all the same: in a list of answers
 * a reader wants to know whose each is. */
void render_stock_item(struct json *json, const hf_stock_item *item, const hf_stock_list *list,
                       bool with_age)
{
    json_object_begin(json);
    field_verdict(json, "verdict", item->verdict);
    json_key(json, "stock");
    if (item->verdict == HF_OK) {
        render_stock(json, &item->stock, hf_stock_list_details(list, (size_t)(item - list->items)));
    } else {
        json_object_begin(json);
        json_field_text(json, "sku", item->stock.sku);
        json_field_uint(json, "warehouse", item->stock.warehouse);
        json_object_end(json);
    }
    json_field_uint(json, "log_index", list->log_index);
    render_age(json, with_age, list->age_ms);
    json_object_end(json);
}

/* Of an order: nothing where there are none. */
static void render_lines(struct json *json, const char *name, const hf_line *lines, size_t count)
{
    if (count == 0) {
        return;
    }
    json_key(json, name);
    json_array_begin(json);
    for (size_t i = 0; i < count; i++) {
        json_object_begin(json);
        json_field_text(json, "sku", lines[i].sku);
        json_field_uint(json, "warehouse", lines[i].warehouse);
        json_field_int(json, "quantity", lines[i].quantity);
        json_object_end(json);
    }
    json_array_end(json);
}

static void render_totals(struct json *json, const hf_count_totals *totals)
{
    json_object_begin(json);
    json_field_uint(json, "lines", totals->lines);
    json_field_uint(json, "counted", totals->counted);
    json_field_uint(json, "posted", totals->posted);
    json_object_end(json);
}

/* CommandResult, and the request id that the command went out under. */
void render_result(struct json *json, const hf_result *result, const struct result_parts *parts)
{
    json_object_begin(json);
    field_verdict(json, "verdict", result->verdict);
    json_field_bool(json, "replayed", result->replayed);
    json_field_text(json, "message", result->message);
    json_field_uint(json, "log_index", result->log_index);
    json_field_uint(json, "log_position", result->log_position);
    field_state(json, "order_state", result->order_state);
    json_field_bool(json, "existed", result->existed);
    field_time(json, "expires_at", result->expires_at_ms);
    render_failed_lines(json, result->failed_lines, result->failed_line_count);
    render_lines(json, "placed_lines", parts->placed, parts->placed_count);
    render_lines(json, "backordered_lines", parts->backordered, parts->backordered_count);
    if (result->stock != NULL) {
        json_key(json, "stock");
        render_stock(json, result->stock, hf_result_details(result));
    }
    if (parts->count != NULL) {
        json_key(json, "count");
        render_totals(json, parts->count);
    }
    if (parts->adjustment != 0) {
        json_field_uint(json, "adjustment", parts->adjustment);
    }
    if (result->request_id != NULL) {
        json_field_text(json, "request_id", result->request_id);
    }
    json_object_end(json);
}

/* CheckStockResponse */
void render_availability(struct json *json, const hf_availability *availability, bool with_age)
{
    json_object_begin(json);
    json_field_bool(json, "available", availability->verdict == HF_OK);
    render_failed_lines(json, availability->failed_lines, availability->failed_line_count);
    json_field_uint(json, "log_index", availability->log_index);
    render_age(json, with_age, availability->age_ms);
    json_object_end(json);
}

/* Order */
void render_listed_order(struct json *json, const hf_order *order)
{
    json_object_begin(json);
    json_field_text(json, "order_id", order->order_id);
    field_state(json, "state", order->state);
    json_key(json, "lines");
    json_array_begin(json);
    for (size_t i = 0; i < order->line_count; i++) {
        const hf_order_line *line = &order->lines[i];
        json_object_begin(json);
        json_field_text(json, "sku", line->sku);
        json_field_uint(json, "warehouse", line->warehouse);
        json_field_int(json, "reserved", line->reserved);
        json_field_int(json, "deducted", line->deducted);
        json_field_int(json, "released", line->released);
        json_field_int(json, "expired", line->expired);
        json_field_int(json, "returned", line->returned);
        json_field_int(json, "open", line->open);
        json_field_int(json, "backordered", order->backordered[i]);
        json_object_end(json);
    }
    json_array_end(json);
    field_time(json, "created_at", order->created_at_ms);
    field_time(json, "expires_at", order->expires_at_ms);
    field_time(json, "closed_at", order->closed_at_ms);
    json_field_text(json, "actor", order->actor);
    json_field_text(json, "reason", order->reason);
    json_object_end(json);
}

/* GetOrderResponse */
void render_order(struct json *json, const hf_order *order, bool with_age)
{
    json_object_begin(json);
    field_verdict(json, "verdict", order->verdict);
    if (order->verdict == HF_OK) {
        json_key(json, "order");
        render_listed_order(json, order);
    }
    json_field_uint(json, "log_index", order->log_index);
    render_age(json, with_age, order->age_ms);
    json_object_end(json);
}

void render_adjustment(struct json *json, const hf_adjustment *adjustment)
{
    json_object_begin(json);
    json_field_uint(json, "adjustment", adjustment->adjustment);
    json_field_text(json, "sku", adjustment->sku);
    json_field_uint(json, "warehouse", adjustment->warehouse);
    json_field_bool(json, "set", adjustment->set);
    json_field_int(json, "change", adjustment->change);
    json_field_int(json, "on_hand", adjustment->on_hand);
    json_field_text(json, "actor", adjustment->actor);
    json_field_text(json, "reason", adjustment->reason);
    json_field_text(json, "remark", adjustment->remark);
    field_time(json, "asked_at", adjustment->asked_at_ms);
    field_time(json, "ends_at", adjustment->ends_at_ms);
    json_field_text(json, "request_id", adjustment->request_id);
    json_field_bool(json, "force", adjustment->force);
    json_object_end(json);
}

void render_transfer(struct json *json, const hf_transfer *transfer)
{
    json_object_begin(json);
    json_field_text(json, "transfer_id", transfer->transfer_id);
    json_field_uint(json, "to_warehouse", transfer->to_warehouse);
    json_field_bool(json, "from_outside", transfer->from_outside);
    field_time(json, "created_at", transfer->created_at_ms);
    field_time(json, "expected_at", transfer->expected_at_ms);
    json_field_text(json, "actor", transfer->actor);
    json_field_text(json, "reason", transfer->reason);
    render_lines(json, "lines", transfer->lines,
                 transfer->lines != NULL ? transfer->line_count : 0);
    json_field_uint(json, "line_count", transfer->line_count);
    json_object_end(json);
}

void render_count(struct json *json, const hf_count *count)
{
    json_object_begin(json);
    json_field_text(json, "count_id", count->count_id);
    json_field_uint(json, "warehouse", count->warehouse);
    json_field_text(json, "state", hf_count_state_name(count->state));
    json_field_bool(json, "strict", count->strict);
    json_field_bool(json, "whole", count->whole);
    field_time(json, "opened_at", count->opened_at_ms);
    field_time(json, "closed_at", count->closed_at_ms);
    json_field_text(json, "actor", count->actor);
    json_field_text(json, "reason", count->reason);
    json_key(json, "totals");
    render_totals(json, &count->totals);
    json_object_end(json);
}

void render_counted_line(struct json *json, const hf_counted_line *line)
{
    json_object_begin(json);
    json_field_text(json, "sku", line->sku);
    json_field_int(json, "expected", line->expected);
    json_field_int(json, "counted", line->counted);
    json_field_int(json, "difference", line->difference);
    field_time(json, "counted_at", line->counted_at_ms);
    json_field_text(json, "actor", line->actor);
    json_field_bool(json, "posted", line->posted);
    json_field_bool(json, "stale", line->stale);
    json_field_int(json, "on_hand", line->on_hand);
    json_field_int(json, "reserved", line->reserved);
    json_object_end(json);
}

void render_warehouse(struct json *json, const hf_warehouse *warehouse)
{
    json_object_begin(json);
    json_field_uint(json, "warehouse", warehouse->warehouse);
    json_field_text(json, "name", warehouse->name);
    json_field_text(json, "address", warehouse->address);
    json_field_text(json, "contact", warehouse->contact);
    json_field_text(json, "kind", warehouse->kind);
    json_field_bool(json, "enabled", warehouse->enabled);
    field_time(json, "created_at", warehouse->created_at_ms);
    field_time(json, "updated_at", warehouse->updated_at_ms);
    json_field_uint(json, "last_index", warehouse->last_index);
    json_object_end(json);
}

/* What only some kinds of changes have. */
static void render_particulars(struct json *json, hf_history_op op,
                               const hf_history_details *details)
{
    if (op == HF_OP_LOW_STOCK || op == HF_OP_RECOVERED) {
        json_field_int(json, "available", details->available);
        json_field_int(json, "low_stock_threshold", details->low_stock_threshold);
        json_field_int(json, "safety_stock", details->safety_stock);
    } else if (op == HF_OP_OVERCOMMITTED) {
        json_field_int(json, "overcommitted", details->overcommitted);
    } else if (op == HF_OP_RESERVE_FAILED) {
        json_field_int(json, "requested", details->requested);
        json_field_int(json, "available", details->available);
    } else if (op == HF_OP_REJECTED) {
        json_field_int(json, "requested", details->requested);
        json_field_text(json, "asked_by", details->asked_by);
    } else if (details->other_warehouse != 0) {
        json_field_uint(json, "other_warehouse", details->other_warehouse);
    }
}

void render_history_row(struct json *json, const hf_stock_key *stock, const hf_history_row *row,
                        const hf_history_details *details)
{
    json_object_begin(json);
    json_field_uint(json, "log_index", row->log_index);
    json_field_uint(json, "sub", row->sub);
    json_field_text(json, "op", hf_history_op_name(row->op));
    json_field_int(json, "on_hand_change", row->on_hand_change);
    json_field_int(json, "on_hand_before", row->on_hand_before);
    json_field_int(json, "on_hand_after", row->on_hand_after);
    json_field_int(json, "reserved_change", row->reserved_change);
    json_field_int(json, "reserved_before", row->reserved_before);
    json_field_int(json, "reserved_after", row->reserved_after);
    json_field_text(json, "order_id", row->order_id);
    json_field_text(json, "request_id", row->request_id);
    field_time(json, "time", row->time_ms);
    json_field_text(json, "actor", row->actor);
    json_field_text(json, "reason", row->reason);
    json_field_text(json, "remark", row->remark);
    json_field_text(json, "trace_id", row->trace_id);
    if (stock != NULL) {
        json_field_text(json, "sku", stock->sku);
        json_field_uint(json, "warehouse", stock->warehouse);
    }
    json_field_int(json, "backordered_change",
                   details->backordered_after - details->backordered_before);
    json_field_int(json, "backordered_before", details->backordered_before);
    json_field_int(json, "backordered_after", details->backordered_after);
    render_particulars(json, row->op, details);
    if (details->approved_by[0] != '\0') {
        json_field_text(json, "approved_by", details->approved_by);
    }
    json_object_end(json);
}

void render_stock_sums(struct json *json, const hf_stock_movements *sums)
{
    json_object_begin(json);
    json_field_text(json, "sku", sums->sku);
    json_field_uint(json, "warehouse", sums->warehouse);
    json_key(json, "kinds");
    json_array_begin(json);
    for (size_t i = 0; i < sums->kind_count; i++) {
        const hf_kind_sum *kind = &sums->kinds[i];
        json_object_begin(json);
        json_field_text(json, "op", hf_history_op_name(kind->op));
        json_field_uint(json, "count", kind->count);
        json_field_int(json, "units", kind->units);
        json_field_int(json, "smallest", kind->smallest);
        json_field_int(json, "largest", kind->largest);
        json_field_decimal(json, "mean", kind->mean, 3);
        json_field_int(json, "on_hand_change", kind->on_hand_change);
        json_field_int(json, "reserved_change", kind->reserved_change);
        json_object_end(json);
    }
    json_array_end(json);
    json_object_end(json);
}

void render_past_stock(struct json *json, const hf_past_stock *stock)
{
    json_object_begin(json);
    json_field_text(json, "sku", stock->sku);
    json_field_uint(json, "warehouse", stock->warehouse);
    field_verdict(json, "verdict", stock->verdict);
    json_field_int(json, "on_hand", stock->on_hand);
    json_field_int(json, "reserved", stock->reserved);
    if (stock->created_at_ms != 0) {
        json_field_time(json, "created_at", stock->created_at_ms);
    }
    json_object_end(json);
}

/* What both per-node answers begin with: whom was asked, and why there is no answer. */
static void begin_node(struct json *json, const char *endpoint, hf_verdict verdict,
                       const char *message)
{
    json_object_begin(json);
    json_field_text(json, "endpoint", endpoint);
    if (verdict != HF_OK) {
        json_field_text(json, "error", message);
    }
}

static void render_members(struct json *json, const hf_member *members, size_t count)
{
    json_key(json, "members");
    json_array_begin(json);
    for (size_t i = 0; i < count; i++) {
        json_object_begin(json);
        json_field_uint(json, "node_id", members[i].node_id);
        json_field_text(json, "role", hf_member_role_name(members[i].role));
        json_field_text(json, "peer_address", members[i].peer_address);
        json_field_text(json, "client_address", members[i].client_address);
        json_field_bool(json, "connected", members[i].connected);
        json_field_uint(json, "match_index", members[i].match_index);
        json_field_uint(json, "last_contact_ms", members[i].last_contact_ms);
        json_field_bool(json, "heard", members[i].heard);
        if (members[i].clock_is_known) {
            json_field_int(json, "clock_offset_ms", members[i].clock_offset_ms);
        }
        json_object_end(json);
    }
    json_array_end(json);
}

/* Where there is one. */
static void render_fetching(struct json *json, const hf_fetching *fetching)
{
    if (fetching == NULL) {
        return;
    }
    json_key(json, "fetching");
    json_object_begin(json);
    json_field_uint(json, "from_node_id", fetching->from_node_id);
    json_field_uint(json, "snapshot_index", fetching->snapshot_index);
    json_field_uint(json, "bytes_done", fetching->bytes_done);
    json_field_uint(json, "bytes_total", fetching->bytes_total);
    json_field_bool(json, "installing", fetching->installing);
    json_object_end(json);
}

static void render_damage(struct json *json, const hf_status *status)
{
    json_key(json, "damage");
    json_array_begin(json);
    for (size_t i = 0; i < status->damage_count; i++) {
        json_object_begin(json);
        json_field_text(json, "kind", status->damage[i].kind);
        json_field_text(json, "file", status->damage[i].file);
        json_field_text(json, "message", status->damage[i].message);
        json_field_time(json, "found_time", status->damage[i].found_time_ms);
        json_object_end(json);
    }
    json_array_end(json);
    json_field_text(json, "repair", status->repair);
}

/* StatusResponse, after the endpoint. */
void render_status(struct json *json, const char *endpoint, const hf_status *status)
{
    begin_node(json, endpoint, status->verdict, status->message);
    if (status->verdict == HF_OK) {
        json_field_text(json, "cluster_id", status->cluster_id);
        if (status->predecessor_cluster_id != NULL && status->predecessor_cluster_id[0] != '\0') {
            json_field_text(json, "predecessor_cluster_id", status->predecessor_cluster_id);
        }
        json_field_uint(json, "node_id", status->node_id);
        json_field_text(json, "version", status->version);
        json_field_text(json, "state", hf_server_state_name(status->state));
        json_field_uint(json, "term", status->term);
        json_field_uint(json, "leader_id", status->leader_id);
        json_field_text(json, "leader_client_address", status->leader_client_address);
        json_field_uint(json, "commit_index", status->commit_index);
        json_field_uint(json, "applied_index", status->applied_index);
        json_field_uint(json, "last_index", status->last_index);
        json_field_text(json, "digest", status->digest);
        field_time(json, "ledger_time", status->ledger_time_ms);
        render_members(json, status->members, status->member_count);
        json_field_text(json, "incarnation", status->incarnation);
        json_field_uint(json, "log_first_index", status->log_first_index);
        json_field_uint(json, "log_bytes", status->log_bytes);
        json_field_uint(json, "snapshot_index", status->snapshot_index);
        field_time(json, "snapshot_time", status->snapshot_time_ms);
        render_fetching(json, status->fetching);
        json_field_uint(json, "transferring_to", status->transferring_to);
        json_field_uint(json, "disk_free_bytes", status->disk_free_bytes);
        json_field_uint(json, "disk_reserve_bytes", status->disk_reserve_bytes);
        json_field_text(json, "refuses", status->refuses);
        json_field_uint(json, "digest_compared_index", status->digest_compared_index);
        /* Nothing was compared yet: false would say that they differ, and scripts need the key. */
        json_key(json, "digests_agree");
        if (status->digest_compared_index != 0) {
            json_put_bool(json, status->digests_agree);
        } else {
            json_put_null(json);
        }
        json_field_text(json, "digest_alarm", status->digest_alarm);
        json_field_uint(json, "removed_index", status->removed_index);
        json_field_uint(json, "ledger_version", status->ledger_version);
        json_field_uint(json, "ledger_version_known", status->ledger_version_known);
        json_field_text(json, "clock_warning", status->clock_warning);
        json_field_uint(json, "ledger_version_ready", status->ledger_version_ready);
        json_field_bool(json, "history_waits", status->history_waits);
        json_field_text(json, "read_only", status->read_only);
        render_damage(json, status);
    }
    json_object_end(json);
}

void render_membership(struct json *json, const hf_membership *membership)
{
    json_object_begin(json);
    json_field_uint(json, "log_index", membership->log_index);
    json_field_bool(json, "unchanged", membership->unchanged);
    render_members(json, membership->members, membership->member_count);
    json_field_text(json, "cluster_id", membership->cluster_id);
    json_field_text(json, "shared_options", membership->shared_options);
    json_object_end(json);
}

void render_upgrade(struct json *json, const hf_upgrade *upgrade)
{
    json_object_begin(json);
    json_field_uint(json, "ledger_version", upgrade->ledger_version);
    json_field_bool(json, "unchanged", upgrade->unchanged);
    json_field_uint(json, "log_index", upgrade->log_index);
    json_object_end(json);
}

void render_leadership(struct json *json, const hf_leadership *leadership)
{
    json_object_begin(json);
    json_field_uint(json, "leader_id", leadership->leader_id);
    json_field_uint(json, "term", leadership->term);
    json_field_text(json, "leader_client_address", leadership->leader_client_address);
    json_field_bool(json, "unchanged", leadership->unchanged);
    json_object_end(json);
}

/* VerifyResponse, after the endpoint. */
void render_verification(struct json *json, uint64_t node_id, const char *endpoint,
                         const hf_verification *verification, const char *error)
{
    json_object_begin(json);
    json_field_uint(json, "node_id", node_id);
    json_field_text(json, "endpoint", endpoint);
    if (error != NULL) {
        json_field_text(json, "error", error);
    } else {
        json_field_uint(json, "applied_index", verification->applied_index);
        json_field_text(json, "digest", verification->digest);
        json_field_text(json, "recomputed_digest", verification->recomputed_digest);
        json_field_uint(json, "stocks", verification->stocks);
        json_field_uint(json, "orders", verification->orders);
        json_field_uint(json, "history_rows", verification->history_rows);
        json_field_uint(json, "violation_count", verification->violation_count);
        json_key(json, "violations");
        json_array_begin(json);
        for (size_t i = 0; i < verification->violation_text_count; i++) {
            json_put_text(json, bytes_of_string(verification->violations[i]));
        }
        json_array_end(json);
    }
    json_object_end(json);
}

/* TakeSnapshotResponse, after the endpoint. */
void render_snapshot(struct json *json, const char *endpoint, const hf_snapshot *snapshot)
{
    begin_node(json, endpoint, snapshot->verdict, snapshot->message);
    if (snapshot->verdict == HF_OK) {
        json_field_uint(json, "node_id", snapshot->node_id);
        json_field_uint(json, "snapshot_index", snapshot->snapshot_index);
    }
    json_object_end(json);
}
