/*
 * node_loop.c - the work that a node does in each event-loop iteration, and its periodic upkeep.
 *
 * A command passes through a node as follows:
 * - A handler gives the command to the core (pending_call.c).
 * - At the end of the event-loop iteration, on_iteration_end submits the queued commands as one
 *   entry.
 * - The replica calls node_env.c to write the entry and to replicate it.
 * - Once a majority has the entry, the core applies it to the ledger and answers the calls.
 */
#include <assert.h>
#include <time.h>

#include "fatal.h"
#include "node_internal.h"
#include "query/report_reuse.h"
#include "services/member_view.h"

/* Maximum CPU time that one event-loop iteration should use. A longer iteration delays heartbeats,
 * log writes and clients. */
#define ITERATION_MAX_CPU_MS 50

/* Wakes the event loop when a Raft timeout is due. on_iteration_end handles the timeout later,
 * after the iteration has read its messages. If the timeout were handled here, a node that was
 * busy could conclude that its peers are silent while their messages are still unread. */
static void on_replica_timer(uv_timer_t *timer)
{
    /* The timeout is still due, so rearm the timer to keep the loop from blocking in poll. With a
     * delay of 0, libuv before 1.45 would rerun this callback in an endless loop. */
    uv_timer_start(timer, on_replica_timer, 1, 0);
}

/* Sets the timer to the replica's next timeout, never earlier (rule 14 in
 * docs/internals/replication.md). If reads or Watch events are pending, the timer fires
 * immediately. */
static void arm_replica_timer(struct node *node)
{
    uint64_t now = node_now_ms();
    uint64_t next = core_next_ms(node->core);
    if (watch_service_has_work(&node->watches)) {
        next = now;
    } else if (node->prefetch.running > 0 && next <= now) {
        /* The core has an entry to apply, but that entry is waiting for its prefetch. Use a
         * delay of 1 ms, so that the loop does not spin. The thread pool wakes the loop when the
         * prefetch ends. */
        next = now + 1;
    }
    uv_update_time(node->loop);
    uv_timer_start(&node->replica_timer, on_replica_timer, next > now ? next - now : 0, 0);
}

/* Returns the CPU time of this thread. It excludes time spent waiting for a processor or for the
 * disk. */
static uint64_t thread_cpu_ns(void)
{
    struct timespec time;
    int rc = clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    assert(rc == 0);
    return (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_nsec;
}

/* Records the duration of an event-loop iteration, and logs a warning if it was slow. An iteration
 * that takes a third of the election timeout puts the leadership at risk. One that uses
 * ITERATION_MAX_CPU_MS of CPU time indicates a bug. The warning shows both elapsed and CPU time, so
 * that an operator can tell the cases apart. */
static void record_iteration(struct node *node, uint64_t since, uint64_t now)
{
    durations_add(&node->metrics.iterations, 1000 * (now - since));
    /* Reading the CPU time is a system call, so do it at most once a millisecond. */
    if (now == node->cpu_sampled_ms) {
        return;
    }
    node->cpu_sampled_ms = now;
    uint64_t cpu_ns = thread_cpu_ns();
    uint64_t cpu_ms = (cpu_ns - node->metrics.loop_cpu_ns) / 1000000;
    node->metrics.loop_cpu_ns = cpu_ns;
    bool is_slow =
        now - since >= node->options->election_timeout_ms / 3 || cpu_ms >= ITERATION_MAX_CPU_MS;
    /* Warn at most once a second. */
    if (is_slow && now - node->reported.slow_iteration_ms >= 1000) {
        node->reported.slow_iteration_ms = now;
        log_warning("slow-turn", LOG_NUMBER("ms", now - since), LOG_NUMBER("cpu_ms", cpu_ms));
    }
}

static void on_iteration_end(uv_check_t *iteration_check)
{
    struct node *node = iteration_check->data;
    struct error error;
    if (node->closing > 0) {
        return;
    }
    uint64_t since = uv_now(node->loop); /* when this iteration polled for events */
    /* If a follower has just finished a log write, send its acknowledgement now, before
     * core_end_iteration applies the previous entry (answer_first.h). */
    if (answer_first_end_if_written(&node->answer_first)) {
        transport_flush(node->peers.transport);
    }
    node_must("replication", core_end_iteration(node->core, &error), &error);
    node->requests.checks = (struct state_attempt){0};
    read_prefetch_poll(&node->requests.prefetch);
    cluster_changes_poll(&node->cluster.changes);
    watch_service_run(&node->watches);
    arm_replica_timer(node);
    if (node->stopping.state == STOPPING_TRANSFERRING &&
        stopping_poll(&node->stopping, node->core)) {
        node_begin_drain(node);
    } else if (node->stopping.state == STOPPING_DRAINING) {
        stopping_transfer_while_draining(&node->stopping, node->core);
    }
    record_iteration(node, since, node_now_ms());
}

static void on_log_written(void *context, uint64_t generation, uint64_t last_index)
{
    struct node *node = context;
    struct error error;
    if (node->closing == 0) {
        answer_first_written(&node->answer_first);
        node_must("replication", core_log_written(node->core, generation, last_index, &error),
                  &error);
    }
}

static void on_log_failed(void *, const struct error *error)
{
    log_fatal("log", error->text);
}

static void check_siblings(struct node *node)
{
    sibling_check_upkeep(&node->siblings);
    transport_set_suspended(node->peers.transport, node->siblings.state != SIBLING_CHECK_PASSED);
}

static void on_upkeep(uv_timer_t *timer)
{
    struct node *node = timer->data;
    struct error error;
    node_must(
        "manifest",
        cluster_guard_learn_predecessor(&node->guard, node->core, node->peers.transport, &error),
        &error);
    stall_report_log(&node->reported.stall, node->core);
    port_probes_upkeep(&node->probes);
    check_siblings(node);
    node_update_health(node);
    peers_sync_leader(&node->peers);
    node_must("replication", core_upkeep(node->core, &error), &error);
    peers_sync_members(&node->peers);
    peers_compare_logs(&node->peers);
    snapshot_service_log(&node->reported.snapshots, node->core);
    scrubber_upkeep(&node->scrubber, node->options->scrub_interval_ms,
                    node->options->scrub_rate_bytes);
    segment_watch_upkeep(&node->segment_watch, node->core);
    if (cluster_is_remote(&node->peers)) {
        standby_contact_upkeep(&node->contact, node->core);
    }
    watch_service_upkeep(&node->watches);
    report_reuse_upkeep(node->requests.reports, core_now_ms(node->core));
    table_service_upkeep(&node->tables);
    hot_skus_upkeep(admission_hot_skus(node->ledger.admission), node_now_ms());
    hot_skus_upkeep(node->requests.hot_reads, node_now_ms());
    certificates_poll(&node->certificates, node_now_ms());
    access_upkeep(&node->access, node_now_ms());
}

bool node_start_core(struct node *node, struct error *error)
{
    const struct log_writer_events events = {
        .context = node, .written = on_log_written, .failed = on_log_failed};
    node->log_writer = log_writer_open(node->loop, core_log(node->core), &events, error);
    return node->log_writer != NULL && core_start(node->core, error);
}

void node_start_loop(struct node *node)
{
    uv_loop_t *loop = node->loop;
    uv_timer_init(loop, &node->replica_timer);
    uv_timer_init(loop, &node->upkeep_timer);
    uv_check_init(loop, &node->iteration_check);
    node->replica_timer.data = node;
    node->upkeep_timer.data = node;
    node->iteration_check.data = node;
    peers_sync_members(&node->peers);
    check_siblings(node);
    uv_check_start(&node->iteration_check, on_iteration_end);
    uv_timer_start(&node->upkeep_timer, on_upkeep, CORE_UPKEEP_MS, CORE_UPKEEP_MS);
    arm_replica_timer(node);
    node->metrics.loop_cpu_ns = thread_cpu_ns();
}
