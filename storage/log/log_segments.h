/*
 * log_segments.h - names, lists and removes the log's segment files.
 *
 * Recovery rejects a gap in the segment numbers. Segments are therefore removed only from one end
 * of the log, and each removal is durable before the next begins. A crash then cannot leave a gap.
 *
 * Threads: there is no locking. Two threads may work on opposite ends of the log.
 */
#ifndef STORAGE_LOG_SEGMENTS_H
#define STORAGE_LOG_SEGMENTS_H

#include "storage/file.h"

struct log_segments {
    uint64_t *numbers; /* ascending; the caller frees it, even after a failure */
    size_t count;
    size_t capacity;
};

/* Returns a path such as "DIR/0000000000000001.log". The caller frees it. */
char *log_segment_path(const char *directory, uint64_t segment);

/* Lists the segments in the directory, ignoring other files. */
[[nodiscard]] bool log_segments_list(const struct file_system *files, const char *directory,
                                     struct log_segments *segments, struct error *error);
/* Returns true if the directory can be listed, and lacks the segment. */
bool log_segment_is_missing(const struct file_system *files, const char *directory,
                            uint64_t segment);

/* Removes the segments from `from` to `to` inclusive, in that order, which may be descending. */
[[nodiscard]] bool log_segments_remove(const struct file_system *files, const char *directory,
                                       uint64_t from, uint64_t to, struct error *error);
/* Removes segments in ascending order, and frees their disk space gradually so that concurrent
 * appends are not delayed. This is slower than log_segments_remove. *bytes gets the total size
 * removed. */
[[nodiscard]] bool log_segments_trim(const struct file_system *files, const char *directory,
                                     uint64_t from, uint64_t to, uint64_t *bytes,
                                     struct error *error);

#endif
