/*
 * render.c - see render.h.
 */
#include "render.h"

struct render_options render_options;

void render_freshness(struct json *json, uint64_t log_index, int64_t age_ms)
{
    json_field_uint(json, "log_index", log_index);
    if (render_options.age) {
        json_key(json, "age");
        json_put_duration(json, age_ms);
    }
}

void render_stock_item(struct json *json, const hf_stock_list *list, size_t at)
{
    const hf_stock_item *item = &list->items[at];
    json_object_begin(json);
    json_field_text(json, "verdict", hf_verdict_name(item->verdict));
    json_key(json, "stock");
    if (item->verdict == HF_OK) {
        render_stock(json, hf_stock_message_at(list, at));
    } else {
        json_object_begin(json);
        json_field_text(json, "sku", item->stock.sku);
        json_field_uint(json, "warehouse", item->stock.warehouse);
        json_object_end(json);
    }
    render_freshness(json, list->log_index, list->age_ms);
    json_object_end(json);
}

void render_result(struct json *json, const hf_result *result, const hf_v1_command_result *message)
{
    hf_v1_command_result shown = *message;
    /* Use the library's message, which falls back to the verdict's standard text if the node sent
     * none. */
    shown.message = result->message;
    json_object_begin(json);
    render_command_result_fields(json, &shown);
    if (result->request_id != NULL) {
        json_field_text(json, "request_id", result->request_id);
    }
    json_object_end(json);
}

void render_count_with_totals(struct json *json, const hf_count *count)
{
    json_object_begin(json);
    render_hf_count_fields(json, count);
    json_key(json, "totals");
    render_hf_count_totals(json, &count->totals);
    json_object_end(json);
}

static void render_members(struct json *json, const hf_member *members, size_t count)
{
    json_key(json, "members");
    json_array_begin(json);
    for (size_t i = 0; i < count; i++) {
        json_object_begin(json);
        render_hf_member_fields(json, &members[i]);
        if (members[i].clock_is_known) {
            json_field_int(json, "clock_offset_ms", members[i].clock_offset_ms);
        }
        json_object_end(json);
    }
    json_array_end(json);
}

void render_membership(struct json *json, const hf_membership *membership)
{
    json_object_begin(json);
    render_hf_membership_fields(json, membership);
    render_members(json, membership->members, membership->member_count);
    json_object_end(json);
}

/* Begins the object for one node's reply, with the endpoint and, if the call failed, the error. */
static void begin_node(struct json *json, const char *endpoint, hf_verdict verdict,
                       const char *message)
{
    json_object_begin(json);
    json_field_text(json, "endpoint", endpoint);
    if (verdict != HF_OK) {
        json_field_text(json, "error", message);
    }
}

void render_status(struct json *json, const char *endpoint, const hf_status *status)
{
    begin_node(json, endpoint, status->verdict, status->message);
    if (status->verdict == HF_OK) {
        render_hf_status_fields(json, status);
        render_members(json, status->members, status->member_count);
        if (status->fetching != NULL) {
            json_key(json, "fetching");
            render_hf_fetching(json, status->fetching);
        }
        /* If the nodes' state digests have not been compared yet, write null. False would mean that
         * they differ, and the key cannot be omitted because scripts rely on it. */
        json_key(json, "digests_agree");
        if (status->digest_compared_index != 0) {
            json_put_bool(json, status->digests_agree);
        } else {
            json_put_null(json);
        }
        json_key(json, "damage");
        json_array_begin(json);
        for (size_t i = 0; i < status->damage_count; i++) {
            render_hf_damage(json, &status->damage[i]);
        }
        json_array_end(json);
    }
    json_object_end(json);
}

void render_verification(struct json *json, uint64_t node_id, const char *endpoint,
                         const hf_verification *verification, const char *error)
{
    /* begin_node only tests for HF_OK, so HF_UNREACHABLE stands for any failure here. */
    begin_node(json, endpoint, error != NULL ? HF_UNREACHABLE : HF_OK, error);
    json_field_uint(json, "node_id", node_id);
    if (error == NULL) {
        render_hf_verification_fields(json, verification);
        json_key(json, "violations");
        json_array_begin(json);
        for (size_t i = 0; i < verification->violation_text_count; i++) {
            json_put_string(json, verification->violations[i]);
        }
        json_array_end(json);
    }
    json_object_end(json);
}

void render_fence(struct json *json, const char *endpoint, const hf_fence *fence)
{
    begin_node(json, endpoint, fence->verdict, fence->message);
    if (fence->verdict == HF_OK) {
        render_hf_fence_fields(json, fence);
    }
    json_object_end(json);
}

void render_snapshot(struct json *json, const char *endpoint, const hf_snapshot *snapshot)
{
    begin_node(json, endpoint, snapshot->verdict, snapshot->message);
    if (snapshot->verdict == HF_OK) {
        render_hf_snapshot_fields(json, snapshot);
    }
    json_object_end(json);
}
