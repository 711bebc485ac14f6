/*
 * stored_times.c - wraps the record codecs, converting times between ledger time and stored time.
 *
 * Ledger time is the ledger's own clock. It can be set back (a rewind), but records are not
 * rewritten when that happens. They hold stored time, which never decreases (time_record.h). The
 * two are equal until the first rewind, so the wrappers can skip the conversion while rewind_count
 * is 0.
 */
#include "records/stored_times.h"

#include <stdlib.h>

#include "records/history_record.h"

/* Either time_from_stored or time_to_stored. */
typedef int64_t (*conversion)(const struct time_record *times, int64_t ms);

static void convert_observed(const struct time_record *times, conversion convert,
                             struct stock_observed *observed)
{
    observed->time_ms = convert(times, observed->time_ms);
    observed->newest_ms = convert(times, observed->newest_ms);
    observed->basis_ms = convert(times, observed->basis_ms);
    observed->shortfall_ms = convert(times, observed->shortfall_ms);
    observed->orders_until_ms = convert(times, observed->orders_until_ms);
    observed->lots_ms = convert(times, observed->lots_ms);
    observed->lots_counted_ms = convert(times, observed->lots_counted_ms);
    observed->lots_booked_ms = convert(times, observed->lots_booked_ms);
    observed->stale_ms = convert(times, observed->stale_ms);
    observed->skipped_ms = convert(times, observed->skipped_ms);
    observed->assumed_ms = convert(times, observed->assumed_ms);
    observed->last_count_ms = convert(times, observed->last_count_ms);
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        observed->marks[i].stated_ms = convert(times, observed->marks[i].stated_ms);
    }
}

static void convert_departure(const struct time_record *times, conversion convert,
                              struct departure *departure)
{
    departure->first_ms = convert(times, departure->first_ms);
    departure->last_ms = convert(times, departure->last_ms);
    departure->owed_ms = convert(times, departure->owed_ms);
}

static void convert_stock(const struct time_record *times, conversion convert,
                          struct stock_record *record)
{
    record->created_ms = convert(times, record->created_ms);
    record->updated_ms = convert(times, record->updated_ms);
    record->counted_ms = convert(times, record->counted_ms);
    convert_observed(times, convert, &record->observed);
    record->allowance.unexplained_ms = convert(times, record->allowance.unexplained_ms);
    record->allowance.unexplained_since_ms = convert(times, record->allowance.unexplained_since_ms);
}

bool stored_stock_decode(const struct time_record *times, struct bytes value,
                         struct stock_record *record, struct error *error)
{
    bool decoded = stock_record_decode(value, record, error);
    if (decoded && times->rewind_count != 0) {
        convert_stock(times, time_from_stored, record);
    }
    return decoded;
}

void stored_stock_encode(const struct time_record *times, struct buffer *out,
                         const struct stock_record *record)
{
    if (times->rewind_count == 0) {
        stock_record_encode(out, record);
        return;
    }
    struct stock_record stored = *record;
    convert_stock(times, time_to_stored, &stored);
    stock_record_encode(out, &stored);
}

static void convert_terms(const struct time_record *times, conversion convert,
                          struct net_terms *terms)
{
    terms->orders_until_ms = convert(times, terms->orders_until_ms);
    terms->assumed_ms = convert(times, terms->assumed_ms);
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        terms->stated_ms[i] = convert(times, terms->stated_ms[i]);
    }
}

static void convert_history(const struct time_record *times, conversion convert,
                            struct history_record *record)
{
    record->time_ms = convert(times, record->time_ms);
    record->occurred_ms = convert(times, record->occurred_ms);
    record->details.previous_basis_ms = convert(times, record->details.previous_basis_ms);
    record->details.last_count_ms = convert(times, record->details.last_count_ms);
    record->details.basis_ms = convert(times, record->details.basis_ms);
    record->details.withdrawn_ms = convert(times, record->details.withdrawn_ms);
    convert_terms(times, convert, &record->details.basis_terms);
    convert_terms(times, convert, &record->details.terms);
    record->confirmed_ms = convert(times, record->confirmed_ms);
    record->report_ms = convert(times, record->report_ms);
}

bool stored_history_decode(const struct time_record *times, struct bytes value,
                           struct history_record *record, struct error *error)
{
    bool decoded = history_record_decode(value, record, error);
    if (decoded && times->rewind_count != 0) {
        convert_history(times, time_from_stored, record);
    }
    return decoded;
}

bool stored_history_decode_numbers(const struct time_record *times, struct bytes value,
                                   struct history_record *record, struct error *error)
{
    bool decoded = history_record_decode_numbers(value, record, error);
    if (decoded && times->rewind_count != 0) {
        convert_history(times, time_from_stored, record);
    }
    return decoded;
}

void stored_history_encode(const struct time_record *times, struct buffer *out,
                           const struct history_record *record)
{
    if (times->rewind_count == 0) {
        history_record_encode(out, record);
        return;
    }
    struct history_record stored = *record;
    convert_history(times, time_to_stored, &stored);
    history_record_encode(out, &stored);
}

/* record->lines is const, so the converted lines are written to `lines`, and the record is pointed
 * there. `lines` may be the same array as record->lines. */
static void convert_order(const struct time_record *times, conversion convert,
                          struct order_record *record, struct order_line *lines)
{
    for (uint32_t i = 0; i < record->line_count; i++) {
        lines[i] = record->lines[i];
        convert_departure(times, convert, &lines[i].departure);
    }
    record->lines = lines;
    record->released_ms = convert(times, record->released_ms);
    record->created_ms = convert(times, record->created_ms);
    record->closed_ms = convert(times, record->closed_ms);
    record->confirmed_ms = convert(times, record->confirmed_ms);
    if (record->confirmed_ms == 0) { /* a confirmed order's expiry is a constant */
        record->expires_ms = convert(times, record->expires_ms);
    }
}

bool stored_order_decode(const struct time_record *times, struct bytes value,
                         struct order_record *record, struct order_lines *line_buffer,
                         struct error *error)
{
    bool decoded = order_record_decode(value, record, line_buffer, error);
    if (decoded && times->rewind_count != 0) {
        convert_order(times, time_from_stored, record, line_buffer->items);
    }
    return decoded;
}

void stored_order_encode(const struct time_record *times, struct buffer *out,
                         const struct order_record *record)
{
    if (times->rewind_count == 0) {
        order_record_encode(out, record);
        return;
    }
    struct order_record stored = *record;
    struct order_line *lines = memory_alloc(record->line_count * sizeof *lines);
    convert_order(times, time_to_stored, &stored, lines);
    if (stored.state == ORDER_ACTIVE && stored.confirmed_ms != 0) {
        /*
         * Keep the record consistent with the key of the order's row in the expiry queue. That key
         * contains expires_hold_ms, which is not converted. For a confirmed order, expires_hold_ms
         * must equal the stored confirmed_ms plus ORDER_CONFIRMED_ROWS_MS.
         */
        stored.confirmed_ms = stored.expires_hold_ms - ORDER_CONFIRMED_ROWS_MS;
    }
    order_record_encode(out, &stored);
    free(lines);
}

static void convert_request(const struct time_record *times, conversion convert,
                            struct request_record *record)
{
    convert_stock(times, convert, &record->stock);
}

bool stored_request_decode(const struct time_record *times, struct bytes value,
                           struct request_record *record, struct failed_lines *line_buffer,
                           struct error *error)
{
    bool decoded = request_record_decode(value, record, line_buffer, error);
    if (decoded && times->rewind_count != 0) {
        convert_request(times, time_from_stored, record);
    }
    return decoded;
}

void stored_request_encode(const struct time_record *times, struct buffer *out,
                           const struct request_record *record)
{
    if (times->rewind_count == 0) {
        request_record_encode(out, record);
        return;
    }
    struct request_record stored = *record;
    convert_request(times, time_to_stored, &stored);
    request_record_encode(out, &stored);
}

/* `lines` is as in convert_order. */
static void convert_transfer(const struct time_record *times, conversion convert,
                             struct transfer_record *record, struct transfer_line *lines)
{
    for (uint32_t i = 0; i < record->line_count; i++) {
        lines[i] = record->lines[i];
        convert_departure(times, convert, &lines[i].departure);
    }
    record->lines = lines;
    record->created_ms = convert(times, record->created_ms);
    record->closed_ms = convert(times, record->closed_ms);
}

bool stored_transfer_decode(const struct time_record *times, struct bytes value,
                            struct transfer_record *record, struct transfer_lines *line_buffer,
                            struct error *error)
{
    bool decoded = transfer_record_decode(value, record, line_buffer, error);
    if (decoded && times->rewind_count != 0) {
        convert_transfer(times, time_from_stored, record, line_buffer->items);
    }
    return decoded;
}

void stored_transfer_encode(const struct time_record *times, struct buffer *out,
                            const struct transfer_record *record)
{
    if (times->rewind_count == 0) {
        transfer_record_encode(out, record);
        return;
    }
    struct transfer_record stored = *record;
    struct transfer_line *lines = memory_alloc(record->line_count * sizeof *lines);
    convert_transfer(times, time_to_stored, &stored, lines);
    transfer_record_encode(out, &stored);
    free(lines);
}

static void convert_count(const struct time_record *times, conversion convert,
                          struct count_record *record)
{
    record->opened_ms = convert(times, record->opened_ms);
    record->closed_ms = convert(times, record->closed_ms);
}

bool stored_count_decode(const struct time_record *times, struct bytes value,
                         struct count_record *record, struct error *error)
{
    bool decoded = count_record_decode(value, record, error);
    if (decoded && times->rewind_count != 0) {
        convert_count(times, time_from_stored, record);
    }
    return decoded;
}

void stored_count_encode(const struct time_record *times, struct buffer *out,
                         const struct count_record *record)
{
    if (times->rewind_count == 0) {
        count_record_encode(out, record);
        return;
    }
    struct count_record stored = *record;
    convert_count(times, time_to_stored, &stored);
    count_record_encode(out, &stored);
}

static void convert_count_line(const struct time_record *times, conversion convert,
                               struct count_line *record)
{
    record->counted_ms = convert(times, record->counted_ms);
    record->until_ms = convert(times, record->until_ms);
}

bool stored_count_line_decode(const struct time_record *times, struct bytes value,
                              struct count_line *record, struct error *error)
{
    bool decoded = count_line_decode(value, record, error);
    if (decoded && times->rewind_count != 0) {
        convert_count_line(times, time_from_stored, record);
    }
    return decoded;
}

void stored_count_line_encode(const struct time_record *times, struct buffer *out,
                              const struct count_line *record)
{
    if (times->rewind_count == 0) {
        count_line_encode(out, record);
        return;
    }
    struct count_line stored = *record;
    convert_count_line(times, time_to_stored, &stored);
    count_line_encode(out, &stored);
}

static void convert_adjustment(const struct time_record *times, conversion convert,
                               struct adjustment_record *record)
{
    record->asked_ms = convert(times, record->asked_ms);
    record->given_ms = convert(times, record->given_ms);
    record->orders_until_ms = convert(times, record->orders_until_ms);
}

bool stored_adjustment_decode(const struct time_record *times, struct bytes value,
                              struct adjustment_record *record, struct error *error)
{
    bool decoded = adjustment_record_decode(value, record, error);
    if (decoded && times->rewind_count != 0) {
        convert_adjustment(times, time_from_stored, record);
    }
    return decoded;
}

void stored_adjustment_encode(const struct time_record *times, struct buffer *out,
                              const struct adjustment_record *record)
{
    if (times->rewind_count == 0) {
        adjustment_record_encode(out, record);
        return;
    }
    struct adjustment_record stored = *record;
    convert_adjustment(times, time_to_stored, &stored);
    adjustment_record_encode(out, &stored);
}

static void convert_imported(const struct time_record *times, conversion convert,
                             struct imported_level *record)
{
    record->as_of_ms = convert(times, record->as_of_ms);
    record->observed_ms = convert(times, record->observed_ms);
    convert_observed(times, convert, &record->before);
    convert_observed(times, convert, &record->replaced.before);
}

bool stored_imported_decode(const struct time_record *times, struct bytes value,
                            struct imported_level *record, struct error *error)
{
    bool decoded = imported_level_decode(value, record, error);
    if (decoded && times->rewind_count != 0) {
        convert_imported(times, time_from_stored, record);
    }
    return decoded;
}

void stored_imported_encode(const struct time_record *times, struct buffer *out,
                            const struct imported_level *record)
{
    if (times->rewind_count == 0) {
        imported_level_encode(out, record);
        return;
    }
    struct imported_level stored = *record;
    convert_imported(times, time_to_stored, &stored);
    imported_level_encode(out, &stored);
}

static void convert_user(const struct time_record *times, conversion convert,
                         struct user_record *record)
{
    record->created_ms = convert(times, record->created_ms);
    record->updated_ms = convert(times, record->updated_ms);
    for (uint32_t i = 0; i < record->token_count; i++) {
        record->tokens[i].added_ms = convert(times, record->tokens[i].added_ms);
        record->tokens[i].expires_ms = convert(times, record->tokens[i].expires_ms);
    }
}

bool stored_user_decode(const struct time_record *times, struct bytes value,
                        struct user_record *record, struct error *error)
{
    bool decoded = user_record_decode(value, record, error);
    if (decoded && times->rewind_count != 0) {
        convert_user(times, time_from_stored, record);
    }
    return decoded;
}

void stored_user_encode(const struct time_record *times, struct buffer *out,
                        const struct user_record *record)
{
    if (times->rewind_count == 0) {
        user_record_encode(out, record);
        return;
    }
    struct user_record stored = *record;
    convert_user(times, time_to_stored, &stored);
    user_record_encode(out, &stored);
}

/*
 * expires_ms is not converted, because it comes from the expiry date printed on the goods, and not
 * from ledger time.
 */
static void convert_lot(const struct time_record *times, conversion convert,
                        struct lot_record *record)
{
    record->recalled_ms = convert(times, record->recalled_ms);
    record->unblocked_ms = convert(times, record->unblocked_ms);
    record->earlier_recalled_ms = convert(times, record->earlier_recalled_ms);
    record->earlier_unblocked_ms = convert(times, record->earlier_unblocked_ms);
    record->forgotten_until_ms = convert(times, record->forgotten_until_ms);
}

bool stored_lot_decode(const struct time_record *times, struct bytes value,
                       struct lot_record *record, struct error *error)
{
    bool decoded = lot_record_decode(value, record, error);
    if (decoded && times->rewind_count != 0) {
        convert_lot(times, time_from_stored, record);
    }
    return decoded;
}

void stored_lot_encode(const struct time_record *times, struct buffer *out,
                       const struct lot_record *record)
{
    struct lot_record stored = *record;
    convert_lot(times, time_to_stored, &stored);
    lot_record_encode(out, &stored);
}
