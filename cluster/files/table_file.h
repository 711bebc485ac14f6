/*
 * table_file.h - reads a table row by row from a CSV, JSON Lines or .xlsx file, which may be
 * compressed with gzip.
 *
 *     static const struct table_column columns[] = {{"sku"}, {"on_hand"}, {NULL}};
 *     struct table_file *file = table_file_open(path, columns, &form, &error);
 *     while ((outcome = table_file_next(file, &error)) == TABLE_FILE_ROW) {
 *         struct bytes sku;
 *         int64_t on_hand;
 *         if (!table_file_id(file, 0, &sku, &error) ||
 *             !table_file_number(file, 1, 0, LIMIT_QUANTITY, &on_hand, &error)) ...
 *     }
 *     table_file_close(file);
 *
 * The reader accepts:
 * - columns in any order, and extra columns;
 * - column names in any case, with or without spaces (see table_columns.h);
 * - rows above the header, and empty rows;
 * - a comma, semicolon, tab or vertical bar as the separator;
 * - UTF-8 and UTF-16 (see text_reader.h), with LF, CRLF or CR line endings.
 *
 * In JSON Lines, the member names are the column names.
 *
 * A `column` parameter is an index into the caller's array of columns. A `position` parameter is
 * the index of a cell within a row of the file.
 *
 * Ownership: the values of a row are valid until the next table_file_next.
 *
 * An error message is one line that names the file, the line, the value if there is one, and the
 * fix.
 */
#ifndef CLUSTER_TABLE_FILE_H
#define CLUSTER_TABLE_FILE_H

#include "base/id_table.h"
#include "cell.h"
#include "remedies.h"
#include "table_header.h"

/* Options for reading a file. A zeroed struct selects the defaults. */
struct table_form {
    const char *encoding; /* for a file that is not UTF-8 and has no byte order mark; may be NULL */
    bool exact_ids;       /* read ids byte for byte, without trimming or plausibility checks */
    /* Comma-separated column names for a file without a header, such as a database dump. NULL if
     * the file has a header. */
    const char *columns;
    bool guarded_ids; /* strip the apostrophe that exports add to ids in CSV (see cell.h) */
    struct column_choices choices;
    const char *sheet; /* the sheet of a workbook; NULL selects the only one whose header fits */
    bool unquoted;     /* quotes are ordinary text */
    int decimal_mark;  /* enum decimal_mark (cell.h); if unknown, each column's values decide */
    /* True if the caller keeps no rows, so that a text file may have any size. */
    bool has_any_size;

    /* The last two members are outputs, and may be NULL. When a function refuses the file or a row,
     * it adds to `offered` the command-line options that would get past the error. table_file_next
     * empties `offered` before it reads a row. */
    struct remedies *offered;
    /* Receives the names in the header. If no line fits as a header, receives the names in the line
     * that came closest. */
    struct id_table *headings;
};

/* The options that apply to every input file. They need cli/arguments.h. */
#define FORM_OPTION_TABLE(form)                                                                    \
    TEXT_OPTION("encoding", &(form).encoding, "NAME", 64,                                          \
                "Encoding of a file that is not UTF-8 or UTF-16, such as gbk or cp1252"),          \
        CHOICE_OPTION("decimal", &(form).decimal_mark, "MARK",                                     \
                      COLUMN_NAMES("detect", "point", "comma"),                                    \
                      "Decimal mark in numbers such as 1.200"),                                    \
        FLAG_OPTION("unquoted", &(form).unquoted, "Read quotes in the file as ordinary text"),     \
        FLAG_OPTION(                                                                               \
            "exact-ids", &(form).exact_ids,                                                        \
            "Read ids exactly as written, including surrounding spaces and values like 536366.0")

enum table_outcome {
    TABLE_FILE_ROW,
    TABLE_FILE_END,
    TABLE_FILE_BAD_ROW, /* this row is malformed, but the next row can be read */
    TABLE_FILE_FAILED,  /* nothing more can be read */
};

struct table_file;

/* Opens a file and finds its header. The path "-" means standard input. `columns` has at most
 * TABLE_FILE_COLUMNS_MAX entries. `columns` and `form` must outlive the file. Returns NULL if the
 * file cannot be read or has no matching header. */
struct table_file *table_file_open(const char *path, const struct table_column *columns,
                                   const struct table_form *form, struct error *error);
/* Like table_file_open, but reads from `source`. `name` is the file name in error messages. */
struct table_file *table_file_open_source(text_source source, void *user, const char *name,
                                          const struct table_column *columns,
                                          const struct table_form *form, struct error *error);
/* Like table_file_open, for a file that may have any of several layouts. `layouts` is
 * NULL-terminated and must outlive the file. table_file_layout returns the layout that was
 * chosen. `name` is the file name in error messages. */
struct table_file *table_file_open_as(const char *path, const char *name,
                                      const struct table_layout *const *layouts,
                                      const struct table_form *form, struct error *error);
struct table_file *table_file_open_any_source(text_source source, void *user, const char *name,
                                              const struct table_layout *const *layouts,
                                              const struct table_form *form, struct error *error);
const struct table_layout *table_file_layout(const struct table_file *file);
/* Returns the name of the sheet being read, or NULL if the file is not a workbook. */
const char *table_file_sheet(const struct table_file *file);
/* Returns the lines above the header, which may be empty. */
struct bytes table_file_title(const struct table_file *file);
/* Returns true if the file has a column named log_index, which shows that `holdfast export` wrote
 * it. */
bool table_file_is_export(const struct table_file *file);
bool table_file_is_json(const struct table_file *file);
/* Returns table_form.offered, so that the caller can add options for its own errors. */
struct remedies *table_file_remedies(const struct table_file *file);
enum table_outcome table_file_next(struct table_file *file, struct error *error);
void table_file_close(struct table_file *file); /* accepts NULL */

/* Returns the name or alias from struct table_column that matched the header, or NULL if the file
 * does not have the column. For JSON Lines, the first object counts as the header. */
const char *table_file_column_name(const struct table_file *file, size_t column);

/* ---- cells by position ---- */

/* Returns the names in the header, or in the current JSON object. */
struct column_names table_file_names(const struct table_file *file);
/* Returns how often the names have changed so far. This happens only in JSON Lines, where objects
 * may have different members. */
uint64_t table_file_name_changes(const struct table_file *file);
/* Returns the position of a column, or TABLE_NO_CELL if the file does not have it. */
size_t table_file_position(const struct table_file *file, size_t column);
/* Changes the position from which a column is read. With TABLE_NO_CELL, the column is no longer
 * read. */
void table_file_move(struct table_file *file, size_t column, size_t position);
/* Returns true if a column is read from this position, or was ever moved to it by
 * table_file_move. */
bool table_file_is_read(const struct table_file *file, size_t position);
/* Like table_file_text, but selects the cell by position. */
struct bytes table_file_text_at(const struct table_file *file, size_t position);

/* ---- cells by column ---- */

/* Returns the line on which the current row begins, counted from 1. */
uint64_t table_file_line(const struct table_file *file);
/* Returns the current row's cell for columns[column], without surrounding spaces. The result is
 * empty if the cell is empty or a database NULL, or if the file does not have the column. */
struct bytes table_file_text(const struct table_file *file, size_t column);
/* Returns a cell that holds free text. A JSON value is returned unchanged. If an export has guarded
 * the cell with a leading apostrophe (see cell.h), only that apostrophe is removed. Any other cell
 * is trimmed. */
struct bytes table_file_free_text(const struct table_file *file, size_t column);
/* Fails if the cell is not UTF-8, and suggests an encoding. */
[[nodiscard]] bool table_file_check_encoding(const struct table_file *file, size_t column,
                                             struct error *error);
/* Returns true if the cell is empty or holds a null marker such as NULL. Null markers are read as
 * ordinary ids in three cases: if exact_ids is set, if the file is JSON Lines, or if `holdfast
 * export` wrote the file. */
bool table_file_lacks_id(const struct table_file *file, size_t column);
/* Reads a SKU or another id (see cell_id). It is an error if the cell lacks one. */
[[nodiscard]] bool table_file_id(const struct table_file *file, size_t column, struct bytes *id,
                                 struct error *error);
/* Sets `cells` to the cells that form the SKU, and returns their number. There are several with
 * --map sku=A+B. */
#define SKU_CELLS_MAX 5
size_t table_file_sku_cells(const struct table_file *file, size_t column,
                            struct bytes cells[SKU_CELLS_MAX]);
/* Returns those cells joined by '+', as in SHIRT++Total. Unlike the SKU, this tells a row with
 * empty cells from its first cell. The result is valid until the next call. */
struct bytes table_file_row_name(const struct table_file *file, size_t column);
/* Reads an integer (see cell_number). An empty cell is an error. */
[[nodiscard]] bool table_file_number(const struct table_file *file, size_t column, int64_t min,
                                     int64_t max, int64_t *number, struct error *error);
/* Returns true if the cell is a workbook's date whose format has no day, such as Dec-26. */
bool table_file_shows_month(const struct table_file *file, size_t column);
/* Returns true if the cell is a merged cell that begins in a row above. */
bool table_file_is_repeated(const struct table_file *file, size_t column);
/* Like table_file_number, but refuses a merged cell that begins in a row above, because its units
 * would count twice. */
[[nodiscard]] bool table_file_quantity(const struct table_file *file, size_t column, int64_t min,
                                       int64_t max, int64_t *number, struct error *error);
/* Returns the decimal mark that applies to the cell. */
enum decimal_mark table_file_decimal_mark(const struct table_file *file, size_t column);
/* Reads a timestamp (see cell_time). */
[[nodiscard]] bool table_file_time(const struct table_file *file, size_t column, int64_t *time_ms,
                                   struct error *error);
/* Sets an error about a value that the caller rejects. The formatted text follows a prefix such as
 * `FILE: line 5: sku "MUG"`. Returns false. */
bool table_file_refuse(const struct table_file *file, size_t column, struct error *error,
                       const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Prefixes an existing error with the file name and the current line, as in "FILE: line 5: ".
 * Returns false. */
bool table_file_add_location(const struct table_file *file, struct error *error);
/* Like table_file_add_location, for an earlier line. */
bool table_file_add_line(const struct table_file *file, uint64_t line, struct error *error);

#endif
