/*
 * pending_adjustment.c - gets a pending adjustment, and decodes the command that awaits approval.
 */
#include "records/store_access.h"

static bool get_totals(struct ledger *ledger, struct adjustments_record *totals,
                       struct error *error)
{
    struct ledger_key key;
    struct bytes value;
    bool found;
    *totals = (struct adjustments_record){0};
    return ledger_load(ledger, ledger_key_meta(&key, LEDGER_META_ADJUSTMENTS), &value, &found,
                       error) &&
           (!found || adjustments_record_decode(value, totals, error));
}

bool ledger_get_adjustment(struct ledger *ledger, uint64_t number,
                           struct adjustment_record *adjustment, bool *found, bool *has_ended,
                           struct error *error)
{
    struct adjustments_record totals;
    struct ledger_key key;
    struct bytes value;
    if (!get_totals(ledger, &totals, error) ||
        !ledger_load(ledger, ledger_key_adjustment(&key, number), &value, found, error)) {
        return false;
    }
    /* Numbers are assigned in sequence. If a number has been assigned but has no record, its
     * adjustment is no longer pending. */
    *has_ended = !*found && number <= totals.last;
    return !*found || stored_adjustment_decode(&ledger->times, value, adjustment, error);
}

bool ledger_waiting_command(const struct adjustment_record *adjustment,
                            struct ledger_command *command, struct ledger_command_lines *lines,
                            struct error *error)
{
    if (adjustment->command.len != 0) {
        return ledger_command_decode(adjustment->command, command, lines, error) &&
               (ledger_command_row(command->kind) != NULL ||
                ledger_contradiction(error, "a pending adjustment has an unknown command"));
    }
    /* An adjustment from before ledger version 5 does not store its command. */
    *command = (struct ledger_command){
        .kind = adjustment->is_set ? LEDGER_SET_STOCK : LEDGER_ADJUST_STOCK,
        .sku = adjustment->sku,
        .warehouse = adjustment->warehouse,
        .import_id = adjustment->import_id,
    };
    return true;
}
