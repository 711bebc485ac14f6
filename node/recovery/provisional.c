/* provisional.c - see provisional.h. */
#include "provisional.h"

#include "core/membership/startup_load.h"
#include "core/repair/command_count.h"
#include "raft/member_list.h"

bool provisional_detect(const struct core *core, bool *is_provisional, struct error *error)
{
    const struct ledger_timeline *timeline = core_timeline(core);
    struct member_list members;
    member_list_decode(startup_load_members(core_startup_load(core)), &members);
    *is_provisional = timeline->id == core_cluster_id(core) && members.count == 1 &&
                      members.items[0].id == core_node_id(core);
    if (!*is_provisional || timeline->purpose != TIMELINE_SERVICE) {
        return true;
    }
    struct command_count count =
        command_count_of(timeline->start_index + 1, log_store_last_index(core_log(core)));
    while (count.commands == 0 && !count.has_failed && !command_count_is_complete(&count)) {
        if (!command_count_step(&count, core_log(core), error)) {
            return false;
        }
    }
    /* Entries that were trimmed or cannot be read may have had commands. */
    *is_provisional = count.commands == 0 && !count.has_failed;
    return true;
}
