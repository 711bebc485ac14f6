/*
 * base.h - base backups in an archive. A manifest lists the files of a node's state. The files are
 * stored in chunks that are named by their hash, so base backups share unchanged data.
 *
 * Errors are reported as described in store.h.
 */
#ifndef ARCHIVE_BASE_H
#define ARCHIVE_BASE_H

#include "archive/catalog.h"
#include "base/hash.h"
#include "base/limits.h"

#define ARCHIVE_CHUNK_BYTES (8u << 20) /* only a file's last chunk can be smaller */

struct archive_file {
    char name[LIMIT_CHECKPOINT_NAME_BYTES + 1];
    uint64_t size;
    uint32_t crc; /* CRC-32C of the whole file */
    /* The node's fingerprint of an immutable file, or 0 if the file has none. Two files with the
     * same identity are treated as the same file. */
    struct hash128 identity;
    struct hash128 *chunks; /* the hashes of its archive_chunk_count(size) chunks */
    bool is_verified;       /* set by archive_base_verify; not stored in the manifest */
};

struct archive_manifest {
    struct buffer description;  /* the node's backup description (storage/backup.h) */
    struct archive_file *files; /* in the same order as in the description */
    size_t file_count;
};

static inline size_t archive_chunk_count(uint64_t file_size)
{
    return (size_t)((file_size + ARCHIVE_CHUNK_BYTES - 1) / ARCHIVE_CHUNK_BYTES);
}

static inline size_t archive_chunk_size(uint64_t file_size, size_t chunk)
{
    uint64_t left = file_size - (uint64_t)chunk * ARCHIVE_CHUNK_BYTES;
    return left < ARCHIVE_CHUNK_BYTES ? (size_t)left : ARCHIVE_CHUNK_BYTES;
}

/* Downloads and decodes a base backup's manifest. The caller frees it, even after a failure. */
[[nodiscard]] bool archive_manifest_load(struct archive_store *store, uint64_t timeline,
                                         const struct archive_base *base,
                                         struct archive_manifest *manifest, struct error *error);
void archive_manifest_free(struct archive_manifest *manifest);

/* Receives the bytes of all files in order. A piece is never empty, and never spans two files. */
typedef bool (*archive_consume_bytes)(void *context, struct bytes data, struct error *error);
/* Downloads every file, verifies its size and CRC against the manifest, and passes its bytes to
 * `consume`. */
[[nodiscard]] bool archive_base_read(struct archive_store *store,
                                     const struct archive_manifest *manifest,
                                     archive_consume_bytes consume, void *context,
                                     struct error *error);

typedef void (*archive_count_bytes)(void *context, uint64_t bytes);
/* Downloads each file that is not yet verified, and verifies both the archive's checksums and the
 * database's own. If a file is damaged, continues with the other files and then fails with the
 * first error. `count` receives the size of each file that was checked, and may be NULL. */
[[nodiscard]] bool archive_base_verify(struct archive_store *store,
                                       struct archive_manifest *manifest, archive_count_bytes count,
                                       void *context, struct error *error);

/* ---- chunks ---- */

/* Downloads a chunk, replacing the contents of `data`. */
[[nodiscard]] bool archive_chunk_get(struct archive_store *store, struct hash128 hash,
                                     struct buffer *data, struct error *error);
[[nodiscard]] bool archive_chunk_put(struct archive_store *store, struct hash128 hash,
                                     struct bytes data, struct error *error);

struct archive_chunk {
    struct hash128 hash;
    uint64_t size; /* object size, including the trailer */
    int64_t written_ms;
    bool is_marked; /* this flag and is_released are for the caller's use */
    bool is_released;
};

struct archive_chunks {
    struct archive_chunk *items; /* sorted by hash */
    size_t count;
};

/* Lists all chunks in the archive. The caller frees the list, even after a failure. */
[[nodiscard]] bool archive_chunks_list(struct archive_store *store, struct archive_chunks *chunks,
                                       struct error *error);
void archive_chunks_free(struct archive_chunks *chunks);
struct archive_chunk *archive_chunks_find(const struct archive_chunks *chunks, struct hash128 hash);
/* Fails with ERROR_DAMAGED unless every chunk of the file is listed with the right size. */
[[nodiscard]] bool archive_chunks_require(const struct archive_chunks *chunks,
                                          const struct archive_file *file, struct error *error);

/* Completes a base backup by storing its manifest, after checking that all its chunks exist. */
[[nodiscard]] bool archive_base_commit(struct archive_store *store, uint64_t timeline,
                                       const struct archive_base *base,
                                       const struct archive_manifest *manifest,
                                       struct error *error);

#endif
