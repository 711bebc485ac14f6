/*
 * said_table.h - what was said under one request id, however often and by whomever, is done once at
 * most: where in the log that was, and which of several things that were said was the last one at
 * some place.
 *
 * For checkers that hold a command against what another one has left: a setting, a count.
 */
#ifndef JEPSEN_SAID_TABLE_H
#define JEPSEN_SAID_TABLE_H

#include "log_order.h"

struct said {
    uint32_t first; /* the operation that said it first; NAME_NONE: none, or surely in vain */
    uint32_t told;  /* whose answer has the first place in the log; NAME_NONE: nobody has one */
    uint64_t from;  /* a key: it was done after this one */
    uint64_t until; /* and at this one at the latest; KEY_NEVER: or never */
};

/* One for each text of the history (most are no request ids); the caller frees. */
struct said *said_table(const struct history *history);

/* Was it granted, as far as anybody knows? */
static inline bool said_may_be_done(const struct history *history, const struct said *said)
{
    return said->first != NAME_NONE &&
           (said->told == NAME_NONE || history->operations.items[said->told].verdict == HF_OK);
}

/* Of things that take each other's place, and of which the last one counts: at `key` none does that
 * was done by the key which is returned. `since`: the same by the others so far. */
static inline uint64_t said_since(uint64_t since, const struct said *said, uint64_t key)
{
    return said->until < key && said->from > since ? said->from : since;
}
/* With all of them in `since`: may this one be what counts at `key`? */
static inline bool said_may_count(const struct said *said, uint64_t since, uint64_t key)
{
    return said->until > since && said->from < key;
}

#endif
