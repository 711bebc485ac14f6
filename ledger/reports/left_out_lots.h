/*
 * left_out_lots.h - finds which units of a late movement were in lots that an observation left out.
 *
 * A figure that is net of unsellable units leaves out the unmarked units of the lots that were
 * blocked at its time. A SetStock by lot leaves out the blocked lots that it does not list. The
 * ledger adds no fewer than 0 units for a lot, so a late arrival first repays the lot's deficit.
 */
#ifndef LEDGER_REPORTS_LEFT_OUT_LOTS_H
#define LEDGER_REPORTS_LEFT_OUT_LOTS_H

#include "reports/observation_times.h"

/* The lots of one movement that have been blocked since it occurred. */
struct left_out_lots {
    struct observation_times *times;
    struct moved_lot *items;
    uint32_t count;
    uint32_t capacity;
    int64_t occurred_ms;
    bool is_uncertain; /* a result has depended on a lot whose balance was not a plain sum */
};

/* The row must outlive the result. Call it before observation_times_note_deficits. */
struct left_out_lots left_out_lots_of(struct observation_times *times,
                                      const struct history_record *row);
/* Returns how the movement changes the units in the lots that the observation left out. Call it for
 * the observations that included the movement, in the order of their times. */
int64_t left_out_lots_change(struct left_out_lots *lots,
                             const struct past_observation *observation);
/* Notes the deficits that the movement has repaid, and frees `lots`. */
void left_out_lots_end(struct left_out_lots *lots);

#endif
