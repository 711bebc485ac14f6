/* output_file.c - writes a file atomically, by writing PATH.part and renaming it to PATH. A
 * destination that is not a regular file, such as a pipe, is written directly. */
#include "output_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "gzip_stream.h"

static bool fail(const char *path, struct error *error)
{
    return error_set(error, "%.300s: %s", path, strerror(errno));
}

static void clear(struct output_file *output)
{
    free(output->path);
    free(output->part);
    *output = (struct output_file){.file = NULL};
}

/* Returns the path with symbolic links resolved, so that the rename replaces a link's target and
 * not the link. The caller frees the result. */
static char *resolve_path(const char *path)
{
    char *resolved = realpath(path, NULL);
    return resolved != NULL ? resolved : memory_strdup(path);
}

bool output_file_open(struct output_file *output, const char *path, struct error *error)
{
    struct stat status;
    bool in_place = stat(path, &status) == 0 && !S_ISREG(status.st_mode);
    *output = (struct output_file){.path = resolve_path(path)};
    if (!in_place) {
        struct buffer part = {0};
        buffer_printf(&part, "%s.part", output->path);
        buffer_append(&part, "", 1);
        output->part = (char *)part.data;
    }
    output->file = fopen(in_place ? output->path : output->part, "we");
    if (output->file == NULL) {
        fail(path, error);
        clear(output);
        return false;
    }
    return true;
}

bool output_file_compress(struct output_file *output, struct error *error)
{
    FILE *compressing = gzip_stream_open(fileno(output->file));
    if (compressing == NULL) {
        fail(output->path, error);
        output_file_abandon(output);
        return false;
    }
    output->underlying = output->file;
    output->file = compressing;
    return true;
}

FILE *output_file_open_scratch(const struct output_file *output, struct error *error)
{
    if (output->part == nullptr) {
        error_set(error, "%.300s is not a regular file, which this format needs", output->path);
        return nullptr;
    }
    struct buffer path = {};
    buffer_printf(&path, "%s.XXXXXX", output->path);
    buffer_append(&path, "", 1);
    int fd = mkostemp((char *)path.data, O_CLOEXEC);
    FILE *file = fd >= 0 && unlink((char *)path.data) == 0 ? fdopen(fd, "w+") : nullptr;
    if (file == nullptr) {
        fail(output->path, error);
        if (fd >= 0) {
            close(fd);
        }
    }
    buffer_free(&path);
    return file;
}

/* Closes the compressing stream, if any, which writes the end of its data. */
static bool end_compression(struct output_file *output)
{
    FILE *compressing = output->file;
    if (output->underlying == NULL) {
        return true;
    }
    output->file = output->underlying;
    output->underlying = NULL;
    return fclose(compressing) == 0;
}

static bool flush_and_sync(struct output_file *output, struct error *error)
{
    if (fflush(output->file) != 0) {
        return fail(output->path, error);
    }
    if (ferror(output->file)) {
        /* A stream records that an earlier write failed, but not its errno. */
        return error_set(error, "%.300s: a write failed; check the free disk space", output->path);
    }
    return (end_compression(output) &&
            (output->part == NULL || fsync(fileno(output->file)) == 0)) ||
           fail(output->path, error);
}

bool output_file_finish(struct output_file *output, struct error *error)
{
    if (!flush_and_sync(output, error)) {
        output_file_abandon(output);
        return false;
    }
    bool written = fclose(output->file) == 0 &&
                   (output->part == NULL || rename(output->part, output->path) == 0);
    if (!written) {
        fail(output->path, error);
        if (output->part != NULL) {
            unlink(output->part);
        }
    }
    clear(output);
    return written;
}

void output_file_abandon(struct output_file *output)
{
    fclose(output->file);
    if (output->underlying != NULL) {
        fclose(output->underlying);
    }
    if (output->part != NULL) {
        unlink(output->part);
    }
    clear(output);
}

bool output_file_write(const char *path, struct bytes text, mode_t umask_bits, struct error *error)
{
    struct output_file output;
    mode_t before = umask(umask_bits);
    bool opened = output_file_open(&output, path, error);
    umask(before);
    if (!opened) {
        return false;
    }
    if (fwrite(text.data, 1, text.len, output.file) != text.len) {
        error_set(error, "cannot write %s: %s", path, strerror(errno));
        output_file_abandon(&output);
        return false;
    }
    return output_file_finish(&output, error);
}
