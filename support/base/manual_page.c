/* manual_page.c - see manual_page.h. */
#include "base/manual_page.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Tries `page` under `directory`/`place``package`. */
static bool find(const char *directory, const char *place, const char *package, const char *page,
                 struct manual_page *found)
{
    char path[PATH_MAX];
    char resolved[PATH_MAX];
    const int len = snprintf(path, sizeof path, "%s/%s%s/%s", directory, place, package, page);
    if (len < 0 || (size_t)len >= sizeof path || realpath(path, resolved) == nullptr ||
        strlen(resolved) >= sizeof found->text) {
        return false;
    }
    memcpy(found->text, resolved, strlen(resolved) + 1);
    return true;
}

struct manual_page manual_page(const char *page)
{
    const int saved_errno = errno;
    struct manual_page found = {};
    char directory[PATH_MAX];
    if (realpath("/proc/self/exe", directory) != nullptr) {
        char *program = strrchr(directory, '/');
        *program++ = '\0';
        /* Each Debian package has its own copy, under the name of its program. The last place is
         * the clone, for a program such as build/node/holdfastd. */
        found.is_installed = find(directory, "../share/doc/", program, page, &found) ||
                             find(directory, "../share/doc/", "holdfast", page, &found) ||
                             find(directory, "../..", "", page, &found);
    }
    if (!found.is_installed) {
        snprintf(found.text, sizeof found.text, "the manual's %s", page);
    }
    errno = saved_errno;
    return found;
}
