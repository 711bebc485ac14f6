/*
 * reload.h - the steps and log messages that all servers share when they reload their options on
 * SIGHUP.
 */
#ifndef DAEMON_RELOAD_H
#define DAEMON_RELOAD_H

#include "daemon/option_sources.h"

/* Logs why the new configuration was rejected. Still reopens log_file, which may have been rotated.
 * log_file is NULL for stderr. */
void reload_refuse(const char *log_file, const struct error *why);
/* Moves the reloadable options from `fresh` into `running` (option_report.h). Logs each warning in
 * `warnings`, and then one line that lists the applied changes and those that need a restart. */
void reload_report(struct raw_options *running, struct raw_options *fresh,
                   const struct option_warnings *warnings);

#endif
