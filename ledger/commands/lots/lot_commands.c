/*
 * lot_commands.c - PutLot, BlockLot and UnblockLot. They change a lot in all warehouses. BlockLot
 * begins a recall of the lot, and UnblockLot ends the recall.
 */
#include <assert.h>
#include <stdio.h>

#include "commands/command.h"
#include "commands/lots/level_lots.h"
#include "commands/lots/lot_spelling.h"
#include "commands/lots/lot_sweep.h"
#include "commands/lots/lot_unblocking.h"
#include "commands/stock/stock.h"
#include "numbers.h"
#include "records/store_access.h"

/* Writes the lot, and starts to update the totals of its SKU's stock levels. */
static void save(struct ledger *ledger, const struct ledger_command *command,
                 const struct lot_record *lot)
{
    ledger_check_lot_change(ledger, command, lot);
    ledger_write_lot(ledger, command->sku, command->lot, lot);
    ledger_refresh_sku(ledger, command);
}

/* PutLot is the way to create a lot that resembles another one, so it only warns of that. */
static enum ledger_verdict check_new_name(struct ledger *ledger,
                                          const struct ledger_command *command,
                                          struct ledger_result *result)
{
    struct lot_name similar;
    if (lot_name_is_padded(command->lot)) {
        result->message = "the lot's name begins or ends with a space; remove it";
        return LEDGER_LOT_CONFLICT;
    }
    if (ledger_find_similar_lot(ledger, command->sku, command->lot, &similar) ||
        (ledger_has(ledger, FEATURE_RECALLED_SPELLINGS) &&
         ledger_find_recalled_spelling(ledger, command->sku, command->lot, &similar))) {
        snprintf(ledger->message, sizeof ledger->message,
                 "the new lot resembles lot \"%.*s\", but does not share its date or its recalls",
                 (int)similar.len, similar.text);
        result->message = ledger->message;
    }
    return LEDGER_OK;
}

void ledger_execute_put_lot(struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result)
{
    struct lot_record lot;
    struct error why;
    result->verdict = LEDGER_OK;
    result->existed = ledger_read_lot(ledger, command->sku, command->lot, &lot);
    if (ledger_has(ledger, FEATURE_SAFE_LOTS) && (!result->existed || lot.is_provisional != 0)) {
        result->verdict = check_new_name(ledger, command, result);
        lot.is_provisional = 0;
    }
    if (result->verdict != LEDGER_OK) {
        return;
    }
    if (command->has_expires) {
        bool is_valid = lot_date_parse("expires", command->expires, &lot.expires, &why);
        assert(is_valid);
        (void)is_valid;
        lot.expires_ms = lot_expiry_ms(lot.expires, command->expires_at_ms);
        lot.is_provisional = 0;
    }
    if (result->existed) {
        save(ledger, command, &lot);
    } else {
        ledger_write_lot(ledger, command->sku, command->lot, &lot);
    }
}

static void set_recalled(struct ledger *ledger, const struct ledger_command *command,
                         bool is_recalled, struct ledger_result *result)
{
    struct lot_record lot;
    int64_t now_ms = larger(ledger_now_ms(ledger), 1); /* in the record, a time of 0 means unset */
    result->existed = ledger_read_lot(ledger, command->sku, command->lot, &lot);
    result->verdict = result->existed ? LEDGER_OK : LEDGER_LOT_NOT_FOUND;
    if (command->asked_ms != 0 && lot.recalled_ms > command->asked_ms) {
        result->verdict = LEDGER_COUNT_STALE;
        result->message =
            "the lot was blocked again after this adjustment was requested; reject it";
    }
    if (!ledger_should_apply(ledger, result) || lot_is_recalled(&lot) == is_recalled) {
        return;
    }
    if (is_recalled) {
        /* The record keeps the last two recalls, for backdated commands. To make room for the new
         * recall, drop the older of the two and remember only when it ended. */
        lot.forgotten_until_ms = lot.earlier_unblocked_ms;
        lot.earlier_recalled_ms = lot.recalled_ms;
        lot.earlier_unblocked_ms = lot.unblocked_ms;
        lot.recalled_ms = now_ms;
    }
    lot.unblocked_ms = is_recalled ? 0 : now_ms;
    save(ledger, command, &lot);
}

static bool has_unassigned_units(struct ledger *ledger, struct bytes sku)
{
    struct stock_key key = {sku, 0};
    struct stock_slot level;
    for (int i = 0; i < LIMIT_PAGE_RECORDS && ledger_next_level_of_sku(ledger, &key); i++) {
        ledger_read_stock(ledger, key, &level);
        if (level.record.on_hand > level.record.in_lots) {
            return true;
        }
    }
    return false;
}

void ledger_execute_block_lot(struct ledger *ledger, const struct ledger_command *command,
                              struct ledger_result *result)
{
    set_recalled(ledger, command, true, result);
    if (result->verdict == LEDGER_OK && ledger_has(ledger, FEATURE_SAFE_LOTS) &&
        has_unassigned_units(ledger, command->sku)) {
        result->message = "the SKU also has units without a lot, which no recall blocks; count "
                          "their stock levels by lot";
    }
}

void ledger_execute_unblock_lot(struct ledger *ledger, const struct ledger_command *command,
                                struct ledger_result *result)
{
    set_recalled(ledger, command, false, result);
}
