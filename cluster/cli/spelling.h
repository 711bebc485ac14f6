/*
 * spelling.h - which of the known words somebody may have meant.
 *
 *     struct spelling spelling = spelling_of("endpoint");
 *     for each known word: if (spelling_nearer(&spelling, word)) it is the best so far
 *
 * Near is what a slip of the finger or two makes: a letter too many, one missing, another one, two
 * that changed places; more of them the longer the word is. And so is the beginning of a word.
 */
#ifndef CLUSTER_SPELLING_H
#define CLUSTER_SPELLING_H

#include <stdbool.h>
#include <stddef.h>

struct spelling {
    const char *text;
    size_t nearest; /* slips between it and the best word so far; at first one more than counts */
};

struct spelling spelling_of(const char *text);
bool spelling_nearer(struct spelling *spelling, const char *word);

#endif
