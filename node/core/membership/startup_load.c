/*
 * startup_load.c - opens the data directory and checks its identity, reads and validates the whole
 * log, and then opens the state and checks it against the log.
 */
#include "startup_load.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/core_private.h"

/* Discards the loaded entries from `index` on, because they were overwritten or are no longer in
 * the log. */
static void discard_from(struct startup_load *found, uint64_t index)
{
    while (found->count > 0 && found->entries[found->count - 1]->index >= index) {
        entry_release(found->entries[--found->count]);
    }
    registrations_truncate(found->logged, index);
}

static bool load_record(void *context, const struct log_record *record, struct error *error)
{
    struct startup_load *found = context;
    discard_from(found, record->index);
    if (found->count > 0 && record->index != found->entries[found->count - 1]->index + 1) {
        /* log_store.h guarantees consecutive entries, so this should not happen. */
        return error_set(error, "entry %" PRIu64 " follows entry %" PRIu64, record->index,
                         found->entries[found->count - 1]->index);
    }
    /* Collect the registrations, which bind node ids to data directories. Those at or before the
     * snapshot index are already in the state. */
    if (record->type == ENTRY_COMMAND && record->index > found->snapshot.index) {
        registrations_note(found->logged, record->index, record->data);
    }
    if (found->count == found->capacity) {
        found->capacity = found->capacity != 0 ? found->capacity * 2 : 1024;
        found->entries =
            memory_realloc((void *)found->entries, found->capacity * sizeof(struct entry *));
    }
    /* Startup needs only the data of configuration entries. Other data stays on disk. */
    struct bytes data = record->type == ENTRY_CHANGE ? record->data : (struct bytes){0};
    found->entries[found->count++] =
        entry_new_copy(record->index, record->term, (enum entry_type)record->type, data);
    return true;
}

void startup_load_free(struct startup_load *found)
{
    if (found == NULL) {
        return;
    }
    for (size_t i = 0; i < found->count; i++) {
        entry_release(found->entries[i]);
    }
    free((void *)found->entries);
    free(found);
}

/* Records in the data directory that the log has received its first entry. */
static bool begin_log(void *context, struct error *error)
{
    return data_directory_begin_log(context, error);
}

/* Removes the damaged part of the log that `error` describes, if the snapshot covers it. Returns
 * true if it was removed. */
static bool trim_damage(struct core *core, const struct log_store_options *log, struct error *error)
{
    struct error finding = *error;
    bool trimmed;
    if (!log_store_trim_damaged(log, &trimmed, error)) {
        return false;
    }
    /* Restore the original error, which the caller reports if nothing was trimmed. */
    *error = finding;
    if (trimmed) {
        /* Cut off the advice at the end of the message, which applies only to a lost log. */
        finding.text[strcspn(finding.text, ";")] = '\0';
        error_wrap(&finding, "trimmed a damaged part of the log that the snapshot covers");
        core->env.warn(core->env.context, "repair", finding.text);
        core->damages.found[DAMAGE_LOG_SEGMENT]++;
        core->damages.repaired[DAMAGE_LOG_SEGMENT]++;
    }
    return trimmed;
}

static bool open_log(struct core *core, struct startup_load *found, struct error *error)
{
    struct log_store_options log = {
        .files = core->config.files,
        .directory = data_directory_log_path(core->directory),
        .cluster_id = core->cluster_id,
        .segment_bytes = core->config.log_segment_bytes,
        .snapshot_index = found->snapshot.index,
        .snapshot_term = found->snapshot.term,
        .begun = data_directory_log_begun(core->directory),
        .begin = begin_log,
        .begin_context = core->directory,
    };
    struct error torn = {0};
    core->log = log_store_open(&log, load_record, found, &torn, error);
    if (core->log == NULL && error->kind == ERROR_DAMAGED && trim_damage(core, &log, error)) {
        discard_from(found, 0);
        core->log = log_store_open(&log, load_record, found, &torn, error);
    }
    if (core->log != NULL && torn.text[0] != '\0') {
        core->env.warn(core->env.context, "log", torn.text);
    }
    if (core->log == NULL) {
        found->log_error = *error;
        return core->config.opens_without_log;
    }
    /* log_store_open may pass entries to load_record, and then discard them because a snapshot
     * replaces them. Discard those entries from `found` too. */
    discard_from(found, log_store_last_index(core->log) + 1);
    if (found->count > 0 && found->entries[0]->index < log_store_first_index(core->log)) {
        discard_from(found, 0);
    }
    return true;
}

static bool open_state(struct core *core, struct startup_load *found, struct error *error)
{
    const char *path = data_directory_state_path(core->directory);
    uint64_t reached_index = found->snapshot.index;
    if (reached_index > 0 && !data_directory_has_state(core->directory)) {
        return error_refuse(error, ERROR_DAMAGED,
                            "the state directory %s is missing; it had applied entry %" PRIu64
                            " at the last snapshot; put it back, or " ADVICE_NODE_LOST,
                            path, reached_index);
    }
    if (!core->env.open_state(core->env.context, path, &core->applier.state, NULL, error)) {
        return false;
    }
    uint64_t applied_index = core->applier.state.ops->applied_index(core->applier.state.state);
    uint64_t last_index = core->log != NULL ? log_store_last_index(core->log) : applied_index;
    if (applied_index > last_index) {
        error_set(error,
                  "the state in %s has applied entry %" PRIu64 ", but the log ends at %" PRIu64
                  ": parts of the log are missing; put them back, or " ADVICE_NODE_LOST,
                  path, applied_index, last_index);
        if (!core->config.opens_without_log) {
            return false;
        }
        found->log_error = *error;
        log_store_close(core->log);
        core->log = NULL;
    }
    return applied_index >= reached_index ||
           error_refuse(
               error, ERROR_DAMAGED,
               "the state in %s has applied entry %" PRIu64 ", but had applied %" PRIu64
               " at the last snapshot; put back the current state directory, or " ADVICE_NODE_LOST,
               path, applied_index, reached_index);
}

struct bytes startup_load_members(const struct startup_load *found)
{
    struct bytes latest =
        bytes_of(found->snapshot.configuration, found->snapshot.configuration_len);
    for (size_t i = 0; i < found->count; i++) {
        if (found->entries[i]->type == ENTRY_CHANGE) {
            latest = found->entries[i]->data;
        }
    }
    return latest;
}

/* Opens the state and the ledger. If the state is damaged and the cluster has another member that
 * can supply a copy, this still succeeds. The node then starts halted, and applies no entries. */
static bool open_ledger(struct core *core, struct startup_load *found, struct error *error)
{
    core->applier.entry_lines = core->config.entry_lines;
    if (open_state(core, found, error) &&
        applier_open(&core->applier, core->config.ledger_version_known, error)) {
        return true;
    }
    if (error->kind != ERROR_DAMAGED || replica_count_members(startup_load_members(found)) < 2) {
        return false;
    }
    found->state_error = *error;
    applier_open_halted(&core->applier, core->config.ledger_version_known, found->snapshot.index);
    return true;
}

/* Sets this node's peer address. The latest stored member list takes precedence over the configured
 * address, because peers connect to the address in that list. */
static bool find_address(struct core *core, const struct startup_load *found, struct error *error)
{
    const char *configured = core->config.address;
    struct bytes latest = startup_load_members(found);
    struct error difference;
    if (latest.len == 0 || !replica_address_in(latest, core->config.id, core->address)) {
        if (configured == NULL) {
            return error_set(
                error, "node %" PRIu64 " is not in a stored member list yet: set --peer-address",
                core->config.id);
        }
        snprintf(core->address, sizeof core->address, "%s", configured);
    } else if (configured != NULL && strcmp(configured, core->address) != 0) {
        error_set(&difference,
                  "the member list has this node at %s, but it is configured with %s and announces "
                  "that address. Keep this setting, or replace the node with one that has a new id",
                  core->address, configured);
        core->env.warn(core->env.context, "members", difference.text);
    }
    return true;
}

bool startup_load_open(struct core *core, struct startup_load *found, struct error *error)
{
    const struct data_directory_options directory = {
        .files = core->config.files,
        .path = core->config.data,
        .cluster_id = core->cluster_id,
        .node_id = core->config.id,
        .new_incarnation = core->config.new_incarnation,
    };
    core->directory = data_directory_open(&directory, error);
    if (core->directory == NULL) {
        return false;
    }
    core->cluster_id = data_directory_cluster_id(core->directory);
    data_directory_snapshot(core->directory, &found->snapshot);
    found->logged = &core->logged;
    /* Open the log before the state, so that a damaged log stops the node before anything has
     * changed. */
    return damage_load(core, error) && open_log(core, found, error) &&
           open_ledger(core, found, error) && find_address(core, found, error);
}
