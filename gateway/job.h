/*
 * job.h - one call of a shop's service, on its way to the ledger and back. Each service is a file
 * of its own in services/, and all that it needs is here.
 *
 *     handler(job, input) -> job_send(job, requests) ... answer(job, results) -> job_reply
 *
 * or, for a method that `asks`: handler(job, input), on a thread where libholdfast's blocking calls
 * may be made, any number of them -> job_reply.
 *
 * Ownership: a job has its input and all memory that job_alloc gave, until it is answered. Threads:
 * a handler runs on the loop's thread or, of a method that asks, on one of the pool's; `answer` on
 * libholdfast's, so it must not wait. Errors: each way ends in exactly one of job_reply, job_fail
 * and job_refuse.
 */
#ifndef GATEWAY_JOB_H
#define GATEWAY_JOB_H

#include <holdfast/holdfast.h>
#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"
#include "rpc/server.h"
#include "rpc/status.h"

struct job;

typedef void (*job_answer)(struct job *job, const hf_results *results);

struct service_method {
    const char *name; /* as in the .proto file */
    void (*handler)(struct job *job, const void *input);
    bool asks;  /* it makes blocking calls */
    bool reads; /* it changes nothing */
};

struct service {
    const ProtobufCServiceDescriptor *descriptor;
    const struct service_method *methods; /* one for each of the descriptor's */
    size_t method_count;
    const struct rpc_route *routes; /* paths by which HTTP calls them, too; NULL: none */
    size_t route_count;
    const char *advice; /* what its operator has to see to, said at the start; NULL: nothing */
};

/* ---- what came in ---- */

const void *job_input(const struct job *job);
/* Under which id the ledger knows the call if its caller has given it an Idempotency-Key; else
 * NULL. Each method has ids of its own: many use an order's number as the key of all calls about
 * it. */
const char *job_key(struct job *job);

/* ---- memory that lives as long as the job ---- */

void *job_alloc(struct job *job, size_t size); /* zeroed */
char *job_text(struct job *job, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* ---- to the ledger ---- */

/* The commands go as one batch, each judged on its own; `answer` is called once. */
void job_send(struct job *job, const hf_request *requests, size_t count, job_answer answer);

/* Stocks as they are now, one for each key. */
typedef void (*job_stocks)(struct job *job, const hf_stock_list *stocks);
void job_read(struct job *job, const hf_stock_key *keys, size_t count, job_stocks answer);

/* For methods that ask. The options leave a call no more time than the caller has. */
hf_client *job_client(struct job *job);
const hf_call_options *job_options(struct job *job);

/* Gives a command the identity under which its caller may repeat it. With an Idempotency-Key, that.
 * Else, if `step` is not NULL, the step on this order with these lines: whoever asks for it again
 * within a day gets the first answer. Else there is none, and a second call is a second request. */
void job_identify(struct job *job, hf_command *command, const char *step);

/* Gives a command the time of the call's occurred-at header, if it has one. job_send does this
 * itself. False: the header is invalid or does not apply, and the job has failed. */
bool job_date(struct job *job, hf_request *request);

/* ---- back ---- */

/* `message` is a protobuf-c message of the method's output type, and need not outlive the call. */
void job_reply(struct job *job, const void *message);
void job_reply_empty(struct job *job); /* google.protobuf.Empty */
/* Before a reply: its HTTP status, if that is not 200. gRPC does not see it. */
void job_set_http_status(struct job *job, int http_status);
void job_fail(struct job *job, enum rpc_status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* With what the ledger, or libholdfast, has said; the verdict is not HF_OK. */
void job_refuse(struct job *job, hf_verdict verdict, const char *message);
/* The same of a command, with the lines that fell short. */
void job_refuse_result(struct job *job, const hf_result *result);

#endif
