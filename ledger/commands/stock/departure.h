/*
 * departure.h - maintains struct departure, which records how the units of an order line or a
 * transfer line left their stock level. arrival.c compares each arrival with that record.
 *
 * Units are "owed" if their departure took the recorded quantity below zero. That debt lasts until
 * an observation includes the departure. A line may ship in many parts, but the record dates only
 * the earliest debt and the last shipment. If an observation falls between the two, the remaining
 * debt is therefore known only as a minimum and a maximum.
 */
#ifndef LEDGER_COMMANDS_STOCK_DEPARTURE_H
#define LEDGER_COMMANDS_STOCK_DEPARTURE_H

#include "ledger/record.h"
#include "numbers.h"

/* Returns the time up to which observations have replaced debts. This time advances whenever an
 * observation replaces a negative quantity, even if that observation is not dated later than the
 * previous one. It therefore separates the replaced debts from newer ones. */
static inline int64_t stock_shortfall_basis_ms(const struct stock_record *stock)
{
    return stock_basis_ms(stock) + stock->observed.shortfall_offset_ms;
}

/* Returns the owed units that no observation of the source can have replaced. */
static inline int64_t departure_minimum_debt(const struct departure *departure,
                                             const struct stock_record *source)
{
    int64_t basis_ms = stock_shortfall_basis_ms(source);
    if (basis_ms < departure->owed_ms) {
        return departure->owed;
    }
    return basis_ms < departure->last_ms ? departure->owed_last : 0;
}

/* Returns the owed units, unless an observation of the source has replaced all of them. */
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

/* Records a shipment at time_ms, before it is posted. Drops any debt that an observation has
 * replaced, so that it cannot be mistaken for a debt of this shipment. */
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

/* Adds owed units that left at time_ms. A shipment that precedes the source's observation can still
 * cause a debt, if the observed quantity was net of the shipment's order. The debt is then dated
 * just after that observation, so that only a later one replaces it. */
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

/* Call this after a shipment is posted. Caps the unmatched units at `away`, the units that have
 * left and not arrived. A unit can be counted twice: once because an observation included its
 * backdated hold, and again because its sale made it owed. Together, the hold and the sale did not
 * change the quantity, so the excess is taken from the debt. */
static inline void departure_end(struct departure *departure, int64_t away)
{
    if (departure->unmatched > away) {
        departure_cap_debt(departure, departure->owed - (departure->unmatched - away));
        departure->unmatched = away;
    }
    departure->marked = smaller(departure->marked, away - departure->unmatched);
}

#endif
