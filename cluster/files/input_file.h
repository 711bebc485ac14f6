/*
 * input_file.h - reads an input file, which may be compressed with gzip. The path "-" means
 * standard input.
 *
 * Error messages do not include the file name. The caller adds it.
 */
#ifndef CLUSTER_INPUT_FILE_H
#define CLUSTER_INPUT_FILE_H

#include <stddef.h>

#include "base/error.h"

struct input_file;

struct input_file *input_file_open(const char *path, struct error *error);
/* A text_source whose `user` is the input_file. Fails if a compressed file is truncated or
 * corrupt. */
long input_file_read(void *user, void *into, size_t size, struct error *error);
void input_file_close(struct input_file *file); /* accepts NULL */

#endif
