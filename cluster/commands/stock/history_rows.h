/* history_rows.h - prints the history rows of one or more stock levels, as JSON or as a table. */
#ifndef CLUSTER_HISTORY_ROWS_H
#define CLUSTER_HISTORY_ROWS_H

#include <holdfast/messages.h>

#include "cli/cli.h"
#include "output/table.h"

struct history_rows {
    struct cli *cli;
    bool multiple_levels; /* true if the rows span stock levels, so each row names its SKU */
    struct table table;
    /* The history may lack rows up to this time. 0 means that it is complete. Each call of
     * history_rows_add_page overwrites this with the page's value. */
    int64_t incomplete_until_ms;
};

void history_rows_begin(struct history_rows *rows, struct cli *cli, bool multiple_levels);
void history_rows_add(struct history_rows *rows, const hf_v1_history_row *row);
void history_rows_add_page(struct history_rows *rows, const hf_history *page);
/* Prints the buffered table rows. */
void history_rows_flush(struct history_rows *rows);
/* Frees the table, and prints a note if the history is incomplete. */
void history_rows_end(struct history_rows *rows);

/* Compares the positions of two rows in the log, like strcmp. */
int history_row_compare(const hf_v1_history_row *left, const hf_v1_history_row *right);

#endif
