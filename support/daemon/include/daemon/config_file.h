/*
 * config_file.h - splits a configuration file into `name = value` lines. It does not interpret the
 * values.
 *
 * It also accepts a colon instead of the equals sign (as in YAML), a section header with the
 * program's name, and a leading `export` (as in a shell script). The file may have any encoding
 * that text_reader.h detects, and its maximum size is CONFIG_FILE_BYTES. Empty lines and lines that
 * begin with # or ; are skipped.
 *
 * Ownership: returned strings are valid until config_file_close.
 *
 * Errors: the message names the file, the line, the text that was found and the expected form.
 */
#ifndef DAEMON_CONFIG_FILE_H
#define DAEMON_CONFIG_FILE_H

#include "base/bytes.h"
#include "base/error.h"

#define CONFIG_FILE_BYTES ((size_t)64 << 10)

struct config_file {
    const char *path;
    const char *program;
    unsigned line; /* number of the line returned last, starting at 1 */
    /* private */
    struct buffer text;
    char *rest;
};

enum config_outcome { CONFIG_LINE, CONFIG_END, CONFIG_FAILED };

/* Reads the file. `program` is the name of the calling program. `program` and `path` must outlive
 * the struct. After a failure, there is nothing to close. */
[[nodiscard]] bool config_file_open(struct config_file *file, const char *path, const char *program,
                                    struct error *error);
/* Returns the next setting. *value is the whole rest of the line after the equals sign, including
 * any quotes and comment. */
enum config_outcome config_file_next(struct config_file *file, const char **name, char **value,
                                     struct error *error);
void config_file_close(struct config_file *file);

#endif
