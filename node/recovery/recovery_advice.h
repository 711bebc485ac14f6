/*
 * recovery_advice.h - decides how a cluster without a leader can recover, from the comparison of
 * its logs. Neither the advice nor --accept-log-loss discards an entry of a reachable member
 * without naming it. After a known loss, the advice names a log only if no other reachable log has
 * a client command that it lacks. The option waits for every member that has been reachable since
 * this node started.
 */
#ifndef NODE_RECOVERY_ADVICE_H
#define NODE_RECOVERY_ADVICE_H

#include "log_comparison.h"

/* Enough for two sentences about each member, and the conclusion. */
#define RECOVERY_ADVICE_BYTES (LIMIT_NODES * 384 + 1024)

struct recovery_advice {
    /* The voter whose log contains all others, if a majority is reachable to elect it. Otherwise
     * NULL, and --accept-log-loss is refused. Points into the comparison. */
    const struct compared_log *successor;
    bool has_majority;                /* the logs of a majority of the voters were compared */
    char text[RECOVERY_ADVICE_BYTES]; /* empty if this node has nothing to advise */
};

/* `lost_term` is the value of --accept-log-loss that covers this node's loss, or 0 if it has none.
 * `is_accepted` is true if the node runs with that option. */
void recovery_advise(const struct log_comparison *comparison, uint64_t lost_term, bool is_accepted,
                     struct recovery_advice *advice);

#endif
