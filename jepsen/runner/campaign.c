/*
 * campaign.c - a campaign is a series of fault-injection test runs. This file executes each run in
 * a child process, collects its result through shared memory, and prints the totals at the end.
 *
 * SIGINT and SIGTERM are forwarded to the current run, and end the campaign after that run. A run
 * that is killed by a signal counts as RUN_FAILED.
 */
#include "campaign.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <unistd.h>

#include "clock.h"
#include "directory.h"
#include "schedule.h"

struct totals {
    uint32_t runs;
    uint32_t
        fault_counts[CHAOS_CHOSEN_MAX]; /* how often each nemesis ran, as in struct run_result */
    uint64_t operations;
    uint64_t answered;
    uint64_t unknown;
    uint64_t faults;
    int64_t longest_ms;
    uint64_t resumptions;
};

/* The directories of the most recent valid runs, oldest first. */
struct retained {
    char *directories[CAMPAIGN_KEPT];
    uint32_t count;
};

static volatile sig_atomic_t interrupted;
static volatile sig_atomic_t child_pid; /* pid of the current run, or 0 */

/* Forwards the signal to the current run. A signal from the terminal also reaches the run directly,
 * and the run treats both deliveries as one signal (interrupt.h). */
static void on_signal(int number)
{
    int saved = errno;
    interrupted = 1;
    if (child_pid > 0) {
        kill(child_pid, number);
    }
    errno = saved;
}

/* Executes one run in a child process. Signals are blocked during the fork so that none is lost. */
static enum run_status run_child(const struct run_options *options, struct run_result *result)
{
    sigset_t stop_signals;
    sigset_t before;
    int status;
    sigemptyset(&stop_signals);
    sigaddset(&stop_signals, SIGINT);
    sigaddset(&stop_signals, SIGTERM);
    sigprocmask(SIG_BLOCK, &stop_signals, &before);
    fflush(NULL);
    pid_t parent = getpid();
    pid_t child = fork();
    if (child == 0) {
        signal(SIGINT, SIG_DFL);
        signal(SIGTERM, SIG_DFL);
        /* Make the kernel kill this process if its parent dies. The run's sandbox ends with this
         * process. */
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        /* The parent may have died before the prctl call took effect. */
        if (getppid() != parent) {
            _exit((int)RUN_FAILED);
        }
        sigprocmask(SIG_SETMASK, &before, NULL);
        exit((int)run_execute(options, result));
    }
    child_pid = child;
    sigprocmask(SIG_SETMASK, &before, NULL);
    if (child < 0) {
        fprintf(stderr, "chaos: cannot start a process for a run: %s\n", strerror(errno));
        return RUN_FAILED;
    }
    while (waitpid(child, &status, 0) < 0) {
        if (errno != EINTR) {
            fprintf(stderr, "chaos: the run can't be waited for: %s\n", strerror(errno));
            return RUN_FAILED;
        }
    }
    child_pid = 0;
    if (!WIFEXITED(status) || WEXITSTATUS(status) > (int)RUN_UNKNOWN) {
        /* An exit status of 128 + N reports signal N, as in a shell. */
        fprintf(stderr, "chaos: the run ended by signal %d\n",
                WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status) - 128);
        return RUN_FAILED;
    }
    return (enum run_status)WEXITSTATUS(status);
}

/* Remembers the directory of a valid run, and deletes the oldest if there are too many. */
static void retain_directory(struct retained *retained, const char *directory)
{
    struct error error;
    if (retained->count == CAMPAIGN_KEPT) {
        if (!directory_remove(retained->directories[0], &error)) {
            fprintf(stderr, "chaos: %s\n", error.text);
        }
        free(retained->directories[0]);
        retained->count--;
        memmove(retained->directories, retained->directories + 1,
                retained->count * sizeof *retained->directories);
    }
    retained->directories[retained->count++] = memory_strdup(directory);
}

static void add_result(struct totals *totals, const struct run_result *result)
{
    totals->runs++;
    totals->operations += result->operations;
    totals->answered += result->answered;
    totals->unknown += result->unknown;
    totals->faults += result->faults;
    totals->resumptions += result->resumptions;
    if (result->longest_ms > totals->longest_ms) {
        totals->longest_ms = result->longest_ms;
    }
    for (uint32_t i = 0; i < CHAOS_CHOSEN_MAX; i++) {
        totals->fault_counts[i] += result->fault_counts[i];
    }
}

/* Prints how many of the selected nemeses (fault injectors) have run, and names those that have
 * not. */
static void print_nemesis_coverage(const struct totals *totals, const struct chaos_options *options)
{
    uint32_t covered = 0;
    const char *before = "; not: ";
    for (uint32_t i = 0; i < options->nemesis_count; i++) {
        if (totals->fault_counts[i] > 0) {
            covered++;
        }
    }
    printf("nemeses: %u of %u", covered, options->nemesis_count);
    for (uint32_t i = 0; i < options->nemesis_count; i++) {
        if (totals->fault_counts[i] == 0) {
            printf("%s%s", before, options->nemeses[i]->name);
            before = ", ";
        }
    }
    printf("\n");
}

static void print_totals(const struct totals *totals, const struct chaos_options *options,
                         int64_t took_ms, enum run_status status)
{
    /* Indexed by enum run_status. */
    static const char *const summaries[] = {"all valid", "the last one invalid",
                                            "the last one could not run", "the last one unknown"};
    printf("\n%u runs in %" PRId64 " s: %" PRIu64 " operations, %" PRIu64 " answered, %" PRIu64
           " of unknown outcome, %" PRIu64 " faults, longest recovery %" PRId64 " ms; %s\n",
           totals->runs, took_ms / 1000, totals->operations, totals->answered, totals->unknown,
           totals->faults, totals->longest_ms, summaries[status]);
    printf("workloads: %u of %u\n",
           totals->runs < options->workload_count ? totals->runs : options->workload_count,
           options->workload_count);
    if (totals->resumptions > 0) {
        printf("consumers of events: ended and resumed %" PRIu64 " times\n", totals->resumptions);
    }
    if (options->nemesis_count > 0) {
        print_nemesis_coverage(totals, options);
    }
}

static bool fresh_seed(uint64_t *seed)
{
    uint32_t random; /* only 32 bits, so that the seed is easy to type */
    if (getrandom(&random, sizeof random, 0) != (ssize_t)sizeof random) {
        fprintf(stderr, "chaos: cannot generate a seed: %s\n", strerror(errno));
        return false;
    }
    *seed = random;
    return true;
}

/* Executes the run with the zero-based index `number`. */
static enum run_status run_one(const struct chaos_options *options, uint32_t number,
                               struct run_result *result, struct retained *retained)
{
    struct run_options run = {
        .chaos = options,
        .workload = options->workloads[number % options->workload_count],
        .seed = options->seed + number,
    };
    *result = (struct run_result){.operations = 0}; /* in case the child dies before setting it */
    enum run_status status = run_child(&run, result);
    if (status == RUN_VALID && options->soak_ms > 0) {
        retain_directory(retained, result->directory);
    }
    return status;
}

enum run_status campaign_execute(const struct chaos_options *given)
{
    struct chaos_options options = *given;
    struct totals totals = {0};
    struct retained retained = {.count = 0};
    struct sigaction action = {.sa_handler = on_signal};
    int64_t began_ms = clock_now_ms();
    enum run_status status = RUN_VALID;
    struct run_result *result =
        mmap(NULL, sizeof *result, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (!options.seed_given && !fresh_seed(&options.seed)) {
        return RUN_FAILED;
    }
    if (result == MAP_FAILED || sigaction(SIGINT, &action, NULL) != 0 ||
        sigaction(SIGTERM, &action, NULL) != 0) {
        fprintf(stderr, "chaos: %s\n", strerror(errno));
        return RUN_FAILED;
    }
    bool run_again = true;
    for (uint32_t number = 0; run_again; number++) {
        status = run_one(&options, number, result, &retained);
        add_result(&totals, result);
        /* Start the next run with the kinds of fault that have been injected least often. */
        options.first_count = schedule_least_run(options.nemeses, totals.fault_counts,
                                                 options.nemesis_count, options.first);
        if (status != RUN_VALID || interrupted != 0) {
            run_again = false;
        } else if (options.soak_ms > 0) {
            run_again = clock_now_ms() - began_ms < options.soak_ms;
        } else {
            run_again = number + 1 < options.workload_count;
        }
    }
    if (options.soak_ms > 0 || options.workload_count > 1) {
        print_totals(&totals, &options, clock_now_ms() - began_ms, status);
    }
    for (uint32_t i = 0; i < retained.count; i++) {
        free(retained.directories[i]);
    }
    munmap(result, sizeof *result);
    return status;
}
