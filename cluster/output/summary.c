/* summary.c - see summary.h. Write errors on stdout are detected later, by cli_end. */
#include "summary.h"

#include <inttypes.h>
#include <stdio.h>

#include "json.h"
#include "readable.h"
#include "table.h"

void summary_print(const struct cli *cli, const struct statistic *statistics, size_t count)
{
    summary_print_with(cli, statistics, count, NULL, NULL);
}

void summary_print_with(const struct cli *cli, const struct statistic *statistics, size_t count,
                        const char *key, const char *text)
{
    if (cli->output == OUTPUT_TABLE) {
        for (size_t i = 0; i < count; i++) {
            char value[READABLE_BYTES];
            printf("%-16s %16s\n", statistics[i].key,
                   readable_decimal(statistics[i].value, statistics[i].digits, value));
        }
        if (text != NULL) {
            struct buffer shown = {0};
            append_printable(&shown, bytes_of_string(text));
            printf("%-16s %16.*s\n", key, (int)shown.len, (const char *)shown.data);
            buffer_free(&shown);
        }
        return;
    }
    struct buffer line = {0};
    struct json json = json_into(&line);
    json_object_begin(&json);
    for (size_t i = 0; i < count; i++) {
        json_field_decimal(&json, statistics[i].key, statistics[i].value, statistics[i].digits);
    }
    if (text != NULL) {
        json_key(&json, key);
        json_put_text(&json, bytes_of_string(text));
    }
    json_object_end(&json);
    cli_print_line(&line);
    buffer_free(&line);
}
