/*
 * watch_position.h - a position in the change feed, and the string in which a client stores it.
 *
 *   3f2a9c0d11aa22bb.1234.0         the cluster id, and the log index and sequence number of the
 *                                   next change
 *   3f2a9c0d11aa22bb.1234.0.65...   the same, with a cursor after the last expiring hold
 *   3f2a9c0d11aa22bb.1234.0+        the change itself was sent, but not the SOLD_OUT or
 *                                   BACK_IN_STOCK event that follows it
 *
 * The cluster id is included because a cluster that was restored or recovered may lack changes that
 * the client has already seen. The string is opaque to clients.
 *
 * The cursor (`expiring`) follows the last expiring hold that the watch has sent. It is a
 * cursor of ledger_list_orders in hexadecimal. After watch_position_read, it points into the parsed
 * string.
 */
#ifndef NODE_WATCH_POSITION_H
#define NODE_WATCH_POSITION_H

#include "base/error.h"
#include "ledger/ledger.h"

struct watch_position {
    uint64_t cluster_id;
    struct ledger_position next;
    const char *expiring; /* "" if no hold has been sent yet */
    /* The "+" in the string: the change at `next` was sent, but its follow-up event was not. */
    bool change_sent;
};

[[nodiscard]] bool watch_position_read(const char *text, struct watch_position *position,
                                       struct error *error);
/* Appends the position as a string. A terminating NUL follows it, but is not counted in
 * out->len. */
void watch_position_write(struct buffer *out, const struct watch_position *position);

/* Appends advice on how to resume, for a client whose position is unusable. The text is
 * NUL-terminated like that of watch_position_write. */
void watch_position_write_advice(struct buffer *out, uint64_t cluster_id,
                                 const struct ledger *ledger);

#endif
