/*
 * replay_plan.h - plans a replay, which sends the invoices in a sales file to the ledger. The plan
 * is computed before anything is sent. Planning does no I/O, and the same rows always give the same
 * plan.
 *
 * First the stock of each SKU is set. Then the invoices run. SKUs and invoices are both taken in
 * order of first appearance, and the rows of an invoice need not be adjacent.
 *
 * An invoice is a return if its number begins with 'C', or if it begins with 'c' and the invoice
 * has no positive quantity. Any other invoice is an order.
 * - A return uses only its rows with a negative quantity, and sums their absolute values per SKU.
 * - An order uses only its rows with a positive quantity, and sums them per SKU.
 * - The lines of an invoice are in the order in which their SKUs first appear in the rows used.
 * - An invoice without any usable row is skipped.
 */
#ifndef CLUSTER_REPLAY_PLAN_H
#define CLUSTER_REPLAY_PLAN_H

#include "orders_file.h"

struct plan_line {
    uint32_t sku;     /* a number in orders->skus */
    int64_t quantity; /* 1 to LIMIT_QUANTITY */
};

struct plan_invoice {
    uint32_t invoice; /* a number in orders->invoices; the invoice's text is the order id */
    bool is_return;
    uint32_t line_count; /* 1 to LIMIT_LINES for an order */
    size_t first_line;   /* an index into plan->lines */
};

struct replay_plan {
    struct plan_invoice *invoices;
    size_t invoice_count;
    struct plan_line *lines;
    size_t line_count;
    size_t skipped_count;
    /* The number of skipped returns that have positive quantities. These may be orders whose
     * numbers happen to begin with 'C'. */
    size_t suspect_return_count;
    uint32_t first_suspect_return; /* the first such invoice, as a number in orders->invoices */
};

/* Computes the plan. Fails if an order has more than LIMIT_LINES SKUs or a sum exceeds
 * LIMIT_QUANTITY, because the ledger would refuse the command. On failure, there is nothing to
 * free. */
[[nodiscard]] bool replay_plan_make(struct replay_plan *plan, const struct orders *orders,
                                    struct error *error);
void replay_plan_free(struct replay_plan *plan);

#endif
