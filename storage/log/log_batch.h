/*
 * log_batch.h - encodes and decodes a batch, which is a group of log entries that are written
 * together. An invalid batch is classified as torn (incompletely written) or damaged.
 *
 * All integers are little-endian. A batch begins at a multiple of LOG_BATCH_ALIGNMENT. The header's
 * fields are shown with their byte offsets.
 *
 *   header, 64 bytes            0 magic u32, 4 format u16, 6 zero u16, 8 cluster id u64,
 *                              16 segment u64, 24 number u64, 32 first index u64, 40 count u32,
 *                              44 length u32 (of the batch, header and padding included),
 *                              48 previous crc u32, 52 crc u32, 56 header crc u32, 60 mark u32
 *   entries, count times        term u64, length u32, type u8, zero u8 x 3, then the bytes
 *   padding, 1 to 64 bytes      zeros, then the end mark
 *
 * The header's `mark` and the one-byte end mark are constants without zero bytes.
 *
 * `crc` is the CRC-32C of bytes 0..51 and of everything after the header. It is seeded with
 * `previous crc`, the crc of the preceding batch (0 for the first batch). This ties each batch to
 * its predecessor. Because the header stores the seed, a batch can still be verified on its own.
 * `header crc` is the CRC-32C of bytes 0..55.
 *
 * Torn batches are recognized as follows:
 * - A batch is written once, over zeros (log_recovery.c ensures this), so unwritten bytes are zero.
 * - We assume that an interrupted write stores either some whole 512-byte sectors, in any order, or
 *   a prefix of the data. A header never straddles two sectors.
 * - Three bytes of a complete batch are never zero: the header's first byte, the header's last
 *   byte, and the end mark.
 * An invalid batch can therefore be torn only if one of those three bytes, or a whole sector, reads
 * as zero. The same holds for a torn batch that recovery has partly zeroed.
 *
 * If none of these reads as zero but a checksum is wrong, the batch was changed after it was
 * written. That is damage, even in the last batch. Two kinds of damage to the last batch cannot be
 * distinguished from a torn write: a sector that has been zeroed, and a bit flip in a batch whose
 * data contains a whole sector of zeros.
 */
#ifndef STORAGE_LOG_BATCH_H
#define STORAGE_LOG_BATCH_H

#include "base/bytes.h"
#include "storage/log_store.h"

#define LOG_BATCH_FORMAT       1
#define LOG_BATCH_ALIGNMENT    64u
#define LOG_BATCH_HEADER_BYTES 64u
#define LOG_ENTRY_HEADER_BYTES 16u
#define LOG_SECTOR_BYTES       512u

struct log_batch_header {
    uint16_t format;
    uint64_t cluster_id;
    uint64_t segment;
    uint64_t number;
    uint64_t first_index;
    uint32_t count; /* number of entries */
    uint32_t length;
    uint32_t previous_crc;
    uint32_t crc;
};

/* These build a batch in `out`. log_batch_begin clears the buffer, and log_batch_add appends an
 * entry. log_batch_seal pads the batch, sets header->length and header->crc, and writes the
 * header. */
void log_batch_begin(struct buffer *out);
void log_batch_add(struct buffer *out, const struct log_record *record);
void log_batch_seal(struct buffer *out, struct log_batch_header *header);
/* log_batch_length returns the length that the batch in `out` would have if it were sealed now.
 * log_batch_length_with returns that length after adding one more entry with data_bytes of data. */
size_t log_batch_length(const struct buffer *out);
size_t log_batch_length_with(const struct buffer *out, size_t data_bytes);

enum log_batch_status {
    LOG_BATCH_VALID,
    LOG_BATCH_TORN,         /* never written, or the write was interrupted */
    LOG_BATCH_DAMAGED,      /* written completely, but changed afterwards */
    LOG_BATCH_OTHER_FORMAT, /* intact header with an unknown format */
};

/* Decodes and verifies only the header, the first LOG_BATCH_HEADER_BYTES of `input`. */
enum log_batch_status log_batch_read_header(struct bytes input, struct log_batch_header *header);
/* Verifies a whole batch. `input` may be longer than the batch. If it is shorter, the missing bytes
 * count as zeros. `offset` is the batch's position in its file, which determines the sector
 * boundaries. */
enum log_batch_status log_batch_read(struct bytes input, uint64_t offset,
                                     struct log_batch_header *header);

/* An iterator over the entries of a valid batch. The records point into the batch. log_batch_next
 * returns false at the end. It also returns false, and sets `failed`, if an entry is malformed,
 * which cannot happen in a batch from log_batch_seal. */
struct log_batch_entries {
    struct bytes rest;
    uint64_t next_index;
    uint32_t left;
    bool failed;
};
struct log_batch_entries log_batch_entries_of(struct bytes batch,
                                              const struct log_batch_header *header);
bool log_batch_next(struct log_batch_entries *entries, struct log_record *record);

#endif
