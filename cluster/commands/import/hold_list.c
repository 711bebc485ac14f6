/*
 * hold_list.c - groups the rows of a file into orders and their lines.
 *
 * Rows that order_statuses.h rules out are counted and skipped. All other rows are validated. The
 * rows are then sorted by order, SKU and warehouse, and an order's rows for the same stock level
 * are summed. An order therefore has the same lines however its rows are arranged.
 *
 * The file is refused for an invalid cell, an implausible time, or an order with too many lines or
 * too large a quantity.
 */
#include "hold_list.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/limits.h"
#include "commands/orders/hold_terms.h"
#include "files/cell_time.h"
#include "files/json_lines.h"
#include "hold_tables.h"
#include "order_statuses.h"
#include "output/readable.h"

/* The tolerated clock skew between this machine and the one that wrote the file. */
#define MAX_CLOCK_SKEW_MS 300000
/* The maximum number of rows of one order, before rows for the same stock level are summed. */
#define ORDER_ROWS_MAX (10 * LIMIT_LINES)

struct row {
    uint32_t order;
    uint32_t sku;
    uint32_t warehouse;
    uint32_t line; /* the line in the file, which is at most 1 GiB long */
    int64_t quantity;
    size_t exported; /* the index in reader.exported */
};

/* The state that is needed while the file is read. */
struct reader {
    struct hold_list *list;
    const struct import *import;
    struct order_statuses statuses;
    struct row *rows;
    size_t row_capacity;
    size_t order_capacity;
    struct buffer exported; /* a struct exported_line for each row of an export */
};

/* ---- times ---- */

struct hold_expiry {
    int64_t end_ms; /* the expiry time; 0 if the row has only a duration */
    int64_t ttl_ms; /* if end_ms is 0, the duration counted from the import */
    /* True if the row gives neither an expiry time nor a duration, so that --ttl applies. */
    bool is_assumed;
};

/* Parses a time. An empty cell leaves *time_ms unchanged. */
static bool take_time(const struct table_file *file, enum hold_column column, int64_t *time_ms,
                      struct error *error)
{
    return table_file_text(file, column).len == 0 || table_file_time(file, column, time_ms, error);
}

static bool check_expiry(const struct reader *reader, const struct table_file *file,
                         int64_t since_ms, int64_t until_ms, struct hold_expiry hold_expiry,
                         struct error *error)
{
    int64_t now_ms = reader->import->now_ms;
    int64_t left_ms = hold_expiry.end_ms != 0 ? hold_expiry.end_ms - now_ms : hold_expiry.ttl_ms;
    enum hold_column end = until_ms != 0 ? HOLD_UNTIL : HOLD_TTL;
    char now[READABLE_BYTES];
    if (since_ms > now_ms + MAX_CLOCK_SKEW_MS) {
        return table_file_refuse(file, HOLD_SINCE, error,
                                 "is in the future (it is now %s); check the time zone",
                                 readable_time(now_ms, now));
    }
    if (until_ms != 0 && until_ms < since_ms) {
        return table_file_refuse(file, HOLD_UNTIL, error, "is earlier than the start of the hold");
    }
    return left_ms <= LIMIT_TTL_DAYS * INT64_C(86400000) ||
           table_file_refuse(
               file, end, error,
               "is more than %d days ahead, the maximum hold duration; use an earlier expiry",
               LIMIT_TTL_DAYS);
}

static bool parse_expiry(const struct reader *reader, const struct table_file *file,
                         struct hold_expiry *hold_expiry, struct error *error)
{
    struct error why;
    int64_t since_ms = 0;
    int64_t until_ms = 0;
    int64_t ttl_ms = reader->import->ttl_ms;
    struct bytes ttl = table_file_text(file, HOLD_TTL);
    if (!take_time(file, HOLD_SINCE, &since_ms, error) ||
        !take_time(file, HOLD_UNTIL, &until_ms, error)) {
        return false;
    }
    if (ttl.len > 0 && !cell_duration(ttl, &ttl_ms, &why)) {
        return table_file_refuse(file, HOLD_TTL, error, "%s", why.text);
    }
    if (until_ms != 0) {
        *hold_expiry = (struct hold_expiry){.end_ms = until_ms};
    } else if (since_ms != 0) {
        *hold_expiry = (struct hold_expiry){.end_ms = since_ms + ttl_ms};
    } else {
        *hold_expiry = (struct hold_expiry){.ttl_ms = ttl_ms};
    }
    hold_expiry->is_assumed = until_ms == 0 && ttl.len == 0;
    return check_expiry(reader, file, since_ms, until_ms, *hold_expiry, error);
}

int64_t held_order_end_ms(const struct held_order *order, int64_t now_ms)
{
    int64_t end_ms = order->ttl_ms != 0 ? now_ms + order->ttl_ms : 0;
    return order->end_ms > end_ms ? order->end_ms : end_ms;
}

/* ---- rows ---- */

static struct held_order *add_row(struct reader *reader, struct bytes order, uint64_t line,
                                  struct hold_expiry hold_expiry, struct row row)
{
    struct hold_list *list = reader->list;
    uint32_t previous_count = list->ids.count;
    row.order = id_table_add(&list->ids, order);
    if (row.order == reader->order_capacity) {
        reader->order_capacity = reader->order_capacity == 0 ? 1024 : reader->order_capacity * 2;
        list->orders = memory_realloc(list->orders, reader->order_capacity * sizeof *list->orders);
    }
    struct held_order *held = &list->orders[row.order];
    if (row.order == previous_count) {
        *held = (struct held_order){.line = line};
    }
    if (hold_expiry.end_ms > held->end_ms) {
        held->end_ms = hold_expiry.end_ms;
    }
    if (hold_expiry.ttl_ms > held->ttl_ms) {
        held->ttl_ms = hold_expiry.ttl_ms;
    }
    held->is_assumed = held->is_assumed || hold_expiry.is_assumed;
    if (list->row_count == reader->row_capacity) {
        reader->row_capacity = reader->row_capacity == 0 ? 4096 : reader->row_capacity * 2;
        reader->rows = memory_realloc(reader->rows, reader->row_capacity * sizeof *reader->rows);
    }
    reader->rows[list->row_count++] = row;
    return held;
}

/* The order-level values of a row, which apply to all order lines in that row. */
struct order_fields {
    struct bytes order;
    uint64_t line; /* the line in the file */
    struct hold_expiry hold_expiry;
    enum row_action action;
};

static bool take_optional(const struct table_file *file, size_t column, int64_t max,
                          int64_t *number, struct error *error)
{
    return table_file_text(file, column).len == 0 ||
           table_file_number(file, column, 0, max, number, error);
}

/* Reads the columns that only a file from `holdfast export` has. These include the line's position
 * in the backorder queue. Exports from earlier releases lack that position, so the order's creation
 * time is used instead. */
static bool take_exported(struct reader *reader, const struct table_file *file, int64_t backordered,
                          struct error *error)
{
    struct exported_line line = {.backordered = backordered};
    /* The queue position is the pair (index, sub). The creation time is read into `index` first, as
     * the default for a row without a queue index. */
    int64_t index = 0;
    int64_t sub = 0;
    if (!take_time(file, HOLD_SINCE, &index, error) ||
        !take_optional(file, EXPORT_QUEUE_INDEX, INT64_MAX, &index, error) ||
        !take_optional(file, EXPORT_QUEUE_SUB, UINT32_MAX, &sub, error) ||
        !take_optional(file, EXPORT_OVERCOMMITTED, LIMIT_QUANTITY, &line.overcommitted, error)) {
        return false;
    }
    line.queue_index = (uint64_t)index;
    line.queue_sub = (uint64_t)sub;
    buffer_append(&reader->exported, &line, sizeof line);
    return true;
}

/* Reads the order's terms, which are its sales channel and purchase limits. Only exports have
 * them. */
static bool take_terms(const struct reader *reader, const struct table_file *file,
                       struct held_order *order, struct error *error)
{
    const struct terms_columns columns = {.channel = EXPORT_CHANNEL, .limits = EXPORT_LIMITS};
    if (!hold_table_is_export(file)) {
        return true;
    }
    /* The order's first row sets its terms. Each later row is checked against them. */
    return order->row_count == 1
               ? hold_terms_read(&order->terms, file, columns, reader->import->now_ms, error)
               : hold_terms_check_row(order->terms, file, columns, error);
}

/* Counts the units of a skipped line. Such a line is not validated, so it may have none. */
static void count_skipped_units(struct hold_list *list, const struct table_file *file, size_t first)
{
    struct error ignored;
    int64_t quantity;
    if (table_file_number(file, first + LINE_QUANTITY, 1, LIMIT_QUANTITY, &quantity, &ignored)) {
        list->skipped_units += (double)quantity;
    }
}

/* Reads one order line, whose columns start at index `first`. */
static bool take_line(struct reader *reader, const struct order_fields *order_fields,
                      const struct table_file *file, size_t first, struct error *error)
{
    struct row row = {.line = (uint32_t)order_fields->line};
    struct bytes sku;
    int64_t backordered = 0;
    if (order_fields->action == ROW_SKIP) {
        count_skipped_units(reader->list, file, first);
        return true;
    }
    if (!table_file_id(file, first + LINE_SKU, &sku, error) ||
        !table_file_quantity(file, first + LINE_QUANTITY, 1, LIMIT_QUANTITY, &row.quantity,
                             error) ||
        !locations_read_level(reader->import->locations, file, first + LINE_WAREHOUSE,
                              &row.warehouse, error) ||
        !take_optional(file, first + LINE_BACKORDERED, row.quantity, &backordered, error)) {
        return false;
    }
    row.exported = reader->exported.len / sizeof(struct exported_line);
    if (hold_table_is_export(file) && !take_exported(reader, file, backordered, error)) {
        return false;
    }
    if (row.warehouse == 0) {
        row.warehouse = 1; /* the default warehouse */
    }
    row.sku = id_table_add(&reader->list->skus, sku);
    struct held_order *parent_order =
        add_row(reader, order_fields->order, order_fields->line, order_fields->hold_expiry, row);
    parent_order->allows_backorder |= backordered > 0;
    parent_order->is_confirmed |= order_fields->action == ROW_CONFIRM;
    parent_order->may_have_backordered |= table_file_text(file, first + LINE_BACKORDERED).len > 0;
    parent_order->row_count++;
    if (parent_order->row_count > ORDER_ROWS_MAX) {
        error_refuse(error, ERROR_BROKEN, "order %.*s exceeds the limit of %d rows; split it",
                     bytes_shown_len(order_fields->order, 100),
                     (const char *)order_fields->order.data, ORDER_ROWS_MAX);
        return table_file_add_location(file, error);
    }
    return take_terms(reader, file, parent_order, error);
}

/* Reads the order lines from a cell such as [{"goods_id": 7, "num": 2}]. The array is converted to
 * JSON Lines, so that the table reader can parse it. */
static bool take_lines(struct reader *reader, const struct order_fields *order_fields,
                       const struct table_file *file, struct error *error)
{
    const struct table_form form = {.exact_ids = reader->import->form->exact_ids};
    struct buffer lines = {0};
    if (!json_lines_of_list(table_file_text(file, HOLD_LIST), &lines)) {
        return table_file_refuse(
            file, HOLD_LIST, error,
            "is not an array of objects such as [{\"goods_id\": 7, \"num\": 2}]");
    }
    struct bytes text = buffer_bytes(&lines);
    struct table_file *list = text.len == 0
                                  ? NULL
                                  : table_file_open_source(bytes_source, &text, "the list of goods",
                                                           hold_line_columns, &form, error);
    bool good = list != NULL || lines.len == 0;
    while (good && list != NULL) {
        enum table_outcome outcome = table_file_next(list, error);
        if (outcome == TABLE_FILE_END) {
            break;
        }
        good = outcome == TABLE_FILE_ROW && take_line(reader, order_fields, list, 0, error);
    }
    if (lines.len == 0 && order_fields->action != ROW_SKIP) {
        reader->list->left_out++;
    }
    table_file_close(list);
    buffer_free(&lines);
    return good || table_file_add_location(file, error);
}

static bool take_row_lines(struct reader *reader, const struct order_fields *order_fields,
                           const struct table_file *file, struct error *error)
{
    return hold_table_has_lists(file) ? take_lines(reader, order_fields, file, error)
                                      : take_line(reader, order_fields, file, HOLD_LINE, error);
}

/* Counts the units of a skipped row for the summary of --confirm. The row may be invalid. */
static void count_skipped_row(struct reader *reader, const struct table_file *file)
{
    struct error ignored;
    if (reader->import->confirm) {
        take_row_lines(reader, &(struct order_fields){.action = ROW_SKIP}, file, &ignored);
    }
}

static bool take_row(void *user, const struct table_file *file, struct error *error)
{
    struct reader *reader = user;
    /* A confirmed order does not expire. It keeps this placeholder duration, so that it is not
     * skipped as expired. */
    struct order_fields order_fields = {.line = table_file_line(file), .hold_expiry.ttl_ms = 1};
    if (!order_statuses_read_row(&reader->statuses, file, &order_fields.action, error)) {
        return false;
    }
    if (order_fields.action == ROW_SKIP) {
        reader->list->left_out++;
        count_skipped_row(reader, file);
        return true;
    }
    if (hold_table_is_export(file) && table_file_text(file, EXPORT_CONFIRMED).len > 0) {
        order_fields.action = ROW_CONFIRM;
    }
    return table_file_id(file, HOLD_ORDER, &order_fields.order, error) &&
           (order_fields.action == ROW_CONFIRM ||
            parse_expiry(reader, file, &order_fields.hold_expiry, error)) &&
           take_row_lines(reader, &order_fields, file, error);
}

static bool take_skipped_row(void *user, const struct table_file *file, struct error *error)
{
    struct reader *reader = user;
    count_skipped_row(reader, file);
    return order_statuses_skip_row(&reader->statuses, file, error);
}

/* ---- orders ---- */

/* Applies the statuses that cover a whole order. Removes the orders that they skip, whose other
 * rows may have been read before the row with the statuses. */
static void apply_order_statuses(struct reader *reader)
{
    struct hold_list *list = reader->list;
    struct id_table kept = {0};
    size_t row_count = 0;
    struct held_order *orders = memory_alloc((list->ids.count + 1) * sizeof *orders);
    for (size_t i = 0; i < list->row_count; i++) {
        struct row row = reader->rows[i];
        const char *id = id_table_text(&list->ids, row.order);
        struct order_decision decision = order_statuses_decide(&reader->statuses, id);
        if (decision.is_paid) {
            noted_rows_add_line(&list->paid, row.line);
        }
        if (decision.is_skipped) {
            list->left_out++;
            list->skipped_units += (double)row.quantity;
            continue;
        }
        uint32_t number = id_table_add(&kept, bytes_of_string(id));
        orders[number] = list->orders[row.order];
        orders[number].is_not_yet_paid = decision.is_not_yet_paid;
        orders[number].doubt = decision.doubt;
        orders[number].unknown_remainder = decision.unknown_remainder;
        row.order = number;
        reader->rows[row_count++] = row;
    }
    id_table_free(&list->ids);
    free(list->orders);
    list->ids = kept;
    list->orders = orders;
    list->row_count = row_count;
}

/* Compares rows by order, SKU and warehouse. SKUs are compared by name, because their numbers
 * depend on their position in the file. */
static int compare_rows(const void *a, const void *b, void *user)
{
    const struct hold_list *list = user;
    const struct row *left = a;
    const struct row *right = b;
    if (left->order != right->order) {
        return left->order < right->order ? -1 : 1;
    }
    int by_sku = left->sku == right->sku ? 0
                                         : strcmp(id_table_text(&list->skus, left->sku),
                                                  id_table_text(&list->skus, right->sku));
    return by_sku != 0
               ? by_sku
               : (left->warehouse > right->warehouse) - (left->warehouse < right->warehouse);
}

static void merge_row(struct hold_list *list, const struct row *row, const struct row *before)
{
    struct held_order *order = &list->orders[row->order];
    if (before != NULL && compare_rows(row, before, list) == 0) {
        int64_t *sum = &list->lines[list->line_count - 1].quantity;
        /* Stop adding above the limit to avoid overflow. check_orders refuses such a sum. */
        if (*sum <= LIMIT_QUANTITY) {
            *sum += row->quantity;
        }
        return;
    }
    if (order->line_count == 0) {
        order->first_line = list->line_count;
    }
    order->line_count++;
    list->lines[list->line_count++] = (hf_line){.sku = id_table_text(&list->skus, row->sku),
                                                .warehouse = row->warehouse,
                                                .quantity = row->quantity};
}

/* Merges a row's export-only columns into its order line. An edited export may have several rows
 * for one line. Their backordered units are summed. The other values come from the last row with
 * backordered units, or from the last row if none has any. */
static void merge_exported(struct exported_line *line, const struct exported_line *row)
{
    int64_t backordered_so_far = line->backordered;
    if (row->backordered > 0 || backordered_so_far == 0) {
        *line = *row;
    }
    line->backordered = backordered_so_far <= LIMIT_QUANTITY ? backordered_so_far + row->backordered
                                                             : backordered_so_far;
}

static void check_orders(const struct hold_list *list, const struct import *import,
                         struct line_errors *line_errors)
{
    for (uint32_t i = 0; i < list->ids.count; i++) {
        const struct held_order *order = &list->orders[i];
        const char *id = id_table_text(&list->ids, i);
        if (order->line_count > LIMIT_LINES) {
            import_add_error(import, line_errors, order->line,
                             "order %.100s has more than %d lines; split it", id, LIMIT_LINES);
        }
        for (size_t k = 0; k < order->line_count; k++) {
            const hf_line *line = &list->lines[order->first_line + k];
            if (line->quantity > LIMIT_QUANTITY) {
                import_add_error(import, line_errors, order->line,
                                 "order %.100s: the total quantity of %.100s exceeds 2^53-1", id,
                                 line->sku);
            }
        }
    }
}

static void report_layout(const struct import *import, const struct table_file *file)
{
    bool has_times = table_file_column_name(file, HOLD_SINCE) != NULL ||
                     table_file_column_name(file, HOLD_UNTIL) != NULL;
    bool has_holds = !import->confirm || table_file_column_name(file, HOLD_STATUS) != NULL;
    char now[READABLE_BYTES];
    struct error note;
    error_set(&note, "times without a zone are read as %s (change this with --zone)",
              /* The last word of a formatted time is its zone. */
              strrchr(readable_time(import->now_ms, now), ' ') + 1);
    import_report_columns(import, file, has_times && has_holds ? note.text : NULL);
}

/* Reads all rows into reader->rows, and keeps those that are to be held or confirmed. */
static bool read_rows(struct reader *reader, struct table_file *file,
                      struct line_errors *line_errors)
{
    struct hold_list *list = reader->list;
    const struct import *import = reader->import;
    const struct row_reader rows = {reader, take_row, take_skipped_row, &list->left_out};
    if (!order_statuses_begin(&reader->statuses, import, file, line_errors) ||
        !import_read_rows_with(import, file, &rows, line_errors) ||
        !order_statuses_check(&reader->statuses, line_errors)) {
        return false;
    }
    list->paid = reader->statuses.paid;
    if (reader->statuses.is_shopify) {
        apply_order_statuses(reader);
    }
    /* With --held, the units of a skipped order are not added, so they do not go on sale. */
    if (list->paid.count > 0 && !import->skip_paid && import->held == NULL) {
        import_add_error(
            import, line_errors, list->paid.lines[0],
            "the order is paid, so its units would stay on sale if it were skipped; if "
            "on_hand includes the units of paid orders, use --confirm, and otherwise --skip-paid "
            "(see " PAID_ORDERS_GUIDE ")");
        return false;
    }
    if (import->confirm) {
        list->skipped_orders = reader->statuses.ids.count - list->ids.count;
    }
    noted_rows_report(&reader->statuses.without_sku, import, "skipped, because the row has no SKU");
    return true;
}

bool hold_list_read(struct hold_list *list, const struct import *import, struct table_file *file,
                    struct line_errors *line_errors)
{
    struct reader reader = {.list = list, .import = import};
    *list = (struct hold_list){.row_count = 0};
    report_layout(import, file);
    if (read_rows(&reader, file, line_errors) && list->row_count > 0) {
        qsort_r(reader.rows, list->row_count, sizeof *reader.rows, compare_rows, list);
        list->lines = memory_alloc(list->row_count * sizeof *list->lines);
        list->exported = hold_table_is_export(file)
                             ? memory_zalloc(list->row_count * sizeof *list->exported)
                             : NULL;
        for (size_t i = 0; i < list->row_count; i++) {
            merge_row(list, &reader.rows[i], i > 0 ? &reader.rows[i - 1] : NULL);
            if (list->exported != NULL) {
                merge_exported(&list->exported[list->line_count - 1],
                               (const struct exported_line *)(const void *)reader.exported.data +
                                   reader.rows[i].exported);
            }
        }
        check_orders(list, import, line_errors);
    }
    free(reader.rows);
    order_statuses_free(&reader.statuses);
    buffer_free(&reader.exported);
    if (line_errors->count > 0) {
        hold_list_free(list);
    }
    return line_errors->count == 0;
}

void hold_list_free(struct hold_list *list)
{
    for (uint32_t i = 0; i < list->ids.count; i++) {
        hold_terms_free(list->orders[i].terms);
    }
    id_table_free(&list->ids);
    id_table_free(&list->skus);
    free(list->orders);
    free(list->lines);
    free(list->exported);
    *list = (struct hold_list){.row_count = 0};
}
