/*
 * data_directory.c - opens a node's data directory and updates its manifest.
 *
 * The manifest is stored twice, in two slots of one file. It names the current state generation,
 * which is the numbered directory that holds the state database.
 *
 * Opening takes these steps:
 * 1. Create the directory if it is absent, and lock it.
 * 2. Read the manifest, check that it belongs to this node, and rewrite both slots (manifest.h).
 * 3. Create log/, and remove all checkpoints and the state generations that are not current.
 *
 * A new manifest is written to a temporary file, synced and renamed. A crash during its creation
 * therefore cannot leave an incomplete manifest.
 *
 * Invariant: a state generation and its directory entry are durable before either slot names that
 * generation. A generation is removed only after both slots name a different generation. The state
 * that the manifest names therefore exists after any crash.
 *
 * Opening fails if the directory contains foreign files, is locked or is not writable. It also
 * fails if the manifest is damaged, has a newer format, belongs to another node, or is missing
 * although a log or a state exists. After a failed write or sync of the manifest, all later updates
 * fail and the node must stop.
 */
#include "storage/data_directory.h"

#include <assert.h>
#include <inttypes.h>
#include <libgen.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/planted.h"
#include "directory_contents.h"
#include "manifest.h"
#include "note.h"

#define FIRST_GENERATION 1

struct data_directory {
    struct file_system files;
    char *path;
    char *log_path;
    struct file *lock;
    struct file *manifest_file;
    struct buffer slot; /* scratch buffer for one encoded manifest slot */
    bool is_new;
    bool has_state;
    /* Copies of the manifest's immutable fields, which can be read without the mutex. */
    uint64_t cluster_id;
    uint64_t incarnation;

    /* Held while DIR/replaced-state is changed, which must not delay manifest updates. */
    pthread_mutex_t replaced_mutex;
    bool has_replaced_state;

    pthread_mutex_t *mutex;   /* guards the members below, and serializes manifest updates */
    struct manifest manifest; /* the last stored record */
    char *state_path;
    char *staging_path;
    bool failed;
};

/* Fails if the directory contains foreign files and no node data. This runs before the lock file is
 * created, so that such a directory is left untouched. lost+found does not count as foreign. */
static bool check_not_foreign(const struct data_directory *directory, struct error *error)
{
    const struct file_system *files = &directory->files;
    struct directory_contents contents = {0};
    bool ok =
        files->list(files->context, directory->path, directory_contents_add, &contents, error);
    bool has_node_data = contents.manifest || contents.log || contents.generation_count > 0;
    if (ok && contents.foreign != NULL && !has_node_data) {
        ok = error_set(error,
                       "%s is not a data directory: it contains %s and no manifest; use an "
                       "empty directory or an existing data directory",
                       directory->path, contents.foreign);
    }
    directory_contents_free(&contents);
    return ok;
}

static bool take_lock(struct data_directory *directory, struct error *error)
{
    const struct file_system *files = &directory->files;
    if (!files->make_directory(files->context, directory->path, error) ||
        !check_not_foreign(directory, error)) {
        return false;
    }
    char *path = directory_join(directory->path, "lock");
    directory->lock = files->open(files->context, path, true, error);
    free(path);
    if (directory->lock == NULL) {
        return error_wrap(error,
                          "the data directory must be writable by the user that runs the node");
    }
    return files->lock(directory->lock, error) ||
           error_wrap(error, "cannot lock the data directory %s", directory->path);
}

/* Writes and syncs slot 0, then slot 1. The sync in between ensures that a crash can break only one
 * slot. */
static bool write_slots(struct data_directory *directory, struct file *file,
                        const struct manifest *manifest, struct error *error)
{
    const struct file_system *files = &directory->files;
    manifest_encode(manifest, &directory->slot);
    assert(directory->slot.len == MANIFEST_SLOT_BYTES);
    for (uint64_t i = 0; i < 2; i++) {
        if (!files->write(file, i * MANIFEST_SLOT_BYTES, directory->slot.data, MANIFEST_SLOT_BYTES,
                          error) ||
            !(PLANTED(HARD_STATE_NOT_SYNCED) || files->sync(file, error))) {
            return false;
        }
    }
    return true;
}

/* Makes the data directory's entry in its parent durable. This must precede the creation of the
 * manifest, because later startups skip this sync if the manifest exists. */
static bool sync_parent(struct data_directory *directory, struct error *error)
{
    const struct file_system *files = &directory->files;
    char *path = memory_strdup(directory->path);
    bool synced = files->sync_directory(files->context, dirname(path), error);
    free(path);
    return synced;
}

static bool create_manifest(struct data_directory *directory,
                            const struct data_directory_options *options, const char *path,
                            struct error *error)
{
    const struct file_system *files = &directory->files;
    directory->manifest = (struct manifest){
        .sequence = 1,
        .cluster_id = options->cluster_id,
        .node_id = options->node_id,
        .incarnation = options->new_incarnation,
        .state_generation = FIRST_GENERATION,
    };
    char *temporary = directory_join(directory->path, "manifest.new");
    struct file *file = files->open(files->context, temporary, true, error);
    bool created = file != NULL && write_slots(directory, file, &directory->manifest, error);
    if (file != NULL) {
        files->close(file);
    }
    created = created && sync_parent(directory, error) &&
              files->rename(files->context, temporary, path, error) &&
              files->sync_directory(files->context, directory->path, error);
    free(temporary);
    directory->is_new = created;
    return created;
}

static bool check_owner(const struct data_directory *directory,
                        const struct data_directory_options *options, struct error *error)
{
    const struct manifest *manifest = &directory->manifest;
    if (options->cluster_id != 0 && manifest->cluster_id != options->cluster_id) {
        return error_set(error,
                         "the data directory %s belongs to cluster %016" PRIx64
                         ", but this node is configured for cluster %016" PRIx64
                         "; check the directory, or omit --cluster-id and --initial-cluster, which "
                         "an initialized node does not need",
                         directory->path, manifest->cluster_id, options->cluster_id);
    }
    if (manifest->node_id != options->node_id) {
        return error_set(error,
                         "the data directory %s belongs to node %" PRIu64
                         ", but this is node %" PRIu64 "; check the directory and the node id",
                         directory->path, manifest->node_id, options->node_id);
    }
    return true;
}

static bool read_manifest_file(const struct file_system *files, struct file *file, const char *path,
                               struct manifest *manifest, struct error *error)
{
    uint8_t *content = memory_alloc(MANIFEST_BYTES);
    size_t got;
    bool read = files->read(file, 0, content, MANIFEST_BYTES, &got, error) &&
                manifest_choose(bytes_of(content, got), path, manifest, error);
    free(content);
    return read;
}

bool data_directory_owner(const struct file_system *files, const char *path,
                          struct data_owner *owner, struct error *error)
{
    struct manifest manifest;
    char *name = directory_join(path, "manifest");
    struct file *file = files->open(files->context, name, false, error);
    bool read = file != NULL && read_manifest_file(files, file, name, &manifest, error);
    if (file != NULL) {
        files->close(file);
    }
    if (read) {
        *owner = (struct data_owner){manifest.cluster_id, manifest.node_id, manifest.snapshot};
    }
    free(name);
    return read;
}

static bool read_manifest(struct data_directory *directory, const char *path, struct error *error)
{
    return read_manifest_file(&directory->files, directory->manifest_file, path,
                              &directory->manifest, error);
}

static bool load_manifest(struct data_directory *directory,
                          const struct data_directory_options *options,
                          const struct directory_contents *contents, struct error *error)
{
    const struct file_system *files = &directory->files;
    char *path = directory_join(directory->path, "manifest");
    bool loaded;
    if (!contents->manifest && (contents->log || contents->generation_count > 0)) {
        loaded = directory_contents_refuse_orphan(contents, files, directory->path, error);
    } else if (!contents->manifest && options->cluster_id == 0) {
        loaded = error_set(error,
                           "the data directory %s is new; specify --initial-cluster to bootstrap a "
                           "cluster or --cluster-id to join one",
                           directory->path);
    } else {
        /* Create the manifest if there is none. Then read it, and rewrite both slots, so that
         * they agree and are durable before the record is used. */
        loaded = contents->manifest || create_manifest(directory, options, path, error);
        if (loaded) {
            directory->manifest_file = files->open(files->context, path, false, error);
            loaded = directory->manifest_file != NULL && read_manifest(directory, path, error) &&
                     check_owner(directory, options, error) &&
                     write_slots(directory, directory->manifest_file, &directory->manifest, error);
        }
    }
    free(path);
    return loaded;
}

/* Removes a subdirectory and frees `path`. */
static bool remove_and_free(const struct data_directory *directory, char *path, struct error *error)
{
    const struct file_system *files = &directory->files;
    bool removed = files->remove_tree(files->context, path, error);
    free(path);
    return removed;
}

/* Removes the state generations in the range [from, to). */
static bool remove_generations(const struct data_directory *directory,
                               const struct directory_contents *contents, uint64_t from,
                               uint64_t to, struct error *error)
{
    for (size_t i = 0; i < contents->generation_count; i++) {
        uint64_t generation = contents->generations[i];
        if (generation >= from && generation < to &&
            !remove_and_free(directory, directory_state_path(directory->path, generation), error)) {
            return false;
        }
    }
    return true;
}

/* Removes all checkpoints, and all state generations except the current one. */
static bool remove_leftovers(const struct data_directory *directory,
                             const struct directory_contents *contents, struct error *error)
{
    uint64_t generation = directory->manifest.state_generation;
    for (size_t i = 0; i < contents->checkpoint_count; i++) {
        if (!remove_and_free(directory, directory_join(directory->path, contents->checkpoints[i]),
                             error)) {
            return false;
        }
    }
    return remove_generations(directory, contents, 0, generation, error) &&
           remove_generations(directory, contents, generation + 1, UINT64_MAX, error);
}

static void set_paths(struct data_directory *directory)
{
    uint64_t generation = directory->manifest.state_generation;
    free(directory->state_path);
    free(directory->staging_path);
    directory->state_path = directory_state_path(directory->path, generation);
    /* A state from another node is received (staged) in the directory of the next generation. */
    directory->staging_path = directory_state_path(directory->path, generation + 1);
}

struct data_directory *data_directory_open(const struct data_directory_options *options,
                                           struct error *error)
{
    struct data_directory *directory = memory_zalloc(sizeof *directory);
    struct file_system *files = &directory->files;
    struct directory_contents contents = {0};
    *files = *options->files;
    directory->path = memory_strdup(options->path);
    directory->log_path = directory_join(options->path, "log");
    directory->mutex = memory_alloc(sizeof *directory->mutex);
    int result = pthread_mutex_init(directory->mutex, NULL);
    assert(result == 0);
    result = pthread_mutex_init(&directory->replaced_mutex, NULL);
    assert(result == 0);
    bool opened =
        take_lock(directory, error) &&
        files->list(files->context, directory->path, directory_contents_add, &contents, error) &&
        load_manifest(directory, options, &contents, error) &&
        files->make_directory(files->context, directory->log_path, error) &&
        remove_leftovers(directory, &contents, error) &&
        files->sync_directory(files->context, directory->path, error);
    directory->has_state =
        opened && directory_contents_has(&contents, directory->manifest.state_generation);
    directory->has_replaced_state = contents.replaced_state;
    directory_contents_free(&contents);
    if (!opened) {
        data_directory_close(directory);
        return NULL;
    }
    directory->cluster_id = directory->manifest.cluster_id;
    directory->incarnation = directory->manifest.incarnation;
    set_paths(directory);
    return directory;
}

void data_directory_close(struct data_directory *directory)
{
    if (directory->manifest_file != NULL) {
        directory->files.close(directory->manifest_file);
    }
    if (directory->lock != NULL) {
        directory->files.close(directory->lock);
    }
    int result = pthread_mutex_destroy(directory->mutex);
    assert(result == 0);
    result = pthread_mutex_destroy(&directory->replaced_mutex);
    assert(result == 0);
    free(directory->mutex);
    buffer_free(&directory->slot);
    free(directory->staging_path);
    free(directory->state_path);
    free(directory->log_path);
    free(directory->path);
    free(directory);
}

/* ---- accessors ---- */

bool data_directory_is_new(const struct data_directory *directory)
{
    return directory->is_new;
}

bool data_directory_has_state(const struct data_directory *directory)
{
    return directory->has_state;
}

/* Reads a manifest field under the mutex. */
static uint64_t read_under_mutex(const struct data_directory *directory, const uint64_t *number)
{
    pthread_mutex_lock(directory->mutex);
    uint64_t value = *number;
    pthread_mutex_unlock(directory->mutex);
    return value;
}

uint64_t data_directory_cluster_id(const struct data_directory *directory)
{
    return directory->cluster_id;
}

uint64_t data_directory_incarnation(const struct data_directory *directory)
{
    return directory->incarnation;
}

uint64_t data_directory_term(const struct data_directory *directory)
{
    return read_under_mutex(directory, &directory->manifest.term);
}

uint64_t data_directory_voted_for(const struct data_directory *directory)
{
    return read_under_mutex(directory, &directory->manifest.voted_for);
}

uint64_t data_directory_generation(const struct data_directory *directory)
{
    return read_under_mutex(directory, &directory->manifest.state_generation);
}

void data_directory_snapshot(const struct data_directory *directory, struct snapshot *snapshot)
{
    pthread_mutex_lock(directory->mutex);
    *snapshot = directory->manifest.snapshot;
    pthread_mutex_unlock(directory->mutex);
}

void data_directory_lineage(const struct data_directory *directory, struct lineage *lineage)
{
    pthread_mutex_lock(directory->mutex);
    *lineage = directory->manifest.lineage;
    pthread_mutex_unlock(directory->mutex);
}

bool data_directory_log_begun(const struct data_directory *directory)
{
    pthread_mutex_lock(directory->mutex);
    bool begun = directory->manifest.log_begun;
    pthread_mutex_unlock(directory->mutex);
    return begun;
}

const char *data_directory_log_path(const struct data_directory *directory)
{
    return directory->log_path;
}

const char *data_directory_state_path(const struct data_directory *directory)
{
    pthread_mutex_lock(directory->mutex);
    const char *path = directory->state_path;
    pthread_mutex_unlock(directory->mutex);
    return path;
}

const char *data_directory_staging_path(const struct data_directory *directory)
{
    pthread_mutex_lock(directory->mutex);
    const char *path = directory->staging_path;
    pthread_mutex_unlock(directory->mutex);
    return path;
}

char *data_directory_checkpoint_path(const struct data_directory *directory, uint64_t index)
{
    return directory_checkpoint_path(directory->path, index);
}

char *data_directory_backup_path(const struct data_directory *directory)
{
    return directory_backup_path(directory->path);
}

/* ---- notes ---- */

static struct note_location note_location_of(const struct data_directory *directory,
                                             const char *name)
{
    return (struct note_location){
        .files = &directory->files,
        .directory = directory->path,
        .name = name,
        .cluster_id = read_under_mutex(directory, &directory->manifest.cluster_id),
        .incarnation = read_under_mutex(directory, &directory->manifest.incarnation),
    };
}

bool data_directory_store_note(const struct data_directory *directory, const char *name,
                               struct bytes content, struct error *error)
{
    const struct note_location location = note_location_of(directory, name);
    return note_store(&location, content, error);
}

bool data_directory_load_note(const struct data_directory *directory, const char *name,
                              struct buffer *content, bool *found, struct error *error)
{
    const struct note_location location = note_location_of(directory, name);
    return note_load(&location, content, found, error);
}

/* ---- storing ---- */

/* Locks the mutex and returns a copy of the manifest with the next sequence number. The caller
 * modifies the copy and passes it to commit_manifest_update, which unlocks the mutex. */
static struct manifest begin_manifest_update(struct data_directory *directory)
{
    pthread_mutex_lock(directory->mutex);
    struct manifest next = directory->manifest;
    next.sequence++;
    return next;
}

static bool commit_manifest_update(struct data_directory *directory, const struct manifest *next,
                                   struct error *error)
{
    bool stored;
    if (directory->failed) {
        stored = error_set(
            error, "%s: the manifest is not writable after an earlier failure; stop the node",
            directory->path);
    } else {
        stored = write_slots(directory, directory->manifest_file, next, error);
        directory->failed = !stored;
    }
    if (stored) {
        bool installed = next->state_generation != directory->manifest.state_generation;
        directory->manifest = *next;
        if (installed) {
            set_paths(directory);
        }
    }
    pthread_mutex_unlock(directory->mutex);
    return stored;
}

bool data_directory_store_hard_state(struct data_directory *directory, uint64_t term,
                                     uint64_t voted_for, struct error *error)
{
    struct manifest next = begin_manifest_update(directory);
    assert(term >= next.term); /* the term never decreases */
    next.term = term;
    next.voted_for = voted_for;
    return commit_manifest_update(directory, &next, error);
}

bool data_directory_store_snapshot(struct data_directory *directory,
                                   const struct snapshot *snapshot, struct error *error)
{
    struct manifest next = begin_manifest_update(directory);
    assert(snapshot->index > next.snapshot.index); /* trimmed entries cannot be restored */
    next.snapshot = *snapshot;
    return commit_manifest_update(directory, &next, error);
}

uint64_t data_directory_predecessor(const struct data_directory *directory)
{
    pthread_mutex_lock(directory->mutex);
    uint64_t cluster_id = directory->manifest.predecessor_id;
    pthread_mutex_unlock(directory->mutex);
    return cluster_id;
}

bool data_directory_store_predecessor(struct data_directory *directory, uint64_t cluster_id,
                                      struct error *error)
{
    struct manifest next = begin_manifest_update(directory);
    next.predecessor_id = cluster_id;
    return commit_manifest_update(directory, &next, error);
}

bool data_directory_begin_log(struct data_directory *directory, struct error *error)
{
    if (data_directory_log_begun(directory)) {
        return true;
    }
    struct manifest next = begin_manifest_update(directory);
    next.log_begun = true;
    return commit_manifest_update(directory, &next, error);
}

bool data_directory_clear_lineage(struct data_directory *directory, uint64_t generation,
                                  struct error *error)
{
    struct manifest next = begin_manifest_update(directory);
    /* There is nothing to clear. Abandon the update by releasing the mutex that
     * begin_manifest_update took. */
    if (next.state_generation != generation || next.lineage.count == 0) {
        pthread_mutex_unlock(directory->mutex);
        return true;
    }
    next.lineage = (struct lineage){0};
    return commit_manifest_update(directory, &next, error);
}

bool data_directory_repair_manifest(struct data_directory *directory, uint64_t damaged_slot,
                                    struct error *error)
{
    const struct file_system *files = &directory->files;
    pthread_mutex_lock(directory->mutex);
    bool repaired =
        !directory->failed ||
        error_set(error, "%s: the manifest is not writable after an earlier failure; stop the node",
                  directory->path);
    manifest_encode(&directory->manifest, &directory->slot);
    for (uint64_t i = 0; repaired && i < 2; i++) {
        uint64_t slot = (damaged_slot + i) % 2; /* the damaged slot first, then the other one */
        repaired = files->write(directory->manifest_file, slot * MANIFEST_SLOT_BYTES,
                                directory->slot.data, MANIFEST_SLOT_BYTES, error) &&
                   files->sync(directory->manifest_file, error);
    }
    directory->failed = !repaired;
    pthread_mutex_unlock(directory->mutex);
    return repaired;
}

static bool count_name(void *context, const char *)
{
    size_t *count = context;
    (*count)++;
    return true;
}

/* Checks that the staging directory is not empty, and makes its directory entry durable. The
 * checkpoint receiver has already synced the files in the staging directory. */
static bool sync_staging(const struct data_directory *directory, struct error *error)
{
    const struct file_system *files = &directory->files;
    const char *path = directory->staging_path;
    size_t count = 0;
    if (!files->list(files->context, path, count_name, &count, error)) {
        return false;
    }
    return count > 0 ? files->sync_directory(files->context, directory->path, error)
                     : error_set(error, "%s contains no state to install", path);
}

/* Makes the staged state the current generation in `next`, and stores that manifest. `next` must
 * come from begin_manifest_update, which locked the mutex. The mutex is released on every path. */
static bool store_staged(struct data_directory *directory, struct manifest *next,
                         const struct lineage *lineage, struct error *error)
{
    if (!directory->failed && !sync_staging(directory, error)) {
        directory->failed = true;
        pthread_mutex_unlock(directory->mutex);
        return false;
    }
    next->lineage = *lineage;
    next->state_generation++;
    return commit_manifest_update(directory, next, error);
}

bool data_directory_install(struct data_directory *directory, const struct snapshot *snapshot,
                            const struct lineage *lineage, struct error *error)
{
    struct manifest next = begin_manifest_update(directory);
    assert(snapshot->index > next.snapshot.index); /* only a newer snapshot is installed */
    next.snapshot = *snapshot;
    /* The caller empties the log next. Clear log_begun, which says that the log has received
     * entries, so that the next startup does not mistake that empty log for a log that has lost its
     * entries. */
    next.log_begun = false;
    return store_staged(directory, &next, lineage, error);
}

bool data_directory_replace_state(struct data_directory *directory, const struct lineage *lineage,
                                  struct error *error)
{
    struct manifest next = begin_manifest_update(directory);
    return store_staged(directory, &next, lineage, error);
}

bool data_directory_remove_old(struct data_directory *directory, struct error *error)
{
    const struct file_system *files = &directory->files;
    struct directory_contents contents = {0};
    uint64_t generation = data_directory_generation(directory);
    bool removed =
        files->list(files->context, directory->path, directory_contents_add, &contents, error) &&
        remove_generations(directory, &contents, 0, generation, error) &&
        files->sync_directory(files->context, directory->path, error);
    directory_contents_free(&contents);
    return removed;
}

/* Removes DIR/replaced-state, unless an operator already has. Requires replaced_mutex. */
static bool remove_replaced_state(struct data_directory *directory, struct error *error)
{
    const struct file_system *files = &directory->files;
    struct directory_contents contents = {0};
    bool removed =
        files->list(files->context, directory->path, directory_contents_add, &contents, error) &&
        (!contents.replaced_state ||
         remove_and_free(directory, directory_join(directory->path, REPLACED_STATE_NAME), error));
    directory_contents_free(&contents);
    directory->has_replaced_state = !removed;
    return removed;
}

bool data_directory_keep_old(struct data_directory *directory, struct error *error)
{
    const struct file_system *files = &directory->files;
    char *from = directory_state_path(directory->path, data_directory_generation(directory) - 1);
    char *to = directory_join(directory->path, REPLACED_STATE_NAME);
    pthread_mutex_lock(&directory->replaced_mutex);
    bool kept =
        remove_replaced_state(directory, error) && files->rename(files->context, from, to, error);
    directory->has_replaced_state = true;
    pthread_mutex_unlock(&directory->replaced_mutex);
    free(from);
    free(to);
    return kept;
}

bool data_directory_make_space(struct data_directory *directory, uint64_t wanted_bytes,
                               uint64_t *free_bytes, struct error *error)
{
    const struct file_system *files = &directory->files;
    pthread_mutex_lock(&directory->replaced_mutex);
    bool ok = files->free_bytes(files->context, directory->path, free_bytes, error);
    if (ok && *free_bytes < wanted_bytes && directory->has_replaced_state) {
        ok = remove_replaced_state(directory, error) &&
             files->free_bytes(files->context, directory->path, free_bytes, error);
    }
    pthread_mutex_unlock(&directory->replaced_mutex);
    return ok;
}
