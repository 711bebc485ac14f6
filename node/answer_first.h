/*
 * answer_first.h - a follower writes and answers before it applies. Pure: the clock is handed in.
 *
 * Purpose: the message that brings an entry also tells that the one before is committed. Callers
 * wait for the new one to be written, and nobody for the old one to be applied here. Where the
 * processors are few, applying first keeps the log's thread from them.
 *
 * Bounds: only the entry right before a write waits, so a node that has to catch up does not. It
 * waits for this one write, and no longer than the first turn after ANSWER_FIRST_MS. Threads: the
 * loop's.
 */
#ifndef NODE_ANSWER_FIRST_H
#define NODE_ANSWER_FIRST_H

#include <stdbool.h>
#include <stdint.h>

/* A disk that takes longer leaves time for applying meanwhile. */
#define ANSWER_FIRST_MS 2

/* All zero: nothing waits. */
struct answer_first {
    uint64_t first_index; /* of the write; 0: none */
    uint64_t since_ms;
    bool is_written;
};

/* A follower has given entries from this one on to the log's thread. */
void answer_first_writing(struct answer_first *answer, uint64_t first_index, uint64_t now_ms);
/* The log's thread has written something. */
void answer_first_written(struct answer_first *answer);
/* Is this entry to be applied later? */
bool answer_first_holds(const struct answer_first *answer, uint64_t index, uint64_t now_ms);
/* Before a turn ends. True: send the answer now; nothing waits any more. */
bool answer_first_take(struct answer_first *answer);

#endif
