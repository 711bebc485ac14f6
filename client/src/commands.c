/*
 * commands.c - the public calls that change the ledger: single commands, batches, asynchronous
 * batches, and shortcuts for common commands. The general calls have one form for hf_command and
 * one for hf_request.
 *
 * Each call begins a request, encodes it and queues it for the loop thread. A blocking call then
 * waits for the reply.
 */
#include "background.h"

#include <assert.h>

#include "base/hash.h"
#include "base/limits.h"
#include "client/private.h"

/* The initial arena size for a result: enough for a typical message, request id and stock level. */
#define RESULT_ARENA_BYTES 640

static uint64_t order_hash(const char *order_id)
{
    return order_id != NULL ? hash64_of(bytes_of_string(order_id)) | 1 : 0;
}

/* Records what gather_split needs to know about a single command. A reservation is what the leader
 * may skip (proposal_is_reservation). Only the project's own programs get here, so an hf_request
 * has all fields. */
static void describe_for_split(struct call *call, const struct given_commands *given)
{
    const hf_request *request = given->requests;
    const hf_command *command = request != NULL ? &request->command : given->commands;
    assert(command != NULL); /* it has been encoded */
    bool is_report = request != NULL && (request->force || request->occurred_at_ms != 0);
    call->is_reservation =
        (command->kind == HF_RESERVE || command->kind == HF_DEDUCT_NOW) && !is_report;
    call->order_hashes[0] = order_hash(command->order_id);
    call->order_hashes[1] = order_hash(request != NULL ? request->replaces : NULL);
}

/* Allows a single command to be batched with other calls (gather.h). */
static void allow_batching(const struct request *request, const struct given_commands *given)
{
    struct call *call = request->call;
    /* encode_single_kind returns 0 if the commands already form a batch. A batch is always sent on
     * its own. */
    call->command_number = (uint32_t)encode_single_kind(given);
    call->gathered_as = call->command_number != 0 ? GATHERED_COMMANDS : GATHERED_NEVER;
    if (call->command_number != 0 && request_separates_reservations(request)) {
        describe_for_split(call, given);
    }
}

static hf_verdict call(hf_client *client, const struct given_commands *given,
                       const hf_call_options *options, hf_result **out)
{
    struct request request;
    const char *path = NULL;
    if (request_begin(&request, client, REQUEST_WAITS, &REPLY_RESULT, RESULT_ARENA_BYTES)) {
        struct encode_defaults defaults = request_defaults(&request);
        bool encoded = encode_commands(&request.call->request, given, &defaults, request.object,
                                       object_arena(request.object), &request.error);
        request_check(&request, encoded);
        if (encoded) {
            path = encode_commands_path(given);
            allow_batching(&request, given);
        }
    }
    return request_wait(&request, path, options, out);
}

/* Encodes the commands of a batch. Returns the method's path, or NULL if the commands are
 * invalid. */
static const char *encode_batch(struct request *request, const struct given_commands *given)
{
    /* Validate the count before allocating that many results. */
    bool encoded = encode_check_commands(given, &request->error);
    if (encoded) {
        struct encode_defaults defaults = request_defaults(request);
        hf_result *results = decode_prepare_results(request->object, given->count);
        encoded = encode_commands(&request->call->request, given, &defaults, results,
                                  object_arena(request->object), &request->error);
    }
    request_check(request, encoded);
    if (encoded) {
        allow_batching(request, given);
    }
    return encoded ? encode_commands_path(given) : NULL;
}

/* A list of one command is sent with that command's own RPC method, whose reply differs from a
 * batch's. */
static const struct reply_shape *shape_of(size_t count)
{
    return count == 1 ? &REPLY_RESULTS_OF_ONE : &REPLY_RESULTS;
}

/* Returns the initial arena size for `count` results. The count has not been validated yet, so it
 * is capped here. */
static size_t arena_bytes_for(size_t count)
{
    return (count < LIMIT_BATCH_COMMANDS ? count : LIMIT_BATCH_COMMANDS) *
           (sizeof(hf_result) + RESULT_ARENA_BYTES);
}

static hf_verdict execute(hf_client *client, const struct given_commands *given,
                          const hf_call_options *options, hf_results **out)
{
    struct request request;
    const char *path = NULL;
    const struct reply_shape *shape = given->atomic ? &REPLY_RESULTS : shape_of(given->count);
    if (request_begin(&request, client, REQUEST_WAITS, shape, arena_bytes_for(given->count))) {
        path = encode_batch(&request, given);
    }
    return request_wait(&request, path, options, out);
}

static int submit(hf_client *client, const struct given_commands *given,
                  const hf_call_options *options, const _Atomic bool *is_abandoned,
                  hf_results_callback callback, void *user)
{
    struct request request;
    const char *path = NULL;
    if (request_begin(&request, client, REQUEST_SUBMITS, shape_of(given->count),
                      arena_bytes_for(given->count))) {
        path = encode_batch(&request, given);
    }
    request.call->is_abandoned = is_abandoned;
    return request_submit(&request, path, options,
                          (struct program_callback){.on_results = callback, .user = user});
}

hf_verdict hf_call(hf_client *client, const hf_command *command, const hf_call_options *options,
                   hf_result **out)
{
    return call(client, &(struct given_commands){.commands = command, .count = 1}, options, out);
}

hf_verdict hf_call_request(hf_client *client, const hf_request *request,
                           const hf_call_options *options, hf_result **out)
{
    return call(client, &(struct given_commands){.requests = request, .count = 1}, options, out);
}

hf_verdict hf_execute(hf_client *client, const hf_command *commands, size_t count,
                      const hf_call_options *options, hf_results **out)
{
    return execute(client, &(struct given_commands){.commands = commands, .count = count}, options,
                   out);
}

hf_verdict hf_execute_requests(hf_client *client, const hf_request *requests, size_t count,
                               const hf_call_options *options, hf_results **out)
{
    return execute(client, &(struct given_commands){.requests = requests, .count = count}, options,
                   out);
}

hf_verdict hf_execute_atomic(hf_client *client, const hf_request *requests, size_t count,
                             const char *request_id, int64_t requested_at_ms,
                             const hf_call_options *options, hf_results **out)
{
    return execute(client,
                   &(struct given_commands){.requests = requests,
                                            .count = count,
                                            .atomic = true,
                                            .request_id = request_id,
                                            .requested_at_ms = requested_at_ms},
                   options, out);
}

int hf_submit(hf_client *client, const hf_command *commands, size_t count,
              const hf_call_options *options, hf_results_callback callback, void *user)
{
    return submit(client, &(struct given_commands){.commands = commands, .count = count}, options,
                  NULL, callback, user);
}

int hf_submit_requests(hf_client *client, const hf_request *requests, size_t count,
                       const hf_call_options *options, hf_results_callback callback, void *user)
{
    return submit(client, &(struct given_commands){.requests = requests, .count = count}, options,
                  NULL, callback, user);
}

int client_submit_abandonable(hf_client *client, const hf_request *request,
                              const hf_call_options *options, const _Atomic bool *is_abandoned,
                              hf_results_callback callback, void *user)
{
    return submit(client, &(struct given_commands){.requests = request, .count = 1}, options,
                  is_abandoned, callback, user);
}

/* ---- shortcuts ---- */

hf_verdict hf_reserve(hf_client *client, const char *order_id, const hf_line *lines,
                      size_t line_count, int64_t ttl_ms, hf_result **out)
{
    hf_command command = {.kind = HF_RESERVE,
                          .order_id = order_id,
                          .lines = lines,
                          .line_count = line_count,
                          .ttl_ms = ttl_ms};
    return hf_call(client, &command, NULL, out);
}

hf_verdict hf_deduct(hf_client *client, const char *order_id, hf_result **out)
{
    hf_command command = {.kind = HF_DEDUCT, .order_id = order_id};
    return hf_call(client, &command, NULL, out);
}

hf_verdict hf_release(hf_client *client, const char *order_id, hf_result **out)
{
    hf_command command = {.kind = HF_RELEASE, .order_id = order_id};
    return hf_call(client, &command, NULL, out);
}

hf_verdict hf_set_stock(hf_client *client, const char *sku, uint32_t warehouse, int64_t on_hand,
                        const char *request_id, hf_result **out)
{
    hf_command command = {.kind = HF_SET_STOCK,
                          .sku = sku,
                          .warehouse = warehouse,
                          .quantity = on_hand,
                          .request_id = request_id};
    return hf_call(client, &command, NULL, out);
}

hf_verdict hf_adjust_stock(hf_client *client, const char *sku, uint32_t warehouse, int64_t change,
                           const char *reason, const char *request_id, hf_result **out)
{
    hf_command command = {.kind = HF_ADJUST_STOCK,
                          .sku = sku,
                          .warehouse = warehouse,
                          .quantity = change,
                          .reason = reason,
                          .request_id = request_id};
    return hf_call(client, &command, NULL, out);
}
