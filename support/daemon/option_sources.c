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
#include <strings.h>

#include "base/bytes.h"
#include "daemon/config_file.h"
#include "daemon/option_value.h"

void option_warnings_add(struct option_warnings *warnings, const char *format, ...)
{
    if (warnings->count < MAX_OPTION_WARNINGS) {
        va_list arguments;
        va_start(arguments, format);
        struct error *warning = &warnings->items[warnings->count++];
        vsnprintf(warning->text, sizeof warning->text, format, arguments);
        va_end(arguments);
    }
}

void raw_options_set_default(struct raw_options *raw_options, int option, const char *value,
                             const char *where)
{
    if (raw_options->value[option] == NULL) {
        raw_options->value[option] = memory_strdup(value);
        raw_options->legacy_value[option] = memory_strdup(value);
        raw_options->where[option] = memory_strdup(where);
    }
}

char *raw_options_copy(const struct raw_options *raw_options, int option)
{
    const char *text = raw_options->value[option];
    return text != NULL && text[0] != '\0' ? memory_strdup(text) : NULL;
}

void raw_options_free(struct raw_options *raw_options)
{
    for (int i = 0; raw_options->list != NULL && i < raw_options->list->count; i++) {
        free(raw_options->value[i]);
        free(raw_options->legacy_value[i]);
        free(raw_options->where[i]);
    }
    *raw_options = (struct raw_options){0};
}

/* Parses the raw `text` and stores it, unless the option is already set. `line` is the line number
 * in the file, or 0 for other sources. */
static bool store_option(struct raw_options *raw_options, int option, const char *text,
                         const char *where, unsigned line, struct error *error)
{
    struct error why;
    if (raw_options->value[option] != NULL) {
        return true;
    }
    char *value = option_value(text, raw_options->list->rows[option].kind, line > 0, &why);
    if (value == NULL) {
        return error_set(error, "%s: %s", where, why.text);
    }
    raw_options->value[option] = value;
    raw_options->legacy_value[option] = option_value_legacy(text, line > 0);
    raw_options->where[option] = memory_strdup(where);
    raw_options->line[option] = line;
    return true;
}

/* ---- flags ---- */

/* Parses the flag at argv[*at]. Advances *at if the value is the next argument. */
static bool parse_flag(struct raw_options *raw_options, int argc, char **argv, int *at,
                       struct error *error)
{
    const char *flag = argv[*at];
    if (strncmp(flag, "--", 2) != 0) {
        return error_set(error, "unexpected argument '%s': options begin with --; see --help",
                         flag);
    }
    size_t len = strcspn(flag, "=");
    int option = option_find(raw_options->list, flag, len);
    if (option < 0) {
        return error_set(error, "unknown option %.*s: see --help", (int)len, flag);
    }
    const char *name = raw_options->list->rows[option].name;
    if (raw_options->value[option] != NULL) {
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
    return store_option(raw_options, option, value, where, 0, error);
}

static enum options_outcome read_flags(struct raw_options *raw_options, int argc, char **argv,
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
            raw_options->only_check = true;
            continue;
        }
        if (!parse_flag(raw_options, argc, argv, &i, error)) {
            return OPTIONS_REFUSED;
        }
    }
    return OPTIONS_RUN;
}

/* ---- the environment ---- */

static bool read_environment(struct raw_options *raw_options, struct error *error)
{
    for (int i = 0; i < raw_options->list->count; i++) {
        char name[64];
        size_t len = (size_t)snprintf(name, sizeof name, "%s", raw_options->list->environment);
        for (const char *c = raw_options->list->rows[i].name; *c != '\0'; c++) {
            name[len++] = *c == '-' ? '_' : (char)toupper((unsigned char)*c);
        }
        name[len] = '\0';
        const char *value = getenv(name);
        if (value != NULL && value[0] != '\0' &&
            !store_option(raw_options, i, value, name, 0, error)) {
            return false;
        }
    }
    return true;
}

/* ---- the file ---- */

/* Compares a line with the option's first line, whose text is in *first. This covers lines that
 * a flag or a variable overrides. */
static void note_conflict(struct raw_options *raw_options, int option, const char **first,
                          const char *text, unsigned line)
{
    if (*first == NULL) {
        *first = text;
        return;
    }
    struct error malformed;
    enum option_kind kind = raw_options->list->rows[option].kind;
    char *earlier = option_value(*first, kind, true, &malformed);
    char *later = option_value(text, kind, true, &malformed);
    if (earlier == NULL || later == NULL || strcasecmp(earlier, later) != 0) {
        raw_options->conflicting_line[option] = line;
    }
    free(earlier);
    free(later);
}

static bool store_file_line(struct raw_options *raw_options, struct option_warnings *warnings,
                            const struct config_file *file, const char **first_texts,
                            const char *name, const char *value, struct error *error)
{
    int option = option_find(raw_options->list, name, strlen(name));
    if (option < 0 || option == raw_options->list->config) {
        return error_set(error, "%s:%u: unknown option '%.100s'; see %s --help", file->path,
                         file->line, name, raw_options->list->program);
    }
    note_conflict(raw_options, option, &first_texts[option], value, file->line);
    if (raw_options->line[option] > 0) {
        option_warnings_add(warnings, "%s:%u: duplicate option %s is ignored; using line %u",
                            file->path, file->line, raw_options->list->rows[option].name,
                            raw_options->line[option]);
    }
    char where[300];
    snprintf(where, sizeof where, "%s:%u: %s", file->path, file->line,
             raw_options->list->rows[option].name);
    return store_option(raw_options, option, value, where, file->line, error);
}

static bool read_file(struct raw_options *raw_options, struct option_warnings *warnings,
                      const char *path, struct error *error)
{
    struct config_file file;
    const char *name;
    char *value;
    const char *first_texts[MAX_OPTION_ROWS] = {0};
    enum config_outcome outcome;
    if (!config_file_open(&file, path, raw_options->list->program, error)) {
        return false;
    }
    while ((outcome = config_file_next(&file, &name, &value, error)) == CONFIG_LINE) {
        if (!store_file_line(raw_options, warnings, &file, first_texts, name, value, error)) {
            outcome = CONFIG_FAILED;
            break;
        }
    }
    config_file_close(&file);
    return outcome == CONFIG_END;
}

enum options_outcome raw_options_read(struct raw_options *raw_options,
                                      const struct option_list *list,
                                      struct option_warnings *warnings, int argc, char **argv,
                                      struct error *error)
{
    *raw_options = (struct raw_options){.list = list};
    enum options_outcome outcome = read_flags(raw_options, argc, argv, error);
    if (outcome != OPTIONS_RUN) {
        return outcome;
    }
    bool ok = read_environment(raw_options, error) &&
              (raw_options->value[list->config] == NULL ||
               read_file(raw_options, warnings, raw_options->value[list->config], error));
    return ok ? OPTIONS_RUN : OPTIONS_REFUSED;
}
