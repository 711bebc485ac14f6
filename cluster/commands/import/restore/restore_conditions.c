/*
 * restore_conditions.c - applies the damaged, inspection, retired and shortfall columns of a stock
 * list. The commands that set these quantities add to the current values, so these columns apply
 * only to stock levels that the import created. The policies for lots are also applied only to
 * those stock levels, because undoing the import could not restore an earlier policy.
 *
 * Units are "marked" if they are damaged or in inspection, and "unassigned" if they are in no lot.
 * In a stock level with lots, the MarkStock commands cover only units whose lot is known.
 * STEP_TOTALS then sends a SetStock with the level's totals, in two cases: more units must be
 * marked, or the unassigned quantity is negative (the lots add up to more than on_hand).
 */
#include <holdfast/messages.h>

#include "commands/import/import_send.h"
#include "commands/import/stock_list.h"

/* These numbers are part of request ids, and must not change. */
enum step {
    STEP_DAMAGED,
    STEP_INSPECTION,
    STEP_RETIRE,
    STEP_SHORTFALL,
    STEP_TOTALS,
    STEP_LOT_POLICY
};

static const enum step step_order[] = {STEP_DAMAGED,    STEP_INSPECTION, STEP_TOTALS,
                                       STEP_LOT_POLICY, STEP_RETIRE,     STEP_SHORTFALL};
#define STEP_COUNT (sizeof step_order / sizeof *step_order)

static const char *const step_results[] = {[STEP_DAMAGED] = "marked",
                                           [STEP_INSPECTION] = "marked",
                                           [STEP_TOTALS] = "given its marks and unassigned units",
                                           [STEP_LOT_POLICY] = "given its policies for lots",
                                           [STEP_RETIRE] = "retired",
                                           [STEP_SHORTFALL] = "given its shortfall"};

struct pass {
    const struct import *import;
    const struct stock_list *list;
    struct line_errors *refused;
    enum step step;
    struct buffer rows; /* the size_t indexes of the rows that this step applies to */
};

static size_t row_of(const struct pass *pass, struct attempt attempt)
{
    return ((const size_t *)(const void *)pass->rows.data)[attempt.item];
}

static int64_t smaller(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* Returns the row's quantity for this step. For a step without a quantity, returns 1 if the row
 * needs the step, and 0 otherwise. */
static int64_t amount_of(const struct stock_list *list, const struct stock_row *row, enum step step)
{
    const struct lot_totals totals = lot_rows_totals(&list->lots, row->lots);
    int64_t marked = row->damaged + row->inspection;
    int64_t markable = totals.lots > 0 ? smaller(totals.marked, marked) : marked;
    switch (step) {
    case STEP_DAMAGED:
        return smaller(row->damaged, markable);
    case STEP_INSPECTION:
        return markable - smaller(row->damaged, markable);
    case STEP_TOTALS:
        return markable < marked || totals.unassigned < 0;
    case STEP_LOT_POLICY:
        return lot_policy_is_set(totals.policy);
    case STEP_RETIRE:
        return row->retired;
    case STEP_SHORTFALL:
        break;
    }
    return row->exported_shortfall;
}

/* Appends to `named` the lots whose units this step marks. Each lot has only a total of marked
 * units, which does not separate damaged from inspection. The damaged units are therefore taken
 * from the first lots, and the inspection units from what remains. */
static void name_marked_lots(const struct pass *pass, const struct stock_row *row,
                             struct buffer *named)
{
    const struct lot_rows *lots = &pass->list->lots;
    int64_t units_to_skip = pass->step == STEP_INSPECTION ? row->damaged : 0;
    int64_t left = amount_of(pass->list, row, pass->step);
    for (const struct lot_share *share = lot_rows_share(lots, row->lots); share != NULL;
         share = lot_rows_share(lots, share->next)) {
        int64_t skipped = smaller(share->marked, units_to_skip);
        int64_t units = smaller(share->marked - skipped, left);
        units_to_skip -= skipped;
        left -= units;
        if (units > 0) {
            const hf_named_lot lot = {.lot = lot_rows_name(lots, share->lot).lot,
                                      .quantity = units};
            buffer_append(named, &lot, sizeof lot);
        }
    }
}

static void make_totals_request(const struct stock_row *row, hf_request *request)
{
    request->command.kind = HF_SET_STOCK;
    request->command.quantity = row->on_hand;
    /* Expect the version of a newly created stock level, so that the command cannot overwrite a
     * sale made since the creation. */
    request->command.has_expected_version = true;
    request->command.expected_version = 1;
    request->force = true;
    request->has_damaged = row->damaged > 0;
    request->damaged = row->damaged;
    request->has_inspection = row->inspection > 0;
    request->inspection = row->inspection;
}

static void make_lot_policy_request(struct lot_policy policy, hf_request *request)
{
    request->command.kind = HF_SET_POLICY;
    request->has_min_shelf_life_ms = true;
    request->min_shelf_life_ms = policy.min_shelf_life_ms;
    request->has_shipping_window_ms = true;
    request->shipping_window_ms = policy.shipping_window_ms;
    request->has_lots_required = true;
    request->lots_required = policy.lots_required != 0;
}

/* Builds the current step's command for one row. Returns the hash from which the request id is
 * derived. */
static struct hash128 make(void *user, struct attempt attempt, hf_request *request)
{
    const struct pass *pass = user;
    size_t row = row_of(pass, attempt);
    hf_stock_key key = stock_list_key(pass->list, row);
    const struct stock_row *values = stock_list_row(pass->list, row);
    int64_t amount = amount_of(pass->list, values, pass->step);
    request->command = (hf_command){
        .kind = HF_RETIRE_SKU, .sku = key.sku, .warehouse = key.warehouse, .reason = IMPORT_REASON};
    if (pass->step == STEP_SHORTFALL) {
        request->command.kind = HF_ADJUST_STOCK;
        request->command.quantity = -amount;
        request->force = true;
    } else if (pass->step == STEP_TOTALS) {
        make_totals_request(values, request);
    } else if (pass->step == STEP_LOT_POLICY) {
        make_lot_policy_request(lot_rows_totals(&pass->list->lots, values->lots).policy, request);
    } else if (pass->step != STEP_RETIRE) {
        name_marked_lots(pass, values, attempt.lots);
        request_set_lots(request, attempt.lots);
        request->command.kind = HF_MARK_STOCK;
        request->command.quantity = amount;
        request->condition =
            pass->step == STEP_DAMAGED ? HF_V1_CONDITION_DAMAGED : HF_V1_CONDITION_INSPECTION;
    }

    const uint64_t content_hash[] = {pass->list->content.low, pass->list->content.high,
                                     request->command.kind, pass->step};
    return hash128_of_pair(bytes_of(content_hash, sizeof content_hash),
                           bytes_of_string(stock_list_key_text(pass->list, row)));
}

static bool handle_result(void *user, struct attempt attempt, const hf_result *result)
{
    struct pass *pass = user;
    if (is_replayed_refusal(attempt, result)) {
        return false;
    }
    if (result->verdict != HF_OK) {
        import_add_error(
            pass->import, pass->refused, stock_list_row(pass->list, row_of(pass, attempt))->line,
            "the stock level was created, but not %s: %s: %s", step_results[pass->step],
            hf_verdict_name(result->verdict), result->message);
    }
    return true;
}

/* Returns false if the value is an export's unedited one, or is applied or listed elsewhere. */
static bool is_left_unapplied(const struct import *import, const struct stock_list *list,
                              size_t number, enum step step)
{
    const struct stock_row *row = stock_list_row(list, number);
    if (step == STEP_SHORTFALL || step == STEP_LOT_POLICY) {
        return !row->is_merged || stock_list_exported(list, row)->has_other_edits;
    }
    return !row->is_merged && !import->marks;
}

static void report_unapplied(const struct import *import, const bool has_unapplied[STEP_COUNT])
{
    if (has_unapplied[STEP_DAMAGED] || has_unapplied[STEP_INSPECTION] ||
        has_unapplied[STEP_TOTALS]) {
        cli_note(import->cli,
                 "%s: damaged and inspection were not applied to stock levels that already "
                 "existed; to change them, use --overwrite --marks, or holdfast stock mark",
                 import->name);
    }
    if (has_unapplied[STEP_SHORTFALL]) {
        cli_note(import->cli,
                 "%s: shortfall was not applied to stock levels that already existed; to book one, "
                 "use holdfast stock adjust --force",
                 import->name);
    }
    if (has_unapplied[STEP_LOT_POLICY]) {
        cli_note(import->cli,
                 "%s: the policies for lots were applied only to stock levels that the import "
                 "created; to change others, use holdfast stock policy",
                 import->name);
    }
}

bool restore_conditions(const struct import *import, const struct stock_list *list,
                        const char *import_id, struct line_errors *refused)
{
    struct pass pass = {.import = import, .list = list, .refused = refused};
    bool good = true;
    bool has_unapplied[STEP_COUNT] = {false};
    for (size_t i = 0; good && i < STEP_COUNT; i++) {
        pass.step = step_order[i];
        buffer_clear(&pass.rows);
        for (size_t row = 0; row < stock_list_count(list); row++) {
            bool has_amount = amount_of(list, stock_list_row(list, row), pass.step) > 0;
            if (has_amount && stock_list_row(list, row)->is_created) {
                buffer_append(&pass.rows, &row, sizeof row);
            } else if (has_amount && is_left_unapplied(import, list, row, pass.step)) {
                has_unapplied[pass.step] = true;
            }
        }
        const struct sending sending = {.cli = import->cli,
                                        .count = pass.rows.len / sizeof(size_t),
                                        .what = "stock levels to mark, retire or adjust",
                                        .import_id = pass.step == STEP_TOTALS ? import_id : NULL,
                                        .user = &pass,
                                        .make = make,
                                        .handle_result = handle_result};
        good = sending.count == 0 || sending_run(&sending);
    }
    report_unapplied(import, has_unapplied);
    buffer_free(&pass.rows);
    return good;
}
