/*
 * test_return_order.c - what was sold comes back: whole and by line, once, and held again.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"a failed delivery of a retired SKU can be held again",
     "set A 10 => OK 10/0 v1\n"
     "sell o A=4 => OK DEDUCTED\n"
     "retire A => OK 6/0 v2 retired\n"
     "return o hold-again=p => OK RETURNED\n"
     "stock A => 10/4 v3 retired\n"
     "deduct p => OK DEDUCTED\n"},
    {"before version 2 there is no such command", "version 1\n"
                                                  "set A 10 => OK 10/0 v1\n"
                                                  "reserve o A=4 => OK ACTIVE\n"
                                                  "deduct o => OK DEDUCTED\n"
                                                  "return o => MALFORMED_COMMAND\n"
                                                  "raise 2 => OK\n"
                                                  "return o => OK RETURNED\n"},
    {"a whole order", "set A 10 => OK 10/0 v1\n"
                      "set B 10 => OK 10/0 v1\n"
                      "reserve o A=4 B=1 => OK ACTIVE\n"
                      "return o => QUANTITY_EXCEEDS_OPEN ACTIVE\n"
                      "deduct o => OK DEDUCTED\n"
                      "return o id=r => OK RETURNED\n"
                      "return o id=r => OK replayed RETURNED\n"
                      "return o A=4 id=r => IDEMPOTENCY_MISMATCH\n"
                      "return o => ORDER_RETURNED RETURNED\n"
                      "order o => RETURNED A=4:4/0/0<4 B=1:1/0/0<1\n"
                      "stock A => 10/0 v3\n"
                      "history A => SET(10,0) RESERVE(10,4) DEDUCT(6,0) RETURN(10,0)\n"
                      "deduct o => OK replayed RETURNED\n"
                      "return x => ORDER_NOT_FOUND\n"},
    {"a return above what was sold is refused, line by line",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "reserve o A=4 B=3 => OK ACTIVE\n"
     "deduct o A=3 => OK ACTIVE\n"
     "return o A=2 => OK ACTIVE\n"
     "return o A=2 B=1 => QUANTITY_EXCEEDS_OPEN ACTIVE | A 2>1 QUANTITY_EXCEEDS_OPEN | B 1>0 "
     "QUANTITY_EXCEEDS_OPEN\n"
     "return o C=1 => QUANTITY_EXCEEDS_OPEN ACTIVE | C 1>0 QUANTITY_EXCEEDS_OPEN\n"
     "return o A=1 => OK ACTIVE\n"
     "stock A => 10/1 v4\n"
     "deduct o => OK DEDUCTED\n"
     "return o A=1 => OK DEDUCTED\n"
     "return o => OK RETURNED\n"
     "stock B => 10/0 v3\n"},
    {"what was never sold can't come back", "set A 10 => OK 10/0 v1\n"
                                            "reserve o A=4 => OK ACTIVE\n"
                                            "release o => OK RELEASED existed\n"
                                            "return o => ORDER_RELEASED RELEASED\n"
                                            "release t => OK RELEASED\n"
                                            "return t => ORDER_RELEASED RELEASED\n"},
    {"a shipment that failed is held again",
     "set A 4 => OK 4/0 v1\n"
     "reserve o A=4 => OK ACTIVE\n"
     "deduct o => OK DEDUCTED\n"
     "return o hold-again=o => ALREADY_EXISTS DEDUCTED\n"
     "return o A=3 hold-again=p => OK DEDUCTED\n"
     "stock A => 3/3 v3\n"
     "order p => ACTIVE A=3:0/0/0\n"
     "history A => SET(4,0) RESERVE(4,4) DEDUCT(0,0) RETURN(3,0) RESERVE(3,3)\n"
     "return o hold-again=p => ALREADY_EXISTS DEDUCTED\n"
     "deduct p => OK DEDUCTED\n"
     "return p => OK RETURNED\n"
     "return o hold-again=q => OK RETURNED\n"
     "wait 31m\n"
     "tick\n"
     "order q => EXPIRED A=1:0/0/1\n"
     "stock A => 4/0 v6\n"},
    {"a stock does not overflow", "set A 4 => OK 4/0 v1\n"
                                  "reserve o A=4 => OK ACTIVE\n"
                                  "deduct o => OK DEDUCTED\n"
                                  "set A 9007199254740990 => OK 9007199254740990/0 v3\n"
                                  "return o => OVERFLOW DEDUCTED | A 4>1 OVERFLOW\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/return_order", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
