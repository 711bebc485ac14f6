/*
 * playground_processes.h - the processes of a playground together: signals that end the playground,
 * those that have died, all of them stopped.
 */
#ifndef CLUSTER_PLAYGROUND_PROCESSES_H
#define CLUSTER_PLAYGROUND_PROCESSES_H

#include <signal.h>

#include "playground_node.h"

#define PLAYGROUND_PROCESSES (PLAYGROUND_NODES + 1) /* and the gateway */

struct playground_processes {
    struct playground_process *all[PLAYGROUND_PROCESSES];
    int count;
    sigset_t signals; /* blocked, and waited for */
};

/* Blocks the signals that end the playground, and SIGCHLD. Before any thread is started, so that it
 * inherits that. */
void playground_block_signals(struct playground_processes *processes);
/* Waits for a signal; true if it asks the playground to stop. timeout_ms < 0: without end. */
bool playground_wait_signal(struct playground_processes *processes, int timeout_ms);

/* Takes in a child that has ended, and adds what became of it, in words. NULL: there is none, or no
 * more. To be asked until then, for one signal may stand for several. */
struct playground_process *playground_reap(struct playground_processes *processes,
                                           struct buffer *text);

/* Ends all of them, those that were started again by hand included: SIGTERM, and after ten seconds
 * or another signal SIGKILL. Returns when all have ended. */
void playground_stop_all(struct playground_processes *processes);

#endif
