/*
 * config_check.h - implements --check-config, which tests whether a node would start with the given
 * options.
 *
 * The check creates and locks no directory and occupies no port, so it does not disturb a node that
 * is running with the same options.
 */
#ifndef NODE_CONFIG_CHECK_H
#define NODE_CONFIG_CHECK_H

#include "options.h"

/* Checks options that have passed options_read and identity_find. On failure, returns false and
 * sets the error that a start would report. */
[[nodiscard]] bool config_check(const struct node_options *options, struct error *error);

#endif
