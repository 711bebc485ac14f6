/* xlsx_package.h - packs finished worksheets into the zip archive of a workbook, with libzip. */
#ifndef CLUSTER_XLSX_PACKAGE_H
#define CLUSTER_XLSX_PACKAGE_H

#include <stdio.h>

#include "base/bytes.h"
#include "base/error.h"

/* A worksheet's XML as a raw deflate stream, which fills `file` from its start. */
struct deflated_sheet {
    FILE *file;
    uint64_t xml_bytes;
    uint64_t deflated_bytes;
    uint32_t crc;
};

/* Writes the sheet "Table", and the sheet "Summary" unless its XML is empty. `out` must be empty
 * and seekable. */
[[nodiscard]] bool xlsx_package_write(FILE *out, const struct deflated_sheet *table,
                                      struct bytes summary, struct error *error);

#endif
