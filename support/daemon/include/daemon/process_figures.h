/*
 * process_figures.h - what every program that serves tells Prometheus of its process.
 */
#ifndef DAEMON_PROCESS_FIGURES_H
#define DAEMON_PROCESS_FIGURES_H

#include "base/metrics_text.h"

/* started_ms: Unix time. */
void process_tell(struct metrics_text *text, int64_t started_ms);

#endif
