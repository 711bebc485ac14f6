/*
 * note.h - notes: small, checksummed files in a data directory (data_directory_store_note). These
 * are the fields of a note, each with its byte offset:
 *
 *   0 crc u32, 4 format u32, 8 cluster id u64, 16 incarnation u64, 24 length u32, 28 content
 *
 * crc is the CRC-32C of everything after it, up to the end of the content. A note is written to
 * "<name>.new", synced and renamed, so a crash leaves the old note or the new one.
 */
#ifndef STORAGE_NOTE_H
#define STORAGE_NOTE_H

#include "storage/file.h"

struct note_location {
    const struct file_system *files;
    const char *directory;
    const char *name;
    uint64_t cluster_id; /* together with `incarnation`, identifies the directory's owner */
    uint64_t incarnation;
};

[[nodiscard]] bool note_store(const struct note_location *location, struct bytes content,
                              struct error *error);
/* Appends the note's content to `content`. Sets *found to false if the note is missing or invalid.
 * Returns false only on an I/O error. */
[[nodiscard]] bool note_load(const struct note_location *location, struct buffer *content,
                             bool *found, struct error *error);

#endif
