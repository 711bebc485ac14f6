/*
 * read_message.c - converts a JSON object to protobuf. Members are encoded in input order, and then
 * sorted by field number if necessary. Every error includes the path of the offending value.
 */
#include "read_message.h"

#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "field_name.h"
#include "wire_write.h"

/* ---- fields ---- */

/* Appends a singular field. A default value is omitted, unless the field tracks presence. */
static bool read_single(const struct reading *reading, const ProtobufCFieldDescriptor *field,
                        const struct json_path *place, const struct json_value *value)
{
    struct buffer *out = reading->out;
    size_t before = out->len;
    wire_put_tag(out, field->id, wire_type_of(field->type));
    size_t at = out->len;
    if (!read_value(reading, field, place, value)) {
        return false;
    }
    if (!field_has_presence(field)) {
        while (at < out->len && out->data[at] == 0) {
            at++;
        }
        out->len = at == out->len ? before : out->len;
    }
    return true;
}

static bool read_list(const struct reading *reading, const ProtobufCFieldDescriptor *field,
                      const struct json_path *place)
{
    struct json_path element = {.up = place};
    struct json_value value;
    bool is_packed = (field->flags & PROTOBUF_C_FIELD_FLAG_PACKED) != 0;
    size_t began = 0;
    for (; json_take_element(reading->input, element.index); element.index++) {
        if (!json_take_value(reading->input, &value)) {
            break;
        }
        if (!is_packed || element.index == 0) {
            wire_put_tag(reading->out, field->id,
                         is_packed ? WIRE_BYTES : wire_type_of(field->type));
            began = is_packed ? wire_begin_part(reading->out) : 0;
        }
        if (!read_value(reading, field, &element, &value)) {
            return false;
        }
    }
    if (began > 0) {
        wire_end_part(reading->out, began);
    }
    return reading->input->wanted == NULL || read_refuse_input(reading, &element);
}

/* Returns a map key as a JSON value. JSON keys are always strings, so bool keys need converting. */
static struct json_value key_of_map(const ProtobufCFieldDescriptor *field, struct bytes key)
{
    struct json_value value = {.kind = VALUE_TEXT, .text = key};
    if (field->type == PROTOBUF_C_TYPE_BOOL) {
        value.kind = bytes_equal(key, BYTES_LITERAL("true"))    ? VALUE_TRUE
                     : bytes_equal(key, BYTES_LITERAL("false")) ? VALUE_FALSE
                                                                : VALUE_TEXT;
    }
    return value;
}

static bool read_map(const struct reading *reading, const ProtobufCFieldDescriptor *field,
                     const struct json_path *place)
{
    const ProtobufCMessageDescriptor *type = field->descriptor;
    struct bytes text;
    struct json_value value;
    for (size_t count = 0; json_take_key(reading->input, count, &text); count++) {
        const struct json_path entry = {.up = place, .key = text};
        const struct json_value key = key_of_map(&type->fields[0], text);
        if (!json_take_value(reading->input, &value)) {
            return read_refuse_input(reading, &entry);
        }
        wire_put_tag(reading->out, field->id, WIRE_BYTES);
        size_t began = wire_begin_part(reading->out);
        if (!read_single(reading, &type->fields[0], &entry, &key) ||
            !read_single(reading, &type->fields[1], &entry, &value)) {
            return false;
        }
        wire_end_part(reading->out, began);
    }
    return reading->input->wanted == NULL || read_refuse_input(reading, place);
}

bool read_field(const struct reading *reading, const ProtobufCFieldDescriptor *field,
                const struct json_path *place, const struct json_value *value)
{
    if (field->label != PROTOBUF_C_LABEL_REPEATED) {
        return read_single(reading, field, place, value);
    }
    if (field_is_map(field)) {
        return value->kind == VALUE_OBJECT ? read_map(reading, field, place)
                                           : read_refuse(reading, place, "an object", value);
    }
    return value->kind == VALUE_LIST ? read_list(reading, field, place)
                                     : read_refuse(reading, place, "an array", value);
}

/* ---- keys ---- */

static bool refuse_key(const struct reading *reading, const ProtobufCMessageDescriptor *type,
                       const struct json_path *place)
{
    struct buffer names = {0};
    for (unsigned i = 0;
         i < type->n_fields && json_error_list_add(&names, strlen(type->fields[i].name)); i++) {
        field_name_append(&names, type->fields[i].name);
    }
    json_path_error(place, reading->error, "unknown field; %s%.*s",
                    names.len > 0 ? "valid fields: " : "the message has no fields", (int)names.len,
                    (const char *)names.data);
    buffer_free(&names);
    return false;
}

const ProtobufCFieldDescriptor *read_key(const struct reading *reading,
                                         const ProtobufCMessageDescriptor *type,
                                         const struct json_path *place, struct given *given,
                                         struct bytes key, unsigned *next)
{
    const struct json_path member = {.up = place, .key = key};
    const ProtobufCFieldDescriptor *field = field_by_name(type, key, next);
    if (field == NULL) {
        refuse_key(reading, type, &member);
        return NULL;
    }
    struct given *mine = &given[field - type->fields];
    if (mine->key.data != NULL) {
        json_path_error(&member, reading->error, "duplicate field%s%.*s",
                        bytes_equal(key, mine->key) ? "" : ", already given as ",
                        bytes_equal(key, mine->key) ? 0 : (int)mine->key.len,
                        (const char *)mine->key.data);
        return NULL;
    }
    mine->key = key;
    return field;
}

/* Returns another member of the field's oneof that is already set, or NULL. */
static const struct given *set_oneof_sibling(const ProtobufCMessageDescriptor *type,
                                             const struct given *given,
                                             const ProtobufCFieldDescriptor *field)
{
    for (unsigned i = 0; i < type->n_fields && (field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0;
         i++) {
        const ProtobufCFieldDescriptor *other = &type->fields[i];
        if (given[i].is_set && (other->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0 &&
            other->quantifier_offset == field->quantifier_offset) {
            return &given[i];
        }
    }
    return NULL;
}

/* Returns whether the field is listed in `needs`. `in` is the state of the enclosing message, whose
 * current field holds this message. */
static bool is_needed(const struct reading *in, const ProtobufCMessageDescriptor *type,
                      const ProtobufCFieldDescriptor *field)
{
    for (const struct message_need *need = in->needs; need != NULL && need->type != NULL; need++) {
        bool is_here = need->list == NULL
                           ? need->type == type
                           : need->type == in->type && strcmp(need->list, in->field->name) == 0;
        if (is_here && strcmp(need->field, field->name) == 0) {
            return true;
        }
    }
    return false;
}

static bool refuse_missing(const struct reading *reading, const struct json_path *place,
                           const ProtobufCFieldDescriptor *field)
{
    struct buffer name = {0};
    if (reading->is_common) {
        buffer_append_bytes(&name, bytes_of_string(field->name));
    } else {
        field_name_append(&name, field->name);
    }
    const struct json_path member = {.up = place, .key = buffer_bytes(&name)};
    json_path_error(
        &member, reading->error,
        field->label == PROTOBUF_C_LABEL_REPEATED
            ? "must not be empty; omit it to select all, or skip the request to select none"
            : "this field is required; set it even if its value is 0");
    buffer_free(&name);
    return false;
}

/* Returns whether the field would fail a check from `needs`: a number is absent, or a list is
 * present but empty. */
static bool is_lacking(const ProtobufCFieldDescriptor *field, const struct given *given)
{
    return field->label == PROTOBUF_C_LABEL_REPEATED ? given->is_set && given->begin == given->end
                                                     : !given->is_set;
}

static bool check_needs(const struct reading *reading, const ProtobufCMessageDescriptor *type,
                        const struct json_path *place, const struct given *given)
{
    for (unsigned i = 0; i < type->n_fields && reading->needs != NULL; i++) {
        const ProtobufCFieldDescriptor *field = &type->fields[i];
        if (is_lacking(field, &given[i]) && is_needed(reading, type, field)) {
            return refuse_missing(reading, place, field);
        }
    }
    return true;
}

/* ---- messages ---- */

/* Sorts the encoded fields of the message that starts at offset `begin` by field number. */
static void put_in_order(struct buffer *out, size_t begin, const ProtobufCMessageDescriptor *type,
                         const struct given *given)
{
    size_t len = out->len - begin;
    uint8_t *copy = memory_copy(out->data + begin, len);
    out->len = begin;
    for (unsigned i = 0; i < type->n_fields; i++) {
        if (given[i].end > given[i].begin) {
            buffer_append(out, copy + (given[i].begin - begin), given[i].end - given[i].begin);
        }
    }
    free(copy);
}

static bool read_member(const struct reading *reading, const ProtobufCMessageDescriptor *type,
                        const struct json_path *member, struct given *given,
                        const ProtobufCFieldDescriptor *field)
{
    struct json_value value;
    if (!json_take_value(reading->input, &value)) {
        return read_refuse_input(reading, member);
    }
    if (value.kind == VALUE_NULL) {
        return true;
    }
    const struct given *sibling = set_oneof_sibling(type, given, field);
    if (sibling != NULL) {
        return json_path_error(member, reading->error, "cannot be combined with %.*s",
                               (int)sibling->key.len, (const char *)sibling->key.data);
    }
    struct given *mine = &given[field - type->fields];
    mine->is_set = true;
    mine->begin = reading->out->len;
    bool good = read_field(reading, field, member, &value);
    mine->end = reading->out->len;
    return good;
}

static bool skip_member(const struct reading *reading, const struct json_path *member)
{
    struct json_value value;
    return (json_take_value(reading->input, &value) && json_skip_value(reading->input, &value)) ||
           read_refuse_input(reading, member);
}

static bool read_members(const struct reading *reading, const ProtobufCMessageDescriptor *type,
                         const struct json_path *place, struct given *given)
{
    struct reading inner = *reading;
    size_t begin = reading->out->len;
    bool is_in_order = true;
    unsigned next = 0;
    struct bytes key;
    inner.type = type;
    inner.depth++;
    for (size_t count = 0; json_take_key(reading->input, count, &key); count++) {
        const struct json_path member = {.up = place, .key = key};
        unsigned before = next;
        if (read_skips_key(reading, type, key, next)) {
            if (!skip_member(reading, &member)) {
                return false;
            }
            continue;
        }
        inner.field = read_key(reading, type, place, given, key, &next);
        if (inner.field == NULL || !read_member(&inner, type, &member, given, inner.field)) {
            return false;
        }
        is_in_order = is_in_order && next > before;
    }
    if (reading->input->wanted != NULL) {
        return read_refuse_input(reading, place);
    }
    if (!is_in_order) {
        put_in_order(reading->out, begin, type, given);
    }
    return true;
}

bool read_message(const struct reading *reading, const ProtobufCMessageDescriptor *type,
                  const struct json_path *place, const struct json_value *value)
{
    struct given given[LIMIT_MESSAGE_FIELDS];
    assert(type->n_fields <= LIMIT_MESSAGE_FIELDS);
    if (value->kind != VALUE_OBJECT) {
        return read_refuse(reading, place, "an object", value);
    }
    if (reading->depth == LIMIT_JSON_DEPTH) {
        return json_path_error(place, reading->error,
                               "messages are nested more than %d levels deep", LIMIT_JSON_DEPTH);
    }
    memset(given, 0, type->n_fields * sizeof *given);
    return read_members(reading, type, place, given) && check_needs(reading, type, place, given);
}
