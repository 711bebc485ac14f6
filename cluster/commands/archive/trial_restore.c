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
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/limits.h"
#include "playground/playground_program.h"

#define DIRECTORY_PREFIX "holdfast-trial-"
/* Headroom is the disk space that must stay free during an unattended trial. It is at least
 * HEADROOM_BYTES, which protects the disk reserve of a node on the same file system.
 *
 * It is also at least a sixth of the file system's usable space, because Kubernetes may evict pods
 * when less than 15% is free. This second minimum is not used on the file system that holds the
 * archive. Old backups are pruned only after a trial. If this minimum blocked the trials, backups
 * would accumulate and fill that file system. */
#define HEADROOM_BYTES   (2 * DISK_RESERVE_BYTES)
#define HEADROOM_DIVISOR 6
/* The number of directories that nftw may keep open at once. */
#define OPEN_DIRECTORIES_MAX 16

/* ---- the directory ---- */

static int remove_one(const char *path, const struct stat *, int, struct FTW *)
{
    return remove(path);
}

static void remove_directory(const struct trial_restore *trial, const char *path)
{
    if (nftw(path, remove_one, OPEN_DIRECTORIES_MAX, FTW_DEPTH | FTW_PHYS) != 0 &&
        errno != ENOENT) {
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

static const char *scratch_parent(const struct trial_restore *trial)
{
    const char *temporary = getenv("TMPDIR");
    if (trial->scratch != NULL) {
        return trial->scratch;
    }
    return temporary != NULL && temporary[0] != '\0' ? temporary : "/var/tmp";
}

/* Creates and locks a temporary directory, and writes its name to `path`. Returns the descriptor
 * that holds the lock, or -1 on failure. */
static int make_directory(const struct trial_restore *trial, char path[PATH_MAX],
                          struct error *error)
{
    const char *parent = scratch_parent(trial);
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

/* Estimates the peak size of a restore. Compaction can briefly double what was loaded. */
static uint64_t restore_bytes(const struct archive_point *point)
{
    uint64_t bytes = point->base->bytes;
    for (size_t i = 0; i < point->timeline->segment_count; i++) {
        const struct archive_segment *segment = &point->timeline->segments[i];
        if (segment->last_index > point->base->index && segment->first_index <= point->last_index) {
            bytes += segment->bytes;
        }
    }
    return 2 * bytes;
}

/* Returns true if `directory` is on the same file system as the archive. For an archive in an
 * object store, stat fails on the URL, so the result is false. */
static bool holds_archive(const struct trial_restore *trial, const char *directory)
{
    struct stat archive;
    struct stat scratch;
    return stat(trial->cli->arguments.operands[0], &archive) == 0 &&
           stat(directory, &scratch) == 0 && archive.st_dev == scratch.st_dev;
}

static bool check_headroom(const struct trial_restore *trial, const struct archive_point *point,
                           const char *directory, struct error *error)
{
    struct statvfs disk;
    if (statvfs(directory, &disk) != 0) {
        return error_refuse(error, ERROR_ARGUMENT, "cannot measure the free space in %s: %s",
                            directory, strerror(errno));
    }
    uint64_t free_bytes = (uint64_t)disk.f_bavail * disk.f_frsize;
    uint64_t used_bytes = (uint64_t)(disk.f_blocks - disk.f_bfree) * disk.f_frsize;
    uint64_t proportional_headroom =
        holds_archive(trial, directory) ? 0 : (used_bytes + free_bytes) / HEADROOM_DIVISOR;
    uint64_t needed =
        restore_bytes(point) +
        (proportional_headroom > HEADROOM_BYTES ? proportional_headroom : HEADROOM_BYTES);
    return free_bytes >= needed ||
           error_refuse(error, ERROR_ARGUMENT,
                        "%s has %" PRIu64 " MiB free, but needs %" PRIu64
                        " MiB including headroom; free some space, or choose another directory "
                        "with --scratch",
                        directory, free_bytes >> 20, needed >> 20);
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

static void ignore_signal(int)
{
}

/* Sets the error for a base backup that cannot be restored, and returns false. */
static bool refuse_base(const struct archive_point *point, const char *remark, struct error *error)
{
    return error_refuse(error, ERROR_DAMAGED,
                        "the base backup at index %" PRIu64 " of timeline %016" PRIx64
                        " cannot be restored%s. It came from node %" PRIu64
                        "; to check that node, run: holdfast cluster verify",
                        point->base->index, point->timeline->id, remark, point->base->node_id);
}

static bool restore_into(struct trial_restore *trial, const struct archive_point *point,
                         char *program, char *directory, struct error *error)
{
    char *destination = trial->cli->arguments.operands[0];
    char timeline[17];
    char until[24];
    snprintf(timeline, sizeof timeline, "%016" PRIx64, point->timeline->id);
    snprintf(until, sizeof until, "%" PRIu64, point->last_index);
    /* The restored node is never started, so the peer address is only a placeholder. A rehearsal
     * fences nothing, and does not stop at revocations in the later log. */
    char *const argv[] = {program,          "--restore",   destination, "--timeline",
                          timeline,         "--until",     until,       "--data",
                          directory,        "--id",        "1",         "--peer-address",
                          "127.0.0.1:7071", "--rehearsal", "on",        NULL};
    /* Ctrl-C stops holdfastd. This process must survive the signal, so that it can remove the copy
     * of the ledger. An empty handler is used because holdfastd would inherit SIG_IGN. */
    void (*previous_handler)(int) = signal(SIGINT, ignore_signal);
    /* If the base backup is damaged, holdfastd can fall back to an earlier one. Forbid the fallback
     * when headroom is required. The free space was checked for this base backup only, and an
     * earlier one may be larger. */
    bool may_fall_back = !trial->needs_headroom;
    bool restored =
        backup_run_holdfastd(argv, trial->cancelled, may_fall_back, &trial->summary, error);
    signal(SIGINT, previous_handler);
    if (!may_fall_back && trial->summary.skipped_bases > 0) {
        return refuse_base(point, "", error);
    }
    return restored;
}

bool trial_restore_run(struct trial_restore *trial, const struct archive_point *point,
                       struct error *error)
{
    char program[PATH_MAX];
    char directory[PATH_MAX];
    if (!find_program(trial, program, error)) {
        return false;
    }
    int lock = make_directory(trial, directory, error);
    if (lock < 0) {
        return false;
    }
    bool restored = (!trial->needs_headroom || check_headroom(trial, point, directory, error)) &&
                    restore_into(trial, point, program, directory, error);
    remove_directory(trial, directory);
    close(lock);
    return restored || error_wrap(error, "the trial restore failed");
}

bool trial_restore_used_base(const struct trial_restore *trial, const struct archive_point *point,
                             struct error *error)
{
    return trial->summary.skipped_bases == 0 ||
           refuse_base(point, ", although an earlier one can", error);
}
