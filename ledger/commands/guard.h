/*
 * guard.h - refusing a command after it has begun to write.
 *
 * Two kinds of rules can be tested only while a command changes stock levels: the limits on how
 * many units it creates or destroys (stock/limits.h), and the rules for lots. A command that could
 * break such a rule is "guarded": its writes are recorded in the undo log. If it does break one,
 * the command runs to its end, and is then rolled back.
 */
#ifndef LEDGER_COMMANDS_GUARD_H
#define LEDGER_COMMANDS_GUARD_H

#include "state.h"

/* Guards the current command, unless it is already guarded or no command is running. If a rule
 * could refuse the command, this function must be called before the command's first write. The call
 * is made automatically when a stock level, order or transfer that has lots is loaded. */
void ledger_begin_guard(struct ledger *ledger);
/* Ends a guarded command. If it broke a rule, rolls back its changes and replaces its result.
 * Otherwise keeps the changes. */
void ledger_end_guard(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result);

/* Refuses a guarded command. `line.reason` becomes the command's verdict. The line is listed in the
 * result if it has a SKU. Only the first refusal of a command is reported. */
__attribute__((format(printf, 3, 4))) void
ledger_refuse(struct ledger *ledger, struct ledger_failed_line line, const char *format, ...);

static inline struct ledger_failed_line refusal_of(struct stock_key level,
                                                   enum ledger_verdict reason)
{
    return (struct ledger_failed_line){
        .sku = level.sku, .warehouse = level.warehouse, .reason = reason};
}

static inline bool ledger_is_refused(const struct ledger *ledger)
{
    return ledger->guard.refusal.reason != LEDGER_VERDICT_UNSPECIFIED;
}

/* Allows LIMIT_LOADED_LOTS more lots to be loaded. */
static inline void ledger_renew_lot_budget(struct ledger *ledger)
{
    ledger->guard.lots_left =
        ledger_has(ledger, FEATURE_BOUNDED_LOTS) ? LIMIT_LOADED_LOTS : INT64_MAX;
}

/* Refuses a guarded command that has loaded too many lots. The rest of the command then runs as
 * after a storage error: it reads and writes nothing, and so needs no more memory for lots. */
void ledger_check_lot_budget(struct ledger *ledger);

/* Refuses the command if `bytes`, the encoded size of all lots in one order or transfer, exceeds
 * LIMIT_DOCUMENT_LOT_BYTES. */
void ledger_check_document_lots(struct ledger *ledger, size_t bytes);

#endif
