/*
 * decode_watch.c - one event of a Watch.
 */
#include "decode.h"
#include "decode_parts.h"

static void fill(hf_event *event, const Holdfast__V1__WatchEvent *message)
{
    struct arena *arena = object_arena(event);
    event->verdict = HF_OK;
    event->message = hf_verdict_text(HF_OK);
    event->position = decode_text(arena, message->position);
    event->sku = decode_text(arena, message->sku);
    event->warehouse = message->warehouse;
    event->age_ms = message->age != NULL ? decode_duration_ms(message->age) : -1;
    if (message->change != NULL) {
        const Holdfast__V1__HistoryRow *row = message->change;
        hf_history_row *change = arena_alloc(arena, sizeof(*change));
        *change = decode_history_row(arena, row);
        event->change = change;
        event->details = decode_history_details(arena, row);
        event->op = change->op;
    } else if (message->expiring != NULL) {
        hf_order *order = arena_zalloc_array(arena, 1, sizeof(*order));
        decode_order_into(order, arena, message->expiring);
        order->verdict = HF_OK;
        order->message = hf_verdict_text(HF_OK);
        event->expiring = order;
        event->op = HF_OP_EXPIRING;
    }
}

bool decode_event(hf_event *event, struct bytes message, struct error *error)
{
    struct scratch scratch;
    const Holdfast__V1__WatchEvent *decoded =
        decode_unpack(&scratch, &holdfast__v1__watch_event__descriptor, message, error);
    bool is_event = decoded != NULL &&
                    (decoded->position[0] != '\0' || error_set(error, "an event has no position"));
    if (is_event) {
        fill(event, decoded);
    }
    arena_free(&scratch.arena);
    return is_event;
}
