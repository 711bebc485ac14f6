/*
 * web_convert.c - converts requests and replies between JSON and protobuf. A small message is
 * converted on the loop thread. A large one goes through begin_work, run_work (in the thread pool)
 * and end_work, which resumes the call.
 *
 * The call can end at any time while its message is in the pool; call_end then cancels the
 * conversion. An invalid request gets an error that names the offending field. A reply that does
 * not match the method's output type is a server bug, and produces INTERNAL.
 */
#include "web_convert.h"

#include <stdlib.h>

#include "base/limits.h"
#include "connect_query.h"
#include "message_json.h"
#include "server/call_intake.h"
#include "server/call_request.h"
#include "web_request.h"

/* The maximum capacity that the scratch buffer keeps between messages. */
#define SCRATCH_KEPT_BYTES LIMIT_LOOP_JSON_BYTES

/* The inputs and results of a conversion. It does not refer to the call, so it can run on another
 * thread. */
struct conversion {
    const ProtobufCMessageDescriptor *type;
    const struct message_need *needs; /* required fields; NULL for Connect */
    bool to_json;
    bool is_common;
    bool ends_line;
    struct bytes from;
    struct buffer to;
    bool good;
    struct error error;
};

static void convert(struct conversion *it)
{
    if (it->to_json) {
        it->good = (it->is_common ? message_to_common_json : message_to_json)(it->type, it->from,
                                                                              &it->to, &it->error);
        if (it->good && it->ends_line) {
            buffer_append(&it->to, "\n", 1); /* for readability in a terminal */
        }
    } else if (it->is_common) {
        it->good = message_from_common_json(it->type, it->needs, it->from, &it->to, &it->error);
    } else if (it->needs != NULL) {
        it->good = message_from_json_needing(it->type, it->needs, it->from, &it->to, &it->error);
    } else {
        it->good = message_from_json(it->type, it->from, &it->to, &it->error);
    }
}

static struct conversion conversion_of(const struct rpc_call *call, bool is_reply)
{
    const struct rpc_method *method = &call->target->method;
    bool is_plain = !call->form->is_connect;
    return (struct conversion){
        .type = is_reply ? method->output : method->input,
        .needs = is_plain ? call->registry->needs : NULL,
        .to_json = is_reply,
        .is_common = call->form->is_common,
        .ends_line = is_plain,
        .from = buffer_bytes(is_reply ? &call->reply : &call->message.body),
    };
}

/* ---- applying the result ---- */

/* Swaps the converted message into the call, and charges it to the memory limit in place of the
 * JSON. Returns false if the message exceeds a limit. */
static bool take_message(struct rpc_call *call, struct buffer *message, struct call_refusal *why)
{
    struct buffer *body = &call->message.body;
    struct buffer old = *body;
    size_t limit = call->registry->limits.message_bytes;
    *body = *message;
    *message = old;
    call_unhold(call, old.len);
    if (body->len > limit) {
        call_refuse(why, RPC_RESOURCE_EXHAUSTED,
                    "the message is too large: %zu bytes (maximum: %zu)", body->len, limit);
        why->http_status = web_too_large_status(call);
        rpc_call_set_not_overload(call);
        return false;
    }
    return call_hold(call, body->len) ||
           call_refuse(why, RPC_RESOURCE_EXHAUSTED, CALL_BYTES_EXHAUSTED);
}

static bool take_request(struct rpc_call *call, struct conversion *from, struct call_refusal *why)
{
    if (from->good && call->route != NULL) {
        from->good = route_add_fields(call->route, web_path_of(call), &from->to, &from->error);
    }
    return from->good ? take_message(call, &from->to, why)
                      : call_refuse(why, RPC_INVALID_ARGUMENT, "%s", from->error.text);
}

static void take_reply(struct rpc_call *call, struct conversion *from)
{
    struct buffer old = call->reply;
    call->reply = from->to;
    from->to = old;
}

/* ---- on the loop thread ---- */

/* Uses the registry's scratch buffer for the output, to avoid an allocation per message. */
static void borrow_scratch(struct call_registry *registry, struct conversion *it)
{
    it->to = registry->scratch;
    registry->scratch = (struct buffer){0};
}

static void return_scratch(struct call_registry *registry, struct conversion *it)
{
    buffer_clear(&it->to);
    if (it->to.capacity > SCRATCH_KEPT_BYTES) {
        buffer_free(&it->to);
    }
    registry->scratch = it->to;
}

/* ---- in the thread pool ---- */

struct call_work {
    struct pool_work base;
    struct call_registry *registry;
    struct rpc_call *call; /* NULL if the call has ended */
    struct conversion it;
    struct buffer from; /* the input, moved out of the call during the conversion */
};

/* Charges the input to the memory limit until the job is done, even if the call ends first. A
 * request's charge moves from the call to the job, and back afterwards. A reply is charged here for
 * the first time. */
static void hold_for_work(struct call_work *work, struct rpc_call *call)
{
    work->registry = call->registry;
    work->registry->references++;
    if (!work->it.to_json) {
        call_unhold(call, work->from.len);
    }
    work->registry->stats.call_bytes += work->from.len;
}

static void unhold_from_work(const struct call_work *work, struct rpc_call *call)
{
    if (call != NULL && !work->it.to_json) {
        call->held_bytes += work->from.len;
    } else {
        work->registry->stats.call_bytes -= work->from.len;
    }
}

void call_work_cancel(struct call_work *work)
{
    work->base.given_up = true;
    work->call = NULL;
}

static void run_work(struct pool_work *base)
{
    convert(&((struct call_work *)(void *)base)->it);
}

static void resume_request(struct rpc_call *call, struct conversion *from)
{
    struct call_refusal why;
    if (!take_request(call, from, &why)) {
        call_readmit_and_refuse(call, &why);
    } else if (call->intake != NULL) {
        call_intake_resume(call);
    } else {
        call_handle(call);
    }
}

static void resume_reply(struct rpc_call *call, struct conversion *from)
{
    if (from->good) {
        take_reply(call, from);
        web_end_reply(call);
        call_finish_reply(call);
    } else {
        rpc_call_fail(call, RPC_INTERNAL, "%s", from->error.text);
    }
}

static void end_work(struct pool_work *base)
{
    struct call_work *work = (struct call_work *)(void *)base;
    struct rpc_call *call = work->call;
    unhold_from_work(work, call);
    if (call != NULL) {
        struct buffer *place = work->it.to_json ? &call->reply : &call->message.body;
        call->work = NULL;
        *place = work->from;
        work->from = (struct buffer){0};
        if (work->it.to_json) {
            resume_reply(call, &work->it);
        } else {
            resume_request(call, &work->it);
        }
    }
    buffer_free(&work->from);
    buffer_free(&work->it.to);
    call_registry_unref(work->registry);
    free(work);
}

/* Starts the conversion in the thread pool. Returns false if the caller should convert the message
 * directly, because it is small or there is no pool. */
static bool begin_work(struct rpc_call *call, const struct conversion *it)
{
    struct call_registry *registry = call->registry;
    if (it->from.len <= LIMIT_LOOP_JSON_BYTES || registry->run_in_pool == NULL) {
        return false;
    }
    struct call_work *work = memory_zalloc(sizeof *work);
    struct buffer *place = it->to_json ? &call->reply : &call->message.body;
    work->base.run = run_work;
    work->base.done = end_work;
    work->call = call;
    work->it = *it;
    work->from = *place;
    *place = (struct buffer){0};
    hold_for_work(work, call);
    call->work = work;
    registry->run_in_pool(registry->pool_context, &work->base);
    return true;
}

/* ---- for web_protocol.c ---- */

/* Converts a query string. The header size limit keeps it small, so this never uses the pool. */
static enum call_step read_query(struct rpc_call *call, struct call_refusal *why)
{
    struct connect_query query;
    struct buffer text = {0};
    struct conversion it = conversion_of(call, false);
    borrow_scratch(call->registry, &it);
    if (!call->form->is_connect) {
        it.good = (it.is_common ? message_from_common_query : message_from_query)(
            it.type, web_query_of(call), &it.to, &it.error);
    } else {
        connect_query_read(web_query_of(call), &query);
        it.good = connect_query_message(&query, call->form->is_json ? &text : &it.to) ||
                  error_set(&it.error, "message: invalid base64, although base64=1 is set");
        if (it.good && call->form->is_json) {
            it.from = buffer_bytes(&text);
            convert(&it);
        }
    }
    bool good = take_request(call, &it, why);
    return_scratch(call->registry, &it);
    buffer_free(&text);
    return good ? CALL_STEP_DONE : CALL_STEP_FAILED;
}

enum call_step web_convert_request(struct rpc_call *call, struct call_refusal *why)
{
    if (call->headers.is_get) {
        return read_query(call, why);
    }
    struct conversion it = conversion_of(call, false);
    if (begin_work(call, &it)) {
        return CALL_STEP_LATER;
    }
    borrow_scratch(call->registry, &it);
    convert(&it);
    bool good = take_request(call, &it, why);
    return_scratch(call->registry, &it);
    return good ? CALL_STEP_DONE : CALL_STEP_FAILED;
}

enum call_step web_convert_reply(struct rpc_call *call, struct error *error)
{
    struct conversion it = conversion_of(call, true);
    if (begin_work(call, &it)) {
        return CALL_STEP_LATER;
    }
    borrow_scratch(call->registry, &it);
    convert(&it);
    if (it.good) {
        take_reply(call, &it);
    } else {
        *error = it.error;
    }
    return_scratch(call->registry, &it);
    return it.good ? CALL_STEP_DONE : CALL_STEP_FAILED;
}
