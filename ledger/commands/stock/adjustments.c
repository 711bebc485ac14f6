/*
 * adjustments.c - pending adjustments, ApproveAdjustment and RejectAdjustment.
 *
 * With the setting larger_adjustments_wait, a SetStock or AdjustStock above largest_adjustment is
 * stored as a numbered pending adjustment. When another person approves it, the command is
 * evaluated against the current stock level. If that evaluation refuses it, it stays pending.
 *
 * An approved adjustment is an observation or a movement, dated at the time that it states or else
 * at the time of the request. A later observation ends a pending adjustment (observation.h). An
 * adjustment that was requested before ledger version 4 applies its difference at the time of
 * approval.
 *
 * A retry of the original request returns the outcome, because the request record outlives the
 * adjustment and is rewritten when the adjustment ends.
 */
#include "commands/stock/adjustments.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "commands/command.h"
#include "commands/shared_ids.h"
#include "records/store_access.h"

enum { LIFE_DAYS = LEDGER_APPROVAL_TIMEOUT_MS / SETTING_DAY_MS };

static const char SUPERSEDED[] =
    "the stock level was set or counted after this adjustment was requested, so the "
    "adjustment has ended; request it again if it is still needed";

/* ---- comparing actors ---- */

/* Reads the next character of a UTF-8 name, and returns it in lowercase if it is Latin, Greek or
 * Cyrillic. Characters longer than two bytes are read byte by byte. Locales are not used, because
 * all nodes must agree. */
static unsigned read_lowercase(struct reader *name)
{
    unsigned c = read_u8(name);
    if ((c & 0xe0) != 0xc0) {
        return c >= 'A' && c <= 'Z' ? c + 0x20 : c < 0x80 ? c : c << 16;
    }
    c = (c & 0x1f) << 6 | (read_u8(name) & 0x3fu);
    if ((c >= 0xc0 && c <= 0xde) || (c >= 0x391 && c <= 0x3ab) || (c >= 0x410 && c <= 0x42f)) {
        return c + 0x20;
    }
    if ((c >= 0x139 && c <= 0x148) || (c >= 0x179 && c <= 0x17e)) {
        return c + (c & 1);
    }
    return c >= 0x100 && c <= 0x177 ? c | 1 : c >= 0x400 && c <= 0x40f ? c + 0x50 : c;
}

static struct reader trim_spaces(struct bytes name)
{
    struct reader in = reader_of(name);
    while (in.next != in.end && in.next[0] == ' ') {
        in.next++;
    }
    while (in.next != in.end && in.end[-1] == ' ') {
        in.end--;
    }
    return in;
}

bool ledger_is_same_person(const struct ledger *ledger, const struct ledger_command *command,
                           struct bytes actor)
{
    if (command->authenticated || !ledger_has(ledger, FEATURE_NORMALIZED_ACTORS)) {
        return bytes_equal(command->actor, actor);
    }
    struct reader a = trim_spaces(command->actor);
    struct reader b = trim_spaces(actor);
    while (reader_left(&a) > 0 && reader_left(&b) > 0) {
        if (read_lowercase(&a) != read_lowercase(&b)) {
            return false;
        }
    }
    return reader_left(&a) == reader_left(&b);
}

/* ---- records ---- */

struct totals_slot {
    bool found;
    struct hash128 hash; /* valid if `found` */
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
    struct buffer *value = ledger_encode_buffer(ledger);
    adjustments_record_encode(value, &totals->record);
    ledger_put(ledger, ledger_key_meta(&key, LEDGER_META_ADJUSTMENTS),
               totals->found ? &totals->hash : NULL, buffer_bytes(value), NULL);
}

static struct adjustment_slot *load(struct ledger *ledger, uint64_t number)
{
    struct ledger_key key;
    struct bytes value;
    struct cache_entry entry = record_cache_entry(
        &ledger->cache, ledger_key_adjustment(&key, number), sizeof(struct adjustment_slot));
    struct adjustment_slot *slot = entry.slot;
    slot->number = number;
    if (entry.is_new && ledger_get_copy(ledger, &key, &value, &slot->hash)) {
        slot->stored_bytes = value.len;
        slot->found =
            stored_adjustment_decode(&ledger->times, value, &slot->record, &ledger->error);
    }
    return slot;
}

/* ---- a new pending adjustment ---- */

enum ledger_verdict ledger_check_pending(struct ledger *ledger,
                                         const struct ledger_command *command,
                                         struct ledger_result *result)
{
    if (ledger->undo.is_open) {
        result->message = "the change exceeds the setting largest_adjustment, and a command in a "
                          "batch cannot wait for approval; send it separately";
    } else if (command->actor.len == 0) {
        result->message =
            "the change exceeds the setting largest_adjustment; set actor to submit it "
            "for approval";
    } else if (load_totals(ledger).record.waiting >= LIMIT_WAITING_ADJUSTMENTS) {
        snprintf(ledger->message, sizeof ledger->message,
                 "the change exceeds the setting largest_adjustment, and %d adjustments are "
                 "already pending; approve or reject some first",
                 LIMIT_WAITING_ADJUSTMENTS);
        result->message = ledger->message;
    } else {
        return LEDGER_AWAITS_APPROVAL;
    }
    return LEDGER_LIMIT_EXCEEDED;
}

void ledger_add_pending(struct ledger *ledger, const struct ledger_command *command,
                        const struct stock_record *stock, int64_t change,
                        struct ledger_result *result)
{
    assert(command->actor.len != 0 && command->approved_by.len == 0 && !ledger->undo.is_open);
    struct totals_slot totals = load_totals(ledger);
    struct adjustment_record record = {
        .is_set = command->kind == LEDGER_SET_STOCK,
        .force = command->force,
        .sku = command->sku,
        .warehouse = ledger_warehouse(command->warehouse),
        .change = change,
        .on_hand = stock->on_hand,
        .version = stock->version,
        .asked_ms = ledger_now_ms(ledger),
        .purge_ms = ledger_retention_now_ms(ledger) + LEDGER_APPROVAL_TIMEOUT_MS,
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
    if (ledger_has(ledger, FEATURE_OBSERVATIONS)) {
        record.from = ledger_next_row(ledger);
        record.given_ms = record.is_set ? command->as_of_ms : command->occurred_at_ms;
        record.quantity = record.is_set ? command->quantity : 0;
        record.net_of = command_net_of(command);
        record.import_id = command->import_id;
        ledger_put_row(ledger, ledger_key_pending(&key, STOCK_KEY_OF(&record), result->adjustment));
        key_cache_invalidate(&ledger->pending_keys);
    }
    ledger_key_adjustment(&key, result->adjustment);
    struct buffer *value = ledger_encode_buffer(ledger);
    stored_adjustment_encode(&ledger->times, value, &record);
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
        snprintf(ledger->message, sizeof ledger->message,
                 "the change exceeds the setting largest_adjustment and has not been applied: "
                 "adjustment %" PRIu64
                 " is pending until another person approves it, for up to %d days",
                 result->adjustment, LIFE_DAYS);
        result->message = ledger->message;
    } else if (result->verdict == LEDGER_COUNT_STALE) {
        result->message = SUPERSEDED;
    } else if (result->verdict == LEDGER_NOT_APPROVED && by.len == 0) {
        snprintf(ledger->message, sizeof ledger->message,
                 "the adjustment expired because it was not approved within %d days", LIFE_DAYS);
        result->message = ledger->message;
    } else if (result->verdict == LEDGER_NOT_APPROVED) {
        snprintf(ledger->message, sizeof ledger->message,
                 "the adjustment was rejected by %.*s%s%.*s", (int)by.len, (const char *)by.data,
                 why.len != 0 ? ": " : "", (int)why.len, (const char *)why.data);
        result->message = ledger->message;
    }
}

/* ---- ending a pending adjustment ---- */

/* The result that is returned to retries of the original request. */
struct outcome {
    enum ledger_verdict verdict;
    const struct stock_record *stock;       /* NULL unless approved */
    const struct ledger_command *rejection; /* NULL unless rejected */
};

static void store_outcome(struct ledger *ledger, const struct adjustment_slot *slot,
                          struct outcome outcome)
{
    struct request_record request;
    struct ledger_key key;
    struct bytes value;
    if (ledger_failed(ledger) ||
        !shared_id_find_adjustment(ledger->store, slot->number, &slot->record, &key,
                                   &ledger->error) ||
        !ledger_get(ledger, &key, &value) ||
        !stored_request_decode(&ledger->times, value, &request, &ledger->failed, &ledger->error)) {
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
    struct buffer *encoded = ledger_encode_buffer(ledger);
    stored_request_encode(&ledger->times, encoded, &request);
    ledger_put(ledger, &key, &before, buffer_bytes(encoded), NULL);
}

/* Ends the adjustment's pending state and stores the outcome, but keeps the adjustment's record. */
static void close_pending(struct ledger *ledger, const struct adjustment_slot *slot,
                          struct outcome outcome)
{
    const struct adjustment_record *record = &slot->record;
    struct totals_slot totals = load_totals(ledger);
    struct ledger_key key;
    assert(slot->found && outcome.verdict != LEDGER_AWAITS_APPROVAL);
    if (totals.record.waiting == 0) {
        ledger_inconsistent(
            ledger, "adjustment %" PRIu64 " is pending, but the number of pending adjustments is 0",
            slot->number);
        return;
    }
    totals.record.waiting--;
    save_totals(ledger, &totals);
    store_outcome(ledger, slot, outcome);
    if (record->from.index != 0) {
        ledger_remove_row(ledger, ledger_key_pending(&key, STOCK_KEY_OF(record), slot->number));
    }
}

static void remove_adjustment(struct ledger *ledger, struct adjustment_slot *slot,
                              struct outcome outcome)
{
    struct ledger_key key;
    assert(slot->found);
    ledger_key_adjustment(&key, slot->number);
    struct ledger_key row;
    ledger_key_purge(&row, slot->record.purge_ms, LEDGER_KIND_ADJUSTMENT, ledger_key_bytes(&key));
    if (!slot->record.is_superseded) {
        close_pending(ledger, slot, outcome);
    }
    ledger_remove(ledger, &key, slot->hash);
    ledger_remove_row(ledger, &row);
    slot->found = false;
}

static bool collect_number(void *context, struct bytes key, struct bytes value)
{
    uint64_t number = 0; /* adjustment numbers start at 1 */
    (void)value;
    (void)ledger_key_read_pending(key, &number);
    write_u64(context, number);
    return true;
}

static void supersede(struct ledger *ledger, struct adjustment_slot *slot, struct bytes actor)
{
    const struct ledger_command rejection = {.actor = actor,
                                             .reason = BYTES_LITERAL("COUNT_STALE")};
    struct ledger_key key;
    ledger_record_rejection(ledger, &slot->record, &rejection);
    close_pending(ledger, slot, (struct outcome){.verdict = LEDGER_COUNT_STALE});
    slot->record.is_superseded = true;
    struct buffer *value = ledger_encode_buffer(ledger);
    stored_adjustment_encode(&ledger->times, value, &slot->record);
    ledger_put(ledger, ledger_key_adjustment(&key, slot->number), &slot->hash, buffer_bytes(value),
               &slot->hash);
}

void ledger_supersede_pending(struct ledger *ledger, const struct stock_slot *level,
                              int64_t time_ms, bool only_feed_rows,
                              const struct ledger_command *command)
{
    struct buffer numbers = {0};
    struct ledger_key first;
    struct ledger_key end;
    if (!key_cache_has_prefix(ledger, &ledger->pending_keys, LEDGER_KIND_PENDING,
                              ledger_key_bytes(ledger_key_stock(&first, level->key)))) {
        return;
    }
    ledger_key_pending(&first, level->key, 0);
    ledger_key_pending(&end, level->key, UINT64_MAX);
    ledger_scan(ledger, LEDGER_KIND_PENDING, ledger_key_bytes(&first), ledger_key_bytes(&end),
                collect_number, &numbers);
    for (struct reader in = reader_of(buffer_bytes(&numbers)); reader_left(&in) > 0;) {
        struct adjustment_slot *slot = load(ledger, read_u64(&in));
        const struct adjustment_record *record = &slot->record;
        ledger_touch(ledger, 1);
        if (!slot->found) {
            ledger_inconsistent(ledger, "pending adjustment %" PRIu64 " is missing", slot->number);
            break;
        }
        /* If the times are equal, the command that was requested later wins. */
        bool is_older = adjustment_time_ms(record) < time_ms ||
                        (adjustment_time_ms(record) == time_ms &&
                         (command->adjustment == 0 || slot->number < command->adjustment));
        if (is_older &&
            (!only_feed_rows || (record->given_ms != 0 && record->import_id.len != 0))) {
            supersede(ledger, slot, command->actor);
        }
    }
    buffer_free(&numbers);
}

void ledger_expire_adjustment(struct ledger *ledger, int64_t when_ms, struct bytes id,
                              int64_t *bytes_left)
{
    uint64_t number = 0;
    struct adjustment_slot *slot =
        ledger_key_read_adjustment(id, &number) ? load(ledger, number) : NULL;
    if (slot == NULL || !slot->found || slot->record.purge_ms != when_ms) {
        ledger_inconsistent(
            ledger, "a purge row does not match the purge time of adjustment %" PRIu64, number);
        return;
    }
    *bytes_left -= (int64_t)slot->stored_bytes;
    if (*bytes_left >= 0) {
        remove_adjustment(ledger, slot, (struct outcome){.verdict = LEDGER_NOT_APPROVED});
    }
}

/* ---- the commands ---- */

static enum ledger_verdict check_is_pending(const struct adjustment_slot *slot,
                                            struct ledger_result *result)
{
    if (!slot->found) {
        result->message = "there is no pending adjustment with this number";
        return LEDGER_ADJUSTMENT_NOT_FOUND;
    }
    if (slot->record.is_superseded) {
        result->message = SUPERSEDED;
        return LEDGER_COUNT_STALE;
    }
    return LEDGER_OK;
}

struct approval {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    struct adjustment_slot *slot;
    struct ledger_command requested; /* the SetStock or AdjustStock to execute */
    struct observation observation;  /* used only for a SetStock */
};

static const struct stock_slot *load_and_report_stock(struct approval *approval)
{
    const struct adjustment_record *record = &approval->slot->record;
    const struct ledger_command requested = {.sku = record->sku, .warehouse = record->warehouse};
    const struct stock_slot *level = ledger_load_stock(approval->ledger, STOCK_KEY_OF(record));
    ledger_result_stock(approval->result, &requested, level);
    return level;
}

/* Computes the difference that an approved SetStock makes, allowing for the corrections and late
 * movements that were booked since it was requested. */
static enum ledger_verdict check_set(struct approval *approval)
{
    const struct adjustment_record *record = &approval->slot->record;
    struct observation *observation = &approval->observation;
    const struct stock_slot *level = load_and_report_stock(approval);
    assert(record->is_set && !record->is_superseded);
    observation->difference = record->change;
    if (record->from.index != 0) {
        const struct dated_range range = {
            .from = record->from, .time_ms = adjustment_time_ms(record), .net_of = record->net_of};
        struct dated_sums sums;
        approval->result->message = ledger_sum_dated(approval->ledger, level, range, &sums);
        observation->time_ms = range.time_ms;
        observation->difference -= sums.net;
        return approval->result->message == NULL ? LEDGER_OK : LEDGER_TIME_OUT_OF_RANGE;
    }
    if (record->version == 0 ? level->found : record->version < level->record.counted_version) {
        approval->result->message =
            "the stock level was set or counted after this adjustment was requested; "
            "reject it, and request it again if it is still needed";
        return LEDGER_COUNT_STALE;
    }
    observation->time_ms = ledger_now_ms(approval->ledger);
    observation->difference = observation_correction(observation, &level->record);
    return LEDGER_OK;
}

static enum ledger_verdict check_approval(struct approval *approval)
{
    const struct adjustment_record *record = &approval->slot->record;
    enum ledger_verdict verdict = check_is_pending(approval->slot, approval->result);
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    if (ledger_is_same_person(approval->ledger, approval->command, record->actor)) {
        approval->result->message =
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
        .quantity = record->is_set ? record->quantity : record->change,
        .force = record->force,
        .as_of_ms = record->is_set ? record->given_ms : 0,
        .net_of_confirmed = (record->net_of & NET_OF_CONFIRMED) != 0,
        .net_of_unsellable = (record->net_of & NET_OF_UNSELLABLE) != 0,
        .import_id = record->import_id,
        .occurred_at_ms =
            !record->is_set && record->given_ms < record->asked_ms ? record->given_ms : 0,
        .pending_since_ms =
            !record->is_set && record->from.index != 0 ? adjustment_time_ms(record) : 0,
        .adjustment = record->from.index != 0 ? approval->slot->number : 0,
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
        if (approval.slot->found && approval.slot->record.is_superseded) {
            load_and_report_stock(&approval);
        }
        return;
    }
    /* The requested command runs its own checks, and may still be refused. */
    if (approval.requested.kind == LEDGER_SET_STOCK) {
        ledger_set_stock(ledger, &approval.requested, &approval.observation, result);
    } else {
        ledger_execute_adjust_stock(ledger, &approval.requested, result);
    }
    if (ledger_should_apply(ledger, result)) {
        remove_adjustment(ledger, approval.slot,
                          (struct outcome){.verdict = LEDGER_OK, .stock = &result->stock});
    }
}

/* The requester may reject their own adjustment. */
void ledger_execute_reject_adjustment(struct ledger *ledger, const struct ledger_command *command,
                                      struct ledger_result *result)
{
    struct adjustment_slot *slot = load(ledger, command->adjustment);
    result->verdict = check_is_pending(slot, result);
    if (ledger_should_apply(ledger, result)) {
        ledger_record_rejection(ledger, &slot->record, command);
        remove_adjustment(ledger, slot,
                          (struct outcome){.verdict = LEDGER_NOT_APPROVED, .rejection = command});
    }
}
