/*
 * adjustments.c - a SetStock or AdjustStock that changes a stock by more than the setting
 * largest_adjustment allows can wait for a second person, with larger_adjustments_wait:
 * ApproveAdjustment, RejectAdjustment.
 *
 * The happy path: what is asked for is kept, with who asked and why, and gets a number. Another
 * person approves it, and it is done then, judged by the stock as it is then: both names stand in
 * its history. A SetStock adds the difference that it would have made when it was asked for, as a
 * count does, so that what was sold and moved since is no difference. Less than nothing there can't
 * be: then 0 is left.
 *
 * Each state has its answer for who sends the first request again: the record of that request is
 * written anew when somebody decides, and when the time is over. It is kept for longer than the
 * adjustment can wait.
 *
 * Refusals: who has asked can't approve it; the stock has been corrected since by other means
 * (COUNT_STALE); all that the command itself can be refused for. It waits on then.
 */
#include "machine.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/limits.h"
#include "commands/shared_ids.h"

enum { LIFE_DAYS = LEDGER_ADJUSTMENT_LIFE_MS / SETTING_DAY_MS };

/* ---- records ---- */

struct all_slot {
    bool found;
    struct hash128 hash; /* if found */
    struct adjustments_record record;
};

static bool load_all(struct ledger *ledger, struct all_slot *all, struct error *error)
{
    struct ledger_key key;
    ledger_key_meta(&key, LEDGER_META_ADJUSTMENTS);
    struct bytes value;
    *all = (struct all_slot){0};
    if (!ledger_load(ledger, &key, &value, &all->found, error)) {
        return false;
    }
    if (all->found) {
        all->hash = ledger_record_hash(&key, value);
    }
    return !all->found || adjustments_record_decode(value, &all->record, error);
}

static bool save_all(struct ledger *ledger, const struct all_slot *all, struct error *error)
{
    struct ledger_key key;
    ledger_key_meta(&key, LEDGER_META_ADJUSTMENTS);
    struct buffer *value = ledger_value(ledger);
    adjustments_record_encode(value, &all->record);
    return ledger_put(ledger, &key, all->found ? &all->hash : NULL, buffer_bytes(value), NULL,
                      error);
}

/* Into ledger->adjustment. */
static bool load(struct ledger *ledger, uint64_t number, struct error *error)
{
    struct adjustment_slot *slot = &ledger->adjustment;
    struct ledger_key key;
    ledger_key_adjustment(&key, number);
    struct bytes value;
    slot->number = number;
    slot->record = (struct adjustment_record){0};
    if (!ledger_load(ledger, &key, &value, &slot->found, error)) {
        return false;
    }
    if (!slot->found) {
        return true;
    }
    buffer_clear(&slot->bytes); /* the view ends at the next call of the store */
    buffer_append_bytes(&slot->bytes, value);
    value = buffer_bytes(&slot->bytes);
    slot->hash = ledger_record_hash(&key, value);
    return adjustment_record_decode(value, &slot->record, error);
}

/* ---- it begins to wait ---- */

/* Why it can't; NULL: it can. */
static const char *obstacle(struct ledger *ledger, const struct ledger_command *command,
                            const struct all_slot *all)
{
    if (ledger->keeps_undo) {
        return "the change exceeds the setting largest_adjustment, and a command in a batch cannot "
               "wait for approval; send it separately";
    }
    if (command->actor.len == 0) {
        return "the change exceeds the setting largest_adjustment; set actor to submit it for "
               "approval";
    }
    if (all->record.waiting >= LIMIT_WAITING_ADJUSTMENTS) {
        snprintf(ledger->words, sizeof ledger->words,
                 "the change exceeds the setting largest_adjustment, and %d adjustments are "
                 "already pending; approve or reject some first",
                 LIMIT_WAITING_ADJUSTMENTS);
        return ledger->words;
    }
    return NULL;
}

bool ledger_await_approval(struct ledger *ledger, const struct ledger_command *command,
                           const struct stock_record *stock, int64_t change,
                           struct ledger_result *result, struct error *error)
{
    struct all_slot all;
    if (!load_all(ledger, &all, error)) {
        return false;
    }
    result->words = obstacle(ledger, command, &all);
    if (result->words != NULL) {
        result->verdict = LEDGER_LIMIT_EXCEEDED;
        return true;
    }
    const struct adjustment_record record = {
        .is_set = command->kind == LEDGER_SET_STOCK,
        .force = command->force,
        .sku = command->sku,
        .warehouse = ledger_warehouse(command->warehouse),
        .change = change,
        .on_hand = stock->on_hand,
        .version = stock->version,
        .asked_ms = ledger_now_ms(ledger),
        .purge_ms = ledger_now_ms(ledger) + LEDGER_ADJUSTMENT_LIFE_MS,
        .request_id = command->request_id,
        .actor = command->actor,
        .reason = command->reason,
        .remark = command->remark,
        .trace_id = command->trace_id,
    };
    all.record.last++;
    all.record.waiting++;
    result->verdict = LEDGER_AWAITS_APPROVAL;
    result->adjustment = all.record.last;
    ledger_explain_adjustment(ledger, &(struct request_record){0}, result);
    struct ledger_key key;
    ledger_key_adjustment(&key, all.record.last);
    struct buffer *value = ledger_value(ledger);
    adjustment_record_encode(value, &record);
    return ledger_put(ledger, &key, NULL, buffer_bytes(value), NULL, error) &&
           ledger_schedule_purge(ledger, LEDGER_KIND_ADJUSTMENT, ledger_key_bytes(&key),
                                 record.purge_ms, error) &&
           save_all(ledger, &all, error);
}

void ledger_explain_adjustment(struct ledger *ledger, const struct request_record *request,
                               struct ledger_result *result)
{
    struct bytes by = request->rejected_by;
    struct bytes why = request->rejected_why;
    if (result->adjustment == 0) {
        return;
    }
    if (result->verdict == LEDGER_AWAITS_APPROVAL) {
        snprintf(ledger->words, sizeof ledger->words,
                 "the change exceeds the setting largest_adjustment and has not been applied: "
                 "adjustment %" PRIu64
                 " is pending until another person approves it, for up to %d days",
                 result->adjustment, LIFE_DAYS);
        result->words = ledger->words;
    } else if (result->verdict == LEDGER_NOT_APPROVED && by.len == 0) {
        snprintf(ledger->words, sizeof ledger->words,
                 "the adjustment expired because it was not approved within %d days", LIFE_DAYS);
        result->words = ledger->words;
    } else if (result->verdict == LEDGER_NOT_APPROVED) {
        snprintf(ledger->words, sizeof ledger->words, "the adjustment was rejected by %.*s%s%.*s",
                 (int)by.len, (const char *)by.data, why.len != 0 ? ": " : "", (int)why.len,
                 (const char *)why.data);
        result->words = ledger->words;
    }
}

/* ---- it waits no more ---- */

/* What who asks again is told from now on. `stock`: as it became; NULL: it was not approved, and
 * `by` has turned it down, unless it is NULL, too. */
static bool answer_request(struct ledger *ledger, const struct stock_record *stock,
                           const struct ledger_command *by, struct error *error)
{
    const struct adjustment_slot *slot = &ledger->adjustment;
    struct request_record request;
    struct ledger_key key;
    struct bytes value;
    bool found;
    if (!shared_id_find_adjustment(ledger->store, slot->number, &slot->record, &key, error) ||
        !ledger_load(ledger, &key, &value, &found, error)) {
        return false;
    }
    if (!found) {
        return ledger_contradiction(error, "missing request record for adjustment %" PRIu64,
                                    slot->number);
    }
    struct hash128 before = ledger_record_hash(&key, value);
    if (!request_record_decode(value, &request, &ledger->failed, error)) {
        return false;
    }
    request.verdict = stock != NULL ? LEDGER_OK : LEDGER_NOT_APPROVED;
    if (stock != NULL) {
        request.has_stock = true;
        request.stock = *stock;
    } else if (by != NULL) {
        request.rejected_by = by->actor;
        request.rejected_why = by->reason;
    }
    struct buffer *encoded = ledger_value(ledger);
    request_record_encode(encoded, &request);
    return ledger_put(ledger, &key, &before, buffer_bytes(encoded), NULL, error);
}

static bool conclude(struct ledger *ledger, const struct stock_record *stock,
                     const struct ledger_command *by, struct error *error)
{
    const struct adjustment_slot *slot = &ledger->adjustment;
    struct all_slot all;
    struct ledger_key key;
    ledger_key_adjustment(&key, slot->number);
    struct ledger_key row;
    ledger_key_purge(&row, slot->record.purge_ms, LEDGER_KIND_ADJUSTMENT, ledger_key_bytes(&key));
    if (!load_all(ledger, &all, error)) {
        return false;
    }
    if (all.record.waiting == 0) {
        return ledger_contradiction(
            error, "adjustment %" PRIu64 " is pending, but the number of pending adjustments is 0",
            slot->number);
    }
    all.record.waiting--;
    return answer_request(ledger, stock, by, error) &&
           ledger_remove(ledger, &key, slot->hash, error) &&
           ledger_remove_row(ledger, &row, error) && save_all(ledger, &all, error);
}

bool ledger_end_adjustment(struct ledger *ledger, int64_t when_ms, struct bytes id,
                           int64_t *bytes_left, struct error *error)
{
    const struct adjustment_slot *slot = &ledger->adjustment;
    uint64_t number;
    if (!ledger_key_read_adjustment(id, &number)) {
        return ledger_contradiction(error, "a purge row has an invalid adjustment number");
    }
    if (!load(ledger, number, error)) {
        return false;
    }
    if (!slot->found || slot->record.purge_ms != when_ms) {
        return ledger_contradiction(
            error, "a purge row does not match the purge time of adjustment %" PRIu64, number);
    }
    *bytes_left -= (int64_t)slot->bytes.len;
    return *bytes_left < 0 || conclude(ledger, NULL, NULL, error);
}

/* ---- the commands ---- */

/* False: it does not wait, and the result says so. */
static bool waits(const struct ledger *ledger, struct ledger_result *result)
{
    if (!ledger->adjustment.found) {
        result->verdict = LEDGER_ADJUSTMENT_NOT_FOUND;
        result->words = "there is no pending adjustment with this number";
    }
    return ledger->adjustment.found;
}

/* Has somebody else said since how many there are? */
static bool is_stale(const struct adjustment_record *record, const struct stock_slot *stock)
{
    return record->version == 0 ? stock->found : record->version < stock->record.counted_version;
}

/* What a SetStock sets the stock to by now. False: it can't be set, and the result says why. */
static bool set_anew(const struct adjustment_record *record, const struct stock_slot *stock,
                     int64_t *on_hand, struct ledger_result *result)
{
    *on_hand = stock->record.on_hand + record->change;
    *on_hand = *on_hand > 0 ? *on_hand : 0;
    if (is_stale(record, stock)) {
        result->verdict = LEDGER_COUNT_STALE;
        result->words = "the stock level was set or counted after this adjustment was requested; "
                        "reject it, and request it again if it is still needed";
    } else if (*on_hand > LIMIT_QUANTITY) {
        result->verdict = LEDGER_OVERFLOW;
    }
    return result->verdict == LEDGER_VERDICT_UNSPECIFIED;
}

/* Does what ledger->adjustment asks for. */
static bool execute(struct ledger *ledger, struct bytes approved_by, struct ledger_result *result,
                    struct error *error)
{
    const struct adjustment_record *record = &ledger->adjustment.record;
    struct ledger_command asked = {
        .kind = record->is_set ? LEDGER_SET_STOCK : LEDGER_ADJUST_STOCK,
        .request_id = record->request_id,
        .actor = record->actor,
        .reason = record->reason,
        .remark = record->remark,
        .trace_id = record->trace_id,
        .sku = record->sku,
        .warehouse = record->warehouse,
        .quantity = record->change,
        .force = record->force,
        .approved_by = approved_by,
    };
    if (!record->is_set) {
        return ledger_adjust_stock(ledger, &asked, result, error);
    }
    struct stock_slot stock;
    if (!ledger_load_stock(ledger, record->sku, record->warehouse, &stock, error)) {
        return false;
    }
    if (!set_anew(record, &stock, &asked.quantity, result)) {
        ledger_result_stock(result, &asked, &stock);
        return true;
    }
    return ledger_set_stock(ledger, &asked, result, error);
}

bool ledger_approve_adjustment(struct ledger *ledger, const struct ledger_command *command,
                               struct ledger_result *result, struct error *error)
{
    if (!load(ledger, command->adjustment, error)) {
        return false;
    }
    if (!waits(ledger, result)) {
        return true;
    }
    if (bytes_equal(command->actor, ledger->adjustment.record.actor)) {
        result->verdict = LEDGER_NOT_APPROVED;
        result->words =
            "the requester cannot approve their own adjustment; another person must approve it";
        return true;
    }
    return execute(ledger, command->actor, result, error) &&
           (result->verdict != LEDGER_OK || conclude(ledger, &result->stock, command, error));
}

/* Who has asked may do this, too. */
bool ledger_reject_adjustment(struct ledger *ledger, const struct ledger_command *command,
                              struct ledger_result *result, struct error *error)
{
    if (!load(ledger, command->adjustment, error)) {
        return false;
    }
    if (!waits(ledger, result)) {
        return true;
    }
    result->verdict = LEDGER_OK;
    return ledger_tell_rejected(ledger, &ledger->adjustment.record, command, error) &&
           conclude(ledger, NULL, command, error);
}

OLD_STYLE_COMMAND(approve_adjustment)
OLD_STYLE_COMMAND(reject_adjustment)
