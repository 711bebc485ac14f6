/*
 * table.h - aligned columns of text for people.
 *
 * Cells are gathered and written at table_flush, so that each column is as wide as its widest cell;
 * a list that comes page by page is flushed page by page, and columns only ever grow. On a terminal
 * the heading is bold. What is stored in a SKU must neither steer somebody's terminal nor pass for
 * another one: characters that can't be seen are shown as \xNN, and a text with blanks around it,
 * or with quotes, stands in quotes.
 *
 * A line is as wide as the terminal. What does not fit is never cut: the last column may go on in
 * further lines, and what is rarely needed is left to --wide. Where there is no terminal, each row
 * is one line, for grep and its kin, unless COLUMNS says how wide a line is.
 *
 * How wide a character is, wcwidth says, in the locale that main has set.
 */
#ifndef CLUSTER_TABLE_H
#define CLUSTER_TABLE_H

#include <stdio.h>

#include "base/bytes.h"

#define TABLE_COLUMNS 16

struct table {
    FILE *out;
    /* column_count of them. What may stand before the words, in this order:
     * '+' only a wide table has this column
     * '?' it is left out while it has no text
     * '>' aligned to the right
     * '~' the last one, of words that may go on in further lines */
    const char *const *headings;
    size_t column_count;
    size_t widths[TABLE_COLUMNS];
    bool is_shown[TABLE_COLUMNS];
    struct buffer cells; /* each ends with a NUL */
    size_t cell_count;
    bool headed;   /* the heading has been written */
    bool bold;     /* it is being written, on a terminal */
    size_t blanks; /* owed to the line: no line ends in them */
    size_t room;   /* columns of a line */
};

/* For all tables that begin from now on: every column, and each row in one line, however long. */
void table_widen(void);

/* headings is NULL-terminated and outlives the table. */
void table_begin(struct table *table, FILE *out, const char *const *headings);
void table_text(struct table *table, const char *text);
/* One cell of several, those that are not empty, with commas between; NULL ends them. */
void table_texts(struct table *table, const char *const *texts);
/* An amount, "1,234,567". */
void table_int(struct table *table, int64_t value);
/* By how much an amount changed, "+1,234"; nothing for 0. */
void table_change(struct table *table, int64_t value);
/* An amount that there mostly is none of; nothing for 0. */
void table_some(struct table *table, int64_t value);
/* A number that names something: an id, a log index, a version; "1234567". */
void table_uint(struct table *table, uint64_t value);
/* Writes the rows gathered so far, all of them complete. */
void table_flush(struct table *table);
/* Writes nothing more, not even the heading. */
void table_free(struct table *table);
/* Flushes and frees. A table without a row writes its heading only. */
void table_end(struct table *table);

/* The text in words, from column `indent` of a line that has begun; later lines are indented as
 * far. Ends the last line. '\n' in the text ends a line, too. */
void append_wrapped(struct buffer *out, size_t indent, size_t room, const char *text);
/* Appends text with the characters shown that can't be seen. */
void append_printable(struct buffer *out, struct bytes text);
/* The same for a name that stands among others, in quotes where it would else be taken for another
 * one. */
void append_name(struct buffer *out, struct bytes name);

#endif
