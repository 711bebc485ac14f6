/* checkpoint_sum.h - file helpers shared by the sender and the receiver of a checkpoint. */
#ifndef STORAGE_CHECKPOINT_SUM_H
#define STORAGE_CHECKPOINT_SUM_H

#include "storage/checkpoint.h"

/* Returns "DIR/name". The caller frees it. */
char *checkpoint_path(const char *directory, const char *name);
/* Reads the whole file to compute its size and CRC-32C. */
[[nodiscard]] bool checkpoint_checksum(const struct file_system *files, struct file *file,
                                       const char *path, uint64_t *size, uint32_t *crc,
                                       struct error *error);
/* Returns the listed file with this name, or NULL. */
const struct checkpoint_file *checkpoint_list_find(const struct checkpoint_list *list,
                                                   const char *name);

#endif
