/*
 * predict_lots.c - predicts how an import would change the lots of one stock level. See
 * predict_lots.h.
 *
 * The prediction follows the ledger's rule for setting quantities by lot. A lot that the file lists
 * (a "stated" lot) gets the file's quantity. An omitted lot drops to 0, unless it is blocked, which
 * means expired or recalled.
 */
#include "predict_lots.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "cli/checks/recalled_lots.h"
#include "commands/import/lots/known_lots.h"
#include "commands/import/lots/lot_reads.h"
#include "commands/import/lots/lot_records.h"

struct comparison {
    const struct import *import;
    const struct lot_rows *rows;
    const hf_v1_stock *stock;
    /* The lots that the stock level has in the ledger. */
    const hf_v1_list_lot_stock_response *ledger_lots;
    hf_request stated; /* the lots in the file; the request's other members are unused */
    struct lot_prediction *prediction;
};

static bool is_blocked_in_ledger(const hf_v1_lot_stock *lot)
{
    return lot->state == HF_V1_LOT_STOCK_STATE_EXPIRED ||
           lot->state == HF_V1_LOT_STOCK_STATE_RECALLED;
}

/* Returns true if the lot will be blocked when its quantity is imported. That includes a lot that
 * the file recalls, because the import applies recalls first. */
static bool will_be_blocked(const struct comparison *comparison, const hf_v1_lot_stock *lot)
{
    const struct file_lot *in_file = lot_rows_find(comparison->rows, lot->sku, lot->lot);
    return is_blocked_in_ledger(lot) || (in_file != NULL && in_file->is_recalled);
}

/* Adds to the prediction the effect of setting the lot to `quantity`. */
static void predict_quantity(struct comparison *comparison, const hf_v1_lot_stock *lot,
                             int64_t quantity)
{
    struct lot_prediction *prediction = comparison->prediction;
    int64_t change = quantity - lot->quantity;
    if (will_be_blocked(comparison, lot) && quantity > lot->marked) {
        prediction->blocked += quantity - lot->marked;
    }
    prediction->changed_lots += change != 0;
    prediction->differs = prediction->differs || change != 0;
    if (llabs(change) > llabs(prediction->largest_change)) {
        prediction->largest_change = change;
        snprintf(prediction->change, sizeof prediction->change,
                 "lot %s would change from %" PRId64 " to %" PRId64, lot->lot, lot->quantity,
                 quantity);
    }
}

static void compare_dates(struct lot_prediction *prediction, const hf_named_lot *stated,
                          const char *known)
{
    /* An import adds the date to a lot that has none, and the stock level counts as unchanged. */
    if (stated->expires != NULL && known[0] != '\0' && strcmp(stated->expires, known) != 0) {
        prediction->differs = true;
        snprintf(prediction->conflict, sizeof prediction->conflict,
                 "lot %s already exists with the expiry date %s; to change the date, run: holdfast "
                 "lot put",
                 stated->lot, known);
    }
}

/* Sets *recalled to a lot that is recalled in the ledger and that `stated` resembles, if there is
 * one. Returns false after reporting a failed call. */
static bool find_existing_recall(const struct import *import, const hf_named_lot *stated,
                                 const char **recalled)
{
    uint32_t found;
    if (!blocked_lots_read(import->blocked_lots, import->cli, import->now_ms)) {
        return false;
    }
    if (!id_table_find(&import->blocked_lots->recalled_skus, bytes_of_string(stated->sku),
                       &found)) {
        return true;
    }
    hf_verdict verdict = HF_OK;
    struct error error;
    *recalled = find_recalled_lookalike(import->cli, stated->sku, stated->lot, &verdict, &error);
    if (verdict != HF_OK) {
        cli_fail_call(import->cli, verdict, error.text, nullptr);
    }
    return verdict == HF_OK;
}

/* Predicts the refusal of an unknown lot whose name resembles that of a lot that the ledger or the
 * file recalls. Returns false after reporting a failed call. */
static bool compare_with_recalls(struct comparison *comparison, const hf_named_lot *stated)
{
    const struct import *import = comparison->import;
    const struct file_lot *lot = lot_rows_find(comparison->rows, stated->sku, stated->lot);
    const char *recalled;
    if (import->has_previous_rules || lot_is_created_first(comparison->rows, stated->sku, lot)) {
        return true;
    }
    if (!find_planned_recall(import->cli, comparison->rows, stated, &recalled) ||
        (recalled == nullptr && !find_existing_recall(import, stated, &recalled))) {
        return false;
    }
    if (recalled != nullptr) {
        snprintf(comparison->prediction->conflict, sizeof comparison->prediction->conflict,
                 "the new lot %s resembles the recalled lot %s; use that name, or if it is another "
                 "lot, create it with: holdfast lot put",
                 stated->lot, recalled);
    }
    return true;
}

static bool compare_new_lot(struct comparison *comparison, const hf_named_lot *stated)
{
    const struct import *import = comparison->import;
    hf_v1_lot_stock lot = {
        .sku = stated->sku, .lot = stated->lot, .expires_at_ms = stated->expires_at_ms};
    if (import->dry_run) {
        const struct known_lot *known = known_lot_read(import->cli, comparison->rows, stated);
        if (known == NULL || (!known->exists && !compare_with_recalls(comparison, stated))) {
            return false;
        }
        if (known->exists) {
            compare_dates(comparison->prediction, stated, known->expires);
            lot.expires_at_ms = known->expires_at_ms;
            lot.recalled = known->is_recalled;
        }
    }
    if (lot.recalled) {
        lot.state = HF_V1_LOT_STOCK_STATE_RECALLED;
    } else if (lot.expires_at_ms != 0 &&
               lot.expires_at_ms - comparison->stock->min_shelf_life_ms <= import->now_ms) {
        lot.state = HF_V1_LOT_STOCK_STATE_EXPIRED;
    }
    predict_quantity(comparison, &lot, stated->quantity);
    return true;
}

static bool is_stated(const struct comparison *comparison, const char *lot)
{
    for (size_t i = 0; i < comparison->stated.lots_count; i++) {
        if (strcmp(comparison->stated.lots[i].lot, lot) == 0) {
            return true;
        }
    }
    return false;
}

static const char *skip_zeros(const char *lot)
{
    return lot + strspn(lot, "0");
}

/* Detects a new lot whose name differs from an omitted lot's only in case or leading zeros. For
 * example, a spreadsheet turns 0012 into 12. Units imported as lot 12 would escape a recall of lot
 * 0012. */
static void check_spelling(struct comparison *comparison, const char *new_lot)
{
    struct lot_prediction *prediction = comparison->prediction;
    for (size_t i = 0; i < comparison->ledger_lots->count; i++) {
        const char *known = comparison->ledger_lots->items[i]->lot;
        if (known[0] != '\0' && strcasecmp(skip_zeros(known), skip_zeros(new_lot)) == 0 &&
            !is_stated(comparison, known)) {
            snprintf(prediction->misspelled, sizeof prediction->misspelled, "%s", new_lot);
            snprintf(prediction->resembled, sizeof prediction->resembled, "%s", known);
        }
    }
}

static bool compare_stated_lot(struct comparison *comparison, const hf_named_lot *stated)
{
    for (size_t i = 0; i < comparison->ledger_lots->count; i++) {
        const hf_v1_lot_stock *lot = comparison->ledger_lots->items[i];
        if (strcmp(lot->lot, stated->lot) == 0) {
            compare_dates(comparison->prediction, stated, lot->expires);
            predict_quantity(comparison, lot, stated->quantity);
            return true;
        }
    }
    check_spelling(comparison, stated->lot);
    return compare_new_lot(comparison, stated);
}

static void compare_omitted_lots(struct comparison *comparison, int64_t stated_unassigned)
{
    int64_t kept = 0;
    for (size_t i = 0; i < comparison->ledger_lots->count; i++) {
        const hf_v1_lot_stock *lot = comparison->ledger_lots->items[i];
        if (lot->lot[0] != '\0' && !is_stated(comparison, lot->lot)) {
            int64_t quantity = will_be_blocked(comparison, lot) ? lot->quantity : 0;
            predict_quantity(comparison, lot, quantity);
            kept += quantity;
        }
    }
    comparison->prediction->omits_blocked_lots = kept > 0;
    /* The file may list units without a lot (stated_unassigned). The ledger assumes that these
     * include the units of the omitted blocked lots. Only the excess is kept on top of the file's
     * total. */
    kept -= stated_unassigned > 0 ? stated_unassigned : 0;
    comparison->prediction->kept = kept > 0 ? kept : 0;
}

bool predict_lots(const struct import *import, const struct stock_list *list, size_t row,
                  const hf_v1_stock *stock, struct lot_prediction *prediction)
{
    static const hf_v1_stock no_stock;
    static const hf_v1_list_lot_stock_response no_lots;
    *prediction = (struct lot_prediction){.is_by_lot = list->lots.columns.is_by_lot};
    if (!prediction->is_by_lot) {
        return true;
    }
    bool has_lots = stock != NULL && stock->has_lots;
    hf_v1_list_lot_stock_response *page =
        has_lots ? read_level_lots(import->cli, stock, NULL) : NULL;
    struct comparison comparison = {.import = import,
                                    .rows = &list->lots,
                                    .stock = stock != NULL ? stock : &no_stock,
                                    .ledger_lots = page != NULL ? page : &no_lots,
                                    .prediction = prediction};
    uint32_t group = stock_list_row(list, row)->lots;
    struct buffer named = {0};
    lot_rows_append(&list->lots, group, &named);
    request_set_lots(&comparison.stated, &named);
    bool good = !has_lots || page != NULL;
    for (size_t i = 0; good && i < comparison.stated.lots_count; i++) {
        good = compare_stated_lot(&comparison, &comparison.stated.lots[i]);
    }
    compare_omitted_lots(&comparison, lot_rows_totals(&list->lots, group).unassigned);
    buffer_free(&named);
    hf_free(page);
    return good;
}
