/*
 * test_shipment.c - units on their way: they leave, come bit by bit, or go back; and deliveries
 * from outside.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"before version 2 there are no such commands", "version 1\n"
                                                    "set A 10 => OK 10/0 v1\n"
                                                    "ship t A=1 to=2 => MALFORMED_COMMAND\n"
                                                    "receive t => MALFORMED_COMMAND\n"
                                                    "recall t => MALFORMED_COMMAND\n"},
    {"units leave, and come in parts",
     "set A 10 => OK 10/0 v1\n"
     "set B 5 => OK 5/0 v1\n"
     "ship t A=6 B=5 to=2 => OK\n"
     "stock A => 4/0 v2\n"
     "stock A@2 => 0/0 v1 incoming=6\n"
     "reserve o A@2=1 => INSUFFICIENT_STOCK | A@2 1>0 INSUFFICIENT_STOCK\n"
     "receive t A=2 => OK\n"
     "stock A@2 => 2/0 v2 incoming=4\n"
     "receive t A=5 C=1 => QUANTITY_EXCEEDS_OPEN | A 5>4 QUANTITY_EXCEEDS_OPEN | C 1>0 "
     "QUANTITY_EXCEEDS_OPEN\n"
     "count T => 1\n"
     "receive t => OK\n"
     "count T => 0\n"
     "stock A@2 => 6/0 v3\n"
     "stock B@2 => 5/0 v2\n"
     "receive t => TRANSFER_STATE\n"
     "history A => SET(10,0) OUT(4,0)\n"
     "history A@2 => CREATE(0,0) IN(2,0) IN(6,0)\n"},
    {"what does not come is back where it was", "set A 10 => OK 10/0 v1\n"
                                                "set A@2 1 => OK 1/0 v1\n"
                                                "ship t A=6 to=2 => OK\n"
                                                "receive t A=2 => OK\n"
                                                "recall t => OK\n"
                                                "stock A => 8/0 v3\n"
                                                "stock A@2 => 3/0 v2\n"
                                                "recall t => TRANSFER_STATE\n"
                                                "ship t A=1 to=2 => OK\n"},
    {"a delivery from outside is expected", "ship t A=6 to=2 outside expected=3d => OK\n"
                                            "stock A => absent\n"
                                            "stock A@2 => 0/0 v1 incoming=6\n"
                                            "receive t A=5 => OK\n"
                                            "recall t => OK\n"
                                            "stock A@2 => 5/0 v2\n"
                                            "ship u A@3=6 to=2 outside => MALFORMED_COMMAND\n"
                                            "ship u A=6 to=1 outside => OK\n"},
    {"an id is one transfer's while it is on its way",
     "set A 10 => OK 10/0 v1\n"
     "ship t A=1 to=2 id=r => OK\n"
     "ship t A=1 to=2 => ALREADY_EXISTS\n"
     "ship t A=1 to=2 id=r => OK replayed\n"
     "ship t A=1 to=3 id=r => IDEMPOTENCY_MISMATCH\n"
     "receive t id=q => OK\n"
     "receive t id=q => OK replayed\n"
     "stock A@2 => 1/0 v2\n"},
    {"only what is available leaves", "set A 10 => OK 10/0 v1\n"
                                      "reserve o A=4 => OK ACTIVE\n"
                                      "ship t A=7 B=1 to=2 => INSUFFICIENT_STOCK | A 7>6 "
                                      "INSUFFICIENT_STOCK | B 1>0 SKU_NOT_FOUND\n"
                                      "ship t A=6 to=1 => MALFORMED_COMMAND\n"
                                      "ship t to=2 => MALFORMED_COMMAND\n"
                                      "stock A@2 => absent\n"
                                      "count T => 0\n"},
    {"a stock does not overflow", "set A 9007199254740990 => OK 9007199254740990/0 v1\n"
                                  "ship t A=2 to=1 outside => OVERFLOW | A 2>1 OVERFLOW\n"
                                  "ship t A=1 to=1 outside => OK\n"
                                  "ship u A=1 to=1 outside => OVERFLOW | A 1>0 OVERFLOW\n"
                                  "set A 9007199254740991 => OK 9007199254740991/0 v2 incoming=1\n"
                                  "receive t => OVERFLOW | A 1>0 OVERFLOW\n"
                                  "ship v A=5 to=2 => OK\n"
                                  "set A 9007199254740991 => OK 9007199254740991/0 v4 incoming=1\n"
                                  "recall v => OVERFLOW | A 5>0 OVERFLOW\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/shipment", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
