/*
 * shortages.h - explains why several candidate warehouses cannot supply an order.
 *
 * The ledger lists the lines that fail in the first warehouse, although another may have them. A
 * CheckStock also reports the shortages, which no warehouse can supply.
 */
#ifndef CLUSTER_SHORTAGES_H
#define CLUSTER_SHORTAGES_H

#include <holdfast/messages.h>

#include "cli/cli.h"

struct shortages {
    hf_v1_check_stock_request request;
    hf_v1_check_stock_response *reply; /* has failed lines */
};

static inline bool has_choice_of_warehouses(const hf_v1_check_stock_request *request)
{
    return request->sources_count > 1 || request->pool != nullptr;
}

/* Repeats a new order that such warehouses refused as a CheckStock. Returns false for any other
 * result, or if the check does not explain it. Otherwise the caller frees shortages->reply. */
[[nodiscard]] bool shortages_find(struct shortages *shortages, struct cli *cli,
                                  const hf_request *request, const hf_result *result);

/* Returns true if the failed line applies whichever warehouse is chosen. */
bool shortages_confirm(const struct shortages *shortages, const hf_v1_failed_line *line);

/* Appends the cause, and the option that would get the order accepted, if there is one. */
void shortages_describe(const struct shortages *shortages, struct cli *cli, struct buffer *line);
/* Prints the shortages, and the lines that fail in a warehouse that they name or on a limit. */
void shortages_print(const struct shortages *shortages);

#endif
