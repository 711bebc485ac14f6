/*
 * choose_time.c - maps a time to a log entry in a timeline whose ledger time was set back.
 *
 * Each entry at which the time was set back is a step. The steps divide the log into epochs, and
 * within an epoch the time never decreases.
 *
 * If a step sets the time back to T, the clock had been running ahead. Earlier entries with
 * timestamps after T were therefore "stamped too late": each was really written at an unknown time
 * before its timestamp. A time that a restore requests is ambiguous if such entries could have been
 * written either before or after the requested time.
 */
#include <assert.h>
#include <inttypes.h>

#include "archive/log.h"

#define MAX_CANDIDATES 8

struct epoch {
    uint64_t first_index;
    uint64_t last_index;
    int64_t first_ms;
    int64_t last_ms;
    /* The earliest time that any later step went back to, or INT64_MAX in the last epoch. */
    int64_t set_back_to_ms;
};

/* The last entry of an epoch that has a time at or before wanted_ms. */
struct position {
    int64_t wanted_ms;
    uint64_t index;
    int64_t time_ms;
    int64_t next_ms; /* time of the next entry, or 0 if the epoch has none */
};

struct candidates {
    uint64_t indexes[MAX_CANDIDATES];
    size_t count;
};

static void add_candidate(struct candidates *candidates, uint64_t index)
{
    size_t count = candidates->count;
    if (count < MAX_CANDIDATES && (count == 0 || candidates->indexes[count - 1] != index)) {
        candidates->indexes[candidates->count++] = index;
    }
}

static bool note_entry(void *context, const struct archive_entry *entry, struct error *)
{
    struct position *position = context;
    if (position->next_ms == 0 && entry->time_ms > position->wanted_ms) {
        position->index = entry->index - 1;
        position->next_ms = entry->time_ms;
    } else if (position->next_ms == 0) {
        position->time_ms = entry->time_ms;
    }
    return true;
}

/* Fills in `position` for one epoch. Reads only the first segment that ends after the wanted time
 * or extends beyond the epoch. */
static bool find_position(struct archive_store *store, const struct archive_timeline *timeline,
                          const struct epoch *epoch, struct position *position, struct error *error)
{
    position->index = epoch->last_index;
    position->time_ms = epoch->first_ms;
    for (size_t i = 0; i < timeline->segment_count; i++) {
        const struct archive_segment *segment = &timeline->segments[i];
        if (segment->last_index < epoch->first_index || segment->first_index > epoch->last_index) {
            continue;
        }
        if (segment->last_index <= epoch->last_index && segment->last_ms <= position->wanted_ms) {
            if (segment->last_ms > position->time_ms) {
                position->time_ms = segment->last_ms;
            }
            continue;
        }
        uint64_t first_index =
            segment->first_index > epoch->first_index ? segment->first_index : epoch->first_index;
        uint64_t last_index =
            segment->last_index < epoch->last_index ? segment->last_index : epoch->last_index;
        return archive_log_read_range(store, timeline, first_index, last_index, note_entry,
                                      position, error);
    }
    return true;
}

/* Returns an epoch by its number, from 0 to step_count. Epoch N ends just before step N. */
static struct epoch epoch_at(const struct archive_timeline *timeline, size_t number)
{
    const struct archive_step *steps = timeline->steps;
    const struct archive_range *first = &timeline->ranges[0];
    const struct archive_range *last = &timeline->ranges[timeline->range_count - 1];
    bool is_last = number == timeline->step_count;
    struct epoch epoch = {
        .first_index = number == 0 ? first->first_index : steps[number - 1].index,
        .first_ms = number == 0 ? first->first_ms : steps[number - 1].to_ms,
        .last_index = is_last ? last->last_index : steps[number].index - 1,
        .last_ms = is_last ? last->last_ms : steps[number].from_ms,
        .set_back_to_ms = INT64_MAX,
    };
    for (size_t i = number; i < timeline->step_count; i++) {
        if (steps[i].to_ms < epoch.set_back_to_ms) {
            epoch.set_back_to_ms = steps[i].to_ms;
        }
    }
    return epoch;
}

/* Collects the log indexes that `time_ms` could mean. More than one makes the time ambiguous. */
static bool find_candidates(struct archive_store *store, const struct archive_timeline *timeline,
                            int64_t time_ms, struct candidates *candidates, struct error *error)
{
    for (size_t number = 0; number <= timeline->step_count; number++) {
        const struct epoch epoch = epoch_at(timeline, number);
        struct position position = {.wanted_ms = time_ms};
        if (time_ms > epoch.last_ms && candidates->count > 0) {
            /* The wanted time matched an earlier epoch, but it is also later than every entry of
             * this epoch. It could therefore mean the end of this epoch too. */
            add_candidate(candidates, epoch.last_index);
        }
        if (time_ms < epoch.first_ms || time_ms > epoch.last_ms) {
            continue;
        }
        if (!find_position(store, timeline, &epoch, &position, error)) {
            return false;
        }
        if (time_ms < epoch.set_back_to_ms) {
            add_candidate(candidates, position.index);
            /* If the remaining entries of the epoch were stamped too late, they may all have been
             * written before the wanted time. The end of the epoch is then a candidate too. */
            if (position.next_ms > epoch.set_back_to_ms) {
                add_candidate(candidates, epoch.last_index);
            }
        } else if (position.time_ms > epoch.set_back_to_ms) {
            /* The wanted time falls among entries that were stamped too late, and may refer to
             * their timestamps. The entry at this position is therefore a candidate. (If this entry
             * has a correct timestamp, the clock jumped past the wanted time right after it, and
             * the epoch has no candidate.) */
            add_candidate(candidates, position.index);
        }
    }
    return true;
}

static bool refuse_ambiguous(const struct archive_timeline *timeline, int64_t time_ms,
                             const struct candidates *candidates, struct error *error)
{
    char time[ARCHIVE_TIME_TEXT_BYTES];
    struct buffer list = {0};
    for (size_t i = 0; i < candidates->count; i++) {
        buffer_printf(&list, "%s--until %" PRIu64, i > 0 ? " or " : "", candidates->indexes[i]);
    }
    error_refuse(error, ERROR_ARGUMENT,
                 "%s is ambiguous, because the ledger time of timeline %016" PRIx64
                 " ran ahead and was set back. Give a log index instead: %.*s, or one in between",
                 archive_time_text(time_ms, time), timeline->id, (int)list.len,
                 (const char *)list.data);
    buffer_free(&list);
    return false;
}

/* Searches the timelines, latest first, for the one that contains the time. Considers only the
 * timeline that the target names or, if it names none, those that are not abandoned. */
static bool choose_time(struct archive_store *store, const struct archive_catalog *catalog,
                        const struct archive_target *target, struct archive_point *point,
                        struct error *error)
{
    char time[ARCHIVE_TIME_TEXT_BYTES];
    bool has_steps = false;
    assert(target->time_ms != 0);
    if (target->timeline == 0 && !archive_require_default(catalog, error)) {
        return false;
    }
    for (size_t i = catalog->timeline_count; i-- > 0;) {
        const struct archive_timeline *timeline = &catalog->timelines[i];
        struct archive_target named = {.timeline = timeline->id, .time_ms = target->time_ms};
        struct candidates candidates = {0};
        bool is_eligible =
            target->timeline != 0 ? timeline->id == target->timeline : !timeline->is_abandoned;
        if (!is_eligible) {
            continue;
        }
        if (timeline->lost_step_index != 0) {
            return error_refuse(error, ERROR_DAMAGED,
                                "the ledger time of timeline %016" PRIx64
                                " was set back at or before index %" PRIu64
                                ", and the record of that is missing, so a time does not identify "
                                "an entry. Give --until a log index instead",
                                timeline->id, timeline->lost_step_index);
        }
        if (timeline->step_count == 0) {
            if (archive_choose(catalog, &named, point, error)) {
                return true;
            }
            continue;
        }
        has_steps = true;
        if (!find_candidates(store, timeline, target->time_ms, &candidates, error)) {
            return false;
        }
        if (candidates.count > 1) {
            return refuse_ambiguous(timeline, target->time_ms, &candidates, error);
        }
        if (candidates.count == 1) {
            named =
                (struct archive_target){.timeline = timeline->id, .index = candidates.indexes[0]};
            return archive_choose(catalog, &named, point, error);
        }
    }
    if (!has_steps) {
        /* archive_choose explains why no timeline contains the time. */
        return archive_choose(catalog, target, point, error);
    }
    return error_refuse(error, ERROR_ARGUMENT,
                        "%s is before the start or after the end of the archive; "
                        "`holdfast archive list` shows what can be restored",
                        archive_time_text(target->time_ms, time));
}

/* A replaced timeline can contain entries with times after its replacement, because its nodes kept
 * running or its ledger time ran ahead. Restoring the old timeline to such a time would omit the
 * commands that the new timeline had accepted by then. Such a restore is therefore refused, unless
 * the target names the old timeline explicitly. */
bool archive_choose_time(struct archive_store *store, const struct archive_catalog *catalog,
                         const struct archive_target *target, struct archive_point *point,
                         struct error *error)
{
    char wanted[ARCHIVE_TIME_TEXT_BYTES];
    char replaced[ARCHIVE_TIME_TEXT_BYTES];
    if (!choose_time(store, catalog, target, point, error)) {
        return false;
    }
    const struct archive_timeline *timeline = point->timeline;
    return target->timeline != 0 || timeline->replaced_ms == 0 ||
           target->time_ms <= timeline->replaced_ms ||
           error_refuse(error, ERROR_ARGUMENT,
                        "%s can be restored only from timeline %016" PRIx64
                        ", which had been replaced at %s. Choose another time with `holdfast "
                        "archive list`, or name that timeline with --timeline",
                        archive_time_text(target->time_ms, wanted), timeline->id,
                        archive_time_text(timeline->replaced_ms, replaced));
}
