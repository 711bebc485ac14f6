/*
 * foresight.c - tells the store which records an entry's next commands will ask for.
 *
 * A command waits for memory longer than it computes: its ids and its stocks lie anywhere in tables
 * of many megabytes. A store that knows them some commands earlier has them fetched meanwhile.
 *
 * Invariant: nothing that the ledger does or says depends on this. So it guesses: a line that names
 * no warehouse is taken for one of the first, and an atomic batch is not looked into. The commands
 * have not been checked yet; where the entry is damaged it stops, and whoever applies it says so.
 */
#include "foresight.h"

#include "state.h"

/* Of one command: more would be out of the processor's cache again before they are asked for. */
#define LINES_FORESEEN 16u

static void expect(const struct ledger *ledger, enum ledger_kind kind, struct bytes key)
{
    if (key.len > 0) {
        ledger->store.ops->expect(ledger->store.store, kind, key);
    }
}

static void expect_stock(const struct ledger *ledger, struct bytes sku, uint32_t warehouse)
{
    if (sku.len > 0 && sku.len <= LIMIT_ID_BYTES) {
        struct ledger_key key;
        ledger_key_stock(&key, sku, ledger_warehouse(warehouse));
        expect(ledger, LEDGER_KIND_STOCK, ledger_key_bytes(&key));
    }
}

void ledger_foresee(struct ledger *ledger, struct ledger_entry_reader *ahead, uint32_t until)
{
    struct ledger_command command;
    struct error damage;
    if (ledger->store.ops->expect == NULL || ahead->header.count < 2) {
        return;
    }
    while (ahead->read < until &&
           ledger_entry_next(ahead, &command, &ledger->foreseen_lines, &damage)) {
        expect(ledger, LEDGER_KIND_REQUEST, command.request_id);
        expect(ledger, LEDGER_KIND_ORDER, command.order_id);
        expect_stock(ledger, command.sku, command.warehouse);
        for (uint32_t i = 0; i < command.line_count && i < LINES_FORESEEN; i++) {
            expect_stock(ledger, command.lines[i].sku, command.lines[i].warehouse);
        }
    }
}
