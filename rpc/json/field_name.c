/*
 * field_name.c - derives JSON field names one character at a time, so no names need to be stored.
 */
#include "field_name.h"

/* Returns the next character of the JSON name, or 0 at the end, and advances `name`. */
static inline char next_letter(const char **name)
{
    bool begins_word = false;
    while (**name == '_') {
        begins_word = true;
        ++*name;
    }
    char letter = **name;
    *name += letter != '\0';
    return begins_word && letter >= 'a' && letter <= 'z' ? (char)(letter - 'a' + 'A') : letter;
}

char *field_name_write(char *out, const char *name)
{
    char letter;
    while ((letter = next_letter(&name)) != '\0') {
        *out++ = letter;
    }
    return out;
}

void field_name_append(struct buffer *out, const char *name)
{
    char *at = (char *)buffer_reserve(out, strlen(name));
    out->len += (size_t)(field_name_write(at, name) - at);
}

static bool is_named(const ProtobufCFieldDescriptor *field, struct bytes name)
{
    const char *letters = field->name;
    size_t len = 0;
    char letter;
    while ((letter = next_letter(&letters)) != '\0' && len < name.len &&
           letter == (char)name.data[len]) {
        len++;
    }
    return (letter == '\0' && len == name.len) || bytes_equal(name, bytes_of_string(field->name));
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
    const char *letters = field->name;
    const char *entry_name = entry->short_name;
    char first = next_letter(&letters);
    if (*entry_name++ != (first >= 'a' && first <= 'z' ? (char)(first - 'a' + 'A') : first)) {
        return false;
    }
    char letter;
    while ((letter = next_letter(&letters)) != '\0' && letter == *entry_name) {
        entry_name++;
    }
    return letter == '\0' && strcmp(entry_name, "Entry") == 0;
}
