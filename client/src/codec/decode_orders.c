/*
 * decode_orders.c - replies that tell of orders: see decode.h.
 */
#include "decode_parts.h"

void decode_order_into(hf_order *order, struct arena *arena, const Holdfast__V1__Order *reply)
{
    order->order_id = decode_text(arena, reply->order_id);
    order->state = (hf_order_state)reply->state;
    order->created_at_ms = decode_timestamp_ms(reply->created_at);
    order->expires_at_ms = decode_timestamp_ms(reply->expires_at);
    order->closed_at_ms = decode_timestamp_ms(reply->closed_at);
    order->actor = decode_text(arena, reply->actor);
    order->reason = decode_text(arena, reply->reason);
    hf_order_line *lines = arena_zalloc_array(arena, reply->n_lines, sizeof(*lines));
    int64_t *backordered = arena_zalloc_array(arena, reply->n_lines, sizeof(*backordered));
    for (size_t i = 0; i < reply->n_lines; i++) {
        const Holdfast__V1__OrderLine *line = reply->lines[i];
        lines[i] = (hf_order_line){
            .sku = decode_text(arena, line->sku),
            .warehouse = line->warehouse,
            .reserved = line->reserved,
            .deducted = line->deducted,
            .released = line->released,
            .expired = line->expired,
            .returned = line->returned,
            .open = line->open,
        };
        backordered[i] = line->backordered;
    }
    order->lines = lines;
    order->backordered = backordered;
    order->line_count = reply->n_lines;
}

static hf_verdict decode_order(void *object, struct bytes reply, uint32_t attempts,
                               struct error *error)
{
    hf_order *order = object;
    struct scratch scratch;
    hf_verdict verdict = HF_VERDICT_UNSPECIFIED;
    const Holdfast__V1__GetOrderResponse *message =
        decode_unpack(&scratch, &holdfast__v1__get_order_response__descriptor, reply, error);
    if (message != NULL) {
        verdict = decode_verdict((int)message->verdict, error);
        if (verdict == HF_OK && message->order == NULL) {
            error_set(error, "the reply is OK but has no order");
            verdict = HF_VERDICT_UNSPECIFIED;
        }
        if (verdict == HF_OK) {
            decode_order_into(order, object_arena(object), message->order);
        }
        order->verdict = verdict;
        order->message = hf_verdict_text(verdict);
        order->attempts = attempts;
        order->log_index = message->log_index;
        order->age_ms = decode_duration_ms(message->age);
    }
    arena_free(&scratch.arena);
    return verdict;
}

static void fail_order(void *object, const struct reply_failure *failure)
{
    hf_order *order = object;
    order->verdict = failure->verdict;
    order->message = arena_copy_string(object_arena(object), failure->message);
    order->attempts = failure->attempts;
}

const struct reply_shape REPLY_ORDER = {sizeof(hf_order), true, decode_order, fail_order,
                                        .says_resent = false};

static hf_verdict decode_orders(void *object, struct bytes reply, uint32_t attempts,
                                struct error *error)
{
    hf_order_list *list = object;
    struct arena *arena = object_arena(object);
    struct scratch scratch;
    const Holdfast__V1__ListOrdersResponse *message =
        decode_unpack(&scratch, &holdfast__v1__list_orders_response__descriptor, reply, error);
    list->verdict = message != NULL ? HF_OK : HF_VERDICT_UNSPECIFIED;
    if (message != NULL) {
        hf_order *items = arena_zalloc_array(arena, message->n_orders, sizeof(*items));
        for (size_t i = 0; i < message->n_orders; i++) {
            decode_order_into(&items[i], arena, message->orders[i]);
            items[i].verdict = HF_OK;
            items[i].message = hf_verdict_text(HF_OK);
            items[i].attempts = attempts;
            items[i].log_index = message->log_index;
            items[i].age_ms = decode_duration_ms(message->age);
        }
        list->items = items;
        list->count = message->n_orders;
        list->message = hf_verdict_text(HF_OK);
        list->next_page_token = decode_text(arena, message->next_page_token);
        list->log_index = message->log_index;
        list->age_ms = decode_duration_ms(message->age);
        list->attempts = attempts;
    }
    arena_free(&scratch.arena);
    return list->verdict;
}

static void fail_orders(void *object, const struct reply_failure *failure)
{
    hf_order_list *list = object;
    list->verdict = failure->verdict;
    list->message = arena_copy_string(object_arena(object), failure->message);
    list->attempts = failure->attempts;
    list->next_page_token = "";
}

const struct reply_shape REPLY_ORDERS = {sizeof(hf_order_list), true, decode_orders, fail_orders,
                                         .says_resent = false};
