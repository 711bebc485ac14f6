/*
 * base_verify.c - reads a base backup from the archive and verifies it at two levels. The archive's
 * checksums show that the objects have not changed since they were written. The database's own
 * checksums show that the files were intact when they were copied.
 *
 * Verification needs no disk space, and holds one chunk in memory at a time. The check of a table
 * file reads its end first and then the rest in order, so about one chunk per table is downloaded
 * twice.
 */
#include "archive/base.h"
#include "backend.h"
#include "storage/copy_check.h"

struct file_reader {
    struct archive_store *store;
    const struct archive_file *file;
    struct buffer data;
    size_t loaded_chunk;       /* index of the chunk in `data`, or SIZE_MAX */
    size_t checksummed_chunks; /* how many chunks `crc` covers */
    uint32_t crc;
};

static bool refuse_mismatch(const struct file_reader *reader, struct error *error)
{
    return error_refuse(error, ERROR_DAMAGED,
                        "the chunks of %s in %s do not match the base backup's manifest",
                        reader->file->name, archive_store_name(reader->store));
}

/* Loads a chunk into reader->data. Chunks may be loaded in any order, but the CRC must be computed
 * in file order, so a chunk is added to the CRC only if it directly follows the chunks that the CRC
 * already covers. */
static bool load_chunk(struct file_reader *reader, size_t chunk, struct error *error)
{
    const atomic_bool *cancelled = reader->store->cancelled;
    if (cancelled != NULL && atomic_load(cancelled)) {
        return error_set(error, "reading it was cancelled");
    }
    if (reader->loaded_chunk != chunk) {
        reader->loaded_chunk = SIZE_MAX;
        if (!archive_chunk_get(reader->store, reader->file->chunks[chunk], &reader->data, error)) {
            return false;
        }
        if (reader->data.len != archive_chunk_size(reader->file->size, chunk)) {
            return refuse_mismatch(reader, error);
        }
        reader->loaded_chunk = chunk;
    }
    if (reader->checksummed_chunks == chunk) {
        reader->crc = crc32c(reader->crc, reader->data.data, reader->data.len);
        reader->checksummed_chunks++;
    }
    return true;
}

static bool read_range(void *context, uint64_t offset, uint8_t *out, size_t len,
                       struct error *error)
{
    struct file_reader *reader = context;
    while (len > 0) {
        size_t start = (size_t)(offset % ARCHIVE_CHUNK_BYTES);
        if (!load_chunk(reader, (size_t)(offset / ARCHIVE_CHUNK_BYTES), error)) {
            return false;
        }
        size_t count = reader->data.len - start < len ? reader->data.len - start : len;
        memcpy(out, reader->data.data + start, count);
        out += count;
        offset += count;
        len -= count;
    }
    return true;
}

/* Verifies the database's CURRENT file, which has no checksum. It must contain the name of the
 * MANIFEST and a newline. */
static bool check_current(const struct archive_manifest *manifest, struct bytes content,
                          struct error *error)
{
    for (size_t i = 0; i < manifest->file_count; i++) {
        const char *name = manifest->files[i].name;
        size_t len = strlen(name);
        if (copy_check_is_manifest(name) && content.len == len + 1 &&
            memcmp(content.data, name, len) == 0 && content.data[len] == '\n') {
            return true;
        }
    }
    return error_refuse(error, ERROR_DAMAGED, "CURRENT is damaged: it does not name the MANIFEST");
}

static bool verify_file(struct archive_store *store, const struct archive_manifest *manifest,
                        const struct archive_file *file, struct copy_check *check,
                        struct error *error)
{
    struct file_reader reader = {.store = store, .file = file, .loaded_chunk = SIZE_MAX};
    const struct copied_file copied = {file->name, file->size, read_range, &reader};
    enum check_result result = copy_check_file(check, &copied, error);
    bool is_intact = result == CHECK_SOUND;
    if (result == CHECK_DAMAGED) {
        error->kind = ERROR_DAMAGED;
    }
    /* Complete the CRC with the chunks that the check did not read in order. */
    while (is_intact && reader.checksummed_chunks < archive_chunk_count(file->size)) {
        is_intact = load_chunk(&reader, reader.checksummed_chunks, error);
    }
    is_intact = is_intact && (reader.crc == file->crc || refuse_mismatch(&reader, error)) &&
                (strcmp(file->name, "CURRENT") != 0 ||
                 check_current(manifest, buffer_bytes(&reader.data), error));
    buffer_free(&reader.data);
    return is_intact;
}

bool archive_base_verify(struct archive_store *store, struct archive_manifest *manifest,
                         archive_count_bytes count, void *context, struct error *error)
{
    struct copy_check check = {0};
    bool is_intact = true;
    bool is_readable = true;
    /* The loop makes two passes over the files. The first checks the database's MANIFEST, which
     * describes the tables. The second checks all other files. */
    for (size_t i = 0; is_readable && i < 2 * manifest->file_count; i++) {
        struct archive_file *file = &manifest->files[i % manifest->file_count];
        bool is_first_pass = i < manifest->file_count;
        bool is_manifest = copy_check_is_manifest(file->name);
        struct error failure;
        /* The MANIFEST is read even if it is already verified, because the check of the tables
         * needs its contents. */
        if (is_manifest != is_first_pass || (file->is_verified && !is_manifest)) {
            continue;
        }
        file->is_verified = verify_file(store, manifest, file, &check, &failure);
        if (!file->is_verified) {
            is_readable = failure.kind == ERROR_DAMAGED;
            /* Keep the error of the first damaged file. A read failure replaces that error, because
             * it ends the verification. */
            if (is_intact || !is_readable) {
                *error = failure;
            }
            is_intact = false;
        }
        if (count != NULL) {
            count(context, file->size);
        }
    }
    copy_check_free(&check);
    return is_intact;
}
