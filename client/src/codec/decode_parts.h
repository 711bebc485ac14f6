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
const hf_failed_line *decode_failed_lines(struct arena *arena,
                                          Holdfast__V1__FailedLine *const *lines, size_t count);
hf_stock decode_stock_of(struct arena *arena, const Holdfast__V1__Stock *stock);
hf_stock_details decode_details_of(const Holdfast__V1__Stock *stock);
/* NULL is a count without lines. */
hf_count_totals decode_count_totals(const Holdfast__V1__CountTotals *totals);
hf_history_row decode_history_row(struct arena *arena, const Holdfast__V1__HistoryRow *row);
hf_history_details decode_history_details(struct arena *arena, const Holdfast__V1__HistoryRow *row);
void decode_order_into(hf_order *order, struct arena *arena, const Holdfast__V1__Order *reply);
/* Strings of replies are never NULL. */
const char *decode_text(struct arena *arena, const char *text);

/* A reply that becomes one of the public header's lists, which differ in their items only. */
struct list_reply {
    const ProtobufCMessageDescriptor *descriptor;
    const char
        *field; /* of the items: repeated, or one message that is there when the verdict is OK */
    size_t item_size;
    void (*fill)(void *item, struct arena *arena, const void *message);
};

hf_verdict decode_list(const struct list_reply *kind, void *list, struct bytes reply,
                       uint32_t attempts, struct error *error);
/* For reply_shape.set_failure. */
void decode_fail_list(void *list, const struct reply_failure *failure);

#endif
