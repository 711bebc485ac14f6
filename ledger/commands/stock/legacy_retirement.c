/* legacy_retirement.c - the rule for new stock levels of a retired SKU in ledger version 7. */
#include "commands/stock/posting.h"
#include "commands/stock/retirement.h"

void legacy_inherit_retirement(struct ledger *ledger, const struct ledger_command *command,
                               struct stock_key source, uint32_t warehouse)
{
    if (warehouse == source.warehouse || !ledger_has(ledger, FEATURE_INHERITED_RETIREMENT) ||
        ledger_has(ledger, FEATURE_EXPLICIT_REACTIVATION)) {
        return;
    }
    struct stock_slot *target =
        ledger_load_stock(ledger, (struct stock_key){source.sku, warehouse});
    if (target->found || !ledger_load_stock(ledger, source)->record.retired ||
        !ledger_is_retired_everywhere(ledger, source.sku)) {
        return;
    }
    /* Version 8 retires this stock level too, so its creation is no difference to report. */
    uint8_t upcoming_rules = ledger->result->upcoming_rules;
    ledger_post(ledger, &(struct posting){.stock = target,
                                          .op = HISTORY_CREATE,
                                          .document = command->transfer_id,
                                          .command = command});
    ledger->result->upcoming_rules = upcoming_rules;
    if (target->found) { /* it is not after a storage error */
        const struct stock_record before = target->record;
        target->record.retired = true;
        ledger_record_edit(ledger, target, &before, command, false);
    }
}
