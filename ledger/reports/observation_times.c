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
    free(times->replaced);
    free(times->withdrawn_ms);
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

/* Returns the observation at exactly time_ms, or NULL if there is none. */
static struct past_observation *entry_at(const struct observation_times *times, int64_t time_ms)
{
    uint32_t at = observation_times_find(times, time_ms);
    return at < times->count && times->items[at].time_ms == time_ms ? &times->items[at] : nullptr;
}

static bool is_withdrawn(const struct observation_times *times, int64_t time_ms)
{
    for (uint32_t i = times->withdrawn_count; i-- > 0;) {
        if (times->withdrawn_ms[i] == time_ms) {
            return true;
        }
    }
    return false;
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
    if ((at == 0 && times->has_opening) ||
        (at < times->count && times->items[at].time_ms == time_ms) ||
        is_withdrawn(times, time_ms)) {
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

void observation_times_add_row(struct observation_times *times, const struct history_record *row,
                               int64_t time_ms, enum movement_cause cause, int64_t units)
{
    observation_times_add(times, time_ms, cause);
    struct past_observation *entry = entry_at(times, time_ms);
    if (entry == nullptr) {
        return;
    }
    /* Only this row shows a previous observation that changed nothing. */
    bool repeats_time =
        row->details.last_count_ms != 0 && row->details.previous_basis_ms == time_ms;
    if (repeats_time || entry->booked_ms != 0) {
        struct replaced_observation replaced = {*entry, units};
        if (repeats_time) {
            replaced.entry.has_terms = true;
            replaced.entry.terms = row->details.basis_terms;
        }
        times->replaced = array_grow(times->replaced, &times->replaced_capacity,
                                     times->replaced_count + 1, sizeof *times->replaced);
        times->replaced[times->replaced_count++] = replaced;
    }
    report_add(&entry->units, units);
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
    struct past_observation *observation = entry_at(times, time_ms);
    if (observation == nullptr) {
        return nullptr;
    }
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

/* Returns the last of the first `count` replaced observations that has this time, or NULL. */
static struct replaced_observation *find_replaced(const struct observation_times *times,
                                                  uint32_t count, int64_t time_ms)
{
    while (count-- > 0) {
        if (times->replaced[count].entry.time_ms == time_ms) {
            return &times->replaced[count];
        }
    }
    return nullptr;
}

static void remove_replaced(struct observation_times *times, struct replaced_observation *replaced)
{
    const struct replaced_observation *last = &times->replaced[--times->replaced_count];
    memmove(replaced, replaced + 1, (size_t)(last - replaced) * sizeof *replaced);
}

/* Forgets the replaced observations of an import. Their corrections pass to their successors. */
static void forget_replaced(struct observation_times *times, int64_t import)
{
    for (uint32_t i = times->replaced_count; i-- > 0;) {
        struct replaced_observation *undone = &times->replaced[i];
        if (undone->entry.import == import) {
            struct replaced_observation *earlier = find_replaced(times, i, undone->entry.time_ms);
            if (earlier != nullptr) {
                report_add(&earlier->difference, undone->difference);
            }
            remove_replaced(times, undone);
        }
    }
}

/* Gives the entry back to the observation that it replaced, if there is one, but leaves its units.
 * Sets *difference to the correction of the observation that had the entry. */
static bool restore_replaced(struct observation_times *times, struct past_observation *entry,
                             int64_t *difference)
{
    struct replaced_observation *replaced =
        find_replaced(times, times->replaced_count, entry->time_ms);
    if (replaced == nullptr) {
        return false;
    }
    replaced->entry.units = entry->units;
    *entry = replaced->entry;
    *difference = replaced->difference;
    remove_replaced(times, replaced);
    return true;
}

/* Forgets the replaced and withdrawn observations that an undo back to basis_ms leaves behind. */
static void forget_after(struct observation_times *times, int64_t basis_ms)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < times->replaced_count; i++) {
        if (times->replaced[i].entry.time_ms <= basis_ms) {
            times->replaced[kept++] = times->replaced[i];
        }
    }
    times->replaced_count = kept;
    kept = 0;
    for (uint32_t i = 0; i < times->withdrawn_count; i++) {
        if (times->withdrawn_ms[i] < basis_ms) {
            times->withdrawn_ms[kept++] = times->withdrawn_ms[i];
        }
    }
    times->withdrawn_count = kept;
}

bool observation_times_take_superseded(struct observation_times *times,
                                       const struct history_record *undo,
                                       struct superseded_observation *taken)
{
    int64_t tag = import_tag(undo->import_id);
    uint32_t at = observation_times_find(times, undo->report_ms);
    int64_t difference;
    forget_replaced(times, tag);
    while (at + 1 < times->count && times->items[at].import != tag) {
        at++;
    }
    if (at + 1 >= times->count) { /* the import has no row left, but the undo may name a time */
        at = observation_times_find(times, undo->details.withdrawn_ms);
        if (undo->details.withdrawn_ms == 0 || at + 1 >= times->count ||
            times->items[at].time_ms != undo->details.withdrawn_ms) {
            return false;
        }
    } else if (restore_replaced(times, &times->items[at], &difference)) {
        report_add(&times->items[at].units, -difference);
        *taken =
            (struct superseded_observation){times->items[at].time_ms, difference, false, at + 1};
        return true;
    }
    *taken = (struct superseded_observation){times->items[at].time_ms, times->items[at].units,
                                             at == 0 && times->has_opening, at};
    memmove(&times->items[at], &times->items[at + 1], (--times->count - at) * sizeof *times->items);
    times->has_opening = times->has_opening && !taken->is_opening;
    times->withdrawn_ms = array_grow(times->withdrawn_ms, &times->withdrawn_capacity,
                                     times->withdrawn_count + 1, sizeof *times->withdrawn_ms);
    times->withdrawn_ms[times->withdrawn_count++] = taken->time_ms;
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
    forget_after(times, undo->details.previous_basis_ms);
    bool withdraws_opening = times->has_opening && times->count == 0;
    times->has_opening = times->has_opening && !withdraws_opening;
    /* The restored observation may have the same time, and then shares its entry. */
    struct past_observation *shared = entry_at(times, undo->report_ms);
    if (shared != nullptr) {
        int64_t tag = import_tag(undo->import_id);
        int64_t difference;
        report_add(&shared->units, units);
        forget_replaced(times, tag);
        if (shared->import == tag) {
            restore_replaced(times, shared, &difference); /* `units` has reversed the difference */
        }
    }
    return withdraws_opening;
}
