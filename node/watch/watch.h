/*
 * watch.h - the Watch streams of this node, which deliver the change feed (decision 20 in
 * docs/internals/decisions.md).
 *
 * A watch begins with a linearizable read. After that, it is always in one of three lists:
 *
 *   reading   it may have events to send
 *   waiting   it has sent everything that is applied, and waits for the next entry
 *   full      its stream's buffer is full, and it waits for the client to read
 *
 * A watch has a position but no queue. Events are read from the state only when the stream has
 * buffer space. Watches are served in round-robin order, for up to LOOP_WATCH_BUDGET_US per
 * event-loop iteration. A slow client therefore does not slow down the ledger. If there are no
 * watches, the only cost per iteration is one comparison.
 *
 * Threads: event loop only. Bounds: up to LIMIT_STREAMS watches, each of which stores one request.
 */
#ifndef NODE_WATCH_H
#define NODE_WATCH_H

#include <sys/queue.h>

#include "core/reads.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "ledger/ledger.h"
#include "requests/requests.h"
#include "watch_batch.h"

TAILQ_HEAD(watch_list, watch);

struct watch {
    struct state_read read; /* the initial read; must be the first member */
    struct watches *watches;
    struct requests *requests;
    struct rpc_call *call;
    Holdfast__V1__WatchRequest *request;
    struct watch_list *list; /* the list that contains the watch; NULL before the stream begins */
    TAILQ_ENTRY(watch) link;

    struct ledger_position next; /* position of the next change to examine */
    /* True if the change at `next` was sent, but its SOLD_OUT or BACK_IN_STOCK event was not. */
    bool change_sent;
    int64_t expiring_lead_ms; /* lead time of EXPIRING events; 0 if none are wanted */
    /* Encoded cursors after the last hold that was sent, and the last that was examined; "" at
     * first. Positions carry only the former, because a cursor contains the order's id. */
    char *expiring;
    char *examined;
    uint64_t holds_checked_ms; /* time of the last complete check for expiring holds */
    uint64_t sent_ms;          /* time at which the last event was sent; 0 if none was */
};

struct watches {
    struct requests *requests;
    size_t count; /* number of watches in the three lists */
    struct watch_list reading;
    struct watch_list waiting;
    struct watch_list full;
    uint64_t seen_index; /* applied index when the waiting watches were last woken */
    struct watch_batch batch;
    struct buffer position; /* scratch buffer for the position of the event being sent */
    struct buffer event;
};

/* ---- watches.c ---- */

void watches_open(struct watches *watches, struct requests *requests);
void watches_close(struct watches *watches); /* all calls must have ended */
/* Moves the watch from its current list, if any, to the end of `list`. */
void watch_move_to(struct watch *watch, struct watch_list *list);
/* Frees a watch whose call has been answered. */
void watch_free(struct watch *watch);

/* ---- watch_service.c ---- */

/* Handles the method holdfast.v1.Ledger/Watch. */
void watch_service_begin(void *context, struct rpc_call *call, struct bytes message);
/* watch_service_run sends events, and runs at the end of each event-loop iteration. If
 * watch_service_has_work returns true, the loop should run another iteration without waiting. */
void watch_service_run(struct watches *watches);
bool watch_service_has_work(const struct watches *watches);
/* Wakes the watches that are due (watch_is_due), and ends those that are no longer authorized. Ends
 * all watches if the node cannot confirm that its state is current. Call it periodically. */
void watch_service_upkeep(struct watches *watches);

/* ---- watch_feed.c ---- */

enum watch_feed_result {
    WATCH_HAS_MORE,  /* more remains to be examined */
    WATCH_CAUGHT_UP, /* the watch has caught up */
    WATCH_FULL,      /* the stream's buffer is full, or the client has disconnected */
    WATCH_REFUSED,   /* the position is invalid; see the error */
    WATCH_PURGED,    /* changes after the position have been purged */
    WATCH_FAILED,    /* the state could not be read */
};
/* Sends the watch's next events. One call does a bounded amount of work. */
enum watch_feed_result watch_feed(struct watch *watch, struct error *error);
/* Returns true if the watch needs service even without new changes, either to report its position
 * or to check for expiring holds. */
bool watch_is_due(const struct watch *watch, uint64_t now_ms);

#endif
