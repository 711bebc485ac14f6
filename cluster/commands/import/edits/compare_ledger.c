/* compare_ledger.c - see compare_ledger.h. */
#include "compare_ledger.h"

#include <stdlib.h>

#include "basis.h"
#include "commands/import/import_id.h"
#include "commands/import/import_send.h"
#include "commands/import/lots/lot_records.h"
#include "commands/import/predict/predict_lots.h"
#include "commands/import/stock_file/exported_rows.h"
#include "commands/import/stock_file/unsellable.h"
#include "edits.h"
#include "feed_gain.h"

struct comparison {
    const struct import *import;
    struct stock_list *list;
    struct line_errors *refused;
    struct line_errors stops;
    size_t probed[LIMIT_QUERY_ITEMS]; /* the rows that find_seeded_levels asks about */
    bool has_merged_rows;
    struct noted_rows foreign; /* unedited quantities that differ from another ledger's */
};

/* ---- an export that seeds another ledger ---- */

/* Returns whether the row may have created the stock level, because it was not exported from it. */
static bool may_be_seeded(const struct exported_level *exported, const hf_v1_stock *stock)
{
    return exported != NULL && exported->fault < EXPORTED_ALTERED_SKU &&
           (exported->fault != EXPORTED_INTACT || exported->created_at_ms != stock->created_at_ms);
}

static struct hash128 make_probe(void *user, struct attempt attempt, hf_request *request)
{
    const struct comparison *run = user;
    return stock_list_make_set(run->list, run->probed[attempt.item], true, attempt.lots, request);
}

static bool handle_probe_result(void *user, struct attempt attempt, const hf_result *result)
{
    const struct comparison *run = user;
    stock_list_row(run->list, run->probed[attempt.item])->is_created =
        result->verdict == HF_OK && result->replayed;
    return !is_replayed_refusal(attempt, result);
}

/* Sets is_created for the stock levels that an earlier run of this import created. That run may
 * have been interrupted before it marked or retired them, so their unedited cells still apply. */
static bool find_seeded_levels(struct comparison *run, size_t first, const hf_stock_list *levels)
{
    char id[IMPORT_ID_BYTES];
    struct sending sending = {.cli = run->import->cli,
                              .what = "stock levels to check",
                              .import_id = id,
                              .is_probe = true,
                              .is_optional = true,
                              .user = run,
                              .make = make_probe,
                              .handle_result = handle_probe_result};
    for (size_t i = 0; i < levels->count && !run->list->is_feed; i++) {
        const struct stock_row *row = stock_list_row(run->list, first + i);
        if (levels->items[i].verdict == HF_OK &&
            may_be_seeded(stock_list_exported(run->list, row), hf_stock_message_at(levels, i))) {
            run->probed[sending.count++] = first + i;
        }
    }
    if (sending.count == 0) {
        return true;
    }
    import_id_make(run->import, run->list->content, id);
    return sending_run(&sending);
}

/* Makes the import recall these lots, although their recall was not edited. */
static void keep_recalls(const struct lot_rows *lots, uint32_t group)
{
    for (const struct lot_share *share = lot_rows_share(lots, group); share != NULL;
         share = lot_rows_share(lots, share->next)) {
        if (share->lot != LOT_UNASSIGNED) {
            lot_rows_lot(lots, share->lot)->has_unedited_recall = false;
        }
    }
}

/* ---- all rows ---- */

static const char *describe_fault(enum exported_fault fault)
{
    if (fault == EXPORTED_ALTERED_SKU) {
        return "is written differently in the file, and a spreadsheet may have changed "
               "it; " EXPORTED_SKU_ADVICE;
    }
    if (fault == EXPORTED_DAMAGED) {
        return "has a damaged cell in the column exported; copy it from the original export";
    }
    if (fault == EXPORTED_DISPLACED) {
        return "exists, but its cell in the column exported is in another row; if only some "
               "columns were sorted, export again; to overwrite it, empty that cell too";
    }
    return "exists, but its row was exported for another stock level or lot; if only some columns "
           "were sorted, export again; to overwrite it, empty its cells in the columns exported "
           "and version";
}

/* Returns true if the row's edits are to be merged. `stock` is NULL if the stock level does not
 * exist. */
static bool classify_row(struct comparison *run, size_t number, const hf_v1_stock *stock)
{
    struct stock_row *row = stock_list_row(run->list, number);
    const struct exported_level *exported = stock_list_exported(run->list, row);
    if (exported == NULL) {
        return false;
    }
    bool is_seed = (stock == NULL || row->is_created) && exported->fault < EXPORTED_ALTERED_SKU;
    if (is_seed && !exported_edits_only_available(exported)) {
        row->is_seed = true;
        /* The export shows the stock level as active, whatever the SKU's others are here. */
        row->reactivates =
            exported->fault == EXPORTED_INTACT && !row->retired && !run->list->is_feed;
        keep_recalls(&run->list->lots, row->lots);
        return false;
    }
    run->has_merged_rows = true;
    bool has_fault = exported->fault != EXPORTED_INTACT && !is_seed;
    if (has_fault || exported_edits_only_available(exported)) {
        row->is_refused = row->has_listed_edit = true;
        stock_list_add_error(run->list, run->import, run->refused, number, "%s",
                             has_fault ? describe_fault(exported->fault)
                                       : "has an edited cell in the column available, which is "
                                         "computed; edit the column on_hand instead");
        return false;
    }
    if (exported->created_at_ms != stock->created_at_ms && row->on_hand == exported->on_hand &&
        row->on_hand != stock->on_hand) {
        noted_rows_add_line(&run->foreign, row->line);
    }
    return true;
}

static const hf_v1_stock *stock_at(const hf_stock_list *levels, size_t at)
{
    return levels->items[at].verdict == HF_OK ? hf_stock_message_at(levels, at) : nullptr;
}

static bool merge_batch(struct comparison *run, size_t first, const hf_stock_list *levels)
{
    struct edited_level *edited = memory_alloc(levels->count * sizeof *edited);
    size_t count = 0;
    for (size_t i = 0; i < levels->count; i++) {
        if (classify_row(run, first + i, stock_at(levels, i))) {
            edited[count++] = (struct edited_level){
                {run->import, run->list, first + i, run->refused}, stock_at(levels, i)};
        }
    }
    bool good = edits_merge(run->import->cli, edited, count);
    for (size_t i = 0; good && i < count; i++) {
        struct stock_row *row = stock_list_row(run->list, edited[i].level.row);
        if (!run->list->is_feed && !stock_row_is_settled(row)) {
            basis_record(run->list, row, edited[i].stock);
        }
    }
    free(edited);
    return good;
}

static void refuse_unsellable(struct comparison *run, size_t number)
{
    stock_list_row(run->list, number)->is_refused = true;
    unsellable_add_error(run->import, run->list, number,
                         run->list->is_feed ? run->refused : &run->stops);
}

/* Returns true if a feed's row needs another check, with the stock level at the feed's time. Units
 * that have since been written off or repaired were still withheld then. */
static bool check_unsellable(struct comparison *run, size_t number, const hf_v1_stock *stock)
{
    const struct stock_row *row = stock_list_row(run->list, number);
    if (row->lacks_quantity || row->is_refused ||
        !unsellable_would_sell(run->import, run->list, row, row->is_created ? NULL : stock)) {
        return false;
    }
    if (run->list->is_feed && stock != NULL) {
        return true;
    }
    refuse_unsellable(run, number);
    return false;
}

static bool would_have_sold(const struct comparison *run, const struct stock_row *row,
                            const hf_v1_stock *stock, const struct later_changes *later)
{
    hf_v1_stock past = *stock;
    past.damaged -= later->damaged;
    past.inspection -= later->inspection;
    past.blocked -= later->blocked;
    return unsellable_would_sell(run->import, run->list, row, &past);
}

static bool sells_unsellable(const void *list, size_t row)
{
    return stock_list_row(list, row)->sells_unsellable;
}

/* Refuses the rows with sells_unsellable that would certainly put more units on sale. */
static bool refuse_gains(struct comparison *run, size_t first, const hf_stock_list *levels,
                         const struct later_changes *later)
{
    struct import dry_run = *run->import;
    dry_run.dry_run = true; /* only a dry run finds the recall of a lot that is new to the level */
    if (!lot_records_read_known(dry_run.cli, &run->list->lots)) {
        return false;
    }
    struct lot_prediction *lots =
        predict_lots(&dry_run, run->list, first, levels, sells_unsellable, run->list);
    if (lots == nullptr) {
        return false;
    }
    for (size_t i = 0; i < levels->count; i++) {
        struct stock_row *row = stock_list_row(run->list, first + i);
        if (row->sells_unsellable &&
            feed_gain_is_certain(run->import, row, stock_at(levels, i), &later[i], &lots[i])) {
            row->sells_unsellable = false;
            refuse_unsellable(run, first + i);
        }
    }
    free(lots);
    return true;
}

/* Returns false after reporting a failed call. */
static bool check_batch(struct comparison *run, size_t first, const hf_stock_list *levels)
{
    struct later_changes *later = memory_zalloc(levels->count * sizeof *later);
    for (size_t i = 0; i < levels->count; i++) {
        const hf_v1_stock *stock = stock_at(levels, i);
        struct stock_row *row = stock_list_row(run->list, first + i);
        row->sells_unsellable = check_unsellable(run, first + i, stock);
        if (row->sells_unsellable && stock->updated_at_ms > row->as_of_ms) {
            later[i] = (struct later_changes){
                .stock = stock, .as_of_ms = row->as_of_ms, .read_index = stock->last_index};
        }
    }
    bool good = later_changes_read(later, levels->count, run->import->cli);
    bool is_any_sold = false;
    for (size_t i = 0; good && i < levels->count; i++) {
        struct stock_row *row = stock_list_row(run->list, first + i);
        row->sells_unsellable =
            row->sells_unsellable && would_have_sold(run, row, stock_at(levels, i), &later[i]);
        is_any_sold = is_any_sold || row->sells_unsellable;
    }
    good = good && (!is_any_sold || refuse_gains(run, first, levels, later));
    later_changes_free(later, levels->count);
    return good;
}

static bool compare_batch(void *user, size_t first, const hf_stock_list *levels)
{
    return find_seeded_levels(user, first, levels) && merge_batch(user, first, levels) &&
           check_batch(user, first, levels);
}

/* An export often seeds an empty ledger, in which there is nothing to look up. */
static bool compare_wanted_rows(struct comparison *run, const bool *wanted)
{
    struct cli *cli = run->import->cli;
    bool is_empty;
    if (!ledger_is_empty(cli, true, &is_empty)) {
        return false;
    }
    if (!is_empty) {
        return stock_list_look_up(run->list, cli, wanted, compare_batch, run);
    }
    for (size_t i = 0; i < stock_list_count(run->list); i++) {
        classify_row(run, i, NULL);
        check_unsellable(run, i, NULL);
    }
    return true;
}

/* Reads only the batches that have a row to compare. */
static bool compare_rows(struct comparison *run)
{
    size_t count = stock_list_count(run->list);
    bool *wanted = memory_alloc(count + 1);
    bool is_any_wanted = false;
    bool may_overwrite = run->list->is_feed || run->import->overwrite;
    for (size_t i = 0; i < count; i++) {
        const struct stock_row *row = stock_list_row(run->list, i);
        wanted[i] = row->exported != 0 ||
                    row->unsellable_cause > (may_overwrite ? UNSELLABLE_NONE : UNSELLABLE_MARKS);
        is_any_wanted = is_any_wanted || wanted[i];
    }
    bool good = !is_any_wanted || compare_wanted_rows(run, wanted);
    free(wanted);
    if (good && run->stops.count > 0) {
        import_refuse_file(run->import, &run->stops);
        good = false;
    }
    line_errors_free(&run->stops);
    return good;
}

bool compare_ledger(const struct import *import, struct stock_list *list,
                    struct line_errors *refused)
{
    struct comparison run = {.import = import, .list = list, .refused = refused};
    if ((list->exported.len > 0 || list->has_unsellable) && !compare_rows(&run)) {
        return false;
    }
    for (uint32_t i = 0; !run.has_merged_rows && i < lot_rows_count(&list->lots); i++) {
        lot_rows_lot(&list->lots, i)->has_unedited_recall = false;
    }
    noted_rows_report(
        &run.foreign, import,
        "warning: the quantity is from another ledger's export, and is not applied "
        "because it was not edited; to apply all cells, use --ignore exported,version");
    return true;
}
