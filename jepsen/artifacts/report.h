/* report.h - analyzes a stored run from its history.edn, its test.edn and its nodes' logs. */
#ifndef JEPSEN_REPORT_H
#define JEPSEN_REPORT_H

#include "run_directory.h"

/* The values are the program's exit codes. */
enum report_status {
    REPORT_VALID = 0,
    REPORT_INVALID = 1,
    REPORT_UNREADABLE = 2, /* the run's files could not be read or written */
    REPORT_UNKNOWN = 3
};

/* Prints one line per checker to stdout, followed by the checker's findings. */
void report_print_checks(const struct analysis *analysis);
/* Analyzes the run in `directory` and prints the checkers' results. Also writes results.edn, the
 * timeline and the plots, unless `dry` is true. Sets `error` if it returns REPORT_UNREADABLE. */
enum report_status report_run(const char *directory, bool dry, struct error *error);

#endif
