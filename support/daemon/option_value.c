/*
 * option_value.c - strips white space, quotes and comments from a value. Parsing fails if a quote
 * is unterminated, or if text follows the closing quote.
 */
#include "daemon/option_value.h"

#include <ctype.h>

#include "base/shown_path.h"

static bool is_blank(char c)
{
    return isspace((unsigned char)c) != 0;
}

static char *to_string(struct bytes text)
{
    char *string = memory_alloc(text.len + 1);
    if (text.len > 0) {
        memcpy(string, text.data, text.len);
    }
    string[text.len] = '\0';
    return string;
}

/* Returns the offset where a comment begins, or the length of the text if there is none. In a path,
 * a # between two non-blank characters is part of the name. */
static size_t comment_at(struct bytes text, enum option_kind kind)
{
    for (size_t i = 0; i < text.len; i++) {
        bool is_inside = i > 0 && i + 1 < text.len && !is_blank((char)text.data[i - 1]) &&
                         !is_blank((char)text.data[i + 1]);
        if (text.data[i] == '#' && (kind != OPTION_PATH || !is_inside)) {
            return i;
        }
    }
    return text.len;
}

char *option_trim(char *text)
{
    struct bytes inner = bytes_trim(bytes_of(text, strlen(text)));
    size_t leading_len = (size_t)((const char *)inner.data - text);
    text += leading_len;
    text[inner.len] = '\0';
    return text;
}

char *option_value(const char *text, enum option_kind kind, bool in_file, struct error *why)
{
    struct bytes value = bytes_trim(bytes_of_string(text));
    char quote = value.len > 0 ? (char)value.data[0] : '\0';
    if (quote != '"' && quote != '\'') {
        if (in_file) {
            value.len = comment_at(value, kind);
        }
        return to_string(bytes_trim(value));
    }
    const uint8_t *end = memchr(value.data + 1, quote, value.len - 1);
    if (end == NULL) {
        /* A path option may have been given a secret by mistake, which the error must not
         * repeat. */
        const char *after_quote = text + strspn(text, " \t\"'");
        bool may_be_shown = kind != OPTION_PATH || path_may_be_shown(after_quote);
        error_set(why, "unterminated quote in %.200s", may_be_shown ? text : "the file name");
        return NULL;
    }
    struct bytes quoted = bytes_of(value.data + 1, (size_t)(end - value.data) - 1);
    struct bytes rest = bytes_trim(bytes_of(end + 1, value.len - quoted.len - 2));
    if (rest.len > 0 && !(in_file && rest.data[0] == '#')) {
        error_set(why, "unexpected '%.*s' after the closing quote",
                  rest.len < 100 ? (int)rest.len : 100, (const char *)rest.data);
        return NULL;
    }
    return to_string(bytes_trim(quoted));
}

char *option_value_legacy(const char *text, bool in_file)
{
    return in_file ? to_string(bytes_trim(bytes_of(text, strcspn(text, "#"))))
                   : memory_strdup(text);
}
