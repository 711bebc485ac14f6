/*
 * table_state.h - what table_file.c, table_open.c, table_rows.c and table_cells.c share. Together
 * they implement table_file.h.
 *
 * A file passes through these stages:
 * 1. input_file.c reads the bytes.
 * 2. text_reader.c converts them to UTF-8. For a workbook, xlsx.c converts them to CSV instead.
 * 3. table_header.c finds the header.
 * 4. csv.c splits the rest into rows and cells.
 *
 * If the text begins with a brace, json_lines.c parses it instead of csv.c, and each object
 * supplies its own column names.
 *
 * A layout is a list of columns that the caller accepts. Here, a `column` is an index into
 * the layout's columns, and a `position` is the index of a cell in a row of the file. To "offer" a
 * command-line option is to add it to form->offered, as a way to get past an error.
 */
#ifndef CLUSTER_TABLE_STATE_H
#define CLUSTER_TABLE_STATE_H

#include "base/limits.h"
#include "decimal_marks.h"
#include "input_file.h"
#include "json_lines.h"
#include "table_file.h"
#include "xlsx.h"

/* The size of the first block of text, which must contain the header. The block is large enough for
 * the longest allowed line. */
#define HEAD_BYTES ((size_t)2 * LIMIT_CSV_RECORD_BYTES)

struct table_file {
    const char *name;
    const struct table_column *columns;
    const struct table_form *form;
    struct table_layout single_layout; /* the single layout, if the caller passed only columns */
    struct table_header header;
    struct column_places places; /* the positions of the columns in the current row */
    /* For each column, true if table_file_move has turned it off. */
    bool is_dropped[TABLE_FILE_COLUMNS_MAX];
    /* For each position, true if table_file_move has moved a column there. */
    bool is_move_target[CSV_FIELDS];

    struct bytes names[CSV_FIELDS]; /* point into name_text */
    size_t name_count;
    struct buffer name_text;
    /* How often a JSON object had different member names than the previous object. */
    uint64_t name_changes;
    /* True if Holdfast exported the file, which is recognized by a column named log_index. */
    bool is_export;
    /* The decimal mark of each position, inferred from the values in the first block. */
    enum decimal_mark decimal_marks[CSV_FIELDS];
    /* One buffer per column, for an id that differs from its cell (apply_format and join_sku). One
     * more follows, for table_file_row_name. */
    struct buffer *shown_ids;

    struct input_file *input; /* NULL if the caller supplied the source */
    text_source source;
    void *user;
    uint8_t magic[4];          /* the first bytes of the file, which identify a workbook */
    struct bytes unread_magic; /* the part of `magic` that read_source has yet to return */
    struct text_reader *text;
    struct xlsx *workbook; /* if set, supplies the text instead of `text` */
    size_t sheet;
    uint8_t *head; /* the first block of text; bytes before head_at are consumed */
    size_t head_at;
    size_t head_len;
    bool is_json; /* true if `json` parses the text, false if `csv` does */
    struct csv_reader csv;
    struct json_lines json;
};

/* Puts the file's name in front of the error, and returns false. */
bool table_fail(const struct table_file *file, struct error *error);
/* Formats the current row for an error message, such as "Total,,9", truncated to SHOWN_LINE_BYTES.
 * The result points into `row`, which the caller frees. */
struct bytes table_row_text(const struct table_file *file, struct buffer *row);
/* Returns the first block of text. */
struct bytes table_head(const struct table_file *file);
/* Returns the first block. If the block is full, its last line may be cut off, and is left out. */
struct bytes table_complete_lines(const struct table_file *file);
/* Copies the column names into the file. */
void table_store_names(struct table_file *file, const struct bytes *names, size_t count);

#endif
