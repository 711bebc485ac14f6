/*
 * output_file.h - writes a file atomically. The data goes to PATH.part, which is renamed to PATH
 * when it is complete. Until then, an existing file at PATH is unchanged.
 *
 * A destination that is not a regular file, such as a pipe or a device, is written directly.
 */
#ifndef CLUSTER_OUTPUT_FILE_H
#define CLUSTER_OUTPUT_FILE_H

#include <stdio.h>
#include <sys/types.h>

#include "base/bytes.h"
#include "base/error.h"

struct output_file {
    FILE *file;       /* the stream to write to */
    FILE *underlying; /* the file itself if `file` compresses, and otherwise NULL */
    char *path;
    char *part; /* the temporary path; NULL if the destination is written directly */
};

/* Opens the file. On failure, returns false with an error that names the file, and leaves nothing
 * to close. */
[[nodiscard]] bool output_file_open(struct output_file *output, const char *path,
                                    struct error *error);
/* Compresses everything that is written with gzip. Call it before the first write. On failure,
 * abandons the file and returns false. */
[[nodiscard]] bool output_file_compress(struct output_file *output, struct error *error);
/* Opens a nameless file for writing and reading beside the output, where it takes disk space and
 * not, as in some temporary directories, memory. The output must be a regular file. */
FILE *output_file_open_scratch(const struct output_file *output, struct error *error);
/* Syncs, closes and renames the file. On failure, removes the temporary file and returns false. */
[[nodiscard]] bool output_file_finish(struct output_file *output, struct error *error);
/* Closes the file and removes the temporary file. */
void output_file_abandon(struct output_file *output);

/* Writes a whole file in one call. `umask_bits` is the umask with which the file is created, so the
 * file never has wider permissions. */
[[nodiscard]] bool output_file_write(const char *path, struct bytes text, mode_t umask_bits,
                                     struct error *error);

#endif
