/*
 * spelling.h - finds the known word that is closest to a mistyped one, for "did you mean" hints.
 *
 *   struct spelling spelling = spelling_of("endpoint");
 *   for each known word: if (spelling_try_word(&spelling, word)) best = word;
 *
 * spelling_try_word returns true if the word is the best match so far. A word matches if its edit
 * distance from the text is small, or if the text is a prefix of the word. An edit inserts, deletes
 * or replaces a letter, or swaps two adjacent letters. A longer text allows more edits.
 */
#ifndef CLUSTER_SPELLING_H
#define CLUSTER_SPELLING_H

#include <stddef.h>

struct spelling {
    const char *text;
    size_t nearest; /* the edit distance of the best match; initially the allowed distance + 1 */
};

struct spelling spelling_of(const char *text);
bool spelling_try_word(struct spelling *spelling, const char *word);

#endif
