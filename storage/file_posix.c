/*
 * file_posix.c - implements storage/file.h with POSIX system calls.
 *
 * Errors include the path and the errno message. Reads and writes continue after EINTR and after a
 * short count. A failed write may have written some of its bytes, which the callers' file formats
 * tolerate.
 *
 * fdatasync is never retried. After a failure, the kernel may have dropped the dirty pages, and
 * would report success for a second call. The caller must stop instead.
 */
#include "storage/file.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

/* Group members may read a node's files, for backups. */
#define FILE_MODE      0640
#define DIRECTORY_MODE 0750
/* Size of each write of zeros, if the file system does not support fallocate. */
#define ZERO_BYTES (1u << 16)
/* Descriptors that nftw may hold while it removes a tree. */
#define TREE_DESCRIPTORS 16
/* Some disks stall while they discard freed blocks (we measured 0.6 ms per MiB on one). A large
 * file is therefore truncated in steps of TRUNCATE_STEP_BYTES. The pause after a step is
 * PAUSE_FACTOR times the step's duration, up to MAX_PAUSE_NS. */
#define TRUNCATE_STEP_BYTES (1 << 20)
#define PAUSE_FACTOR        10
#define MAX_PAUSE_NS        8000000

struct file {
    int fd;
    char path[];
};

static bool fail_with_errno(struct error *error, const char *what, const char *path, int code)
{
    char message[128];
    return error_set(
        error, "%s: cannot %s: %s%s", path, what,
        strerror_r(code, message, sizeof message), /* the GNU version returns the text */
        error_disk_advice(code));
}

/* Sets an error that includes the file offset. */
static bool fail_at_offset(struct error *error, const char *what, const struct file *file,
                           uint64_t offset, int code)
{
    char message[64];
    snprintf(message, sizeof message, "%s at offset %" PRIu64, what, offset);
    return fail_with_errno(error, message, file->path, code);
}

static struct file *open_with(const char *path, int flags, const char *what, struct error *error)
{
    int fd;
    do {
        fd = open(path, flags | O_CLOEXEC, FILE_MODE);
    } while (fd < 0 && errno == EINTR);
    if (fd < 0) {
        fail_with_errno(error, what, path, errno);
        return NULL;
    }
    size_t len = strlen(path) + 1;
    struct file *file = memory_alloc(sizeof *file + len);
    file->fd = fd;
    memcpy(file->path, path, len);
    return file;
}

static struct file *posix_open(void *, const char *path, bool create, struct error *error)
{
    return create ? open_with(path, O_RDWR | O_CREAT, "open or create the file for writing", error)
                  : open_with(path, O_RDWR, "open the file for writing", error);
}

static struct file *posix_open_read_only(void *, const char *path, bool create, struct error *error)
{
    assert(!create);
    return open_with(path, O_RDONLY, "open the file", error);
}

static void posix_close(struct file *file)
{
    /* The result is ignored. Durable data has already been synced, and Linux releases the
     * descriptor even if close fails. */
    close(file->fd);
    free(file);
}

static int64_t now_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

/* Closes a removed file, after shrinking it in steps so that its blocks are freed gradually. A
 * file that still has a link is only closed. The final close frees whatever is left, even if a
 * truncation failed. */
static void posix_close_gently(struct file *file)
{
    struct stat status;
    bool is_unlinked = fstat(file->fd, &status) == 0 && status.st_nlink == 0;
    off_t size = is_unlinked ? status.st_size : 0;
    for (size -= TRUNCATE_STEP_BYTES; size > 0; size -= TRUNCATE_STEP_BYTES) {
        int64_t begin_ns = now_ns();
        if (ftruncate(file->fd, size) != 0) {
            break;
        }
        int64_t pause_ns = (now_ns() - begin_ns) * PAUSE_FACTOR;
        if (pause_ns > MAX_PAUSE_NS) {
            pause_ns = MAX_PAUSE_NS;
        }
        nanosleep(&(struct timespec){.tv_nsec = pause_ns}, NULL);
    }
    posix_close(file);
}

static bool posix_size(struct file *file, uint64_t *size, struct error *error)
{
    struct stat status;
    if (fstat(file->fd, &status) != 0) {
        return fail_with_errno(error, "get the file size", file->path, errno);
    }
    *size = (uint64_t)status.st_size;
    return true;
}

static bool posix_write(struct file *file, uint64_t offset, const void *data, size_t len,
                        struct error *error)
{
    const uint8_t *next = data;
    while (len > 0) {
        ssize_t written = pwrite(file->fd, next, len, (off_t)offset);
        if (written < 0) {
            if (errno == EINTR) {
                continue;
            }
            return fail_at_offset(error, "write", file, offset, errno);
        }
        next += written;
        offset += (uint64_t)written;
        len -= (size_t)written;
    }
    return true;
}

static bool posix_read(struct file *file, uint64_t offset, void *data, size_t len, size_t *got,
                       struct error *error)
{
    uint8_t *next = data;
    *got = 0;
    while (*got < len) {
        ssize_t count = pread(file->fd, next + *got, len - *got, (off_t)(offset + *got));
        if (count < 0) {
            if (errno == EINTR) {
                continue;
            }
            return fail_at_offset(error, "read", file, offset + *got, errno);
        }
        if (count == 0) {
            break;
        }
        *got += (size_t)count;
    }
    return true;
}

/* Allocates blocks by writing zeros, for file systems without fallocate. */
static bool write_zeros(struct file *file, uint64_t from, uint64_t to, struct error *error)
{
    static const uint8_t zeros[ZERO_BYTES];
    while (from < to) {
        size_t part = to - from < sizeof zeros ? (size_t)(to - from) : sizeof zeros;
        if (!posix_write(file, from, zeros, part, error)) {
            return false;
        }
        from += part;
    }
    return true;
}

static bool posix_allocate(struct file *file, uint64_t size, struct error *error)
{
    uint64_t old_size = 0;
    if (!posix_size(file, &old_size, error)) {
        return false;
    }
    if (size == 0) {
        return true;
    }
    int result;
    do {
        /* Mode 0 extends the file if necessary. The range starts at offset 0. */
        result = fallocate(file->fd, 0, 0, (off_t)size);
    } while (result != 0 && errno == EINTR);
    if (result == 0) {
        return true;
    }
    if (errno != EOPNOTSUPP && errno != ENOSYS) {
        return fail_with_errno(error, "allocate disk space", file->path, errno);
    }
    return write_zeros(file, old_size, size, error);
}

static bool posix_sync(struct file *file, struct error *error)
{
    return fdatasync(file->fd) == 0 ||
           fail_with_errno(error, "sync the file to disk", file->path, errno);
}

/* Returns the process id that the lock's holder wrote to the file, or 0. */
static long lock_holder_pid(struct file *file)
{
    char text[24] = "";
    size_t got = 0;
    /* A read error is ignored, because the process id is needed only for an error message. */
    struct error ignored;
    if (!posix_read(file, 0, text, sizeof text - 1, &got, &ignored)) {
        return 0;
    }
    text[got] = '\0';
    char *end = text;
    long pid = strtol(text, &end, 10);
    return end != text && *end == '\n' && pid > 0 ? pid : 0;
}

static bool truncate_to_zero(struct file *file, struct error *error)
{
    int result;
    do {
        result = ftruncate(file->fd, 0);
    } while (result != 0 && errno == EINTR);
    return result == 0 || fail_with_errno(error, "truncate the file", file->path, errno);
}

static bool posix_lock(struct file *file, struct error *error)
{
    int result;
    do {
        result = flock(file->fd, LOCK_EX | LOCK_NB);
    } while (result != 0 && errno == EINTR);
    if (result != 0) {
        if (errno != EWOULDBLOCK) {
            return fail_with_errno(error, "lock the file", file->path, errno);
        }
        long pid = lock_holder_pid(file);
        if (pid != 0) {
            return error_set(error, "%s is in use by another node, process %ld", file->path, pid);
        }
        return error_set(error, "%s is in use by another node", file->path);
    }
    char text[24];
    int len = snprintf(text, sizeof text, "%ld\n", (long)getpid());
    return truncate_to_zero(file, error) && posix_write(file, 0, text, (size_t)len, error);
}

static bool posix_list(void *context, const char *directory,
                       bool (*visit)(void *context, const char *name), void *visit_context,
                       struct error *error)
{
    (void)context;
    DIR *stream = opendir(directory);
    if (stream == NULL) {
        return fail_with_errno(error, "open the directory", directory, errno);
    }
    for (;;) {
        errno = 0;
        const struct dirent *entry = readdir(stream);
        if (entry == NULL) {
            int code = errno;
            closedir(stream);
            return code == 0 || fail_with_errno(error, "read the directory", directory, code);
        }
        if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0) {
            continue;
        }
        if (!visit(visit_context, entry->d_name)) {
            closedir(stream);
            return true;
        }
    }
}

static bool posix_remove(void *, const char *path, struct error *error)
{
    return unlink(path) == 0 || fail_with_errno(error, "remove the file", path, errno);
}

static int remove_visited(const char *path, const struct stat *, int, struct FTW *)
{
    return remove(path);
}

static bool posix_remove_tree(void *, const char *path, struct error *error)
{
    /* Symbolic links are not followed, so nothing outside the tree is touched. */
    return nftw(path, remove_visited, TREE_DESCRIPTORS, FTW_DEPTH | FTW_PHYS) == 0 ||
           fail_with_errno(error, "remove the directory and its contents", path, errno);
}

static bool posix_rename(void *, const char *from, const char *to, struct error *error)
{
    return rename(from, to) == 0 || fail_with_errno(error, "rename", from, errno);
}

static bool posix_make_directory(void *, const char *path, struct error *error)
{
    if (mkdir(path, DIRECTORY_MODE) == 0) {
        return true;
    }
    int code = errno;
    struct stat status;
    if (code == EEXIST && stat(path, &status) == 0) {
        return S_ISDIR(status.st_mode) || error_set(error, "%s is not a directory", path);
    }
    return fail_with_errno(error, "create the directory", path, code);
}

static bool posix_sync_directory(void *, const char *directory, struct error *error)
{
    int fd;
    do {
        fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    } while (fd < 0 && errno == EINTR);
    if (fd < 0) {
        return fail_with_errno(error, "open the directory", directory, errno);
    }
    bool synced = fsync(fd) == 0;
    int code = errno;
    close(fd);
    return synced || fail_with_errno(error, "sync the directory to disk", directory, code);
}

static bool posix_free_bytes(void *, const char *directory, uint64_t *bytes, struct error *error)
{
    struct statvfs status;
    int result;
    do {
        result = statvfs(directory, &status);
    } while (result != 0 && errno == EINTR);
    if (result != 0) {
        return fail_with_errno(error, "get the free disk space", directory, errno);
    }
    *bytes = (uint64_t)status.f_bavail * status.f_frsize; /* excludes blocks reserved for root */
    return true;
}

const struct file_system file_system_posix = {
    .context = NULL,
    .open = posix_open,
    .close = posix_close,
    .close_gently = posix_close_gently,
    .size = posix_size,
    .allocate = posix_allocate,
    .read = posix_read,
    .write = posix_write,
    .sync = posix_sync,
    .lock = posix_lock,
    .list = posix_list,
    .remove = posix_remove,
    .remove_tree = posix_remove_tree,
    .rename = posix_rename,
    .make_directory = posix_make_directory,
    .sync_directory = posix_sync_directory,
    .free_bytes = posix_free_bytes,
};

const struct file_system file_system_posix_read_only = {
    .open = posix_open_read_only,
    .close = posix_close,
    .size = posix_size,
    .read = posix_read,
};
