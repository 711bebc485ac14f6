/* stock_prefetch.c - uses the thread pool to load the stock levels that an entry needs, before
 * the entry is applied. See stock_prefetch.h. */
#include "stock_prefetch.h"

#include "storage/state_db.h"

/* Runs in the thread pool. The stock levels to load are divided into parts, one for each job. */
static void run_part(struct pool_work *work)
{
    const struct prefetch_part *part = (struct prefetch_part *)work;
    state_db_prefetch_run(part->owner->db, STATE_BATCH_ENTRY, (size_t)(part - part->owner->parts));
}

/* Runs on the event loop when a part has finished. The core calls stock_prefetch_delays again at
 * the end of this iteration. The state database may have been replaced and closed by now, so
 * this function must not use it. */
static void part_done(struct pool_work *work)
{
    struct stock_prefetch *prefetch = ((struct prefetch_part *)work)->owner;
    prefetch->running--;
    core_work_ended(prefetch->core);
}

static void add_key(void *db, struct bytes key)
{
    state_db_prefetch_add(db, key);
}

/* Returns true while `entry` must wait for its prefetch. The core repeats the call for the same
 * entry until the result is false:
 * - The first call starts the prefetch, and stores the entry's index in prefetch->index.
 * - Later calls return true while any part is running.
 * - The last call ends the prefetch. It finds the entry's index already stored, and returns
 * false. */
bool stock_prefetch_delays(struct stock_prefetch *prefetch, struct core *core,
                           const struct entry *entry)
{
    struct state_db *db = core_state_store(core)->state; /* node_env.c always opens a state_db */
    struct error error;
    if (prefetch->running > 0) {
        return true;
    }
    if (prefetch->db != NULL) { /* the previous prefetch has just finished */
        prefetch->db = NULL;
        state_db_prefetch_end(db, STATE_BATCH_ENTRY);
    }
    if (entry->index == prefetch->index || entry->type != ENTRY_COMMAND ||
        !state_db_should_prefetch(db)) {
        return false;
    }
    *prefetch = (struct stock_prefetch){.core = core, .db = db, .index = entry->index};
    /* Sorted keys are read at once. If that is slow, the remaining ones go to the pool too. */
    struct state_attempt attempt = {0};
    state_db_set_attempt(db, &attempt);
    ledger_visit_named_stock(core_ledger(core), entry->data, add_key, db);
    state_db_set_attempt(db, NULL);
    size_t parts = state_db_prefetch_begin(db, STATE_BATCH_ENTRY);
    for (size_t i = 0; i < parts; i++) {
        prefetch->parts[i] = (struct prefetch_part){{run_part, part_done}, prefetch};
        if (core_work_start(core, &prefetch->parts[i].work, &error)) {
            prefetch->running++;
        } else {
            state_db_prefetch_run(db, STATE_BATCH_ENTRY,
                                  i); /* the pool refused the part, so run it here */
        }
    }
    return parts > 0;
}
