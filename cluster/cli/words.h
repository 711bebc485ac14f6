/*
 * words.h - a line as the words of a command: as a person types them, or as a program writes them.
 *
 *     stock adjust "TEA SET" +2 --reason BUNDLE
 *     ["stock", "adjust", "TEA SET", "+2", "--reason", "BUNDLE"]
 *
 * Blanks part the words of the first form; quotes and a backslash hold them together, as in a
 * shell. Nothing is replaced: $HOME and * are words like any other. The second is a list of strings
 * in JSON, which any program can write without a thought for quotes.
 */
#ifndef CLUSTER_WORDS_H
#define CLUSTER_WORDS_H

#include "base/error.h"

struct words {
    char **items; /* a NULL stands after the last */
    int count;
    int capacity; /* private */
};

/* The words stand in `line`, which is written over and must outlive them. False: why it is no line
 * of words. */
bool words_split(struct words *words, char *line, struct error *error);
void words_free(struct words *words);

#endif
