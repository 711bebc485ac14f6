/*
 * copy_check.h - verifies RocksDB's own checksums in a copy of a state that is not on a local disk,
 * such as a base backup in an archive. It needs neither RocksDB nor the rest of the storage
 * library.
 */
#ifndef STORAGE_COPY_CHECK_H
#define STORAGE_COPY_CHECK_H

#include "base/bytes.h"
#include "storage/file_check.h"

struct copied_file {
    const char *name;
    uint64_t size;
    /* Reads a range that lies within the file. The kind ERROR_DAMAGED makes the file damaged. */
    bool (*read)(void *context, uint64_t offset, uint8_t *out, size_t len, struct error *error);
    void *context;
};

/* What the state's MANIFEST says about its tables. Zero-initialize. */
struct copy_check {
    struct buffer tables;
};

bool copy_check_is_manifest(const char *name);
/* Check the MANIFEST first: it has the eight bytes of each table that no checksum covers. A file
 * without checksums is sound, and is not read. Never returns CHECK_MORE. */
enum check_result copy_check_file(struct copy_check *check, const struct copied_file *file,
                                  struct error *error);
void copy_check_free(struct copy_check *check);

#endif
