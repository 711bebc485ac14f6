/*
 * message_to_json.c - converts protobuf to JSON. A first pass locates the fields of a message. A
 * second pass writes them in field-number order, which lets it include the absent ones.
 *
 * The conversion fails if the bytes are not a valid message of the type, or if the output exceeds
 * LIMIT_JSON_BYTES. That limit is needed because absent fields are written too, so a two-byte
 * message can expand to twenty keys.
 */
#include <assert.h>

#include "base/json_text.h"
#include "base/limits.h"
#include "base64.h"
#include "field_name.h"
#include "message_json.h"
#include "well_known.h"
#include "wire_fields.h"
#include "write_number.h"

struct encoder {
    struct buffer *out;
    struct error *error;
    size_t max_len; /* maximum for out->len */
    unsigned depth;
    bool is_common_json; /* use the dialect of non-protobuf services (message_json.h) */
};

static void put(struct buffer *out, char c)
{
    *buffer_reserve(out, 1) = (uint8_t)c;
    out->len++;
}

/* Appends a comma, unless this is the first element or member of its container. That is the case
 * exactly if the output ends with an opening bracket. */
static void put_comma(struct buffer *out)
{
    uint8_t last = out->data[out->len - 1];
    if (last != '[' && last != '{') {
        put(out, ',');
    }
}

static char *copy_name(char *out, const char *name)
{
    struct bytes text = bytes_of_string(name);
    memcpy(out, text.data, text.len);
    return out + text.len;
}

/* Appends a quoted key and a colon. The key is onHand in standard JSON, and on_hand in common
 * JSON. */
static void put_key(const struct encoder *encoder, const char *name)
{
    struct buffer *out = encoder->out;
    put_comma(out);
    char *begin = (char *)buffer_reserve(out, strlen(name) + 3);
    char *at = begin;
    *at++ = '"';
    at = encoder->is_common_json ? copy_name(at, name) : field_name_write(at, name);
    *at++ = '"';
    *at++ = ':';
    out->len += (size_t)(at - begin);
}

/* ---- values ---- */

static bool write_message(struct encoder *encoder, const ProtobufCMessageDescriptor *type,
                          struct bytes message);

static bool invalid_message_error(const struct encoder *encoder,
                                  const ProtobufCMessageDescriptor *type)
{
    return error_set(encoder->error, "the data is not a valid %s", type->name);
}

/* Returns the first encoded record in `found`, or a record with the default value if the field is
 * absent. If a singular scalar field occurs several times, `found` starts at the last occurrence,
 * which is the one that counts. */
static struct wire_record first_record(const ProtobufCFieldDescriptor *field,
                                       struct wire_field found)
{
    struct wire_record record = {0};
    if (found.count > 0) {
        wire_next_record(field, &found.from, &record);
    }
    return record;
}

/* Writes a Timestamp or a Duration as a string. Both have two fields: seconds and nanos. */
static bool write_well_known(struct encoder *encoder, const ProtobufCMessageDescriptor *type,
                             enum well_known known, struct bytes message)
{
    struct wire_field parts[2];
    if (!wire_find_fields(type, message, parts)) {
        return invalid_message_error(encoder, type);
    }
    const struct instant instant = {
        .seconds = (int64_t)first_record(&type->fields[0], parts[0]).value,
        .nanos = (int32_t)first_record(&type->fields[1], parts[1]).value,
    };
    put(encoder->out, '"');
    bool ok = well_known_append(known, instant, encoder->out);
    put(encoder->out, '"');
    return ok || error_set(encoder->error, "a %s is out of range", type->name);
}

static bool write_value(struct encoder *encoder, const ProtobufCFieldDescriptor *field,
                        const struct wire_record *record)
{
    if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
        enum well_known known = well_known_of(field->descriptor);
        return known != WELL_KNOWN_NONE
                   ? write_well_known(encoder, field->descriptor, known, record->part)
                   : write_message(encoder, field->descriptor, record->part);
    }
    if (field->type == PROTOBUF_C_TYPE_STRING) {
        json_append_text(encoder->out, record->part);
    } else if (field->type == PROTOBUF_C_TYPE_BYTES) {
        put(encoder->out, '"');
        base64_append(encoder->out, record->part);
        put(encoder->out, '"');
    } else {
        write_number(encoder->out, field, record->value, encoder->is_common_json);
    }
    return true;
}

/* ---- fields ---- */

static bool write_packed(struct encoder *encoder, const ProtobufCFieldDescriptor *field,
                         struct bytes part)
{
    struct wire_record record;
    while (part.len > 0) {
        if (!wire_take_value(&part, wire_type_of(field->type), &record)) {
            return error_set(encoder->error, "%s is truncated", field->name);
        }
        put_comma(encoder->out);
        write_number(encoder->out, field, record.value, encoder->is_common_json);
    }
    return true;
}

static bool write_list(struct encoder *encoder, const ProtobufCFieldDescriptor *field,
                       struct wire_field found)
{
    struct wire_record record;
    put(encoder->out, '[');
    for (; found.count > 0; found.count--) {
        wire_next_record(field, &found.from, &record);
        /* A record of another wire type holds packed numbers. */
        if (record.type != wire_type_of(field->type)) {
            if (!write_packed(encoder, field, record.part)) {
                return false;
            }
            continue;
        }
        put_comma(encoder->out);
        if (!write_value(encoder, field, &record)) {
            return false;
        }
    }
    put(encoder->out, ']');
    return true;
}

/* Writes a map as an object. On the wire, each entry is a message with two fields: key and
 * value. */
static bool write_map(struct encoder *encoder, const ProtobufCFieldDescriptor *field,
                      struct wire_field found)
{
    const ProtobufCMessageDescriptor *type = field->descriptor;
    struct wire_field parts[2];
    struct wire_record entry;
    put(encoder->out, '{');
    for (; found.count > 0; found.count--) {
        wire_next_record(field, &found.from, &entry);
        if (!wire_find_fields(type, entry.part, parts)) {
            return invalid_message_error(encoder, type);
        }
        struct wire_record key = first_record(&type->fields[0], parts[0]);
        struct wire_record value = first_record(&type->fields[1], parts[1]);
        put_comma(encoder->out);
        if (type->fields[0].type == PROTOBUF_C_TYPE_STRING) {
            json_append_text(encoder->out, key.part);
        } else {
            write_number_key(encoder->out, &type->fields[0], key.value);
        }
        put(encoder->out, ':');
        if (!write_value(encoder, &type->fields[1], &value)) {
            return false;
        }
    }
    put(encoder->out, '}');
    return true;
}

/* Writes a singular message field that occurs in several records. Protobuf merges such records
 * (protobuf.dev, "Encoding", "Last One Wins"). */
static bool write_merged(struct encoder *encoder, const ProtobufCFieldDescriptor *field,
                         struct wire_field found)
{
    struct buffer parts = {0};
    struct wire_record record;
    for (; found.count > 0; found.count--) {
        wire_next_record(field, &found.from, &record);
        buffer_append_bytes(&parts, record.part);
    }
    record.part = buffer_bytes(&parts);
    bool ok = write_value(encoder, field, &record);
    buffer_free(&parts);
    return ok;
}

static bool write_field(struct encoder *encoder, const ProtobufCFieldDescriptor *field,
                        struct wire_field found)
{
    if (field->label == PROTOBUF_C_LABEL_REPEATED) {
        return field_is_map(field) ? write_map(encoder, field, found)
                                   : write_list(encoder, field, found);
    }
    if (field->type == PROTOBUF_C_TYPE_MESSAGE && found.count > 1) {
        return write_merged(encoder, field, found);
    }
    struct wire_record record = first_record(field, found);
    return write_value(encoder, field, &record);
}

/* ---- messages ---- */

static bool write_message(struct encoder *encoder, const ProtobufCMessageDescriptor *type,
                          struct bytes message)
{
    struct wire_field found[LIMIT_MESSAGE_FIELDS];
    struct buffer *out = encoder->out;
    assert(type->n_fields <= LIMIT_MESSAGE_FIELDS);
    if (encoder->depth == LIMIT_JSON_DEPTH) {
        return error_set(encoder->error, "messages are nested more than %d levels deep",
                         LIMIT_JSON_DEPTH);
    }
    if (!wire_find_fields(type, message, found)) {
        return invalid_message_error(encoder, type);
    }
    encoder->depth++;
    put(out, '{');
    for (unsigned i = 0; i < type->n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &type->fields[i];
        bool is_absent = found[i].count == 0 && field_has_presence(field);
        if (is_absent && !encoder->is_common_json) {
            continue;
        }
        put_key(encoder, field->name);
        if (is_absent) {
            buffer_append(out, "null", 4);
        } else if (!write_field(encoder, field, found[i])) {
            return false;
        }
    }
    put(out, '}');
    encoder->depth--;
    return out->len <= encoder->max_len ||
           error_set(encoder->error, "the response exceeds %u MiB as JSON; request less data",
                     LIMIT_JSON_BYTES >> 20);
}

static bool write_document(struct encoder encoder, const ProtobufCMessageDescriptor *type,
                           struct bytes message)
{
    size_t before = encoder.out->len;
    encoder.max_len = before + LIMIT_JSON_BYTES;
    bool ok = write_message(&encoder, type, message);
    if (!ok) {
        encoder.out->len = before;
    }
    return ok;
}

bool message_to_json(const ProtobufCMessageDescriptor *type, struct bytes message,
                     struct buffer *out, struct error *error)
{
    return write_document((struct encoder){.out = out, .error = error}, type, message);
}

bool message_to_common_json(const ProtobufCMessageDescriptor *type, struct bytes message,
                            struct buffer *out, struct error *error)
{
    return write_document((struct encoder){.out = out, .error = error, .is_common_json = true},
                          type, message);
}
