/*
 * divergence.c - detects diverged timelines. See archive/divergence.h.
 *
 * A recovery creates a new timeline from an old one. That moment is called the fork. An entry of
 * the old timeline is "early" if it was written before the fork, and "late" otherwise. The
 * timelines have diverged if a late entry contains commands. Clocks may be wrong, so entries are
 * classified by index where possible. An entry is early if the recovery knew of it, and late if it
 * was archived after the new timeline was added. Only the entries in between are classified by
 * their time.
 *
 * A fork object has one little-endian record for each earlier timeline: its id (u64), the last
 * index known to the recovery (u64), the last archived index (u64), and the time of the recovery
 * (i64).
 */
#include "archive/divergence.h"

#include <inttypes.h>

#include "archive/log.h"
#include "base/codec.h"
#include "names.h"

struct fork {
    uint64_t known_index;
    uint64_t archived_index;
    int64_t time_ms;
};

bool archive_fork_store(struct archive_store *store, const struct archive_catalog *catalog,
                        uint64_t id, int64_t created_ms, const struct archive_ancestor *ancestors,
                        size_t ancestor_count, struct error *error)
{
    object_name name;
    struct buffer content = {0};
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        const struct archive_timeline *timeline = &catalog->timelines[i];
        struct archive_ancestor ancestor = {.left_ms = created_ms};
        for (size_t at = 0; at < ancestor_count; at++) {
            if (ancestors[at].id == timeline->id) {
                ancestor = ancestors[at];
            }
        }
        write_u64(&content, timeline->id);
        write_u64(&content, ancestor.known_index);
        write_u64(&content, timeline->last_index);
        write_i64(&content, ancestor.left_ms);
    }
    bool stored = content.len == 0 ||
                  archive_store_put(store, name_of_fork(id, name), buffer_bytes(&content), error);
    buffer_free(&content);
    return stored;
}

/* Estimates when a timeline forked if it has no fork object, for example because an earlier release
 * added it. The estimate is the time of the timeline's first base backup or first segment,
 * whichever is earlier. The timeline must have existed by then. */
static struct fork estimate_fork(const struct archive_timeline *later)
{
    struct fork fork = {.archived_index = UINT64_MAX, .time_ms = INT64_MAX};
    if (later->base_count > 0) {
        fork.time_ms = later->bases[0].time_ms;
    }
    if (later->segment_count > 0 && later->segments[0].last_ms < fork.time_ms) {
        fork.time_ms = later->segments[0].last_ms;
    }
    return fork;
}

static bool load_fork(struct archive_store *store, const struct archive_timeline *earlier,
                      const struct archive_timeline *later, struct fork *fork, struct error *error)
{
    object_name name;
    struct buffer content = {0};
    *fork = estimate_fork(later);
    if (!later->has_fork) {
        return true;
    }
    bool is_read = archive_store_get(store, name_of_fork(later->id, name), &content, error);
    struct reader in = reader_of(is_read ? buffer_bytes(&content) : BYTES_LITERAL(""));
    while (reader_left(&in) >= 4 * sizeof(uint64_t)) {
        uint64_t id = read_u64(&in);
        struct fork stored = {.known_index = read_u64(&in)};
        stored.archived_index = read_u64(&in);
        stored.time_ms = read_i64(&in);
        if (id == earlier->id) {
            *fork = stored;
        }
    }
    buffer_free(&content);
    return is_read;
}

static bool is_late(const struct fork *fork, uint64_t index, int64_t time_ms)
{
    return index > fork->known_index && (index > fork->archived_index || time_ms > fork->time_ms);
}

/* Returns the highest index that is known to precede the fork. Uses only the indexes and times in
 * the names of objects, so nothing is downloaded. */
static uint64_t last_early_index(const struct archive_timeline *timeline, const struct fork *fork)
{
    uint64_t last = fork->known_index;
    for (size_t i = 0; i < timeline->base_count; i++) {
        const struct archive_base *base = &timeline->bases[i];
        if (base->index > last && !is_late(fork, base->index, base->time_ms)) {
            last = base->index;
        }
    }
    for (size_t i = 0; i < timeline->segment_count; i++) {
        const struct archive_segment *segment = &timeline->segments[i];
        if (segment->last_index > last && !is_late(fork, segment->last_index, segment->last_ms)) {
            last = segment->last_index;
        }
    }
    return last;
}

struct search {
    struct fork fork;
    bool is_found;
};

static bool stop_at_late_command(void *context, const struct archive_entry *entry,
                                 struct error *error)
{
    struct search *search = context;
    search->is_found =
        archive_entry_has_commands(entry) && is_late(&search->fork, entry->index, entry->time_ms);
    /* Failing is the only way for a visitor to stop the read. check_divergence ignores this
     * error. */
    return !search->is_found || error_set(error, "the search has ended");
}

/* Compares two timelines, and updates diverges_from and replaced_ms of `earlier`. A damaged object
 * counts as divergence. Returns false only if the comparison fails for another reason. */
static bool check_divergence(struct archive_store *store, struct archive_timeline *earlier,
                             const struct archive_timeline *later, struct error *error)
{
    struct search search = {0};
    bool is_loaded = load_fork(store, earlier, later, &search.fork, error);
    if (earlier->replaced_ms == 0 || search.fork.time_ms < earlier->replaced_ms) {
        earlier->replaced_ms = search.fork.time_ms;
    }
    if (is_loaded &&
        archive_log_read_range(store, earlier, last_early_index(earlier, &search.fork) + 1,
                               earlier->last_index, stop_at_late_command, &search, error)) {
        return true;
    }
    bool has_diverged = search.is_found || error->kind == ERROR_DAMAGED;
    earlier->diverges_from = has_diverged ? later->id : 0;
    return earlier->diverges_from != 0;
}

/* Compares each timeline with the next one in the catalog, and also with the current timeline. The
 * second comparison is needed because timelines are not always added to the archive in the order of
 * their creation. */
bool archive_divergence_find(struct archive_store *store, struct archive_catalog *catalog,
                             struct error *error)
{
    const struct archive_timeline *current = archive_current_timeline(catalog);
    const struct archive_timeline *next = NULL;
    for (size_t i = catalog->timeline_count; i-- > 0;) {
        struct archive_timeline *timeline = &catalog->timelines[i];
        timeline->diverges_from = 0;
        timeline->replaced_ms = 0;
        /* A timeline that has lost its origin has no sequence, so it cannot be ordered. */
        if (timeline->is_abandoned || timeline->sequence == 0) {
            continue;
        }
        if (next != NULL && !check_divergence(store, timeline, next, error)) {
            return false;
        }
        if (next != NULL && next != current && timeline->diverges_from == 0 &&
            !check_divergence(store, timeline, current, error)) {
            return false;
        }
        next = timeline;
    }
    return true;
}

bool archive_abandon(struct archive_store *store, const struct archive_catalog *catalog,
                     uint64_t id, bool is_abandoned, struct error *error)
{
    object_name name;
    bool has_other = false;
    if (!archive_require_timeline(catalog, id, error)) {
        return false;
    }
    if (!is_abandoned) {
        return archive_store_remove(store, name_of_abandoned(id, name), error);
    }
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        const struct archive_timeline *other = &catalog->timelines[i];
        has_other |= other->id != id && !other->is_abandoned && other->range_count > 0;
    }
    if (!has_other) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "timeline %016" PRIx64 " cannot be abandoned, because every other "
                            "timeline is abandoned or has no base backup",
                            id);
    }
    return archive_store_put(store, name_of_abandoned(id, name), BYTES_LITERAL(""), error);
}
