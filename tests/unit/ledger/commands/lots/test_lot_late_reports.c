/*
 * test_lot_late_reports.c - reports about lots that arrive in another order than they occurred.
 */
#include "fixture.h"

#define TWO_LOTS                                                                                   \
    "set A 7 lot=X:2 lot=Y:5 => OK ...\n"                                                          \
    "wait 1h\n"

#define RECALLED                                                                                   \
    "set A 100 lot=X:100 lot=Y:0 => OK ...\n"                                                      \
    "set A@2 100 => OK ...\n"                                                                      \
    "block A X => OK ...\n"                                                                        \
    "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"                              \
    "wait 1h\n"

static const struct fixture_case cases[] = {
    {"a deficit does not add blocked units to a net figure",
     TWO_LOTS "block A X => OK ...\n"
              "wait 1h\n"
              "sell o A=8 force lot=X occurred=-10m => OK ...\n"
              "set A 5 net-unsellable as-of=-20m => OK ...\n"
              "cancel o occurred=-10m => OK ...\n"
              "lots A => X=2 Y=5\n"},
    {"a deficit does not add units to an omitted lot",
     TWO_LOTS "block A X => OK ...\n"
              "wait 1h\n"
              "sell o A=8 force lot=X => OK ...\n"
              "set A 5 lot=Y:5 as-of=-20m => OK ...\n"
              "adjust A +7 lot=X occurred=-10m => OK ...\n"
              "lots A => X=1 Y=5\n"},
    {"a late delivery of an omitted lot counts although its units were sold since",
     TWO_LOTS "block A X => OK ...\n"
              "wait 1h\n"
              "set A 5 lot=Y:5 as-of=-20m => OK ...\n"
              "sell o A=8 force lot=X => OK ...\n"
              "adjust A +7 lot=X occurred=-30m => OK ...\n"
              "lots A => X=1 Y=5\n"},
    {"a lot that is recalled after a feed was booked was not left out",
     TWO_LOTS "lot A Z => OK\n"
              "block A Z => OK ...\n"
              "adjust A +7 lot=Z occurred=-2h => OK ...\n"
              "lots A => X=2 Y=5\n"},
    {"a mark keeps its lot if it is reported before the delivery",
     TWO_LOTS "mark A 4 as=damaged lot=X force occurred=-10m => OK ...\n"
              "adjust A +3 lot=X occurred=-20m => OK ...\n"
              "lots A => X=5!4 Y=5\n"},
    {"a mark that is reported after its removal does not hide blocked units",
     TWO_LOTS "mark A 3 as=damaged lot=Y => OK ...\n"
              "mark A 2 from=damaged as=sellable lot=X force occurred=-10m => OK ...\n"
              "mark A 2 as=damaged lot=X force occurred=-20m => OK ...\n"
              "lots A => X=2 Y=5!3\n"},
    {"a removed mark that had no lot does not cancel a later one",
     TWO_LOTS "mark A 2 as=damaged => OK ...\n"
              "mark A 2 from=damaged as=sellable lot=X => OK ...\n"
              "wait 1h\n"
              "mark A 2 as=damaged lot=X occurred=-20m => OK ...\n"
              "lots A => X=2!2 Y=5\n"},
    {"a late removal of a mark counts although a feed has stated the same marks",
     TWO_LOTS "mark A 2 as=damaged lot=X occurred=-50m => OK ...\n"
              "set A 7 damaged=2 as-of=-10m => OK ...\n"
              "mark A 2 from=damaged as=sellable lot=X force occurred=-30m => OK ...\n"
              "mark A 2 as=damaged lot=Y force occurred=-20m => OK ...\n"
              "lots A => X=2 Y=5\n"},
    {"an undo names a stock level whose import replaced the deficit of an empty lot",
     TWO_LOTS "sell o A=4 force lot=X => OK ...\n"
              "wait 1h\n"
              "set A 5 lot=Y:5 as-of=-10m import=f => OK ...\n"
              "adjust A +2 lot=X occurred=-90m => OK ...\n"
              "undo f => OK restored=0 skipped=1 | A 5>5 COUNT_STALE ...\n"},
    {"an undo keeps a deficit that is newer than the restored observation",
     TWO_LOTS "lot A Z => OK\n"
              "block A Z => OK ...\n"
              "set A 9 lot=X:2 lot=Y:7 as-of=-10m import=f => OK ...\n"
              "sell o A=2 force lot=Z => OK ...\n"
              "undo f => OK ...\n"
              "adjust A +3 lot=Z occurred=-20m => OK ...\n"
              "lots A => X=2 Y=5 Z=1\n"},
    {"a late shipment takes lots if the feed was net of its order",
     TWO_LOTS "reserve o A=3 confirm => OK ...\n"
              "wait 1h\n"
              "set A 4 net-confirmed as-of=-10m => OK ...\n"
              "deduct o occurred=-20m => OK ...\n"
              "lots A => Y=4\n"},
    {"an undo gives a lot the marks that the import had no room for",
     TWO_LOTS "set A 6 lot=X:1 lot=Y:5 as-of=-10m import=f => OK ...\n"
              "mark A 2 as=damaged lot=X => OK ...\n"
              "undo f => OK restored=1 ...\n"
              "lots A => X=2!2 Y=5\n"},
    {"an undo names a stock level whose marks have lost their lots",
     TWO_LOTS "mark A 2 as=damaged lot=X occurred=-20m => OK ...\n"
              "set A 7 damaged=0 as-of=-10m import=f => OK ...\n"
              "undo f => OK restored=0 skipped=1 ...\n"},
    {"a late delivery of an omitted lot brings back the marks that the feed removed",
     TWO_LOTS "block A X => OK ...\n"
              "mark A 20 as=inspection lot=X force occurred=-20m => OK ...\n"
              "set A 5 lot=Y:5 as-of=-10m => OK ...\n"
              "adjust A +18 lot=X occurred=-30m => OK ...\n"
              "mark A 20 from=inspection as=damaged lot=X => OK ...\n"},
    {"marks keep their lot if an observation only hides them",
     TWO_LOTS "mark A 2 as=damaged lot=X => OK ...\n"
              "set A 1 as-of=-10m => OK ...\n"
              "lots A => X=2!2 Y=5 unassigned=-6\n"},
    {"units that left their block behind cannot be returned elsewhere as sellable",
     RECALLED "sell o A=100 force lot=Y till => OK ...\n"
              "return o into=2 till => LIMIT_EXCEEDED ...\n"
              "return o till => OK ...\n"},
    {"a return elsewhere cannot restock a shortfall in place of blocked units",
     RECALLED "sell o A=200 force till => OK ...\n"
              "return o A=100 into=2 lot=Y till => LIMIT_EXCEEDED ...\n"},
    {"a made-up late return does not block the unassigned units",
     RECALLED "sell o A@2=100 force lot=X occurred=-3h till => OK ...\n"
              "cancel o occurred=-2h till => OK ...\n"
              "lots A@2 => unassigned=100\n"},
    {"assumed marks do not take units out of a blocked lot",
     RECALLED "set A 0 net-unsellable => OK ...\n"
              "wait 1m\n"
              "ship t to=2 A=100 from=damaged lot=X force actor=bob => OK ...\n"
              "stock A => 0/0 v2\n"
              "receive t as=sellable actor=bob => OK ...\n"
              "stock A@2 => 200/0 v2 blocked=100\n"},
    {"nor can they arrive as sellable under another lot's name",
     RECALLED "set A 0 net-unsellable => OK ...\n"
              "wait 1m\n"
              "ship t to=2 A=100 from=damaged lot=Y force actor=bob => OK ...\n"
              "receive t as=sellable actor=bob => AWAITS_APPROVAL ...\n"},
    {"at version 7 their transfer would free the lot's units, and so waits",
     "version 1\n"
     "raise 7 => OK\n" RECALLED "set A 0 net-unsellable => OK ...\n"
     "wait 1m\n"
     "ship t to=2 A=100 from=damaged lot=X force actor=bob => AWAITS_APPROVAL ...\n"},
    {"a late transfer of a blocked lot is limited although unassigned is negative",
     RECALLED "set A 100 as-of=-1m => OK ...\n"
              "sell o A=100 force lot=Y => OK ...\n"
              "cancel o => OK ...\n"
              "ship t to=2 A=100 lot=X force occurred=-10m actor=bob => AWAITS_APPROVAL ...\n"},
};

int main(void)
{
    return fixture_run_cases("lot_late_reports", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
