/* level_history.h - reads one stock level's history as the node's ListHistory does. */
#ifndef TESTS_LEVEL_HISTORY_H
#define TESTS_LEVEL_HISTORY_H

#include "ledger/ledger.h"

typedef bool (*level_history_visit)(void *context, const struct history_record *row,
                                    struct bytes cursor);

struct level_history_visitor {
    level_history_visit visit;
    void *context;
};

static inline bool level_history_forward(void *context, struct bytes sku, uint32_t warehouse,
                                         const struct history_record *row, struct bytes cursor)
{
    const struct level_history_visitor *visitor = context;
    (void)sku;
    (void)warehouse;
    return visitor->visit(visitor->context, row, cursor);
}

/* Visits the rows after the cursor, oldest first, over as many pages as they take. */
static inline bool level_history_list(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                                      struct bytes cursor, level_history_visit visit, void *context,
                                      struct error *error)
{
    const struct ledger_history_filter filter = {.sku = sku, .warehouse = warehouse};
    struct level_history_visitor visitor = {visit, context};
    struct buffer from = {0};
    bool ok;
    buffer_append_bytes(&from, cursor);
    do {
        struct buffer next = {0};
        ok = ledger_find_changes(ledger, &filter, buffer_bytes(&from), level_history_forward,
                                 &visitor, &next, error);
        buffer_free(&from);
        from = next;
    } while (ok && from.len != 0);
    buffer_free(&from);
    return ok;
}

#endif
