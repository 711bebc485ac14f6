/*
 * ephemeral.h - `holdfastd --ephemeral`: a throwaway single-node cluster for the test fixtures of
 * the client libraries.
 *
 * The node gets free ports and a temporary data directory, and prints its client address when it is
 * ready. A supervisor process kills the node and removes the directory when standard input is
 * closed or a signal arrives. A fixture holds the other end of the standard input pipe, so the node
 * cannot outlive the test process.
 */
#ifndef NODE_EPHEMERAL_H
#define NODE_EPHEMERAL_H

#include "node.h"

#define EPHEMERAL_FLAG "--ephemeral"

/* Forks into the supervisor and the node. Returns only in the node's process. The node's options
 * are set as environment variables, so command-line flags can override them. The supervisor exits
 * with 0, or with the node's exit status if the node exited first. Call this before any thread is
 * started. */
void ephemeral_begin(void);

/* Prints the client address on standard output as soon as the node is ready to serve. Call it after
 * node_start. */
void ephemeral_announce(struct node *node);

#endif
