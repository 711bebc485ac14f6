/* discarded.c - see discarded.h. */
#include "discarded.h"

#include <inttypes.h>

#include "command_count.h"
#include "core/core.h"

void discarded_report(struct core *core, uint64_t first_index, uint64_t last_index,
                      uint64_t snapshot_term)
{
    /* A snapshot contains the whole log if the same leader wrote the last entries of both. */
    if (log_store_end(core->log).term == snapshot_term) {
        return;
    }
    /* There is time for only one step, because the entries are about to be overwritten. */
    struct command_count count = command_count_of(first_index, last_index);
    command_count_step(&count, core->log);
    bool is_exact = command_count_is_complete(&count);
    if (is_exact && count.commands == 0) {
        return;
    }
    struct error message;
    error_set(&message,
              "discarding log entries %" PRIu64 " to %" PRIu64 " (client commands: %" PRIu64
              "%s), %s. Acknowledged writes are at risk only if another node has lost entries or "
              "runs on an older copy; check holdfast cluster status",
              first_index, last_index, count.commands, is_exact ? "" : " or more",
              snapshot_term != 0 ? "which the leader's snapshot may or may not contain"
                                 : "which the leader does not have");
    core->env.warn(core->env.context, "discarded", message.text);
}
