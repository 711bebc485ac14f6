/*
 * input_file.h - the bytes of a file that a verb reads: plain, compressed with gzip, or standard
 * input ("-").
 *
 * Errors: one line without the name of the file; the caller puts it in front.
 */
#ifndef CLUSTER_INPUT_FILE_H
#define CLUSTER_INPUT_FILE_H

#include <stddef.h>

#include "base/error.h"

struct input_file;

struct input_file *input_file_open(const char *path, struct error *error);
/* A text_source whose `user` is the file. A compressed file that is cut short or damaged fails. */
long input_file_read(void *user, void *into, size_t size, struct error *error);
void input_file_close(struct input_file *file); /* NULL is fine */

#endif
