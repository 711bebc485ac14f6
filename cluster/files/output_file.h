/*
 * output_file.h - a file that is there when it is complete, and not before: until then it stands
 * beside its place, under its name with ".part", and what was there before stays.
 *
 * What is no plain file (a pipe, a device) is written as it goes.
 */
#ifndef CLUSTER_OUTPUT_FILE_H
#define CLUSTER_OUTPUT_FILE_H

#include <stdio.h>
#include <sys/types.h>

#include "base/bytes.h"
#include "base/error.h"

struct output_file {
    FILE *file;
    char *path;
    char *part; /* NULL: written in place */
};

/* Errors name the file. False: nothing is left to close. */
bool output_file_open(struct output_file *output, const char *path, struct error *error);
/* Syncs it and puts it in its place. False: it could not be written, and is gone. */
bool output_file_finish(struct output_file *output, struct error *error);
/* Removes what there is of it. */
void output_file_abandon(struct output_file *output);

/* All of it at once. `hidden`: a umask, what others may not do with it from the first moment on. */
bool output_file_write(const char *path, struct bytes text, mode_t hidden, struct error *error);

#endif
