/*
 * storm.c - executes a fault schedule. The schedule is a list of timed acts, such as starting a
 * fault, stopping one, or checking the cluster's health. A storm is a period with active faults,
 * and a nemesis is the code that injects one kind of fault.
 *
 * storm_run performs each act when it is due. Between acts, it calls the periodic callback of each
 * active fault. When the time is up, it stops all faults that are still active.
 *
 * A slow act delays all later ones, and storms that would then begin after the end of the run
 * are skipped. The first fault always runs. A fault that has begun keeps its planned length, so
 * that a busy machine does not make the fault too short to matter.
 *
 * Each fault has its own random generator. It is copied into storm->context before each call of
 * the nemesis, and copied back after `start` and `tick`.
 *
 * As a return value in this file, STORM_OVER means only that nothing went wrong. The run may still
 * continue.
 */
#include "storm.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "clock.h"
#include "interrupt.h"

/* Longest wait between two checks for an interrupt or for a node that has exited. */
#define POLL_INTERVAL_MS 1000
/* How long the run continues after a node exits unexpectedly, so that clients observe the
 * effects. */
#define RUN_AFTER_EXIT_MS 5000

static void record(struct storm *storm, const char *prefix, const char *name, struct bytes value)
{
    struct buffer fault = {0};
    buffer_printf(&fault, "%s%s", prefix, name);
    recorder_add(storm->recorder, (struct event){
                                      .type = EVENT_INFO,
                                      .function = FUNCTION_FAULT,
                                      .process = EVENT_NEMESIS,
                                      .fault = buffer_bytes(&fault),
                                      .fault_value = value,
                                  });
    buffer_free(&fault);
}

/* Prints a fault that is about to begin, with its time in the history. */
static void print_start(const struct storm *storm, const struct nemesis *nemesis)
{
    printf("%7.1f s  %-24s %s\n", (double)recorder_now_ns(storm->recorder) / 1e9, nemesis->name,
           nemesis->help);
    fflush(stdout);
}

/* Starts a fault. The event is recorded twice: before the action, and after it with a
 * description of what was done. `stop` and `finish_all` do the same. */
static bool start(struct storm *storm, const struct act *act, struct error *error)
{
    const struct nemesis *nemesis = act->nemesis;
    struct buffer value = {0};
    assert(storm->active_count < sizeof storm->active_fault / sizeof *storm->active_fault);
    struct active_fault *active_fault = &storm->active_fault[storm->active_count];
    *active_fault = (struct active_fault){.nemesis = nemesis, .random = act->random};
    storm->context.random = active_fault->random;
    storm->context.is_opening = act->is_opening;
    print_start(storm, nemesis);
    record(storm, "start-", nemesis->name, bytes_of(NULL, 0));
    bool ok = nemesis->start(&storm->context, &active_fault->state, &value, error);
    active_fault->random = storm->context.random;
    if (ok) {
        storm->active_count++;
        record(storm, "start-", nemesis->name, buffer_bytes(&value));
    }
    buffer_free(&value);
    return ok || error_wrap(error, "%s can't be started", nemesis->name);
}

static bool stop(struct storm *storm, const struct nemesis *nemesis, struct error *error)
{
    struct buffer value = {0};
    uint32_t at = 0;
    while (at < storm->active_count && storm->active_fault[at].nemesis != nemesis) {
        at++;
    }
    assert(at < storm->active_count);
    struct active_fault active_fault = storm->active_fault[at];
    storm->active_fault[at] = storm->active_fault[--storm->active_count];
    storm->context.random = active_fault.random;
    record(storm, "stop-", nemesis->name, bytes_of(NULL, 0));
    bool ok = nemesis->stop(&storm->context, active_fault.state, &value, error);
    record(storm, "stop-", nemesis->name, buffer_bytes(&value));
    buffer_free(&value);
    if (ok && nemesis->finish != NULL) {
        assert(storm->unfinished_count < sizeof storm->unfinished / sizeof *storm->unfinished);
        storm->unfinished[storm->unfinished_count++] = active_fault;
    }
    return ok || error_wrap(error, "%s can't be stopped", nemesis->name);
}

/* Calls `finish` for each stopped fault that has one, in the order in which the faults were
 * stopped. */
static bool finish_all(struct storm *storm, struct error *error)
{
    bool ok = true;
    for (uint32_t i = 0; i < storm->unfinished_count && ok; i++) {
        struct active_fault *active_fault = &storm->unfinished[i];
        struct buffer value = {0};
        storm->context.random = active_fault->random;
        record(storm, "finish-", active_fault->nemesis->name, bytes_of(NULL, 0));
        ok = active_fault->nemesis->finish(&storm->context, active_fault->state, &value, error);
        record(storm, "finish-", active_fault->nemesis->name, buffer_bytes(&value));
        buffer_free(&value);
    }
    storm->unfinished_count = 0;
    return ok;
}

static enum storm_end record_not_healthy(struct storm *storm, const struct error *error)
{
    struct buffer value = {0};
    buffer_printf(&value, "{:why ");
    event_write_string(&value, bytes_of_string(error->text));
    buffer_printf(&value, "}");
    record(storm, "", "not-healthy", buffer_bytes(&value));
    buffer_free(&value);
    return STORM_NOT_HEALTHY;
}

/* Returns true if nodes are allowed to exit on their own, because a fault with `nodes_may_exit` is
 * active or not yet finished. */
static bool is_exit_allowed(const struct storm *storm)
{
    bool allowed = false;
    for (uint32_t i = 0; i < storm->active_count; i++) {
        allowed = allowed || storm->active_fault[i].nemesis->nodes_may_exit;
    }
    for (uint32_t i = 0; i < storm->unfinished_count; i++) {
        allowed = allowed || storm->unfinished[i].nemesis->nodes_may_exit;
    }
    return allowed;
}

static enum storm_end report_exited(struct storm *storm, struct error *error)
{
    error_set(error, "node %u exited unexpectedly with status %d; see its log", storm->exited_id,
              storm->exited_status);
    return record_not_healthy(storm, error);
}

/* Checks for a node that has exited unexpectedly. Returns STORM_OVER until RUN_AFTER_EXIT_MS
 * after the exit was noticed, and then STORM_NOT_HEALTHY. The node's id is saved because a later
 * fault may restart the node. */
static enum storm_end check_for_exited(struct storm *storm, struct error *error)
{
    struct nodes *nodes = storm->context.nodes;
    if (storm->exited_id == 0 && !is_exit_allowed(storm)) {
        uint32_t id = nodes_last(nodes);
        while (id > 0 && !nodes_exited_on_its_own(nodes, id)) {
            id--;
        }
        if (id != 0) {
            storm->exited_id = id;
            storm->exited_status = nodes_exit_status(nodes, id);
            storm->exited_at_ms = clock_now_ms();
        }
    }
    if (storm->exited_id == 0 || clock_now_ms() - storm->exited_at_ms < RUN_AFTER_EXIT_MS) {
        return STORM_OVER;
    }
    return report_exited(storm, error);
}

bool storm_end_nodes(struct storm *storm, struct error *error)
{
    struct nodes *nodes = storm->context.nodes;
    for (uint32_t id = 1; id <= nodes_last(nodes); id++) {
        enum node_process_state process_state = nodes_state(nodes, id);
        if (process_state == NODE_GONE || process_state == NODE_ABSENT) {
            continue;
        }
        if (!nodes_terminate(nodes, id, error)) {
            return false;
        }
        if (process_state == NODE_DOWN || nodes_exit_status(nodes, id) != 0) {
            struct error reason;
            error_set(&reason, "node %u exited %s with status %d; see its log", id,
                      process_state == NODE_DOWN ? "unexpectedly" : "on request",
                      nodes_exit_status(nodes, id));
            (void)record_not_healthy(storm, &reason);
        }
    }
    return true;
}

/* Stops all active faults, even if some fail to stop. Reports the first error. */
static bool stop_all(struct storm *storm, struct error *error)
{
    bool ok = true;
    while (storm->active_count > 0) {
        struct error this_error;
        if (!stop(storm, storm->active_fault[storm->active_count - 1].nemesis, &this_error) && ok) {
            *error = this_error;
            ok = false;
        }
    }
    return ok;
}

static bool tick_faults(struct storm *storm, struct error *error)
{
    for (uint32_t i = 0; i < storm->active_count; i++) {
        struct active_fault *active_fault = &storm->active_fault[i];
        if (active_fault->nemesis->tick != NULL) {
            storm->context.random = active_fault->random;
            if (!active_fault->nemesis->tick(&storm->context, active_fault->state, error)) {
                return error_wrap(error, "%s cannot continue", active_fault->nemesis->name);
            }
            active_fault->random = storm->context.random;
        }
    }
    return true;
}

enum storm_end storm_wait_healthy(struct storm *storm, bool ignore_interrupt, struct error *error)
{
    assert(storm->active_count == 0);
    if (!finish_all(storm, error)) {
        return record_not_healthy(storm, error);
    }
    int64_t until_ms = clock_now_ms() + storm->healthy_limit_ms;
    while (!nodes_wait_healthy(storm->context.nodes, POLL_INTERVAL_MS, error)) {
        if (!ignore_interrupt && interrupt_received()) {
            return STORM_INTERRUPTED;
        }
        if (clock_now_ms() > until_ms) {
            struct error reason;
            error_set(&reason, "for %u s: %.400s", storm->healthy_limit_ms / 1000, error->text);
            return record_not_healthy(storm, &reason);
        }
        if (check_for_exited(storm, error) != STORM_OVER) {
            return STORM_NOT_HEALTHY;
        }
    }
    return storm->exited_id == 0 ? STORM_OVER : report_exited(storm, error);
}

static enum storm_end perform(struct storm *storm, const struct act *act, struct error *error)
{
    uint32_t responded;
    switch (act->kind) {
    case ACT_HEALTH:
        return storm_wait_healthy(storm, false, error);
    case ACT_DIGESTS:
        return digests_read(&storm->digests, &responded, error) ? STORM_OVER : STORM_BROKEN;
    case ACT_START:
        return start(storm, act, error) ? STORM_OVER : STORM_BROKEN;
    case ACT_STOP:
        return stop(storm, act->nemesis, error) ? STORM_OVER : STORM_BROKEN;
    }
    abort();
}

/* Waits until `until_ms`, and meanwhile calls the periodic callbacks of the active faults. */
static enum storm_end wait_until(struct storm *storm, int64_t until_ms, struct error *error)
{
    while (clock_now_ms() < until_ms) {
        int64_t left_ms = until_ms - clock_now_ms();
        bool should_tick = storm->active_count > 0 && left_ms > NEMESIS_TICK_MS;
        int64_t wait_ms = left_ms;
        if (should_tick) {
            wait_ms = NEMESIS_TICK_MS;
        } else if (left_ms > POLL_INTERVAL_MS) {
            wait_ms = POLL_INTERVAL_MS;
        }
        if (interrupt_wait(wait_ms)) {
            return STORM_INTERRUPTED;
        }
        if ((should_tick && !tick_faults(storm, error)) ||
            recorder_failed(storm->recorder, error)) {
            return STORM_BROKEN;
        }
        if (check_for_exited(storm, error) != STORM_OVER) {
            return STORM_NOT_HEALTHY;
        }
    }
    return interrupt_received() ? STORM_INTERRUPTED : STORM_OVER;
}

enum storm_end storm_run(struct storm *storm, const struct schedule *schedule, int64_t time_ms,
                         struct error *error)
{
    int64_t began_ms = clock_now_ms();
    int64_t total_delay_ms = 0;
    bool has_started_fault = false;
    struct error stop_error;
    enum storm_end end = STORM_OVER;
    for (uint32_t i = 0; end == STORM_OVER && i < schedule->count; i++) {
        const struct act *act = &schedule->acts[i];
        int64_t due_ms = act->at_ms + total_delay_ms;
        /* After the end of the run, continue only with the first fault, or an active storm. */
        if (due_ms > time_ms && has_started_fault && storm->active_count == 0) {
            break;
        }
        has_started_fault = has_started_fault || act->kind == ACT_START;
        end = wait_until(storm, began_ms + due_ms, error);
        if (end == STORM_OVER) {
            end = perform(storm, act, error);
        }
        int64_t overrun_ms = clock_now_ms() - began_ms - due_ms;
        total_delay_ms += overrun_ms > 0 ? overrun_ms : 0;
    }
    if (end == STORM_OVER) {
        end = wait_until(storm, began_ms + time_ms, error);
    }
    if (!stop_all(storm, &stop_error) && end != STORM_BROKEN) {
        *error = stop_error;
        end = STORM_BROKEN;
    }
    return end;
}
