/*
 * guard.c - refuses a command after it has begun to write. See guard.h.
 *
 * The writes of a "guarded" command are recorded in the undo log. They are rolled back at the end
 * of the command in two cases:
 * - ledger_refuse was called.
 * - The command exceeded a limit on the units that it may create or destroy. ledger->excess
 *   then describes it.
 */
#include "commands/guard.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "commands/command_lines.h"
#include "commands/counts/count.h"
#include "commands/lots/named_lots.h"
#include "commands/orders/order.h"
#include "commands/stock/limits.h"
#include "commands/stock/stock.h"
#include "records/store_access.h"

void ledger_begin_guard(struct ledger *ledger)
{
    struct command_guard *guard = &ledger->guard;
    /* A dry run needs no guard, because it always rolls back. Apart from a guard, only a batch or a
     * dry run opens the undo log. */
    bool is_dry_run = ledger->undo.is_open && !ledger->is_in_batch;
    if (guard->is_active || ledger->result == NULL || is_dry_run) {
        return;
    }
    guard->is_active = true;
    ledger->excess.kind = EXCESS_NONE;
    if (!ledger->is_in_batch) { /* a batch has already opened the undo log */
        ledger_set_savepoint(ledger);
    }
}

void ledger_refuse(struct ledger *ledger, struct ledger_failed_line line, const char *format, ...)
{
    struct command_guard *guard = &ledger->guard;
    va_list arguments;
    if (ledger_is_refused(ledger) || ledger_failed(ledger)) {
        return;
    }
    assert(guard->is_active && line.sku.len <= sizeof guard->sku);
    if (line.sku.len != 0) {
        memcpy(guard->sku, line.sku.data, line.sku.len);
    }
    guard->refusal = line;
    guard->refusal.sku.data = guard->sku;
    va_start(arguments, format);
    vsnprintf(guard->message, sizeof guard->message, format, arguments);
    va_end(arguments);
}

void ledger_check_lot_budget(struct ledger *ledger)
{
    struct command_guard *guard = &ledger->guard;
    if (guard->lots_left >= 0 || !guard->is_active || ledger_failed(ledger)) {
        return;
    }
    ledger_refuse(ledger, (struct ledger_failed_line){.reason = LEDGER_LIMIT_EXCEEDED},
                  "the stock levels of the request have more than %d lots in total; send fewer "
                  "lines at a time",
                  LIMIT_LOADED_LOTS);
    guard->is_stopped = true;
    error_set(&ledger->error, "the command has too many lots");
}

/* Makes the store usable again after ledger_check_lot_budget. */
static void resume(struct ledger *ledger)
{
    assert(ledger_is_refused(ledger) && !ledger->gave_up);
    ledger->guard.is_stopped = false;
    ledger->error = (struct error){0};
    ledger->cached_import.tag = 0; /* a read may have cached it as absent */
}

void ledger_check_document_lots(struct ledger *ledger, size_t bytes)
{
    if (bytes > LIMIT_DOCUMENT_LOT_BYTES) {
        ledger_refuse(ledger, (struct ledger_failed_line){.reason = LEDGER_LIMIT_EXCEEDED},
                      "the lines have too many lots for one order or transfer; divide it");
    }
}

static void report_refusal(struct ledger *ledger, const struct ledger_command *command,
                           bool has_too_many_lots, struct ledger_result *result)
{
    const struct command_guard *guard = &ledger->guard;
    result->verdict = guard->refusal.reason;
    result->message = guard->message;
    /* In a batch, the lots of the earlier commands count too. */
    if (has_too_many_lots && !ledger->is_in_batch && command->order_id.len != 0 &&
        command->line_count == 0) {
        snprintf(ledger->message, sizeof ledger->message,
                 "the stock levels of the order have more than %d lots in total; first deduct, "
                 "release or return some of its lines, by naming them",
                 LIMIT_LOADED_LOTS);
        result->message = ledger->message;
    }
    if (guard->refusal.sku.len != 0) {
        ledger_add_failed_line(ledger, result, guard->refusal);
    }
    if (command->sku.len != 0) {
        ledger_result_stock(result, command, ledger_load_stock(ledger, command_stock_key(command)));
    }
    if (ledger_is_on_count(command->kind)) {
        ledger_report_count(ledger_load_count(ledger, command->count_id), result);
    }
}

/*
 * Replaces the command's result with a refusal or a request for approval. Also undoes the command's
 * writes, unless it is part of a batch, which is rolled back as a whole.
 */
static void roll_back(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result)
{
    bool has_too_many_lots = ledger->guard.is_stopped;
    if (has_too_many_lots) {
        resume(ledger);
    }
    ledger_renew_lot_budget(ledger); /* the result may load a stock level */
    if (!ledger->is_in_batch) {
        ledger_roll_back(ledger);
    }
    *result = (struct ledger_result){.log_index = result->log_index,
                                     .log_position = result->log_position};
    if (ledger_is_refused(ledger)) {
        report_refusal(ledger, command, has_too_many_lots, result);
    } else {
        limits_wait_or_refuse(ledger, command, result);
    }
    const struct order_slot *order =
        command->order_id.len != 0 ? ledger_load_order(ledger, command->order_id) : NULL;
    if (order != NULL && order->found) {
        result->order_state = ledger_reported_state(ledger, &order->record);
    }
}

void ledger_end_guard(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result)
{
    if (result->verdict == LEDGER_OK && !result->replayed) {
        ledger_check_named_lots_used(ledger);
    }
    ledger->named_lots = NULL;
    if (ledger_is_refused(ledger) || ledger->excess.kind != EXCESS_NONE) {
        roll_back(ledger, command, result);
    } else if (!ledger->is_in_batch) {
        ledger_release_savepoint(ledger);
    }
    ledger->guard.is_active = false;
    ledger->guard.refusal.reason = LEDGER_VERDICT_UNSPECIFIED;
}
