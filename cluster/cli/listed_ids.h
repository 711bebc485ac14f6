/*
 * listed_ids.h - limits a list that replaces the lookups of many ids.
 *
 * A new ledger has few orders or transfers, so a list by id finds them all. A busy one has far more
 * than the caller, so the list ends before it costs more than it can save. Each id that it has not
 * covered then needs its own call.
 */
#ifndef CLUSTER_LISTED_IDS_H
#define CLUSTER_LISTED_IDS_H

#include "base/limits.h"
#include "pages.h"

struct listed_ids {
    size_t pages_left; /* if it is 0 at first, the list must not be read */
    bool is_complete;
    char last_id[LIMIT_ID_BYTES + 1];
};

/* Allows no page to a user with a scope. Its lists omit the ids that are in use outside the scope,
 * which would then seem free. */
struct listed_ids listed_ids_for(struct cli *cli, size_t count);

static inline void listed_ids_add(struct listed_ids *listed, const char *id)
{
    snprintf(listed->last_id, sizeof listed->last_id, "%s", id);
}

static inline void listed_ids_end_page(struct listed_ids *listed, struct pages *pages)
{
    listed->is_complete = !pages->more;
    pages->more = pages->more && --listed->pages_left > 0;
}

static inline bool listed_ids_cover(const struct listed_ids *listed, const char *id)
{
    return listed->is_complete || strcmp(id, listed->last_id) <= 0;
}

#endif
