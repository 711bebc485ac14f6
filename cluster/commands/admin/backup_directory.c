/*
 * backup_directory.c - writes a backup into DIR.part, and renames that to DIR when it is complete.
 * See backup_directory.h. The usual failures are a full disk, a destination that already exists,
 * and missing write permission.
 */
#include "backup_directory.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/backup_layout.h"
#include "base/limits.h"

#define PART_SUFFIX ".part"

static bool fail(struct error *error, const char *path, const char *what)
{
    return error_set(error, "cannot %s %s: %s", what, path, strerror(errno));
}

static char *join(const char *a, const char *separator, const char *b)
{
    struct buffer text = {0};
    buffer_printf(&text, "%s%s%s", a, separator, b);
    buffer_append(&text, "", 1);
    return (char *)text.data;
}

/* ---- removing files ---- */

/* Deletes the files in a directory. Subdirectories are skipped: a backup has only the state
 * directory, which the caller empties separately. */
static bool remove_files(int directory_fd, const char *path, struct error *error)
{
    /* Use a duplicate, because closedir closes the descriptor that fdopendir was given. */
    int fd = dup(directory_fd);
    DIR *directory = fd >= 0 ? fdopendir(fd) : NULL;
    bool removed = directory != NULL;
    const struct dirent *entry;
    if (removed) {
        rewinddir(directory); /* the duplicate shares its position with directory_fd */
    }
    while (removed && (entry = readdir(directory)) != NULL) {
        if (entry->d_type != DT_DIR) {
            removed = unlinkat(directory_fd, entry->d_name, 0) == 0;
        }
    }
    int code = errno; /* closedir may change errno, which `fail` reports */
    if (directory != NULL) {
        closedir(directory);
    }
    errno = code;
    return removed || fail(error, path, "empty");
}

static void close_file(struct backup_directory *directory)
{
    if (directory->file_fd >= 0) {
        close(directory->file_fd);
    }
    directory->file_fd = -1;
    free(directory->file);
    directory->file = NULL;
}

bool backup_directory_clear(struct backup_directory *directory, struct error *error)
{
    close_file(directory);
    return remove_files(directory->fd, directory->part, error) &&
           remove_files(directory->state_fd, directory->part, error);
}

/* ---- open, close ---- */

static bool check_path_unused(const struct backup_directory *directory, struct error *error)
{
    if (access(directory->path, F_OK) == 0) {
        return error_set(error, "%s already exists; a backup requires a new directory",
                         directory->path);
    }
    return errno == ENOENT || fail(error, directory->path, "access");
}

static bool open_part(struct backup_directory *directory, struct error *error)
{
    if (mkdir(directory->part, 0700) != 0 && errno != EEXIST) {
        return fail(error, directory->part, "create");
    }
    directory->fd = open(directory->part, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (directory->fd < 0) {
        return fail(error, directory->part, "open");
    }
    if (flock(directory->fd, LOCK_EX | LOCK_NB) != 0) {
        return errno == EWOULDBLOCK
                   ? error_set(error, "another backup is being written to %s", directory->part)
                   : fail(error, directory->part, "lock");
    }
    if (mkdirat(directory->fd, BACKUP_STATE, 0700) != 0 && errno != EEXIST) {
        return fail(error, directory->part, "write to");
    }
    directory->state_fd = openat(directory->fd, BACKUP_STATE, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return (directory->state_fd >= 0 || fail(error, directory->part, "open")) &&
           backup_directory_clear(directory, error);
}

static void free_all(struct backup_directory *directory)
{
    close_file(directory);
    if (directory->state_fd >= 0) {
        close(directory->state_fd);
    }
    if (directory->fd >= 0) {
        close(directory->fd);
    }
    free(directory->path);
    free(directory->part);
}

bool backup_directory_open(struct backup_directory *directory, const char *path,
                           struct error *error)
{
    char *name = memory_strdup(path);
    for (size_t len = strlen(name); len > 1 && name[len - 1] == '/'; len--) {
        name[len - 1] = '\0';
    }
    *directory = (struct backup_directory){
        .path = name, .part = join(name, PART_SUFFIX, ""), .fd = -1, .state_fd = -1, .file_fd = -1};
    bool opened = check_path_unused(directory, error) && open_part(directory, error);
    if (!opened) {
        free_all(directory);
    }
    return opened;
}

void backup_directory_close(struct backup_directory *directory)
{
    /* Errors are ignored, because the suffix .part marks any leftovers as incomplete. */
    struct error ignored;
    if (directory->part != NULL && backup_directory_clear(directory, &ignored)) {
        unlinkat(directory->fd, BACKUP_STATE, AT_REMOVEDIR);
        rmdir(directory->part);
    }
    free_all(directory);
}

/* ---- files ---- */

static bool is_safe_file_name(const char *name)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
    size_t len = strlen(name);
    return len > 0 && len <= LIMIT_CHECKPOINT_NAME_BYTES && name[0] != '.' &&
           strspn(name, plain) == len;
}

static bool create_file(struct backup_directory *directory, int directory_fd, const char *name,
                        struct error *error)
{
    close_file(directory);
    directory->file = join(directory->part, "/", name);
    directory->file_fd = openat(directory_fd, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    return directory->file_fd >= 0 || fail(error, directory->file, "create");
}

bool backup_directory_begin(struct backup_directory *directory, const char *name,
                            struct error *error)
{
    return (is_safe_file_name(name) || error_set(error, "the node sent an invalid file name")) &&
           create_file(directory, directory->state_fd, name, error);
}

bool backup_directory_write(struct backup_directory *directory, struct bytes data,
                            struct error *error)
{
    while (data.len > 0) {
        ssize_t written = write(directory->file_fd, data.data, data.len);
        if (written < 0 && errno != EINTR) {
            return fail(error, directory->file, "write");
        }
        if (written > 0) {
            data = bytes_of(data.data + written, data.len - (size_t)written);
        }
    }
    return true;
}

bool backup_directory_end(struct backup_directory *directory, struct error *error)
{
    bool synced_file = fsync(directory->file_fd) == 0 || fail(error, directory->file, "write");
    close_file(directory);
    return synced_file;
}

bool backup_directory_describe(struct backup_directory *directory, struct bytes description,
                               struct error *error)
{
    return create_file(directory, directory->fd, BACKUP_DESCRIPTION, error) &&
           backup_directory_write(directory, description, error) &&
           backup_directory_end(directory, error);
}

/* ---- committing the backup ---- */

static bool sync_parent(const char *path, struct error *error)
{
    char *copy = memory_strdup(path);
    int fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool synced = (fd >= 0 && fsync(fd) == 0) || fail(error, path, "sync");
    if (fd >= 0) {
        close(fd);
    }
    free(copy);
    return synced;
}

bool backup_directory_commit(struct backup_directory *directory, struct error *error)
{
    if (fsync(directory->state_fd) != 0 || fsync(directory->fd) != 0) {
        return fail(error, directory->part, "sync");
    }
    if (rename(directory->part, directory->path) != 0) {
        return fail(error, directory->path, "create");
    }
    free(directory->part);
    directory->part = NULL; /* so that backup_directory_close keeps the files */
    return sync_parent(directory->path, error);
}
