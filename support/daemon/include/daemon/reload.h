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
/* Moves the reloadable options from `fresh` into `running` (option_holds.h). Logs each warning in
 * `doubts`, and then one line that lists the applied changes and those that need a restart. */
void reload_tell(struct told *running, struct told *fresh, const struct option_doubts *doubts);

#endif
