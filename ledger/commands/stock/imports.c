/*
 * imports.c - records what each import changes, so that the import can be undone. See imports.h.
 *
 * Terms:
 * - Tag: a hash of the import's id. 0 means no import.
 * - Level record (struct imported_level): what one import did to one stock level, and the state
 *   before it.
 * - Observation: a report of a stock level's quantity at a given time, such as a SetStock.
 * - Feed row: an observation from an import that reports stock as of a given time.
 * - Marks: the numbers of damaged units and of units in inspection.
 * - Policy: a stock level's low-stock threshold, safety stock or backorder limit.
 */
#include "commands/stock/imports.h"

#include <assert.h>
#include <stdlib.h>

#include "commands/stock/feed_times.h"
#include "records/store_access.h"

int64_t import_tag(struct bytes import_id)
{
    /* The shift keeps the tag from being negative, and the low bit keeps it from being 0. */
    return import_id.len == 0 ? 0 : (int64_t)(hash128_of(import_id).low >> 1 | 1);
}

/* ---- records ---- */

void import_set_next(struct import_slot *import, struct bytes key)
{
    import->record.next = ledger_key_bytes(ledger_key_of(&import->next, LEDGER_KIND_IMPORT, key));
}

/* Reads the import's encoded record through a one-entry cache. Returns whether the record
 * exists. */
static bool get_import(struct ledger *ledger, int64_t tag, const struct ledger_key *key,
                       struct bytes *value)
{
    if (ledger->cached_import.tag != tag) {
        buffer_clear(&ledger->cached_import.value);
        ledger->cached_import.found = ledger_get(ledger, key, value);
        if (ledger->cached_import.found) {
            buffer_append_bytes(&ledger->cached_import.value, *value);
        }
        ledger->cached_import.tag = ledger_failed(ledger) ? 0 : tag;
    }
    *value = buffer_bytes(&ledger->cached_import.value);
    return ledger->cached_import.found;
}

void ledger_load_import(struct ledger *ledger, int64_t tag, struct import_slot *import)
{
    struct ledger_key key;
    struct bytes value;
    assert(tag != 0);
    import->tag = tag;
    import->record = (struct import_record){0};
    import->found = get_import(ledger, tag, ledger_key_import(&key, tag), &value) &&
                    import_record_decode(value, &import->record, &ledger->error);
    if (import->found) {
        import->hash = ledger_record_hash(&key, value);
        import_set_next(import, import->record.next);
        import->record.largest_level = ledger_key_bytes(
            ledger_key_of(&import->largest_level, LEDGER_KIND_STOCK, import->record.largest_level));
    }
}

void ledger_save_import(struct ledger *ledger, struct import_slot *import)
{
    struct ledger_key key;
    struct buffer *value = ledger_encode_buffer(ledger);
    import_record_encode(value, &import->record);
    ledger_put(ledger, ledger_key_import(&key, import->tag), import->found ? &import->hash : NULL,
               buffer_bytes(value), &import->hash);
    import->found = true;
    ledger->cached_import.tag = 0;
}

struct imported_level_slot ledger_load_imported(struct ledger *ledger, int64_t tag,
                                                const struct stock_slot *level)
{
    struct imported_level_slot slot = {0};
    struct ledger_key key;
    struct bytes value;
    slot.found = level->found &&
                 ledger_get(ledger, ledger_key_imported(&key, tag, level->key), &value) &&
                 stored_imported_decode(&ledger->times, value, &slot.record, &ledger->error);
    if (slot.found) {
        slot.hash = ledger_record_hash(&key, value);
    }
    return slot;
}

/* Loads the import, and creates its record if there is none. */
static void begin_import(struct ledger *ledger, int64_t tag, struct import_slot *import)
{
    struct ledger_key key;
    ledger_load_import(ledger, tag, import);
    if (!import->found) {
        import->record.purge_ms =
            ledger_retention_now_ms(ledger) + ledger->state.settings.order_retention;
        ledger_save_import(ledger, import);
        ledger_schedule_purge(ledger, LEDGER_KIND_IMPORT,
                              ledger_key_bytes(ledger_key_import(&key, tag)),
                              import->record.purge_ms);
    }
}

void ledger_begin_import(struct ledger *ledger, int64_t tag)
{
    struct import_slot import;
    begin_import(ledger, tag, &import);
}

void ledger_save_imported(struct ledger *ledger, int64_t tag, const struct stock_slot *level,
                          const struct imported_level_slot *slot)
{
    struct import_slot import;
    struct ledger_key key;
    begin_import(ledger, tag, &import);
    if (import.record.is_purging) {
        return;
    }
    struct buffer *value = ledger_encode_buffer(ledger);
    stored_imported_encode(&ledger->times, value, &slot->record);
    ledger_put(ledger, ledger_key_imported(&key, tag, level->key), slot->found ? &slot->hash : NULL,
               buffer_bytes(value), NULL);
}

struct record_list {
    struct buffer *records;
    uint32_t left;
};

static bool collect_record(void *context, struct bytes key, struct bytes value)
{
    struct record_list *list = context;
    write_bytes16(list->records, key);
    write_bytes32(list->records, value);
    return --list->left > 0;
}

uint32_t ledger_list_imported(struct ledger *ledger, const struct import_slot *import,
                              uint32_t count, struct buffer *records)
{
    struct record_list list = {records, count};
    struct ledger_key first;
    struct ledger_key end;
    assert(count > 0);
    ledger_key_imported_bound(&first, import->tag, false);
    ledger_key_imported_bound(&end, import->tag, true);
    ledger_scan(ledger, LEDGER_KIND_IMPORT,
                import->record.next.len != 0 ? import->record.next : ledger_key_bytes(&first),
                ledger_key_bytes(&end), collect_record, &list);
    return count - list.left;
}

/* ---- the commands of an import ---- */

struct import_record ledger_import_of(struct ledger *ledger, const struct ledger_command *command)
{
    struct import_slot import;
    if (command->import_id.len == 0) {
        return (struct import_record){0};
    }
    ledger_load_import(ledger, import_tag(command->import_id), &import);
    import.record.next = bytes_of(NULL, 0);
    import.record.largest_level = bytes_of(NULL, 0);
    return import.record;
}

/* Preserves the "before" state of the level record `removed`, so that an undo can still restore
 * that state. The state is copied into `imported`, the next record for the same stock level.
 *
 * If several consecutive records are removed, only the state before the first is kept. skipped_ms
 * is then set to the observation time (basis_ms) of the newest dropped state, so that an undo can
 * detect the gap. */
static void inherit_removed_record(struct imported_level *imported,
                                   const struct imported_level *removed)
{
    imported->flags |= IMPORTED_REPLACED_RECORD;
    if ((removed->flags & IMPORTED_REPLACED_RECORD) == 0) {
        imported->replaced.from = removed->from;
        imported->replaced.before = removed->before;
        return;
    }
    imported->replaced = removed->replaced;
    imported->replaced.before.skipped_ms = removed->before.basis_ms;
}

/* Returns whether `row`, the level record of the last feed row, is still needed for an undo after
 * `observation`. It is needed if the feed row reported marks or lots that `observation` does not
 * report again. For those values, the feed row remains the newest report, and still decides whether
 * a backdated movement changes them. */
static bool is_needed_for_undo(const struct stock_record *stock, const struct imported_level *row,
                               const struct observation *observation)
{
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        int64_t stated_ms = stock->observed.marks[i].stated_ms;
        if (stated_ms != row->before.marks[i].stated_ms &&
            stated_ms == observation->observed.marks[i].stated_ms) {
            return true;
        }
    }
    return stock->observed.lots_ms != row->before.lots_ms && !observation->is_by_lot;
}

/* Removes the level record of an earlier feed row that changed nothing, when a newer observation
 * from another import arrives. Otherwise a feed that runs every few minutes would pile up such
 * records. `imported` is the level record of the newer observation.
 *
 * From ledger version 8 on, the record stays if reports need its undo (feed_times.h). It then
 * becomes what ledger_restore_removed_record would restore, so that every undo has the same result.
 */
static void remove_unchanged_feed_record(struct ledger *ledger, const struct stock_slot *level,
                                         const struct observation *observation,
                                         struct imported_level *imported)
{
    const struct stock_record *stock = &level->record;
    int64_t tag = stock->observed.import;
    if (tag == 0 || tag == observation->import || stock->observed.basis_ms == 0 ||
        observation->time_ms <= stock_newest_observed_ms(stock)) {
        return;
    }
    struct imported_level_slot slot = ledger_load_imported(ledger, tag, level);
    struct ledger_key key;
    if (!slot.found || !imported_is_unchanged_feed_row(&slot.record) ||
        is_needed_for_undo(stock, &slot.record, observation)) {
        return;
    }
    if (ledger_has(ledger, FEATURE_COMPLETE_UNDO)) {
        inherit_removed_record(imported, &slot.record);
    }
    bool is_needed_for_reports = observation_changes(observation) ||
                                 (slot.record.flags & IMPORTED_NAMED) != 0 ||
                                 imported_repeats_time(&slot.record);
    if (!is_needed_for_reports || !ledger_has(ledger, FEATURE_REPORT_TIMES)) {
        ledger_remove(ledger, ledger_key_imported(&key, tag, level->key), slot.hash);
    } else if ((slot.record.flags & IMPORTED_REPLACED_RECORD) != 0) {
        slot.record.flags &= ~IMPORTED_REPLACED_RECORD;
        slot.record.from = imported->replaced.from;
        slot.record.before = imported->replaced.before;
        ledger_save_imported(ledger, tag, level, &slot);
    }
}

/* Records which stock level the import has changed the most. An undo works in pages, and a large
 * change may need approval. The undo tests this stock level first, so that it can wait for approval
 * before it has changed anything. */
static void note_largest_change(struct ledger *ledger, const struct stock_slot *level,
                                const struct observation *observation)
{
    struct import_slot import;
    struct ledger_key key;
    int64_t change = clamp(observation_size(observation), -LIMIT_QUANTITY, LIMIT_QUANTITY);
    ledger_load_import(ledger, observation->import, &import);
    if (llabs(change) > llabs(import.record.largest_change) && !import.record.is_purging) {
        import.record.largest_change = change;
        import.record.largest_level = ledger_key_bytes(ledger_key_stock(&key, level->key));
        ledger_save_import(ledger, &import);
    }
}

void ledger_note_imported_stock(struct ledger *ledger, const struct ledger_command *command,
                                const struct stock_slot *level,
                                const struct observation *observation, bool revives,
                                struct imported_level_slot slot)
{
    const struct stock_record *stock = &level->record;
    struct imported_level *imported = &slot.record;
    assert(observation->import != 0 && observation->import == import_tag(command->import_id));
    if ((imported->flags & IMPORTED_STOCK) == 0 || stock->observed.import != observation->import) {
        imported->flags &= ~(IMPORTED_REVIVAL | IMPORTED_REPLACED_RECORD | IMPORTED_CONFIRMED);
        imported->flags |= IMPORTED_STOCK;
        imported->from = ledger_next_row(ledger);
        imported->before = stock->observed;
        imported->before.time_ms = level->found ? stock_observed_ms(stock) : NEVER_OBSERVED_MS;
    }
    remove_unchanged_feed_record(ledger, level, observation, imported);
    if (!observation->is_feed || !level->found || observation_changes(observation)) {
        imported->flags |= IMPORTED_CHANGE;
    }
    if (observation->signed_change != 0 && ledger_has(ledger, FEATURE_REPORT_TIMES)) {
        imported->flags |= IMPORTED_CORRECTION;
    }
    if (revives) {
        imported->flags |= IMPORTED_REVIVAL | IMPORTED_CHANGE;
    }
    imported->as_of_ms = ledger_as_sent(ledger, command)->as_of_ms;
    if (ledger_has(ledger, FEATURE_REPORT_TIMES)) {
        bool differs = observation->is_feed && observation->time_ms != imported->as_of_ms;
        imported->observed_ms = differs ? observation->time_ms : 0;
    }
    imported->quantity = command->quantity;
    ledger_save_imported(ledger, observation->import, level, &slot);
    if (observation_size(observation) != 0 && ledger_has(ledger, FEATURE_LIMITS_BY_EFFECT)) {
        note_largest_change(ledger, level, observation);
    }
}

void ledger_note_imported_pending(struct ledger *ledger, const struct ledger_command *command,
                                  const struct stock_slot *level)
{
    int64_t tag = import_tag(command->import_id);
    if (tag == 0) {
        return;
    }
    struct imported_level_slot slot = ledger_load_imported(ledger, tag, level);
    slot.record.flags |= IMPORTED_CHANGE;
    if ((slot.record.flags & IMPORTED_STOCK) == 0) {
        slot.record.quantity = command->quantity;
    }
    if (level->found) {
        ledger_save_imported(ledger, tag, level, &slot);
    } else {
        ledger_begin_import(ledger, tag);
    }
}

/* Returns whether an import needs a level record although it sets a policy to its current value.
 * The record is needed if an earlier import introduced that value. For example, import A changes
 * the safety stock from 0 to 5, and import B sets 5 again. Undoing both must restore 0.
 *
 * Once LIMIT_POLICY_IMPORTS imports in a row have set the same value, the change can no longer be
 * undone. Without that limit, a frequent feed would pile up records. */
static bool can_undo_repeated_policy(struct ledger *ledger, struct stock_slot *level, int policy)
{
    if (!ledger_has(ledger, FEATURE_COMPLETE_UNDO)) {
        return false;
    }
    int64_t tag = level->record.policy_import[policy];
    for (int imports = 1; tag != 0 && imports < LIMIT_POLICY_IMPORTS; imports++) {
        const struct imported_level earlier_import =
            ledger_load_imported(ledger, tag, level).record;
        if ((earlier_import.flags & IMPORTED_POLICY << policy) == 0) {
            return false; /* that import was purged */
        }
        if (earlier_import.policies[policy] != *stock_policy(&level->record, policy)) {
            return true;
        }
        tag = earlier_import.policy_import[policy];
    }
    return false;
}

void ledger_note_imported_policy(struct ledger *ledger, const struct ledger_command *command,
                                 struct stock_slot *level)
{
    const bool is_set[STOCK_POLICIES] = {command->has_low_stock_threshold,
                                         command->has_safety_stock, command->has_backorder_limit};
    const int64_t values[STOCK_POLICIES] = {command->low_stock_threshold, command->safety_stock,
                                            command->backorder_limit};
    struct stock_record *stock = &level->record;
    int64_t tag = import_tag(command->import_id);
    struct imported_level_slot slot =
        tag != 0 ? ledger_load_imported(ledger, tag, level) : (struct imported_level_slot){0};
    bool changes = false;
    for (int i = 0; i < STOCK_POLICIES; i++) {
        int64_t *owner = &stock->policy_import[i];
        /* *owner is the tag of the import that last set this policy. Skip the policy if the command
         * does not set it, or if this import has already saved the policy's previous value. */
        if (!is_set[i] ||
            (*owner == tag && (tag == 0 || (slot.record.flags & IMPORTED_POLICY << i) != 0))) {
            continue;
        }
        /* Save nothing if the command has no import, or repeats a value that cannot be undone. */
        if (tag == 0 ||
            (*stock_policy(stock, i) == values[i] && !can_undo_repeated_policy(ledger, level, i))) {
            *owner = 0;
            continue;
        }
        slot.record.flags |= IMPORTED_POLICY << i;
        slot.record.policies[i] = *stock_policy(stock, i);
        slot.record.policy_import[i] = *owner;
        *owner = tag;
        changes = true;
    }
    if (changes) {
        ledger_save_imported(ledger, tag, level, &slot);
    }
}

void import_update_replay(const struct import_record *import, const struct ledger_command *command,
                          struct ledger_result *result)
{
    assert(result->replayed);
    if (command->kind == LEDGER_UNDO_IMPORT) {
        result->has_undo = result->verdict == LEDGER_OK;
        result->undo = import->undo;
    } else if (import->is_undone) {
        result->verdict = LEDGER_IMPORT_UNDONE;
        result->message = NULL;
    }
}

/* ---- purging ---- */

void ledger_purge_import(struct ledger *ledger, int64_t when_ms, struct bytes id,
                         int64_t *bytes_left)
{
    struct import_slot import = {0};
    struct ledger_key key;
    struct buffer records = {0};
    int64_t tag;
    if (ledger_key_read_import(id, &tag)) {
        ledger_load_import(ledger, tag, &import);
    }
    if (!import.found || import.record.purge_ms != when_ms) {
        ledger_inconsistent(ledger, "a purge row does not match the purge time of an import");
        return;
    }
    if (!import.record.is_purging) {
        import.record.is_purging = true;
        import.record.next = bytes_of(NULL, 0);
    }
    uint32_t levels =
        ledger_list_imported(ledger, &import, LIMIT_PURGED_IMPORT_LEVELS + 1, &records);
    *bytes_left -= (1 + (int64_t)levels) * IMPORTED_LEVEL_BYTES;
    if (*bytes_left < 0) {
        buffer_free(&records);
        return;
    }
    struct reader in = reader_of(buffer_bytes(&records));
    for (uint32_t i = 0; i < LIMIT_PURGED_IMPORT_LEVELS && reader_left(&in) > 0; i++) {
        ledger_touch(ledger, 1);
        ledger_key_of(&key, LEDGER_KIND_IMPORT, read_bytes16(&in));
        ledger_remove(ledger, &key, ledger_record_hash(&key, read_bytes32(&in)));
    }
    if (reader_left(&in) > 0) {
        import_set_next(&import, read_bytes16(&in));
        ledger_save_import(ledger, &import);
        /* Tell the caller that records remain for the next log entry. */
        *bytes_left = -1;
    } else {
        ledger_remove(ledger, ledger_key_import(&key, import.tag), import.hash);
        ledger->cached_import.tag = 0;
        ledger_remove_row(ledger, ledger_key_purge(&key, when_ms, LEDGER_KIND_IMPORT, id));
    }
    buffer_free(&records);
}
