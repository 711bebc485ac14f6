/*
 * bulk_sender.h - sends the messages of a snapshot transfer, with a rate limit.
 *
 * A snapshot is transferred in parts, which the receiving node requests. Requests are sent
 * immediately. The parts themselves are sent in FIFO order, as fast as --snapshot-rate allows.
 *
 * At most LIMIT_CHECKPOINT_WINDOW parts are queued for each peer, and each of them once. A further
 * part displaces the oldest, for which the peer is no longer waiting. No function here can fail: if
 * a message is dropped, the receiving node repeats its request (node/core/snapshot/fetching.c).
 *
 * Threads: event loop only.
 */
#ifndef NODE_BULK_SENDER_H
#define NODE_BULK_SENDER_H

#include <uv.h>

#include "base/limits.h"
#include "raft/message.h"
#include "token_bucket.h"

constexpr size_t BULK_QUEUE_PARTS = (size_t)LIMIT_NODES * LIMIT_CHECKPOINT_WINDOW;

struct bulk_part {
    uint64_t peer_id;
    struct peer_message message;
};

struct bulk_sender {
    uv_timer_t timer; /* fires when the next part may be sent */
    struct token_bucket bucket;
    struct bulk_part waiting[BULK_QUEUE_PARTS]; /* queued parts, oldest first */
    size_t waiting_count;
    void (*send)(void *context, uint64_t peer_id, const struct peer_message *message);
    void *context;
    void (*closed)(void *context);
};

/* Initializes the sender. `rate` is in bytes per second, and 0 means unlimited. `send` is called
 * from bulk_sender_send or from the event loop, until bulk_sender_close is called. */
void bulk_sender_open(struct bulk_sender *sender, uv_loop_t *loop, uint64_t rate,
                      void (*send)(void *context, uint64_t peer_id,
                                   const struct peer_message *message),
                      void *context);
/* Changes the rate limit. */
void bulk_sender_set_rate(struct bulk_sender *sender, uint64_t rate);
/* Sends or queues a message. The caller keeps ownership of `message`. */
void bulk_sender_send(struct bulk_sender *sender, uint64_t peer_id,
                      const struct peer_message *message);
/* Drops the queued parts. Calls `closed` once the timer has been closed. */
void bulk_sender_close(struct bulk_sender *sender, void (*closed)(void *context));

#endif
