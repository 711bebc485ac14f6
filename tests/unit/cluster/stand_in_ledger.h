/*
 * stand_in_ledger.h - a naive ledger in this process's memory, which answers commands on stocks and
 * orders as the verbs' tests need it. Variables of the environment make things happen:
 *
 *   STAND_IN_FAULT=WHAT:N      the N-th command (from 1) is answered with WHAT: a verdict's name,
 * or REPLAYED (OK, replayed, first attempt), RETRIED (the same after a retry) STAND_IN_STOCKS=N N
 * stocks are there at the start: sku-000000 with 0 units, sku-000001 with 1, ...
 *   STAND_IN_HOLD=ORDER:SKU:N  and this order, which holds N units of this SKU
 *   STAND_IN_STATE=FILE        at the end every stock is written there: SKU on_hand reserved
 *
 * One caller at a time.
 */
#ifndef TESTS_STAND_IN_LEDGER_H
#define TESTS_STAND_IN_LEDGER_H

#include <holdfast/holdfast.h>

#include "files/id_table.h"

/* Room for sixteen million orders or SKUs. */
#define CHUNK_LEN 4096
#define CHUNKS    4096

struct stand_in_ledger {
    uint64_t commands_seen;
    uint64_t log_index;
    char fault[64];
    uint64_t fault_at;

    struct id_table skus;
    hf_stock *stocks[CHUNKS]; /* by SKU number */
    struct id_table order_ids;
    struct stand_in_order *orders[CHUNKS];
};

/* Of zeros before. */
void stand_in_ledger_open(struct stand_in_ledger *ledger);
void stand_in_ledger_close(struct stand_in_ledger *ledger);

void stand_in_answer(struct stand_in_ledger *ledger, const hf_command *command, hf_result *result);
/* The caller frees what the next two return. */
hf_results *stand_in_answer_all(struct stand_in_ledger *ledger, const hf_command *commands,
                                size_t count);
hf_stock_list *stand_in_read_stocks(struct stand_in_ledger *ledger, const hf_stock_key *keys,
                                    size_t count);
hf_order_state stand_in_order_state(struct stand_in_ledger *ledger, const char *id);

#endif
