/*
 * bounded_read.h - the rules for a read with max_age. Its reply reflects every write that was
 * acknowledged more than max_age before the read arrived.
 *
 * The choice is made once, on arrival. If the state is recent enough, the read is a stale read.
 * Otherwise it is a linearizable read that waits only briefly, because another node may be able to
 * answer at once. The state can only become newer while the read waits.
 *
 * Threads: event loop only. All times are on the monotonic clock.
 */
#ifndef NODE_BOUNDED_READ_H
#define NODE_BOUNDED_READ_H

#include "requests.h"

struct state_read;

struct bounded_read {
    uint64_t max_age_ms; /* 0 if the read has no max_age */
    uint64_t as_of_ms;   /* the state that answers includes every write committed by this time */
};

/* Sets the consistency of `read`, and shortens its wait if it needs the leader. */
struct bounded_read bounded_read_begin(const struct core *core, uint64_t max_age_ms,
                                       struct state_read *read);
/* Returns the age for the reply, which is at most max_age. */
uint64_t bounded_read_age_ms(const struct bounded_read *bounded, uint64_t now_ms);
/* Lets HTTP caches keep the reply until its data, now `age_ms` old, reaches max_age. */
void bounded_read_allow_caching(const struct bounded_read *bounded, const struct requests *requests,
                                struct rpc_call *call, uint64_t age_ms);
/* Fails the call with UNAVAILABLE, because the node could not catch up. */
void bounded_read_refuse(const struct bounded_read *bounded, struct rpc_call *call);

#endif
