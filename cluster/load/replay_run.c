/*
 * replay_run.c - the second stage of a replay, which sends the invoices of a sales file to the
 * cluster. Each invoice is either an order or a return.
 *
 * Each worker repeatedly takes the next group of invoices; --batch sets the size of a group. The
 * worker first sends, in file order, a Reserve for each order and an AdjustStock for each line of a
 * return. It then sends the Deducts for the orders that were reserved. A worker has one call in
 * flight and continues in that call's callback, so it needs no thread of its own.
 *
 * With one worker, the outcome depends only on the file and the initial stock. A Deduct does not
 * change any SKU's available units, so delaying the Deducts to the end of a group has no effect.
 *
 * A refusal other than insufficient stock stops the replay with exit code 1. A call without an
 * answer stops it with exit code 3, or 4 if the call's outcome is unknown. Only the first failure
 * is reported, and each worker stops after its current call.
 */
#include <inttypes.h>
#include <stdarg.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "cli/batch_size.h"
#include "cli/completion.h"
#include "output/readable.h"
#include "replay.h"

/* The interval between updates of the progress line. */
#define PROGRESS_MS 200

/* While the workers run, all members except `replay` are protected by completion.lock. */
struct run {
    const struct replay *replay;
    struct completion completion;
    size_t next_invoice; /* the first invoice of the plan that no worker has taken */
    bool failed;
    enum exit_code failure_code;
    struct error failure;
    struct replay_outcome *outcome;
};

enum worker_phase { PHASE_RESERVE, PHASE_DEDUCT, PHASE_DONE };

/* Identifies a command in flight by its invoice in the plan and, for a return, its line. */
struct origin {
    size_t invoice;
    size_t line;
};

struct worker {
    const struct replay *replay;
    struct run *run;
    enum worker_phase phase;
    size_t first; /* the current group is the plan's invoices [first, end) */
    size_t end;
    size_t invoice;       /* the next invoice to add to a call */
    uint32_t return_line; /* the next line to add, if that invoice is a return */
    bool *granted;        /* whether each order was reserved, indexed by invoice - first */

    hf_command *commands;
    struct origin *origin;
    size_t command_count;
    size_t command_capacity;
    struct batch_size size;
    uint64_t sent_at_ns;
};

/* Adds to a total of units, saturating at INT64_MAX. Reaching that value takes at least 1,024 SKUs
 * with 2^53 units each. */
static int64_t add_units(int64_t sum, int64_t units)
{
    int64_t result;
    return ckd_add(&result, sum, units) ? INT64_MAX : result;
}

/* ---- filling a call ---- */

/* Adds a command to the worker's next call. Returns false if the call is full. An empty call
 * accepts any command. */
static bool call_add(struct worker *worker, const hf_command *command, struct origin origin)
{
    /* Without --batch, each command is sent in its own call. */
    size_t max_commands = worker->replay->batch == 1 ? 1 : LIMIT_BATCH_COMMANDS;
    if (!batch_size_add(&worker->size, command, max_commands)) {
        return false;
    }
    if (worker->command_count == worker->command_capacity) {
        worker->command_capacity = worker->command_capacity == 0 ? 1 : worker->command_capacity * 2;
        worker->commands =
            memory_realloc(worker->commands, worker->command_capacity * sizeof *worker->commands);
        worker->origin =
            memory_realloc(worker->origin, worker->command_capacity * sizeof *worker->origin);
    }
    worker->commands[worker->command_count] = *command;
    worker->origin[worker->command_count] = origin;
    worker->command_count++;
    return true;
}

static bool call_add_reserve(struct worker *worker)
{
    const struct replay *replay = worker->replay;
    const struct plan_invoice *invoice = &replay->plan.invoices[worker->invoice];
    hf_command command = {
        .kind = HF_RESERVE,
        .order_id = replay_invoice_id(replay, worker->invoice),
        .lines = replay->lines + invoice->first_line,
        .line_count = invoice->line_count,
    };
    return call_add(worker, &command, (struct origin){worker->invoice, 0});
}

/* Adds as many lines of the current return as fit. Returns true if all of them have been added. */
static bool call_add_return(struct worker *worker)
{
    const struct replay *replay = worker->replay;
    const struct plan_invoice *invoice = &replay->plan.invoices[worker->invoice];
    for (; worker->return_line < invoice->line_count; worker->return_line++) {
        size_t line = invoice->first_line + worker->return_line;
        hf_command command = {
            .kind = HF_ADJUST_STOCK,
            .sku = replay->lines[line].sku,
            .quantity = replay->lines[line].quantity,
            .reason = "RETURN",
        };
        if (!call_add(worker, &command, (struct origin){worker->invoice, line})) {
            return false;
        }
    }
    worker->return_line = 0;
    return true;
}

static void fill_reserves(struct worker *worker)
{
    for (; worker->invoice < worker->end; worker->invoice++) {
        bool is_return = worker->replay->plan.invoices[worker->invoice].is_return;
        bool is_added = is_return ? call_add_return(worker) : call_add_reserve(worker);
        if (!is_added) {
            return;
        }
    }
}

static void fill_deducts(struct worker *worker)
{
    for (; worker->invoice < worker->end; worker->invoice++) {
        hf_command command = {
            .kind = HF_DEDUCT,
            .order_id = replay_invoice_id(worker->replay, worker->invoice),
        };
        if (worker->granted[worker->invoice - worker->first] &&
            !call_add(worker, &command, (struct origin){worker->invoice, 0})) {
            return;
        }
    }
}

/* ---- advancing a worker ---- */

/* Assigns the next group of invoices to the worker. Returns false if none are left. The lock must
 * be held. */
static bool take_group(struct worker *worker)
{
    const struct replay *replay = worker->replay;
    struct run *run = worker->run;
    size_t left = replay->plan.invoice_count - run->next_invoice;
    size_t count = (size_t)replay->batch < left ? (size_t)replay->batch : left;
    worker->first = run->next_invoice;
    worker->end = worker->first + count;
    worker->invoice = worker->first;
    worker->phase = PHASE_RESERVE;
    memset(worker->granted, 0, count * sizeof *worker->granted);
    run->next_invoice = worker->end;
    return count > 0;
}

/* Fills the worker's next call, and takes a new group if necessary. Returns false if no work is
 * left. */
static bool next_call(struct worker *worker)
{
    worker->command_count = 0;
    worker->size = (struct batch_size){0};
    for (;;) {
        if (worker->phase == PHASE_RESERVE) {
            fill_reserves(worker);
        } else if (worker->phase == PHASE_DEDUCT) {
            fill_deducts(worker);
        }
        if (worker->command_count > 0) {
            return true;
        }
        /* This phase has no commands left. Go from the group's Reserves to its Deducts, or from its
         * Deducts to a new group. A new worker starts in PHASE_DONE, and so takes its first group
         * here. */
        if (worker->phase == PHASE_RESERVE) {
            worker->phase = PHASE_DEDUCT;
            worker->invoice = worker->first;
        } else if (!take_group(worker)) {
            worker->phase = PHASE_DONE;
            return false;
        }
    }
}

static void record_failure(struct run *run, enum exit_code code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

static void record_failure(struct run *run, enum exit_code code, const char *format, ...)
{
    if (run->failed) {
        return; /* later failures are usually consequences of the first */
    }
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(run->failure.text, sizeof run->failure.text, format, arguments);
    va_end(arguments);
    run->failed = true;
    run->failure_code = code;
}

static void on_call_done(void *user, hf_results *results);

/* Sends the worker's next call, or marks the worker as finished. The lock must not be held. */
static void worker_advance(struct worker *worker)
{
    struct run *run = worker->run;
    pthread_mutex_lock(&run->completion.lock);
    bool more = !run->failed && next_call(worker);
    if (!more) {
        completion_leave(&run->completion);
    }
    pthread_mutex_unlock(&run->completion.lock);
    if (!more) {
        return;
    }
    worker->sent_at_ns = clock_now_ns();
    int rc = hf_submit(run->replay->cli->client, worker->commands, worker->command_count, NULL,
                       on_call_done, worker);
    if (rc < 0) {
        pthread_mutex_lock(&run->completion.lock);
        record_failure(run, exit_code_of((hf_verdict)rc), "invoice %s: %s",
                       replay_invoice_id(run->replay, worker->origin[0].invoice), hf_last_error());
        completion_leave(&run->completion);
        pthread_mutex_unlock(&run->completion.lock);
    }
}

/* ---- handling results ---- */

static void record_failed_call(struct run *run, const char *id, const hf_result *result)
{
    const char *request_id = result->request_id;
    record_failure(run, exit_code_of(result->verdict), "invoice %.100s: %s%s%.255s", id,
                   result->message, request_id != NULL ? "; request id " : "",
                   request_id != NULL ? request_id : "");
}

/* Returns true if the result of a Reserve shows that another client has created an order with this
 * id. */
static bool exists_already(const hf_result *result)
{
    switch (result->verdict) {
    case HF_OK:
        /* `replayed` means that the ledger returned the stored result of an earlier Reserve. On the
         * first attempt, that Reserve must have come from another client. After a retry, it may
         * have been this worker's own earlier attempt. */
        return result->replayed && result->attempts == 1;
    case HF_ORDER_CONFLICT:
    case HF_ORDER_EXPIRED:
    case HF_ORDER_RELEASED:
    case HF_ORDER_DEDUCTED:
    case HF_ORDER_RETURNED:
        return true;
    default:
        return false;
    }
}

static void on_reserved(struct worker *worker, size_t invoice, const hf_result *result)
{
    struct run *run = worker->run;
    const char *id = replay_invoice_id(run->replay, invoice);
    if (exists_already(result)) {
        record_failure(
            run, EXIT_CODE_REFUSED,
            "order %.100s already exists (%s): another client created it during this replay", id,
            hf_verdict_name(result->verdict));
        return;
    }
    if (result->verdict == HF_OK) {
        worker->granted[invoice - worker->first] = true;
        run->outcome->granted++;
    } else if (result->verdict == HF_INSUFFICIENT_STOCK) {
        run->outcome->refused++;
    } else {
        record_failure(run, EXIT_CODE_REFUSED, "order %.100s: Reserve was refused: %s: %s", id,
                       hf_verdict_name(result->verdict), result->message);
        return;
    }
    run->outcome->reserve_lines += run->replay->plan.invoices[invoice].line_count;
}

static void on_deducted(struct run *run, size_t invoice, const hf_result *result)
{
    const struct plan_invoice *order = &run->replay->plan.invoices[invoice];
    if (result->verdict != HF_OK) {
        record_failure(run, EXIT_CODE_REFUSED, "order %.100s: Deduct was refused: %s: %s",
                       replay_invoice_id(run->replay, invoice), hf_verdict_name(result->verdict),
                       result->message);
        return;
    }
    for (size_t i = 0; i < order->line_count; i++) {
        const hf_line *line = &run->replay->lines[order->first_line + i];
        run->outcome->units_sold = add_units(run->outcome->units_sold, line->quantity);
    }
}

static void on_returned(struct run *run, struct origin origin, const hf_result *result)
{
    const hf_line *line = &run->replay->lines[origin.line];
    if (result->verdict != HF_OK) {
        record_failure(run, EXIT_CODE_REFUSED,
                       "return %.100s: AdjustStock of %.100s was refused: %s: %s",
                       replay_invoice_id(run->replay, origin.invoice), line->sku,
                       hf_verdict_name(result->verdict), result->message);
        return;
    }
    run->outcome->returned_units = add_units(run->outcome->returned_units, line->quantity);
}

static void on_result(struct worker *worker, size_t position, const hf_result *result)
{
    struct run *run = worker->run;
    struct origin origin = worker->origin[position];
    if (result->verdict < 0) {
        record_failed_call(run, replay_invoice_id(run->replay, origin.invoice), result);
        return;
    }
    switch (worker->commands[position].kind) {
    case HF_RESERVE:
        on_reserved(worker, origin.invoice, result);
        return;
    case HF_DEDUCT:
        on_deducted(run, origin.invoice, result);
        return;
    default:
        on_returned(run, origin, result);
    }
}

/* Handles the results of a call. Runs on the client library's thread. */
static void on_call_done(void *user, hf_results *results)
{
    struct worker *worker = user;
    struct run *run = worker->run;
    uint64_t took_ns = clock_now_ns() - worker->sent_at_ns;
    pthread_mutex_lock(&run->completion.lock);
    histogram_record(&run->outcome->latency, took_ns);
    for (size_t i = 0; i < results->count; i++) {
        on_result(worker, i, &results->items[i]);
    }
    pthread_mutex_unlock(&run->completion.lock);
    hf_free(results);
    worker_advance(worker);
}

/* ---- running the workers ---- */

static struct worker *make_workers(struct run *run, size_t count)
{
    struct worker *workers = memory_zalloc(count * sizeof *workers);
    for (size_t i = 0; i < count; i++) {
        workers[i].replay = run->replay;
        workers[i].run = run;
        workers[i].phase = PHASE_DONE;
        workers[i].granted = memory_zalloc((size_t)run->replay->batch * sizeof(bool));
    }
    return workers;
}

static void free_workers(struct worker *workers, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        free(workers[i].granted);
        free(workers[i].commands);
        free(workers[i].origin);
    }
    free(workers);
}

static void wait_for_workers(struct run *run)
{
    bool is_finished;
    do {
        pthread_mutex_lock(&run->completion.lock);
        is_finished = completion_wait_ms(&run->completion, PROGRESS_MS);
        size_t taken = run->next_invoice;
        pthread_mutex_unlock(&run->completion.lock);
        size_t total = run->replay->plan.invoice_count;
        progress_show(taken, total, readable_plural(total, "invoice", "invoices"));
    } while (!is_finished);
    progress_clear();
}

bool replay_run(const struct replay *replay, struct replay_outcome *outcome)
{
    struct run run = {.replay = replay, .outcome = outcome};
    size_t count = (size_t)replay->clients;
    struct worker *workers = make_workers(&run, count);
    memset(outcome, 0, sizeof *outcome);
    completion_init(&run.completion, count);
    uint64_t start_ns = clock_now_ns();
    for (size_t i = 0; i < count; i++) {
        worker_advance(&workers[i]);
    }
    wait_for_workers(&run);
    outcome->seconds = (double)(clock_now_ns() - start_ns) / 1e9;
    completion_destroy(&run.completion);
    free_workers(workers, count);
    uint64_t orders = outcome->granted + outcome->refused;
    return !run.failed ||
           cli_fail(replay->cli, run.failure_code, "stopped after %" PRIu64 " %s: %s", orders,
                    readable_plural(orders, "order", "orders"), run.failure.text);
}
