/*
 * answer_first.c - lets a follower finish writing a new log entry before it applies the previous
 * one, so that the leader gets its acknowledgment sooner (see answer_first.h).
 *
 * Only one write is tracked at a time. Further writes that are queued while the tracked write is in
 * flight do not defer any entry.
 */
#include "answer_first.h"

void answer_first_writing(struct answer_first *answer, uint64_t first_index, uint64_t now_ms)
{
    if (answer->first_index == 0) {
        *answer = (struct answer_first){.first_index = first_index, .since_ms = now_ms};
    }
}

void answer_first_written(struct answer_first *answer)
{
    /* The completed write is ignored if no write is being tracked. */
    answer->is_written = answer->first_index != 0;
}

bool answer_first_defers(const struct answer_first *answer, uint64_t index, uint64_t now_ms)
{
    /* Only the entry just before the tracked write is deferred, and only briefly. */
    return index + 1 == answer->first_index && now_ms - answer->since_ms < ANSWER_FIRST_MS;
}

bool answer_first_end_if_written(struct answer_first *answer)
{
    if (!answer->is_written) {
        return false;
    }
    *answer = (struct answer_first){0};
    return true;
}
