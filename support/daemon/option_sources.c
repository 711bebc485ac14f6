/*
 * option_sources.c - reads the flags, then the environment, then the file. The first value found
 * for an option is kept.
 */
#include "daemon/option_sources.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "daemon/config_file.h"
#include "daemon/option_value.h"

void option_doubts_add(struct option_doubts *doubts, const char *format, ...)
{
    if (doubts->count < OPTIONS_DOUBTS) {
        va_list arguments;
        va_start(arguments, format);
        struct error *doubt = &doubts->items[doubts->count++];
        vsnprintf(doubt->text, sizeof doubt->text, format, arguments);
        va_end(arguments);
    }
}

void told_set(struct told *told, int option, const char *value, const char *where)
{
    if (told->value[option] == NULL) {
        told->value[option] = memory_strdup(value);
        told->released[option] = memory_strdup(value);
        told->where[option] = memory_strdup(where);
    }
}

char *told_copy(const struct told *told, int option)
{
    const char *text = told->value[option];
    return text != NULL && text[0] != '\0' ? memory_strdup(text) : NULL;
}

void told_free(struct told *told)
{
    for (int i = 0; told->list != NULL && i < told->list->count; i++) {
        free(told->value[i]);
        free(told->released[i]);
        free(told->where[i]);
    }
    *told = (struct told){0};
}

/* Parses the raw `text` and stores it, unless the option is already set. `line` is the line number
 * in the file, or 0 for other sources. */
static bool take(struct told *told, int option, const char *text, const char *where, unsigned line,
                 struct error *error)
{
    struct error why;
    if (told->value[option] != NULL) {
        return true;
    }
    char *value = option_value(text, told->list->rows[option].kind, line > 0, &why);
    if (value == NULL) {
        return error_set(error, "%s: %s", where, why.text);
    }
    told->value[option] = value;
    told->released[option] = option_value_released(text, line > 0);
    told->where[option] = memory_strdup(where);
    told->line[option] = line;
    return true;
}

/* ---- flags ---- */

/* Parses the flag at argv[*at]. Advances *at if the value is the next argument. */
static bool take_flag(struct told *told, int argc, char **argv, int *at, struct error *error)
{
    const char *flag = argv[*at];
    if (strncmp(flag, "--", 2) != 0) {
        return error_set(error, "unexpected argument '%s': options begin with --; see --help",
                         flag);
    }
    size_t len = strcspn(flag, "=");
    int option = option_find(told->list, flag, len);
    if (option < 0) {
        return error_set(error, "unknown option %.*s: see --help", (int)len, flag);
    }
    const char *name = told->list->rows[option].name;
    if (told->value[option] != NULL) {
        return error_set(error, "--%s is specified more than once", name);
    }
    const char *value = flag[len] == '=' ? flag + len + 1 : NULL;
    if (value == NULL) {
        if (*at + 1 == argc) {
            return error_set(error, "--%s needs a value", name);
        }
        value = argv[++*at];
    }
    char where[64];
    snprintf(where, sizeof where, "--%s", name);
    return take(told, option, value, where, 0, error);
}

static enum options_outcome read_flags(struct told *told, int argc, char **argv,
                                       struct error *error)
{
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-h") == 0) {
            return OPTIONS_HELP;
        }
        if (strcmp(argv[i], "--version") == 0) {
            return OPTIONS_VERSION;
        }
        if (strcmp(argv[i], "--check-config") == 0) {
            told->only_check = true;
            continue;
        }
        if (!take_flag(told, argc, argv, &i, error)) {
            return OPTIONS_REFUSED;
        }
    }
    return OPTIONS_RUN;
}

/* ---- the environment ---- */

static bool read_environment(struct told *told, struct error *error)
{
    for (int i = 0; i < told->list->count; i++) {
        char name[64];
        size_t len = (size_t)snprintf(name, sizeof name, "%s", told->list->environment);
        for (const char *c = told->list->rows[i].name; *c != '\0'; c++) {
            name[len++] = *c == '-' ? '_' : (char)toupper((unsigned char)*c);
        }
        name[len] = '\0';
        const char *value = getenv(name);
        if (value != NULL && value[0] != '\0' && !take(told, i, value, name, 0, error)) {
            return false;
        }
    }
    return true;
}

/* ---- the file ---- */

static bool take_line(struct told *told, struct option_doubts *doubts,
                      const struct config_file *file, const char *name, const char *value,
                      struct error *error)
{
    int option = option_find(told->list, name, strlen(name));
    if (option < 0 || option == told->list->config) {
        return error_set(error, "%s:%u: unknown option '%.100s'; see %s --help", file->path,
                         file->line, name, told->list->program);
    }
    if (told->line[option] > 0) {
        option_doubts_add(doubts, "%s:%u: duplicate option %s is ignored; using line %u",
                          file->path, file->line, told->list->rows[option].name,
                          told->line[option]);
    }
    char where[300];
    snprintf(where, sizeof where, "%s:%u: %s", file->path, file->line,
             told->list->rows[option].name);
    return take(told, option, value, where, file->line, error);
}

static bool read_file(struct told *told, struct option_doubts *doubts, const char *path,
                      struct error *error)
{
    struct config_file file;
    const char *name;
    char *value;
    enum config_outcome outcome;
    if (!config_file_open(&file, path, told->list->program, error)) {
        return false;
    }
    while ((outcome = config_file_next(&file, &name, &value, error)) == CONFIG_LINE) {
        if (!take_line(told, doubts, &file, name, value, error)) {
            outcome = CONFIG_FAILED;
            break;
        }
    }
    config_file_close(&file);
    return outcome == CONFIG_END;
}

enum options_outcome told_read(struct told *told, const struct option_list *list,
                               struct option_doubts *doubts, int argc, char **argv,
                               struct error *error)
{
    *told = (struct told){.list = list};
    enum options_outcome outcome = read_flags(told, argc, argv, error);
    if (outcome != OPTIONS_RUN) {
        return outcome;
    }
    bool good = read_environment(told, error) &&
                (told->value[list->config] == NULL ||
                 read_file(told, doubts, told->value[list->config], error));
    return good ? OPTIONS_RUN : OPTIONS_REFUSED;
}
