/*
 * blocks.c - no sale without `force` books a blocked lot, and no lot is shown as negative. A forced
 * sale of a blocked lot raises an event, and blocked units never count as sellable.
 *
 * The stories have all honest episodes, and greedy buyers who make up lots and times. The head
 * office changes dates and policies. The story decides which lots are blocked.
 */
#include "episodes/episodes.h"

struct inspector {
    struct shop *shop;
    struct ledger_position position;
    /* The current command's sales of blocked lots, and the units in its events about them. */
    int64_t sold;
    int64_t reported;
};

static bool read_row(void *context, struct bytes sku, uint32_t warehouse,
                     const struct history_record *row)
{
    struct inspector *inspector = context;
    struct shop *shop = inspector->shop;
    const struct shelf *shelf = shop_find_shelf(shop, sku, warehouse);
    struct lot_units item;
    for (struct reader in = reader_of(row->lots); lot_units_next(&in, &item);) {
        if (row->op == HISTORY_DEDUCT && is_blocked(shop, shelf, lot_number(item.lot))) {
            inspector->sold -= item.quantity;
        } else if (row->op == HISTORY_BLOCKED_SALE) {
            inspector->reported -= item.quantity;
        }
    }
    return true;
}

static void check_level(struct shop *shop, const struct shelf *shelf)
{
    const struct stock_record stock = shop_stock_level(shop, shelf);
    const struct parcel lots = shop_lots(shop, shelf).quantity;
    int64_t blocked = 0;
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        blocked += is_blocked(shop, shelf, lot) ? lots.units[lot] : 0;
        if (lots.units[lot] < 0) {
            story_fail(shop->story, SHELF_FORMAT " shows a negative lot", SHELF_ARGUMENTS(shelf));
        }
    }
    shop->story->totals->compared++;
    if (stock_sellable(&stock) > maximum(stock.on_hand - blocked, 0) || stock.blocked > blocked) {
        story_fail(
            shop->story,
            SHELF_FORMAT " has %" PRId64 " of %" PRId64 " units in blocked lots, but shows %" PRId64
                         " as blocked and %" PRId64 " as sellable",
            SHELF_ARGUMENTS(shelf), blocked, stock.on_hand, stock.blocked, stock_sellable(&stock));
    }
}

static void after_command(struct shop *shop, const struct request *request,
                          const struct reply *reply)
{
    struct inspector *inspector = shop->hooks.context;
    shop->story->totals->denials += reply->verdict == LEDGER_LOT_BLOCKED;
    inspector->sold = inspector->reported = 0;
    shop_read_changes(shop, &inspector->position, read_row, inspector);
    if (inspector->sold != 0 && !request->command.force) {
        story_fail(shop->story, "a sale without force has booked %" PRId64 " blocked units",
                   inspector->sold);
    }
    if (inspector->sold != inspector->reported) {
        story_fail(shop->story,
                   "%" PRId64 " blocked units were sold, but the events report %" PRId64,
                   inspector->sold, inspector->reported);
    }
    enum ledger_command_kind kind = request->command.kind;
    if (reply->verdict == LEDGER_AWAITS_APPROVAL &&
        (kind == LEDGER_PUT_LOT || kind == LEDGER_UNBLOCK_LOT || kind == LEDGER_SET_POLICY)) {
        return; /* the story already has the change, which the next command approves */
    }
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        check_level(shop, shelf);
    }
}

void check_blocks(struct story *story)
{
    const unsigned traits = LOTS | CHANGING_DATES | ALLOCATION | GREEDY_BUYERS | REACTIONS | FEEDS |
                            MANUAL_OBSERVATIONS | UNDONE_IMPORTS;
    struct shop *shop = shop_open(story, plan_draw(story, traits));
    struct inspector inspector = {.shop = shop};
    shop->hooks = (struct shop_hooks){.after = after_command, .context = &inspector};
    episodes_start(shop);
    shop_run(shop);
    shop_close(shop);
}
