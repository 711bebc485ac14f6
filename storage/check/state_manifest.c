/*
 * state_manifest.c - checks RocksDB's MANIFEST, the list of the state's tables.
 *
 * The file is a sequence of 32 KiB blocks. A block holds whole records and ends with fewer than
 * seven bytes of padding. A record is a checksum (4 bytes) of its type and data, the length of its
 * data (2), its type (1), and its data.
 */
#include <inttypes.h>

#include "base/codec.h"
#include "base/hash.h"
#include "formats.h"

#define BLOCK_BYTES  32768u
#define HEADER_BYTES 7u

/* Verifies a block's records. Appends their payload to `data`, unless `data` is NULL. */
static bool check_block(struct direct_file *file, uint64_t offset, struct bytes block,
                        struct buffer *data)
{
    struct reader in = reader_of(block);
    while (reader_left(&in) >= HEADER_BYTES) {
        uint64_t record_offset = offset + block.len - reader_left(&in);
        uint32_t stored = read_u32(&in);
        size_t len = read_u16(&in);
        struct bytes record = read_raw(&in, 1 + len); /* the type byte and the data */
        if (in.failed) {
            /* The record is cut short. That is not damage if this is the last, partial block and
             * the file's size has changed, because RocksDB is then still appending the record. */
            return (block.len < BLOCK_BYTES && direct_file_size_has_changed(file)) ||
                   direct_file_fail_damaged(file, "truncated record at offset %" PRIu64,
                                            record_offset);
        }
        if (stored != rocksdb_masked_crc(crc32c(0, record.data, record.len))) {
            return direct_file_fail_damaged(file, "record checksum mismatch at offset %" PRIu64,
                                            record_offset);
        }
        if (data != NULL) {
            buffer_append(data, record.data + 1, len);
        }
    }
    return true;
}

static bool check_blocks(struct direct_file *file, struct file_check *check, uint64_t max_bytes,
                         struct buffer *data)
{
    /* After a restart, check->offset may have been saved for an earlier MANIFEST file. The offset
     * is still usable, because it is at a block boundary. */
    uint64_t end = check->offset + max_bytes;
    while (check->offset < file->size && check->offset < end) {
        uint64_t left = file->size - check->offset;
        uint64_t block_bytes = left < BLOCK_BYTES ? left : BLOCK_BYTES;
        struct bytes block;
        if (!direct_file_read(file, check->offset, block_bytes, &block) ||
            !check_block(file, check->offset, block, data)) {
            return false;
        }
        check->offset += block.len;
    }
    return file->size > 0 || direct_file_fail_damaged(file, "the file is empty");
}

bool check_state_manifest(struct direct_file *file, struct file_check *check, uint64_t max_bytes)
{
    return check_blocks(file, check, max_bytes, NULL);
}

bool read_state_manifest(struct direct_file *file, struct buffer *data)
{
    return check_blocks(file, &(struct file_check){0}, file->size, data);
}
