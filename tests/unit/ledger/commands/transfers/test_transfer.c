/*
 * test_transfer.c - from one warehouse to another: all lines or none, and no unit is made or lost.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"before version 2 there is no such command", "version 1\n"
                                                  "set A 10 => OK 10/0 v1\n"
                                                  "transfer 2 A=1 => MALFORMED_COMMAND\n"
                                                  "raise 2 => OK\n"
                                                  "transfer 2 A=1 => OK\n"},
    {"units change their place", "set A 10 => OK 10/0 v1\n"
                                 "set A@2 1 => OK 1/0 v1\n"
                                 "set B 5 => OK 5/0 v1\n"
                                 "transfer 2 A=4 B=5 => OK\n"
                                 "stock A => 6/0 v2\n"
                                 "stock A@2 => 5/0 v2\n"
                                 "stock B => 0/0 v2\n"
                                 "stock B@2 => 5/0 v1\n"
                                 "history A => SET(10,0) OUT(6,0)\n"
                                 "history A@2 => SET(1,0) IN(5,0)\n"
                                 "history B@2 => IN(5,0)\n"},
    {"from several to one", "set A 3 => OK 3/0 v1\n"
                            "set A@3 4 => OK 4/0 v1\n"
                            "transfer 2 A=1 A@3=4 A=2 => OK\n"
                            "stock A@2 => 7/0 v2\n"
                            "stock A => 0/0 v2\n"
                            "stock A@3 => 0/0 v2\n"},
    {"all lines or none", "set A 10 => OK 10/0 v1\n"
                          "set B 1 => OK 1/0 v1\n"
                          "transfer 2 B=2 A=4 C=1 => INSUFFICIENT_STOCK | B 2>1 INSUFFICIENT_STOCK "
                          "| C 1>0 SKU_NOT_FOUND\n"
                          "stock A => 10/0 v1\n"
                          "stock A@2 => absent\n"},
    {"what is held or kept back stays", "set A 10 => OK 10/0 v1\n"
                                        "reserve o A=4 => OK ACTIVE\n"
                                        "policy A safety=1 => OK 10/4 v1 safety=1\n"
                                        "transfer 2 A=6 => INSUFFICIENT_STOCK | A 6>5 "
                                        "INSUFFICIENT_STOCK\n"
                                        "transfer 2 A=5 => OK\n"
                                        "deduct o => OK DEDUCTED\n"
                                        "stock A => 1/0 v3 safety=1\n"},
    {"a disabled warehouse sends and takes", "set A 10 => OK 10/0 v1\n"
                                             "put 1 off => OK\n"
                                             "put 2 off => OK\n"
                                             "transfer 2 A=6 => OK\n"
                                             "transfer 1 A@2=1 => OK\n"
                                             "stock A => 5/0 v3\n"},
    {"nothing goes to where it is", "set A 10 => OK 10/0 v1\n"
                                    "transfer 1 A=1 => MALFORMED_COMMAND\n"
                                    "transfer 0 A@1=1 => MALFORMED_COMMAND\n"
                                    "transfer 2 A=1 A@2=1 => MALFORMED_COMMAND\n"
                                    "transfer 2 => MALFORMED_COMMAND\n"},
    {"a stock does not overflow, whatever comes from where",
     "set A 9007199254740991 => OK 9007199254740991/0 v1\n"
     "set A@2 5 => OK 5/0 v1\n"
     "set A@3 5 => OK 5/0 v1\n"
     "transfer 2 A=9007199254740986 A@3=1 => OVERFLOW | A@3 1>0 OVERFLOW\n"
     "transfer 2 A@3=1 A=9007199254740986 => OVERFLOW | A@3 1>0 OVERFLOW\n"
     "transfer 2 A=9007199254740986 => OK\n"
     "stock A@2 => 9007199254740991/0 v2\n"},
    {"a repetition moves nothing", "set A 10 => OK 10/0 v1\n"
                                   "transfer 2 A=4 id=r => OK\n"
                                   "transfer 2 A=4 id=r => OK replayed\n"
                                   "transfer 3 A=4 id=r => IDEMPOTENCY_MISMATCH\n"
                                   "stock A => 6/0 v2\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/transfer", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
