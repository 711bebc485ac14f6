/*
 * watch.h - the change feed. Include holdfast.h instead; its rules for values, ownership and errors
 * apply here too.
 *
 * For exactly-once processing, store each event's position in the same transaction as your result,
 * and resume from that position:
 *
 *     hf_watch_options options = HF_WATCH_OPTIONS;
 *     options.position = stored_position;
 *     hf_watch *watch = hf_watch_open(client, &options);
 *     hf_event *event;
 *     hf_verdict verdict;
 *     while ((verdict = hf_watch_next(watch, 0, &event)) == HF_OK || verdict == HF_UNREACHABLE) {
 *         ... if event->op is not 0: process the event and store event->position
 *         hf_free(event);
 *     }
 */
#ifndef HF_WATCH_H
#define HF_WATCH_H

#include "client.h"
#include "history.h"
#include "orders.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct hf_watch hf_watch;

/* Initialize with HF_WATCH_OPTIONS. Events must match all filters that are not 0 or NULL. */
typedef struct hf_watch_options {
    size_t size;          /* sizeof this struct, set by the initializer */
    const char *position; /* position of the last processed event; NULL or "": start now */
    bool from_oldest;     /* without a position: start at the oldest retained change */
    const char *const *skus;
    size_t sku_count;       /* at most 100 */
    const char *sku_prefix; /* also match SKUs with this prefix, in addition to `skus` */
    const uint32_t *warehouses;
    size_t warehouse_count; /* at most 100 */
    const hf_history_op *ops;
    size_t op_count;
    const char *order_id;
    int64_t expiring_ahead_ms; /* send HF_OP_EXPIRING this long before a hold expires; 0: never */
} hf_watch_options;

#define HF_WATCH_OPTIONS                                                                           \
    {sizeof(hf_watch_options), NULL, false, NULL, 0, NULL, NULL, 0, NULL, 0, NULL, 0}

typedef struct hf_event {
    hf_verdict verdict;
    const char *message; /* never NULL */
    /* The position from which to resume, as at most 1,300 bytes of text. Store it after processing
     * the event. If there is no event, this is the latest position. */
    const char *position;
    /* The remaining fields are set only with HF_OK. */
    hf_history_op op; /* 0: no matching event up to this position */
    const char *sku;  /* "" if the event has no SKU */
    uint32_t warehouse;
    const hf_history_row *change; /* NULL if `op` is 0 or HF_OP_EXPIRING */
    const hf_order *expiring;     /* HF_OP_EXPIRING: the order, without its lines */
    hf_history_details details;   /* additional fields of `change` */
    /* If `op` is 0, this tells how far the stream lags: every change that is more than age_ms old
     * has been delivered. -1 if the lag is unknown. */
    int64_t age_ms;
} hf_event;

/* Opens a stream on any node, and fails over to other nodes automatically. `options` may be NULL.
 * Returns NULL if an option is invalid or the client is closed; see hf_last_error. */
HF_API HF_MUST_CHECK hf_watch *hf_watch_open(hf_client *client, const hf_watch_options *options);

/* Waits for the next event, for up to timeout_ms, or for the client's timeout if timeout_ms is 0.
 * Returns HF_OK with `op` 0 if there is no event yet, and HF_UNREACHABLE if no node is serving the
 * stream. In both cases, call again. Any other error ends the stream. Use a watch from one thread
 * at a time. */
HF_API HF_MUST_CHECK hf_verdict hf_watch_next(hf_watch *watch, uint32_t timeout_ms, hf_event **out);

/* Closes a stream, before or after its client is closed. Do not call this during hf_watch_next or
 * from a callback. Accepts NULL. */
HF_API void hf_watch_close(hf_watch *watch);

#ifdef __cplusplus
}
#endif

#endif
