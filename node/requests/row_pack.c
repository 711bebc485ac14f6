/*
 * row_pack.c - see row_pack.h.
 *
 * Most fields of a row are not set. protobuf-c makes several calls for each of them, once to
 * compute the size and once to encode, which was the largest cost of a long list. This encoder has
 * only the kinds of fields that such rows use: integers, strings, messages and lists of the last
 * two.
 */
#include "row_pack.h"

#include "rpc/protobuf_wire.h"

static bool put_message(struct buffer *out, uint32_t number, const ProtobufCMessage *message);

/* Writes a tag, followed by a value or a length. */
static inline void put_head(struct buffer *out, uint32_t number, enum wire_type type,
                            uint64_t value)
{
    uint8_t *at = buffer_reserve(out, 2 * (size_t)VARINT_BYTES);
    size_t len = write_varint(at, (uint64_t)number << 3 | type);
    out->len += len + write_varint(at + len, value);
}

/* Returns false if the type is not an integer. */
static inline bool read_integer(ProtobufCType type, const void *member, uint64_t *value)
{
    if (type == PROTOBUF_C_TYPE_INT64 || type == PROTOBUF_C_TYPE_UINT64) {
        *value = *(const uint64_t *)member;
    } else if (type == PROTOBUF_C_TYPE_UINT32) {
        *value = *(const uint32_t *)member;
    } else if (type == PROTOBUF_C_TYPE_INT32 || type == PROTOBUF_C_TYPE_ENUM) {
        *value = (uint64_t)(int64_t)*(const int32_t *)member;
    } else if (type == PROTOBUF_C_TYPE_BOOL) {
        *value = *(const protobuf_c_boolean *)member != 0;
    } else {
        return false;
    }
    return true;
}

static void put_text(struct buffer *out, uint32_t number, struct bytes text)
{
    put_head(out, number, WIRE_BYTES, text.len);
    buffer_append_bytes(out, text);
}

static bool put_list(struct buffer *out, const ProtobufCFieldDescriptor *field,
                     const void *const *items, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (field->type == PROTOBUF_C_TYPE_STRING) {
            put_text(out, field->id, bytes_of_string(items[i]));
        } else if (field->type != PROTOBUF_C_TYPE_MESSAGE ||
                   !put_message(out, field->id, items[i])) {
            return false;
        }
    }
    return true;
}

static inline bool put_field(struct buffer *out, const ProtobufCFieldDescriptor *field,
                             const ProtobufCMessage *message)
{
    const void *member = (const char *)message + field->offset;
    const void *quantifier = (const char *)message + field->quantifier_offset;
    uint64_t value;
    if (field->label == PROTOBUF_C_LABEL_REPEATED) {
        return put_list(out, field, *(const void *const *const *)member,
                        *(const size_t *)quantifier);
    }
    bool is_oneof = (field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0;
    if (is_oneof && *(const uint32_t *)quantifier != field->id) {
        return true;
    }
    if (read_integer(field->type, member, &value)) {
        if (value != 0 || is_oneof) {
            put_head(out, field->id, WIRE_VARINT, value);
        }
        return true;
    }
    if (field->type == PROTOBUF_C_TYPE_STRING && !is_oneof) {
        const char *text = *(const char *const *)member;
        if (text != NULL && *text != '\0') {
            put_text(out, field->id, bytes_of_string(text));
        }
        return true;
    }
    if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
        const ProtobufCMessage *nested = *(const ProtobufCMessage *const *)member;
        return nested == NULL || put_message(out, field->id, nested);
    }
    return false;
}

static bool put_message(struct buffer *out, uint32_t number, const ProtobufCMessage *message)
{
    const ProtobufCFieldDescriptor *field = message->descriptor->fields;
    const ProtobufCFieldDescriptor *end = field + message->descriptor->n_fields;
    put_head(out, number, WIRE_BYTES, 0);
    size_t start = out->len;
    for (; field < end; field++) {
        if (!put_field(out, field, message)) {
            return false;
        }
    }
    /* One byte was left for the length. If it needs more, the contents move. */
    size_t len = out->len - start;
    uint8_t varint[VARINT_BYTES];
    size_t extra = write_varint(varint, len) - 1;
    if (extra > 0) {
        buffer_reserve(out, extra);
        memmove(out->data + start + extra, out->data + start, len);
        memcpy(out->data + start, varint + 1, extra);
        out->len += extra;
    }
    out->data[start - 1] = varint[0];
    return message->n_unknown_fields == 0;
}

bool row_pack(struct buffer *out, uint32_t field_number, const ProtobufCMessage *row)
{
    size_t start = out->len;
    bool is_packed = put_message(out, field_number, row);
    out->len = is_packed ? out->len : start;
    return is_packed;
}
