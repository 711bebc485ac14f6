/*
 * bulk_sender.c - limits the rate at which the parts of a snapshot are sent to other nodes.
 *
 * A part is sent immediately if the queue is empty and the token bucket has tokens. Otherwise it is
 * queued, and the timer sends it later. The timer is active if and only if the queue is not
 * empty, and the tokens for the first part are then already reserved.
 */
#include "bulk_sender.h"

#include <assert.h>
#include <string.h>

/* The capacity of the token bucket. It is large enough to reach the configured rate with
 * millisecond timers on a busy loop. It is still small compared to what a network carries in a
 * millisecond. */
#define BURST_BYTES (UINT64_C(4) * LIMIT_CHECKPOINT_PART_BYTES)

static void drop(struct bulk_sender *sender, size_t place)
{
    struct bulk_part *part = &sender->waiting[place];
    peer_message_free(&part->message);
    sender->waiting_count--;
    memmove(part, part + 1, (sender->waiting_count - place) * sizeof *part);
}

static void send_first(struct bulk_sender *sender)
{
    sender->send(sender->context, sender->waiting[0].peer_id, &sender->waiting[0].message);
    drop(sender, 0);
}

static void on_timer(uv_timer_t *timer);

static void send_queued(struct bulk_sender *sender)
{
    while (sender->waiting_count > 0) {
        const struct entry *data = sender->waiting[0].message.checkpoint_part.data;
        uint64_t wait_ms = token_bucket_reserve_ms(&sender->bucket, uv_hrtime(),
                                                   data != NULL ? data->data.len : 0);
        if (wait_ms != 0) {
            uv_update_time(sender->timer.loop);
            uv_timer_start(&sender->timer, on_timer, wait_ms, 0);
            return;
        }
        send_first(sender);
    }
}

static void on_timer(uv_timer_t *timer)
{
    send_first(timer->data);
    send_queued(timer->data);
}

void bulk_sender_open(struct bulk_sender *sender, uv_loop_t *loop, uint64_t rate,
                      void (*send)(void *context, uint64_t peer_id,
                                   const struct peer_message *message),
                      void *context)
{
    *sender = (struct bulk_sender){
        .bucket = token_bucket_of(rate, BURST_BYTES), .send = send, .context = context};
    uv_timer_init(loop, &sender->timer);
    sender->timer.data = sender;
}

void bulk_sender_set_rate(struct bulk_sender *sender, uint64_t rate)
{
    sender->bucket = token_bucket_of(rate, BURST_BYTES);
}

/* Queues a copy of the part. A repeated part replaces its queued copy, and keeps that place. Drops
 * the part if the queue is full. */
static void queue_part(struct bulk_sender *sender, uint64_t peer_id,
                       const struct peer_message *part)
{
    size_t peer_count = 0;
    size_t oldest = 0;
    for (size_t i = sender->waiting_count; i-- > 0;) {
        struct bulk_part *queued = &sender->waiting[i];
        if (queued->peer_id != peer_id) {
            continue;
        }
        if (peer_message_is_same_part(&queued->message, part)) {
            peer_message_free(&queued->message);
            queued->message = peer_message_copy(part);
            return;
        }
        peer_count++;
        oldest = i;
    }
    if (peer_count == LIMIT_CHECKPOINT_WINDOW) {
        drop(sender, oldest);
    }
    if (sender->waiting_count < BULK_QUEUE_PARTS) {
        sender->waiting[sender->waiting_count++] =
            (struct bulk_part){peer_id, peer_message_copy(part)};
    }
}

void bulk_sender_send(struct bulk_sender *sender, uint64_t peer_id,
                      const struct peer_message *message)
{
    if (message->type != PEER_CHECKPOINT_PART) {
        sender->send(sender->context, peer_id, message);
        return;
    }
    queue_part(sender, peer_id, message);
    if (!uv_is_active((uv_handle_t *)&sender->timer)) {
        send_queued(sender);
    }
}

static void on_closed(uv_handle_t *handle)
{
    struct bulk_sender *sender = handle->data;
    sender->closed(sender->context);
}

void bulk_sender_close(struct bulk_sender *sender, void (*closed)(void *context))
{
    while (sender->waiting_count > 0) {
        drop(sender, 0);
    }
    sender->closed = closed;
    uv_close((uv_handle_t *)&sender->timer, on_closed);
}
