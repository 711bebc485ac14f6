/*
 * shown_path.c - decides whether a file name may be shown in a message. A user may have passed a
 * secret by mistake, so a value is shown only if it looks like a path. A slash alone does not
 * indicate a path, because base64 contains slashes.
 */
#include "base/shown_path.h"

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#define MIN_SECRET_BYTES    16 /* minimum length of an admin token */
#define MAX_EXTENSION_BYTES 5

static bool has_extension(const char *path)
{
    const char *dot = strrchr(path, '.');
    if (dot == NULL) {
        return false;
    }
    size_t len = 0;
    while (isalnum((unsigned char)dot[len + 1])) {
        len++;
    }
    return len > 0 && len <= MAX_EXTENSION_BYTES && dot[len + 1] == '\0';
}

/* Returns true if the path's first component exists. For a bare file name, that is the file
 * itself. */
static bool first_component_exists(const char *path)
{
    char first[NAME_MAX + 2];
    struct stat status;
    size_t slashes = strspn(path, "/");
    size_t len = slashes + strcspn(path + slashes, "/");
    if (len >= sizeof first) {
        return false;
    }
    snprintf(first, sizeof first, "%.*s", (int)len, path);
    return lstat(first, &status) == 0;
}

bool path_may_be_shown(const char *path)
{
    int saved_errno = errno;
    bool is_path = path[0] == '\0' || has_extension(path) || first_component_exists(path) ||
                   (path[0] == '/' && strlen(path) < MIN_SECRET_BYTES);
    errno = saved_errno;
    return is_path;
}

const char *shown_path(const char *path)
{
    return path_may_be_shown(path) ? path
                                   : "(value hidden: expected a file name, but it may be a secret)";
}
