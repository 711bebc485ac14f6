/*
 * unverified_rule.c - see unverified_rule.h.
 *
 * The history is in the order of booking, but the rule goes by occurrence. The rows are therefore
 * read newest first, split into changes, and sorted. Undoing the changes one instant at a time
 * leads back to the last count by lot, or to the last time at which the stock level was empty.
 *
 * No row occurs after it is booked. Once a row that was booked at some time has been read, all
 * changes after that time are known, and they often suffice.
 */
#include "queries/unverified_rule.h"

#include <assert.h>
#include <stdlib.h>

#include "base/planted.h"
#include "numbers.h"
#include "records/store_access.h"
#include "records/stored_times.h"

/* A stock level is empty if all its balances are: on_hand, `unassigned`, and each lot that has
 * units now. The last two matter because a wrong guess or a late report can leave units in them
 * while on_hand is 0. */
enum { ON_HAND, UNASSIGNED, FIRST_LOT, MAX_BALANCES = FIRST_LOT + LIMIT_LEVEL_LOTS };
/* A decision is first tried after this many rows, and then whenever their number has doubled. */
enum { FIRST_ATTEMPT_ROWS = 4 };
#define BALANCE_MAX (INT64_MAX / 2)

struct change {
    int64_t time_ms;
    int64_t units;
    uint32_t balance;
    bool is_unscanned;
    bool is_set;
    bool guesses_blocked; /* blocked units left in a movement with an assumed lot */
};

/* The units outside the lots that an observation found, or that a correction offset. */
struct difference {
    int64_t time_ms;
    int64_t units;
    bool is_observation;
};

struct inquiry {
    struct ledger *ledger;
    const struct level_lots *lots;
    const struct stock_record *stock;
    int64_t date_ms;
    struct buffer changes;
    struct buffer differences;
    uint32_t rows; /* a row with several lots counts once for each */
    uint32_t next_attempt_rows;
    int64_t guess_ms; /* when the row that was read last was booked, if it has an assumed lot */
    /* From the corrections that were booked after the current row: */
    int64_t first_corrected_ms;
    uint64_t undone_import; /* the hash of an import's id */
    bool is_decided;
    enum unverified_reason reason;
};

/* ---- from rows to changes ---- */

static int64_t occurred_ms(const struct history_record *row)
{
    return row->occurred_ms != 0 ? row->occurred_ms : row->time_ms;
}

static bool is_undo(const struct history_record *row)
{
    return row->op == HISTORY_CORRECTION && row->import_id.len != 0;
}

/* A correction belongs to an observation whose time it does not record. It gets the time that
 * leaves the most units on the shelf, so that it cannot make the stock level look empty. */
static int64_t time_of_change(const struct history_record *row, int64_t units)
{
    if (row->op != HISTORY_CORRECTION) {
        return occurred_ms(row);
    }
    if (units < 0) {
        return row->time_ms;
    }
    return is_undo(row) ? 0 : occurred_ms(row);
}

static bool is_counted(const struct inquiry *inquiry, const struct history_record *row)
{
    return row->occurred_ms != 0 && row->occurred_ms <= inquiry->stock->observed.lots_counted_ms;
}

static bool has_assumed_lot(const struct history_record *row)
{
    struct lot_units item;
    for (struct reader in = reader_of(row->lots); lot_units_next(&in, &item);) {
        if (item.is_assumed != 0 && item.quantity != 0) {
            return !PLANTED(GUESS_PASSES_FOR_SCAN);
        }
    }
    return false;
}

/* Returns whether units moved with an assumed lot or none after the last count by lot. */
static bool is_unscanned(const struct inquiry *inquiry, const struct history_record *row,
                         int64_t without_lot)
{
    return !history_op_is_correction(row->op) && !is_counted(inquiry, row) &&
           (without_lot != 0 || has_assumed_lot(row));
}

/* Takes the row of an observation or correction. */
static void add_difference(struct inquiry *inquiry, const struct history_record *row,
                           int64_t without_lot)
{
    const struct difference difference = {.time_ms = occurred_ms(row),
                                          .units = without_lot,
                                          .is_observation = row->op != HISTORY_CORRECTION};
    if (is_undo(row)) {
        if (row->details.basis_ms == 0) { /* otherwise the import's corrections remain */
            inquiry->undone_import = hash128_of(row->import_id).low;
        }
        return;
    }
    bool is_undone =
        row->import_id.len != 0 && hash128_of(row->import_id).low == inquiry->undone_import;
    if (is_undone || is_counted(inquiry, row)) {
        return;
    }
    buffer_append(&inquiry->differences, &difference, sizeof difference);
    if (!difference.is_observation) {
        inquiry->first_corrected_ms = smaller(inquiry->first_corrected_ms, difference.time_ms);
    }
}

static void add_change(struct inquiry *inquiry, const struct history_record *row,
                       struct change change)
{
    change.time_ms = time_of_change(row, change.units);
    change.is_set = row->op == HISTORY_SET;
    if (change.units != 0 || change.is_unscanned || change.guesses_blocked) {
        buffer_append(&inquiry->changes, &change, sizeof change);
    }
}

/* The correction just before a movement may carry the movement's change of `blocked`. */
static void add_guess(struct inquiry *inquiry, const struct history_record *row)
{
    bool is_guess = row->op == HISTORY_CORRECTION
                        ? row->time_ms == inquiry->guess_ms
                        : !is_counted(inquiry, row) && has_assumed_lot(row);
    inquiry->guess_ms = is_guess && row->op != HISTORY_CORRECTION ? row->time_ms : 0;
    if (is_guess && row->blocked_after < row->blocked_before) {
        add_change(inquiry, row, (struct change){.guesses_blocked = true});
    }
}

static void add_row(struct inquiry *inquiry, const struct history_record *row)
{
    struct lot_units item;
    uint32_t items = 0;
    int64_t without_lot = row->on_hand_after - row->on_hand_before;
    add_change(inquiry, row, (struct change){.units = without_lot, .balance = ON_HAND});
    for (struct reader in = reader_of(row->lots); lot_units_next(&in, &item); items++) {
        without_lot -= item.quantity;
        uint32_t balance = FIRST_LOT;
        const struct level_lot *lot = inquiry->lots->first;
        for (; lot != NULL && !bytes_equal(lot->balance.lot, item.lot); lot = lot->next) {
            balance++;
        }
        if (lot != NULL && lot->balance.quantity != 0) {
            add_change(inquiry, row, (struct change){.units = item.quantity, .balance = balance});
        }
    }
    add_change(inquiry, row,
               (struct change){.units = without_lot,
                               .balance = UNASSIGNED,
                               .is_unscanned = is_unscanned(inquiry, row, without_lot)});
    add_guess(inquiry, row);
    inquiry->rows += items > 1 ? items - 1 : 0;
    if (history_op_is_correction(row->op)) {
        add_difference(inquiry, row, without_lot);
    }
}

/* ---- unreported movements ---- */

/* Sorts the oldest first, and corrections before the observations of their instant. */
static int compare_differences(const void *first, const void *second)
{
    const struct difference *a = first;
    const struct difference *b = second;
    return a->time_ms != b->time_ms ? (a->time_ms > b->time_ms) - (a->time_ms < b->time_ms)
                                    : a->is_observation - b->is_observation;
}

/* Returns the time of the last observation that lowered `unassigned` by more than late movements
 * explain, or -1. A movement's correction belongs to the first observation that followed the
 * movement. A rise may only clear a lot's deficit; any other remains in `unassigned` until units
 * leave it. */
static int64_t last_unexplained_ms(struct inquiry *inquiry)
{
    struct difference *differences = (void *)inquiry->differences.data;
    size_t count = inquiry->differences.len / sizeof *differences;
    int64_t last_ms = -1;
    int64_t units = 0;
    if (count > 1) {
        qsort(differences, count, sizeof *differences, compare_differences);
    }
    for (size_t i = 0; i < count; i++) {
        units = clamp(units + differences[i].units, -BALANCE_MAX, BALANCE_MAX);
        if (differences[i].is_observation) {
            last_ms = differences[i].units < 0 && units < 0 ? differences[i].time_ms : last_ms;
            units = 0;
        }
    }
    return last_ms;
}

/* ---- going back in time ---- */

struct shelf {
    int64_t balances[MAX_BALANCES];
    uint32_t stocked; /* the number of positive balances */
};

static void add_units(struct shelf *shelf, uint32_t balance, int64_t units)
{
    assert(balance < MAX_BALANCES);
    int64_t *sum = &shelf->balances[balance];
    shelf->stocked -= *sum > 0;
    *sum = clamp(*sum + units, -BALANCE_MAX, BALANCE_MAX);
    shelf->stocked += *sum > 0;
}

static struct shelf current_shelf(const struct inquiry *inquiry)
{
    struct shelf shelf = {0};
    uint32_t balance = FIRST_LOT;
    add_units(&shelf, ON_HAND, inquiry->stock->on_hand);
    add_units(&shelf, UNASSIGNED, inquiry->stock->on_hand - inquiry->stock->in_lots);
    for (const struct level_lot *lot = inquiry->lots->first; lot != NULL; lot = lot->next) {
        add_units(&shelf, balance++, lot->balance.quantity);
    }
    return shelf;
}

/* Sorts the newest first, and the changes of a SetStock before the others of their instant. */
static int compare_changes(const void *first, const void *second)
{
    const struct change *a = first;
    const struct change *b = second;
    return a->time_ms != b->time_ms ? (a->time_ms < b->time_ms) - (a->time_ms > b->time_ms)
                                    : b->is_set - a->is_set;
}

static void decide(struct inquiry *inquiry, enum unverified_reason reason)
{
    inquiry->is_decided = true;
    inquiry->reason = reason;
}

/* Decides if the changes after known_ms suffice. is_final means that no more rows will be read. */
static void try_to_decide(struct inquiry *inquiry, int64_t known_ms, bool is_final)
{
    const struct stock_record *stock = inquiry->stock;
    struct change *changes = (void *)inquiry->changes.data;
    size_t count = inquiry->changes.len / sizeof *changes;
    struct shelf shelf = current_shelf(inquiry);
    enum unverified_reason reason =
        stock->on_hand != stock->in_lots ? UNVERIFIED_UNASSIGNED : UNVERIFIED_NO;
    int64_t undone_ms = INT64_MAX; /* `shelf` is as it was just before this time */
    int64_t unexplained_ms = last_unexplained_ms(inquiry);
    int64_t date_ms = inquiry->date_ms;
    if (count > 1) {
        qsort(changes, count, sizeof *changes, compare_changes);
    }
    for (size_t i = 0;;) {
        bool has_more = i < count && changes[i].time_ms > known_ms &&
                        changes[i].time_ms >= stock->observed.lots_counted_ms;
        /* A SetStock may omit blocked lots, so its 0 does not show that the shelf is empty. */
        if (shelf.stocked == 0 && (has_more ? !changes[i].is_set : is_final)) {
            decide(inquiry, undone_ms < date_ms ? reason : UNVERIFIED_NO);
            return;
        }
        if (!has_more) {
            break;
        }
        undone_ms = changes[i].time_ms;
        for (; i < count && changes[i].time_ms == undone_ms; i++) {
            add_units(&shelf, changes[i].balance, -changes[i].units);
            if ((changes[i].is_unscanned || undone_ms <= unexplained_ms) &&
                reason == UNVERIFIED_NO) {
                reason = UNVERIFIED_UNSCANNED;
            }
            /* If the guess was wrong, those units are on sale, and no new date will show it. */
            date_ms = changes[i].guesses_blocked ? INT64_MAX : date_ms;
        }
    }
    bool is_complete = known_ms < stock->observed.lots_counted_ms;
    if (date_ms <= stock->observed.lots_counted_ms) {
        if (is_complete || is_final) {
            decide(inquiry, UNVERIFIED_NO);
        }
    } else if (is_complete || (reason != UNVERIFIED_NO && undone_ms < date_ms)) {
        decide(inquiry, reason);
    } else if (is_final) {
        decide(inquiry, reason != UNVERIFIED_NO ? reason : UNVERIFIED_NO_HISTORY);
    }
}

static bool visit_row(void *context, struct bytes, struct bytes value)
{
    struct inquiry *inquiry = context;
    struct history_record row;
    if (!stored_history_decode(&inquiry->ledger->times, value, &row, &inquiry->ledger->error)) {
        return false;
    }
    if (row.time_ms < inquiry->stock->observed.lots_counted_ms ||
        inquiry->rows >= LIMIT_VERIFIED_ROWS) {
        try_to_decide(inquiry, row.time_ms, true);
        return false;
    }
    inquiry->rows++;
    if (history_op_moves_units(row.op)) {
        add_row(inquiry, &row);
    }
    /* A correction may belong to any observation that was booked since its time. */
    bool knows_observations = row.time_ms < inquiry->first_corrected_ms;
    if (inquiry->rows >= inquiry->next_attempt_rows && knows_observations) {
        inquiry->next_attempt_rows = 2 * inquiry->rows;
        try_to_decide(inquiry, row.time_ms, false);
    }
    return !inquiry->is_decided;
}

enum unverified_reason ledger_why_unverified(struct ledger *ledger, const struct level_lots *lots,
                                             int64_t date_ms, uint32_t *work)
{
    const struct stock_record *stock = &lots->level->record;
    if (date_ms == INT64_MAX && stock->on_hand != stock->in_lots) {
        return UNVERIFIED_UNASSIGNED;
    }
    struct inquiry inquiry = {.ledger = ledger,
                              .lots = lots,
                              .stock = stock,
                              .date_ms = date_ms,
                              .next_attempt_rows = FIRST_ATTEMPT_ROWS,
                              .first_corrected_ms = INT64_MAX};
    struct ledger_key first;
    struct ledger_key end;
    ledger_history_start(ledger, &first, lots->level->key, 0, 0);
    ledger_key_history_end(&end, lots->level->key);
    if (!ledger_failed(ledger)) {
        ledger->store.ops->scan_back(ledger->store.store, LEDGER_KIND_HISTORY,
                                     ledger_key_bytes(&first), ledger_key_bytes(&end), visit_row,
                                     &inquiry, &ledger->error);
    }
    if (!inquiry.is_decided) {
        int64_t purged_ms = ledger->history_progress.last_ms;
        try_to_decide(&inquiry, stock->created_ms <= purged_ms ? purged_ms : -1, true);
    }
    buffer_free(&inquiry.changes);
    buffer_free(&inquiry.differences);
    *work += inquiry.rows;
    return inquiry.reason;
}
