/*
 * long_attempts.h - attempts that may use a command's whole deadline.
 *
 * An ordinary attempt has a short timeout, so that a hung node does not use up the deadline. On a
 * busy leader, that timeout costs a command its place in the queue, and the retry adds to the load.
 *
 * A long attempt is given up only if its node has been silent for the attempt timeout. A node is
 * silent unless it answers commands or, as leader, health checks. Its answers count only if it has
 * had the same leader since the attempt began. Otherwise it may have forwarded the call to a hung
 * former leader.
 *
 * An attempt is also cancelled once all of its calls are abandoned, so that the leader drops it
 * from its queue.
 *
 * Used only on the loop thread.
 */
#ifndef CLIENT_LONG_ATTEMPTS_H
#define CLIENT_LONG_ATTEMPTS_H

#include <sys/queue.h>

#include "client_call.h"
#include "hints.h"

struct long_attempts {
    struct hints *hints;
    char leader[LIMIT_ADDRESS_BYTES + 1]; /* the node that executed the last command */
    uint64_t epoch;                       /* incremented when `leader` changes; never 0 */
    TAILQ_HEAD(, long_attempt) in_flight;
    uv_timer_t timer;
};

struct attempt_request {
    const struct call *first; /* the `count` calls that it carries, linked by `next` */
    size_t count;
    size_t endpoint;
    const char *path;
    struct bytes message;
    uint64_t deadline_ms; /* of the call */
    uint32_t timeout_ms;  /* of the attempt */
    rpc_callback done;
    void *context;
};

void long_attempts_open(struct long_attempts *attempts, struct hints *hints);
/* Call this after the connections are closed, which ends all attempts. */
void long_attempts_close(struct long_attempts *attempts);

void long_attempts_send(struct long_attempts *attempts, const struct attempt_request *request,
                        const struct rpc_metadata *metadata, size_t metadata_count);

/* Records what the outcome of a long attempt shows about its endpoint. */
void long_attempts_learn(struct long_attempts *attempts, size_t index, uint64_t began_ms,
                         const struct rpc_outcome *outcome);
/* Returns true if the endpoint has had the same leader since began_ms, and has answered within
 * timeout_ms. */
bool long_attempts_is_responsive(const struct long_attempts *attempts, size_t index,
                                 uint64_t began_ms, uint32_t timeout_ms);

#endif
