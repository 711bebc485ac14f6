/* reader_text.c - see reader_text.h. */
#include "reader_text.h"

#include "output/table.h"

void reader_put_text(struct json *json, struct bytes text)
{
    struct buffer escaped = {0};
    if (!bytes_is_utf8(text)) {
        append_printable(&escaped, text);
        text = buffer_bytes(&escaped);
    }
    json_put_text(json, text);
    buffer_free(&escaped);
}

/* Writes a remedy: an option that would fix an error. "needs" says what the user must still
 * choose. */
static void write_remedy(struct json *json, const struct remedy *remedy)
{
    json_object_begin(json);
    json_field_text(json, "option", remedy->option);
    if (remedy->value != NULL) {
        json_key(json, "value");
        reader_put_text(json, bytes_of_string(remedy->value));
    }
    if (remedy->blank != REMEDY_COMPLETE) {
        json_field_text(json, "needs",
                        remedy->blank == REMEDY_NEEDS_COLUMN ? "column" : "warehouse");
    }
    json_object_end(json);
}

void reader_write_stop(struct json *json, const char *text, const struct remedies *remedies)
{
    json_object_begin(json);
    json_key(json, "text");
    reader_put_text(json, bytes_of_string(text));
    json_key(json, "remedies");
    json_array_begin(json);
    for (size_t i = 0; i < remedies->count; i++) {
        write_remedy(json, &remedies->each[i]);
    }
    json_array_end(json);
    json_object_end(json);
}
