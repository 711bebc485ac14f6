/*
 * later_changes.h - adds up the movements of a stock level after a feed's time. The ledger adds
 * them to the feed's quantities, so a quantity that is to stay as it is must be sent without them.
 */
#ifndef CLUSTER_LATER_CHANGES_H
#define CLUSTER_LATER_CHANGES_H

#include <holdfast/messages.h>

#include "base/id_table.h"
#include "cli/cli.h"

struct later_changes {
    bool is_optional; /* input: it is no failure if the user may not read the history */
    bool is_unknown;  /* the user may not read it */
    int64_t total;
    int64_t damaged;
    int64_t inspection;
    int64_t blocked;
    int64_t confirmed;
    int64_t unassigned;
    struct id_table lots;
    struct buffer units; /* an int64_t for each of `lots` */
};

/* Adds the movements after `as_of_ms`, up to the log index `read_index`. Returns false after
 * reporting a failed call. */
bool later_changes_read(struct later_changes *changes, struct cli *cli, const hf_v1_stock *stock,
                        int64_t as_of_ms, uint64_t read_index);

/* The lot "" has the unassigned units. */
int64_t later_changes_of_lot(const struct later_changes *changes, const char *lot);

void later_changes_free(struct later_changes *changes);

#endif
