/* survivor_check.c - see survivor_check.h. */
#include "survivor_check.h"

#include <inttypes.h>
#include <stdio.h>

#include "core/membership/startup_load.h"
#include "storage/file_check.h"

bool survivor_state_is_intact(const struct survivor_check *check)
{
    return check->problem.text[0] == '\0';
}

bool survivor_check_files(struct survivor_check *check, const char *data, uint64_t node_id,
                          struct error *error)
{
    const struct data_directory_options options = {
        .files = &file_system_posix, .path = data, .node_id = node_id};
    struct data_directory *directory = data_directory_open(&options, error);
    if (directory == NULL) {
        return false;
    }
    /* A missing state is not handled here. core_open either rebuilds it from the log or fails. */
    enum check_result result = data_directory_has_state(directory)
                                   ? file_check_state(data_directory_state_path(directory), error)
                                   : CHECK_SOUND;
    data_directory_close(directory);
    if (result == CHECK_DAMAGED) {
        check->problem = *error;
    }
    return result != CHECK_FAILED;
}

static bool describe_unusable_log(struct survivor_check *check, const struct core *core,
                                  struct error *error)
{
    struct log_end marked;
    if (!log_mark_read(core_config(core)->files, core_config(core)->data,
                       data_directory_incarnation(core_directory(core)), &marked, error)) {
        return false;
    }
    error_set(&check->log_loss,
              "only the state can be used. It ends at entry %" PRIu64
              ", and the log had reached at least entry %" PRIu64 ". The cause: %s",
              core_applied_index(core), marked.index, core_startup_load(core)->log_error.text);
    return true;
}

bool survivor_check_records(struct survivor_check *check, const struct core *core,
                            struct error *error)
{
    const struct state_store *state = core_state_store(core);
    bool is_inspected = core_log(core) != NULL ? log_tail_inspect(core, &check->log_loss, error)
                                               : describe_unusable_log(check, core, error);
    if (!is_inspected) {
        return false;
    }
    if (!survivor_state_is_intact(check)) {
        return true;
    }
    void *view = state->ops->view_open(state->state);
    bool is_read = ledger_audit_run(state->ops->view_records(view), &check->audit, error);
    state->ops->view_close(view);
    if (!is_read && error->kind == ERROR_DAMAGED) {
        check->problem = *error;
    } else if (is_read && check->audit.violation_count > 0) {
        error_set(&check->problem, "%s (violations in all: %" PRIu64 ")",
                  check->audit.violations[0], check->audit.violation_count);
    }
    /* If damage stopped the audit, the check has still succeeded: check->problem reports the
     * damage. */
    return is_read || !survivor_state_is_intact(check);
}

void survivor_check_print(const struct survivor_check *check, const struct core *core)
{
    for (enum damage_kind kind = 0; kind < DAMAGE_KINDS; kind++) {
        const struct damage *damage = damage_find(core, kind);
        if (damage != NULL) {
            printf("  the node had reported damage: %s\n", damage->message);
        }
    }
    if (survivor_state_is_intact(check)) {
        printf("  verified: the state's files and records are sound\n");
    } else {
        printf("  THE STATE IS DAMAGED: %s\n", check->problem.text);
    }
    if (check->log_loss.text[0] != '\0') {
        printf("  THE LOG IS DAMAGED: %s\n"
               "  this directory does not count toward a majority of the voters\n",
               check->log_loss.text);
    }
}
