/*
 * restore.c - see restore.h.
 *
 * The steps are those of a node that receives a snapshot (core/fetching.h), with a backup as the
 * sender: create the directory; copy and verify the files into the next state generation; replay
 * the archived log, if any; verify the state; start a timeline; name it all in the manifest.
 *
 * After a failure or a signal, whatever was created is removed. A crash leaves a directory without
 * a state, whose node would wait for a cluster that does not exist.
 */
#include "restore.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "build.h"
#include "core/membership/upgrade.h"
#include "fence.h"
#include "new_cluster.h"
#include "restore_progress.h"
#include "restore_source.h"
#include "restored_users.h"
#include "storage/data_directory.h"
#include "storage/state_db.h"

#define FIRST_TERM 1

struct restore {
    const struct node_options *options;
    struct restore_source source;
    bool had_directory; /* options->data existed before */
    struct data_directory *directory;
    struct state_store state; /* ops NULL: not open */
    struct ledger_timeline timeline;
    struct restored_users users;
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
    uint64_t needed = restore->source.copy.description.list.bytes + STATE_WRITE_BUFFER_BYTES;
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
    if (!new_cluster_random(&restore->timeline.id, error) || !new_cluster_random(&random, error)) {
        return false;
    }
    const struct data_directory_options options = {
        .files = &file_system_posix,
        .path = restore->options->data,
        .cluster_id = restore->timeline.id,
        .node_id = restore->options->id,
        .new_incarnation = core_new_incarnation(random, build_ledger_version_known()),
    };
    restore->had_directory = access(options.path, F_OK) == 0;
    restore->directory = data_directory_open(&options, error);
    return restore->directory != NULL;
}

/* It was empty before, and its lock is ours. */
static void remove_made(const struct restore *restore)
{
    static const char *const names[] = {"manifest",
                                        "manifest.new",
                                        "log",
                                        "state.1",
                                        "state.2",
                                        "lock",
                                        FENCE_REPLACEMENT_NOTE,
                                        FENCE_REPLACEMENT_NOTE ".new"};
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
    if (!restore->had_directory) {
        rmdir(restore->options->data);
    }
}

/* ---- the state ---- */

struct file_copy {
    struct checkpoint_receiver *receiver;
    struct restore_progress progress;
};

static bool take_part(void *context, struct bytes data, struct error *error)
{
    struct file_copy *copy = context;
    return checkpoint_receiver_take(copy->receiver, data, error) == CHECKPOINT_TAKEN &&
           restore_progress_add(&copy->progress, data.len, error);
}

static bool copy_files(struct restore *restore, struct error *error)
{
    const struct checkpoint_list *list = &restore->source.copy.description.list;
    struct file_copy copy = {
        .progress = restore_progress_begin("copying the backup", list->bytes, "bytes")};
    copy.receiver = checkpoint_receiver_open(
        &file_system_posix, data_directory_staging_path(restore->directory), list, error);
    bool copied = copy.receiver != NULL &&
                  restore_source_read(&restore->source, take_part, &copy, error) &&
                  checkpoint_receiver_finish(copy.receiver, error);
    if (copy.receiver != NULL) {
        checkpoint_receiver_close(copy.receiver);
    }
    return copied;
}

/* If an archive's base backup is damaged, an earlier one and more of the log give the same state.
 */
static bool copy_intact_backup(struct restore *restore, struct error *error)
{
    const struct file_system *files = &file_system_posix;
    const char *staging = data_directory_staging_path(restore->directory);
    while (!restore_source_describe(&restore->source, error) || !has_room(restore, error) ||
           !copy_files(restore, error)) {
        if (!restore_source_fall_back(&restore->source, error)) {
            return false;
        }
        *error = (struct error){0};
        if (access(staging, F_OK) == 0 && !files->remove_tree(files->context, staging, error)) {
            return false;
        }
    }
    return true;
}

static bool open_state(struct restore *restore, struct error *error)
{
    bool is_foreign;
    const struct memory_plan *memory = &restore->options->memory;
    const struct state_db_options options = {
        .path = data_directory_staging_path(restore->directory),
        .write_buffer_bytes = memory->write_buffer,
        .stock_cache_bytes = memory->stock_cache,
        .block_cache_bytes = memory->block_cache,
        .id_filter_bytes = memory->id_filter,
        .is_foreign = &is_foreign,
    };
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

static bool replay_and_verify(struct restore *restore, struct backup_findings *findings,
                              struct error *error)
{
    uint64_t index;
    if (!restore_source_replay(&restore->source, &restore->state, &index, error)) {
        return false;
    }
    printf("progress        verifying every record\n");
    fflush(stdout);
    return backup_judge(&restore->source.copy, &restore->state, index, findings, error);
}

/* The old registrations go, because the new cluster's nodes may have the old ids. */
static bool start_timeline(struct restore *restore, struct error *error)
{
    const struct node_options *options = restore->options;
    const struct state_store *state = &restore->state;
    uint64_t known_index = restore->source.highest_index;
    struct ledger *ledger =
        ledger_open_knowing(state->ops->records(state->state), build_ledger_version_known(), error);
    bool changed = ledger != NULL && restored_users_list(ledger, &restore->users, error) &&
                   ledger_forget_nodes(ledger, error) &&
                   (!options->drop_tokens || ledger_drop_tokens(ledger, error));
    ledger_close(ledger);
    restore->timeline.predecessor_id = restore->source.copy.description.cluster_id;
    return changed &&
           new_cluster_start_timeline(
               state, options->above_index > known_index ? options->above_index : known_index,
               &restore->timeline, error);
}

static bool install(struct restore *restore, struct error *error)
{
    const struct file_system *files = &file_system_posix;
    const struct lineage nobody = {0};
    struct snapshot snapshot = {.index = restore->timeline.start_index, .term = FIRST_TERM};
    return new_cluster_snapshot(restore->options->id, restore->options->advertise_peer, &snapshot,
                                error) &&
           files->sync_directory(files->context, data_directory_staging_path(restore->directory),
                                 error) &&
           data_directory_store_predecessor(restore->directory, restore->timeline.predecessor_id,
                                            error) &&
           (!restore->options->fence_predecessor ||
            fence_declare_replacement(restore->directory, error)) &&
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

static void print_users(const struct restore *restore)
{
    const struct restored_users *users = &restore->users;
    printf("users           %" PRIu64 "\n", users->user_count);
    printf("tokens          %" PRIu64 "%s\n", users->token_count,
           restore->options->drop_tokens ? ", all revoked by --drop-tokens" : "");
    if (users->user_count == 0) {
        return;
    }
    fwrite(users->lines.data, 1, users->lines.len, stdout);
    printf("\nCheck the users above: later changes to them, such as removals, are undone.\n");
    if (!restore->options->drop_tokens && users->token_count > 0) {
        printf("Tokens that were revoked later are valid again. To revoke all tokens, restore with "
               "--drop-tokens on.\n");
    }
}

static void tell_done(const struct restore *restore, const struct backup_findings *findings)
{
    const struct node_options *options = restore->options;
    const struct restore_source *source = &restore->source;
    bool is_archive = source->store != NULL;
    const char *point = is_archive ? "the last restored entry" : "the backup was taken";
    int64_t point_ms = is_archive ? findings->ledger_time_ms : source->copy.description.taken_ms;
    char time[TIME_TEXT_BYTES];
    char passed[64];
    print_duration(build_wall_ms() - point_ms, passed, sizeof passed);
    backup_tell(&source->copy, findings);
    printf("ledger_time     %s\n", new_cluster_time_text(findings->ledger_time_ms, time));
    printf("new_timeline    %016" PRIx64 "\n", restore->timeline.id);
    printf("start_index     %" PRIu64 "\n", restore->timeline.start_index);
    print_users(restore);
    printf("\n"
           "done: node %" PRIu64 " is the only member of the new cluster %016" PRIx64 ", in %s\n"
           "%s have passed since %s. Later writes are not included.\n"
           "Holds keep the time that they had left then.\n\n"
           "start it:   holdfastd --data %s --client-address HOST:PORT\n"
           "add others: holdfast cluster add ID HOST:PORT   (each with an empty directory)\n",
           options->id, restore->timeline.id, options->data, passed, point, options->data);
}

/* ---- all of it ---- */

static bool make(struct restore *restore, struct backup_findings *findings, struct error *error)
{
    return make_directory(restore, error) && copy_intact_backup(restore, error) &&
           open_state(restore, error) && replay_and_verify(restore, findings, error) &&
           start_timeline(restore, error) && close_state(restore, error) &&
           restore_may_continue(error) && install(restore, error);
}

bool restore_run(const struct node_options *options, struct error *error)
{
    static struct backup_findings findings; /* large */
    struct restore restore = {.options = options};
    struct error ignored;
    *error = (struct error){0};
    bool done = restore_source_open(&restore.source, options, restore_watch_signals(), error) &&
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
    buffer_free(&restore.users.lines);
    restore_source_close(&restore.source);
    return done;
}
