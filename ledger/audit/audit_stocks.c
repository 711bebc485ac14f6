/* audit_stocks.c - audits stock levels, their history, the change feed and the metadata records. */
#include "audit_run.h"

#include <inttypes.h>

#include "commands/admin/history_upkeep.h"
#include "commands/orders/cover.h"
#include "numbers.h"
#include "queries/changes.h"

/* ---- the change feed ---- */

static void add_key(struct hash128 *sum, struct bytes history_key)
{
    *sum = hash128_add(*sum, hash128_of(history_key));
}

/* Adds the keys of the listed history rows to run->feed_keys_hash. Returns the position of the last
 * row. */
static struct ledger_position add_changes(struct audit_run *run, struct bytes changes)
{
    struct change_reader reader = change_reader_of(changes);
    struct change change = {0};
    while (ledger_read_change(&reader, &change)) {
        struct ledger_key row;
        ledger_key_history(&row, change.level, change.at.index, change.at.sub);
        add_key(&run->feed_keys_hash, ledger_key_bytes(&row));
        if (ledger_position_is_before(change.at, run->feed_start)) {
            run->feed_start = change.at;
        }
    }
    if (!reader_finished(&reader.in)) {
        audit_violation(run, "the changes after index %" PRIu64 " are damaged", change.at.index);
    }
    return change.at;
}

bool audit_changes(struct audit_run *run, struct bytes key, struct bytes value, struct error *)
{
    struct ledger_position at;
    struct ledger_position last = add_changes(run, value);
    audit_change_summary(run, value);
    if (!ledger_key_read_changes(key, &at.index, &at.sub) || at.index != last.index ||
        at.sub != last.sub) {
        audit_violation(run, "the changes up to index %" PRIu64 " are stored under the wrong key",
                        last.index);
    }
    return true;
}

/* ---- meta ---- */

static void read_history_progress(struct audit_run *run, struct bytes value)
{
    struct error why;
    struct history_progress progress;
    if (!history_progress_decode(value, &progress, &why)) {
        audit_violation(run, "%s", why.text);
        return;
    }
    if (progress.last.index != 0) {
        run->purged_until_ms = progress.last_ms;
    }
    run->old_end = progress.old_end;
    ledger_key_of(&run->old_from, LEDGER_KIND_HISTORY, progress.old_from);
}

/* Checks the time record against the clock record, which sorts earlier and has already been
 * read. */
static void check_time_record(struct audit_run *run, struct bytes value)
{
    struct error why;
    const struct time_record *times = &run->times;
    if (!time_record_decode(value, &run->times, &why)) {
        audit_violation(run, "%s", why.text);
        run->times = (struct time_record){0};
        return;
    }
    int64_t now_ms = run->clock.time_ms - times->rewound_ms;
    /* The record must meet these conditions:
     * - The ledger version supports it.
     * - uncounted_ms is at most credits_ms, because it is a part of credits_ms. uncounted_ms totals
     *   the forward jumps of ledger time that no operator confirmed. credits_ms is all the time
     *   that does not count toward the expiry of holds.
     * - Neither the last jump nor the last rewind (a step back) ends after the current time. */
    if (run->clock.ledger_version < LEDGER_VERSION_CLOCKS ||
        times->uncounted_ms > run->clock.credits_ms ||
        (times->jump_count != 0 && times->jumps[times->jump_count - 1].to_ms > now_ms) ||
        (times->rewind_count != 0 && times->rewinds[times->rewind_count - 1].to_ms > now_ms)) {
        audit_violation(run, "the jumps and rewinds of ledger time contradict the clock record");
    }
}

bool audit_meta(struct audit_run *run, struct bytes key, struct bytes value, struct error *)
{
    struct error why;
    if (bytes_equal(key, BYTES_LITERAL(LEDGER_META_CLOCK))) {
        run->has_clock = true;
        if (!clock_record_decode(value, &run->clock, &why)) {
            audit_violation(run, "%s", why.text);
        } else {
            /* The clock record buffers the newest changes, which are not in a change-feed record
             * yet. */
            (void)add_changes(run, run->clock.changes);
        }
    } else if (bytes_equal(key, BYTES_LITERAL(LEDGER_META_DIGEST))) {
        run->has_digest = true;
        if (!digest_record_decode(value, &run->audit->stored_digest, &why)) {
            audit_violation(run, "%s", why.text);
        }
    } else if (bytes_equal(key, BYTES_LITERAL(LEDGER_META_SETTINGS))) {
        struct settings_record settings;
        if (!settings_record_decode(value, &settings, &why)) {
            audit_violation(run, "%s", why.text);
        }
    } else if (bytes_equal(key, BYTES_LITERAL(LEDGER_META_ADJUSTMENTS))) {
        if (!adjustments_record_decode(value, &run->adjustments, &why)) {
            audit_violation(run, "%s", why.text);
        }
    } else if (bytes_equal(key, BYTES_LITERAL(LEDGER_META_HISTORY))) {
        read_history_progress(run, value);
    } else if (bytes_equal(key, BYTES_LITERAL(LEDGER_META_TIME))) {
        check_time_record(run, value);
    } else if (bytes_equal(key, BYTES_LITERAL(LEDGER_META_USERS))) {
        if (!users_record_decode(value, &run->users, &why)) {
            audit_violation(run, "%s", why.text);
        }
    }
    return true;
}

/* ---- stock levels ---- */

bool audit_stock(struct audit_run *run, struct bytes key, struct bytes value, struct error *error)
{
    struct error why;
    struct stock_key level;
    struct level_totals *total = &run->total;
    struct stock_record *stock = &total->stock;
    audit_end_stock(run);
    *total = (struct level_totals){0};
    run->audit->stocks++;
    if (!ledger_key_read_stock(key, &level)) {
        audit_violation(run, "invalid stock level key (%zu bytes)", key.len);
        return true;
    }
    if (!stock_record_decode(value, stock, &why)) {
        audit_violation(run, "stock " STOCK_KEY_FORMAT ": %s", STOCK_KEY_ARGUMENTS(level),
                        why.text);
        return true;
    }
    if ((stock->quota_count | stock->quota_remaining) != 0) {
        run->levels_with_quotas++;
    }
    run->lots.levels_with_units += (stock->in_lots | stock->blocked | stock->short_dated) != 0;
    if (stock->counted_version > stock->version) {
        audit_violation(
            run, "stock " STOCK_KEY_FORMAT ": version %" PRIu64 ", counted at version %" PRIu64,
            STOCK_KEY_ARGUMENTS(level), stock->version, stock->counted_version);
    }
    if ((stock->safety_stock != 0 || stock->incoming != 0 || stock->retired ||
         stock->counted_version != 0 || stock->backorder_limit != 0 || stock->backordered != 0) &&
        run->has_clock && !version_has(run->clock.ledger_version, FEATURE_EXTENDED_STOCK)) {
        audit_violation(
            run, "stock " STOCK_KEY_FORMAT ": a version 1 record has fields of ledger version 2",
            STOCK_KEY_ARGUMENTS(level));
    }
    if (stock->observed.last_count_ms > stock_observed_ms(stock) ||
        (stock->observed.last_count_ms != 0 && run->has_clock &&
         !version_has(run->clock.ledger_version, FEATURE_REPORT_TIMES))) {
        audit_violation(run, "stock " STOCK_KEY_FORMAT ": the time of its last count is invalid",
                        STOCK_KEY_ARGUMENTS(level));
    }
    if (run->has_clock && stock->last_index > run->clock.last_index) {
        audit_violation(run,
                        "stock " STOCK_KEY_FORMAT ": changed at index %" PRIu64
                        ", after the last applied index",
                        STOCK_KEY_ARGUMENTS(level), stock->last_index);
    }
    /* Rows may have been purged if the level was created no later than the last purged row. */
    total->is_truncated = time_from_stored(&run->times, stock->created_ms) <=
                          time_from_stored(&run->times, run->purged_until_ms);
    total->low.is_known = !total->is_truncated;
    total->overcommitted_alert.is_known = !total->is_truncated;
    buffer_append_bytes(&run->current_level_key, key);
    audit_level_found(run, key, stock);
    if (!stock_is_to_cover(stock)) {
        return true;
    }
    struct ledger_key row;
    ledger_key_to_cover(&row, level);
    run->expected_backorder_records++;
    return audit_row(run, &row, "the backorder allocation marker", level.sku, error);
}

/* ---- history ---- */

/* Checks that the row does not make the stock level more overcommitted. The overcommitted amount is
 * the level's reserved units minus its sellable units.
 *
 * The limit, total->overcommitted, is that amount at the start of the log entry. The previous row
 * cannot serve as the limit, because one command may release units and hold them again. Only these
 * rows may raise the limit: corrections, changes of condition (such as to damaged), write-offs,
 * forced commands, rows that block a lot's units from shipping, and backdated holds. */
static void check_overcommitted(struct audit_run *run, struct level_totals *total,
                                struct stock_key level, uint64_t index,
                                const struct history_record *row)
{
    const struct stock_quantities before = history_before(row);
    const struct stock_quantities after = history_after(row);
    int64_t missing = after.reserved - larger(STOCK_SELLABLE(&after) - row->blocked_after, 0);
    if (total->index != index) {
        total->index = index;
        total->overcommitted =
            before.reserved - larger(STOCK_SELLABLE(&before) - row->blocked_before, 0);
    }
    if (history_op_is_correction(row->op) || row->op == HISTORY_MARK ||
        row->op == HISTORY_WRITE_OFF || row->forced || row->blocked_after > row->blocked_before ||
        (row->op == HISTORY_RESERVE && row->occurred_ms != 0)) {
        if (missing > total->overcommitted) {
            total->overcommitted = missing;
        }
    }
    /* If a stocktake already reflects a backdated removal of units, a correction row adds those
     * units back. The correction normally precedes the removal. If that would take on_hand above
     * LIMIT_QUANTITY, the correction comes second, and the stock level may be overcommitted between
     * the two rows. */
    bool awaits_correction = row->occurred_ms != 0 && row->lots.len != 0 &&
                             before.on_hand - after.on_hand > LIMIT_QUANTITY - before.on_hand;
    if (missing > 0 && missing > total->overcommitted && !awaits_correction) {
        audit_violation(run,
                        "history of " STOCK_KEY_FORMAT ": the row at index %" PRIu64
                        " leaves on_hand "
                        "%" PRId64 ", reserved %" PRId64,
                        STOCK_KEY_ARGUMENTS(level), index, row->on_hand_after, row->reserved_after);
    }
}

/* Checks a row of a kind that moves no units. It must change no quantity, and alerts of each kind
 * must alternate between on and off. */
static void check_non_moving_row(struct audit_run *run, struct level_totals *total,
                                 struct stock_key level, uint64_t index,
                                 const struct history_record *row, bool has_moved)
{
    bool is_on = row->op == HISTORY_LOW_STOCK || row->op == HISTORY_OVERCOMMITTED;
    struct alert_state *alert_state = row->op == HISTORY_LOW_STOCK || row->op == HISTORY_RECOVERED
                                          ? &total->low
                                          : &total->overcommitted_alert;
    bool is_alert = history_op_is_alarm(row->op);
    if (has_moved || (is_alert && alert_state->is_known && alert_state->is_on == is_on)) {
        audit_violation(run,
                        "history of " STOCK_KEY_FORMAT ": the alert at index %" PRIu64
                        " changes quantities or repeats the previous alert",
                        STOCK_KEY_ARGUMENTS(level), index);
    }
    if (is_alert) {
        *alert_state = (struct alert_state){is_on, true};
    }
}

/* Returns whether `total` and `quantities` have the same "marked" units, which are those that are
 * damaged or under inspection. The macro expands to one comparison for each name in STOCK_MARKS. */
static bool marked_units_match(const struct level_totals *total, struct stock_quantities quantities)
{
#define X(name, unused) &&total->name == quantities.name
    return true STOCK_MARKS(X, );
#undef X
}

/* Checks that the row starts with the available and marked units at which the previous row ended.
 * From ledger version 4 on, every change of those units has a row. */
static void check_availability(struct audit_run *run, struct level_totals *total,
                               struct stock_key level, const struct history_record *row,
                               uint64_t index)
{
    if (total->has_available && (row->available_before != total->available ||
                                 !marked_units_match(total, history_before(row)))) {
        audit_violation(run,
                        "history of " STOCK_KEY_FORMAT ": the available or marked units changed "
                        "without a row before index %" PRIu64,
                        STOCK_KEY_ARGUMENTS(level), index);
    }
    total->has_available = row->has_available;
    total->available = row->available_after;
#define X(name, unused) total->name = row->name##_after;
    STOCK_MARKS(X, )
#undef X
}

static void check_history_row(struct audit_run *run, struct level_totals *total,
                              struct stock_key level, uint64_t index,
                              const struct history_record *row)
{
    bool is_first = !total->has_rows;
    if (is_first && total->is_truncated) { /* earlier rows were purged, so start from this one */
        total->on_hand = row->on_hand_before;
        total->reserved = row->reserved_before;
        total->backordered = row->backordered_before;
        total->confirmed = row->confirmed_before;
    }
    if (row->on_hand_before != total->on_hand || row->reserved_before != total->reserved) {
        audit_violation(run,
                        "history of " STOCK_KEY_FORMAT ": the row at index %" PRIu64
                        " begins at %" PRId64 ", %" PRId64
                        ", but the previous row ended at %" PRId64 ", %" PRId64,
                        STOCK_KEY_ARGUMENTS(level), index, row->on_hand_before,
                        row->reserved_before, total->on_hand, total->reserved);
    }
    if (row->backordered_before != total->backordered) {
        audit_violation(
            run,
            "history of " STOCK_KEY_FORMAT ": the row at index %" PRIu64 " begins with %" PRId64
            " backordered, but the previous row ended with %" PRId64,
            STOCK_KEY_ARGUMENTS(level), index, row->backordered_before, total->backordered);
    }
    if (row->confirmed_before != total->confirmed) {
        audit_violation(run,
                        "history of " STOCK_KEY_FORMAT ": the row at index %" PRIu64
                        " begins with %" PRId64
                        " confirmed, but the previous row ended with %" PRId64,
                        STOCK_KEY_ARGUMENTS(level), index, row->confirmed_before, total->confirmed);
    }
    bool changed = row->on_hand_after != row->on_hand_before;
    bool moved = !quantities_are_zero(history_change(row));
    check_availability(run, total, level, row, index);
    if (!history_op_moves_units(row->op) && row->op != HISTORY_CREATE) {
        check_non_moving_row(run, total, level, index, row, moved);
        if (row->op == HISTORY_LOT) {
            check_overcommitted(run, total, level, index, row);
        }
        return;
    }
    bool is_dated_undo = row->op == HISTORY_CORRECTION && row->import_id.len != 0 &&
                         row->report_ms != 0; /* it may change only the past */
    if (!is_first && !moved && row->lots.len == 0 && !details_change_shortfall(&row->details) &&
        !is_dated_undo) {
        audit_violation(
            run, "history of " STOCK_KEY_FORMAT ": the row at index %" PRIu64 " changes nothing",
            STOCK_KEY_ARGUMENTS(level), index);
    }
    check_overcommitted(run, total, level, index, row);
    /* The version counts the level's creation and each change of on_hand. */
    if (changed || (is_first && !total->is_truncated)) {
        total->version++;
    }
    total->has_rows = true;
    total->on_hand = row->on_hand_after;
    total->reserved = row->reserved_after;
    total->backordered = row->backordered_after;
    total->confirmed = row->confirmed_after;
}

/* Checks that a dated row links to the previous dated row. A row is "dated" if it has occurred_ms,
 * the time at which its change took place (past.h). That time cannot be after the time at which the
 * row was written. After a correction without occurred_ms, the next dated row must have an empty
 * link. */
static void check_dated(struct audit_run *run, struct level_totals *total, struct stock_key level,
                        struct ledger_position at, const struct history_record *row)
{
    struct row_link *last = &total->last_dated;
    if (row->occurred_ms == 0) {
        if (history_op_is_correction(row->op)) {
            *last = (struct row_link){0};
        }
        return;
    }
    /* If older rows were purged, the first remaining dated row may link to one of them. */
    bool is_linked =
        (row->previous_dated.index == last->index && row->previous_dated.sub == last->sub) ||
        (total->is_truncated && last->index == 0);
    if (!is_linked || row->occurred_ms > row->time_ms) {
        audit_violation(run,
                        "history of " STOCK_KEY_FORMAT ": the dated row at index %" PRIu64
                        " has a wrong time or link",
                        STOCK_KEY_ARGUMENTS(level), at.index);
    }
    *last = (struct row_link){(int64_t)at.index, at.sub};
}

/* Checks the members that ledger version 8 stores for reports. */
static void check_report_times(struct audit_run *run, struct stock_key level, uint64_t index,
                               const struct history_record *row)
{
    const struct signed_details *details = &row->details;
    int64_t latest_ms = larger(larger(row->report_ms, details->last_count_ms), details->basis_ms);
    bool uses_any = (latest_ms | details->basis_terms.net_of | details->terms.net_of) != 0 ||
                    details->lot_facts.len != 0 ||
                    (row->op == HISTORY_LOST && row->origin != ORIGIN_UNKNOWN);
    bool is_destroyed = row->op == HISTORY_RETURN || row->op == HISTORY_TRANSFER_IN ||
                        row->op == HISTORY_WRITE_OFF || row->op == HISTORY_LOST;
    bool may_have_time = row->op == HISTORY_CORRECTION || (is_destroyed && row->occurred_ms == 0);
    bool is_observation = row->op == HISTORY_SET || row->op == HISTORY_COUNT;
    bool has_valid_terms = (details->terms.net_of == 0 || is_observation) &&
                           (details->basis_ms == 0 || !is_observation) &&
                           (row->op == HISTORY_CORRECTION || !details_show_inclusion(details) ||
                            details->basis_ms >= row->occurred_ms);
    if (latest_ms > row->time_ms || !has_valid_terms || (row->report_ms != 0 && !may_have_time) ||
        (uses_any && run->has_clock &&
         !version_has(run->clock.ledger_version, FEATURE_REPORT_TIMES))) {
        audit_violation(run,
                        "history of " STOCK_KEY_FORMAT ": the row at index %" PRIu64
                        " has an invalid time or origin for reports",
                        STOCK_KEY_ARGUMENTS(level), index);
    }
}

/* Checks that the stock level links to its last dated row. The link cannot be checked if no
 * dated row remains and older rows may have been purged. */
static void check_last_dated(struct audit_run *run, const struct level_totals *total,
                             struct stock_key level)
{
    struct row_link link = total->stock.last_dated;
    if ((link.index != total->last_dated.index || link.sub != total->last_dated.sub) &&
        (!total->is_truncated || total->last_dated.index != 0)) {
        audit_violation(
            run, "stock " STOCK_KEY_FORMAT ": it does not link to its last dated history row",
            STOCK_KEY_ARGUMENTS(level));
    }
}

bool audit_history(struct audit_run *run, struct bytes key, struct bytes value, struct error *)
{
    struct error why;
    struct stock_key level;
    uint64_t index;
    uint32_t sub;
    struct history_record row;
    if (!ledger_key_read_history(key, &level, &index, &sub)) {
        audit_violation(run, "invalid history key (%zu bytes)", key.len);
        return true;
    }
    struct ledger_position at = {index, sub};
    audit_summarized_row(run, at, value);
    /* Ledger version 1 had no change feed. Its rows, which precede old_end, are added to the feed
     * in key order after the upgrade. Only those with keys below old_from have been added so
     * far. */
    bool belongs_in_feed = version_has(run->clock.ledger_version, FEATURE_CHANGE_FEED) &&
                           (!ledger_position_is_before(at, run->old_end) ||
                            bytes_compare(key, ledger_key_bytes(&run->old_from)) < 0);
    if (belongs_in_feed && !ledger_position_is_before(at, run->feed_start)) {
        add_key(&run->history_keys_hash, key);
    } else if (belongs_in_feed) {
        audit_violation(run,
                        "history of " STOCK_KEY_FORMAT ": the row at index %" PRIu64
                        " is older than the start of the change feed",
                        STOCK_KEY_ARGUMENTS(level), index);
    }
    if (!history_record_decode(value, &row, &why)) {
        audit_violation(run, "history of " STOCK_KEY_FORMAT " at index %" PRIu64 ": %s",
                        STOCK_KEY_ARGUMENTS(level), index, why.text);
        return true;
    }
    /* A row about a whole warehouse belongs to no stock level. */
    if (bytes_equal(level.sku, WAREHOUSE_SKU) && history_op_is_of_warehouse(row.op)) {
        return true;
    }
    run->audit->history_rows++;
    /* The stock level's key is the row's key without index (8 bytes) and sub (4 bytes). */
    if (!bytes_equal(buffer_bytes(&run->current_level_key), bytes_of(key.data, key.len - 12))) {
        audit_violation(run, "history of " STOCK_KEY_FORMAT ": the stock level is missing",
                        STOCK_KEY_ARGUMENTS(level));
        return true;
    }
    check_history_row(run, &run->total, level, index, &row);
    check_dated(run, &run->total, level, at, &row);
    check_report_times(run, level, index, &row);
    return true;
}

/* ---- the end of a stock level's history ---- */

static void check_end(struct audit_run *run, const struct level_totals *total,
                      struct stock_key level)
{
    const struct stock_record *stock = &total->stock;
    check_last_dated(run, total, level);
    if (total->is_truncated && !total->has_rows) {
        return; /* no rows remain to compare with */
    }
    if (stock->on_hand != total->on_hand || stock->reserved != total->reserved) {
        audit_violation(run,
                        "stock " STOCK_KEY_FORMAT ": on_hand %" PRId64 ", reserved %" PRId64
                        ", its history ends at %" PRId64 ", %" PRId64,
                        STOCK_KEY_ARGUMENTS(level), stock->on_hand, stock->reserved, total->on_hand,
                        total->reserved);
    }
    if (stock->backordered != total->backordered) {
        audit_violation(run,
                        "stock " STOCK_KEY_FORMAT ": backordered %" PRId64
                        ", its history ends at %" PRId64,
                        STOCK_KEY_ARGUMENTS(level), stock->backordered, total->backordered);
    }
    if (total->has_available && (stock_available_if_enabled(stock) != total->available ||
                                 !marked_units_match(total, stock_quantities_of(stock)))) {
        audit_violation(run,
                        "stock " STOCK_KEY_FORMAT
                        ": the available or marked units differ from its last history row",
                        STOCK_KEY_ARGUMENTS(level));
    }
    if (total->low.is_known && stock_is_low(stock) != total->low.is_on) {
        audit_violation(run,
                        "stock " STOCK_KEY_FORMAT
                        ": the stock level is%s low, which contradicts its last alert",
                        STOCK_KEY_ARGUMENTS(level), total->low.is_on ? " not" : "");
    }
    if (total->overcommitted_alert.is_known &&
        (stock_overcommitted(stock) > 0) != total->overcommitted_alert.is_on) {
        audit_violation(run,
                        "stock " STOCK_KEY_FORMAT
                        ": the stock level is%s overcommitted, which contradicts its last alert",
                        STOCK_KEY_ARGUMENTS(level), total->overcommitted_alert.is_on ? " not" : "");
    }
    /* If rows were purged, the remaining ones give only a lower bound for the version. */
    bool is_version_wrong =
        total->is_truncated ? stock->version < total->version : stock->version != total->version;
    if (is_version_wrong) {
        audit_violation(
            run, "stock " STOCK_KEY_FORMAT ": version %" PRIu64 ", its history implies %" PRIu64,
            STOCK_KEY_ARGUMENTS(level), stock->version, total->version);
    }
}

void audit_end_stock(struct audit_run *run)
{
    struct stock_key level;
    if (run->current_level_key.len != 0 &&
        ledger_key_read_stock(buffer_bytes(&run->current_level_key), &level)) {
        check_end(run, &run->total, level);
    }
    buffer_clear(&run->current_level_key);
}
