/*
 * actor_scan.h - finds one actor's changes by reading the history by stock level, and sorts them
 * into log order.
 *
 * That costs a tenth as much for each row as a search in log order. But it has no result until it
 * has read every stock level, even for a short period, and it keeps all matches in memory. Which of
 * the two is faster is not known beforehand, so the caller runs both in turns, and uses the one
 * that finishes first.
 */
#ifndef CLUSTER_ACTOR_SCAN_H
#define CLUSTER_ACTOR_SCAN_H

#include <holdfast/messages.h>

#include "cli/cli.h"

/* To initialize, set `cli` and `filter`, and zero the other members. */
struct actor_scan {
    struct cli *cli;
    const hf_history_filter *filter;

    /* After the scan has finished, all matches up to its start, in the filter's direction. */
    const hf_v1_history_row **rows;
    size_t count;
    /* private */
    struct buffer pages; /* pointers to the pages that own the rows */
    char *token;
    uint64_t first_index;
    bool is_abandoned;
};

/* Reads the next few pages, and returns true if the scan has finished. It never finishes if the
 * filter has a SKU or no actor, if there are too many matches, or after a failed call. */
bool actor_scan_advance(struct actor_scan *scan);
void actor_scan_free(struct actor_scan *scan);

#endif
