/* stall_report.c - see stall_report.h. */
#include "stall_report.h"

#include <inttypes.h>

#include "daemon/log.h"

bool stall_report_describe(const struct core *core, struct error *message)
{
    uint64_t stalled_ms = replica_stalled_ms(core->replica);
    if (stalled_ms != 0) {
        error_set(message, "a write to %s has been pending for %" PRIu64 " s; check the disk",
                  data_directory_log_path(core->directory), stalled_ms / 1000);
    }
    return stalled_ms != 0;
}

void stall_report_log(struct stall_report *report, const struct core *core)
{
    struct error message;
    const struct stall_report now = {stall_report_describe(core, &message),
                                     replica_resignations(core->replica)};
    if (now.resignations != report->resignations) {
        log_warning("resigned",
                    LOG_TEXT("message", "this node gave up leadership, because its disk "
                                        "is much slower than those of its followers"));
    }
    if (now.is_stalled && !report->is_stalled) {
        log_error("disk-stalled", LOG_TEXT("message", message.text));
    } else if (!now.is_stalled && report->is_stalled) {
        log_info("disk-resumed", LOG_TEXT("message", "the pending write has completed"));
    }
    *report = now;
}
