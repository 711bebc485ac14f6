/*
 * audit_adjustments.c - audits pending adjustments, which are stock changes that await approval. It
 * checks that:
 * - there are as many as the stored total says;
 * - no adjustment's sequence number exceeds the last one assigned;
 * - each adjustment has a matching request record.
 */
#include <inttypes.h>
#include <stdio.h>

#include "audit_run.h"
#include "commands/shared_ids.h"

/* Checks that the request that created the adjustment has a record, which names this adjustment
 * and has the verdict LEDGER_AWAITS_APPROVAL. */
static bool check_request(struct audit_run *run, uint64_t number,
                          const struct adjustment_record *adjustment, struct error *error)
{
    struct ledger_key key;
    if (!shared_id_find_adjustment(run->store, number, adjustment, &key, error)) {
        return false;
    }
    struct request_record request;
    struct error why;
    struct bytes value;
    enum store_result result = run->store.ops->get(run->store.store, LEDGER_KIND_REQUEST,
                                                   ledger_key_bytes(&key), &value, error);
    if (result == STORE_FOUND &&
        (!request_record_decode(value, &request, &run->failed_lines, &why) ||
         request.adjustment != number || request.verdict != LEDGER_AWAITS_APPROVAL)) {
        audit_violation(run, "adjustment %" PRIu64 " is pending, but its request record disagrees",
                        number);
    } else if (result == STORE_ABSENT) {
        audit_violation(run, "adjustment %" PRIu64 " is pending, but its request record is missing",
                        number);
    }
    return result != STORE_ERROR;
}

bool audit_adjustment(struct audit_run *run, struct bytes key, struct bytes value,
                      struct error *error)
{
    struct adjustment_record adjustment;
    struct error why;
    uint64_t number;
    if (!ledger_key_read_adjustment(key, &number)) {
        audit_violation(run, "invalid adjustment key (%zu bytes)", key.len);
        return true;
    }
    if (!adjustment_record_decode(value, &adjustment, &why)) {
        audit_violation(run, "adjustment %" PRIu64 ": %s", number, why.text);
        return true;
    }
    if (number > run->adjustments.last) {
        audit_violation(
            run, "adjustment %" PRIu64 " is pending, but the last number assigned is %" PRIu64,
            number, run->adjustments.last);
    }
    /* adjustment.version is the stock level's version. It is 0 if the stock level did not exist, in
     * which case the adjustment would create it. */
    if (adjustment.version != 0 &&
        !audit_refer_to_level(run, STOCK_KEY_OF(&adjustment), (struct level_units){0})) {
        audit_violation(run, "adjustment %" PRIu64 " refers to a missing stock level", number);
    }
    struct ledger_command_lines lines = {0};
    struct ledger_command command;
    if (adjustment.command.len != 0 &&
        !ledger_command_decode(adjustment.command, &command, &lines, &why)) {
        audit_violation(run, "the command of adjustment %" PRIu64 ": %s", number, why.text);
    }
    ledger_command_lines_free(&lines);
    char id[32];
    int length = snprintf(id, sizeof id, "adjustment %" PRIu64, number);
    struct ledger_key row;
    ledger_key_purge(&row, adjustment.purge_ms, LEDGER_KIND_ADJUSTMENT, key);
    struct bytes name = bytes_of(id, (size_t)length);
    run->records_to_purge++;
    if (!audit_due_row(run, &row, "the purge row", name, error)) {
        return false;
    }
    /* A superseded adjustment is no longer pending. It stays until it is purged, but is not
     * counted and has no index row. */
    if (adjustment.is_superseded) {
        return true;
    }
    run->adjustments_found++;
    /* Adjustments are indexed by stock level from ledger version 4 on. The same version introduced
     * `from`, a position in the history, so only indexed adjustments have it. */
    bool is_indexed = adjustment.from.index != 0;
    if (is_indexed) {
        run->adjustments_indexed++;
    }
    ledger_key_pending(&row, STOCK_KEY_OF(&adjustment), number);
    return (!is_indexed || audit_row(run, &row, "the index row", name, error)) &&
           check_request(run, number, &adjustment, error);
}

/* Counts an index row without checking it. audit_adjustment looks up the row of each adjustment,
 * so there are no stray rows if the numbers of rows and adjustments are equal. */
bool audit_pending(struct audit_run *run, struct bytes, struct bytes, struct error *)
{
    run->pending_rows++;
    return true;
}
