/* process_metrics.h - the standard process metrics that every server exports to Prometheus. */
#ifndef DAEMON_PROCESS_METRICS_H
#define DAEMON_PROCESS_METRICS_H

#include "base/metrics_text.h"

/* Writes the process's start time, CPU time and resident memory. started_ms is in Unix time. */
void process_write_metrics(struct metrics_text *text, int64_t started_ms);

#endif
