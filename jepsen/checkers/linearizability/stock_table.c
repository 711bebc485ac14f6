/* stock_table.c - summarizes each stock level in one pass over the history (see stock_table.h). */
#include "stock_table.h"

#include "log_order.h"

/* Remembers the newest read of a stock level's history rows, in stock_facts.reading. `at` is the
 * index of such a read in history->operations. */
static void note_history_read(struct stock_facts *table, const struct history *history, uint32_t at)
{
    const struct operation *read = &history->operations.items[at];
    uint32_t *reading = &table[operation_stock(history, read)].reading;
    if (*reading == NAME_NONE || read->log_index >= history->operations.items[*reading].log_index) {
        *reading = at;
    }
}

struct stock_facts *stock_table(const struct history *history)
{
    uint32_t stocks = history_stock_count(history);
    /* The extra entry avoids an allocation of zero bytes. */
    struct stock_facts *table = memory_zalloc((stocks + 1u) * sizeof *table);
    for (uint32_t i = 0; i < stocks; i++) {
        table[i].reading = NAME_NONE;
    }
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        /* history.lines holds the request's lines, followed by one copy of them for each source or
         * destination warehouse. `places` is the number of those warehouses, and asked_count is the
         * number of lines in the request. */
        uint32_t lines = (operation->places + 1u) * operation->asked_count;
        bool is_count = function_is_count((enum event_function)operation->function);
        if (operation->function == FUNCTION_READ_HISTORY && operation->verdict == HF_OK &&
            !operation->stale) {
            note_history_read(table, history, i);
        }
        if (!operation->allow_backorder && !is_count && !operation->has_time) {
            continue;
        }
        for (uint32_t k = 0; k < lines; k++) {
            struct stock_facts *facts = &table[history->lines.items[operation->asked + k].stock];
            facts->may_be_backordered |= operation->allow_backorder;
            facts->counted |= is_count;
            facts->has_late_reports |= operation->has_time;
        }
    }
    return table;
}
