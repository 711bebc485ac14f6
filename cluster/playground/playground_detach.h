/*
 * playground_detach.h - `playground --detach`: the playground runs in a child process, and the
 * command returns when the cluster is ready, so that the next command of a script can use it.
 */
#ifndef CLUSTER_PLAYGROUND_DETACH_H
#define CLUSTER_PLAYGROUND_DETACH_H

#include "cli/cli.h"

struct playground_detach {
    int parent;     /* the socket on which the parent waits for readiness */
    int log;        /* DIR/playground.log */
    char *pid_file; /* DIR/playground.pid; NULL until it is written */
};

/*
 * Forks the playground. The process must not have any other threads yet.
 *
 * Returns true in the child. In the parent, waits until the child is ready or has exited, sets the
 * exit code and returns false. Until the child is ready, it shares the parent's output, and
 * receives SIGTERM if the parent exits.
 */
bool playground_detach_fork(struct playground_detach *detach, struct cli *cli);

/* Writes the pid file and opens the log. */
[[nodiscard]] bool playground_detach_prepare(struct playground_detach *detach,
                                             const char *directory, struct error *error);

/* Detaches from the terminal, redirects further output to the log, and lets the parent exit. */
void playground_detach_finish(struct playground_detach *detach);

/* Removes the pid file, if there is one. */
void playground_detach_free(struct playground_detach *detach);

#endif
