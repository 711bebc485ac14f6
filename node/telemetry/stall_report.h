/*
 * stall_report.h - reports a stalled disk in the node's status and log. raft/stall.c detects it.
 */
#ifndef NODE_STALL_REPORT_H
#define NODE_STALL_REPORT_H

#include "core/core.h"

/* The events that have been logged. */
struct stall_report {
    bool is_stalled;
    uint64_t resignations;
};

/* Returns true, and sets `message`, if the disk is stalled. */
bool stall_report_describe(const struct core *core, struct error *message);
/* Logs the changes since the last call. */
void stall_report_log(struct stall_report *report, const struct core *core);

#endif
