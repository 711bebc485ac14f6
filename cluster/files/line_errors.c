/* line_errors.c - see line_errors.h. */
#include "line_errors.h"

#include <stdlib.h>

#include "output/readable.h"

void line_errors_add(struct line_errors *line_errors, uint64_t line, const char *text)
{
    size_t kept = line_errors->count < LINE_ERRORS_SHOWN ? line_errors->count : LINE_ERRORS_SHOWN;
    size_t at = kept;
    if (line_errors->printer != NULL && line_errors->count < LINE_ERRORS_SHOWN) {
        cli_note(line_errors->printer, "%s", text);
    }
    line_errors->count++;
    /* Insert the message in line order. If the array is full, the highest line is dropped. */
    while (at > 0 && line_errors->first[at - 1].line > line) {
        at--;
    }
    if (at == LINE_ERRORS_SHOWN) {
        return;
    }
    if (kept == LINE_ERRORS_SHOWN) {
        free(line_errors->first[--kept].text);
    }
    memmove(&line_errors->first[at + 1], &line_errors->first[at],
            (kept - at) * sizeof line_errors->first[0]);
    line_errors->first[at] = (struct line_error){line, memory_strdup(text)};
}

void line_errors_print(const struct cli *cli, const struct line_errors *line_errors)
{
    char more[READABLE_BYTES];
    for (size_t i = 0; i < line_errors->count && i < LINE_ERRORS_SHOWN; i++) {
        if (line_errors->printer == NULL) {
            cli_note(cli, "%s", line_errors->first[i].text);
        }
    }
    if (line_errors->count > LINE_ERRORS_SHOWN) {
        size_t left = line_errors->count - LINE_ERRORS_SHOWN;
        cli_note(cli, "and %s more %s", readable_number((int64_t)left, more),
                 readable_plural(left, "line", "lines"));
    }
}

void line_errors_free(struct line_errors *line_errors)
{
    for (size_t i = 0; i < line_errors->count && i < LINE_ERRORS_SHOWN; i++) {
        free(line_errors->first[i].text);
    }
    *line_errors = (struct line_errors){0};
}
