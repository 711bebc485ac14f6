/*
 * checkpoint_receiver.c - receives a checkpoint's files one at a time, each from beginning to end.
 *
 * Invariant: a file counts as complete only if its size and checksum match the checkpoint's list of
 * files, and the file has been synced. The directory holds only complete files and at most one
 * partial file.
 *
 * Opening checks the files that already exist. The caller then alternates between
 * checkpoint_receiver_wants and checkpoint_receiver_take until nothing is missing, and calls
 * checkpoint_receiver_finish.
 *
 * A disk error is fatal. A file with a wrong checksum is removed and received again. A crash needs
 * no special handling: the directory is unused until the manifest names it, and the next start
 * removes it (data_directory.h).
 */
#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/hash.h"
#include "base/planted.h"
#include "checkpoint_sum.h"

struct checkpoint_receiver {
    const struct file_system *files;
    char *directory;
    struct checkpoint_list list;
    bool *is_complete; /* for each file, whether it is complete */
    uint64_t bytes;    /* bytes received, including those of the partial file */
    size_t current;    /* first incomplete file; list.count if all are complete */
    uint64_t offset;   /* bytes of the current file received so far */
    uint32_t crc;      /* checksum of the current file up to `offset` */
    struct file *file;
    bool failed;
};

static char *current_path(const struct checkpoint_receiver *receiver)
{
    return checkpoint_path(receiver->directory, receiver->list.files[receiver->current].name);
}

/* ---- existing files ---- */

struct names {
    char **list;
    size_t count;
};

static bool add_name(void *context, const char *name)
{
    struct names *names = context;
    names->list = memory_realloc((void *)names->list, (names->count + 1) * sizeof *names->list);
    names->list[names->count++] = memory_strdup(name);
    return true;
}

static void free_names(struct names *names)
{
    for (size_t i = 0; i < names->count; i++) {
        free(names->list[i]);
    }
    free((void *)names->list);
}

/* Sets `is_match` if the file's size and checksum match the list. A matching file is also synced,
 * because an earlier receiver may have stopped before syncing it. */
static bool check_file(const struct checkpoint_receiver *receiver, const char *path,
                       const struct checkpoint_file *entry, bool *is_match, struct error *error)
{
    const struct file_system *files = receiver->files;
    struct file *file = files->open(files->context, path, false, error);
    uint64_t size;
    uint32_t crc = 0;
    if (file == NULL) {
        return false;
    }
    bool checked = files->size(file, &size, error);
    *is_match = checked && size == entry->size;
    if (*is_match) {
        checked = checkpoint_checksum(files, file, path, &size, &crc, error);
        *is_match = checked && crc == entry->crc;
    }
    if (*is_match) {
        checked = files->sync(file, error);
    }
    files->close(file);
    return checked;
}

static bool keep_or_remove(struct checkpoint_receiver *receiver, const char *name,
                           struct error *error)
{
    const struct file_system *files = receiver->files;
    const struct checkpoint_file *entry = checkpoint_list_find(&receiver->list, name);
    char *path = checkpoint_path(receiver->directory, name);
    bool is_match = false;
    bool ok = entry == NULL || check_file(receiver, path, entry, &is_match, error);
    if (ok && !is_match) {
        ok = files->remove(files->context, path, error);
    }
    free(path);
    if (ok && is_match) {
        receiver->is_complete[entry - receiver->list.files] = true;
        receiver->bytes += entry->size;
    }
    return ok;
}

static bool scan_existing_files(struct checkpoint_receiver *receiver, struct error *error)
{
    const struct file_system *files = receiver->files;
    struct names names = {0};
    bool ok = files->make_directory(files->context, receiver->directory, error) &&
              files->list(files->context, receiver->directory, add_name, &names, error);
    for (size_t i = 0; ok && i < names.count; i++) {
        ok = keep_or_remove(receiver, names.list[i], error);
    }
    free_names(&names);
    return ok;
}

/* ---- the current file ---- */

/* Closes the current file and resets its progress to the beginning. */
static void rewind_file(struct checkpoint_receiver *receiver)
{
    if (receiver->file != NULL) {
        receiver->files->close(receiver->file);
        receiver->file = NULL;
    }
    receiver->bytes -= receiver->offset;
    receiver->offset = 0;
    receiver->crc = 0;
}

static bool open_file(struct checkpoint_receiver *receiver, struct error *error)
{
    if (receiver->file == NULL) {
        char *path = current_path(receiver);
        receiver->file = receiver->files->open(receiver->files->context, path, true, error);
        free(path);
    }
    return receiver->file != NULL;
}

/* Syncs and closes the current file, which has been verified, and marks it complete. */
static bool complete_file(struct checkpoint_receiver *receiver, struct error *error)
{
    if (!PLANTED(STAGED_FILES_NOT_SYNCED) && !receiver->files->sync(receiver->file, error)) {
        return false;
    }
    receiver->files->close(receiver->file);
    receiver->file = NULL;
    receiver->offset = 0;
    receiver->crc = 0;
    receiver->is_complete[receiver->current] = true;
    return true;
}

/* Moves to the next incomplete file. Empty files are created here, because no data arrives for
 * them. */
static bool advance(struct checkpoint_receiver *receiver, struct error *error)
{
    for (; receiver->current < receiver->list.count; receiver->current++) {
        if (receiver->is_complete[receiver->current]) {
            continue;
        }
        if (receiver->list.files[receiver->current].size > 0) {
            return true;
        }
        if (!open_file(receiver, error) || !complete_file(receiver, error)) {
            return false;
        }
    }
    return true;
}

struct checkpoint_receiver *checkpoint_receiver_open(const struct file_system *files,
                                                     const char *directory,
                                                     const struct checkpoint_list *list,
                                                     struct error *error)
{
    struct checkpoint_receiver *receiver = memory_zalloc(sizeof *receiver);
    receiver->files = files;
    receiver->directory = memory_strdup(directory);
    receiver->list = *list;
    receiver->list.files = memory_copy(list->files, list->count * sizeof *list->files);
    receiver->is_complete = memory_zalloc(list->count * sizeof *receiver->is_complete);
    if (!scan_existing_files(receiver, error) || !advance(receiver, error)) {
        checkpoint_receiver_close(receiver);
        return NULL;
    }
    return receiver;
}

void checkpoint_receiver_close(struct checkpoint_receiver *receiver)
{
    if (receiver->file != NULL) {
        receiver->files->close(receiver->file);
    }
    checkpoint_list_free(&receiver->list);
    free(receiver->is_complete);
    free(receiver->directory);
    free(receiver);
}

bool checkpoint_receiver_wants(const struct checkpoint_receiver *receiver,
                               struct checkpoint_range *range)
{
    if (receiver->current == receiver->list.count) {
        return false;
    }
    *range = (struct checkpoint_range){
        .file = receiver->current,
        .offset = receiver->offset,
        .left = receiver->list.files[receiver->current].size - receiver->offset,
    };
    return true;
}

bool checkpoint_receiver_has(const struct checkpoint_receiver *receiver, size_t file)
{
    assert(file < receiver->list.count);
    return receiver->is_complete[file];
}

uint64_t checkpoint_receiver_bytes(const struct checkpoint_receiver *receiver)
{
    return receiver->bytes;
}

/* ---- receiving data ---- */

/* Removes the current file after a checksum mismatch, so that it is received again. */
static enum checkpoint_taken discard_corrupt_file(struct checkpoint_receiver *receiver,
                                                  struct error *error)
{
    const struct file_system *files = receiver->files;
    char *path = current_path(receiver);
    rewind_file(receiver);
    bool removed = files->remove(files->context, path, error);
    if (removed) {
        error_set(error, "checksum mismatch in the received file %s", path);
    }
    receiver->failed = !removed;
    free(path);
    return removed ? CHECKPOINT_WRONG : CHECKPOINT_FAILED;
}

static bool write_part(struct checkpoint_receiver *receiver, struct bytes data, struct error *error)
{
    if (!open_file(receiver, error) ||
        !receiver->files->write(receiver->file, receiver->offset, data.data, data.len, error)) {
        return false;
    }
    uint64_t old_interval = receiver->offset / CHECKPOINT_SYNC_BYTES;
    receiver->crc = crc32c(receiver->crc, data.data, data.len);
    receiver->offset += data.len;
    receiver->bytes += data.len;
    /* Sync whenever the offset crosses a multiple of CHECKPOINT_SYNC_BYTES, so that the final
     * sync does not have to write the whole file. */
    bool is_sync_due = receiver->offset / CHECKPOINT_SYNC_BYTES != old_interval;
    return !is_sync_due || receiver->files->sync(receiver->file, error);
}

enum checkpoint_taken checkpoint_receiver_take(struct checkpoint_receiver *receiver,
                                               struct bytes data, struct error *error)
{
    struct checkpoint_range range;
    if (receiver->failed) {
        error_set(error, "%s: cannot receive a snapshot after an earlier failure; stop the node",
                  receiver->directory);
        return CHECKPOINT_FAILED;
    }
    if (!checkpoint_receiver_wants(receiver, &range) || data.len == 0 || data.len > range.left) {
        error_set(error, "%s: received %zu bytes that were not requested", receiver->directory,
                  data.len);
        return CHECKPOINT_WRONG;
    }
    const struct checkpoint_file *entry = &receiver->list.files[receiver->current];
    receiver->failed = !write_part(receiver, data, error);
    if (receiver->failed) {
        return CHECKPOINT_FAILED;
    }
    if (receiver->offset < entry->size) {
        return CHECKPOINT_TAKEN;
    }
    if (receiver->crc != entry->crc) {
        return discard_corrupt_file(receiver, error);
    }
    receiver->failed = !complete_file(receiver, error) || !advance(receiver, error);
    return receiver->failed ? CHECKPOINT_FAILED : CHECKPOINT_TAKEN;
}

bool checkpoint_receiver_finish(struct checkpoint_receiver *receiver, struct error *error)
{
    assert(receiver->current == receiver->list.count && !receiver->failed);
    return receiver->files->sync_directory(receiver->files->context, receiver->directory, error);
}
