/* tabulate_lots.c - formats lots for terminal output. See tabulate_lots.h.
 *
 * A heading may begin with flags (table.h): '?' hides an empty column, '>' aligns the column to the
 * right, and '~' wraps long text. */
#include "tabulate_lots.h"

#include <inttypes.h>

#include "base/amount.h"
#include "readable.h"
#include "tabulate.h"

/* ---- tables ---- */

/* Prints the table if it has any rows, and frees it in either case. */
static void end_unless_empty(struct table *table)
{
    if (table->cell_count > 0) {
        table_flush(table);
    }
    table_free(table);
}

void print_result_lots(const hf_v1_command_result *result)
{
    static const char *const headings[] = {"SKU",      ">WAREHOUSE", "LOT", "?>CHANGE",
                                           "?>PINNED", "?>MARKED",   "~",   NULL};
    struct table table;
    if (result->lots_count == 0) {
        return;
    }
    table_begin(&table, stdout, headings);
    for (size_t i = 0; i < result->lots_count; i++) {
        const hf_v1_lot_units *units = result->lots[i];
        table_text(&table, units->sku);
        table_uint(&table, units->warehouse);
        table_text(&table, units->lot);
        table_change(&table, units->quantity);
        table_nonzero(&table, units->pinned);
        table_change(&table, units->marked);
        table_text(&table, units->assumed ? "assumed" : "");
    }
    table_end(&table);
}

void print_order_lots(const hf_v1_order *order)
{
    static const char *const headings[] = {"SKU",        ">WAREHOUSE", "LOT", "?>PINNED",
                                           "?>DEDUCTED", "?>RETURNED", "~",   NULL};
    struct table table;
    table_begin(&table, stdout, headings);
    for (size_t i = 0; i < order->lines_count; i++) {
        const hf_v1_order_line *line = order->lines[i];
        for (size_t k = 0; k < line->lots_count; k++) {
            const hf_v1_lot_units *units = line->lots[k];
            table_text(&table, line->sku);
            table_uint(&table, line->warehouse);
            table_text(&table, units->lot);
            table_nonzero(&table, units->pinned);
            table_nonzero(&table, units->quantity);
            table_nonzero(&table, units->arrived);
            table_text(&table, units->assumed ? "assumed" : "");
        }
    }
    end_unless_empty(&table);
}

void print_transfer_lots(const hf_v1_transfer_on_its_way *transfer)
{
    static const char *const headings[] = {
        "SKU", ">FROM WAREHOUSE", "LOT", ">SHIPPED", ">ARRIVED", "~", NULL};
    struct table table;
    table_begin(&table, stdout, headings);
    for (size_t i = 0; i < transfer->progress_count; i++) {
        const hf_v1_transfer_progress *line = transfer->progress[i];
        for (size_t k = 0; k < line->lots_count; k++) {
            const hf_v1_lot_units *units = line->lots[k];
            tabulate_transfer_source(&table, line->sku, line->warehouse);
            table_text(&table, units->lot);
            table_int(&table, units->quantity);
            table_int(&table, units->arrived);
            table_text(&table, units->assumed ? "assumed" : "");
        }
    }
    end_unless_empty(&table);
}

/* ---- notes ---- */

static const char *separator(const struct buffer *out)
{
    return out->len > 0 ? ", " : "";
}

static void append_units(struct buffer *out, int64_t units, const char *label)
{
    char number[READABLE_BYTES];
    if (units != 0) {
        buffer_printf(out, "%s%s %s", separator(out), readable_number(units, number), label);
    }
}

void append_stock_lots(struct buffer *out, const hf_v1_stock *stock)
{
    append_units(out, stock->blocked, "blocked");
    append_units(out, stock->short_dated, "short-dated");
    append_units(out, stock->unassigned,
                 stock->unassigned < 0 ? "unassigned (needs a count by lot)" : "unassigned");
}

void append_history_lots(struct buffer *out, const hf_v1_history_row *row)
{
    char number[READABLE_BYTES];
    if (row->op == HF_OP_LOT && row->lots_count == 0 && row->blocked_change == 0 &&
        row->short_dated_change == 0) {
        buffer_printf(out, "%spolicy for lots changed", separator(out));
    }
    for (size_t i = 0; i < row->lots_count; i++) {
        const hf_v1_lot_units *units = row->lots[i];
        buffer_printf(out, "%slot %s", separator(out), units->lot);
        if (units->quantity != 0) {
            buffer_printf(out, ": %s%s", units->quantity > 0 ? "+" : "",
                          readable_number(units->quantity, number));
        }
        if (units->assumed) {
            buffer_printf(out, " (assumed)");
        }
    }
}

static const hf_v1_lot_units *find_lot(const hf_v1_lot_units *const *lots, size_t count,
                                       const char *lot)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(lots[i]->lot, lot) == 0) {
            return lots[i];
        }
    }
    return NULL;
}

static void append_counted_lot(struct buffer *out, const hf_v1_counted_line *line, const char *lot,
                               int64_t counted)
{
    char number[READABLE_BYTES];
    const hf_v1_lot_units *difference =
        find_lot(line->lot_differences, line->lot_differences_count, lot);
    buffer_printf(out, "%slot %s: %s", separator(out), lot, readable_number(counted, number));
    if (difference != NULL) {
        buffer_printf(out, " (%s%s)", difference->quantity > 0 ? "+" : "",
                      readable_number(difference->quantity, number));
    }
}

void append_counted_lots(struct buffer *out, const hf_v1_counted_line *line)
{
    int64_t unassigned = line->counted;
    for (size_t i = 0; i < line->lots_count; i++) {
        append_counted_lot(out, line, line->lots[i]->lot, line->lots[i]->quantity);
        unassigned -= line->lots[i]->quantity;
    }
    for (size_t i = 0; i < line->lot_differences_count; i++) {
        const char *lot = line->lot_differences[i]->lot;
        if (find_lot(line->lots, line->lots_count, lot) == NULL) {
            append_counted_lot(out, line, lot, 0);
        }
    }
    if (line->by_lot) {
        append_units(out, unassigned, "unassigned");
    }
}

static void append_period(struct buffer *out, const char *name, int64_t period_ms)
{
    char text[READABLE_BYTES] = "none";
    if (period_ms > 0) {
        amount_print((uint64_t)period_ms, amount_ms, text, sizeof text);
    }
    buffer_printf(out, "%s%s: %s", separator(out), name, text);
}

void append_waiting_lots(struct buffer *out, const hf_v1_waiting_adjustment *adjustment)
{
    for (size_t i = 0; i < adjustment->lots_count; i++) {
        const hf_v1_lot_units *named = adjustment->lots[i];
        buffer_printf(out, "%slot %s", out->len != 0 ? ", " : "", named->lot);
        if (named->quantity != 0 || adjustment->set) {
            buffer_printf(out, "=%" PRId64, named->quantity);
        }
    }
}

void append_lot_policy(struct buffer *out, const hf_v1_stock *stock)
{
    if (stock->has_lots) {
        append_period(out, "minimum shelf life", stock->min_shelf_life_ms);
        append_period(out, "shipping window", stock->shipping_window_ms);
        buffer_printf(out, ", lots: %s", stock->lots_required ? "required" : "optional");
    }
}

const char *lot_state_text(const hf_v1_lot_stock *row, int64_t now_ms)
{
    if (*row->lot == '\0') {
        return "unassigned";
    }
    switch (row->state) {
    case HF_V1_LOT_STOCK_STATE_AVAILABLE:
        return "available";
    case HF_V1_LOT_STOCK_STATE_SHORT_DATED:
        return "short-dated";
    case HF_V1_LOT_STOCK_STATE_EXPIRED:
        /* The state EXPIRED also covers a lot that has not expired yet, but has too little shelf
         * life left to be shipped. */
        return row->ships_until_ms < row->expires_at_ms && now_ms < row->expires_at_ms
                   ? "below minimum shelf life"
                   : "expired";
    case HF_V1_LOT_STOCK_STATE_RECALLED:
        return "recalled";
    default:
        return "unknown";
    }
}
