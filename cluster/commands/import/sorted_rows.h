/*
 * sorted_rows.h - an external merge sort for the rows of a large stock list.
 *
 * The caller writes runs, each sorted by SKU and warehouse, and merges them once. The merged rows
 * can then be read and changed in place. All files are unlinked files in $TMPDIR or /var/tmp, so
 * they disappear however the process ends. Not thread-safe, even for reads.
 */
#ifndef CLUSTER_SORTED_ROWS_H
#define CLUSTER_SORTED_ROWS_H

#include "base/error.h"
#include "files/stock_keys.h"
#include "stock_row.h"

#define SORTED_ROWS_RUNS_MAX 256

/* Begins the first run. Returns NULL if no temporary file can be created. */
struct sorted_rows *sorted_rows_open(struct error *error);
void sorted_rows_close(struct sorted_rows *rows); /* accepts NULL */

/* Begins another run. No run may be left empty. */
[[nodiscard]] bool sorted_rows_next_run(struct sorted_rows *rows, struct error *error);
/* Appends a row to the current run. `key` has the form "WAREHOUSE/SKU" (stock_keys.h). */
[[nodiscard]] bool sorted_rows_append(struct sorted_rows *rows, const char *key,
                                      const struct stock_row *row, struct error *error);

/* Called during the merge if two runs have a row for the same SKU and warehouse. `first` is from
 * the earlier run and is kept. `duplicate` is dropped. */
typedef void (*duplicate_handler)(void *user, const char *sku, struct stock_row *first,
                                  const struct stock_row *duplicate);
[[nodiscard]] bool sorted_rows_merge(struct sorted_rows *rows, duplicate_handler handle_duplicate,
                                     void *user, struct error *error);

/* The remaining functions read the merged rows. Pointers stay valid until sorted_rows_close. */
size_t sorted_rows_count(const struct sorted_rows *rows);
struct stock_row *sorted_rows_row(struct sorted_rows *rows, size_t number);
const char *sorted_rows_key(struct sorted_rows *rows, size_t number);
/* Returns the index of the first row that does not sort before `key`, or sorted_rows_count if there
 * is none. */
size_t sorted_rows_seek(struct sorted_rows *rows, hf_stock_key key);

#endif
