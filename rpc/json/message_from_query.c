/*
 * message_from_query.c - converts query parameters and URL path segments to protobuf. Each value is
 * first turned into the JSON value that its field expects, and then converted like JSON input.
 *
 * All keys and values are decoded into one buffer. It is reserved in advance, so pointers into it
 * stay valid.
 */
#include <assert.h>
#include <ctype.h>
#include <stdlib.h>

#include "base/limits.h"
#include "field_name.h"
#include "read_message.h"
#include "well_known.h"
#include "wire_write.h"

/* Returns the text before the next `end`, or all of it, and advances `text` past the delimiter. */
static struct bytes split_at(struct bytes *text, char end)
{
    const uint8_t *at = text->len > 0 ? memchr(text->data, end, text->len) : NULL;
    struct bytes part = bytes_of(text->data, at != NULL ? (size_t)(at - text->data) : text->len);
    size_t taken = at != NULL ? part.len + 1 : part.len;
    *text = bytes_of(text->data + taken, text->len - taken);
    return part;
}

/* Percent-decodes `text` into the buffer `decoded`, and points `out` at the result. Each '+' is
 * replaced with `plus`: a '+' means a space in a query (url.spec.whatwg.org,
 * application/x-www-form-urlencoded), but is literal in a path. Returns false if a '%' is not
 * followed by two hexadecimal digits. */
static bool decode(struct bytes text, uint8_t plus, struct buffer *decoded, struct bytes *out)
{
    out->data = buffer_reserve(decoded, text.len);
    for (size_t i = 0; i < text.len; i++) {
        uint8_t c = text.data[i] == '+' ? plus : text.data[i];
        if (c == '%') {
            if (text.len - i < 3 || !isxdigit(text.data[i + 1]) || !isxdigit(text.data[i + 2])) {
                return false;
            }
            const char digits[] = {(char)text.data[i + 1], (char)text.data[i + 2], '\0'};
            c = (uint8_t)strtoul(digits, NULL, 16);
            i += 2;
        }
        decoded->data[decoded->len++] = c;
    }
    out->len = (size_t)(decoded->data + decoded->len - out->data);
    return true;
}

/* Returns the JSON value that corresponds to `text` for a field of this type. */
static struct json_value value_of(ProtobufCType type, struct bytes text)
{
    struct json_value value = {.kind = VALUE_TEXT, .text = text};
    if (type == PROTOBUF_C_TYPE_BOOL && bytes_equal(text, BYTES_LITERAL("true"))) {
        value.kind = VALUE_TRUE;
    } else if (type == PROTOBUF_C_TYPE_BOOL && bytes_equal(text, BYTES_LITERAL("false"))) {
        value.kind = VALUE_FALSE;
    } else if (type == PROTOBUF_C_TYPE_ENUM && json_text_is_number(text)) {
        value.kind = VALUE_NUMBER;
    }
    return value;
}

/* Appends the value of one parameter. There are two cases:
 * - The value is the entire field: a singular value, a map or a JSON array. null leaves the
 *   field absent.
 * - The value is one element of a repeated field, as in `sku=A&sku=B`. */
static bool read_field_or_element(const struct decoder *decoder,
                                  const ProtobufCFieldDescriptor *field,
                                  const struct json_path *location, const struct json_value *value)
{
    if (field->label != PROTOBUF_C_LABEL_REPEATED || field_is_map(field) ||
        value->kind == VALUE_LIST) {
        return value->kind == VALUE_NULL || read_field(decoder, field, location, value);
    }
    wire_put_tag(decoder->out, field->id, wire_type_of(field->type));
    return read_value(decoder, field, location, value);
}

/* Appends a message field, whose parameter value is a JSON document. */
static bool read_json(struct decoder decoder, const ProtobufCFieldDescriptor *field,
                      const struct json_path *location, struct bytes text)
{
    struct json_input input = json_input_of(text);
    struct json_value value;
    decoder.input = &input;
    bool ok = json_take_value(&input, &value) &&
              read_field_or_element(&decoder, field, location, &value) && json_take_end(&input);
    if (!ok && input.expected != NULL) {
        read_syntax_error(&decoder, location);
    }
    json_input_close(&input);
    return ok;
}

static bool read_parameter(const struct decoder *decoder, const ProtobufCMessageDescriptor *type,
                           struct supplied *supplied, struct bytes key, struct bytes text)
{
    const struct json_path root = {.up = NULL};
    const struct json_path member = {.up = &root, .key = key};
    unsigned search_start = 0;
    if (read_skips_key(decoder, type, key, search_start)) {
        return true;
    }
    const ProtobufCFieldDescriptor *field = field_by_name(type, key, &search_start);
    bool may_repeat =
        field != NULL && field->label == PROTOBUF_C_LABEL_REPEATED && !field_is_map(field);
    /* read_key reports an unknown or duplicate key. A repeated field skips that check, because
     * its key appears once per value. */
    if (!may_repeat) {
        field = read_key(decoder, type, &root, supplied, key, &search_start);
    }
    if (field == NULL) {
        return false;
    }
    if (decoder->is_common_json && text.len == 0) {
        return true; /* an empty value leaves the field at its default */
    }
    if (field->type == PROTOBUF_C_TYPE_MESSAGE &&
        well_known_of(field->descriptor) == WELL_KNOWN_NONE) {
        return read_json(*decoder, field, &member, text);
    }
    const struct json_value value = value_of(field->type, text);
    return bytes_is_utf8(text) ? read_field_or_element(decoder, field, &member, &value)
                               : json_path_error(&member, decoder->error, "not valid UTF-8");
}

static bool read_query(const struct decoder *decoder, const ProtobufCMessageDescriptor *type,
                       struct bytes query)
{
    const struct json_path root = {.up = NULL};
    struct supplied supplied[LIMIT_MESSAGE_FIELDS] = {0};
    struct buffer decoded = {0};
    size_t before = decoder->out->len;
    bool ok = true;
    assert(type->n_fields <= LIMIT_MESSAGE_FIELDS);
    buffer_reserve(&decoded, query.len);
    while (ok && query.len > 0) {
        /* Take one "key=value" pair. Splitting off the key leaves only the value in `text`. */
        struct bytes text = split_at(&query, '&');
        struct bytes key = split_at(&text, '=');
        if (key.len == 0 && text.len == 0) {
            continue;
        }
        ok = (decode(key, ' ', &decoded, &key) && decode(text, ' ', &decoded, &text)) ||
             json_path_error(&root, decoder->error, "invalid percent-encoding in the query");
        ok = ok && read_parameter(decoder, type, supplied, key, text);
    }
    buffer_free(&decoded);
    if (!ok) {
        decoder->out->len = before;
    }
    return ok;
}

bool message_from_query(const ProtobufCMessageDescriptor *type, struct bytes query,
                        struct buffer *out, struct error *error)
{
    const struct decoder decoder = {.out = out, .error = error};
    return read_query(&decoder, type, query);
}

bool message_from_common_query(const ProtobufCMessageDescriptor *type, struct bytes query,
                               struct buffer *out, struct error *error)
{
    const struct decoder decoder = {.out = out, .error = error, .is_common_json = true};
    return read_query(&decoder, type, query);
}

const ProtobufCFieldDescriptor *query_find_field(const ProtobufCMessageDescriptor *type,
                                                 struct bytes query)
{
    const ProtobufCFieldDescriptor *field = NULL;
    struct buffer decoded = {0};
    while (field == NULL && query.len > 0) {
        struct bytes parameter = split_at(&query, '&');
        struct bytes key = split_at(&parameter, '=');
        unsigned search_start = 0;
        if (key.len > 0 && decode(key, ' ', &decoded, &key)) {
            field = field_by_name(type, key, &search_start);
        }
    }
    buffer_free(&decoded);
    return field;
}

/* ---- path segments ---- */

/* Appends the field even if it has its default value, because it must override any earlier
 * value. */
static bool add_text(const struct decoder *decoder, const ProtobufCFieldDescriptor *field,
                     const struct json_path *location, struct bytes text)
{
    const struct json_value value = value_of(field->type, text);
    if (!bytes_is_utf8(text)) {
        return json_path_error(location, decoder->error, "not valid UTF-8");
    }
    wire_put_tag(decoder->out, field->id, wire_type_of(field->type));
    return read_value(decoder, field, location, &value);
}

bool message_add_path_segment(const ProtobufCFieldDescriptor *field, struct bytes part,
                              struct buffer *out, struct error *error)
{
    const struct json_path root = {.up = NULL};
    const struct json_path location = {.up = &root, .key = bytes_of_string(field->name)};
    const struct decoder decoder = {.out = out, .error = error, .is_common_json = true};
    struct buffer decoded = {0};
    size_t before = out->len;
    assert(field->label != PROTOBUF_C_LABEL_REPEATED && field->type != PROTOBUF_C_TYPE_MESSAGE);
    bool ok = decode(part, '+', &decoded, &part)
                  ? add_text(&decoder, field, &location, part)
                  : json_path_error(&location, error, "invalid percent-encoding");
    buffer_free(&decoded);
    if (!ok) {
        out->len = before;
    }
    return ok;
}
