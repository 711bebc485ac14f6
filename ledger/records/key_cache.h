/*
 * key_cache.h - the keys of a kind that has few records, in memory.
 *
 * Some kinds are checked for every stock level that a command touches, and seldom have a record for
 * it. In the store each such check would search every file. The keys are read at the first check,
 * and again after key_cache_invalidate. Errors are sticky (state.h).
 */
#ifndef LEDGER_RECORDS_KEY_CACHE_H
#define LEDGER_RECORDS_KEY_CACHE_H

#include "ledger/store.h"

struct ledger;

/* All zero at first. */
struct key_cache {
    bool is_valid;
    struct buffer keys; /* in order */
    size_t *ends;       /* of each key in `keys` */
    uint32_t count;
    uint32_t capacity;
};

/* Whether a key of the kind begins with `prefix`. A cache is always used with the same kind. */
bool key_cache_has_prefix(struct ledger *ledger, struct key_cache *cache, enum ledger_kind kind,
                          struct bytes prefix);
void key_cache_free(struct key_cache *cache);

static inline void key_cache_invalidate(struct key_cache *cache)
{
    cache->is_valid = false;
}

#endif
