/*
 * test_batch.c - commands that are all done, or none.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"a move between two warehouses, a swap of orders",
     "set A@1 5 => OK 5/0 v1\n"
     "set A@2 0 => OK 0/0 v1\n"
     "& adjust A@1 -3 => OK 2/0 v2\n"
     "& adjust A@2 +3 => OK 3/0 v2\n"
     "batch\n"
     "reserve o A@1=2 => OK ACTIVE\n"
     "& release o => OK RELEASED existed\n"
     "& reserve p A@1=2 => OK ACTIVE\n"
     "& reserve p A@2=1 add => OK ACTIVE\n"
     "batch\n"
     "order p => ACTIVE A=2:0/0/0 A@2=1:0/0/0\n"
     "history A@2 => SET(0,0) ADJUST(3,0) RESERVE(3,1)\n"},
    {"of two adjustments the second is refused, and the first made nothing",
     "set A@1 5 => OK 5/0 v1\n"
     "set A@2 1 => OK 1/0 v1\n"
     "reserve o A@1=1 => OK ACTIVE\n"
     "& adjust A@1 +3 => BATCH_REFUSED\n"
     "& set B 7 => BATCH_REFUSED\n"
     "& deduct o => BATCH_REFUSED\n"
     "& adjust A@2 -3 => INSUFFICIENT_STOCK\n"
     "& release unseen => BATCH_REFUSED\n"
     "batch\n"
     "stock A@1 => 5/1 v1\n"
     "stock B => absent\n"
     "order o => ACTIVE A=1:0/0/0\n"
     "history A => SET(5,0) RESERVE(5,1)\n"
     "reserve unseen A=1 => OK ACTIVE\n"},
    {"the lines that failed are told",
     "set A 5 => OK 5/0 v1\n"
     "& reserve o A=5 => BATCH_REFUSED\n"
     "& reserve p A=1 B=2 => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK | B 2>0 SKU_NOT_FOUND\n"
     "batch id=x\n"
     "& reserve o A=5 => BATCH_REFUSED replayed\n"
     "& reserve p A=1 B=2 => INSUFFICIENT_STOCK replayed | A 1>0 INSUFFICIENT_STOCK "
     "| B 2>0 SKU_NOT_FOUND\n"
     "batch id=x resent\n"},
    {"a batch is known again, whatever came of it", "set A 5 => OK 5/0 v1\n"
                                                    "& adjust A +1 => OK 6/0 v2\n"
                                                    "& adjust A +1 => OK 7/0 v3\n"
                                                    "batch id=x\n"
                                                    "& adjust A +1 => OK replayed\n"
                                                    "& adjust A +1 => OK replayed\n"
                                                    "batch id=x\n"
                                                    "& adjust A +1 => IDEMPOTENCY_MISMATCH\n"
                                                    "& adjust A +2 => IDEMPOTENCY_MISMATCH\n"
                                                    "batch id=x\n"
                                                    "& adjust A +1 => IDEMPOTENCY_MISMATCH\n"
                                                    "batch id=x\n"
                                                    "adjust A +1 id=x => IDEMPOTENCY_MISMATCH\n"
                                                    "& adjust A +1 => REQUEST_EXPIRED\n"
                                                    "batch id=y at=-24h\n"
                                                    "stock A => 7/0 v3\n"},
    {"in the midst of an entry",
     "set A 5 => OK 5/0 v1\n"
     "+ reserve o A=2 => OK ACTIVE\n"
     "& release o => BATCH_REFUSED\n"
     "& reserve p A=6 => INSUFFICIENT_STOCK | A 6>5 INSUFFICIENT_STOCK\n"
     "+ batch\n"
     "reserve q A=4 => INSUFFICIENT_STOCK | A 4>3 INSUFFICIENT_STOCK\n"
     "order o => ACTIVE A=2:0/0/0\n"},
    {"what it can't hold", "set A 5 => OK 5/0 v1\n"
                           "batch\n"
                           "& adjust A +1 => MALFORMED_COMMAND\n"
                           "batch no-id\n"
                           "& adjust A +1 id=own => MALFORMED_COMMAND\n"
                           "batch\n"
                           "& raise 3 => MALFORMED_COMMAND\n"
                           "batch\n"
                           "& adjust A +1 => MALFORMED_COMMAND\n"
                           "& adjust A +1 no-reason => MALFORMED_COMMAND\n"
                           "batch\n"
                           "& adjust A +1 => BATCH_REFUSED\n"
                           "& reserve o A=1 ttl=8d => LIMIT_EXCEEDED\n"
                           "batch\n"
                           "stock A => 5/0 v1\n"},
    {"warehouses, transfers and policies are as they were, too",
     "set A 10 => OK 10/0 v1\n"
     "put 2 off => OK\n"
     "reserve cart A=2 => OK ACTIVE\n"
     "& put 1 off => BATCH_REFUSED\n"
     "& put 2 on => BATCH_REFUSED\n"
     "& ship t A=4 to=2 => BATCH_REFUSED\n"
     "& receive t A=1 => BATCH_REFUSED\n"
     "& retire A => BATCH_REFUSED\n"
     "& reserve o A=2 replaces=cart => BATCH_REFUSED\n"
     "& reserve o A=3 set => SKU_NOT_FOUND | A 3>2 SKU_NOT_FOUND\n"
     "batch\n"
     "stock A => 10/2 v1\n"
     "stock A@2 => absent\n"
     "warehouse 1 => absent\n"
     "receive t => TRANSFER_STATE\n"
     "transfer 2 A=4 => OK\n"
     "reserve p A@2=1 => WAREHOUSE_DISABLED | A@2 1>0 WAREHOUSE_DISABLED\n"
     "reserve o A=3 replaces=cart => OK ACTIVE\n"
     "history A => SET(10,0) RESERVE(10,2) OUT(6,2) RELEASE(6,0) RESERVE(6,3)\n"},
    {"a sum that overflows is one command's refusal",
     "set A 5 => OK 5/0 v1\n"
     "& adjust A +1 => BATCH_REFUSED\n"
     "& reserve o A=9007199254740991 A=1 => OVERFLOW\n"
     "batch\n"
     "stock A => 5/0 v1\n"},
    {"a command that its own settings make too old is a refusal like others, and kept",
     "set A 5 => OK 5/0 v1\n"
     "& settings request_retention=2h => BATCH_REFUSED\n"
     "& reserve o A=1 => REQUEST_EXPIRED\n"
     "batch id=r at=-5h\n"
     "& settings request_retention=2h => BATCH_REFUSED replayed\n"
     "& reserve o A=1 => REQUEST_EXPIRED replayed\n"
     "batch id=r at=-5h\n"},
    {"before version 2 there is none", "version 1\n"
                                       "& set A 1 => MALFORMED_COMMAND\n"
                                       "batch\n"
                                       "raise 2 => OK\n"
                                       "& set A 1 => OK 1/0 v1\n"
                                       "batch\n"},
};

/* Few bytes may name an order of many lines again and again. */
static void what_it_touches_has_a_bound(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    ledger_bound_entries(fixture.ledger, 1); /* LIMIT_BATCH_ENTRIES lines for a batch */
    fixture_run(&fixture, "set A 9 => OK 9/0 v1\n"
                          "reserve o A@1=1 => OK ACTIVE\n"
                          "& extend o ttl=1h => OK ACTIVE\n"
                          "& extend o ttl=2h => OK ACTIVE\n"
                          "& extend o ttl=3h => OK ACTIVE\n"
                          "& extend o ttl=4h => OK ACTIVE\n"
                          "& extend o ttl=5h => OK ACTIVE\n"
                          "batch\n"
                          "& extend o ttl=6h => BATCH_REFUSED\n"
                          "& extend o ttl=7h => BATCH_REFUSED\n"
                          "& extend o ttl=8h => BATCH_REFUSED\n"
                          "& extend o ttl=9h => BATCH_REFUSED\n"
                          "& extend o ttl=10h => BATCH_REFUSED\n"
                          "& extend o ttl=11h => LIMIT_EXCEEDED\n"
                          "& extend o ttl=12h => BATCH_REFUSED\n"
                          "batch\n"
                          "expiry o => 18000000\n"
                          "extend o ttl=6h => OK ACTIVE\n");
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {cmocka_unit_test(what_it_touches_has_a_bound)};
    return fixture_run_cases("ledger/batch", cases, sizeof cases / sizeof cases[0], others, 1);
}
