/*
 * restore_directory.c - manages the target directory of a restore. The directory contains a locked
 * marker file until the restore has finished, and no node starts from it during that time. See
 * restore_directory.h.
 */
#include "restore_directory.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/limits.h"
#include "fence.h"
#include "fence_default.h"
#include "storage/data_directory.h"

static const struct file_system *const files = &file_system_posix;

static const char *join_path(const char *directory, const char *name, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/%s", directory, name);
    return path;
}

/* A callback for listing a directory. Copies the name of the first entry to `context`, and ends the
 * listing. Ignores lost+found and the files that a failed start may leave behind, because they hold
 * no data. */
static bool record_first_name(void *context, const char *name)
{
    char *first = context;
    if (strcmp(name, "lost+found") == 0 || strcmp(name, "lock") == 0 ||
        strcmp(name, "manifest.new") == 0) {
        return true;
    }
    snprintf(first, LIMIT_CHECKPOINT_NAME_BYTES, "%s", name);
    return false;
}

static bool check_empty(const char *path, struct error *error)
{
    char first[LIMIT_CHECKPOINT_NAME_BYTES] = "";
    return files->list(files->context, path, record_first_name, first, error) &&
           (first[0] == '\0' ||
            error_set(error,
                      "%s is not empty (it contains %s): restore into an empty or new directory",
                      path, first));
}

/* Removes everything that a restore can create, except the marker. */
static bool remove_contents(const char *directory, struct error *error)
{
    static const char *const names[] = {"manifest",
                                        "manifest.new",
                                        "log",
                                        "state.1",
                                        "state.2",
                                        "lock",
                                        FENCE_REPLACEMENT_NOTE,
                                        (FENCE_REPLACEMENT_NOTE ".new"),
                                        FENCE_CONFIRMED_NOTE,
                                        (FENCE_CONFIRMED_NOTE ".new")};
    char path[PATH_MAX];
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        /* If an existing entry cannot be unlinked, treat it as a directory. */
        if (unlink(join_path(directory, names[i], path)) != 0 && errno != ENOENT &&
            !files->remove_tree(files->context, path, error)) {
            return false;
        }
    }
    return true;
}

/* Opens the marker, or creates it if it is missing. Returns its descriptor, or -1 on failure. */
static int open_marker(const char *directory, bool *is_new, struct error *error)
{
    char path[PATH_MAX];
    int marker = open(join_path(directory, DATA_RESTORE_MARKER, path), O_RDWR | O_CLOEXEC);
    *is_new = marker < 0 && errno == ENOENT;
    if (*is_new) {
        if (!check_empty(directory, error)) {
            return -1;
        }
        marker = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0640);
    }
    if (marker < 0) {
        error_set(error, "cannot write %s: %s", path, strerror(errno));
    }
    return marker;
}

bool restore_directory_claim(struct restore_directory *directory, const char *path,
                             struct error *error)
{
    struct stat status;
    bool is_new;
    bool has_existed = access(path, F_OK) == 0;
    if (!files->make_directory(files->context, path, error)) {
        return false;
    }
    int marker = open_marker(path, &is_new, error);
    if (marker < 0) {
        return false;
    }
    /* If the marker has been unlinked, another restore has just finished in this directory. */
    if (flock(marker, LOCK_EX | LOCK_NB) != 0 || fstat(marker, &status) != 0 ||
        status.st_nlink == 0) {
        close(marker);
        return error_set(error, "cannot lock %s: another restore is using it", path);
    }
    *directory = (struct restore_directory){path, has_existed, marker};
    /* If the marker is new, make it durable. If it already existed, an earlier restore was killed,
     * so remove that restore's files. */
    return is_new ? files->sync_directory(files->context, path, error)
                  : remove_contents(path, error);
}

bool restore_directory_finish(struct restore_directory *directory, struct error *error)
{
    char path[PATH_MAX];
    if (unlink(join_path(directory->path, DATA_RESTORE_MARKER, path)) != 0) {
        return error_set(error, "cannot remove %s: %s", path, strerror(errno));
    }
    if (!files->sync_directory(files->context, directory->path, error)) {
        return false;
    }
    close(directory->marker);
    directory->path = NULL;
    return true;
}

void restore_directory_abandon(struct restore_directory *directory)
{
    char path[PATH_MAX];
    struct error ignored; /* if the removal fails, the marker stays and flags the leftovers */
    if (directory->path == NULL) {
        return;
    }
    if (remove_contents(directory->path, &ignored)) {
        unlink(join_path(directory->path, DATA_RESTORE_MARKER, path));
    }
    if (!directory->has_existed) {
        rmdir(directory->path);
    }
    close(directory->marker);
    directory->path = NULL;
}

bool restore_directory_is_finished(const char *path, struct error *error)
{
    char marker[PATH_MAX];
    return access(join_path(path, DATA_RESTORE_MARKER, marker), F_OK) != 0 ||
           error_set(error,
                     "unfinished restore: a restore into %s is still running, or was killed. Wait "
                     "for it, or run the same holdfastd --restore again",
                     path);
}
