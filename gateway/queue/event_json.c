/* event_json.c - see event_json.h. */
#include "event_json.h"

#include <errno.h>
#include <stdlib.h>

/* From here on, a double may be the rounded value of another integer. */
#define FIRST_INEXACT 0x1p53

/* Returns the length of the string, number or single character at the start of `text`. */
static size_t token_length(const char *text)
{
    if (*text != '"') {
        size_t len = strspn(text, "0123456789+-.eE");
        return len > 0 ? len : 1;
    }
    size_t len = 1;
    while (text[len] != '\0' && text[len] != '"') {
        len += text[len] == '\\' && text[len + 1] != '\0' ? 2 : 1;
    }
    return text[len] == '"' ? len + 1 : len;
}

static bool is_oversized_integer(const char *token, size_t len)
{
    if (len < sizeof "9223372036854775807" - 1) {
        return false;
    }
    char *end;
    errno = 0;
    (void)strtoll(token, &end, 10);
    return errno == ERANGE && end == token + len;
}

static json_t *parse_with_quoted_integers(struct bytes body, json_error_t *why)
{
    struct buffer text = {0};
    struct buffer quoted = {0};
    buffer_append_bytes(&text, body);
    buffer_append(&text, "", 1);
    for (size_t at = 0; at < body.len;) {
        const char *token = (const char *)text.data + at;
        size_t len = token_length(token);
        if (is_oversized_integer(token, len)) {
            buffer_printf(&quoted, "\"%.*s\"", (int)len, token);
        } else {
            buffer_append(&quoted, token, len);
        }
        at += len;
    }
    json_t *root = json_loadb((const char *)quoted.data, quoted.len, 0, why);
    buffer_free(&text);
    buffer_free(&quoted);
    return root;
}

json_t *event_json_parse(struct bytes body, struct error *error)
{
    const struct bytes byte_order_mark = BYTES_LITERAL("\xef\xbb\xbf");
    if (bytes_begin_with(body, byte_order_mark)) {
        body = bytes_of(body.data + byte_order_mark.len, body.len - byte_order_mark.len);
    }
    json_error_t why;
    json_t *root = json_loadb((const char *)body.data, body.len, 0, &why);
    if (root == NULL && json_error_code(&why) == json_error_numeric_overflow) {
        root = parse_with_quoted_integers(body, &why);
    }
    if (json_is_object(root)) {
        return root;
    }
    error_set(error, "the body is not a JSON object: %s", root == NULL ? why.text : "it is a list");
    json_decref(root);
    return NULL;
}

bool event_json_integer(const json_t *value, int64_t *number)
{
    if (json_is_integer(value)) {
        *number = json_integer_value(value);
        return true;
    }
    if (json_is_real(value)) {
        double real = json_real_value(value);
        *number = real > -FIRST_INEXACT && real < FIRST_INEXACT ? (int64_t)real : 0;
        return (double)*number == real;
    }
    const char *digits = json_string_value(value);
    if (digits == NULL || *digits == '\0') {
        return false;
    }
    char *end;
    errno = 0;
    *number = strtoll(digits, &end, 10);
    return errno == 0 && *end == '\0';
}
