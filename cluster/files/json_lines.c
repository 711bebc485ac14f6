/*
 * json_lines.c - splits the input into lines, and parses each line with jansson.
 *
 * A line is rejected if it is not a JSON object, has duplicate member names, or exceeds a limit.
 */
#include "json_lines.h"

#include <assert.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>

#include "base/limits.h"

#define BLOCK_BYTES (64u << 10)

bool json_lines_detect(struct bytes head)
{
    head = bytes_trim(head);
    return head.len > 0 && (head.data[0] == '{' || head.data[0] == '[');
}

bool json_lines_of_list(struct bytes text, struct buffer *lines)
{
    json_error_t ignored;
    json_t *list = json_loadb((const char *)text.data, text.len, JSON_DECODE_ANY, &ignored);
    bool good = text.len == 0 || json_is_array(list) || json_is_null(list);
    for (size_t i = 0; good && i < json_array_size(list); i++) {
        const json_t *object = json_array_get(list, i);
        char *line = json_is_object(object) ? json_dumps(object, JSON_COMPACT) : NULL;
        good = line != NULL;
        buffer_printf(lines, "%s\n", good ? line : "");
        free(line);
    }
    json_decref(list);
    return good;
}

void json_lines_open(struct json_lines *lines, text_source source, void *user)
{
    *lines = (struct json_lines){.source = source, .user = user};
}

void json_lines_close(struct json_lines *lines)
{
    json_decref(lines->object);
    buffer_free(&lines->input);
    buffer_free(&lines->numbers);
    *lines = (struct json_lines){0};
}

/* ---- lines ---- */

static bool refuse_long_line(struct error *error)
{
    return error_set(error, "the line is longer than 64 KiB; expected one JSON object per line");
}

/* Moves the incomplete line to the front of the buffer, and appends more input to it. */
static bool read_more(struct json_lines *lines, struct error *error)
{
    struct buffer *input = &lines->input;
    size_t left = input->len - lines->input_at;
    if (left > LIMIT_CSV_RECORD_BYTES) {
        return refuse_long_line(error);
    }
    if (lines->input_at > 0) {
        memmove(input->data, input->data + lines->input_at, left);
        input->len = left;
        lines->input_at = 0;
    }
    long len = lines->source(lines->user, buffer_reserve(input, BLOCK_BYTES), BLOCK_BYTES, error);
    if (len < 0) {
        return false;
    }
    input->len += (size_t)len;
    lines->total_bytes += (size_t)len;
    lines->at_end = len == 0;
    return lines->total_bytes <= LIMIT_CSV_BYTES || lines->has_any_size ||
           error_set(error, "the file exceeds the limit of %" PRIu64 " MiB of text",
                     LIMIT_CSV_BYTES >> 20);
}

/* Stores the next line in lines->text. Returns false if the source fails or a limit is exceeded. */
static bool read_line(struct json_lines *lines, struct error *error)
{
    size_t searched = 0;
    for (;;) {
        struct bytes left =
            bytes_of(lines->input.data + lines->input_at, lines->input.len - lines->input_at);
        const uint8_t *end =
            left.len > searched ? memchr(left.data + searched, '\n', left.len - searched) : NULL;
        if (end != NULL || lines->at_end) {
            size_t len = end != NULL ? (size_t)(end - left.data) : left.len;
            if (len > LIMIT_CSV_RECORD_BYTES) {
                return refuse_long_line(error);
            }
            if (lines->line == CSV_LINES && !lines->has_any_size) {
                return error_set(error, "the file exceeds the limit of %u lines", CSV_LINES);
            }
            lines->text = bytes_trim(bytes_of(left.data, len));
            lines->input_at += end != NULL ? len + 1 : len;
            lines->line++;
            return true;
        }
        searched = left.len;
        if (!read_more(lines, error)) {
            return false;
        }
    }
}

/* ---- objects ---- */

/* Formats a number or nested value as text, which it appends to lines->numbers. That buffer was
 * sized for the whole line in advance, so it is never reallocated and earlier results stay
 * valid. */
static struct bytes text_of(struct json_lines *lines, const json_t *value)
{
    size_t available = lines->numbers.capacity - lines->numbers.len;
    char *into = (char *)lines->numbers.data + lines->numbers.len;
    size_t len = json_dumpb(value, into, available, JSON_ENCODE_ANY | JSON_COMPACT);
    assert(len <= available);
    lines->numbers.len += len;
    return bytes_of(into, len);
}

static struct json_value value_of(struct json_lines *lines, const json_t *value)
{
    if (json_is_string(value)) {
        return (struct json_value){
            .text = bytes_of(json_string_value(value), json_string_length(value)),
            .is_string = true};
    }
    if (json_is_null(value)) {
        return (struct json_value){0}; /* null is empty text */
    }
    return (struct json_value){.text = text_of(lines, value),
                               .is_nested = json_is_object(value) || json_is_array(value)};
}

static bool extract_members(struct json_lines *lines, struct error *error)
{
    const char *name;
    json_t *value;
    /* Reserve space for all values that text_of formats. Only real numbers can get longer: they
     * have at least 3 characters in the line, and at most 24 when formatted. */
    buffer_clear(&lines->numbers);
    buffer_reserve(&lines->numbers, 8 * lines->text.len);
    lines->count = 0;
    json_object_foreach(lines->object, name, value)
    {
        if (lines->count == CSV_FIELDS) {
            return error_set(error, "the object has more than %d fields", CSV_FIELDS);
        }
        lines->names[lines->count] = bytes_of_string(name);
        lines->values[lines->count++] = value_of(lines, value);
    }
    return true;
}

static bool parse_line(struct json_lines *lines, struct error *error)
{
    json_error_t why;
    json_decref(lines->object);
    lines->object = NULL;
    if (lines->text.data[0] != '{') {
        return error_set(error,
                         "expected one JSON object per line; convert an array with jq -c '.[]'");
    }
    lines->object =
        json_loadb((const char *)lines->text.data, lines->text.len, JSON_REJECT_DUPLICATES, &why);
    return lines->object != NULL ||
           error_set(error, "invalid JSON: %s; expected one object per line", why.text);
}

enum json_outcome json_lines_read(struct json_lines *lines, struct error *error)
{
    do {
        if (lines->at_end && lines->input_at == lines->input.len) {
            return JSON_LINES_END;
        }
        if (!read_line(lines, error)) {
            lines->line++; /* the error belongs to the line that could not be read */
            return JSON_LINES_FAILED;
        }
    } while (lines->text.len == 0);
    return parse_line(lines, error) && extract_members(lines, error) ? JSON_LINE : JSON_BAD_LINE;
}
