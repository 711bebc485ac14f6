/*
 * audit_level_set.c - tests whether a stock level exists, usually without reading the store.
 *
 * A hash table holds a fingerprint of each stock level's key, for as many levels as fit in the
 * audit's memory. A level that is not in the table is looked up in the store. Too little memory
 * therefore makes the audit slower, but never less thorough.
 *
 * A fingerprint has 63 bits, and the slot is chosen by other bits of the hash. A missing stock
 * level could match the fingerprint of another, but that is about as unlikely as a collision in the
 * hashes that the rest of the audit relies on.
 */
#include "audit_run.h"

/* A fifth of the slots stays empty, so that every search ends soon. */
enum { LEVELS_PER_EMPTY_SLOT = 4 };

/* Never returns 0, which marks an empty slot. */
static uint64_t fingerprint_of(struct hash128 hash)
{
    return hash.low | 1;
}

/* Returns the slot that holds the fingerprint, or the empty slot in which it belongs. */
static uint64_t *find_slot(const struct level_set *set, struct hash128 hash)
{
    uint64_t at = hash.high % set->slot_count;
    while (set->slots[at] != 0 && set->slots[at] != fingerprint_of(hash)) {
        at = at + 1 < set->slot_count ? at + 1 : 0;
    }
    return &set->slots[at];
}

void audit_level_set_init(struct level_set *set, uint64_t levels, size_t max_bytes)
{
    uint64_t max_slots = max_bytes / sizeof *set->slots;
    uint64_t max_levels = max_slots / (LEVELS_PER_EMPTY_SLOT + 1) * LEVELS_PER_EMPTY_SLOT;
    set->vacancies = levels < max_levels ? levels : max_levels;
    set->slot_count = set->vacancies + set->vacancies / LEVELS_PER_EMPTY_SLOT + 1;
    set->slots = memory_zalloc(set->slot_count * sizeof *set->slots);
}

void audit_level_set_add(struct level_set *set, struct hash128 hash)
{
    if (set->vacancies > 0) {
        set->vacancies--;
        *find_slot(set, hash) = fingerprint_of(hash);
    }
}

bool audit_level_exists(struct audit_run *run, struct bytes key, struct hash128 hash)
{
    /* After a store error, assume that every level exists, to avoid reporting false violations. */
    if (*find_slot(&run->level_set, hash) != 0 || run->has_lookup_failed) {
        return true;
    }
    struct bytes value;
    enum store_result result =
        run->store.ops->get(run->store.store, LEDGER_KIND_STOCK, key, &value, run->error);
    run->has_lookup_failed = result == STORE_ERROR;
    return result != STORE_ABSENT;
}
