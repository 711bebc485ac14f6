/*
 * option_holds.h - what holds of all options, each with the place that it comes from: for people
 * who check a configuration (--check-config), and for a program that reads it again (SIGHUP).
 */
#ifndef DAEMON_OPTION_HOLDS_H
#define DAEMON_OPTION_HOLDS_H

#include "base/bytes.h"
#include "daemon/option_sources.h"

/* Prints them to stdout, in the form of a configuration file. What follows from something else is
 * there if told_set has filled it in. */
void told_print(const struct told *told);

/* What a second reading brings. */
struct option_news {
    struct buffer changed; /* "log-level: info -> debug, ..."; "" for none, as the next */
    struct buffer waiting; /* "data, tls": they have changed, and need a restart */
};

/* Holds a new reading against what runs: rows that reload go over, the others stay as they are, and
 * are told again the next time. */
void told_renew(struct told *running, struct told *fresh, struct option_news *news);
void option_news_free(struct option_news *news);

#endif
