/*
 * script.c - prints commands in the script language of tests/unit/ledger/fixture.h, so that a
 * shrunk story can become a unit test. Each command is followed by its verdict, and by a comment
 * with the stock levels.
 */
#include "episodes/lots.h"

#define TEXT(bytes) (int)(bytes).len, (const char *)(bytes).data

static const char *verb_of(enum ledger_command_kind kind)
{
    static const char *const verbs[LEDGER_FIRST_INTERNAL_KIND] = {
        [LEDGER_SET_STOCK] = "set",
        [LEDGER_ADJUST_STOCK] = "adjust",
        [LEDGER_APPROVE_ADJUSTMENT] = "approve",
        [LEDGER_REJECT_ADJUSTMENT] = "reject",
        [LEDGER_UNDO_IMPORT] = "undo",
        [LEDGER_COMPLETE_IMPORT] = "complete",
        [LEDGER_SET_POLICY] = "policy",
        [LEDGER_RETIRE_SKU] = "retire",
        [LEDGER_MARK_STOCK] = "mark",
        [LEDGER_PUT_WAREHOUSE] = "put",
        [LEDGER_SHIP_TRANSFER] = "ship",
        [LEDGER_RECEIVE_TRANSFER] = "receive",
        [LEDGER_CANCEL_TRANSFER] = "recall",
        [LEDGER_OPEN_COUNT] = "open",
        [LEDGER_SUBMIT_COUNT] = "submit",
        [LEDGER_POST_COUNT] = "post",
        [LEDGER_CANCEL_COUNT] = "drop",
        [LEDGER_CHANGE_SETTINGS] = "settings",
        [LEDGER_DEDUCT_NOW] = "sell",
        [LEDGER_RETURN_ORDER] = "return",
        [LEDGER_PUT_QUOTA] = "quota",
        [LEDGER_REMOVE_QUOTA] = "drop-quota",
        [LEDGER_PUT_POOL] = "pool",
        [LEDGER_REMOVE_POOL] = "drop-pool",
        [LEDGER_PUT_LOT] = "lot",
        [LEDGER_BLOCK_LOT] = "block",
        [LEDGER_UNBLOCK_LOT] = "unblock",
    };
    return verbs[kind] != NULL ? verbs[kind] : ledger_command_row(kind)->name;
}

static void add_level(struct buffer *out, struct bytes sku, uint32_t warehouse)
{
    buffer_printf(out, " %.*s", TEXT(sku));
    if (warehouse > 1) {
        buffer_printf(out, "@%" PRIu32, warehouse);
    }
}

static void add_text(struct buffer *out, const char *prefix, struct bytes text)
{
    if (text.len != 0) {
        buffer_printf(out, " %s%.*s", prefix, TEXT(text));
    }
}

static void add_number(struct buffer *out, const char *prefix, bool is_present, int64_t number)
{
    if (is_present) {
        buffer_printf(out, " %s%" PRId64, prefix, number);
    }
}

static void add_arguments(struct buffer *out, const struct ledger_command *command)
{
    enum ledger_command_kind kind = command->kind;
    bool is_on_import = kind == LEDGER_UNDO_IMPORT || kind == LEDGER_COMPLETE_IMPORT;
    add_text(out, "", command->order_id);
    add_text(out, "", command->transfer_id);
    add_text(out, "", command->count_id);
    add_number(out, "", command->adjustment != 0, (int64_t)command->adjustment);
    add_number(out, kind == LEDGER_TRANSFER ? "" : "to=", command->to_warehouse != 0,
               command->to_warehouse);
    if (command->sku.len != 0) {
        add_level(out, command->sku, command->warehouse);
    } else {
        add_number(out, kind == LEDGER_PUT_WAREHOUSE ? "" : "in=", command->warehouse != 0,
                   command->warehouse);
    }
    add_number(out, kind == LEDGER_ADJUST_STOCK && command->quantity > 0 ? "+" : "",
               kind == LEDGER_SET_STOCK || kind == LEDGER_PUT_QUOTA || command->quantity != 0,
               command->quantity);
    add_text(out, "", command->lot);
    add_text(out, is_on_import ? "" : "import=", command->import_id);
    for (uint32_t i = 0; i < command->line_count; i++) {
        add_level(out, command->lines[i].sku, command->lines[i].warehouse);
        buffer_printf(out, "=%" PRId64, command->lines[i].quantity);
    }
}

static void add_flags(struct buffer *out, const struct ledger_command *command)
{
    const struct {
        bool is_set;
        const char *word;
    } flags[] = {
        {command->force, "force"},
        {command->confirm, "confirm"},
        {command->allow_backorder, "backorder"},
        {command->final, "final"},
        {command->reacquire, "reacquire"},
        {command->sources.count != 0, "sources=1,2"},
        {command->split, "split"},
        {command->split_lines, "split-lines"},
        {command->add || command->mode == LEDGER_RESERVE_ADD_LINES, "add"},
        {command->mode == LEDGER_RESERVE_SET_LINES, "set"},
        {command->discard, "discard"},
        {command->lost, "lost"},
        {command->from_outside, "outside"},
        {command->reuse_id, "reuse_id"},
        {command->reactivate, "reactivate"},
        {command->strict, "strict"},
        {command->net_of_confirmed, "net-confirmed"},
        {command->net_of_backordered, "net-backordered"},
        {command->net_of_unsellable, "net-unsellable"},
        {command->unless_confirmed, "unless-confirmed"},
        {command->dry_run, "dry-run"},
        {command->has_enabled, command->enabled ? "on" : "off"},
        {command->lacks_stock_role, "till"},
        {command->lasting_id, "lasting"},
        {command->has_larger_adjustments_wait, "larger_adjustments_wait=1"},
        {command->has_larger_deliveries_wait, "larger_deliveries_wait=1"},
        {command->has_keep_missing_marks, "keep_missing_marks=1"},
        {command->resent, "resent"},
        {command->cap, "cap"},
        {command->borrow, "borrow"},
        {command->by_lot, "by-lot"},
        {command->fill == LEDGER_FILL_LINES, "fill=lines"},
        {command->fill == LEDGER_FILL_UNITS, "fill=units"},
    };
    for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++) {
        if (flags[i].is_set) {
            buffer_printf(out, " %s", flags[i].word);
        }
    }
}

static void add_time(struct buffer *out, const char *name, int64_t time_ms, int64_t now_ms)
{
    if (time_ms != 0) {
        buffer_printf(out, " %s=%" PRId64 "ms", name, time_ms - now_ms);
    }
}

static void add_options(struct buffer *out, const struct ledger_command *command, int64_t now_ms)
{
    static const char *const conditions[] = {"", "sellable", "damaged", "inspection"};
    add_text(out, "from=", bytes_of_string(conditions[command->from_condition]));
    add_text(out, "as=", bytes_of_string(conditions[command->condition]));
    add_text(out, "replaces=", command->replaces);
    add_text(out, "hold-again=", command->hold_again);
    add_text(out, "prefix=", command->sku_prefix);
    add_number(out, "into=", command->has_destination, command->destination);
    add_number(out, "damaged=", command->has_damaged, command->damaged);
    add_number(out, "inspection=", command->has_inspection, command->inspection);
    add_number(out, "low=", command->has_low_stock_threshold, command->low_stock_threshold);
    add_number(out, "safety=", command->has_safety_stock, command->safety_stock);
    add_number(out, "backorders=", command->has_backorder_limit, command->backorder_limit);
    add_number(out, "largest_adjustment=", command->has_largest_adjustment,
               command->settings.largest_adjustment);
    add_time(out, "ttl", command->has_ttl ? command->ttl_ms : 0, 0);
    add_time(out, "as-of", command->as_of_ms, now_ms);
    add_time(out, "orders-until", command->orders_until_ms, now_ms);
    add_time(out, "occurred", command->occurred_at_ms, now_ms);
    add_time(out, "seen", command->counted_at_ms, now_ms);
    if (!bytes_equal(command->actor, BYTES_LITERAL("clerk"))) {
        add_text(out, "actor=", command->actor);
    }
}

static void add_allocation(struct buffer *out, const struct ledger_command *command, int64_t now_ms)
{
    add_text(out, "channel=", command->channel);
    add_number(out, "priority=", command->priority != 0, command->priority);
    add_time(out, "starts", command->starts_at_ms, now_ms);
    add_time(out, "ends", command->ends_at_ms, now_ms);
    add_text(out, command->order_id.len != 0 ? "pool=" : "", command->pool);
    add_text(out, "near=", command->near);
    add_text(out, "position=", command->position);
    struct reader list = reader_of(command->warehouses);
    for (const char *separator = " "; reader_left(&list) > 0; separator = ",") {
        buffer_printf(out, "%s%" PRIu32, separator, read_u32(&list));
    }
    list = reader_of(command->purchase_limits);
    for (struct purchase_limit limit; purchase_limit_next(&list, &limit);) {
        buffer_printf(out, " limit=%.*s:%" PRId64 ":%" PRId64 "ms", TEXT(limit.key), limit.maximum,
                      limit.until_ms - OPENING_MS);
        if (limit.sku.len != 0) {
            buffer_printf(out, ":%.*s", TEXT(limit.sku));
        }
    }
    add_number(out, "unusual_units=", command->has_unusual_units, command->settings.unusual_units);
    add_number(out, "unusual_percent=", command->has_unusual_percent,
               command->settings.unusual_percent);
    add_text(out, "metadata=", command->metadata);
}

static void add_lots(struct buffer *out, const struct ledger_command *command)
{
    struct lot_units item;
    char date[LOT_DATE_TEXT_BYTES];
    for (struct reader in = reader_of(command->lots); lot_units_next(&in, &item);) {
        buffer_printf(out, " lot=");
        if (item.sku.len != 0) {
            buffer_printf(out, "%.*s/", TEXT(item.sku));
        }
        buffer_printf(out, "%.*s:%" PRId64 "%s%s", TEXT(item.lot), item.quantity,
                      item.expires != 0 ? ":" : "", lot_date_format(item.expires, date));
    }
    add_text(out, "after=", command->expires_after);
    add_time(out, "expires", command->expires_at_ms, OPENING_MS);
    if (command->has_expires && command->expires.len == 0) {
        buffer_printf(out, " expires=");
    }
    if (command->has_min_shelf_life) {
        buffer_printf(out, " shelf-life=%" PRId64 "ms window=%" PRId64 "ms lots-required=%d",
                      command->min_shelf_life_ms, command->shipping_window_ms,
                      command->lots_required);
    }
}

/* Prints each lot as LOT=N[!MARKED], with a star if it is blocked. */
static void add_booked_lots(struct shop *shop, const struct shelf *shelf, struct buffer *out)
{
    const struct booked_lots booked = shop_lots(shop, shelf);
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        if (booked.quantity.units[lot] != 0) {
            buffer_printf(out, " %s%.*s=%" PRId64, is_blocked(shop, shelf, lot) ? "*" : "",
                          TEXT(lot_name(lot)), booked.quantity.units[lot]);
        }
        if (booked.marked.units[lot] != 0) {
            buffer_printf(out, "!%" PRId64, booked.marked.units[lot]);
        }
    }
}

static void add_stock_levels(struct shop *shop, struct buffer *out)
{
    buffer_printf(out, "#     at %.3f s:", (double)(shop->now_ms - START_MS) / SECOND_MS);
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        const struct stock_record stock = shop_stock_level(shop, shelf);
        if (stock.version != 0) {
            add_level(out, shelf->sku, shelf->warehouse);
            buffer_printf(out, "=%" PRId64, signed_quantity(&stock));
            add_number(out, "damaged=", stock.damaged != 0, stock.damaged);
            add_number(out, "inspection=", stock.inspection != 0, stock.inspection);
            add_number(out, "reserved=", stock.reserved != 0, stock.reserved);
            add_number(out, "confirmed=", stock.confirmed != 0, stock.confirmed);
            add_number(out, "backordered=", stock.backordered != 0, stock.backordered);
            add_booked_lots(shop, shelf, out);
        }
    }
    buffer_printf(out, "\n");
}

void script_add(struct shop *shop, const struct ledger_command *command, const struct reply *reply)
{
    struct buffer *out = shop->story->script;
    if (out == NULL || command->kind >= LEDGER_FIRST_INTERNAL_KIND) {
        return;
    }
    if (shop->now_ms != shop->script_ms) {
        buffer_printf(out, "wait %" PRId64 "ms\n", shop->now_ms - shop->script_ms);
        shop->script_ms = shop->now_ms;
    }
    buffer_printf(out, "%s", verb_of(command->kind));
    add_arguments(out, command);
    add_flags(out, command);
    add_options(out, command, shop->now_ms);
    add_allocation(out, command, shop->now_ms);
    add_lots(out, command);
    buffer_printf(out, " => %s\n",
                  reply->verdict != LEDGER_VERDICT_UNSPECIFIED ? ledger_verdict_name(reply->verdict)
                                                               : "denied");
    add_stock_levels(shop, out);
}
