/*
 * cell.h - what stands in a cell of a table that a person or a spreadsheet has saved.
 *
 * A value that has one meaning is taken, however it is written. One that may have two, or that has
 * lost something on its way through a spreadsheet, is refused.
 *
 * Errors: the words that follow the value, "is not a whole number": the caller, who knows line and
 * column, puts them in front.
 */
#ifndef CLUSTER_CELL_H
#define CLUSTER_CELL_H

#include "base/bytes.h"
#include "base/error.h"

/* Letters and digits are the same; case, blanks, dashes and underscores do not count: "Stock Code"
 * is "stock_code". */
bool cell_is_name(struct bytes cell, const char *name);

/* What a workbook's formula is read as if its result is not stored. */
#define CELL_UNCALCULATED "#UNCALCULATED"

/* A whole number: 12, -12, (12), 12-, 12.0, 1.2E+01, 1,200.00, 1 200. Refused: 1,000 and 1.000
 * (thousand, or one?), 1.2E+05 (where are its other digits?). */
bool cell_number(struct bytes cell, int64_t min, int64_t max, int64_t *number, struct error *error);

/* A SKU or another id: LIMIT_ID_BYTES of UTF-8 at most. Refused unless `as_it_stands`: what a
 * program makes of an id that it takes for a number or a formula, 536366.0, 5.36E+05, #NAME?,
 * '00417, ="00417". */
bool cell_id(struct bytes cell, bool as_it_stands, struct error *error);

/* '00417: digits behind the apostrophe that makes a spreadsheet keep them as text. */
bool cell_is_marked_digits(struct bytes cell);

/* Is a flag or a deletion time set? Not if it is empty, 0, no, false or a date of zeros. */
bool cell_is_set(struct bytes cell);

/* "Total", "Sum": the name of a row that sums up the others, more likely than an id. */
bool cell_is_total(struct bytes cell);

/* Exports put an apostrophe before a text that a spreadsheet would take for a formula (=1+1, -A,
 * @A), or that an import would not take as it stands; and before one that begins with
 * apostrophes and such a text, so that taking the first one away always gives the text again. */
bool cell_needs_guard(struct bytes text);
bool cell_is_guarded(struct bytes cell);

#endif
