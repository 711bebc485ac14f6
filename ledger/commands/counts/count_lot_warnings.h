/*
 * count_lot_warnings.h - warns of likely mistakes in the lines of a count by lot.
 *
 * The checks use only the lots that the command has already loaded. More reads would use up the
 * entry's work budget, which must be the same in every release.
 */
#ifndef LEDGER_COMMANDS_COUNTS_COUNT_LOT_WARNINGS_H
#define LEDGER_COMMANDS_COUNTS_COUNT_LOT_WARNINGS_H

#include "state.h"

/* The lines with one kind of mistake. Must be zero-initialized, and lasts for one command. */
struct lot_warning {
    uint32_t lines;
    struct bytes sku; /* these two are from the first line */
    struct bytes lot;
};

/* Notes the line if it brings a lot without a date into a stock level whose other lots have dates,
 * or have run out. Call it before the line is applied. */
void count_warn_of_undated_lot(struct ledger *ledger, struct stock_slot *level,
                               const struct count_line *line, struct lot_warning *warning);
/* Notes the line if it omits a blocked lot and finds more other units, which PostCount refuses. */
void count_warn_of_omitted_lot(struct ledger *ledger, struct stock_slot *level,
                               const struct count_line *line, struct lot_warning *warning);

/* Each appends "; " and its text, unless no line was noted. */
void count_append_undated_warning(struct buffer *text, const struct lot_warning *warning);
void count_append_omitted_warning(struct buffer *text, const struct lot_warning *warning);

#endif
