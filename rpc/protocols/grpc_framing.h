/*
 * grpc_framing.h - the parts of gRPC's wire format above HTTP/2: length-prefixed messages,
 * timeouts, percent-encoded status messages and content types. It does no I/O.
 *
 * Sources: the gRPC project's PROTOCOL-HTTP2.md and compression.md.
 */
#ifndef RPC_GRPC_FRAMING_H
#define RPC_GRPC_FRAMING_H

#include <assert.h>
#include <endian.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"

/* ---- messages ---- */

#define GRPC_PREFIX_BYTES 5

static inline void grpc_prefix_write(uint8_t prefix[GRPC_PREFIX_BYTES], size_t message_bytes)
{
    assert(message_bytes <= UINT32_MAX);
    uint32_t length = htobe32((uint32_t)message_bytes);
    prefix[0] = 0; /* not compressed */
    memcpy(prefix + 1, &length, sizeof length);
}

/* Reassembles one length-prefixed message from chunks of any size. */
struct grpc_message_reader {
    struct buffer body; /* grows as data arrives, not to the announced length */
    uint32_t announced_bytes;
    uint8_t prefix[GRPC_PREFIX_BYTES];
    uint8_t prefix_bytes;
};

enum grpc_progress {
    GRPC_MESSAGE_INCOMPLETE,
    GRPC_MESSAGE_COMPLETE,
    GRPC_MESSAGE_COMPRESSED, /* this value and the following ones are errors */
    GRPC_MESSAGE_BAD_FLAG,
    GRPC_MESSAGE_TOO_LARGE,
    GRPC_MESSAGE_EXTRA_DATA,
};

/* Consumes `data`, and returns the state of the message. After an error, the reader must be reset
 * before it is used again. */
enum grpc_progress grpc_message_reader_feed(struct grpc_message_reader *reader, struct bytes data,
                                            size_t limit_bytes);
/* Prepares the reader for the next message, and keeps the body's memory. */
void grpc_message_reader_reset(struct grpc_message_reader *reader);
/* Returns the number of bytes needed to complete the prefix or, after the prefix, the message.
 * Feeding at most this many never causes GRPC_MESSAGE_EXTRA_DATA. */
static inline size_t grpc_message_reader_missing(const struct grpc_message_reader *reader)
{
    return reader->prefix_bytes < GRPC_PREFIX_BYTES
               ? (size_t)GRPC_PREFIX_BYTES - reader->prefix_bytes
               : reader->announced_bytes - reader->body.len;
}
/* Returns whether any byte of a message has arrived. */
static inline bool grpc_message_reader_begun(const struct grpc_message_reader *reader)
{
    return reader->prefix_bytes != 0;
}

/* Returns whether `data` starts with a complete message, or with a prefix that the reader will
 * reject for its flag. */
bool grpc_begins_with_message(struct bytes data);

/* ---- headers ---- */

/* Parses a timeout such as "250m", rounding up to milliseconds. Returns false unless the text is 1
 * to 8 digits followed by a unit. */
bool grpc_timeout_parse(struct bytes text, uint64_t *timeout_ms);

#define GRPC_TIMEOUT_TEXT_BYTES 16
/* Formats a timeout in the finest unit, from milliseconds up, that fits in 8 digits. It rounds
 * down. */
void grpc_timeout_format(uint64_t timeout_ms, char out[GRPC_TIMEOUT_TEXT_BYTES]);

/* Appends the text, encoding '%' and every byte outside printable ASCII as %XX. */
void grpc_percent_encode(struct buffer *out, struct bytes text);
/* Appends the decoded text. An invalid escape is copied unchanged. */
void grpc_percent_decode(struct buffer *out, struct bytes text);

/* Returns whether the content type is "application/grpc", optionally followed by +format or
 * ;parameters. */
bool grpc_content_type_matches(struct bytes content_type);
/* The slow path of grpc_content_type_is_proto, for a content type with a suffix. */
bool grpc_format_is_proto(struct bytes content_type);
/* Returns whether a gRPC content type selects protobuf, which is the default format. */
static inline bool grpc_content_type_is_proto(struct bytes content_type)
{
    return content_type.len == sizeof "application/grpc" - 1 || grpc_format_is_proto(content_type);
}

#endif
