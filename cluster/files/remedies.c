/*
 * remedies.c - builds a list of remedies. A remedy is a command-line option with which the user can
 * continue after a file was refused. A blank is a part of the option's value that the user must
 * fill in, such as the column name after "warehouse=".
 */
#include "remedies.h"

#include <stdlib.h>

#define SHOWN_ITEM_BYTES 80

static void add(struct remedies *remedies, const char *option, const char *value,
                enum remedy_blank blank)
{
    if (remedies == NULL) {
        return;
    }
    for (size_t i = 0; i < remedies->count; i++) {
        const struct remedy *known = &remedies->each[i];
        if (strcmp(known->option, option) == 0 &&
            bytes_equal(bytes_of_string(known->value), bytes_of_string(value))) {
            return;
        }
    }
    remedies->each = memory_realloc(remedies->each, (remedies->count + 1) * sizeof *remedies->each);
    remedies->each[remedies->count++] =
        (struct remedy){option, value != NULL ? memory_strdup(value) : NULL, blank};
}

void remedies_add(struct remedies *remedies, const char *option, const char *value)
{
    add(remedies, option, value, REMEDY_COMPLETE);
}

void remedies_add_blank(struct remedies *remedies, const char *option, struct bytes name,
                        enum remedy_blank blank)
{
    struct buffer value = {0};
    if (name.len > 0) {
        buffer_append_bytes(&value, name);
        buffer_append(&value, "=", 1);
    }
    buffer_append(&value, "", 1);
    add(remedies, option, (const char *)value.data, blank);
    buffer_free(&value);
}

static void append_item(struct buffer *out, struct bytes item)
{
    for (size_t i = 0; i < item.len; i++) {
        if (item.data[i] != ',') {
            buffer_append(out, &item.data[i], 1);
        }
    }
}

struct shell_word remedy_word(struct bytes item)
{
    struct buffer value = {0};
    append_item(&value, bytes_of(item.data, (size_t)bytes_shown_len(item, SHOWN_ITEM_BYTES)));
    struct shell_word word = shell_quote(buffer_bytes(&value));
    buffer_free(&value);
    return word;
}

void remedies_add_item(struct remedies *remedies, const char *option, const char *key,
                       struct bytes item)
{
    struct buffer value = {0};
    if (key != NULL) {
        buffer_printf(&value, "%s=", key);
    }
    append_item(&value, item);
    buffer_append(&value, "", 1);
    add(remedies, option, (const char *)value.data, REMEDY_COMPLETE);
    buffer_free(&value);
}

void remedies_free(struct remedies *remedies)
{
    if (remedies == NULL) {
        return;
    }
    for (size_t i = 0; i < remedies->count; i++) {
        free(remedies->each[i].value);
    }
    free(remedies->each);
    *remedies = (struct remedies){0};
}
