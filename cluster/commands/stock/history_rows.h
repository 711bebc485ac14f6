/*
 * history_rows.h - changes as they are shown: one after the other, as JSON or in a table, of one
 * stock or of several.
 */
#ifndef CLUSTER_HISTORY_ROWS_H
#define CLUSTER_HISTORY_ROWS_H

#include <holdfast/messages.h>

#include "cli/verb.h"
#include "output/table.h"

struct history_rows {
    struct verb *verb;
    bool of_many; /* stocks: whose each row is, is told */
    struct table table;
    int64_t incomplete_until_ms; /* of any page */
};

void history_rows_begin(struct history_rows *rows, struct verb *verb, bool of_many);
void history_rows_add(struct history_rows *rows, const hf_v1_history_row *row);
/* A page, in its order or backwards. */
void history_rows_add_page(struct history_rows *rows, const hf_history *page, bool backwards);
/* Shows what has been added. */
void history_rows_flush(struct history_rows *rows);
/* And says if something is missing. */
void history_rows_end(struct history_rows *rows);

#endif
