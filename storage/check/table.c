/*
 * table.c - checks an SST file in RocksDB's block-based format, version 5.
 *
 *   data blocks | filter | index | properties | metaindex | footer
 *
 * Every block is followed by a compression type (1 byte) and a checksum (4 bytes). The footer
 * locates the index and the metaindex, and these locate all other blocks. Only the index needs to
 * be decompressed. The footer has no checksum, but damage to it is still detected: each of its
 * bytes either has a known value or is needed to find or verify a checksummed block.
 *
 * A file is checked in steps. Each step is one call of check_table, which continues at
 * check->offset.
 *
 * In tables that an earlier release (124d93f) wrote, the index and the filter are partitioned: the
 * block that the footer or the metaindex locates is itself an index of the partitions.
 */
#include <inttypes.h>
#include <lz4.h>
#include <stdlib.h>

#include "base/codec.h"
#include "base/hash.h"
#include "formats.h"

#define MAGIC          UINT64_C(0x88e241b785f4cff7)
#define FORMAT_VERSION 5u
#define FOOTER_BYTES   53u
#define HANDLES_BYTES  40u /* in the footer: two block handles, padded with zeros */
#define TRAILER_BYTES  5u

#define CHECKSUM_CRC32C  1u
#define CHECKSUM_XXH3    4u
#define COMPRESSION_NONE 0u
#define COMPRESSION_LZ4  4u

/* RocksDB multiplies the compression type by this constant to mix it into an XXH3 checksum. */
#define XXH3_TYPE_MULTIPLIER 0x6b9083d9U

#define MAX_INDEX_BYTES (256u << 20)
/* Each step rereads the index. To amortize that, a step checks at least this many bytes of data per
 * byte of index, even if that exceeds max_bytes. */
#define DATA_PER_INDEX_BYTE 8u

#define PROPERTIES_KEY            "rocksdb.properties"
#define GLOBAL_SEQNO_KEY          "rocksdb.external_sst_file.global_seqno"
#define INDEX_TYPE_KEY            "rocksdb.block.based.table.index.type"
#define PARTITIONED_FILTER_PREFIX "partitionedfilter."

#define INDEX_TYPE_PARTITIONED 2u

/* The position of a block in the file. */
struct handle {
    uint64_t offset;
    uint64_t size; /* without the trailer */
};

struct table {
    struct direct_file *file;
    uint8_t checksum_type;
    const uint64_t *last_sequence; /* NULL if unknown */
    struct handle metaindex;
    struct handle index;
    bool is_index_partitioned;
};

static struct handle read_handle(struct reader *in)
{
    uint64_t offset = rocksdb_read_varint(in);
    return (struct handle){offset, rocksdb_read_varint(in)};
}

static bool read_footer(struct table *table)
{
    struct direct_file *file = table->file;
    struct bytes footer;
    uint64_t offset = file->size > FOOTER_BYTES ? file->size - FOOTER_BYTES : 0;
    if (!direct_file_read(file, offset, FOOTER_BYTES, &footer)) {
        return false;
    }
    struct reader in = reader_of(footer);
    table->checksum_type = read_u8(&in);
    struct reader handles = reader_of(read_raw(&in, HANDLES_BYTES));
    uint32_t version = read_u32(&in);
    if (read_u64(&in) != MAGIC) {
        return direct_file_fail_damaged(file, "bad table magic number");
    }
    if (version != FORMAT_VERSION) {
        return direct_file_fail_damaged(
            file, "the footer has table format %" PRIu32 " instead of %u", version, FORMAT_VERSION);
    }
    table->metaindex = read_handle(&handles);
    table->index = read_handle(&handles);
    bool is_valid = !handles.failed && (table->checksum_type == CHECKSUM_CRC32C ||
                                        table->checksum_type == CHECKSUM_XXH3);
    while (reader_left(&handles) > 0) {
        if (read_u8(&handles) != 0) {
            is_valid = false; /* the padding must be zeros */
        }
    }
    return is_valid || direct_file_fail_damaged(file, "invalid footer at offset %" PRIu64, offset);
}

/* ---- blocks ---- */

/* Here and in the functions below, `block` includes its trailer. */
static struct bytes contents_of(struct bytes block)
{
    return bytes_of(block.data, block.len - TRAILER_BYTES);
}

static uint8_t compression_of(struct bytes block)
{
    return block.data[block.len - TRAILER_BYTES];
}

static bool verify_checksum(const struct table *table, struct handle handle, struct bytes block)
{
    struct bytes contents = contents_of(block);
    struct reader trailer = reader_of(bytes_of(contents.data + contents.len + 1, 4));
    uint32_t stored = read_u32(&trailer);
    /* Both kinds of checksum also cover the compression type, the byte after the contents. */
    uint32_t computed =
        table->checksum_type == CHECKSUM_XXH3
            ? (uint32_t)hash64_of(contents) ^ (compression_of(block) * XXH3_TYPE_MULTIPLIER)
            : rocksdb_masked_crc(crc32c(0, contents.data, contents.len + 1));
    return stored == computed ||
           direct_file_fail_damaged(table->file,
                                    "block checksum mismatch: stored = %" PRIu32
                                    ", computed = %" PRIu32 ", offset %" PRIu64 ", size %" PRIu64,
                                    stored, computed, handle.offset, handle.size);
}

static bool read_block(const struct table *table, struct handle handle, struct bytes *block)
{
    /* Add the trailer only to a size that fits in the file, because a damaged size could
     * overflow. A larger size is passed on unchanged, and the read reports the damage. */
    uint64_t len = handle.size < table->file->size ? handle.size + TRAILER_BYTES : handle.size;
    return direct_file_read(table->file, handle.offset, len, block);
}

static bool check_block(const struct table *table, struct handle handle, struct bytes *block)
{
    return read_block(table, handle, block) && verify_checksum(table, handle, *block);
}

/* Reports that the table cannot be checked. A block with a valid checksum is exactly as RocksDB
 * wrote it, so a layout that we cannot parse does not indicate damage. */
static bool fail_layout(const struct table *table)
{
    return direct_file_fail_uncheckable(table->file,
                                        "a block has a layout that this release cannot read");
}

/* Checks a block and copies its uncompressed contents. */
static bool load_block(const struct table *table, struct handle handle, struct buffer *out)
{
    struct bytes block;
    if (!check_block(table, handle, &block)) {
        return false;
    }
    if (compression_of(block) == COMPRESSION_NONE) {
        buffer_append_bytes(out, contents_of(block));
        return true;
    }
    struct reader in = reader_of(contents_of(block));
    uint64_t len = rocksdb_read_varint(&in);
    if (compression_of(block) != COMPRESSION_LZ4 || in.failed || len > MAX_INDEX_BYTES) {
        return fail_layout(table);
    }
    char *target = (char *)buffer_reserve(out, (size_t)len);
    int decompressed =
        LZ4_decompress_safe((const char *)in.next, target, (int)reader_left(&in), (int)len);
    if (decompressed != (int)len) {
        return fail_layout(table);
    }
    out->len = (size_t)len;
    return true;
}

/* Returns a reader over a block's entries, which precede the restart array. That array consists of
 * u32 offsets, followed by their number as another u32. */
static struct reader entries_of(struct bytes contents)
{
    struct reader failed_reader = {.failed = true};
    if (contents.len < 4) {
        return failed_reader;
    }
    struct reader count = reader_of(bytes_of(contents.data + contents.len - 4, 4));
    uint64_t restarts_bytes = 4 * ((uint64_t)read_u32(&count) + 1);
    return restarts_bytes <= contents.len
               ? reader_of(bytes_of(contents.data, contents.len - (size_t)restarts_bytes))
               : failed_reader;
}

/* Reads an entry of a meta block. `key` holds the previous key, whose prefix it may share. */
static bool next_entry(struct reader *in, struct buffer *key, struct bytes *value)
{
    if (reader_left(in) == 0) {
        return false;
    }
    uint64_t shared = rocksdb_read_varint(in);
    uint64_t unshared = rocksdb_read_varint(in);
    uint64_t value_len = rocksdb_read_varint(in);
    struct bytes suffix = read_raw(in, (size_t)unshared);
    *value = read_raw(in, (size_t)value_len);
    in->failed = in->failed || shared > key->len;
    if (!in->failed) {
        key->len = (size_t)shared;
        buffer_append_bytes(key, suffix);
    }
    return !in->failed;
}

/* Reads an entry of an index block. In these tables every index entry is stored in full (it is a
 * restart point), so it shares no prefix with the previous key and `shared` must be 0. */
static bool next_handle(struct reader *in, struct handle *handle)
{
    if (reader_left(in) == 0) {
        return false;
    }
    uint64_t shared = rocksdb_read_varint(in);
    read_raw(in, (size_t)rocksdb_read_varint(in)); /* skip the key */
    *handle = read_handle(in);
    in->failed = in->failed || shared != 0;
    return !in->failed;
}

/* Checks a block of an index and appends its entries. */
static bool load_entries(const struct table *table, struct handle handle, struct buffer *entries)
{
    struct buffer contents = {0};
    bool is_loaded = load_block(table, handle, &contents);
    struct reader in = entries_of(buffer_bytes(&contents));
    if (is_loaded && (in.failed || entries->len > MAX_INDEX_BYTES)) {
        is_loaded = fail_layout(table);
    }
    if (is_loaded) {
        buffer_append_bytes(entries, read_raw(&in, reader_left(&in)));
    }
    buffer_free(&contents);
    return is_loaded;
}

/* Checks a top-level index and the partitions that it lists. For a partitioned index, the
 * partitions' entries are appended to `entries`. For a partitioned filter, `entries` is NULL,
 * and only the checksums are verified. */
static bool check_partitions(const struct table *table, struct handle top, struct buffer *entries)
{
    struct buffer partitions = {0};
    struct handle handle;
    struct bytes block;
    bool is_sound = load_entries(table, top, &partitions);
    /* An empty buffer has a NULL pointer, so give the reader an empty string instead. */
    struct bytes listed = partitions.len > 0 ? buffer_bytes(&partitions) : BYTES_LITERAL("");
    struct reader in = reader_of(listed);
    while (is_sound && next_handle(&in, &handle)) {
        is_sound = entries != NULL ? load_entries(table, handle, entries)
                                   : check_block(table, handle, &block);
    }
    buffer_free(&partitions);
    return is_sound && (!in.failed || fail_layout(table));
}

/* ---- meta blocks ---- */

/* Checks the properties block, and notes whether the index is partitioned.
 *
 * When RocksDB ingests a file, it overwrites one property, the global sequence number, without
 * updating the checksum. The checksum is therefore verified on a copy in which that property has
 * its original value, zero.
 *
 * The stored value is checked separately. It must be zero or match the MANIFEST's sequence
 * number for this table (last_sequence). RocksDB refuses to open the table with any other value. */
static bool check_properties(struct table *table, struct handle handle)
{
    struct bytes block;
    if (!read_block(table, handle, &block)) {
        return false;
    }
    uint8_t *copy = memory_copy(block.data, block.len);
    struct buffer key = {0};
    struct bytes value;
    uint64_t sequence = 0;
    struct reader in = entries_of(contents_of(block));
    while (next_entry(&in, &key, &value)) {
        if (bytes_equal(buffer_bytes(&key), bytes_of_string(GLOBAL_SEQNO_KEY))) {
            struct reader number = reader_of(value);
            sequence = read_u64(&number);
            memset(copy + (value.data - block.data), 0, value.len);
        } else if (bytes_equal(buffer_bytes(&key), bytes_of_string(INDEX_TYPE_KEY))) {
            struct reader type = reader_of(value);
            table->is_index_partitioned = read_u32(&type) == INDEX_TYPE_PARTITIONED;
        }
    }
    bool is_sound = verify_checksum(table, handle, bytes_of(copy, block.len));
    buffer_free(&key);
    free(copy);
    if (is_sound && sequence != 0 && table->last_sequence != NULL &&
        sequence != *table->last_sequence) {
        return direct_file_fail_damaged(table->file,
                                        "its sequence number is %" PRIu64 " instead of %" PRIu64,
                                        sequence, *table->last_sequence);
    }
    return is_sound;
}

static bool check_filter(const struct table *table, struct bytes name, struct handle handle)
{
    struct bytes block;
    size_t len = strlen(PARTITIONED_FILTER_PREFIX);
    bool is_partitioned = name.len >= len && memcmp(name.data, PARTITIONED_FILTER_PREFIX, len) == 0;
    return is_partitioned ? check_partitions(table, handle, NULL)
                          : check_block(table, handle, &block);
}

/* Checks the blocks that the metaindex lists. The properties block is checked in every step,
 * because it says whether the index is partitioned. The filter and any other meta blocks are
 * checked only in the first step. */
static bool check_meta_blocks(struct table *table, bool is_first_step)
{
    struct buffer metaindex = {0};
    struct buffer key = {0};
    struct bytes value;
    bool is_sound = load_block(table, table->metaindex, &metaindex);
    struct reader in = entries_of(buffer_bytes(&metaindex));
    while (is_sound && next_entry(&in, &key, &value)) {
        struct reader encoded = reader_of(value);
        struct handle handle = read_handle(&encoded);
        if (encoded.failed) {
            is_sound = fail_layout(table);
        } else if (bytes_equal(buffer_bytes(&key), bytes_of_string(PROPERTIES_KEY))) {
            is_sound = check_properties(table, handle);
        } else if (is_first_step) {
            is_sound = check_filter(table, buffer_bytes(&key), handle);
        }
    }
    is_sound = is_sound && (!in.failed || fail_layout(table));
    buffer_free(&key);
    buffer_free(&metaindex);
    return is_sound;
}

/* ---- data blocks ---- */

/* Checks the data blocks that begin in [*offset, end). `index` holds the index entries without
 * restart arrays. Advances *offset to the next unchecked block, or to the file's size if there
 * is none. */
static bool check_data_blocks(const struct table *table, struct bytes index, uint64_t *offset,
                              uint64_t end)
{
    struct reader in = reader_of(index);
    struct handle handle;
    struct bytes block;
    while (next_handle(&in, &handle)) {
        if (handle.offset >= end) {
            *offset = handle.offset;
            return true;
        }
        if (handle.offset >= *offset && !check_block(table, handle, &block)) {
            return false;
        }
    }
    *offset = table->file->size;
    return !in.failed || fail_layout(table);
}

/* Checks the index, and appends its entries to `entries`. */
static bool load_index(const struct table *table, struct buffer *entries)
{
    if (table->is_index_partitioned) {
        return check_partitions(table, table->index, entries);
    }
    return load_entries(table, table->index, entries);
}

bool check_table(struct direct_file *file, struct file_check *check, uint64_t max_bytes)
{
    struct table table = {.file = file,
                          .last_sequence = check->has_last_sequence ? &check->last_sequence : NULL};
    struct buffer index = {0};
    bool is_sound = read_footer(&table) && check_meta_blocks(&table, check->offset == 0) &&
                    load_index(&table, &index);
    if (is_sound) {
        uint64_t min_bytes = DATA_PER_INDEX_BYTE * (uint64_t)index.len;
        uint64_t end = check->offset + (max_bytes > min_bytes ? max_bytes : min_bytes);
        is_sound = check_data_blocks(&table, buffer_bytes(&index), &check->offset, end);
    }
    buffer_free(&index);
    return is_sound;
}
