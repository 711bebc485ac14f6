/*
 * log_mark.h - a small file that records a recent end of the Raft log.
 *
 * The log alone cannot show that its end is missing, because batches that have been zeroed look
 * like space that was never written. Comparing the log with the mark detects this loss. The mark is
 * written after the entries that it names are durable, so it is never ahead of an intact log.
 * Commits never wait for it.
 *
 * The file has two slots of 4 KiB, which are overwritten alternately. An update therefore changes
 * no file system metadata, and a torn write leaves the previous mark intact. The layout of a slot,
 * with byte offsets, is little-endian:
 *
 *   0 crc u32, 4 format u32, 8 incarnation u64, 16 sequence u64, 24 index u64, 32 term u64,
 *   40 batch u64
 *
 * crc is the CRC-32C of bytes 4 to 47. The incarnation identifies the node's data directory. The
 * valid slot with the higher sequence is the current one. Earlier releases ignore the file.
 *
 * Threads: one at a time. Errors: after a failed write or sync, the node must stop.
 */
#ifndef STORAGE_LOG_MARK_H
#define STORAGE_LOG_MARK_H

#include "storage/log_store.h"

struct log_mark;

/* Opens the mark in a data directory, and creates the file if it is missing. *found is all zeros if
 * no slot is valid for this incarnation. The mark that was found is durable when this returns. */
struct log_mark *log_mark_open(const struct file_system *files, const char *directory,
                               uint64_t incarnation, struct log_end *found, struct error *error);
/* Reads the mark without creating or changing the file. *found is all zeros if the file is missing
 * or has no valid slot for this incarnation. */
[[nodiscard]] bool log_mark_read(const struct file_system *files, const char *directory,
                                 uint64_t incarnation, struct log_end *found, struct error *error);
void log_mark_close(struct log_mark *mark); /* NULL is allowed */

/* Stores `end` as the new mark, even if it is earlier than the current mark. The new mark is
 * durable when this returns true. */
[[nodiscard]] bool log_mark_store(struct log_mark *mark, struct log_end end, struct error *error);

/* Returns how many marks this incarnation has stored, or 0 if no slot was valid. */
uint64_t log_mark_sequence(const struct log_mark *mark);
/* The number of slots that were valid when the mark was opened: 0, 1 or 2. */
unsigned log_mark_valid_slots(const struct log_mark *mark);

/* True if a log that ends at `end` has lost entries since it reached `marked`. */
bool log_mark_shows_loss(struct log_end marked, struct log_end end);

#endif
