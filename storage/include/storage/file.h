/*
 * file.h - the file system interface used by the log, the manifest and the data directory.
 *
 * These modules make no system calls of their own, so the simulator can run them unchanged.
 * file_system_posix is the real implementation. The simulator's (tests/lib/sim_files.h) can lose,
 * tear and fail writes.
 *
 * Ownership: a struct file belongs to its file system until it is closed. Paths need to be valid
 * only during the call. Offsets and sizes are in bytes.
 *
 * Threads: each struct file is used by one thread at a time. Different files, and calls that take a
 * path, may be used from any thread.
 *
 * Errors: a failed call returns false or NULL. The error names the path, the operation and the
 * errno message. Only EINTR is retried, because the disk's contents are unknown after a failed
 * write or sync.
 */
#ifndef STORAGE_FILE_H
#define STORAGE_FILE_H

#include "base/bytes.h"
#include "base/error.h"

struct file; /* opaque; defined by each implementation */

struct file_system {
    void *context;
    /* Opens a file for reading and writing. Creates a missing file if `create` is set. Returns NULL
     * on failure. */
    struct file *(*open)(void *context, const char *path, bool create, struct error *error);
    void (*close)(struct file *file);
    /* Closes a large file that has been removed. Frees its disk space in steps, so that other
     * writers are not stalled. This takes half a second for a log segment on a slow disk. */
    void (*close_gently)(struct file *file);
    bool (*size)(struct file *file, uint64_t *size, struct error *error);
    /* Makes the file at least this long with blocks allocated; new bytes read as zero. */
    bool (*allocate)(struct file *file, uint64_t size, struct error *error);
    /* Reads up to `len` bytes. *got is less than `len` only at the end of the file. */
    bool (*read)(struct file *file, uint64_t offset, void *data, size_t len, size_t *got,
                 struct error *error);
    bool (*write)(struct file *file, uint64_t offset, const void *data, size_t len,
                  struct error *error);
    /* Makes everything written to the file, and its size, durable. */
    bool (*sync)(struct file *file, struct error *error);
    /* Locks the file exclusively until it is closed. Fails immediately if another process holds the
     * lock, and names that process if it is known. */
    bool (*lock)(struct file *file, struct error *error);
    /* Calls `visit` for each name in the directory, in no particular order, until it returns
     * false. */
    bool (*list)(void *context, const char *directory,
                 bool (*visit)(void *context, const char *name), void *visit_context,
                 struct error *error);
    bool (*remove)(void *context, const char *path, struct error *error);
    /* Removes a directory and all of its contents. */
    bool (*remove_tree)(void *context, const char *path, struct error *error);
    bool (*rename)(void *context, const char *from, const char *to, struct error *error);
    /* Creates a directory, but not its parents. Succeeds if the directory already exists. */
    bool (*make_directory)(void *context, const char *path, struct error *error);
    /* Makes creations, renames and removals in the directory durable. */
    bool (*sync_directory)(void *context, const char *directory, struct error *error);
    /* Gets the free space of the file system that contains the directory. */
    bool (*free_bytes)(void *context, const char *directory, uint64_t *bytes, struct error *error);
};

extern const struct file_system file_system_posix;
/* A variant that needs no write access. It implements only `open` (without `create`), `close`,
 * `size` and `read`. */
extern const struct file_system file_system_posix_read_only;

#endif
