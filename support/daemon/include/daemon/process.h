/*
 * process.h - how a process that serves is told to end, or to read its options again; and how many
 * connections it may have.
 */
#ifndef DAEMON_PROCESS_H
#define DAEMON_PROCESS_H

#include <stdbool.h>
#include <uv.h>

/* What a process is told by signals, as events of a loop. */
struct signals {
    uv_poll_t poll;
    int fd;
    void (*asked_to_end)(void *context);    /* SIGTERM, SIGINT */
    void (*asked_to_reload)(void *context); /* SIGHUP */
    void *context;
};

/* The two are called for each signal, from now on and as soon as the loop runs. Before any thread
 * is made: the signals are blocked for good, and threads inherit that. One that comes when the
 * process has just stopped must not end it with another status. */
bool signals_watch(struct signals *signals, uv_loop_t *loop, void (*asked_to_end)(void *context),
                   void (*asked_to_reload)(void *context), void *context);
/* Lets go of the loop. */
void signals_close(struct signals *signals);

/* A login shell usually gives 1,024 descriptors. Takes what is allowed, and says so in the log if
 * it is less than `wanted`. */
void process_allow_descriptors(uint64_t wanted);

#endif
