/*
 * playground_processes.h - supervises all processes of a playground. It waits for signals, reaps
 * processes that have exited, and stops all processes at the end.
 */
#ifndef CLUSTER_PLAYGROUND_PROCESSES_H
#define CLUSTER_PLAYGROUND_PROCESSES_H

#include <signal.h>

#include "playground_node.h"

#define PLAYGROUND_PROCESSES (PLAYGROUND_NODES + 1) /* the nodes and the gateway */

struct playground_processes {
    struct playground_process *all[PLAYGROUND_PROCESSES];
    int count;
    sigset_t signals; /* the signals that are blocked and received synchronously */
};

/* Blocks SIGCHLD and the signals that stop the playground. Call this before starting any thread, so
 * that all threads inherit the signal mask. */
void playground_block_signals(struct playground_processes *processes);
/* Waits for a signal. Returns true if the signal asks the playground to stop. A negative timeout_ms
 * waits forever. */
bool playground_wait_signal(struct playground_processes *processes, int timeout_ms);

/* Reaps one child that has exited, and returns that child, or NULL if there is none. Appends a
 * description of the exit to `text`. Call this until it returns NULL, because one SIGCHLD may cover
 * several children. */
struct playground_process *playground_reap(struct playground_processes *processes,
                                           struct buffer *text);

/* Stops all processes, including those that the user restarted, and waits until they have exited.
 * Sends SIGTERM first, and SIGKILL after ten seconds or if another stop signal arrives. */
void playground_stop_all(struct playground_processes *processes);

#endif
