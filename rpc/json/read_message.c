/*
 * read_message.c - converts a JSON object to protobuf. Members are encoded in input order, and then
 * sorted by field number if necessary. Every error includes the path of the offending value.
 *
 * decoder->input->expected is NULL unless the JSON parser has found a syntax error. decoder->rules
 * has the extra checks that the caller requires (struct json_rules).
 */
#include "read_message.h"

#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "field_name.h"
#include "wire_write.h"

/* ---- fields ---- */

/* Appends a singular field. A default value is omitted, unless the field tracks presence. */
static bool read_single(const struct decoder *decoder, const ProtobufCFieldDescriptor *field,
                        const struct json_path *location, const struct json_value *value)
{
    struct buffer *out = decoder->out;
    size_t before = out->len;
    wire_put_tag(out, field->id, wire_type_of(field->type));
    size_t at = out->len;
    if (!read_value(decoder, field, location, value)) {
        return false;
    }
    /* The encoding of a default value (0, false or "") consists of zero bytes only. If the value
     * just written is all zeros, remove the field and its tag again. */
    if (!field_has_presence(field)) {
        while (at < out->len && out->data[at] == 0) {
            at++;
        }
        if (at == out->len) {
            out->len = before;
        }
    }
    return true;
}

static bool read_list(const struct decoder *decoder, const ProtobufCFieldDescriptor *field,
                      const struct json_path *location)
{
    struct json_path element = {.up = location};
    struct json_value value;
    bool is_packed = (field->flags & PROTOBUF_C_FIELD_FLAG_PACKED) != 0;
    size_t value_offset = 0;
    for (; json_take_element(decoder->input, element.index); element.index++) {
        if (!json_take_value(decoder->input, &value)) {
            break;
        }
        /* In an unpacked list, each element has its own tag. In a packed list, all elements
         * share one length-delimited record, which the first element begins. value_offset is the
         * start of that record, or 0 if there is none. */
        if (!is_packed || element.index == 0) {
            wire_put_tag(decoder->out, field->id,
                         is_packed ? WIRE_BYTES : wire_type_of(field->type));
            value_offset = is_packed ? wire_begin_delimited(decoder->out) : 0;
        }
        if (!read_value(decoder, field, &element, &value)) {
            return false;
        }
    }
    if (value_offset > 0) {
        wire_end_delimited(decoder->out, value_offset);
    }
    return decoder->input->expected == NULL || read_syntax_error(decoder, &element);
}

/* Returns a map key as a JSON value. JSON keys are always strings, so bool keys need converting. */
static struct json_value key_of_map(const ProtobufCFieldDescriptor *field, struct bytes key)
{
    struct json_value value = {.kind = VALUE_TEXT, .text = key};
    if (field->type == PROTOBUF_C_TYPE_BOOL) {
        if (bytes_equal(key, BYTES_LITERAL("true"))) {
            value.kind = VALUE_TRUE;
        } else if (bytes_equal(key, BYTES_LITERAL("false"))) {
            value.kind = VALUE_FALSE;
        }
    }
    return value;
}

static bool read_map(const struct decoder *decoder, const ProtobufCFieldDescriptor *field,
                     const struct json_path *location)
{
    const ProtobufCMessageDescriptor *type = field->descriptor;
    struct bytes text;
    struct json_value value;
    for (size_t count = 0; json_take_key(decoder->input, count, &text); count++) {
        const struct json_path entry = {.up = location, .key = text};
        const struct json_value key = key_of_map(&type->fields[0], text);
        if (!json_take_value(decoder->input, &value)) {
            return read_syntax_error(decoder, &entry);
        }
        wire_put_tag(decoder->out, field->id, WIRE_BYTES);
        size_t value_offset = wire_begin_delimited(decoder->out);
        if (!read_single(decoder, &type->fields[0], &entry, &key) ||
            !read_single(decoder, &type->fields[1], &entry, &value)) {
            return false;
        }
        wire_end_delimited(decoder->out, value_offset);
    }
    return decoder->input->expected == NULL || read_syntax_error(decoder, location);
}

bool read_field(const struct decoder *decoder, const ProtobufCFieldDescriptor *field,
                const struct json_path *location, const struct json_value *value)
{
    if (field->label != PROTOBUF_C_LABEL_REPEATED) {
        return read_single(decoder, field, location, value);
    }
    if (field_is_map(field)) {
        return value->kind == VALUE_OBJECT ? read_map(decoder, field, location)
                                           : read_type_error(decoder, location, "an object", value);
    }
    return value->kind == VALUE_LIST ? read_list(decoder, field, location)
                                     : read_type_error(decoder, location, "an array", value);
}

/* ---- keys ---- */

static bool refuse_key(const struct decoder *decoder, const ProtobufCMessageDescriptor *type,
                       const struct json_path *location)
{
    struct buffer names = {0};
    for (unsigned i = 0; i < type->n_fields; i++) {
        if (!json_error_list_begin_item(&names, strlen(type->fields[i].name))) {
            break;
        }
        field_name_append(&names, type->fields[i].name);
    }
    json_path_error(location, decoder->error, "unknown field; %s%.*s",
                    names.len > 0 ? "valid fields: " : "the message has no fields", (int)names.len,
                    (const char *)names.data);
    buffer_free(&names);
    return false;
}

const ProtobufCFieldDescriptor *read_key(const struct decoder *decoder,
                                         const ProtobufCMessageDescriptor *type,
                                         const struct json_path *location,
                                         struct supplied *supplied, struct bytes key,
                                         unsigned *next)
{
    const struct json_path member = {.up = location, .key = key};
    const ProtobufCFieldDescriptor *field = field_by_name(type, key, next);
    if (field == NULL) {
        refuse_key(decoder, type, &member);
        return NULL;
    }
    struct supplied *field_state = &supplied[field - type->fields];
    if (field_state->key.data != NULL) {
        if (bytes_equal(key, field_state->key)) {
            json_path_error(&member, decoder->error, "duplicate field");
        } else {
            json_path_error(&member, decoder->error, "duplicate field, already given as %.*s",
                            (int)field_state->key.len, (const char *)field_state->key.data);
        }
        return NULL;
    }
    field_state->key = key;
    return field;
}

/* Returns another member of the field's oneof that is already set, or NULL. */
static const struct supplied *find_oneof_conflict(const ProtobufCMessageDescriptor *type,
                                                  const struct supplied *supplied,
                                                  const ProtobufCFieldDescriptor *field)
{
    if ((field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) == 0) {
        return NULL;
    }
    for (unsigned i = 0; i < type->n_fields; i++) {
        const ProtobufCFieldDescriptor *other = &type->fields[i];
        /* Members of the same oneof share their quantifier_offset. */
        if (supplied[i].is_set && (other->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0 &&
            other->quantifier_offset == field->quantifier_offset) {
            return &supplied[i];
        }
    }
    return NULL;
}

/* Returns whether a requirement applies to `field` of the message `type`. `enclosing` is the
 * decoder of the parent message. A requirement identifies its message in one of two ways:
 * - If its member `list` is NULL, by the message's own type.
 * - Otherwise, by the parent's type and by `list`, which names the parent's repeated field that
 *   holds the message. */
static bool is_required(const struct decoder *enclosing, const ProtobufCMessageDescriptor *type,
                        const ProtobufCFieldDescriptor *field)
{
    for (const struct json_requirement *requirement = enclosing->rules->needs;
         requirement != NULL && requirement->type != NULL; requirement++) {
        bool applies_to_message = requirement->list == NULL
                                      ? requirement->type == type
                                      : requirement->type == enclosing->type &&
                                            strcmp(requirement->list, enclosing->field->name) == 0;
        if (applies_to_message && requirement->is_needed_beside == NULL &&
            strcmp(requirement->field, field->name) == 0) {
            return true;
        }
    }
    return false;
}

static bool refuse_field(const struct decoder *decoder, const struct json_path *location,
                         const ProtobufCFieldDescriptor *field, const char *problem)
{
    struct buffer name = {0};
    if (decoder->is_common_json) {
        buffer_append_bytes(&name, bytes_of_string(field->name));
    } else {
        field_name_append(&name, field->name);
    }
    const struct json_path member = {.up = location, .key = buffer_bytes(&name)};
    json_path_error(&member, decoder->error, "%s", problem);
    buffer_free(&name);
    return false;
}

/* Returns how the field breaks the decoder's rules, or NULL if it does not. */
static const char *problem_of(const struct decoder *decoder, const ProtobufCMessageDescriptor *type,
                              const ProtobufCFieldDescriptor *field,
                              const struct supplied *supplied)
{
    const struct json_rules *rules = decoder->rules;
    if (field->label == PROTOBUF_C_LABEL_REPEATED) {
        bool is_empty = supplied->is_set && supplied->begin == supplied->end;
        return is_empty && !rules->allows_defaults && is_required(decoder, type, field)
                   ? "must not be empty; to select all, omit it (a return sets all instead), or "
                     "skip the request to select none"
                   : NULL;
    }
    if (supplied->is_set) {
        return NULL;
    }
    bool is_null = supplied->key.data != NULL;
    if ((is_null || !rules->allows_defaults) && is_required(decoder, type, field)) {
        return "this field is required; set it even if its value is 0";
    }
    return is_null && decoder->depth == 0 && rules->not_null != NULL &&
                   strcmp(rules->not_null, field->name) == 0
               ? "must not be null, which would be read as 0; send a number"
               : NULL;
}

static bool check_requirements(const struct decoder *decoder,
                               const ProtobufCMessageDescriptor *type,
                               const struct json_path *location, const struct supplied *supplied)
{
    for (unsigned i = 0; decoder->rules != NULL && i < type->n_fields; i++) {
        if (supplied[i].needed_beside.data != NULL && supplied[i].begin == supplied[i].end) {
            const struct json_path member = {.up = location, .key = supplied[i].needed_beside};
            return json_path_error(
                &member, decoder->error,
                "unknown field, and %s is missing, so the request would apply to "
                "more than it lists. Set %s, or remove this field",
                type->fields[i].name, type->fields[i].name);
        }
        const char *problem = problem_of(decoder, type, &type->fields[i], &supplied[i]);
        if (problem != NULL) {
            return refuse_field(decoder, location, &type->fields[i], problem);
        }
    }
    return true;
}

/* ---- messages ---- */

/* Sorts the encoded fields of the message that starts at offset `begin` by field number. */
static void sort_fields(struct buffer *out, size_t begin, const ProtobufCMessageDescriptor *type,
                        const struct supplied *supplied)
{
    size_t len = out->len - begin;
    uint8_t *copy = memory_copy(out->data + begin, len);
    out->len = begin;
    for (unsigned i = 0; i < type->n_fields; i++) {
        if (supplied[i].end > supplied[i].begin) {
            buffer_append(out, copy + (supplied[i].begin - begin),
                          supplied[i].end - supplied[i].begin);
        }
    }
    free(copy);
}

static bool read_member(const struct decoder *decoder, const ProtobufCMessageDescriptor *type,
                        const struct json_path *member, struct supplied *supplied,
                        const ProtobufCFieldDescriptor *field)
{
    struct json_value value;
    if (!json_take_value(decoder->input, &value)) {
        return read_syntax_error(decoder, member);
    }
    if (value.kind == VALUE_NULL) {
        return true;
    }
    const struct supplied *sibling = find_oneof_conflict(type, supplied, field);
    if (sibling != NULL) {
        return json_path_error(member, decoder->error, "cannot be combined with %.*s",
                               (int)sibling->key.len, (const char *)sibling->key.data);
    }
    struct supplied *field_state = &supplied[field - type->fields];
    field_state->is_set = true;
    field_state->begin = decoder->out->len;
    bool ok = read_field(decoder, field, member, &value);
    field_state->end = decoder->out->len;
    return ok;
}

static void note_unknown_key(const struct json_rules *rules, const ProtobufCMessageDescriptor *type,
                             struct bytes key, struct supplied *supplied)
{
    for (const struct json_requirement *requirement = rules != NULL ? rules->needs : NULL;
         requirement != NULL && requirement->type != NULL; requirement++) {
        if (requirement->type == type && requirement->is_needed_beside != NULL &&
            requirement->is_needed_beside(key)) {
            const ProtobufCFieldDescriptor *field =
                protobuf_c_message_descriptor_get_field_by_name(type, requirement->field);
            assert(field != NULL);
            supplied[field - type->fields].needed_beside = key;
        }
    }
}

static bool skip_member(const struct decoder *decoder, const ProtobufCMessageDescriptor *type,
                        const struct json_path *member, struct supplied *supplied)
{
    struct json_value value;
    if (!json_take_value(decoder->input, &value) || !json_skip_value(decoder->input, &value)) {
        return read_syntax_error(decoder, member);
    }
    if (value.kind != VALUE_NULL) {
        note_unknown_key(decoder->rules, type, member->key, supplied);
    }
    return true;
}

static bool read_members(const struct decoder *decoder, const ProtobufCMessageDescriptor *type,
                         const struct json_path *location, struct supplied *supplied)
{
    struct decoder inner = *decoder;
    size_t begin = decoder->out->len;
    bool is_in_order = true;
    unsigned next = 0;
    struct bytes key;
    inner.type = type;
    inner.depth++;
    for (size_t count = 0; json_take_key(decoder->input, count, &key); count++) {
        const struct json_path member = {.up = location, .key = key};
        unsigned before = next;
        if (read_skips_key(decoder, type, key, next)) {
            if (!skip_member(decoder, type, &member, supplied)) {
                return false;
            }
            continue;
        }
        inner.field = read_key(decoder, type, location, supplied, key, &next);
        if (inner.field == NULL || !read_member(&inner, type, &member, supplied, inner.field)) {
            return false;
        }
        /* read_key has set `next` to the field's index plus one. If `next` did not grow, this
         * field belongs before the previous one. */
        is_in_order = is_in_order && next > before;
    }
    if (decoder->input->expected != NULL) {
        return read_syntax_error(decoder, location);
    }
    if (!is_in_order) {
        sort_fields(decoder->out, begin, type, supplied);
    }
    return true;
}

bool read_message(const struct decoder *decoder, const ProtobufCMessageDescriptor *type,
                  const struct json_path *location, const struct json_value *value)
{
    struct supplied supplied[LIMIT_MESSAGE_FIELDS];
    assert(type->n_fields <= LIMIT_MESSAGE_FIELDS);
    if (value->kind != VALUE_OBJECT) {
        return read_type_error(decoder, location, "an object", value);
    }
    if (decoder->depth == LIMIT_JSON_DEPTH) {
        return json_path_error(location, decoder->error,
                               "messages are nested more than %d levels deep", LIMIT_JSON_DEPTH);
    }
    memset(supplied, 0, type->n_fields * sizeof *supplied);
    return read_members(decoder, type, location, supplied) &&
           check_requirements(decoder, type, location, supplied);
}
