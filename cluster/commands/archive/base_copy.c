/*
 * base_copy.c - copies a base backup from a node into the archive. See base_copy.h.
 *
 * A file that is identical to one in the previous base backup is not copied. It is shared: the new
 * manifest refers to the chunks that the archive already has.
 *
 * A chunk is a piece of a file, stored under its hash. The node's API calls the shared files
 * "skipped".
 */
#include "base_copy.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/codec.h"
#include "commands/admin/backup_download.h"

#define BEGIN_TIMEOUT_MS 60000 /* the node first flushes its state */
#define ATTEMPTS         25
#define PAUSE_MS         200

struct copy_attempt {
    struct base_copy *copy;
    hf_client *client;
    hf_incremental_backup *node_backup;
    struct archive_manifest manifest;
    hf_skipped_file *skipped;
    size_t skipped_count;
    bool has_shared_damage;
    struct backup_download *download;
    struct buffer pending; /* bytes read from the node but not yet stored as a chunk */
};

static bool pause_briefly(const struct copy_attempt *copy_attempt)
{
    return archiver_sleep_until(copy_attempt->copy->archiver, archiver_now_ms() + PAUSE_MS);
}

/* Sets base.time_ms, an upper bound on the time of the backup's last entry. Waits until the node
 * has applied that entry, and then takes the node's current ledger time. Also checks that the node
 * belongs to the archived cluster. */
static bool set_base_time(struct copy_attempt *copy_attempt, struct error *error)
{
    struct base_copy *copy = copy_attempt->copy;
    const hf_call_options options = {.timeout_ms = NODE_TIMEOUT_MS};
    bool is_found = false;
    bool may_retry = true;
    for (int i = 0; !is_found && may_retry && i < ATTEMPTS; i++) {
        if (i > 0 && !pause_briefly(copy_attempt)) {
            break;
        }
        hf_log *log;
        if (hf_read_log(copy_attempt->client, copy->endpoint, 0, NULL, &options, &log) != HF_OK) {
            node_call_failed(copy->endpoint, log->verdict, log->message, error);
            may_retry = false;
        } else if (is_other_cluster(&copy->identity, copy->base.index, log) ||
                   copy->base.index < copy->min_index) {
            error_set(error, "%s belongs to another cluster, or was rolled back", copy->endpoint);
            may_retry = false;
        } else if (log->applied_index < copy->base.index) {
            error_set(error, "%s has stopped applying entries", copy->endpoint);
        } else {
            copy->base.time_ms = log->ledger_time_ms;
            is_found = true;
        }
        hf_free(log);
    }
    return is_found;
}

/* ---- files ---- */

static bool read_part(struct copy_attempt *copy_attempt, struct error *error)
{
    struct base_copy *copy = copy_attempt->copy;
    const hf_backup_part *part = backup_download_next(copy_attempt->download);
    if (part->verdict != HF_OK) {
        return atomic_load(&copy->archiver->is_stopping)
                   ? error_set(error, "the archiver is stopping")
                   : node_call_failed(copy->endpoint, part->verdict, part->message, error);
    }
    buffer_append(&copy_attempt->pending, part->data, part->size);
    copy->bytes_read += part->size;
    return true;
}

/* Uploads a chunk, unless the archive already has an intact copy. A damaged copy is overwritten. */
static bool store_chunk(struct base_copy *copy, struct bytes data, struct hash128 *hash,
                        struct error *error)
{
    *hash = hash128_of(data);
    if (archive_chunks_find(copy->chunks, *hash) != NULL) {
        struct buffer stored = {0};
        bool is_intact = archive_chunk_get(copy->archiver->base_store, *hash, &stored, error);
        buffer_free(&stored);
        if (is_intact) {
            return true;
        }
    }
    if (!archive_chunk_put(copy->archiver->base_store, *hash, data, error)) {
        copy->has_store_failed = true;
        return false;
    }
    archiver_lock(copy->archiver)->base_bytes += data.len;
    archiver_unlock(copy->archiver);
    return true;
}

static bool copy_file(struct copy_attempt *copy_attempt, uint32_t number, struct error *error)
{
    struct archive_file *file = &copy_attempt->manifest.files[number];
    struct buffer *pending = &copy_attempt->pending;
    buffer_clear(pending);
    for (size_t i = 0; i < archive_chunk_count(file->size); i++) {
        size_t size = archive_chunk_size(file->size, i);
        while (pending->len < size) {
            if (!read_part(copy_attempt, error)) {
                return false;
            }
        }
        if (!store_chunk(copy_attempt->copy, bytes_of(pending->data, size), &file->chunks[i],
                         error)) {
            return false;
        }
        file->crc = crc32c(file->crc, pending->data, size);
        /* The node's parts need not end at chunk boundaries. Keep any surplus for the next
         * chunk. */
        pending->len -= size;
        memmove(pending->data, pending->data + size, pending->len);
    }
    return true;
}

/* Reuses the chunks of an identical file in the previous base backup. Does nothing if there is no
 * such file. Files are matched by their identity, a fingerprint of their contents. An identity of 0
 * means that the file cannot be shared. */
static void try_share_file(struct copy_attempt *copy_attempt, uint32_t number)
{
    const struct base_copy *copy = copy_attempt->copy;
    struct archive_file *file = &copy_attempt->manifest.files[number];
    struct error ignored; /* the file is copied again instead */
    if (hash128_equal(file->identity, (struct hash128){0})) {
        return;
    }
    for (size_t i = 0; i < copy->previous->file_count; i++) {
        const struct archive_file *earlier = &copy->previous->files[i];
        if (hash128_equal(earlier->identity, file->identity) && earlier->size == file->size &&
            archive_chunks_require(copy->chunks, earlier, &ignored)) {
            file->crc = earlier->crc;
            memcpy(file->chunks, earlier->chunks,
                   archive_chunk_count(file->size) * sizeof *file->chunks);
            copy_attempt->skipped[copy_attempt->skipped_count++] =
                (hf_skipped_file){number, file->crc};
            return;
        }
    }
}

/* Lists the node's files in the manifest, and shares those that the archive already has. */
static void list_files(struct copy_attempt *copy_attempt)
{
    const hf_backup *backup = &copy_attempt->node_backup->backup;
    struct archive_manifest *manifest = &copy_attempt->manifest;
    manifest->files = memory_zalloc(backup->file_count * sizeof *manifest->files);
    copy_attempt->skipped = memory_alloc(backup->file_count * sizeof *copy_attempt->skipped);
    for (uint32_t i = 0; i < backup->file_count; i++) {
        const hf_file_identity *identity = &copy_attempt->node_backup->identities[i];
        struct reader in = reader_of(bytes_of(identity->bytes, sizeof identity->bytes));
        struct archive_file *file = &manifest->files[manifest->file_count++];
        snprintf(file->name, sizeof file->name, "%s", backup->files[i].name);
        file->size = backup->files[i].size;
        file->identity.low = read_u64(&in);
        file->identity.high = read_u64(&in);
        file->chunks = memory_zalloc((archive_chunk_count(file->size) + 1) * sizeof *file->chunks);
        copy_attempt->copy->base.bytes += file->size;
        try_share_file(copy_attempt, i);
    }
}

static bool copy_files(struct copy_attempt *copy_attempt, struct error *error)
{
    list_files(copy_attempt);
    copy_attempt->download = backup_download_open(&(struct backup_source){
        .client = copy_attempt->client,
        .endpoint = copy_attempt->copy->endpoint,
        .backup = copy_attempt->node_backup,
        .skipped = copy_attempt->skipped,
        .skipped_count = copy_attempt->skipped_count,
        .is_stopping = &copy_attempt->copy->archiver->is_stopping,
    });
    bool ok = true;
    size_t shared = 0; /* `skipped` is in the order of the files */
    for (uint32_t i = 0; ok && i < copy_attempt->manifest.file_count; i++) {
        if (shared < copy_attempt->skipped_count && copy_attempt->skipped[shared].file == i) {
            shared++;
        } else {
            ok = copy_file(copy_attempt, i, error);
        }
    }
    backup_download_close(copy_attempt->download);
    copy_attempt->download = nullptr;
    return ok;
}

/* ---- the whole backup ---- */

static bool finish(struct copy_attempt *copy_attempt, struct error *error)
{
    const hf_call_options options = {.timeout_ms = BACKUP_RETRY_MS};
    const char *endpoint = copy_attempt->copy->endpoint;
    hf_backup_part *part;
    hf_verdict verdict = hf_finish_incremental_backup(
        copy_attempt->client, endpoint, copy_attempt->node_backup->backup.backup_id,
        copy_attempt->skipped, copy_attempt->skipped_count, &options, &part);
    if (verdict == HF_OK) {
        buffer_append(&copy_attempt->manifest.description, part->data, part->size);
    } else {
        node_call_failed(endpoint, verdict, part->message, error);
    }
    hf_free(part);
    return verdict == HF_OK;
}

static void mark_shared_files(struct copy_attempt *copy_attempt, bool is_verified)
{
    for (size_t i = 0; i < copy_attempt->skipped_count; i++) {
        copy_attempt->manifest.files[copy_attempt->skipped[i].file].is_verified = is_verified;
    }
}

/* Makes the next attempt copy the unverified files from the node instead of sharing them. Files are
 * matched for sharing by their identity, a fingerprint of their contents. This function therefore
 * clears the identities of those files in the previous manifest. */
static void stop_sharing_damaged_files(const struct copy_attempt *copy_attempt)
{
    struct archive_manifest *previous = copy_attempt->copy->previous;
    for (size_t i = 0; i < copy_attempt->manifest.file_count; i++) {
        const struct archive_file *file = &copy_attempt->manifest.files[i];
        for (size_t at = 0; !file->is_verified && at < previous->file_count; at++) {
            if (hash128_equal(previous->files[at].identity, file->identity)) {
                previous->files[at].identity = (struct hash128){0};
            }
        }
    }
}

/* Reads the backup back from the archive and verifies it. Newly copied files are verified first, so
 * that a node with damaged files is detected before the shared files are downloaded. */
static bool verify(struct copy_attempt *copy_attempt, struct error *error)
{
    struct base_copy *copy = copy_attempt->copy;
    struct archive_store *store = copy->archiver->base_store;
    /* archive_base_verify skips files that are marked as verified. Mark the shared files
     * temporarily, so that the first pass checks only the new copies. The second pass checks the
     * shared files. */
    mark_shared_files(copy_attempt, true);
    bool are_copies_intact = archive_base_verify(store, &copy_attempt->manifest, NULL, NULL, error);
    mark_shared_files(copy_attempt, false);
    if (are_copies_intact &&
        (copy_attempt->skipped_count == 0 ||
         archive_base_verify(store, &copy_attempt->manifest, NULL, NULL, error))) {
        return true;
    }
    if (error->kind != ERROR_DAMAGED) {
        copy->has_store_failed = true;
        return false;
    }
    if (!are_copies_intact) {
        copy->has_damaged_source = true;
        return error_wrap(error, "the base backup from node %" PRIu64 " was discarded",
                          copy->base.node_id);
    }
    /* The new copies are intact, so a shared file is damaged. Ask base_copy_run for another
     * attempt, which copies that file from the node. */
    stop_sharing_damaged_files(copy_attempt);
    for (size_t i = 0; i < copy_attempt->skipped_count; i++) {
        copy_attempt->has_shared_damage |=
            !copy_attempt->manifest.files[copy_attempt->skipped[i].file].is_verified;
    }
    return error_wrap(error, "a file of the previous base backup cannot be shared");
}

static bool copy_and_commit(struct copy_attempt *copy_attempt, struct error *error)
{
    struct base_copy *copy = copy_attempt->copy;
    const hf_backup *backup = &copy_attempt->node_backup->backup;
    copy->base = (struct archive_base){
        .index = backup->log_index, .taken_ms = clock_wall_ms(), .node_id = backup->node_id};
    if (!set_base_time(copy_attempt, error) || !copy_files(copy_attempt, error) ||
        !finish(copy_attempt, error) || !verify(copy_attempt, error)) {
        const hf_call_options options = {.timeout_ms = NODE_TIMEOUT_MS};
        /* If this fails too, the backup expires on the node. */
        (void)hf_abandon_backup(copy_attempt->client, copy->endpoint, backup->backup_id, &options);
        return false;
    }
    copy->has_store_failed =
        !archive_base_commit(copy->archiver->base_store, copy->identity.timeline, &copy->base,
                             &copy_attempt->manifest, error);
    return !copy->has_store_failed;
}

static bool attempt_copy(struct base_copy *copy, bool *has_shared_damage, struct error *error)
{
    const hf_call_options options = {.timeout_ms = BEGIN_TIMEOUT_MS};
    struct copy_attempt copy_attempt = {.copy = copy, .client = copy->archiver->cli->client};
    hf_verdict verdict = hf_begin_incremental_backup(copy_attempt.client, copy->endpoint, &options,
                                                     &copy_attempt.node_backup);
    bool copied = verdict == HF_OK
                      ? copy_and_commit(&copy_attempt, error)
                      : node_call_failed(copy->endpoint, verdict,
                                         copy_attempt.node_backup->backup.message, error);
    hf_free(copy_attempt.node_backup);
    archive_manifest_free(&copy_attempt.manifest);
    free(copy_attempt.skipped);
    buffer_free(&copy_attempt.pending);
    *has_shared_damage = copy_attempt.has_shared_damage;
    return copied;
}

/* Retries the copy while shared files turn out to be damaged. The loop terminates, because each
 * attempt leaves fewer files to share. */
bool base_copy_run(struct base_copy *copy, struct error *error)
{
    bool has_shared_damage;
    while (!attempt_copy(copy, &has_shared_damage, error)) {
        if (!has_shared_damage) {
            return false;
        }
        archiver_found_damage(copy->archiver, error, "copying it from the node");
    }
    return true;
}
