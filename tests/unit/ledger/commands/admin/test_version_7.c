/* test_version_7.c - the rules of ledger version 7, each beside the rule of version 6. */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"a return that is repeated after 3 and after 60 days restocks once",
     "set A 10 => OK 10/0 v1\n"
     "sell o A=5 => OK DEDUCTED\n"
     "return o A=1 id=r lasting => OK DEDUCTED\n"
     "wait 3d\n"
     "tick\n"
     "return o A=1 id=r lasting => OK replayed DEDUCTED\n"
     "wait 57d\n"
     "tick\n"
     "return o A=1 id=r at=-60d lasting => OK replayed DEDUCTED\n"
     "return o A=1 id=r => OK replayed DEDUCTED\n"
     "return o A=2 id=r lasting => IDEMPOTENCY_MISMATCH\n"
     "stock A => 6/0 v3\n"
     "wait 31d\n"
     "tick\n"
     "return o A=1 id=r lasting => ORDER_NOT_FOUND\n"},
    {"the ids of other returns, and of refused ones, last a day",
     "set A 10 => OK 10/0 v1\n"
     "return o A=1 id=early lasting => ORDER_NOT_FOUND\n"
     "sell o A=5 => OK DEDUCTED\n"
     "return o A=1 id=r => OK DEDUCTED\n"
     "wait 25h\n"
     "tick\n"
     "return o A=1 id=r => OK DEDUCTED\n"
     "return o A=1 id=early lasting => OK DEDUCTED\n"
     "stock A => 8/0 v5\n"},
    {"the id of a batch lasts too", "set A 10 => OK 10/0 v1\n"
                                    "sell o A=5 => OK DEDUCTED\n"
                                    "& return o A=1 => OK DEDUCTED\n"
                                    "batch id=b lasting\n"
                                    "wait 3d\n"
                                    "tick\n"
                                    "& return o A=1 => OK replayed\n"
                                    "batch id=b lasting\n"
                                    "stock A => 6/0 v3\n"},
    {"a return from version 6 is recognized after the raise",
     "version 1\n"
     "raise 6 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "sell o A=5 => OK DEDUCTED\n"
     "return o A=1 id=r lasting => MALFORMED_COMMAND\n"
     "return o A=1 id=r => OK DEDUCTED\n"
     "raise 7 => OK\n"
     "return o A=1 id=r lasting => OK replayed DEDUCTED\n"},
    {"a partly shipped order is released, not cancelled",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=5 confirm => OK ACTIVE\n"
     "deduct o A=2 => OK ACTIVE\n"
     "cancel o id=c => ORDER_CONFLICT ACTIVE existed\n"
     "stock A => 8/3 v2 confirmed=3\n"
     "release o => OK DEDUCTED existed\n"
     "cancel o id=c => ORDER_CONFLICT replayed ACTIVE existed\n"
     "cancel o id=another => ORDER_CONFLICT DEDUCTED existed\n"
     "stock A => 8/0 v2\n"
     "return o A=2 => OK RETURNED\n"
     "cancel o => OK replayed RETURNED existed\n"},
    {"an order whose last shipment closed it is cancelled as before",
     "version 1\n"
     "raise 7 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "reserve short A=5 confirm => OK ACTIVE\n"
     "deduct short A=2 final => OK DEDUCTED\n"
     "cancel short => OK RETURNED existed\n"
     "reserve reduced A=5 confirm => OK ACTIVE\n"
     "release reduced A=3 => OK ACTIVE existed\n"
     "deduct reduced => OK DEDUCTED\n"
     "cancel reduced => OK RETURNED existed\n"
     "stock A => 10/0 v5\n"},
    {"other orders are cancelled as before", "version 1\n"
                                             "raise 7 => OK\n"
                                             "set A 10 => OK 10/0 v1\n"
                                             "reserve unconfirmed A=5 => OK ACTIVE\n"
                                             "deduct unconfirmed A=2 => OK ACTIVE\n"
                                             "cancel unconfirmed => OK RETURNED existed\n"
                                             "reserve unshipped A=5 confirm => OK ACTIVE\n"
                                             "cancel unshipped => OK RELEASED existed\n"
                                             "reserve sold A=5 confirm => OK ACTIVE\n"
                                             "deduct sold => OK DEDUCTED\n"
                                             "cancel sold => OK RETURNED existed\n"
                                             "reserve back A=5 confirm => OK ACTIVE\n"
                                             "deduct back A=2 => OK ACTIVE\n"
                                             "return back A=2 => OK ACTIVE\n"
                                             "cancel back => OK RETURNED existed\n"
                                             "stock A => 10/0 v7\n"},
    {"version 6 cancels a partly shipped order", "version 1\n"
                                                 "raise 6 => OK\n"
                                                 "set A 10 => OK 10/0 v1\n"
                                                 "reserve o A=5 confirm => OK ACTIVE\n"
                                                 "deduct o A=2 => OK ACTIVE\n"
                                                 "cancel o => OK RETURNED existed\n"
                                                 "stock A => 10/0 v3\n"},
    {"a forced Deduct of a cancelled sale is refused from version 7 on",
     "version 1\n"
     "raise 6 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=3 => OK ACTIVE\n"
     "deduct o => OK DEDUCTED\n"
     "cancel o => OK RETURNED existed\n"
     "deduct o force => OK replayed RETURNED\n"
     "raise 7 => OK\n"
     "deduct o force => ORDER_RETURNED RETURNED\n"
     "deduct o => OK replayed RETURNED\n"
     "stock A => 10/0 v3\n"},
    {"a forced Deduct is still a retry after a partial return",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=3 => OK ACTIVE\n"
     "deduct o force => OK DEDUCTED\n"
     "return o A=1 => OK DEDUCTED\n"
     "deduct o force => OK replayed DEDUCTED\n"},
    {"a receipt records its origin from version 7 on",
     "version 1\n"
     "raise 6 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "ship d A=4 to=2 outside => OK\n"
     "ship t A=4 to=2 => OK\n"
     "receive d A=1 => OK\n"
     "receive t A=1 => OK\n"
     "raise 7 => OK\n"
     "receive d A=1 => OK\n"
     "receive t A=1 => OK\n"
     "receive d A=1 discard => OK\n"
     "transfer 2 A=1 => OK\n"
     "recall t => OK\n"
     "origins A@2 => unknown unknown outside warehouse outside warehouse\n"
     "origins A => warehouse\n"},
    {"an observation that changes only the shortfall has a row from version 7 on",
     "version 1\n"
     "raise 6 => OK\n"
     "sell o A=2 force => OK DEDUCTED\n"
     "set A 0 => OK 0/0 v2\n"
     "raise 7 => OK\n"
     "sell p A=2 force => OK DEDUCTED\n"
     "set A 0 => OK 0/0 v4\n"
     "set A 0 => OK 0/0 v4\n"
     "history A => CORRECTION(2,0) DEDUCT(0,0) CORRECTION(2,0) DEDUCT(0,0) SET(0,0)\n"},
    {"a return to a new stock level keeps a retired SKU off sale",
     "version 1\n"
     "raise 7 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "set AB@2 1 => OK 1/0 v1\n"
     "sell o A=3 => OK DEDUCTED\n"
     "retire A => OK 7/0 v2 retired\n"
     "return o A=1 into=2 => OK DEDUCTED\n"
     "stock A@2 => 1/0 v2 retired\n"
     "availability A@2 => CREATE:0>0 RETIRE:0>0 RETURN:0>0\n"
     "set A@2 1 => OK 1/0 v2\n"},
    {"so do transfers, but not a new delivery", "version 1\n"
                                                "raise 7 => OK\n"
                                                "set A 10 => OK 10/0 v1\n"
                                                "ship t A=2 to=2 => OK\n"
                                                "retire A => OK 8/0 v2 retired\n"
                                                "retire A@2 => OK 0/0 v1 incoming=2 retired\n"
                                                "receive t into=3 => OK\n"
                                                "transfer 4 A=1 force => OK\n"
                                                "ship u A=1 to=5 force => OK\n"
                                                "ship d A=1 to=6 outside => OK\n"
                                                "stock A@3 => 2/0 v2 retired\n"
                                                "stock A@4 => 1/0 v2 retired\n"
                                                "stock A@5 => 0/0 v1 incoming=1 retired\n"
                                                "stock A@6 => 0/0 v1 incoming=1\n"},
    {"the new stock level is active if any other one is", "version 1\n"
                                                          "raise 7 => OK\n"
                                                          "set A 10 => OK 10/0 v1\n"
                                                          "set A@9 0 => OK 0/0 v1\n"
                                                          "sell o A=3 => OK DEDUCTED\n"
                                                          "retire A => OK 7/0 v2 retired\n"
                                                          "return o A=1 into=2 => OK DEDUCTED\n"
                                                          "history A@2 => RETURN(1,0)\n"
                                                          "stock A@2 => 1/0 v1\n"},
    {"at version 6 the new stock level is always active", "version 1\n"
                                                          "raise 6 => OK\n"
                                                          "set A 10 => OK 10/0 v1\n"
                                                          "sell o A=3 => OK DEDUCTED\n"
                                                          "retire A => OK 7/0 v2 retired\n"
                                                          "return o A=1 into=2 => OK DEDUCTED\n"
                                                          "stock A@2 => 1/0 v1\n"},
    {"expected_last_index detects what the version does not",
     "set A 10 last-index=0 => OK 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "set A 12 version=1 last-index=2 => VERSION_MISMATCH 10/0 v1 retired\n"
     "policy A safety=3 last-index=2 => VERSION_MISMATCH 10/0 v1 retired\n"
     "set A 12 last-index=0 => VERSION_MISMATCH 10/0 v1 retired\n"
     "set A 12 last-index=4 => OK 12/0 v2 retired\n"
     "set B 1 last-index=4 => VERSION_MISMATCH\n"},
    {"a retry is not compared by expected_last_index",
     "set A 10 => OK 10/0 v1\n"
     "set A 12 id=r last-index=2 => OK 12/0 v2\n"
     "sell o A=5 => OK DEDUCTED\n"
     "set A 12 id=r last-index=6 => OK replayed 12/0 v2\n"
     "stock A => 7/0 v3\n"},
    {"an approval does not undo a later retirement",
     "version 1\n"
     "raise 7 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"
     "set A 20 actor=tom => AWAITS_APPROVAL ...\n"
     "retire A => OK 10/0 v1 retired\n"
     "approve 1 actor=mia => COUNT_STALE 10/0 v1 retired\n"
     "reject 1 actor=mia => OK\n"
     "set A 20 actor=tom => AWAITS_APPROVAL ...\n"
     "approve 2 actor=mia => OK 20/0 v2\n"},
    {"nor one by an undo", "version 1\n"
                           "raise 7 => OK\n"
                           "set A 10 => OK 10/0 v1\n"
                           "retire A => OK 10/0 v1 retired\n"
                           "set A 10 import=i => OK ...\n"
                           "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"
                           "set A 20 actor=tom => AWAITS_APPROVAL ...\n"
                           "undo i => OK ...\n"
                           "approve 1 actor=mia => COUNT_STALE 10/0 v1 retired\n"},
    {"a feed row is approved after a retirement, and revives nothing",
     "set A 10 => OK 10/0 v1\n"
     "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"
     "wait 1h\n"
     "set A 20 actor=tom import=i as-of=-1m => AWAITS_APPROVAL ...\n"
     "retire A => OK 10/0 v1 retired\n"
     "approve 1 actor=mia => OK existed 20/0 v2 retired\n"},
    {"at version 6 an approval revives",
     "version 1\n"
     "raise 6 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"
     "set A 20 actor=tom => AWAITS_APPROVAL ...\n"
     "retire A => OK 10/0 v1 retired\n"
     "approve 1 actor=mia => OK 20/0 v2\n"},
    {"version 6 has no expected_last_index",
     "version 1\n"
     "raise 6 => OK\n"
     "set A 10 last-index=0 => MALFORMED_COMMAND\n"
     "policy A safety=1 last-index=0 => MALFORMED_COMMAND\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/version_7", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
