/*
 * later_changes.h - adds up the movements of stock levels after a feed's time. The ledger adds
 * them to the feed's quantities, so a quantity that is to stay as it is must be sent without them.
 */
#ifndef CLUSTER_LATER_CHANGES_H
#define CLUSTER_LATER_CHANGES_H

#include "cli/level_reads.h"

struct later_changes {
    /* The input: the movements after as_of_ms are added, up to the log index read_index. */
    const hf_v1_stock *stock; /* nullptr if they are not needed */
    int64_t as_of_ms;
    uint64_t read_index;

    int64_t total;
    int64_t damaged;
    int64_t inspection;
    int64_t blocked;
    int64_t confirmed;
    int64_t unassigned;
    struct id_table lots;
    struct buffer units; /* an int64_t for each of `lots` */
};

/* Reads the movements for `count` different stock levels. Returns false after reporting a failed
 * call. */
[[nodiscard]] bool later_changes_read(struct later_changes *all, size_t count, struct cli *cli);

/* The lot "" has the unassigned units. */
int64_t later_changes_of_lot(const struct later_changes *changes, const char *lot);

/* Also frees the array. */
void later_changes_free(struct later_changes *all, size_t count);

#endif
