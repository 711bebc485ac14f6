/*
 * playground_directory.c - see playground_directory.h. A playground is a local trial cluster. Its
 * layout (the number of nodes and the first port) is recorded in the file DIR/playground, as one
 * line such as "nodes 3 port 7070".
 *
 * Opening the directory fails if that file is malformed, or if the command line asks for a
 * different layout.
 */
#include "playground_directory.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define LAYOUT_FILE   "playground"
#define LAYOUT_FORMAT "nodes %d port %d\n"

static bool make_temporary(struct playground_directory *directory, struct error *error)
{
    const char *parent = getenv("TMPDIR");
    char temp_path[PATH_MAX];
    int len = snprintf(temp_path, sizeof temp_path, "%s/holdfast-playground-XXXXXX",
                       parent != NULL && *parent != '\0' ? parent : "/tmp");
    if (len >= (int)sizeof temp_path || mkdtemp(temp_path) == NULL ||
        realpath(temp_path, directory->path) == NULL) {
        return error_set(
            error, "cannot create the temporary directory %s: %s; choose a directory with --dir",
            temp_path, strerror(errno));
    }
    directory->is_new = true;
    directory->is_temporary = true;
    return true;
}

static bool layout_path(const struct playground_directory *directory, char *path, size_t size,
                        struct error *error)
{
    int len = snprintf(path, size, "%s/" LAYOUT_FILE, directory->path);
    return len < (int)size || error_set(error, "%s: the path is too long", directory->path);
}

static bool read_layout(const struct playground_directory *directory, const char *path, FILE *file,
                        struct playground_layout *layout, struct error *error)
{
    char line[64];
    struct playground_layout recorded = {0};
    /* A playground has 1 or 3 nodes. They use a consecutive range of ports, two per node, and the
     * last port must be valid. */
    bool is_valid =
        fgets(line, sizeof line, file) != NULL &&
        sscanf(line, LAYOUT_FORMAT, &recorded.nodes, &recorded.port) == 2 /* NOLINT(cert-err34-c) */
        && (recorded.nodes == 1 || recorded.nodes == 3) && recorded.port > 0 &&
        recorded.port + 2 * recorded.nodes - 1 <= UINT16_MAX;
    if (!is_valid) {
        return error_set(error, "%s is not a valid playground file", path);
    }
    if ((layout->nodes != 0 && layout->nodes != recorded.nodes) ||
        (layout->port != 0 && layout->port != recorded.port)) {
        return error_set(error,
                         "%s contains a cluster created with --nodes %d --port %d; use those "
                         "options or another --dir",
                         directory->path, recorded.nodes, recorded.port);
    }
    layout->nodes = recorded.nodes;
    layout->port = recorded.port;
    return true;
}

/* The lock only identifies a running playground; each node locks its own data. A file system that
 * cannot lock a directory is therefore accepted. */
static bool lock(struct playground_directory *directory, struct error *error)
{
    directory->lock = open(directory->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return flock(directory->lock, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK ||
           error_set(error,
                     "a playground is already running in %s. Use it, or stop it first: press "
                     "Ctrl-C in its terminal, or if it is detached, kill the process in "
                     "playground.pid",
                     directory->path);
}

bool playground_directory_open(struct playground_directory *directory, const char *given,
                               struct playground_layout *layout, struct error *error)
{
    char path[PATH_MAX];
    *directory = (struct playground_directory){.lock = -1};
    if (given == NULL) {
        return make_temporary(directory, error);
    }
    if ((mkdir(given, 0700) != 0 && errno != EEXIST) || realpath(given, directory->path) == NULL) {
        return error_set(error, "--dir: cannot create %s: %s", given, strerror(errno));
    }
    if (!lock(directory, error) || !layout_path(directory, path, sizeof path, error)) {
        return false;
    }
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        directory->is_new = errno == ENOENT;
        return directory->is_new || error_set(error, "%s: %s", path, strerror(errno));
    }
    bool ok = read_layout(directory, path, file, layout, error);
    fclose(file);
    return ok;
}

static bool exists_in(const char *directory, const char *name)
{
    char path[PATH_MAX];
    return snprintf(path, sizeof path, "%s/%s", directory, name) < (int)sizeof path &&
           access(path, F_OK) == 0;
}

bool playground_directory_has(const char *given, const char *name)
{
    return given != NULL && exists_in(given, LAYOUT_FILE) && exists_in(given, name);
}

bool playground_directory_save_layout(const struct playground_directory *directory,
                                      const struct playground_layout *layout, struct error *error)
{
    char path[PATH_MAX];
    if (!directory->is_new) {
        return true;
    }
    if (!layout_path(directory, path, sizeof path, error)) {
        return false;
    }
    FILE *file = fopen(path, "we");
    bool written = file != NULL && fprintf(file, LAYOUT_FORMAT, layout->nodes, layout->port) > 0;
    int failure = errno;
    if (file != NULL && fclose(file) != 0) {
        written = false;
        failure = errno;
    }
    return written || error_set(error, "%s: %s", path, strerror(failure));
}

static int remove_entry(const char *path, const struct stat *, int, struct FTW *)
{
    return remove(path);
}

/* FTW_DEPTH visits a directory after its contents, so that it is empty when it is removed. FTW_PHYS
 * does not follow symbolic links. 16 is the number of directories that nftw may keep open. */
void playground_directory_close(const struct playground_directory *directory)
{
    if (directory->lock >= 0) {
        close(directory->lock);
    }
    if (directory->is_temporary &&
        nftw(directory->path, remove_entry, 16, FTW_DEPTH | FTW_PHYS) != 0) {
        fprintf(stderr, "holdfast playground: cannot remove %s: %s\n", directory->path,
                strerror(errno));
    }
}
