/* signed_history.c - see signed_history.h. */
#include "reports/signed_history.h"

#include "commands/stock/signed_stock.h"
#include "numbers.h"
#include "records/lot_facts.h"
#include "reports/change_dates.h"
#include "reports/movement_summary.h"
#include "reports/net_revisions.h"
#include "reports/occurrence.h"
#include "reports/scan.h"

/* Returns a time after which the stock level has had no observation. */
static int64_t last_observation_ms(const struct stock_record *stock)
{
    return larger(stock_basis_ms(stock), stock->counted_ms);
}

static void want_earlier_rows(struct signed_pass *pass)
{
    pass->wanted_ms = smaller(pass->wanted_ms, pass->from_ms - (pass->from_ms > 0));
}

/* ---- the shortfall ---- */

/* Notes that observations without a row, dated up to observed_ms, may have changed the shortfall at
 * any date up to last_ms. */
static void doubt_shortfall(struct signed_history *history, int64_t last_ms, int64_t observed_ms)
{
    doubt(history, history->pass.short_since_ms, last_ms);
    observation_times_add(&history->rowless, observed_ms, CAUSE_offsets);
}

/* Returns whether the newest observation in the stock record has no row, and was booked while
 * on_hand was 0 and by now_ms. Only a count stores when it was booked. */
static bool find_rowless_observation(const struct signed_history *history, int64_t now_ms,
                                     enum movement_cause *cause, struct change_time *time)
{
    const struct signed_pass *pass = &history->pass;
    int64_t observed_ms = stock_observed_ms(pass->stock);
    int64_t counted_ms = pass->stock->counted_ms;
    bool is_count = counted_ms >= observed_ms && counted_ms > pass->observed.booked_ms;
    *cause = is_count ? CAUSE_counts : CAUSE_sets;
    *time = change_time_of(history, 0, larger(counted_ms, observed_ms), observed_ms);
    return observed_ms > pass->observed.occurred_ms && time->booked_ms <= now_ms &&
           time->booked_ms >= pass->zero_since.booked_ms;
}

/* Takes note that the shortfall was `actual` at now_ms. A difference from the reconstructed
 * shortfall is the part of an observation's correction that no row shows. */
static void settle_shortfall(struct signed_history *history, int64_t actual, int64_t now_ms)
{
    struct signed_pass *pass = &history->pass;
    int64_t units = pass->shortfall - actual;
    enum movement_cause cause;
    struct change_time time;
    int64_t observed_ms = smaller(now_ms, last_observation_ms(pass->stock));
    pass->shortfall = actual;
    /* A shortfall that no row shows may also have ended without one. */
    if (units == 0 && !(pass->may_be_short && observed_ms > pass->observed.occurred_ms)) {
        return;
    }
    if (units < 0) {
        pass->short_since_ms = smaller(pass->short_since_ms, date_of(history, pass->zero_since));
    }
    bool is_found = find_rowless_observation(history, now_ms, &cause, &time);
    if (is_found) {
        post(history, cause, units, time);
    } else if (units < 0 && pass->is_zero_since_observed) {
        /* A late observation found fewer units than have left since. */
        post(history, pass->observed_cause, units, pass->observed);
    } else {
        post(history, CAUSE_offsets, units, units > 0 ? pass->last_rise : pass->zero_since);
    }
    /* Several observations may share the correction, and a set may have been booked late. */
    bool may_be_late = (!history->by_occurred || history->cut_off_ms != 0) &&
                       !pass->is_shortfall_purged && !(is_found && cause == CAUSE_counts);
    int64_t booked_ms = larger(observed_ms, smaller(now_ms, pass->stock->updated_ms));
    doubt_shortfall(history, may_be_late ? booked_ms : observed_ms, observed_ms);
}

/* Returns the shortfall that counts. Ledger version 4 could leave one beside units on hand. */
static int64_t shortfall_at(int64_t on_hand, int64_t shortfall)
{
    return on_hand > 0 ? 0 : shortfall;
}

/* Takes the shortfall that a row states as the one before it. */
static void accept_shortfall(struct signed_history *history, int64_t stated, int64_t now_ms,
                             int64_t observed_ms)
{
    struct signed_pass *pass = &history->pass;
    if (pass->is_shortfall_purged && observed_ms <= history->purged_ms) {
        pass->shortfall = stated; /* the difference arose in the purged rows */
    }
    settle_shortfall(history, stated, now_ms - 1);
    pass->is_shortfall_purged = false;
    pass->may_be_short = false;
}

/* Updates what is known about the time since on_hand became 0. */
static void note_on_hand(struct signed_history *history, int64_t before, struct change_time time)
{
    struct signed_pass *pass = &history->pass;
    if (pass->on_hand > 0) {
        pass->is_zero_since_observed = false;
        pass->is_shortfall_purged = false;
        pass->may_be_short = false;
    } else if (before > 0) {
        pass->zero_since = time;
        pass->short_since_ms = date_of(history, time);
    }
}

/* ---- movements and their corrections ---- */

/* Returns whether the stock record's basis is at or after the group's time, and was booked before
 * the group. This finds an observation that has no row. */
static bool is_included_in_basis(const struct signed_pass *pass)
{
    const struct change_time time = pass->group.time;
    return time.occurred_ms <= stock_basis_ms(pass->stock) &&
           last_observation_ms(pass->stock) <= time.booked_ms;
}

/* Returns whether the group's correction offsets its movements, instead of changing the
 * shortfall. */
static bool is_offset(struct signed_history *history)
{
    struct signed_pass *pass = &history->pass;
    const struct movement_group *group = &pass->group;
    if (group->corrected > 0 ? pass->on_hand > 0 : group->on_hand_before > 0) {
        return true;
    }
    if (group->time.occurred_ms >= group->time.booked_ms || group->corrected != -group->moved) {
        return false;
    }
    pass->wanted_ms = smaller(pass->wanted_ms, group->time.occurred_ms);
    return observation_times_find(&history->observations, group->time.occurred_ms) <
               history->observations.count ||
           is_included_in_basis(pass) || group->moved > pass->shortfall;
}

/* Dates an offset from before ledger version 8 whose observation has no row. */
static void post_unnamed_offset(struct signed_history *history, int64_t units)
{
    const struct change_time movement = history->pass.group.time;
    int64_t basis_ms = stock_basis_ms(history->pass.stock);
    const struct change_time time = occurring_at(
        movement, movement.occurred_ms <= basis_ms ? smaller(basis_ms, movement.booked_ms)
                                                   : movement.booked_ms);
    doubt(history, date_of(history, movement), date_of(history, time));
    post(history, CAUSE_offsets, units, time);
}

/* Adds units to the correction of the observation at position `at`. */
static void post_at_observation(struct signed_history *history, uint32_t at, int64_t units,
                                struct change_time time)
{
    struct past_observation *observation = &history->observations.items[at];
    report_add(&observation->units, units);
    if (at == 0 && history->observations.has_opening) {
        post_at_opening(history, observation->cause, units, time);
    } else {
        post(history, observation->cause, units, occurring_at(time, observation->time_ms));
    }
}

/* Marks an offset at observed_ms if an earlier observation may have included the movement. */
static void doubt_offset(struct signed_history *history, struct change_time movement,
                         int64_t observed_ms)
{
    const struct observation_times *rowless = &history->rowless;
    int64_t date_ms = date_of(history, occurring_at(movement, observed_ms));
    uint32_t gap = observation_times_find(rowless, movement.occurred_ms);
    if (movement.occurred_ms <= history->purged_ms) {
        doubt(history, date_of(history, movement), date_ms);
    } else if (gap < rowless->count && rowless->items[gap].time_ms <= observed_ms) {
        mark_estimated(history, date_of(history, movement), date_ms);
    }
}

/* Returns whether the corrections of a row take effect at earlier observations, and that can
 * matter to the period. */
static bool corrects_past(const struct signed_history *history, struct change_time time)
{
    return history->by_occurred && time.occurred_ms < time.booked_ms &&
           time.booked_ms >= history->since_ms && !time.is_later;
}

/* By occurrence, an offset is a part of the first observation that included the movement. */
static void post_offset(struct signed_history *history, int64_t units)
{
    struct signed_pass *pass = &history->pass;
    struct observation_times *observations = &history->observations;
    const struct change_time time = occurring_at(pass->group.time, pass->group.offset_ms);
    uint32_t at = observation_times_find(observations, time.occurred_ms);
    if (!corrects_past(history, time)) {
        if (at < observations->count && time.occurred_ms < time.booked_ms) {
            report_add(&observations->items[at].units, units); /* a later undo may move them */
        }
        post(history, CAUSE_offsets, units, time);
        return;
    }
    if (pass->group.details.last_count_ms == 0) { /* it precedes ledger version 8 */
        mark_provisional(history, date_of(history, time), time.booked_ms);
    }
    pass->wanted_ms = smaller(pass->wanted_ms, pass->group.time.occurred_ms);
    if (at == observations->count) {
        post_unnamed_offset(history, units);
        return;
    }
    if (at != 0 || !observations->has_opening) {
        doubt_offset(history, time, observations->items[at].time_ms);
    }
    post_at_observation(history, at, units, time);
}

/* The part of the group's correction that did not go to the shortfall is an offset. */
static void post_stated_correction(struct signed_history *history)
{
    struct signed_pass *pass = &history->pass;
    const struct movement_group *group = &pass->group;
    int64_t before = shortfall_at(group->on_hand_before, group->details.shortfall_before);
    int64_t after = shortfall_at(pass->on_hand, group->details.shortfall_after);
    int64_t offset = group->corrected;
    report_add(&offset, group->revised);
    accept_shortfall(history, before, group->time.booked_ms, last_observation_ms(pass->stock));
    pass->shortfall = after;
    observation_times_insert_named(&history->observations, &history->rowless, &group->details,
                                   group->time.booked_ms);
    report_add(&offset, before - after);
    if (group->details.last_count_ms != 0 && group->details.basis_ms == 0) {
        /* No observation is involved, so a quantity has reached its limit. */
        post(history, CAUSE_offsets, offset, group->time);
    } else if (offset != 0) {
        post_offset(history, offset);
    }
}

/* ---- observations that left units out ---- */

static void post_revision(void *context, uint32_t at, int64_t units)
{
    struct signed_history *history = context;
    struct movement_group *group = &history->pass.group;
    if (at == observation_times_find(&history->observations, group->offset_ms)) {
        report_add(&group->revised, units);
    } else {
        post_at_observation(history, at, units, group->time);
    }
}

static bool rests_on_guess(const struct signed_pass *pass, struct net_terms terms,
                           int64_t observed_ms)
{
    return (terms.guesses & NET_GUESSED_OVERLAP) != 0 ||
           (observed_ms != 0 && observed_ms == pass->guessed_basis_ms);
}

/* Takes a movement of the group that names its basis. */
static void revise_observations(struct signed_history *history, const struct history_record *row)
{
    struct signed_pass *pass = &history->pass;
    struct observation_times *observations = &history->observations;
    const struct change_time time = pass->group.time;
    int64_t basis_date_ms = date_of(history, occurring_at(time, row->details.basis_ms));
    pass->group.details.basis_ms = row->details.basis_ms;
    pass->group.offset_ms = smaller(pass->group.offset_ms, history_offset_ms(row));
    struct lot_fact fact = {};
    for (struct reader in = reader_of(row->details.lot_facts); lot_fact_next(&in, &fact);) {
        if (fact.kind == LOT_FACT_GUESSED_TOTAL) {
            pass->guessed_basis_ms = row->details.basis_ms;
        }
    }
    if (pass->guessed_ms == 0 &&
        rests_on_guess(pass, row->details.basis_terms, row->details.basis_ms)) {
        pass->guessed_ms = basis_date_ms;
    }
    if (!history->by_occurred) {
        return;
    }
    bool is_certain =
        net_revisions_visit(observations, &history->rowless, row, post_revision, history);
    if (!corrects_past(history, time)) {
        return;
    }
    pass->wanted_ms = smaller(pass->wanted_ms, time.occurred_ms);
    if (!is_certain) {
        uint32_t first = observation_times_find(observations, time.occurred_ms);
        int64_t first_ms = first == 0 && observations->has_opening
                               ? smaller(pass->first_ms, time.occurred_ms)
                               : observations->items[first].time_ms;
        mark_estimated(history, date_of(history, occurring_at(time, first_ms)), basis_date_ms);
    }
}

/* Takes each boundary of the period up to final_ms, when no further row can change its quantity.
 * Marks that the ledger assumed after a boundary may have been made on either side of it. */
static void doubt_assumed_units(struct signed_history *history, int64_t final_ms)
{
    const struct observation_times *observations = &history->observations;
    const int64_t boundaries_ms[] = {history->since_ms, history->until_ms};
    int *checked = &history->pass.checked_boundaries;
    for (; *checked < 2 && boundaries_ms[*checked] <= final_ms; ++*checked) {
        uint32_t next = observation_times_find(observations, boundaries_ms[*checked]);
        if (history->by_occurred && next > 0) {
            const struct net_terms *terms = &observations->items[next - 1].terms;
            history->summary.estimated_levels |=
                terms->assumed_units > 0 && boundaries_ms[*checked] <= terms->assumed_ms;
        }
    }
}

/* Takes the terms of the last observation before end_ms. If it needed no guess, it has confirmed
 * the quantity since the last observation that has a row. */
static void end_guess(struct signed_history *history, struct net_terms last, int64_t last_ms,
                      int64_t end_ms)
{
    struct signed_pass *pass = &history->pass;
    if ((last.net_of & NET_OF_UNSELLABLE) != 0 && pass->stock->has_lots != 0 &&
        end_ms >= history->since_ms) {
        pass->wanted_ms = smaller(pass->wanted_ms, last_ms); /* for guessed_basis_ms */
    }
    if (rests_on_guess(pass, last, last_ms)) {
        if (pass->observed.booked_ms == 0) {
            want_earlier_rows(pass);
        }
        if (pass->guessed_ms != 0) {
            mark_estimated(history, pass->guessed_ms, end_ms);
        }
    }
    pass->guessed_ms = 0;
}

static void follow_guess(struct signed_history *history, const struct history_record *row,
                         struct change_time time)
{
    const struct signed_details *details = &row->details;
    bool is_undo = row->op == HISTORY_CORRECTION;
    end_guess(history, is_undo ? (struct net_terms){} : details->basis_terms,
              is_undo ? 0 : details->previous_basis_ms, date_of(history, time));
    if (((is_undo ? details->basis_terms : details->terms).guesses & NET_GUESSED_OVERLAP) != 0) {
        history->pass.guessed_ms =
            date_of(history, is_undo ? occurring_at(time, details->previous_basis_ms) : time);
    }
}

/* ---- groups of movements ---- */

static void end_group(struct signed_history *history)
{
    struct signed_pass *pass = &history->pass;
    const struct movement_group *group = &pass->group;
    if (group->index == 0) {
        return;
    }
    if (group->details.is_stored) {
        post_stated_correction(history);
    } else if (group->corrected != 0 && is_offset(history)) {
        post_offset(history, group->corrected);
    } else {
        if (group->corrected > 0) {
            int64_t date_ms = date_of(history, group->time);
            bool is_first =
                pass->shortfall == 0 && !pass->may_be_short && !pass->is_shortfall_purged;
            pass->short_since_ms = is_first ? date_ms : smaller(pass->short_since_ms, date_ms);
            pass->last_rise = group->time;
        } else if (group->corrected < 0 && pass->on_hand == 0 &&
                   group->time.occurred_ms <= last_observation_ms(pass->stock)) {
            /* A late arrival may instead have been offset by an observation without a row. */
            doubt(history, group->time.occurred_ms, group->time.booked_ms);
        }
        report_add(&pass->shortfall, group->corrected);
    }
    if (pass->on_hand > 0 || pass->shortfall < 0) {
        settle_shortfall(history, 0, group->time.booked_ms);
    }
    note_on_hand(history, group->on_hand_before, group->time);
    pass->group.index = 0;
}

static enum movement_cause cause_of(const struct history_record *row)
{
    switch (row->op) {
    case HISTORY_TRANSFER_IN:
        return row->origin == ORIGIN_OUTSIDE     ? CAUSE_deliveries
               : row->origin == ORIGIN_WAREHOUSE ? CAUSE_transfers_in
                                                 : CAUSE_unknown_receipts;
    case HISTORY_TRANSFER_OUT:
        return CAUSE_transfers_out;
    case HISTORY_DEDUCT:
        return CAUSE_sales;
    case HISTORY_RETURN:
        return CAUSE_returns;
    case HISTORY_WRITE_OFF:
        return CAUSE_write_offs;
    case HISTORY_ADJUST:
        return CAUSE_adjustments;
    case HISTORY_COUNT:
        return CAUSE_counts;
    case HISTORY_SET:
        return CAUSE_sets;
    default:
        return CAUSE_offsets;
    }
}

static void add_to_group(struct signed_history *history, const struct history_record *row,
                         struct change_time time)
{
    struct signed_pass *pass = &history->pass;
    int64_t units = row->on_hand_after - row->on_hand_before;
    if (pass->group.index == 0 || pass->group.time.occurred_ms != time.occurred_ms) {
        end_group(history);
        pass->group = (struct movement_group){.index = row->index,
                                              .time = time,
                                              .on_hand_before = row->on_hand_before,
                                              .offset_ms = time.occurred_ms};
    }
    pass->on_hand = row->on_hand_after;
    if (row->op == HISTORY_CORRECTION) {
        report_add(&pass->group.corrected, units);
        return;
    }
    if (row->details.is_stored) {
        if (!pass->group.details.is_stored) {
            pass->group.details = row->details;
            pass->group.details.lot_facts = (struct bytes){};
        }
        pass->group.details.shortfall_after = row->details.shortfall_after;
    }
    if (row->details.basis_ms != 0) {
        revise_observations(history, row);
    }
    if (units < 0) {
        pass->last_departure_ms = larger(pass->last_departure_ms, time.occurred_ms);
    }
    report_add(&pass->group.moved, units);
    post(history, cause_of(row), units, occurring_at(time, history_movement_ms(row)));
    if (row->op == HISTORY_ADJUST && is_in_period(history, date_of(history, time))) {
        movement_summary_add_reason(&history->summary, row->reason, units);
    }
}

/* A supplier's lost delivery is left out, because it never was in the stock. */
static void add_loss(struct signed_history *history, const struct history_record *row,
                     struct change_time time)
{
    int64_t date_ms = date_of(history, occurring_at(time, history_movement_ms(row)));
    if (row->origin != ORIGIN_OUTSIDE && is_in_period(history, date_ms)) {
        report_add(&history->summary.lost_in_transit, row->requested);
    }
}

/* ---- observations and undos ---- */

/* Notes the observations before the row's, unless they have rows themselves. An undone observation
 * includes no movement that is booked later, so an undo drops it. */
static void add_previous_observations(struct signed_history *history,
                                      const struct history_record *row, struct change_time time)
{
    struct observation_times *observations = &history->observations;
    int64_t previous_ms = smaller(row->details.previous_basis_ms, time.occurred_ms);
    if (row->op == HISTORY_CORRECTION) {
        observations->count = (uint32_t)larger(
            observation_times_find(observations, previous_ms + 1), observations->has_opening);
    }
    observation_times_insert_named(observations, &history->rowless, &row->details,
                                   time.occurred_ms);
    if (previous_ms > NEVER_OBSERVED_MS &&
        observation_times_find(observations, previous_ms) == observations->count) {
        observation_times_add(observations, previous_ms,
                              previous_ms == time.occurred_ms ? cause_of(row) : CAUSE_offsets);
        observation_times_add(&history->rowless, previous_ms, CAUSE_offsets);
    }
}

/* Reverses each observation that the undo withdraws at its own time. Those before the period need
 * not be told apart, and the pass may not have their rows. */
static void post_dated_undo(struct signed_history *history, const struct history_record *row,
                            int64_t units, struct change_time time)
{
    int64_t after_ms =
        larger(larger(row->report_ms, row->details.previous_basis_ms), history->since_ms - 1);
    struct past_observation later;
    while (observation_times_pop(&history->observations, after_ms, &later)) {
        post(history, CAUSE_offsets, -later.units, occurring_at(time, later.time_ms));
        report_add(&units, later.units);
    }
    if (observation_times_withdraw(&history->observations, row, units)) {
        post_at_opening(history, CAUSE_offsets, units, time);
    } else {
        post(history, CAUSE_offsets, units, occurring_at(time, row->report_ms));
    }
}

/* Passes the corrections of an undone import to the observations that had superseded them. */
static void post_superseded_undo(struct signed_history *history, const struct history_record *row,
                                 struct change_time time)
{
    struct signed_pass *pass = &history->pass;
    struct observation_times *observations = &history->observations;
    struct superseded_observation taken;
    bool is_found = false;
    if (!history->by_occurred || time.is_later) {
        return;
    }
    if (time.booked_ms >= history->since_ms) {
        pass->wanted_ms = 0; /* any earlier row can have a part in those corrections */
    }
    observation_times_insert_named(observations, &history->rowless, &row->details, time.booked_ms);
    while (observation_times_take_superseded(observations, row, &taken)) {
        (taken.is_opening ? post_at_opening : post)(history, CAUSE_offsets, -taken.units,
                                                    occurring_at(time, taken.time_ms));
        doubt_offset(history, occurring_at(time, taken.time_ms + 1),
                     observations->items[taken.next].time_ms);
        /* If the feed row before this one has no row either, it may have included the movements. */
        if (taken.time_ms == row->details.withdrawn_ms && taken.units != 0 &&
            (taken.next == 0 || observations->items[taken.next - 1].time_ms < row->report_ms)) {
            mark_estimated(
                history,
                date_of(history, occurring_at(time, smaller(row->report_ms, taken.time_ms))),
                date_of(history, occurring_at(time, observations->items[taken.next].time_ms)));
        }
        post_at_observation(history, taken.next, taken.units, time);
        is_found = true;
    }
    if (!is_found && larger(row->report_ms, pass->stock->created_ms) <= history->purged_ms) {
        doubt(history, date_of(history, occurring_at(time, row->report_ms)),
              date_of(history, occurring_at(time, row->details.basis_ms)));
    }
}

/* Reverses the units that are dated after an observation, and returns them. */
static int64_t take_over(struct signed_history *history, struct change_time time)
{
    int64_t units = 0;
    struct past_observation popped;
    while (observation_times_pop(&history->observations, time.occurred_ms, &popped)) {
        post(history, popped.cause, -popped.units, occurring_at(time, popped.time_ms));
        report_add(&units, popped.units);
    }
    return units;
}

/* Posts the correction of an observation or undo, and updates the list of observations. */
static void post_observation(struct signed_history *history, const struct history_record *row,
                             int64_t units, struct change_time time)
{
    struct signed_pass *pass = &history->pass;
    struct observation_times *observations = &history->observations;
    bool creates_level = !pass->has_rows && row->time_ms == pass->stock->created_ms;
    bool is_opening = creates_level && history->by_occurred && row->op != HISTORY_CORRECTION;
    if (history->by_occurred && row->op != HISTORY_CORRECTION && row->details.last_count_ms != 0) {
        /* An observation is measured against all corrections so far. That includes the revisions
         * of later feed rows that it overrules. */
        report_add(&units, take_over(history, time));
    }
    if (history->by_occurred && history_is_dated_undo(row)) {
        post_dated_undo(history, row, units, time);
    } else {
        (is_opening ? post_at_opening : post)(history, cause_of(row), units, time);
    }
    if (row->details.is_stored) {
        add_previous_observations(history, row, time);
    }
    if (row->op != HISTORY_CORRECTION) {
        observation_times_add_row(observations, row, time.occurred_ms, cause_of(row), units);
    }
    observation_times_note_terms(observations, row);
    if (is_opening) {
        observations->has_opening = true;
        pass->opening_ms = time.occurred_ms;
    }
}

/* Takes an observation or undo that states neither the shortfall it replaced nor the one it left.
 */
static void doubt_observation(struct signed_history *history, const struct history_record *row,
                              struct change_time time)
{
    struct signed_pass *pass = &history->pass;
    /* Nothing confirms that the shortfall lasted until now. */
    if (pass->shortfall > 0 || pass->is_shortfall_purged || pass->may_be_short) {
        time.is_later = false; /* the shortfall may have ended within the period all the same */
        doubt_shortfall(history, date_of(history, time), time.occurred_ms);
    }
    pass->may_be_short = false;
    if (row->on_hand_after == 0) {
        pass->wanted_ms = smaller(pass->wanted_ms, time.occurred_ms);
        pass->may_be_short = pass->last_departure_ms > time.occurred_ms;
    }
}

static void add_observation(struct signed_history *history, const struct history_record *row,
                            struct change_time time)
{
    struct signed_pass *pass = &history->pass;
    end_group(history);
    if (row->details.is_stored) {
        accept_shortfall(history, shortfall_at(row->on_hand_before, row->details.shortfall_before),
                         time.booked_ms, row->details.previous_basis_ms);
    } else {
        doubt_observation(history, row, time);
    }
    int64_t shortfall = shortfall_at(row->on_hand_after, row->details.shortfall_after);
    int64_t units = row->on_hand_after - row->on_hand_before;
    report_add(&units, pass->shortfall - shortfall);
    post_observation(history, row, units, time);
    follow_guess(history, row, time);
    pass->on_hand = row->on_hand_after;
    pass->shortfall = shortfall;
    pass->is_shortfall_purged = false;
    pass->observed = time;
    pass->observed_cause = cause_of(row);
    pass->is_zero_since_observed = pass->on_hand == 0;
    pass->zero_since = time;
    pass->short_since_ms = date_of(history, time);
}

/* ---- a pass ---- */

void signed_history_begin(struct signed_history *history, const struct stock_record *stock,
                          int64_t from_ms)
{
    /* If no rows precede from_ms, the pass is complete. */
    from_ms = stock->created_ms < from_ms ? from_ms : 0;
    movement_summary_clear(&history->summary);
    observation_times_clear(&history->observations);
    observation_times_clear(&history->rowless);
    history->pass = (struct signed_pass){
        .stock = stock,
        .from_ms = from_ms,
        .wanted_ms = from_ms,
        .on_hand = stock->on_hand,
        .first_ms = stock->created_ms,
    };
}

/* Takes note of on_hand at the start of the pass. If that is 0, earlier rows have the shortfall. */
static void start_at(struct signed_history *history, int64_t on_hand)
{
    struct signed_pass *pass = &history->pass;
    pass->on_hand = on_hand;
    if (on_hand == 0) {
        want_earlier_rows(pass);
        pass->is_shortfall_purged = pass->stock->created_ms <= history->purged_ms;
    }
}

bool signed_history_add(struct signed_history *history, const struct history_record *row)
{
    struct signed_pass *pass = &history->pass;
    const struct change_time time =
        change_time_of(history, row->index, row->time_ms, history_occurred_ms(row));
    if (!pass->has_rows) {
        start_at(history, row->on_hand_before);
    }
    if (row->index != pass->group.index) {
        end_group(history);
    }
    doubt_assumed_units(history, earliest_date(history, time));
    /* With lots, only the next observation shows whether the quantity rests on a guess. */
    bool may_be_guessed =
        pass->stock->has_lots != 0 && pass->observed.booked_ms < history->until_ms;
    if (!history->by_occurred && date_of(history, time) >= history->until_ms &&
        pass->group.index == 0 && pass->on_hand > 0 && !may_be_guessed) {
        pass->has_stopped = true;
        return false;
    }
    bool is_undo = row->op == HISTORY_CORRECTION && row->import_id.len != 0;
    if (history_is_superseded_undo(row)) {
        end_group(history);
        post_superseded_undo(history, row, time);
    } else if (row->op == HISTORY_SET || row->op == HISTORY_COUNT || is_undo) {
        add_observation(history, row, time);
    } else if (row->op == HISTORY_LOST) {
        add_loss(history, row, time);
    } else if (row->on_hand_after != row->on_hand_before || row->details.is_stored) {
        add_to_group(history, row, time);
    }
    if (row->details.lot_facts.len != 0 && history->by_occurred) {
        observation_times_note_deficits(&history->observations, row);
    }
    pass->has_rows = true;
    pass->first_ms = smaller(pass->first_ms, date_of(history, time));
    return true;
}

bool signed_history_end(struct signed_history *history, int64_t *wanted_ms)
{
    struct signed_pass *pass = &history->pass;
    struct movement_summary *summary = &history->summary;
    int64_t shortfall =
        pass->has_stopped ? 0 : shortfall_at(pass->stock->on_hand, pass->stock->observed.shortfall);
    if (!pass->has_rows && !pass->has_stopped) {
        if (last_observation_ms(pass->stock) < history->since_ms) {
            pass->shortfall = shortfall; /* nothing has changed since the period began */
        } else {
            start_at(history, pass->on_hand);
        }
    }
    end_group(history);
    settle_shortfall(history, shortfall, INT64_MAX);
    doubt_assumed_units(history, INT64_MAX);
    if (!pass->has_stopped) {
        end_guess(history, observed_net_terms(&pass->stock->observed), stock_basis_ms(pass->stock),
                  INT64_MAX);
    }
    post_opening_changes(history);
    summary->closing = pass->on_hand - shortfall;
    report_add(&summary->closing, -pass->after_period);
    summary->opening = summary->closing;
    for (int i = 0; i < CAUSE_COUNT; i++) {
        report_add(&summary->opening, -summary->changes[i]);
    }
    *wanted_ms = pass->wanted_ms;
    return pass->wanted_ms >= pass->from_ms;
}

void signed_history_free(struct signed_history *history)
{
    movement_summary_clear(&history->summary);
    observation_times_free(&history->observations);
    observation_times_free(&history->rowless);
}
