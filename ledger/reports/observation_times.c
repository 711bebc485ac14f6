/* observation_times.c - see observation_times.h. */
#include "reports/observation_times.h"

#include <assert.h>
#include <stdlib.h>

#include "commands/lines.h"
#include "commands/stock/imports.h"
#include "ledger/lot.h"
#include "numbers.h"
#include "records/lot_facts.h"
#include "reports/scan.h"

void observation_times_free(struct observation_times *times)
{
    free(times->items);
    free(times->lots);
}

uint32_t observation_times_find(const struct observation_times *times, int64_t time_ms)
{
    uint32_t low = 0;
    uint32_t high = times->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (times->items[middle].time_ms < time_ms) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static void insert_at(struct observation_times *times, uint32_t at, int64_t time_ms,
                      enum movement_cause cause)
{
    size_t size = sizeof *times->items;
    times->items = array_grow(times->items, &times->capacity, times->count + 1, size);
    memmove(&times->items[at + 1], &times->items[at], (times->count++ - at) * size);
    times->items[at] = (struct past_observation){.time_ms = time_ms, .cause = cause};
}

void observation_times_add(struct observation_times *times, int64_t time_ms,
                           enum movement_cause cause)
{
    if (times->count == 0 || time_ms > times->items[times->count - 1].time_ms) {
        insert_at(times, times->count, time_ms, cause);
    }
}

bool observation_times_insert(struct observation_times *times, int64_t time_ms,
                              enum movement_cause cause)
{
    uint32_t at = observation_times_find(times, time_ms);
    if ((at == 0 && times->has_opening) || time_ms == times->withdrawn_ms ||
        (at < times->count && times->items[at].time_ms == time_ms)) {
        return false;
    }
    insert_at(times, at, time_ms, cause);
    return true;
}

void observation_times_insert_named(struct observation_times *times,
                                    struct observation_times *rowless,
                                    const struct signed_details *details, int64_t until_ms)
{
    const struct past_observation named[] = {
        {.time_ms = details->last_count_ms, .cause = CAUSE_counts},
        {.time_ms = details->previous_basis_ms, .cause = CAUSE_sets},
        {.time_ms = details->basis_ms, .cause = CAUSE_sets},
    };
    for (size_t i = 0; i < sizeof named / sizeof *named && details->last_count_ms != 0; i++) {
        int64_t time_ms = named[i].time_ms;
        if (time_ms > NEVER_OBSERVED_MS && time_ms <= until_ms &&
            observation_times_insert(times, time_ms, named[i].cause) && rowless != nullptr) {
            observation_times_insert(rowless, time_ms, named[i].cause);
        }
    }
}

void observation_times_add_units(struct observation_times *times, int64_t time_ms, int64_t units)
{
    uint32_t at = observation_times_find(times, time_ms);
    if (at < times->count && times->items[at].time_ms == time_ms) {
        report_add(&times->items[at].units, units);
    }
}

/* ---- lots ---- */

void observation_times_add_lot_event(struct observation_times *times, struct lot_event event)
{
    times->lots =
        array_grow(times->lots, &times->lot_capacity, times->lot_count + 1, sizeof *times->lots);
    times->lots[times->lot_count++] = event;
}

/* Adds an event for each of the row's facts of this kind. */
static void add_lot_facts(struct observation_times *times, const struct history_record *row,
                          enum lot_fact_kind kind)
{
    /* The figures before a movement's basis were completed without it. */
    int64_t time_ms =
        larger(row->occurred_ms != 0 ? row->occurred_ms : row->time_ms, row->details.basis_ms);
    struct lot_fact fact;
    for (struct reader in = reader_of(row->details.lot_facts); lot_fact_next(&in, &fact);) {
        if (fact.kind == kind) {
            observation_times_add_lot_event(times,
                                            (struct lot_event){fact.lot, time_ms, fact.quantity});
        }
    }
}

void observation_times_note_deficits(struct observation_times *times,
                                     const struct history_record *row)
{
    add_lot_facts(times, row, LOT_FACT_DEFICIT);
}

/* Forgets the lots that withdrawn observations reported. */
static void forget_lots(struct observation_times *times, int64_t first_ms, int64_t last_ms)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < times->lot_count; i++) {
        if (times->lots[i].deficit != 0 || times->lots[i].time_ms < first_ms ||
            times->lots[i].time_ms > last_ms) {
            times->lots[kept++] = times->lots[i];
        }
    }
    times->lot_count = kept;
}

/* ---- terms ---- */

/* Returns the observation at exactly time_ms, or NULL if there is none. */
static struct past_observation *set_terms(struct observation_times *times, int64_t time_ms,
                                          struct net_terms terms)
{
    uint32_t at = observation_times_find(times, time_ms);
    if (at == times->count || times->items[at].time_ms != time_ms) {
        return nullptr;
    }
    struct past_observation *observation = &times->items[at];
    terms.guesses |= observation->terms.guesses & NET_GUESSED_OVERLAP;
    observation->has_terms = true;
    observation->terms = terms;
    times->assumed_ms = larger(times->assumed_ms, terms.assumed_ms);
    return observation;
}

static void note_observation(struct observation_times *times, const struct history_record *row)
{
    int64_t time_ms = row->occurred_ms != 0 ? row->occurred_ms : row->time_ms;
    struct past_observation *observation = set_terms(times, time_ms, row->details.terms);
    struct lot_units change;
    if (observation != nullptr) {
        observation->booked_ms = row->time_ms;
        observation->import = import_tag(row->import_id);
    }
    for (struct reader in = reader_of(row->lots); lot_units_next(&in, &change);) {
        observation_times_add_lot_event(times,
                                        (struct lot_event){lot_fact_tag(change.lot), time_ms, 0});
    }
    add_lot_facts(times, row, LOT_FACT_LISTED);
}

void observation_times_note_terms(struct observation_times *times, const struct history_record *row)
{
    const struct signed_details *details = &row->details;
    if (details->basis_ms != 0) {
        set_terms(times, details->basis_ms, details->basis_terms);
    } else if (details->last_count_ms != 0 && history_op_is_correction(row->op)) {
        set_terms(times, details->previous_basis_ms, details->basis_terms);
        if (row->op != HISTORY_CORRECTION) {
            note_observation(times, row);
        }
    }
}

/* ---- undos ---- */

bool observation_times_take_superseded(struct observation_times *times,
                                       const struct history_record *undo,
                                       struct superseded_observation *taken)
{
    int64_t tag = import_tag(undo->import_id);
    uint32_t at = observation_times_find(times, undo->report_ms);
    while (at + 1 < times->count && times->items[at].import != tag) {
        at++;
    }
    if (at + 1 >= times->count) {
        return false;
    }
    *taken = (struct superseded_observation){times->items[at].time_ms, times->items[at].units,
                                             at == 0 && times->has_opening, at};
    memmove(&times->items[at], &times->items[at + 1], (--times->count - at) * sizeof *times->items);
    times->has_opening = times->has_opening && !taken->is_opening;
    times->withdrawn_ms = taken->time_ms;
    forget_lots(times, taken->time_ms, taken->time_ms);
    return true;
}

bool observation_times_pop(struct observation_times *times, int64_t after_ms,
                           struct past_observation *popped)
{
    if (times->count == (times->has_opening ? 1 : 0) ||
        times->items[times->count - 1].time_ms <= after_ms) {
        return false;
    }
    *popped = times->items[--times->count];
    return true;
}

bool observation_times_withdraw(struct observation_times *times, const struct history_record *undo,
                                int64_t units)
{
    assert(undo->op == HISTORY_CORRECTION && undo->report_ms != 0);
    times->count = observation_times_find(times, undo->details.previous_basis_ms + 1);
    forget_lots(times, undo->details.previous_basis_ms + 1, INT64_MAX);
    times->withdrawn_ms = 0;
    bool withdraws_opening = times->has_opening && times->count == 0;
    times->has_opening = times->has_opening && !withdraws_opening;
    /* The restored observation may have the same time, and then shares its entry. */
    observation_times_add_units(times, undo->report_ms, units);
    return withdraws_opening;
}
