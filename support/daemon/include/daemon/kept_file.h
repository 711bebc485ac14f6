/*
 * kept_file.h - polls a small file and rereads it when it has changed.
 *
 * Threads: one at a time.
 */
#ifndef DAEMON_KEPT_FILE_H
#define DAEMON_KEPT_FILE_H

#include <sys/stat.h>

#include "base/bytes.h"
#include "base/error.h"

struct kept_file {
    const char *path; /* set by the caller; NULL disables polling */
    struct stat seen;
    struct stat used;
    uint64_t looked_ms;
};

/* Reads the file into `text`. Call it at startup. Fails if the file is unreadable or has more than
 * `most` bytes. */
bool kept_file_read(struct kept_file *file, size_t most, struct buffer *text, struct error *error);

enum kept_news {
    KEPT_AS_IT_WAS,
    KEPT_CHANGED, /* `text` has the new content */
    KEPT_LOST,    /* the changed file cannot be read; reported once per change */
};

/* Checks the file, at most once per second. A changed file is read only when two consecutive checks
 * find it the same, so that it is not read while it is being written. */
enum kept_news kept_file_look(struct kept_file *file, uint64_t now_ms, size_t most,
                              struct buffer *text, struct error *error);

#endif
