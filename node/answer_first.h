/*
 * answer_first.h - lets a follower write and acknowledge a new entry before it applies the previous
 * one.
 *
 * The message that carries a new entry also reports that the previous entry is committed. Clients
 * are waiting for the follower to write the new entry, but not for it to apply the previous one. On
 * a machine with few processors, applying first would take CPU time from the log writer thread.
 *
 * If a write begins with entry N, only the applying of entry N - 1 is deferred. Earlier entries are
 * applied as usual, so a node that is catching up is not slowed down. The deferral ends when the
 * write completes, or at the latest in the first event-loop iteration after ANSWER_FIRST_MS
 * milliseconds.
 *
 * The module does no I/O, and the caller passes in the time. Threads: event loop only.
 */
#ifndef NODE_ANSWER_FIRST_H
#define NODE_ANSWER_FIRST_H

#include <stdint.h>

/* Maximum deferral. If the disk is slower than this, the entry is applied during the write. */
#define ANSWER_FIRST_MS 2

/* Zero-initialize. */
struct answer_first {
    uint64_t first_index; /* first log index of the awaited write; 0 if there is none */
    uint64_t since_ms;    /* when that write was queued */
    bool is_written;      /* true once that write has completed */
};

/* Records that a follower has queued a write of the entries that start at `first_index`. */
void answer_first_writing(struct answer_first *answer, uint64_t first_index, uint64_t now_ms);
/* Records that the log writer has completed a write. */
void answer_first_written(struct answer_first *answer);
/* Returns true if applying the entry at `index` should be deferred. */
bool answer_first_defers(const struct answer_first *answer, uint64_t index, uint64_t now_ms);
/* Returns true, and ends the deferral, if the awaited write has completed. The caller should then
 * send the acknowledgment at once. Call it before the end of each event-loop iteration. */
bool answer_first_end_if_written(struct answer_first *answer);

#endif
