/*
 * decode_reads.c - fills the public objects of reads and events from their hf_v1_* responses. The
 * generated fill_* functions copy the members whose names match, and this file adds the rest. Each
 * object keeps its hf_v1_* messages for the accessors in messages.h.
 */
#include "codecs.h"
#include "decode_parts.h"

const struct reply_shape REPLY_WAREHOUSE_PAGE =
    READ_REPLY(hf_warehouse_list, LIST_WAREHOUSES_RESPONSE, fill_warehouse_list, NULL);
const struct reply_shape REPLY_ADJUSTMENT_PAGE =
    READ_REPLY(hf_adjustment_list, LIST_WAITING_ADJUSTMENTS_RESPONSE, fill_adjustment_list, NULL);
const struct reply_shape REPLY_COUNT_PAGE =
    READ_REPLY(hf_count_list, LIST_COUNTS_RESPONSE, fill_count_list, NULL);
const struct reply_shape REPLY_COUNT_LINES =
    READ_REPLY(hf_counted_list, LIST_COUNT_LINES_RESPONSE, fill_counted_list, NULL);
const struct reply_shape REPLY_SETTINGS =
    READ_REPLY(hf_settings, GET_SETTINGS_RESPONSE, fill_settings, NULL);
const struct reply_shape REPLY_USERS =
    READ_REPLY(hf_user_list, LIST_USERS_RESPONSE, fill_user_list, NULL);
const struct reply_shape REPLY_HISTORY_SUMS =
    READ_REPLY(hf_history_sums, SUM_HISTORY_RESPONSE, fill_history_sums, NULL);

/* ---- single records, returned as lists of one item ---- */

static void fill_one_warehouse(void *object, const void *source, struct arena *arena)
{
    const hf_v1_get_warehouse_response *response = source;
    hf_warehouse_list *list = object;
    list->count = response->verdict == HF_OK ? 1 : 0;
    list->items = fill_warehouse_array(arena, &response->warehouse, list->count);
    list->next_page_token = "";
}

const struct reply_shape REPLY_WAREHOUSE =
    READ_REPLY(hf_warehouse_list, GET_WAREHOUSE_RESPONSE, fill_one_warehouse, NULL);

static void fill_one_count(void *object, const void *source, struct arena *arena)
{
    const hf_v1_get_count_response *response = source;
    hf_count_list *list = object;
    list->count = response->verdict == HF_OK ? 1 : 0;
    list->items = fill_count_array(arena, &response->count, list->count);
    list->next_page_token = "";
}

const struct reply_shape REPLY_COUNT =
    READ_REPLY(hf_count_list, GET_COUNT_RESPONSE, fill_one_count, NULL);

/* ---- transfers ---- */

const hf_v1_transfer_on_its_way *hf_transfer_message_at(const hf_transfer_list *list, size_t at)
{
    const hf_v1_transfer_on_its_way *const *transfers = object_messages(list);
    return at < list->count ? transfers[at] : NULL;
}

static void fill_one_transfer(void *object, const void *source, struct arena *arena)
{
    const hf_v1_get_transfer_response *response = source;
    hf_transfer_list *list = object;
    list->count = response->verdict == HF_OK ? 1 : 0;
    list->items = fill_transfer_array(arena, &response->transfer, list->count);
    list->next_page_token = "";
    object_set_messages(object, &response->transfer);
}

static void fill_transfer_page(void *object, const void *source, struct arena *arena)
{
    const hf_v1_list_transfers_response *response = source;
    fill_transfer_list(object, response, arena);
    object_set_messages(object, response->items);
}

const struct reply_shape REPLY_TRANSFER =
    READ_REPLY(hf_transfer_list, GET_TRANSFER_RESPONSE, fill_one_transfer, NULL);
const struct reply_shape REPLY_TRANSFER_PAGE =
    READ_REPLY(hf_transfer_list, LIST_TRANSFERS_RESPONSE, fill_transfer_page, NULL);

/* ---- orders ---- */

const hf_v1_order *hf_order_message(const hf_order *order)
{
    return object_messages(order);
}

const hf_v1_order *hf_order_message_at(const hf_order_list *list, size_t at)
{
    const hf_v1_order *const *orders = object_messages(list);
    return at < list->count ? orders[at] : NULL;
}

/* Like the generated fill_order, but also sets the verdict and the array with each line's
 * backordered units. */
static void fill_whole_order(hf_order *order, const hf_v1_order *message, struct arena *arena)
{
    int64_t *backordered = arena_zalloc_array(arena, message->lines_count, sizeof *backordered);
    for (size_t i = 0; i < message->lines_count; i++) {
        backordered[i] = message->lines[i]->backordered;
    }
    fill_order(order, message, arena);
    order->backordered = backordered;
    order->verdict = HF_OK;
    order->message = hf_verdict_text(HF_OK);
}

static void fill_one_order(void *object, const void *source, struct arena *arena)
{
    const hf_v1_get_order_response *response = source;
    if (response->verdict == HF_OK) {
        fill_whole_order(object, response->order, arena);
        object_set_messages(object, response->order);
    }
}

static void fill_order_page(void *object, const void *source, struct arena *arena)
{
    const hf_v1_list_orders_response *response = source;
    hf_order_list *list = object;
    hf_order *items = arena_zalloc_array(arena, response->count, sizeof *items);
    for (size_t i = 0; i < response->count; i++) {
        /* hf_order is also a reply on its own, so each item repeats these fields of the list. */
        items[i] = (hf_order){
            .attempts = list->attempts, .log_index = list->log_index, .age_ms = list->age_ms};
        fill_whole_order(&items[i], response->items[i], arena);
    }
    list->items = items;
    list->count = response->count;
    list->next_page_token = response->next_page_token;
    object_set_messages(object, response->items);
}

const struct reply_shape REPLY_ORDER =
    READ_REPLY(hf_order, GET_ORDER_RESPONSE, fill_one_order, NULL);
const struct reply_shape REPLY_ORDERS =
    READ_REPLY(hf_order_list, LIST_ORDERS_RESPONSE, fill_order_page, NULL);

/* ---- history and events ---- */

const hf_v1_history_row *hf_history_message_at(const hf_history *history, size_t at)
{
    const hf_v1_history_row *const *rows = object_messages(history);
    return at < history->count ? rows[at] : NULL;
}

static void fill_history_page(void *object, const void *source, struct arena *arena)
{
    const hf_v1_list_history_response *response = source;
    hf_history *history = object;
    fill_history(history, response, arena);
    history->stocks = fill_stock_key_array(arena, response->items, response->count);
    history->details = fill_history_details_array(arena, response->items, response->count);
    object_set_messages(object, response->items);
}

const struct reply_shape REPLY_HISTORY =
    READ_REPLY(hf_history, LIST_HISTORY_RESPONSE, fill_history_page, NULL);

static bool check_past_stock(const void *, const void *source, struct error *error)
{
    const hf_v1_list_past_stock_response *response = source;
    for (size_t i = 0; i < response->count; i++) {
        if (decode_verdict((int)response->items[i]->verdict, error) == HF_VERDICT_UNSPECIFIED) {
            return error_wrap(error, "stocks[%zu]", i);
        }
    }
    return true;
}

const struct reply_shape REPLY_PAST_STOCK = READ_REPLY(hf_past_stock_list, LIST_PAST_STOCK_RESPONSE,
                                                       fill_past_stock_list, check_past_stock);

const hf_v1_watch_event *hf_event_message(const hf_event *event)
{
    return object_messages(event);
}

bool decode_event(hf_event *event, struct bytes message, struct error *error)
{
    struct arena *arena = object_arena(event);
    const Holdfast__V1__WatchEvent *unpacked =
        decode_unpack_into(arena, &holdfast__v1__watch_event__descriptor, message, error);
    if (unpacked == NULL) {
        return false;
    }
    if (unpacked->position[0] == '\0') {
        return error_set(error, "an event has no position");
    }
    const hf_v1_watch_event *decoded =
        decode_message(arena, sizeof *decoded, decode_v1_watch_event, unpacked);
    object_set_messages(event, decoded);
    event->verdict = HF_OK;
    event->message = hf_verdict_text(HF_OK);
    event->position = decoded->position;
    event->sku = decoded->sku;
    event->warehouse = decoded->warehouse;
    event->age_ms = unpacked->age != NULL ? decoded->age_ms : -1; /* -1: unknown */
    if (decoded->change != NULL) {
        event->op = decoded->change->op;
        event->change = fill_history_row_array(arena, &decoded->change, 1);
        fill_history_details(&event->details, decoded->change, arena);
    } else if (decoded->expiring != NULL) {
        hf_order *order = arena_zalloc_array(arena, 1, sizeof *order);
        fill_whole_order(order, decoded->expiring, arena);
        event->op = HF_OP_EXPIRING;
        event->expiring = order;
    }
    return true;
}

/* ---- the caller's identity ---- */

struct identity_reply {
    hf_identity identity;
    bool only_availability;
};

bool hf_identity_has_only_availability(const hf_identity *identity)
{
    return identity->verdict == HF_OK &&
           ((const struct identity_reply *)identity)->only_availability;
}

static bool has_only_availability(const Holdfast__V1__IdentifyResponse *message)
{
    bool has_availability = false;
    for (size_t i = 0; i < message->n_grants; i++) {
        Holdfast__V1__Grant__Role role = message->grants[i]->role;
        if (role == HOLDFAST__V1__GRANT__ROLE__AVAILABILITY) {
            has_availability = true;
        } else if (role != HOLDFAST__V1__GRANT__ROLE__BACKUP) {
            return false;
        }
    }
    return has_availability;
}

static hf_verdict decode_identity(void *object, struct bytes reply, uint32_t attempts,
                                  struct error *error)
{
    hf_identity *identity = object;
    struct scratch scratch;
    const Holdfast__V1__IdentifyResponse *message =
        decode_unpack(&scratch, &holdfast__v1__identify_response__descriptor, reply, error);
    identity->verdict = message != NULL ? HF_OK : HF_VERDICT_UNSPECIFIED;
    identity->user = message != NULL ? decode_text(object_arena(object), message->user) : "";
    identity->message = hf_verdict_text(identity->verdict);
    identity->attempts = attempts;
    ((struct identity_reply *)object)->only_availability =
        message != NULL && has_only_availability(message);
    arena_free(&scratch.arena);
    return identity->verdict;
}

static void fail_identity(void *object, const struct reply_failure *failure)
{
    hf_identity *identity = object;
    identity->verdict = failure->verdict;
    identity->message = arena_copy_string(object_arena(object), failure->message);
    identity->attempts = failure->attempts;
    identity->user = "";
}

const struct reply_shape REPLY_IDENTITY = {.size = sizeof(struct identity_reply),
                                           .is_read = true,
                                           .decode = decode_identity,
                                           .set_failure = fail_identity,
                                           .marks_resent = false};
