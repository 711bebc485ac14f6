/* maintain.c - creates an archive and its timelines, and records the time of the last check. */
#include "archive/maintain.h"

#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

#include "backend.h"
#include "base/shell.h"
#include "names.h"

/* ---- creating ---- */

struct survey {
    const struct archive_store *store;
    bool has_timelines;
};

static bool refuse_foreign(void *context, const struct archive_object *object, struct error *error)
{
    static const char *const ours[] = {NAME_MARKER, FOLDER_TIMELINES, FOLDER_CHUNKS, FOLDER_CHECKS,
                                       FOLDER_TEMPORARY};
    struct survey *survey = context;
    survey->has_timelines |= strncmp(object->name, FOLDER_TIMELINES, strlen(FOLDER_TIMELINES)) == 0;
    for (size_t i = 0; i < sizeof ours / sizeof ours[0]; i++) {
        if (strncmp(object->name, ours[i], strlen(ours[i])) == 0) {
            return true;
        }
    }
    return error_refuse(error, ERROR_PRECONDITION,
                        "%s is not an archive and is not empty (it contains %s): use an empty "
                        "directory or prefix",
                        archive_store_name(survey->store), object->name);
}

static bool refuse_absent(const struct archive_store *store, struct error *error)
{
    return error_refuse(error, ERROR_PRECONDITION,
                        "%s has no archive: check that the destination is mounted. To begin a new "
                        "archive there, run: holdfast archive init %s",
                        store->name, shell_word(store->name).text);
}

static bool ensure_marker(struct archive_store *store, bool may_begin, struct error *error)
{
    struct survey survey = {.store = store};
    struct buffer content = {0};
    bool exists = archive_store_get(store, NAME_MARKER, &content, error);
    buffer_free(&content);
    /* ERROR_DAMAGED means that the marker is missing or damaged. It is then written, unless the
     * destination contains foreign objects. */
    return exists || (error->kind == ERROR_DAMAGED &&
                      archive_store_list(store, "", refuse_foreign, &survey, error) &&
                      (may_begin || survey.has_timelines || refuse_absent(store, error)) &&
                      archive_store_put(store, NAME_MARKER, BYTES_LITERAL(MARKER_CONTENT), error));
}

bool archive_create(struct archive_store *store, struct error *error)
{
    return (store->ops->prepare == NULL || store->ops->prepare(store, error)) &&
           ensure_marker(store, true, error);
}

bool archive_resume(struct archive_store *store, struct error *error)
{
    bool is_bucket = store->s3 != NULL;
    if (!is_bucket && access(store->name, F_OK) != 0 && errno == ENOENT) {
        return refuse_absent(store, error);
    }
    return ensure_marker(store, is_bucket, error);
}

bool archive_timeline_create(struct archive_store *store, const struct archive_timeline *timeline,
                             struct error *error)
{
    object_name name;
    return archive_store_put(store, name_of_origin(timeline, name), BYTES_LITERAL(""), error);
}

bool archive_timeline_confirm(struct archive_store *store, const struct archive_timeline *timeline,
                              struct error *error)
{
    object_name name;
    struct buffer content = {0};
    struct archive_catalog catalog = {0};
    bool is_present = archive_store_get(store, name_of_origin(timeline, name), &content, error);
    buffer_free(&content);
    if (is_present || error->kind != ERROR_DAMAGED) {
        return is_present;
    }
    bool is_listed = archive_catalog_load(store, &catalog, error);
    const struct archive_timeline *listed = archive_catalog_find(&catalog, timeline->id);
    bool has_base = is_listed && listed != NULL && listed->base_count > 0;
    archive_catalog_free(&catalog);
    if (has_base) {
        return archive_timeline_create(store, timeline, error);
    }
    if (is_listed || error->kind == ERROR_PRECONDITION) {
        error_refuse(error, ERROR_DAMAGED,
                     "timeline %016" PRIx64 " has disappeared from %s, so nothing can be restored; "
                     "check that the destination is mounted. If its objects were deleted, put them "
                     "back, or run `holdfast archive init` and restart the archiver to begin again",
                     timeline->id, archive_store_name(store));
    }
    return false;
}

bool archive_step_store(struct archive_store *store, uint64_t timeline,
                        const struct archive_step *step, struct error *error)
{
    object_name name;
    return archive_store_put(store, name_of_step(timeline, step, name), BYTES_LITERAL(""), error);
}

/* ---- the last check ---- */

struct checks {
    struct archive_store *store;
    int64_t time_ms;
};

/* Removes the record of any other check, even one with a later time, which can only come from a
 * wrong clock. */
static bool remove_other_check(void *context, const struct archive_object *object,
                               struct error *error)
{
    const struct checks *checks = context;
    int64_t time_ms;
    return !parse_check(object->name, &time_ms) || time_ms == checks->time_ms ||
           archive_store_remove(checks->store, object->name, error);
}

bool archive_check_record(struct archive_store *store, int64_t now_ms, struct error *error)
{
    object_name name;
    struct checks checks = {store, now_ms};
    return archive_store_put(store, name_of_check(now_ms, name), BYTES_LITERAL(""), error) &&
           archive_store_list(store, FOLDER_CHECKS, remove_other_check, &checks, error);
}

static bool note_latest(void *context, const struct archive_object *object, struct error *)
{
    int64_t *latest_ms = context;
    int64_t time_ms;
    if (parse_check(object->name, &time_ms) && time_ms > *latest_ms) {
        *latest_ms = time_ms;
    }
    return true;
}

bool archive_last_check_time(struct archive_store *store, int64_t *time_ms, struct error *error)
{
    *time_ms = 0;
    return archive_store_list(store, FOLDER_CHECKS, note_latest, time_ms, error);
}
