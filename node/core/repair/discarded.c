/* discarded.c - see discarded.h. */
#include "discarded.h"

#include <inttypes.h>
#include <stdio.h>

#include "command_count.h"
#include "core/core_private.h"

void discarded_report(struct core *core, uint64_t first_index, uint64_t last_index,
                      uint64_t snapshot_term)
{
    /* A snapshot contains the whole log if the same leader wrote the last entries of both. */
    if (log_store_end(core->log).term == snapshot_term) {
        return;
    }
    /* There is time for only one step, because the entries are about to be overwritten. Reading a
     * stalled disk could block the event loop. */
    struct command_count count = command_count_of(first_index, last_index);
    struct error error;
    if (replica_stalled_ms(core->replica) == 0 && !command_count_step(&count, core->log, &error)) {
        core_fail(core, &error);
    }
    bool is_exact = command_count_is_complete(&count);
    if (is_exact && count.commands == 0) {
        return;
    }
    char commands[32] = "unknown";
    if (count.commands != 0) {
        snprintf(commands, sizeof commands, "%" PRIu64 "%s", count.commands,
                 is_exact ? "" : " or more");
    }
    bool is_snapshot = snapshot_term != 0;
    struct error message;
    error_set(&message,
              "%s log entries %" PRIu64 " to %" PRIu64 " (client commands: %s)%s. Acknowledged "
              "writes are at risk only if another node has lost entries or runs on an older copy; "
              "check holdfast cluster status",
              is_snapshot ? "replacing" : "discarding", first_index, last_index, commands,
              is_snapshot ? " with the leader's snapshot, which may or may not contain them"
                          : ", which the leader does not have");
    core->env.warn(core->env.context, is_snapshot ? EVENT_SUPERSEDED : "discarded", message.text);
}
