/*
 * test_policy.c - units that are kept back from sale, and who goes by it: holds and late payments,
 * not corrections. And stocks that are not sold any more.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"before version 2 there is no such command", "version 1\n"
                                                  "set A 10 => OK 10/0 v1\n"
                                                  "policy A safety=3 => MALFORMED_COMMAND\n"
                                                  "raise 2 => OK\n"
                                                  "policy A safety=3 => OK 10/0 v1 safety=3\n"},
    {"each part is set only where it is named",
     "set A 10 => OK 10/0 v1\n"
     "policy A low=5 => OK 10/0 v1 low=5\n"
     "policy A safety=3 => OK 10/0 v1 low=5 safety=3\n"
     "policy A => OK 10/0 v1 low=5 safety=3\n"
     "policy A low=0 => OK 10/0 v1 safety=3\n"
     "policy A safety=0 => OK 10/0 v1\n"
     "history A => SET(10,0) POLICY(10,0) POLICY(10,0) POLICY(10,0) POLICY(10,0)\n"
     "policy B low=5 => SKU_NOT_FOUND\n"
     "policy A low=-1 => MALFORMED_COMMAND\n"},
    {"it is one warehouse's", "set A 10 => OK 10/0 v1\n"
                              "set A@2 10 => OK 10/0 v1\n"
                              "policy A@2 safety=3 => OK 10/0 v1 safety=3\n"
                              "stock A => 10/0 v1\n"
                              "reserve o A@2=8 => INSUFFICIENT_STOCK | A@2 8>7 INSUFFICIENT_STOCK\n"
                              "reserve o A=8 => OK ACTIVE\n"},
    {"what is kept back is not held", "set A 10 => OK 10/0 v1\n"
                                      "policy A safety=3 => OK 10/0 v1 safety=3\n"
                                      "reserve o A=8 => INSUFFICIENT_STOCK | A 8>7 "
                                      "INSUFFICIENT_STOCK\n"
                                      "reserve o A=7 => OK ACTIVE\n"
                                      "reserve p A=1 => INSUFFICIENT_STOCK | A 1>0 "
                                      "INSUFFICIENT_STOCK\n"
                                      "deduct o => OK DEDUCTED\n"
                                      "stock A => 3/0 v2 safety=3\n"},
    {"more may be kept back than there is", "set A 10 => OK 10/0 v1\n"
                                            "reserve o A=7 => OK ACTIVE\n"
                                            "policy A safety=9007199254740991 => OK 10/7 v1 "
                                            "safety=9007199254740991\n"
                                            "reserve p A=1 => INSUFFICIENT_STOCK | A 1>0 "
                                            "INSUFFICIENT_STOCK\n"
                                            "deduct o A=2 => OK ACTIVE\n"
                                            "release o => OK DEDUCTED existed\n"},
    {"a late payment takes nothing of it", "set A 10 => OK 10/0 v1\n"
                                           "reserve o A=8 => OK ACTIVE\n"
                                           "wait 31m\n"
                                           "policy A safety=3 => OK 10/0 v1 safety=3\n"
                                           "deduct o reacquire => INSUFFICIENT_STOCK EXPIRED | A "
                                           "8>7 INSUFFICIENT_STOCK\n"
                                           "policy A safety=2 => OK 10/0 v1 safety=2\n"
                                           "deduct o reacquire => OK DEDUCTED\n"},
    {"corrections do not go by it", "set A 10 => OK 10/0 v1\n"
                                    "policy A safety=3 => OK 10/0 v1 safety=3\n"
                                    "adjust A -9 => OK 1/0 v2 safety=3\n"
                                    "set A 0 => OK 0/0 v3 safety=3\n"},
    {"a repetition is answered as the first was",
     "set A 10 => OK 10/0 v1\n"
     "policy A safety=3 id=r => OK 10/0 v1 safety=3\n"
     "policy A safety=4 => OK 10/0 v1 safety=4\n"
     "policy A safety=3 id=r => OK replayed 10/0 v1 safety=3\n"
     "policy A low=3 id=r => IDEMPOTENCY_MISMATCH\n"
     "policy A low=0 safety=3 id=r => IDEMPOTENCY_MISMATCH\n"
     "stock A => 10/0 v1 safety=4\n"},
    {"a retired stock is not sold", "set A 10 => OK 10/0 v1\n"
                                    "set A@2 10 => OK 10/0 v1\n"
                                    "retire B => SKU_NOT_FOUND\n"
                                    "retire A => OK 10/0 v1 retired\n"
                                    "retire A => OK 10/0 v1 retired\n"
                                    "reserve o A=1 => SKU_NOT_FOUND | A 1>0 SKU_NOT_FOUND\n"
                                    "transfer 3 A=1 => SKU_NOT_FOUND | A 1>0 SKU_NOT_FOUND\n"
                                    "reserve o A@2=1 => OK ACTIVE\n"
                                    "history A => SET(10,0) RETIRE(10,0)\n"},
    {"what was promised of it is kept", "set A 10 => OK 10/0 v1\n"
                                        "reserve o A=4 => OK ACTIVE\n"
                                        "reserve p A=4 => OK ACTIVE\n"
                                        "retire A => OK 10/8 v1 retired\n"
                                        "reserve o A=4 => OK replayed ACTIVE\n"
                                        "deduct o => OK DEDUCTED\n"
                                        "return o A=1 => OK DEDUCTED\n"
                                        "wait 31m\n"
                                        "deduct p reacquire => SKU_NOT_FOUND EXPIRED | A 4>0 "
                                        "SKU_NOT_FOUND\n"
                                        "stock A => 7/0 v3 retired\n"},
    {"corrections leave it retired, SetStock brings it back",
     "set A 10 => OK 10/0 v1\n"
     "policy A safety=1 => OK 10/0 v1 safety=1\n"
     "retire A => OK 10/0 v1 safety=1 retired\n"
     "adjust A -3 => OK 7/0 v2 safety=1 retired\n"
     "set A 5 version=9 => VERSION_MISMATCH 7/0 v2 safety=1 retired\n"
     "set A 7 reactivate => OK 7/0 v2 safety=1\n"
     "reserve o A=6 => OK ACTIVE\n"
     "retire A => OK 7/6 v2 safety=1 retired\n"
     "set A 9 reactivate => OK 9/6 v3 safety=1\n"
     "history A => SET(10,0) POLICY(10,0) RETIRE(10,0) ADJUST(7,0) REVIVE(7,0) RESERVE(7,6) "
     "RETIRE(7,6) REVIVE(7,6) SET(9,6)\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/policy", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
