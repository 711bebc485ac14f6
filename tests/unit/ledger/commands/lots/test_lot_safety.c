/*
 * test_lot_safety.c - ordinary mistakes and wrong guesses do not put blocked units on sale.
 */
#include "fixture.h"

#include <string.h>

#define ONE_LOT                                                                                    \
    "set A 0 => OK ...\n"                                                                          \
    "adjust A +10 lot=L1:10:10d => OK ...\n"
#define TWO_LOTS                                                                                   \
    ONE_LOT "adjust A +10 lot=L2:10:20d => OK ...\n"                                               \
            "wait 1h\n"
#define TOO_OLD ONE_LOT "policy A shelf-life=15d => OK ...\n"
#define SOLD_BLOCKED                                                                               \
    TWO_LOTS "block A L1 => OK ...\n"                                                              \
             "sell o A=4 lot=L1 force => OK ...\n"                                                 \
             "wait 1h\n"
#define APPROVALS "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"

static const struct fixture_case cases[] = {
    {"a receipt that precedes its shipment cannot vanish in an observation",
     "set A 5 => OK ...\n"
     "wait 2h\n"
     "set A@2 0 => OK ...\n"
     "wait 1h\n"
     "ship t A=5 to=2 => OK\n"
     "receive t occurred=-2h => TIME_OUT_OF_RANGE ...\n"
     "stock A@2 => 0/0 v1 incoming=5\n"
     "receive t occurred=-30m => OK\n"
     "stock A@2 => 5/0 v2\n"},
    {"a delivery from outside keeps its time", "set A 5 as-of=-1h => OK ...\n"
                                               "ship t A=5 to=1 outside => OK\n"
                                               "receive t occurred=-2h => OK\n"
                                               "stock A => 5/0 ...\n"},
    {"a new lot must not resemble another one, in any warehouse",
     "set A 30 lot=Ab26:28 lot=0012:2 => OK ...\n"
     "open c => OK ...\n"
     "submit c A=28 lot=aB26:28 => LOT_CONFLICT ...\n"
     "set A 30 lot=12:30 => LOT_CONFLICT ...\n"
     "adjust A@2 +1 lot=00012 force => LOT_CONFLICT ...\n"
     "ship t A=1 to=2 outside => OK\n"
     "receive t lot=AB26 => LOT_CONFLICT ...\n"
     "adjust A +3 lot=Ab2:1 lot=Ab260:1 lot=102:1 => OK ...\n"
     "set B 1 lot=12:1 => OK ...\n"
     "lot A 12 => OK\n"
     "adjust A +1 lot=12 => OK ...\n"},
    {"a forced sale does not establish a mistyped name",
     ONE_LOT "sell o A=2 lot=l1:1 lot=l2:1 force => OK ...\n"
             "adjust A +1 lot=l1 => LOT_CONFLICT ...\n"
             "adjust A +1 lot=L2 => OK ...\n"},
    {"a count must list a blocked lot whose units it finds elsewhere",
     TWO_LOTS "block A L1 => OK ...\n"
              "open c => OK ...\n"
              "submit c A=20 lot=X1:10 lot=L2:10 => OK ...\n"
              "post c => LOT_BLOCKED ...\n"
              "submit c A=20 lot=L2:10 => OK ...\n"
              "post c => LOT_BLOCKED ...\n"
              "lots A => L1=10 L2=10\n"
              "submit c A=20 lot=L1:0 lot=L2:20 => OK ...\n"
              "post c => OK ...\n"
              "lots A => L2=20\n"},
    {"a deficit from before a count does not keep a later guess",
     "set A 3 lot=K:1 => OK ...\n"
     "sell first A=3 lot=K:3 => OK ...\n"
     "wait 1s\n"
     "adjust A +2 lot=K => OK ...\n"
     "open c => OK ...\n"
     "submit c A=2 lot=L:2 => OK ...\n"
     "wait 1s\n"
     "sell second A=1 => OK ...\n"
     "post c => OK ...\n"
     "lots A => L=1\n"},
    {"units that leave several blocked lots are approved together",
     "set A 8 lot=K:4 lot=L:4 => OK ...\n"
     "block A K => OK ...\n"
     "block A L => OK ...\n" APPROVALS
     "set A 8 lot=K:0 lot=L:0 lot=M:4 lot=N:4 actor=tom => AWAITS_APPROVAL ...\n"},
    {"units that an undo takes out of several blocked lots are approved together",
     "set A 8 => OK ...\n"
     "wait 1m\n"
     "set A 8 lot=K:4 lot=L:4 import=i => OK ...\n"
     "block A K => OK ...\n"
     "block A L => OK ...\n" APPROVALS "undo i actor=tom => AWAITS_APPROVAL ...\n"
     "lots A => K=4 L=4\n"},
    {"unassigned units leave first", "set A 10 => OK ...\n"
                                     "adjust A +10 lot=L1 => OK ...\n"
                                     "sell o A=10 => OK DEDUCTED\n"
                                     "block A L1 => OK ...\n"
                                     "stock A => 10/0 v3 blocked=10\n"},
    {"unassigned units leave first in a late sale",
     "set A 20 lot=L1:10 => OK ...\n"
     "wait 2h\n"
     "set A 8 => OK ...\n"
     "wait 1m\n"
     "sell o A=12 occurred=-1h => OK DEDUCTED {L1=-2?}\n"
     "lots A => L1=8\n"},
    {"a scan at arrival corrects the source, also for a count that is posted later",
     TWO_LOTS "open c => OK ...\n"
              "submit c A=20 lot=L1:10 lot=L2:10 => OK ...\n"
              "wait 1m\n"
              "ship t A=10 to=2 => OK {L1=-10?}\n"
              "wait 1h\n"
              "receive t lot=L2 => OK {L2=10}\n"
              "lots A => L1=10\n"
              "post c => OK ...\n"
              "lots A => L1=10\n"
              "wait 10d\n"
              "sell o A=1 => INSUFFICIENT_STOCK ...\n"},
    {"a scan at arrival neither frees blocked units nor overrules a count",
     TWO_LOTS "ship t A=4 to=2 => OK ...\n"
              "block A L2 => OK ...\n"
              "receive t A=2 lot=L2 => OK ...\n"
              "lots A => L1=6 L2=10\n"
              "unblock A L2 => OK ...\n"
              "wait 1m\n"
              "set A 16 lot=L1:10 lot=L2:6 => OK ...\n"
              "receive t lot=L2 => OK ...\n"
              "lots A => L1=10 L2=6\n"},
    {"a late receipt supplies the sales that followed it",
     "set A 0 => OK ...\n"
     "wait 2h\n"
     "sell o A=2 force => OK ...\n"
     "adjust A +10 lot=L1:10:10d occurred=-1h => OK ...\n"
     "lots A => L1=8\n"
     "sell p A=8 => OK ...\n"
     "adjust A +10 lot=L2 => OK ...\n"
     "wait 10d\n"
     "sell q A=10 => OK DEDUCTED {L2=-10?}\n"},
    {"a late receipt does not supply earlier sales", "set A 0 => OK ...\n"
                                                     "wait 1m\n"
                                                     "sell o A=2 force => OK ...\n"
                                                     "wait 2h\n"
                                                     "adjust A +10 lot=L1 occurred=-1h => OK ...\n"
                                                     "lots A => L1=10 unassigned=-2\n"},
    {"a count revises the lots of later sales",
     TWO_LOTS "open c => OK ...\n"
              "submit c A=12 lot=L1:2 lot=L2:10 => OK ...\n"
              "sell o A=5 => OK ...\n"
              "post c => OK ...\n"
              "lots A => L2=7\n"
              "sell p A=7 => OK ...\n"
              "adjust A +10 lot=L3 => OK ...\n"
              "wait 20d\n"
              "sell q A=10 => OK DEDUCTED {L3=-10?}\n"},
    {"a revised guess does not lower a blocked lot",
     TWO_LOTS "open c => OK ...\n"
              "submit c A=12 lot=L1:2 lot=L2:10 => OK ...\n"
              "sell o A=5 => OK ...\n"
              "block A L2 => OK ...\n"
              "post c => OK ...\n"
              "lots A => L2=10 unassigned=-3\n"},
    {"an order and a sale inherit the pins of their cart",
     TWO_LOTS "reserve cart A=4 after=2001-09-25 => OK ...\n"
              "reserve o A=3 replaces=cart => OK ...\n"
              "lots A => L1=10 L2=10^3\n"
              "sell p A=3 replaces=o lot=L1:1 => OK DEDUCTED {L1=-1 L2=-2?}\n"
              "lots A => L1=9 L2=8\n"},
    {"a unit that is returned in a blocked lot stays in it",
     "set A 10 lot=L71:10 => OK ...\n"
     "sell o A=2 => OK ...\n"
     "sell p A=2 lot=L71 => OK ...\n"
     "lot A L17 => OK\n"
     "block A L17 => OK ...\n"
     "return o A=1 lot=L17 => OK DEDUCTED {L17=1}\n"
     "return p A=1 lot=L17 => OK DEDUCTED {L17=1}\n"
     "lots A => L17=2 L71=6\n"},
    {"a write-off needs the units of its lot, a time when they were there, or force",
     TWO_LOTS "transfer 2 A=10 lot=L1 => OK ...\n"
              "wait 1h\n"
              "adjust A -3 lot=L1 => INSUFFICIENT_STOCK ...\n"
              "mark A 3 from=sellable discard lot=L1 => INSUFFICIENT_STOCK ...\n"
              "adjust A -3 lot=L1 occurred=-30m => INSUFFICIENT_STOCK ...\n"
              "adjust A -3 lot=L1 occurred=-90m => OK ...\n"
              "adjust A -3 lot=L1 force => OK ...\n"},
    {"unblocking many units needs a second person",
     TWO_LOTS APPROVALS "block A L2 => OK ...\n"
                        "wait 10d\n"
                        "unblock A L2 actor=tom => AWAITS_APPROVAL #1\n"
                        "lot A L1 expires= actor=tom => AWAITS_APPROVAL #2\n"
                        "stock A => 20/0 v3 blocked=20\n"
                        "approve 1 actor=tom => NOT_APPROVED\n"
                        "approve 1 actor=mia => OK ...\n"
                        "approve 2 actor=mia => OK ...\n"
                        "stock A => 20/0 v3\n"
                        "policy A shelf-life=15d => OK ...\n"
                        "policy A shelf-life=1d actor=tom => AWAITS_APPROVAL #3\n"
                        "approve 3 actor=mia => OK 20/0 v3\n"},
    {"units in transit count for the approval, which does not end a later recall",
     ONE_LOT APPROVALS "block A L1 => OK ...\n"
                       "ship t A=10 to=2 lot=L1 => OK ...\n"
                       "unblock A L1 actor=tom => AWAITS_APPROVAL #1\n"
                       "receive t A=5 into=3 => OK ...\n"
                       "receive t => OK ...\n"
                       "unblock A L1 actor=tom => AWAITS_APPROVAL #2\n"
                       "approve 2 actor=mia => OK ...\n"
                       "wait 1m\n"
                       "block A L1 => OK ...\n"
                       "approve 1 actor=mia => COUNT_STALE ...\n"},
    {"marking blocked units does not avoid the approval",
     TOO_OLD APPROVALS "mark A 10 as=inspection lot=L1 => OK ...\n"
                       "policy A shelf-life=1d actor=tom => AWAITS_APPROVAL #1\n"
                       "lot A L1 expires= actor=tom => AWAITS_APPROVAL #2\n"
                       "policy A shelf-life=14d actor=tom => AWAITS_APPROVAL #3\n"
                       "block A L1 => OK ...\n"
                       "policy A shelf-life=1d actor=tom => AWAITS_APPROVAL #4\n"
                       "unblock A L1 actor=tom => AWAITS_APPROVAL #5\n"},
    {"selling blocked units and returning them does not avoid the approval",
     TOO_OLD APPROVALS "sell o A=10 lot=L1 force => OK ...\n"
                       "policy A shelf-life=1d actor=tom => AWAITS_APPROVAL #1\n"
                       "lot A L1 expires= actor=tom => AWAITS_APPROVAL #2\n"
                       "block A L1 => OK ...\n"
                       "unblock A L1 actor=tom => AWAITS_APPROVAL #3\n"
                       "return o => OK ...\n"
                       "approve 1 actor=mia => OK ...\n"
                       "approve 2 actor=mia => OK ...\n"
                       "sell p A=1 => INSUFFICIENT_STOCK ...\n"
                       "approve 3 actor=mia => OK ...\n"
                       "sell q A=10 => OK ...\n"},
    {"a later date needs the approval before the lot expires, but the same or an earlier one does "
     "not",
     ONE_LOT APPROVALS "lot A L1 expires=20d actor=tom => AWAITS_APPROVAL #1\n"
                       "lot A L1 expires=5d => OK ...\n"
                       "lot A L1 expires=5d => OK ...\n"
                       "unblock A L1 => OK ...\n"},
    {"a limit without approvals does not prevent unblocking",
     TOO_OLD "settings largest_adjustment=5 => OK\n"
             "block A L1 => OK ...\n"
             "unblock A L1 => OK ...\n"
             "policy A shelf-life=1d => OK ...\n"
             "lot A L1 expires= => OK ...\n"},
    {"a return to a shorter minimum shelf life is refused, however small",
     TOO_OLD APPROVALS "set A@2 0 => OK ...\n"
                       "sell o A=10 lot=L1 force => OK ...\n"
                       "return o A=1 into=2 => LIMIT_EXCEEDED ...\n"
                       "return o A=1 into=2 as=inspection => LIMIT_EXCEEDED ...\n"
                       "return o A=1 into=2 discard => OK ...\n"
                       "return o A=9 => OK ...\n"
                       "lots A => L1=9\n"},
    {"shipping blocked units does not avoid the approval",
     TOO_OLD APPROVALS "ship t A=10 to=2 lot=L1 => OK ...\n"
                       "policy A shelf-life=1d actor=tom => AWAITS_APPROVAL #1\n"
                       "lot A L1 expires= actor=tom => AWAITS_APPROVAL #2\n"
                       "policy A shelf-life=16d => OK ...\n"
                       "receive t actor=tom => AWAITS_APPROVAL #3\n"
                       "approve 3 actor=mia => OK ...\n"
                       "lots A@2 => L1=10\n"},
    {"a transfer to a shorter minimum shelf life needs the approval",
     TOO_OLD APPROVALS "transfer 2 A=6 lot=L1 actor=tom => AWAITS_APPROVAL #1\n"
                       "lots A => L1=10\n"
                       "approve 1 actor=mia => OK ...\n"
                       "transfer 2 A=1 lot=L1 actor=tom => AWAITS_APPROVAL #2\n"
                       "lots A@2 => L1=6\n"},
    {"another name on arrival does not avoid the approval",
     TOO_OLD APPROVALS "ship t A=2 to=2 force => OK ...\n"
                       "receive t lot=X actor=tom => AWAITS_APPROVAL #1\n"
                       "lot A Y => OK\n"
                       "sell o A=2 force => OK ...\n"
                       "return o into=2 lot=Y => LIMIT_EXCEEDED ...\n"},
    {"unblocking needs the approval before the SKU has a stock level",
     APPROVALS "lot A L1 expires=5d => OK\n"
               "block A L1 => OK ...\n"
               "unblock A L1 actor=tom => AWAITS_APPROVAL #1\n"
               "lot A L1 expires= actor=tom => AWAITS_APPROVAL #2\n"
               "set A@2 3 lot=L1:3 => OK ...\n"
               "stock A@2 => 3/0 v1 blocked=3\n"
               "approve 1 actor=mia => OK ...\n"
               "stock A@2 => 3/0 v1\n"
               "stock A => absent\n"},
    {"a feed returns its surplus to a blocked lot that was sold, and an undo reverses that",
     SOLD_BLOCKED APPROVALS "set A 21 as-of=-2m import=i => OK ...\n"
                            "lots A => L1=10 L2=10 unassigned=1\n"
                            "undo i => OK ...\n"
                            "lots A => L1=6 L2=10\n"
                            "set A 19 as-of=-1m import=j => OK ...\n"
                            "lots A => L1=9 L2=10\n"},
    {"so does a count, also if the lot has run out",
     SOLD_BLOCKED "sell p A=6 lot=L1 force occurred=-5m => OK ...\n"
                  "open c => OK ...\n"
                  "submit c A=20 => OK ...\n"
                  "post c => OK ...\n"
                  "lots A => L1=10 L2=10\n"},
    {"a feed from before a blocked sale neither confirms nor refutes it",
     SOLD_BLOCKED "set A 21 as-of=-90m import=i => OK ...\n"
                  "lots A => L1=6 L2=10 unassigned=1\n"
                  "set A 21 as-of=-1m import=j => OK ...\n"
                  "lots A => L1=10 L2=10 unassigned=1\n"},
    {"a feed without a surplus confirms a blocked sale",
     SOLD_BLOCKED "set A 16 as-of=-2m import=i => OK ...\n"
                  "set A 20 as-of=-1m import=j => OK ...\n"
                  "lots A => L1=6 L2=10 unassigned=4\n"},
    {"a blocked lot gets back no more than it had",
     SOLD_BLOCKED "sell p A=9 lot=L1 force => OK ...\n"
                  "set A 20 => OK ...\n"
                  "lots A => L1=10 L2=10\n"},
    {"a full lot table does not stop a feed", ONE_LOT "block A L1 => OK ...\n"
                                                      "sell o A=10 lot=L1 force => OK ...\n"
                                                      "adjust A +128 lots=K:128 => OK ...\n"
                                                      "set A 138 => OK 138/0 ...\n"},
    {"the first date completes a lot", "set A@2 1 lot=L9:1 => OK ...\n"
                                       "set A 5 lot=L9:5:10d => OK ...\n"
                                       "adjust A +1 lot=L9:1:20d => LOT_CONFLICT ...\n"
                                       "wait 10d\n"
                                       "tick\n"
                                       "stock A@2 => 1/0 v1 blocked=1\n"},
    {"a recall is in the history of its lot, even if that has no units",
     ONE_LOT "block A L1 => OK ...\n"
             "adjust A -10 lot=L1 => OK ...\n"
             "unblock A L1 => OK ...\n"
             "lot-history A => ADJUST{L1=10} LOT{L1=0} ADJUST{L1=-10} LOT{L1=0}\n"},
    {"wrong feeds without lots do not erase a lot", ONE_LOT "set A 0 => OK ...\n"
                                                            "set A 10 => OK ...\n"
                                                            "block A L1 => OK ...\n"
                                                            "stock A => 10/0 v4 blocked=10\n"},
};

static void expect_warning(struct fixture *fixture, const char *step, const char *text)
{
    struct ledger_result result;
    fixture_take(fixture, step, &result);
    assert_int_equal(result.verdict, LEDGER_OK);
    assert_non_null(strstr(fixture->message, text));
}

static void doubtful_results_have_a_warning(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, TWO_LOTS "wait 10d\n"
                                   "open c => OK ...\n"
                                   "submit c A=10 => OK ...\n");
    expect_warning(&fixture, "post c", "count the stock level by lot");
    expect_warning(&fixture, "adjust A +10", "arrived without a lot");
    expect_warning(&fixture, "set A 20 lot=L1:0 lot=L2:20", "and become sellable");
    expect_warning(&fixture, "lot A l2", "resembles lot \"L2\"");
    fixture_run(&fixture, "reserve cart A=1 lot=L2 => OK ...\n");
    expect_warning(&fixture, "reserve o A=2 replaces=cart", "do not cover all units");
    expect_warning(&fixture, "sell late A=1 force limit=ann:6:1d lot=L1", "BLOCKED_SALE");
    fixture_run(&fixture, "set B 4 lot=K:4 => OK ...\n"
                          "set C 4 lot=K:4 => OK ...\n"
                          "block C K => OK ...\n"
                          "set D 4 => OK ...\n"
                          "open d => OK ...\n"
                          "submit d D=0 => OK ...\n"
                          "sell d D=1 => OK ...\n"
                          "submit d B=3 => OK ...\n"
                          "submit d C=4 lot=K:0 lot=L:4 => OK ...\n");
    expect_warning(&fixture, "post d", "and become sellable");
    fixture_run(&fixture, "set E 4 lot=K:4 => OK ...\n"
                          "block E K => OK ...\n"
                          "adjust E -4 lot=K => OK ...\n"
                          "open e => OK ...\n"
                          "submit e E=4 => OK ...\n");
    expect_warning(&fixture, "post e", "count the stock level by lot");
    fixture_close(&fixture);
}

static void unblocking_has_a_warning(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, TOO_OLD);
    expect_warning(&fixture, "transfer 2 A=1 lot=L1", "may now be sold");
    fixture_run(&fixture, "sell o A=9 lot=L1 force => OK ...\n");
    expect_warning(&fixture, "policy A shelf-life=1d", "may now be sold");
    fixture_run(&fixture, "wait 10d\n");
    expect_warning(&fixture, "lot A L1 expires=", "may now be sold");
    fixture_close(&fixture);
}

static void units_that_may_escape_a_recall_have_a_warning(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, TWO_LOTS "set A@2 1 => OK ...\n"
                                   "lot A l-1 => OK\n");
    expect_warning(&fixture, "block A L1", "also has units without a lot");
    expect_warning(&fixture, "adjust A +1 lot=l-1", "under another name");
    expect_warning(&fixture, "lot A L.1", "resembles lot \"L1\"");
    expect_warning(&fixture, "set A 22 lot=L1:10 lot=L2:10 lot=L.1:2", "under another name");
    fixture_run(&fixture, "sell o A=1 lot=L1 force => OK ...\n");
    expect_warning(&fixture, "set A 22", "went back to their lot");
    fixture_run(&fixture, "set C 1 lot=K:1 => OK ...\n"
                          "block C K => OK ...\n"
                          "sell p C=1 force => OK ...\n"
                          "open c => OK ...\n"
                          "submit c C=1 => OK ...\n"
                          "sell q C=3 force => OK ...\n");
    expect_warning(&fixture, "post c", "went back to their lot");
    fixture_run(&fixture, APPROVALS "adjust A +6 lot=X actor=tom => AWAITS_APPROVAL ...\n"
                                    "set B 1 lot=K:1 => OK ...\n");
    expect_warning(&fixture, "approve 1 actor=mia", "under another name");
    expect_warning(&fixture, "adjust B +1", "arrived without a lot");
    expect_warning(&fixture, "set B 4", "blocks the 3 without a lot");
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(doubtful_results_have_a_warning),
        cmocka_unit_test(unblocking_has_a_warning),
        cmocka_unit_test(units_that_may_escape_a_recall_have_a_warning)};
    return fixture_run_cases("ledger/lot_safety", cases, sizeof cases / sizeof *cases, others,
                             sizeof others / sizeof *others);
}
