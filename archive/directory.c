/*
 * directory.c - the backend for an archive in a directory, local or on a network file system.
 *
 * An object is written under tmp/, synced, and renamed. Nothing is written unless the archive's
 * marker file is present. This prevents writing into the empty mount point of an unmounted volume.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "backend.h"
#include "names.h"

/* An archive holds the whole ledger, so it is not world-readable. The group may read it, so that
 * another user can restore it. */
#define FILE_MODE      0640
#define DIRECTORY_MODE 0750

static bool fail(const char *action, const char *path, struct error *error)
{
    bool is_full = errno == ENOSPC || errno == EDQUOT || errno == EFBIG;
    return error_set(error, "cannot %s %s: %s%s", action, path, strerror(errno),
                     is_full ? "; the destination is full: free some space, or lower --keep" : "");
}

/* Sets the error for a failed read, and returns false. EIO, EBADMSG and EUCLEAN indicate a bad
 * sector or a file system checksum failure. They are reported as ERROR_DAMAGED, so that the reader
 * tries another copy of the data. */
static bool fail_to_read(const char *path, struct error *error)
{
    bool is_damaged = errno == EIO || errno == EBADMSG || errno == EUCLEAN;
    return error_refuse(error, is_damaged ? ERROR_DAMAGED : ERROR_OTHER, "cannot read %s: %s", path,
                        strerror(errno));
}

static const char *path_of(const struct archive_store *store, const char *name, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/%s", store->name, name);
    return path;
}

/* Checks that the archive's directory itself is accessible. After ENOENT, this distinguishes a
 * missing object from a missing destination. */
static bool is_reachable(const struct archive_store *store, struct error *error)
{
    char path[PATH_MAX];
    return access(path_of(store, ".", path), X_OK) == 0 || fail("access", store->name, error);
}

/* Syncs the directory that contains `path`. */
static bool sync_parent(const char *path, struct error *error)
{
    char parent[PATH_MAX] = ".";
    const char *slash = strrchr(path, '/');
    if (slash != NULL) {
        snprintf(parent, sizeof parent, "%.*s", (int)(slash - path) + 1, path);
    }
    int fd = open(parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool synced = (fd >= 0 && fsync(fd) == 0) || fail("sync", parent, error);
    if (fd >= 0) {
        close(fd);
    }
    return synced;
}

/* Makes a new file or directory durable. If that fails, removes it, because a retry would find it
 * and assume that it is durable. */
static bool sync_or_remove(const char *path, struct error *error)
{
    if (sync_parent(path, error)) {
        return true;
    }
    (void)remove(path); /* the error of the sync is reported */
    return false;
}

static bool make_directory(const char *path, struct error *error)
{
    if (mkdir(path, DIRECTORY_MODE) == 0) {
        return sync_or_remove(path, error);
    }
    return errno == EEXIST || fail("create", path, error);
}

/* Creates the directories that lead to the object `name`. */
static bool make_folders(const struct archive_store *store, const char *name, struct error *error)
{
    char path[PATH_MAX];
    for (const char *end = strchr(name, '/'); end != NULL; end = strchr(end + 1, '/')) {
        snprintf(path, sizeof path, "%s/%.*s", store->name, (int)(end - name), name);
        if (!make_directory(path, error)) {
            return false;
        }
    }
    return true;
}

static bool prepare(struct archive_store *store, struct error *error)
{
    return make_directory(store->name, error);
}

/* ---- objects ---- */

static bool write_all(int fd, struct bytes data)
{
    while (data.len > 0) {
        ssize_t written = write(fd, data.data, data.len);
        if (written < 0 && errno != EINTR) {
            return false;
        }
        if (written > 0) {
            data = bytes_of(data.data + written, data.len - (size_t)written);
        }
    }
    return true;
}

static bool write_and_rename(const struct archive_store *store, const char *path,
                             struct bytes object, struct error *error)
{
    char name[ARCHIVE_NAME_BYTES];
    char temporary[PATH_MAX];
    uint64_t random;
    if (getrandom(&random, sizeof random, 0) != sizeof random) {
        return fail("name a temporary file for", path, error);
    }
    snprintf(name, sizeof name, FOLDER_TEMPORARY "%016" PRIx64, random);
    if (!make_folders(store, name, error)) {
        return false;
    }
    int fd =
        open(path_of(store, name, temporary), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, FILE_MODE);
    if (fd < 0) {
        return fail("write", path, error);
    }
    bool written = (write_all(fd, object) && fsync(fd) == 0) || fail("write", path, error);
    close(fd);
    written = written && (rename(temporary, path) == 0 || fail("write", path, error));
    if (!written) {
        unlink(temporary);
    }
    return written;
}

static enum backend_result put(struct archive_store *store, const char *name, struct bytes object,
                               struct error *error)
{
    char path[PATH_MAX];
    if (strcmp(name, NAME_MARKER) != 0 && access(path_of(store, NAME_MARKER, path), F_OK) != 0) {
        error_set(error, "cannot access %s: %s; check that the destination is mounted", path,
                  strerror(errno));
        return BACKEND_FAILED;
    }
    if (access(path_of(store, name, path), F_OK) == 0) {
        return sync_parent(path, error) ? BACKEND_EXISTS : BACKEND_FAILED;
    }
    bool stored = make_folders(store, name, error) &&
                  write_and_rename(store, path, object, error) && sync_or_remove(path, error);
    return stored ? BACKEND_OK : BACKEND_FAILED;
}

static bool read_all(int fd, const char *path, struct buffer *object, struct error *error)
{
    struct stat status;
    if (fstat(fd, &status) != 0) {
        return fail("read", path, error);
    }
    if (!S_ISREG(status.st_mode) || status.st_size > ARCHIVE_OBJECT_BYTES) {
        return error_refuse(error, ERROR_DAMAGED, "%s is not an object of an archive", path);
    }
    for (size_t left = (size_t)status.st_size; left > 0;) {
        ssize_t got = read(fd, buffer_reserve(object, left), left);
        if (got == 0) {
            /* The file is shorter than expected. store.c detects that when it verifies the
             * checksum. */
            break;
        }
        if (got < 0 && errno != EINTR) {
            return fail_to_read(path, error);
        }
        if (got > 0) {
            object->len += (size_t)got;
            left -= (size_t)got;
        }
    }
    return true;
}

static enum backend_result get(struct archive_store *store, const char *name, struct buffer *object,
                               struct error *error)
{
    char path[PATH_MAX];
    int fd = open(path_of(store, name, path), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0 && (errno == ENOENT || errno == ENOTDIR)) {
        return is_reachable(store, error) ? BACKEND_NOT_FOUND : BACKEND_FAILED;
    }
    if (fd < 0) {
        fail_to_read(path, error);
        return BACKEND_FAILED;
    }
    bool is_read = read_all(fd, path, object, error);
    close(fd);
    return is_read ? BACKEND_OK : BACKEND_FAILED;
}

static bool remove_object(struct archive_store *store, const char *name, struct error *error)
{
    char path[PATH_MAX];
    if (unlink(path_of(store, name, path)) == 0) {
        return true;
    }
    return errno == ENOENT ? is_reachable(store, error) : fail("remove", path, error);
}

/* ---- listing ---- */

static bool list(struct archive_store *store, const char *folder, archive_visit_object visit,
                 void *context, struct error *error);

static bool list_entry(struct archive_store *store, DIR *directory, const char *folder,
                       const char *entry, archive_visit_object visit, void *context,
                       struct error *error)
{
    char name[ARCHIVE_NAME_BYTES + NAME_MAX + 2];
    char path[PATH_MAX];
    struct stat status;
    if (entry[0] == '.' || strcmp(entry, "lost+found") == 0) {
        return true;
    }
    int len = snprintf(name, sizeof name, "%s%s", folder, entry);
    if (fstatat(dirfd(directory), entry, &status, 0) != 0) {
        return errno == ENOENT || fail("list", path_of(store, folder, path), error);
    }
    /* The limit on the name's length also stops the recursion in a cycle of symbolic links. */
    if (S_ISDIR(status.st_mode) && len + 1 < ARCHIVE_NAME_BYTES) {
        memcpy(name + len, "/", 2);
        return list(store, name, visit, context, error);
    }
    const struct archive_object object = {
        .name = name,
        .size = (uint64_t)status.st_size,
        .written_ms = status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1000000,
    };
    return visit(context, &object, error);
}

static bool list(struct archive_store *store, const char *folder, archive_visit_object visit,
                 void *context, struct error *error)
{
    char path[PATH_MAX];
    DIR *directory = opendir(path_of(store, folder, path));
    if (directory == NULL) {
        return errno == ENOENT ? is_reachable(store, error) : fail("list", path, error);
    }
    bool listed = true;
    while (listed) {
        errno = 0;
        const struct dirent *entry = readdir(directory);
        if (entry == NULL) {
            listed = errno == 0 || fail("list", path, error);
            break;
        }
        listed = list_entry(store, directory, folder, entry->d_name, visit, context, error);
    }
    closedir(directory);
    return listed;
}

const struct backend_ops directory_backend = {
    .put = put,
    .get = get,
    .remove = remove_object,
    .list = list,
    .prepare = prepare,
};
