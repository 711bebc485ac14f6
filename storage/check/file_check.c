/*
 * file_check.c - opens the file to be checked, and runs the check for its format (formats.h).
 */
#include "storage/file_check.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>

#include "directory/manifest.h"
#include "formats.h"
#include "storage/file.h"

#define MANIFEST_PREFIX   "MANIFEST-"
#define MAX_CURRENT_BYTES 32u
/* The max_bytes to use when one step should check the whole file. The value exceeds any file size,
 * but does not overflow when it is added to an offset. */
#define WHOLE_FILE_BYTES (UINT64_C(1) << 62)

typedef bool (*format_check)(struct direct_file *file, struct file_check *check,
                             uint64_t max_bytes);

/* Checks the node's own manifest, which holds two copies (slots) of one record. For RocksDB's
 * unrelated MANIFEST file, see run_state_manifest_check. */
static bool check_manifest(struct direct_file *file, struct file_check *check, uint64_t)
{
    for (size_t i = 0; i < 2; i++) {
        struct bytes slot;
        if (!direct_file_read(file, i * MANIFEST_SLOT_BYTES, MANIFEST_SLOT_BYTES, &slot)) {
            return false;
        }
        if (!manifest_slot_is_valid(slot)) {
            /* The offset identifies the damaged slot for the caller. */
            check->offset = i * MANIFEST_SLOT_BYTES;
            return direct_file_fail_damaged(file, "checksum mismatch in slot %zu", i);
        }
    }
    check->offset = file->size;
    return true;
}

static enum check_result run_check(format_check function, const char *path,
                                   struct file_check *check, uint64_t max_bytes,
                                   struct error *error)
{
    struct direct_file file;
    bool is_sound = direct_file_open(&file, path, error) && function(&file, check, max_bytes);
    direct_file_close(&file);
    check->read_bytes += file.read_bytes;
    if (!is_sound) {
        return file.failure;
    }
    return check->offset < file.size ? CHECK_MORE : CHECK_SOUND;
}

/* Reads the name of the current MANIFEST from RocksDB's file CURRENT. That file holds
 * "MANIFEST-<digits>\n", and `name` gets this text without the newline. */
static bool read_current(struct direct_file *file, char name[MAX_CURRENT_BYTES + 1])
{
    struct bytes data;
    if (file->size == 0 || file->size > MAX_CURRENT_BYTES) {
        return direct_file_fail_damaged(file, "invalid file size: %" PRIu64 " bytes", file->size);
    }
    if (!direct_file_read(file, 0, file->size, &data)) {
        return false;
    }
    memcpy(name, data.data, data.len);
    name[data.len - 1] = '\0';
    size_t prefix = strlen(MANIFEST_PREFIX);
    bool is_valid = data.data[data.len - 1] == '\n' &&
                    strncmp(name, MANIFEST_PREFIX, prefix) == 0 &&
                    prefix + strspn(name + prefix, "0123456789") == data.len - 1;
    return is_valid || direct_file_fail_damaged(file, "it does not name a MANIFEST file");
}

static enum check_result run_state_manifest_check(struct file_check *check, uint64_t max_bytes,
                                                  struct error *error)
{
    char path[PATH_MAX];
    char name[MAX_CURRENT_BYTES + 1];
    struct direct_file current;
    snprintf(path, sizeof path, "%s/CURRENT", check->path);
    bool is_read = direct_file_open(&current, path, error) && read_current(&current, name);
    direct_file_close(&current);
    if (!is_read) {
        return current.failure;
    }
    snprintf(path, sizeof path, "%s/%s", check->path, name);
    return run_check(check_state_manifest, path, check, max_bytes, error);
}

enum check_result file_check_step(struct file_check *check, uint64_t max_bytes, struct error *error)
{
    switch (check->kind) {
    case FILE_KIND_MANIFEST:
        return run_check(check_manifest, check->path, check, max_bytes, error);
    case FILE_KIND_LOG_SEGMENT:
        return run_check(check_log_segment, check->path, check, max_bytes, error);
    case FILE_KIND_STATE_MANIFEST:
        return run_state_manifest_check(check, max_bytes, error);
    case FILE_KIND_STATE_TABLE:
        break;
    }
    return run_check(check_table, check->path, check, max_bytes, error);
}

/* ---- a whole state ---- */

struct state_check {
    const char *directory;
    enum check_result result;
    struct error *error;
};

static bool check_if_table(void *context, const char *name)
{
    struct state_check *state = context;
    size_t digits = strspn(name, "0123456789");
    if (digits > 0 && strcmp(name + digits, ".sst") == 0) {
        char path[PATH_MAX];
        snprintf(path, sizeof path, "%s/%s", state->directory, name);
        struct file_check check = {.kind = FILE_KIND_STATE_TABLE, .path = path};
        state->result = file_check_step(&check, WHOLE_FILE_BYTES, state->error);
    }
    return state->result == CHECK_SOUND;
}

enum check_result file_check_state(const char *directory, struct error *error)
{
    const struct file_system *files = &file_system_posix;
    struct file_check manifest = {.kind = FILE_KIND_STATE_MANIFEST, .path = directory};
    struct state_check state = {.directory = directory, .error = error};
    state.result = file_check_step(&manifest, WHOLE_FILE_BYTES, error);
    if (state.result == CHECK_SOUND &&
        !files->list(files->context, directory, check_if_table, &state, error)) {
        return CHECK_FAILED;
    }
    return state.result;
}
