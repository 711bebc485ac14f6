/*
 * backups.c - creates a checkpoint of the state database, serves its files to a backup client in
 * parts, and then removes it. See backups.h.
 *
 * Checksums are computed while the client reads the files, so each file is read only once, at the
 * client's pace. A part that is requested again after a lost reply is not added to the checksum
 * twice.
 *
 * `reader` is open while the files are available for reading. At most one job runs in the pool.
 * `wait` is the request that is waiting for that job, or NULL.
 */
#include "backups.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/codec.h"
#include "core/core_private.h"

/* Each RocksDB table file gets an identity, so that a client can skip a file that it already has.
 * The file's last bytes are enough to identify it. The file never changes, and it ends with a
 * unique pair of values: the random id of the session that wrote the file, and the file's number in
 * that session. */
#define TABLE_SUFFIX     ".sst"
#define TABLE_TAIL_BYTES (64u << 10)
#define IDENTITY_BYTES   16

enum backups_phase {
    BACKUPS_IDLE,
    BACKUPS_TAKING,
    /* The checkpoint is kept for the client, and no job is running. */
    BACKUPS_HELD,
    BACKUPS_READING,
    BACKUPS_REMOVING,
};

/* How much of a file has been sent, and the checksum of those bytes. */
struct progress {
    uint64_t offset;
    uint32_t sum;
    bool has_identity;
    uint8_t identity[IDENTITY_BYTES];
};

struct backups {
    struct pool_work work; /* must be the first member */
    struct core *core;
    enum backups_phase phase;
    char *path;
    bool has_leftovers; /* files may exist at `path` */

    struct backup_description description;
    /* The id by which requests refer to this backup: the hash of its initial description. */
    struct hash128 name;
    struct progress *progress; /* one element per file */
    struct checkpoint_reader *reader;
    struct buffer
        final_description; /* encoded description with checksums; empty until backups_finish */
    uint64_t last_request_ms;

    /* Arguments and results of the job in the pool. */
    struct backup_wait *wait;
    bool ok;
    struct error error;
    size_t file;
    uint64_t offset;
    size_t max_bytes;
};

struct backups *backups_new(struct core *core)
{
    struct backups *backups = memory_zalloc(sizeof *backups);
    backups->core = core;
    backups->path = data_directory_backup_path(core->directory);
    return backups;
}

static void close_reader(struct backups *backups)
{
    if (backups->reader != NULL) {
        checkpoint_reader_close(backups->reader);
        backups->reader = NULL;
    }
}

/* Frees the in-memory data of the last backup. Its files may still be on disk. */
static void clear_backup(struct backups *backups)
{
    close_reader(backups);
    checkpoint_list_free(&backups->description.list);
    free(backups->progress);
    backups->progress = NULL;
    buffer_free(&backups->final_description);
    backups->description = (struct backup_description){0};
    backups->name = (struct hash128){0};
}

void backups_free(struct backups *backups)
{
    if (backups == NULL) {
        return;
    }
    assert(backups->wait == NULL);
    clear_backup(backups);
    free(backups->path);
    free(backups);
}

bool backups_is_taking(const struct backups *backups)
{
    return backups->phase == BACKUPS_TAKING;
}

static bool start_work(struct backups *backups, enum backups_phase phase,
                       void (*run)(struct pool_work *work), void (*done)(struct pool_work *work),
                       struct error *error)
{
    backups->work = (struct pool_work){run, done};
    backups->ok = false;
    if (!core_work_start(backups->core, &backups->work, error)) {
        return false;
    }
    backups->phase = phase;
    return true;
}

/* Finishes a job and notifies the waiting request. Damage is recorded, and any other disk error is
 * fatal. */
static void end_work(struct backups *backups, enum backups_phase phase)
{
    struct core *core = backups->core;
    struct backup_wait *wait = backups->wait;
    backups->phase = phase;
    backups->wait = NULL;
    backups->last_request_ms = core_now_ms(core);
    if (!backups->ok) {
        damage_or_fail(core, DAMAGE_BY_SCAN, &backups->error);
    }
    if (wait != NULL) {
        wait->ok = backups->ok;
        wait->error = backups->error;
        wait->ended(wait);
    }
    core_work_ended(core);
}

/* ---- creating the checkpoint ---- */

/* Removes the files of the previous backup. Creates the directory first, because a failed
 * checkpoint may have left none, and removing a missing directory is an error. */
static bool remove_leftovers(struct backups *backups)
{
    const struct file_system *files = backups->core->config.files;
    backups->ok = !backups->has_leftovers ||
                  (files->make_directory(files->context, backups->path, &backups->error) &&
                   files->remove_tree(files->context, backups->path, &backups->error));
    return backups->ok;
}

static bool is_table(const struct checkpoint_file *file)
{
    const char *suffix = strrchr(file->name, '.');
    return file->size > 0 && suffix != NULL && strcmp(suffix, TABLE_SUFFIX) == 0;
}

/* Gives each table file an identity: the hash of its size and its last TABLE_TAIL_BYTES. */
static bool identify_tables(struct backups *backups)
{
    const struct checkpoint_list *list = &backups->description.list;
    struct checkpoint_reader *reader =
        checkpoint_reader_open(backups->core->config.files, backups->path, list);
    struct buffer tail = {0};
    bool ok = true;
    backups->progress = memory_zalloc(list->count * sizeof *backups->progress);
    for (size_t i = 0; ok && i < list->count; i++) {
        uint64_t size = list->files[i].size;
        if (!is_table(&list->files[i])) {
            continue;
        }
        buffer_clear(&tail);
        write_u64(&tail, size);
        uint64_t tail_offset = size > TABLE_TAIL_BYTES ? size - TABLE_TAIL_BYTES : 0;
        ok = checkpoint_reader_read(reader, i, tail_offset, TABLE_TAIL_BYTES, &tail,
                                    &backups->error);
        struct hash128 hash = hash128_of(buffer_bytes(&tail));
        const uint64_t halves[] = {htole64(hash.low), htole64(hash.high)};
        memcpy(backups->progress[i].identity, halves, IDENTITY_BYTES);
        backups->progress[i].has_identity = ok;
    }
    buffer_free(&tail);
    checkpoint_reader_close(reader);
    return ok;
}

static void create_checkpoint(struct pool_work *work)
{
    struct backups *backups = (struct backups *)work;
    const struct core *core = backups->core;
    const struct state_store *state = &core->applier.state;
    struct backup_description *description = &backups->description;
    backups->ok =
        remove_leftovers(backups) &&
        state->ops->checkpoint(state->state, backups->path, &description->index, &backups->error) &&
        checkpoint_list_measure(core->config.files, backups->path, &description->list,
                                &backups->error) &&
        identify_tables(backups);
}

static void create_checkpoint_done(struct pool_work *work)
{
    struct backups *backups = (struct backups *)work;
    struct backup_description *description = &backups->description;
    backups->has_leftovers = true;
    if (backups->ok) {
        struct buffer encoded = {0};
        backup_description_encode(description, &encoded);
        backups->name = hash128_of(buffer_bytes(&encoded));
        buffer_free(&encoded);
        backups->reader =
            checkpoint_reader_open(backups->core->config.files, backups->path, &description->list);
    }
    end_work(backups, BACKUPS_HELD);
}

static bool is_client_active(const struct backups *backups)
{
    return backups->reader != NULL && backups->final_description.len == 0 &&
           core_now_ms(backups->core) - backups->last_request_ms <
               backups->core->config.checkpoint_kept_ms;
}

static bool may_begin(const struct backups *backups, struct error *why)
{
    const struct core *core = backups->core;
    if (!core_is_working(core)) {
        return error_set(why, "this node is stopping");
    }
    if (backups->phase == BACKUPS_TAKING || backups->wait != NULL || is_client_active(backups)) {
        return error_set(
            why,
            "another backup of this node is in progress, or was active in the last %" PRIu64
            " s: try again later or use another node",
            core->config.checkpoint_kept_ms / 1000);
    }
    if (repair_awaits_copy(core)) {
        return error_set(why, "the state of this node is damaged; use another node: %s",
                         damage_find(core, DAMAGE_STATE)->message);
    }
    if (!core_has_usable_state(core)) {
        return error_set(why, "the state of this node is being repaired: use another node");
    }
    if (disk_watch_is_critical(core->disk_watch)) {
        return error_set(why, "the disk of this node is nearly full: use another node");
    }
    return !fetching_is_staged(core->fetching) ||
           error_set(why, "this node is about to install a snapshot: try again");
}

bool backups_begin(struct backups *backups, struct backup_wait *wait, struct error *why)
{
    const struct core *core = backups->core;
    if (!may_begin(backups, why)) {
        return false;
    }
    clear_backup(backups);
    backups->description = (struct backup_description){
        .cluster_id = core->cluster_id,
        .node_id = core->config.id,
        .taken_ms = core->env.wall_ms(core->env.context),
    };
    backups->wait = wait;
    if (backups->phase == BACKUPS_REMOVING) {
        return true; /* remove_done starts the backup */
    }
    if (!start_work(backups, BACKUPS_TAKING, create_checkpoint, create_checkpoint_done, why)) {
        backups->wait = NULL;
        return false;
    }
    return true;
}

/* ---- reading ---- */

struct hash128 backups_name(const struct backups *backups)
{
    return backups->name;
}

const struct backup_description *backups_find(const struct backups *backups, struct hash128 name)
{
    /* The description must not be read during BACKUPS_TAKING, when a pool thread writes it. */
    bool exists = backups->phase != BACKUPS_TAKING && backups->progress != NULL &&
                  hash128_equal(backups->name, name);
    return exists ? &backups->description : NULL;
}

static bool refuse_gone(struct error *why)
{
    return error_set(why, "the backup is no longer available on this node (restart, idle timeout "
                          "or low disk space), or a load balancer sent the request to another "
                          "node: start a new backup, from an address that leads to one node");
}

static void read_part(struct pool_work *work)
{
    struct backups *backups = (struct backups *)work;
    backups->ok = checkpoint_reader_read(backups->reader, backups->file, backups->offset,
                                         backups->max_bytes, &backups->wait->data, &backups->error);
}

static void read_part_done(struct pool_work *work)
{
    struct backups *backups = (struct backups *)work;
    struct progress *progress = &backups->progress[backups->file];
    const struct buffer *data = &backups->wait->data;
    /* Only unread bytes extend the checksum. A repeated part may be longer than it was before. */
    uint64_t repeated = progress->offset - backups->offset;
    if (backups->ok && repeated < data->len) {
        progress->sum = crc32c(progress->sum, data->data + repeated, data->len - repeated);
        progress->offset += data->len - repeated;
    }
    end_work(backups, BACKUPS_HELD);
}

bool backups_read(struct backups *backups, struct hash128 name, size_t file, uint64_t offset,
                  size_t max_bytes, struct backup_wait *wait, struct error *why)
{
    const struct backup_description *description = backups_find(backups, name);
    if (description == NULL || backups->reader == NULL) {
        return refuse_gone(why);
    }
    if (backups->phase != BACKUPS_HELD) {
        return error_set(why, "another part of this backup is being read: try again");
    }
    if (file >= description->list.count || offset >= description->list.files[file].size ||
        offset > backups->progress[file].offset) {
        return error_refuse(
            why, ERROR_ARGUMENT,
            "cannot read offset %" PRIu64
            " of file %zu: it is out of range, or earlier bytes have not been read yet",
            offset, file);
    }
    backups->file = file;
    backups->offset = offset;
    backups->max_bytes = max_bytes;
    backups->last_request_ms = core_now_ms(backups->core);
    backups->wait = wait;
    if (!start_work(backups, BACKUPS_READING, read_part, read_part_done, why)) {
        backups->wait = NULL;
        return false;
    }
    return true;
}

/* ---- skipping ---- */

struct bytes backups_identity(const struct backups *backups, size_t file)
{
    const struct progress *progress = &backups->progress[file];
    return bytes_of(progress->identity, progress->has_identity ? IDENTITY_BYTES : 0);
}

bool backups_may_skip(const struct backups *backups, struct hash128 name, size_t file,
                      struct error *why)
{
    const struct backup_description *description = backups_find(backups, name);
    if (description == NULL) {
        return refuse_gone(why);
    }
    return (file < description->list.count && backups->progress[file].has_identity) ||
           error_refuse(why, ERROR_ARGUMENT,
                        "file %zu cannot be skipped: it is out of range or has no identity", file);
}

void backups_skip(struct backups *backups, size_t file, uint32_t checksum)
{
    backups->progress[file].offset = backups->description.list.files[file].size;
    backups->progress[file].sum = checksum;
}

/* ---- finishing and removing ---- */

bool backups_finish(struct backups *backups, struct hash128 name, struct bytes *description,
                    struct error *why)
{
    struct checkpoint_list *list = &backups->description.list;
    if (backups_find(backups, name) == NULL) {
        return refuse_gone(why);
    }
    /* The first call builds the description. A retry returns the same bytes. */
    if (backups->final_description.len == 0) {
        for (size_t i = 0; i < list->count; i++) {
            if (backups->progress[i].offset < list->files[i].size) {
                return backups->reader == NULL
                           ? refuse_gone(why)
                           : error_refuse(why, ERROR_ARGUMENT,
                                          "file %zu of the backup was not read completely", i);
            }
            list->files[i].crc = backups->progress[i].sum;
        }
        backup_description_encode(&backups->description, &backups->final_description);
    }
    *description = buffer_bytes(&backups->final_description);
    return true;
}

void backups_abandon(struct backups *backups, struct hash128 name)
{
    if (backups_find(backups, name) != NULL) { /* make the idle timeout expire now */
        backups->last_request_ms =
            core_now_ms(backups->core) - backups->core->config.checkpoint_kept_ms;
    }
}

static void remove_files(struct pool_work *work)
{
    remove_leftovers((struct backups *)work);
}

/* Starts a backup that was requested while the previous one was being removed. If it cannot start,
 * fails the request and returns false. */
static bool start_queued_backup(struct backups *backups)
{
    struct backup_wait *next = backups->wait;
    const struct core *core = backups->core;
    if (core_is_working(core) && !core_is_halted(core) && !fetching_is_staged(core->fetching) &&
        start_work(backups, BACKUPS_TAKING, create_checkpoint, create_checkpoint_done,
                   &next->error)) {
        return true;
    }
    backups->wait = NULL;
    next->ok = false;
    error_set(&next->error,
              "this node is stopping or installing a snapshot: try again or use another node");
    next->ended(next);
    return false;
}

static void remove_done(struct pool_work *work)
{
    struct backups *backups = (struct backups *)work;
    bool is_removed = backups->ok;
    backups->has_leftovers = !is_removed;
    if (is_removed && backups->wait != NULL && start_queued_backup(backups)) {
        core_work_ended(backups->core);
        return;
    }
    /* Set `ok` again, because start_queued_backup may have overwritten it. */
    backups->ok = is_removed;
    end_work(backups, BACKUPS_IDLE);
}

void backups_upkeep(struct backups *backups)
{
    struct error ignored; /* if the pool refuses the job, the next upkeep retries */
    bool is_needed =
        is_client_active(backups) && !disk_watch_is_critical(backups->core->disk_watch);
    if (backups->phase == BACKUPS_HELD && !is_needed) {
        close_reader(backups);
        (void)start_work(backups, BACKUPS_REMOVING, remove_files, remove_done, &ignored);
    }
}
