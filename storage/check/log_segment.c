/*
 * log_segment.c - checks a segment of the Raft log (log_batch.h has the layout).
 *
 * The first written_bytes of the file must be valid batches. The remainder may hold superseded
 * batches, followed by zeros. Recovery reads that remainder, so it is checked too, unless the
 * segment is still being appended to.
 */
#include <inttypes.h>

#include "formats.h"
#include "log/log_batch.h"

static bool check_next_batch(struct direct_file *file, struct file_check *check)
{
    static const uint8_t zeros[LOG_BATCH_ALIGNMENT];
    struct log_batch_header header;
    struct bytes data;
    uint64_t offset = check->offset;
    uint64_t left = file->size - offset;
    /* Read one alignment unit, which is also the size of a batch header. */
    uint64_t header_bytes = left < sizeof zeros ? left : sizeof zeros;
    if (!direct_file_read(file, offset, header_bytes, &data)) {
        return false;
    }
    /* Zeros after the written part are unused space. */
    if (offset >= check->written_bytes && memcmp(data.data, zeros, data.len) == 0) {
        check->offset += data.len;
        return true;
    }
    if (log_batch_read_header(data, &header) != LOG_BATCH_VALID) {
        return direct_file_fail_damaged(file, "invalid batch header at offset %" PRIu64, offset);
    }
    if (!direct_file_read(file, offset, header.length, &data)) {
        return false;
    }
    if (log_batch_read(data, offset, &header) != LOG_BATCH_VALID) {
        return direct_file_fail_damaged(
            file, "batch checksum mismatch at offset %" PRIu64 ", entries %" PRIu64 " to %" PRIu64,
            offset, header.first_index, header.first_index + header.count - 1);
    }
    check->offset += header.length;
    return true;
}

bool check_log_segment(struct direct_file *file, struct file_check *check, uint64_t max_bytes)
{
    if (file->size < check->written_bytes) {
        return direct_file_fail_damaged(
            file, "the file has %" PRIu64 " bytes, but %" PRIu64 " were written", file->size,
            check->written_bytes);
    }
    uint64_t end = check->is_growing ? check->written_bytes : file->size;
    uint64_t step_end = check->offset + max_bytes;
    while (check->offset < end && check->offset < step_end) {
        if (!check_next_batch(file, check)) {
            return false;
        }
    }
    /* Mark the check as complete, even if the remainder of a growing segment was skipped. */
    if (check->offset >= end) {
        check->offset = file->size;
    }
    return true;
}
