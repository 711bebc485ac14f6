/* shell.c - see base/shell.h. */
#include "base/shell.h"

#include <stdio.h>

static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
                            "%+,-./:=@_";

static bool is_printable(struct bytes word)
{
    size_t len;
    for (size_t at = 0; at < word.len; at += len) {
        if (character_is_hidden(bytes_character(bytes_of(word.data + at, word.len - at), &len))) {
            return false;
        }
    }
    return bytes_is_utf8(word);
}

static bool is_literal_in_double_quotes(struct bytes word)
{
    for (size_t i = 0; i < word.len; i++) {
        if (strchr("\"$`\\!", word.data[i]) != NULL) {
            return false;
        }
    }
    return true;
}

static void append_single_quoted(struct buffer *out, struct bytes word)
{
    buffer_append(out, "'", 1);
    for (size_t i = 0; i < word.len; i++) {
        if (word.data[i] == '\'') {
            buffer_printf(out, "'\\''");
        } else {
            buffer_append(out, &word.data[i], 1);
        }
    }
    buffer_append(out, "'", 1);
}

/* Quotes are escaped by number too, so a shell without $'...' still sees one harmless word. */
static void append_escaped(struct buffer *out, struct bytes word)
{
    buffer_printf(out, "$'");
    for (size_t i = 0; i < word.len; i++) {
        bool is_plain = memchr(plain, word.data[i], sizeof plain - 1) != NULL;
        buffer_printf(out, is_plain ? "%c" : "\\x%02x", word.data[i]);
    }
    buffer_append(out, "'", 1);
}

void shell_append_quoted(struct buffer *out, const char *word)
{
    append_single_quoted(out, bytes_of_string(word));
}

struct shell_word shell_quote(struct bytes word)
{
    struct shell_word result = {"..."};
    struct buffer quoted = {0};
    if (!is_printable(word)) {
        append_escaped(&quoted, word);
    } else if (is_literal_in_double_quotes(word)) {
        buffer_append(&quoted, "\"", 1);
        buffer_append_bytes(&quoted, word);
        buffer_append(&quoted, "\"", 1);
    } else {
        append_single_quoted(&quoted, word);
    }
    if (quoted.len < sizeof result.text) {
        snprintf(result.text, sizeof result.text, "%.*s", (int)quoted.len,
                 (const char *)quoted.data);
    }
    buffer_free(&quoted);
    return result;
}

struct shell_word shell_word(const char *word)
{
    struct shell_word result;
    size_t len = strspn(word, plain);
    /* zsh expands =NAME to the path of a program. */
    if (len == 0 || word[len] != '\0' || word[0] == '=' || len >= sizeof result.text) {
        return shell_quote(bytes_of_string(word));
    }
    memcpy(result.text, word, len + 1);
    return result;
}
