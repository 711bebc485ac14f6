/*
 * kept_file.h - a small file whose text counts as it is now: looked at now and then, and read anew
 * when it has changed.
 *
 * Threads: one at a time.
 */
#ifndef DAEMON_KEPT_FILE_H
#define DAEMON_KEPT_FILE_H

#include <sys/stat.h>

#include "base/bytes.h"
#include "base/error.h"

struct kept_file {
    const char *path; /* set by the owner; NULL: there is none, and never news */
    struct stat seen;
    struct stat used;
    uint64_t looked_ms;
};

/* At the start. False: why it can't be read, or that it has more bytes than it may. */
bool kept_file_read(struct kept_file *file, size_t most, struct buffer *text, struct error *error);

enum kept_news {
    KEPT_AS_IT_WAS,
    KEPT_CHANGED, /* and this is what it says */
    KEPT_LOST,    /* it can't be read any more, and why: said once */
};

/* At most once a second. A file that is being written is taken when it has not changed since the
 * last look. */
enum kept_news kept_file_look(struct kept_file *file, uint64_t now_ms, size_t most,
                              struct buffer *text, struct error *error);

#endif
