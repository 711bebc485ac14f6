/*
 * data_path.c - resolves a data path without changing anything on disk. Errors such as an
 * inaccessible directory are left to the startup code, which reports them in more detail.
 */
#include "data_path.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/bytes.h"
#include "storage/data_directory.h"

static bool is_directory(const char *path)
{
    struct stat found;
    return stat(path, &found) == 0 && S_ISDIR(found.st_mode);
}

/* Returns true if `path` is the data directory of node `node_id`, or of any node if `node_id` is
 * 0. */
static bool is_data_directory_of(const char *path, uint64_t node_id)
{
    struct data_owner owner;
    struct error ignored;
    return is_directory(path) && data_directory_owner(&file_system_posix, path, &owner, &ignored) &&
           (node_id == 0 || owner.node_id == node_id);
}

/* Expands a leading ~ or the first $NAME or ${NAME} as a shell would, for use in an error message.
 * Returns false if the path contains none of them. */
static bool expand_path(const char *path, char *expanded, size_t size)
{
    if (path[0] == '~') {
        const char *home = getenv("HOME");
        bool is_own_home = path[1] == '/' || path[1] == '\0';
        snprintf(expanded, size, "%s%s", is_own_home && home != NULL ? home : "/home/...",
                 path + strcspn(path, "/"));
        return true;
    }
    for (const char *at = strchr(path, '$'); at != NULL; at = strchr(at + 1, '$')) {
        bool in_braces = at[1] == '{';
        const char *name = in_braces ? at + 2 : at + 1;
        char variable[64];
        size_t len = strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");
        if (len > 0 && len < sizeof variable && !isdigit((unsigned char)*name)) {
            snprintf(variable, sizeof variable, "%.*s", (int)len, name);
            const char *found = getenv(variable);
            const char *rest = in_braces && name[len] == '}' ? name + len + 1 : name + len;
            snprintf(expanded, size, "%.*s%s%s", (int)(at - path), path,
                     found != NULL ? found : "...", rest);
            return true;
        }
    }
    return false;
}

char *data_path_find(const char *value, const char *legacy_path, uint64_t node_id,
                     struct error *warning, struct error *why)
{
    char expanded[300];
    warning->text[0] = '\0';
    if (is_directory(value)) {
        return memory_strdup(value);
    }
    if (strcmp(value, legacy_path) != 0 && is_data_directory_of(legacy_path, node_id)) {
        error_set(warning,
                  "using the data in %.150s, where the first release stored it, instead of %.150s. "
                  "Rename the directory, or set the option to its actual path",
                  legacy_path, value);
        return memory_strdup(legacy_path);
    }
    /* The first release treated every '#' as the start of a comment. Now a '#' without a space
     * before it is part of the path, which the user may not intend. */
    size_t len = strlen(legacy_path);
    if (strncmp(value, legacy_path, len) == 0 && value[len] == '#') {
        error_set(
            warning,
            "the directory %.200s is new; if # is meant to start a comment, put a space before it",
            value);
    }
    if (strstr(value, " ;") != NULL) {
        error_set(why, "'%.200s' contains ' ;', which does not start a comment. Use # for comments",
                  value);
        return NULL;
    }
    if (expand_path(value, expanded, sizeof expanded)) {
        error_set(why,
                  "'%.150s' contains ~ or a variable, which is not expanded. Use the full path, "
                  "such as %.150s",
                  value, expanded);
        return NULL;
    }
    return memory_strdup(value);
}
