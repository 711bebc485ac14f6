/*
 * bench.c - `holdfast bench`: measures the throughput and latency of orders.
 *
 * First, every SKU is given a large stock. Then each of --clients clients keeps --inflight calls in
 * flight until the time is up. A call is a Reserve of one unit. With --batch B, it is an Execute of
 * B such Reserves. With --reads P, P percent of the calls are reads, each of B stock levels.
 *
 * The calls are sent by "callers" (struct caller), each of which has one call in flight at a time.
 * Callers run in callbacks on the client library's thread, and need no threads of their own.
 *
 * With --workload checkout, a Reserve has three lines and a random UUID, and a second call then
 * deducts or releases most orders. The two calls count as one operation.
 *
 * With --rate, each call has a scheduled start time. A caller that is ready before that time waits
 * in a queue, and the main thread sends its call on time.
 *
 * Latency is measured per call, from hf_submit to the callback. With --rate it is measured from the
 * scheduled time instead. If a call starts late because its caller was still busy, the delay thus
 * counts as latency.
 *
 * Every refused or failed command counts as an error, and the first error is printed. The exit code
 * is 3 if the cluster does not answer during setup. If no command succeeds, the first error
 * determines the exit code.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>

#include "base/limits.h"
#include "cli/completion.h"
#include "cli/previous_release.h"
#include "cli/subcommand.h"
#include "distribution.h"
#include "histogram.h"
#include "output/readable.h"
#include "output/summary.h"

#define STOCKS_PER_CALL 1000
#define STOCK_UNITS     INT64_C(1000000000000)
#define PROGRESS_MS     200
#define RATE_POLL_NS    1000000 /* with --rate: the longest pause between checks of the queue */
#define SKU_BYTES       32
#define ORDER_ID_BYTES  64

/* The shape of the checkout workload. Checkouts that are neither paid nor cancelled are abandoned,
 * and their holds expire. */
#define CHECKOUT_LINES             3
#define CHECKOUT_PAID_PERCENT      80
#define CHECKOUT_CANCELLED_PERCENT 10
#define CHECKOUT_TTL_MS            20000

enum workload { WORKLOAD_RESERVE, WORKLOAD_CHECKOUT };
static const char *const workload_names[] = {"reserve", "checkout", NULL};

struct bench {
    struct cli *cli;
    int64_t batch;
    int64_t clients;
    int64_t inflight;
    int64_t sku_count;
    int64_t duration_ms;
    int64_t rate; /* commands per second; 0 for no limit */
    int64_t reads_percent;
    bool reads_stale;
    bool reuses_stock;
    int64_t ttl_ms; /* 0 selects the workload's default */
    int workload;
    int distribution_kind;
    struct distribution distribution;
    uint64_t setup_log_index; /* the log index by which all stock levels had been set */
    uint64_t run_id;          /* a random number that keeps the order ids of runs distinct */
    uint64_t start_ns;
    uint64_t end_ns;

    /* The remaining members are protected by completion.lock. */
    struct completion completion;
    struct histogram latency;
    uint64_t acknowledged;
    uint64_t errors;
    hf_verdict first_error;
    struct error first_error_text;
    uint64_t scheduled_calls;    /* the number of calls scheduled so far, with --rate */
    struct caller *waiting;      /* the queue of callers that are early, soonest first */
    struct caller **waiting_end; /* the link at which the next caller is appended */
};

/* A sequence of calls. A caller sends one call at a time, and reuses its buffers for each call. */
struct caller {
    struct bench *bench;
    uint32_t number;
    uint64_t next_order;
    struct random random;
    uint64_t begin_ns; /* when the current call was sent, or scheduled with --rate */
    struct caller *next_waiting;
    hf_command *commands;         /* this array and the next three have `batch` elements */
    hf_command *closing_commands; /* the Deducts and Releases of checkouts */
    hf_stock_key *keys;
    char (*order_ids)[ORDER_ID_BYTES];
    hf_line *lines; /* this array and `skus` have order_lines() elements per command */
    char (*skus)[SKU_BYTES];
};

/* ---- callers ---- */

static void caller_advance(struct caller *caller);

static void count_error(struct bench *bench, hf_verdict verdict, const char *message,
                        uint64_t count)
{
    if (bench->errors == 0) {
        bench->first_error = verdict;
        error_set(&bench->first_error_text, "%s: %s", hf_verdict_name(verdict), message);
    }
    bench->errors += count;
}

/* Ends the caller. If `rc` is negative, a submission failed, and `count` errors are recorded. */
static void caller_end(struct caller *caller, int rc, uint64_t count)
{
    struct bench *bench = caller->bench;
    pthread_mutex_lock(&bench->completion.lock);
    if (rc < 0) {
        count_error(bench, (hf_verdict)rc, hf_last_error(), count);
    }
    completion_leave(&bench->completion);
    pthread_mutex_unlock(&bench->completion.lock);
}

static void on_commands_done(void *user, hf_results *results)
{
    struct caller *caller = user;
    struct bench *bench = caller->bench;
    uint64_t took_ns = clock_now_ns() - caller->begin_ns;
    pthread_mutex_lock(&bench->completion.lock);
    histogram_record(&bench->latency, took_ns);
    for (size_t i = 0; i < results->count; i++) {
        const hf_result *result = &results->items[i];
        if (result->verdict == HF_OK) {
            bench->acknowledged++;
        } else {
            count_error(bench, result->verdict, result->message, 1);
        }
    }
    pthread_mutex_unlock(&bench->completion.lock);
    hf_free(results);
    caller_advance(caller);
}

/* Deducts, releases or abandons each order that was reserved. */
static void on_checkouts_reserved(void *user, hf_results *results)
{
    struct caller *caller = user;
    struct bench *bench = caller->bench;
    size_t count = 0;
    pthread_mutex_lock(&bench->completion.lock);
    for (size_t i = 0; i < results->count; i++) {
        uint64_t roll = random_below(&caller->random, 100);
        if (results->items[i].verdict != HF_OK) {
            count_error(bench, results->items[i].verdict, results->items[i].message, 1);
        } else if (roll < CHECKOUT_PAID_PERCENT) {
            /* `reacquire` lets the sale succeed even if the hold has expired. */
            caller->closing_commands[count++] = (hf_command){
                .kind = HF_DEDUCT, .order_id = caller->order_ids[i], .reacquire = true};
        } else if (roll < CHECKOUT_PAID_PERCENT + CHECKOUT_CANCELLED_PERCENT) {
            caller->closing_commands[count++] =
                (hf_command){.kind = HF_RELEASE, .order_id = caller->order_ids[i]};
        } else {
            bench->acknowledged++; /* abandoned: the checkout is complete without a second call */
        }
    }
    /* If a second call follows, on_commands_done records the latency of both calls together. */
    if (count == 0) {
        histogram_record(&bench->latency, clock_now_ns() - caller->begin_ns);
    }
    pthread_mutex_unlock(&bench->completion.lock);
    hf_free(results);
    if (count == 0) {
        caller_advance(caller);
        return;
    }
    int rc = hf_submit(bench->cli->client, caller->closing_commands, count, NULL, on_commands_done,
                       caller);
    if (rc < 0) {
        caller_end(caller, rc, count);
    }
}

static void on_reads_done(void *user, hf_stock_list *list)
{
    struct caller *caller = user;
    struct bench *bench = caller->bench;
    uint64_t took_ns = clock_now_ns() - caller->begin_ns;
    pthread_mutex_lock(&bench->completion.lock);
    histogram_record(&bench->latency, took_ns);
    if (list->verdict != HF_OK) {
        count_error(bench, list->verdict, list->message, (uint64_t)bench->batch);
    }
    for (size_t i = 0; list->verdict == HF_OK && i < list->count; i++) {
        if (list->items[i].verdict == HF_OK) {
            bench->acknowledged++;
        } else {
            count_error(bench, list->items[i].verdict, list->items[i].stock.sku, 1);
        }
    }
    pthread_mutex_unlock(&bench->completion.lock);
    hf_free(list);
    caller_advance(caller);
}

static size_t order_lines(const struct bench *bench)
{
    return bench->workload == WORKLOAD_CHECKOUT ? CHECKOUT_LINES : 1;
}

/* Formats the SKU with this zero-based rank in the distribution. Rank 0 is bench-0000001. */
static void format_sku(char sku[SKU_BYTES], size_t rank)
{
    snprintf(sku, SKU_BYTES, "bench-%07zu", rank + 1);
}

static void draw_skus(struct caller *caller, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        format_sku(caller->skus[i],
                   distribution_draw(&caller->bench->distribution, &caller->random));
    }
}

/* Generates a random UUID. The "4" in the format is its version, and 0x8000 sets its variant. */
static void draw_uuid(char id[ORDER_ID_BYTES], struct random *random)
{
    uint64_t high = random_next(random);
    uint64_t low = random_next(random);
    snprintf(id, ORDER_ID_BYTES, "%08x-%04x-4%03x-%04x-%012" PRIx64, (unsigned)(high >> 32),
             (unsigned)(high >> 16 & 0xffff), (unsigned)(high & 0xfff),
             (unsigned)(0x8000 | low >> 50), low & UINT64_C(0xffffffffffff));
}

static int submit_reads(struct caller *caller)
{
    size_t count = (size_t)caller->bench->batch;
    draw_skus(caller, count);
    const hf_call_options stale = {.consistency = HF_STALE,
                                   .min_log_index = caller->bench->setup_log_index};
    return hf_submit_get_stocks(caller->bench->cli->client, caller->keys, count,
                                caller->bench->reads_stale ? &stale : NULL, on_reads_done, caller);
}

static int submit_reserves(struct caller *caller)
{
    struct bench *bench = caller->bench;
    size_t count = (size_t)bench->batch;
    bool is_checkout = bench->workload == WORKLOAD_CHECKOUT;
    draw_skus(caller, count * order_lines(bench));
    for (size_t i = 0; i < count; i++) {
        if (is_checkout) {
            draw_uuid(caller->order_ids[i], &caller->random);
        } else {
            snprintf(caller->order_ids[i], ORDER_ID_BYTES,
                     "bench-%016" PRIx64 "-%" PRIu32 "-%" PRIu64, bench->run_id, caller->number,
                     caller->next_order++);
        }
    }
    return hf_submit(bench->cli->client, caller->commands, count, NULL,
                     is_checkout ? on_checkouts_reserved : on_commands_done, caller);
}

/* Sends the caller's next call, or ends the caller if the time is up. The lock must not be held. */
static void caller_send(struct caller *caller)
{
    int rc = 0;
    struct bench *bench = caller->bench;
    bool is_finished = caller->begin_ns >= bench->end_ns;
    if (!is_finished) {
        bool reads = (int64_t)random_below(&caller->random, 100) < bench->reads_percent;
        rc = reads ? submit_reads(caller) : submit_reserves(caller);
    }
    if (is_finished || rc < 0) {
        caller_end(caller, rc, (uint64_t)bench->batch);
    }
}

/* Schedules the caller's next call. Returns true if the start time is in the future. The caller is
 * then queued, and the main thread will send the call. */
static bool schedule_call(struct caller *caller, uint64_t now_ns)
{
    struct bench *bench = caller->bench;
    double interval_ns = 1e9 * (double)bench->batch / (double)bench->rate;
    pthread_mutex_lock(&bench->completion.lock);
    /* All callers share one schedule, in which call number n starts n intervals after the start. */
    caller->begin_ns = bench->start_ns + (uint64_t)((double)bench->scheduled_calls++ * interval_ns);
    bool is_early = caller->begin_ns > now_ns && caller->begin_ns < bench->end_ns;
    if (is_early) {
        caller->next_waiting = NULL;
        *bench->waiting_end = caller;
        bench->waiting_end = &caller->next_waiting;
    }
    pthread_mutex_unlock(&bench->completion.lock);
    return is_early;
}

/* Starts the caller's next call, either now or, with --rate, at its scheduled time. */
static void caller_advance(struct caller *caller)
{
    caller->begin_ns = clock_now_ns();
    if (caller->bench->rate == 0 || !schedule_call(caller, caller->begin_ns)) {
        caller_send(caller);
    }
}

/* Sends the queued calls that are due. Returns the nanoseconds to wait before checking again. */
static uint64_t send_due_calls(struct bench *bench)
{
    while (true) {
        uint64_t now_ns = clock_now_ns();
        pthread_mutex_lock(&bench->completion.lock);
        struct caller *caller = bench->waiting;
        /* wait_ns becomes 0 only if the first caller in the queue is due. That caller is then
         * removed from the queue. */
        uint64_t wait_ns = RATE_POLL_NS;
        if (caller != NULL) {
            wait_ns = caller->begin_ns > now_ns ? caller->begin_ns - now_ns : 0;
        }
        if (wait_ns == 0) {
            bench->waiting = caller->next_waiting;
            if (bench->waiting == NULL) {
                bench->waiting_end = &bench->waiting;
            }
        }
        pthread_mutex_unlock(&bench->completion.lock);
        if (wait_ns > 0) {
            return wait_ns < RATE_POLL_NS ? wait_ns : RATE_POLL_NS;
        }
        caller_send(caller);
    }
}

/* ---- setup ---- */

static bool set_stock_batch(struct bench *bench, size_t first, size_t count)
{
    hf_request *requests = memory_alloc(count * sizeof *requests);
    char (*skus)[SKU_BYTES] = memory_alloc(count * sizeof *skus);
    for (size_t i = 0; i < count; i++) {
        format_sku(skus[i], first + i);
        requests[i] = (hf_request)HF_REQUEST(HF_SET_STOCK);
        requests[i].command.sku = skus[i];
        requests[i].command.quantity = STOCK_UNITS;
        requests[i].reactivate = true;
        request_drop_new_flags(bench->cli, &requests[i]);
    }
    hf_results *results;
    hf_verdict verdict = CLI_CALL(
        bench->cli, hf_execute_requests(bench->cli->client, requests, count, NULL, &results));
    if (verdict < 0) {
        cli_fail_call(bench->cli, verdict, results->items[0].message, &results->items[0]);
    } else if (verdict != HF_OK) {
        cli_fail(bench->cli, EXIT_CODE_REFUSED, "cannot set the initial stock: %s: %s",
                 hf_verdict_name(verdict), hf_verdict_text(verdict));
    }
    bench->setup_log_index = verdict == HF_OK ? results->items[count - 1].log_index : 0;
    hf_free(results);
    free(requests);
    free(skus);
    return verdict == HF_OK;
}

static bool set_stocks(struct bench *bench)
{
    size_t total = (size_t)bench->sku_count;
    for (size_t first = 0; first < total; first += STOCKS_PER_CALL) {
        size_t left = total - first;
        progress_show(first, total, readable_plural(total, "stock level set", "stock levels set"));
        if (!set_stock_batch(bench, first, left < STOCKS_PER_CALL ? left : STOCKS_PER_CALL)) {
            return false;
        }
    }
    return true;
}

static void caller_init(struct caller *caller, struct bench *bench, size_t number)
{
    size_t batch = (size_t)bench->batch;
    size_t lines = order_lines(bench);
    int64_t default_ttl_ms = bench->workload == WORKLOAD_CHECKOUT ? CHECKOUT_TTL_MS : 0;
    *caller = (struct caller){
        .bench = bench,
        .number = (uint32_t)number,
        .random = {bench->run_id + number},
        .commands = memory_zalloc(batch * sizeof *caller->commands),
        .closing_commands = memory_zalloc(batch * sizeof *caller->closing_commands),
        .keys = memory_zalloc(batch * sizeof *caller->keys),
        .order_ids = memory_zalloc(batch * sizeof *caller->order_ids),
        .lines = memory_zalloc(batch * lines * sizeof *caller->lines),
        .skus = memory_zalloc(batch * lines * sizeof *caller->skus),
    };
    /* The lines, keys and commands point into `skus` and `order_ids`. Each call only rewrites those
     * strings. */
    for (size_t i = 0; i < batch * lines; i++) {
        caller->lines[i] = (hf_line){.sku = caller->skus[i], .quantity = 1};
    }
    for (size_t i = 0; i < batch; i++) {
        caller->keys[i].sku = caller->skus[i];
        caller->commands[i] = (hf_command){
            .kind = HF_RESERVE,
            .order_id = caller->order_ids[i],
            .lines = &caller->lines[i * lines],
            .line_count = lines,
            .ttl_ms = bench->ttl_ms != 0 ? bench->ttl_ms : default_ttl_ms,
        };
    }
}

static void caller_free(struct caller *caller)
{
    free(caller->commands);
    free(caller->closing_commands);
    free(caller->lines);
    free(caller->skus);
    free(caller->keys);
    free(caller->order_ids);
}

/* ---- running ---- */

/* Runs all callers. Returns the seconds from the start of the first call to the end of the last. */
static double run_callers(struct bench *bench)
{
    size_t count = (size_t)(bench->clients * bench->inflight);
    struct caller *callers = memory_alloc(count * sizeof *callers);
    for (size_t i = 0; i < count; i++) {
        caller_init(&callers[i], bench, i);
    }
    completion_init(&bench->completion, count);
    bench->waiting_end = &bench->waiting;
    bench->start_ns = clock_now_ns();
    bench->end_ns = bench->start_ns + (uint64_t)bench->duration_ms * UINT64_C(1000000);
    for (size_t i = 0; i < count; i++) {
        caller_advance(&callers[i]);
    }
    bool is_finished;
    uint64_t shown_s = UINT64_MAX;
    do {
        if (bench->rate > 0) {
            const struct timespec pause = {.tv_nsec = (long)send_due_calls(bench)};
            nanosleep(&pause, NULL);
        }
        pthread_mutex_lock(&bench->completion.lock);
        is_finished = completion_wait_ms(&bench->completion, bench->rate > 0 ? 0 : PROGRESS_MS);
        pthread_mutex_unlock(&bench->completion.lock);
        uint64_t done_s = (clock_now_ns() - bench->start_ns) / UINT64_C(1000000000);
        if (done_s != shown_s) {
            uint64_t total_s = (uint64_t)bench->duration_ms / 1000;
            progress_show(done_s, total_s, readable_plural(total_s, "second", "seconds"));
            shown_s = done_s;
        }
    } while (!is_finished);
    double seconds = (double)(clock_now_ns() - bench->start_ns) / 1e9;
    completion_destroy(&bench->completion);
    for (size_t i = 0; i < count; i++) {
        caller_free(&callers[i]);
    }
    free(callers);
    return seconds;
}

static void print_summary(const struct bench *bench, double seconds)
{
    const struct statistic statistics[] = {
        {"ops_per_s", (double)bench->acknowledged / seconds, 1},
        {"p50_ms", histogram_percentile_ms(&bench->latency, 50), 3},
        {"p99_ms", histogram_percentile_ms(&bench->latency, 99), 3},
        {"p999_ms", histogram_percentile_ms(&bench->latency, 99.9), 3},
        {"max_ms", histogram_max_ms(&bench->latency), 3},
        {"errors", (double)bench->errors, 0},
        {"seconds", seconds, 3},
    };
    summary_print(bench->cli, statistics, sizeof statistics / sizeof *statistics);
}

static void run(struct bench *bench)
{
    struct cli *cli = bench->cli;
    if (getrandom(&bench->run_id, sizeof bench->run_id, 0) != sizeof bench->run_id) {
        cli_fail(cli, EXIT_CODE_USAGE, "cannot generate a run id: %s", strerror(errno));
        return;
    }
    if (!cli_connect(cli) || (!bench->reuses_stock && !set_stocks(bench))) {
        return;
    }
    distribution_make(&bench->distribution, (enum distribution_kind)bench->distribution_kind,
                      (uint32_t)bench->sku_count);
    double seconds = run_callers(bench);
    distribution_free(&bench->distribution);
    progress_clear();
    if (bench->errors > 0) {
        enum exit_code code =
            bench->acknowledged > 0 ? EXIT_CODE_DONE : exit_code_of(bench->first_error);
        cli_fail(cli, code, "%" PRIu64 " %s; first error: %s", bench->errors,
                 readable_plural(bench->errors, "error", "errors"), bench->first_error_text.text);
    }
    print_summary(bench, seconds);
}

/* Checks the limits on --clients, --inflight and --batch multiplied together. The parser has
 * already checked each option on its own. */
static bool check_load(const struct bench *bench, struct error *error)
{
    int64_t calls = bench->clients * bench->inflight;
    return (calls <= LIMIT_LOAD_CALLERS ||
            error_set(error, "--clients times --inflight must not exceed %d",
                      LIMIT_LOAD_CALLERS)) &&
           (calls * bench->batch <= LIMIT_LOAD_COMMANDS ||
            error_set(error, "--clients times --inflight times --batch must not exceed %d",
                      LIMIT_LOAD_COMMANDS));
}

static struct bench bench = {
    .batch = 1, .clients = 64, .inflight = 1, .sku_count = 1000, .duration_ms = 10000};

static void run_bench(struct cli *cli)
{
    struct error error;
    bench.cli = cli;
    if (!check_load(&bench, &error)) {
        cli_usage_error(cli, error.text);
    } else {
        run(&bench);
    }
    cli_disconnect(cli);
}

const struct subcommand bench_subcommand = {
    .name = "bench",
    .title = "Measure throughput and latency",
    .summary = "Measure throughput and latency by placing orders. Sets the stock of the SKUs "
               "bench-0000001, ... and leaves its orders in the ledger.",
    .details = "The reserve workload reserves one unit per order. The checkout workload reserves "
               "three SKUs under a random UUID, and then deducts 80% of the orders, releases 10% "
               "and lets 10% expire. A whole checkout counts as one operation.\n\n"
               "--inflight sets the number of concurrent calls per client, and --batch the "
               "number of commands per call. A refused command counts as an error.",
    .examples = "holdfast bench --clients 16 --duration 30s\n"
                "holdfast bench --workload checkout --skus 2000000 --duration 1m\n",
    .options = OPTIONS(
        CHOICE_OPTION("workload", &bench.workload, "W", workload_names,
                      "Kind of order: reserve or checkout"),
        NUMBER_OPTION("batch", &bench.batch, "B", 1, LIMIT_BATCH_COMMANDS, "Commands per call"),
        NUMBER_OPTION("clients", &bench.clients, "C", 1, LIMIT_LOAD_CALLERS,
                      "Number of independent clients"),
        NUMBER_OPTION("inflight", &bench.inflight, "I", 1, LIMIT_LOAD_CALLERS,
                      "Concurrent calls per client"),
        NUMBER_OPTION("skus", &bench.sku_count, "N", 1, LIMIT_LOAD_SKUS,
                      "Number of SKUs to order from"),
        FLAG_OPTION("keep-stock", &bench.reuses_stock, "Use the stock that an earlier run has set"),
        DURATION_OPTION("ttl", &bench.ttl_ms, 1000, INT64_C(86400000) * LIMIT_TTL_DAYS,
                        "Duration of each hold (default: 20s for a checkout, else default_ttl)"),
        CHOICE_OPTION("distribution", &bench.distribution_kind, "D", distribution_names,
                      "SKU distribution: uniform, zipf (exponent 0.99) or hot (one SKU)"),
        DURATION_OPTION("duration", &bench.duration_ms, 100, INT64_C(24) * 3600 * 1000,
                        "Length of the run, such as 30s or 5m"),
        NUMBER_OPTION("rate", &bench.rate, "R", 0, LIMIT_LOAD_RATE,
                      "Operations per second; 0 means unlimited"),
        NUMBER_OPTION("reads", &bench.reads_percent, "PCT", 0, 100,
                      "Percentage of calls that read a stock level"),
        FLAG_OPTION("stale", &bench.reads_stale, "Use stale reads, spread over all nodes")),
    .run = run_bench,
};
