/* programs.c - locates holdfastd and the preloaded libraries. */
#include "programs.h"

#include <errno.h>
#include <glob.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/planted.h"

/* Resolves `path` into `out`, which must hold PATH_MAX bytes. Returns false if the file is missing
 * or unreadable. */
static bool resolve_readable(char *out, const char *path)
{
    return realpath(path, out) != NULL && access(out, R_OK) == 0;
}

static bool resolve_option_path(char *out, const char *option, const char *path,
                                struct error *error)
{
    return resolve_readable(out, path) ||
           error_set(error, "--%s %s: %s", option, path, strerror(errno));
}

/* Resolves a path relative to this program's directory. Stores "" if the file is missing. */
static void resolve_in_build(char *out, const char *relative)
{
    char self[PATH_MAX];
    char path[2 * PATH_MAX];
    ssize_t len = readlink("/proc/self/exe", self, sizeof self - 1);
    self[len > 0 ? len : 0] = '\0';
    snprintf(path, sizeof path, "%s/%s", dirname(self), relative);
    if (!resolve_readable(out, path)) {
        out[0] = '\0';
    }
}

/* Finds the thread-safe variant of libfaketime. Debian installs it in a directory that is named
 * after the architecture. */
static void find_faketime(char *out)
{
    static const char *const places[] = {"/usr/lib/*/faketime/libfaketimeMT.so.1",
                                         "/usr/lib*/faketime/libfaketimeMT.so.1"};
    out[0] = '\0';
    for (size_t i = 0; out[0] == '\0' && i < sizeof places / sizeof *places; i++) {
        glob_t found;
        if (glob(places[i], 0, NULL, &found) == 0) {
            if (!resolve_readable(out, found.gl_pathv[0])) {
                out[0] = '\0';
            }
            globfree(&found);
        }
    }
}

/* Returns true if `name` is a known planted bug, one that is enabled on purpose to test the
 * checkers. A node exits at once if it is given an unknown name, and that failure could be mistaken
 * for the bug being detected. */
static bool is_planted(const char *name)
{
    static const char *const names[] = {
#define X(id, text, broken, what) text,
        PLANTED_BUGS(X)
#undef X
    };
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (strcmp(names[i], name) == 0) {
            return true;
        }
    }
    return false;
}

bool programs_find(struct programs *programs, const struct chaos_options *options,
                   struct error *error)
{
    if (options->program != NULL) {
        if (!resolve_option_path(programs->node, "program", options->program, error)) {
            return false;
        }
    } else if (options->planted != NULL && !is_planted(options->planted)) {
        return error_set(
            error,
            "--planted: there is no bug '%s': support/base/include/base/planted.h lists them",
            options->planted);
    } else {
        resolve_in_build(programs->node, options->planted == NULL ? "../node/holdfastd"
                                                                  : "planted/holdfastd-planted");
    }
    if (programs->node[0] == '\0' || access(programs->node, X_OK) != 0) {
        return error_set(error, "there is no holdfastd to test: build it, or name it by --program");
    }
    if (options->disk_faults != NULL) {
        if (!resolve_option_path(programs->disk_faults, "disk-faults", options->disk_faults,
                                 error)) {
            return false;
        }
    } else {
        resolve_in_build(programs->disk_faults, "../tests/lib/libdisk_faults.so");
    }
    if (options->faketime != NULL) {
        return resolve_option_path(programs->faketime, "faketime", options->faketime, error);
    }
    find_faketime(programs->faketime);
    return true;
}

static const char *missing_requirement(const struct nemesis *nemesis,
                                       const struct chaos_options *options,
                                       const struct programs *programs)
{
    if (nemesis->needs_disk_faults && programs->disk_faults[0] == '\0') {
        return "the library disk_faults (--disk-faults)";
    }
    if (nemesis->needs_clock_faults && programs->faketime[0] == '\0') {
        return "libfaketime (--faketime)";
    }
    return options->node_count < nemesis->min_nodes ? "more nodes (--nodes)" : NULL;
}

bool programs_check_nemeses(struct chaos_options *options, const struct programs *programs,
                            struct error *error)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < options->nemesis_count; i++) {
        const struct nemesis *nemesis = options->nemeses[i];
        const char *missing = missing_requirement(nemesis, options, programs);
        if (missing == NULL) {
            options->nemeses[kept++] = nemesis;
        } else if (!options->all_nemeses) {
            return error_set(error, "%s needs %s", nemesis->name, missing);
        } else {
            fprintf(stderr, "chaos: without %s, which needs %s\n", nemesis->name, missing);
        }
    }
    options->nemesis_count = kept;
    return true;
}
