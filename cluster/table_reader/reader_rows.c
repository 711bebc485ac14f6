/* reader_rows.c - converts the rows of an imported file to JSON for the web console. The file lists
 * stock levels, items, counted quantities or unit costs. See reader_rows.h. */
#include "reader_rows.h"

#include "commands/counts/count_blocked.h"
#include "commands/import/stock_file/unsellable.h"
#include "commands/import/stock_list.h"
#include "commands/reports/unit_costs.h"
#include "reader_text.h"

/* The console applies a file in one batch. */
#define MAX_ROWS LIMIT_BATCH_COMMANDS
static_assert(MAX_ROWS == 10000, "the message and the manual state this number");

static bool check_row_count(const struct import *import, size_t count, struct line_errors *errors)
{
    if (count > MAX_ROWS) {
        import_add_error(import, errors, 0,
                         "the file has more than 10,000 rows, which is the console's limit; split "
                         "it, or use the holdfast command");
    }
    return count <= MAX_ROWS;
}

/* The readers store a negative number for a value that a row does not state. */
static void write_if_stated(struct json *json, const char *key, int64_t value)
{
    if (value >= 0) {
        json_field_int(json, key, value);
    }
}

static void write_if_positive(struct json *json, const char *key, int64_t value)
{
    if (value > 0) {
        json_field_int(json, key, value);
    }
}

static void begin_row(struct json *json, uint64_t line, const char *sku)
{
    json_object_begin(json);
    json_field_uint(json, "line", line);
    json_field_text(json, "sku", sku);
}

/* ---- items ---- */

static void write_items(struct json *json, const struct item_list *list)
{
    json_key(json, "items");
    json_array_begin(json);
    for (uint32_t i = 0; i < list->skus.count; i++) {
        const struct item_row *row = item_list_row(list, i);
        begin_row(json, row->line, id_table_text(&list->skus, i));
        if (row->name != NULL) {
            json_field_text(json, "name", row->name);
        }
        if (row->exported_name != NULL) {
            json_field_text(json, "exportedName", row->exported_name);
        }
        if (row->barcode != NULL) {
            json_field_text(json, "barcode", row->barcode);
        }
        json_object_end(json);
    }
    json_array_end(json);
}

static void read_items(struct json *json, const struct import *import, struct table_file *file,
                       struct line_errors *errors)
{
    struct item_list list;
    if (!item_list_read(&list, import, file, errors)) {
        return;
    }
    if (check_row_count(import, list.skus.count, errors)) {
        write_items(json, &list);
    }
    item_list_free(&list);
}

/* ---- lots ---- */

/* Writes the lots (production batches) of one stock level, if the file lists quantities by lot.
 * `group` identifies the level's list of shares. A share is the quantity in one lot. */
static void write_lots(struct json *json, const struct lot_rows *rows, uint32_t group)
{
    if (!rows->columns.is_by_lot) {
        return;
    }
    json_key(json, "lots");
    json_array_begin(json);
    for (const struct lot_share *share = lot_rows_share(rows, group); share != NULL;
         share = lot_rows_share(rows, share->next)) {
        if (share->lot == LOT_UNASSIGNED) {
            continue;
        }
        hf_named_lot lot = lot_rows_name(rows, share->lot);
        json_object_begin(json);
        json_field_text(json, "lot", lot.lot);
        json_field_int(json, "quantity", share->quantity);
        write_if_positive(json, "exported", share->exported);
        if (lot.expires != NULL) {
            json_field_text(json, "expires", lot.expires);
            json_field_time(json, "expiresAt", lot.expires_at_ms);
        }
        json_object_end(json);
    }
    json_array_end(json);
    if (lot_policy_is_set(lot_rows_totals(rows, group).policy)) {
        json_field_bool(json, "hasLotPolicy", true);
    }
}

/* Writes the lot information that applies to the whole file, such as the recalled lots. */
static void write_file_lots(struct json *json, const struct lot_rows *rows)
{
    if (rows->columns.has_unread_lots) {
        json_field_bool(json, "hasUnreadLots", true);
    }
    if (!rows->columns.is_by_lot) {
        return;
    }
    json_key(json, "recalls");
    json_array_begin(json);
    for (uint32_t i = 0; i < lot_rows_count(rows); i++) {
        if (lot_rows_lot(rows, i)->is_recalled) {
            hf_named_lot lot = lot_rows_name(rows, i);
            begin_row(json, lot_rows_lot(rows, i)->line, lot.sku);
            json_field_text(json, "lot", lot.lot);
            if (lot_rows_lot(rows, i)->has_unedited_recall) {
                json_field_bool(json, "isUnedited", true);
            }
            json_object_end(json);
        }
    }
    json_array_end(json);
}

/* ---- stock levels ---- */

static void write_policy(struct json *json, struct import_policy policy)
{
    json_key(json, "policy");
    json_object_begin(json);
    write_if_stated(json, "lowStockThreshold", policy.low_stock_threshold);
    write_if_stated(json, "safetyStock", policy.safety_stock);
    write_if_stated(json, "backorderLimit", policy.backorder_limit);
    json_object_end(json);
}

/* Writes the quantities of a row. `is_feed` means that the stock list gives the time at which its
 * quantities were valid. In that case, or with --marks, an explicit 0 for `damaged` or `inspection`
 * is written. Otherwise those zeros are left out. */
static void write_quantities(struct json *json, const struct stock_row *row, bool is_feed)
{
    json_field_int(json, "onHand", row->on_hand);
    if (is_feed) {
        json_field_time(json, "asOf", row->as_of_ms);
        write_if_stated(json, "damaged", row->damaged);
        write_if_stated(json, "inspection", row->inspection);
    } else {
        write_if_stated(json, "damaged",
                        row->states_damaged || row->damaged > 0 ? row->damaged : -1);
        write_if_stated(json, "inspection",
                        row->states_inspection || row->inspection > 0 ? row->inspection : -1);
        write_if_positive(json, "shortfall", row->exported_shortfall);
    }
}

static void write_exported(struct json *json, const struct exported_level *exported)
{
    static const char *const faults[] = {[EXPORTED_OTHER_LOT] = "copied",
                                         [EXPORTED_OTHER_LEVEL] = "copied",
                                         [EXPORTED_DISPLACED] = "displaced",
                                         [EXPORTED_ALTERED_SKU] = "alteredSku",
                                         [EXPORTED_DAMAGED] = "damaged"};
    json_key(json, "exported");
    json_object_begin(json);
    json_field_int(json, "observedMs", exported->observed_at_ms);
    json_field_int(json, "version", exported->version);
    json_field_int(json, "onHand", exported->on_hand);
    json_field_int(json, "shortfall", exported->shortfall);
    write_policy(json, exported->policy);
    json_field_int(json, "damaged", exported->damaged);
    json_field_int(json, "inspection", exported->inspection);
    json_field_bool(json, "retired", exported->retired);
    json_field_bool(json, "isComplete", exported->listed_units == exported->on_hand);
    json_field_bool(json, "hasEditedMarks", exported->has_edited_marks);
    json_field_bool(json, "hasOtherEdits", exported->has_other_edits);
    if (exported_edits_only_available(exported)) {
        json_field_bool(json, "hasEditedAvailable", true);
    }
    if (exported->fault != EXPORTED_INTACT) {
        json_field_text(json, "fault", faults[exported->fault]);
    }
    json_object_end(json);
}

static void write_unsellable(struct json *json, const struct stock_row *row)
{
    json_key(json, "unsellable");
    json_object_begin(json);
    json_field_int(json, "units", row->unsellable);
    json_field_int(json, "stop", row->unsellable_cause - UNSELLABLE_MARKS);
    json_field_bool(json, "isMarks", row->unsellable_cause == UNSELLABLE_MARKS);
    json_field_bool(json, "isPartlyExpired", row->is_partly_expired);
    json_field_bool(json, "isCertain", row->unsellable_cause == UNSELLABLE_SUBTOTAL);
    json_object_end(json);
}

/* Writes a stop for each cause. Only the console can tell which apply, because it reads the ledger.
 */
static void write_unsellable_stops(struct json *json, const struct import *import,
                                   const struct stock_list *list)
{
    json_key(json, "unsellable");
    json_array_begin(json);
    for (int cause = UNSELLABLE_MARKS; cause < UNSELLABLE_CAUSES; cause++) {
        struct remedies remedies = {0};
        struct error text;
        unsellable_describe(import, list, (enum unsellable_cause)cause, &text, &remedies);
        reader_write_stop(json, text.text, &remedies);
        remedies_free(&remedies);
    }
    json_array_end(json);
}

static void write_level(struct json *json, const struct stock_list *list, size_t number)
{
    const struct stock_row *row = stock_list_row(list, number);
    hf_stock_key key = stock_list_key(list, number);
    begin_row(json, row->line, key.sku);
    json_field_uint(json, "warehouse", key.warehouse);
    write_if_stated(json, "version", row->version);
    write_policy(json, row->policy);
    if (!row->lacks_quantity) {
        write_quantities(json, row, list->is_feed);
        write_lots(json, &list->lots, row->lots);
    }
    if (row->unsellable_cause != UNSELLABLE_NONE) {
        write_unsellable(json, row);
    }
    if (row->exported != 0) {
        write_exported(json, stock_list_exported(list, row));
    }
    if (row->states_damaged || row->states_inspection) {
        json_field_bool(json, "statesMarks", true);
    }
    if (row->retired) {
        json_field_bool(json, "retired", true);
    }
    json_object_end(json);
}

/* Writes which units are already subtracted from the file's quantities, such as those of confirmed
 * orders. Unset fields are omitted, because an older ledger refuses unknown fields. */
static void write_net(struct json *json, const struct net_figure *net)
{
    json_key(json, "net");
    json_object_begin(json);
    if (net->confirmed) {
        json_field_bool(json, "netOfConfirmed", true);
    }
    if (net->backordered) {
        json_field_bool(json, "netOfBackordered", true);
    }
    if (net->unsellable) {
        json_field_bool(json, "netOfUnsellable", true);
    }
    if (net->orders_until_ms != 0) {
        json_field_time(json, "ordersUntil", net->orders_until_ms);
    }
    json_object_end(json);
}

static void read_levels(struct json *json, const struct import *import, struct table_file *file,
                        struct line_errors *errors)
{
    struct stock_list list;
    if (!stock_list_read(&list, import, file, errors)) {
        return;
    }
    if (check_row_count(import, stock_list_count(&list), errors)) {
        json_field_bool(json, "hasWarehouses", locations_are_stated(import->locations));
        write_net(json, &import->net);
        write_file_lots(json, &list.lots);
        if (list.has_unsellable) {
            write_unsellable_stops(json, import, &list);
        }
        json_key(json, "levels");
        json_array_begin(json);
        for (size_t i = 0; i < stock_list_count(&list); i++) {
            write_level(json, &list, i);
        }
        json_array_end(json);
        write_items(json, &list.items);
    }
    stock_list_free(&list);
}

/* ---- counts and costs ---- */

/* Only the console can tell whether the stop applies, because it reads the ledger. */
static void write_blocked_stop(struct json *json, const struct count_list *list)
{
    struct remedies remedies = {};
    struct error text;
    count_blocked_describe(list, &text, &remedies);
    json_key(json, "unsellable");
    json_array_begin(json);
    reader_write_stop(json, text.text, &remedies);
    json_array_end(json);
    remedies_free(&remedies);
}

static void read_counts(struct json *json, const struct import *import, struct table_file *file,
                        struct line_errors *errors)
{
    struct count_list list;
    if (!count_list_read(&list, import, file, errors)) {
        return;
    }
    if (check_row_count(import, list.row_count, errors)) {
        write_file_lots(json, &list.lots);
        if (list.blocked_heading[0] != '\0') {
            write_blocked_stop(json, &list);
        }
        json_key(json, "counts");
        json_array_begin(json);
        for (size_t i = 0; i < list.row_count; i++) {
            const struct count_row *row = &list.rows[i];
            begin_row(json, row->line, id_table_text(&list.skus, row->sku));
            json_field_uint(json, "warehouse", row->warehouse);
            json_field_int(json, "counted", row->counted);
            json_field_time(json, "countedAt", row->counted_at_ms);
            if (row->blocked > 0) {
                json_field_int(json, "blocked", row->blocked);
            }
            write_lots(json, &list.lots, row->lots);
            json_object_end(json);
        }
        json_array_end(json);
    }
    count_list_free(&list);
}

static void write_cost(struct json *json, const struct unit_costs *costs, const char *sku)
{
    char text[MONEY_TEXT_BYTES];
    money cost;
    unit_costs_find(costs, sku, &cost);
    json_object_begin(json);
    json_field_text(json, "sku", sku);
    json_field_text(json, "cost", money_text(cost, text));
    json_object_end(json);
}

static void read_costs(struct json *json, const struct import *import, struct table_file *file,
                       struct line_errors *errors)
{
    struct unit_costs costs = {0};
    if (!unit_costs_read(&costs, import, file, errors)) {
        return;
    }
    if (check_row_count(import, costs.skus.count, errors)) {
        json_key(json, "costs");
        json_array_begin(json);
        for (uint32_t i = 0; i < costs.skus.count; i++) {
            write_cost(json, &costs, id_table_text(&costs.skus, i));
        }
        json_array_end(json);
    }
    unit_costs_free(&costs);
}

void reader_rows_write(struct json *json, const struct import *import, struct table_file *file,
                       struct line_errors *errors)
{
    const struct table_layout *layout = table_file_layout(file);
    switch (layout->kind) {
    case FILE_STOCK:
        read_levels(json, import, file, errors);
        break;
    case FILE_ITEMS:
        read_items(json, import, file, errors);
        break;
    case FILE_COUNT:
        read_counts(json, import, file, errors);
        break;
    case FILE_COSTS:
        read_costs(json, import, file, errors);
        break;
    default:
        import_add_error(import, errors, 0,
                         "this looks like %s, which can be imported only with the holdfast import "
                         "command; if it is a stock list, choose its columns below",
                         layout->name);
        break;
    }
}
