/*
 * recording_client.c - opens and closes recording clients, and writes their operations to the
 * history.
 *
 * An operation consists of recording_invoke, the library call, and recording_complete. The first
 * and the last of these each record a timestamp. As little work as possible happens between the two
 * timestamps, because a wider interval weakens the checkers' conclusions.
 *
 * The history has an error text for every operation without a response. The library's messages
 * include varying details, such as addresses and attempt counts, which would only inflate the
 * history. The error text is therefore normally the name of the verdict. The library's message is
 * recorded only if it explains why a node rejected the request.
 */
#include "recording_client.h"

#include <assert.h>
#include <stdlib.h>

#include "recording.h"

static void assign_process_number(struct client *client)
{
    client->process = atomic_fetch_add(client->processes, 1);
    assert(client->process < EVENT_PROCESSES);
}

static void release_handle(struct client *client)
{
    hf_watch_close(client->watch);
    client->watch = NULL;
    if (client->library != NULL) {
        handles_release(client->handles, client->library);
    }
    free(client->endpoints);
}

/* Moves the client to another handle with these endpoints. Changes nothing if that fails. */
static bool replace_handle(struct client *client, const char *endpoints, struct error *error)
{
    struct handle_options options = client->handle;
    options.endpoints = endpoints;
    hf_client *library = handles_take(client->handles, &options, client->library, error);
    if (library == NULL) {
        return false;
    }
    char *copy = memory_strdup(endpoints); /* first, because `endpoints` may be the old copy */
    release_handle(client);
    client->library = library;
    client->endpoints = copy;
    client->handle.endpoints = copy;
    return true;
}

struct client *client_open(const struct client_options *options, struct error *error)
{
    struct client *client = memory_zalloc(sizeof *client);
    client->recorder = options->recorder;
    client->processes = options->processes;
    client->handles = options->handles;
    client->handle = options->handle;
    client->seed = options->seed;
    client->random = (struct random){options->seed};
    if (!replace_handle(client, options->handle.endpoints, error)) {
        client_close(client);
        return NULL;
    }
    assign_process_number(client);
    return client;
}

bool client_reopen(struct client *client, struct error *error)
{
    return replace_handle(client, client->endpoints, error);
}

bool client_set_endpoints(struct client *client, const char *endpoints, struct error *error)
{
    return strcmp(client->endpoints, endpoints) == 0 || replace_handle(client, endpoints, error);
}

void client_close(struct client *client)
{
    if (client == NULL) {
        return;
    }
    release_handle(client);
    hf_free(client->answer);
    buffer_free(&client->lines);
    buffer_free(&client->response_items);
    buffer_free(&client->row_texts);
    free(client->position);
    free(client);
}

struct random *client_random(struct client *client)
{
    return &client->random;
}

uint64_t client_log_index(const struct client *client)
{
    return client->log_index;
}

uint64_t client_operations(const struct client *client)
{
    return atomic_load_explicit(&client->operations, memory_order_relaxed);
}

uint64_t client_responses(const struct client *client)
{
    return client->responses;
}

void client_set_duplicating(struct client *client, bool is_duplicating)
{
    client->is_duplicating = is_duplicating;
}

/* ---- recording ---- */

static void invoke_as(struct client *client, struct event *invocation, uint32_t process)
{
    invocation->type = EVENT_INVOKE;
    invocation->process = process;
    recorder_add(client->recorder, *invocation);
    atomic_fetch_add_explicit(&client->operations, 1, memory_order_relaxed);
}

void recording_invoke(struct client *client, struct event *invocation)
{
    hf_free(client->answer);
    client->answer = NULL;
    invoke_as(client, invocation, client->process);
}

void recording_invoke_concurrent(struct client *client, struct event *invocation)
{
    uint32_t process = atomic_fetch_add(client->processes, 1);
    assert(process < EVENT_PROCESSES);
    invoke_as(client, invocation, process);
}

enum client_outcome recording_complete(struct client *client, const struct event *invocation,
                                       struct event *answer)
{
    answer->function = invocation->function;
    answer->process = invocation->process;
    answer->order = invocation->order;
    recorder_add(client->recorder, *answer);
    client->responses += answer->verdict > 0 ? 1 : 0;
    if (answer->log_index > client->log_index) {
        client->log_index = answer->log_index;
    }
    if (answer->type == EVENT_INFO) {
        /* An operation with an unknown outcome may still be running, so its process number must not
         * be used again. The client takes a new number, unless the operation had a number of its
         * own from recording_invoke_concurrent. */
        if (invocation->process == client->process) {
            assign_process_number(client);
        }
        return CLIENT_UNKNOWN;
    }
    if (answer->type == EVENT_OK) {
        return CLIENT_OK;
    }
    return answer->verdict > 0 ? CLIENT_REFUSED : CLIENT_FAILED;
}

static struct bytes error_text(hf_verdict verdict, const char *message)
{
    bool has_reason =
        verdict == HF_INVALID_ARGUMENT || verdict == HF_REFUSED || verdict == HF_DENIED;
    return bytes_of_string(has_reason ? message : hf_verdict_name(verdict));
}

enum client_outcome recording_no_response(struct client *client, const struct event *invocation,
                                          hf_verdict verdict, const char *message,
                                          bool may_have_executed)
{
    struct event answer = {.type = may_have_executed ? EVENT_INFO : EVENT_FAIL,
                           .error = error_text(verdict, message)};
    return recording_complete(client, invocation, &answer);
}

/* ---- converting the library's types to the history's ---- */

static void *reserve_array(struct buffer *buffer, size_t count, size_t size)
{
    buffer_clear(buffer);
    return buffer_reserve(buffer, count * size);
}

struct event_stock recording_stock(const hf_stock *stock, const hf_stock_details *details)
{
    return (struct event_stock){.sku = bytes_of_string(stock->sku),
                                .warehouse = stock->warehouse,
                                .found = true,
                                .on_hand = stock->on_hand,
                                .reserved = stock->reserved,
                                .version = stock->version,
                                .incoming = details->incoming,
                                .safety_stock = details->safety_stock,
                                .retired = details->retired,
                                .backordered = details->backordered};
}

struct event_row recording_row(const hf_history_row *row, const hf_history_details *details)
{
    return (struct event_row){.log_index = row->log_index,
                              .sub = row->sub,
                              .op = row->op,
                              .on_hand_change = row->on_hand_change,
                              .reserved_change = row->reserved_change,
                              .backordered_change =
                                  details->backordered_after - details->backordered_before};
}

const struct event_line *recording_lines(struct client *client, const hf_line *lines, size_t count)
{
    struct event_line *copies = reserve_array(&client->lines, count, sizeof *copies);
    for (size_t i = 0; i < count; i++) {
        copies[i] = (struct event_line){bytes_of_string(lines[i].sku), lines[i].warehouse,
                                        lines[i].quantity};
    }
    return copies;
}

const struct event_failed_line *recording_failed(struct client *client,
                                                 const hf_failed_line *failed, size_t count)
{
    struct event_failed_line *copies =
        reserve_array(&client->response_items, count, sizeof *copies);
    for (size_t i = 0; i < count; i++) {
        copies[i] = (struct event_failed_line){bytes_of_string(failed[i].sku), failed[i].warehouse,
                                               failed[i].requested, failed[i].available,
                                               (int)failed[i].reason};
    }
    return copies;
}
