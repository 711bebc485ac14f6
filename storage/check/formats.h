/*
 * formats.h - one step of a check (storage/file_check.h) for each file format.
 *
 * Each function advances check->offset, to the file's size once the whole file is sound. It returns
 * false with the outcome recorded in the file.
 */
#ifndef STORAGE_CHECK_FORMATS_H
#define STORAGE_CHECK_FORMATS_H

#include "direct_file.h"

bool check_table(struct direct_file *file, struct file_check *check, uint64_t max_bytes);
bool check_state_manifest(struct direct_file *file, struct file_check *check, uint64_t max_bytes);
bool check_log_segment(struct direct_file *file, struct file_check *check, uint64_t max_bytes);

/* RocksDB stores a CRC rotated and offset, so that data which embeds CRCs still checks well. */
static inline uint32_t rocksdb_masked_crc(uint32_t crc)
{
    return ((crc >> 15) | (crc << 17)) + 0xa282ead8U;
}

#endif
