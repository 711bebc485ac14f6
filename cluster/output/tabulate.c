/*
 * tabulate.c - formats replies as the rows of terminal tables.
 *
 * A heading may begin with flags: '+' shows the column only with --wide, '?' hides it while it is
 * empty, '>' aligns it to the right, and '~' wraps it.
 */
#include "tabulate.h"

#include <inttypes.h>
#include <stdio.h>

#include "readable.h"
#include "tabulate_lots.h"

const char *const transfer_headings[] = {"TRANSFER",   ">TO",    "FROM",     "EXPECTED", ">LINES",
                                         "?CONDITION", "?ACTOR", "?~REASON", NULL};

void tabulate_transfer_condition(struct table *table, const hf_v1_transfer_on_its_way *transfer)
{
    const char *name = "";
    if (transfer->condition == HF_V1_CONDITION_DAMAGED) {
        name = "damaged";
    } else if (transfer->condition == HF_V1_CONDITION_INSPECTION) {
        name = "inspection";
    }
    table_text(table, name);
}

void tabulate_transfer(struct table *table, const hf_v1_transfer_on_its_way *transfer)
{
    char time[READABLE_BYTES];
    table_text(table, transfer->transfer_id);
    table_uint(table, transfer->to_warehouse);
    table_text(table, transfer->from_outside ? "outside" : "warehouses");
    table_text(table, transfer->expected_at_ms != 0
                          ? readable_local_time(transfer->expected_at_ms, time)
                          : "");
    table_int(table, (int64_t)transfer->line_count);
    tabulate_transfer_condition(table, transfer);
    table_text(table, transfer->actor);
    table_text(table, transfer->reason);
}

const char *const transfer_line_headings[] = {"SKU", ">FROM WAREHOUSE", ">IN TRANSIT", NULL};

void tabulate_transfer_source(struct table *table, const char *sku, uint32_t warehouse)
{
    table_text(table, sku);
    if (warehouse != 0) {
        table_uint(table, warehouse);
    } else {
        table_text(table, "outside");
    }
}

void tabulate_transfer_line(struct table *table, const hf_v1_line *line)
{
    tabulate_transfer_source(table, line->sku, line->warehouse);
    table_int(table, line->quantity);
}

const char *const adjustment_headings[] = {">NUMBER", "SKU",       ">WAREHOUSE", ">ON HAND",
                                           ">CHANGE", "REQUESTED", "ACTOR",      "~COMMAND, REASON",
                                           NULL};

/*
 * Returns the CLI subcommand, such as "stock set", that sends the ledger command of this pending
 * adjustment.
 */
static const char *subcommand_of(const hf_v1_waiting_adjustment *adjustment)
{
    static const char *const names[][2] = {
        {"set_stock", "stock set"},
        {"adjust_stock", "stock adjust"},
        {"mark_stock", "stock mark"},
        {"transfer", "stock transfer"},
        {"ship_transfer", "transfer ship"},
        {"receive_transfer", "transfer receive"},
        {"cancel_transfer", "transfer cancel"},
        {"undo_import", "undo"},
        {"put_lot", "lot put"},
        {"unblock_lot", "lot unblock"},
        {"set_policy", "stock policy"},
    };
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (strcmp(adjustment->command, names[i][0]) == 0) {
            return names[i][1];
        }
    }
    return adjustment->command;
}

/* Appends a text such as "transfer cancel truck-7", followed by a NUL. */
static void append_pending_command(struct buffer *out, const hf_v1_waiting_adjustment *adjustment)
{
    bool has_import = adjustment->import_id[0] != '\0';
    /* A SetStock with an import id was sent by `holdfast import`. */
    buffer_printf(out, "%s", has_import && adjustment->set ? "import" : subcommand_of(adjustment));
    const char *id = has_import ? adjustment->import_id : adjustment->transfer_id;
    if (*id != '\0') {
        buffer_printf(out, " %s", id);
    }
    if (adjustment->expires[0] != '\0') {
        buffer_printf(out, " --expires %s", adjustment->expires);
    }
    if (adjustment->force) {
        buffer_printf(out, " --force");
    }
    buffer_append(out, "", 1);
}

void tabulate_adjustment(struct table *table, const hf_v1_waiting_adjustment *adjustment)
{
    char time[READABLE_BYTES];
    table_uint(table, adjustment->adjustment);
    table_text(table, adjustment->sku);
    table_uint(table, adjustment->warehouse);
    table_int(table, adjustment->on_hand);
    table_change(table, adjustment->change);
    table_text(table, readable_local_time(adjustment->asked_at_ms, time));
    table_text(table, adjustment->actor);
    struct buffer command = {0};
    struct buffer lots = {0};
    append_waiting_lots(&lots, adjustment);
    buffer_append(&lots, "", 1);
    append_pending_command(&command, adjustment);
    table_texts(table, (const char *[]){(const char *)command.data, (const char *)lots.data,
                                        adjustment->reason, adjustment->remark, NULL});
    buffer_free(&command);
    buffer_free(&lots);
}

const char *const warehouse_headings[] = {">WAREHOUSE", "NAME",      "?KIND",     "NEW HOLDS",
                                          "?CONTACT",   "?POSITION", "?~ADDRESS", NULL};

void tabulate_warehouse(struct table *table, const hf_v1_warehouse *warehouse)
{
    table_uint(table, warehouse->warehouse);
    table_text(table, warehouse->name);
    table_text(table, warehouse->kind);
    table_text(table, warehouse->enabled ? "yes" : "no");
    table_text(table, warehouse->contact);
    table_text(table, warehouse->position);
    table_text(table, warehouse->address);
}

const char *const stock_headings[] = {"SKU",        ">WAREHOUSE", ">ON HAND", ">RESERVED",
                                      ">AVAILABLE", ">VERSION",   "~",        NULL};

/* Appends the notes for a stock level, each preceded by ", ". They explain why `available` differs
 * from on_hand - reserved, and flag conditions that need attention. */
static void append_stock_notes(struct buffer *out, const hf_v1_stock *stock)
{
    char number[READABLE_BYTES];
    if (stock->shortfall > 0) {
        buffer_printf(out, ", shortfall of %s", readable_number(stock->shortfall, number));
    }
    if (stock->overcommitted > 0) {
        buffer_printf(out, ", %s overcommitted", readable_number(stock->overcommitted, number));
    }
    if (stock->retired) {
        buffer_printf(out, ", retired");
    } else if (stock->available_if_enabled > stock->available) {
        buffer_printf(out, ", warehouse disabled");
    } else if (stock->low_stock_threshold > 0 && stock->available <= stock->low_stock_threshold) {
        buffer_printf(out, ", low");
    }
    if (stock->confirmed > 0) {
        buffer_printf(out, ", %s confirmed", readable_number(stock->confirmed, number));
    }
    if (stock->damaged > 0) {
        buffer_printf(out, ", %s damaged", readable_number(stock->damaged, number));
    }
    if (stock->inspection > 0) {
        buffer_printf(out, ", %s in inspection", readable_number(stock->inspection, number));
    }
    if (stock->safety_stock > 0) {
        buffer_printf(out, ", %s safety stock", readable_number(stock->safety_stock, number));
    }
    if (stock->in_quotas > 0) {
        buffer_printf(out, ", %s in quotas", readable_number(stock->in_quotas, number));
    }
    if (stock->incoming > 0) {
        buffer_printf(out, ", %s incoming", readable_number(stock->incoming, number));
    }
    if (stock->backordered > 0) {
        buffer_printf(out, ", %s backordered", readable_number(stock->backordered, number));
    }
}

void tabulate_stock(struct table *table, const hf_v1_stock *stock)
{
    struct buffer notes = {0};
    struct buffer lots = {0};
    append_stock_notes(&notes, stock);
    append_stock_lots(&lots, stock);
    buffer_append(&lots, "", 1);
    buffer_append(&notes, "", 1);
    table_text(table, stock->sku);
    table_uint(table, stock->warehouse);
    table_int(table, stock->on_hand);
    table_int(table, stock->reserved);
    table_int(table, stock->available);
    table_uint(table, stock->version);
    /* Skip the ", " before the first note. */
    table_texts(table, (const char *[]){notes.len > 2 ? (const char *)notes.data + 2 : "",
                                        (const char *)lots.data, NULL});
    buffer_free(&lots);
    buffer_free(&notes);
}

const char *const failed_line_headings[] = {"SKU",        ">WAREHOUSE", ">REQUESTED",
                                            ">AVAILABLE", "REASON",     NULL};
const char *const conflicting_line_headings[] = {"SKU",       ">WAREHOUSE", ">REQUESTED",
                                                 ">IN ORDER", "REASON",     NULL};

void tabulate_failed_line(struct table *table, const hf_v1_failed_line *line)
{
    table_text(table, line->sku);
    table_uint(table, line->warehouse);
    table_int(table, line->requested);
    table_int(table, line->available);
    table_text(table, hf_verdict_name(line->reason));
}

const char *const placed_line_headings[] = {"SKU", ">WAREHOUSE", ">QUANTITY", NULL};
const char *const backordered_line_headings[] = {"SKU", ">WAREHOUSE", ">BACKORDERED", NULL};

void tabulate_line(struct table *table, const hf_v1_line *line)
{
    table_text(table, line->sku);
    table_uint(table, line->warehouse);
    table_int(table, line->quantity);
}

const char *const order_line_headings[] = {"SKU",           ">WAREHOUSE", ">RESERVED",  ">DEDUCTED",
                                           "?>RELEASED",    "?>EXPIRED",  "?>RETURNED", ">OPEN",
                                           "?>BACKORDERED", NULL};

void tabulate_order_line(struct table *table, const hf_v1_order_line *line)
{
    table_text(table, line->sku);
    table_uint(table, line->warehouse);
    table_int(table, line->reserved);
    table_int(table, line->deducted);
    table_nonzero(table, line->released);
    table_nonzero(table, line->expired);
    table_nonzero(table, line->returned);
    table_int(table, line->open);
    table_nonzero(table, line->backordered);
}

enum { NOTE_BYTES = 2 * READABLE_BYTES + 32 };

/*
 * The history tables have two pairs of columns. CHANGE is the change in on_hand, and ON HAND is the
 * result. HELD is the change in reserved units, and RESERVED is the result. The log index is
 * omitted, because only programs need it.
 */
const char *const history_headings[] = {
    "TIME", "OP", ">CHANGE", ">ON HAND", ">HELD", ">RESERVED", "+?ACTOR", "?~ORDER, REASON", NULL};
const char *const change_headings[] = {
    "TIME",      "SKU",   ">WH",        "OP",      ">CHANGE",
    "+>ON HAND", ">HELD", "+>RESERVED", "+?ACTOR", "?~ORDER, REASON",
    NULL};

/* Describes the details of a history row that its quantity columns do not show. */
static const char *format_row_note(const hf_v1_history_row *row, char out[NOTE_BYTES])
{
    char available[READABLE_BYTES];
    char other[READABLE_BYTES];
    readable_number(row->available, available);
    *out = '\0';
    if (row->op == HF_OP_LOW_STOCK || row->op == HF_OP_RECOVERED) {
        snprintf(out, NOTE_BYTES, "%s available (low-stock threshold: %s)", available,
                 readable_number(row->low_stock_threshold, other));
    } else if (row->op == HF_OP_OVERCOMMITTED) {
        snprintf(out, NOTE_BYTES, "%s short", readable_number(row->overcommitted, other));
    } else if (row->op == HF_OP_RESERVE_FAILED) {
        snprintf(out, NOTE_BYTES, "%s requested, %s available",
                 readable_number(row->requested, other), available);
    } else if (row->op == HF_OP_REJECTED) {
        snprintf(out, NOTE_BYTES, "%s%s, requested by %s", row->requested > 0 ? "+" : "",
                 readable_number(row->requested, other), row->asked_by);
    } else if (row->op == HF_OP_UNUSUAL) {
        snprintf(out, NOTE_BYTES, "change of %s%s", row->requested > 0 ? "+" : "",
                 readable_number(row->requested, other));
    } else if (row->op == HF_OP_LOST) {
        snprintf(out, NOTE_BYTES, "%s lost", readable_number(row->requested, other));
    } else if (row->op == HF_OP_BACK_IN_STOCK) {
        snprintf(out, NOTE_BYTES, "%s available", available);
    } else if (row->other_warehouse != 0) {
        snprintf(out, NOTE_BYTES, "%s warehouse %" PRIu32,
                 row->op == HF_OP_TRANSFER_OUT ? "to" : "from", row->other_warehouse);
    }
    return out;
}

/* Appends a text such as "damaged 2 to 5", unless the quantity is unchanged. */
static void append_edit(struct buffer *out, const char *name, int64_t before, int64_t after)
{
    char from[READABLE_BYTES];
    char to[READABLE_BYTES];
    if (before != after) {
        buffer_printf(out, "%s%s %s to %s", out->len != 0 ? ", " : "", name,
                      readable_number(before, from), readable_number(after, to));
    }
}

/* Describes a QUOTA row. If the row has a channel, that channel's quota was set to `requested`
 * units, or removed if `requested` is 0. A row without a channel records that a quota started or
 * ended, or that units returned to a quota. For such a row, only the change in available units is
 * shown. */
static void append_quota_edit(struct buffer *out, const hf_v1_history_row *row)
{
    char number[READABLE_BYTES];
    if (row->channel[0] != '\0') {
        buffer_printf(out, "%s for channel %s", readable_number(row->requested, number),
                      row->channel);
    }
    append_edit(out, "available", row->available_before, row->available_after);
}

/* Appends the row's changes to lots, to the unsellable quantities, to the stock policy and to
 * quotas, followed by a NUL. */
static void append_edits(struct buffer *out, const hf_v1_history_row *row)
{
    append_history_lots(out, row);
    append_edit(out, "blocked", row->blocked_after - row->blocked_change, row->blocked_after);
    append_edit(out, "short-dated", row->short_dated_after - row->short_dated_change,
                row->short_dated_after);
    append_edit(out, "damaged", row->damaged_after - row->damaged_change, row->damaged_after);
    append_edit(out, "inspection", row->inspection_after - row->inspection_change,
                row->inspection_after);
    if (row->op == HF_OP_POLICY) {
        append_edit(out, "safety stock", row->safety_stock_before, row->safety_stock);
        append_edit(out, "low-stock threshold", row->low_stock_threshold_before,
                    row->low_stock_threshold);
        append_edit(out, "backorder limit", row->backorder_limit_before, row->backorder_limit);
    }
    if (row->op == HF_OP_QUOTA) {
        append_quota_edit(out, row);
    } else if (row->channel[0] != '\0') {
        buffer_printf(out, "%schannel %s", out->len > 0 ? ", " : "", row->channel);
    }
    buffer_append(out, "", 1);
}

void tabulate_history_details(struct table *table, const hf_v1_history_row *row)
{
    char number[READABLE_BYTES];
    char note[NOTE_BYTES];
    char hold_note[READABLE_BYTES + 16] = "";
    int64_t change = row->backordered_change;
    /* Add a note if the number of backordered units changed. Omit the note if backordered units
     * merely became held units, because the HELD column already shows that change. */
    if (change != 0 && change != -row->reserved_change) {
        snprintf(hold_note, sizeof hold_note, "backordered %s", readable_number(change, number));
    }
    if (row->op == HF_OP_CONFIRM) {
        snprintf(hold_note, sizeof hold_note, "%s confirmed",
                 readable_number(row->confirmed_after - row->confirmed_before, number));
    }
    struct buffer edits = {0};
    append_edits(&edits, row);
    struct buffer approved = {0};
    if (row->approved_by[0] != '\0') {
        buffer_printf(&approved, "approved by %s", row->approved_by);
    }
    buffer_append(&approved, "", 1);
    table_texts(table, (const char *[]){row->order_id, hold_note, format_row_note(row, note),
                                        (const char *)edits.data, (const char *)approved.data,
                                        row->forced ? "forced" : "", row->reason, row->remark,
                                        row->metadata, NULL});
    buffer_free(&approved);
    buffer_free(&edits);
}

void tabulate_history_row(struct table *table, bool with_stock, const hf_v1_history_row *row)
{
    char time[READABLE_BYTES];
    table_text(table, row->time_ms != 0 ? readable_local_time(row->time_ms, time) : "");
    if (with_stock) {
        table_text(table, row->sku);
        table_uint(table, row->warehouse);
    }
    table_text(table, hf_history_op_name(row->op));
    table_change(table, row->on_hand_change);
    table_int(table, row->on_hand_after);
    table_change(table, row->reserved_change);
    table_int(table, row->reserved_after);
    table_text(table, row->actor);
    tabulate_history_details(table, row);
}

const char *const kind_sum_headings[] = {"SKU",   ">WH",   "OP",    ">CHANGES", ">ON HAND",
                                         ">HELD", "+>MIN", "+>MAX", "+>MEAN",   NULL};

/* Returns true for operations that can either add or remove units. All others have a fixed
 * direction. */
static bool is_bidirectional(hf_history_op op)
{
    return op == HF_OP_SET || op == HF_OP_ADJUST || op == HF_OP_COUNT;
}

/* Adds a cell such as "+5 -3" with the units added and removed. `units` is the sum of the two
 * amounts, and `change` is their difference: 8 and 2 in this example. The arithmetic is unsigned,
 * because the intermediate values can exceed INT64_MAX. */
static void tabulate_moved(struct table *table, int64_t units, int64_t change)
{
    struct buffer text = {0};
    char number[READABLE_BYTES];
    int64_t added = (int64_t)(((uint64_t)units + (uint64_t)change) / 2);
    int64_t removed = (int64_t)(((uint64_t)units - (uint64_t)change) / 2);
    if (added != 0) {
        buffer_printf(&text, "+%s%s", readable_number(added, number), removed != 0 ? " " : "");
    }
    if (removed != 0) {
        buffer_printf(&text, "%s", readable_number(-removed, number));
    }
    buffer_append(&text, "", 1);
    table_text(table, (const char *)text.data);
    buffer_free(&text);
}

/*
 * Some operations concern units without moving them, such as a refused reservation. Returns the
 * word that describes those units, as in "12 refused". Returns NULL for all other operations.
 */
static const char *unmoved_units_label(hf_history_op op)
{
    switch (op) {
    case HF_OP_RESERVE_FAILED:
    case HF_OP_REJECTED:
        return "refused";
    case HF_OP_CONFIRM:
        return "confirmed";
    case HF_OP_MARK:
        return "marked";
    case HF_OP_LOST:
        return "lost";
    case HF_OP_BACKORDER:
        return "promised";
    default:
        return NULL;
    }
}

void tabulate_kind_sum(struct table *table, const hf_v1_stock_movements *stock,
                       const hf_v1_kind_sum *kind)
{
    char mean[READABLE_BYTES];
    const char *units_label = unmoved_units_label(kind->op);
    table_text(table, stock->sku);
    table_uint(table, stock->warehouse);
    table_text(table, hf_history_op_name(kind->op));
    table_int(table, (int64_t)kind->count);
    /* Add the ON HAND and HELD cells. An operation that moves no units shows its labelled total
     * under HELD. `mean` serves as a scratch buffer here. */
    if (units_label != NULL) {
        char units[READABLE_BYTES + 16];
        snprintf(units, sizeof units, "%s %s", readable_number(kind->units, mean), units_label);
        table_text(table, "");
        table_text(table, units);
    } else {
        if (is_bidirectional(kind->op)) {
            tabulate_moved(table, kind->units, kind->on_hand_change);
        } else {
            table_change(table, kind->on_hand_change);
        }
        table_change(table, kind->reserved_change);
    }
    table_int(table, kind->smallest);
    table_int(table, kind->largest);
    table_text(table, readable_decimal(kind->mean, 1, mean));
}

const char *const past_stock_headings[] = {"SKU", ">WAREHOUSE", ">ON HAND", ">RESERVED", NULL};

void tabulate_past_stock(struct table *table, const hf_past_stock *stock)
{
    table_text(table, stock->sku);
    table_uint(table, stock->warehouse);
    table_int(table, stock->on_hand);
    table_int(table, stock->reserved);
}
