/*
 * arrivals.c - the units of an order or a transfer leave and arrive. From ledger version 5 on, the
 * two steps are compared, to find the units for which only one of them changed the books.
 */
#include "lots.h"
#include "state.h"

/* ---- departures ---- */

/* Observations have replaced the debts up to this time. */
static int64_t debts_end_ms(const struct stock_record *source)
{
    return stock_basis_ms(source) + source->observed.shortfall_offset_ms;
}

static void set_debt(struct departure *departure, int64_t owed)
{
    departure->owed = owed;
    departure->owed_last = lesser(departure->owed_last, owed);
    departure->owed_ms *= owed != 0;
}

/* Returns the departure without the debt that an observation of the source may have replaced. */
static struct departure without_replaced_debt(struct departure departure,
                                              const struct stock_record *source)
{
    if (departure.owed_ms <= debts_end_ms(source)) {
        departure.owed_ms = departure.last_ms;
        set_debt(&departure, departure.last_ms > debts_end_ms(source) ? departure.owed_last : 0);
    }
    return departure;
}

void arrivals_depart(struct model *model, struct booking booking, struct departure *departure,
                     int64_t left_before, int64_t away)
{
    if (model_version(model) >= 5) {
        int64_t time_ms = movements_time(model, booking.command, booking.sku, booking.warehouse);
        const struct stock_record source = state_record(model, booking.sku, booking.warehouse);
        *departure = without_replaced_debt(*departure, &source);
        departure->owed_last *= time_ms <= departure->last_ms;
        departure->first_ms = left_before == 0 ? time_ms : lesser(departure->first_ms, time_ms);
        departure->last_ms = greater(departure->last_ms, time_ms);
        booking.by.departure = departure;
    }
    state_move(model, booking.sku, booking.warehouse, booking.op, booking.by, booking.id,
               booking.command);
    int64_t offset = departure->unmatched - departure->owed;
    departure->unmatched = lesser(departure->unmatched, away);
    set_debt(departure, greater(departure->unmatched - offset, 0));
    departure->marked = lesser(departure->marked, away - departure->unmatched);
}

/* Takes up to `units` of the unmatched ones, and returns how many it took. */
static int64_t take_unmatched(struct departure *departure, int64_t units)
{
    int64_t taken = lesser(units, departure->unmatched);
    departure->unmatched -= taken;
    set_debt(departure, lesser(departure->owed, departure->unmatched));
    return taken;
}

/* Units that became a shortfall are on the source's books, until an observation replaces it. */
int64_t arrivals_off_the_books(const struct model *model, struct bytes sku, uint32_t warehouse,
                               const struct departure *departure)
{
    const struct stock_record source = state_record(model, sku, warehouse);
    return departure->unmatched -
           (debts_end_ms(&source) < greater(departure->last_ms, departure->owed_ms)
                ? departure->owed
                : 0);
}

void arrivals_destroy(struct model *model, const struct ledger_command *command, struct bytes sku,
                      const struct origin *origin, int64_t units)
{
    int64_t on_the_books = greater(
        units - arrivals_off_the_books(model, sku, origin->warehouse, origin->departure), 0);
    take_unmatched(origin->departure, units);
    limits_count_size(model, command, sku, origin->warehouse, -on_the_books);
}

/* ---- arrivals ---- */

static struct moved in_condition(int64_t units, enum ledger_condition condition)
{
    return (struct moved){.on_hand = units,
                          .damaged = condition == LEDGER_DAMAGED ? units : 0,
                          .inspection = condition == LEDGER_INSPECTION ? units : 0};
}

static void discard(struct model *model, const struct booking *booking, const struct origin *origin,
                    int64_t units, struct bytes lots, bool more_follows)
{
    bool comes_back = origin != nullptr && origin->warehouse == booking->warehouse;
    for (int sign = 1; sign >= -1; sign -= 2) {
        struct moved by = in_condition(sign * units, LEDGER_DAMAGED);
        by.more_follows = more_follows;
        by.report_ms = movements_destroyed_ms(model, booking->command,
                                              comes_back ? origin->departure->first_ms : 0);
        by.lots = sign > 0 ? lots : lots_negated(model, lots);
        state_write_row(model, booking->sku, booking->warehouse,
                        sign > 0 ? booking->op : HISTORY_WRITE_OFF, by, booking->id,
                        booking->command);
    }
}

/* No more units can be unmatched than are still away. Returns how many that takes off. */
static int64_t fit_unmatched(struct departure *departure, int64_t away)
{
    return take_unmatched(departure, greater(departure->unmatched - away, 0));
}

/* An arrival, compared with its departure. */
struct comparison {
    struct outcome outcome;
    struct departure departure; /* afterwards */
    int64_t created;
    int64_t destroyed;
    int64_t marked;
    int64_t unmarked; /* marked at the source, and sellable at the destination */
    int64_t early;    /* restocked by a return that is dated before the last departure */
    int64_t hidden;   /* marks of a return that repay its shortfall, and that on_hand cannot show */
};

static struct comparison compare(struct model *model, const struct booking *booking,
                                 const struct origin *origin)
{
    struct comparison result = {.outcome = movements_foresee(model, booking),
                                .departure = *origin->departure};
    struct departure *departure = &result.departure;
    const struct stock_record source = state_record(model, booking->sku, origin->warehouse);
    if (booking->op == HISTORY_RETURN && departure->first_ms > debts_end_ms(&source)) {
        departure->owed = departure->unmatched; /* any observation that offset it was undone */
        departure->owed_ms = departure->first_ms;
    }
    const struct effect effect = result.outcome.effect;
    bool is_back = booking->warehouse == origin->warehouse;
    int64_t units = booking->by.on_hand;
    int64_t booked = lesser(greater(effect.quantity, 0), units);

    int64_t offset = units - booked;
    int64_t vanished =
        offset -
        take_unmatched(departure,
                       lesser(offset, arrivals_off_the_books(model, booking->sku, origin->warehouse,
                                                             departure)));
    fit_unmatched(departure, origin->away - offset);
    int64_t seen_ms = greater(result.outcome.time_ms, is_back ? departure->last_ms : 0);
    result.destroyed = vanished - limits_explain(&result.outcome.allowance, vanished, seen_ms);
    result.marked = greater(lesser(effect.marked, offset) - vanished, 0);

    int64_t repaid = is_back ? lesser(without_replaced_debt(*departure, &source).owed, booked) : 0;
    departure->owed_last -= lesser(departure->owed_last, repaid);
    departure->owed -= repaid;
    take_unmatched(departure, repaid);

    result.created = fit_unmatched(departure, origin->away - units);
    int64_t restocked = booked - repaid - result.created;
    int64_t matched_away = origin->away - units - departure->unmatched;
    if (is_back || balance_sellable(booking->by) == 0) {
        departure->marked = greater(departure->marked - restocked, 0);
    } else {
        result.unmarked = lesser(greater(departure->marked - matched_away, 0), restocked);
    }
    departure->marked = lesser(departure->marked, matched_away);
    if (booking->op == HISTORY_RETURN &&
        result.outcome.time_ms < lesser(departure->last_ms, model->time_ms)) {
        result.early = booked - result.created;
    }
    for (int i = 0; booking->op == HISTORY_RETURN && i < MARKS; i++) {
        result.hidden += result.outcome.observed.marks[i].hidden - source.observed.marks[i].hidden;
    }
    result.hidden = lesser(greater(result.hidden, 0), repaid);
    return result;
}

static void spend_allowances(struct model *model, const struct booking *booking,
                             const struct origin *origin, struct comparison *comparison)
{
    const struct ledger_command *command = booking->command;
    struct stock_allowance *here = &comparison->outcome.allowance;
    limits_spend(model, command, booking->sku, booking->warehouse, here,
                 comparison->created + comparison->unmarked);
    limits_spend(model, command, booking->sku, booking->warehouse, here,
                 -comparison->marked - comparison->early - comparison->hidden);
    if (origin->warehouse == booking->warehouse) {
        limits_spend(model, command, booking->sku, origin->warehouse, here, -comparison->destroyed);
    } else if (comparison->destroyed != 0) {
        struct stock_record source = state_record(model, booking->sku, origin->warehouse);
        limits_spend(model, command, booking->sku, origin->warehouse, &source.allowance,
                     -comparison->destroyed);
        state_note_quietly(model, state_stock(model, booking->sku, origin->warehouse), &source);
    }
}

/* The units of a return that are written off because they exceed the allowance. */
static int64_t excess_of(const struct model *model, const struct booking *booking,
                         const struct origin *origin, const struct comparison *comparison)
{
    int64_t unmatched = comparison->created + comparison->marked;
    int64_t left = limits_left(model, booking->command, &comparison->outcome.allowance);
    return booking->op == HISTORY_RETURN && unmatched > left
               ? lesser(unmatched - left, origin->departure->unmatched)
               : 0;
}

static void arrive_from_source(struct model *model, struct booking booking,
                               enum ledger_condition condition, struct origin origin)
{
    const struct ledger_command *command = booking.command;
    int64_t units = booking.by.on_hand;
    bool is_too_early = booking.warehouse == origin.warehouse &&
                        movements_is_backdated(model, command) && command->occurred_at_ms != 0 &&
                        command->occurred_at_ms < origin.departure->first_ms;
    int64_t moved_to_ms = is_too_early ? origin.departure->first_ms : 0;
    booking.by.occurred_ms = moved_to_ms;
    struct comparison comparison = compare(model, &booking, &origin);
    if (model_version(model) >= 6 && command->kind == LEDGER_RECEIVE_TRANSFER &&
        !booking.by.comes_back && comparison.outcome.effect.was_seen &&
        command->occurred_at_ms != 0 && command->occurred_at_ms < origin.departure->first_ms) {
        lots_refuse(model, (struct level){booking.sku, origin.warehouse}, LEDGER_TIME_OUT_OF_RANGE);
    }
    int64_t excess = excess_of(model, &booking, &origin, &comparison);
    if (excess != 0) {
        struct bytes kept = booking.by.lots;
        discard(model, &booking, &origin, excess, lots_split(model, &kept, units - excess),
                excess < units);
        origin.away -= take_unmatched(origin.departure, excess);
        *array_add(&model->failed) = (struct ledger_failed_line){
            booking.sku, booking.warehouse, units, units - excess, LEDGER_LIMIT_EXCEEDED};
        if (excess == units) {
            return;
        }
        booking.by = in_condition(units - excess, condition);
        booking.by.lots = kept;
        booking.by.comes_back = origin.warehouse == booking.warehouse;
        booking.by.occurred_ms = moved_to_ms;
        comparison = compare(model, &booking, &origin);
    }
    *origin.departure = comparison.departure;
    spend_allowances(model, &booking, &origin, &comparison);
    movements_write(model, &booking, &comparison.outcome);
}

void arrivals_arrive(struct model *model, struct booking booking, enum ledger_condition condition,
                     const struct origin *origin)
{
    int64_t units = booking.by.on_hand;
    booking.by = in_condition(units, condition);
    booking.by.comes_back = origin != NULL && origin->warehouse == booking.warehouse;
    booking.by.line_lots = origin != NULL ? origin->lots : NULL;
    if (origin != NULL || booking.command->discard) {
        booking.by.lots = lots_choose_arriving(model, &booking, origin);
    }
    if (booking.command->discard) {
        if (origin != NULL) {
            arrivals_destroy(model, booking.command, booking.sku, origin, units);
        }
        discard(model, &booking, origin, units, booking.by.lots, false);
    } else if (origin != NULL && model_version(model) >= 5) {
        arrive_from_source(model, booking, condition, *origin);
    } else {
        if (origin == NULL && model->settings.larger_deliveries_wait != 0) {
            limits_count_size(model, booking.command, booking.sku, booking.warehouse, units);
        }
        state_move(model, booking.sku, booking.warehouse, booking.op, booking.by, booking.id,
                   booking.command);
    }
    model->first_allowance = (struct stock_allowance){0};
}
