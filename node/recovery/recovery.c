/*
 * recovery.c - creates a one-node cluster from the data directory of a surviving node (recovery.h).
 *
 * The steps are:
 * - Open the old directory as a normal start would. This takes its lock and validates the manifest,
 *   the log and the state.
 * - Verify the state (survivor_check.h).
 * - Decide whether the new cluster fences the old one (fence_default.h).
 * - Copy the state into the new directory with a checkpoint.
 * - Apply the rest of the old log to the copy, treating every entry as committed.
 * - Write the new manifest. It has a new cluster id and a snapshot. The snapshot is at the log
 *   index where the new cluster's history (its timeline) starts, and lists this node as the only
 *   member. The node keeps its id and its incarnation (the random id of its data directory),
 *   because both are registered in the state.
 *
 * The new log is empty, so nodes that join later receive the snapshot.
 *
 * The recovery fails if the old directory is in use, is damaged or has no data, if the new
 * directory already exists, or on a disk error. It changes the old directory no more than a normal
 * start does. A node refuses to start from an unfinished new directory, because the state there is
 * ahead of the log.
 */
#include "recovery.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/manual_page.h"
#include "base/shell.h"
#include "build.h"
#include "core/core.h"
#include "core/membership/startup_load.h"
#include "daemon/log.h"
#include "fence_default.h"
#include "new_cluster.h"
#include "standby_contact.h"
#include "storage/state_db.h"
#include "survivor_check.h"

#define READ_BATCH_RECORDS 512
#define READ_BATCH_BYTES   ((size_t)4 << 20)

struct recovery {
    const struct node_options *options;
    struct core *old;
    uint64_t last_index;
    uint64_t last_term;
    uint64_t term; /* the node's current Raft term */
    struct contact_record contact;
    struct survivor_check check;
    struct member_list members; /* of the old cluster */
    bool fences;

    struct data_directory *directory;
    struct state_store state;
    struct ledger *ledger;
    struct ledger_timeline timeline;
};

static void warn(void *, const char *what, const char *message_text)
{
    log_warning(what, LOG_TEXT("message", message_text));
}

static bool open_state(void *, const char *path, struct state_store *state, bool *is_foreign,
                       struct error *error)
{
    const struct state_db_options options = {.path = path, .is_foreign = is_foreign, .warn = warn};
    struct state_db *db = state_db_open(&options, error);
    if (db != NULL) {
        *state = state_db_interface(db);
    }
    return db != NULL;
}

/* ---- the old directory ---- */

static bool open_old(struct recovery *recovery, struct error *error)
{
    const struct core_env env = {.open_state = open_state, .warn = warn};
    const struct core_config config = {
        .id = recovery->options->id,
        .address = recovery->options->advertise_peer,
        .data = recovery->options->data,
        .files = &file_system_posix,
        .new_incarnation = 1, /* unused, because the directory already exists */
        .opens_without_log = true,
    };
    if (!survivor_check_files(&recovery->check, config.data, config.id, error) ||
        !core_open(recovery->old, &config, &env, error)) {
        return false;
    }
    const struct startup_load *found = core_startup_load(recovery->old);
    if (core_is_halted(recovery->old)) {
        *error = found->state_error;
        return false;
    }
    member_list_decode(startup_load_members(found), &recovery->members);
    recovery->term = data_directory_term(core_directory(recovery->old));
    if (core_log(recovery->old) != NULL) {
        recovery->last_index = log_store_last_index(core_log(recovery->old));
        /* The term of the last entry that was loaded from the log, or else of the snapshot. */
        recovery->last_term =
            found->count > 0 ? found->entries[found->count - 1]->term : found->snapshot.term;
    } else {
        /* The state does not record terms. The node's term is an upper bound. */
        recovery->last_index = core_applied_index(recovery->old);
        recovery->last_term = recovery->term;
        if (recovery->last_index == 0) {
            *error = found->log_error;
            return false;
        }
    }
    if (recovery->last_index == 0) {
        return error_set(error, "%s has no log: the node never received data from its cluster",
                         recovery->options->data);
    }
    return survivor_check_records(&recovery->check, recovery->old, error) &&
           standby_contact_load(core_directory(recovery->old), &recovery->contact, error);
}

/* Prints when the node last had contact with the leader. Only a remote standby records this. The
 * record is ignored if the log now ends before the record's index, which means that entries were
 * lost. */
static void describe_contact(const struct recovery *recovery)
{
    const struct contact_record *contact = &recovery->contact;
    char time[TIME_TEXT_BYTES];
    if (contact->time_ms == 0 || contact->index > recovery->last_index) {
        return;
    }
    int64_t ago_ms = build_wall_ms() - contact->time_ms;
    printf("  last heard from the leader at %s, %" PRId64 " s ago by this machine's clock\n"
           "  it has every write that was acknowledged before that time, if that clock was right\n"
           "  it has every write up to log index %" PRIu64 "\n",
           new_cluster_time_text(contact->time_ms, time), ago_ms > 0 ? ago_ms / 1000 : 0,
           contact->index);
}

static void describe(const struct recovery *recovery)
{
    const struct core *old = recovery->old;
    printf("node %" PRIu64 " of cluster %016" PRIx64 ", in %s\n"
           "  last log entry %" PRIu64 " of term %" PRIu64 ", applied index %" PRIu64
           ", peer address %s\n",
           core_node_id(old), core_cluster_id(old), recovery->options->data, recovery->last_index,
           recovery->last_term, core_applied_index(old), core_address(old));
    describe_contact(recovery);
    survivor_check_print(&recovery->check, old);
    printf(
        "\n"
        "If you FORCE A NEW CLUSTER from this node:\n"
        "  - writes that other nodes acknowledged after that entry ARE LOST. To list them from\n"
        "    another directory or the archive, see \"Listing lost orders\" in\n"
        "    %s\n"
        "  - entries in this log that were never acknowledged ARE COMMITTED\n"
        "  - the other nodes cannot rejoin: each needs a new id and an empty directory\n"
        "To choose a directory, start all surviving nodes and run holdfast cluster status, which\n"
        "compares their logs. If they cannot connect, and none has run on an older copy or with\n"
        "--accept-log-loss, use the last entry with the highest term, then the highest index.\n"
        "Before you confirm, make sure that no other node is running or restarts with its "
        "old data.\n\n",
        manual_page("docs/operating/disks.md").text);
    fflush(stdout); /* keep this report ahead of any error on stderr */
}

/* Checks that the operator confirmed the id of this directory's cluster. A different id means that
 * the operator has mistaken the directory or the cluster. */
static bool check_confirmed(const struct recovery *recovery, struct error *error)
{
    uint64_t cluster_id = core_cluster_id(recovery->old);
    uint64_t confirmed_id = recovery->options->confirmed_cluster_id;
    return confirmed_id == cluster_id ||
           error_set(error,
                     "no cluster was created: you confirmed cluster %016" PRIx64
                     ", but this directory belongs to cluster %016" PRIx64
                     ". To abandon that cluster, use --confirm-data-loss %016" PRIx64,
                     confirmed_id, cluster_id, cluster_id);
}

static bool check_undamaged(const struct recovery *recovery, struct error *error)
{
    if (recovery->options->accept_damage) {
        return true;
    }
    /* Report lost log entries only if the state is intact. A damaged state takes precedence, and
     * gets the second error message. */
    if (survivor_state_is_intact(&recovery->check) && recovery->check.log_loss.text[0] != '\0') {
        return error_set(error,
                         "no cluster was created: the log in %s has lost acknowledged entries. See "
                         "\"Choosing a directory\" in %s. To use "
                         "this one, add --accept-damage on; the writes in those entries are then "
                         "lost",
                         recovery->options->data,
                         manual_page("docs/operating/disaster-recovery.md").text);
    }
    return survivor_state_is_intact(&recovery->check) ||
           error_set(error,
                     "no cluster was created: the state in %s is damaged. Use another node's "
                     "directory, or restore an archive or a backup. If there is none, add "
                     "--accept-damage on; the new cluster then cannot take backups, and may be "
                     "unable to add members",
                     recovery->options->data);
}

static void print_how_to_confirm(const struct recovery *recovery)
{
    printf("no cluster was created. To create %s, confirm the id of the cluster to abandon:\n"
           "  --confirm-data-loss %016" PRIx64 "\n",
           recovery->options->force_new_cluster, core_cluster_id(recovery->old));
    if (fence_default_is_missing(recovery->options, &recovery->members)) {
        printf("This node is not listed as a voter, so also add --fence-predecessor on for a "
               "failover, or off for a drill.\n");
    }
}

/* ---- the new directory ---- */

static bool check_absent(const char *path, struct error *error)
{
    if (access(path, F_OK) == 0) {
        return error_set(error, "%s already exists: specify a new directory", path);
    }
    return errno == ENOENT || error_set(error, "cannot access %s: %s", path, strerror(errno));
}

static bool open_new(struct recovery *recovery, struct error *error)
{
    const struct data_directory_options options = {
        .files = &file_system_posix,
        .path = recovery->options->force_new_cluster,
        .cluster_id = recovery->timeline.id,
        .node_id = core_node_id(recovery->old),
        .new_incarnation = data_directory_incarnation(core_directory(recovery->old)),
    };
    const struct state_store *from = core_state_store(recovery->old);
    uint64_t applied_index;
    recovery->directory = data_directory_open(&options, error);
    if (recovery->directory == NULL ||
        !data_directory_store_predecessor(recovery->directory, core_cluster_id(recovery->old),
                                          error) ||
        !fence_default_store(recovery->options, recovery->directory, error)) {
        return false;
    }
    const char *path = data_directory_state_path(recovery->directory);
    if (!from->ops->checkpoint(from->state, path, &applied_index, error) ||
        !open_state(NULL, path, &recovery->state, NULL, error)) {
        return false;
    }
    recovery->ledger = ledger_open_knowing(recovery->state.ops->records(recovery->state.state),
                                           build_ledger_version_known(), error);
    return recovery->ledger != NULL;
}

static bool apply_log(struct recovery *recovery, struct error *error)
{
    static struct log_record records[READ_BATCH_RECORDS];
    uint64_t index = recovery->state.ops->applied_index(recovery->state.state);
    bool ok = true;
    while (ok && index < recovery->last_index) {
        struct buffer memory = {0};
        size_t count = log_store_read(core_log(recovery->old), index + 1, READ_BATCH_RECORDS,
                                      READ_BATCH_BYTES, records, &memory, error);
        ok = count > 0;
        for (size_t i = 0; ok && i < count; i++) {
            ok = new_cluster_apply(recovery->ledger, &recovery->state, records[i].index,
                                   records[i].type, records[i].data, error);
            index = records[i].index;
        }
        buffer_free(&memory);
    }
    return ok;
}

/* Closes the state, which makes it durable. This must happen before the manifest refers to the
 * state's log index. */
static bool close_state(struct recovery *recovery, struct error *error)
{
    bool closed = true;
    ledger_close(recovery->ledger);
    recovery->ledger = NULL;
    if (recovery->state.ops != NULL) {
        closed = recovery->state.ops->close(recovery->state.state, error);
        recovery->state.ops = NULL;
    }
    return closed;
}

static const char *new_address(const struct recovery *recovery)
{
    const char *moved_to = recovery->options->advertise_peer;
    return moved_to != NULL ? moved_to : core_address(recovery->old);
}

static bool write_manifest(struct recovery *recovery, struct error *error)
{
    struct snapshot snapshot = {.index = recovery->timeline.start_index,
                                .term = recovery->last_term};
    /* Sync the directory first, so that the state's directory entry is durable before the manifest
     * refers to it. */
    return new_cluster_snapshot(core_node_id(recovery->old), new_address(recovery), &snapshot,
                                error) &&
           file_system_posix.sync_directory(file_system_posix.context,
                                            recovery->options->force_new_cluster, error) &&
           data_directory_store_hard_state(recovery->directory, recovery->term, 0, error) &&
           data_directory_store_snapshot(recovery->directory, &snapshot, error);
}

static bool recover(struct recovery *recovery, struct error *error)
{
    const struct ledger_ancestor predecessor = {core_cluster_id(recovery->old),
                                                recovery->last_index, build_wall_ms()};
    recovery->timeline.predecessor_id = predecessor.id;
    return check_absent(recovery->options->force_new_cluster, error) &&
           fence_default_for_directory(recovery->options, &recovery->members, new_address(recovery),
                                       &recovery->fences, error) &&
           new_cluster_random(&recovery->timeline.id, error) && open_new(recovery, error) &&
           apply_log(recovery, error) &&
           ledger_timeline_inherit(recovery->state.ops->records(recovery->state.state), predecessor,
                                   &recovery->timeline, error) &&
           new_cluster_start_timeline(&recovery->state, recovery->options->above_index,
                                      &recovery->timeline, error) &&
           close_state(recovery, error) && write_manifest(recovery, error);
}

static int64_t wall_ms(void *)
{
    return build_wall_ms();
}

/* Records the damage that the operator accepted, so that the new cluster reports it from its first
 * start. */
static bool record_damage(struct recovery *recovery, struct error *error)
{
    const struct core_env env = {.open_state = open_state, .warn = warn, .wall_ms = wall_ms};
    const struct core_config config = {
        .id = recovery->options->id,
        .data = recovery->options->force_new_cluster,
        .files = &file_system_posix,
    };
    if (survivor_state_is_intact(&recovery->check)) {
        return true;
    }
    data_directory_close(recovery->directory);
    recovery->directory = NULL;
    struct core *core = core_new();
    bool ok = core_open(core, &config, &env, error);
    if (ok) {
        const struct data_directory *directory = core_directory(core);
        damage_report(core, DAMAGE_STATE, DAMAGE_BY_SCAN, data_directory_generation(directory),
                      data_directory_state_path(directory), recovery->check.problem.text);
        ok = core_close(core, error);
    }
    core_free(core);
    return ok;
}

static void print_result(const struct recovery *recovery)
{
    printf(
        "done: cluster %016" PRIx64 " has one member, node %" PRIu64
        ", and all data up to entry %" PRIu64 ".\n"
        "Its log continues after index %" PRIu64 ".\n"
        "start it:  holdfastd --config %s --data %s\n"
        "           (or with the node's usual options; they hold its TLS and access settings)\n"
        "Keep %s until you have verified the new cluster, but never start a node with it again.\n",
        recovery->timeline.id, recovery->options->id, recovery->last_index,
        recovery->timeline.start_index, shell_word(options_config_file(recovery->options)).text,
        shell_word(recovery->options->force_new_cluster).text, recovery->options->data);
    new_cluster_print_fencing(recovery->fences);
}

enum recovery_outcome recovery_run(const struct node_options *options, struct error *error)
{
    struct recovery recovery = {.options = options, .old = core_new()};
    enum recovery_outcome end = RECOVERY_FAILED;
    struct error ignored;
    bool opened = open_old(&recovery, error);
    if (opened) {
        describe(&recovery);
    }
    bool is_usable = opened && check_undamaged(&recovery, error);
    if (is_usable && options->confirmed_cluster_id == 0) {
        print_how_to_confirm(&recovery);
        end = RECOVERY_UNCONFIRMED;
    } else if (is_usable && check_confirmed(&recovery, error) && recover(&recovery, error) &&
               record_damage(&recovery, error)) {
        print_result(&recovery);
        end = RECOVERY_DONE;
    }
    close_state(&recovery, &ignored);
    if (recovery.directory != NULL) {
        data_directory_close(recovery.directory);
    }
    if (opened || core_directory(recovery.old) != NULL) {
        /* A failed flush loses nothing, because the old log has every entry. */
        (void)core_close(recovery.old, &ignored);
    }
    core_free(recovery.old);
    return end;
}
