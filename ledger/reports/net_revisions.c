/* net_revisions.c - see net_revisions.h. */
#include "reports/net_revisions.h"

#include <assert.h>

#include "commands/stock/signed_stock.h"

static bool moves_net_units(struct stock_quantities change)
{
    return quantities_have_marks(change) || (change.confirmed | change.backordered) != 0;
}

/* A count leaves no units out. */
static bool has_known_terms(const struct past_observation *observation)
{
    return observation->has_terms || observation->cause == CAUSE_counts;
}

void net_revisions_visit(struct observation_times *times, struct observation_times *rowless,
                         const struct history_record *row, revision_visit *visit, void *context)
{
    const struct signed_details *details = &row->details;
    const struct movement movement = {.change = history_change(row),
                                      .time_ms = row->occurred_ms,
                                      .confirmed_ms = row->confirmed_ms};
    assert(details->basis_ms != 0);
    observation_times_insert_named(times, rowless, details, row->time_ms);
    if (moves_net_units(movement.change)) {
        int64_t booked = net_terms_revision(&details->basis_terms, details->basis_ms, &movement);
        int64_t previous = booked;
        uint32_t at = observation_times_find(times, movement.time_ms);
        for (; at < times->count && times->items[at].time_ms < details->basis_ms; at++) {
            const struct past_observation *observation = &times->items[at];
            int64_t revision =
                has_known_terms(observation)
                    ? net_terms_revision(&observation->terms, observation->time_ms, &movement)
                    : booked;
            if (revision != previous) {
                visit(context, at, revision - previous);
            }
            previous = revision;
        }
        if (previous != booked) {
            if (observation_times_insert(times, details->basis_ms, CAUSE_sets) &&
                rowless != nullptr) {
                observation_times_insert(rowless, details->basis_ms, CAUSE_sets);
            }
            visit(context, at, booked - previous);
        }
    }
    observation_times_note_terms(times, row);
}

bool net_revisions_are_uncertain(const struct observation_times *times,
                                 const struct history_record *row)
{
    const struct stock_quantities change = history_change(row);
    bool moves_blocked_lot = row->details.moves_blocked_lot != 0;
    if (!moves_blocked_lot && !moves_net_units(change)) {
        return false;
    }
    struct net_terms all = row->details.basis_terms;
    for (uint32_t at = observation_times_find(times, row->occurred_ms);
         at < times->count && times->items[at].time_ms < row->details.basis_ms; at++) {
        if (!has_known_terms(&times->items[at])) {
            return true;
        }
        all.net_of |= times->items[at].terms.net_of;
        all.guesses |= times->items[at].terms.guesses;
    }
    return (moves_blocked_lot && (all.net_of & (NET_OF_UNSELLABLE | NET_OF_OMITTED_LOTS)) != 0) ||
           (quantities_have_marks(change) && all.guesses != 0);
}
