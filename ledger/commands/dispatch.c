/* dispatch.c - see dispatch.h. */
#include "commands/dispatch.h"

#include <assert.h>

#include "commands/admin/ledger_time.h"
#include "commands/command.h"
#include "commands/guard.h"
#include "commands/idempotency.h"
#include "commands/lots/named_lots.h"
#include "commands/stock/limits.h"
#include "commands/stock/observation.h"

void ledger_execute_kind(struct ledger *ledger, const struct ledger_command *command,
                         struct ledger_result *result)
{
    /* Prepare to match the command's lots to its lines. SetStock is excluded because it has no
     * lines. */
    if (command->lots.len != 0 && command->kind != LEDGER_SET_STOCK) {
        ledger_begin_named_lots(ledger, command);
    }
    switch (command->kind) {
#define X(number, NAME, name, ...)                                                                 \
    case LEDGER_##NAME:                                                                            \
        ledger_execute_##name(ledger, command, result);                                            \
        return;
        LEDGER_COMMANDS(X)
#undef X
    }
    assert(false && "ledger_command_check must reject unknown command kinds");
}

static void dispatch(struct ledger *ledger, const struct ledger_command *command,
                     struct ledger_result *result)
{
    if ((command->as_of_ms | command->occurred_at_ms) != 0 &&
        ledger_has_future_time(ledger, command, result)) {
        result->verdict = LEDGER_TIME_OUT_OF_RANGE;
        return;
    }
    ledger->result = result;
    /* Some rules can be checked only after the command has made its changes. The guard rolls the
     * changes back if the command broke such a rule. */
    if (ledger_may_exceed_limits(ledger, command) || command->expires_after.len != 0) {
        ledger_begin_guard(ledger);
    }
    ledger_execute_kind(ledger, command, result);
    if (ledger->guard.is_active) {
        ledger_end_guard(ledger, command, result);
    }
    ledger->result = NULL;
}

/* Executes a valid command. If the nodes' clocks differ from ledger time (wall_offset_ms), first
 * converts any times that the client gave to ledger time. */
static void execute(struct ledger *ledger, const struct ledger_command *command,
                    struct ledger_result *result)
{
    if (ledger->wall_offset_ms == 0 || (command->as_of_ms | command->occurred_at_ms |
                                        command->counted_at_ms | command->orders_until_ms) == 0) {
        dispatch(ledger, command, result);
        return;
    }
    struct ledger_command converted = *command;
    ledger_convert_command_times(ledger, &converted);
    ledger->sent = command;
    dispatch(ledger, &converted, result);
    ledger->sent = NULL;
}

/* Validates the command and checks that the ledger version supports it. Returns the refusal, or
 * LEDGER_VERDICT_UNSPECIFIED if the command is valid. The refusal need not be stored for retries:
 * an invalid command fails the same way every time, and nodes refuse a command of a later version
 * before it enters the log. */
static enum ledger_verdict validate_command(const struct ledger *ledger,
                                            const struct ledger_command *command)
{
    struct error why;
    struct ledger_command_form form;
    (void)ledger_command_check(command, &form, &why);
    if (form.verdict == LEDGER_MALFORMED_COMMAND || form.since > ledger_version(ledger)) {
        return LEDGER_MALFORMED_COMMAND;
    }
    /* Only ledger version 1 compares the TTL with the longest_ttl setting here. Later versions do
     * so after duplicate detection, because the setting may change between a request and its
     * retry. */
    if (command->has_ttl && command->ttl_ms > ledger->state.settings.longest_ttl &&
        !ledger_has(ledger, FEATURE_SETTINGS)) {
        return LEDGER_LIMIT_EXCEEDED;
    }
    return form.verdict == LEDGER_OK ? LEDGER_VERDICT_UNSPECIFIED : form.verdict;
}

void ledger_execute(struct ledger *ledger, const struct ledger_command *command,
                    struct ledger_result *result)
{
    result->verdict = validate_command(ledger, command);
    if (result->verdict == LEDGER_VERDICT_UNSPECIFIED) {
        execute(ledger, command, result);
    }
}

void ledger_execute_once(struct ledger *ledger, const struct ledger_command *command,
                         struct ledger_result *result)
{
    result->verdict = validate_command(ledger, command);
    if (result->verdict != LEDGER_VERDICT_UNSPECIFIED) {
        return;
    }
    if (command->request_id.len == 0) {
        execute(ledger, command, result);
        return;
    }
    if (ledger_replay_request(ledger, command, result)) {
        return;
    }
    if (ledger_command_needs_request_id(command) && !ledger_request_is_timely(ledger, command)) {
        result->verdict = LEDGER_REQUEST_EXPIRED;
    } else {
        execute(ledger, command, result);
    }
    if (ledger_should_store_request(ledger, command, result)) {
        ledger_store_request(ledger, command, result);
    }
}
