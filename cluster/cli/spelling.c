/*
 * spelling.c - computes the restricted Damerau-Levenshtein distance (optimal string alignment) row
 * by row. Text that is longer than any known word matches nothing.
 */
#include "spelling.h"

#include <string.h>

#define MAX_WORD_BYTES 64
/* Text that is a prefix of a known word counts as an exact match, if the text is at least this
 * long. */
#define MIN_PREFIX_BYTES 3

static size_t smaller(size_t a, size_t b)
{
    return a < b ? a : b;
}

static size_t edit_distance(const char *a, const char *b)
{
    /* Cell k of row i is the distance between the first i letters of `a` and the first k letters of
     * `b`. Only the last three rows are needed, so row i is stored in rows[i % 3]. */
    size_t rows[3][MAX_WORD_BYTES + 1];
    size_t a_len = strlen(a);
    size_t b_len = strlen(b);
    if (a_len > MAX_WORD_BYTES || b_len > MAX_WORD_BYTES) {
        return MAX_WORD_BYTES;
    }
    for (size_t k = 0; k <= b_len; k++) {
        rows[0][k] = k;
    }
    for (size_t i = 1; i <= a_len; i++) {
        size_t *row = rows[i % 3];
        const size_t *before = rows[(i - 1) % 3];
        const size_t *two_before = rows[(i + 1) % 3]; /* row i - 2, modulo 3 */
        row[0] = i;
        for (size_t k = 1; k <= b_len; k++) {
            size_t replace_cost = a[i - 1] == b[k - 1] ? 0 : 1;
            size_t by_replacing = before[k - 1] + replace_cost;
            size_t by_inserting_or_deleting = smaller(before[k], row[k - 1]) + 1;
            row[k] = smaller(by_replacing, by_inserting_or_deleting);
            /* Swapping two adjacent letters is one edit. */
            if (i > 1 && k > 1 && a[i - 1] == b[k - 2] && a[i - 2] == b[k - 1]) {
                row[k] = smaller(row[k], two_before[k - 2] + 1);
            }
        }
    }
    return rows[a_len % 3][b_len];
}

struct spelling spelling_of(const char *text)
{
    size_t allowed = strlen(text) / 4 + 1; /* one edit, plus one for every four letters */
    /* A word must be strictly closer than `nearest`, so start one above the limit. */
    return (struct spelling){.text = text, .nearest = allowed + 1};
}

bool spelling_try_word(struct spelling *spelling, const char *word)
{
    size_t distance = edit_distance(spelling->text, word);
    size_t len = strlen(spelling->text);
    if (len >= MIN_PREFIX_BYTES && strncmp(spelling->text, word, len) == 0) {
        distance = 0;
    }
    /* Reject a word that is no closer than the best match, or that needs an edit for every
     * letter. */
    if (distance >= spelling->nearest || distance >= strlen(word)) {
        return false;
    }
    spelling->nearest = distance;
    return true;
}
