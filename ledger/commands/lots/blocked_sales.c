/*
 * blocked_sales.c - see blocked_sales.h. BLOCKED_SALE events are dated rows (stock/past.h), so
 * finding them does not read the ordinary movements.
 */
#include "commands/lots/blocked_sales.h"

#include <assert.h>

#include "commands/lots/named_lots.h"

struct blocked_sales {
    struct ledger *ledger;
    int64_t since_ms;
    int64_t until_ms;
    struct lot_list lots; /* with negative quantities */
};

static bool add_sale(void *context, const struct history_record *row)
{
    struct blocked_sales *sales = context;
    if (row->op == HISTORY_BLOCKED_SALE && row->occurred_ms >= sales->since_ms &&
        row->occurred_ms <= sales->until_ms) {
        return lot_list_add_row(sales->ledger, &sales->lots, row);
    }
    return row->time_ms >= sales->since_ms;
}

/* Sums the sales between the previous observation and time_ms. */
static void find_sales(struct ledger *ledger, const struct stock_slot *level, int64_t time_ms,
                       struct blocked_sales *sales)
{
    int64_t newest_ms = stock_newest_observed_ms(&level->record);
    sales->ledger = ledger;
    sales->since_ms = newest_ms < time_ms ? newest_ms : stock_observed_ms(&level->record);
    sales->until_ms = time_ms;
    lot_list_clear(&sales->lots);
    /* A purged or overlong history must not stop a feed, so the sales found until then decide. */
    (void)ledger_visit_dated(ledger, level, (struct row_link){0}, add_sale, sales);
}

static bool is_in_table(const struct level_lot *lot)
{
    return lot->balance.quantity != 0 || lot->balance.pinned != 0;
}

void ledger_plan_unsold_units(struct ledger *ledger, struct stock_slot *level,
                              struct observation *observation)
{
    const struct stock_record *stock = &level->record;
    int64_t surplus = smaller(observation->difference + stock->observed.shortfall,
                              LIMIT_QUANTITY - stock->in_lots);
    if (stock->has_lots == 0 || surplus <= 0 || !ledger_has(ledger, FEATURE_SAFE_LOTS)) {
        return;
    }
    struct level_lots *lots = ledger_load_lots(ledger, level);
    struct blocked_sales sales;
    struct lot_list changes;
    int free_places = LIMIT_LEVEL_LOTS;
    find_sales(ledger, level, observation->time_ms, &sales);
    lot_list_clear(&changes);
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        free_places -= is_in_table(lot);
    }
    for (uint32_t i = 0; i < sales.lots.count; i++) {
        const struct level_lot *lot = level_lots_get(ledger, lots, sales.lots.items[i].lot);
        /* The units of a deficit were never in the lot. */
        int64_t units = smaller(-sales.lots.items[i].quantity - lot->balance.deficit, surplus);
        if (units > 0 && lot_is_blocked(ledger, lots, lot) &&
            (is_in_table(lot) || free_places > 0)) {
            lot_list_item(&changes, lot->balance.lot)->quantity = units;
            free_places -= !is_in_table(lot);
            observation->blocked_change += units;
            surplus -= units;
        }
    }
    observation->lot_changes = lot_list_encode(ledger, &changes);
}

void ledger_restore_unsold_units(struct ledger *ledger, struct level_lots *lots,
                                 const struct observation *observation)
{
    struct lot_units change;
    if (observation->lot_changes.len == 0) {
        return;
    }
    for (struct reader in = reader_of(observation->lot_changes); lot_units_next(&in, &change);) {
        struct level_lot *lot = level_lots_get(ledger, lots, change.lot);
        assert(change.quantity > 0);
        lot_balance_add(&lot->balance, change.quantity, ledger_now_ms(ledger));
        lot->is_balance_changed = true;
    }
    ledger_note_lots(ledger, LOT_NOTE_UNSOLD);
    ledger_report_lots(ledger, lots->level->key, observation->lot_changes);
}
