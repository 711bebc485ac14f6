/*
 * read_prefetch.c - see read_prefetch.h.
 *
 * When a batch finishes, another thread may be applying an entry, and thus using the stock cache.
 * The results therefore enter the cache only when the next read is answered. If the state has been
 * replaced by then, its batches are empty, and the suspended reads miss again.
 */
#include "read_prefetch.h"

static struct state_db *current_db(const struct read_prefetch *prefetch)
{
    return core_state_store(prefetch->core)->state; /* node_env.c always opens a state_db */
}

static enum state_batch batch_of(uint64_t number)
{
    return number % 2 == 0 ? STATE_BATCH_EVEN_READS : STATE_BATCH_ODD_READS;
}

void read_prefetch_take_results(struct read_prefetch *prefetch)
{
    uint64_t finished = prefetch->running > 0 ? prefetch->started - 1 : prefetch->started;
    while (prefetch->taken < finished) {
        state_db_prefetch_end(current_db(prefetch), batch_of(prefetch->taken++));
    }
}

void read_prefetch_begin_trial(struct read_prefetch *prefetch)
{
    state_db_begin_trial(current_db(prefetch), batch_of(prefetch->started));
}

bool read_prefetch_end_trial(struct read_prefetch *prefetch, struct state_read *read)
{
    if (state_db_end_trial(current_db(prefetch))) {
        return true;
    }
    prefetch->has_keys = true;
    reads_suspend(core_reads(prefetch->core), read, prefetch->started);
    return false;
}

static void run_part(struct pool_work *work)
{
    const struct read_prefetch_part *part = (struct read_prefetch_part *)work;
    state_db_prefetch_run(part->owner->db, part->batch, (size_t)(part - part->owner->parts));
}

static void resume_if_finished(const struct read_prefetch *prefetch)
{
    if (prefetch->running == 0) {
        reads_resume(core_reads(prefetch->core), prefetch->started - 1);
    }
}

static void part_done(struct pool_work *work)
{
    struct read_prefetch *prefetch = ((struct read_prefetch_part *)work)->owner;
    prefetch->running--;
    resume_if_finished(prefetch);
    core_work_ended(prefetch->core); /* may close the core */
}

void read_prefetch_poll(struct read_prefetch *prefetch)
{
    struct core *core = prefetch->core;
    /* A node that halts or stops fails its suspended reads. */
    if (!prefetch->has_keys || prefetch->running > 0 || !core_is_working(core) ||
        core_is_halted(core)) {
        return;
    }
    prefetch->has_keys = false;
    prefetch->db = current_db(prefetch);
    enum state_batch batch = batch_of(prefetch->started++);
    size_t parts = state_db_prefetch_begin(prefetch->db, batch);
    for (size_t i = 0; i < parts; i++) {
        struct error error;
        prefetch->parts[i] = (struct read_prefetch_part){{run_part, part_done}, prefetch, batch};
        if (core_work_start(core, &prefetch->parts[i].work, &error)) {
            prefetch->running++;
        } else {
            run_part(&prefetch->parts[i].work); /* the pool refused the part, so run it here */
        }
    }
    resume_if_finished(prefetch);
}
