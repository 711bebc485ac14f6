/*
 * expiring.h - estimates the units of a stock level that will expire before they are sold.
 */
#ifndef LEDGER_REPORTS_EXPIRING_H
#define LEDGER_REPORTS_EXPIRING_H

#include "state.h"

/* Appends the stock level's dated lots that are not blocked, earliest first, as a list of lots. In
 * it, expires_ms is the end of shipping. Do not call it during a scan of the store. */
void expiring_read_lots(struct ledger *ledger, struct stock_key key,
                        const struct stock_record *stock, struct buffer *lots);

/* Steady sales that take the earliest lot first. */
struct expected_sales {
    int64_t from_ms;
    int64_t until_ms;
    int64_t at_once; /* units that leave at from_ms */
    double per_day;
};

/* Returns the units that are left in the lots whose shipping ends in that period. */
int64_t expiring_units(struct bytes lots, struct expected_sales sales);

#endif
