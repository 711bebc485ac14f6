/*
 * run.c - executes one run, in these steps:
 * 1. Create the run's directory, write test.edn, and enter the sandbox.
 * 2. Start the recorder, the network and the nodes, and wait for a healthy cluster.
 * 3. Set the initial stock, run the load and the faults, and wait for recovery.
 * 4. Add further rounds if the history is too small for a verdict.
 * 5. Read the final state and the digests, stop the nodes, and save their disks.
 * 6. Analyze the history and print the summary.
 *
 * A testbed error, such as missing root privileges or a node that cannot be started, results in
 * RUN_FAILED and a message. The recorded history is still analyzed, and RUN_INVALID takes
 * precedence over RUN_FAILED. A cluster that does not recover in time is not a testbed error. It is
 * recorded in the history, and makes the run invalid.
 *
 * A nemesis injects one kind of fault, and a storm is a group of overlapping faults. The stage
 * consists of the network, the nodes and the clients that generate the load.
 */
#include "run.h"

#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "clock.h"
#include "directory.h"
#include "faults.h"
#include "interrupt.h"
#include "linearizability/order_rules.h"
#include "programs.h"
#include "provenance.h"
#include "run_directory.h"
#include "run_summary.h"
#include "sandbox.h"
#include "shortfall.h"
#include "stage.h"
#include "storm.h"

/* Time allowed for recovery after a fault. Installing a snapshot can be slow. */
#define HEALTHY_LIMIT_MS  90000
#define DIGEST_TIMEOUT_MS 30000
/* First process number of the digest clients, far above the numbers that the load uses. */
#define FIRST_DIGEST_PROCESS 1000000000u
#define DIGEST_TRIES         5
#define POLL_INTERVAL_MS     20
#define ROUND_MS             10000 /* length of an extension round; enough for at least one storm */

struct run {
    const struct run_options *options;
    struct run_result *result;
    struct chaos_options chaos; /* the options, minus nemeses that this machine cannot run */
    struct programs programs;
    struct recorder *recorder;
    struct stage stage;
    struct storm storm;
    atomic_uint processes;
    struct check_options check;
    struct buffer name;
    char history_path[PATH_MAX + 16];
    struct error error; /* the first error */
    bool failed;
};

static bool fail(struct run *run, const struct error *error)
{
    if (!run->failed) {
        run->failed = true;
        run->error = *error;
    }
    return false;
}

/* ---- setup ---- */

static bool write_test(struct run *run, struct error *error)
{
    const struct chaos_options *chaos = &run->chaos;
    struct provenance provenance;
    struct buffer command_line = {0};
    struct buffer faults = {0};
    char seed[32];
    provenance_find(&provenance, run->programs.node, chaos->planted);
    chaos_options_write(&command_line, run->options->chaos, run->options->workload,
                        run->options->seed);
    /* Appending "" with length 1 adds the terminating NUL. */
    buffer_append(&command_line, "", 1);
    for (uint32_t i = 0; i < chaos->nemesis_count; i++) {
        buffer_printf(&faults, "%s%s", i > 0 ? "," : "", chaos->nemeses[i]->name);
    }
    buffer_append(&faults, "", 1);
    /* Write the seed as a string, because it may be too large for an EDN integer. */
    snprintf(seed, sizeof seed, "%" PRIu64, run->options->seed);
    const struct store_note notes[] = {
        {"name", (const char *)run->name.data, 0},
        {"command", (const char *)command_line.data, 0},
        {"workload", run->options->workload->name, 0},
        {"nemeses", (const char *)faults.data, 0},
        {"seed", seed, 0},
        {"nodes", NULL, chaos->node_count},
        {"clients", NULL, chaos->client_count},
        {"rate", NULL, chaos->rate},
        {"time-ms", NULL, chaos->time_ms},
        {"planted", chaos->planted != NULL ? chaos->planted : "", 0},
        {"program", run->programs.node, 0},
        {"program-version", provenance.version, 0},
        {"program-sha256", provenance.sha256, 0},
        {"disk-faults", run->programs.disk_faults, 0},
        {"faketime", run->programs.faketime, 0},
        {"commit", provenance.commit, 0},
        {"kernel", provenance.kernel, 0},
        {"cpus", NULL, sysconf(_SC_NPROCESSORS_ONLN)},
    };
    bool ok = store_write_test(run->result->directory, notes, sizeof notes / sizeof *notes,
                               &run->check, error);
    buffer_free(&command_line);
    buffer_free(&faults);
    return ok;
}

/* Sets the checker options. A conclusive run needs at least 100 + planned / 5 operations, where
 * `planned` is --time multiplied by --rate. If the run has nemeses, it also needs at least one
 * fault. The linearizability search keeps its default limit of one minute. */
static void set_check_options(struct run *run)
{
    run->check = check_options_default();
    run->check.min_operations = (uint64_t)(run->chaos.time_ms / 1000) * run->chaos.rate / 5 + 100;
    if (run->options->workload->read != NULL) { /* some clients only read */
        run->check.min_commands = run->check.min_operations / 2;
    }
    run->check.min_faults = run->chaos.nemesis_count > 0 ? 1 : 0;
    if (run->options->workload->configure_checks != NULL) {
        run->options->workload->configure_checks(&run->check);
    }
}

static bool prepare(struct run *run, struct error *error)
{
    run->chaos = *run->options->chaos;
    run->chaos.seed = run->options->seed;
    chaos_options_name(&run->name, run->options->chaos, run->options->workload);
    buffer_append(&run->name, "", 1);
    if (!programs_find(&run->programs, &run->chaos, error) ||
        !programs_check_nemeses(&run->chaos, &run->programs, error) ||
        !directory_make(run->chaos.store, (const char *)run->name.data, run->result->directory,
                        error)) {
        return false;
    }
    set_check_options(run);
    return write_test(run, error);
}

static bool open_recorder(struct run *run, struct error *error)
{
    snprintf(run->history_path, sizeof run->history_path, "%s/history.edn", run->result->directory);
    run->recorder = recorder_open(run->history_path, error);
    return run->recorder != NULL;
}

/* Returns the path of libfaketime if `clock` is true, and otherwise that of the disk fault
 * library. Returns NULL if no selected nemesis needs the library, because preloading changes the
 * program under test. */
static const char *library_to_preload(const struct run *run, bool clock)
{
    const char *library = clock ? run->programs.faketime : run->programs.disk_faults;
    for (uint32_t i = 0; i < run->chaos.nemesis_count; i++) {
        const struct nemesis *nemesis = run->chaos.nemeses[i];
        bool is_needed = clock ? nemesis->needs_clock_faults : nemesis->needs_disk_faults;
        if (is_needed) {
            return library;
        }
    }
    return NULL;
}

static bool open_stage(struct run *run, struct error *error)
{
    struct stage_options options = {
        .chaos = &run->chaos,
        .workload = run->options->workload,
        .recorder = run->recorder,
        .directory = run->result->directory,
        .program = run->chaos.upgrade_from != NULL ? run->chaos.upgrade_from : run->programs.node,
        .disk_faults = library_to_preload(run, false),
        .faketime = library_to_preload(run, true),
        .seed = run->options->seed,
    };
    if (!stage_open(&run->stage, &options, error)) {
        return false;
    }
    run->storm = (struct storm){
        .context = {.network = run->stage.network,
                    .nodes = run->stage.nodes,
                    .first_client_host = run->stage.first_client_host,
                    .client_host_count = run->stage.client_host_count},
        .recorder = run->recorder,
        .digests = {.recorder = run->recorder,
                    .network = run->stage.network,
                    .nodes = run->stage.nodes,
                    .processes = &run->processes,
                    .host = run->stage.first_client_host,
                    .timeout_ms = DIGEST_TIMEOUT_MS,
                    .tls = run->chaos.has_tls ? &run->stage.certificates.clients : NULL},
        .healthy_limit_ms = HEALTHY_LIMIT_MS,
    };
    return true;
}

/* ---- the run ---- */

/* Reads the digests of all nodes at one log index. Retries if a node fails to return one, for
 * example because it had already passed the index. Returns false, which fails the run, if no
 * attempt gets every node's digest. */
static bool read_digests(struct run *run, struct error *error)
{
    uint32_t responded = 0;
    for (uint32_t i = 0; i < DIGEST_TRIES && responded < run->chaos.node_count; i++) {
        if (!digests_read(&run->storm.digests, &responded, error)) {
            return false;
        }
    }
    return responded >= run->chaos.node_count ||
           error_set(error, "only %u of %u nodes returned a state digest at the same log index",
                     responded, run->chaos.node_count);
}

/* Waits for the cluster to become healthy after all faults have stopped. Then lets the load run
 * for two more operations per client, so that the history also shows the recovery from the last
 * storm (group of overlapping faults). */
static enum storm_end wait_for_recovery(struct run *run, struct error *error)
{
    enum storm_end end = storm_wait_healthy(&run->storm, true, error);
    uint64_t enough = load_operations(run->stage.load) + 2 * (uint64_t)run->chaos.client_count;
    int64_t until_ms = clock_now_ms() + run->check.recovery_limit_ms;
    while (end == STORM_OVER && load_operations(run->stage.load) < enough &&
           clock_now_ms() < until_ms) {
        (void)poll(NULL, 0, POLL_INTERVAL_MS);
    }
    return end;
}

/* Injects the faults of one schedule, and waits until the cluster has recovered. */
static enum storm_end run_round(struct run *run, const struct schedule_choice *choice,
                                uint64_t seed, int64_t time_ms, struct error *error)
{
    struct schedule schedule;
    schedule_make(&schedule, choice, seed, time_ms);
    enum storm_end end = storm_run(&run->storm, &schedule, time_ms, error);
    schedule_free(&schedule);
    run->result->interrupted = interrupt_received();
    return end == STORM_OVER || end == STORM_INTERRUPTED ? wait_for_recovery(run, error) : end;
}

/* Adds rounds until the history is large enough for a verdict, or the --extend time has passed. A
 * round only adds to the history, so it cannot hide a violation. */
static enum storm_end extend(struct run *run, struct error *error)
{
    int64_t until_ms = clock_now_ms() + run->chaos.extend_ms;
    /* Generates the seeds of the extra rounds. random_sequence derives independent generators
     * from one seed, and tells them apart by number. schedule.c uses the numbers 1, 2, 3 and so
     * on for the faults, so UINT32_MAX is free. */
    struct random seeds = random_sequence(run->options->seed, UINT32_MAX);
    enum storm_end end = STORM_OVER;
    while (end == STORM_OVER && !run->result->interrupted && clock_now_ms() < until_ms) {
        struct shortfall shortfall;
        (void)recorder_flush(run->recorder);
        if (recorder_failed(run->recorder, error) ||
            !shortfall_find(&shortfall, run->history_path, &run->check, error)) {
            return STORM_BROKEN;
        }
        if (!shortfall.found) {
            break;
        }
        printf("extending by %d s%s: %s\n", ROUND_MS / 1000,
               shortfall.needs_quiet ? " without faults" : "", shortfall.reason.text);
        fflush(stdout);
        const struct schedule_choice choice = {
            .among = run->chaos.nemeses,
            .count = shortfall.needs_quiet ? 0 : run->chaos.nemesis_count,
        };
        end = run_round(run, &choice, random_next(&seeds), ROUND_MS, error);
    }
    return end;
}

/* Reads the final state of the healthy cluster, and stops the nodes. */
static bool finish(struct run *run, struct error *error)
{
    return load_end(run->stage.load, error) && read_digests(run, error) &&
           storm_end_nodes(&run->storm, error);
}

/* Replaces the nodes of --upgrade-from one at a time. The ledger keeps its version. */
static bool replace_nodes(struct run *run, struct error *error)
{
    struct nodes *nodes = run->stage.nodes;
    bool ok = nodes_set_program(nodes, run->programs.node, error);
    for (uint32_t id = 1; ok && id <= nodes_last(nodes); id++) {
        ok = nodes_terminate(nodes, id, error) && nodes_start(nodes, id, error) &&
             nodes_wait_healthy(nodes, HEALTHY_LIMIT_MS, error);
    }
    return ok;
}

/* Raises the ledger by at least one version, while the load runs. */
static bool raise_under_load(struct run *run, struct error *error)
{
    hf_client *client = nodes_operator(run->stage.nodes, error);
    hf_status *status;
    if (client == NULL) {
        return false;
    }
    const char *node = nodes_endpoint(run->stage.nodes, nodes_nth_member(run->stage.nodes, 0));
    bool ok = hf_get_status(client, node, NULL, &status) == HF_OK ||
              error_set(error, "cannot read the ledger version: %.300s", status->message);
    uint32_t version = status->ledger_version;
    hf_free(status);
    if (!ok || !nodes_raise_ledger(run->stage.nodes, version + 1, HEALTHY_LIMIT_MS, error)) {
        return false;
    }
    printf("raised the ledger from version %u after %" PRIu64 " operations\n", version,
           load_operations(run->stage.load));
    fflush(stdout);
    return true;
}

/* Injects faults for --time. With --upgrade-from, half of that time precedes the raise. */
static enum storm_end run_planned(struct run *run, struct error *error)
{
    const struct schedule_choice choice = chaos_options_choice(&run->chaos);
    uint64_t seed = run->options->seed;
    if (run->chaos.upgrade_from == NULL) {
        return run_round(run, &choice, seed, run->chaos.time_ms, error);
    }
    enum storm_end end = run_round(run, &choice, seed, run->chaos.time_ms / 2, error);
    if (end != STORM_OVER || run->result->interrupted) {
        return end;
    }
    return raise_under_load(run, error)
               ? run_round(run, &choice, ~seed, run->chaos.time_ms / 2, error)
               : STORM_BROKEN;
}

static bool run_phases(struct run *run, struct error *error)
{
    struct error stop_error;
    if (storm_wait_healthy(&run->storm, true, error) != STORM_OVER) {
        return error_wrap(error, "the new cluster did not become healthy");
    }
    if (!nodes_raise_ledger(run->stage.nodes, ORDER_RULES_VERSION, HEALTHY_LIMIT_MS, error) ||
        (run->chaos.upgrade_from != NULL && !replace_nodes(run, error)) ||
        !load_begin(run->stage.load, error) || !load_start(run->stage.load, error)) {
        return false;
    }
    enum storm_end end = run_planned(run, error);
    if (end == STORM_OVER) {
        end = extend(run, error);
    }
    if (!load_stop(run->stage.load, &stop_error) && end != STORM_BROKEN) {
        *error = stop_error;
        end = STORM_BROKEN;
    }
    /* If the cluster is unhealthy, skip the final reads, which cannot succeed. That is not a
     * testbed error, and the history already records it. */
    return end == STORM_NOT_HEALTHY || (end == STORM_OVER && finish(run, error));
}

static void print_run_header(const struct run *run)
{
    printf("%s: seed %" PRIu64 ", %u nodes, %u clients, %" PRId64 " s, %u nemeses\n%s\n",
           (const char *)run->name.data, run->options->seed, run->chaos.node_count,
           run->chaos.client_count, run->chaos.time_ms / 1000, run->chaos.nemesis_count,
           run->result->directory);
    fflush(stdout);
}

/* Runs the test and records its history. Stops the nodes at the end, even after an error. */
static void record_history(struct run *run)
{
    struct error error;
    if (!open_recorder(run, &error) || !open_stage(run, &error) || !run_phases(run, &error)) {
        fail(run, &error);
    }
    if (run->stage.load != NULL) {
        run->result->traffic = load_traffic(run->stage.load);
        run->result->joining_reads = stage_joining_reads(&run->stage);
    }
    if (run->stage.nodes != NULL && !stage_end_nodes(&run->stage, &error)) {
        fail(run, &error);
    }
}

/* ---- analysis ---- */

/* Counts how often each nemesis ran. The counts have the same indexes as the nemeses that the user
 * selected (run->options->chaos). That list includes the nemeses that this machine cannot run. */
static void count_faults(struct run *run, const struct history *history)
{
    const struct chaos_options *chaos = run->options->chaos;
    uint32_t count;
    struct fault_window *windows = fault_windows(history, &count);
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t k = 0; k < chaos->nemesis_count; k++) {
            if (bytes_equal(windows[i].name, bytes_of_string(chaos->nemeses[k]->name))) {
                run->result->fault_counts[k]++;
            }
        }
    }
    free(windows);
}

static void fill_result(struct run *run, const struct history *history,
                        const struct analysis *analysis)
{
    struct run_result *result = run->result;
    count_faults(run, history);
    for (uint32_t i = 0; i < analysis->count; i++) {
        const struct check *check = &analysis->checks[i];
        if (strcmp(check->name, "enough") == 0) {
            result->operations = (uint64_t)check_fact(check, "operations");
            result->answered = (uint64_t)(check_fact(check, "ok") + check_fact(check, "refused"));
            result->unknown = (uint64_t)check_fact(check, "unknown");
        } else if (strcmp(check->name, "recovery") == 0) {
            result->faults = (uint32_t)check_fact(check, "faults");
            result->longest_ms = check_fact(check, "longest-ms");
        } else if (strcmp(check->name, "events") == 0) {
            result->resumptions = (uint64_t)check_fact(check, "resumptions");
        }
    }
}

static enum run_status status_of(enum check_verdict verdict)
{
    if (verdict == CHECK_INVALID) {
        return RUN_INVALID;
    }
    return verdict == CHECK_VALID ? RUN_VALID : RUN_UNKNOWN;
}

static enum run_status analyse(struct run *run)
{
    struct error error;
    struct analysis analysis;
    enum run_status status = RUN_FAILED;
    struct history *history = history_load(run->history_path, &error);
    if (history == NULL) {
        fail(run, &error);
        return status;
    }
    printf("analysing %u events\n", history->events);
    fflush(stdout);
    analysis_run(&analysis, history, run->result->directory, &run->check);
    fill_result(run, history, &analysis);
    if (!store_write_results(run->result->directory, (const char *)run->name.data, history,
                             &analysis, &error)) {
        fail(run, &error);
    }
    summary_print(run->options, run->result, history, &analysis);
    status = status_of(analysis.verdict);
    analysis_free(&analysis);
    history_free(history);
    return run->failed && status != RUN_INVALID ? RUN_FAILED : status;
}

static enum run_status run_in_sandbox(struct run *run)
{
    struct error error;
    enum run_status status = RUN_FAILED;
    if (!interrupt_watch(&error)) {
        fail(run, &error);
    } else {
        record_history(run);
        if (run->recorder != NULL && !recorder_close(run->recorder, &error)) {
            fail(run, &error);
        }
        /* Save the disks before the analysis, so that they can be inspected even if it fails. */
        stage_close(&run->stage);
        if (run->recorder != NULL) {
            status = analyse(run);
        }
        if (status == RUN_VALID && !stage_remove_disks(run->result->directory, &error)) {
            fail(run, &error);
        }
    }
    return status;
}

enum run_status run_execute(const struct run_options *options, struct run_result *result)
{
    struct run *run = memory_zalloc(sizeof *run);
    struct error error;
    enum run_status status = RUN_FAILED;
    *result = (struct run_result){.operations = 0};
    run->options = options;
    run->result = result;
    atomic_init(&run->processes, FIRST_DIGEST_PROCESS);
    if (!prepare(run, &error)) {
        fail(run, &error);
    } else {
        print_run_header(run);
        if (!sandbox_enter(&error)) {
            fail(run, &error);
        } else {
            status = run_in_sandbox(run);
        }
    }
    if (run->failed) {
        fflush(stdout);
        fprintf(stderr, "chaos: %s\n", run->error.text);
    }
    buffer_free(&run->name);
    free(run);
    return status;
}
