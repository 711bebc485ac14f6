/*
 * decimal_marks.h - finds each column's decimal mark from its values.
 *
 * For example, 12.000 alone is ambiguous. It means twelve if the same column has 1250.000, and
 * twelve thousand if the column has 1.250.000.
 */
#ifndef CLUSTER_DECIMAL_MARKS_H
#define CLUSTER_DECIMAL_MARKS_H

#include "cell.h"
#include "csv.h"

/* Reads the records up to the end or the first error, and sets marks[i] to the decimal mark of
 * column i. The mark is DECIMAL_UNKNOWN if the column's values are all ambiguous, or contradict
 * each other. */
void decimal_marks_find(struct csv_reader *csv, enum decimal_mark marks[CSV_FIELDS]);

#endif
