/*
 * direct_file.h - a file that is read from the disk rather than from the page cache, for a check
 * (storage/file_check.h). It also records the outcome of that check.
 */
#ifndef STORAGE_CHECK_DIRECT_FILE_H
#define STORAGE_CHECK_DIRECT_FILE_H

#include "base/bytes.h"
#include "storage/copy_check.h"

struct direct_file {
    const char *path;
    uint64_t size; /* when it was opened */
    uint64_t read_bytes;
    enum check_result failure; /* after a call has returned false */
    struct error *error;

    const struct copied_file *copy; /* read instead of `fd`; NULL: a local file */
    int fd;
    bool is_direct;
    uint8_t *window; /* aligned */
    size_t window_capacity;
    size_t window_len;
    uint64_t window_offset;
};

/* `path` and `error` must outlive the file. Close it even if this fails. */
bool direct_file_open(struct direct_file *file, const char *path, struct error *error);
void direct_file_open_copy(struct direct_file *file, const struct copied_file *copy,
                           struct error *error);
void direct_file_close(struct direct_file *file);
/* Returns a view of exactly `len` bytes, valid until the next read. Reads ahead. */
bool direct_file_read(struct direct_file *file, uint64_t offset, uint64_t len, struct bytes *data);
/* Whether the file's size has changed since it was opened. */
bool direct_file_has_grown(const struct direct_file *file);

/* Record that the file is damaged, or that it cannot be checked. Both return false. */
bool direct_file_damaged(struct direct_file *file, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
bool direct_file_unchecked(struct direct_file *file, const char *reason);

#endif
