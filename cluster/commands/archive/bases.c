/*
 * bases.c - the thread that periodically reviews the archive, takes a base backup if one is due,
 * and prunes.
 *
 * A timeline is the archived history of one cluster: its base backups and its log. A run is a
 * sequence of archived log entries without a gap.
 *
 * A base backup is a full copy of the state. A new one is due if the latest one is damaged, or is
 * older than the interval set with --base-every. A new one is also due if log entries are missing
 * between the latest backup and the start of the latest run. That happens on a new timeline, after
 * a gap in the log, and when objects are lost from the archive.
 *
 * The age of a backup is measured with the monotonic clock (see archive/ages.h), and also with the
 * wall clock. Either age can make a backup due, so a wrong wall clock cannot delay one.
 */
#include <inttypes.h>

#include "archive/divergence.h"
#include "archive/maintain.h"
#include "archive/prune.h"
#include "base/shell.h"
#include "base_copy.h"
#include "output/readable.h"

#define POLL_MS          100
#define REVIEW_INTERVALS 120 /* the time between reviews, in log upload intervals */
#define MAX_REVIEW_MS    (INT64_C(10) * 60 * 1000)
#define FIRST_REVIEW_MS  30000 /* the first review is early, to detect a second archiver */
#define FIRST_RETRY_MS   500
#define MAX_RETRY_MS     30000
#define TRIAL_RETRY_MS   (INT64_C(60) * 60 * 1000)
/* How long to retry the node that provided the previous base backup, before trying other nodes.
 * That node is worth waiting for, because only a backup from the same node can share files with the
 * previous one. */
#define SAME_NODE_WAIT_MS 90000

struct bases {
    struct archiver *archiver;
    struct archiver_state state; /* a copy taken at the start of the review */
    struct archive_catalog catalog;
    /* The manifest of the latest base backup. previous_node_id is the node that provided it. */
    struct archive_manifest previous;
    struct archive_chunks chunks;
    uint64_t previous_node_id;
    int64_t failing_since_ms; /* 0 if the last review succeeded */

    uint64_t timeline; /* the timeline that the members below refer to, or 0 */
    struct archive_ages ages;
    int64_t ages_advanced_ms;      /* monotonic time when the ages were last advanced */
    bool has_checked_startup_base; /* true once the base backup found at startup was checked */
    struct archive_base damaged;   /* that base backup, if the check found damage */

    struct error trial_failure; /* why the last trial restore failed */
    int64_t trial_retry_ms;     /* monotonic time at which a failed trial restore may be repeated */
};

/* ---- ages ---- */

static void advance_ages(struct bases *bases)
{
    int64_t now_ms = archiver_now_ms();
    archive_ages_advance(&bases->ages, now_ms - bases->ages_advanced_ms);
    bases->ages_advanced_ms = now_ms;
}

/* Updates bases->ages, which records how long archivers have run since first seeing each object
 * (archive/ages.h). At the first review of timeline `id`, loads the ages from the archive. At later
 * reviews, advances the ages in memory and stores them. */
static bool update_ages(struct bases *bases, uint64_t id, struct error *error)
{
    struct archiver *archiver = bases->archiver;
    struct error failure;
    if (bases->timeline != id) {
        if (!archive_ages_load(archiver->base_store, id, &bases->ages, error)) {
            return false;
        }
        bases->timeline = id;
        bases->ages_advanced_ms = archiver_now_ms();
        bases->has_checked_startup_base = false;
        bases->damaged = (struct archive_base){0};
        return true;
    }
    advance_ages(bases);
    /* Continue if the ages cannot be stored. A full destination must still be pruned, and the ages
     * in memory are enough for that. */
    if (!archive_ages_store(archiver->base_store, id, archiver->writer, &bases->ages, &failure) &&
        !atomic_load(&archiver->is_stopping)) {
        archiver_task_failed(archiver, TASK_PRUNE, &failure);
    }
    return true;
}

/* ---- reviewing ---- */

/* Warns if another process has stored a segment since this one began to write. After a warning,
 * first_written_index is reset, so that the same segments do not cause another warning. */
static void warn_of_other_archiver(const struct bases *bases,
                                   const struct archive_timeline *timeline)
{
    uint64_t since = bases->state.first_written_index;
    for (size_t i = 0; since != 0 && i < timeline->segment_count; i++) {
        const struct archive_segment *segment = &timeline->segments[i];
        if (segment->writer != bases->archiver->writer && segment->first_index > since) {
            cli_note(bases->archiver->cli,
                     "warning: another archiver has written to %s since this one started. That "
                     "stores the log twice, and in a directory, a failed sync of one can damage a "
                     "base backup of the other: stop one of them",
                     archive_store_name(bases->archiver->base_store));
            archiver_lock(bases->archiver)->first_written_index = 0;
            archiver_unlock(bases->archiver);
            return;
        }
    }
}

/* Sets has_diverged if a restore without --timeline would fail or would use another cluster's
 * timeline. Logs each change of the flag. */
static void note_divergence(const struct bases *bases, const struct archive_timeline *timeline)
{
    struct archiver *archiver = bases->archiver;
    const struct archive_timeline *current = archive_current_timeline(&bases->catalog);
    struct error reason;
    bool has_diverged = !archive_require_default(&bases->catalog, &reason);
    if (!has_diverged && current != timeline) {
        /* Both point into the catalog's array, which is in order of creation. */
        bool is_current_later = current > timeline;
        has_diverged = true;
        error_set(
            &reason,
            "a restore uses the %s timeline %016" PRIx64 " by default, not this cluster's. If "
            "this cluster is the one in service, run: holdfast archive abandon %s %016" PRIx64 "%s",
            is_current_later ? "later" : "earlier", current->id,
            shell_word(archive_store_name(archiver->base_store)).text,
            timeline->is_abandoned ? timeline->id : current->id,
            timeline->is_abandoned ? " --undo" : "");
    }
    if (has_diverged != bases->state.has_diverged) {
        cli_note(archiver->cli, "%s%s", has_diverged ? "warning: " : "",
                 has_diverged ? reason.text : "a restore uses this cluster's timeline again");
    }
    archiver_lock(archiver)->has_diverged = has_diverged;
    archiver_unlock(archiver);
}

static void report_damaged_base(const struct bases *bases, const struct archive_base *base,
                                const struct error *damage)
{
    char remedy[96];
    snprintf(remedy, sizeof remedy,
             "the base backup at index %" PRIu64 " is damaged, so a new one is taken", base->index);
    archiver_found_damage(bases->archiver, damage, remedy);
}

/* Loads the manifest of the latest base backup into bases->previous, and sets *base. If that backup
 * is damaged, this function leaves *base unchanged and still returns true. */
static bool load_latest_base(struct bases *bases, const struct archive_timeline *timeline,
                             struct archive_base *base, int64_t *age_ms, struct error *error)
{
    const struct archive_base *latest = archive_latest_base(timeline, &bases->ages, age_ms);
    bases->previous_node_id = latest->node_id;
    bool complete = archive_manifest_load(bases->archiver->base_store, timeline->id, latest,
                                          &bases->previous, error);
    if (!complete) {
        archive_manifest_free(&bases->previous);
    }
    for (size_t i = 0; complete && i < bases->previous.file_count; i++) {
        complete = archive_chunks_require(&bases->chunks, &bases->previous.files[i], error);
    }
    bool is_known_damaged =
        latest->index == bases->damaged.index && latest->taken_ms == bases->damaged.taken_ms;
    if (complete && !is_known_damaged) {
        *base = *latest;
    } else if (!complete && error->kind == ERROR_DAMAGED) {
        report_damaged_base(bases, latest, error);
    }
    return complete || error->kind == ERROR_DAMAGED;
}

/* Reads the archive's catalog, and updates the shared state to match what the archive really holds:
 * its latest base backup and the start of its latest run. */
static bool review(struct bases *bases, struct error *error)
{
    struct archive_store *store = bases->archiver->base_store;
    uint64_t id = bases->state.identity.timeline;
    struct archive_base base = {0};
    int64_t age_ms = 0;
    int64_t checked_ms;
    /* List the chunks after loading the catalog. Chunks are written before their manifest, so the
     * list then includes the chunks of every base backup in the catalog. */
    if (!archive_catalog_load(store, &bases->catalog, error) ||
        !archive_divergence_find(store, &bases->catalog, error) ||
        !archive_chunks_list(store, &bases->chunks, error) ||
        !archive_last_check_time(store, &checked_ms, error)) {
        return false;
    }
    const struct archive_timeline *timeline = archive_catalog_find(&bases->catalog, id);
    /* Check whether the timeline was deleted. A deleted timeline can still be in the catalog, if a
     * segment was being uploaded during the deletion. Such a timeline has no base backup and no
     * origin record. timeline->sequence comes from the origin record, and is 0 without one. */
    if (timeline == NULL || (timeline->sequence == 0 && timeline->base_count == 0)) {
        return error_refuse(error, ERROR_DAMAGED,
                            "timeline %016" PRIx64 " has disappeared from %s; restart the archiver",
                            id, archive_store_name(store));
    }
    if (!update_ages(bases, id, error) ||
        (timeline->base_count > 0 && !load_latest_base(bases, timeline, &base, &age_ms, error))) {
        return false;
    }
    if (timeline->base_count == 0 && bases->state.base.index != 0) {
        error_set(error, "all base backups have disappeared from %s", archive_store_name(store));
        archiver_found_damage(bases->archiver, error, "taking a new one");
    }
    note_divergence(bases, timeline);
    warn_of_other_archiver(bases, timeline);
    uint64_t run_first_index = timeline_run_first_index(timeline);
    /* If the archive ends before the last entry that this archiver stored, the newest segments are
     * lost. That leaves a gap, so the current run begins with the next entry that will be
     * stored. */
    if (timeline->last_index < bases->state.run_last_index) {
        run_first_index = bases->state.run_last_index + 1;
    }
    struct archiver_state *state = archiver_lock(bases->archiver);
    state->checked_ms = checked_ms;
    /* The log thread may have switched to another timeline during the review. */
    if (state->identity.timeline == id) {
        state->base = base;
        if (timeline->base_count == 0) {
            state->durable_index = 0;
        }
        state->base_seen_ms = bases->ages_advanced_ms - age_ms;
        if (run_first_index > state->run_first_index) {
            state->run_first_index = run_first_index;
        }
        bases->state = *state;
    }
    archiver_unlock(bases->archiver);
    return true;
}

/* Verifies the base backup found at startup, which an earlier archiver may have stored without
 * verification. This can take a long time, so the backup is assumed to be intact meanwhile. */
static bool check_startup_base(struct bases *bases, struct error *error)
{
    struct archiver *archiver = bases->archiver;
    if (!bases->has_checked_startup_base && bases->state.base.index != 0 &&
        !archive_base_verify(archiver->base_store, &bases->previous, NULL, NULL, error)) {
        if (error->kind != ERROR_DAMAGED) {
            return false;
        }
        report_damaged_base(bases, &bases->state.base, error);
        bases->damaged = bases->state.base;
        bases->state.base = (struct archive_base){0};
        archiver_lock(archiver)->base = bases->state.base;
        archiver_unlock(archiver);
    }
    bases->has_checked_startup_base = true;
    return true;
}

/* ---- taking a base backup ---- */

static bool is_base_due(const struct archiver *archiver, const struct archiver_state *state)
{
    return !archiver_has_base(state) ||
           archiver_now_ms() - state->base_seen_ms >= archiver->base_every_ms ||
           clock_wall_ms() - state->base.taken_ms >= archiver->base_every_ms;
}

static void note_base(struct bases *bases, const struct base_copy *copy)
{
    char size[READABLE_BYTES];
    char copied[READABLE_BYTES];
    struct archiver_state *state = archiver_lock(bases->archiver);
    if (state->identity.timeline == copy->identity.timeline) {
        state->base = copy->base;
        state->base_seen_ms = archiver_now_ms();
    }
    archiver_unlock(bases->archiver);
    cli_note(bases->archiver->cli,
             "stored a base backup at index %" PRIu64 " from node %" PRIu64
             ": %s, of which %s was copied",
             copy->base.index, copy->base.node_id, readable_size(copy->base.bytes, size),
             readable_size(copy->bytes_read, copied));
}

/* Takes a base backup, trying the node of the previous base backup first. */
static bool take_base(struct bases *bases, struct error *error)
{
    const struct sources *sources = &bases->state.sources;
    /* The "same node" is the one that provided the previous base backup. If it fails while this
     * flag is true, give up for now instead of trying the other nodes. See SAME_NODE_WAIT_MS. */
    bool waits_for_same_node = archiver_has_base(&bases->state) &&
                               (bases->failing_since_ms == 0 ||
                                archiver_now_ms() - bases->failing_since_ms < SAME_NODE_WAIT_MS);
    error_set(error, "no node is reachable");
    /* Go through the sources twice: first for the same node only, then for all other nodes. */
    for (size_t i = 0; i < 2 * sources->count && !atomic_load(&bases->archiver->is_stopping); i++) {
        const struct source *source = &sources->items[i % sources->count];
        bool is_same = source->node_id == bases->previous_node_id;
        bool is_first_pass = i < sources->count;
        bool belongs_to_pass = is_first_pass ? is_same : !is_same;
        if (source->node_id == 0 || !belongs_to_pass) {
            continue;
        }
        struct base_copy copy = {.archiver = bases->archiver,
                                 .identity = bases->state.identity,
                                 .min_index = bases->state.run_last_index,
                                 .endpoint = source->endpoint,
                                 .previous = &bases->previous,
                                 .chunks = &bases->chunks};
        if (base_copy_run(&copy, error)) {
            note_base(bases, &copy);
            return true;
        }
        if (copy.has_damaged_source) {
            archiver_found_damage(bases->archiver, error,
                                  "to find and repair the damage, run: holdfast cluster verify");
        } else if (copy.has_store_failed || (is_same && waits_for_same_node)) {
            break;
        }
    }
    return false;
}

/* ---- the thread ---- */

/* Callback of archive_prune that tests whether `point` can be restored. A restore is too expensive
 * to repeat at every review, so a failure is cached until trial_retry_ms. */
static bool try_restore(void *context, const struct archive_point *point, struct error *error)
{
    struct bases *bases = context;
    struct archiver *archiver = bases->archiver;
    struct error *failure = &bases->trial_failure;
    if (archiver_now_ms() >= bases->trial_retry_ms) {
        if (trial_restore_run(&archiver->trial, point, failure)) {
            return true;
        }
        bases->trial_retry_ms =
            archiver_now_ms() +
            (archiver->base_every_ms < TRIAL_RETRY_MS ? archiver->base_every_ms : TRIAL_RETRY_MS);
    }
    *error = *failure;
    return false;
}

static void prune(struct bases *bases, bool has_new_base)
{
    struct archiver *archiver = bases->archiver;
    const struct archive_retention retention = {.keep_ms = archiver->keep_ms,
                                                .ages = &bases->ages,
                                                .timeline = bases->timeline,
                                                .try_restore =
                                                    archiver->trial.is_skipped ? NULL : try_restore,
                                                .context = bases};
    struct archive_pruned pruned;
    struct error error;
    if (has_new_base) {
        archive_catalog_free(&bases->catalog);
    }
    advance_ages(bases);
    bool has_catalog = true;
    if (has_new_base) { /* reload the catalog, so that it includes the new base backup */
        has_catalog = archive_catalog_load(archiver->base_store, &bases->catalog, &error) &&
                      archive_divergence_find(archiver->base_store, &bases->catalog, &error);
    }
    if (!has_catalog ||
        !archive_prune(archiver->base_store, &bases->catalog, &retention, &pruned, &error)) {
        if (!atomic_load(&archiver->is_stopping)) {
            archiver_task_failed(archiver, TASK_PRUNE, &error);
        }
        return;
    }
    archiver_task_succeeded(archiver, TASK_PRUNE);
    if (pruned.bases > 0) {
        cli_note(archiver->cli, "pruned %zu base %s and %zu log %s", pruned.bases,
                 readable_plural(pruned.bases, "backup", "backups"), pruned.segments,
                 readable_plural(pruned.segments, "segment", "segments"));
    }
}

/* Reviews the archive, takes a base backup if one is due, and prunes. Pruning runs even if the base
 * backup fails, because a full destination may need the space. */
static bool maintain(struct bases *bases, struct error *error)
{
    bool ok = review(bases, error) && check_startup_base(bases, error);
    if (ok) {
        bool is_due = is_base_due(bases->archiver, &bases->state);
        ok = !is_due || take_base(bases, error);
        if (!atomic_load(&bases->archiver->is_stopping)) {
            prune(bases, is_due && ok);
        }
    }
    archive_catalog_free(&bases->catalog);
    archive_manifest_free(&bases->previous);
    archive_chunks_free(&bases->chunks);
    return ok;
}

void *bases_run(void *argument)
{
    struct archiver *archiver = argument;
    struct bases bases = {.archiver = archiver};
    const struct archiver_state *state = &bases.state;
    int64_t period_ms = REVIEW_INTERVALS * archiver->interval_ms;
    if (period_ms > MAX_REVIEW_MS) {
        period_ms = MAX_REVIEW_MS;
    }
    int64_t next_review_ms =
        archiver_now_ms() + (period_ms < FIRST_REVIEW_MS ? period_ms : FIRST_REVIEW_MS);
    int64_t retry_ms = FIRST_RETRY_MS;
    int64_t next_ms = 0;
    while (archiver_sleep_until(archiver, next_ms)) {
        struct error error;
        next_ms = archiver_now_ms() + POLL_MS;
        archiver_copy_state(archiver, &bases.state);
        /* Wait until the log is being copied, a first segment is stored, and a node has responded.
         * Nodes that responded have a nonzero id and are sorted first, so checking items[0] is
         * enough. */
        bool is_ready = state->is_following && state->run_first_index != 0 &&
                        state->sources.items[0].node_id != 0;
        if (!is_ready || (!is_base_due(archiver, state) && archiver_now_ms() < next_review_ms)) {
            continue;
        }
        if (maintain(&bases, &error)) {
            archiver_task_succeeded(archiver, TASK_BASE);
            bases.failing_since_ms = 0;
            retry_ms = FIRST_RETRY_MS;
            if (archiver_now_ms() >= next_review_ms) {
                next_review_ms = archiver_now_ms() + period_ms;
            }
        } else if (!atomic_load(&archiver->is_stopping)) {
            archiver_task_failed(archiver, TASK_BASE, &error);
            if (bases.failing_since_ms == 0) {
                bases.failing_since_ms = archiver_now_ms();
            }
            next_ms = archiver_now_ms() + retry_ms;
            retry_ms = 2 * retry_ms < MAX_RETRY_MS ? 2 * retry_ms : MAX_RETRY_MS;
        }
    }
    archive_ages_free(&bases.ages);
    return NULL;
}
