/*
 * field_name.c - derives JSON field names one character at a time, so no names need to be stored.
 */
#include "field_name.h"

static inline char to_upper(char c)
{
    return c >= 'a' && c <= 'z' ? (char)(c - 'a' + 'A') : c;
}

/* Returns the next character of the JSON name, or 0 at the end, and advances `name`. Underscores
 * are dropped, and the character after them is capitalized. */
static inline char next_json_char(const char **name)
{
    bool begins_word = false;
    while (**name == '_') {
        begins_word = true;
        ++*name;
    }
    char c = **name;
    if (c != '\0') {
        ++*name;
    }
    return begins_word ? to_upper(c) : c;
}

char *field_name_write(char *out, const char *name)
{
    for (char c = next_json_char(&name); c != '\0'; c = next_json_char(&name)) {
        *out++ = c;
        while (*name >= 'a') { /* copy the rest of the word; '_' and NUL sort below 'a' */
            *out++ = *name++;
        }
    }
    return out;
}

void field_name_append(struct buffer *out, const char *name)
{
    char *at = (char *)buffer_reserve(out, strlen(name));
    out->len += (size_t)(field_name_write(at, name) - at);
}

/* Returns whether `name` is the field's JSON name or its .proto name. */
static bool is_named(const ProtobufCFieldDescriptor *field, struct bytes name)
{
    const char *rest = field->name;
    size_t len = 0;
    char c = next_json_char(&rest);
    while (c != '\0' && len < name.len && c == (char)name.data[len]) {
        len++;
        c = next_json_char(&rest);
    }
    return (c == '\0' && len == name.len) || bytes_equal(name, bytes_of_string(field->name));
}

const ProtobufCFieldDescriptor *field_by_name(const ProtobufCMessageDescriptor *type,
                                              struct bytes name, unsigned *next)
{
    for (unsigned tries = 0; tries < type->n_fields; tries++) {
        unsigned i = (*next + tries) % type->n_fields;
        if (is_named(&type->fields[i], name)) {
            *next = i + 1;
            return &type->fields[i];
        }
    }
    return NULL;
}

/* For a map field foo_bar, protoc generates a nested entry message named FooBarEntry. */
bool field_is_map(const ProtobufCFieldDescriptor *field)
{
    if (field->label != PROTOBUF_C_LABEL_REPEATED || field->type != PROTOBUF_C_TYPE_MESSAGE) {
        return false;
    }
    const ProtobufCMessageDescriptor *entry = field->descriptor;
    if (entry->n_fields != 2 || strcmp(entry->fields[0].name, "key") != 0 ||
        strcmp(entry->fields[1].name, "value") != 0) {
        return false;
    }
    const char *rest = field->name;
    /* Check that the entry's name is the field's JSON name, capitalized and followed by "Entry". */
    const char *entry_name = entry->short_name;
    if (*entry_name != to_upper(next_json_char(&rest))) {
        return false;
    }
    entry_name++;
    char c = next_json_char(&rest);
    while (c != '\0' && c == *entry_name) {
        entry_name++;
        c = next_json_char(&rest);
    }
    return c == '\0' && strcmp(entry_name, "Entry") == 0;
}
