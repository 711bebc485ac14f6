/*
 * cell.h - parses the cells of a table that was saved by a person or a spreadsheet program.
 *
 * A value is accepted in any notation that is unambiguous. It is rejected if it is ambiguous, or if
 * a spreadsheet program has altered it and lost information.
 *
 * An error message is the end of a sentence, such as "is not a whole number". The caller prepends
 * the line, the column and the value. The error has the kind ERROR_PRECONDITION if the value would
 * be accepted with another argument: a known decimal `mark` for a number, or `exact` for an id.
 */
#ifndef CLUSTER_CELL_H
#define CLUSTER_CELL_H

#include "base/bytes.h"
#include "base/error.h"

/* Returns true if the cell equals `name`, ignoring case, spaces, hyphens and underscores. For
 * example, "Stock Code" matches "stock_code". */
bool cell_is_name(struct bytes cell, const char *name);

/* The placeholder text for a formula whose result is not stored in the workbook. */
#define CELL_UNCALCULATED "#UNCALCULATED"

/* The character that separates the decimals from the whole part of a number. */
enum decimal_mark { DECIMAL_UNKNOWN, DECIMAL_POINT, DECIMAL_COMMA };

/* Parses an integer such as 12, -12, (12), 12-, 12.0, 1.2E+01, 1,200.00 or 1 200. Rejects 1,000 and
 * 1.000, which may mean one or a thousand. Also rejects 1.2E+05, which may have lost digits. */
[[nodiscard]] bool cell_number(struct bytes cell, int64_t min, int64_t max, int64_t *number,
                               struct error *error);

/* Like cell_number, but a known `mark` decides what 1,000 and 1.000 mean. */
[[nodiscard]] bool cell_number_with(struct bytes cell, enum decimal_mark mark, int64_t min,
                                    int64_t max, int64_t *number, struct error *error);

/* A number that may have a fraction: whole + millionths / 1,000,000. */
struct decimal {
    int64_t whole; /* rounded down */
    uint32_t millionths;
};
#define DECIMAL_SCALE 1000000

/* Like cell_number_with, but accepts a fraction, which it rounds to the nearest millionth. The
 * range applies to the whole part. */
[[nodiscard]] bool cell_decimal(struct bytes cell, enum decimal_mark mark, int64_t min, int64_t max,
                                struct decimal *number, struct error *error);

/* Returns true for an amount above 0, with any currency symbol and any decimal mark. */
bool cell_is_positive(struct bytes cell);

/* What a cell reveals about the notation of the numbers in its column. This helps to decide whether
 * an ambiguous number such as 1,000 has three decimals or a thousands separator. */
enum notation {
    NOTATION_OTHER,          /* nothing: it is not a number, or is ambiguous */
    NOTATION_FEW_DECIMALS,   /* 12 or 12.5: the column does not always have three decimals */
    NOTATION_POINT_DECIMALS, /* 1250.000 or 0.000 */
    NOTATION_COMMA_DECIMALS, /* 1250,000 */
    NOTATION_POINT_GROUPS,   /* 1.234.567 or 1.200,00 */
    NOTATION_COMMA_GROUPS,   /* 1,234,567 or 1,200.00 */
};
enum notation cell_notation(struct bytes cell);

/* Fails if the cell holds a formula error, such as #N/A, or CELL_UNCALCULATED. */
[[nodiscard]] bool cell_check_formula(struct bytes cell, struct error *error);

/* Validates a SKU or another id, which must be at most LIMIT_ID_BYTES bytes of UTF-8. Unless
 * `exact` is true, also rejects ids that a program has evidently treated as a number or a
 * formula, such as 536366.0, 5.36E+05, #NAME?, '00417 and ="00417". */
[[nodiscard]] bool cell_id(struct bytes cell, bool exact, struct error *error);

/* Returns true for an apostrophe followed by digits, such as '00417. The apostrophe makes a
 * spreadsheet program keep the digits as text. */
bool cell_is_marked_digits(struct bytes cell);

/* Interprets a cell as a boolean. The cell may hold a flag, or an optional time such as a deletion
 * time. Returns false for an empty cell, 0, a date of zeros, and words such as "no" and "false". */
bool cell_is_set(struct bytes cell);

/* Returns true for a label such as "Total" or "Sum", which is more likely a summary row than an
 * id. */
bool cell_is_total(struct bytes cell);

/* Like cell_is_total, but also accepts labels in other languages, and a trailing colon.
 * cell_needs_guard does not test for these additional labels. */
bool cell_is_total_label(struct bytes cell);

/* Returns true for a text that databases and scripts write for a missing value, such as NULL. */
bool cell_is_null(struct bytes cell);

/* A guard is an apostrophe that an export puts in front of a text in CSV. A text needs a guard
 * if a spreadsheet program would treat the text as a formula (=1+1, -A, @A), or if an import
 * would alter or reject the text.
 *
 * cell_needs_guard skips apostrophes that the text already begins with, so '=1+1 is exported as
 * ''=1+1. An import can therefore always restore the original text by removing one guard. */
bool cell_needs_guard(struct bytes text);
/* Returns true if the cell is an apostrophe followed by a text that needs a guard. */
bool cell_is_guarded(struct bytes cell);

#endif
