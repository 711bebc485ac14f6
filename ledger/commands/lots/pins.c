/*
 * pins.c - ties ("pins") the held units of an order line to particular lots. See pins.h.
 *
 * A Reserve either names the lots, or sets expires_after to ask for lots that expire after a date.
 */
#include "commands/lots/pins.h"

#include "commands/command_lines.h"
#include "commands/guard.h"
#include "commands/idempotency.h"
#include "commands/lots/lot_sweep.h"
#include "commands/lots/named_lots.h"
#include "commands/lots/order_lots.h"
#include "commands/stock/stock.h"
#include "numbers.h"

/*
 * Adds `units`, which may be negative, to the lot's pinned total and to the lot's item in `list`.
 */
static void add_pins(struct level_lot *lot, struct lot_list *list, int64_t units)
{
    lot_list_item(list, lot->balance.lot)->pinned += units;
    lot->balance.pinned += units;
    lot->is_balance_changed = true;
}

void ledger_limit_pins(struct ledger *ledger, struct order_line *line, int64_t units)
{
    struct level_lots *lots = NULL;
    struct lot_list list;
    lot_list_decode(&list, line->lots);
    for (uint32_t i = 0; i < list.count; i++) {
        int64_t kept = smaller(list.items[i].pinned, units);
        units -= kept;
        if (kept < list.items[i].pinned) {
            lots = ledger_load_lots(ledger, ledger_load_stock(ledger, STOCK_KEY_OF(line)));
            add_pins(level_lots_get(ledger, lots, list.items[i].lot), &list,
                     kept - list.items[i].pinned);
        }
    }
    if (lots != NULL) {
        line->lots = lot_list_encode(ledger, &list);
        ledger_refresh_lots(ledger, lots->level, NULL);
    }
}

struct order_slot *ledger_copy_replaced_pins(const struct order_context *context)
{
    struct ledger *ledger = context->ledger;
    const struct order_slot *replaced = context->replaced;
    if (!ledger->guard.is_active || !ledger_has(ledger, FEATURE_INHERITED_PINS)) {
        return NULL; /* an order with pins would have activated the guard */
    }
    struct order_slot *copy = record_cache_allocate(&ledger->cache, sizeof *copy);
    *copy =
        (struct order_slot){.lines = record_cache_allocate(
                                &ledger->cache, replaced->record.line_count * sizeof *copy->lines)};
    for (uint32_t i = 0; i < replaced->record.line_count; i++) {
        if (replaced->lines[i].lots.len != 0) { /* nothing was sold, so these are pins */
            copy->lines[copy->record.line_count++] = replaced->lines[i];
        }
    }
    return copy->record.line_count != 0 ? copy : NULL;
}

/* Returns the units that remain without a pin. */
static int64_t inherit_line(struct ledger *ledger, struct bytes pins, struct order_line *line,
                            int64_t units)
{
    struct level_lots *lots =
        ledger_load_lots(ledger, ledger_load_stock(ledger, STOCK_KEY_OF(line)));
    struct lot_list list;
    struct lot_units pin;
    lot_list_clear(&list);
    for (struct reader in = reader_of(pins); units > 0 && lot_units_next(&in, &pin);) {
        add_pins(level_lots_get(ledger, lots, pin.lot), &list, smaller(pin.pinned, units));
        units -= pin.pinned;
    }
    ledger_save_lots(ledger, lots);
    line->lots = lot_list_encode(ledger, &list);
    return larger(units, 0);
}

/* Returns whether the order has the SKU in any warehouse. `at` is from ledger_order_line. */
static bool has_sku_near(const struct order_slot *order, uint32_t at, struct bytes sku)
{
    return (at > 0 && bytes_equal(order->lines[at - 1].sku, sku)) ||
           (at < order->record.line_count && bytes_equal(order->lines[at].sku, sku));
}

void ledger_inherit_pins(const struct order_context *context, struct order_slot *replaced)
{
    const struct ledger_command *command = context->command;
    bool is_sale = command->kind == LEDGER_DEDUCT_NOW;
    bool is_covered = true;
    for (uint32_t i = 0, at = 0; i < context->order->record.line_count; i++) {
        struct order_line *line = &context->order->lines[i];
        const struct order_line *earlier = ledger_order_line(
            replaced, &at, &(struct summed_line){.sku = line->sku, .warehouse = line->warehouse});
        int64_t units = is_sale ? context->lines->items[i].quantity : order_line_held(line);
        if (line->lots.len == 0) {
            int64_t unpinned =
                earlier != NULL ? inherit_line(context->ledger, earlier->lots, line, units) : units;
            is_covered = is_covered && (unpinned == 0 || !has_sku_near(replaced, at, line->sku));
        }
    }
    if (!is_covered && !is_sale && (command->lots.len | command->expires_after.len) == 0) {
        ledger_note_lots(context->ledger, LOT_NOTE_UNPINNED);
    }
    ledger_check_pinned_lines(context->ledger, context->order);
}

struct pinning {
    struct ledger *ledger;
    struct level_lots *lots;
    int64_t after_date;       /* expires_after, or 0 */
    struct lot_list previous; /* the line's lots before the command */
    /* The line's lots, with the pins that the command has made so far. */
    struct lot_list line;
};

/* Returns how many more units the line can pin in a lot. A short-dated lot expires too soon for new
 * holds. In such a lot, the line may pin only as many units as it had pinned before the command. */
static int64_t pinnable_units(struct pinning *pinning, const struct level_lot *lot)
{
    enum lot_state state =
        lot_state_at(&lot->record, &pinning->lots->level->record, ledger_now_ms(pinning->ledger));
    int64_t units = larger(lot_unmarked(lot) - lot->balance.pinned, 0);
    if (state == LOT_BLOCKED ||
        (pinning->after_date != 0 && lot->record.expires <= pinning->after_date)) {
        return 0;
    }
    if (state == LOT_SHORT_DATED) {
        const struct lot_units *before = lot_list_find(&pinning->previous, lot->balance.lot);
        const struct lot_units *now = lot_list_find(&pinning->line, lot->balance.lot);
        return clamp((before != NULL ? before->pinned : 0) - (now != NULL ? now->pinned : 0), 0,
                     units);
    }
    return units;
}

static void pin_named(struct pinning *pinning, const struct lot_units *named)
{
    const struct stock_key level = pinning->lots->level->key;
    struct level_lot *lot = level_lots_get(pinning->ledger, pinning->lots, named->lot);
    struct ledger_failed_line refusal = {level.sku, level.warehouse, named->quantity,
                                         pinnable_units(pinning, lot), LEDGER_INSUFFICIENT_STOCK};
    if (named->quantity <= refusal.available) {
        add_pins(lot, &pinning->line, named->quantity);
    } else if (lot_is_blocked(pinning->ledger, pinning->lots, lot)) {
        refusal.reason = LEDGER_LOT_BLOCKED;
        ledger_refuse(pinning->ledger, refusal,
                      LOT_FORMAT
                      " is recalled, expired or past its minimum shelf life; choose another lot",
                      LOT_ARGUMENTS(level.sku, named->lot));
    } else {
        ledger_refuse(pinning->ledger, refusal,
                      "only %" PRId64 " units of " LOT_FORMAT
                      " can be held; to see its date and pins, run: holdfast lot list",
                      refusal.available, LOT_ARGUMENTS(level.sku, named->lot));
    }
}

/*
 * Pins `units` units in the eligible lots that expire first. Refuses the command if they have too
 * few units.
 */
static void pin_earliest(struct pinning *pinning, int64_t units)
{
    const struct stock_key level = pinning->lots->level->key;
    char date[LOT_DATE_TEXT_BYTES];
    int64_t total = 0;
    for (struct level_lot *lot = pinning->lots->first; lot != NULL; lot = lot->next) {
        int64_t pinned = smaller(pinnable_units(pinning, lot), units - total);
        if (pinned > 0) {
            add_pins(lot, &pinning->line, pinned);
            total += pinned;
        }
    }
    if (total < units) {
        ledger_refuse(pinning->ledger,
                      (struct ledger_failed_line){level.sku, level.warehouse, units, total,
                                                  LEDGER_INSUFFICIENT_STOCK},
                      "only %" PRId64 " available units of " STOCK_KEY_FORMAT " expire after %s",
                      total, STOCK_KEY_ARGUMENTS(level),
                      lot_date_format(pinning->after_date, date));
    }
}

/* Replaces the line's pins with those that the command requests, and lists them in the result. */
static void pin_line(const struct order_context *reserve, struct order_line *line,
                     int64_t after_date)
{
    struct ledger *ledger = reserve->ledger;
    struct stock_slot *level = ledger_load_stock(ledger, STOCK_KEY_OF(line));
    struct lot_list named;
    struct pinning pinning; /* too large to be zeroed for every line */
    if (!ledger_names_lots(ledger, level->key) &&
        (after_date == 0 || level->record.has_lots == 0)) {
        return;
    }
    pinning.ledger = ledger;
    pinning.lots = ledger_load_lots(ledger, level);
    pinning.after_date = after_date;
    lot_list_decode(&pinning.previous, line->lots);
    ledger_limit_pins(ledger, line, 0);
    lot_list_decode(&pinning.line, line->lots);
    int64_t unnamed = ledger_take_named_lots(ledger, reserve->command, pinning.lots, level->key,
                                             order_line_held(line), &named);
    for (uint32_t i = 0; i < named.count; i++) {
        pin_named(&pinning, &named.items[i]);
    }
    if (after_date != 0) {
        pin_earliest(&pinning, unnamed);
    }
    ledger_check_lot_list(ledger, level->key, &pinning.line);
    ledger_save_lots(ledger, pinning.lots);
    line->lots = lot_list_encode(ledger, &pinning.line);
    for (uint32_t i = 0; i < pinning.line.count; i++) {
        struct lot_units *item = &pinning.line.items[i];
        *item = (struct lot_units){.lot = item->lot, .pinned = item->pinned};
    }
    ledger_report_lots(ledger, level->key, lot_list_encode(ledger, &pinning.line));
}

void ledger_pin_lots(const struct order_context *reserve)
{
    struct ledger *ledger = reserve->ledger;
    const struct line_set *lines = ledger_command_lines(ledger, reserve->command);
    struct error why;
    int64_t after_date;
    bool is_changed = false;
    (void)lot_date_parse("expires_after", reserve->command->expires_after, &after_date, &why);
    for (uint32_t i = 0, at = 0; i < lines->count; i++) {
        struct order_line *line = ledger_order_line(reserve->order, &at, &lines->items[i]);
        if (line != NULL) {
            struct bytes before = line->lots;
            pin_line(reserve, line, after_date);
            is_changed = is_changed || !bytes_equal(before, line->lots);
        }
    }
    ledger_check_named_lots_used(ledger);
    if (is_changed && !ledger_order_request_is_timely(ledger, reserve->command)) {
        ledger_refuse(ledger, (struct ledger_failed_line){.reason = LEDGER_REQUEST_EXPIRED}, "%s",
                      ledger_verdict_text(LEDGER_REQUEST_EXPIRED));
    }
    if (is_changed) {
        reserve->result->replayed = false;
        ledger_check_pinned_lines(ledger, reserve->order);
        ledger_save_order(ledger, reserve->order);
    }
}
