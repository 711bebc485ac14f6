/*
 * playground_detach.h - `playground --detach`: the playground runs in a child process, and the
 * command returns when the cluster is ready, so that the next command of a script can use it.
 */
#ifndef CLUSTER_PLAYGROUND_DETACH_H
#define CLUSTER_PLAYGROUND_DETACH_H

#include "cli/verb.h"

struct playground_detach {
    int parent;     /* a socket on which the parent waits */
    int log;        /* DIR/playground.log */
    char *pid_file; /* DIR/playground.pid; NULL until it is written */
};

/* Forks, so the process must have no other threads yet. Returns true in the child. In the parent it
 * returns false, with the exit code set, once the child is ready or has ended. Until it is ready,
 * the child shares the parent's output, and gets SIGTERM if the parent ends. */
bool playground_detach_fork(struct playground_detach *detach, struct verb *verb);

/* Writes the pid file and opens the log. */
bool playground_detach_prepare(struct playground_detach *detach, const char *directory,
                               struct error *error);

/* Leaves the terminal, sends further output to the log, and lets the parent return. */
void playground_detach_finish(struct playground_detach *detach);

/* Removes the pid file, if there is one. */
void playground_detach_free(struct playground_detach *detach);

#endif
