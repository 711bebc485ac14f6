/*
 * config_file.c - reads the whole configuration file into memory, and returns one line at a time.
 *
 * It fails if the file is unreadable, too large or not text, if a line has neither an equals sign
 * nor a colon, or if a section belongs to another program.
 */
#include "daemon/config_file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/shown_path.h"
#include "base/text_reader.h"
#include "daemon/option_value.h"

/* A word of at least this length is treated as a secret and is not repeated in errors. Option
 * names are shorter, whereas generated tokens and the lines of a PEM key are longer. */
#define MIN_SECRET_BYTES 40

static long read_stream(void *user, void *into, size_t size, struct error *error)
{
    FILE *stream = user;
    errno = 0;
    size_t len = fread(into, 1, size, stream);
    if (len == 0 && ferror(stream) != 0) {
        error_set(error, "%s", errno != 0 ? strerror(errno) : "read error");
        return -1;
    }
    return (long)len;
}

static bool read_all(struct buffer *text, FILE *stream, struct error *error)
{
    struct text_reader *reader = text_reader_open(read_stream, stream, NULL, error);
    long len = 1;
    /* Read up to one byte more than the limit, to detect a file that is too large. */
    while (len > 0 && text->len <= CONFIG_FILE_BYTES) {
        uint8_t *end = buffer_reserve(text, CONFIG_FILE_BYTES + 1);
        len = text_reader_read(reader, end, CONFIG_FILE_BYTES + 1 - text->len, error);
        text->len += len > 0 ? (size_t)len : 0;
    }
    text_reader_close(reader);
    if (len < 0) {
        return false;
    }
    if (text->len > CONFIG_FILE_BYTES) {
        return error_set(error, "the file is larger than 64 KiB");
    }
    if (text->len > 0 && memchr(text->data, '\0', text->len) != NULL) {
        return error_set(error, "the file contains a NUL byte");
    }
    buffer_append(text, "", 1);
    return true;
}

bool config_file_open(struct config_file *file, const char *path, const char *program,
                      struct error *error)
{
    *file = (struct config_file){.path = path, .program = program};
    FILE *stream = fopen(path, "re");
    bool done = stream != NULL ? read_all(&file->text, stream, error)
                               : error_set(error, "%s", strerror(errno));
    if (stream != NULL) {
        fclose(stream);
    }
    if (!done) {
        buffer_free(&file->text);
        return error_wrap(error, "cannot read the configuration file %s", shown_path(path));
    }
    file->rest = (char *)file->text.data;
    return true;
}

void config_file_close(struct config_file *file)
{
    buffer_free(&file->text);
}

/* Lines end in LF, CRLF or CR. */
static char *next_line(struct config_file *file)
{
    char *line = file->rest;
    if (line == NULL) {
        return NULL;
    }
    file->line++;
    size_t len = strcspn(line, "\r\n");
    char end = line[len];
    line[len] = '\0';
    file->rest = end == '\0' ? NULL : line + len + 1;
    if (end == '\r' && *file->rest == '\n') {
        file->rest++;
    }
    return option_trim(line);
}

static bool is_own_section(const struct config_file *file, const char *line)
{
    size_t len = strlen(file->program);
    return strcasecmp(line, "[holdfast]") == 0 ||
           (line[0] == '[' && strncasecmp(line + 1, file->program, len) == 0 &&
            strcmp(line + 1 + len, "]") == 0);
}

/* Splits the line into name and value at the first equals sign or colon. */
static bool split(struct config_file *file, char *line, const char **name, char **value,
                  struct error *error)
{
    size_t len = strcspn(line, "=:");
    if (line[0] == '[') {
        return error_set(error,
                         "%s:%u: sections such as '%s' are not supported; use one file per %s",
                         file->path, file->line, line, file->program);
    }
    /* If the text before the separator is one long word, it may be a secret. This error
     * therefore does not repeat the text. */
    if (len >= MIN_SECRET_BYTES && strcspn(line, " \t") >= len) {
        return error_set(error,
                         "%s:%u: expected `name = value`, found what may be a token or a key; put "
                         "it into a file of its own",
                         file->path, file->line);
    }
    if (line[len] == '\0') {
        return error_set(error, "%s:%u: expected `name = value`, found '%.100s'", file->path,
                         file->line, line);
    }
    line[len] = '\0';
    size_t export_len = strlen("export ");
    bool is_exported = strncmp(line, "export ", export_len) == 0;
    *name = option_trim(is_exported ? line + export_len : line);
    *value = line + len + 1;
    return true;
}

enum config_outcome config_file_next(struct config_file *file, const char **name, char **value,
                                     struct error *error)
{
    char *line;
    do {
        line = next_line(file);
    } while (line != NULL &&
             (*line == '\0' || *line == '#' || *line == ';' || is_own_section(file, line)));
    if (line == NULL) {
        return CONFIG_END;
    }
    return split(file, line, name, value, error) ? CONFIG_LINE : CONFIG_FAILED;
}
