/* left_out_lots.c - see left_out_lots.h. */
#include "reports/left_out_lots.h"

#include <stdlib.h>

#include "commands/lines.h"
#include "numbers.h"
#include "records/lot_facts.h"
#include "reports/scan.h"

struct moved_lot {
    struct lot_fact first;
    struct reader later_facts; /* and those of the other lots */
    int64_t stated_ms; /* the first report of its quantity after the movement, or INT64_MAX */
};

/* Returns when the lot's quantity was first reported from time_ms on, or INT64_MAX. */
static int64_t first_stated_ms(const struct observation_times *times, int64_t lot, int64_t time_ms)
{
    int64_t first_ms = INT64_MAX;
    for (uint32_t i = 0; i < times->lot_count; i++) {
        const struct lot_event *event = &times->lots[i];
        if (event->lot == lot && event->deficit == 0 && event->time_ms >= time_ms) {
            first_ms = smaller(first_ms, event->time_ms);
        }
    }
    return first_ms;
}

/* Returns the deficit that the lot had at time_ms, as far as it arose after a movement. */
static int64_t deficit_at(const struct left_out_lots *lots, int64_t lot, int64_t time_ms)
{
    const struct observation_times *times = lots->times;
    int64_t deficit = 0;
    for (uint32_t i = 0; i < times->lot_count; i++) {
        const struct lot_event *event = &times->lots[i];
        if (event->lot == lot && event->time_ms >= lots->occurred_ms && event->time_ms <= time_ms) {
            report_add(&deficit, event->deficit);
        }
    }
    return deficit;
}

struct left_out_lots left_out_lots_of(struct observation_times *times,
                                      const struct history_record *row)
{
    struct left_out_lots lots = {.times = times, .occurred_ms = row->occurred_ms};
    struct lot_fact fact;
    for (struct reader in = reader_of(row->details.lot_facts); lot_fact_next(&in, &fact);) {
        bool is_known = lots.count != 0 && lots.items[lots.count - 1].first.lot == fact.lot;
        if (!is_known && fact.kind == LOT_FACT_BLOCKED) {
            if (fact.stated_ms != 0) {
                observation_times_add_lot_event(
                    times, (struct lot_event){fact.lot, row->occurred_ms + fact.stated_ms - 1, 0});
            }
            lots.items = array_grow(lots.items, &lots.capacity, lots.count + 1, sizeof *lots.items);
            lots.items[lots.count++] =
                (struct moved_lot){fact, in, first_stated_ms(times, fact.lot, row->occurred_ms)};
        }
    }
    return lots;
}

/* Returns whether the lot was blocked at any time from first_ms to last_ms after the movement. */
static bool was_blocked(const struct moved_lot *lot, int64_t first_ms, int64_t last_ms)
{
    struct reader in = lot->later_facts;
    struct lot_fact fact = lot->first;
    do {
        if (fact.since_ms <= last_ms && (fact.until_ms == 0 || fact.until_ms > first_ms)) {
            return true;
        }
    } while (lot_fact_next(&in, &fact) && fact.kind == LOT_FACT_BLOCKED &&
             fact.lot == lot->first.lot);
    return false;
}

/* Returns how the movement changes the lot's quantity at time_ms, which is never negative. */
static int64_t change_of_quantity(struct left_out_lots *lots, const struct moved_lot *lot,
                                  int64_t time_ms)
{
    if (time_ms >= lot->stated_ms) {
        return 0;
    }
    int64_t repaid =
        clamp(deficit_at(lots, lot->first.lot, time_ms), 0, larger(lot->first.quantity, 0));
    /* The ledger finds deficits in the order of booking, which may not have been the true one. */
    lots->is_uncertain |= repaid != 0;
    return lot->first.quantity - repaid;
}

int64_t left_out_lots_change(struct left_out_lots *lots, const struct past_observation *observation)
{
    bool is_net = (observation->terms.net_of & NET_OF_UNSELLABLE) != 0;
    bool is_by_lot = (observation->terms.net_of & NET_OF_OMITTED_LOTS) != 0;
    int64_t time_ms = observation->time_ms;
    /* A SetStock by lot also keeps a lot that was blocked before it was booked. */
    int64_t last_ms = is_net ? time_ms : larger(time_ms, observation->booked_ms);
    int64_t units = 0;
    for (uint32_t i = 0; i < lots->count && (is_net || is_by_lot); i++) {
        struct moved_lot *lot = &lots->items[i];
        if (was_blocked(lot, time_ms - lots->occurred_ms, last_ms - lots->occurred_ms)) {
            units += change_of_quantity(lots, lot, time_ms) - (is_net ? lot->first.marked : 0);
            /* Without a row, it is unknown whether the lot was listed. */
            lots->is_uncertain |= is_net ? lot->first.is_uncertain != 0
                                         : observation->booked_ms == 0 && time_ms < lot->stated_ms;
        } else if (is_by_lot) {
            lot->stated_ms = smaller(lot->stated_ms, time_ms);
        }
    }
    return units;
}

void left_out_lots_end(struct left_out_lots *lots)
{
    struct observation_times *times = lots->times;
    for (uint32_t at = 0; at < lots->count; at++) {
        const struct moved_lot *lot = &lots->items[at];
        int64_t units = larger(lot->first.quantity, 0);
        uint32_t kept = 0;
        for (uint32_t i = 0; i < times->lot_count; i++) {
            struct lot_event event = times->lots[i];
            bool repays = event.lot == lot->first.lot && event.deficit > 0 &&
                          event.time_ms >= lots->occurred_ms && event.time_ms < lot->stated_ms;
            int64_t repaid = repays ? smaller(units, event.deficit) : 0;
            units -= repaid;
            event.deficit -= repaid;
            if (!repays || event.deficit != 0) {
                times->lots[kept++] = event;
            }
        }
        times->lot_count = kept;
    }
    free(lots->items);
}
