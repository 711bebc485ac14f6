/*
 * watched_file.h - polls a small file and rereads it when it has changed.
 *
 * Threads: only one thread at a time may use a struct watched_file.
 */
#ifndef DAEMON_WATCHED_FILE_H
#define DAEMON_WATCHED_FILE_H

#include <sys/stat.h>

#include "base/bytes.h"
#include "base/error.h"

struct watched_file {
    const char *path;         /* set by the caller; NULL disables polling */
    struct stat last_checked; /* the file's status at the last check */
    struct stat last_read;    /* the file's status at the last attempt to read it */
    uint64_t checked_ms;      /* time of the last check */
};

/* Reads the file into `text`. Call it at startup. Fails if the file is unreadable or has more than
 * `max_bytes` bytes. */
[[nodiscard]] bool watched_file_read(struct watched_file *file, size_t max_bytes,
                                     struct buffer *text, struct error *error);

enum watched_file_status {
    WATCHED_FILE_UNCHANGED,
    WATCHED_FILE_CHANGED,    /* `text` has the new content */
    WATCHED_FILE_UNREADABLE, /* the changed file cannot be read; reported once per change */
};

/* Checks the file, at most once per second. To avoid reading a half-written file, a changed file is
 * read only after it has stayed the same between two consecutive checks. */
enum watched_file_status watched_file_poll(struct watched_file *file, uint64_t now_ms,
                                           size_t max_bytes, struct buffer *text,
                                           struct error *error);

#endif
