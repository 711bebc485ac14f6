/*
 * decode_commands.c - answers to commands, one or many: see decode.h.
 */
#include <assert.h>

#include "decode_parts.h"

/* An answer's words: the node's, or where it sent none, our own. */
static const char *copy_message(struct arena *arena, const char *message, hf_verdict verdict)
{
    return message == NULL || message[0] == '\0' ? hf_verdict_text(verdict)
                                                 : arena_copy_string(arena, message);
}

/* What a result's `stock` points to. */
struct stock_of_result {
    hf_stock stock;
    hf_stock_details details;
};

const hf_stock_details *hf_result_details(const hf_result *result)
{
    const struct stock_of_result *stock = (const void *)result->stock;
    return stock != NULL ? &stock->details : NULL;
}

/* What the public structs have no room for: they have the size that the first release gave them. */
struct line_list {
    const hf_line *lines;
    size_t count;
};

struct more {
    struct line_list placed;
    struct line_list backordered;
    uint64_t adjustment;
};

struct result_object {
    hf_result result;
    struct more more;
    const hf_count_totals *count; /* NULL: it speaks of none */
};

struct results_object {
    hf_results results;
    struct more *more; /* one for each item */
};

static const struct more *more_of(const hf_result *result)
{
    return &((const struct result_object *)(const void *)result)->more;
}

static struct more more_at(const hf_results *results, size_t at)
{
    const struct results_object *object = (const struct results_object *)(const void *)results;
    return at < results->count && object->more != NULL ? object->more[at] : (struct more){0};
}

static const hf_line *show(struct line_list list, size_t *count)
{
    *count = list.count;
    return list.count != 0 ? list.lines : NULL;
}

const hf_line *hf_placed_lines(const hf_result *result, size_t *count)
{
    return show(more_of(result)->placed, count);
}

const hf_line *hf_backordered_lines(const hf_result *result, size_t *count)
{
    return show(more_of(result)->backordered, count);
}

const hf_count_totals *hf_result_count(const hf_result *result)
{
    return ((const struct result_object *)(const void *)result)->count;
}

uint64_t hf_result_adjustment(const hf_result *result)
{
    return more_of(result)->adjustment;
}

uint64_t hf_result_adjustment_at(const hf_results *results, size_t at)
{
    return more_at(results, at).adjustment;
}

const hf_line *hf_placed_lines_at(const hf_results *results, size_t at, size_t *count)
{
    return show(more_at(results, at).placed, count);
}

const hf_line *hf_backordered_lines_at(const hf_results *results, size_t at, size_t *count)
{
    return show(more_at(results, at).backordered, count);
}

static struct line_list line_list_of(struct arena *arena, Holdfast__V1__Line *const *lines,
                                     size_t count)
{
    hf_line *items = arena_zalloc_array(arena, count, sizeof(*items));
    for (size_t i = 0; i < count; i++) {
        items[i] =
            (hf_line){decode_text(arena, lines[i]->sku), lines[i]->warehouse, lines[i]->quantity};
    }
    return (struct line_list){items, count};
}

static hf_verdict fill_result(hf_result *result, struct more *more, struct arena *arena,
                              const Holdfast__V1__CommandResult *reply, uint32_t attempts,
                              struct error *error)
{
    hf_verdict verdict = decode_verdict((int)reply->verdict, error);
    if (verdict == HF_VERDICT_UNSPECIFIED) {
        return verdict;
    }
    result->verdict = verdict;
    result->may_have_executed = false;
    result->message = copy_message(arena, reply->message, verdict);
    result->attempts = attempts;
    result->replayed = reply->replayed;
    result->log_index = reply->log_index;
    result->log_position = reply->log_position;
    result->order_state = (hf_order_state)reply->order_state;
    result->existed = reply->existed;
    result->expires_at_ms = decode_timestamp_ms(reply->expires_at);
    result->failed_lines = decode_failed_lines(arena, reply->failed_lines, reply->n_failed_lines);
    result->failed_line_count = reply->n_failed_lines;
    more->placed = line_list_of(arena, reply->placed_lines, reply->n_placed_lines);
    more->backordered = line_list_of(arena, reply->backordered_lines, reply->n_backordered_lines);
    more->adjustment = reply->adjustment;
    if (reply->stock != NULL) {
        struct stock_of_result *stock = arena_alloc(arena, sizeof(*stock));
        stock->stock = decode_stock_of(arena, reply->stock);
        stock->details = decode_details_of(reply->stock);
        result->stock = &stock->stock;
    }
    return verdict;
}

/* `count` may be NULL. */
static hf_verdict decode_one(hf_result *result, struct more *more, const hf_count_totals **count,
                             struct arena *arena, struct bytes reply, uint32_t attempts,
                             struct error *error)
{
    struct scratch scratch;
    hf_verdict verdict = HF_VERDICT_UNSPECIFIED;
    const Holdfast__V1__CommandResult *message =
        decode_unpack(&scratch, &holdfast__v1__command_result__descriptor, reply, error);
    if (message != NULL) {
        verdict = fill_result(result, more, arena, message, attempts, error);
    }
    if (message != NULL && message->count != NULL && count != NULL) {
        hf_count_totals *totals = arena_alloc(arena, sizeof(*totals));
        *totals = decode_count_totals(message->count);
        *count = totals;
    }
    arena_free(&scratch.arena);
    return verdict;
}

static hf_verdict decode_result(void *object, struct bytes reply, uint32_t attempts,
                                struct error *error)
{
    struct result_object *result = object;
    return decode_one(&result->result, &result->more, &result->count, object_arena(object), reply,
                      attempts, error);
}

static void fail_one(hf_result *result, const struct reply_failure *failure, const char *message)
{
    result->verdict = failure->verdict;
    result->may_have_executed = failure->may_have_executed;
    result->message = message;
    result->attempts = failure->attempts;
}

static void fail_result(void *object, const struct reply_failure *failure)
{
    fail_one(object, failure, arena_copy_string(object_arena(object), failure->message));
}

const struct reply_shape REPLY_RESULT = {sizeof(struct result_object), false, decode_result,
                                         fail_result, .says_resent = true};

hf_result *decode_prepare_results(hf_results *results, size_t count)
{
    hf_result *items = arena_zalloc_array(object_arena(results), count, sizeof(*items));
    ((struct results_object *)(void *)results)->more =
        arena_zalloc_array(object_arena(results), count, sizeof(struct more));
    results->items = items;
    results->count = count;
    return items;
}

static struct more *more_to_fill(hf_results *results, size_t at)
{
    return &((struct results_object *)(void *)results)->more[at];
}

/* The items were made by decode_prepare_results; to users they are const. */
static hf_result *items_of(hf_results *results)
{
    return (hf_result *)results->items;
}

static hf_verdict decode_results_of_one(void *object, struct bytes reply, uint32_t attempts,
                                        struct error *error)
{
    hf_results *results = object;
    assert(results->count == 1);
    results->verdict = decode_one(items_of(results), more_to_fill(results, 0), NULL,
                                  object_arena(object), reply, attempts, error);
    return results->verdict;
}

static hf_verdict fill_results(hf_results *results, struct arena *arena,
                               const Holdfast__V1__ExecuteResponse *reply, uint32_t attempts,
                               struct error *error)
{
    if (reply->n_results != results->count) {
        error_set(error, "the reply has %zu results for %zu commands", reply->n_results,
                  results->count);
        return HF_VERDICT_UNSPECIFIED;
    }
    hf_verdict first_refusal = HF_OK;
    for (size_t i = 0; i < results->count; i++) {
        hf_verdict verdict = fill_result(&items_of(results)[i], more_to_fill(results, i), arena,
                                         reply->results[i], attempts, error);
        if (verdict == HF_VERDICT_UNSPECIFIED) {
            error_wrap(error, "results[%zu]", i);
            return HF_VERDICT_UNSPECIFIED;
        }
        if (first_refusal == HF_OK && verdict != HF_BATCH_REFUSED) {
            first_refusal = verdict;
        }
    }
    return first_refusal;
}

static hf_verdict decode_results(void *object, struct bytes reply, uint32_t attempts,
                                 struct error *error)
{
    hf_results *results = object;
    struct scratch scratch;
    const Holdfast__V1__ExecuteResponse *message =
        decode_unpack(&scratch, &holdfast__v1__execute_response__descriptor, reply, error);
    results->verdict = message == NULL
                           ? HF_VERDICT_UNSPECIFIED
                           : fill_results(results, object_arena(object), message, attempts, error);
    arena_free(&scratch.arena);
    return results->verdict;
}

static void fail_results(void *object, const struct reply_failure *failure)
{
    hf_results *results = object;
    const char *message = arena_copy_string(object_arena(object), failure->message);
    results->verdict = failure->verdict;
    for (size_t i = 0; i < results->count; i++) {
        fail_one(&items_of(results)[i], failure, message);
    }
}

const struct reply_shape REPLY_RESULTS_OF_ONE = {
    sizeof(struct results_object), false, decode_results_of_one, fail_results, .says_resent = true};
const struct reply_shape REPLY_RESULTS = {sizeof(struct results_object), false, decode_results,
                                          fail_results, .says_resent = true};
