/*
 * lot_validation.c - validates the lot-related fields of a command, without reading the ledger's
 * state.
 */
#include "ledger/lot.h"
#include "numbers.h"

bool lot_id_check(struct bytes lot, struct error *error)
{
    return (lot.len != 0 && lot.len <= LIMIT_LOT_BYTES && bytes_is_text(lot)) ||
           error_set(error, "lot must be 1 to %d bytes of UTF-8 without NUL", LIMIT_LOT_BYTES);
}

bool named_lot_check(const struct lot_units *named, struct error *error)
{
    if (named->quantity < 0 || named->quantity > LIMIT_QUANTITY) {
        return error_set(error, "quantity is %" PRId64 ": it must be 0 to %" PRId64,
                         named->quantity, LIMIT_QUANTITY);
    }
    return lot_id_check(named->lot, error) && ledger_text_check("sku", named->sku, error) &&
           lot_expiry_check(named->expires, named->expires_ms, error);
}

static bool check_item(const struct ledger_command *command, const struct lot_units *named,
                       struct error *error)
{
    if (named->expires != 0 && command->order_id.len != 0) {
        return error_set(error, "an order cannot set expires; use a receipt or PutLot");
    }
    bool names_other_level =
        (named->sku.len != 0 && !bytes_equal(named->sku, command->sku)) ||
        (named->warehouse != 0 && named->warehouse != ledger_warehouse(command->warehouse));
    if (command->sku.len != 0 && names_other_level) {
        return error_set(error, "sku or warehouse differs from that of the command; omit them");
    }
    return named_lot_check(named, error);
}

static bool check_list(const struct ledger_command *command, struct error *error)
{
    struct reader in = reader_of(command->lots);
    struct lot_units named;
    bool is_set_stock = command->kind == LEDGER_SET_STOCK;
    uint32_t maximum = is_set_stock ? LIMIT_LISTED_LOTS : LIMIT_COMMAND_LOTS;
    int64_t total = 0;
    for (uint32_t i = 0; lot_units_next(&in, &named); i++) {
        if (i == maximum) {
            return error_set(error, "there are more than %" PRIu32 " lots", maximum);
        }
        if (!check_item(command, &named, error)) {
            return error_wrap(error, "lots[%" PRIu32 "]", i);
        }
        total = smaller(total + named.quantity, LIMIT_QUANTITY + 1);
    }
    if (is_set_stock && total > larger(command->quantity, 0)) {
        return error_set(error,
                         "lots add up to %" PRId64 ", but on_hand is %" PRId64
                         "; on_hand must include them",
                         total, command->quantity);
    }
    return !in.failed || error_set(error, "lots is malformed");
}

/* Looks for a field that is set, but cannot be combined with lots. Returns the end of the error
 * message, which names the field and may add advice. Returns NULL if there is no such field. */
static const char *conflict_with_lots(const struct ledger_command *command)
{
    if (ledger_command_has_sources(command)) {
        return "sources or pool; name the warehouse in each line";
    }
    if (command->fill != LEDGER_FILL_ALL || command->allow_backorder) {
        return "fill or allow_backorder";
    }
    if (command->from_outside) {
        return "from_outside; name the lots when the delivery is received";
    }
    if (command->net_of_confirmed || command->net_of_backordered || command->net_of_unsellable) {
        return "a net figure; state all units of each lot that are on the shelf";
    }
    return NULL;
}

static bool check_period(const char *field, int64_t period_ms, struct error *error)
{
    return (period_ms >= 0 && period_ms <= LIMIT_SHELF_LIFE_MS) ||
           error_set(error, "%s must be 0 to %d days", field, LIMIT_SHELF_LIFE_DAYS);
}

bool ledger_lots_check(const struct ledger_command *command, struct error *error)
{
    int64_t date;
    if (command->kind == LEDGER_SET_POLICY) {
        return check_period("min_shelf_life", command->min_shelf_life_ms, error) &&
               check_period("shipping_window", command->shipping_window_ms, error) &&
               (command->import_id.len == 0 ||
                error_set(error, "the policies for lots cannot be undone; omit import_id"));
    }
    if (command->lot.len != 0) {
        return lot_id_check(command->lot, error) &&
               lot_date_parse("expires", command->expires, &date, error) &&
               lot_expiry_check(date, command->expires_at_ms, error);
    }
    const char *conflict = conflict_with_lots(command);
    if (conflict != NULL) {
        return error_set(error, "%s cannot be combined with %s",
                         command->expires_after.len != 0 ? "expires_after" : "lots", conflict);
    }
    return lot_date_parse("expires_after", command->expires_after, &date, error) &&
           check_list(command, error);
}
