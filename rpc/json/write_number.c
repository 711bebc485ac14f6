/* write_number.c - formats integers, floating-point numbers, enums and bools as JSON. */
#include "write_number.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/json_text.h"
#include "json_number.h"

static void put_string(struct buffer *out, const char *string)
{
    buffer_append(out, string, strlen(string));
}

struct integer {
    uint64_t magnitude;
    bool is_negative;
};

static struct integer decode_integer(ProtobufCType type, uint64_t bits)
{
    switch (type) {
    case PROTOBUF_C_TYPE_UINT32:
    case PROTOBUF_C_TYPE_FIXED32:
        return (struct integer){(uint32_t)bits, false};
    case PROTOBUF_C_TYPE_UINT64:
    case PROTOBUF_C_TYPE_FIXED64:
        return (struct integer){bits, false};
    case PROTOBUF_C_TYPE_SINT32:
    case PROTOBUF_C_TYPE_SINT64:
        bits &= type == PROTOBUF_C_TYPE_SINT32 ? UINT32_MAX : UINT64_MAX;
        /* Undo the zigzag encoding: 0, 1, 2, 3, ... stand for 0, -1, 1, -2, ... */
        bits = bits >> 1 ^ (0 - (bits & 1));
        break;
    case PROTOBUF_C_TYPE_INT64:
    case PROTOBUF_C_TYPE_SFIXED64:
        break;
    default:
        bits = (uint64_t)(int64_t)(int32_t)bits; /* sign-extend a 32-bit type */
    }
    bool is_negative = bits >> 63 != 0;
    return (struct integer){is_negative ? 0 - bits : bits, is_negative};
}

static void write_integer(struct buffer *out, struct integer integer)
{
    if (integer.is_negative) {
        put_string(out, "-");
    }
    json_append_uint(out, integer.magnitude);
}

static void write_quoted(struct buffer *out, struct integer integer)
{
    put_string(out, "\"");
    write_integer(out, integer);
    put_string(out, "\"");
}

/* Writes a floating-point number with the fewest digits that parse back to the same value. */
static void write_real(struct buffer *out, double value, bool is_float)
{
    char text[40];
    if (isnan(value)) {
        put_string(out, "\"NaN\"");
        return;
    }
    if (isinf(value)) {
        put_string(out, value > 0 ? "\"Infinity\"" : "\"-Infinity\"");
        return;
    }
    /* Try more and more digits until the text parses back exactly. max_digits is always enough.
     * There is no need to try fewer than min_digits, the type's guaranteed precision: %g drops
     * trailing zeros, so 0.5 is still written as "0.5". */
    int min_digits = is_float ? 6 : 15;
    int max_digits = is_float ? 9 : 17;
    for (int digits = min_digits; digits <= max_digits; digits++) {
        snprintf(text, sizeof text, "%.*g", digits, value);
        double parsed = strtod(text, NULL);
        bool is_exact = is_float ? (float)parsed == (float)value : parsed == value;
        if (is_exact) {
            break;
        }
    }
    char *point = strchr(text, ','); /* some locales use a decimal comma */
    if (point != NULL) {
        *point = '.';
    }
    put_string(out, text);
    /* Write negative zero as "-0.0". A parser would read "-0" as the integer 0, and lose the
     * sign. */
    put_string(out, strcmp(text, "-0") == 0 ? ".0" : "");
}

/* Writes an enum by name, or by number if the value is unknown. */
static void write_enum(struct buffer *out, const ProtobufCFieldDescriptor *field, uint64_t bits)
{
    const ProtobufCEnumValue *value =
        protobuf_c_enum_descriptor_get_value(field->descriptor, (int32_t)bits);
    if (value != NULL) {
        json_append_text(out, bytes_of_string(value->name));
    } else {
        write_integer(out, decode_integer(field->type, bits));
    }
}

void write_number(struct buffer *out, const ProtobufCFieldDescriptor *field, uint64_t bits,
                  bool is_common_json)
{
    if (field->type == PROTOBUF_C_TYPE_BOOL) {
        put_string(out, bits != 0 ? "true" : "false");
    } else if (field->type == PROTOBUF_C_TYPE_ENUM) {
        write_enum(out, field, bits);
    } else if (field->type == PROTOBUF_C_TYPE_DOUBLE) {
        double value;
        memcpy(&value, &bits, sizeof value);
        write_real(out, value, false);
    } else if (field->type == PROTOBUF_C_TYPE_FLOAT) {
        uint32_t narrow = (uint32_t)bits;
        float value;
        memcpy(&value, &narrow, sizeof value);
        write_real(out, (double)value, true);
    } else {
        struct integer integer = decode_integer(field->type, bits);
        /* Quote an integer that a JSON parser might round to a double. The "common JSON" dialect
         * (message_json.h) never quotes integers. */
        if (integer.magnitude > (uint64_t)JSON_MAX_EXACT_INTEGER && !is_common_json) {
            write_quoted(out, integer);
        } else {
            write_integer(out, integer);
        }
    }
}

void write_number_key(struct buffer *out, const ProtobufCFieldDescriptor *field, uint64_t bits)
{
    if (field->type == PROTOBUF_C_TYPE_BOOL) {
        put_string(out, bits != 0 ? "\"true\"" : "\"false\"");
    } else {
        write_quoted(out, decode_integer(field->type, bits));
    }
}
