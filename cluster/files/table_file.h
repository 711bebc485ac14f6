/*
 * table_file.h - reads a table from a file as people, spreadsheets and programs save it, row by
 * row: CSV, JSON with an object a line, or an .xlsx workbook, plain or compressed with gzip.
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
 * Taken as they are: any order of columns, columns besides those asked for, their names in another
 * case or with blanks (table_columns.h), rows above the header, rows without a value; comma,
 * semicolon, tab or bar between the cells; UTF-8 and UTF-16 (text_reader.h); LF, CRLF and CR.
 * Members of JSON objects have the names of the columns.
 *
 * Ownership: what comes out of a row is valid until the next table_file_next.
 * Errors: one line that names the file, the line, the value where there is one, and what to do.
 */
#ifndef CLUSTER_TABLE_FILE_H
#define CLUSTER_TABLE_FILE_H

#include "table_header.h"

/* What a file does not say of itself. All zero: the usual. */
struct table_form {
    const char *encoding; /* of a file that is neither UTF-8 nor marked; NULL: there is none such */
    bool exact_ids;       /* ids byte for byte, with blanks around them and in any form */
    const char *columns;  /* their names, with commas between, of a file that begins with its first
                             row, as databases write it; NULL: it has a header */
    bool guarded_ids;     /* ids of CSV may have the guard that exports give them (cell.h) */
    struct column_choices choices;
    const char *sheet; /* of a workbook; NULL: the only one with a suitable header */
};

/* The two that a command line may say of any file; the verb's table of options has them. */
#define FORM_OPTION_TABLE(form)                                                                    \
    {.kind = OPTION_TEXT,                                                                          \
     .name = "encoding",                                                                           \
     .target = &(form).encoding,                                                                   \
     .value_name = "NAME",                                                                         \
     .max = 64,                                                                                    \
     .help = "Encoding of a file that is not UTF-8 or UTF-16, such as cp1252"},                    \
        {.kind = OPTION_FLAG,                                                                      \
         .name = "exact-ids",                                                                      \
         .target = &(form).exact_ids,                                                              \
         .help =                                                                                   \
             "Read ids exactly as written, including surrounding spaces and values like 536366.0"}

/* For commands that report how they read a file. */
#define COLUMN_OPTION_TABLE(form)                                                                  \
    {.kind = OPTION_TEXT,                                                                          \
     .name = "map",                                                                                \
     .target = &(form).choices.map,                                                                \
     .value_name = "COLUMN=NAME,...",                                                              \
     .max = 4096,                                                                                  \
     .help = "Names of columns in the file, such as sku=Article"},                                 \
        {.kind = OPTION_TEXT,                                                                      \
         .name = "ignore",                                                                         \
         .target = &(form).choices.ignore,                                                         \
         .value_name = "NAME,...",                                                                 \
         .max = 4096,                                                                              \
         .help = "Columns of the file that are not to be read"},                                   \
        {.kind = OPTION_TEXT,                                                                      \
         .name = "sheet",                                                                          \
         .target = &(form).sheet,                                                                  \
         .value_name = "NAME",                                                                     \
         .max = 255,                                                                               \
         .help = "Sheet to read, if an .xlsx file has several tables"}

enum table_outcome {
    TABLE_FILE_ROW,
    TABLE_FILE_END,
    TABLE_FILE_BAD_ROW, /* this row has not the form of a row; the next one can be read */
    TABLE_FILE_FAILED,  /* nothing more can be read */
};

struct table_file;

/* Finds the header. `columns`, TABLE_COLUMNS_MOST at most, and `form` must outlive the file. "-" is
 * standard input. NULL: the file can't be read, or has no such header. */
struct table_file *table_file_open(const char *path, const struct table_column *columns,
                                   const struct table_form *form, struct error *error);
/* The same from any source; `name` stands in errors. */
struct table_file *table_file_open_source(text_source source, void *user, const char *name,
                                          const struct table_column *columns,
                                          const struct table_form *form, struct error *error);
/* The same for a file that may have one of several layouts, which end with NULL and must outlive
 * it. table_file_layout returns the one that fits best. */
struct table_file *table_file_open_any(const char *path, const struct table_layout *const *layouts,
                                       const struct table_form *form, struct error *error);
struct table_file *table_file_open_any_source(text_source source, void *user, const char *name,
                                              const struct table_layout *const *layouts,
                                              const struct table_form *form, struct error *error);
const struct table_layout *table_file_layout(const struct table_file *file);
/* The name of the sheet that is read; NULL: the file is not a workbook. */
const char *table_file_sheet(const struct table_file *file);
enum table_outcome table_file_next(struct table_file *file, struct error *error);
void table_file_close(struct table_file *file); /* NULL is fine */

/* The name by which the file has this column, as its table tells it; NULL: it has none. Of JSON,
 * where the first object has it. */
const char *table_file_column_name(const struct table_file *file, size_t column);

/* ---- cells by position ---- */

/* The names in the header, or in the JSON object read last. */
struct column_names table_file_names(const struct table_file *file);
/* How often those names have changed: JSON objects may differ from each other. */
uint64_t table_file_name_changes(const struct table_file *file);
/* The position of a column; TABLE_NO_CELL: the file lacks it. */
size_t table_file_position(const struct table_file *file, size_t column);
/* Reads the column from another position from now on; TABLE_NO_CELL: stops reading it. */
void table_file_move(struct table_file *file, size_t column, size_t position);
/* Does a column read this position, or did one after table_file_move? */
bool table_file_is_read(const struct table_file *file, size_t position);
/* As table_file_text. */
struct bytes table_file_text_at(const struct table_file *file, size_t position);

/* ---- cells by column ---- */

/* Of the row read last: the line on which it begins, from 1. */
uint64_t table_file_line(const struct table_file *file);
/* The cell below columns[column], without blanks around it. Empty where nothing stands there, or
 * NULL, or the file is without this column. */
struct bytes table_file_text(const struct table_file *file, size_t column);
/* Free text. As it was where it bears the guard of an export (cell.h), or comes as JSON. */
struct bytes table_file_words(const struct table_file *file, size_t column);
/* A SKU or another id (cell_id). An empty cell is refused. */
bool table_file_id(const struct table_file *file, size_t column, struct bytes *id,
                   struct error *error);
/* A whole number (cell_number). An empty cell is refused. */
bool table_file_number(const struct table_file *file, size_t column, int64_t min, int64_t max,
                       int64_t *number, struct error *error);
/* For a value that the caller finds wrong: "FILE: line 5: sku "MUG" " and what is said of it.
 * Returns false. */
bool table_file_refuse(const struct table_file *file, size_t column, struct error *error,
                       const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Puts "FILE: line 5: " before an error that knows neither. Returns false. */
bool table_file_place(const struct table_file *file, struct error *error);

#endif
