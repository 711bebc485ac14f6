/* playground_program.c - see playground_program.h. */
#include "playground_program.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"

/* The two paths to try for each program, relative to the directory of the running executable. Path
 * 0 is for an installation, and path 1 for the build tree. Path 0 is also used as the program's
 * name in the PATH search and in messages. */
static const char *const relative_paths[][2] = {
    [PLAYGROUND_HOLDFASTD] = {"holdfastd", "../node/holdfastd"},
    [PLAYGROUND_GATEWAY] = {"holdfast-gateway", "../gateway/holdfast-gateway"},
};

static bool resolve_executable(const char *path, char program[PATH_MAX])
{
    struct stat status;
    return stat(path, &status) == 0 && S_ISREG(status.st_mode) && access(path, X_OK) == 0 &&
           realpath(path, program) != NULL;
}

static bool find_near_own_executable(enum playground_program which, char program[PATH_MAX])
{
    char self[PATH_MAX];
    char path[2 * PATH_MAX];
    ssize_t len = readlink("/proc/self/exe", self, sizeof self - 1);
    self[len > 0 ? len : 0] = '\0';
    char *slash = strrchr(self, '/');
    for (size_t i = 0; slash != NULL && i < 2; i++) {
        snprintf(path, sizeof path, "%.*s/%s", (int)(slash - self), self, relative_paths[which][i]);
        if (resolve_executable(path, program)) {
            return true;
        }
    }
    return false;
}

static bool find_on_path(const char *name, char program[PATH_MAX])
{
    char path[2 * PATH_MAX];
    char *search = memory_strdup(getenv("PATH") != NULL ? getenv("PATH") : "");
    bool found = false;
    char *rest = search;
    for (char *each; !found && (each = strsep(&rest, ":")) != NULL;) {
        snprintf(path, sizeof path, "%.*s/%s", PATH_MAX, each, name);
        found = *each != '\0' && resolve_executable(path, program);
    }
    free(search);
    return found;
}

bool playground_find_program(enum playground_program which, const char *given,
                             char program[PATH_MAX], struct error *error)
{
    const char *name = relative_paths[which][0];
    if (given != NULL) {
        return resolve_executable(given, program) ||
               error_set(error, "%s is not an executable file", given);
    }
    return find_near_own_executable(which, program) || find_on_path(name, program) ||
           error_set(error,
                     "cannot find %s next to this program or on the PATH; specify it with --%s",
                     name, name);
}
