/*
 * change_batch.h - selects the next changes of one warehouse from the change feed, in either
 * direction, without loading their history rows.
 */
#ifndef LEDGER_QUERIES_CHANGE_BATCH_H
#define LEDGER_QUERIES_CHANGE_BATCH_H

#include "queries/changes.h"

/* To initialize, set the first three members and zero the others. Free `selected` afterwards. */
struct change_batch {
    uint32_t warehouse; /* 0 for all */
    bool newest_first;
    /* Where the next batch starts. That position is included, unless newest_first is set. */
    struct ledger_position at;

    struct buffer selected; /* empty at the end of the feed */
    struct reader unread;
    uint32_t records; /* CHANGES records that were read */
    uint32_t skipped; /* changes that were not selected */
};

/* Replaces the batch with the next one. Unless the feed ends, the last change examined is selected
 * whatever its warehouse, because only a row shows which time the search has reached. */
[[nodiscard]] bool change_batch_read(struct ledger *ledger, struct change_batch *batch,
                                     struct error *error);
/* Takes the next selected change, which is valid as long as the batch. */
bool change_batch_next(struct change_batch *batch, struct change *change);

#endif
