/*
 * test_condition.c - damaged units, units in inspection, write-offs, lost goods and closed
 * transfers.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"the new command and fields need version 4", "version 1\n"
                                                  "raise 3 => OK\n"
                                                  "set A 10 => OK 10/0 v1\n"
                                                  "sell o A=2 => OK DEDUCTED\n"
                                                  "ship t A=2 to=2 => OK\n"
                                                  "mark A 1 as=damaged => MALFORMED_COMMAND\n"
                                                  "return o as=damaged => MALFORMED_COMMAND\n"
                                                  "return o into=1 => MALFORMED_COMMAND\n"
                                                  "receive t discard => MALFORMED_COMMAND\n"
                                                  "recall t lost => MALFORMED_COMMAND\n"
                                                  "receive t => OK\n"
                                                  "closed t => absent\n"},
    {"units move between the three conditions",
     "set A 10 => OK 10/0 v1\n"
     "mark A 4 as=inspection => OK 10/0 v1 inspection=4\n"
     "mark A 3 from=inspection as=damaged => OK 10/0 v1 damaged=3 inspection=1\n"
     "mark A 2 from=inspection as=sellable => INSUFFICIENT_STOCK 10/0 v1 damaged=3 inspection=1\n"
     "mark A 1 from=inspection as=sellable => OK 10/0 v1 damaged=3\n"
     "mark A 8 as=damaged force => INSUFFICIENT_STOCK 10/0 v1 damaged=3\n"
     "mark A 3 from=damaged discard => OK 7/0 v2\n"
     "mark B 1 as=damaged => SKU_NOT_FOUND\n"
     "availability A => SET:0>10 MARK:10>6 MARK:6>6 MARK:6>7 WRITE_OFF:7>7\n"},
    {"a mark that is ambiguous is malformed",
     "set A 10 => OK 10/0 v1\n"
     "mark A 1 => MALFORMED_COMMAND\n"
     "mark A 0 as=damaged => MALFORMED_COMMAND\n"
     "mark A 1 as=sellable => MALFORMED_COMMAND\n"
     "mark A 1 discard => MALFORMED_COMMAND\n"
     "mark A 1 from=damaged as=damaged => MALFORMED_COMMAND\n"
     "mark A 1 from=sellable as=damaged discard => MALFORMED_COMMAND\n"},
    {"a retry marks nothing twice", "set A 10 => OK 10/0 v1\n"
                                    "mark A 4 as=damaged id=m => OK 10/0 v1 damaged=4\n"
                                    "mark A 4 as=damaged id=m => OK replayed 10/0 v1 damaged=4\n"
                                    "mark A 4 as=inspection id=m => IDEMPOTENCY_MISMATCH\n"},
    {"a mark overcommits only with force",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=8 => OK ACTIVE\n"
     "mark A 3 as=damaged => BELOW_RESERVED 10/8 v1\n"
     "mark A 3 from=sellable discard => BELOW_RESERVED 10/8 v1\n"
     "mark A 3 as=damaged force => OK 10/8 v1 damaged=3\n"
     "deduct o => INSUFFICIENT_STOCK ACTIVE | A 8>7 INSUFFICIENT_STOCK\n"
     "mark A 1 from=damaged as=sellable => OK 10/8 v1 damaged=2\n"
     "history A => SET(10,0) RESERVE(10,8) MARK(10,8) OVERCOMMITTED(10,8) MARK(10,8) "
     "MADE_GOOD(10,8)\n"
     "deduct o => OK DEDUCTED\n"},
    {"marked units are not held, sold, moved or adjusted away",
     "set A 10 => OK 10/0 v1\n"
     "mark A 4 as=damaged => OK 10/0 v1 damaged=4\n"
     "reserve o A=7 => INSUFFICIENT_STOCK | A 7>6 INSUFFICIENT_STOCK\n"
     "sell o A=7 => INSUFFICIENT_STOCK | A 7>6 INSUFFICIENT_STOCK\n"
     "transfer 2 A=7 => INSUFFICIENT_STOCK | A 7>6 INSUFFICIENT_STOCK\n"
     "adjust A -7 => INSUFFICIENT_STOCK 10/0 v1 damaged=4\n"
     "reserve o A=5 => OK ACTIVE\n"
     "set A 8 => BELOW_RESERVED 10/5 v1 damaged=4\n"},
    {"marks shrink to fit an observation",
     "set A 10 => OK 10/0 v1\n"
     "mark A 4 as=damaged => OK 10/0 v1 damaged=4\n"
     "mark A 3 as=inspection => OK 10/0 v1 damaged=4 inspection=3\n"
     "set A 5 => OK 5/0 v2 damaged=2 inspection=3\n"
     "set A 1 => OK 1/0 v3 inspection=1\n"},
    {"largest_adjustment limits a write-off",
     "set A 10 => OK 10/0 v1\n"
     "settings largest_adjustment=3 => OK\n"
     "mark A 5 as=damaged => OK 10/0 v1 damaged=5\n"
     "mark A 4 from=damaged discard => LIMIT_EXCEEDED 10/0 v1 damaged=5\n"
     "mark A 3 from=damaged discard => OK 7/0 v2 damaged=2\n"},
    {"a broken return never covers a backorder",
     "set A 4 => OK 4/0 v1\n"
     "sell o A=4 => OK DEDUCTED\n"
     "policy A backorders=5 => OK 0/0 v2 backordered=0/5\n"
     "reserve p A=1 backorder => OK ACTIVE waits A=1\n"
     "return o A=1 as=damaged => OK DEDUCTED\n"
     "return o A=1 discard => OK DEDUCTED\n"
     "return o A=1 into=2 => OK DEDUCTED\n"
     "return o A=1 as=inspection => OK RETURNED\n"
     "stock A => 2/0 v6 backordered=1/5 damaged=1 inspection=1\n"
     "stock A@2 => 1/0 v1\n"
     "order p => ACTIVE A=1:0/0/0~1\n"
     "mark A 1 from=inspection as=sellable => OK 2/0 v6 backordered=1/5 damaged=1\n"
     "order p => ACTIVE A=1:0/0/0\n"},
    {"lines from several warehouses return to one",
     "set A 3 => OK 3/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "sell o A=2 A@2=3 => OK DEDUCTED\n"
     "return o into=1 hold-again=p => MALFORMED_COMMAND\n"
     "return o as=damaged hold-again=p => MALFORMED_COMMAND\n"
     "set A@3 9007199254740988 => OK 9007199254740988/0 v1\n"
     "return o into=3 => OVERFLOW DEDUCTED | A@2 3>1 OVERFLOW\n"
     "return o into=1 => OK RETURNED\n"
     "stock A => 6/0 v4\n"
     "stock A@2 => 0/0 v2\n"},
    {"a receipt names its warehouse and condition",
     "set A 10 => OK 10/0 v1\n"
     "ship t A=10 to=2 => OK\n"
     "receive t A=1 as=damaged => OK\n"
     "receive t A=2 discard => OK\n"
     "receive t A=3 into=3 as=inspection => OK\n"
     "stock A@2 => 1/0 v4 incoming=4 damaged=1\n"
     "stock A@3 => 3/0 v1 inspection=3\n"
     "availability A@2 => CREATE:0>0 IN:0>0 IN:0>0 WRITE_OFF:0>0\n"},
    {"lost units are written off", "set A 10 => OK 10/0 v1\n"
                                   "ship t A=10 to=2 => OK\n"
                                   "receive t A=8 => OK\n"
                                   "closed t => absent\n"
                                   "recall t lost => OK\n"
                                   "stock A => 0/0 v2\n"
                                   "stock A@2 => 8/0 v2\n"
                                   "history A => SET(10,0) OUT(0,0) LOST(0,0)\n"
                                   "closed t => closed A=10:8/2\n"
                                   "ship d B=3 to=2 outside => OK\n"
                                   "recall d lost => OK\n"
                                   "history B@2 => CREATE(0,0) LOST(0,0)\n"},
    {"a closed transfer is kept for the order retention, and its id is free",
     "settings order_retention=2d => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "ship t A=4 B=2 to=2 => OK\n"
     "receive t A=4 => OK\n"
     "recall t => OK\n"
     "wait 1d\n"
     "ship t A=1 to=2 => OK\n"
     "closed t => closed A=4:4/0 B=2:0/0\n"
     "receive t => OK\n"
     "wait 2d\n"
     "tick\n"
     "closed t => closed A=1:1/0\n"
     "wait 1ms\n"
     "tick\n"
     "closed t => absent\n"},
    {"a transfer that is in transit at the upgrade starts from what is left",
     "version 1\n"
     "raise 3 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "ship t A=10 to=2 => OK\n"
     "receive t A=3 => OK\n"
     "history A@2 => IN(0,0) IN(3,0)\n"
     "raise 4 => OK\n"
     "receive t => OK\n"
     "closed t => closed A=7:7/0\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/condition", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
