/* decode_commands.c - decodes the results of single commands and batches. See decode.h. */
#include <assert.h>

#include "codecs.h"
#include "decode_parts.h"

/* hf_result.stock points to the first member of this struct. hf_result_details casts that pointer
 * back to reach the details. */
struct stock_of_result {
    hf_stock stock;
    hf_stock_details details;
};

const hf_stock_details *hf_result_details(const hf_result *result)
{
    const struct stock_of_result *stock = (const void *)result->stock;
    return stock != NULL ? &stock->details : NULL;
}

/* Additional fields of a result. They are stored separately because the ABI fixes the size of
 * hf_result. */
struct extra {
    const hf_v1_command_result *message; /* NULL: there was no reply */
    const hf_line *placed;
    const hf_line *backordered;
    /* The totals of a stocktake, or NULL if the reply has none. */
    const hf_count_totals *count;
};

/* The structs that are really allocated for an hf_result and an hf_results. The public struct comes
 * first, so the application's pointer can be cast to reach the extra fields. */
struct result_object {
    hf_result result;
    struct extra extra;
};

struct results_object {
    hf_results results;
    struct extra *extra; /* one for each item */
};

static const struct extra *extra_of(const hf_result *result)
{
    return &((const struct result_object *)(const void *)result)->extra;
}

static struct extra extra_at(const hf_results *results, size_t at)
{
    const struct results_object *object = (const struct results_object *)(const void *)results;
    return at < results->count && object->extra != NULL ? object->extra[at] : (struct extra){0};
}

static const hf_line *placed(struct extra extra, size_t *count)
{
    *count = extra.placed != NULL ? extra.message->placed_lines_count : 0;
    return extra.placed;
}

static const hf_line *backordered(struct extra extra, size_t *count)
{
    *count = extra.backordered != NULL ? extra.message->backordered_lines_count : 0;
    return extra.backordered;
}

static uint64_t adjustment(struct extra extra)
{
    return extra.message != NULL ? extra.message->adjustment : 0;
}

const hf_v1_command_result *hf_result_message(const hf_result *result)
{
    return extra_of(result)->message;
}

const hf_v1_command_result *hf_result_message_at(const hf_results *results, size_t at)
{
    return extra_at(results, at).message;
}

const hf_line *hf_placed_lines(const hf_result *result, size_t *count)
{
    return placed(*extra_of(result), count);
}

const hf_line *hf_backordered_lines(const hf_result *result, size_t *count)
{
    return backordered(*extra_of(result), count);
}

const hf_count_totals *hf_result_count(const hf_result *result)
{
    return extra_of(result)->count;
}

uint64_t hf_result_adjustment(const hf_result *result)
{
    return adjustment(*extra_of(result));
}

uint64_t hf_result_adjustment_at(const hf_results *results, size_t at)
{
    return adjustment(extra_at(results, at));
}

const hf_line *hf_placed_lines_at(const hf_results *results, size_t at, size_t *count)
{
    return placed(extra_at(results, at), count);
}

const hf_line *hf_backordered_lines_at(const hf_results *results, size_t at, size_t *count)
{
    return backordered(extra_at(results, at), count);
}

/* Fills `result` and `extra` from one command's reply, and returns the command's verdict. Returns
 * HF_VERDICT_UNSPECIFIED if the reply is malformed. */
static hf_verdict complete_result(hf_result *result, struct extra *extra, struct arena *arena,
                                  const Holdfast__V1__CommandResult *reply, uint32_t attempts,
                                  struct error *error)
{
    if (decode_verdict((int)reply->verdict, error) == HF_VERDICT_UNSPECIFIED) {
        return HF_VERDICT_UNSPECIFIED;
    }
    const hf_v1_command_result *message =
        decode_message(arena, sizeof *message, decode_v1_command_result, reply);
    fill_result(result, message, arena);
    result->may_have_executed = false;
    result->attempts = attempts;
    if (result->message[0] == '\0') {
        result->message = hf_verdict_text(result->verdict);
    }
    *extra = (struct extra){.message = message};
    if (message->placed_lines_count + message->backordered_lines_count > 0) {
        extra->placed = fill_line_array(arena, message->placed_lines, message->placed_lines_count);
        extra->backordered =
            fill_line_array(arena, message->backordered_lines, message->backordered_lines_count);
    }
    if (message->count != NULL) {
        extra->count = fill_count_totals_array(arena, &message->count, 1);
    }
    if (message->stock != NULL) {
        struct stock_of_result *stock = arena_alloc(arena, sizeof(*stock));
        fill_stock(&stock->stock, message->stock, arena);
        fill_stock_details(&stock->details, message->stock, arena);
        result->stock = &stock->stock;
    }
    return result->verdict;
}

static hf_verdict decode_one(hf_result *result, struct extra *extra, struct arena *arena,
                             struct bytes reply, uint32_t attempts, struct error *error)
{
    const Holdfast__V1__CommandResult *message =
        decode_unpack_into(arena, &holdfast__v1__command_result__descriptor, reply, error);
    return message != NULL ? complete_result(result, extra, arena, message, attempts, error)
                           : HF_VERDICT_UNSPECIFIED;
}

static hf_verdict decode_result(void *object, struct bytes reply, uint32_t attempts,
                                struct error *error)
{
    struct result_object *result = object;
    return decode_one(&result->result, &result->extra, object_arena(object), reply, attempts,
                      error);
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

const struct reply_shape REPLY_RESULT = {.size = sizeof(struct result_object),
                                         .is_read = false,
                                         .decode = decode_result,
                                         .set_failure = fail_result,
                                         .marks_resent = true};

hf_result *decode_prepare_results(hf_results *results, size_t count)
{
    hf_result *items = arena_zalloc_array(object_arena(results), count, sizeof(*items));
    ((struct results_object *)(void *)results)->extra =
        arena_zalloc_array(object_arena(results), count, sizeof(struct extra));
    results->items = items;
    results->count = count;
    return items;
}

static struct extra *mutable_extra(hf_results *results, size_t at)
{
    return &((struct results_object *)(void *)results)->extra[at];
}

/* Returns a writable pointer to the items. decode_prepare_results allocated them, and they are
 * const only for the application. */
static hf_result *items_of(hf_results *results)
{
    return (hf_result *)results->items;
}

/* Decodes the reply to a single command into an hf_results with one item. */
static hf_verdict decode_results_of_one(void *object, struct bytes reply, uint32_t attempts,
                                        struct error *error)
{
    hf_results *results = object;
    assert(results->count == 1);
    results->verdict = decode_one(items_of(results), mutable_extra(results, 0),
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
        hf_verdict verdict = complete_result(&items_of(results)[i], mutable_extra(results, i),
                                             arena, reply->results[i], attempts, error);
        if (verdict == HF_VERDICT_UNSPECIFIED) {
            error_wrap(error, "results[%zu]", i);
            return HF_VERDICT_UNSPECIFIED;
        }
        /* Keep the first verdict that is not HF_OK. Skip HF_BATCH_REFUSED, which only says that
         * another command of an atomic batch was refused. */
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
    const Holdfast__V1__ExecuteResponse *message = decode_unpack_into(
        object_arena(object), &holdfast__v1__execute_response__descriptor, reply, error);
    results->verdict = message == NULL
                           ? HF_VERDICT_UNSPECIFIED
                           : fill_results(results, object_arena(object), message, attempts, error);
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

const struct reply_shape REPLY_RESULTS_OF_ONE = {.size = sizeof(struct results_object),
                                                 .is_read = false,
                                                 .decode = decode_results_of_one,
                                                 .set_failure = fail_results,
                                                 .marks_resent = true};
const struct reply_shape REPLY_RESULTS = {.size = sizeof(struct results_object),
                                          .is_read = false,
                                          .decode = decode_results,
                                          .set_failure = fail_results,
                                          .marks_resent = true};
