/*
 * claims.h - keeps the authorization of a command valid until the command is executed.
 *
 * A document is an order, transfer, count or import. Some commands name only a document, such as a
 * Deduct without lines. If the caller's rights are limited to some SKUs or warehouses, such a
 * command is authorized against the stock levels that the document has at that moment. But another
 * command may be executed first, and add stock levels to the document. Likewise, an order that does
 * not exist yet may be created in a channel for which the caller has no role.
 *
 * The leader therefore keeps a claim for each command in flight that relies on a document or can
 * extend one. It refuses a command whose claim conflicts with an earlier one. The client retries
 * that command, and is authorized again.
 *
 * A new leader needs no claims from its predecessor, because it applies its log before it admits
 * commands.
 *
 * Ownership: a call owns its claims, and releases them once its commands have ended. Threads: event
 * loop only.
 */
#ifndef NODE_ACCESS_CLAIMS_H
#define NODE_ACCESS_CLAIMS_H

#include <sys/queue.h>

#include "caller.h"

enum claim_subject {
    CLAIM_ORDER,     /* the lines of an order */
    CLAIM_NEW_ORDER, /* the creation of an order */
    CLAIM_TRANSFER,
    CLAIM_COUNT,     /* the SKUs of a count */
    CLAIM_NEW_COUNT, /* the creation of a count, which fixes its warehouse */
    CLAIM_IMPORT,
};

enum claim_mode {
    CLAIM_RELIES,  /* the authorization depends on the document's current stock levels */
    CLAIM_EXTENDS, /* the command may add any stock level within its caller's scope */
    CLAIM_MODES
};

enum claim_outcome {
    CLAIM_GRANTED,
    CLAIM_CONFLICTS,         /* conflicts with another call, so a retry can succeed */
    CLAIM_CONFLICTS_IN_CALL, /* conflicts with an earlier command of the same batch */
};

enum { CLAIM_BUCKETS = 1024 };

struct claim;
LIST_HEAD(claim_bucket, claim);

/* The claims of all calls in flight. A zeroed table is empty. */
struct claim_table {
    struct claim_bucket buckets[CLAIM_MODES][CLAIM_BUCKETS];
    uint64_t calls; /* the last call number that was assigned */
};

/* The claims of one call. Set `table` and `caller`, and zero the rest. */
struct claims {
    struct claim_table *table; /* if NULL, every claim is granted */
    struct caller *caller;
    uint64_t call;
    struct claim *newest;
};

/* Claims the document `id` for the call, unless that conflicts with an earlier claim. `need` is the
 * permission that the command requires. */
enum claim_outcome claims_add(struct claims *claims, enum claim_mode mode,
                              enum claim_subject subject, struct bytes id, enum access_need need);
void claims_release(struct claims *claims);

#endif
