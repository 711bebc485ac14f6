/*
 * unusual.h - decides which changes are followed by an UNUSUAL history row.
 *
 * A change is unusual if it exceeds both thresholds in the settings, and is one of these:
 * - A loss of sellable units other than a sale or a transfer. Units that are already unsellable
 *   cannot be lost again, so marking units and writing them off later raises one alert.
 * - A gain of sellable units by a SetStock or a count.
 *
 * The rows of an import are judged together, on the sum of their losses. An import has no last
 * command, so its one alert follows the row at which the sum first exceeds the thresholds.
 */
#ifndef LEDGER_COMMANDS_STOCK_UNUSUAL_H
#define LEDGER_COMMANDS_STOCK_UNUSUAL_H

#include "commands/stock/posting.h"

static inline bool exceeds_unusual_thresholds(const struct ledger *ledger, int64_t units,
                                              int64_t on_hand)
{
    const struct ledger_settings *settings = &ledger->state.settings;
    /* Neither product overflows: a quantity is below 2^53, and the percentage below 2^10. */
    return settings->unusual_units != 0 && units > settings->unusual_units &&
           units * 100 > smaller(on_hand, LIMIT_QUANTITY) * settings->unusual_percent;
}

/* Sets the stock slot's unusual_change if the posting completes an unusual change. `row` is the
 * posting's finished history row. `is_new` says that it created the stock level, which is never
 * unusual. */
void ledger_note_unusual(struct ledger *ledger, const struct posting *posting,
                         const struct history_record *row, bool is_new);
void legacy_note_unusual(const struct ledger *ledger, const struct posting *posting,
                         const struct history_record *row, bool is_new);

#endif
