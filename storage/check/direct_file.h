/*
 * direct_file.h - reads a file from the disk, bypassing the page cache, for a check
 * (storage/file_check.h). The struct also records the outcome of the check.
 */
#ifndef STORAGE_CHECK_DIRECT_FILE_H
#define STORAGE_CHECK_DIRECT_FILE_H

#include "base/bytes.h"
#include "storage/copy_check.h"

struct direct_file {
    const char *path;
    uint64_t size;             /* size when the file was opened */
    uint64_t read_bytes;       /* total bytes read so far */
    enum check_result failure; /* set when a call returns false */
    struct error *error;

    const struct copied_file *copy; /* if not NULL, read instead of `fd` */
    int fd;
    bool is_direct;  /* `fd` was opened with O_DIRECT */
    uint8_t *window; /* read buffer, aligned for O_DIRECT */
    size_t window_capacity;
    size_t window_len;
    uint64_t window_offset;
};

/* Opens a file. `path` and `error` must outlive `file`. Call direct_file_close even if opening
 * fails. */
[[nodiscard]] bool direct_file_open(struct direct_file *file, const char *path,
                                    struct error *error);
/* Like direct_file_open, for a file that is not on a local disk and is read through copy->read. */
void direct_file_open_copy(struct direct_file *file, const struct copied_file *copy,
                           struct error *error);
void direct_file_close(struct direct_file *file);
/* Returns a view of exactly `len` bytes, valid until the next read. Reads ahead. */
bool direct_file_read(struct direct_file *file, uint64_t offset, uint64_t len, struct bytes *data);
/* Returns true if the file's size has changed since it was opened. */
bool direct_file_size_has_changed(const struct direct_file *file);

/* These record that the file is damaged, or that it cannot be checked. Both return false. */
bool direct_file_fail_damaged(struct direct_file *file, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
bool direct_file_fail_uncheckable(struct direct_file *file, const char *reason);

#endif
