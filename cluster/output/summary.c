/*
 * summary.c - figures. Nothing can fail here; verb_end looks after stdout.
 */
#include "summary.h"

#include <inttypes.h>
#include <stdio.h>

#include "json.h"
#include "readable.h"

void summary_print(const struct verb *verb, const struct figure *figures, size_t count)
{
    if (verb->output == OUTPUT_TABLE) {
        for (size_t i = 0; i < count; i++) {
            char value[READABLE_BYTES];
            printf("%-16s %16s\n", figures[i].key,
                   readable_decimal(figures[i].value, figures[i].digits, value));
        }
        return;
    }
    struct buffer line = {0};
    struct json json = json_into(&line);
    json_object_begin(&json);
    for (size_t i = 0; i < count; i++) {
        json_field_decimal(&json, figures[i].key, figures[i].value, figures[i].digits);
    }
    json_object_end(&json);
    verb_print_line(&line);
    buffer_free(&line);
}
