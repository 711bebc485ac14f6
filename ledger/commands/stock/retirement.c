/* retirement.c - see retirement.h. */
#include "commands/stock/retirement.h"

#include "commands/stock/posting.h"
#include "commands/stock/stock.h"
#include "records/store_access.h"

struct active_search {
    struct ledger *ledger;
    struct bytes sku;
    uint32_t examined;
    bool found;
};

static bool find_active_level(void *context, struct bytes key, struct bytes value)
{
    struct active_search *search = context;
    struct stock_key level;
    struct stock_record stock;
    if (!ledger_key_read_stock(key, &level)) {
        ledger_inconsistent(search->ledger, "the key of a stock level is invalid");
        return false;
    }
    if (!bytes_equal(level.sku, search->sku) ||
        !stock_record_decode(value, &stock, &search->ledger->error)) {
        return false;
    }
    search->examined++;
    search->found = !stock.retired;
    return !search->found;
}

static bool has_active_level(struct ledger *ledger, struct bytes sku)
{
    struct active_search search = {.ledger = ledger, .sku = sku};
    struct ledger_key first;
    ledger_key_stock(&first, (struct stock_key){sku, 1});
    ledger_scan(ledger, LEDGER_KIND_STOCK, ledger_key_bytes(&first), bytes_of(NULL, 0),
                find_active_level, &search);
    ledger_touch(ledger, search.examined);
    return search.found;
}

void ledger_inherit_retirement(struct ledger *ledger, const struct ledger_command *command,
                               struct stock_key source, uint32_t warehouse)
{
    if (warehouse == source.warehouse || !ledger_has(ledger, FEATURE_INHERITED_RETIREMENT)) {
        return;
    }
    struct stock_slot *target =
        ledger_load_stock(ledger, (struct stock_key){source.sku, warehouse});
    if (target->found || !ledger_load_stock(ledger, source)->record.retired ||
        has_active_level(ledger, source.sku)) {
        return;
    }
    ledger_post(ledger, &(struct posting){.stock = target,
                                          .op = HISTORY_CREATE,
                                          .document = command->transfer_id,
                                          .command = command});
    if (target->found) { /* it is not after a storage error */
        const struct stock_record before = target->record;
        target->record.retired = true;
        ledger_record_edit(ledger, target, &before, command, false);
    }
}
