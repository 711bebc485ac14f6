/*
 * trial_restore.c - runs a trial restore in a temporary directory. See trial_restore.h.
 *
 * The process holds a lock on its temporary directory. If the process is killed, the next trial
 * finds the directory unlocked and removes the leftover copy of the ledger.
 */
#include "trial_restore.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "playground/playground_program.h"

#define DIRECTORY_PREFIX "holdfast-trial-"

/* ---- the directory ---- */

static int remove_one(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status;
    (void)kind;
    (void)place;
    return remove(path);
}

static void remove_directory(const struct trial_restore *trial, const char *path)
{
    if (nftw(path, remove_one, 16, FTW_DEPTH | FTW_PHYS) != 0 && errno != ENOENT) {
        cli_note(trial->cli, "warning: cannot remove %s: %s", path, strerror(errno));
    }
}

static int open_directory(const char *path)
{
    return open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

/* Removes a trial directory that belongs to this user and that no process has locked. A directory
 * without holdfastd's "lock" file is skipped, because it holds no data yet and its creator may be
 * about to lock it. */
static void remove_if_abandoned(const struct trial_restore *trial, const char *path)
{
    struct stat status;
    int fd = open_directory(path);
    if (fd < 0) {
        return;
    }
    if (fstat(fd, &status) == 0 && status.st_uid == geteuid() &&
        faccessat(fd, "lock", F_OK, 0) == 0 && flock(fd, LOCK_EX | LOCK_NB) == 0) {
        remove_directory(trial, path);
    }
    close(fd);
}

static void remove_abandoned(const struct trial_restore *trial, const char *parent)
{
    char path[PATH_MAX];
    DIR *listing = opendir(parent);
    if (listing == NULL) {
        return; /* make_directory will fail and report the cause */
    }
    for (const struct dirent *entry; (entry = readdir(listing)) != NULL;) {
        if (strncmp(entry->d_name, DIRECTORY_PREFIX, strlen(DIRECTORY_PREFIX)) == 0) {
            snprintf(path, sizeof path, "%s/%s", parent, entry->d_name);
            remove_if_abandoned(trial, path);
        }
    }
    closedir(listing);
}

/* Creates and locks a temporary directory, and writes its name to `path`. Returns the descriptor
 * that holds the lock, or -1 on failure. */
static int make_directory(const struct trial_restore *trial, char path[PATH_MAX],
                          struct error *error)
{
    const char *temporary = getenv("TMPDIR");
    const char *parent = trial->scratch != NULL                      ? trial->scratch
                         : temporary != NULL && temporary[0] != '\0' ? temporary
                                                                     : "/var/tmp";
    remove_abandoned(trial, parent);
    snprintf(path, PATH_MAX, "%s/" DIRECTORY_PREFIX "XXXXXX", parent);
    int fd = mkdtemp(path) != NULL ? open_directory(path) : -1;
    if (fd < 0) {
        error_refuse(error, ERROR_ARGUMENT,
                     "cannot create a directory in %s: %s; choose another with --scratch", parent,
                     strerror(errno));
        return -1;
    }
    /* A failure is harmless. If the file system does not support flock, no other process can lock
     * the directory, so none will remove it. */
    (void)flock(fd, LOCK_EX | LOCK_NB);
    return fd;
}

/* ---- the restore ---- */

static bool find_program(const struct trial_restore *trial, char program[PATH_MAX],
                         struct error *error)
{
    struct error cause;
    return playground_find_program(PLAYGROUND_HOLDFASTD, trial->program, program, &cause) ||
           error_refuse(error, ERROR_ARGUMENT, "cannot try a restore: %s; or use --no-restore",
                        cause.text);
}

bool trial_restore_is_possible(const struct trial_restore *trial, struct error *error)
{
    char program[PATH_MAX];
    return trial->is_skipped || find_program(trial, program, error);
}

static void ignore_signal(int number)
{
    (void)number;
}

static bool restore_into(struct trial_restore *trial, const struct archive_point *point,
                         char *program, char *directory, struct error *error)
{
    char *destination = trial->cli->arguments.operands[0];
    char timeline[17];
    char until[24];
    snprintf(timeline, sizeof timeline, "%016" PRIx64, point->timeline->id);
    snprintf(until, sizeof until, "%" PRIu64, point->last_index);
    /* The restored node is never started, so the peer address is only a placeholder. */
    char *const argv[] = {
        program,  "--restore", destination, "--timeline", timeline,         "--until",        until,
        "--data", directory,   "--id",      "1",          "--peer-address", "127.0.0.1:7071", NULL};
    /* Ctrl-C also reaches holdfastd. This process must survive it, to remove the copy of the
     * ledger. */
    void (*before)(int) = signal(SIGINT, ignore_signal);
    bool restored = backup_run_holdfastd(argv, trial->cancelled, &trial->summary, error);
    signal(SIGINT, before);
    return restored;
}

bool trial_restore_run(struct trial_restore *trial, const struct archive_point *point,
                       struct error *error)
{
    char program[PATH_MAX];
    char directory[PATH_MAX];
    int lock = find_program(trial, program, error) ? make_directory(trial, directory, error) : -1;
    if (lock < 0) {
        return false;
    }
    bool restored = restore_into(trial, point, program, directory, error);
    remove_directory(trial, directory);
    close(lock);
    return restored || error_wrap(error, "the trial restore failed");
}

bool trial_restore_used_base(const struct trial_restore *trial, const struct archive_point *point,
                             struct error *error)
{
    return trial->summary.skipped_bases == 0 ||
           error_refuse(error, ERROR_DAMAGED,
                        "the base backup at index %" PRIu64 " of timeline %016" PRIx64
                        " cannot be restored, although an earlier one can. It came from node "
                        "%" PRIu64 "; to check that node, run: holdfast cluster verify",
                        point->base->index, point->timeline->id, point->base->node_id);
}
