/*
 * run_workload.c - runs a workload against an existing cluster and analyzes the history.
 *
 *   run-workload --endpoints HOST:PORT,... --workload NAME --store DIR [--time SECONDS] [--clients
 * N]
 *           [--rate OPERATIONS_A_SECOND] [--stocks N] [--timeout MS] [--seed N] [--resends]
 *
 * The program injects no faults. To test with faults, cause them by hand and repair them before the
 * time is up. The workload creates new stock levels and orders, whose names include the seed. DIR
 * must be empty or not exist. SIGINT or SIGTERM ends the load early.
 *
 * The exit status is 0 for valid, 1 for invalid, 2 if the test could not run, and 3 for unknown.
 */
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>

#include <holdfast/holdfast.h>

#include "base/limits.h"
#include "base/released.h"
#include "clock.h"
#include "load.h"
#include "report.h"

struct arguments {
    const char *endpoints;
    const char *workload;
    const char *store;
    uint64_t time_s;
    uint64_t clients;
    uint64_t rate;
    uint64_t stocks;
    uint64_t timeout_ms;
    uint64_t seed;
    bool resends;
};

static int usage(void)
{
    fprintf(stderr, "usage: run-workload --endpoints HOST:PORT,... --workload NAME --store DIR\n"
                    "               [--time SECONDS] [--clients N] [--rate OPERATIONS_A_SECOND]\n"
                    "               [--stocks N] [--timeout MS] [--seed N] [--resends]\n"
                    "workloads:\n");
    for (const struct workload *const *each = workloads; *each != NULL; each++) {
        fprintf(stderr, "  %-12s %s\n", (*each)->name, (*each)->help);
    }
    return REPORT_UNREADABLE;
}

static bool read_number(const char *name, const char *text, uint64_t maximum, uint64_t *number)
{
    char *end;
    errno = 0;
    unsigned long long read = strtoull(text, &end, 10);
    if (errno != 0 || end == text || *end != '\0' || text[0] == '-' || read > maximum) {
        fprintf(stderr, "run-workload: --%s %s: expected a number from 0 to %" PRIu64 "\n", name,
                text, maximum);
        return false;
    }
    *number = read;
    return true;
}

static bool read_arguments(int argc, char **argv, struct arguments *arguments)
{
    static const struct option options[] = {
        {"endpoints", required_argument, NULL, 'e'},
        {"workload", required_argument, NULL, 'w'},
        {"store", required_argument, NULL, 'd'},
        {"time", required_argument, NULL, 't'},
        {"clients", required_argument, NULL, 'c'},
        {"rate", required_argument, NULL, 'r'},
        {"stocks", required_argument, NULL, 'k'},
        {"timeout", required_argument, NULL, 'm'},
        {"seed", required_argument, NULL, 's'},
        {"resends", no_argument, NULL, 'R'},
        {NULL, 0, NULL, 0},
    };
    bool ok = true;
    int at = 0;
    while (ok) {
        int c = getopt_long(argc, argv, "", options, &at);
        if (c == -1) {
            break;
        }
        const char *name = options[at].name;
        switch (c) {
        case 'e':
            arguments->endpoints = optarg;
            break;
        case 'w':
            arguments->workload = optarg;
            break;
        case 'd':
            arguments->store = optarg;
            break;
        case 't':
            ok = read_number(name, optarg, 86400, &arguments->time_s);
            break;
        case 'c':
            ok = read_number(name, optarg, LOAD_CLIENTS, &arguments->clients);
            break;
        case 'r':
            ok = read_number(name, optarg, 1000000, &arguments->rate);
            break;
        case 'k':
            ok = read_number(name, optarg, WORKLOAD_STOCKS, &arguments->stocks);
            break;
        case 'm':
            ok = read_number(name, optarg, 600000, &arguments->timeout_ms);
            break;
        case 's':
            ok = read_number(name, optarg, UINT32_MAX, &arguments->seed);
            break;
        case 'R':
            arguments->resends = true;
            break;
        default:
            ok = false;
            break;
        }
    }
    return ok && optind == argc && arguments->endpoints != NULL && arguments->workload != NULL &&
           arguments->store != NULL;
}

/* ---- the run ---- */

/* Returns false if the cluster's ledger version is older than the checkers require. It asks only
 * the first endpoint, and passes if that is unreachable, because the other nodes may be serving. */
static bool check_ledger_version(const struct arguments *arguments, struct error *error)
{
    hf_options options;
    hf_status *status = NULL;
    hf_options_init(&options);
    options.endpoints = arguments->endpoints;
    options.timeout_ms = (uint32_t)arguments->timeout_ms;
    hf_client *client = hf_client_open(&options);
    char first[LIMIT_ADDRESS_BYTES + 1];
    snprintf(first, sizeof first, "%.*s", (int)strcspn(arguments->endpoints, ","),
             arguments->endpoints);
    bool is_older = client != NULL && hf_get_status(client, first, NULL, &status) == HF_OK &&
                    status->ledger_version < RELEASED_LEDGER_VERSION;
    if (is_older) {
        error_set(error,
                  "the ledger has version %u, but the checkers need version %u; run holdfast "
                  "cluster upgrade --to %u",
                  status->ledger_version, RELEASED_LEDGER_VERSION, RELEASED_LEDGER_VERSION);
    }
    hf_free(status);
    hf_client_close(client);
    return !is_older;
}

static const char *endpoints_of(void *context, uint32_t)
{
    const struct arguments *arguments = context;
    return arguments->endpoints;
}

/* Each client counts as a host of its own, and so has its own connections. */
static struct load_role role_of(void *context, uint32_t client_number)
{
    const struct arguments *arguments = context;
    return (struct load_role){.host = client_number,
                              .resends = arguments->resends && client_number % 2 == 1};
}

/* Waits for `time_s` seconds, or until SIGINT or SIGTERM arrives. All threads block these
 * signals. */
static void wait_for_timeout_or_signal(uint64_t time_s)
{
    sigset_t stop_signals;
    sigemptyset(&stop_signals);
    sigaddset(&stop_signals, SIGINT);
    sigaddset(&stop_signals, SIGTERM);
    int64_t until_ns = clock_now_ns() + (int64_t)time_s * 1000000000;
    for (;;) {
        int64_t left_ns = until_ns - clock_now_ns();
        if (left_ns <= 0) {
            return;
        }
        struct timespec left = {left_ns / 1000000000, left_ns % 1000000000};
        if (sigtimedwait(&stop_signals, NULL, &left) > 0) {
            return;
        }
    }
}

static void block_signals(void)
{
    sigset_t stop_signals;
    sigemptyset(&stop_signals);
    sigaddset(&stop_signals, SIGINT);
    sigaddset(&stop_signals, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &stop_signals, NULL);
}

/* Writes the run's parameters to test.edn. Each note is a key with either a text or, if the text is
 * NULL, a number. */
static bool write_test(const struct arguments *arguments, const struct workload *workload,
                       struct error *error)
{
    const struct store_note notes[] = {
        {"name", workload->name, 0},
        {"workload", workload->name, 0},
        {"endpoints", arguments->endpoints, 0},
        {"seed", NULL, (int64_t)arguments->seed},
        {"time-s", NULL, (int64_t)arguments->time_s},
        {"clients", NULL, (int64_t)arguments->clients},
        {"rate", NULL, (int64_t)arguments->rate},
        {"timeout-ms", NULL, (int64_t)arguments->timeout_ms},
        {"resends", NULL, arguments->resends},
    };
    struct check_options options = check_options_default();
    if (workload->configure_checks != NULL) {
        workload->configure_checks(&options);
    }
    return store_write_test(arguments->store, notes, sizeof notes / sizeof *notes, &options, error);
}

/* Runs all phases of the load: the setup, `time_s` seconds of operations, and the final reads. */
static bool run_load(struct load *load, uint64_t time_s, struct error *error)
{
    if (!load_begin(load, error)) {
        return error_wrap(error, "begin");
    }
    if (!load_start(load, error)) {
        return false;
    }
    wait_for_timeout_or_signal(time_s);
    bool stopped = load_stop(load, error);
    fprintf(stderr, "%" PRIu64 " operations; reading everything\n", load_operations(load));
    return stopped && (load_end(load, error) || error_wrap(error, "end"));
}

static bool run(struct arguments *arguments, const struct workload *workload, struct error *error)
{
    if (!check_ledger_version(arguments, error)) {
        return false;
    }
    if (mkdir(arguments->store, 0755) != 0 && errno != EEXIST) {
        return error_set(error, "%s: can't be created: %s", arguments->store, strerror(errno));
    }
    struct buffer path = {0};
    buffer_printf(&path, "%s/history.edn%c", arguments->store, '\0');
    struct recorder *recorder = recorder_open((const char *)path.data, error);
    buffer_free(&path);
    if (recorder == NULL) {
        return false;
    }
    struct load_options options = {
        .workload = workload,
        .recorder = recorder,
        .endpoints = endpoints_of,
        .role = role_of,
        .context = arguments,
        .client_count = (uint32_t)arguments->clients,
        .stock_count = (uint32_t)arguments->stocks,
        .rate = (uint32_t)arguments->rate,
        .timeout_ms = (uint32_t)arguments->timeout_ms,
        .seed = arguments->seed,
    };
    struct load *load = load_open(&options, error);
    bool ok = load != NULL && write_test(arguments, workload, error) &&
              run_load(load, arguments->time_s, error);
    load_close(load);
    struct error close_error;
    if (!recorder_close(recorder, &close_error) && ok) {
        *error = close_error;
        ok = false;
    }
    return ok;
}

int main(int argc, char **argv)
{
    struct arguments arguments = {.time_s = 10, .clients = 8, .timeout_ms = 5000};
    uint32_t seed;
    if (getrandom(&seed, sizeof seed, 0) != (ssize_t)sizeof seed) {
        perror("run-workload: getrandom");
        return REPORT_UNREADABLE;
    }
    arguments.seed = seed;
    if (!read_arguments(argc, argv, &arguments)) {
        return usage();
    }
    const struct workload *workload = workload_find(arguments.workload);
    if (workload == NULL) {
        fprintf(stderr, "run-workload: unknown workload %s\n", arguments.workload);
        return usage();
    }
    block_signals();
    struct error error;
    bool ok = run(&arguments, workload, &error);
    if (!ok) {
        fprintf(stderr, "run-workload: %s\n", error.text);
        return REPORT_UNREADABLE;
    }
    enum report_status status = report_run(arguments.store, false, &error);
    if (status == REPORT_UNREADABLE) {
        fprintf(stderr, "run-workload: %s\n", error.text);
    }
    return (int)status;
}
