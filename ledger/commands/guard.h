/*
 * guard.h - refusing a command after it has begun to write.
 *
 * Two kinds of rules depend on a command's postings: the limits on its effect (stock/limits.h), and
 * the rules for lots. A command that may meet either runs under the undo log, which is called being
 * guarded. If a rule fails, the command runs to its end, and is then rolled back.
 */
#ifndef LEDGER_COMMANDS_GUARD_H
#define LEDGER_COMMANDS_GUARD_H

#include "state.h"

/* Guards the current command, unless it is already guarded or no command is running. A command that
 * a rule may refuse must reach this call before its first write. Loading a stock level that has
 * lots, or an order or transfer that has lots, calls it. */
void ledger_begin_guard(struct ledger *ledger);
/* Keeps the changes of a guarded command, or rolls them back and replaces its result. */
void ledger_end_guard(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result);

/* Refuses a guarded command with the verdict line.reason. The line is listed in the result if it
 * has a SKU. Only the first refusal of a command is reported. */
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

/* Refuses the command if the lists of lots in an order or a transfer have too many bytes. */
void ledger_check_document_lots(struct ledger *ledger, size_t bytes);

#endif
