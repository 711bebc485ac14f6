/*
 * restore.c - builds the data directory of a new cluster from a backup or an archive. An archive
 * holds full copies of the state ("base backups") and the log entries that follow them. A
 * "timeline" is the history of one cluster. The restored cluster starts a new timeline, whose
 * "predecessor" is the cluster that was backed up.
 *
 * A restore works like receiving a snapshot (core/snapshot/fetching.h), with a backup in place of
 * the sending node:
 * - Decide whether the new cluster fences the old one (fence_default.h).
 * - Create the data directory.
 * - Copy the files into the next state generation, and verify their checksums.
 * - Replay the archived log, if there is one.
 * - Verify the state.
 * - Search the discarded log for revoked access (discarded_revocations.h).
 * - Start a new timeline.
 * - Write the manifest that refers to the new state.
 *
 * After a failure or a signal, everything that was created is removed. After a crash, the directory
 * stays marked as unfinished (restore_directory.h).
 */
#include "restore.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "base/shell.h"
#include "build.h"
#include "core/membership/upgrade.h"
#include "daemon/log.h"
#include "discarded_revocations.h"
#include "fence_default.h"
#include "new_cluster.h"
#include "restore_directory.h"
#include "restore_progress.h"
#include "restore_source.h"
#include "restored_users.h"
#include "storage/data_directory.h"
#include "storage/file_check.h"
#include "storage/state_db.h"

#define FIRST_TERM      1
#define MINUTES_PER_DAY INT64_C(1440)

struct restore {
    const struct node_options *options;
    struct restore_source source;
    int64_t begun_ms; /* Unix time just before the source was opened */
    struct restore_directory claim;
    struct data_directory *directory;
    struct state_store state; /* state.ops is NULL while the state is closed */
    struct ledger_timeline timeline;
    struct restored_users users;
    bool fences;
};

/* ---- the target directory ---- */

static bool has_disk_space(const struct restore *restore, struct error *error)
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
    uint64_t incarnation_seed;
    if (!new_cluster_random(&restore->timeline.id, error) ||
        !new_cluster_random(&incarnation_seed, error)) {
        return false;
    }
    const struct data_directory_options options = {
        .files = &file_system_posix,
        .path = restore->options->data,
        .cluster_id = restore->timeline.id,
        .node_id = restore->options->id,
        .new_incarnation = core_new_incarnation(incarnation_seed, build_ledger_version_known()),
    };
    restore->directory = data_directory_open(&options, error);
    return restore->directory != NULL;
}

/* ---- the state ---- */

struct file_copy {
    struct checkpoint_receiver *receiver;
    struct restore_progress progress;
};

static bool write_part(void *context, struct bytes data, struct error *error)
{
    struct file_copy *copy = context;
    enum checkpoint_taken taken = checkpoint_receiver_take(copy->receiver, data, error);
    /* CHECKPOINT_FAILED is a local failure. Any other refusal means that the data is bad. */
    if (taken != CHECKPOINT_TAKEN && taken != CHECKPOINT_FAILED) {
        error->kind = ERROR_DAMAGED;
    }
    return taken == CHECKPOINT_TAKEN && restore_progress_add(&copy->progress, data.len, error);
}

static bool copy_files(struct restore *restore, struct error *error)
{
    const struct checkpoint_list *list = &restore->source.copy.description.list;
    struct file_copy copy = {
        .progress = restore_progress_begin("copying the backup", list->bytes, "bytes")};
    copy.receiver = checkpoint_receiver_open(
        &file_system_posix, data_directory_staging_path(restore->directory), list, error);
    bool copied = copy.receiver != NULL &&
                  restore_source_read(&restore->source, write_part, &copy, error) &&
                  checkpoint_receiver_finish(copy.receiver, error);
    if (copy.receiver != NULL) {
        checkpoint_receiver_close(copy.receiver);
    }
    return copied;
}

static void warn(void *, const char *event, const char *message)
{
    log_warning(event, LOG_TEXT("message", message));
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
        .warn = warn,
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

/* Verifies the state files that came from an archive. An earlier release may have archived files
 * that were already damaged on the node. */
static bool check_files(const struct restore *restore, struct error *error)
{
    return restore->source.store == NULL ||
           file_check_state(data_directory_staging_path(restore->directory), error) == CHECK_SOUND;
}

/* Copies, replays and verifies the state. After a failure, *is_base_suspect is true if the base
 * backup could be the cause. */
static bool build_state(struct restore *restore, struct backup_findings *findings,
                        bool *is_base_suspect, struct error *error)
{
    uint64_t index;
    if (!restore_source_describe(&restore->source, error) || !has_disk_space(restore, error) ||
        !copy_files(restore, error)) {
        *is_base_suspect = error->kind == ERROR_DAMAGED;
        return false;
    }
    *is_base_suspect = true;
    if (!check_files(restore, error) || !open_state(restore, error) ||
        !restore_source_replay(&restore->source, &restore->state, &index, is_base_suspect, error)) {
        return false;
    }
    printf("progress        verifying every record\n");
    fflush(stdout);
    return backup_audit(&restore->source.copy, &restore->state, index, findings, error);
}

/*
 * Builds the state, and falls back to earlier base backups if one is unusable. The resulting state
 * is the same, because more of the log is then replayed.
 */
static bool build_state_with_fallback(struct restore *restore, struct backup_findings *findings,
                                      struct error *error)
{
    const struct file_system *files = &file_system_posix;
    const char *staging = data_directory_staging_path(restore->directory);
    bool is_base_suspect;
    while (!build_state(restore, findings, &is_base_suspect, error)) {
        struct error ignored; /* these errors do not matter, or would hide the first one */
        /* Give up if the base backup is not to blame, if the data needs a newer release, if the
         * restore was interrupted, or if there is no earlier base backup. */
        if (!is_base_suspect || error->kind == ERROR_NEWER || !restore_may_continue(&ignored) ||
            !restore_source_fall_back(&restore->source, error)) {
            return false;
        }
        /* Print this at once. The archiver runs trial restores, and may stop a restore as soon as
         * this line appears. */
        printf("skipped_bases   %zu\n", restore->source.skipped_bases);
        fflush(stdout);
        close_state(restore, &ignored);
        *error = (struct error){0};
        if (access(staging, F_OK) == 0 && !files->remove_tree(files->context, staging, error)) {
            return false;
        }
    }
    return true;
}

/* If the restored timeline is not the archive's current one, the cluster that was last in service
 * is not the predecessor. Listing it, and any in between, as ancestors fences them whatever the
 * clocks say. */
static void supersede_other_timelines(struct restore *restore)
{
    const struct archive_catalog *catalog = &restore->source.catalog;
    const struct archive_timeline *restored = restore->source.point.timeline;
    const struct archive_timeline *current = archive_current_timeline(catalog);
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        const struct archive_timeline *other = &catalog->timelines[i];
        if (other > restored || (other == current && other != restored)) {
            new_cluster_supersede(&restore->timeline, other->id, other->last_index);
        }
    }
}

/* Sets the new timeline's predecessor, purpose and ancestors. A rehearsal (a trial restore) gets no
 * ancestors, so that no archiver mistakes it for the successor of the original timeline. */
static bool record_ancestry(struct restore *restore, struct error *error)
{
    const struct node_options *options = restore->options;
    const struct restore_source *source = &restore->source;
    const struct backup_description *description = &source->copy.description;
    const struct ledger_ancestor predecessor = {
        .id = description->cluster_id,
        .known_index =
            source->store != NULL ? source->point.timeline->last_index : description->index,
        .left_ms = restore->begun_ms,
    };
    restore->timeline.predecessor_id = predecessor.id;
    if (options->is_read_only) {
        restore->timeline.purpose = TIMELINE_READ_ONLY;
    } else if (options->is_rehearsal) {
        restore->timeline.purpose = TIMELINE_REHEARSAL;
    } else {
        restore->timeline.purpose = TIMELINE_SERVICE;
    }
    if (restore->timeline.purpose != TIMELINE_SERVICE) {
        return true;
    }
    if (!ledger_timeline_inherit(restore->state.ops->records(restore->state.state), predecessor,
                                 &restore->timeline, error)) {
        return false;
    }
    supersede_other_timelines(restore); /* a plain backup has an empty catalog */
    return true;
}

/* Starts the new timeline. The old nodes' registrations are deleted, because nodes of the new
 * cluster may reuse their ids. */
static bool start_timeline(struct restore *restore, struct error *error)
{
    const struct node_options *options = restore->options;
    const struct state_store *state = &restore->state;
    uint64_t known_index = restore->source.highest_index;
    struct ledger *ledger =
        ledger_open_knowing(state->ops->records(state->state), build_ledger_version_known(), error);
    bool changed = ledger != NULL &&
                   discarded_revocations_check(&restore->source, options, ledger,
                                               state->ops->applied_index(state->state), error) &&
                   restored_users_list(ledger, &restore->users, error) &&
                   ledger_remove_node_registrations(ledger, error) &&
                   (!options->drop_tokens || ledger_drop_tokens(ledger, error));
    ledger_close(ledger);
    uint64_t highest_index =
        options->above_index > known_index ? options->above_index : known_index;
    return changed && record_ancestry(restore, error) &&
           new_cluster_start_timeline(state, highest_index, &restore->timeline, error);
}

/* Makes the restored state the directory's current one. The predecessor is recorded only for
 * TIMELINE_SERVICE, not for a rehearsal or a read-only restore. data_directory_install comes last,
 * because it makes the manifest refer to the state. */
static bool install(struct restore *restore, struct error *error)
{
    const struct file_system *files = &file_system_posix;
    const struct lineage empty_lineage = {0};
    struct snapshot snapshot = {.index = restore->timeline.start_index, .term = FIRST_TERM};
    return new_cluster_snapshot(restore->options->id, restore->options->advertise_peer, &snapshot,
                                error) &&
           files->sync_directory(files->context, data_directory_staging_path(restore->directory),
                                 error) &&
           (restore->timeline.purpose != TIMELINE_SERVICE ||
            data_directory_store_predecessor(restore->directory, restore->timeline.predecessor_id,
                                             error)) &&
           fence_default_store(restore->options, restore->directory, error) &&
           data_directory_store_hard_state(restore->directory, FIRST_TERM, 0, error) &&
           data_directory_install(restore->directory, &snapshot, &empty_lineage, error);
}

/* ---- the report ---- */

static void format_duration(int64_t ms, char *out, size_t size)
{
    int64_t minutes = ms > 0 ? ms / 60000 : 0; /* negative if the source's clock was ahead */
    if (minutes >= 2 * MINUTES_PER_DAY) {
        snprintf(out, size, "%" PRId64 " days and %" PRId64 " hours", minutes / MINUTES_PER_DAY,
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

static void print_result(const struct restore *restore, const struct backup_findings *findings)
{
    const struct node_options *options = restore->options;
    const struct restore_source *source = &restore->source;
    bool is_archive = source->store != NULL;
    const char *point = is_archive ? "the last restored entry" : "the backup was taken";
    int64_t point_ms = is_archive ? findings->ledger_time_ms : source->copy.description.taken_ms;
    char time[TIME_TEXT_BYTES];
    char elapsed[64];
    format_duration(build_wall_ms() - point_ms, elapsed, sizeof elapsed);
    backup_print_summary(&source->copy, findings);
    printf("ledger_time     %s\n", new_cluster_time_text(findings->ledger_time_ms, time));
    printf("new_timeline    %016" PRIx64 "\n", restore->timeline.id);
    printf("start_index     %" PRIu64 "\n", restore->timeline.start_index);
    print_users(restore);
    if (restore->timeline.purpose != TIMELINE_SERVICE) {
        printf("\nThis is a rehearsal%s. To put the ledger into service, restore it again without "
               "--rehearsal and --read-only.\n"
               "Start it with a configuration file that has other addresses than production's.\n",
               options->is_read_only ? " that stays read-only" : "");
    }
    printf("\n"
           "done: node %" PRIu64 " is the only member of the new cluster %016" PRIx64 ", in %s\n"
           "%s have passed since %s. Later writes are not included.\n"
           "Holds keep the time that they had left then.\n\n"
           "start it:   holdfastd --config %s --data %s\n"
           "            (or with the node's usual options; they hold its TLS and access settings)\n"
           "add others: holdfast cluster add ID HOST:PORT   (each with an empty directory)\n",
           options->id, restore->timeline.id, options->data, elapsed, point,
           shell_word(options_config_file(options)).text, shell_word(options->data).text);
    new_cluster_print_fencing(restore->fences);
}

/* ---- the main sequence ---- */

static bool build_data_directory(struct restore *restore, struct backup_findings *findings,
                                 struct error *error)
{
    return make_directory(restore, error) && build_state_with_fallback(restore, findings, error) &&
           start_timeline(restore, error) && close_state(restore, error) &&
           restore_may_continue(error) && install(restore, error);
}

bool restore_run(const struct node_options *options, struct error *error)
{
    static struct backup_findings findings; /* too large for the stack */
    struct restore restore = {.options = options, .begun_ms = build_wall_ms()};
    struct error ignored;
    *error = (struct error){0};
    bool done = restore_source_open(&restore.source, options, restore_watch_signals(), error) &&
                restore_directory_claim(&restore.claim, options->data, error) &&
                fence_default_for_restore(options, &restore.fences, error) &&
                build_data_directory(&restore, &findings, error) &&
                restore_directory_finish(&restore.claim, error);
    close_state(&restore, &ignored);
    restore_directory_abandon(&restore.claim);
    if (restore.directory != NULL) {
        data_directory_close(restore.directory);
    }
    if (done) {
        print_result(&restore, &findings);
    }
    buffer_free(&restore.users.lines);
    restore_source_close(&restore.source);
    return done;
}
