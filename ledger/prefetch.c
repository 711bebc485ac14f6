/*
 * prefetch.c - gives the store prefetch hints for the records that upcoming commands will read.
 *
 * A command spends more time on cache misses than on computation, because its ids and stock levels
 * are scattered over tables of many megabytes. With a hint a few commands ahead, the store can
 * fetch those records in the meantime.
 *
 * No result depends on the hints, so they may be guesses. ledger_prefetch assumes warehouse 1 for a
 * line without a warehouse, and skips atomic batches. The commands are not yet validated. If the
 * entry is damaged, prefetching stops, and ledger_apply reports the damage.
 */
#include "prefetch.h"

#include "ledger/hints.h"
#include "state.h"

/* The maximum number of lines prefetched per command. Any further records would be evicted from the
 * CPU cache before they are used. */
#define PREFETCH_LINES 16u

static void prefetch(const struct ledger *ledger, enum ledger_kind kind, struct bytes key)
{
    if (key.len > 0) {
        ledger->store.ops->prefetch(ledger->store.store, kind, key);
    }
}

void ledger_prefetch_stock(const struct ledger *ledger, struct bytes sku, uint32_t warehouse)
{
    if (sku.len > 0 && sku.len <= LIMIT_ID_BYTES && ledger->store.ops->prefetch != NULL) {
        struct ledger_key key;
        ledger_key_stock(&key, (struct stock_key){sku, ledger_warehouse(warehouse)});
        prefetch(ledger, LEDGER_KIND_STOCK, ledger_key_bytes(&key));
    }
}

void ledger_prefetch(struct ledger *ledger, struct ledger_entry_reader *ahead, uint32_t until)
{
    struct ledger_command command;
    struct error ignored_error;
    if (ledger->store.ops->prefetch == NULL || ahead->header.count < 2) {
        return;
    }
    while (ahead->read < until &&
           ledger_entry_next(ahead, &command, &ledger->prefetch_lines, &ignored_error)) {
        prefetch(ledger, LEDGER_KIND_REQUEST, command.request_id);
        prefetch(ledger, LEDGER_KIND_ORDER, command.order_id);
        ledger_prefetch_stock(ledger, command.sku, command.warehouse);
        for (uint32_t i = 0; i < command.line_count && i < PREFETCH_LINES; i++) {
            ledger_prefetch_stock(ledger, command.lines[i].sku, command.lines[i].warehouse);
        }
    }
}

/* ---- listing the stock levels that an entry names ---- */

struct stock_visitor {
    void (*visit)(void *context, struct bytes key);
    void *context;
    /* The number of keys that may still be visited. An entry can name far more keys than it has
     * lines, because a line without a warehouse yields one key for each of the command's candidate
     * warehouses (command->sources). */
    uint32_t left;
};

static void visit_stock(struct stock_visitor *visitor, struct bytes sku, uint32_t warehouse)
{
    if (sku.len > 0 && sku.len <= LIMIT_ID_BYTES && visitor->left > 0) {
        struct ledger_key key;
        ledger_key_stock(&key, (struct stock_key){sku, ledger_warehouse(warehouse)});
        visitor->visit(visitor->context, ledger_key_bytes(&key));
        visitor->left--;
    }
}

static void visit_command(struct stock_visitor *visitor, const struct ledger_command *command)
{
    visit_stock(visitor, command->sku, command->warehouse);
    for (uint32_t i = 0; i < command->line_count; i++) {
        const struct ledger_line *line = &command->lines[i];
        if (line->warehouse != 0 || command->sources.count == 0) {
            visit_stock(visitor, line->sku, line->warehouse);
            continue;
        }
        for (uint32_t k = 0; k < command->sources.count; k++) {
            visit_stock(visitor, line->sku, command->sources.warehouses[k]);
        }
    }
}

void ledger_visit_named_stock(struct ledger *ledger, struct bytes entry,
                              void (*visit)(void *context, struct bytes key), void *context)
{
    struct stock_visitor visitor = {visit, context, LIMIT_PREFETCH_KEYS};
    struct ledger_entry_reader reader;
    struct ledger_command command;
    struct error ignored_error;
    if (!ledger_entry_open(&reader, entry, &ignored_error)) {
        return;
    }
    while (visitor.left > 0 &&
           ledger_entry_next(&reader, &command, &ledger->prefetch_lines, &ignored_error)) {
        if (command.kind != LEDGER_BATCH) {
            visit_command(&visitor, &command);
            continue;
        }
        struct ledger_entry_reader batch = ledger_batch_open(&command.commands);
        while (visitor.left > 0 &&
               ledger_entry_next(&batch, &command, &ledger->prefetch_lines, &ignored_error)) {
            visit_command(&visitor, &command);
        }
    }
}
