/*
 * level_reads.h - reads the lots or the history of many stock levels, with a call for each page
 * instead of each stock level.
 */
#ifndef CLUSTER_LEVEL_READS_H
#define CLUSTER_LEVEL_READS_H

#include <holdfast/messages.h>

#include "cli.h"
#include "files/stock_keys.h"

/* Set `cli`, zero the rest, and add the stock levels with stock_keys_add. */
struct level_read {
    struct cli *cli;
    const hf_call_options *options; /* may be nullptr */
    struct id_table levels;

    struct error failure;        /* the message of a failed call */
    int64_t incomplete_until_ms; /* as in ListHistoryResponse */
    /* private */
    struct buffer lots; /* a struct level_lot_rows for each level */
    struct buffer pages;
};

/* `level` is the number in level_read.levels. The row is valid only during the call. */
typedef void (*history_visit)(void *user, uint32_t level, const hf_v1_history_row *row);

/* Visits the rows from since_ms up to, but not including, until_ms, by stock level and then oldest
 * first. A time of 0 is no limit. Does not report a failure. */
[[nodiscard]] hf_verdict level_read_history(struct level_read *read, int64_t since_ms,
                                            int64_t until_ms, history_visit visit, void *user);

/* One read has one since_ms, so a single old time would fetch old rows for all its stock levels.
 * Read together only those of one group, whose ages differ at most twofold, or are below an hour.
 */
constexpr unsigned HISTORY_AGE_GROUPS = 64;
unsigned history_age_group(int64_t now_ms, int64_t since_ms);

/* The rows of one stock level, all from one read. The unassigned units, if any, come last. */
struct level_lot_rows {
    const hf_v1_lot_stock *const *items;
    size_t count;
    uint64_t log_index;
};

/* Reads the lots for level_read_lots_of. Does not report a failure. */
[[nodiscard]] hf_verdict level_read_lots(struct level_read *read);
/* The result is all zero if the stock level has no rows, or was not read. */
struct level_lot_rows level_read_lots_of(const struct level_read *read, const hf_v1_stock *stock);

/* Returns true for HF_OK, and otherwise reports the failed call. */
[[nodiscard]] bool level_read_accept(const struct level_read *read, hf_verdict verdict);
void level_read_free(struct level_read *read);

#endif
