/*
 * decode_past.c - replies that tell of the past: see decode.h.
 */
#include "decode.h"
#include "decode_parts.h"
#include "holdfast/v1/ledger.pb-c.h"

/* ---- changes ---- */

hf_history_row decode_history_row(struct arena *arena, const Holdfast__V1__HistoryRow *row)
{
    return (hf_history_row){
        .log_index = row->log_index,
        .sub = row->sub,
        .op = (hf_history_op)row->op,
        .on_hand_change = row->on_hand_change,
        .on_hand_before = row->on_hand_before,
        .on_hand_after = row->on_hand_after,
        .reserved_change = row->reserved_change,
        .reserved_before = row->reserved_before,
        .reserved_after = row->reserved_after,
        .order_id = decode_text(arena, row->order_id),
        .request_id = decode_text(arena, row->request_id),
        .time_ms = decode_timestamp_ms(row->time),
        .actor = decode_text(arena, row->actor),
        .reason = decode_text(arena, row->reason),
        .remark = decode_text(arena, row->remark),
        .trace_id = decode_text(arena, row->trace_id),
    };
}

hf_history_details decode_history_details(struct arena *arena, const Holdfast__V1__HistoryRow *row)
{
    return (hf_history_details){
        .backordered_before = row->backordered_before,
        .backordered_after = row->backordered_after,
        .available = row->available,
        .low_stock_threshold = row->low_stock_threshold,
        .safety_stock = row->safety_stock,
        .requested = row->requested,
        .overcommitted = row->overcommitted,
        .other_warehouse = row->other_warehouse,
        .approved_by = decode_text(arena, row->approved_by),
        .asked_by = decode_text(arena, row->asked_by),
    };
}

static hf_verdict decode_history(void *object, struct bytes reply, uint32_t attempts,
                                 struct error *error)
{
    hf_history *history = object;
    struct arena *arena = object_arena(object);
    struct scratch scratch;
    hf_verdict verdict = HF_VERDICT_UNSPECIFIED;
    const Holdfast__V1__ListHistoryResponse *message =
        decode_unpack(&scratch, &holdfast__v1__list_history_response__descriptor, reply, error);
    if (message != NULL) {
        verdict = decode_verdict((int)message->verdict, error);
        hf_history_row *rows = arena_zalloc_array(arena, message->n_rows, sizeof(*rows));
        hf_stock_key *stocks = arena_zalloc_array(arena, message->n_rows, sizeof(*stocks));
        hf_history_details *details = arena_zalloc_array(arena, message->n_rows, sizeof(*details));
        for (size_t i = 0; i < message->n_rows; i++) {
            rows[i] = decode_history_row(arena, message->rows[i]);
            stocks[i] = (hf_stock_key){decode_text(arena, message->rows[i]->sku),
                                       message->rows[i]->warehouse};
            details[i] = decode_history_details(arena, message->rows[i]);
        }
        history->stocks = stocks;
        history->incomplete_until_ms = decode_timestamp_ms(message->incomplete_until);
        history->verdict = verdict;
        history->message = hf_verdict_text(verdict);
        history->attempts = attempts;
        history->log_index = message->log_index;
        history->age_ms = decode_duration_ms(message->age);
        history->rows = rows;
        history->details = details;
        history->count = message->n_rows;
        history->next_page_token = decode_text(arena, message->next_page_token);
    }
    arena_free(&scratch.arena);
    return verdict;
}

static void fail_history(void *object, const struct reply_failure *failure)
{
    hf_history *history = object;
    history->verdict = failure->verdict;
    history->message = arena_copy_string(object_arena(object), failure->message);
    history->attempts = failure->attempts;
    history->rows = NULL;
    history->count = 0;
    history->next_page_token = "";
}

const struct reply_shape REPLY_HISTORY = {sizeof(hf_history), true, decode_history, fail_history,
                                          .says_resent = false};

/* ---- sums ---- */

static hf_stock_movements stock_sums_of(struct arena *arena,
                                        const Holdfast__V1__StockMovements *stock)
{
    hf_kind_sum *kinds = arena_zalloc_array(arena, stock->n_kinds, sizeof(*kinds));
    for (size_t i = 0; i < stock->n_kinds; i++) {
        const Holdfast__V1__KindSum *kind = stock->kinds[i];
        kinds[i] = (hf_kind_sum){
            .op = (hf_history_op)kind->op,
            .count = kind->count,
            .units = kind->units,
            .smallest = kind->smallest,
            .largest = kind->largest,
            .mean = kind->mean,
            .on_hand_change = kind->on_hand_change,
            .reserved_change = kind->reserved_change,
        };
    }
    return (hf_stock_movements){decode_text(arena, stock->sku), stock->warehouse, stock->n_kinds,
                                kinds};
}

static hf_verdict decode_sums(void *object, struct bytes reply, uint32_t attempts,
                              struct error *error)
{
    hf_history_sums *sums = object;
    struct arena *arena = object_arena(object);
    struct scratch scratch;
    hf_verdict verdict = HF_VERDICT_UNSPECIFIED;
    const Holdfast__V1__SumHistoryResponse *message =
        decode_unpack(&scratch, &holdfast__v1__sum_history_response__descriptor, reply, error);
    if (message != NULL) {
        verdict = decode_verdict((int)message->verdict, error);
        hf_stock_movements *items = arena_zalloc_array(arena, message->n_stocks, sizeof(*items));
        for (size_t i = 0; i < message->n_stocks; i++) {
            items[i] = stock_sums_of(arena, message->stocks[i]);
        }
        sums->verdict = verdict;
        sums->message = hf_verdict_text(verdict);
        sums->attempts = attempts;
        sums->log_index = message->log_index;
        sums->age_ms = decode_duration_ms(message->age);
        sums->items = items;
        sums->count = message->n_stocks;
        sums->next_page_token = decode_text(arena, message->next_page_token);
        sums->incomplete_until_ms = decode_timestamp_ms(message->incomplete_until);
    }
    arena_free(&scratch.arena);
    return verdict;
}

static void fail_sums(void *object, const struct reply_failure *failure)
{
    hf_history_sums *sums = object;
    sums->verdict = failure->verdict;
    sums->message = arena_copy_string(object_arena(object), failure->message);
    sums->attempts = failure->attempts;
    sums->items = NULL;
    sums->count = 0;
    sums->next_page_token = "";
}

const struct reply_shape REPLY_HISTORY_SUMS = {sizeof(hf_history_sums), true, decode_sums,
                                               fail_sums, .says_resent = false};

/* ---- stocks of a past time ---- */

/* Each has a verdict, and none is to be taken for one that it is not. */
static bool fill_past(hf_past_stock_list *list, const Holdfast__V1__ListPastStockResponse *message,
                      struct error *error)
{
    struct arena *arena = object_arena(list);
    hf_past_stock *items = arena_zalloc_array(arena, message->n_stocks, sizeof(*items));
    for (size_t i = 0; i < message->n_stocks; i++) {
        const Holdfast__V1__PastStock *stock = message->stocks[i];
        items[i] = (hf_past_stock){
            .verdict = decode_verdict((int)stock->verdict, error),
            .sku = decode_text(arena, stock->sku),
            .warehouse = stock->warehouse,
            .on_hand = stock->on_hand,
            .reserved = stock->reserved,
            .created_at_ms = decode_timestamp_ms(stock->created_at),
        };
        if (items[i].verdict == HF_VERDICT_UNSPECIFIED) {
            return error_wrap(error, "stocks[%zu]", i);
        }
    }
    list->items = items;
    list->count = message->n_stocks;
    return true;
}

static hf_verdict decode_past(void *object, struct bytes reply, uint32_t attempts,
                              struct error *error)
{
    hf_past_stock_list *list = object;
    struct scratch scratch;
    const Holdfast__V1__ListPastStockResponse *message =
        decode_unpack(&scratch, &holdfast__v1__list_past_stock_response__descriptor, reply, error);
    bool good = message != NULL && fill_past(list, message, error);
    list->verdict = good ? HF_OK : HF_VERDICT_UNSPECIFIED;
    if (good) {
        list->message = hf_verdict_text(HF_OK);
        list->attempts = attempts;
        list->log_index = message->log_index;
        list->age_ms = decode_duration_ms(message->age);
        list->next_page_token = decode_text(object_arena(object), message->next_page_token);
    }
    arena_free(&scratch.arena);
    return list->verdict;
}

static void fail_past(void *object, const struct reply_failure *failure)
{
    hf_past_stock_list *list = object;
    list->verdict = failure->verdict;
    list->message = arena_copy_string(object_arena(object), failure->message);
    list->attempts = failure->attempts;
    list->items = NULL;
    list->count = 0;
    list->next_page_token = "";
}

const struct reply_shape REPLY_PAST_STOCK = {sizeof(hf_past_stock_list), true, decode_past,
                                             fail_past, .says_resent = false};
