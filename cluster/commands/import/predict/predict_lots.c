/*
 * predict_lots.c - predicts how an import would change the lots of stock levels. See
 * predict_lots.h.
 *
 * The prediction follows the ledger's rule for setting quantities by lot. A lot that the file lists
 * (a "stated" lot) gets the file's quantity. An omitted lot drops to 0, unless it is blocked, which
 * means expired or recalled.
 */
#include "predict_lots.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "cli/level_reads.h"
#include "commands/import/lots/known_lots.h"
#include "commands/import/lots/lot_records.h"

struct comparison {
    const struct import *import;
    const struct lot_rows *rows;
    const hf_v1_stock *stock;
    /* The lots that the stock level has in the ledger. */
    struct level_lot_rows ledger_lots;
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

/* Predicts the refusal of an unknown lot whose name resembles that of a lot that the ledger or the
 * file recalls. Returns false after reporting a failed call. */
static bool compare_with_recalls(struct comparison *comparison, const hf_named_lot *stated)
{
    const struct import *import = comparison->import;
    const struct file_lot *lot = lot_rows_find(comparison->rows, stated->sku, stated->lot);
    if (import->has_previous_rules || lot_is_created_first(comparison->rows, stated->sku, lot)) {
        return true;
    }
    struct bytes recalled = bytes_of_string(find_planned_recall(comparison->rows, stated));
    if (recalled.len == 0) {
        if (!blocked_lots_read(import->blocked_lots, import->cli, import->now_ms)) {
            return false;
        }
        recalled = blocked_lots_find_recalled(import->blocked_lots, bytes_of_string(stated->sku),
                                              bytes_of_string(stated->lot));
    }
    if (recalled.len != 0) {
        snprintf(comparison->prediction->conflict, sizeof comparison->prediction->conflict,
                 "the new lot %s resembles the recalled lot %.*s; use that name, or if it is "
                 "another lot, create it with: holdfast lot put",
                 stated->lot, (int)recalled.len, (const char *)recalled.data);
    }
    return true;
}

static bool compare_new_lot(struct comparison *comparison, const hf_named_lot *stated)
{
    const struct import *import = comparison->import;
    hf_v1_lot_stock lot = {
        .sku = stated->sku, .lot = stated->lot, .expires_at_ms = stated->expires_at_ms};
    if (import->dry_run) {
        const struct known_lot *known =
            &lot_rows_find(comparison->rows, stated->sku, stated->lot)->known;
        assert(known->is_read);
        if (!known->exists && !compare_with_recalls(comparison, stated)) {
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
    for (size_t i = 0; i < comparison->ledger_lots.count; i++) {
        const char *known = comparison->ledger_lots.items[i]->lot;
        if (known[0] != '\0' && strcasecmp(skip_zeros(known), skip_zeros(new_lot)) == 0 &&
            !is_stated(comparison, known)) {
            snprintf(prediction->misspelled, sizeof prediction->misspelled, "%s", new_lot);
            snprintf(prediction->resembled, sizeof prediction->resembled, "%s", known);
        }
    }
}

static const hf_v1_lot_stock *find_lot(struct level_lot_rows lots, const char *name)
{
    for (size_t i = 0; i < lots.count; i++) {
        if (strcmp(lots.items[i]->lot, name) == 0) {
            return lots.items[i];
        }
    }
    return nullptr;
}

static bool compare_stated_lot(struct comparison *comparison, const hf_named_lot *stated)
{
    const hf_v1_lot_stock *lot = find_lot(comparison->ledger_lots, stated->lot);
    if (lot != nullptr) {
        compare_dates(comparison->prediction, stated, lot->expires);
        predict_quantity(comparison, lot, stated->quantity);
        return true;
    }
    check_spelling(comparison, stated->lot);
    return compare_new_lot(comparison, stated);
}

static void compare_omitted_lots(struct comparison *comparison, int64_t stated_unassigned)
{
    int64_t kept = 0;
    for (size_t i = 0; i < comparison->ledger_lots.count; i++) {
        const hf_v1_lot_stock *lot = comparison->ledger_lots.items[i];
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

/* ---- a batch of stock levels ---- */

struct batch {
    const struct import *import;
    const struct stock_list *list;
    size_t first;
    const hf_stock_list *levels;
    struct level_read read;
    struct lot_prediction *predictions; /* is_by_lot is set for the wanted rows */
};

static const hf_v1_stock *stock_at(const struct batch *batch, size_t at)
{
    static const hf_v1_stock no_stock;
    return batch->levels->items[at].verdict == HF_OK ? hf_stock_message_at(batch->levels, at)
                                                     : &no_stock;
}

static struct level_lot_rows ledger_lots_at(const struct batch *batch, size_t at)
{
    const hf_v1_stock *stock = stock_at(batch, at);
    return stock->has_lots ? level_read_lots_of(&batch->read, stock) : (struct level_lot_rows){};
}

static bool read_ledger_lots(struct batch *batch)
{
    for (size_t i = 0; i < batch->levels->count; i++) {
        const hf_v1_stock *stock = stock_at(batch, i);
        if (batch->predictions[i].is_by_lot && stock->has_lots) {
            stock_keys_add(&batch->read.levels, bytes_of_string(stock->sku), stock->warehouse);
        }
    }
    return level_read_accept(&batch->read, level_read_lots(&batch->read));
}

static void add_new_lots(const struct batch *batch, size_t at, struct buffer *numbers)
{
    const struct lot_rows *rows = &batch->list->lots;
    const struct level_lot_rows ledger_lots = ledger_lots_at(batch, at);
    uint32_t group = stock_list_row(batch->list, batch->first + at)->lots;
    for (const struct lot_share *share = lot_rows_share(rows, group); share != nullptr;
         share = lot_rows_share(rows, share->next)) {
        if (share->lot != LOT_UNASSIGNED &&
            find_lot(ledger_lots, lot_rows_name(rows, share->lot).lot) == nullptr) {
            buffer_append(numbers, &share->lot, sizeof share->lot);
        }
    }
}

/* Reads the records of the lots that are new to their stock level. */
static bool read_new_lots(const struct batch *batch)
{
    struct buffer numbers = {};
    for (size_t i = 0; i < batch->levels->count; i++) {
        if (batch->predictions[i].is_by_lot) {
            add_new_lots(batch, i, &numbers);
        }
    }
    bool is_read = known_lots_read(batch->import->cli, &batch->list->lots, &numbers);
    buffer_free(&numbers);
    return is_read;
}

static bool predict_row(const struct batch *batch, size_t at)
{
    const struct lot_rows *rows = &batch->list->lots;
    struct comparison comparison = {.import = batch->import,
                                    .rows = rows,
                                    .stock = stock_at(batch, at),
                                    .ledger_lots = ledger_lots_at(batch, at),
                                    .prediction = &batch->predictions[at]};
    uint32_t group = stock_list_row(batch->list, batch->first + at)->lots;
    struct buffer named = {};
    lot_rows_append(rows, group, &named);
    request_set_lots(&comparison.stated, &named);
    bool good = true;
    for (size_t i = 0; good && i < comparison.stated.lots_count; i++) {
        good = compare_stated_lot(&comparison, &comparison.stated.lots[i]);
    }
    compare_omitted_lots(&comparison, lot_rows_totals(rows, group).unassigned);
    buffer_free(&named);
    return good;
}

struct lot_prediction *predict_lots(const struct import *import, const struct stock_list *list,
                                    size_t first, const hf_stock_list *levels,
                                    bool (*is_wanted)(const void *user, size_t row),
                                    const void *user)
{
    struct batch batch = {.import = import,
                          .list = list,
                          .first = first,
                          .levels = levels,
                          .read = {.cli = import->cli},
                          .predictions = memory_zalloc(levels->count * sizeof *batch.predictions)};
    for (size_t i = 0; list->lots.columns.is_by_lot && i < levels->count; i++) {
        batch.predictions[i].is_by_lot = is_wanted(user, first + i);
    }
    bool good = read_ledger_lots(&batch) && (!import->dry_run || read_new_lots(&batch));
    for (size_t i = 0; good && i < levels->count; i++) {
        good = !batch.predictions[i].is_by_lot || predict_row(&batch, i);
    }
    level_read_free(&batch.read);
    if (!good) {
        free(batch.predictions);
    }
    return good ? batch.predictions : nullptr;
}
