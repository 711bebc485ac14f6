/*
 * directory.c - creates and removes the directories of runs. A directory is named after the run's
 * start time. If two runs start in the same millisecond, the second uses the next millisecond.
 */
#include "directory.h"

#include <errno.h>
#include <ftw.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define TRIES            1000 /* consecutive milliseconds to try as the directory's name */
#define WALK_DESCRIPTORS 16   /* directories that nftw may keep open */

static bool ensure_directory(const char *path, struct error *error)
{
    return mkdir(path, 0755) == 0 || errno == EEXIST ||
           error_set(error, "%s: can't be created: %s", path, strerror(errno));
}

static bool join_path(char out[PATH_MAX], const char *directory, const char *name,
                      struct error *error)
{
    int len = snprintf(out, PATH_MAX, "%s/%s", directory, name);
    return (len >= 0 && len < PATH_MAX) || error_set(error, "%s: the path is too long", directory);
}

/* Points the `latest` symlink at `target`. The link is replaced by a rename, so it always
 * exists. */
static bool link_latest(const char *directory, const char *target, struct error *error)
{
    char path[PATH_MAX];
    char temporary[PATH_MAX];
    char name[64];
    snprintf(name, sizeof name, ".latest.%ld", (long)getpid());
    if (!join_path(path, directory, "latest", error) ||
        !join_path(temporary, directory, name, error)) {
        return false;
    }
    (void)unlink(temporary); /* may be left over from a run that crashed */
    if (symlink(target, temporary) != 0 || rename(temporary, path) != 0) {
        int saved_errno = errno;
        (void)unlink(temporary);
        return error_set(error, "%s: can't be linked to %s: %s", path, target,
                         strerror(saved_errno));
    }
    return true;
}

/* Formats the current time plus `add_ms`, as in 20261120T171500.123Z. */
static void format_time(char out[64], int64_t add_ms)
{
    struct timespec now = {0};
    struct tm parts;
    char seconds[32];
    clock_gettime(CLOCK_REALTIME, &now);
    int64_t ms = (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000 + add_ms;
    time_t at = (time_t)(ms / 1000);
    gmtime_r(&at, &parts);
    strftime(seconds, sizeof seconds, "%Y%m%dT%H%M%S", &parts);
    snprintf(out, 64, "%s.%03dZ", seconds, (int)(ms % 1000));
}

bool directory_make(const char *store, const char *name, char path[PATH_MAX], struct error *error)
{
    char root[PATH_MAX];
    char parent[PATH_MAX]; /* STORE/<name> */
    char timestamp[64];
    if (!ensure_directory(store, error)) {
        return false;
    }
    if (realpath(store, root) == NULL) {
        return error_set(error, "%s: %s", store, strerror(errno));
    }
    if (!join_path(parent, root, name, error) || !ensure_directory(parent, error)) {
        return false;
    }
    bool made = false;
    for (int tries = 0; !made && tries < TRIES; tries++) {
        format_time(timestamp, tries);
        if (!join_path(path, parent, timestamp, error)) {
            return false;
        }
        made = mkdir(path, 0755) == 0;
        if (!made && errno != EEXIST) {
            break;
        }
    }
    char target[PATH_MAX];
    if (!made) {
        return error_set(error, "%s: can't be created: %s", path, strerror(errno));
    }
    /* Point STORE/<name>/latest at <time>, and STORE/latest at <name>/<time>. */
    return link_latest(parent, timestamp, error) && join_path(target, name, timestamp, error) &&
           link_latest(root, target, error);
}

static int remove_one(const char *path, const struct stat *, int, struct FTW *)
{
    return remove(path);
}

bool directory_remove(const char *path, struct error *error)
{
    return nftw(path, remove_one, WALK_DESCRIPTORS, FTW_DEPTH | FTW_PHYS | FTW_MOUNT) == 0 ||
           error_set(error, "%s: can't be removed: %s", path, strerror(errno));
}
