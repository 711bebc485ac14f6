/*
 * json_lines.h - reads JSON Lines, in which each line is an object, and returns the names and
 * values of each object's members.
 *
 * Lines are parsed with jansson. Every value is returned as text: a string as its contents, a
 * number as its digits, and null as empty text. Lines end in LF or CRLF, and empty lines are
 * skipped.
 *
 * Limits are the same as for CSV: LIMIT_CSV_RECORD_BYTES bytes per line, CSV_FIELDS members per
 * object, and LIMIT_CSV_BYTES bytes in total.
 *
 * Ownership: names and values are valid until the next json_lines_read.
 */
#ifndef CLUSTER_JSON_LINES_H
#define CLUSTER_JSON_LINES_H

#include "csv.h"

struct json_value {
    struct bytes text;
    bool is_string; /* true for a string; surrounding spaces are part of its value */
    bool is_nested; /* true for an object or array; `text` is its JSON, possibly truncated */
};

struct json_lines {
    struct bytes names[CSV_FIELDS]; /* the member names of the current object */
    struct json_value values[CSV_FIELDS];
    size_t count;
    struct bytes text; /* the current line */
    uint64_t line;     /* the line number, counted from 1 */
    bool has_any_size; /* may be set after json_lines_open, as in struct csv_reader */

    /* private */
    text_source source;
    void *user;
    struct buffer input; /* buffered input; the next line begins at input_at */
    size_t input_at;
    uint64_t total_bytes;
    bool at_end;
    void *object; /* a json_t *, which owns the names and strings */
    /* Storage for the text of the current object's numbers and nested values. */
    struct buffer numbers;
};

enum json_outcome {
    JSON_LINE,
    JSON_LINES_END,
    JSON_BAD_LINE, /* this line is not a valid object, but the next line can be read */
    JSON_LINES_FAILED,
};

/* Returns true if `head`, the start of a file, looks like JSON rather than CSV. */
bool json_lines_detect(struct bytes head);

/* Converts a JSON array of objects to JSON Lines, and appends them to `lines`. Empty text and null
 * count as an empty array. Returns false if `list` is not an array of objects. */
bool json_lines_of_list(struct bytes list, struct buffer *lines);

void json_lines_open(struct json_lines *lines, text_source source, void *user);
/* Reads the next object. Error messages omit the line number, which is in lines->line. */
enum json_outcome json_lines_read(struct json_lines *lines, struct error *error);
void json_lines_close(struct json_lines *lines);

#endif
