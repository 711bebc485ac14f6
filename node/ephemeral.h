/*
 * ephemeral.h - `holdfastd --ephemeral`: a throwaway single-node cluster for the test fixtures of
 * the client libraries.
 *
 * The node gets free ports and a temporary data directory, and prints its client address when it
 * serves. A supervisor process kills it and removes the directory when standard input ends or a
 * signal arrives. A fixture holds the other end of that pipe, so the node cannot outlive the test
 * process.
 */
#ifndef NODE_EPHEMERAL_H
#define NODE_EPHEMERAL_H

#include "node.h"

#define EPHEMERAL_FLAG "--ephemeral"

/* Forks. Returns only in the node's process, with the node's options in the environment; flags can
 * override them. The supervisor exits with 0, or with the status of a node that ended by itself.
 * Call it before any thread is started. */
void ephemeral_begin(void);

/* Prints the client address on standard output as soon as the started node serves. */
void ephemeral_announce(struct node *node);

#endif
