/*
 * adjustments.c - stores pending adjustments, which are stock changes that wait for approval.
 * approval.c approves or rejects them.
 *
 * With the setting larger_adjustments_wait, a command that exceeds a limit (limits.h) is stored as
 * a numbered pending adjustment. It ends when it is approved or rejected, when it expires, when its
 * import is undone, or when a later observation (a SetStock or a physical count) supersedes it
 * (observation.h).
 *
 * The result of the original request is stored in a request record, which outlives the adjustment.
 * When the adjustment ends, its outcome is written to that record. A retry of the request therefore
 * returns the outcome.
 */
#include "commands/stock/adjustments.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "commands/command.h"
#include "commands/shared_ids.h"
#include "commands/stock/imports.h"
#include "commands/stock/retirement.h"
#include "records/store_access.h"

enum { LIFE_DAYS = LEDGER_APPROVAL_TIMEOUT_MS / SETTING_DAY_MS };

const char ADJUSTMENT_SUPERSEDED[] =
    "the stock level was set or counted after this adjustment was requested, or a newer "
    "observation of it is pending, so the adjustment has ended; request it again if it is still "
    "needed";

/* ---- records ---- */

/* The ledger-wide counters: the last adjustment number assigned, and how many adjustments are
 * pending. */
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

struct adjustment_slot *ledger_load_adjustment(struct ledger *ledger, uint64_t number)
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

bool ledger_adjustment_command(struct ledger *ledger, const struct adjustment_record *record,
                               struct ledger_command_lines *lines, struct ledger_command *command)
{
    struct error why;
    if (!ledger_command_decode(record->command, command, lines, &why)) {
        ledger_inconsistent(ledger, "the command of a pending adjustment is damaged: %s", why.text);
        return false;
    }
    return true;
}

/* ---- the index of pending adjustments ---- */

static bool collect_number(void *context, struct bytes key, struct bytes)
{
    uint64_t number = 0; /* adjustment numbers start at 1 */
    (void)ledger_key_read_pending(key, &number);
    write_u64(context, number);
    return true;
}

/* Lists the numbers of the stock level's pending adjustments. If `level` is NULL, lists those of
 * all stock levels. Adjustments from before ledger version 4 are not in the index, and are omitted.
 * The list lives in the record cache. */
static struct reader list_pending(struct ledger *ledger, const struct stock_key *level)
{
    struct buffer numbers = {0};
    struct ledger_key first;
    struct ledger_key end;
    if (level == NULL) {
        ledger_scan(ledger, LEDGER_KIND_PENDING, bytes_of(NULL, 0), bytes_of(NULL, 0),
                    collect_number, &numbers);
    } else {
        ledger_key_pending(&first, *level, 0);
        ledger_key_pending(&end, *level, UINT64_MAX);
        ledger_scan(ledger, LEDGER_KIND_PENDING, ledger_key_bytes(&first), ledger_key_bytes(&end),
                    collect_number, &numbers);
    }
    struct reader list = reader_of(record_cache_copy(&ledger->cache, buffer_bytes(&numbers)));
    buffer_free(&numbers);
    return list;
}

/* Loads the next adjustment of a list from list_pending. Returns NULL at the end of the list. */
static struct adjustment_slot *next_pending(struct ledger *ledger, struct reader *list)
{
    if (reader_left(list) == 0) {
        return NULL;
    }
    struct adjustment_slot *slot = ledger_load_adjustment(ledger, read_u64(list));
    ledger_touch(ledger, 1);
    if (!slot->found) {
        ledger_inconsistent(ledger, "pending adjustment %" PRIu64 " is missing", slot->number);
        return NULL;
    }
    return slot;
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
        snprintf(
            ledger->message, sizeof ledger->message,
            "the change is restricted by the setting largest_adjustment and has not been applied: "
            "adjustment %" PRIu64 " is pending until another person approves it, for up to %d days",
            result->adjustment, LIFE_DAYS);
        result->message = ledger->message;
    } else if (result->verdict == LEDGER_COUNT_STALE) {
        result->message = ADJUSTMENT_SUPERSEDED;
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

/* Reads the record of the request that created the adjustment, with its key and its stored value.
 * Returns false after a storage error. */
static bool load_request(struct ledger *ledger, const struct adjustment_slot *slot,
                         struct ledger_key *key, struct bytes *value,
                         struct request_record *request)
{
    if (ledger_failed(ledger) ||
        !shared_id_find_adjustment(ledger->store, slot->number, &slot->record, key,
                                   &ledger->error) ||
        !ledger_get(ledger, key, value) ||
        !stored_request_decode(&ledger->times, *value, request, &ledger->failed, &ledger->error)) {
        ledger_inconsistent(ledger, "missing request record for adjustment %" PRIu64, slot->number);
        return false;
    }
    return true;
}

bool ledger_was_retired_at_request(struct ledger *ledger, const struct adjustment_slot *slot)
{
    struct request_record request;
    struct ledger_key key;
    struct bytes value;
    return load_request(ledger, slot, &key, &value, &request) && request.has_stock &&
           request.stock.retired;
}

/* ---- ending a pending adjustment ---- */

static void store_outcome(struct ledger *ledger, const struct adjustment_slot *slot,
                          struct adjustment_outcome outcome)
{
    struct request_record request;
    struct ledger_key key;
    struct bytes value;
    if (!load_request(ledger, slot, &key, &value, &request)) {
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
                          struct adjustment_outcome outcome)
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
    if (record->from.index != 0) { /* adjustments from before ledger version 4 are not indexed */
        ledger_remove_row(ledger, ledger_key_pending(&key, STOCK_KEY_OF(record), slot->number));
    }
}

void ledger_remove_adjustment(struct ledger *ledger, struct adjustment_slot *slot,
                              struct adjustment_outcome outcome)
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

static void supersede(struct ledger *ledger, struct adjustment_slot *slot, struct bytes actor)
{
    const struct ledger_command rejection = {.actor = actor,
                                             .reason = BYTES_LITERAL("COUNT_STALE")};
    struct ledger_key key;
    ledger_record_rejection(ledger, &slot->record, &rejection);
    close_pending(ledger, slot, (struct adjustment_outcome){.verdict = LEDGER_COUNT_STALE});
    slot->record.is_superseded = true;
    struct buffer *value = ledger_encode_buffer(ledger);
    stored_adjustment_encode(&ledger->times, value, &slot->record);
    ledger_put(ledger, ledger_key_adjustment(&key, slot->number), &slot->hash, buffer_bytes(value),
               &slot->hash);
}

/* Returns whether a later observation supersedes the pending adjustment. That depends on the
 * command that is waiting:
 * - A SetStock is superseded. So is an AdjustStock without lots, which changes only the quantity.
 * - A MarkStock without a time is superseded, because its write-off may not have happened yet.
 * - All other commands stay pending, because they also change lots, damaged or inspection units, a
 *   transfer or an import. If approved, they are booked as movements that were reported late. */
static bool ends_with_observation(struct ledger *ledger, const struct adjustment_record *record)
{
    struct ledger_command_lines lines = {0};
    struct ledger_command command;
    if (record->is_set || record->command.len == 0) {
        return true;
    }
    bool ends = ledger_adjustment_command(ledger, record, &lines, &command) &&
                ((command.kind == LEDGER_ADJUST_STOCK && command.lots.len == 0) ||
                 (command.kind == LEDGER_MARK_STOCK && record->given_ms == 0));
    ledger_command_lines_free(&lines);
    return ends;
}

void ledger_supersede_pending(struct ledger *ledger, struct stock_slot *level, int64_t time_ms,
                              bool only_feed_rows, const struct ledger_command *command)
{
    struct reader list = list_pending(ledger, &level->key);
    for (struct adjustment_slot *slot; (slot = next_pending(ledger, &list)) != NULL;) {
        const struct adjustment_record *record = &slot->record;
        int64_t pending_ms = adjustment_time_ms(record);
        /* If the times are equal, the command that was requested later wins. */
        bool is_older = pending_ms < time_ms ||
                        (pending_ms == time_ms &&
                         (command->adjustment == 0 || slot->number < command->adjustment));
        bool is_feed_row = record->given_ms != 0 && record->import_id.len != 0;
        if (!is_older || (only_feed_rows && !is_feed_row) ||
            !ends_with_observation(ledger, record)) {
            continue;
        }
        if (level->record.observed.import != 0) {
            ledger_note_stale_report(ledger, level, pending_ms);
        }
        supersede(ledger, slot, command->actor);
    }
}

uint32_t ledger_withdraw_pending(struct ledger *ledger, struct bytes import_id, bool only_count)
{
    uint32_t count = 0;
    struct reader list = list_pending(ledger, NULL);
    for (struct adjustment_slot *slot; (slot = next_pending(ledger, &list)) != NULL;) {
        if (!slot->record.is_set || !bytes_equal(slot->record.import_id, import_id)) {
            continue;
        }
        count++;
        if (!only_count) {
            const struct ledger_command rejection = {.reason = BYTES_LITERAL("IMPORT_UNDONE"),
                                                     .import_id = import_id};
            ledger_record_rejection(ledger, &slot->record, &rejection);
            ledger_remove_adjustment(ledger, slot,
                                     (struct adjustment_outcome){.verdict = LEDGER_IMPORT_UNDONE});
        }
    }
    return count;
}

void ledger_expire_adjustment(struct ledger *ledger, int64_t when_ms, struct bytes id,
                              int64_t *bytes_left)
{
    uint64_t number = 0;
    struct adjustment_slot *slot =
        ledger_key_read_adjustment(id, &number) ? ledger_load_adjustment(ledger, number) : NULL;
    if (slot == NULL || !slot->found || slot->record.purge_ms != when_ms) {
        ledger_inconsistent(
            ledger, "a purge row does not match the purge time of adjustment %" PRIu64, number);
        return;
    }
    *bytes_left -= (int64_t)slot->stored_bytes;
    if (*bytes_left >= 0) {
        ledger_remove_adjustment(ledger, slot,
                                 (struct adjustment_outcome){.verdict = LEDGER_NOT_APPROVED});
    }
}

/* ---- a new pending adjustment ---- */

static bool replaces_pending_observations(const struct ledger *ledger,
                                          const struct ledger_command *command)
{
    return command->kind == LEDGER_SET_STOCK && ledger_has(ledger, FEATURE_LIMITS_BY_EFFECT);
}

int64_t ledger_pending_observation_ms(struct ledger *ledger, struct stock_key level)
{
    int64_t newest_ms = 0;
    struct reader list = list_pending(ledger, &level);
    for (const struct adjustment_slot *slot; (slot = next_pending(ledger, &list)) != NULL;) {
        if (slot->record.is_set) {
            newest_ms = larger(newest_ms, adjustment_time_ms(&slot->record));
        }
    }
    return newest_ms;
}

/* Returns the encoded command. The record cache owns the bytes. */
static struct bytes encode_command(struct ledger *ledger, const struct ledger_command *command)
{
    struct buffer *encoded = ledger_encode_buffer(ledger);
    ledger_command_encode(encoded, command);
    return record_cache_copy(&ledger->cache, buffer_bytes(encoded));
}

enum ledger_verdict ledger_check_pending(struct ledger *ledger,
                                         const struct ledger_command *command,
                                         struct ledger_result *result)
{
    int64_t pending_ms = replaces_pending_observations(ledger, command)
                             ? ledger_pending_observation_ms(ledger, command_stock_key(command))
                             : 0;
    if (ledger->is_in_batch) {
        result->message =
            "the change is restricted by the setting largest_adjustment, and a command in a "
            "batch cannot wait for approval; send it separately";
    } else if (command->actor.len == 0) {
        result->message =
            "the change is restricted by the setting largest_adjustment; set actor to submit it "
            "for approval";
    } else if (pending_ms > ledger_time_or_now(ledger, command->as_of_ms)) {
        result->message = "a newer observation of the stock level is waiting for approval, so "
                          "this one changes nothing";
        return LEDGER_COUNT_STALE;
    } else if (pending_ms == 0 && load_totals(ledger).record.waiting >= LIMIT_WAITING_ADJUSTMENTS) {
        snprintf(
            ledger->message, sizeof ledger->message,
            "the change is restricted by the setting largest_adjustment, and %d adjustments are "
            "already pending; approve or reject some first",
            LIMIT_WAITING_ADJUSTMENTS);
        result->message = ledger->message;
    } else if (encode_command(ledger, command).len > LIMIT_WAITING_COMMAND_BYTES) {
        result->message =
            "the change is restricted by the setting largest_adjustment, and the command has "
            "too many lines to wait for approval; send fewer lines at a time";
    } else {
        return LEDGER_AWAITS_APPROVAL;
    }
    return LEDGER_LIMIT_EXCEEDED;
}

static void replace_pending_observations(struct ledger *ledger,
                                         const struct ledger_command *command,
                                         struct stock_slot *level)
{
    struct reader list = list_pending(ledger, &level->key);
    for (struct adjustment_slot *slot; (slot = next_pending(ledger, &list)) != NULL;) {
        if (slot->record.is_set) {
            ledger_note_stale_report(ledger, level, adjustment_time_ms(&slot->record));
            supersede(ledger, slot, command->actor);
        }
    }
}

static struct adjustment_record record_of(struct ledger *ledger,
                                          const struct ledger_command *command,
                                          const struct stock_slot *level, int64_t change)
{
    struct adjustment_record record = {
        .is_set = command->kind == LEDGER_SET_STOCK,
        .force = command->force,
        .sku = level->key.sku,
        .warehouse = level->key.warehouse,
        .change = clamp(change, -LIMIT_QUANTITY, LIMIT_QUANTITY),
        .on_hand = level->record.on_hand,
        .version = level->record.version,
        .asked_ms = ledger_now_ms(ledger),
        .purge_ms = ledger_retention_now_ms(ledger) + LEDGER_APPROVAL_TIMEOUT_MS,
        .request_id = command->request_id,
        .actor = command->actor,
        .reason = command->reason,
        .remark = command->remark,
        .trace_id = command->trace_id,
    };
    if (ledger_has(ledger, FEATURE_OBSERVATIONS)) {
        record.from = ledger_next_row(ledger);
        record.given_ms = record.is_set ? command->as_of_ms : command->occurred_at_ms;
        record.quantity = record.is_set ? larger(command->quantity, 0) : 0;
        record.net_of = command_net_of(command);
        record.import_id = command->import_id;
    }
    if (ledger_has(ledger, FEATURE_LIMITS_BY_EFFECT)) {
        record.command = encode_command(ledger, command);
        record.orders_until_ms = command->orders_until_ms;
    }
    record.keeps_retirement = record.is_set && ledger_has(ledger, FEATURE_EXPLICIT_REACTIVATION) &&
                              !ledger_ends_retirement(ledger, command, level);
    return record;
}

void ledger_add_pending(struct ledger *ledger, const struct ledger_command *command,
                        struct stock_slot *level, int64_t change, struct ledger_result *result)
{
    assert(command->actor.len != 0 && command->approved_by.len == 0 && !ledger->is_in_batch);
    if (replaces_pending_observations(ledger, command)) {
        replace_pending_observations(ledger, command, level);
        ledger_note_imported_pending(ledger, command, level);
    }
    const struct adjustment_record record = record_of(ledger, command, level, change);
    struct totals_slot totals = load_totals(ledger);
    struct ledger_key key;
    totals.record.waiting++;
    result->adjustment = ++totals.record.last;
    ledger_explain_adjustment(ledger, &(struct request_record){0}, result);
    if (record.from.index != 0) {
        ledger_put_row(ledger, ledger_key_pending(&key, level->key, result->adjustment));
    }
    ledger_key_adjustment(&key, result->adjustment);
    struct buffer *value = ledger_encode_buffer(ledger);
    stored_adjustment_encode(&ledger->times, value, &record);
    ledger_put(ledger, &key, NULL, buffer_bytes(value), NULL);
    ledger_schedule_purge(ledger, LEDGER_KIND_ADJUSTMENT, ledger_key_bytes(&key), record.purge_ms);
    save_totals(ledger, &totals);
}
