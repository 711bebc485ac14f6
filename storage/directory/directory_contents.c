/* directory_contents.c - builds and parses the names in a data directory. */
#include "directory_contents.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "storage/data_directory.h"

#define STATE_PREFIX      "state."
#define CHECKPOINT_PREFIX "checkpoint."
/* The number in the name of the checkpoint for backups. An ordinary checkpoint has a log index
 * there, and no log can reach this one. Because both names have the same form, a release that
 * predates backups cleans up this checkpoint like any other. */
#define BACKUP_NUMBER INT64_MAX
/* RocksDB's suffix for an unfinished checkpoint. */
#define UNFINISHED_SUFFIX ".tmp"
/* A number with this many digits always fits in a uint64_t. */
#define MAX_NUMBER_DIGITS 19

char *directory_join(const char *directory, const char *name)
{
    struct buffer path = {0};
    buffer_printf(&path, "%s/%s", directory, name);
    buffer_append(&path, "", 1);
    return (char *)path.data;
}

static char *numbered_path(const char *directory, const char *prefix, uint64_t number)
{
    struct buffer path = {0};
    buffer_printf(&path, "%s/%s%" PRIu64, directory, prefix, number);
    buffer_append(&path, "", 1);
    return (char *)path.data;
}

char *directory_state_path(const char *directory, uint64_t generation)
{
    return numbered_path(directory, STATE_PREFIX, generation);
}

char *directory_checkpoint_path(const char *directory, uint64_t index)
{
    return numbered_path(directory, CHECKPOINT_PREFIX, index);
}

char *directory_backup_path(const char *directory)
{
    return numbered_path(directory, CHECKPOINT_PREFIX, BACKUP_NUMBER);
}

/* Parses the number after `prefix`, and sets *rest to the text after it. Accepts only numbers as a
 * node writes them: decimal digits without a leading zero. */
static bool parse_numbered_name(const char *name, const char *prefix, uint64_t *number,
                                const char **rest)
{
    size_t len = strlen(prefix);
    if (strncmp(name, prefix, len) != 0) {
        return false;
    }
    const char *digits = name + len;
    size_t count = 0;
    *number = 0;
    while (digits[count] >= '0' && digits[count] <= '9' && count < MAX_NUMBER_DIGITS) {
        *number = *number * 10 + (uint64_t)(digits[count] - '0');
        count++;
    }
    *rest = digits + count;
    return count > 0 && digits[0] != '0';
}

/* Returns true for a name that holds no node data, but is expected in a data directory. */
static bool is_auxiliary_name(const char *name)
{
    return strcmp(name, "lock") == 0 || strcmp(name, ENROLLMENT_PLAN_NAME) == 0 ||
           strcmp(name, ENROLLMENT_PLAN_NAME ".new") == 0 || strcmp(name, "manifest.new") == 0 ||
           strcmp(name, "lost+found") == 0 || strcmp(name, DATA_RESTORE_MARKER) == 0;
}

bool directory_contents_add(void *context, const char *name)
{
    struct directory_contents *contents = context;
    uint64_t number;
    const char *rest;
    /* Without a manifest, this name is foreign too. */
    contents->replaced_state |= strcmp(name, REPLACED_STATE_NAME) == 0;
    if (strcmp(name, "manifest") == 0) {
        contents->manifest = true;
    } else if (strcmp(name, "log") == 0) {
        contents->log = true;
    } else if (parse_numbered_name(name, STATE_PREFIX, &number, &rest) && *rest == '\0') {
        size_t count = contents->generation_count++;
        contents->generations =
            memory_realloc(contents->generations, (count + 1) * sizeof *contents->generations);
        contents->generations[count] = number;
    } else if (parse_numbered_name(name, CHECKPOINT_PREFIX, &number, &rest) &&
               (*rest == '\0' || strcmp(rest, UNFINISHED_SUFFIX) == 0)) {
        size_t count = contents->checkpoint_count++;
        contents->checkpoints = memory_realloc((void *)contents->checkpoints,
                                               (count + 1) * sizeof *contents->checkpoints);
        contents->checkpoints[count] = memory_strdup(name);
    } else if (contents->foreign == NULL && !is_auxiliary_name(name)) {
        contents->foreign = memory_strdup(name);
    }
    return true;
}

void directory_contents_free(struct directory_contents *contents)
{
    for (size_t i = 0; i < contents->checkpoint_count; i++) {
        free(contents->checkpoints[i]);
    }
    free((void *)contents->checkpoints);
    free(contents->generations);
    free(contents->foreign);
}

bool directory_contents_has(const struct directory_contents *contents, uint64_t generation)
{
    for (size_t i = 0; i < contents->generation_count; i++) {
        if (contents->generations[i] == generation) {
            return true;
        }
    }
    return false;
}

static bool note_log_file(void *context, const char *name)
{
    bool *has_files = context;
    *has_files = *has_files || strcmp(name, "lost+found") != 0;
    return true;
}

bool directory_contents_refuse_orphan(const struct directory_contents *contents,
                                      const struct file_system *files, const char *directory,
                                      struct error *error)
{
    char *log = directory_join(directory, "log");
    bool has_data = contents->generation_count > 0;
    /* A log that cannot be listed may have data. */
    if (has_data || !files->list(files->context, log, note_log_file, &has_data, error) ||
        has_data) {
        error_set(error,
                  "%s/manifest is missing, but the directory contains a node's data: restore this "
                  "node's latest manifest, or " ADVICE_NODE_LOST,
                  directory);
    } else {
        error_set(error,
                  "%s is empty, and there is no manifest. For a new node, remove it; if it is a "
                  "volume, mount that at %s instead. If this node had data, check its mounts",
                  log, directory);
    }
    free(log);
    return false;
}
