/*
 * base.c - the manifests and chunks of base backups.
 *
 * Manifest format (little-endian): the description (u32 length, then bytes) and the number of files
 * (u32). Then, for each file: its name (u16 length, then bytes), size (u64), CRC (u32), identity,
 * and the hash of each chunk.
 */
#include "archive/base.h"

#include <inttypes.h>

#include "arrays.h"
#include "base/codec.h"
#include "names.h"

static void write_hash(struct buffer *out, struct hash128 hash)
{
    write_u64(out, hash.low);
    write_u64(out, hash.high);
}

static struct hash128 read_hash(struct reader *in)
{
    uint64_t low = read_u64(in);
    return (struct hash128){.low = low, .high = read_u64(in)};
}

/* ---- manifests ---- */

static bool decode_file(struct reader *in, struct archive_file *file)
{
    struct bytes name = read_bytes16(in);
    file->size = read_u64(in);
    file->crc = read_u32(in);
    file->identity = read_hash(in);
    if (in->failed || name.len == 0 || name.len > LIMIT_CHECKPOINT_NAME_BYTES ||
        file->size > LIMIT_CHECKPOINT_BYTES) {
        return false;
    }
    memcpy(file->name, name.data, name.len);
    size_t count = archive_chunk_count(file->size);
    /* The spare element avoids an allocation of zero bytes for an empty file. */
    file->chunks = memory_zalloc((count + 1) * sizeof *file->chunks);
    for (size_t i = 0; i < count; i++) {
        file->chunks[i] = read_hash(in);
    }
    return !in->failed;
}

static bool decode_manifest(struct bytes content, struct archive_manifest *manifest)
{
    struct reader in = reader_of(content);
    buffer_append_bytes(&manifest->description, read_bytes32(&in));
    uint32_t count = read_u32(&in);
    if (count == 0 || count > LIMIT_CHECKPOINT_FILES) {
        return false;
    }
    manifest->files = memory_zalloc(count * sizeof *manifest->files);
    while (manifest->file_count < count) {
        if (!decode_file(&in, &manifest->files[manifest->file_count++])) {
            return false;
        }
    }
    return reader_finished(&in);
}

static void encode_manifest(const struct archive_manifest *manifest, struct buffer *out)
{
    write_bytes32(out, buffer_bytes(&manifest->description));
    write_u32(out, (uint32_t)manifest->file_count);
    for (size_t i = 0; i < manifest->file_count; i++) {
        const struct archive_file *file = &manifest->files[i];
        write_bytes16(out, bytes_of_string(file->name));
        write_u64(out, file->size);
        write_u32(out, file->crc);
        write_hash(out, file->identity);
        for (size_t chunk = 0; chunk < archive_chunk_count(file->size); chunk++) {
            write_hash(out, file->chunks[chunk]);
        }
    }
}

bool archive_manifest_load(struct archive_store *store, uint64_t timeline,
                           const struct archive_base *base, struct archive_manifest *manifest,
                           struct error *error)
{
    object_name name;
    struct buffer content = {0};
    *manifest = (struct archive_manifest){0};
    bool loaded = archive_store_get(store, name_of_base(timeline, base, name), &content, error) &&
                  (decode_manifest(buffer_bytes(&content), manifest) ||
                   error_refuse(error, ERROR_DAMAGED, "%s/%s is not a valid manifest",
                                archive_store_name(store), name));
    buffer_free(&content);
    return loaded;
}

void archive_manifest_free(struct archive_manifest *manifest)
{
    for (size_t i = 0; i < manifest->file_count; i++) {
        free(manifest->files[i].chunks);
    }
    free(manifest->files);
    buffer_free(&manifest->description);
    *manifest = (struct archive_manifest){0};
}

bool archive_base_commit(struct archive_store *store, uint64_t timeline,
                         const struct archive_base *base, const struct archive_manifest *manifest,
                         struct error *error)
{
    object_name name;
    struct archive_chunks chunks;
    struct buffer content = {0};
    bool complete = archive_chunks_list(store, &chunks, error);
    for (size_t i = 0; complete && i < manifest->file_count; i++) {
        complete = archive_chunks_require(&chunks, &manifest->files[i], error);
    }
    encode_manifest(manifest, &content);
    bool stored = complete && archive_store_put(store, name_of_base(timeline, base, name),
                                                buffer_bytes(&content), error);
    buffer_free(&content);
    archive_chunks_free(&chunks);
    return stored;
}

/* ---- chunks ---- */

bool archive_chunk_get(struct archive_store *store, struct hash128 hash, struct buffer *data,
                       struct error *error)
{
    object_name name;
    return archive_store_get(store, name_of_chunk(hash, name), data, error);
}

bool archive_chunk_put(struct archive_store *store, struct hash128 hash, struct bytes data,
                       struct error *error)
{
    object_name name;
    return archive_store_put(store, name_of_chunk(hash, name), data, error);
}

static bool read_file(struct archive_store *store, const struct archive_file *file,
                      struct buffer *data, archive_consume_bytes consume, void *context,
                      struct error *error)
{
    uint32_t crc = 0;
    size_t count = archive_chunk_count(file->size);
    for (size_t i = 0; i < count; i++) {
        if (!archive_chunk_get(store, file->chunks[i], data, error)) {
            return false;
        }
        crc = crc32c(crc, data->data, data->len);
        bool is_last = i + 1 == count;
        if (data->len != archive_chunk_size(file->size, i) || (is_last && crc != file->crc)) {
            return error_refuse(error, ERROR_DAMAGED,
                                "the chunks of %s in %s do not match the base backup's manifest",
                                file->name, archive_store_name(store));
        }
        if (!consume(context, buffer_bytes(data), error)) {
            return false;
        }
    }
    return true;
}

bool archive_base_read(struct archive_store *store, const struct archive_manifest *manifest,
                       archive_consume_bytes consume, void *context, struct error *error)
{
    struct buffer data = {0};
    bool is_read = true;
    for (size_t i = 0; is_read && i < manifest->file_count; i++) {
        is_read = read_file(store, &manifest->files[i], &data, consume, context, error);
    }
    buffer_free(&data);
    return is_read;
}

static int compare_chunks(const void *left, const void *right)
{
    struct hash128 a = ((const struct archive_chunk *)left)->hash;
    struct hash128 b = ((const struct archive_chunk *)right)->hash;
    return a.high != b.high ? compare_u64(a.high, b.high) : compare_u64(a.low, b.low);
}

static bool add_chunk(void *context, const struct archive_object *object, struct error *error)
{
    struct archive_chunks *chunks = context;
    struct archive_chunk chunk = {.size = object->size, .written_ms = object->written_ms};
    if (chunks->count == MAX_LISTED_OBJECTS) {
        return error_set(error, "the archive has more than %u chunks", MAX_LISTED_OBJECTS);
    }
    if (parse_chunk(object->name, &chunk.hash)) {
        chunks->items = array_grow(chunks->items, chunks->count, sizeof chunk);
        chunks->items[chunks->count++] = chunk;
    }
    return true;
}

bool archive_chunks_list(struct archive_store *store, struct archive_chunks *chunks,
                         struct error *error)
{
    *chunks = (struct archive_chunks){0};
    bool listed = archive_store_list(store, FOLDER_CHUNKS, add_chunk, chunks, error);
    array_sort(chunks->items, chunks->count, sizeof *chunks->items, compare_chunks);
    return listed;
}

void archive_chunks_free(struct archive_chunks *chunks)
{
    free(chunks->items);
    *chunks = (struct archive_chunks){0};
}

struct archive_chunk *archive_chunks_find(const struct archive_chunks *chunks, struct hash128 hash)
{
    const struct archive_chunk key = {.hash = hash};
    return chunks->count == 0
               ? NULL
               : bsearch(&key, chunks->items, chunks->count, sizeof key, compare_chunks);
}

bool archive_chunks_require(const struct archive_chunks *chunks, const struct archive_file *file,
                            struct error *error)
{
    object_name name;
    for (size_t i = 0; i < archive_chunk_count(file->size); i++) {
        const struct archive_chunk *chunk = archive_chunks_find(chunks, file->chunks[i]);
        if (chunk == NULL ||
            chunk->size != archive_chunk_size(file->size, i) + ARCHIVE_TRAILER_BYTES) {
            return error_refuse(error, ERROR_DAMAGED, "%s, a part of %s, %s",
                                name_of_chunk(file->chunks[i], name), file->name,
                                chunk == NULL ? "is missing" : "is truncated or damaged");
        }
    }
    return true;
}
