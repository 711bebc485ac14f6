/*
 * idempotency.c - detecting retries by their request id, and giving them the original verdict.
 *
 * Some commands can be deduplicated only by their request id. If the id is unknown, the command is
 * executed, and its verdict is stored with a hash of its fields. Refusals are stored too.
 *
 * Other commands are idempotent by order id. A retry finds the effect of a successful attempt in
 * the order, so usually no request record is needed. A refusal, however, leaves no trace in the
 * order. An earlier attempt that was delayed on the network could then succeed after the client has
 * received the refusal. To prevent this, clients set `resent` on retries, and the refusal of a
 * resent request is stored. The refusal of a first attempt need not be stored, because a client
 * passes that refusal on to its caller only if it sent no other attempt.
 *
 * A request with a known id and the same fields gets the stored verdict. With different fields it
 * gets IDEMPOTENCY_MISMATCH. Fields are decoded and normalized before they are hashed, so a retry
 * may use another protocol. The actor, remark and metadata are not hashed. Nor is
 * expected_last_index, which a restarted client would read anew, or `reactivate` and `reuse_id`,
 * which nodes drop below ledger version 8. From ledger version 4 on, different fields make a new
 * request if the two senders are different authenticated users (shared_ids.h).
 *
 * Invariant: once a refusal has been reported to the caller, no attempt of that request changes
 * anything. Either the refused attempt was resent and its refusal is stored, or it was the only
 * attempt.
 *
 * A request is never executed twice, because a retry is accepted only while the request's record
 * still exists. A record is kept for a retention period (the request_retention setting), which
 * starts at the ledger time of execution. settings.c handles changes of that setting. A request is
 * executed as new, or allowed to change an order, only while
 *
 *     requested_at - margin <= ledger time <= requested_at + retention - margin
 *
 * The margin, LEDGER_REQUEST_MARGIN_MS, is the allowed error of a client's clock. The first attempt
 * ran no earlier than requested_at - margin. Its record is therefore kept at least until
 * requested_at - margin + retention, which is the end of the window. A retry has the same
 * requested_at, so within the window it always finds the record. ledger_time.h extends the argument
 * to incorrect clocks.
 *
 * A return is often delivered again after days. If it has `lasting_id` and is not refused, its
 * record is kept for order_retention instead. The window for new requests is the same.
 *
 * If a resent request is refused because requested_at is too far in the future, that refusal is
 * stored too. It is kept only for the usual retention, even if the retention ends before
 * requested_at.
 */
#include "commands/idempotency.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/codec.h"
#include "base/planted.h"
#include "commands/admin/ledger_time.h"
#include "commands/admin/settings.h"
#include "commands/admin/warehouse.h"
#include "commands/batch_member.h"
#include "commands/command_lines.h"
#include "commands/counts/count.h"
#include "commands/orders/cancel.h"
#include "commands/orders/order.h"
#include "commands/orders/refusal.h"
#include "commands/shared_ids.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/imports.h"
#include "commands/stock/stock.h"
#include "entry_codec.h"
#include "records/store_access.h"

bool ledger_request_is_timely(const struct ledger *ledger, const struct ledger_command *command)
{
    int64_t requested_at_ms = command->requested_at_ms;
    return requested_at_ms == 0 ||
           ledger_accepts_request_time(ledger, requested_at_ms,
                                       ledger_request_life_ms(ledger, requested_at_ms));
}

static const char *format_duration(char *text, size_t size, int64_t ms)
{
    int64_t minutes = ms / 60000;
    int64_t hours = minutes / 60;
    if (hours == 0) {
        snprintf(text, size, "%" PRId64 " min", minutes);
    } else if (hours < 48) {
        snprintf(text, size, "%" PRId64 " h %" PRId64 " min", hours, minutes % 60);
    } else {
        snprintf(text, size, "%" PRId64 " days", hours / 24);
    }
    return text;
}

void ledger_explain_untimely(struct ledger *ledger, const struct ledger_command *command,
                             int64_t checked_at_ms, struct ledger_result *result)
{
    int64_t age_ms = checked_at_ms - command->requested_at_ms;
    int64_t oldest_ms =
        ledger_request_life_ms(ledger, command->requested_at_ms) - LEDGER_REQUEST_MARGIN_MS;
    char actual[40];
    char limit[40];
    if (age_ms > oldest_ms) {
        snprintf(ledger->message, sizeof ledger->message,
                 "the request is %s old; duplicates can be detected for only %s",
                 format_duration(actual, sizeof actual, age_ms),
                 format_duration(limit, sizeof limit, oldest_ms));
        result->message = ledger->message;
    } else if (-age_ms > LEDGER_REQUEST_MARGIN_MS) {
        snprintf(ledger->message, sizeof ledger->message,
                 "requested_at is %s ahead of ledger time (maximum: %s); check that it is in UTC",
                 format_duration(actual, sizeof actual, -age_ms),
                 format_duration(limit, sizeof limit, LEDGER_REQUEST_MARGIN_MS));
        result->message = ledger->message;
    } else if (command->requested_at_ms < ledger->times.oldest_request_ms) {
        result->message = "the request is older than a correction of ledger time, so a duplicate "
                          "cannot be detected";
    }
}

bool ledger_order_request_is_timely(const struct ledger *ledger,
                                    const struct ledger_command *command)
{
    return command->request_id.len == 0 || ledger_request_is_timely(ledger, command);
}

/* The fields that every hash includes, even if they are unset, as in ledger version 1. */
static const ledger_field_set HASHED_ALWAYS =
    LEDGER_FIELD_SET(sku) | LEDGER_FIELD_SET(warehouse) | LEDGER_FIELD_SET(on_hand) |
    LEDGER_FIELD_SET(change) | LEDGER_FIELD_SET(expected_version) | LEDGER_FIELD_SET(order_id) |
    LEDGER_FIELD_SET(final) | LEDGER_FIELD_SET(reacquire) | LEDGER_FIELD_SET(mode) |
    LEDGER_FIELD_SET(lines);

static const ledger_field_set HASHED_NEVER =
    LEDGER_FIELD_SET(metadata) | LEDGER_FIELD_SET(expected_last_index) |
    LEDGER_FIELD_SET(reactivate) | LEDGER_FIELD_SET(reuse_id);

/* Writes a checksum of the lines that name no warehouse. The checksum distinguishes them from lines
 * that name warehouse 1, which look the same after normalization. The difference matters if the
 * command has `sources` or a pool of warehouses, because the ledger then chooses each missing
 * warehouse. The checksum is a sum of quantities weighted by SKU, so it does not depend on the
 * order of the lines. */
static void write_no_warehouse_checksum(struct buffer *fields, const struct ledger_command *command)
{
    uint64_t units = 0;
    for (uint32_t i = 0; i < command->line_count; i++) {
        const struct ledger_line *line = &command->lines[i];
        if (line->warehouse == 0) {
            /* `| 1` makes the weight odd, so the product is never 0 for a quantity other than 0. */
            units += (uint64_t)line->quantity * (hash128_of(line->sku).low | 1);
        }
    }
    write_u64(fields, units);
}

/* Returns the hash of the normalized fields that identify a request. Fields added after ledger
 * version 1 are included only if they are set, so the hashes of version 1 requests stay valid.
 * Version 1 did not hash the ttl. `lines` must be the command's lines, merged into one line per
 * stock level. Overwrites ledger->value. */
static struct hash128 hash_command_fields(struct ledger *ledger,
                                          const struct ledger_command *command,
                                          const struct line_set *lines)
{
    struct buffer *fields = ledger_encode_buffer(ledger);
    write_u8(fields, (uint8_t)command->kind);
    write_bytes16(fields, command->sku);
    write_u32(fields, ledger_warehouse(command->warehouse));
    write_i64(fields, command->quantity);
    write_u8(fields, command->has_expected_version);
    write_u64(fields, command->has_expected_version ? command->expected_version : 0);
    write_bytes16(fields, command->order_id);
    write_u8(fields, command->final);
    write_u8(fields, command->reacquire);
    write_u8(fields, (uint8_t)command->mode);
    write_bytes16(fields, command->reason);
    write_u32(fields, lines->count);
    for (uint32_t i = 0; i < lines->count; i++) {
        write_bytes16(fields, lines->items[i].sku);
        write_u32(fields, lines->items[i].warehouse);
        write_i64(fields, lines->items[i].quantity);
    }
    ledger_command_write_fields(
        fields, command, ledger_command_later_fields(command) & ~(HASHED_ALWAYS | HASHED_NEVER));
    if (ledger_command_has_sources(command)) {
        write_no_warehouse_checksum(fields, command);
    }
    return hash128_of(buffer_bytes(fields));
}

/* Returns a hash of the fields of all commands in a batch. It depends on their order. */
static struct hash128 hash_batch_fields(struct ledger *ledger, const struct ledger_command *batch)
{
    struct ledger_entry_reader reader = ledger_batch_open(&batch->commands);
    struct ledger_command command;
    struct error decode_error;
    struct hash128 all = {0};
    while (ledger_entry_next(&reader, &command, &ledger->command_lines, &decode_error)) {
        struct hash128 one =
            hash_command_fields(ledger, &command, ledger_command_lines(ledger, &command));
        struct buffer *pair = ledger_encode_buffer(ledger);
        write_u64(pair, all.low);
        write_u64(pair, all.high);
        write_u64(pair, one.low);
        write_u64(pair, one.high);
        all = hash128_of(buffer_bytes(pair));
    }
    return all;
}

static struct hash128 hash_request_fields(struct ledger *ledger,
                                          const struct ledger_command *command)
{
    if (command->kind == LEDGER_BATCH) {
        return hash_batch_fields(ledger, command);
    }
    return hash_command_fields(ledger, command, ledger_command_lines(ledger, command));
}

/* Returns the hashes of the request's id and fields. An order stores them to recognize a retry of
 * the request that created it. Returns zeros if the order should not store them. */
struct order_request ledger_order_request(const struct order_context *context)
{
    struct ledger *ledger = context->ledger;
    const struct ledger_command *command = ledger_as_sent(ledger, context->command);
    /* A batch has its own request record, and may contain several commands for one order. */
    if (command->request_id.len == 0 || !ledger_has(ledger, FEATURE_ORDER_REQUESTS) ||
        ledger->is_in_batch) {
        return (struct order_request){0};
    }
    return (struct order_request){.id = hash128_of(command->request_id).low,
                                  .fields =
                                      hash_command_fields(ledger, command, context->lines).low};
}

bool ledger_replay_creating_request(const struct order_context *context,
                                    struct order_request request)
{
    const struct order_record *order = &context->order->record;
    if (request.id == 0 || request.id != order->request.id) {
        return false;
    }
    if (request.fields == order->request.fields) {
        context->result->verdict = LEDGER_OK;
        context->result->replayed = true;
        ledger_report_hold(context);
    } else if (context->command->authenticated &&
               !bytes_equal(context->command->actor, order->actor)) {
        return false; /* another user created the order */
    } else {
        context->result->verdict = LEDGER_IDEMPOTENCY_MISMATCH;
    }
    return true;
}

static void replay_result(struct ledger *ledger, const struct request_record *record,
                          const struct ledger_command *command, struct ledger_result *result)
{
    result->verdict = record->verdict;
    result->replayed = true;
    result->order_state = record->order_state;
    result->existed = record->existed;
    result->failed_lines = record->failed_lines;
    result->failed_line_count = record->failed_line_count;
    result->refused = record->refused;
    result->adjustment = record->adjustment;
    ledger_explain_adjustment(ledger, record, result);
    if (command->kind == LEDGER_CANCEL && record->verdict == LEDGER_ORDER_CONFLICT) {
        result->message = CANCEL_CONFLICT_MESSAGE;
    }
    if (record->has_stock) {
        struct stock_slot slot = {.found = true, .record = record->stock};
        /* Copy the SKUs. They point into the record's bytes, which the next store read
         * invalidates. */
        for (uint32_t i = 0; i < record->failed_line_count; i++) {
            ledger->failed.items[i].sku =
                record_cache_copy(&ledger->cache, record->failed_lines[i].sku);
        }
        slot.record.disabled = ledger_is_disabled(ledger, ledger_warehouse(command->warehouse));
        ledger_result_stock(result, command, &slot);
    }
    if (record->verdict == LEDGER_REQUEST_EXPIRED) {
        if (ledger->state.request_floor.before_ms != 0) {
            /* The code below derives the time of the refusal from the retention period. Here the
             * request_retention setting has been changed, so the period that applied is unknown.
             * Use a general message instead. */
            result->message = "the request was too old for duplicate detection, or ahead of ledger "
                              "time; check that requested_at is in UTC";
            return;
        }
        /* The record does not store when the request was refused. Derive that from its purge
         * time. */
        int64_t checked_at_ms = ledger_time_of_retention(ledger, record->purge_ms) -
                                ledger->state.settings.request_retention;
        ledger_explain_untimely(ledger, command, checked_at_ms, result);
    }
}

static uint64_t owner_of(const struct ledger_command *command)
{
    return command->authenticated ? shared_id_owner(command->actor) : 0;
}

/* Looks up the command's request id, and loads the first of these records that exists:
 * - The record with the same id and the same fields. The command is a retry of that request.
 * - A record with the same id and other fields that conflicts with the command.
 * Returns false if there is neither. A record with the same id from another authenticated user is
 * not a conflict. If one exists, ledger->is_id_taken is set, so that the result is stored under a
 * key for this user (shared_ids.h). */
static bool load_request(struct ledger *ledger, const struct ledger_command *command,
                         struct request_record *record)
{
    struct ledger_key key;
    struct bytes value;
    ledger_key_request(&key, command->request_id);
    ledger->is_id_taken = false;
    bool found =
        ledger_get(ledger, &key, &value) &&
        stored_request_decode(&ledger->times, value, record, &ledger->failed, &ledger->error);
    if (!found && !ledger->may_have_shared_ids) {
        return false;
    }
    struct hash128 fields = hash_request_fields(ledger, command);
    uint64_t owner = owner_of(command);
    if (found && hash128_equal(record->fields, fields)) {
        return true;
    }
    ledger->is_id_taken = found && record->owner != 0 && owner != 0 && record->owner != owner;
    struct request_record secondary;
    if (ledger->may_have_shared_ids &&
        ledger_load_shared_request(ledger, command->request_id, fields, owner, &secondary)) {
        *record = secondary;
        return true;
    }
    return found && !ledger->is_id_taken;
}

bool ledger_replay_request(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result)
{
    struct request_record record;
    struct import_record import = {0};
    /* Load the command's import and stocktake (count) before the request record. The result will
     * point into the request record, which any later store read would invalidate. */
    if (command->import_id.len != 0) {
        import = ledger_import_of(ledger, command);
    }
    if (ledger_is_on_count(command->kind)) {
        ledger_load_count(ledger, command->count_id);
    }
    if (!load_request(ledger, command, &record) || PLANTED(NO_DEDUPLICATION)) {
        return false;
    }
    if (!hash128_equal(record.fields, hash_request_fields(ledger, command))) {
        result->verdict = LEDGER_IDEMPOTENCY_MISMATCH;
        return true;
    }
    if (PLANTED(DUPLICATE_IN_ENTRY) &&
        record.purge_ms == ledger_request_purge_ms(ledger, command)) {
        return false;
    }
    replay_result(ledger, &record, command, result);
    if (ledger_is_on_count(command->kind)) {
        ledger_report_count(ledger_load_count(ledger, command->count_id),
                            result); /* its current totals */
    }
    import_update_replay(&import, command, result);
    bool shows_hold = command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW ||
                      command->kind == LEDGER_EXTEND || command->kind == LEDGER_CONFIRM;
    if (shows_hold && record.verdict == LEDGER_OK) {
        const struct order_context context = ledger_order_context(ledger, command, result);
        if (context.order->found) {
            ledger_report_hold(&context); /* the order's current state, not the stored one */
        }
    }
    return true;
}

bool ledger_should_store_request(const struct ledger *ledger, const struct ledger_command *command,
                                 const struct ledger_result *result)
{
    if (result->verdict == LEDGER_IDEMPOTENCY_MISMATCH) {
        return false; /* the id belongs to the request that created the order */
    }
    if (command->dry_run) {
        /* A dry run changes nothing, and its retry should show the current state. */
        return false;
    }
    if ((command->resent && result->verdict != LEDGER_OK) ||
        ledger_should_record_refusal(ledger, command, result)) {
        return true;
    }
    if (result->verdict == LEDGER_OK && ledger_request_outlasts_order(ledger, command)) {
        return true;
    }
    bool is_feed_row = command->kind == LEDGER_SET_STOCK && ledger_is_feed_row(command);
    if (is_feed_row && result->verdict == LEDGER_OK && result->correction == 0) {
        /* This SetStock is a row of an inventory feed from another system. Like most such rows, it
         * left the quantity unchanged. It needs no request record, because the import's record
         * detects its retries. */
        return false;
    }
    if (PLANTED(LATE_ATTEMPT_COUNTS) && command->order_id.len != 0) {
        return false;
    }
    /* REQUEST_EXPIRED is not stored, unless it is the verdict on one command within a batch. */
    return ledger_command_needs_request_id(command) &&
           (result->verdict != LEDGER_REQUEST_EXPIRED || result->refused != 0);
}

/* Returns how many failed lines to store in the request record. The record's size must stay
 * proportional to the command's size in the log (due.c). So a refused command without lines,
 * such as a Deduct of a whole order, stores only one failed line. A successful PostCount without
 * lines may store more, because an earlier SubmitCount wrote each reported line to the log. */
static uint32_t kept_line_count(struct ledger *ledger, const struct ledger_command *command,
                                const struct ledger_result *result)
{
    struct ledger_command subject = ledger_command_of_result(ledger, command, result);
    bool has_lines = subject.line_count > 0 || result->verdict == LEDGER_OK;
    uint32_t limit = has_lines ? LIMIT_STORED_FAILED_LINES : 1;
    return result->failed_line_count < limit ? result->failed_line_count : limit;
}

static int64_t record_purge_ms(const struct ledger *ledger, const struct ledger_command *command,
                               enum ledger_verdict verdict)
{
    /* Keep the record of a pending adjustment longer, so that retries can get its final verdict. */
    bool is_pending = verdict == LEDGER_AWAITS_APPROVAL;
    bool is_lasting = command->lasting_id && (verdict == LEDGER_OK || is_pending);
    return ledger_request_purge_ms(ledger, command) +
           (is_pending ? LEDGER_APPROVAL_TIMEOUT_MS : 0) +
           (is_lasting ? ledger_order_spare_ms(ledger) : 0);
}

void ledger_store_request(struct ledger *ledger, const struct ledger_command *command,
                          const struct ledger_result *result)
{
    struct request_record record = {
        .fields = hash_request_fields(ledger, command),
        .owner = owner_of(command),
        .purge_ms = record_purge_ms(ledger, command, result->verdict),
        .verdict = result->verdict,
        .order_state = result->order_state,
        .existed = result->existed,
        /* The stored stock level does not include its SKU, so a replay takes the SKU from the
         * retried command. The stock level is therefore stored only if the command has a SKU. */
        .has_stock = result->has_stock && command->sku.len != 0,
        .stock = result->stock,
        .failed_lines = result->failed_lines,
        .failed_line_count = kept_line_count(ledger, command, result),
        .refused = result->refused,
        .adjustment = result->adjustment,
    };
    struct ledger_key key;
    if (ledger->is_id_taken) {
        shared_id_result_key(&key, command->request_id, record.owner);
    } else {
        ledger_key_request(&key, command->request_id);
    }
    if (PLANTED(DUPLICATE_IN_ENTRY) && ledger_get(ledger, &key, &(struct bytes){0})) {
        return; /* a second record would also break the digest, which would give the bug away */
    }
    struct bytes id = ledger_key_bytes(&key);
    struct buffer *value = ledger_encode_buffer(ledger);
    stored_request_encode(&ledger->times, value, &record);
    ledger_put(ledger, &key, NULL, buffer_bytes(value), NULL);
    ledger_schedule_purge(ledger, LEDGER_KIND_REQUEST, id, record.purge_ms);
    if (ledger->is_id_taken) {
        ledger_put_alias(ledger, id, &record);
    }
}

void ledger_store_order_request(struct ledger *ledger, const struct ledger_command *command,
                                const struct ledger_result *result)
{
    const struct ledger_command *sent = ledger_as_sent(ledger, command);
    /* If ledger_should_store_request is true, dispatch.c stores the result after the command has
     * run, so it must not be stored here too. */
    if (!ledger_should_store_request(ledger, sent, result)) {
        ledger_store_request(ledger, sent, result);
    }
}
