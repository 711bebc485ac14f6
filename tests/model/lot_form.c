/*
 * lot_form.c - validates and compares a command's fields for lots. The calendar is the C library's.
 */
#include <ctype.h>
#include <time.h>

#include "lots.h"

static const int64_t hour_ms = 3600000;

bool lots_have(enum ledger_command_kind kind)
{
    return kind == LEDGER_PUT_LOT || kind == LEDGER_BLOCK_LOT || kind == LEDGER_UNBLOCK_LOT;
}

bool lots_are_used(const struct ledger_command *command)
{
    return lots_have(command->kind) || command->lots.len != 0 || command->by_lot ||
           command->expires_after.len != 0 || command->has_min_shelf_life ||
           command->has_shipping_window || command->has_lots_required;
}

/* Returns when the day begins in UTC, or -1 if there is no such day. */
static int64_t start_of_day(int64_t date)
{
    const struct tm given = {.tm_year = (int)(date / 10000) - 1900,
                             .tm_mon = (int)(date / 100 % 100) - 1,
                             .tm_mday = (int)(date % 100)};
    struct tm normalized = given;
    int64_t seconds = timegm(&normalized);
    bool exists = normalized.tm_mon == given.tm_mon && normalized.tm_mday == given.tm_mday;
    return exists && date >= 19700101 && date <= 99981231 ? seconds * 1000 : -1;
}

int64_t lots_read_date(struct bytes text)
{
    int64_t date = 0;
    int digits = 0;
    if (text.len != 10 || text.data[4] != '-' || text.data[7] != '-') {
        return text.len == 0 ? 0 : -1;
    }
    for (size_t i = 0; i < text.len; i++) {
        if (isdigit(text.data[i])) {
            date = (10 * date) + text.data[i] - '0';
            digits++;
        }
    }
    return digits == 8 && start_of_day(date) >= 0 ? date : -1;
}

void lots_set_date(struct lot_record *record, int64_t date, int64_t given_ms)
{
    record->expires = date;
    record->expires_ms =
        date != 0 && given_ms == 0 ? start_of_day(date) + (24 * hour_ms) : given_ms;
}

static bool is_valid_expiry(int64_t date, int64_t given_ms)
{
    if (date <= 0) {
        return date == 0 && given_ms == 0;
    }
    int64_t start_ms = start_of_day(date);
    bool is_that_day =
        given_ms >= greater(start_ms - (14 * hour_ms), 0) && given_ms <= start_ms + (36 * hour_ms);
    return start_ms >= 0 && (given_ms == 0 || is_that_day);
}

static bool is_id(struct bytes text, size_t longest)
{
    return text.len != 0 && text.len <= longest && bytes_is_text(text);
}

static bool is_valid_item(const struct ledger_command *command, const struct lot_units *item)
{
    bool is_here =
        (item->sku.len == 0 || bytes_equal(item->sku, command->sku)) &&
        (item->warehouse == 0 || item->warehouse == ledger_warehouse(command->warehouse));
    return is_id(item->lot, LIMIT_LOT_BYTES) && item->quantity >= 0 &&
           (item->sku.len == 0 || is_id(item->sku, LIMIT_ID_BYTES)) &&
           is_valid_expiry(item->expires, item->expires_ms) && (command->sku.len == 0 || is_here) &&
           (command->order_id.len == 0 || item->expires == 0);
}

static bool is_valid_list(const struct ledger_command *command)
{
    struct reader in = reader_of(command->lots);
    struct lot_units item;
    while (lot_units_next(&in, &item)) {
        if (!is_valid_item(command, &item)) {
            return false;
        }
    }
    if (command->kind != LEDGER_SET_STOCK) {
        return !in.failed && lots_length(command->lots) <= LIMIT_COMMAND_LOTS;
    }
    return !in.failed && lots_length(command->lots) <= LIMIT_LISTED_LOTS &&
           lots_quantity(command->lots) <= command->quantity;
}

static bool is_period(int64_t period_ms)
{
    return period_ms >= 0 && period_ms <= LIMIT_SHELF_LIFE_MS;
}

bool lots_form_is_good(const struct ledger_command *command)
{
    if (!lots_are_used(command)) {
        return true;
    }
    if (lots_have(command->kind)) {
        return is_id(command->sku, LIMIT_ID_BYTES) && is_id(command->lot, LIMIT_LOT_BYTES) &&
               is_valid_expiry(lots_read_date(command->expires), command->expires_at_ms);
    }
    if (command->kind == LEDGER_SET_POLICY) {
        return is_period(command->min_shelf_life_ms) && is_period(command->shipping_window_ms) &&
               command->import_id.len == 0;
    }
    return !ledger_command_has_sources(command) && command->fill == LEDGER_FILL_ALL &&
           !command->allow_backorder && !command->from_outside &&
           observations_net_of(command) == 0 && lots_read_date(command->expires_after) >= 0 &&
           is_valid_list(command);
}

bool lots_same(const struct ledger_command *a, const struct ledger_command *b)
{
    return (!lots_have(a->kind) || bytes_equal(a->sku, b->sku)) && bytes_equal(a->lot, b->lot) &&
           bytes_equal(a->lots, b->lots) && a->by_lot == b->by_lot &&
           a->has_expires == b->has_expires && bytes_equal(a->expires, b->expires) &&
           a->expires_at_ms == b->expires_at_ms &&
           bytes_equal(a->expires_after, b->expires_after) &&
           a->has_min_shelf_life == b->has_min_shelf_life &&
           a->min_shelf_life_ms == b->min_shelf_life_ms &&
           a->has_shipping_window == b->has_shipping_window &&
           a->shipping_window_ms == b->shipping_window_ms &&
           a->has_lots_required == b->has_lots_required && a->lots_required == b->lots_required;
}
