/*
 * departure.h - maintains struct departure, which records how the units of an order line or a
 * transfer line were shipped from their stock level (the source). When units are later returned or
 * received, arrival.c compares them with that record.
 *
 * Terms:
 * - Observation: a report of the source's quantity at a given time, such as a stocktake.
 * - Debt, or owed units: units shipped beyond the recorded quantity. Shipping 5 units when 3 are
 *   recorded leaves a debt of 2.
 * - Replaced debt: a debt that has ended, because an observation made after the shipment has
 *   overwritten the negative quantity.
 * - Unmatched units: units that were shipped without reducing on_hand. Either they are owed, or a
 *   later observation offset the shipment without having found them missing.
 *
 * A line may ship in many parts, but the record does not date each debt. It has the time of the
 * earliest debt (owed_ms), and the time and debt of the last shipment (last_ms, owed_last). If an
 * observation falls between those two times, only a minimum and a maximum of the remaining debt are
 * known.
 */
#ifndef LEDGER_COMMANDS_STOCK_DEPARTURE_H
#define LEDGER_COMMANDS_STOCK_DEPARTURE_H

#include "ledger/record.h"
#include "numbers.h"

/* Returns the cutoff time for debts: a debt dated at or before this time has been replaced.
 *
 * The cutoff is normally stock_basis_ms, the time of the observation that on_hand is based on. But
 * the cutoff must advance whenever an observation replaces a debt, even if that observation is
 * dated no later than the previous one. shortfall_offset_ms is the extra time that ensures this. */
static inline int64_t stock_shortfall_basis_ms(const struct stock_record *stock)
{
    return stock_basis_ms(stock) + stock->observed.shortfall_offset_ms;
}

/* Returns the number of units that are certainly still owed. */
static inline int64_t departure_minimum_debt(const struct departure *departure,
                                             const struct stock_record *source)
{
    int64_t basis_ms = stock_shortfall_basis_ms(source);
    if (basis_ms < departure->owed_ms) {
        return departure->owed;
    }
    return basis_ms < departure->last_ms ? departure->owed_last : 0;
}

/* Returns the number of units that may still be owed. */
static inline int64_t departure_maximum_debt(const struct departure *departure,
                                             const struct stock_record *source)
{
    bool is_replaced =
        stock_shortfall_basis_ms(source) >= larger(departure->owed_ms, departure->last_ms);
    return is_replaced ? 0 : departure->owed;
}

/* Reduces the owed units to at most `units`. */
static inline void departure_cap_debt(struct departure *departure, int64_t units)
{
    departure->owed = clamp(units, 0, departure->owed);
    departure->owed_last = smaller(departure->owed_last, departure->owed);
    if (departure->owed == 0) {
        departure->owed_ms = 0;
    }
}

/* Records a shipment at time_ms. Call it before the shipment is posted to the stock level. Replaced
 * debt is dropped first, so that it cannot be mistaken for a debt of this shipment. */
static inline void departure_begin(struct departure *departure, const struct stock_record *source,
                                   bool is_first, int64_t time_ms)
{
    if (departure->owed != 0 && stock_shortfall_basis_ms(source) >= departure->owed_ms) {
        departure_cap_debt(departure, departure_minimum_debt(departure, source));
        departure->owed_ms = departure->owed != 0 ? departure->last_ms : 0;
    }
    if (is_first || time_ms < departure->first_ms) {
        departure->first_ms = time_ms;
    }
    if (time_ms > departure->last_ms) {
        departure->last_ms = time_ms;
        departure->owed_last = 0;
    }
}

/* Adds a debt of `units` for a shipment at time_ms.
 *
 * Even a shipment dated before the source's observation can cause a debt. This happens if the
 * reported quantity left out the units of the shipment's order. The debt is then dated just after
 * the cutoff, so that only a later observation replaces it. */
static inline void departure_add_debt(struct departure *departure,
                                      const struct stock_record *source, int64_t units,
                                      int64_t time_ms)
{
    if (units == 0) {
        return;
    }
    int64_t owed_ms = larger(time_ms, stock_shortfall_basis_ms(source) + 1);
    departure->owed_ms = departure->owed != 0 ? smaller(departure->owed_ms, owed_ms) : owed_ms;
    departure->owed_last += owed_ms >= departure->last_ms ? units : 0;
    departure->owed += units;
    departure->unmatched += units;
}

/* Caps the unmatched units at `away`, the units that were shipped and have not been returned or
 * received. Call it after a shipment is posted.
 *
 * The cap is needed because one unit can be added to `unmatched` twice: first because an
 * observation already reflected its backdated hold, and again because its sale created a debt.
 * Together, that hold and sale did not change the quantity. The excess is therefore also removed
 * from the debt. */
static inline void departure_end(struct departure *departure, int64_t away)
{
    if (departure->unmatched > away) {
        departure_cap_debt(departure, departure->owed - (departure->unmatched - away));
        departure->unmatched = away;
    }
    /* `marked` counts the damaged or inspection units that were forced to ship as sellable. They
     * are part of `away`, but not of `unmatched`. */
    departure->marked = smaller(departure->marked, away - departure->unmatched);
}

#endif
