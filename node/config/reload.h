/*
 * reload.h - reads the options again while the node runs (SIGHUP). Those whose row reloads hold
 * from then on; a line of the log says what has changed, and what needs a restart.
 *
 * Errors: options that a start would refuse change nothing, and the log says why. The log's file is
 * opened anew in any case, for its name may be another file's by now.
 */
#ifndef NODE_RELOAD_H
#define NODE_RELOAD_H

#include "node.h"

/* `options` are those that the node runs with; the arguments those that the process began with. */
void node_reload(struct node *node, struct node_options *options, int argc, char **argv);

#endif
