/*
 * xlsx_format.h - recovers an id, such as a SKU, from a numeric spreadsheet cell and its format.
 *
 * A workbook stores the SKU P-00417 as the number 417 if the cell has the format "P-"00000. The id
 * is then what the spreadsheet program shows.
 */
#ifndef CLUSTER_XLSX_FORMAT_H
#define CLUSTER_XLSX_FORMAT_H

#include "base/bytes.h"

/* The maximum length of a format code, as in spreadsheet programs. */
#define XLSX_CODE_BYTES 255

enum xlsx_id_form {
    /* The id is the stored number, for example because the format is for amounts or rounds the
     * value. */
    XLSX_ID_STORED,
    XLSX_ID_SHOWN, /* the id has been appended to `shown` */
    /* The id could be the stored number (2) or the displayed text (2.00). This is also the result
     * for a format with conditions, such as [>100]. */
    XLSX_ID_UNCLEAR,
};

/* Decides which id is meant by the number `value` in a cell with the format `code`. */
enum xlsx_id_form xlsx_format_id(const char *code, double value, struct buffer *shown);

#endif
