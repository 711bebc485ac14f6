/*
 * table_service.c - receives an uploaded table file, and replies with its parsed rows. See
 * table_service.h.
 *
 * The event loop collects the bytes of an upload. A pool thread then owns the upload, and runs the
 * child process that parses it (reader_process.h) until that process has ended. Closing the server
 * cancels the call, which kills the child.
 */
#include "table_service.h"

#include <assert.h>
#include <signal.h>
#include <stdlib.h>

#include "access/caller.h"
#include "base/limits.h"
#include "daemon/log.h"
#include "reader_process.h"

#define FILE_MIB       20
#define OPTIONS_BYTES  (1u << 20) /* extra space for the line of JSON options before the file */
#define UPLOAD_BYTES   (((size_t)FILE_MIB << 20) + OPTIONS_BYTES)
#define UPLOAD_SECONDS 120

static_assert(((size_t)READER_OUTPUT_MIB << 20) < LIMIT_REPLY_BYTES, "the rows must fit a reply");

struct upload {
    struct table_service *service;
    size_t slot;
    struct rpc_call *call;
    uint64_t deadline_ms; /* the whole file must have arrived by this time */
    bool is_running;      /* true once a pool thread owns the upload */
    uv_work_t work;
    char program[PATH_MAX];
    struct reader_process process;
};

static void free_upload(struct upload *upload)
{
    upload->service->uploads[upload->slot] = NULL;
    buffer_free(&upload->process.input);
    buffer_free(&upload->process.output);
    buffer_free(&upload->process.diagnostics);
    free(upload);
}

/* ---- reading ---- */

static void run_reader(uv_work_t *work)
{
    struct upload *upload = work->data;
    reader_process_run(&upload->process, upload->program);
}

static void log_failure(struct reader_process *process)
{
    buffer_append(&process->diagnostics, "", 1);
    log_warning("table-reader", LOG_TEXT("message", process->error.text),
                LOG_TEXT("stderr", (const char *)process->diagnostics.data));
}

static void answer(uv_work_t *work, int status)
{
    struct upload *upload = work->data;
    struct reader_process *process = &upload->process;
    (void)status; /* work is never cancelled */
    switch (process->end) {
    case READER_DONE:
        rpc_call_reply_take(upload->call, &process->output);
        break;
    case READER_CANCELLED:
        rpc_call_fail(upload->call, RPC_CANCELLED, "%s", process->error.text);
        break;
    case READER_OVER_LIMIT:
        log_failure(process);
        rpc_call_fail(upload->call, RPC_INVALID_ARGUMENT, "%s", process->error.text);
        break;
    case READER_FAILED:
        log_failure(process);
        rpc_call_fail(upload->call, RPC_INTERNAL, "%s", process->error.text);
        break;
    }
    free_upload(upload);
}

/* ---- receiving ---- */

static void on_part(void *context, struct rpc_call *call, struct bytes part)
{
    struct upload *upload = context;
    if (part.len > UPLOAD_BYTES - upload->process.input.len) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT,
                      "the file exceeds the limit of %d MiB; use the command holdfast import",
                      FILE_MIB);
        free_upload(upload);
        return;
    }
    buffer_append_bytes(&upload->process.input, part);
    rpc_call_want(call, 1);
}

static void on_end(void *context, struct rpc_call *call)
{
    struct upload *upload = context;
    if (upload->process.input.len == 0) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "the request is empty");
        free_upload(upload);
        return;
    }
    upload->is_running = true;
    upload->work.data = upload;
    int status = uv_queue_work(upload->service->loop, &upload->work, run_reader, answer);
    assert(status == 0 && "it fails only without a callback");
}

static void on_cancelled(void *context, struct rpc_call *call)
{
    struct upload *upload = context;
    if (upload->is_running) {
        atomic_store(&upload->process.is_cancelled, true);
        return;
    }
    rpc_call_fail(call, RPC_CANCELLED, "the upload was cancelled");
    free_upload(upload);
}

void table_service_begin(void *context, struct rpc_call *call, struct bytes message)
{
    struct table_service *service = context;
    struct error error;
    const struct caller *caller = rpc_call_caller(call); /* NULL if access control is off */
    /* Callers who cannot import share the last slot, so that they cannot block imports. */
    size_t first_slot = caller == NULL || caller_may(caller, NEED_STOCK) ? 0 : TABLE_UPLOADS - 1;
    size_t slot = first_slot;
    (void)message; /* empty in a client stream */
    while (slot < TABLE_UPLOADS && service->uploads[slot] != NULL) {
        slot++;
    }
    if (slot == TABLE_UPLOADS) {
        rpc_call_set_not_overload(call);
        rpc_call_fail(call, RPC_RESOURCE_EXHAUSTED,
                      "this node is already reading %zu %s; try again in a moment",
                      slot - first_slot, first_slot == 0 ? "files" : "file");
        return;
    }
    struct upload *upload = memory_zalloc(sizeof *upload);
    upload->service = service;
    upload->slot = slot;
    upload->call = call;
    upload->deadline_ms = uv_now(service->loop) + (UPLOAD_SECONDS * UINT64_C(1000));
    service->uploads[slot] = upload;
    if (!reader_process_find(upload->program, &error)) {
        rpc_call_fail(call, RPC_FAILED_PRECONDITION, "%s", error.text);
        free_upload(upload);
        return;
    }
    /* If the node's parent left SIGCHLD ignored, the child's exit status would be lost. */
    signal(SIGCHLD, SIG_DFL);
    rpc_call_set_cancelled(call, on_cancelled, upload);
    rpc_call_receive(call, on_part, on_end, upload);
    rpc_call_want(call, 1);
}

void table_service_upkeep(struct table_service *service)
{
    for (size_t i = 0; i < TABLE_UPLOADS; i++) {
        struct upload *upload = service->uploads[i];
        if (upload != NULL && !upload->is_running && uv_now(service->loop) > upload->deadline_ms) {
            rpc_call_fail(upload->call, RPC_DEADLINE_EXCEEDED,
                          "the file did not arrive within %d s; use a faster connection, or "
                          "compress the file with gzip",
                          UPLOAD_SECONDS);
            free_upload(upload);
        }
    }
}
