/*
 * table_input.h - the options and the state for reading one table, whatever its kind: stock, holds,
 * items, a count or unit costs.
 *
 *     static struct table_input input = TABLE_INPUT_DEFAULTS;   // with TABLE_INPUT_OPTIONS(input)
 *     if (table_input_begin(&input, cli, path)) {
 *         struct table_file *file = table_input_open(&input, count_layouts, &errors);
 *         good = file != NULL && count_list_read(&list, &input.import, file, &errors);
 *         table_file_close(file);
 *     }
 *     table_input_end(&input);
 */
#ifndef CLUSTER_TABLE_INPUT_H
#define CLUSTER_TABLE_INPUT_H

#include "import.h"

struct table_input {
    struct import import;
    struct table_form form;
    struct locations locations;
    struct blocked_lots blocked_lots;
    struct id_table headings; /* the column names in the file's header */
    const char *path;

    /* private: the options that table_input_begin parses */
    const char *zone;
    int date_order;
    const char *as_of;
    struct net_options net_options;
    /* The options to suggest to the user if the file is refused. */
    struct remedies offered;
};

#define TABLE_INPUT_DEFAULTS                                                                       \
    {                                                                                              \
        .import = {.ttl_ms = DEFAULT_TTL_MINUTES * INT64_C(60000)}, .form = {.guarded_ids = true } \
    }

/* The options of every subcommand that reads a table. */
#define TABLE_INPUT_OPTIONS(input)                                                                 \
    TEXT_OPTION(                                                                                   \
        "map", &(input).form.choices.map, "COLUMN=NAME,...", 4096,                                 \
        "Names of columns in the file, such as sku=Article or sku=Style+Size (repeatable)",        \
        .merge = column_map_merge),                                                                \
        TEXT_OPTION("ignore", &(input).form.choices.ignore, "NAME,...", 4096,                      \
                    "Columns of the file that are not to be read (repeatable)",                    \
                    .merge = list_keep_all),                                                       \
        TEXT_OPTION("columns", &(input).form.columns, "NAME,...", 4096,                            \
                    "Column names for a file without a header"),                                   \
        TEXT_OPTION("sheet", &(input).form.sheet, "NAME", 255,                                     \
                    "Sheet to read, if an .xlsx file has several tables"),                         \
        TEXT_OPTION(                                                                               \
            "location", &(input).locations.given, "NAME=N,...", 16384,                             \
            "Warehouse numbers for the file's locations (repeatable; default: match by name)",     \
            .merge = locations_merge),                                                             \
        TEXT_OPTION("empty-warehouse", &(input).locations.for_empty, "N|above", 16,                \
                    "Warehouse of rows whose warehouse cell is empty: a number, or that of the "   \
                    "row above"),                                                                  \
        FLAG_OPTION("skip-empty", &(input).import.skip_empty, "Skip rows without a quantity"),     \
        FLAG_OPTION("skip-no-sku", &(input).import.skip_no_sku, "Skip rows without a SKU"),        \
        TEXT_OPTION(                                                                               \
            "skip-rows", &(input).import.skip_rows, "TEXT,...", 16384,                             \
            "Skip rows with one of these texts in place of a SKU, such as Total (repeatable)",     \
            .merge = list_keep_all),                                                               \
        FLAG_OPTION("sum-duplicates", &(input).import.sum_duplicates,                              \
                    "Add up the rows of one SKU and warehouse, such as its lots or shelves"),      \
        CHOICE_OPTION("dates", &(input).date_order, "ORDER",                                       \
                      COLUMN_NAMES("unambiguous", "day-first", "month-first"),                     \
                      "Order of day and month in dates such as 01/02/2026"),                       \
        TEXT_OPTION("zone", &(input).zone, "ZONE", 64,                                             \
                    "Time zone for times without one, such as UTC, +08:00 or Asia/Shanghai "       \
                    "(default: local)"),                                                           \
        FORM_OPTION_TABLE((input).form)

#define DATE_AS_LOT_OPTION(input)                                                                  \
    FLAG_OPTION("date-as-lot", &(input).import.date_as_lot,                                        \
                "Use the expiry date as the lot's name in rows that have no lot")

/* Additional options for importing stock lists, feeds and holds. A feed is a stock list whose
 * quantities were valid at a stated time. */
#define IMPORT_ROW_OPTIONS(input)                                                                  \
    TEXT_OPTION("as-of", &(input).as_of, "TIME", 64,                                               \
                "Apply a stock list as a feed that was observed at this time"),                    \
        NET_FIGURE_OPTIONS((input).net_options),                                                   \
        FLAG_OPTION("marks", &(input).import.marks,                                                \
                    "Apply the columns damaged and inspection in a feed, or with --overwrite"),    \
        FLAG_OPTION("by-lot", &(input).import.by_lot,                                              \
                    "Read the file's lots (default: if it has the columns lot and expires)"),      \
        DATE_AS_LOT_OPTION(input),                                                                 \
        FLAG_OPTION("zero-unsellable", &(input).import.zero_unsellable,                            \
                    "Import rows as 0 that the file shows as expired, blocked or out of stock"),   \
        FLAG_OPTION("keep-unassigned", &(input).import.keep_unassigned,                            \
                    "Import a row without a lot even if it looks like a subtotal of the lots"),    \
        FLAG_OPTION("restore-skus", &(input).import.restore_skus,                                  \
                    "Read an export's SKUs as exported if a spreadsheet has changed them"),        \
        FLAG_OPTION("round-down", &(input).import.round_down,                                      \
                    "Round down each row's quantity if it has a fraction, such as 32.9"),          \
        FLAG_OPTION("negative-as-zero", &(input).import.negative_as_zero,                          \
                    "Import a stock level's negative total, or a negative row by lot, as 0"),      \
        DURATION_OPTION("ttl", &(input).import.ttl_ms, 1, (INT64_C(86400000) * LIMIT_TTL_DAYS),    \
                        "Duration of holds that have no expiry in the file")

/* Checks and applies the options. The path "-" means standard input. Returns false after reporting
 * a usage error. */
bool table_input_begin(struct table_input *input, struct cli *cli, const char *path);
/* Opens the file and finds its header. On failure, adds an error and returns NULL. */
struct table_file *table_input_open(struct table_input *input,
                                    const struct table_layout *const *layouts,
                                    struct line_errors *line_errors);
/* Like table_input_open, for a second file. import->form->headings must be an empty table. */
struct table_file *table_input_open_path(const struct import *import, const char *path,
                                         const struct table_layout *const *layouts,
                                         struct line_errors *line_errors);
/* Like table_input_open, but reports a failure as a usage error. */
struct table_file *table_input_open_or_fail(struct table_input *input,
                                            const struct table_layout *const *layouts);
void table_input_end(struct table_input *input);

#endif
