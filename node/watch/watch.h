/*
 * watch.h - the readers of the ledger's events on this node (docs/internals/decisions.md, 20).
 *
 *   watch_service_begin -> a linearizable read -> READING <-> WAITING, at the end of what is
 * applied READING <-> FULL, until its client takes something
 *
 * A reader has a position and nothing that waits for it: events are read from the state when there
 * is room for them, TURN_WATCH_US in a turn of the loop, and one reader after the other. So one
 * that is slow costs the ledger nothing, and without readers a turn costs one comparison.
 *
 * Threads: the loop's. Bounds: LIMIT_STREAMS readers; the text of one request each.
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
    struct state_read read; /* first: what the reads give back is this; until it is answered */
    struct watches *watches;
    struct requests *requests;
    struct rpc_call *call;
    Holdfast__V1__WatchRequest *request;
    struct watch_list *list; /* that it stands in; NULL: it has not begun */
    TAILQ_ENTRY(watch) link;

    struct ledger_position next; /* change to look at */
    bool change_sent;            /* of `next`, only SOLD_OUT or BACK_IN_STOCK remains to be sent */
    int64_t ahead_ms;            /* of a hold's end it is told of it; 0: never */
    char *expiring;              /* after this one: a cursor as text, "" for the first */
    uint64_t looked_ms;          /* for holds, last */
    uint64_t told_ms;            /* anything, last; 0: nothing yet */
};

struct watches {
    struct requests *requests;
    size_t count; /* that have begun */
    struct watch_list reading;
    struct watch_list waiting;
    struct watch_list full;
    uint64_t seen_index; /* those that wait have seen all up to here */
    struct watch_batch batch;
    struct buffer position; /* of the event being sent, as text */
    struct buffer event;
};

/* ---- watches.c ---- */

void watches_open(struct watches *watches, struct requests *requests);
void watches_close(struct watches *watches); /* all calls have ended */
/* Into this list, at its end, out of the one that it stands in. */
void watch_put(struct watch *watch, struct watch_list *list);
/* Its call has been answered. */
void watch_free(struct watch *watch);

/* ---- watch_service.c ---- */

/* Watch: a method of holdfast.v1.Ledger. */
void watch_service_begin(void *context, struct rpc_call *call, struct bytes message);
/* The end of a turn of the loop, and whether another one is wanted at once. */
void watch_service_turn(struct watches *watches);
bool watch_service_has_work(const struct watches *watches);
/* Now and then: wakes those who are to hear how fresh the state is; ends all if nobody knows. */
void watch_service_upkeep(struct watches *watches);

/* ---- watch_feed.c ---- */

enum watch_fed {
    WATCH_FED_SOME, /* and there is more to look at */
    WATCH_FED_ALL,  /* that there is by now */
    WATCH_FULL,     /* the client has to take something first, or is gone */
    WATCH_REFUSED,  /* its position is none: and why */
    WATCH_GONE,     /* what follows its position is not kept any more */
    WATCH_FAILED,   /* the state can't be read: the node must stop */
};
/* Gives the reader a bounded part of what it has not seen. */
enum watch_fed watch_feed(struct watch *watch, struct error *error);
/* Is it to hear anything though nothing has happened? */
bool watch_is_due(const struct watch *watch, uint64_t now_ms);

#endif
