/*
 * unpack.c - see unpack.h.
 *
 * protobuf-c first lists the fields of a message, and then visits every field of its type, which
 * was the largest cost of reading a long list. An ordinary message has only known fields that are
 * integers, strings, messages or lists of the last two, and none that would have to be merged.
 */
#include "unpack.h"

#include "rpc/protobuf_wire.h"

enum { MAX_DEPTH = 8 };

static void *unpack(struct arena *arena, const ProtobufCMessageDescriptor *type, struct bytes in,
                    unsigned depth);

static bool store_integer(ProtobufCType type, void *member, uint64_t value)
{
    if (type == PROTOBUF_C_TYPE_INT64 || type == PROTOBUF_C_TYPE_UINT64) {
        *(uint64_t *)member = value;
        return true;
    }
    if (type == PROTOBUF_C_TYPE_UINT32 || type == PROTOBUF_C_TYPE_INT32 ||
        type == PROTOBUF_C_TYPE_ENUM || (type == PROTOBUF_C_TYPE_BOOL && value <= 1)) {
        *(uint32_t *)member = (uint32_t)value;
        return true;
    }
    return false;
}

/* Returns a string or a message, or NULL. */
static void *unpack_value(struct arena *arena, const ProtobufCFieldDescriptor *field,
                          struct bytes value, unsigned depth)
{
    if (field->type == PROTOBUF_C_TYPE_STRING) {
        char *text = arena_alloc(arena, value.len + 1);
        memcpy(text, value.data, value.len);
        text[value.len] = '\0';
        return text;
    }
    return field->type == PROTOBUF_C_TYPE_MESSAGE && depth < MAX_DEPTH
               ? unpack(arena, field->descriptor, value, depth + 1)
               : NULL;
}

/* The capacity of a list is its length, rounded up to a power of two. */
static void append_item(struct arena *arena, void ***items, size_t *count, void *item)
{
    if ((*count & (*count - 1)) == 0) {
        void **larger = (void **)arena_alloc(arena, (*count > 0 ? 2 * *count : 1) * sizeof(void *));
        if (*count > 0) {
            memcpy((void *)larger, (const void *)*items, *count * sizeof(void *));
        }
        *items = larger;
    }
    (*items)[(*count)++] = item;
}

/* Reads the value that follows a field's tag. */
static bool read_field(struct arena *arena, char *message, const ProtobufCFieldDescriptor *field,
                       uint64_t wire_type, struct bytes *in, unsigned depth)
{
    void *member = message + field->offset;
    void *quantifier = message + field->quantifier_offset;
    bool is_list = field->label == PROTOBUF_C_LABEL_REPEATED;
    uint64_t number;
    if (!read_varint(in, &number)) {
        return false;
    }
    if ((field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0) {
        if (*(uint32_t *)quantifier != 0) {
            return false;
        }
        *(uint32_t *)quantifier = field->id;
    }
    if (wire_type == WIRE_VARINT) {
        return !is_list && store_integer(field->type, member, number);
    }
    if (wire_type != WIRE_BYTES || number > in->len) {
        return false;
    }
    void *value = unpack_value(arena, field, bytes_of(in->data, number), depth);
    *in = bytes_of(in->data + number, in->len - number);
    if (value == NULL) {
        return false;
    }
    if (is_list) {
        append_item(arena, (void ***)member, quantifier, value);
        return true;
    }
    bool needs_merging = field->type == PROTOBUF_C_TYPE_MESSAGE && *(void **)member != NULL;
    *(void **)member = value;
    return !needs_merging;
}

static void *unpack(struct arena *arena, const ProtobufCMessageDescriptor *type, struct bytes in,
                    unsigned depth)
{
    void *message = arena_alloc(arena, type->sizeof_message);
    protobuf_c_message_init(type, message);
    for (size_t last = 0; in.len > 0;) {
        uint64_t tag;
        if (!read_varint(&in, &tag) || tag > UINT32_MAX) {
            return NULL;
        }
        const ProtobufCFieldDescriptor *field = wire_field_by_id(type, (uint32_t)tag >> 3, last);
        if (field == NULL || !read_field(arena, message, field, tag & 7, &in, depth)) {
            return NULL;
        }
        last = (size_t)(field - type->fields);
    }
    return message;
}

void *unpack_ordinary(struct arena *arena, const ProtobufCMessageDescriptor *type, struct bytes in)
{
    return unpack(arena, type, in, 0);
}
