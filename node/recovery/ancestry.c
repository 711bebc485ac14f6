/* ancestry.c - see ancestry.h. */
#include "ancestry.h"

struct ancestry ancestry_of(const struct core *core)
{
    static_assert(TIMELINE_ANCESTORS <= ANCESTRY_CLUSTERS, "a hello has all ancestors");
    const struct ledger_timeline *timeline = core_timeline(core);
    struct ancestry ancestry = {};
    if (timeline->id == core_cluster_id(core) && timeline->purpose == TIMELINE_SERVICE &&
        timeline->ancestor_count > 0) {
        ancestry.recovered_ms = timeline->ancestors[0].left_ms;
        for (; ancestry.count < timeline->ancestor_count; ancestry.count++) {
            ancestry.cluster_ids[ancestry.count] = timeline->ancestors[ancestry.count].id;
        }
    }
    return ancestry;
}
