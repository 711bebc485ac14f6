/*
 * formats.h - the functions that verify a file, one for each file format. A file is verified in
 * several steps (storage/file_check.h), and each call performs one step.
 *
 * Each function advances check->offset, which reaches the file's size once the whole file has been
 * verified. On failure, it returns false and sets file->failure.
 */
#ifndef STORAGE_CHECK_FORMATS_H
#define STORAGE_CHECK_FORMATS_H

#include "base/codec.h"
#include "direct_file.h"

bool check_table(struct direct_file *file, struct file_check *check, uint64_t max_bytes);
bool check_state_manifest(struct direct_file *file, struct file_check *check, uint64_t max_bytes);
bool check_log_segment(struct direct_file *file, struct file_check *check, uint64_t max_bytes);

/* Verifies a whole MANIFEST, and appends the payload of its records to `data`. */
bool read_state_manifest(struct direct_file *file, struct buffer *data);

/* Reads a varint: seven bits per byte, lowest bits first. The high bit is set in every byte but the
 * last. */
static inline uint64_t rocksdb_read_varint(struct reader *in)
{
    uint64_t value = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
        uint8_t byte = read_u8(in);
        value |= (uint64_t)(byte & 0x7f) << shift;
        if (byte < 0x80) {
            return value;
        }
    }
    in->failed = true;
    return 0;
}

/* RocksDB rotates a CRC and adds a constant before storing it, because a CRC over data that
 * contains plain CRCs is weak. */
static inline uint32_t rocksdb_masked_crc(uint32_t crc)
{
    return ((crc >> 15) | (crc << 17)) + 0xa282ead8U;
}

#endif
