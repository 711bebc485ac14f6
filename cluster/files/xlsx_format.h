/*
 * xlsx_format.h - applies a number format to an id.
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
    XLSX_ID_STORED,  /* the format is for amounts, or rounds the value: the id is the stored number
                      */
    XLSX_ID_SHOWN,   /* the id has been appended to `shown` */
    XLSX_ID_UNCLEAR, /* the id may be either, as with 2 and 2.00; or the format has conditions */
};

enum xlsx_id_form xlsx_format_id(const char *code, double value, struct buffer *shown);

#endif
