/*
 * restore.c - see restore.h.
 *
 * The happy path is that of a node that gets another one's state (core/fetching.h), with a backup
 * in that node's place: a new directory; the files, checked on their way, where the next state
 * generation lies; the state opened and judged; what it says of the old cluster's nodes forgotten;
 * then one record of the manifest names it.
 *
 * Possible failures: the backup is damaged, or of a later release; the directory holds something,
 * or its disk lacks room. What was made until then is removed. What a crash leaves has no state,
 * and whoever starts a node with it sees it wait for a cluster that there is not.
 */
#include "restore.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "backup_copy.h"
#include "build.h"
#include "core/membership/upgrade.h"
#include "new_cluster.h"
#include "storage/data_directory.h"
#include "storage/state_db.h"

#define FIRST_TERM 1

struct restore {
    const struct node_options *options;
    struct backup_copy copy;
    struct data_directory *directory;
    struct state_store state; /* ops NULL: not open */
    uint64_t cluster_id;
    uint64_t index; /* that the new log begins after */
};

/* ---- where to ---- */

/* What an open that failed may leave is nobody's data. */
static bool note_first(void *context, const char *name)
{
    char *first = context;
    if (strcmp(name, "lost+found") == 0 || strcmp(name, "lock") == 0 ||
        strcmp(name, "manifest.new") == 0) {
        return true;
    }
    snprintf(first, LIMIT_CHECKPOINT_NAME_BYTES, "%s", name);
    return false;
}

static bool is_vacant(const char *path, struct error *error)
{
    const struct file_system *files = &file_system_posix;
    char first[LIMIT_CHECKPOINT_NAME_BYTES] = "";
    if (access(path, F_OK) != 0 && errno == ENOENT) {
        return true;
    }
    return files->list(files->context, path, note_first, first, error) &&
           (first[0] == '\0' ||
            error_set(error,
                      "%s is not empty (it contains %s): restore into an empty or new directory",
                      path, first));
}

static bool has_room(const struct restore *restore, struct error *error)
{
    const struct file_system *files = &file_system_posix;
    uint64_t needed = restore->copy.description.list.bytes + STATE_WRITE_BUFFER_BYTES;
    uint64_t free_bytes;
    return files->free_bytes(files->context, restore->options->data, &free_bytes, error) &&
           (free_bytes >= needed || error_set(error,
                                              "not enough disk space for %s: %" PRIu64
                                              " bytes are free, and %" PRIu64 " are needed",
                                              restore->options->data, free_bytes, needed));
}

static bool make_directory(struct restore *restore, struct error *error)
{
    uint64_t random;
    if (!new_cluster_random(&restore->cluster_id, error) || !new_cluster_random(&random, error)) {
        return false;
    }
    const struct data_directory_options options = {
        .files = &file_system_posix,
        .path = restore->options->data,
        .cluster_id = restore->cluster_id,
        .node_id = restore->options->id,
        .new_incarnation = core_new_incarnation(random, build_ledger_version_known()),
    };
    restore->directory = data_directory_open(&options, error);
    return restore->directory != NULL &&
           data_directory_store_predecessor(restore->directory,
                                            restore->copy.description.cluster_id, error);
}

/* It was empty before, and its lock is ours. */
static void remove_made(const struct restore *restore)
{
    static const char *const names[] = {"manifest", "manifest.new", "log",
                                        "state.1",  "state.2",      "lock"};
    const struct file_system *files = &file_system_posix;
    struct buffer path = {0};
    struct error ignored;
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        buffer_clear(&path);
        buffer_printf(&path, "%s/%s", restore->options->data, names[i]);
        buffer_append(&path, "", 1);
        if (unlink((const char *)path.data) != 0 && errno != ENOENT) {
            files->remove_tree(files->context, (const char *)path.data, &ignored);
        }
    }
    buffer_free(&path);
}

/* ---- the state ---- */

static bool take_part(void *context, struct bytes data, struct error *error)
{
    return checkpoint_receiver_take(context, data, error) == CHECKPOINT_TAKEN;
}

static bool copy_files(struct restore *restore, struct error *error)
{
    struct checkpoint_receiver *receiver = checkpoint_receiver_open(
        &file_system_posix, data_directory_staging_path(restore->directory),
        &restore->copy.description.list, error);
    bool copied = receiver != NULL && backup_read_all(&restore->copy, take_part, receiver, error) &&
                  checkpoint_receiver_finish(receiver, error);
    if (receiver != NULL) {
        checkpoint_receiver_close(receiver);
    }
    return copied;
}

static bool open_state(struct restore *restore, struct error *error)
{
    bool is_foreign;
    const struct state_db_options options = {
        .path = data_directory_staging_path(restore->directory), .is_foreign = &is_foreign};
    struct state_db *db = state_db_open(&options, error);
    if (db != NULL) {
        restore->state = state_db_interface(db);
    }
    return db != NULL;
}

static bool close_state(struct restore *restore, struct error *error)
{
    bool closed =
        restore->state.ops == NULL || restore->state.ops->close(restore->state.state, error);
    restore->state.ops = NULL;
    return closed;
}

/* The new cluster's nodes may have the ids of the old one's; and no index of its log was one of the
 * old log's. */
static bool begin_anew(struct restore *restore, struct error *error)
{
    const struct state_store_ops *ops = restore->state.ops;
    struct ledger *ledger = ledger_open_knowing(ops->records(restore->state.state),
                                                build_ledger_version_known(), error);
    bool begun = ledger != NULL && ledger_forget_nodes(ledger, error);
    ledger_close(ledger);
    restore->index = restore->copy.description.index + RESTORED_LOG_GAP;
    return begun && ops->commit(restore->state.state, restore->index, error);
}

static bool install(struct restore *restore, struct error *error)
{
    const struct file_system *files = &file_system_posix;
    const struct lineage nobody = {0};
    struct snapshot snapshot = {.index = restore->index, .term = FIRST_TERM};
    return new_cluster_snapshot(restore->options->id, restore->options->advertise_peer, &snapshot,
                                error) &&
           files->sync_directory(files->context, data_directory_staging_path(restore->directory),
                                 error) &&
           data_directory_store_hard_state(restore->directory, FIRST_TERM, 0, error) &&
           data_directory_install(restore->directory, &snapshot, &nobody, error);
}

/* ---- telling ---- */

static void print_duration(int64_t ms, char *out, size_t size)
{
    int64_t minutes = ms > 0 ? ms / 60000 : 0; /* another clock may be ahead of this one */
    if (minutes >= INT64_C(2880)) {            /* two days */
        snprintf(out, size, "%" PRId64 " days and %" PRId64 " hours", minutes / 1440,
                 minutes / 60 % 24);
    } else {
        snprintf(out, size, "%" PRId64 " hours and %" PRId64 " minutes", minutes / 60,
                 minutes % 60);
    }
}

static void tell_done(const struct restore *restore, const struct backup_findings *findings)
{
    const struct node_options *options = restore->options;
    char passed[64];
    print_duration(build_wall_ms() - restore->copy.description.taken_ms, passed, sizeof passed);
    backup_tell(&restore->copy, findings);
    printf("\n"
           "done: node %" PRIu64 " is the only member of the new cluster %016" PRIx64 ", in %s\n"
           "%s have passed since the backup was taken. Later writes are not included.\n"
           "Holds keep the time that they had left when the backup was taken.\n\n"
           "start it:   holdfastd --data %s --client-address HOST:PORT\n"
           "add others: holdfast cluster add ID HOST:PORT   (each with an empty directory)\n",
           options->id, restore->cluster_id, options->data, passed, options->data);
}

/* ---- all of it ---- */

static bool make(struct restore *restore, struct backup_findings *findings, struct error *error)
{
    return make_directory(restore, error) && has_room(restore, error) &&
           copy_files(restore, error) && open_state(restore, error) &&
           backup_judge(&restore->copy, &restore->state, findings, error) &&
           begin_anew(restore, error) && close_state(restore, error) && install(restore, error);
}

bool restore_run(const struct node_options *options, struct error *error)
{
    static struct backup_findings findings; /* large */
    struct restore restore = {.options = options};
    struct error ignored;
    bool done = backup_open(options->restore, &restore.copy, error) &&
                is_vacant(options->data, error) && make(&restore, &findings, error);
    close_state(&restore, &ignored);
    if (restore.directory != NULL && !done) {
        remove_made(&restore);
    }
    if (restore.directory != NULL) {
        data_directory_close(restore.directory);
    }
    if (done) {
        tell_done(&restore, &findings);
    }
    backup_close(&restore.copy);
    return done;
}
