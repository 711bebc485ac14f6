/* unsellable.c - see unsellable.h. */
#include "unsellable.h"

#include <stdio.h>

/* Parsing a date is slow, and a file has few distinct ones. */
#define CACHED_DATES_MAX 4096

/* An unread column that can show that a row's units are not for sale. */
struct suspect {
    size_t position;
    enum unsellable_cause cause;
};

/* ---- reading ---- */

/* A block on buying an item, or on synchronizing it with another system, does not stop its sale. */
static bool is_status_of_units(struct bytes heading)
{
    return column_matches(heading, COLUMN_NAMES("*status", "state", "*状态", "recalled")) &&
           !column_matches(heading,
                           COLUMN_NAMES("*supplier*", "*vendor*", "*purchas*", "*procure*",
                                        "reorder*", "*replenish*", "*供应商*", "*采购*", "*sync*"));
}

/* WooCommerce's plugins use "Meta: KEY" for the expiry of their own things, which the key names. */
static bool is_plugin_expiry(struct bytes heading)
{
    return column_matches(heading, COLUMN_NAMES("meta:*expir*")) &&
           !column_matches(heading,
                           COLUMN_NAMES("meta:expir*", "meta:wooexpir*", "*productexpir*"));
}

/* Some dates end something else, and others come before the expiry of units that are still good. */
static bool is_expiry_of_units(struct bytes heading)
{
    return lot_columns_is_expiry_heading(heading) && !is_plugin_expiry(heading) &&
           !column_matches(heading,
                           COLUMN_NAMES("*price*", "*promo*", "*discount*", "*offer*", "*listing*",
                                        "*warranty*", "*contract*", "*coupon*", "*feature*",
                                        "saleexpir*", "reservation*")) &&
           !column_matches(heading, COLUMN_NAMES("*alert*", "*warning*", "*remind*", "*check*",
                                                 "*起", "*起始*", "*开始*", "*预警*"));
}

/* Returns what a column with this heading can show. */
static enum unsellable_cause cause_of(const struct stock_reader *reader, struct bytes heading)
{
    if (reader->import->blocked_lots != nullptr &&
        lot_columns_is_unread_lot(&reader->list->lots.columns, heading)) {
        return UNSELLABLE_BLOCKED_LOT;
    }
    /* Magento's and WooCommerce's flags. A plain "in_stock" is often a quantity. */
    if (column_matches(heading, COLUMN_NAMES("isinstock", "instock[?]"))) {
        return UNSELLABLE_OUT_OF_STOCK;
    }
    if (is_status_of_units(heading)) {
        return UNSELLABLE_BLOCKED;
    }
    return is_expiry_of_units(heading) ? UNSELLABLE_EXPIRED : UNSELLABLE_NONE;
}

/* Brings the suspects up to date. Returns false after reporting a failed call. */
static bool find_suspects(struct stock_reader *reader)
{
    const struct import *import = reader->import;
    const struct table_file *file = reader->file;
    struct unsellable_columns *columns = &reader->unsellable;
    if (columns->is_started && columns->name_changes == table_file_name_changes(file)) {
        return true;
    }
    columns->is_started = true;
    columns->name_changes = table_file_name_changes(file);
    const struct lot_columns *lots = &reader->list->lots.columns;
    struct column_names names = table_file_names(file);
    buffer_clear(&columns->suspects);
    for (size_t i = 0; i < names.count; i++) {
        /* A file whose rows name no lot turns out to have totals, so its dates are not enforced. */
        bool is_tentative = lots->is_tentative &&
                            i == table_file_position(file, STOCK_LOT + (int)LOT_COLUMN_EXPIRES);
        if ((table_file_is_read(file, i) && !is_tentative) ||
            column_is_ignored(&import->form->choices, names.each[i])) {
            continue;
        }
        struct suspect suspect = {i, cause_of(reader, names.each[i])};
        if (suspect.cause != UNSELLABLE_NONE) {
            buffer_append(&columns->suspects, &suspect, sizeof suspect);
        }
        if (suspect.cause == UNSELLABLE_BLOCKED_LOT &&
            !blocked_lots_read(import->blocked_lots, import->cli, import->now_ms)) {
            return false;
        }
    }
    return true;
}

static bool is_blocked(struct bytes heading, struct bytes cell)
{
    return column_matches(cell, BLOCKED_LOT_WORDS) ||
           (column_matches(cell, COLUMN_NAMES("1", "y", "yes", "true")) &&
            column_is_named(heading, "recalled"));
}

static bool shows_unsellable(struct stock_reader *reader, struct bytes sku,
                             const struct suspect *suspect)
{
    struct id_table *harmless = &reader->unsellable.harmless[suspect->cause == UNSELLABLE_EXPIRED];
    struct bytes cell = table_file_text_at(reader->file, suspect->position);
    struct bytes heading = table_file_names(reader->file).each[suspect->position];
    uint32_t found;
    if (suspect->cause == UNSELLABLE_BLOCKED_LOT) {
        return blocked_lots_has(reader->import->blocked_lots, sku, cell);
    }
    if (suspect->cause == UNSELLABLE_OUT_OF_STOCK) {
        return column_matches(cell, COLUMN_NAMES("0", "n", "no", "false"));
    }
    if (cell.len == 0 || id_table_find(harmless, cell, &found)) {
        return false;
    }
    bool shows = suspect->cause == UNSELLABLE_EXPIRED
                     ? lot_columns_has_passed(cell, reader->import->now_ms)
                     : is_blocked(heading, cell);
    if (!shows && harmless->count < CACHED_DATES_MAX &&
        !is_blocked(BYTES_LITERAL("recalled"), cell)) {
        id_table_add(harmless, cell);
    }
    return shows;
}

static void record(struct stock_reader *reader, struct stock_row *row, enum unsellable_cause cause,
                   size_t position, int64_t units)
{
    char *heading = reader->list->unsellable_headings[cause];
    row->unsellable = units;
    row->unsellable_cause = cause;
    reader->list->has_unsellable = true;
    if (heading[0] == '\0') {
        struct bytes name = table_file_names(reader->file).each[position];
        snprintf(heading, COLUMN_KEY_BYTES, "%.*s", bytes_shown_len(name, COLUMN_KEY_BYTES - 1),
                 (const char *)name.data);
    }
}

/* Finds a cell that applies to all units of the row. */
static struct suspect find_cause(struct stock_reader *reader, struct bytes sku)
{
    struct unsellable_columns *columns = &reader->unsellable;
    const struct table_file *file = reader->file;
    if (reader->layout->is_out_of_stock != NULL && reader->layout->is_out_of_stock(file)) {
        return (struct suspect){table_file_position(file, STOCK_EXTRA), UNSELLABLE_OUT_OF_STOCK};
    }
    const struct suspect *suspects = (const void *)columns->suspects.data;
    size_t count = columns->suspects.len / sizeof *suspects;
    /* unread_columns.c checks the rows of lots. */
    if (reader->list->lots.columns.is_by_lot && !table_file_lacks_id(file, STOCK_LOT)) {
        count = 0;
    }
    for (size_t i = 0; i < count; i++) {
        if (shows_unsellable(reader, sku, &suspects[i])) {
            return suspects[i];
        }
    }
    return (struct suspect){TABLE_NO_CELL, UNSELLABLE_NONE};
}

/* Such a column of a file of totals has the date of only one of the lots. */
static bool is_earliest_expiry(const struct stock_reader *reader, struct suspect found)
{
    return found.cause == UNSELLABLE_EXPIRED &&
           column_matches(table_file_names(reader->file).each[found.position],
                          COLUMN_NAMES("*earliest*", "*nearest*", "*soonest*", "next*", "first*",
                                       "*最早*", "*最近*"));
}

static void take_row(struct stock_reader *reader, struct bytes sku, struct stock_row *row)
{
    const struct import *import = reader->import;
    const struct suspect found = row->on_hand > 0 ? find_cause(reader, sku) : (struct suspect){0};
    if (found.cause != UNSELLABLE_NONE && import->zero_unsellable) {
        noted_rows_add(&reader->zeroed, reader->file);
        row->on_hand = 0;
        row->damaged = row->damaged > 0 ? 0 : row->damaged;
        row->inspection = row->inspection > 0 ? 0 : row->inspection;
        return;
    }
    bool is_feed = reader->list->is_feed;
    int64_t damaged = 0;
    int64_t inspection = 0;
    if (!import->marks) {
        damaged = is_feed ? shown_marks(reader, STOCK_DAMAGED) : row->damaged;
        inspection = is_feed ? shown_marks(reader, inspection_column(reader)) : row->inspection;
    }
    if (found.cause != UNSELLABLE_NONE) {
        record(reader, row, found.cause, found.position, row->on_hand);
        row->is_partly_expired = damaged + inspection <= 0 && is_earliest_expiry(reader, found);
    } else if (damaged + inspection > 0) {
        size_t position = table_file_position(
            reader->file, damaged > 0 ? STOCK_DAMAGED : inspection_column(reader));
        record(reader, row, UNSELLABLE_MARKS, position, damaged + inspection);
    }
}

bool unsellable_take(struct stock_reader *reader, struct bytes sku, struct stock_row *row,
                     struct error *error)
{
    if (reader->import->net.unsellable) {
        return true;
    }
    if (!find_suspects(reader)) {
        return error_refuse(error, ERROR_BROKEN, "cannot read the ledger's lots");
    }
    take_row(reader, sku, row);
    return true;
}

void unsellable_merge(struct stock_row *sum, const struct stock_row *row)
{
    if (row->unsellable_cause != UNSELLABLE_NONE) {
        sum->is_partly_expired =
            row->is_partly_expired &&
            (sum->is_partly_expired || sum->unsellable_cause == UNSELLABLE_NONE);
    }
    sum->unsellable += row->unsellable;
    if (sum->unsellable > LIMIT_QUANTITY) {
        sum->unsellable = LIMIT_QUANTITY;
    }
    if (row->unsellable_cause > sum->unsellable_cause) {
        sum->unsellable_cause = row->unsellable_cause;
    }
}

bool unsellable_take_subtotal(const struct stock_reader *reader, struct stock_row *sum)
{
    const struct lot_totals totals = lot_rows_totals(&reader->list->lots, sum->lots);
    if (reader->import->keep_unassigned || totals.lots_with_units < 2 ||
        totals.unassigned != totals.in_lots) {
        return false;
    }
    sum->unsellable_cause = UNSELLABLE_SUBTOTAL;
    reader->list->has_unsellable = true;
    return true;
}

void unsellable_free(struct unsellable_columns *columns)
{
    buffer_free(&columns->suspects);
    id_table_free(&columns->harmless[0]);
    id_table_free(&columns->harmless[1]);
}

/* ---- comparing with the ledger ---- */

/* Returns true if the row's quantity will not reach an existing stock level. */
static bool is_left_alone(const struct import *import, const struct stock_list *list,
                          const struct stock_row *row, const hf_v1_stock *stock)
{
    if (list->is_feed) {
        return stock->observed_at_ms > row->as_of_ms;
    }
    return !import->overwrite || row->retired ||
           (row->version >= 0 && (uint64_t)row->version != stock->version);
}

int64_t unsellable_withheld(const hf_v1_stock *stock, enum unsellable_cause cause)
{
    return stock->damaged + stock->inspection + (cause != UNSELLABLE_MARKS ? stock->blocked : 0);
}

bool unsellable_would_sell(const struct import *import, const struct stock_list *list,
                           const struct stock_row *row, const hf_v1_stock *stock)
{
    enum unsellable_cause cause = row->unsellable_cause;
    int64_t units = row->unsellable < row->on_hand ? row->unsellable : row->on_hand;
    if (cause == UNSELLABLE_NONE || cause == UNSELLABLE_SUBTOTAL) {
        return cause == UNSELLABLE_SUBTOTAL;
    }
    if (stock == NULL) { /* a stock list marks the units of a level that it creates */
        return units > 0 && (list->is_feed || cause != UNSELLABLE_MARKS);
    }
    if (row->is_partly_expired && stock->blocked > 0) {
        return false;
    }
    return units > unsellable_withheld(stock, cause) && !is_left_alone(import, list, row, stock);
}

/* ---- explaining ---- */

/* Names the options that keep the units as blocked lots, if the file can be read by lot. */
static void offer_lots(const struct import *import, const struct stock_list *list,
                       enum unsellable_cause cause, struct buffer *text, struct remedies *remedies)
{
    struct bytes heading = bytes_of_string(list->unsellable_headings[cause]);
    bool has_lots = list->lots.columns.has_unread_lots;
    if (import->net.confirmed || import->held != NULL || cause == UNSELLABLE_OUT_OF_STOCK ||
        (cause == UNSELLABLE_BLOCKED && !has_lots)) {
        return;
    }
    if (cause == UNSELLABLE_BLOCKED_LOT) {
        remedies_add(remedies, "by-lot", nullptr);
        buffer_printf(text, "; to keep them in their lot, use --by-lot");
        return;
    }
    const char *column = cause == UNSELLABLE_BLOCKED ? "recalled" : "expires";
    if (cause == UNSELLABLE_EXPIRED) { /* the console cannot import a recall */
        remedies_add_item(remedies, "map", column, heading);
    }
    buffer_printf(text, "; to keep them as blocked lots, use --map %s=%s%s", column,
                  remedy_word(heading).text, has_lots ? "" : " --date-as-lot");
}

void unsellable_describe(const struct import *import, const struct stock_list *list,
                         enum unsellable_cause cause, struct error *text, struct remedies *remedies)
{
    static const char *const kinds[] = {[UNSELLABLE_MARKS] = "damaged or in inspection",
                                        [UNSELLABLE_OUT_OF_STOCK] = "out of stock",
                                        [UNSELLABLE_EXPIRED] = "expired",
                                        [UNSELLABLE_BLOCKED] = "blocked",
                                        [UNSELLABLE_BLOCKED_LOT] =
                                            "part of a recalled or expired lot"};
    if (cause == UNSELLABLE_SUBTOTAL) {
        remedies_add(remedies, "keep-unassigned", NULL);
        error_set(text,
                  "has a row without a lot that equals the sum of its lots, and looks like a "
                  "subtotal; remove that row; if it has further units, use --keep-unassigned");
        return;
    }
    const char *heading = list->unsellable_headings[cause];
    struct buffer advice = {0};
    if (cause == UNSELLABLE_MARKS) {
        remedies_add(remedies, "marks", NULL);
        buffer_printf(&advice, "; to mark them, use --marks");
        if (list->is_feed && !list->lots.columns.is_by_lot) { /* which excludes --net-of */
            buffer_printf(&advice, "; if the quantity leaves them out, use --net-of %sunsellable",
                          import->net.backordered ? "backordered,"
                          : import->net.confirmed ? "confirmed,"
                                                  : "");
        }
    } else {
        remedies_add(remedies, "zero-unsellable", NULL);
        buffer_printf(&advice, "; to import such rows as 0, use --zero-unsellable");
        offer_lots(import, list, cause, &advice, remedies);
    }
    remedies_add_item(remedies, "ignore", NULL, bytes_of_string(heading));
    error_set(text,
              "has units that the column \"%s\" shows as %s, and that would go on sale%.*s; to "
              "sell them, use --ignore %s",
              heading, kinds[cause], (int)advice.len, (const char *)advice.data,
              remedy_word(bytes_of_string(heading)).text);
    buffer_free(&advice);
}

void unsellable_add_error(const struct import *import, const struct stock_list *list, size_t row,
                          struct line_errors *line_errors)
{
    struct error text;
    unsellable_describe(import, list, stock_list_row(list, row)->unsellable_cause, &text, NULL);
    stock_list_add_error(list, import, line_errors, row, "%s", text.text);
}
