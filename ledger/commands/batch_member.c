/* batch_member.c - see batch_member.h. */
#include "commands/batch_member.h"

#include <assert.h>

void ledger_inherit_request_id(const struct ledger_command *batch, struct ledger_command *command)
{
    assert(batch->kind == LEDGER_BATCH);
    command->request_id = batch->request_id;
    command->requested_at_ms = batch->requested_at_ms;
}

struct ledger_command ledger_command_of_result(struct ledger *ledger,
                                               const struct ledger_command *command,
                                               const struct ledger_result *result)
{
    struct ledger_command subject = *command;
    if (command->kind == LEDGER_BATCH && result->refused != 0) {
        struct ledger_entry_reader reader = ledger_batch_open(&command->commands);
        struct error decode_error;
        /* `refused` counts from 1, so the last command decoded into `subject` is the refused
         * one. */
        while (reader.read < result->refused &&
               ledger_entry_next(&reader, &subject, &ledger->command_lines, &decode_error)) {
        }
        ledger_inherit_request_id(command, &subject);
    }
    return subject;
}
