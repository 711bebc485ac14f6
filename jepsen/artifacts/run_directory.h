/*
 * run_directory.h - the files in a run's directory.
 *
 *   test.edn        The run's parameters. The runner writes this file first.
 *   history.edn     The operations and faults, written during the run (recorder.h).
 *   results.edn     The checkers' results. The same history and test.edn give the same bytes.
 *   timeline.html   The timeline (timeline.h).
 *   *.svg           The plots: latency-raw, latency-quantiles and rate (plot.h).
 *   *.log           The nodes' logs, which the `logs` checker reads.
 */
#ifndef JEPSEN_RUN_DIRECTORY_H
#define JEPSEN_RUN_DIRECTORY_H

#include "check.h"

/* One entry of test.edn: a key with a string or an integer value. */
struct store_note {
    const char *key;  /* an EDN keyword without the colon */
    const char *text; /* NULL if the value is `number` */
    int64_t number;
};

/* Writes the notes and the checker options to test.edn. */
[[nodiscard]] bool store_write_test(const char *directory, const struct store_note *notes,
                                    uint32_t count, const struct check_options *options,
                                    struct error *error);
/* Reads the checker options from test.edn, and uses the defaults for missing ones. Stores the run's
 * :name in *name, which the caller frees. If there is no test.edn, returns the default options and
 * uses `directory` as the name. */
[[nodiscard]] bool store_read_test(const char *directory, struct check_options *options,
                                   char **name, struct error *error);

/* Writes results.edn, the timeline and the plots. */
[[nodiscard]] bool store_write_results(const char *directory, const char *name,
                                       const struct history *history,
                                       const struct analysis *analysis, struct error *error);

#endif
