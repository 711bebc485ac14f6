/*
 * id_lookup.h - divides the lookups of many orders or transfers into calls.
 */
#ifndef CLUSTER_ID_LOOKUP_H
#define CLUSTER_ID_LOOKUP_H

#include "base/id_table.h"
#include "cli.h"

struct id_lookup {
    struct cli *cli;
    const struct id_table *ids;
    void *user;
    /* Both return the call's verdict, and store the message of a failed call. `get` is used for a
     * single id, because a node of the previous release has no list by ids. */
    hf_verdict (*get)(void *user, const char *id, struct error *failure);
    hf_verdict (*list)(void *user, const char *const *ids, size_t count, struct error *failure);
    const char *progress; /* the label of the progress line */
};

/* Looks up the ids in order, and stops at the first that fails. Returns HF_OK or that verdict,
 * without reporting it. Stores the number of ids before the failure in `done`. */
hf_verdict id_lookup_run(const struct id_lookup *lookup, uint32_t *done, struct error *failure);

#endif
