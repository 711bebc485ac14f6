/*
 * config_file.h - the lines of a configuration file: `name = value`.
 *
 * Also read: a colon for the equals sign, as in YAML; a section of the program's name; `export` in
 * front, as in a shell's file; every encoding that text_reader.h knows. Empty lines and those that
 * begin with # or ; are skipped. What a value means is not judged here.
 *
 * Ownership: a line's strings live until config_file_close. Bounds: CONFIG_FILE_BYTES.
 * Errors: one line that names file, line, what was found and the right form.
 */
#ifndef DAEMON_CONFIG_FILE_H
#define DAEMON_CONFIG_FILE_H

#include "base/bytes.h"
#include "base/error.h"

#define CONFIG_FILE_BYTES ((size_t)64 << 10)

struct config_file {
    const char *path;
    const char *program;
    unsigned line; /* of what config_file_next gave last; from 1 */
    /* private */
    struct buffer text;
    char *rest;
};

enum config_outcome { CONFIG_LINE, CONFIG_END, CONFIG_FAILED };

/* `path` and `program`, who reads it, must outlive the file. False: nothing is left to close. */
bool config_file_open(struct config_file *file, const char *path, const char *program,
                      struct error *error);
/* The value is what follows the equals sign to the end of the line, comments and quotes included.
 */
enum config_outcome config_file_next(struct config_file *file, const char **name, char **value,
                                     struct error *error);
void config_file_close(struct config_file *file);

#endif
