/* observation_times.h - the counts and SetStocks in one stock level's history, by their times. */
#ifndef LEDGER_REPORTS_OBSERVATION_TIMES_H
#define LEDGER_REPORTS_OBSERVATION_TIMES_H

#include "ledger/movement_report.h"
#include "ledger/record.h"

struct past_observation {
    int64_t time_ms;
    int64_t booked_ms;         /* 0 if it has no row of ledger version 8 */
    int64_t import;            /* the tag of the import in that row */
    int64_t units;             /* its correction, and the offsets that take effect with it */
    enum movement_cause cause; /* counts or sets; offsets if the history does not show which */
    bool has_terms;            /* a row of ledger version 8 has shown `terms` */
    struct net_terms terms;
};

/* An observation whose entry a later one with the same time has taken over. */
struct replaced_observation {
    struct past_observation entry; /* as it was then */
    int64_t difference;            /* the correction of the later one */
};

/* A movement changed a lot's deficit or, if that is 0, an observation reported its quantity. */
struct lot_event {
    int64_t lot; /* its lot_fact_tag */
    int64_t time_ms;
    int64_t deficit;
};

/* Initialize it to zero. */
struct observation_times {
    struct past_observation *items; /* ascending */
    uint32_t count;
    uint32_t capacity;
    bool has_opening;                      /* the first one created the stock level */
    int64_t assumed_ms;                    /* the latest terms.assumed_ms so far */
    struct replaced_observation *replaced; /* in log order */
    uint32_t replaced_count;
    uint32_t replaced_capacity;
    int64_t *withdrawn_ms; /* of undone, superseded observations, which later rows can still name */
    uint32_t withdrawn_count;
    uint32_t withdrawn_capacity;
    struct lot_event *lots;
    uint32_t lot_count;
    uint32_t lot_capacity;
};

static inline void observation_times_clear(struct observation_times *times)
{
    *times = (struct observation_times){.items = times->items,
                                        .capacity = times->capacity,
                                        .replaced = times->replaced,
                                        .replaced_capacity = times->replaced_capacity,
                                        .withdrawn_ms = times->withdrawn_ms,
                                        .withdrawn_capacity = times->withdrawn_capacity,
                                        .lots = times->lots,
                                        .lot_capacity = times->lot_capacity};
}

void observation_times_free(struct observation_times *times);

/* Returns whether the functions here read the texts of such a row. */
static inline bool observation_times_need_texts(const struct history_record *row)
{
    return row->details.last_count_ms != 0 && history_op_is_correction(row->op);
}

/* Returns the position of the first time at or after time_ms, or times->count if there is none. */
uint32_t observation_times_find(const struct observation_times *times, int64_t time_ms);
/* Ignores a time that is not later than the last one. */
void observation_times_add(struct observation_times *times, int64_t time_ms,
                           enum movement_cause cause);
/* Adds an observation at any position after the opening. Returns false if its time is known. */
bool observation_times_insert(struct observation_times *times, int64_t time_ms,
                              enum movement_cause cause);
/* Inserts the observations up to until_ms that a row of ledger version 8 names. Those that are new
 * have no row, and are inserted into `rowless` too, unless that is NULL. */
void observation_times_insert_named(struct observation_times *times,
                                    struct observation_times *rowless,
                                    const struct signed_details *details, int64_t until_ms);
/* Adds the row's observation with its correction. Observations with the same time share an entry.
 */
void observation_times_add_row(struct observation_times *times, const struct history_record *row,
                               int64_t time_ms, enum movement_cause cause, int64_t units);
/* Notes the terms and lots that the row shows, for those of its observations that are in the list.
 */
void observation_times_note_terms(struct observation_times *times,
                                  const struct history_record *row);

void observation_times_add_lot_event(struct observation_times *times, struct lot_event event);
void observation_times_note_deficits(struct observation_times *times,
                                     const struct history_record *row);

/* An observation of an undone import, which a later observation had superseded. */
struct superseded_observation {
    int64_t time_ms;
    int64_t units;
    bool is_opening;
    uint32_t next; /* the position of the next observation, whose correction gets the units */
};

/* Removes one observation of the import that the row undid. Returns false if none is left. */
bool observation_times_take_superseded(struct observation_times *times,
                                       const struct history_record *undo,
                                       struct superseded_observation *taken);

/* An undo can withdraw several observations, and its row has only their sum. To date each part,
 * pop those after the row's report_ms, and give the remainder to observation_times_withdraw. */

/* Removes the last observation if it is after after_ms, and is not the opening. */
bool observation_times_pop(struct observation_times *times, int64_t after_ms,
                           struct past_observation *popped);
/* Removes the observations that the undo withdrew. Returns true if the opening was among them. */
bool observation_times_withdraw(struct observation_times *times, const struct history_record *undo,
                                int64_t units);

#endif
