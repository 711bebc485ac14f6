/*
 * signed_history.h - sums the changes of one stock level's signed quantity, which is on_hand less
 * the shortfall, in a period.
 *
 * From ledger version 7 on, each change of the shortfall has a row that states it (struct
 * signed_details). Earlier rows have only on_hand, so the shortfall is reconstructed from them:
 * - While on_hand is positive, there is none.
 * - A movement's row has its full amount, and CORRECTION rows beside it keep on_hand from going
 *   below zero or repay the shortfall (commands/stock/movement.h). Unless they offset a late
 *   movement, they are changes of the shortfall, and not of the signed quantity.
 * - An observation replaces the shortfall, so its correction includes the shortfall.
 *
 * Before version 7, an observation that left on_hand unchanged wrote no row, even if it changed the
 * shortfall. That shows when a movement next makes on_hand positive, or in the stock record, unless
 * another observation comes first. If the time of such a change is unknown and matters to the
 * period, the summary is marked as estimated.
 *
 * By occurrence, changes take effect at the times that occurrence.h describes. An observation that
 * changes nothing has no row at any version, and only the last of a series is known. If one of them
 * may have been the first to include a late movement, the time of the offset is unknown too.
 *
 * A late movement also revises the observations that left units out (net_revisions.h). The summary
 * is estimated if those revisions are uncertain or, on either basis, if the ledger had to guess the
 * added units.
 *
 * A cut-off is applied last: each change's date is found from the true times, and then raised to
 * its own row's booking time less the cut-off. From ledger version 8 on, no date depends on the
 * stock record, or on a later row whose own date is later. Rows that are booked after the cut-off
 * has passed therefore cannot change a period.
 *
 * The date of a change never depends on the period, so one period's closing quantity is the next
 * one's opening quantity. That can require rows from before the period; see signed_history_end.
 */
#ifndef LEDGER_REPORTS_SIGNED_HISTORY_H
#define LEDGER_REPORTS_SIGNED_HISTORY_H

#include "ledger/movement_report.h"
#include "ledger/record.h"
#include "reports/observation_times.h"

struct change_time {
    int64_t booked_ms;
    int64_t occurred_ms;
    bool is_later; /* it was booked after the report's first page, and so counts after the period */
};

/* Where the cut-off puts the earliest date of a change: before, within or after the period. */
enum { PERIOD_PARTS = 3 };

/* Consecutive movements of one log entry that occurred at the same time, with their corrections. */
struct movement_group {
    uint64_t index; /* 0 if there is no group */
    struct change_time time;
    int64_t on_hand_before;
    int64_t moved;
    int64_t corrected;
    int64_t revised;   /* the steps at the first observation that included them (net_revisions.h) */
    int64_t offset_ms; /* the earliest history_offset_ms of its movements */
    struct signed_details details; /* of all its movements, without their texts */
};

/* The state of one pass over a stock level's rows. */
struct signed_pass {
    const struct stock_record *stock;
    int64_t from_ms;   /* the pass gets all rows that were booked from this time on */
    int64_t wanted_ms; /* less than from_ms if the pass needs earlier rows */
    bool has_rows;
    bool has_stopped; /* the remaining rows do not matter */
    int64_t on_hand;
    int64_t shortfall;
    int64_t after_period; /* the sum of the changes after the period */
    struct movement_group group;
    struct change_time zero_since; /* when on_hand became 0 */
    int64_t short_since_ms; /* the earliest date of a change that may have caused the shortfall */
    int64_t last_departure_ms; /* the latest time at which units left */
    bool may_be_short;         /* a late observation may have left a shortfall that no row shows */
    struct change_time last_rise; /* of the shortfall */
    bool is_shortfall_purged;     /* on_hand has been 0 since the end of the purged history */
    /* The last observation or undo that has a row, and whether on_hand has been 0 ever since. */
    struct change_time observed;
    enum movement_cause observed_cause;
    bool is_zero_since_observed;
    /* The date since which the quantity has rested on a guessed overlap (NET_GUESSED_OVERLAP). */
    int64_t guessed_ms;
    int64_t guessed_basis_ms; /* the last observation with LOT_FACT_GUESSED_TOTAL */
    int checked_boundaries;   /* how many of since_ms and until_ms doubt_assumed_units has had */
    /* By occurrence, the observation that created the stock level, its offsets and its undo take
     * effect at first_ms, the date of the earliest change, which is known only at the end. */
    bool has_opening_changes;
    int64_t first_ms;
    int64_t opening_ms; /* the observation's own time, which the cut-off has not raised */
    int64_t opening_changes[PERIOD_PARTS][CAUSE_COUNT][2]; /* added and removed units */
};

/* To initialize it, set the members before `summary` and zero the rest. It can be reused for many
 * stock levels. */
struct signed_history {
    int64_t since_ms;
    int64_t until_ms;
    bool by_occurred;
    int64_t cut_off_ms;                    /* 0 for none; needs by_occurred */
    uint64_t log_index;                    /* changes that were booked later are after the period */
    int64_t booked_until_ms;               /* by_occurred: likewise */
    int64_t purged_ms;                     /* rows up to this time may have been purged */
    struct movement_summary summary;       /* the output; the caller may take it, and leave zeros */
    struct observation_times observations; /* the caller limits their number */
    struct observation_times rowless; /* likewise; observations without a row may precede these */
    struct signed_pass pass;          /* private */
};

/* Begins a pass over the rows that were booked at or after from_ms, which is 0 for all rows. */
void signed_history_begin(struct signed_history *history, const struct stock_record *stock,
                          int64_t from_ms);
/* Returns whether signed_history_add reads the texts of such a row. */
static inline bool signed_history_needs_texts(const struct signed_history *history,
                                              const struct history_record *row)
{
    return row->op == HISTORY_ADJUST || row->op == HISTORY_CORRECTION ||
           (history->by_occurred && observation_times_need_texts(row));
}
/* Takes the rows in log order, with their index. Returns false if it needs no more. */
bool signed_history_add(struct signed_history *history, const struct history_record *row);
/* Returns true if the summary is complete. Otherwise the caller must make another pass, which
 * begins before *wanted_ms, and after a log entry that left on_hand positive. */
bool signed_history_end(struct signed_history *history, int64_t *wanted_ms);
void signed_history_free(struct signed_history *history);

#endif
