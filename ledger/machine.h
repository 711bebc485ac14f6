/*
 * machine.h - the former signatures, for the files that do not use the frame of commands/command.h
 * yet.
 */
#ifndef LEDGER_MACHINE_H
#define LEDGER_MACHINE_H

#include "commands/admin/history_upkeep.h"
#include "commands/admin/settings.h"
#include "commands/admin/users.h"
#include "commands/admin/version.h"
#include "commands/admin/warehouse.h"
#include "commands/batch.h"
#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/counts/count.h"
#include "commands/orders/backorder.h"
#include "commands/orders/cover.h"
#include "commands/orders/due.h"
#include "commands/orders/hold.h"
#include "commands/orders/order.h"
#include "commands/orders/refusal.h"
#include "commands/orders/return_order.h"
#include "commands/repetition.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/stock.h"
#include "commands/transfers/transfer.h"
#include "foresight.h"
#include "queries/changes.h"
#include "records/store_access.h"

static inline bool ledger_old_ok(struct ledger *ledger, struct error *error)
{
    return error == &ledger->error ? !ledger_failed(ledger) : ledger_take_error(ledger, error);
}

#define ledger_put(l, a, b, c, d, error) (ledger_put(l, a, b, c, d), ledger_old_ok(l, error))
#define ledger_remove(l, a, b, error)    (ledger_remove(l, a, b), ledger_old_ok(l, error))
#define ledger_put_row(l, a, error)      (ledger_put_row(l, a), ledger_old_ok(l, error))
#define ledger_remove_row(l, a, error)   (ledger_remove_row(l, a), ledger_old_ok(l, error))
#define ledger_schedule_purge(l, a, b, c, error)                                                   \
    (ledger_schedule_purge(l, a, b, c), ledger_old_ok(l, error))
#define ledger_touch(l, a, error)        (ledger_touch(l, a), ledger_old_ok(l, error))
#define ledger_undo(l, error)            (ledger_undo(l), ledger_old_ok(l, error))
#define ledger_execute(l, a, b, error)   (ledger_execute(l, a, b), ledger_old_ok(l, error))
#define ledger_store_digest(l, error)    (ledger_store_digest(l), ledger_old_ok(l, error))
#define ledger_load_stock(l, a, b, c, error)                                                       \
    (ledger_load_stock(l, a, b, c), ledger_old_ok(l, error))
#define ledger_judge_hold(l, a, b, c, error)                                                       \
    (ledger_judge_hold(l, a, b, c), ledger_old_ok(l, error))
#define ledger_change_stock(l, a, b, c, d, error)                                                  \
    (ledger_change_stock(l, a, b, c, d), ledger_old_ok(l, error))
#define ledger_save_stock(l, a, b, c, error)                                                       \
    (ledger_save_stock(l, a, b, c), ledger_old_ok(l, error))
#define ledger_tell_alarm(l, a, b, c, d, error)                                                    \
    (ledger_tell_alarm(l, a, b, c, d), ledger_old_ok(l, error))
#define ledger_tell_lacking(l, a, b, c, error)                                                     \
    (ledger_tell_lacking(l, a, b, c), ledger_old_ok(l, error))
#define ledger_tell_rejected(l, a, b, error)                                                       \
    (ledger_tell_rejected(l, a, b), ledger_old_ok(l, error))
#define ledger_load_stocks(l, error) (ledger_load_stocks(l, &(l)->lines), ledger_old_ok(l, error))
#define ledger_prepare_stocks(l)     ((void)ledger_stock_slots(l, &(l)->lines))

static inline bool ledger_old_refuses(struct ledger_result *result, enum ledger_verdict verdict)
{
    result->verdict = verdict == LEDGER_OK ? result->verdict : verdict;
    return verdict != LEDGER_OK;
}

#define ledger_refuse_lines(l, r)         ledger_old_refuses(r, ledger_lines_verdict(l, &(l)->lines, r))
#define ledger_refuse_by_setting(l, r, n) ledger_old_refuses(r, ledger_exceeds_setting(l, r, n))
#define ledger_refuse_long_ttl(l, c, r)   ledger_old_refuses(r, ledger_check_ttl(l, c, r))
#define ledger_refuse_many_lines(l, n, r) ledger_old_refuses(r, ledger_check_line_count(l, n, r))

#define X(number, NAME, name, ...)                                                                 \
    bool ledger_##name(struct ledger *ledger, const struct ledger_command *command,                \
                       struct ledger_result *result, struct error *error);
LEDGER_COMMANDS(X)
#undef X

#define OLD_STYLE_COMMAND(name)                                                                    \
    void ledger_execute_##name(struct ledger *ledger, const struct ledger_command *command,        \
                               struct ledger_result *result)                                       \
    {                                                                                              \
        ledger_##name(ledger, command, result, &ledger->error);                                    \
    }

#endif
