/*
 * input_file.c - reads every file through zlib, which passes uncompressed data through unchanged.
 */
#include "input_file.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>
#include <zlib.h>

#include "base/bytes.h"

struct input_file {
    gzFile gz;
};

struct input_file *input_file_open(const char *path, struct error *error)
{
    errno = 0;
    int input = strcmp(path, "-") == 0 ? dup(STDIN_FILENO) : -1;
    gzFile gz = input >= 0 ? gzdopen(input, "rb") : gzopen(path, "rbe");
    if (gz == NULL) {
        error_set(error, "%s", errno != 0 ? strerror(errno) : "out of memory");
        return NULL;
    }
    struct input_file *file = memory_alloc(sizeof *file);
    file->gz = gz;
    return file;
}

long input_file_read(void *user, void *into, size_t size, struct error *error)
{
    struct input_file *file = user;
    int len = gzread(file->gz, into, (unsigned)size);
    int code;
    const char *text = gzerror(file->gz, &code);
    if (len > 0) {
        return len;
    }
    /* gzread reports a truncated stream as a normal end of file. Only Z_BUF_ERROR reveals it. */
    if (len == 0 && code != Z_BUF_ERROR) {
        return 0;
    }
    if (code == Z_BUF_ERROR) {
        error_set(error, "the compressed file is truncated");
    } else {
        error_set(error, "%s", code == Z_ERRNO ? strerror(errno) : text);
    }
    return -1;
}

void input_file_close(struct input_file *file)
{
    if (file != NULL) {
        gzclose_r(file->gz); /* input_file_read has already reported any error */
        free(file);
    }
}
