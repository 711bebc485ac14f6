/*
 * lot_observations.c - plans and applies the effect of an observation on the lots of a stock level.
 * See lot_observations.h.
 *
 * Terms:
 * - Observation: a SetStock or a physical count. It reports the stock at a given time.
 * - Stated lot: a lot whose quantity the observation sets.
 * - Blocked lot: a lot that is recalled, expired or past its minimum shelf life. Many systems omit
 *   such lots from their reports.
 * - Unnamed units: units that the observation reports without a lot.
 * - Marks, or marked units: units that are damaged or in inspection.
 */
#include "commands/lots/lot_observations.h"

#include "base/planted.h"
#include "commands/guard.h"
#include "commands/lots/blocked_sales.h"
#include "commands/lots/lot_guesses.h"
#include "commands/lots/lot_past.h"
#include "commands/lots/lot_spelling.h"
#include "commands/lots/named_lots.h"
#include "numbers.h"
#include "records/store_access.h"

/* The state for comparing an observation with the recorded lots. */
struct measuring {
    struct ledger *ledger;
    struct level_lots *lots;
    struct observation *observation;
    struct later_movements later;
    int64_t unassigned; /* the units that the observation found in no lot */
};

/* Loads the movements that occurred after the observation. Returns NULL, or a message that explains
 * why they are unknown. */
static const char *load_later_movements(struct measuring *measuring)
{
    const struct observation *observation = measuring->observation;
    if (measuring->lots->level->record.has_lots == 0 || PLANTED(LOT_COUNT_FORGETS_SALES)) {
        later_movements_clear(&measuring->later);
        return NULL;
    }
    return ledger_load_later_movements(measuring->ledger, measuring->lots, observation->time_ms,
                                       observation->from, &measuring->later);
}

/* Returns how many blocked units to add to a SetStock with net_of_unsellable. The sender has
 * subtracted both marked and blocked units, and the marked units have already been added back.
 * Units that may be both marked and blocked must not be added twice. They are left out of the
 * result, and their number is stored in overlap_units. */
static int64_t blocked_units_to_add(struct measuring *measuring)
{
    struct observation *observation = measuring->observation;
    struct unsellable_units sum = {.unknown_marks = observation->overlapping_marks};
    for (const struct level_lot *lot = measuring->lots->first; lot != NULL; lot = lot->next) {
        if (observation->time_ms < lot->record.forgotten_until_ms) {
            const struct stock_key level = measuring->lots->level->key;
            ledger_refuse(measuring->ledger, refusal_of(level, LEDGER_TIME_OUT_OF_RANGE),
                          LOT_FORMAT " has been blocked twice since as_of, so its state at that "
                                     "time is unknown; observe the stock level again",
                          LOT_ARGUMENTS(level.sku, lot->balance.lot));
        }
        struct lot_balance balance = lot->balance;
        lot_balance_forget_marks(&balance, observation->cleared_marks);
        unsellable_add_lot(&sum, &measuring->later, &balance,
                           lot_was_blocked_at(measuring->lots, lot, observation->time_ms));
    }
    observation->overlap_units = unsellable_overlap(sum);
    return sum.blocked - observation->overlap_units;
}

/* Decides for each lot whether it is stated, and which quantity it will have (`planned`). Returns
 * how many units to add to the reported total for the blocked lots that the report omits. */
static int64_t plan_quantities(struct measuring *measuring, const struct ledger_command *command)
{
    struct observation *observation = measuring->observation;
    struct level_lots *lots = measuring->lots;
    struct lot_units stated;
    int64_t unnamed = observation->found;
    int64_t omitted = 0;
    for (struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        lot->is_stated = false;
        lot->planned = 0;
    }
    for (struct reader in = reader_of(observation->lots); lot_units_next(&in, &stated);) {
        struct level_lot *lot = ledger_resolve_lot(measuring->ledger, command, lots, &stated);
        lot->is_stated = true;
        lot->planned += stated.quantity;
        unnamed -= stated.quantity;
    }
    for (struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        int64_t later = later_change_of(&measuring->later, lot->balance.lot).quantity;
        lot->is_stated = lot->is_stated || (observation->net_of & NET_OF_OMITTED_LOTS) == 0 ||
                         !lot_was_blocked_since(measuring->ledger, lots, lot, observation->time_ms);
        lot->planned =
            lot->is_stated ? smaller(lot->planned + later, LIMIT_QUANTITY) : lot->balance.quantity;
        omitted += lot->is_stated ? 0 : lot_units_before(&measuring->later, &lot->balance);
    }
    /* The unnamed units may be the same goods as the omitted lots. Including them twice could put
     * recalled goods on sale, so add only the omitted units that exceed the unnamed ones. */
    if (unnamed > 0 && (observation->net_of & NET_OF_OMITTED_LOTS) != 0) {
        observation->unnamed_units = unnamed;
        observation->omitted_units = smaller(omitted, LIMIT_QUANTITY);
    }
    measuring->unassigned = larger(unnamed - omitted, 0);
    return larger(omitted - observation->unnamed_units, 0);
}

/* Sets each lot's missing_marks, the marked units that the observation did not find. For example,
 * if a lot had 5 marked units and only 3 units were found, 2 are missing. missing_marks is 0 if the
 * command itself reports `damaged` or `inspection`. */
static void plan_missing_marks(struct measuring *measuring, const struct ledger_command *command)
{
    struct later_movements *later = &measuring->later;
    bool states_marks = command->has_damaged || command->has_inspection;
    int64_t total = 0;
    for (struct level_lot *lot = measuring->lots->first; lot != NULL; lot = lot->next) {
        int64_t found = lot->planned - later_change_of(later, lot->balance.lot).quantity;
        int64_t marked =
            lot_units_before(later, &lot->balance) - lot_unmarked_before(later, &lot->balance);
        lot->missing_marks = lot->is_stated && !states_marks && lot->balance.has_guessed_marks == 0
                                 ? clamp(marked - found, 0, lot->balance.marked)
                                 : 0;
        total += lot->missing_marks;
    }
    measuring->observation->missing_lot_marks = total;
}

/* Completes the plan, and derives lot_changes, largest_lot_change and blocked_change from it.
 * Returns false if the stock level would have too many lots. */
static bool list_changes(struct measuring *measuring)
{
    struct observation *observation = measuring->observation;
    struct lot_list changes;
    uint32_t table_size = 0;
    ledger_revise_later_guesses(measuring->ledger, measuring->lots, &measuring->later,
                                observation->time_ms, measuring->unassigned);
    lot_list_clear(&changes);
    for (const struct level_lot *lot = measuring->lots->first; lot != NULL; lot = lot->next) {
        int64_t change = larger(lot->planned, 0) - lot->balance.quantity;
        table_size += lot->planned > 0 || lot->balance.pinned != 0;
        if (change == 0) {
            continue;
        }
        lot_list_item(&changes, lot->balance.lot)->quantity = change;
        observation->largest_lot_change = larger_magnitude(observation->largest_lot_change, change);
        if (lot_is_blocked(measuring->ledger, measuring->lots, lot)) {
            observation->blocked_change += larger(change, -lot_unmarked(lot));
        }
    }
    observation->lot_changes = lot_list_encode(measuring->ledger, &changes);
    return table_size <= LIMIT_LEVEL_LOTS;
}

/* Looks for units that are missing from blocked lots while other lots, or the unassigned units,
 * grow. They may be the same goods under a wrong name. They count as one change for approvals, and
 * the observation must list the lots that they leave. */
static void check_relabelled_units(struct measuring *measuring)
{
    struct observation *observation = measuring->observation;
    const struct stock_slot *level = measuring->lots->level;
    const struct level_lot *omitted = NULL;
    struct lot_list listed;
    int64_t unassigned = level->record.on_hand + observation->difference;
    int64_t missing = 0;
    int64_t surplus = 0;
    lot_list_decode(&listed, observation->lots);
    for (const struct level_lot *lot = measuring->lots->first; lot != NULL; lot = lot->next) {
        int64_t change = larger(lot->planned, 0) - lot->balance.quantity;
        unassigned -= larger(lot->planned, 0);
        if (!lot_is_blocked(measuring->ledger, measuring->lots, lot)) {
            surplus += larger(change, 0);
        } else if (change < 0) {
            missing -= change;
            omitted = lot_list_find(&listed, lot->balance.lot) == NULL ? lot : omitted;
        }
    }
    surplus += larger(unassigned - larger(level->record.on_hand - level->record.in_lots, 0), 0);
    observation->relabelled_units = smaller(missing, surplus);
    observation->largest_lot_change =
        larger_magnitude(observation->largest_lot_change, observation->relabelled_units);
    if (observation->relabelled_units != 0 && omitted != NULL) {
        ledger_refuse(
            measuring->ledger, refusal_of(level->key, LEDGER_LOT_BLOCKED),
            "the count omits the blocked " LOT_FORMAT " and finds more other units, so %" PRId64
            " blocked units would go on sale; check the lot names, and submit the line again. If "
            "that lot is really gone, list it with 0 units",
            LOT_ARGUMENTS(level->key.sku, omitted->balance.lot), observation->relabelled_units);
    }
}

const char *ledger_measure_lots(struct ledger *ledger, struct stock_slot *level,
                                const struct ledger_command *command,
                                struct observation *observation)
{
    bool is_net = (observation->net_of & NET_OF_UNSELLABLE) != 0 && level->record.has_lots != 0;
    if (!observation->is_by_lot && !is_net) {
        ledger_plan_unsold_units(ledger, level, observation);
        return NULL;
    }
    struct measuring measuring; /* too large to be zeroed for every feed row */
    ledger_begin_guard(ledger);
    measuring.ledger = ledger;
    measuring.lots = ledger_load_lots(ledger, level);
    measuring.observation = observation;
    const char *refusal = load_later_movements(&measuring);
    if (refusal != NULL) {
        return refusal;
    }
    int64_t left_out =
        is_net ? blocked_units_to_add(&measuring) : plan_quantities(&measuring, command);
    observation->found += left_out;
    observation->difference += left_out;
    if (observation->is_by_lot) {
        plan_missing_marks(&measuring, command);
    }
    if (observation->is_by_lot && !list_changes(&measuring)) {
        ledger_refuse_full_table(ledger, level->key);
    }
    if (observation->is_by_lot && ledger_has(ledger, FEATURE_SAFE_LOTS)) {
        check_relabelled_units(&measuring);
    }
    return NULL;
}

bool ledger_preview_counted_lots(struct ledger *ledger, struct stock_slot *level,
                                 const struct count_line *line, struct bytes *changes)
{
    /* plan_quantities needs a command, and must not raise a refusal during a query. Pass a
     * forced PostCount, which accepts any lot that is given without an expiry date. */
    const struct ledger_command command = {.kind = LEDGER_POST_COUNT, .force = true};
    struct observation observation = {.time_ms = line->counted_ms,
                                      .from = line->from,
                                      .found = line->counted,
                                      .lots = line->lots};
    struct measuring measuring = {
        .ledger = ledger, .lots = ledger_load_lots(ledger, level), .observation = &observation};
    if (load_later_movements(&measuring) != NULL) {
        return false;
    }
    (void)plan_quantities(&measuring, &command);
    if (!list_changes(&measuring)) {
        return false;
    }
    *changes = observation.lot_changes;
    return true;
}

/* Applies the plan to one lot. Returns true if the change is lossy: it overwrites a value that the
 * history does not record, and that an undo therefore cannot restore. */
static bool apply_lot_plan(const struct ledger *ledger, struct level_lot *lot, int64_t stated_ms,
                           int64_t previous_observation_ms)
{
    const struct lot_balance before = lot->balance;
    lot->balance.deficit = 0;
    lot->balance.marked = larger(before.marked - lot->missing_marks, 0);
    lot->balance.stated_ms = stated_ms;
    lot_balance_add(&lot->balance, lot->planned - before.quantity, ledger_now_ms(ledger));
    /* missing_marks is net of the owed marks, so these must not come back with a late arrival. */
    int64_t cancelled = clamp(lot->balance.unsettled_marks, 0, lot->balance.owed_marks);
    lot->balance.unsettled_marks -= cancelled;
    lot->balance.owed_marks -= cancelled;
    lot->is_balance_changed = true;
    return before.stated_ms < previous_observation_ms || before.deficit != lot->balance.deficit ||
           before.marked != lot->balance.marked;
}

void ledger_observe_lots(struct ledger *ledger, struct stock_slot *level,
                         const struct observation *observation)
{
    struct level_lots *lots = ledger_load_lots(ledger, level);
    struct stock_observed *observed = &level->record.observed;
    int64_t time_ms = observation->time_ms;
    level_lots_forget_marks(lots, -observation->marks_change - observation->missing_lot_marks);
    if (!observation->is_by_lot) {
        ledger_restore_unsold_units(ledger, lots, observation);
        ledger_save_lots(ledger, lots);
        return;
    }
    /* A count may be booked after an observation with a later time. If the count finds no
     * difference, the lots keep that later time. */
    bool overrules = observation_changes(observation);
    bool is_lossy = false;
    for (struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        if (lot->planned > lot->balance.quantity) {
            ledger_note_lot_gain(ledger, lots, lot, observation->is_approved);
        }
        if (lot->is_stated) {
            int64_t stated_ms = overrules ? time_ms : larger(lot->balance.stated_ms, time_ms);
            is_lossy = apply_lot_plan(ledger, lot, stated_ms, observed->lots_ms) || is_lossy;
        }
    }
    observed->lossy_lot_observations += is_lossy;
    if (overrules || time_ms >= observed->lots_ms) {
        observed->lots_ms = time_ms;
        observed->lots_booked_ms = ledger_now_ms(ledger);
    }
    if ((observation->net_of & NET_OF_OMITTED_LOTS) == 0) {
        observed->lots_counted_ms = time_ms;
    }
    if (observation->omitted_units != 0) {
        ledger_note_lots(ledger, LOT_NOTE_OMITTED);
    }
    if (observation->relabelled_units != 0) {
        ledger_note_lots(ledger, LOT_NOTE_RELABELLED);
    }
    level->record.has_lots = 1;
    ledger_save_lots(ledger, lots);
    ledger_report_lots(ledger, level->key, observation->lot_changes);
}

/* Keeps the lots that were counted as 0, for check_relabelled_units. */
static struct bytes encode_counted(struct ledger *ledger, const struct lot_list *counted)
{
    struct buffer *out = ledger_encode_buffer(ledger);
    for (uint32_t i = 0; i < counted->count; i++) {
        lot_units_write(out, &counted->items[i]);
    }
    return record_cache_copy(&ledger->cache, buffer_bytes(out));
}

void ledger_submit_lots(struct ledger *ledger, const struct ledger_command *command,
                        struct stock_slot *level, const struct count_line *earlier,
                        struct count_line *line)
{
    struct lot_list counted;
    struct lot_units other;
    line->is_by_lot = command->by_lot || ledger_names_lots(ledger, level->key);
    if (earlier->is_counted && earlier->is_by_lot != line->is_by_lot) {
        ledger_refuse(ledger, refusal_of(level->key, LEDGER_LOT_CONFLICT),
                      "only some shelves of " STOCK_KEY_FORMAT
                      " were counted by lot; count all of them in the same way",
                      STOCK_KEY_ARGUMENTS(level->key));
    }
    if (!line->is_by_lot) {
        return;
    }
    if (line->from.index == 0) {
        ledger_refuse(
            ledger, refusal_of(level->key, LEDGER_COUNT_STALE),
            "the count was opened before ledger version 4, and cannot have lots; open a new count");
    }
    struct level_lots *lots = ledger_load_lots(ledger, level);
    (void)ledger_take_named_lots(ledger, command, lots, level->key,
                                 line->counted - earlier->counted, &counted);
    for (struct reader in = reader_of(earlier->lots); lot_units_next(&in, &other);) {
        lot_list_item(&counted, other.lot)->quantity += other.quantity;
    }
    if (counted.count > LIMIT_LEVEL_LOTS) {
        ledger_refuse_full_table(ledger, level->key);
    }
    line->lots = ledger_has(ledger, FEATURE_SAFE_LOTS) ? encode_counted(ledger, &counted)
                                                       : lot_list_encode(ledger, &counted);
    ledger_save_lots(ledger, lots);
}
