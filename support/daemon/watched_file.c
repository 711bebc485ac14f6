/* watched_file.c - detects changes to a file by its inode, size and change time. Unlike the
 * modification time, that also shows when an unreadable file gets another owner or mode. */
#include "daemon/watched_file.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "base/shown_path.h"

#define POLL_INTERVAL_MS 1000

static bool is_same(const struct stat *a, const struct stat *b)
{
    return a->st_dev == b->st_dev && a->st_ino == b->st_ino && a->st_size == b->st_size &&
           a->st_ctim.tv_sec == b->st_ctim.tv_sec && a->st_ctim.tv_nsec == b->st_ctim.tv_nsec;
}

/* Reads the whole file, but stops once it has read more than `max_bytes` bytes. */
static bool read_all(int fd, size_t max_bytes, struct buffer *text)
{
    ssize_t got = 1;
    while (got > 0 && text->len <= max_bytes) {
        got = read(fd, buffer_reserve(text, 4096), 4096);
        text->len += got > 0 ? (size_t)got : 0;
    }
    return got >= 0;
}

bool watched_file_read(struct watched_file *file, size_t max_bytes, struct buffer *text,
                       struct error *error)
{
    int fd = open(file->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) {
        return error_set(error, "%s: %s", shown_path(file->path), strerror(errno));
    }
    bool ok = fstat(fd, &file->last_read) == 0 && read_all(fd, max_bytes, text);
    int code = errno;
    close(fd);
    file->last_checked = file->last_read;
    if (!ok) {
        return error_set(error, "%s: %s", file->path, strerror(code));
    }
    return text->len <= max_bytes ||
           error_set(error, "%s is larger than %zu bytes", file->path, max_bytes);
}

enum watched_file_status watched_file_poll(struct watched_file *file, uint64_t now_ms,
                                           size_t max_bytes, struct buffer *text,
                                           struct error *error)
{
    struct stat now = {0};
    if (file->path == NULL || now_ms - file->checked_ms < POLL_INTERVAL_MS) {
        return WATCHED_FILE_UNCHANGED;
    }
    file->checked_ms = now_ms;
    (void)stat(file->path, &now); /* a missing file leaves zeros, which count as a change */
    /* Read the file only if both of these hold:
     * - It is the same as at the previous check, so it is no longer being written.
     * - It differs from the version that was last read. */
    bool is_stable = is_same(&now, &file->last_checked);
    file->last_checked = now;
    if (!is_stable || is_same(&now, &file->last_read)) {
        return WATCHED_FILE_UNCHANGED;
    }
    bool ok = watched_file_read(file, max_bytes, text, error);
    /* Record this version even if it cannot be read, so that a failure is reported only once. */
    file->last_read = now;
    file->last_checked = now;
    return ok ? WATCHED_FILE_CHANGED : WATCHED_FILE_UNREADABLE;
}
