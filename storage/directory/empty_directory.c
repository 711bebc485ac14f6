/* empty_directory.c - checks a directory without a manifest, and stores its enrollment plan. The
 * plan records the identity that a new node has agreed to take. */
#include "storage/empty_directory.h"

#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <unistd.h>

#include "directory_contents.h"
#include "note.h"

static const struct file_system *const files = &file_system_posix;

static bool is_absent(const char *path)
{
    return access(path, F_OK) != 0 && errno == ENOENT;
}

bool empty_directory_check(const char *path, struct error *error)
{
    struct directory_contents contents = {0};
    bool ok = is_absent(path) ||
              files->list(files->context, path, directory_contents_add, &contents, error);
    if (ok && (contents.log || contents.generation_count > 0)) {
        ok = directory_contents_refuse_orphan(&contents, files, path, error);
    } else if (ok && contents.foreign != NULL) {
        ok = error_set(
            error,
            "%s is not a data directory: it contains %s and no manifest; use an empty directory",
            path, contents.foreign);
    }
    directory_contents_free(&contents);
    return ok;
}

bool empty_directory_store_plan(const char *path, struct bytes plan, struct error *error)
{
    const struct note_location location = {
        .files = files, .directory = path, .name = ENROLLMENT_PLAN_NAME};
    char *copy = memory_strdup(path);
    bool stored = files->make_directory(files->context, path, error) &&
                  files->sync_directory(files->context, dirname(copy), error) &&
                  note_store(&location, plan, error);
    free(copy);
    return stored;
}

bool empty_directory_load_plan(const char *path, struct buffer *plan, bool *found,
                               struct error *error)
{
    const struct note_location location = {
        .files = files, .directory = path, .name = ENROLLMENT_PLAN_NAME};
    char *name = directory_join(path, ENROLLMENT_PLAN_NAME);
    /* If the directory itself is unusable, data_directory_open later gives a clearer error. */
    bool exists = access(name, F_OK) == 0;
    free(name);
    *found = false;
    return !exists || note_load(&location, plan, found, error);
}

bool empty_directory_remove_plan(const char *path, struct error *error)
{
    char *name = directory_join(path, ENROLLMENT_PLAN_NAME);
    bool removed = is_absent(name) || (files->remove(files->context, name, error) &&
                                       files->sync_directory(files->context, path, error));
    free(name);
    return removed;
}
