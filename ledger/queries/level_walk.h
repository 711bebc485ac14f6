/*
 * level_walk.h - the walk over the stock levels of one warehouse, or of all, that reads share.
 * Applying an entry must not use it, so that its tuning can change without a ledger version.
 */
#ifndef LEDGER_QUERIES_LEVEL_WALK_H
#define LEDGER_QUERIES_LEVEL_WALK_H

#include "state.h"

/* `cursor` is level_walk.list_type, followed by the stock key. Returns false to stop the walk. */
typedef bool (*level_visit)(void *context, struct stock_key level, struct bytes value,
                            struct bytes cursor);

/* Returns true if the walk needs this level. Otherwise sets `target` to a later key, before which
 * it needs none, or leaves `target` empty to end the walk. Must not call the store. */
typedef bool (*level_select)(const void *selection, struct stock_key level,
                             struct ledger_key *target);
/* The level_select for a struct ledger_level_set. */
bool level_select_from_set(const void *selection, struct stock_key level,
                           struct ledger_key *target);

struct level_walk {
    struct ledger *ledger;
    enum ledger_kind kind; /* STOCK, or another kind that has the same keys */
    uint8_t list_type;
    struct bytes prefix; /* of the keys */
    uint32_t warehouse;  /* 0 for all */
    level_select select; /* may be NULL */
    const void *selection;
    uint64_t max_work;                          /* in records, like LIMIT_PAGE_RECORDS */
    const struct ledger_yield_hook *yield_hook; /* called while levels are skipped; may be NULL */
    struct error *error;

    /* The rest starts at zero. */
    uint64_t work;          /* includes skipped levels and seeks */
    uint64_t visitor_work;  /* a visitor of level_walk_in_batches adds its own reads */
    bool is_exhausted;      /* the walk stopped at max_work */
    struct ledger_key last; /* the cursor of the last level examined, in any warehouse */
    /* private */
    uint64_t yielded_work;
    uint32_t skipped;      /* levels of the current SKU that were stepped over */
    uint32_t assumed_wide; /* SKUs, from the current one, that are assumed to be wide */
    uint32_t wide_run;     /* the last value that assumed_wide was given */
};

/* Makes the walk start after `cursor`, unless it is empty. Refuses an invalid one. */
bool level_walk_resume(struct level_walk *walk, struct bytes cursor);
/* Visits the levels after walk->last in key order. The visitor must not call the store. Another
 * call continues the walk. Returns false if the store fails or the hook cancels the read. */
bool level_walk_run(struct level_walk *walk, level_visit visit, void *context);
/* Like level_walk_run, but the visitor may call the store, and the walk cannot be continued. */
bool level_walk_in_batches(struct level_walk *walk, level_visit visit, void *context);

/* Returns the cursor of the next page if the walk is exhausted, and otherwise an empty one. */
static inline struct bytes level_walk_rest(const struct level_walk *walk)
{
    return bytes_of(walk->last.data, walk->is_exhausted ? walk->last.len : 0);
}

#endif
