/*
 * decode_sums.c - the reply that tells of SKUs in all warehouses together: see decode.h.
 */
#include "decode.h"
#include "decode_parts.h"

/* The arrays are of pointers: what they point to may grow at its end. */

static const hf_stock_place *place_of(struct arena *arena, const Holdfast__V1__StockPlace *reply)
{
    struct {
        hf_stock_place place;
        hf_stock stock;
        hf_stock_details details;
    } *made = arena_alloc(arena, sizeof(*made));
    hf_arrival *arrivals = arena_zalloc_array(arena, reply->n_arrivals, sizeof(*arrivals));
    for (size_t i = 0; i < reply->n_arrivals; i++) {
        arrivals[i] = (hf_arrival){decode_timestamp_ms(reply->arrivals[i]->expected_at),
                                   reply->arrivals[i]->quantity};
    }
    made->stock = decode_stock_of(arena, reply->stock);
    made->details = decode_details_of(reply->stock);
    made->place = (hf_stock_place){
        .stock = &made->stock,
        .details = &made->details,
        .disabled = reply->disabled,
        .arriving = reply->arriving,
        .overdue = reply->overdue,
        .undated = reply->undated,
        .promisable = reply->promisable,
        .arrival_count = reply->n_arrivals,
        .arrivals = arrivals,
    };
    return &made->place;
}

/* NULL: the reply is none. */
static const hf_stock_sum *sum_of(struct arena *arena, const Holdfast__V1__StockSum *reply,
                                  struct error *error)
{
    hf_stock_sum *sum = arena_alloc(arena, sizeof(*sum));
    const hf_stock_place **places = arena_zalloc_array(arena, reply->n_places, sizeof(*places));
    hf_verdict verdict = decode_verdict((int)reply->verdict, error);
    if (verdict == HF_VERDICT_UNSPECIFIED) {
        return NULL;
    }
    for (size_t i = 0; i < reply->n_places; i++) {
        if (reply->places[i]->stock == NULL) {
            error_set(error, "the reply has no stock field in places[%zu]", i);
            return NULL;
        }
        places[i] = place_of(arena, reply->places[i]);
    }
    *sum = (hf_stock_sum){
        .verdict = verdict,
        .sku = decode_text(arena, reply->sku),
        .on_hand = reply->on_hand,
        .reserved = reply->reserved,
        .available = reply->available,
        .incoming = reply->incoming,
        .arriving = reply->arriving,
        .overdue = reply->overdue,
        .undated = reply->undated,
        .promisable = reply->promisable,
        .place_count = reply->n_places,
        .places = places,
    };
    return sum;
}

static bool fill_sums(hf_stock_sums *sums, const Holdfast__V1__SumStockResponse *reply,
                      struct error *error)
{
    struct arena *arena = object_arena(sums);
    const hf_stock_sum **items = arena_zalloc_array(arena, reply->n_sums, sizeof(*items));
    for (size_t i = 0; i < reply->n_sums; i++) {
        items[i] = sum_of(arena, reply->sums[i], error);
        if (items[i] == NULL) {
            return error_wrap(error, "sums[%zu]", i);
        }
    }
    sums->items = items;
    sums->count = reply->n_sums;
    sums->log_index = reply->log_index;
    sums->age_ms = decode_duration_ms(reply->age);
    return true;
}

static hf_verdict decode_sums(void *object, struct bytes reply, uint32_t attempts,
                              struct error *error)
{
    hf_stock_sums *sums = object;
    struct scratch scratch;
    const Holdfast__V1__SumStockResponse *message =
        decode_unpack(&scratch, &holdfast__v1__sum_stock_response__descriptor, reply, error);
    bool good = message != NULL && fill_sums(sums, message, error);
    arena_free(&scratch.arena);
    sums->verdict = good ? HF_OK : HF_VERDICT_UNSPECIFIED;
    sums->message = hf_verdict_text(sums->verdict);
    sums->attempts = attempts;
    return sums->verdict;
}

static void fail_sums(void *object, const struct reply_failure *failure)
{
    hf_stock_sums *sums = object;
    sums->verdict = failure->verdict;
    sums->message = arena_copy_string(object_arena(object), failure->message);
    sums->attempts = failure->attempts;
    sums->count = 0;
}

const struct reply_shape REPLY_SUMS = {sizeof(hf_stock_sums), true, decode_sums, fail_sums,
                                       .says_resent = false};
