/* process.h - signal handling and the file descriptor limit for server processes. */
#ifndef DAEMON_PROCESS_H
#define DAEMON_PROCESS_H

#include <uv.h>

/* Delivers signals as callbacks on an event loop. */
struct signals {
    uv_poll_t poll;
    int fd;
    void (*on_terminate)(void *context); /* SIGTERM, SIGINT */
    void (*on_reload)(void *context);    /* SIGHUP */
    void *context;
};

/* Starts delivering signals to the two callbacks, on the loop. Call it before creating any
 * thread, because threads inherit the signal mask. The signals stay blocked permanently, so that
 * a signal at the end of a shutdown cannot change the exit status. */
bool signals_watch(struct signals *signals, uv_loop_t *loop, void (*on_terminate)(void *context),
                   void (*on_reload)(void *context), void *context);
/* Stops watching for signals, and closes the loop's handle. */
void signals_close(struct signals *signals);

/* Raises the limit on open files toward `wanted`, because a login shell usually allows only 1,024.
 * Logs a warning if the hard limit is lower than `wanted`. */
void process_allow_descriptors(uint64_t wanted);
/* Returns how many client connections fit into the limit on open files. A server cannot work
 * without its own files, so it keeps `own_descriptors`, or three quarters of a small limit. */
size_t process_connection_limit(size_t own_descriptors);

#endif
