/*
 * batch.c - executes an atomic batch of commands (the Execute call). Either all commands of the
 * batch succeed, or nothing changes and the first refusal is reported.
 *
 * The commands are executed in sequence, each as if it were alone. Every write and removal is
 * recorded in an undo log (store_access.c), which is rolled back after a refusal. The batch has a
 * single request id. Its request record is stored whatever the verdict, and is not rolled back. The
 * individual commands store no request records.
 *
 * The caller receives one result for each command. If the batch is refused as a whole, for example
 * with REQUEST_EXPIRED, all results have that verdict. If one command is refused, its result has
 * the refusal, and the others have BATCH_REFUSED.
 */
#include "commands/batch.h"

#include <assert.h>
#include <inttypes.h>

#include "base/planted.h"
#include "commands/batch_member.h"
#include "commands/command.h"
#include "commands/dispatch.h"
#include "records/store_access.h"

/* Refuses the next command and returns true if the batch has reached its work limit. A log entry
 * that reaches its work limit leaves its remaining commands to a later entry. A batch cannot be
 * split in that way, so it needs a limit of its own. */
static bool refuse_if_over_limit(const struct ledger *ledger, uint32_t touched_before,
                                 struct ledger_result *result)
{
    uint64_t limit = (uint64_t)LIMIT_BATCH_ENTRIES * ledger->entry_lines;
    if (ledger->touched - touched_before < limit) {
        return false;
    }
    result->verdict = LEDGER_LIMIT_EXCEEDED;
    result->message =
        "the preceding commands affect too many order lines for one batch; split the batch";
    return true;
}

static void execute_all(struct ledger *ledger, const struct ledger_command *batch,
                        struct ledger_result *result)
{
    struct ledger_entry_reader reader = ledger_batch_open(&batch->commands);
    struct ledger_command command;
    struct error decode_error;
    uint32_t touched_before = ledger->touched;
    while (result->verdict == LEDGER_OK &&
           ledger_entry_next(&reader, &command, &ledger->command_lines, &decode_error)) {
        struct ledger_result command_result = {0};
        ledger_inherit_request_id(batch, &command);
        if (!refuse_if_over_limit(ledger, touched_before, &command_result)) {
            ledger_touch(ledger, 1 + command.line_count);
            record_cache_clear(&ledger->cache);
            ledger_execute(ledger, &command, &command_result);
        }
        if (ledger_failed(ledger)) {
            error_wrap(&ledger->error, "command %" PRIu32 " of a batch", reader.read - 1);
            return;
        }
        results_add(&ledger->batch, reader.read - 1, &command_result);
        result->verdict = command_result.verdict;
    }
    results_settle(&ledger->batch);
}

/* Unlike other commands, a batch has no separate check step, because the verdict on each of its
 * commands depends on the effects of the preceding ones. */
void ledger_execute_batch(struct ledger *ledger, const struct ledger_command *command,
                          struct ledger_result *result)
{
    results_clear(&ledger->batch);
    result->verdict = LEDGER_OK;
    ledger_set_savepoint(ledger);
    ledger->is_in_batch = true;
    execute_all(ledger, command, result);
    ledger->is_in_batch = false;
    if (result->verdict != LEDGER_OK) {
        /* Copy only the refusal. The other fields describe a state that is being rolled back. */
        const struct ledger_result *refused = &ledger->batch.items[ledger->batch.count - 1];
        result->message = refused->message;
        result->failed_lines = refused->failed_lines;
        result->failed_line_count = refused->failed_line_count;
        result->refused = (uint32_t)ledger->batch.count;
        if (!PLANTED(BATCH_NOT_UNDONE)) {
            ledger_roll_back(ledger);
        }
    }
    ledger_release_savepoint(ledger);
}

/* Returns the result for the command at index `at`. batch_result->refused is the 1-based position
 * of the refused command, or 0 if no single command was refused. */
static struct ledger_result result_at(const struct ledger *ledger,
                                      const struct ledger_result *batch_result, uint32_t at)
{
    if (batch_result->refused != 0 && batch_result->refused != at + 1) {
        return (struct ledger_result){.verdict = LEDGER_BATCH_REFUSED,
                                      .replayed = batch_result->replayed};
    }
    /* Individual results exist only for a batch that has just succeeded. If the batch was refused,
     * or is a retry that was answered from its stored result, the command gets the result of the
     * whole batch. */
    assert(batch_result->verdict != LEDGER_OK || batch_result->replayed ||
           at < ledger->batch.count);
    struct ledger_result command_result =
        batch_result->verdict == LEDGER_OK && !batch_result->replayed ? ledger->batch.items[at]
                                                                      : *batch_result;
    command_result.refused = 0;
    return command_result;
}

uint32_t ledger_visit_batch(struct ledger *ledger, const struct ledger_command *command,
                            const struct ledger_result *batch_result, uint32_t position,
                            ledger_result_visit visit, void *context)
{
    uint32_t count = command->commands.count;
    for (uint32_t i = 0; visit != NULL && i < count; i++) {
        struct ledger_result command_result = result_at(ledger, batch_result, i);
        command_result.log_index = batch_result->log_index;
        command_result.log_position = batch_result->log_position + i;
        command_result.more = i + 1 < count;
        visit(context, position, &command_result);
    }
    return count;
}
