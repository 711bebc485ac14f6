/*
 * json_input.h - a pull parser for JSON (RFC 8259).
 *
 * The caller knows which value to expect, and iterates over the members of objects and the elements
 * of arrays. The parser builds no tree and does not recurse, so it needs little memory even for a
 * large input.
 *
 * Errors: a syntax error sets `expected`, and leaves the input positioned at the error. All later
 * reads fail.
 *
 * Ownership: strings point into the input, or into `decoded` if they contained escapes. They are
 * valid until json_input_close.
 */
#ifndef RPC_JSON_JSON_INPUT_H
#define RPC_JSON_JSON_INPUT_H

#include "base/bytes.h"

enum json_kind {
    VALUE_NULL,
    VALUE_FALSE,
    VALUE_TRUE,
    VALUE_NUMBER,
    VALUE_TEXT,
    VALUE_LIST,
    VALUE_OBJECT,
};

struct json_value {
    enum json_kind kind;
    struct bytes text; /* an unquoted, unescaped string, or a number as written */
};

struct json_input {
    struct bytes left;
    struct bytes all;
    struct buffer decoded;
    const char *expected; /* after a syntax error, what was expected at `left`; else NULL */
};

static inline struct json_input json_input_of(struct bytes json)
{
    if (json.data == NULL) {
        json = bytes_of("", 0); /* error positions need a non-NULL base pointer */
    }
    return (struct json_input){.left = json, .all = json};
}

void json_input_close(struct json_input *input);

/* Reads the next value. For an array or object, reads only the opening bracket, and the caller must
 * read the contents next. */
bool json_take_value(struct json_input *input, struct json_value *value);

/* json_take_key advances to the next member of an object, and json_take_element to the next element
 * of an array. The caller must then read its value. `count` is the number of members or elements
 * read so far. Both return false at the closing bracket, or after an error, which sets
 * `expected`. */
bool json_take_key(struct json_input *input, size_t count, struct bytes *key);
bool json_take_element(struct json_input *input, size_t count);

/* Skips the contents of `value` if it is an array or object. */
bool json_skip_value(struct json_input *input, const struct json_value *value);

/* Returns whether only whitespace remains. */
bool json_is_at_end(struct json_input *input);
/* Like json_is_at_end, but records a syntax error if anything else remains. */
bool json_take_end(struct json_input *input);

/* Returns whether the entire text is a valid JSON number. */
bool json_text_is_number(struct bytes text);

#endif
