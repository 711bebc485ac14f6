/*
 * backup_copy.c - reads and verifies a backup directory (see backup_copy.h). The files are checked
 * in place, by opening the state database read-only.
 */
#include "backup_copy.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <time.h>

#include "base/backup_layout.h"
#include "base/hash.h"
#include "build.h"
#include "storage/file_check.h"
#include "storage/state_db.h"

#define CHECK_NICENESS 10

static char *join_path(const char *directory, const char *name)
{
    struct buffer path = {0};
    buffer_printf(&path, "%s/%s", directory, name);
    buffer_append(&path, "", 1);
    return (char *)path.data;
}

/* ---- the description ---- */

static bool read_whole(const char *path, struct buffer *out, struct error *error)
{
    const struct file_system *files = &file_system_posix_read_only;
    struct file *file = files->open(files->context, path, false, error);
    uint64_t size = 0;
    size_t got = 0;
    bool read = file != NULL && files->size(file, &size, error);
    /* The description is mostly a checkpoint's file list. Nodes limit a file list to
     * LIMIT_PEER_FRAME_BYTES when they send it to each other. Use the same limit here. */
    if (read && size > LIMIT_PEER_FRAME_BYTES) {
        read = error_set(error, "%s is too large", path);
    }
    read =
        read && files->read(file, 0, buffer_reserve(out, (size_t)size), (size_t)size, &got, error);
    out->len = got;
    if (file != NULL) {
        files->close(file);
    }
    return read;
}

bool backup_check_unpacked(const char *path, struct error *error)
{
    struct stat status;
    return stat(path, &status) != 0 || !S_ISREG(status.st_mode) ||
           error_set(error,
                     "%s is a file, but a backup is a directory. Unpack the file, and specify the "
                     "directory that it contains",
                     path);
}

bool backup_open(const char *path, struct backup_copy *copy, struct error *error)
{
    struct buffer bytes = {0};
    char *name = join_path(path, BACKUP_DESCRIPTION);
    *copy = (struct backup_copy){.state = join_path(path, BACKUP_STATE)};
    bool opened = read_whole(name, &bytes, error);
    if (!opened) {
        error_wrap(error, "%s is not a backup, or is incomplete", path);
    } else if (!backup_description_decode(buffer_bytes(&bytes), &copy->description, error)) {
        opened = error_wrap(error, "cannot use %s", name);
    }
    buffer_free(&bytes);
    free(name);
    return opened;
}

void backup_close(struct backup_copy *copy)
{
    checkpoint_list_free(&copy->description.list);
    free(copy->state);
    *copy = (struct backup_copy){0};
}

/* ---- the files ---- */

static bool read_file(const struct backup_copy *copy, struct checkpoint_reader *reader,
                      size_t file_index, backup_chunk_fn take, void *context, struct error *error)
{
    const struct checkpoint_file *file = &copy->description.list.files[file_index];
    struct buffer part = {0};
    uint32_t sum = 0;
    bool read = true;
    for (uint64_t offset = 0; read && offset < file->size; offset += part.len) {
        buffer_clear(&part);
        read =
            checkpoint_reader_read(reader, file_index, offset, CHECKPOINT_READ_BYTES, &part, error);
        sum = read ? crc32c(sum, part.data, part.len) : 0;
        /* The checksum covers the whole file, so it is compared after the last part. */
        if (read && offset + part.len == file->size && sum != file->crc) {
            read = error_set(error, "%s/%s is damaged: it has changed since the backup was taken",
                             copy->state, file->name);
        }
        read = read && (take == NULL || take(context, buffer_bytes(&part), error));
    }
    buffer_free(&part);
    return read;
}

bool backup_read_all(const struct backup_copy *copy, backup_chunk_fn take, void *context,
                     struct error *error)
{
    const struct checkpoint_list *list = &copy->description.list;
    struct checkpoint_reader *reader =
        checkpoint_reader_open(&file_system_posix_read_only, copy->state, list);
    bool read = true;
    for (size_t i = 0; read && i < list->count; i++) {
        read = read_file(copy, reader, i, take, context, error);
    }
    checkpoint_reader_close(reader);
    return read;
}

/* ---- the state ---- */

static bool audit_view(const struct backup_copy *copy, const struct state_store_ops *ops,
                       void *view, uint64_t index, struct backup_findings *findings,
                       struct error *error)
{
    struct ledger_audit *audit = &findings->audit;
    findings->index = ops->view_applied_index(view);
    struct ledger *ledger =
        ledger_open_knowing(ops->view_records(view), build_ledger_version_known(), error);
    if (ledger == NULL) {
        return false;
    }
    findings->ledger_version = ledger_version(ledger);
    findings->ledger_time_ms = ledger_time_ms(ledger);
    ledger_close(ledger);
    if (!ledger_audit_run(ops->view_records(view), audit, error)) {
        return false;
    }
    if (audit->violation_count > 0) {
        return error_set(error,
                         "the state of node %" PRIu64 " is inconsistent: %s (%" PRIu64
                         " violations in total; run holdfast cluster verify)",
                         copy->description.node_id, audit->violations[0], audit->violation_count);
    }
    return findings->index == index ||
           error_set(error, "the state is at log index %" PRIu64 ", expected %" PRIu64,
                     findings->index, index);
}

bool backup_audit(const struct backup_copy *copy, struct state_store *state, uint64_t index,
                  struct backup_findings *findings, struct error *error)
{
    void *view = state->ops->view_open(state->state);
    bool ok = audit_view(copy, state->ops, view, index, findings, error);
    state->ops->view_close(view);
    return ok;
}

/* ---- checking ---- */

static void print_time(const char *name, int64_t time_ms)
{
    time_t seconds = (time_t)(time_ms / 1000);
    struct tm parts;
    char text[32];
    strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&seconds, &parts));
    printf("%-15s %s\n", name, text);
}

void backup_print_summary(const struct backup_copy *copy, const struct backup_findings *findings)
{
    const struct backup_description *description = &copy->description;
    const struct ledger_audit *audit = &findings->audit;
    printf("cluster_id      %016" PRIx64 "\n", description->cluster_id);
    printf("node_id         %" PRIu64 "\n", description->node_id);
    printf("log_index       %" PRIu64 "\n", findings->index);
    print_time("taken_at", description->taken_ms);
    printf("bytes           %" PRIu64 "\n", description->list.bytes);
    printf("ledger_version  %u\n", findings->ledger_version);
    printf("stocks          %" PRIu64 "\n", audit->stocks);
    printf("orders          %" PRIu64 "\n", audit->orders);
    printf("history_rows    %" PRIu64 "\n", audit->history_rows);
    printf("digest          %016" PRIx64 "%016" PRIx64 "\n", audit->recomputed_digest.high,
           audit->recomputed_digest.low);
}

static bool audit_in_place(const struct backup_copy *copy, struct backup_findings *findings,
                           struct error *error)
{
    bool is_foreign;
    const struct state_db_options options = {
        .path = copy->state, .is_foreign = &is_foreign, .is_read_only = true};
    struct error ignored;
    struct state_db *db = state_db_open(&options, error);
    if (db == NULL) {
        return false;
    }
    struct state_store state = state_db_interface(db);
    bool ok = backup_audit(copy, &state, copy->description.index, findings, error);
    (void)state_db_close(db, &ignored); /* nothing was written, so an error does not matter */
    return ok;
}

bool backup_check(const char *path)
{
    static struct backup_findings findings; /* too large for the stack */
    struct backup_copy copy = {0};
    struct error error;
    /* Lower the priority, because the check keeps a CPU busy that a running node may need. */
    setpriority(PRIO_PROCESS, 0, CHECK_NICENESS);
    bool ok = backup_check_unpacked(path, &error) && backup_open(path, &copy, &error) &&
              backup_read_all(&copy, NULL, NULL, &error) &&
              file_check_state(copy.state, &error) == CHECK_SOUND &&
              audit_in_place(&copy, &findings, &error);
    if (ok) {
        backup_print_summary(&copy, &findings);
    }
    printf("sound           %s%s\n", ok ? "yes" : "no: ", ok ? "" : error.text);
    backup_close(&copy);
    return ok;
}
