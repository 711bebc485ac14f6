/*
 * exported_rows.h - reads the column `exported` of a stock list, and records which of a stock
 * level's cells were edited since the export. edits/edits.h compares the edits with the ledger.
 */
#ifndef CLUSTER_EXPORTED_ROWS_H
#define CLUSTER_EXPORTED_ROWS_H

#include "stock_reader.h"

#define EXPORTED_SKU_ADVICE                                                                        \
    "to read the exported SKU, use --restore-skus; if it is a new SKU, empty its cell in the "     \
    "column exported"

/* Reads the current row's SKU, and its exported values into reader->exported. Fails for a damaged
 * cell, and for a SKU that a spreadsheet has changed, unless --restore-skus replaces it. A feed
 * sets reader->exported_fault instead. */
[[nodiscard]] bool exported_rows_read_sku(struct stock_reader *reader, struct bytes *sku,
                                          struct error *error);

/* Sets row->exported. Call it after the row's other cells are read. */
void exported_rows_take(struct stock_reader *reader, struct bytes sku, uint32_t warehouse,
                        struct stock_row *row);

/* Call it instead for a row that is skipped, whose cell may belong to another row. */
void exported_rows_skip(struct stock_reader *reader);

/* Finds the faults that only the whole file shows: a stock level whose cell is in another row, and
 * a cell that is damaged beyond recognition. The latter is an error unless the list is a feed. */
void exported_rows_finish(struct stock_reader *reader);

/* Notes whether the current row's lot, which has this number, was exported, and as recalled. */
void exported_rows_take_recall(const struct stock_reader *reader, uint32_t lot);

/* Adds the exported values of another row of the same stock level. */
void exported_rows_merge(const struct stock_list *list, struct stock_row *sum,
                         const struct stock_row *row);

#endif
