/*
 * transit_history.h - reads from the history how many units transfers had moved by a past time. A
 * transfer's own record has only its current state.
 *
 * Normally the movements up to that time are added up. If some of them may have been purged, the
 * later arrivals are added to the record's state instead. Units can be received in any warehouse,
 * so a SKU's rows are read in all of them.
 *
 * A closed transfer's record is purged, or replaced when its id is reused. Its rows remain, but do
 * not name its destination, so they only show that units in transit are missing.
 */
#ifndef CLUSTER_TRANSIT_HISTORY_H
#define CLUSTER_TRANSIT_HISTORY_H

#include <holdfast/messages.h>

#include "base/id_table.h"
#include "cli/cli.h"

/* One SKU of one transfer, from all its sources. */
struct transit_line {
    char *transfer_id;
    char *sku;
    uint32_t to_warehouse;
    int64_t since_ms; /* the booking times of the transfer's rows; inclusive */
    int64_t until_ms; /* exclusive; 0 for no limit */
    /* From the transfer's record */
    int64_t not_arrived; /* units that are in transit or lost */
    int64_t arrived;     /* units that were received, or returned to the source */
    uint64_t log_index;  /* at which the record was read */

    bool counts_backward;  /* from the record's state */
    int64_t units;         /* in transit; negative if a receipt is dated before its shipment */
    int64_t arrivals_read; /* the part of `arrived` whose rows were read */
};

struct transit_history {
    struct cli *cli;
    int64_t at_ms;      /* inclusive */
    bool by_occurred;   /* at_ms is a time of occurrence, and not a booking time */
    int64_t cut_off_ms; /* as in GetReportRequest */
    const char *sku_prefix;

    /* The rest starts at zero. */
    struct buffer lines;
    struct id_table ends;     /* the sources and destinations of the lines (files/stock_keys.h) */
    char *message;            /* of the call that failed */
    int64_t purged_ms;        /* rows up to this booking time may be missing; inclusive */
    struct id_table kept_ids; /* of the transfers that have a record */
    struct buffer kept;       /* a struct kept_transfer for each entry of kept_ids */
};

/* Notes that the transfer has a record. Call it for every transfer, whether it is added or not. */
void transit_history_note_record(struct transit_history *history,
                                 const hf_v1_transfer_on_its_way *transfer);
/* Adds the transfer's SKUs that begin with sku_prefix. `log_index` is that of the reply that
 * contained the transfer. */
void transit_history_add(struct transit_history *history, const hf_v1_transfer_on_its_way *transfer,
                         uint64_t log_index);
/* Sets `units` of all lines. Returns HF_OK, or the verdict of a failed call, which the caller
 * must report. */
hf_verdict transit_history_read(struct transit_history *history);
/* Sets *is_missing if a transfer without a record had units in transit at at_ms. The records must
 * have been read at log_index or later. Returns a verdict like transit_history_read. */
[[nodiscard]] hf_verdict transit_history_find_missing(struct transit_history *history,
                                                      uint64_t log_index, bool *is_missing);
struct transit_line *transit_history_lines(const struct transit_history *history, size_t *count);
void transit_history_free(struct transit_history *history);

#endif
