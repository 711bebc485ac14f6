/* net_revisions.c - see net_revisions.h. */
#include "reports/net_revisions.h"

#include <assert.h>

#include "commands/stock/signed_stock.h"
#include "reports/left_out_lots.h"
#include "reports/occurrence.h"

struct revising {
    struct movement movement;
    struct left_out_lots lots;
    int64_t added_marks;   /* the sum of the marks that the movement raises */
    int64_t removed_marks; /* likewise, lowers; not positive */
    bool is_uncertain;
};

static bool moves_net_units(const struct history_record *row)
{
    const struct stock_quantities change = history_change(row);
    return quantities_have_marks(change) || (change.confirmed | change.backordered) != 0 ||
           row->details.lot_facts.len != 0 || row->details.revision != 0;
}

/* Takes the assumed units that the movement explains out of a figure that is net of unsellable
 * units, and returns them. `change` is the movement's change of the units that were left out. */
static int64_t explain_assumed_units(const struct revising *revising, struct net_terms *terms,
                                     int64_t change)
{
    bool precedes_assumption = revising->movement.time_ms <= terms->assumed_ms;
    int64_t lowest = smaller(precedes_assumption ? revising->removed_marks : 0,
                             (terms->guesses & NET_GUESSED_OVERLAP) != 0 ? change : 0);
    int64_t units =
        clamp(terms->assumed_units, lowest, precedes_assumption ? revising->added_marks : 0);
    terms->assumed_units -= units;
    return units;
}

/* Returns how the movement changes the units that were added to an observation before its basis. */
static int64_t revise(struct revising *revising, struct past_observation *observation,
                      bool is_included)
{
    struct net_terms *terms = &observation->terms;
    int64_t change = 0;
    if (is_included) {
        change = net_terms_revision(terms, observation->time_ms, &revising->movement) +
                 left_out_lots_change(&revising->lots, observation);
        /* A count leaves no units out. */
        revising->is_uncertain |= !observation->has_terms && observation->cause != CAUSE_counts;
    }
    if ((terms->guesses & NET_UNNAMED_UNITS) != 0) {
        /* The figure stands for the larger of its unnamed units and the omitted lots. */
        int64_t excess = terms->assumed_units;
        terms->assumed_units -= change;
        return larger(excess, change) - larger(excess, 0);
    }
    revising->is_uncertain |= (terms->guesses & NET_GUESSED_OVERLAP) != 0 && is_included;
    return change - explain_assumed_units(revising, terms, change);
}

static struct revising revising_of(struct observation_times *times,
                                   const struct history_record *row)
{
    struct revising revising = {.movement = {.change = history_change(row),
                                             .time_ms = history_occurred_ms(row),
                                             .confirmed_ms = row->confirmed_ms},
                                .lots = left_out_lots_of(times, row)};
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        int64_t units = *quantities_mark(&revising.movement.change, i);
        *(units > 0 ? &revising.added_marks : &revising.removed_marks) += units;
    }
    return revising;
}

bool net_revisions_visit(struct observation_times *times, struct observation_times *rowless,
                         const struct history_record *row, revision_visit *visit, void *context)
{
    const struct signed_details *details = &row->details;
    assert(details->basis_ms != 0);
    observation_times_insert_named(times, rowless, details, row->time_ms);
    observation_times_note_terms(times, row);
    if (!moves_net_units(row)) {
        return true;
    }
    struct revising revising = revising_of(times, row);
    uint32_t first = observation_times_find(times, history_offset_ms(row));
    uint32_t basis = observation_times_find(times, details->basis_ms);
    int64_t previous = 0;
    /* The movement can also explain assumed units of observations that it followed. */
    for (uint32_t at = revising.movement.time_ms <= times->assumed_ms ? 0 : first;
         at <= basis && at < times->count; at++) {
        int64_t difference = at == basis ? 0
                                         : revise(&revising, &times->items[at], at >= first) -
                                               (at >= first ? details->revision : 0);
        if (difference != previous) {
            visit(context, at, difference - previous);
        }
        previous = difference;
    }
    left_out_lots_end(&revising.lots);
    return !revising.is_uncertain && !revising.lots.is_uncertain;
}
