/*
 * edits.h - reduces the rows of an export to the cells that were edited, by a three-way merge of
 * the exported values, the file and the ledger. console/imports/exported.js has the same rules.
 *
 * For a stock level that exists:
 * - An unedited cell is dropped.
 * - An edited cell is kept if the ledger still has the exported value, or if the file is a feed.
 *   A quantity that was set since the export, and has then moved back, counts as changed.
 * - A retired stock level is reactivated only if its cell `retired` was cleared.
 * - Any other edit is dropped and listed, unless the ledger already has the new value.
 */
#ifndef CLUSTER_EDITS_H
#define CLUSTER_EDITS_H

#include "commands/import/level_notes.h"

struct edited_level {
    struct noted_level level; /* `notes` receives the edits that are not applied */
    const hf_v1_stock *stock;
};

/* Reduces rows with intact exported values. Returns false after reporting a failed call. */
[[nodiscard]] bool edits_merge(struct cli *cli, const struct edited_level *levels, size_t count);

/* Lists an edited quantity that the ledger has refused, because it has changed meanwhile. */
void edits_note_changed_quantity(struct noted_level level, int64_t on_hand);
/* Lists a row whose stock level has changed, or was created, after it was looked up. */
void edits_note_concurrent_change(struct noted_level level);

#endif
