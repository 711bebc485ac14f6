/*
 * words.h - splits a line into the arguments of a subcommand. The line has one of two forms:
 *
 *     stock adjust "TEA SET" +2 --reason BUNDLE
 *     ["stock", "adjust", "TEA SET", "+2", "--reason", "BUNDLE"]
 *
 * In the first form, spaces and tabs separate the words, and quotes and backslashes work as in a
 * shell. Nothing is expanded, so $HOME and * are literal text. The second form is a JSON array of
 * strings, which programs can generate without knowing the quoting rules.
 */
#ifndef CLUSTER_WORDS_H
#define CLUSTER_WORDS_H

#include "base/error.h"

struct words {
    char **items; /* NULL-terminated */
    int count;
    int capacity; /* private */
};

/* Splits `line` in place. The words point into `line`, which must outlive them. Returns false and
 * sets `error` if the line is malformed. */
[[nodiscard]] bool words_split(struct words *words, char *line, struct error *error);
void words_free(struct words *words);

#endif
