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
    /* Reads a range that lies within the file. If it fails with ERROR_DAMAGED, the file is reported
     * as damaged. */
    bool (*read)(void *context, uint64_t offset, uint8_t *out, size_t len, struct error *error);
    void *context;
};

/* The tables (SST files) listed in the state's MANIFEST. Zero-initialize. */
struct copy_check {
    struct buffer tables;
};

bool copy_check_is_manifest(const char *name);
/* Verifies one file. Pass the MANIFEST before the tables. No checksum in a table covers the table's
 * sequence number, so that number is compared with the one in the MANIFEST. A file that has no
 * checksums is reported as sound without being read. One call checks the whole file, so the result
 * is never CHECK_MORE. */
enum check_result copy_check_file(struct copy_check *check, const struct copied_file *file,
                                  struct error *error);
void copy_check_free(struct copy_check *check);

#endif
