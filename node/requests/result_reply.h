/*
 * result_reply.h - what a command did, as a CommandResult of ledger.proto. Each order has one or
 * two: it is written as it is, without a struct of protobuf-c's in between.
 */
#ifndef NODE_RESULT_REPLY_H
#define NODE_RESULT_REPLY_H

#include "decode_arena.h"
#include "ledger/ledger.h"

/* Appends the message. `arena` is for parts of it, and not needed afterwards. */
void result_reply_pack(struct buffer *out, struct arena *arena, const struct ledger_result *result);
/* Appends it as one of the results of an ExecuteResponse. */
void result_reply_pack_item(struct buffer *out, struct arena *arena,
                            const struct ledger_result *result);

#endif
