/*
 * random_message.c - numbers at the ends of their ranges come as often as others, and texts with
 * what JSON has to escape.
 */
#include "random_message.h"

#include "field_name.h"
#include "well_known.h"
#include "wire_write.h"

#define MOST_FIELDS 64

static uint64_t pick(struct random *random, uint64_t count)
{
    return random_next(random) % count;
}

/* ---- values ---- */

/* Of so many bits, few or many of them in use. */
static uint64_t random_bits(struct random *random, unsigned width)
{
    uint64_t bits = random_next(random) >> (64 - width);
    switch (pick(random, 4)) {
    case 0:
        return bits;
    case 1:
        return bits >> pick(random, width);
    case 2:
        return UINT64_MAX >> (64 - width) >> pick(random, 2);
    default:
        return UINT64_C(1) << (width - 1);
    }
}

static uint64_t random_number(struct random *random, const ProtobufCFieldDescriptor *field)
{
    static const double reals[] = {0.1, -2.5, 1e300, 3.0, 5e-324, 9007199254740993.0, 1.0 / 3};
    static const float floats[] = {0.1F, -2.5F, 3.4e38F, 3.0F, 1e-45F, 16777217.0F, 1.0F / 3};
    uint64_t bits = 0;
    switch (field->type) {
    case PROTOBUF_C_TYPE_BOOL:
        return pick(random, 2);
    case PROTOBUF_C_TYPE_ENUM: {
        const ProtobufCEnumDescriptor *type = field->descriptor;
        return (uint64_t)(int64_t)type->values[pick(random, type->n_values)].value;
    }
    case PROTOBUF_C_TYPE_DOUBLE:
        memcpy(&bits, &reals[pick(random, 7)], sizeof(double));
        return bits;
    case PROTOBUF_C_TYPE_FLOAT:
        memcpy(&bits, &floats[pick(random, 7)], sizeof(float));
        return bits;
    case PROTOBUF_C_TYPE_INT32:
        return (uint64_t)(int64_t)(int32_t)random_bits(random, 32);
    case PROTOBUF_C_TYPE_SINT32:
    case PROTOBUF_C_TYPE_SFIXED32:
    case PROTOBUF_C_TYPE_UINT32:
    case PROTOBUF_C_TYPE_FIXED32:
        return random_bits(random, 32);
    default:
        return random_bits(random, 64);
    }
}

static void random_text(struct random *random, struct buffer *out)
{
    static const char *const pieces[] = {
        "TEAPOT", "\"", "\\", "\n",       "\x01",         "\x7f",
        "/",      "{",  "]",  "\xc3\xa9", "\xe4\xb8\xad", "\xf0\x9f\x8d\x8e",
        " ",      "%"};
    for (uint64_t left = pick(random, 8); left > 0; left--) {
        buffer_append_bytes(out,
                            bytes_of_string(pieces[pick(random, sizeof pieces / sizeof *pieces)]));
    }
}

static void random_instant(struct random *random, enum well_known type, struct buffer *out)
{
    static const int64_t fractions[] = {0, 123000000, 123456000, 123456789, 1};
    int64_t seconds = type == WELL_KNOWN_TIMESTAMP
                          ? (int64_t)pick(random, 315537897600) - 62135596800
                          : (int64_t)pick(random, 2 * 315576000000) - 315576000000;
    int64_t nanos = fractions[pick(random, 5)];
    if (type == WELL_KNOWN_DURATION && seconds < 0) {
        nanos = -nanos;
    }
    if (seconds != 0) {
        wire_put_tag(out, 1, WIRE_VARINT);
        wire_put_varint(out, (uint64_t)seconds);
    }
    if (nanos != 0) {
        wire_put_tag(out, 2, WIRE_VARINT);
        wire_put_varint(out, (uint64_t)nanos);
    }
}

static void random_entry(struct random *random, const ProtobufCMessageDescriptor *type,
                         unsigned levels, struct buffer *out);

static void random_value(struct random *random, const ProtobufCFieldDescriptor *field,
                         unsigned levels, struct buffer *out)
{
    if (wire_type_of(field->type) != WIRE_BYTES) {
        wire_put_number(out, field->type, random_number(random, field));
        return;
    }
    size_t began = wire_begin_delimited(out);
    if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
        enum well_known known = well_known_of(field->descriptor);
        if (known != WELL_KNOWN_NONE) {
            random_instant(random, known, out);
        } else if (field_is_map(field)) {
            random_entry(random, field->descriptor, levels, out);
        } else if (levels > 0) {
            random_message(random, field->descriptor, levels - 1, out);
        }
    } else if (field->type == PROTOBUF_C_TYPE_BYTES) {
        uint64_t data = random_next(random);
        buffer_append(out, &data, pick(random, sizeof data));
    } else {
        random_text(random, out);
    }
    wire_end_delimited(out, began);
}

/* ---- fields ---- */

/* What 0 stands for is left out, unless that says something. */
static void random_single(struct random *random, const ProtobufCFieldDescriptor *field,
                          unsigned levels, struct buffer *out)
{
    size_t before = out->len;
    wire_put_tag(out, field->id, wire_type_of(field->type));
    size_t begins = out->len;
    random_value(random, field, levels, out);
    static const uint8_t zero[8];
    if (!field_has_presence(field) && out->len - begins <= sizeof zero &&
        memcmp(out->data + begins, zero, out->len - begins) == 0) {
        out->len = before;
    }
}

/* Of a map: a value that is a message is there, be it empty. */
static void random_entry(struct random *random, const ProtobufCMessageDescriptor *type,
                         unsigned levels, struct buffer *out)
{
    random_single(random, &type->fields[0], levels, out);
    random_single(random, &type->fields[1], levels - 1, out);
}

static void random_list(struct random *random, const ProtobufCFieldDescriptor *field,
                        unsigned levels, struct buffer *out)
{
    uint64_t count = pick(random, 4);
    /* A key that comes twice has no place in JSON. */
    count = field_is_map(field) && count > 0 ? 1 : count;
    bool is_packed = (field->flags & PROTOBUF_C_FIELD_FLAG_PACKED) != 0;
    size_t began = 0;
    if (is_packed && count > 0) {
        wire_put_tag(out, field->id, WIRE_BYTES);
        began = wire_begin_delimited(out);
    }
    for (uint64_t i = 0; i < count; i++) {
        if (!is_packed) {
            wire_put_tag(out, field->id, wire_type_of(field->type));
        }
        random_value(random, field, levels, out);
    }
    if (is_packed && count > 0) {
        wire_end_delimited(out, began);
    }
}

void random_message(struct random *random, const ProtobufCMessageDescriptor *type, unsigned levels,
                    struct buffer *out)
{
    unsigned taken[MOST_FIELDS]; /* oneofs that have a member */
    unsigned taken_count = 0;
    for (unsigned i = 0; i < type->n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &type->fields[i];
        bool is_too_deep = levels == 0 && field->type == PROTOBUF_C_TYPE_MESSAGE &&
                           well_known_of(field->descriptor) == WELL_KNOWN_NONE;
        bool is_left_out = is_too_deep || pick(random, 3) == 0;
        if ((field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0) {
            for (unsigned k = 0; k < taken_count; k++) {
                is_left_out = is_left_out || taken[k] == field->quantifier_offset;
            }
            if (!is_left_out && taken_count < MOST_FIELDS) {
                taken[taken_count++] = field->quantifier_offset;
            }
        }
        if (is_left_out) {
            continue;
        }
        if (field->label == PROTOBUF_C_LABEL_REPEATED) {
            random_list(random, field, levels, out);
        } else {
            random_single(random, field, levels, out);
        }
    }
}
