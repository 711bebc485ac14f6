/*
 * watched_file.h - polls a small file and rereads it when it has changed.
 *
 * Threads: one at a time.
 */
#ifndef DAEMON_WATCHED_FILE_H
#define DAEMON_WATCHED_FILE_H

#include <sys/stat.h>

#include "base/bytes.h"
#include "base/error.h"

struct watched_file {
    const char *path; /* set by the caller; NULL disables polling */
    struct stat last_checked;
    struct stat last_read;
    uint64_t checked_ms;
};

/* Reads the file into `text`. Call it at startup. Fails if the file is unreadable or has more than
 * `max_bytes` bytes. */
bool watched_file_read(struct watched_file *file, size_t max_bytes, struct buffer *text,
                       struct error *error);

enum watched_file_status {
    WATCHED_FILE_UNCHANGED,
    WATCHED_FILE_CHANGED,    /* `text` has the new content */
    WATCHED_FILE_UNREADABLE, /* the changed file cannot be read; reported once per change */
};

/* Checks the file, at most once per second. A changed file is read only when two consecutive checks
 * find it the same, so that it is not read while it is being written. */
enum watched_file_status watched_file_poll(struct watched_file *file, uint64_t now_ms,
                                           size_t max_bytes, struct buffer *text,
                                           struct error *error);

#endif
