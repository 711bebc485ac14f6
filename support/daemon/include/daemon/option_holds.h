/*
 * option_holds.h - prints the effective options for --check-config, and compares them with a new
 * configuration after SIGHUP.
 */
#ifndef DAEMON_OPTION_HOLDS_H
#define DAEMON_OPTION_HOLDS_H

#include "base/bytes.h"
#include "daemon/option_sources.h"

/* Prints all options to stdout in configuration file format, each with its source. Derived values
 * are included if they were filled in with told_set. */
void told_print(const struct told *told);

/* The differences that a reload found. Both strings are NUL-terminated, and may be empty. */
struct option_news {
    struct buffer changed; /* applied changes: "log-level: info -> debug, ..." */
    struct buffer waiting; /* changed options that need a restart: "data, tls" */
};

/* Compares the newly read options with the running ones, and moves the reloadable values into
 * `running`. Other options keep their running values, so their changes are reported again on the
 * next reload. */
void told_renew(struct told *running, struct told *fresh, struct option_news *news);
void option_news_free(struct option_news *news);

#endif
