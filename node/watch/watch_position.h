/*
 * watch_position.h - where a reader of the ledger's events stands, and the text that it keeps of
 * it.
 *
 *   3f2a9c0d11aa22bb.1234.0          cluster, then the place of the next change: log index, sub
 *   3f2a9c0d11aa22bb.1234.0.65...    and the last hold that it was told of as ending soon
 *   3f2a9c0d11aa22bb.1234.0+         that change was sent, but not the SOLD_OUT or BACK_IN_STOCK
 *                                    that follows it
 *
 * The cluster is part of it because a cluster that is made from a backup, or from what another one
 * has left, may lack changes that the reader has seen. To clients all of it is opaque.
 *
 * Ownership: `expiring` is a cursor of ledger_list_orders, in hexadecimal; of a position that was
 * read it views the text. Errors: false, and words for the client.
 */
#ifndef NODE_WATCH_POSITION_H
#define NODE_WATCH_POSITION_H

#include "base/error.h"
#include "ledger/ledger.h"

struct watch_position {
    uint64_t cluster_id;
    struct ledger_position next;
    const char *expiring; /* "": none yet */
    bool change_sent;
};

bool watch_position_read(const char *text, struct watch_position *position, struct error *error);
/* Appends it, with a closing NUL that does not count. */
void watch_position_write(struct buffer *out, const struct watch_position *position);

/* Appends what is left to a reader who can't go on from a position, in words, as
 * watch_position_write does. */
void watch_position_write_ways(struct buffer *out, uint64_t cluster_id,
                               const struct ledger *ledger);

#endif
