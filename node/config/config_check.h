/*
 * config_check.h - --check-config: would a node start as it is told here? Everything is looked at
 * that can be without taking it: no directory is made or locked, no port is in use for it, and a
 * node that runs with the same options is not disturbed.
 */
#ifndef NODE_CONFIG_CHECK_H
#define NODE_CONFIG_CHECK_H

#include "options.h"

/* Of options that were read, and have found their identity. False, and the words of a start that
 * fails. */
bool config_check(const struct node_options *options, struct error *error);

#endif
