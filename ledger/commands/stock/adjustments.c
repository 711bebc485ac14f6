/*
 * adjustments.c - pending adjustments, ApproveAdjustment and RejectAdjustment.
 *
 * With the setting larger_adjustments_wait, a SetStock or AdjustStock above largest_adjustment is
 * stored and gets a number. When another person approves it, it is evaluated against the stock
 * level as it is then, and stays pending if it is refused. A SetStock applies the difference that
 * it would have made when it was requested, as a count does.
 *
 * A retry of the original request learns the outcome: its request record outlives the adjustment,
 * and is rewritten when the adjustment ends.
 */
#include "commands/stock/adjustments.h"

#include <inttypes.h>
#include <stdio.h>

#include "commands/command.h"
#include "commands/shared_ids.h"
#include "commands/stock/stock.h"
#include "records/store_access.h"

enum { LIFE_DAYS = LEDGER_ADJUSTMENT_LIFE_MS / SETTING_DAY_MS };

/* ---- records ---- */

struct totals_slot {
    bool found;
    struct hash128 hash; /* if found */
    struct adjustments_record record;
};

static struct totals_slot load_totals(struct ledger *ledger)
{
    struct totals_slot totals = {0};
    struct ledger_key key;
    struct bytes value;
    totals.found = ledger_get(ledger, ledger_key_meta(&key, LEDGER_META_ADJUSTMENTS), &value) &&
                   adjustments_record_decode(value, &totals.record, &ledger->error);
    if (totals.found) {
        totals.hash = ledger_record_hash(&key, value);
    }
    return totals;
}

static void save_totals(struct ledger *ledger, const struct totals_slot *totals)
{
    struct ledger_key key;
    struct buffer *value = ledger_value(ledger);
    adjustments_record_encode(value, &totals->record);
    ledger_put(ledger, ledger_key_meta(&key, LEDGER_META_ADJUSTMENTS),
               totals->found ? &totals->hash : NULL, buffer_bytes(value), NULL);
}

static struct adjustment_slot *load(struct ledger *ledger, uint64_t number)
{
    struct adjustment_slot *slot = &ledger->adjustment;
    struct ledger_key key;
    struct bytes value;
    slot->number = number;
    slot->found = ledger_get(ledger, ledger_key_adjustment(&key, number), &value);
    if (slot->found) {
        buffer_clear(&slot->bytes); /* the view ends at the next call on the store */
        buffer_append_bytes(&slot->bytes, value);
        slot->hash = ledger_record_hash(&key, value);
        slot->found =
            adjustment_record_decode(buffer_bytes(&slot->bytes), &slot->record, &ledger->error);
    }
    return slot;
}

/* ---- a new pending adjustment ---- */

enum ledger_verdict ledger_check_pending(struct ledger *ledger,
                                         const struct ledger_command *command,
                                         struct ledger_result *result)
{
    if (ledger->keeps_undo) {
        result->words = "the change exceeds the setting largest_adjustment, and a command in a "
                        "batch cannot wait for approval; send it separately";
    } else if (command->actor.len == 0) {
        result->words = "the change exceeds the setting largest_adjustment; set actor to submit it "
                        "for approval";
    } else if (load_totals(ledger).record.waiting >= LIMIT_WAITING_ADJUSTMENTS) {
        snprintf(ledger->words, sizeof ledger->words,
                 "the change exceeds the setting largest_adjustment, and %d adjustments are "
                 "already pending; approve or reject some first",
                 LIMIT_WAITING_ADJUSTMENTS);
        result->words = ledger->words;
    } else {
        return LEDGER_AWAITS_APPROVAL;
    }
    return LEDGER_LIMIT_EXCEEDED;
}

void ledger_add_pending(struct ledger *ledger, const struct ledger_command *command,
                        const struct stock_record *stock, int64_t change,
                        struct ledger_result *result)
{
    struct totals_slot totals = load_totals(ledger);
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
    totals.record.waiting++;
    result->adjustment = ++totals.record.last;
    ledger_explain_adjustment(ledger, &(struct request_record){0}, result);
    struct ledger_key key;
    ledger_key_adjustment(&key, result->adjustment);
    struct buffer *value = ledger_value(ledger);
    adjustment_record_encode(value, &record);
    ledger_put(ledger, &key, NULL, buffer_bytes(value), NULL);
    ledger_schedule_purge(ledger, LEDGER_KIND_ADJUSTMENT, ledger_key_bytes(&key), record.purge_ms);
    save_totals(ledger, &totals);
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

/* ---- its end ---- */

/* What retries of the original request are answered. */
struct outcome {
    enum ledger_verdict verdict;
    const struct stock_record *stock;       /* if approved */
    const struct ledger_command *rejection; /* if rejected */
};

static void answer_request(struct ledger *ledger, const struct adjustment_slot *slot,
                           struct outcome outcome)
{
    struct request_record request;
    struct ledger_key key;
    struct bytes value;
    if (ledger_failed(ledger) ||
        !shared_id_find_adjustment(ledger->store, slot->number, &slot->record, &key,
                                   &ledger->error) ||
        !ledger_get(ledger, &key, &value) ||
        !request_record_decode(value, &request, &ledger->failed, &ledger->error)) {
        ledger_inconsistent(ledger, "missing request record for adjustment %" PRIu64, slot->number);
        return;
    }
    struct hash128 before = ledger_record_hash(&key, value);
    request.verdict = outcome.verdict;
    if (outcome.stock != NULL) {
        request.has_stock = true;
        request.stock = *outcome.stock;
    } else if (outcome.rejection != NULL) {
        request.rejected_by = outcome.rejection->actor;
        request.rejected_why = outcome.rejection->reason;
    }
    struct buffer *encoded = ledger_value(ledger);
    request_record_encode(encoded, &request);
    ledger_put(ledger, &key, &before, buffer_bytes(encoded), NULL);
}

static void conclude(struct ledger *ledger, const struct adjustment_slot *slot,
                     struct outcome outcome)
{
    struct totals_slot totals = load_totals(ledger);
    struct ledger_key key;
    ledger_key_adjustment(&key, slot->number);
    struct ledger_key row;
    ledger_key_purge(&row, slot->record.purge_ms, LEDGER_KIND_ADJUSTMENT, ledger_key_bytes(&key));
    if (totals.record.waiting == 0) {
        ledger_inconsistent(
            ledger, "adjustment %" PRIu64 " is pending, but the number of pending adjustments is 0",
            slot->number);
        return;
    }
    totals.record.waiting--;
    answer_request(ledger, slot, outcome);
    ledger_remove(ledger, &key, slot->hash);
    ledger_remove_row(ledger, &row);
    save_totals(ledger, &totals);
}

void ledger_end_adjustment(struct ledger *ledger, int64_t when_ms, struct bytes id,
                           int64_t *bytes_left)
{
    uint64_t number = 0;
    const struct adjustment_slot *slot =
        ledger_key_read_adjustment(id, &number) ? load(ledger, number) : NULL;
    if (slot == NULL || !slot->found || slot->record.purge_ms != when_ms) {
        ledger_inconsistent(
            ledger, "a purge row does not match the purge time of adjustment %" PRIu64, number);
        return;
    }
    *bytes_left -= (int64_t)slot->bytes.len;
    if (*bytes_left >= 0) {
        conclude(ledger, slot, (struct outcome){.verdict = LEDGER_NOT_APPROVED});
    }
}

/* ---- the commands ---- */

static enum ledger_verdict check_exists(const struct adjustment_slot *slot,
                                        struct ledger_result *result)
{
    if (!slot->found) {
        result->words = "there is no pending adjustment with this number";
        return LEDGER_ADJUSTMENT_NOT_FOUND;
    }
    return LEDGER_OK;
}

struct approval {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    const struct adjustment_slot *slot;
    struct ledger_command requested; /* the SetStock or AdjustStock to execute */
};

/* Works out the quantity that an approved SetStock sets. */
static enum ledger_verdict check_set(struct approval *approval)
{
    const struct adjustment_record *record = &approval->slot->record;
    struct stock_slot stock;
    ledger_load_stock(approval->ledger, record->sku, record->warehouse, &stock);
    ledger_result_stock(approval->result, &approval->requested, &stock);
    if (record->version == 0 ? stock.found : record->version < stock.record.counted_version) {
        approval->result->words =
            "the stock level was set or counted after this adjustment was requested; "
            "reject it, and request it again if it is still needed";
        return LEDGER_COUNT_STALE;
    }
    int64_t on_hand = stock.record.on_hand + record->change;
    approval->requested.quantity = on_hand > 0 ? on_hand : 0;
    return on_hand > LIMIT_QUANTITY ? LEDGER_OVERFLOW : LEDGER_OK;
}

static enum ledger_verdict check_approval(struct approval *approval)
{
    const struct adjustment_record *record = &approval->slot->record;
    enum ledger_verdict verdict = check_exists(approval->slot, approval->result);
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    if (bytes_equal(approval->command->actor, record->actor)) {
        approval->result->words =
            "the requester cannot approve their own adjustment; another person must approve it";
        return LEDGER_NOT_APPROVED;
    }
    approval->requested = (struct ledger_command){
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
        .approved_by = approval->command->actor,
    };
    return record->is_set ? check_set(approval) : LEDGER_OK;
}

void ledger_execute_approve_adjustment(struct ledger *ledger, const struct ledger_command *command,
                                       struct ledger_result *result)
{
    struct approval approval = {.ledger = ledger,
                                .command = command,
                                .result = result,
                                .slot = load(ledger, command->adjustment)};
    result->verdict = check_approval(&approval);
    if (!ledger_should_apply(ledger, result)) {
        return;
    }
    /* The requested command has a check of its own. */
    if (approval.requested.kind == LEDGER_SET_STOCK) {
        ledger_execute_set_stock(ledger, &approval.requested, result);
    } else {
        ledger_execute_adjust_stock(ledger, &approval.requested, result);
    }
    if (ledger_should_apply(ledger, result)) {
        conclude(ledger, approval.slot,
                 (struct outcome){.verdict = LEDGER_OK, .stock = &result->stock});
    }
}

/* The requester may reject their own adjustment. */
void ledger_execute_reject_adjustment(struct ledger *ledger, const struct ledger_command *command,
                                      struct ledger_result *result)
{
    const struct adjustment_slot *slot = load(ledger, command->adjustment);
    result->verdict = check_exists(slot, result);
    if (ledger_should_apply(ledger, result)) {
        ledger_tell_rejected(ledger, &slot->record, command);
        conclude(ledger, slot,
                 (struct outcome){.verdict = LEDGER_NOT_APPROVED, .rejection = command});
    }
}
