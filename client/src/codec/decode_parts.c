/*
 * decode_parts.c - helpers for the decoders (decode_parts.h), and the decoding steps that all reads
 * of the ledger share.
 */
#include "decode_parts.h"

#include <stdckdint.h>

void *decode_unpack(struct scratch *scratch, const ProtobufCMessageDescriptor *descriptor,
                    struct bytes reply, struct error *error)
{
    arena_init(&scratch->arena, scratch->initial, sizeof(scratch->initial));
    return decode_unpack_into(&scratch->arena, descriptor, reply, error);
}

void *decode_unpack_into(struct arena *arena, const ProtobufCMessageDescriptor *descriptor,
                         struct bytes reply, struct error *error)
{
    ProtobufCAllocator allocator = arena_allocator(arena);
    void *message = protobuf_c_message_unpack(descriptor, &allocator, reply.len, reply.data);
    if (message == NULL) {
        error_set(error, "the reply of %zu bytes is not a valid %s", reply.len, descriptor->name);
    }
    return message;
}

int64_t decode_timestamp_ms(const Google__Protobuf__Timestamp *timestamp)
{
    if (timestamp == NULL) {
        return 0;
    }
    int64_t ms;
    if (ckd_mul(&ms, timestamp->seconds, 1000) || ckd_add(&ms, ms, timestamp->nanos / 1000000)) {
        return timestamp->seconds < 0 ? INT64_MIN : INT64_MAX;
    }
    return ms;
}

int64_t decode_duration_ms(const Google__Protobuf__Duration *duration)
{
    if (duration == NULL) {
        return 0;
    }
    int64_t fraction_ms = ((int64_t)duration->nanos + 999999) / 1000000; /* rounded up */
    int64_t ms;
    if (ckd_mul(&ms, duration->seconds, 1000) || ckd_add(&ms, ms, fraction_ms)) {
        return duration->seconds < 0 ? INT64_MIN : INT64_MAX;
    }
    return ms;
}

const char *decode_text(struct arena *arena, const char *text)
{
    return text == NULL || text[0] == '\0' ? "" : arena_copy_string(arena, text);
}

/* Converts the verdict in a reply. Nodes send only verdicts above 0, so any other number is an
 * error. */
hf_verdict decode_verdict(int number, struct error *error)
{
    if (number <= 0) {
        error_set(error, "the reply has invalid verdict %d", number);
        return HF_VERDICT_UNSPECIFIED;
    }
    return (hf_verdict)number;
}

void *decode_message(struct arena *arena, size_t size, converter convert, const void *source)
{
    if (source == NULL) {
        return NULL;
    }
    void *part = memset(arena_alloc(arena, size), 0, size);
    convert(part, source, arena);
    return part;
}

/* ---- reads of the ledger ---- */

/* A read is decoded in three steps. The received bytes (`reply`) are unpacked into a protobuf-c
 * struct (`message`). That is converted to a generated hf_v1_*_response (`response`), which fills
 * the public struct that the caller gets (`object`). */

/* The first members of every hf_v1_*_response, and of every public object that a read returns. */
struct head {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms;
};

/* Checks that a response with the verdict OK includes the record that was asked for, such as the
 * order in a GetOrderResponse.
 *
 * Responses of that kind are recognized by their protobuf schema: the first field is a verdict, and
 * field 2 is a single message that is not a timestamp. All other responses pass the check. */
static bool check_record_present(const ProtobufCMessage *message, struct error *error)
{
    const ProtobufCFieldDescriptor *fields = message->descriptor->fields;
    bool type_has_record = fields[0].descriptor == &holdfast__v1__verdict__descriptor &&
                           fields[1].type == PROTOBUF_C_TYPE_MESSAGE &&
                           fields[1].descriptor != &google__protobuf__timestamp__descriptor &&
                           fields[1].id == 2 && fields[1].label != PROTOBUF_C_LABEL_REPEATED;
    /* The address of field 2, which holds a pointer to the record. */
    const void *record_field = (const char *)message + fields[1].offset;
    return !type_has_record || *(const ProtobufCMessage *const *)record_field != NULL ||
           error_set(error, "the reply is OK but has no %s", fields[1].name);
}

/* Fills `object` from `response`. If shape->fill is NULL, the two have the same type, and
 * `response` is simply copied. */
static void fill_object(const struct reply_shape *shape, void *object, const void *response,
                        const struct head *head)
{
    if (shape->fill != NULL) {
        memcpy(object, head, sizeof *head);
        shape->fill(object, response, object_arena(object));
    } else {
        memcpy(object, response, shape->size);
        memcpy(object, head, sizeof *head);
    }
}

hf_verdict decode_reply(const struct reply_shape *shape, void *object, struct bytes reply,
                        uint32_t attempts, struct error *error)
{
    const struct response_type *type = shape->response;
    if (type == NULL) {
        return shape->decode(object, reply, attempts, error);
    }
    struct arena *arena = object_arena(object);
    const ProtobufCMessage *message = decode_unpack_into(arena, type->descriptor, reply, error);
    if (message == NULL) {
        return HF_VERDICT_UNSPECIFIED;
    }
    void *response = decode_message(arena, type->size, type->decode, message);
    /* Store the number of attempts in the response. Its type varies, so its head is accessed with
     * memcpy. */
    struct head head;
    memcpy(&head, response, sizeof head);
    head.attempts = attempts;
    memcpy(response, &head, sizeof head);
    if (decode_verdict((int)head.verdict, error) == HF_VERDICT_UNSPECIFIED ||
        (head.verdict == HF_OK && !check_record_present(message, error)) ||
        (shape->check != NULL && !shape->check(object, response, error))) {
        return HF_VERDICT_UNSPECIFIED;
    }
    fill_object(shape, object, response, &head);
    /* Every public object begins with its verdict. Return the object's verdict instead of
     * head.verdict, because shape->fill may have changed the verdict in the object. */
    return *(const hf_verdict *)object;
}

/* After a failure, the object of a read is filled from an empty response, so that its strings are
 * "" instead of NULL. */
void decode_failure(const struct reply_shape *shape, void *object,
                    const struct reply_failure *failure)
{
    const struct response_type *type = shape->response;
    if (type == NULL) {
        shape->set_failure(object, failure);
        return;
    }
    struct arena *arena = object_arena(object);
    void *message = arena_alloc(arena, type->descriptor->sizeof_message);
    protobuf_c_message_init(type->descriptor, message);
    void *response = decode_message(arena, type->size, type->decode, message);
    const struct head head = {.verdict = failure->verdict,
                              .message = arena_copy_string(arena, failure->message),
                              .attempts = failure->attempts};
    memcpy(response, &head, sizeof head);
    fill_object(shape, object, response, &head);
}
