/*
 * decode_parts.h - helpers for the decoders, which unpack replies and convert their fields for the
 * public structs.
 */
#ifndef CLIENT_DECODE_PARTS_H
#define CLIENT_DECODE_PARTS_H

#include "base/error.h"
#include "decode.h"
#include "google/protobuf/duration.pb-c.h"
#include "google/protobuf/timestamp.pb-c.h"
#include "holdfast/holdfast.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "object_arena.h"

/* Temporary memory for an unpacked reply, used until the public object is filled. A typical reply
 * fits without a malloc. */
#define SCRATCH_BYTES 4096

struct scratch {
    alignas(max_align_t) uint8_t initial[SCRATCH_BYTES];
    struct arena arena;
};

/* Unpacks a reply into scratch memory. The message is valid until arena_free(&scratch->arena).
 * Returns NULL if the reply is malformed. */
void *decode_unpack(struct scratch *scratch, const ProtobufCMessageDescriptor *descriptor,
                    struct bytes reply, struct error *error);

/* Returns the Unix time in milliseconds, or 0 if `timestamp` is NULL. */
int64_t decode_timestamp_ms(const Google__Protobuf__Timestamp *timestamp);
/* Returns the duration in milliseconds, or 0 if `duration` is NULL. Rounds up, because the age of a
 * stale read must never be understated. */
int64_t decode_duration_ms(const Google__Protobuf__Duration *duration);
/* Converts a verdict from a reply. Sets `error` and returns HF_VERDICT_UNSPECIFIED if the number is
 * not positive. */
hf_verdict decode_verdict(int number, struct error *error);
/* Copies a string into the arena. Returns "" if `text` is NULL, so that the application never sees
 * a NULL string in a reply. */
const char *decode_text(struct arena *arena, const char *text);

/* Unpacks a reply into an object's arena, so that the object can point to its strings. Returns NULL
 * if the reply is malformed. */
void *decode_unpack_into(struct arena *arena, const ProtobufCMessageDescriptor *descriptor,
                         struct bytes reply, struct error *error);
/* Allocates a struct of `size` bytes and converts `source` into it. Returns NULL if `source` is
 * NULL. */
void *decode_message(struct arena *arena, size_t size, converter convert, const void *source);

#endif
