/* run_summary.h - prints a human-readable summary of a run to stdout. */
#ifndef JEPSEN_RUN_SUMMARY_H
#define JEPSEN_RUN_SUMMARY_H

#include "check.h"
#include "run.h"

void summary_print(const struct run_options *options, const struct run_result *result,
                   const struct history *history, const struct analysis *analysis);

#endif
