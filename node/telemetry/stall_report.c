/* stall_report.c - see stall_report.h. */
#include "stall_report.h"

#include <inttypes.h>

#include "daemon/log.h"

#define STEP_DOWN_REPORT_MS 300000
/* To a process that was frozen, its pending writes look as slow as those of a stalled disk. */
#define OR_PAUSE ", and whether the machine was paused"

uint64_t stall_report_ms(const struct core *core)
{
    uint64_t log_ms = replica_stalled_ms(core_replica(core));
    return log_ms != 0 ? log_ms : fitness_state_stalled_ms(core);
}

bool stall_report_describe(const struct core *core, struct error *message)
{
    uint64_t stalled_ms = stall_report_ms(core);
    if (replica_stalled_ms(core_replica(core)) != 0) {
        error_set(message,
                  "a write to %s has been pending for %" PRIu64 " s; check the disk" OR_PAUSE,
                  data_directory_log_path(core_directory(core)), stalled_ms / 1000);
    } else if (stalled_ms != 0) {
        error_set(message,
                  "the state has applied no entry for %" PRIu64
                  " s, although another voter has; check the disk of %s" OR_PAUSE,
                  stalled_ms / 1000, core_config(core)->data);
    }
    return stalled_ms != 0;
}

void stall_report_describe_commands(const struct core *core, struct error *message)
{
    uint64_t stalled_ms = fitness_commands_stalled_ms(core);
    if (stalled_ms != 0) {
        error_set(message,
                  "no pending command has completed for %" PRIu64
                  " s; check the disks and the network of all voters",
                  stalled_ms / 1000);
    }
}

static const char *reason_text(enum step_down_reason reason)
{
    return reason == STEP_DOWN_STATE ? "its state was stalled"
                                     : "no other voter could reach its client port";
}

void stall_report_describe_step_down(const struct core *core, struct error *message)
{
    const struct step_down *last = fitness_last_step_down(core);
    uint64_t age_ms = core_now_ms(core) - last->at_ms;
    if (last->reason != STEP_DOWN_NONE && age_ms < STEP_DOWN_REPORT_MS) {
        error_set(message, "node %" PRIu64 " gave up leadership %" PRIu64 " s ago, because %s",
                  last->node_id, age_ms / 1000, reason_text(last->reason));
    }
}

void stall_report_log(struct stall_report *report, const struct core *core)
{
    struct error message;
    const struct step_down *last = fitness_last_step_down(core);
    const struct stall_report now = {
        .is_stalled = stall_report_describe(core, &message),
        .resignations = replica_resignations(core_replica(core)),
        .step_down_ms = last->node_id == core_node_id(core) ? last->at_ms : report->step_down_ms,
    };
    if (now.is_stalled && !report->is_stalled) {
        log_error("disk-stalled", LOG_TEXT("message", message.text));
    } else if (!now.is_stalled && report->is_stalled) {
        log_info("disk-resumed", LOG_TEXT("message", "the stall has ended"));
    }
    if (now.resignations != report->resignations) {
        log_warning(
            "resigned",
            LOG_TEXT(
                "message",
                "this node gave up leadership, because its disk "
                "is much slower than those of its followers, or because its machine was paused"));
    }
    if (now.step_down_ms != report->step_down_ms) {
        error_set(&message, "this node gave up leadership, because %s", reason_text(last->reason));
        log_warning("resigned", LOG_TEXT("message", message.text));
    }
    *report = now;
}
