/*
 * hold_terms.h - the terms of an exported order: its sales channel and its purchase limits. Each
 * row of the order repeats them. The limits are a JSON array in one cell, in the form that
 * `holdfast order get -o json` prints.
 */
#ifndef CLUSTER_HOLD_TERMS_H
#define CLUSTER_HOLD_TERMS_H

#include <holdfast/messages.h>

#include "files/table_file.h"

/* In all functions, NULL terms mean that the order has neither a channel nor limits. */
struct hold_terms;

/* The indexes of the two columns in the file's layout. */
struct terms_columns {
    size_t channel;
    size_t limits;
};

/* Reads the terms from an order's first row, and skips the limits that have ended by `now_ms`. The
 * caller frees *terms, even after a failure. */
[[nodiscard]] bool hold_terms_read(struct hold_terms **terms, const struct table_file *file,
                                   struct terms_columns columns, int64_t now_ms,
                                   struct error *error);
/* Checks that a further row of the order has the same terms. */
[[nodiscard]] bool hold_terms_check_row(const struct hold_terms *terms,
                                        const struct table_file *file, struct terms_columns columns,
                                        struct error *error);
void hold_terms_free(struct hold_terms *terms);

/* Sets the request's channel and limits, which then point into `terms`. */
void hold_terms_apply(const struct hold_terms *terms, hf_request *reserve);
/* Appends a text that identifies the terms. The caller hashes it to derive a request id. */
void hold_terms_describe(const struct hold_terms *terms, struct buffer *out);
/* Returns true if an existing order has the channel of `terms` and each of its limits. NULL terms
 * match every order. */
bool hold_terms_match(const struct hold_terms *terms, const hf_v1_order *order);

#endif
