/*
 * words.c - splits a line into arguments. See words.h. Words can be decoded in place, because
 * removing quotes and resolving escapes never makes a word longer.
 */
#include "words.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"

void words_free(struct words *words)
{
    free(words->items);
    *words = (struct words){0};
}

/* Appends a word, or the terminating NULL, which is not counted. */
static void append_word(struct words *words, char *word)
{
    if (words->count == words->capacity) {
        words->capacity = words->capacity * 2 + 8;
        words->items = memory_realloc(words->items, (size_t)words->capacity * sizeof *words->items);
    }
    words->items[words->count] = word;
    if (word != NULL) {
        words->count++;
    }
}

static bool is_blank(char c)
{
    return c == ' ' || c == '\t';
}

/* Returns the word that begins at *at, without its quotes, and advances *at past it. Returns NULL
 * if a quote is not closed. */
static char *take_word(char **at)
{
    char *word = *at;
    char *end = word;  /* the write position, which never passes `next` */
    char *next = word; /* the read position */
    char quote = '\0'; /* the quote character that is open, or NUL */
    for (; *next != '\0' && (quote != '\0' || !is_blank(*next)); next++) {
        if (*next == quote) {
            quote = '\0';
        } else if (quote == '\0' && (*next == '"' || *next == '\'')) {
            quote = *next;
        } else {
            /* Outside quotes, a backslash escapes any character. In double quotes, it escapes only
             * a double quote or a backslash. In single quotes, it is literal. */
            bool escapes = *next == '\\' && next[1] != '\0' &&
                           (quote == '\0' || (quote == '"' && strchr("\"\\", next[1]) != NULL));
            if (escapes) {
                next++;
            }
            *end++ = *next;
        }
    }
    /* Continue after the blank that ended the word, because the terminating NUL may overwrite that
     * blank. */
    *at = *next == '\0' ? next : next + 1;
    *end = '\0';
    return quote == '\0' ? word : NULL;
}

/* Returns true if a word, or the value of an option, begins with a typographic quote, as inserted
 * by word processors. Later characters are not checked, because they may be apostrophes. */
static bool begins_with_curly_quote(const char *word)
{
    size_t len;
    if (strncmp(word, "--", 2) == 0) {
        const char *name_end = word + strcspn(word, "= \t");
        if (*name_end == '=') {
            word = name_end + 1;
        }
    }
    uint32_t first = *word != '\0' ? bytes_character(bytes_of_string(word), &len) : 0;
    bool is_curly_quote = first >= 0x2018 && first <= 0x201f;
    bool is_guillemet = first == 0xab || first == 0xbb;
    return is_curly_quote || is_guillemet;
}

static bool split_text(struct words *words, char *line, struct error *error)
{
    for (char *at = line + strspn(line, " \t"); *at != '\0'; at += strspn(at, " \t")) {
        if (begins_with_curly_quote(at)) {
            return error_set(error, "the line has typographic quotes; replace them with straight "
                                    "ones, or put straight quotes around the word to keep them");
        }
        char *word = take_word(&at);
        if (word == NULL) {
            return error_set(error, "unterminated quote");
        }
        append_word(words, word);
    }
    return true;
}

static bool split_json(struct words *words, char *line, struct error *error)
{
    json_error_t why;
    size_t i;
    json_t *value;
    json_t *list = json_loads(line, 0, &why);
    bool good = list != NULL || error_set(error, "invalid JSON array: %s", why.text);
    json_array_foreach(list, i, value)
    {
        if (!json_is_string(value)) {
            good =
                error_set(error, "array element %zu is not a string; quote every element", i + 1);
            break;
        }
        size_t len = json_string_length(value) + 1;
        /* Store the words over the JSON text, which has been parsed already. They fit, because each
         * is shorter than its quoted form. */
        memcpy(line, json_string_value(value), len);
        append_word(words, line);
        line += len;
    }
    json_decref(list);
    return good;
}

bool words_split(struct words *words, char *line, struct error *error)
{
    words->count = 0;
    bool good = line[strspn(line, " \t")] == '[' ? split_json(words, line, error)
                                                 : split_text(words, line, error);
    append_word(words, NULL);
    return good;
}
