/*
 * count.h - what the count commands and queries share.
 */
#ifndef LEDGER_COMMANDS_COUNTS_COUNT_H
#define LEDGER_COMMANDS_COUNTS_COUNT_H

#include "state.h"

/* Into ledger->count. */
bool ledger_load_count(struct ledger *ledger, struct bytes count_id, struct error *error);
bool ledger_save_count(struct ledger *ledger, struct bytes count_id, struct error *error);
/* False: it is not there, or closed, and the result tells. */
bool ledger_count_is_open(const struct ledger *ledger, struct ledger_result *result);
/* What answers tell of ledger->count, if it is there. */
void ledger_show_count(const struct ledger *ledger, struct ledger_result *result);
/* The command's lines, summed, with the count's warehouse, and their stocks in ledger->stocks.
 * Lines without a stock get a reason. */
bool ledger_load_counted(struct ledger *ledger, const struct ledger_command *command,
                         struct error *error);
/* Of ledger->count. */
bool ledger_load_count_line(struct ledger *ledger, struct bytes sku, struct count_line_slot *slot,
                            struct error *error);
/* The line becomes this; the totals of ledger->count, which is to be saved, follow. */
bool ledger_save_count_line(struct ledger *ledger, struct bytes sku,
                            const struct count_line_slot *slot, const struct count_line *line,
                            struct error *error);
/* A count whose time has come: as many of its lines as one entry may trim, and it with the last of
 * them. */
bool ledger_trim_count(struct ledger *ledger, struct bytes count_id, bool *is_gone,
                       struct error *error);

/* Has the stock changed so that what was counted can't be applied to it any more? */
bool ledger_count_is_stale(const struct count_record *count, const struct count_line *line,
                           const struct stock_record *stock);

#endif
