/*
 * test_availability.c - every change of `available` has a history row, which says if it crossed
 * zero.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"policies, retirement and revival have rows",
     "set L 10 => OK 10/0 v1\n"
     "policy L safety=4 => OK 10/0 v1 safety=4\n"
     "policy L safety=4 => OK 10/0 v1 safety=4\n"
     "retire L => OK 10/0 v1 safety=4 retired\n"
     "retire L => OK 10/0 v1 safety=4 retired\n"
     "set L 10 reactivate => OK 10/0 v1 safety=4\n"
     "availability L => SET:0>10 POLICY:10>6 RETIRE:6>0! REVIVE:0>6!\n"},
    {"before version 4 they have none", "version 1\n"
                                        "raise 3 => OK\n"
                                        "set L 10 => OK 10/0 v1\n"
                                        "policy L safety=4 => OK 10/0 v1 safety=4\n"
                                        "retire L => OK 10/0 v1 safety=4 retired\n"
                                        "set L 10 => OK 10/0 v1 safety=4\n"
                                        "put 1 off => OK\n"
                                        "count H => 1\n"},
    {"a revival to 0 is never in stock",
     "set L 10 => OK 10/0 v1\n"
     "retire L => OK 10/0 v1 retired\n"
     "set L 0 reactivate => OK 0/0 v2\n"
     "availability L => SET:0>10 RETIRE:10>0! REVIVE:0>10 SET:10>0\n"},
    {"units that pass from one order to another do not cross zero",
     "set A 2 => OK 2/0 v1\n"
     "reserve cart A=2 => OK ACTIVE\n"
     "sell o A=2 replaces=cart => OK DEDUCTED\n"
     "return o hold-again=p => OK RETURNED\n"
     "release p => OK RELEASED existed\n"
     "availability A => SET:0>2 RESERVE:2>0! RELEASE:0>2 DEDUCT:2>0 RETURN:0>2 RESERVE:2>0 "
     "RELEASE:0>2!\n"},
    {"switching a warehouse is one row, and nothing crosses zero while it is disabled",
     "set A 2 => OK 2/0 v1\n"
     "set B 2 => OK 2/0 v1\n"
     "put 1 name=main => OK\n"
     "count H => 2\n"
     "put 1 off => OK\n"
     "put 1 off => OK\n"
     "count H => 3\n"
     "transfer 2 A=2 => OK\n"
     "adjust A +1 => OK 1/0 v3\n"
     "put 1 on => OK\n"
     "sell o A=1 => OK DEDUCTED\n"
     "availability A => SET:0>2 OUT:2>0(off) ADJUST:0>1(off) DEDUCT:1>0!\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/availability", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
