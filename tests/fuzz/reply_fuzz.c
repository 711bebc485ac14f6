/*
 * reply_fuzz.c - whatever a server answers to gRPC's calls, each of them ends once, and an answer
 * is the same when it comes in other pieces.
 *
 * The first byte of an input says how large the pieces are. This is a client's HTTP/2 session
 * alone: what client.c does for its requests is done here, as far as they need it.
 */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/hash.h"
#include "http/http2_client_session.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define CALLS 3

struct caller {
    struct rpc_request requests[CALLS];
    struct hash128 ends[CALLS];
    bool answered[CALLS];
    bool gave_up;       /* the connection, before its end */
    bool is_miscounted; /* nghttp2 takes each piece of a CONTINUATION for a further one */
};

/* ---- client.c's part ---- */

void request_list_add(struct request_list *list, struct rpc_request *request)
{
    request->list = list;
    request->next = NULL;
    request->previous = list->last;
    *(list->last != NULL ? &list->last->next : &list->first) = request;
    list->last = request;
    list->count++;
}

void request_list_remove(struct rpc_request *request)
{
    struct request_list *list = request->list;
    *(request->previous != NULL ? &request->previous->next : &list->first) = request->next;
    *(request->next != NULL ? &request->next->previous : &list->last) = request->previous;
    list->count--;
    request->list = NULL;
}

bool request_charge(struct rpc_request *request, size_t bytes)
{
    request->held_bytes += bytes;
    return true;
}

void request_uncharge(struct rpc_request *request, size_t bytes)
{
    assert(bytes <= request->held_bytes);
    request->held_bytes -= bytes;
}

void request_end(struct rpc_request *request, enum rpc_status status, enum request_fate fate,
                 const char *message)
{
    struct caller *caller = request->context;
    /* Where a stream breaks and its connection does, or the server leaves, any may be heard first.
     */
    const uint8_t how[] = {fate == REQUEST_ANSWERED,
                           fate == REQUEST_ANSWERED ? (uint8_t)status : 0};
    struct bytes body = status == RPC_OK ? buffer_bytes(&request->reply.body) : (struct bytes){0};
    (void)message;
    assert(request->state != REQUEST_ENDED && request->session == NULL && request->list == NULL);
    request->state = REQUEST_ENDED;
    caller->answered[request - caller->requests] = fate == REQUEST_ANSWERED;
    caller->ends[request - caller->requests] = hash128_of_pair(bytes_of(how, sizeof how), body);
}

/* ---- one connection ---- */

static void ignore(void *owner)
{
    (void)owner;
}

static void begin_calls(struct caller *caller, struct http2_client_session *session)
{
    for (size_t i = 0; i < CALLS; i++) {
        struct rpc_request *request = &caller->requests[i];
        *request = (struct rpc_request){.context = caller, .grpc_status = -1};
        buffer_append_bytes(&request->path, BYTES_LITERAL("/a/Get"));
        buffer_append_bytes(&request->message, BYTES_LITERAL("\0\0\0\0\1x"));
        if (!http2_client_session_submit(session, request, UINT64_MAX)) {
            abort();
        }
    }
}

static void end_calls(struct caller *caller)
{
    for (size_t i = 0; i < CALLS; i++) {
        struct rpc_request *request = &caller->requests[i];
        if (request->state != REQUEST_ENDED) {
            abort();
        }
        buffer_free(&request->path);
        buffer_free(&request->message);
        buffer_free(&request->reply.body);
        header_list_free(&request->headers);
        header_list_free(&request->reply_headers);
    }
}

static struct caller *listen_to(struct bytes said, size_t piece)
{
    static const struct http2_client_session_events events = {
        .wake = ignore, .settings = ignore, .goaway = ignore};
    struct http2_client_session *session = http2_client_session_new("localhost", &events);
    struct caller *caller = memory_zalloc(sizeof *caller);
    struct buffer out = {0};
    struct error error = {.text = ""};
    begin_calls(caller, session);
    bool goes_on = http2_client_session_gather(session, &out, SIZE_MAX, &error);
    while (goes_on && said.len > 0 && !http2_client_session_is_finished(session)) {
        size_t len = said.len < piece ? said.len : piece;
        goes_on = http2_client_session_receive(session, bytes_of(said.data, len), &error) &&
                  http2_client_session_gather(session, &out, SIZE_MAX, &error);
        said = bytes_of(said.data + len, said.len - len);
    }
    caller->is_miscounted = strstr(error.text, "CONTINUATION") != NULL;
    caller->gave_up = !goes_on || http2_client_session_is_finished(session);
    http2_client_session_disconnect(session, "the server is gone");
    http2_client_session_free(session);
    end_calls(caller);
    buffer_free(&out);
    return caller;
}

/* A server that breaks the rules on one stream loses the whole connection, sooner or later: that
 * depends on what was sent to it by then. Until then others may be answered. */
static bool heard_the_same(const struct caller *one, const struct caller *other)
{
    for (size_t i = 0; i < CALLS; i++) {
        if (one->answered[i] == other->answered[i] ? !hash128_equal(one->ends[i], other->ends[i])
                                                   : !(one->answered[i] ? other : one)->gave_up) {
            return false;
        }
    }
    return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return -1;
    }
    struct bytes said = bytes_of(data + 1, size - 1);
    struct caller *whole = listen_to(said, SIZE_MAX);
    struct caller *cut = listen_to(said, data[0] % 64 + 1u);
    if (!whole->is_miscounted && !cut->is_miscounted && !heard_the_same(whole, cut)) {
        fprintf(stderr, "in pieces of %u it means something else\n", data[0] % 64 + 1u);
        abort();
    }
    free(whole);
    free(cut);
    return 0;
}
