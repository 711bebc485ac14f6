/* edits.c - see edits.h. */
#include "edits.h"

#include <inttypes.h>
#include <stdlib.h>

#include "later_changes.h"

#define EXPORT_AGAIN "export it again, and repeat the edit"

/* The stock level that is being merged. */
struct merge {
    struct noted_level level;
    struct stock_row *row;
    const struct exported_level *exported;
    const hf_v1_stock *stock;
    const struct lot_rows *lots;
    bool reads_lots;
    struct level_lot_rows ledger_lots; /* if reads_lots is set */
    struct later_changes *later;       /* empty unless the file is a feed */
};

#define LIST_EDIT(merge, ...)                                                                      \
    ((merge)->row->has_listed_edit = true,                                                         \
     stock_list_add_error((merge)->level.list, (merge)->level.import, (merge)->level.notes,        \
                          (merge)->level.row, __VA_ARGS__))

static bool is_feed(const struct merge *merge)
{
    return merge->level.list->is_feed;
}

/* ---- policies ---- */

static void merge_policy(const struct merge *merge, const char *name, int64_t *value,
                         int64_t exported, int64_t present)
{
    if (*value < 0 || *value == exported || *value == present) {
        *value = -1;
    } else if (!is_feed(merge) && present != exported) {
        LIST_EDIT(merge,
                  "has changed since the export and now has %s %" PRId64 "; to set it to %" PRId64
                  ", " EXPORT_AGAIN,
                  name, present, *value);
        *value = -1;
    } else if (!is_feed(merge) && !merge->level.import->overwrite) {
        LIST_EDIT(merge, "already has %s %" PRId64 "; to set it to %" PRId64 ", use --overwrite",
                  name, present, *value);
        *value = -1;
    }
}

/* ---- lots ---- */

static const char *lot_of(const struct merge *merge, const struct lot_share *share)
{
    return share->lot != LOT_UNASSIGNED ? lot_rows_name(merge->lots, share->lot).lot : "";
}

static int64_t present_units(const struct merge *merge, const char *lot)
{
    if (!merge->reads_lots) {
        return lot[0] == '\0' ? merge->stock->on_hand : 0;
    }
    for (size_t i = 0; i < merge->ledger_lots.count; i++) {
        if (strcmp(merge->ledger_lots.items[i]->lot, lot) == 0) {
            return merge->ledger_lots.items[i]->quantity;
        }
    }
    return 0;
}

/* Gives every lot that was not edited the ledger's quantity, including those that are new. Returns
 * false if one is below zero, which a SetStock cannot state. */
static bool keep_unedited_lots(const struct merge *merge)
{
    struct lot_rows *lots = (struct lot_rows *)merge->lots;
    struct stock_row *row = merge->row;
    for (size_t i = 0; i < merge->ledger_lots.count; i++) {
        lot_rows_include(lots, &row->lots, merge->stock->sku, merge->ledger_lots.items[i]->lot);
    }
    for (uint32_t i = 0; i < merge->later->lots.count; i++) {
        lot_rows_include(lots, &row->lots, merge->stock->sku,
                         id_table_text(&merge->later->lots, i));
    }
    lot_rows_include(lots, &row->lots, merge->stock->sku, "");
    bool is_valid = true;
    row->on_hand = 0;
    for (struct lot_share *share = lot_rows_share(lots, row->lots); share != NULL;
         share = lot_rows_share(lots, share->next)) {
        if (share->quantity == share->exported) {
            const char *lot = lot_of(merge, share);
            share->quantity = present_units(merge, lot) - later_changes_of_lot(merge->later, lot);
        }
        is_valid = is_valid && share->quantity >= 0;
        row->on_hand += share->quantity;
    }
    return is_valid;
}

/* ---- quantities ---- */

/* How the edits of a stock level's quantities relate to the ledger, in rising precedence. */
enum edit { EDIT_NONE, EDIT_PRESENT, EDIT_APPLICABLE, EDIT_OUTDATED };

static void compare(enum edit *edit, int64_t value, int64_t exported, int64_t present)
{
    enum edit found = value == exported     ? EDIT_NONE
                      : value == present    ? EDIT_PRESENT
                      : present == exported ? EDIT_APPLICABLE
                                            : EDIT_OUTDATED;
    *edit = found > *edit ? found : *edit;
}

/* Returns true if equal numbers do not show that the stock level is as it was exported. An earlier
 * import of this edit may have been sold down to the exported value, and on_hand stays at 0 while a
 * shortfall grows. */
static bool has_hidden_change(const struct merge *merge)
{
    const hf_v1_stock *stock = merge->stock;
    const struct exported_level *exported = merge->exported;
    bool was_set = stock->observed_at_ms > exported->observed_at_ms &&
                   stock->observed_at_ms > stock->created_at_ms;
    return (was_set && stock->version != (uint64_t)exported->version) ||
           stock->shortfall != exported->shortfall;
}

static enum edit compare_quantities(const struct merge *merge)
{
    const struct stock_row *row = merge->row;
    const struct exported_level *exported = merge->exported;
    enum edit edit = EDIT_NONE;
    if (!merge->lots->columns.is_by_lot) {
        compare(&edit, row->on_hand, exported->on_hand, merge->stock->on_hand);
    }
    for (const struct lot_share *share = lot_rows_share(merge->lots, row->lots); share != NULL;
         share = lot_rows_share(merge->lots, share->next)) {
        compare(&edit, share->quantity, share->exported,
                present_units(merge, lot_of(merge, share)));
    }
    if (edit == EDIT_APPLICABLE && has_hidden_change(merge)) {
        edit = EDIT_OUTDATED;
    }
    if (row->states_damaged) {
        compare(&edit, row->damaged, exported->damaged, merge->stock->damaged);
    }
    if (row->states_inspection) {
        compare(&edit, row->inspection, exported->inspection, merge->stock->inspection);
    }
    if (!is_feed(merge)) {
        compare(&edit, row->retired, exported->retired, merge->stock->retired);
    }
    return edit;
}

void edits_note_changed_quantity(struct noted_level level, int64_t on_hand)
{
    stock_list_add_error(level.list, level.import, level.notes, level.row,
                         "has changed since the export and now has %" PRId64
                         " on hand; " EXPORT_AGAIN
                         ", or give the time of the quantity with --as-of",
                         on_hand);
}

void edits_note_concurrent_change(struct noted_level level)
{
    stock_list_add_error(
        level.list, level.import, level.notes, level.row,
        "has changed during the import, so an edit is not applied; import the file again");
}

/* Fills in the ledger's value of each quantity that was not edited, because a SetStock states all
 * of them. In a feed, that is the value at its time. Returns false after listing the edit. */
static bool keep_unedited_quantities(const struct merge *merge)
{
    struct stock_row *row = merge->row;
    bool is_valid = true;
    if (merge->lots->columns.is_by_lot) {
        is_valid = keep_unedited_lots(merge);
    } else if (row->on_hand == merge->exported->on_hand) {
        row->on_hand = merge->stock->on_hand - merge->later->total;
        is_valid = row->on_hand >= 0;
    }
    if (!is_valid) {
        LIST_EDIT(merge,
                  "has negative unassigned units or a shortfall, which the edit would erase; "
                  "count the whole stock level instead");
    }
    return is_valid;
}

/* Without rows, the lots have no log index of their own, up to which later changes would count. */
static bool was_emptied_meanwhile(const struct merge *merge)
{
    return merge->reads_lots && merge->ledger_lots.count == 0 &&
           (merge->stock->on_hand != 0 || merge->stock->unassigned != 0);
}

/* Returns true if the row's SetStock is to be sent. */
static bool merge_quantities(const struct merge *merge)
{
    struct stock_row *row = merge->row;
    const struct exported_level *exported = merge->exported;
    const hf_v1_stock *stock = merge->stock;
    enum edit edit = compare_quantities(merge);
    if (exported->listed_units != exported->on_hand) {
        LIST_EDIT(merge, "lacks some of its exported rows, or repeats one; keep one row for each "
                         "lot, with 0 units if it is gone");
    } else if (edit == EDIT_NONE || (edit == EDIT_PRESENT && !is_feed(merge))) {
        return false;
    } else if (is_feed(merge) && was_emptied_meanwhile(merge)) {
        row->has_listed_edit = true;
        edits_note_concurrent_change(merge->level);
    } else if (is_feed(merge)) {
        return keep_unedited_quantities(merge);
    } else if (row->retired && !stock->retired && !exported->retired) {
        LIST_EDIT(merge,
                  "is retired in the file, but not in the ledger; use holdfast stock retire");
    } else if (stock->retired && !row->reactivates && merge->level.import->has_previous_rules) {
        LIST_EDIT(merge, "is retired, and a new quantity would put it on sale; to do that, use "
                         "holdfast stock set --reactivate");
    } else if (edit == EDIT_APPLICABLE) {
        row->version = (int64_t)stock->version;
        return keep_unedited_quantities(merge);
    } else if (exported->version > 0 && (uint64_t)exported->version < stock->version) {
        /* The ledger refuses this version, or replays the result if an earlier run applied it. */
        row->version = exported->version;
        return true;
    } else {
        row->has_listed_edit = true;
        edits_note_changed_quantity(merge->level, stock->on_hand);
    }
    return false;
}

/* ---- the row ---- */

static void drop_unedited_marks(const struct merge *merge)
{
    struct stock_row *row = merge->row;
    const struct exported_level *exported = merge->exported;
    int64_t unstated = is_feed(merge) ? MARK_NOT_STATED : 0;
    if (exported->has_edited_marks && !merge->level.import->marks) {
        LIST_EDIT(merge, "has edited damaged or inspection units; to apply them, use --marks");
    }
    if (!exported->has_edited_marks && row->unsellable_cause == UNSELLABLE_MARKS) {
        row->unsellable_cause = UNSELLABLE_NONE;
    }
    row->states_damaged = row->states_damaged && row->damaged != exported->damaged;
    row->states_inspection = row->states_inspection && row->inspection != exported->inspection;
    row->damaged = row->states_damaged ? row->damaged : unstated;
    row->inspection = row->states_inspection ? row->inspection : unstated;
}

static bool has_edited_lot(const struct merge *merge)
{
    const struct lot_share *share = lot_rows_share(merge->lots, merge->row->lots);
    while (share != NULL && share->quantity == share->exported) {
        share = lot_rows_share(merge->lots, share->next);
    }
    return share != NULL;
}

static struct merge begin_merge(struct edited_level edited, struct later_changes *later)
{
    const struct stock_list *list = edited.level.list;
    struct stock_row *row = stock_list_row(list, edited.level.row);
    const struct exported_level *exported = stock_list_exported(list, row);
    struct merge merge = {.level = edited.level,
                          .row = row,
                          .exported = exported,
                          .stock = edited.stock,
                          .lots = &list->lots,
                          .later = later};
    row->is_merged = true;
    row->reactivates = exported->retired && !row->retired && !list->is_feed;
    row->is_observed = edited.stock->observed_at_ms == row->as_of_ms;
    drop_unedited_marks(&merge);
    merge.reads_lots =
        list->lots.columns.is_by_lot && edited.stock->has_lots &&
        (has_edited_lot(&merge) || exported->has_edited_marks || row->retired != exported->retired);
    return merge;
}

static void request_later_changes(const struct merge *merge)
{
    const struct stock_row *row = merge->row;
    bool keeps_some = merge->lots->columns.is_by_lot || row->on_hand == merge->exported->on_hand;
    if (is_feed(merge) && keeps_some && compare_quantities(merge) != EDIT_NONE) {
        merge->later->stock = merge->stock;
        merge->later->as_of_ms = row->as_of_ms;
        merge->later->read_index =
            merge->ledger_lots.count > 0 ? merge->ledger_lots.log_index : merge->stock->last_index;
    }
}

static void end_merge(const struct merge *merge)
{
    struct stock_row *row = merge->row;
    row->lacks_quantity = !merge_quantities(merge);
    row->retired = false;
#define MERGE_POLICY(name)                                                                         \
    merge_policy(merge, #name, &row->policy.name, merge->exported->policy.name, merge->stock->name)
    MERGE_POLICY(low_stock_threshold);
    MERGE_POLICY(safety_stock);
    MERGE_POLICY(backorder_limit);
#undef MERGE_POLICY
}

bool edits_merge(struct cli *cli, const struct edited_level *levels, size_t count)
{
    if (count == 0) {
        return true;
    }
    struct merge *merges = memory_alloc(count * sizeof *merges);
    struct later_changes *later = memory_zalloc(count * sizeof *later);
    struct level_read read = {.cli = cli};
    for (size_t i = 0; i < count; i++) {
        const hf_v1_stock *stock = levels[i].stock;
        merges[i] = begin_merge(levels[i], &later[i]);
        if (merges[i].reads_lots) {
            stock_keys_add(&read.levels, bytes_of_string(stock->sku), stock->warehouse);
        }
    }
    bool good = level_read_accept(&read, level_read_lots(&read));
    for (size_t i = 0; good && i < count; i++) {
        if (merges[i].reads_lots) {
            merges[i].ledger_lots = level_read_lots_of(&read, merges[i].stock);
        }
        request_later_changes(&merges[i]);
    }
    good = good && later_changes_read(later, count, cli);
    for (size_t i = 0; good && i < count; i++) {
        end_merge(&merges[i]);
    }
    level_read_free(&read);
    later_changes_free(later, count);
    free(merges);
    return good;
}
