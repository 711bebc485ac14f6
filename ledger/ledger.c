/*
 * ledger.c - opening the state machine and applying entries to it.
 *
 * Applying an entry has these steps:
 * 1. Read the header and advance the clock (commands/admin/ledger_time.h).
 * 2. Expire holds and purge records that are due.
 * 3. Execute each command, in order and independently.
 * 4. Fill ("cover") backorders with the units that became free.
 * 5. Store the clock and the digest (a hash of the state).
 *
 * The store's owner then commits the changes together with the entry's log index.
 *
 * Applying fails if the store fails, the entry is damaged or newer than this program, or the index
 * was already applied. The ledger must then not be used, and the changes must not be committed.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/planted.h"
#include "commands/admin/history_upkeep.h"
#include "commands/admin/ledger_time.h"
#include "commands/admin/settings.h"
#include "commands/admin/users.h"
#include "commands/admin/version.h"
#include "commands/admin/warehouse.h"
#include "commands/allocation/quotas.h"
#include "commands/batch.h"
#include "commands/dispatch.h"
#include "commands/guard.h"
#include "commands/idempotency.h"
#include "commands/lots/lot_sweep.h"
#include "commands/orders/cover.h"
#include "commands/orders/due.h"
#include "commands/orders/refusal.h"
#include "commands/shared_ids.h"
#include "ledger/read_only.h"
#include "prefetch.h"
#include "queries/changes.h"
#include "records/store_access.h"

static bool load_clock(struct ledger *ledger, struct error *error)
{
    struct ledger_key key;
    ledger_key_meta(&key, LEDGER_META_CLOCK);
    struct bytes value;
    if (!ledger_load(ledger, &key, &value, &ledger->clock_stored, error)) {
        return false;
    }
    if (!ledger->clock_stored) {
        return true;
    }
    ledger->clock_hash = ledger_record_hash(&key, value);
    if (!clock_record_decode(value, &ledger->clock, error) ||
        !ledger_version_is_known(ledger, "the state uses", ledger->clock.ledger_version, error) ||
        !ledger_load_changes(ledger, ledger->clock.changes, error)) {
        return false;
    }
    ledger->clock.changes = (struct bytes){NULL, 0}; /* kept in ledger->changes instead */

    /* Convert the stored values to current ones. rewound_ms is the total by which ledger time has
     * been set back. It is added to both values when they are stored, so that the stored values
     * never decrease. */
    ledger->clock.time_ms -= ledger->times.rewound_ms;
    ledger->clock.credits_ms -= ledger->times.rewound_ms;
    return true;
}

static bool load_digest(struct ledger *ledger, struct error *error)
{
    struct ledger_key key;
    ledger_key_meta(&key, LEDGER_META_DIGEST);
    struct bytes value;
    bool found;
    if (!ledger_load(ledger, &key, &value, &found, error)) {
        return false;
    }
    if (found != ledger->clock_stored) {
        return ledger_contradiction(error, "only one of the clock and digest records exists");
    }
    return !found || digest_record_decode(value, &ledger->state.digest, error);
}

struct ledger *ledger_open(struct ledger_store store, struct error *error)
{
    return ledger_open_knowing(store, LEDGER_VERSION, error);
}

static struct ledger *new_ledger(struct ledger_store store, uint16_t version_known)
{
    struct ledger *ledger = memory_zalloc(sizeof *ledger);
    ledger->store = store;
    ledger->version_known = version_known;
    ledger->entry_lines = LIMIT_ENTRY_LINES;
    return ledger;
}

static bool load_cached_state(struct ledger *ledger, struct error *error)
{
    return (ledger_load_times(ledger, error) && load_clock(ledger, error) &&
            load_digest(ledger, error) && ledger_load_settings(ledger, error) &&
            ledger_load_users(ledger, error) && ledger_load_trimmed(ledger, error) &&
            ledger_load_disabled(ledger, error) && ledger_take_error(ledger, error)) ||
           error_wrap(error, "cannot open the ledger");
}

/* On failure, closes the ledger and returns NULL. */
static struct ledger *load_ledger(struct ledger *ledger, struct error *error)
{
    if (!load_cached_state(ledger, error)) {
        ledger_close(ledger);
        return NULL;
    }
    return ledger;
}

/* Like ledger_open, but supports only the ledger versions up to version_known. */
struct ledger *ledger_open_knowing(struct ledger_store store, uint16_t version_known,
                                   struct error *error)
{
    struct ledger *ledger = new_ledger(store, version_known);
    ledger_load_due(ledger);
    ledger_load_to_cover(ledger);
    ledger_load_quota_due(ledger);
    ledger_load_lot_due(ledger);
    return load_ledger(ledger, error);
}

struct ledger *ledger_open_read_only(struct ledger_store store, uint16_t version_known,
                                     struct error *error)
{
    /* The queues are not read, so the due times stay 0. Queries use them only as lower bounds. */
    return load_ledger(new_ledger(store, version_known), error);
}

struct ledger *ledger_new_view(const struct ledger *live, struct ledger_store view)
{
    struct ledger *ledger = new_ledger(view, live->version_known);
    ledger->queues = live->queues;
    ledger->first_expiry_hold_ms = live->first_expiry_hold_ms;
    ledger->first_purge_ms = live->first_purge_ms;
    ledger->first_confirmed_ms = live->first_confirmed_ms;
    ledger->first_quota_ms = live->first_quota_ms;
    ledger->last_quota_ms = live->last_quota_ms;
    ledger->first_lot_ms = live->first_lot_ms;
    return ledger;
}

bool ledger_load_view(struct ledger *ledger, struct error *error)
{
    return load_cached_state(ledger, error);
}

void ledger_discard_query(struct ledger *ledger)
{
    ledger->error = (struct error){0};
    record_cache_clear(&ledger->cache); /* it has the refused records as absent */
}

/* Replaces a ledger whose ledger_try was given up, at the work limit or by the store. The new
 * ledger has the state from before that attempt. */
struct ledger *ledger_reopen(const struct ledger *given_up, struct error *error)
{
    struct ledger *ledger = new_ledger(given_up->store, given_up->version_known);
    ledger->entry_lines = given_up->entry_lines;
    ledger->first_expiry_hold_ms = given_up->first_before_try.expiry_hold_ms;
    ledger->first_purge_ms = given_up->first_before_try.purge_ms;
    ledger->first_confirmed_ms = given_up->first_before_try.confirmed_ms;
    ledger->queues = given_up->first_before_try.queues;
    ledger->to_cover_from = given_up->first_before_try.to_cover_from;
    ledger->has_to_cover = ledger->to_cover_from.len != 0;
    ledger_load_quota_due(ledger);
    ledger_load_lot_due(ledger);
    return load_ledger(ledger, error);
}

void ledger_close(struct ledger *ledger)
{
    if (ledger == NULL) {
        return;
    }
    ledger_command_lines_free(&ledger->command_lines);
    ledger_command_lines_free(&ledger->prefetch_lines);
    line_set_free(&ledger->lines);
    record_cache_free(&ledger->cache);
    ledger_command_lines_free(&ledger->placed);
    ledger_command_lines_free(&ledger->waiting);
    failed_lines_free(&ledger->failed);
    results_free(&ledger->batch);
    buffer_free(&ledger->undo.records);
    buffer_free(&ledger->undo.changes);
    buffer_free(&ledger->value);
    buffer_free(&ledger->changes);
    buffer_free(&ledger->due);
    buffer_free(&ledger->reported_lots);
    buffer_free(&ledger->to_cover);
    key_cache_free(&ledger->disabled_keys);
    key_cache_free(&ledger->pending_keys);
    buffer_free(&ledger->cached_import.value);
    order_lines_free(&ledger->decoded_order_lines);
    transfer_lines_free(&ledger->decoded_transfer_lines);
    free(ledger->places.items);
    free(ledger->arrivals.items);
    free(ledger);
}

void ledger_bound_entries(struct ledger *ledger, uint32_t lines)
{
    ledger->entry_lines = lines;
}

int64_t ledger_time_ms(const struct ledger *ledger)
{
    return ledger->clock.time_ms;
}

int64_t ledger_credits_ms(const struct ledger *ledger)
{
    return ledger->clock.credits_ms;
}

struct hash128 ledger_digest(const struct ledger *ledger)
{
    return ledger->state.digest;
}

const struct ledger_moves *ledger_last_moves(const struct ledger *ledger)
{
    return &ledger->state.moves;
}

/* ---- one entry ---- */

static bool apply_commands(struct ledger *ledger, struct ledger_entry_reader *reader,
                           ledger_result_visit visit, void *context, struct error *error)
{
    struct ledger_command command;
    uint32_t touched_by_sweep = ledger->touched;
    bool is_bounded = ledger_has(ledger, FEATURE_BOUNDED_ENTRIES);
    /* `position` and log_position both number the entry's commands. A batch advances `position` by
     * one, and log_position by one for each command in the batch. */
    uint32_t log_position = 0;
    struct ledger_entry_reader ahead = *reader;
    for (uint32_t position = 0; ledger_entry_next(reader, &command, &ledger->command_lines, error);
         position++) {
        if (is_bounded && position > 0 &&
            ledger->touched - touched_by_sweep >= ledger->entry_lines) {
            return true; /* the remaining commands are not executed */
        }
        ledger_prefetch(ledger, &ahead, reader->read + LEDGER_PREFETCH_COMMANDS);
        struct ledger_result result = {.log_index = ledger->index, .log_position = log_position};
        ledger_touch(ledger, 1 + command.line_count);
        record_cache_clear(&ledger->cache);
        ledger_renew_lot_budget(ledger);
        ledger_execute_once(ledger, &command, &result);
        if (result.failed_line_count != 0) {
            ledger_record_order_refusal(ledger, &command, &result);
        }
        if (ledger_failed(ledger)) {
            return error_wrap(error, "command %" PRIu32, position);
        }
        assert(result.verdict != LEDGER_VERDICT_UNSPECIFIED);
        assert(!ledger->undo.is_open && ledger->sent == NULL);
        if (result.verdict == LEDGER_REQUEST_EXPIRED && !result.replayed) {
            ledger_explain_untimely(ledger, &command, ledger_now_ms(ledger), &result);
        }
        if (command.kind == LEDGER_BATCH) {
            log_position += ledger_visit_batch(ledger, &command, &result, position, visit, context);
            continue;
        }
        log_position++;
        if (visit != NULL) {
            visit(context, position, &result);
        }
    }
    return error->text[0] == '\0'; /* an error text means that the entry is damaged */
}

static void store_clock_and_digest(struct ledger *ledger)
{
    struct ledger_key clock_key;
    ledger_key_meta(&clock_key, LEDGER_META_CLOCK);
    struct buffer *value = ledger_encode_buffer(ledger);
    struct clock_record clock = ledger->clock;
    clock.changes = buffer_bytes(&ledger->changes);
    /* The inverse of the subtraction in load_clock. */
    clock.time_ms += ledger->times.rewound_ms;
    clock.credits_ms += ledger->times.rewound_ms;
    clock_record_encode(value, &clock);
    const struct hash128 *before = ledger->clock_stored ? &ledger->clock_hash : NULL;
    ledger_put(ledger, &clock_key, before, buffer_bytes(value), &ledger->clock_hash);
    ledger->clock_stored = true;
    ledger_store_digest(ledger);
}

/* Expires and purges due records. The amount of work is proportional to an estimate of how many
 * records the entry can create. From version 2 on, the estimate is capped, and is based on the
 * entry's size. The command count in the header would be too low, because a batch counts as one
 * command but may contain thousands. */
static void sweep(struct ledger *ledger, const struct ledger_entry_reader *reader,
                  size_t entry_bytes)
{
    const size_t max_bytes = (size_t)LIMIT_LINES * LEDGER_LINE_MIN_BYTES;
    uint32_t command_count = reader->header.count;
    if (ledger_has(ledger, FEATURE_BOUNDED_ENTRIES)) {
        size_t max_commands = reader->rest.len / LEDGER_COMMAND_MIN_BYTES;
        command_count =
            max_commands < LIMIT_BATCH_COMMANDS ? (uint32_t)max_commands : LIMIT_BATCH_COMMANDS;
        entry_bytes = entry_bytes < max_bytes ? entry_bytes : max_bytes;
    }
    /* A leader that has received no ledger time since it started claims all time as credit. */
    if (PLANTED(RESTART_PURGES_REQUESTS) &&
        reader->header.outage_credit_ms > ledger->clock.time_ms / 2) {
        ledger->times.delayed_ms -= ledger->state.settings.request_retention;
        ledger_sweep(ledger, LIMIT_BATCH_COMMANDS, LIMIT_ENTRY_BYTES);
        ledger->times.delayed_ms += ledger->state.settings.request_retention;
    }
    ledger_sweep(ledger, command_count, entry_bytes);
}

bool ledger_apply(struct ledger *ledger, uint64_t index, struct bytes entry,
                  ledger_result_visit visit, void *context, struct error *error)
{
    struct ledger_entry_reader reader;
    if (index <= ledger->clock.last_index) {
        return error_set(
            error, "cannot apply log entry %" PRIu64 ": the ledger is already at index %" PRIu64,
            index, ledger->clock.last_index);
    }
    if (!ledger_entry_open(&reader, entry, error) ||
        !ledger_check_entry_version(ledger, &reader.header, error)) {
        return error_wrap(error, "log entry %" PRIu64, index);
    }
    ledger_look_for_shared_ids(ledger);
    ledger->index = index;
    ledger->state.sub = 0;
    ledger->counts_opened = 0;
    ledger->touched = 0;
    ledger->state.moves = (struct ledger_moves){0};
    ledger->clock.last_index = index;
    record_cache_clear(&ledger->cache);
    int64_t rewound_ms = ledger->times.rewound_ms;
    ledger_advance_time(ledger, &reader.header);
    /* If ledger time was set back, some expired lots may be valid again. */
    if (ledger->times.rewound_ms != rewound_ms) {
        ledger_schedule_lot_refresh(ledger, bytes_of(NULL, 0));
    }
    sweep(ledger, &reader, entry.len);
    if (!ledger_failed(ledger) && apply_commands(ledger, &reader, visit, context, &ledger->error) &&
        ledger->has_to_cover) {
        ledger_cover(ledger);
    }
    if (ledger->first_confirmed_changed) {
        ledger_find_first_confirmed(ledger);
    }
    ledger_end_changes(ledger);
    store_clock_and_digest(ledger);
    return ledger_take_error(ledger, error) || error_wrap(error, "log entry %" PRIu64, index);
}

bool ledger_try(struct ledger *ledger, uint64_t index, struct bytes entry, uint32_t max_lines,
                ledger_result_visit visit, void *context, bool *gave_up, struct error *error)
{
    ledger->max_touched = max_lines;
    ledger->gave_up = false;
    ledger->first_before_try.expiry_hold_ms = ledger->first_expiry_hold_ms;
    ledger->first_before_try.purge_ms = ledger->first_purge_ms;
    ledger->first_before_try.confirmed_ms = ledger->first_confirmed_ms;
    ledger->first_before_try.queues = ledger->queues;
    ledger->first_before_try.to_cover_from = ledger->to_cover_from;
    bool applied = ledger_apply(ledger, index, entry, visit, context, error);
    ledger->max_touched = 0;
    *gave_up = ledger->gave_up;
    return applied;
}
