/*
 * result_reply.h - encodes a command's result as a CommandResult (ledger.proto).
 *
 * Every order produces one or two results, so for speed the wire format is written directly,
 * without building a protobuf-c struct.
 */
#ifndef NODE_RESULT_REPLY_H
#define NODE_RESULT_REPLY_H

#include "decode_arena.h"
#include "ledger/ledger.h"

/* Appends the encoded result to `out`. `arena` is scratch memory, and may be reset afterwards. */
void result_reply_pack(struct buffer *out, struct arena *arena, const struct ledger_result *result);
/* Appends the result as an element of ExecuteResponse.results. */
void result_reply_pack_item(struct buffer *out, struct arena *arena,
                            const struct ledger_result *result);
/* Appends the keys of a list of purchase limits as a repeated field. */
void result_reply_pack_limit_keys(struct buffer *out, uint32_t field, struct bytes limits);

#endif
