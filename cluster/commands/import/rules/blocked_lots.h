/*
 * blocked_lots.h - the ledger's recalled and expired lots. A file that names lots, but is not read
 * by lot, would import their units as unassigned ones, which are never blocked.
 */
#ifndef CLUSTER_BLOCKED_LOTS_H
#define CLUSTER_BLOCKED_LOTS_H

#include "base/id_table.h"
#include "cli/cli.h"

/* Must be zero-initialized. */
struct blocked_lots {
    bool is_complete; /* set it to supply the lots with blocked_lots_add, instead of reading them */
    /* private */
    struct id_table keys;
    struct id_table recalled_stems; /* by SKU */
    struct buffer recalled_names;   /* for each stem, the struct lot_name of its first lot */
};

/* Reads the lots, unless they are complete. Returns false after reporting a failed call. */
[[nodiscard]] bool blocked_lots_read(struct blocked_lots *lots, struct cli *cli, int64_t now_ms);
void blocked_lots_add(struct blocked_lots *lots, struct bytes sku, struct bytes lot);
bool blocked_lots_has(const struct blocked_lots *lots, struct bytes sku, struct bytes lot);
/* Returns a recalled lot that `lot` resembles, or an empty name. Only lots that were read count. */
struct bytes blocked_lots_find_recalled(const struct blocked_lots *lots, struct bytes sku,
                                        struct bytes lot);
void blocked_lots_free(struct blocked_lots *lots);

#endif
