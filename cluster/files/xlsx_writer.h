/*
 * xlsx_writer.h - writes an .xlsx workbook with a table, and optionally a second sheet that
 * summarizes it. The table's rows are compressed into a scratch file as they arrive, so the memory
 * does not depend on their number.
 *
 * Errors are kept until xlsx_writer_finish. Their messages do not include the file name.
 */
#ifndef CLUSTER_XLSX_WRITER_H
#define CLUSTER_XLSX_WRITER_H

#include "xlsx_grid.h"
#include "xlsx_package.h"

struct xlsx_writer {
    struct xlsx_grid table;   /* its first row is the header; end rows with xlsx_writer_end_row */
    struct xlsx_grid summary; /* stays in memory, so the caller must limit it */
    struct deflated_sheet deflated;

    /* private */
    struct z_stream_s *deflater;
    int write_errno;
};

/* `scratch` must be empty, and open for writing and reading. The caller closes it. */
void xlsx_writer_begin(struct xlsx_writer *writer, FILE *scratch);
void xlsx_writer_end_row(struct xlsx_writer *writer);
/* Writes the workbook to `out`, which must be empty and seekable. The error's kind is
 * ERROR_ARGUMENT if the table exceeds a limit of spreadsheets. */
[[nodiscard]] bool xlsx_writer_finish(struct xlsx_writer *writer, FILE *out, struct error *error);
/* Returns true if the finished workbook stays within the limits of xlsx.h, also after a spreadsheet
 * program has saved it with shared strings. */
bool xlsx_writer_is_importable(const struct xlsx_writer *writer);
void xlsx_writer_free(struct xlsx_writer *writer);

#endif
