/*
 * decode_parts.h - what the decode files share: the way from a reply's bytes to a
 * message, and from its fields to those of the public structs.
 */
#ifndef CLIENT_DECODE_PARTS_H
#define CLIENT_DECODE_PARTS_H

#include <stdalign.h>

#include "base/error.h"
#include "decode.h"
#include "google/protobuf/duration.pb-c.h"
#include "google/protobuf/timestamp.pb-c.h"
#include "holdfast/holdfast.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "object_arena.h"

/* A reply's message lives here until its object is filled; a common one needs no malloc. */
#define SCRATCH_BYTES 4096

struct scratch {
    alignas(max_align_t) uint8_t room[SCRATCH_BYTES];
    struct arena arena;
};

/* The message, valid until arena_free(&scratch->arena). NULL: the bytes are none. */
void *decode_unpack(struct scratch *scratch, const ProtobufCMessageDescriptor *descriptor,
                    struct bytes reply, struct error *error);

/* Unix time; NULL is 0. */
int64_t decode_timestamp_ms(const Google__Protobuf__Timestamp *timestamp);
/* In milliseconds, rounded up: an age is the most that it can be. NULL is 0. */
int64_t decode_duration_ms(const Google__Protobuf__Duration *duration);
/* A verdict from the wire. HF_VERDICT_UNSPECIFIED, and a reason: no node sends it. */
hf_verdict decode_verdict(int number, struct error *error);
/* Strings of replies are never NULL. */
const char *decode_text(struct arena *arena, const char *text);

/* The message in the arena of the object that will point to its strings. NULL: the bytes are none.
 */
void *decode_unpack_into(struct arena *arena, const ProtobufCMessageDescriptor *descriptor,
                         struct bytes reply, struct error *error);
/* A new struct of `size` bytes, converted from `source`; NULL if that is NULL. */
void *decode_message(struct arena *arena, size_t size, converter convert, const void *source);

#endif
