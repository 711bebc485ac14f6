/*
 * backup.h - encodes and decodes a backup's description, a file that is stored next to the state's
 * files (base/backup_layout.h). The format is permanent: every later release must read it.
 * tests/integration/backups has a sample of each released format.
 *
 * These functions do no I/O. Decoding fails if the input is not a description, or has a newer
 * format.
 */
#ifndef STORAGE_BACKUP_H
#define STORAGE_BACKUP_H

#include "storage/checkpoint.h"

struct backup_description {
    uint64_t cluster_id;
    uint64_t node_id; /* the node that provided the state */
    uint64_t index;   /* the last log entry included in the backup */
    int64_t taken_ms; /* Unix time, by that node's clock */
    struct checkpoint_list list;
};

void backup_description_encode(const struct backup_description *description, struct buffer *out);
/* The caller frees description->list, even after a failure. */
[[nodiscard]] bool backup_description_decode(struct bytes encoded,
                                             struct backup_description *description,
                                             struct error *error);

#endif
