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
    struct json_rules rules; /* for a request */
    bool to_json;
    /* True for the JSON dialect of the REST routes (message_json.h). */
    bool is_common_json;
    bool ends_line;
    struct bytes from;
    struct buffer to;
    bool ok;
    struct error error;
};

static void convert(struct conversion *conversion)
{
    if (conversion->to_json) {
        conversion->ok = (conversion->is_common_json ? message_to_common_json : message_to_json)(
            conversion->type, conversion->from, &conversion->to, &conversion->error);
        if (conversion->ok && conversion->ends_line) {
            buffer_append(&conversion->to, "\n", 1); /* for readability in a terminal */
        }
    } else if (conversion->is_common_json) {
        conversion->ok =
            message_from_common_json(conversion->type, &conversion->rules, conversion->from,
                                     &conversion->to, &conversion->error);
    } else {
        conversion->ok =
            message_from_json_checked(conversion->type, &conversion->rules, conversion->from,
                                      &conversion->to, &conversion->error);
    }
}

static struct conversion conversion_of(const struct rpc_call *call, bool is_reply)
{
    const struct rpc_method *method = &call->target->method;
    bool is_plain = !call->form->is_connect;
    return (struct conversion){
        .type = is_reply ? method->output : method->input,
        .rules = {.needs = call->registry->needs,
                  .allows_defaults = !is_plain,
                  .not_null = method->not_null},
        .to_json = is_reply,
        .is_common_json = call->form->is_common_json,
        .ends_line = is_plain,
        .from = buffer_bytes(is_reply ? &call->reply : &call->message.body),
    };
}

/* ---- applying the result ---- */

/* Replaces the call's request body with the converted `message`, and leaves the old body in
 * `message`. The new body counts toward the server's memory limit (is "charged") instead of the old
 * one. Returns false if the new body exceeds a limit. */
static bool store_message(struct rpc_call *call, struct buffer *message, struct call_refusal *why)
{
    struct buffer *body = &call->message.body;
    struct buffer old = *body;
    size_t limit = call->registry->limits.message_bytes;
    *body = *message;
    *message = old;
    call_uncharge(call, old.len);
    if (body->len > limit) {
        call_refuse(why, RPC_RESOURCE_EXHAUSTED,
                    "the message is too large: %zu bytes (maximum: %zu)", body->len, limit);
        why->http_status = web_too_large_status(call);
        rpc_call_set_not_overload(call);
        return false;
    }
    return call_charge(call, body->len) ||
           call_refuse(why, RPC_RESOURCE_EXHAUSTED, CALL_BYTES_EXHAUSTED);
}

/* Adds the fields from a REST route's path to the converted request, and stores the result in
 * the call. Returns false if the call must be refused. */
static bool store_request(struct rpc_call *call, struct conversion *from, struct call_refusal *why)
{
    if (from->ok && call->route != NULL) {
        from->ok = route_add_fields(call->route, web_path_of(call), &from->to, &from->error);
    }
    const struct rpc_method *method = &call->target->method;
    if (from->ok && method->has_http_status != NULL &&
        !method->has_http_status(buffer_bytes(&from->to))) {
        call->http_status = 200;
    }
    return from->ok ? store_message(call, &from->to, why)
                    : call_refuse(why, RPC_INVALID_ARGUMENT, "%s", from->error.text);
}

static void store_reply(struct rpc_call *call, struct conversion *from)
{
    struct buffer old = call->reply;
    call->reply = from->to;
    from->to = old;
}

/* ---- on the loop thread ---- */

/* Uses the registry's scratch buffer for the output, to avoid an allocation per message. */
static void borrow_scratch(struct call_registry *registry, struct conversion *conversion)
{
    conversion->to = registry->scratch;
    registry->scratch = (struct buffer){0};
}

static void return_scratch(struct call_registry *registry, struct conversion *conversion)
{
    buffer_clear(&conversion->to);
    if (conversion->to.capacity > SCRATCH_KEPT_BYTES) {
        buffer_free(&conversion->to);
    }
    registry->scratch = conversion->to;
}

/* ---- in the thread pool ---- */

struct call_work {
    struct pool_work base;
    struct call_registry *registry;
    struct rpc_call *call; /* NULL if the call has ended */
    struct conversion conversion;
    struct buffer from; /* the input, moved out of the call during the conversion */
};

/* Keeps the job's input charged to the memory limit until the job is done, even if the call ends
 * first.
 * - A request is already charged to the call. The charge moves to the job, and uncharge_job
 *   moves it back.
 * - A reply has not been charged yet. The job adds a new charge, and uncharge_job removes it. */
static void charge_job(struct call_work *work, struct rpc_call *call)
{
    work->registry = call->registry;
    work->registry->references++;
    if (!work->conversion.to_json) {
        call_uncharge(call, work->from.len);
    }
    work->registry->stats.call_bytes += work->from.len;
}

static void uncharge_job(const struct call_work *work, struct rpc_call *call)
{
    if (call != NULL && !work->conversion.to_json) {
        /* Move the charge back to the call. The registry's total already includes these bytes. */
        call->held_bytes += work->from.len;
    } else {
        work->registry->stats.call_bytes -= work->from.len;
    }
}

void call_work_cancel(struct call_work *work)
{
    work->base.is_cancelled = true;
    work->call = NULL;
}

static void run_work(struct pool_work *base)
{
    convert(&((struct call_work *)(void *)base)->conversion);
}

static void resume_request(struct rpc_call *call, struct conversion *from)
{
    struct call_refusal why;
    if (!store_request(call, from, &why)) {
        call_readmit_and_refuse(call, &why);
    } else if (call->intake != NULL) {
        call_intake_resume(call);
    } else {
        call_handle(call);
    }
}

static void resume_reply(struct rpc_call *call, struct conversion *from)
{
    if (from->ok) {
        store_reply(call, from);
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
    uncharge_job(work, call);
    if (call != NULL) {
        struct buffer *call_buffer = work->conversion.to_json ? &call->reply : &call->message.body;
        call->work = NULL;
        *call_buffer = work->from;
        work->from = (struct buffer){0};
        if (work->conversion.to_json) {
            resume_reply(call, &work->conversion);
        } else {
            resume_request(call, &work->conversion);
        }
    }
    buffer_free(&work->from);
    buffer_free(&work->conversion.to);
    call_registry_unref(work->registry);
    free(work);
}

/* Starts the conversion in the thread pool. Returns false if the caller should convert the message
 * directly, because it is small or there is no pool. */
static bool begin_work(struct rpc_call *call, const struct conversion *conversion)
{
    struct call_registry *registry = call->registry;
    if (conversion->from.len <= LIMIT_LOOP_JSON_BYTES || registry->run_in_pool == NULL) {
        return false;
    }
    struct call_work *work = memory_zalloc(sizeof *work);
    struct buffer *call_buffer = conversion->to_json ? &call->reply : &call->message.body;
    work->base.run = run_work;
    work->base.done = end_work;
    work->call = call;
    work->conversion = *conversion;
    work->from = *call_buffer;
    *call_buffer = (struct buffer){0};
    charge_job(work, call);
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
    struct conversion conversion = conversion_of(call, false);
    borrow_scratch(call->registry, &conversion);
    if (!call->form->is_connect) {
        conversion.ok =
            (conversion.is_common_json ? message_from_common_query : message_from_query)(
                conversion.type, web_query_of(call), &conversion.to, &conversion.error);
    } else {
        /* With Connect, the query's `message` parameter holds the whole message. Protobuf is
         * decoded straight into the result. JSON goes into `text`, and is converted from there. */
        connect_query_read(web_query_of(call), &query);
        conversion.ok =
            connect_query_message(&query, call->form->is_json ? &text : &conversion.to) ||
            error_set(&conversion.error, "message: invalid base64, although base64=1 is set");
        if (conversion.ok && call->form->is_json) {
            conversion.from = buffer_bytes(&text);
            convert(&conversion);
        }
    }
    bool ok = store_request(call, &conversion, why);
    return_scratch(call->registry, &conversion);
    buffer_free(&text);
    return ok ? CALL_STEP_DONE : CALL_STEP_FAILED;
}

enum call_step web_convert_request(struct rpc_call *call, struct call_refusal *why)
{
    if (call->headers.is_get) {
        return read_query(call, why);
    }
    struct conversion conversion = conversion_of(call, false);
    if (begin_work(call, &conversion)) {
        return CALL_STEP_LATER;
    }
    borrow_scratch(call->registry, &conversion);
    convert(&conversion);
    bool ok = store_request(call, &conversion, why);
    return_scratch(call->registry, &conversion);
    return ok ? CALL_STEP_DONE : CALL_STEP_FAILED;
}

enum call_step web_convert_reply(struct rpc_call *call, struct error *error)
{
    struct conversion conversion = conversion_of(call, true);
    if (begin_work(call, &conversion)) {
        return CALL_STEP_LATER;
    }
    borrow_scratch(call->registry, &conversion);
    convert(&conversion);
    if (conversion.ok) {
        store_reply(call, &conversion);
    } else {
        *error = conversion.error;
    }
    return_scratch(call->registry, &conversion);
    return conversion.ok ? CALL_STEP_DONE : CALL_STEP_FAILED;
}
