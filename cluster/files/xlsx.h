/*
 * xlsx.h - reads the sheets of an .xlsx workbook (ECMA-376) as comma-separated text.
 *
 * Each row of a sheet becomes one record, so record numbers equal row numbers. Numbers have up to
 * 15 significant digits, as in a spreadsheet program, and keep the leading zeros of a format such
 * as 00000. Dates are written as 2026-11-20 or 2026-11-20 07:35:00. A formula is read as its stored
 * result. If a cell is merged over several rows, its value is repeated in each of those rows,
 * except in rows that are otherwise empty. The totals row of a spreadsheet table is left out.
 *
 * Limits: the zip archive and the shared strings are held in memory, up to XLSX_MEMORY_BYTES each.
 * Sheets are streamed. xlsx_part.h limits the uncompressed size.
 *
 * Error messages do not include the file name.
 */
#ifndef CLUSTER_XLSX_H
#define CLUSTER_XLSX_H

#include "base/bytes.h"
#include "base/text_reader.h"

#define XLSX_MEMORY_BYTES (60u << 20)

/* Facts about the format that the writer needs too. */
constexpr uint64_t XLSX_ROWS = 1 << 20;        /* the standard's limit for one sheet */
constexpr int64_t XLSX_UNIX_EPOCH_DAY = 25569; /* the day number of 1970-01-01 */
#define XLSX_DECLARATION    "<?xml version=\"1.0\" encoding=\"UTF-8\" standalone=\"yes\"?>\n"
#define XLSX_MAIN_NAMESPACE "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
/* A text with this cell style is read with a guard (see cell.h), if it needs one. */
#define XLSX_EXACT_STYLE "Holdfast exact text"

struct xlsx;

/* Reads the whole source and opens the workbook. Returns NULL on failure. An open workbook has at
 * least one sheet. */
struct xlsx *xlsx_open(text_source source, void *user, struct error *error);
void xlsx_close(struct xlsx *xlsx); /* accepts NULL */

size_t xlsx_sheet_count(const struct xlsx *xlsx);
const char *xlsx_sheet_name(const struct xlsx *xlsx, size_t sheet);
bool xlsx_sheet_is_hidden(const struct xlsx *xlsx, size_t sheet);

/* XLSX_READ_GLANCE is quicker, because it does not look for merged cells and totals rows. It is
 * enough for finding a header. */
enum xlsx_reading { XLSX_READ_GLANCE, XLSX_READ_ALL };

/* Selects a sheet, so that xlsx_read starts at its first row. */
[[nodiscard]] bool xlsx_select(struct xlsx *xlsx, size_t sheet, enum xlsx_reading reading,
                               struct error *error);
/* A text_source that reads the selected sheet. `user` is the workbook. */
long xlsx_read(void *user, void *into, size_t size, struct error *error);

/* The properties of a cell that are lost in its CSV text. */
struct xlsx_cell {
    enum { XLSX_TEXT, XLSX_NUMBER, XLSX_DATE } type;
    bool is_repeated;   /* true if the value comes from a merged cell that begins in a row above */
    bool hides_day;     /* true for an XLSX_DATE that is shown as a month */
    double number;      /* the stored value of an XLSX_NUMBER */
    const char *format; /* the code of an XLSX_NUMBER's format, or NULL; see xlsx_format.h */
};

/* Selects the row for xlsx_cell_at, and discards the cell properties of earlier rows. Call this for
 * each record that xlsx_read has returned. */
void xlsx_enter_row(struct xlsx *xlsx, uint64_t row);
/* Describes a cell of the selected row. `position` is the column, counted from 0. */
struct xlsx_cell xlsx_cell_at(const struct xlsx *xlsx, size_t position);

#endif
