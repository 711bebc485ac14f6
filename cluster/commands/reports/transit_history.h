/*
 * transit_history.h - reads from the history how many units transfers had moved by a past time. A
 * transfer's own record has only its current state.
 */
#ifndef CLUSTER_TRANSIT_HISTORY_H
#define CLUSTER_TRANSIT_HISTORY_H

#include <holdfast/messages.h>

#include "cli/cli.h"

/* One end of a transfer line: a source, or the destination. */
struct transit_leg {
    char *transfer_id;
    char *sku;
    uint32_t warehouse;
    bool is_destination;
    int64_t since_ms; /* the booking times of the transfer's rows; inclusive */
    int64_t until_ms; /* exclusive; 0 for no limit */
    /* The net units that the transfer had removed from the stock level. Positive for a source, and
     * negative for the destination. */
    int64_t units_taken;
};

struct transit_history {
    struct cli *cli;
    int64_t at_ms;    /* inclusive */
    bool by_occurred; /* at_ms is a time of occurrence, and not a booking time */
    const char *sku_prefix;

    /* The rest starts at zero. */
    struct buffer legs; /* for each SKU of each transfer: its sources, then its destination */
    char *message;      /* of the call that failed */
};

/* Adds the legs of the transfer's SKUs that begin with sku_prefix. */
void transit_history_add(struct transit_history *history,
                         const hf_v1_transfer_on_its_way *transfer);
/* Sets units_taken of all legs. Returns HF_OK, or the verdict of a failed call, which the caller
 * must report. */
hf_verdict transit_history_read(struct transit_history *history);
struct transit_leg *transit_history_legs(const struct transit_history *history, size_t *count);
void transit_history_free(struct transit_history *history);

#endif
