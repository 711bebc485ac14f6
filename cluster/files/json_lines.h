/*
 * json_lines.h - reads JSON lines: one object a line, as names and values.
 *
 * The parser is jansson. A string comes out as it is, a number as its digits, null as nothing.
 * Lines end in LF or CRLF; empty ones are skipped.
 *
 * Bounds: a line has LIMIT_CSV_RECORD_BYTES at most, an object CSV_FIELDS members, the whole input
 * LIMIT_CSV_BYTES, as CSV has. Ownership: what comes out is valid until the next json_lines_read.
 */
#ifndef CLUSTER_JSON_LINES_H
#define CLUSTER_JSON_LINES_H

#include "csv.h"

struct json_value {
    struct bytes text;
    bool is_string; /* its ends are those of the value: blanks belong to it */
    bool is_nested; /* an object or a list: `text` is how it begins */
};

struct json_lines {
    struct bytes names[CSV_FIELDS]; /* of the object read last */
    struct json_value values[CSV_FIELDS];
    size_t count;
    struct bytes text; /* the line itself */
    uint64_t line;     /* its number, from 1 */

    /* private */
    text_source source;
    void *user;
    struct buffer input; /* what has come; the line under way begins at input_at */
    size_t input_at;
    uint64_t total_bytes;
    bool at_end;
    void *object; /* json_t *: owns names and strings */
    struct buffer numbers;
};

enum json_outcome {
    JSON_LINE,
    JSON_LINES_END,
    JSON_BAD_LINE, /* this line is no object; the next one can be read */
    JSON_LINES_FAILED,
};

/* Does a text that begins so hold objects, and no table? */
bool json_lines_begin(struct bytes head);

/* Appends the members of a list, each on a line of its own. False: it is no list, or has others
 * than objects. Nothing, and null, are an empty list. */
bool json_lines_of_list(struct bytes list, struct buffer *lines);

void json_lines_open(struct json_lines *lines, text_source source, void *user);
/* Errors do not tell the line: `line` has it. */
enum json_outcome json_lines_read(struct json_lines *lines, struct error *error);
void json_lines_close(struct json_lines *lines);

#endif
