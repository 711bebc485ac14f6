/*
 * read_value.c - converts a JSON value to each protobuf type. Errors quote the offending input in
 * JSON syntax, truncated if it is long.
 */
#include "read_value.h"

#include <stdio.h>

#include "base/json_text.h"
#include "base64.h"
#include "json_number.h"
#include "read_message.h"
#include "well_known.h"
#include "wire_write.h"

#define SHOWN_BYTES 48

/* ---- error messages ---- */

/* Formats `text` as a JSON string, truncated with "..." if it does not fit. */
static void quote_text(struct bytes text, char out[SHOWN_BYTES])
{
    /* json_write_text leaves in `text` the part that did not fit. */
    size_t len = json_write_text(out, SHOWN_BYTES - sizeof "...", &text);
    snprintf(out + len, SHOWN_BYTES - len, "%s", text.len > 0 ? "..." : "");
}

static void describe(const struct json_value *value, char out[SHOWN_BYTES])
{
    static const char *const kind_names[] = {[VALUE_NULL] = "null",
                                             [VALUE_FALSE] = "false",
                                             [VALUE_TRUE] = "true",
                                             [VALUE_LIST] = "an array",
                                             [VALUE_OBJECT] = "an object"};
    if (value->kind == VALUE_TEXT) {
        quote_text(value->text, out);
    } else if (value->kind == VALUE_NUMBER) {
        int len = bytes_shown_len(value->text, SHOWN_BYTES - sizeof "...");
        snprintf(out, SHOWN_BYTES, "%.*s%s", len, (const char *)value->text.data,
                 (size_t)len < value->text.len ? "..." : "");
    } else {
        snprintf(out, SHOWN_BYTES, "%s", kind_names[value->kind]);
    }
}

bool read_type_error(const struct decoder *decoder, const struct json_path *location,
                     const char *expected, const struct json_value *value)
{
    char shown[SHOWN_BYTES];
    describe(value, shown);
    return json_path_error(location, decoder->error, "expected %s, got %s", expected, shown);
}

bool read_syntax_error(const struct decoder *decoder, const struct json_path *location)
{
    const struct json_input *input = decoder->input;
    char shown[SHOWN_BYTES];
    unsigned line = 1;
    const uint8_t *begin = input->all.data;
    for (const uint8_t *at = begin; at < input->left.data; at++) {
        if (*at == '\n') {
            line++;
            begin = at + 1;
        }
    }
    quote_text(input->left, shown);
    return json_path_error(location, decoder->error,
                           "invalid JSON at line %u, byte %zu: expected %s, got %s", line,
                           (size_t)(input->left.data - begin) + 1, input->expected,
                           input->left.len > 0 ? shown : "the end of the input");
}

static bool refuse_enum(const struct decoder *decoder, const ProtobufCEnumDescriptor *type,
                        const struct json_path *location, const struct json_value *value)
{
    struct buffer expected = {0};
    for (unsigned i = 0; i < type->n_values; i++) {
        if (!json_error_list_begin_item(&expected, strlen(type->values[i].name))) {
            break;
        }
        buffer_append_bytes(&expected, bytes_of_string(type->values[i].name));
    }
    char shown[SHOWN_BYTES];
    describe(value, shown);
    json_path_error(location, decoder->error, "expected one of %.*s, got %s", (int)expected.len,
                    (const char *)expected.data, shown);
    buffer_free(&expected);
    return false;
}

/* ---- values ---- */

static bool read_well_known(const struct decoder *decoder, enum well_known type,
                            const struct json_path *location, const struct json_value *value)
{
    struct instant instant;
    if (value->kind != VALUE_TEXT || !well_known_parse(type, value->text, &instant)) {
        return read_type_error(decoder, location, well_known_expected_format(type), value);
    }
    /* In both Timestamp and Duration, field 1 is `seconds` and field 2 is `nanos`. */
    if (instant.seconds != 0) {
        wire_put_tag(decoder->out, 1, WIRE_VARINT);
        wire_put_varint(decoder->out, (uint64_t)instant.seconds);
    }
    if (instant.nanos != 0) {
        wire_put_tag(decoder->out, 2, WIRE_VARINT);
        wire_put_varint(decoder->out, (uint64_t)instant.nanos);
    }
    return true;
}

static bool read_nested_message(const struct decoder *decoder,
                                const ProtobufCFieldDescriptor *field,
                                const struct json_path *location, const struct json_value *value)
{
    size_t value_offset = wire_begin_delimited(decoder->out);
    enum well_known known = well_known_of(field->descriptor);
    bool ok = known != WELL_KNOWN_NONE ? read_well_known(decoder, known, location, value)
                                       : read_message(decoder, field->descriptor, location, value);
    if (!ok) {
        return false;
    }
    wire_end_delimited(decoder->out, value_offset);
    return true;
}

#define INTEGER_TEXT_BYTES sizeof "-9223372036854775808"

/* Returns the text for a string field. In "common JSON", the dialect of the REST routes, the value
 * may be a number, and an integer is then normalized to plain digits. Some programs store all
 * numbers as doubles, and send the order id 1001 as 1001.0 or 1.001E3. All three forms must
 * identify the same order. */
static struct bytes text_of(const struct json_value *value, char digits[INTEGER_TEXT_BYTES])
{
    uint64_t bits;
    if (value->kind == VALUE_TEXT || json_to_integer(value, PROTOBUF_C_TYPE_INT64, &bits) != NULL) {
        return value->text;
    }
    int len = snprintf(digits, INTEGER_TEXT_BYTES, "%lld", (long long)bits);
    return bytes_of(digits, (size_t)len);
}

static bool read_text(const struct decoder *decoder, const struct json_path *location,
                      const struct json_value *value)
{
    char digits[INTEGER_TEXT_BYTES];
    if (value->kind != VALUE_TEXT && !(value->kind == VALUE_NUMBER && decoder->is_common_json)) {
        return read_type_error(decoder, location, "a string", value);
    }
    struct bytes text = text_of(value, digits);
    wire_put_varint(decoder->out, text.len);
    buffer_append_bytes(decoder->out, text);
    return true;
}

static bool read_bytes(const struct decoder *decoder, const struct json_path *location,
                       const struct json_value *value)
{
    size_t value_offset = wire_begin_delimited(decoder->out);
    if (value->kind != VALUE_TEXT || !base64_decode(decoder->out, value->text)) {
        return read_type_error(decoder, location, "a base64 string", value);
    }
    wire_end_delimited(decoder->out, value_offset);
    return true;
}

static bool enum_by_name(const ProtobufCEnumDescriptor *type, struct bytes name, uint64_t *bits)
{
    for (unsigned i = 0; i < type->n_value_names; i++) {
        const ProtobufCEnumValueIndex *named = &type->values_by_name[i];
        if (bytes_equal(name, bytes_of_string(named->name))) {
            *bits = (uint64_t)(int64_t)type->values[named->index].value;
            return true;
        }
    }
    return false;
}

/* Appends an enum given by name or by number. Unknown numbers are accepted, and left for the
 * handler to validate. */
static bool read_enum(const struct decoder *decoder, const ProtobufCFieldDescriptor *field,
                      const struct json_path *location, const struct json_value *value)
{
    uint64_t bits = 0;
    bool ok = false;
    if (value->kind == VALUE_TEXT) {
        ok = enum_by_name(field->descriptor, value->text, &bits);
    } else if (value->kind == VALUE_NUMBER) {
        ok = json_to_integer(value, field->type, &bits) == NULL;
    }
    if (!ok) {
        return refuse_enum(decoder, field->descriptor, location, value);
    }
    wire_put_varint(decoder->out, bits);
    return true;
}

bool read_value(const struct decoder *decoder, const ProtobufCFieldDescriptor *field,
                const struct json_path *location, const struct json_value *value)
{
    uint64_t bits = 0;
    const char *expected = NULL;
    switch (field->type) {
    case PROTOBUF_C_TYPE_MESSAGE:
        return read_nested_message(decoder, field, location, value);
    case PROTOBUF_C_TYPE_STRING:
        return read_text(decoder, location, value);
    case PROTOBUF_C_TYPE_BYTES:
        return read_bytes(decoder, location, value);
    case PROTOBUF_C_TYPE_ENUM:
        return read_enum(decoder, field, location, value);
    case PROTOBUF_C_TYPE_BOOL:
        bits = value->kind == VALUE_TRUE;
        expected = value->kind == VALUE_TRUE || value->kind == VALUE_FALSE ? NULL : "true or false";
        break;
    case PROTOBUF_C_TYPE_DOUBLE:
    case PROTOBUF_C_TYPE_FLOAT:
        expected = json_to_float(value, field->type, &bits);
        break;
    default:
        expected = json_to_integer(value, field->type, &bits);
    }
    if (expected != NULL) {
        return read_type_error(decoder, location, expected, value);
    }
    wire_put_number(decoder->out, field->type, bits);
    return true;
}
