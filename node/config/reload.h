/*
 * reload.h - reloads the options on SIGHUP. Options marked `reloads` in option_table.c take effect
 * immediately. A log line reports what has changed and what needs a restart.
 *
 * If the new options are invalid, nothing changes and the error is logged. The log file is reopened
 * in either case, because it may have been rotated.
 */
#ifndef NODE_RELOAD_H
#define NODE_RELOAD_H

#include "node.h"

/* Updates `options`, which are the options in use. `argc` and `argv` are the process's original
 * arguments. */
void node_reload(struct node *node, struct node_options *options, int argc, char **argv);

#endif
