/*
 * restore_source.c - reads the source of a restore: a plain backup, or an archive. An archive has
 * base backups and the log after them. source->store is NULL for a plain backup. See
 * restore_source.h.
 */
#include "restore_source.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "archive/divergence.h"
#include "archive/log.h"
#include "build.h"
#include "daemon/log.h"
#include "new_cluster.h"
#include "restore_progress.h"

#define BUCKET_SCHEME "s3://"

/* ---- opening ---- */

static bool contains(const char *directory, const char *name)
{
    struct buffer path = {0};
    buffer_printf(&path, "%s/%s", directory, name);
    buffer_append(&path, "", 1);
    bool exists = access((const char *)path.data, F_OK) == 0;
    buffer_free(&path);
    return exists;
}

/* Returns true if `path` is a bucket or an archive directory. A directory counts as an archive if
 * it contains "holdfast-archive" or "timelines". One of the two is enough, so that a damaged
 * archive is still recognized as an archive. */
static bool is_archive(const char *path)
{
    return strncmp(path, BUCKET_SCHEME, strlen(BUCKET_SCHEME)) == 0 ||
           contains(path, "holdfast-archive") || contains(path, "timelines");
}

static bool open_backup(struct restore_source *source, const struct node_options *options,
                        struct error *error)
{
    const char *path = options->restore;
    if (!backup_check_unpacked(path, error)) {
        return false;
    }
    if (access(path, R_OK | X_OK) != 0) {
        return error_set(error,
                         "cannot read %s: %s. Specify the directory of a backup or an "
                         "archive, or " BUCKET_SCHEME "BUCKET/PREFIX",
                         path, strerror(errno));
    }
    if (!backup_open(path, &source->copy, error)) {
        return false;
    }
    source->highest_index = source->copy.description.index;
    return (options->until_index == 0 && options->until_ms == 0 && options->timeline_id == 0) ||
           error_set(error,
                     "%s is a plain backup, which has only the state at log index %" PRIu64
                     ": remove --until and --timeline, or restore from an archive",
                     path, source->highest_index);
}

static void report_retry(void *, const char *failure)
{
    log_warning("restore", LOG_TEXT("message", failure),
                LOG_TEXT("next", "the request is retried"));
}

bool restore_source_open(struct restore_source *source, const struct node_options *options,
                         const atomic_bool *cancelled, struct error *error)
{
    const struct archive_target target = {.timeline = options->timeline_id,
                                          .index = options->until_index,
                                          .time_ms = options->until_ms};
    *source = (struct restore_source){0};
    if (!is_archive(options->restore)) {
        return open_backup(source, options, error);
    }
    source->store = archive_store_open(options->restore, error);
    if (source->store == NULL) {
        return false;
    }
    archive_store_cancel_on(source->store, cancelled);
    archive_store_retry_reads(source->store, report_retry, NULL);
    if (!archive_catalog_load(source->store, &source->catalog, error)) {
        return false;
    }
    source->highest_index = source->catalog.last_index;
    if (target.timeline == 0 && !archive_divergence_find(source->store, &source->catalog, error)) {
        return false;
    }
    return target.time_ms != 0 ? archive_choose_time(source->store, &source->catalog, &target,
                                                     &source->point, error)
                               : archive_choose(&source->catalog, &target, &source->point, error);
}

void restore_source_close(struct restore_source *source)
{
    backup_close(&source->copy);
    archive_manifest_free(&source->manifest);
    archive_catalog_free(&source->catalog);
    archive_store_close(source->store);
}

/* ---- the base backup ---- */

bool restore_source_describe(struct restore_source *source, struct error *error)
{
    const struct archive_point *point = &source->point;
    struct backup_description *description = &source->copy.description;
    if (source->store == NULL) {
        return true;
    }
    backup_close(&source->copy);
    archive_manifest_free(&source->manifest);
    if (!archive_manifest_load(source->store, point->timeline->id, point->base, &source->manifest,
                               error)) {
        return false;
    }
    if (!backup_description_decode(buffer_bytes(&source->manifest.description), description,
                                   error)) {
        error->kind = ERROR_DAMAGED;
        return false;
    }
    return (description->cluster_id == point->timeline->id &&
            description->index == point->base->index) ||
           error_refuse(error, ERROR_DAMAGED,
                        "the base backup at log index %" PRIu64 " describes index %" PRIu64
                        " of cluster %016" PRIx64 "; run: holdfast archive check",
                        point->base->index, description->index, description->cluster_id);
}

bool restore_source_read(const struct restore_source *source, backup_chunk_fn take, void *context,
                         struct error *error)
{
    return source->store == NULL
               ? backup_read_all(&source->copy, take, context, error)
               : archive_base_read(source->store, &source->manifest, take, context, error);
}

bool restore_source_fall_back(struct restore_source *source, struct error *error)
{
    if (source->store == NULL) {
        return false;
    }
    error_wrap(error, "the base backup at log index %" PRIu64 " cannot be restored",
               source->point.base->index);
    if (!archive_point_use_earlier_base(&source->point)) {
        return false;
    }
    source->skipped_bases++;
    log_warning("restore", LOG_TEXT("message", error->text),
                LOG_TEXT("next", "the restore continues from an earlier base backup"),
                LOG_NUMBER("index", source->point.base->index));
    return true;
}

/* ---- the log ---- */

struct replay {
    const struct state_store *state;
    struct ledger *ledger;
    struct restore_progress progress;
    uint64_t index;         /* index of the last applied entry */
    uint64_t matched_index; /* last index whose digest matched; initially the base backup's */
    /* True while an entry is being applied. A failure during that time is attributed to the state,
     * and not to the log. */
    bool is_applying;
};

static bool replay_entry(void *context, const struct archive_entry *entry, struct error *error)
{
    struct replay *replay = context;
    replay->is_applying = true;
    if (!new_cluster_apply(replay->ledger, replay->state, entry->index, entry->type, entry->data,
                           error)) {
        return false;
    }
    if (entry->has_digest) {
        if (!hash128_equal(entry->digest, ledger_digest(replay->ledger))) {
            return error_set(error,
                             "the replayed ledger differs from the archived cluster's at log index "
                             "%" PRIu64 "; the digests were last equal at index %" PRIu64,
                             entry->index, replay->matched_index);
        }
        replay->matched_index = entry->index;
    }
    replay->index = entry->index;
    replay->is_applying = false;
    return restore_progress_add(&replay->progress, 1, error);
}

static bool replay_log(const struct restore_source *source, struct replay *replay,
                       struct error *error)
{
    replay->progress = restore_progress_begin("replaying the log",
                                              source->point.last_index - replay->index, "entries");
    if (archive_log_read(source->store, &source->point, replay_entry, replay, error)) {
        printf("replayed        %" PRIu64 " entries in %.3f s\n", replay->progress.done,
               restore_progress_seconds(&replay->progress));
        return true;
    }
    if (error->kind == ERROR_DAMAGED && !replay->is_applying) {
        const struct error cause = *error;
        error_set(error, "%s. To restore what precedes the damage, use --until %" PRIu64,
                  cause.text, replay->index);
    }
    return false;
}

bool restore_source_replay(const struct restore_source *source, const struct state_store *state,
                           uint64_t *index, bool *is_base_suspect, struct error *error)
{
    *is_base_suspect = true;
    *index = source->copy.description.index;
    uint64_t found = state->ops->applied_index(state->state);
    if (found != *index) {
        return error_set(error, "the state is at log index %" PRIu64 ", expected %" PRIu64, found,
                         *index);
    }
    if (source->store == NULL) {
        return true;
    }
    struct replay replay = {.state = state, .index = *index, .matched_index = *index};
    replay.ledger =
        ledger_open_knowing(state->ops->records(state->state), build_ledger_version_known(), error);
    bool replayed = replay.ledger != NULL && replay_log(source, &replay, error);
    /* *is_base_suspect tells the caller that an earlier base backup is worth trying after a
     * failure. It is false only if the replay failed between entries, for example because the log
     * is unreadable. It stays true after a successful replay, because the audit that follows may
     * still fail. */
    *is_base_suspect = replayed || replay.ledger == NULL || replay.is_applying;
    ledger_close(replay.ledger);
    *index = replay.index;
    return replayed;
}
