/*
 * order_load.c - a load of numbered orders whose end is known beforehand, and the check that the
 * ledger has come to it: each order there once, none lost, none twice.
 *
 * Callers take batches of orders (numbered_orders.h) one after the other and finish each, whatever
 * befalls the cluster: the library sends a command again until it is answered. So when a run ends,
 * the orders 0 to N-1 are acknowledged, all of them, and the stocks are a sum that anybody can work
 * out.
 *
 * With --rate an order begins when its time has come, whatever has become of those before it, and
 * its latency counts from then on: what it waits for a caller belongs to it. SIGTERM ends a run as
 * --duration does.
 *
 * --pauses FILE gets a line for each time without an answer that was long: when it began and when
 * it ended, in seconds of the monotonic clock, which the machine's other programs share.
 *
 * --check N reserves those N orders again: each must answer with the state it was left in, and none
 * may be new. Then it reads the stocks: an order that was executed twice shows there.
 *
 * Fails at the first answer that is not the expected one (exit 1), or if there is none (exit 3, 4).
 */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/bytes.h"
#include "cli/completion.h"
#include "cli/subcommand.h"
#include "load/histogram.h"
#include "numbered_orders.h"
#include "output/summary.h"

#define ORDER_TTL_MS    (INT64_C(7) * 24 * 3600 * 1000)
#define WAIT_MS         200
#define CALL_TIMEOUT_MS 120000
#define PAUSE_NS        UINT64_C(200000000)

struct load {
    struct cli *cli;
    struct numbered_orders orders;
    const char *pauses_path;
    int64_t batch;
    int64_t callers;
    int64_t first;       /* order */
    int64_t order_count; /* to be made or checked; 0: until the time is up */
    int64_t duration_ms;
    int64_t rate; /* calls a second; 0: as fast as they are answered */
    bool is_check;
    uint64_t end_ns;

    /* Below: under completion.lock. */
    struct completion completion;
    struct histogram latency;
    int64_t next;
    uint64_t last_answer_ns;
    uint64_t longest_pause_ns;
    FILE *pauses;  /* NULL: nobody wants them */
    bool is_paced; /* callers wait for their turn, in the list of idle ones */
    bool is_over;  /* callers are leaving, and will not wait for a turn again */
    struct caller *idle;
    pthread_cond_t turn;
    bool failed;
    hf_verdict failed_verdict;
    struct error failure;
};

struct caller {
    struct load *load;
    int64_t first; /* of the batch */
    size_t count;
    bool is_closing; /* the batch's deductions and releases are under way */
    uint64_t due_ns; /* of the order to come; 0: as soon as it is sent */
    uint64_t sent_at_ns;
    struct caller *next_idle;
    hf_command *commands;
    hf_line *lines;
    int64_t *orders; /* by command */
    char (*skus)[ORDER_NAME_BYTES];
    char (*ids)[ORDER_NAME_BYTES];
};

static volatile sig_atomic_t is_told_to_end;

static void on_end(int signal_number)
{
    (void)signal_number;
    is_told_to_end = 1;
}

/* ---- a caller's way: reserve a batch, close what is to be closed of it, the next batch ---- */

static void caller_advance(struct caller *caller);

static void on_results(void *user, hf_results *results);

static void caller_leave(struct caller *caller)
{
    pthread_mutex_lock(&caller->load->completion.lock);
    completion_leave(&caller->load->completion);
    pthread_mutex_unlock(&caller->load->completion.lock);
}

/* The first failure is told. The lock must be held. */
static void fail(struct load *load, hf_verdict verdict, int64_t order, const char *what,
                 const char *message)
{
    if (!load->failed) {
        load->failed = true;
        pthread_cond_signal(&load->turn);
        load->failed_verdict = verdict;
        error_set(&load->failure, "order %s-%" PRId64 ": %s: %s: %s", load->orders.prefix, order,
                  what, hf_verdict_name(verdict), message);
    }
}

static bool is_expected(const struct caller *caller, int64_t order, const hf_result *result)
{
    if (!caller->load->is_check) {
        return result->verdict == HF_OK;
    }
    switch (order_fate(order)) {
    case FATE_DEDUCTED:
        return result->verdict == HF_ORDER_DEDUCTED;
    case FATE_RELEASED:
        return result->verdict == HF_ORDER_RELEASED;
    case FATE_HELD:
        return result->verdict == HF_OK && result->replayed;
    }
    return false;
}

static void submit(struct caller *caller, size_t count)
{
    struct load *load = caller->load;
    caller->sent_at_ns = caller->due_ns != 0 ? caller->due_ns : clock_now_ns();
    caller->due_ns = 0;
    int rc = hf_submit(load->cli->client, caller->commands, count, NULL, on_results, caller);
    if (rc < 0) {
        pthread_mutex_lock(&load->completion.lock);
        fail(load, (hf_verdict)rc, caller->first, "could not be sent", hf_last_error());
        pthread_mutex_unlock(&load->completion.lock);
        caller_leave(caller);
    }
}

static void reserve_batch(struct caller *caller)
{
    const struct load *load = caller->load;
    for (size_t i = 0; i < caller->count; i++) {
        int64_t order = caller->first + (int64_t)i;
        order_name(&load->orders, order, caller->ids[i]);
        order_name_sku(&load->orders, order_sku(&load->orders, order), caller->skus[i]);
        caller->orders[i] = order;
        caller->lines[i] = (hf_line){caller->skus[i], 0, order_quantity(order)};
        caller->commands[i] = (hf_command){
            .kind = HF_RESERVE,
            .order_id = caller->ids[i],
            .lines = &caller->lines[i],
            .line_count = 1,
            /* A check names none: that would prolong the hold, which is no repetition. */
            .ttl_ms = load->is_check ? 0 : ORDER_TTL_MS,
        };
    }
    submit(caller, caller->count);
}

/* False: nothing of the batch is to be closed. */
static bool close_batch(struct caller *caller)
{
    size_t count = 0;
    for (size_t i = 0; i < caller->count; i++) {
        int64_t order = caller->first + (int64_t)i;
        if (order_fate(order) != FATE_HELD) {
            caller->orders[count] = order;
            caller->commands[count++] = (hf_command){
                .kind = order_fate(order) == FATE_DEDUCTED ? HF_DEDUCT : HF_RELEASE,
                .order_id = caller->ids[i],
            };
        }
    }
    if (count > 0) {
        submit(caller, count);
    }
    return count > 0;
}

/* The lock must be held. */
static void note_answer(struct load *load, uint64_t sent_at_ns, uint64_t now_ns)
{
    histogram_record(&load->latency, now_ns - sent_at_ns);
    uint64_t pause_ns = now_ns - load->last_answer_ns;
    load->longest_pause_ns = pause_ns > load->longest_pause_ns ? pause_ns : load->longest_pause_ns;
    if (load->pauses != NULL && pause_ns >= PAUSE_NS) {
        fprintf(load->pauses, "%.3f %.3f\n", (double)load->last_answer_ns / 1e9,
                (double)now_ns / 1e9);
    }
    load->last_answer_ns = now_ns;
}

static void on_results(void *user, hf_results *results)
{
    struct caller *caller = user;
    struct load *load = caller->load;
    uint64_t now_ns = clock_now_ns();
    pthread_mutex_lock(&load->completion.lock);
    note_answer(load, caller->sent_at_ns, now_ns);
    for (size_t i = 0; i < results->count; i++) {
        const hf_result *result = &results->items[i];
        if (!is_expected(caller, caller->orders[i], result)) {
            fail(load, result->verdict, caller->orders[i],
                 load->is_check ? (result->verdict == HF_OK ? "was acknowledged, and is new here"
                                                            : "is not as it was acknowledged")
                                : (caller->is_closing ? "was not closed" : "was not reserved"),
                 result->message);
        }
    }
    bool failed = load->failed;
    pthread_mutex_unlock(&load->completion.lock);
    hf_free(results);
    if (failed) {
        caller_leave(caller);
    } else if (!caller->is_closing && !load->is_check) {
        caller->is_closing = true;
        if (!close_batch(caller)) {
            caller_advance(caller);
        }
    } else {
        caller_advance(caller);
    }
}

/* The next batch, or the end; or its turn is waited for. The lock must not be held. */
static void caller_advance(struct caller *caller)
{
    struct load *load = caller->load;
    pthread_mutex_lock(&load->completion.lock);
    if (load->is_paced && caller->due_ns == 0) {
        caller->next_idle = load->idle;
        load->idle = caller;
        pthread_cond_signal(&load->turn);
        pthread_mutex_unlock(&load->completion.lock);
        return;
    }
    int64_t end = load->order_count > 0 ? load->first + load->order_count : INT64_MAX;
    int64_t left = end - load->next;
    bool over = left <= 0 || load->failed || is_told_to_end ||
                (load->duration_ms > 0 && !load->is_check && clock_now_ns() >= load->end_ns);
    if (!over) {
        caller->first = load->next;
        caller->count = (size_t)(left < load->batch ? left : load->batch);
        caller->is_closing = false;
        load->next += (int64_t)caller->count;
    } else {
        load->is_over = true;
        pthread_cond_signal(&load->turn);
    }
    pthread_mutex_unlock(&load->completion.lock);
    if (over) {
        caller_leave(caller);
    } else {
        reserve_batch(caller);
    }
}

static void caller_init(struct caller *caller, struct load *load)
{
    size_t batch = (size_t)load->batch;
    *caller = (struct caller){
        .load = load,
        .commands = memory_zalloc(batch * sizeof *caller->commands),
        .lines = memory_zalloc(batch * sizeof *caller->lines),
        .orders = memory_zalloc(batch * sizeof *caller->orders),
        .skus = memory_zalloc(batch * sizeof *caller->skus),
        .ids = memory_zalloc(batch * sizeof *caller->ids),
    };
}

static void caller_free(struct caller *caller)
{
    free(caller->commands);
    free(caller->lines);
    free(caller->orders);
    free(caller->skus);
    free(caller->ids);
}

/* Whoever waits for its turn; NULL: nobody ever will, for a call has failed or time is up. */
static struct caller *take_idle(struct load *load)
{
    pthread_mutex_lock(&load->completion.lock);
    while (load->idle == NULL && !load->failed && !load->is_over) {
        pthread_cond_wait(&load->turn, &load->completion.lock);
    }
    struct caller *caller = load->idle;
    if (caller != NULL) {
        load->idle = caller->next_idle;
    }
    pthread_mutex_unlock(&load->completion.lock);
    return caller;
}

/* Begins each order at its time, to the end of the run; then nobody waits for a turn any more. */
static void pace(struct load *load, uint64_t start_ns)
{
    uint64_t due_ns = start_ns;
    for (int64_t i = 0; due_ns < load->end_ns && !is_told_to_end; i++) {
        due_ns = start_ns + (uint64_t)((double)i * 1e9 / (double)load->rate);
        const struct timespec due = {(time_t)(due_ns / UINT64_C(1000000000)),
                                     (long)(due_ns % UINT64_C(1000000000))};
        while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &due, NULL) == EINTR) {
        }
        struct caller *caller = take_idle(load);
        if (caller == NULL) {
            break;
        }
        caller->due_ns = due_ns;
        caller_advance(caller);
    }
    pthread_mutex_lock(&load->completion.lock);
    load->is_paced = false;
    struct caller *idle = load->idle;
    pthread_mutex_unlock(&load->completion.lock);
    while (idle != NULL) {
        struct caller *next = idle->next_idle;
        caller_advance(idle);
        idle = next;
    }
}

static double run_callers(struct load *load)
{
    size_t count = (size_t)load->callers;
    struct caller *callers = memory_alloc(count * sizeof *callers);
    for (size_t i = 0; i < count; i++) {
        caller_init(&callers[i], load);
    }
    completion_init(&load->completion, count);
    pthread_cond_init(&load->turn, NULL);
    load->is_paced = load->rate != 0;
    uint64_t start_ns = clock_now_ns();
    load->next = load->first;
    load->last_answer_ns = start_ns;
    load->end_ns = start_ns + (uint64_t)load->duration_ms * UINT64_C(1000000);
    for (size_t i = 0; i < count; i++) {
        caller_advance(&callers[i]);
    }
    if (load->rate != 0) {
        pace(load, start_ns);
    }
    bool over;
    do {
        pthread_mutex_lock(&load->completion.lock);
        over = completion_wait_ms(&load->completion, WAIT_MS);
        pthread_mutex_unlock(&load->completion.lock);
    } while (!over);
    double seconds = (double)(clock_now_ns() - start_ns) / 1e9;
    completion_destroy(&load->completion);
    pthread_cond_destroy(&load->turn);
    for (size_t i = 0; i < count; i++) {
        caller_free(&callers[i]);
    }
    free(callers);
    return seconds;
}

/* ---- the run ---- */

/* True without a name, too. */
static bool open_file(struct load *load, const char *path, FILE **file)
{
    if (path == NULL) {
        return true;
    }
    *file = fopen(path, "w");
    return *file != NULL || cli_fail(load->cli, EXIT_CODE_USAGE, "%s: %s", path, strerror(errno));
}

static bool close_file(struct load *load, const char *path, FILE *file)
{
    if (file == NULL) {
        return true;
    }
    bool written = ferror(file) == 0;
    written = fclose(file) == 0 && written;
    return written ||
           cli_fail(load->cli, EXIT_CODE_USAGE, "%s can't be written: %s", path, strerror(errno));
}

static void run(struct load *load)
{
    struct cli *cli = load->cli;
    if (!cli_connect(cli) ||
        (!load->is_check && load->first == 0 && !orders_set_stocks(&load->orders, cli)) ||
        !open_file(load, load->pauses_path, &load->pauses)) {
        return;
    }
    signal(SIGTERM, on_end);
    double seconds = run_callers(load);
    if (!close_file(load, load->pauses_path, load->pauses)) {
        return;
    }
    if (load->failed) {
        bool unanswered = load->failed_verdict < 0;
        cli_fail(cli, unanswered ? exit_code_of(load->failed_verdict) : EXIT_CODE_REFUSED, "%s",
                 load->failure.text);
        return;
    }
    if (load->is_check && !orders_check_stocks(&load->orders, cli, load->order_count)) {
        return;
    }
    int64_t orders = load->next - load->first;
    const struct statistic statistics[] = {
        {"orders", (double)orders, 0},
        {"next", (double)load->next, 0},
        {"orders_per_s", (double)orders / seconds, 1},
        {"p50_ms", histogram_percentile_ms(&load->latency, 50), 3},
        {"p99_ms", histogram_percentile_ms(&load->latency, 99), 3},
        {"p999_ms", histogram_percentile_ms(&load->latency, 99.9), 3},
        {"max_ms", histogram_max_ms(&load->latency), 3},
        {"longest_pause_ms", (double)load->longest_pause_ns / 1e6, 3},
        {"seconds", seconds, 3},
    };
    summary_print(cli, statistics, sizeof statistics / sizeof *statistics);
}

static struct load load = {.orders = {"load", 1000}, .batch = 1, .callers = 64};

static void run_load(struct cli *cli)
{
    load.cli = cli;
    if (load.order_count == 0 && (load.is_check || load.duration_ms == 0)) {
        cli_usage_error(cli, "give --orders, or --duration for a load");
    } else if (load.rate != 0 && (load.duration_ms == 0 || load.order_count != 0)) {
        cli_usage_error(cli, "--rate goes with --duration alone");
    } else if (load.is_check && load.first != 0) {
        cli_usage_error(cli, "--check begins with order 0");
    } else {
        run(&load);
    }
}

static const struct subcommand order_load = {
    .name = "order-load",
    .summary = "Makes numbered orders whose end is known beforehand, or checks them.",
    .options = OPTIONS(
        TEXT_OPTION("prefix", &load.orders.prefix, "P", 40,
                    "what the ids of orders and SKUs begin with (default: load)"),
        TEXT_OPTION("pauses", &load.pauses_path, "FILE", 4000,
                    "each time without an answer, from 0.2 s on"),
        NUMBER_OPTION("skus", &load.orders.sku_count, "N", 1, LIMIT_LOAD_SKUS,
                      "SKUs (default: 1000)"),
        NUMBER_OPTION("batch", &load.batch, "B", 1, LIMIT_BATCH_COMMANDS,
                      "orders in one call (default: 1)"),
        NUMBER_OPTION("callers", &load.callers, "C", 1, LIMIT_LOAD_CALLERS,
                      "calls under way (default: 64)"),
        NUMBER_OPTION("first", &load.first, "N", 0, INT64_C(1) << 40,
                      "the first order's number; 0, the default, sets the stocks as well"),
        NUMBER_OPTION("orders", &load.order_count, "N", 1, INT64_C(1) << 40, "so many orders"),
        DURATION_OPTION("duration", &load.duration_ms, 100, INT64_C(24) * 3600 * 1000,
                        "as many orders as there is time for"),
        NUMBER_OPTION("rate", &load.rate, "N", 1, 1000000,
                      "with --duration: begin N calls a second, each at its time"),
        FLAG_OPTION("check", &load.is_check,
                    "--orders N from 0 on were acknowledged: are they all there, once?")),
    .timeout_ms = CALL_TIMEOUT_MS,
    .run = run_load,
};

int main(int argc, char **argv)
{
    return (int)subcommand_run(&order_load, argc - 1, argv + 1, NULL);
}
