/*
 * occurrence.c - replays the history of a stock level in the order in which its changes occurred,
 * instead of the order in which they were booked. occurrence.h has the rules.
 *
 * An observation is a count or SetStock, which reports the units on hand at some time.
 *
 * A movement is a change such as a sale or a receipt.
 *
 * If the changes do not fit in memory, the history is read in several passes. Each pass keeps the
 * changes from pass_since_ms up to pass_until_ms. The changes before that period are only summed,
 * in occurrence->earlier.
 */
#include "reports/occurrence.h"

#include <stdlib.h>

#include "commands/lines.h"
#include "commands/stock/signed_stock.h"
#include "reports/net_revisions.h"
#include "reports/scan.h"

enum { BEFORE_ALL_MS = 0 };

static void begin_pass(struct occurrence *occurrence, int64_t since_ms)
{
    occurrence->pass_since_ms = since_ms;
    occurrence->pass_until_ms = occurrence->until_ms;
    occurrence->earlier = (struct level_change){0};
    occurrence->sum = (struct level_change){0};
    occurrence->count = 0;
    observation_times_clear(&occurrence->observations);
    occurrence->has_rows = false;
}

void occurrence_begin(struct occurrence *occurrence, const struct stock_record *stock)
{
    occurrence->first_ms = stock->created_ms;
    occurrence->stock = stock;
    begin_pass(occurrence, INT64_MIN);
}

bool occurrence_next_pass(struct occurrence *occurrence)
{
    begin_pass(occurrence, occurrence->pass_until_ms);
    return occurrence->pass_since_ms < occurrence->until_ms;
}

static struct level_change change_of(const struct history_record *row)
{
    const struct stock_quantities change = history_change(row);
    int64_t safety_stock =
        row->op == HISTORY_POLICY ? row->safety_stock - row->safety_stock_before : 0;
    return (struct level_change){
        .on_hand = change.on_hand,
        .unsellable = STOCK_UNSELLABLE(&change) + row->blocked_after - row->blocked_before,
        .withheld = change.reserved + change.backordered + safety_stock + row->short_dated_after -
                    row->short_dated_before,
        .retired = (row->op == HISTORY_RETIRE) - (row->op == HISTORY_REVIVE),
    };
}

static void add_change(struct level_change *sum, const struct level_change *change)
{
    report_add(&sum->on_hand, change->on_hand);
    report_add(&sum->unsellable, change->unsellable);
    report_add(&sum->withheld, change->withheld);
    sum->retired += change->retired;
}

/* ---- the changes of one pass ---- */

static int compare_times(const void *a, const void *b)
{
    int64_t first = ((const struct level_change *)a)->time_ms;
    int64_t second = ((const struct level_change *)b)->time_ms;
    return (first > second) - (first < second);
}

static void sort_changes(struct occurrence *occurrence)
{
    for (uint32_t i = 1; i < occurrence->count; i++) {
        if (occurrence->changes[i].time_ms < occurrence->changes[i - 1].time_ms) {
            qsort(occurrence->changes, occurrence->count, sizeof *occurrence->changes,
                  compare_times);
            return;
        }
    }
}

/* Frees at least a quarter of occurrence->changes. First merges changes that have the same time. If
 * that is not enough, drops the latest changes, which a later pass over the history collects
 * again. */
static void shorten_pass(struct occurrence *occurrence)
{
    struct level_change *changes = occurrence->changes;
    uint32_t kept = 1;
    sort_changes(occurrence);
    for (uint32_t i = 1; i < occurrence->count; i++) {
        if (changes[i].time_ms == changes[kept - 1].time_ms) {
            add_change(&changes[kept - 1], &changes[i]);
        } else if (kept < occurrence->max_changes * 3 / 4) {
            changes[kept++] = changes[i];
        } else {
            occurrence->pass_until_ms = changes[i].time_ms;
            break;
        }
    }
    occurrence->count = kept;
}

static void keep_change(struct occurrence *occurrence, const struct level_change *change)
{
    if (change->time_ms < occurrence->pass_since_ms) {
        add_change(&occurrence->earlier, change);
    } else if (change->time_ms < occurrence->pass_until_ms) {
        occurrence->changes = array_grow(occurrence->changes, &occurrence->capacity,
                                         occurrence->count + 1, sizeof *occurrence->changes);
        occurrence->changes[occurrence->count++] = *change;
        if (occurrence->count == occurrence->max_changes) {
            shorten_pass(occurrence);
        }
    }
}

static void take_change(struct occurrence *occurrence, const struct level_change *change)
{
    if ((change->on_hand | change->unsellable | change->withheld | change->retired) != 0) {
        add_change(&occurrence->sum, change);
        keep_change(occurrence, change);
    }
}

/* ---- when a row takes effect ---- */

/* Reverses each observation after after_ms at its own time, and adds its units to `change`. */
static void take_over_later(struct occurrence *occurrence, int64_t after_ms,
                            struct level_change *change)
{
    struct past_observation later;
    while (observation_times_pop(&occurrence->observations, after_ms, &later)) {
        take_change(occurrence,
                    &(struct level_change){.time_ms = later.time_ms, .on_hand = -later.units});
        report_add(&change->on_hand, later.units);
    }
}

/* Records the time of an observation. Returns the time at which the replay applies the
 * observation's change of on_hand. */
static int64_t add_observation(struct occurrence *occurrence, const struct history_record *row,
                               struct level_change *change)
{
    struct observation_times *observations = &occurrence->observations;
    int64_t time_ms = history_occurred_ms(row);
    if (row->details.last_count_ms != 0) { /* it overrules later feed rows that changed nothing */
        take_over_later(occurrence, time_ms, change);
    }
    observation_times_insert_named(observations, nullptr, &row->details, time_ms);
    observation_times_add_row(observations, row, time_ms, CAUSE_offsets, change->on_hand);
    observation_times_note_terms(observations, row);
    /* The observation that created the stock level gives its opening balance. */
    if (!occurrence->has_rows && row->time_ms == occurrence->stock->created_ms) {
        observations->has_opening = true;
        return BEFORE_ALL_MS;
    }
    return time_ms;
}

/* Reverses each observation that the undo withdraws at its own time. What remains of `change`
 * belongs to the oldest one, and gets its time. */
static void withdraw_observations(struct occurrence *occurrence, const struct history_record *undo,
                                  struct level_change *change)
{
    struct observation_times *observations = &occurrence->observations;
    take_over_later(occurrence, larger(undo->report_ms, undo->details.previous_basis_ms), change);
    bool withdraws_opening = observation_times_withdraw(observations, undo, change->on_hand);
    change->time_ms = withdraws_opening ? BEFORE_ALL_MS : undo->report_ms;
}

/* Adds units to the correction of an observation, and returns when they take effect. */
static int64_t add_to_observation(struct observation_times *observations, uint32_t at,
                                  int64_t units)
{
    report_add(&observations->items[at].units, units);
    return at == 0 && observations->has_opening ? BEFORE_ALL_MS : observations->items[at].time_ms;
}

static void take_revision(void *context, uint32_t at, int64_t units)
{
    struct occurrence *occurrence = context;
    int64_t time_ms = add_to_observation(&occurrence->observations, at, units);
    take_change(occurrence, &(struct level_change){.time_ms = time_ms, .on_hand = units});
}

static void withdraw_superseded(struct occurrence *occurrence, const struct history_record *undo)
{
    struct superseded_observation taken;
    observation_times_insert_named(&occurrence->observations, nullptr, &undo->details,
                                   undo->time_ms);
    while (observation_times_take_superseded(&occurrence->observations, undo, &taken)) {
        take_change(occurrence, &(struct level_change){.time_ms = taken.is_opening ? BEFORE_ALL_MS
                                                                                   : taken.time_ms,
                                                       .on_hand = -taken.units});
        take_revision(occurrence, taken.next, taken.units);
    }
}

/* Returns the time at which any other CORRECTION row takes effect.
 *
 * If a movement is reported after an observation that already includes it, the ledger cancels the
 * movement out with a CORRECTION row. That row is backdated to the time of the movement. The row
 * takes effect at the first observation at or after that time.
 *
 * A CORRECTION row that is not backdated takes effect when it was booked. */
static int64_t add_correction(struct occurrence *occurrence, const struct history_record *row)
{
    int64_t movement_ms = history_offset_ms(row);
    struct observation_times *observations = &occurrence->observations;
    if (movement_ms >= row->time_ms) {
        return row->time_ms;
    }
    if (row->report_ms != 0) {
        observation_times_insert(observations, row->report_ms, CAUSE_offsets);
    }
    uint32_t at = observation_times_find(observations, movement_ms);
    if (at < observations->count) {
        return add_to_observation(observations, at, history_change(row).on_hand);
    }
    /* Before ledger version 8, the row does not name the observation, which has no row if it
     * corrected nothing. The stock record has the time of the newest observation, so use that time
     * unless it is before the movement. */
    int64_t basis_ms = stock_basis_ms(occurrence->stock);
    return movement_ms <= basis_ms ? smaller(basis_ms, row->time_ms) : row->time_ms;
}

void occurrence_skip(struct occurrence *occurrence, const struct history_record *row)
{
    const struct level_change change = change_of(row);
    add_change(&occurrence->sum, &change);
}

void occurrence_add(struct occurrence *occurrence, const struct history_record *row)
{
    struct level_change change = change_of(row);
    if (history_is_superseded_undo(row)) {
        withdraw_superseded(occurrence, row);
        change.time_ms = row->time_ms;
    } else if (history_is_dated_undo(row)) {
        withdraw_observations(occurrence, row, &change);
    } else if (row->op == HISTORY_CORRECTION) {
        change.time_ms = add_correction(occurrence, row);
    } else if (history_op_is_correction(row->op)) {
        /* The other rows that correct on_hand are observations. */
        change.time_ms = add_observation(occurrence, row, &change);
    } else {
        change.time_ms = history_movement_ms(row);
    }
    if (row->details.basis_ms != 0 && row->op != HISTORY_CORRECTION) {
        /* These reports have no mark for an estimate. */
        (void)net_revisions_visit(&occurrence->observations, nullptr, row, take_revision,
                                  occurrence);
    }
    if (row->details.lot_facts.len != 0) {
        observation_times_note_deficits(&occurrence->observations, row);
    }
    occurrence->has_rows = true;
    occurrence->first_ms = smaller(occurrence->first_ms, history_occurred_ms(row));
    take_change(occurrence, &change);
}

/* ---- the replay ---- */

/* Converts summed changes to a state. The sums are clamped, because they can be negative, for
 * example if a sale has been reported but the receipt before it has not. */
static struct level_state state_of(const struct level_change *sum)
{
    struct level_state state = {.on_hand = clamp(sum->on_hand, 0, LIMIT_QUANTITY)};
    state.sellable = state.on_hand - clamp(sum->unsellable, 0, state.on_hand);
    state.is_in_stock = sum->retired <= 0 && state.sellable > larger(sum->withheld, 0);
    return state;
}

struct level_state occurrence_replay(struct occurrence *occurrence, interval_visit *visit,
                                     void *context)
{
    const struct stock_record *stock = occurrence->stock;
    const struct level_change *rows = &occurrence->sum;
    /* Start with the state before all rows, which is the current state minus the rows' sum. */
    struct level_change sum = {
        .on_hand = stock->on_hand - rows->on_hand,
        .unsellable = stock_unsellable(stock) + stock->blocked - rows->unsellable,
        .withheld = stock->reserved + stock->backordered + stock->safety_stock +
                    stock->short_dated - rows->withheld,
        .retired = stock->retired - rows->retired,
    };
    add_change(&sum, &occurrence->earlier);
    sort_changes(occurrence);
    for (uint32_t i = 0; i < occurrence->count; i++) {
        visit(context, occurrence->changes[i].time_ms, state_of(&sum));
        add_change(&sum, &occurrence->changes[i]);
    }
    return state_of(&sum);
}

void occurrence_free(struct occurrence *occurrence)
{
    free(occurrence->changes);
    observation_times_free(&occurrence->observations);
}
