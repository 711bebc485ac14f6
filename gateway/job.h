/*
 * job.h - the interface for the service handlers in services/. A job is one call to a service, from
 * the decoded request to the reply.
 *
 * A handler works in one of two ways:
 * - A non-blocking handler runs on the event-loop thread and calls job_send or job_read. Its
 *   `answer` callback runs on libholdfast's thread, so the callback must not block either.
 * - A blocking handler, whose method has `is_blocking` set, runs in the thread pool. It may
 *   make any number of blocking libholdfast calls.
 *
 * Every job must be completed exactly once, with job_reply, job_fail, job_refuse or one of their
 * variants. The job owns its input and all memory from job_alloc until it is completed.
 */
#ifndef GATEWAY_JOB_H
#define GATEWAY_JOB_H

#include <holdfast/holdfast.h>
#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"
#include "rpc/server.h"
#include "rpc/status.h"
#include "service_options.h"

struct job;

typedef void (*job_answer)(struct job *job, const hf_results *results);

struct service_method {
    const char *name; /* as in the .proto file */
    void (*handler)(struct job *job, const void *input);
    bool is_blocking;  /* the handler makes blocking calls, so it runs in the thread pool */
    bool reads;        /* the method is read-only */
    bool may_be_stale; /* it reads only stock levels, so it may be answered without a quorum */
    /* It uses shop_read_available. For a caller with only the role `availability`, it is then a
     * blocking handler. */
    bool checks_availability;
    /* A number that overwrites a stored value. JSON may omit it, because many encoders omit zeros.
     * But null means that the caller has no value, so it is refused. May be NULL. */
    const char *not_null;
};

struct service {
    const ProtobufCServiceDescriptor *descriptor;
    const struct service_method *methods; /* one for each method of `descriptor` */
    size_t method_count;
    /* Additional HTTP paths, or NULL. Use plain literals: api/gateway_openapi.py reads them. */
    const struct rpc_route *routes;
    size_t route_count;
    const char *advice; /* warning for the operator, logged at startup; may be NULL */
};

/* ---- the request ---- */

const void *job_input(const struct job *job);
const struct service_options *job_service_options(const struct job *job);
const char *job_method_name(const struct job *job);
/* Returns true if the caller has only the role `availability`. */
bool job_has_only_availability(const struct job *job);
/* Returns the ledger request id for the call's Idempotency-Key header, or NULL if there is no such
 * header. The id includes the method name, because many callers use the order number as the key of
 * every call about that order. */
const char *job_key(struct job *job);

/* ---- memory that lives as long as the job ---- */

void *job_alloc(struct job *job, size_t size); /* returns zeroed memory */
char *job_text(struct job *job, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* ---- calling the ledger ---- */

/* Sends the command, and calls `answer` with its one result. A repeated order command is first
 * resolved (order_repeats.h). If the command cannot be submitted, the job fails instead.
 * Call it only on the event-loop thread. */
void job_send(struct job *job, const hf_request *request, job_answer answer);
/* For a non-blocking handler or an `answer` callback that has to block. Calls `next` in the thread
 * pool, as a blocking handler, with the same results or NULL. The caller must not use the job
 * afterwards. */
void job_continue(struct job *job, job_answer next);
/* The blocking form of job_send, which neither resolves a repeat nor logs a failure. The one result
 * is valid until the next call. Returns NULL if it has failed the job. */
const hf_results *job_execute(struct job *job, hf_request *request);
/* Resolves a repeated order command, and logs a failure. For blocking handlers; job_send does this
 * itself. The returned result may point into `result`, and is valid until the next call.
 *
 * If a payment was refused as expired, and a late check then reacquires the order
 * (expiry/late_call.h), `request` is sent again. If its id comes from an `operation`
 * (job_set_request_id), that must therefore be the id which a retry of the call would use after the
 * refusal. If a duplicate of the call has used up that id, the verdict is HF_UNREACHABLE, with
 * `replayed` set. */
hf_result job_resolve(struct job *job, const hf_request *request, const hf_result *result);

/* job_read reads the current stock level for each key, and passes the list to `answer`. */
typedef void (*job_stocks)(struct job *job, const hf_stock_list *stocks);
void job_read(struct job *job, const hf_stock_key *keys, size_t count, job_stocks answer);

/* Reads an order for a check that must not delay the reply, and so gives up early. Passes the order
 * to `answer`, or NULL if the read has failed or too many are in flight. */
typedef void (*job_order)(struct job *job, const hf_order *order);
void job_peek_order(struct job *job, const char *order_id, job_order answer);

/* The client and the call options that a blocking handler must use. The timeout in the options is
 * the time left until the caller's deadline. */
hf_client *job_client(struct job *job);
const hf_call_options *job_options(struct job *job);

/* Sets the command's trace id, and the request id by which the ledger recognizes a retry:
 * - If the call has an Idempotency-Key header, the request id is job_key.
 * - Otherwise, if `operation` is not NULL, the request id is derived from `operation`, the order id
 * and the lines. An identical call within a day then gets the original result.
 * - Otherwise no request id is set, and a second call counts as a new request. */
void job_set_request_id(struct job *job, hf_command *command, const char *operation);
/* For a command on a part of an order. The id depends on the lines even if the call has an
 * Idempotency-Key, because a caller may use the order number as the key for each product. */
void job_set_part_request_id(struct job *job, hf_command *command, const char *operation);

/*
 * Applies the call's occurred-at header, if any, to the request. A handler that uses job_send need
 * not call this. Fails the job and returns false if the header is invalid or does not apply to the
 * command.
 */
bool job_apply_occurred_at(struct job *job, hf_request *request);

/*
 * Logs a warning for each line of a successful return or cancellation whose units did not all go
 * back into stock. The reply cannot carry the warning, because the shops' APIs have no field for
 * it. A handler that uses job_send need not call this.
 */
void job_log_warnings(const struct job *job, const hf_results *results);

/* ---- completing the job ---- */

/* Replies with `message`, a protobuf-c message of the method's output type. The message is encoded
 * before this function returns. */
void job_reply(struct job *job, const void *message);
void job_reply_empty(struct job *job); /* replies with google.protobuf.Empty */
/* Sets an HTTP status other than 200 for the reply. Call this before replying. It has no effect on
 * gRPC. */
void job_set_http_status(struct job *job, int http_status);
void job_fail(struct job *job, enum rpc_status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Fails the job with the gRPC status for a verdict of the ledger or of libholdfast. The verdict
 * must not be HF_OK. */
void job_refuse(struct job *job, hf_verdict verdict, const char *message);
/* Like job_refuse, for the result of a command. The message lists the lines that failed. */
void job_refuse_result(struct job *job, const hf_result *result);

#endif
