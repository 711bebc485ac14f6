/*
 * option_report.h - prints the effective options for --check-config, and compares them with a new
 * configuration after SIGHUP.
 */
#ifndef DAEMON_OPTION_REPORT_H
#define DAEMON_OPTION_REPORT_H

#include "base/bytes.h"
#include "daemon/option_sources.h"

/* Prints all options to stdout in configuration file format, each with its source. Derived values
 * are included if they were filled in with raw_options_set_default. */
void raw_options_print(const struct raw_options *raw_options);

/* The differences that a reload found. Both strings are NUL-terminated, and may be empty. */
struct option_changes {
    struct buffer changed; /* applied changes: "log-level: info -> debug, ..." */
    struct buffer waiting; /* changed options that need a restart: "data, tls" */
};

/* Compares the newly read options with the running ones, and moves the reloadable values into
 * `running`. Other options keep their running values, so their changes are reported again on the
 * next reload. */
void raw_options_reload(struct raw_options *running, struct raw_options *fresh,
                        struct option_changes *changes);
void option_changes_free(struct option_changes *changes);

#endif
