/*
 * record_batches.c - records an Execute as one operation per command. The Execute is either atomic
 * (client_batch) or has two copies of one command (client_set_duplicating).
 *
 * A process in the history can have only one operation in progress. Each command after the first is
 * therefore recorded under a new process that is used only once. All invocations are recorded
 * before any completion. In an atomic Execute, each command's request id is the batch's id followed
 * by the command's index.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "recording.h"

#define ID_BYTES 80

struct batch {
    uint32_t count;
    struct event invocation[CLIENT_BATCH];
    char requests[CLIENT_BATCH][ID_BYTES];
};

static void invoke(struct client *client, struct batch *batch, const hf_request *requests,
                   const char *request_id)
{
    for (uint32_t i = 0; i < batch->count; i++) {
        struct event *invocation = &batch->invocation[i];
        snprintf(batch->requests[i], ID_BYTES, "%s/%" PRIu32, request_id, i);
        *invocation = recording_invocation(client, &requests[i]);
        invocation->request = bytes_of_string(batch->requests[i]);
        invocation->batch = bytes_of_string(request_id);
        if (i == 0) {
            recording_invoke(client, invocation);
        } else {
            recording_invoke_concurrent(client, invocation);
        }
    }
}

/* Records the completions, and returns the outcome of the whole batch.
 *
 * Command 0 must be completed last, so the loop runs backward. That command runs under the client's
 * own process number. If its outcome is unknown (:info), completing it gives the client a new
 * number. */
static enum client_outcome complete(struct client *client, const struct batch *batch,
                                    const hf_request *requests, const hf_results *results)
{
    enum client_outcome outcome = CLIENT_UNKNOWN;
    for (uint32_t i = batch->count; i-- > 0;) {
        const hf_result *result = &results->items[i];
        const struct event *invocation = &batch->invocation[i];
        if (result->verdict < 0) {
            outcome = recording_no_response(client, invocation, result->verdict, result->message,
                                            result->may_have_executed);
            continue;
        }
        struct recording_storage storage;
        /* The commands share one buffer for their lines, so the lines of `invocation` may have
         * been overwritten. Convert the request again to restore them. */
        struct event with_lines = recording_invocation(client, &requests[i]);
        size_t placed_count;
        const hf_line *placed = hf_placed_lines_at(results, i, &placed_count);
        struct event answer =
            recording_answer(client, &with_lines, result, placed, placed_count, &storage);
        outcome = recording_complete(client, invocation, &answer);
    }
    /* A verdict above HF_OK is a refusal by the ledger. A negative one means no response. */
    return results->verdict > HF_OK ? CLIENT_REFUSED : outcome;
}

enum client_outcome client_batch(struct client *client, const hf_request *requests, uint32_t count,
                                 const char *request_id, const hf_results **answer)
{
    struct batch batch = {.count = count};
    hf_results *results = NULL;
    assert(count >= 1 && count <= CLIENT_BATCH);
    invoke(client, &batch, requests, request_id);
    hf_verdict verdict =
        hf_execute_atomic(client->library, requests, count, request_id, 0, NULL, &results);
    client->answer = results;
    if (answer != NULL) {
        *answer = verdict > 0 ? results : NULL;
    }
    return complete(client, &batch, requests, results);
}

enum client_outcome recording_send_twice(struct client *client, const hf_request *request)
{
    const hf_request copies[] = {*request, *request};
    const struct event invocation = recording_invocation(client, request);
    struct batch batch = {.count = 2, .invocation = {invocation, invocation}};
    hf_results *results = NULL;
    recording_invoke(client, &batch.invocation[0]);
    recording_invoke_concurrent(client, &batch.invocation[1]);
    /* Each result has its own verdict. */
    (void)!hf_execute_requests(client->library, copies, batch.count, NULL, &results);
    client->answer = results;
    return complete(client, &batch, copies, results);
}
