/*
 * stopping.h - the stages of a graceful shutdown. A leader first transfers its leadership, and
 * keeps serving during the transfer. Then the node drains its calls.
 *
 *     node_stop -> STOPPING_TRANSFERRING -> STOPPING_DRAINING -> closed
 *
 * A second node_stop closes the node immediately.
 *
 * Without the transfer, the other nodes would need an election timeout to notice that the leader is
 * gone. With the transfer, they wait for only one round trip and two disk writes.
 *
 * The transfer never prevents the node from stopping. After STOPPING_TRANSFER_TIMEOUTS election
 * timeouts, the drain begins regardless of the outcome. The transfer relaxes no check: a request
 * that the node would normally reject is still rejected.
 *
 * Threads: event loop only.
 */
#ifndef NODE_STOPPING_H
#define NODE_STOPPING_H

#include <stdint.h>

/* Time allowed for the transfer, in election timeouts: one for followers to catch up, and one for
 * the election. */
#define STOPPING_TRANSFER_TIMEOUTS 2

struct core;

enum stopping_state { STOPPING_NONE, STOPPING_TRANSFERRING, STOPPING_DRAINING };

struct stopping {
    enum stopping_state state;
    uint64_t until_ms; /* deadline for the leadership transfer */
    uint64_t to;       /* the target of the transfer begun in the current stage, or 0 */
};

/* Starts a leadership transfer and returns true, if this node is the leader and there is another
 * voter. stopping_poll reports when the transfer has ended. Returns false if there is nothing to
 * wait for. */
bool stopping_begin(struct stopping *stopping, struct core *core);
/* Returns true once the transfer has succeeded or timed out. Call it at the end of each event-loop
 * iteration during the transfer. */
bool stopping_poll(struct stopping *stopping, struct core *core);
/* Transfers leadership if this node is the leader during the drain. A draining node should not
 * lead, because it accepts no new calls. At most one transfer is made during the drain, so that
 * draining nodes do not pass the leadership back and forth. Call this function at the end of each
 * event-loop iteration during the drain. */
void stopping_transfer_while_draining(struct stopping *stopping, struct core *core);

#endif
