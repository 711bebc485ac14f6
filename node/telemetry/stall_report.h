/*
 * stall_report.h - reports stalls, and the changes of leader that they cause, in the node's status
 * and log. raft/stall.c and core/fitness.c detect them.
 */
#ifndef NODE_STALL_REPORT_H
#define NODE_STALL_REPORT_H

#include "core/core.h"

/* The events that have been logged. */
struct stall_report {
    bool is_stalled;
    uint64_t resignations;
    uint64_t step_down_ms;
};

/* Returns how long the log or the state has been stalled, or 0 if neither is. */
uint64_t stall_report_ms(const struct core *core);
/* Returns true, and sets `message`, if the log or the state is stalled. */
[[nodiscard]] bool stall_report_describe(const struct core *core, struct error *message);
/* Sets `message` if this node is a leader whose commands make no progress. */
void stall_report_describe_commands(const struct core *core, struct error *message);
/* Sets `message` if a leader has recently stepped down. */
void stall_report_describe_step_down(const struct core *core, struct error *message);
/* Logs the changes since the last call. */
void stall_report_log(struct stall_report *report, const struct core *core);

#endif
