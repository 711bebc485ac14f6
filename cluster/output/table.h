/*
 * table.h - prints tables with aligned columns, for people to read.
 *
 * Cells are buffered until table_flush, so that each column can be as wide as its widest cell. A
 * paginated list is flushed after each page, and columns can only grow. On a terminal, the heading
 * is bold.
 *
 * Stored text such as a SKU must not be able to control the terminal or to look like a different
 * SKU. Invisible characters are therefore shown as \xNN, and text that has surrounding spaces or
 * begins with a quote is quoted.
 *
 * Tables aim to fit the width of the terminal, but text is never truncated. The last column may
 * wrap, and rarely needed columns appear only with --wide. If the output is not a terminal and
 * COLUMNS is not set, each row is one line, which suits tools such as grep.
 *
 * Character widths come from wcwidth, in the locale that main sets.
 */
#ifndef CLUSTER_TABLE_H
#define CLUSTER_TABLE_H

#include <stdio.h>

#include "base/bytes.h"

#define TABLE_COLUMNS 17

struct table {
    FILE *out;
    /* One heading per column. A heading may begin with these flags, in this order:
     *   '+'  show the column only with --wide
     *   '?'  hide the column as long as all its cells are empty
     *   '>'  align the column to the right
     *   '~'  wrap long text onto further lines (last column only) */
    const char *const *headings;
    size_t column_count;
    size_t widths[TABLE_COLUMNS];
    bool is_shown[TABLE_COLUMNS];
    struct buffer cells; /* the buffered cells, each NUL-terminated */
    size_t cell_count;
    struct buffer line;   /* the row that is being written */
    bool heading_written; /* true once the heading has been written */
    bool bold;            /* true while the heading is being written to a terminal */
    size_t blanks;        /* pending spaces, deferred so that no line has trailing spaces */
    /* The maximum width of a line, in terminal cells; SIZE_MAX for no limit. */
    size_t line_width;
};

/* Makes all later tables show every column and never wrap a row. */
void table_widen(void);

/* Starts a table. `headings` is NULL-terminated, and must outlive the table. */
void table_begin(struct table *table, FILE *out, const char *const *headings);
void table_text(struct table *table, const char *text);
/* Adds one cell that joins the non-empty texts with commas. `texts` is NULL-terminated. */
void table_texts(struct table *table, const char *const *texts);
/* Adds a quantity, such as "1,234,567". */
void table_int(struct table *table, int64_t value);
/* Adds a signed change, such as "+1,234", or an empty cell for 0. */
void table_change(struct table *table, int64_t value);
/* Adds a quantity, or an empty cell for 0. Use it for quantities that are usually 0. */
void table_nonzero(struct table *table, int64_t value);
/* Adds a number without separators, such as an id, a log index or a version. */
void table_uint(struct table *table, uint64_t value);
/* Writes the buffered rows. The last row must be complete. */
void table_flush(struct table *table);
/* Frees the table without writing anything more, not even the heading. */
void table_free(struct table *table);
/* Flushes and frees the table. If there are no rows, only the heading is written. */
void table_end(struct table *table);

/* Appends `text` and a newline, wrapping words so that lines fit into `line_width` characters. The
 * current line must already be `indent` characters wide, and later lines are indented to match. A
 * '\n' in the text starts a new line. */
void append_wrapped(struct buffer *out, size_t indent, size_t line_width, const char *text);
/* Appends text, with invisible characters escaped as \xNN. */
void append_printable(struct buffer *out, struct bytes text);
/* Like append_printable, but quotes a name that could be mistaken for another, because it has
 * surrounding spaces or begins with a quote. */
void append_name(struct buffer *out, struct bytes name);

#endif
