/* test_version_8.c - the rules of ledger version 8, and how they meet those of version 7. */
#include <stdio.h>

#include "fixture.h"

/* Two marks leave lot X, which is not known to have any. */
#define TWO_OWED                                                                                   \
    "set A 6 lot=X:1 lot=Y:5 => OK ...\n"                                                          \
    "wait 2h\n"                                                                                    \
    "mark A 2 as=damaged => OK ...\n"                                                              \
    "mark A 2 from=damaged as=sellable lot=X force => OK ...\n"                                    \
    "wait 1h\n"
#define MARK_AND_LATE_DELIVERY                                                                     \
    "mark A 1 as=damaged lot=X => OK ...\n"                                                        \
    "adjust A +2 lot=X occurred=-2h => OK ...\n"
#define RECALLED                                                                                   \
    "set A 8 lot=X:3 lot=Y:5 => OK ...\n"                                                          \
    "block A X => OK ...\n"                                                                        \
    "wait 2h\n"
#define NET_FIGURE                                                                                 \
    "set A 5 net-unsellable => OK 8/0 v1 blocked=3\n"                                              \
    "wait 1h\n"
/* The ledger must assume that the two units were damaged. */
#define LIFT_FROM_X "mark A 2 from=damaged as=sellable lot=X force occurred=-1m => OK ...\n"
#define LIFT_FROM_Y "mark A 2 from=damaged as=sellable lot=Y force occurred=-1m => OK ...\n"
#define APPROVALS   "settings larger_adjustments_wait=1 largest_adjustment=10 => OK\n"
/* A write-off and a receipt of lot Y precede a feed row. Only the write-off has been approved. */
#define OVERRULED_Y(row)                                                                           \
    "wait 4h\n"                                                                                    \
    "adjust A -30 lot=Y force occurred=-1h actor=clerk => AWAITS_APPROVAL ...\n"                   \
    "adjust A +30 lot=Y force occurred=-2h actor=clerk => AWAITS_APPROVAL ...\n"                   \
    "set A " row " import=feed by-lot as-of=-1m => OK ...\n"                                       \
    "wait 1h\n"                                                                                    \
    "approve 1 actor=manager => OK ...\n"                                                          \
    "wait 1h\n"
/* A write-off and its reversal precede a feed row, and are approved on both sides of a count. */
#define APPROVED_AROUND_COUNT(units)                                                               \
    "set A 17 lot=X:17 => OK ...\n" APPROVALS "wait 2h\n"                                          \
    "adjust A -" units " force occurred=-1h lot=X actor=clerk => AWAITS_APPROVAL ...\n"            \
    "adjust A +" units " force occurred=-1h lot=X actor=clerk => AWAITS_APPROVAL ...\n"            \
    "set A 17 import=feed by-lot as-of=-1m lot=X:17 => OK ...\n"                                   \
    "wait 1h\n"                                                                                    \
    "approve 1 actor=manager => OK ...\n"                                                          \
    "open c A actor=clerk => OK ...\n"                                                             \
    "submit c A=17 actor=clerk => OK ...\n"                                                        \
    "post c actor=manager => OK ...\n"                                                             \
    "approve 2 actor=manager => OK ...\n"

static const struct fixture_case cases[] = {
    {"Cancel keeps the shipped units, whatever closed the order",
     "set A 20 => OK 20/0 v1\n"
     "reserve whole A=5 confirm => OK ACTIVE\n"
     "deduct whole => OK DEDUCTED\n"
     "cancel whole => ORDER_CONFLICT DEDUCTED existed\n"
     "reserve short A=5 confirm => OK ACTIVE\n"
     "deduct short A=2 final => OK DEDUCTED\n"
     "cancel short => ORDER_CONFLICT DEDUCTED existed\n"
     "reserve reduced A=5 confirm => OK ACTIVE\n"
     "release reduced A=3 => OK ACTIVE existed\n"
     "deduct reduced => OK DEDUCTED\n"
     "cancel reduced => ORDER_CONFLICT DEDUCTED existed\n"
     "stock A => 11/0 v4\n"
     "return whole A=4 => OK DEDUCTED\n"
     "cancel whole => ORDER_CONFLICT DEDUCTED existed\n"
     "return whole A=1 => OK RETURNED\n"
     "cancel whole => OK replayed RETURNED existed\n"},
    {"an order that was never confirmed is restocked", "set A 10 => OK 10/0 v1\n"
                                                       "reserve held A=5 => OK ACTIVE\n"
                                                       "deduct held => OK DEDUCTED\n"
                                                       "cancel held => OK RETURNED existed\n"
                                                       "sell sold A=5 => OK DEDUCTED\n"
                                                       "cancel sold => OK RETURNED existed\n"
                                                       "stock A => 10/0 v5\n"},
    {"a sale that replaces a confirmed order has shipped",
     "set A 10 => OK 10/0 v1\n"
     "reserve paid A=5 confirm => OK ACTIVE\n"
     "sell pickup A=4 replaces=paid => OK DEDUCTED\n"
     "cancel pickup => ORDER_CONFLICT DEDUCTED existed\n"
     "stock A => 6/0 v2\n"
     "return pickup A=4 => OK RETURNED\n"
     "reserve cart A=5 => OK ACTIVE\n"
     "sell checkout A=5 replaces=cart => OK DEDUCTED\n"
     "cancel checkout => OK RETURNED existed\n"
     "reserve refunded A=5 confirm => OK ACTIVE\n"
     "release refunded => OK RELEASED existed\n"
     "sell late A=5 replaces=refunded => OK DEDUCTED\n"
     "cancel late => OK RETURNED existed\n"
     "stock A => 10/0 v7\n"},
    {"a Cancel from version 7 is recognized after the raise",
     "version 1\n"
     "raise 7 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=5 confirm => OK ACTIVE\n"
     "deduct o => OK DEDUCTED\n"
     "cancel o id=c => OK RETURNED existed\n"
     "raise 8 => OK\n"
     "cancel o id=c => OK replayed RETURNED existed\n"},
    {"SetStock stores the quantity, and reactivates only with the flag",
     "set A 10 => OK 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "wait 1h\n"
     "set A 11 as-of=-2m => OK 11/0 v2 retired\n"
     "set A 12 import=i => OK existed 12/0 v3 retired\n"
     "set A 13 => OK 13/0 v4 retired\n"
     "reserve o A=1 => SKU_NOT_FOUND ...\n"
     "set A 13 reactivate => OK 13/0 v4\n"
     "set A 14 reactivate => OK 14/0 v5\n"
     "availability A => SET:0>10 RETIRE:10>0! SET:0>0 SET:0>0 SET:0>0 REVIVE:0>13! SET:13>14\n"},
    {"a refused SetStock reactivates nothing",
     "set A 10 => OK 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "set A 5 reactivate version=7 => VERSION_MISMATCH 10/0 v1 retired\n"
     "set A 5 reactivate as-of=-1m => COUNT_STALE 10/0 v1 retired\n"},
    {"an undo retires only what its import reactivated",
     "set A 10 => OK 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "set A 12 import=kept => OK existed 12/0 v2 retired\n"
     "set B 10 => OK 10/0 v1\n"
     "retire B => OK 10/0 v1 retired\n"
     "set B 12 import=revived reactivate => OK existed 12/0 v2\n"
     "undo revived => OK ...\n"
     "stock B => 10/0 v3 retired\n"
     "undo kept => OK ...\n"
     "history A => SET(10,0) RETIRE(10,0) SET(12,0) CORRECTION(10,0)\n"},
    {"a feed row reactivates with the flag, once, and can be undone",
     "set A 10 => OK 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "wait 1h\n"
     "set A 10 import=i as-of=-1m reactivate => OK existed 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "set A 10 import=i as-of=-1m reactivate => OK replayed existed 10/0 v1 retired\n"
     "set A 10 import=j as-of=-30s reactivate => OK existed 10/0 v1\n"
     "undo j => OK ...\n"
     "stock A => 10/0 v1 retired\n"},
    {"every new stock level of a retired SKU is retired",
     "set A 10 => OK 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "set AB@2 1 => OK 1/0 v1\n"
     "wait 1h\n"
     "set A@2 5 import=i as-of=-1m => OK 5/0 v1 retired\n"
     "availability A@2 => SET:0>0 RETIRE:0>0\n"
     "set A@3 5 => OK 5/0 v1 retired\n"
     "ship po A=5 to=4 outside => OK\n"
     "receive po A=2 => OK\n"
     "stock A@4 => 2/0 v2 incoming=3 retired\n"
     "receive po into=5 => OK\n"
     "stock A@5 => 3/0 v1 retired\n"
     "sell o A@6=1 force => OK DEDUCTED\n"
     "set A@6 0 => OK 0/0 v2 retired\n"
     "return o A@6=1 => OK RETURNED\n"
     "stock A@6 => 1/0 v3 retired\n"
     "adjust A@7 +5 force => OK 5/0 v1 retired\n"
     "reserve p A@8=1 force confirm => OK ACTIVE\n"
     "stock A@8 => 0/1 v1 confirmed=1 retired\n"
     "transfer 9 A=1 force => OK\n"
     "availability A@9 => IN:0>0 RETIRE:0>0\n"},
    {"a new stock level is active if the SKU has none, or an active one",
     "set A@3 1 => OK 1/0 v1\n"
     "set A@9 1 => OK 1/0 v1\n"
     "retire A@3 => OK 1/0 v1 retired\n"
     "set A@5 1 => OK 1/0 v1\n"
     "set B 1 => OK 1/0 v1\n"
     "retire B => OK 1/0 v1 retired\n"
     "set AB 1 => OK 1/0 v1\n"},
    {"the flag creates an active stock level, which an undo retires",
     "set A 10 => OK 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "set A@2 5 import=i reactivate => OK 5/0 v1\n"
     "set B 5 import=i reactivate => OK 5/0 v1\n"
     "stock A => 10/0 v1 retired\n"
     "undo i => OK ...\n"
     "stock A@2 => 0/0 v2 retired\n"
     "stock B => 0/0 v2\n"},
    {"the row that a complete feed implies does not end a retirement",
     "set A 10 => OK 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "wait 1h\n"
     "complete i as-of=-10m in=2 => OK\n"
     "set A@2 5 as-of=-20m => COUNT_STALE 0/0 v1 retired\n"},
    {"version 7 has no flags", "version 1\n"
                               "raise 7 => OK\n"
                               "set A 10 reactivate => MALFORMED_COMMAND\n"
                               "ship po A=1 to=1 outside reuse_id => MALFORMED_COMMAND\n"},
    {"a retry is not compared by the flags",
     "version 1\n"
     "raise 7 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "set A 12 id=r => OK 12/0 v2\n"
     "ship po A=1 to=1 outside id=s => OK\n"
     "raise 8 => OK\n"
     "set A 12 id=r reactivate => OK replayed 12/0 v2\n"
     "ship po A=1 to=1 outside id=s reuse_id => OK replayed\n"},
    {"a SetStock that was requested at version 7 keeps its meaning",
     "version 1\n"
     "raise 7 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "set B 1 => OK 1/0 v1\n"
     "retire B => OK 1/0 v1 retired\n"
     "set C 1 => OK 1/0 v1\n"
     "set D 1 => OK 1/0 v1\n"
     "retire D => OK 1/0 v1 retired\n"
     "wait 1h\n"
     "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"
     "set A 20 actor=tom => AWAITS_APPROVAL ...\n"
     "set B 20 actor=tom import=i as-of=-1m => AWAITS_APPROVAL ...\n"
     "set C 20 actor=tom => AWAITS_APPROVAL ...\n"
     "set D@2 20 actor=tom import=i as-of=-1m => AWAITS_APPROVAL ...\n"
     "raise 8 => OK\n"
     "retire C => OK 1/0 v1 retired\n"
     "approve 1 actor=mia => OK 20/0 v2\n"
     "approve 2 actor=mia => OK existed 20/0 v2 retired\n"
     "approve 3 actor=mia => COUNT_STALE 1/0 v1 retired\n"
     "approve 4 actor=mia => OK 20/0 v1\n"},
    {"a SetStock that is requested at version 8 reactivates only with the flag",
     "set A 10 => OK 10/0 v1\n"
     "retire A => OK 10/0 v1 retired\n"
     "set B 1 => OK 1/0 v1\n"
     "set C 1 => OK 1/0 v1\n"
     "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"
     "set A 20 actor=tom => AWAITS_APPROVAL ...\n"
     "set A@2 20 actor=tom => AWAITS_APPROVAL ...\n"
     "set B 20 actor=tom => AWAITS_APPROVAL ...\n"
     "set C 20 actor=tom reactivate => AWAITS_APPROVAL ...\n"
     "retire B => OK 1/0 v1 retired\n"
     "retire C => OK 1/0 v1 retired\n"
     "approve 1 actor=mia => OK 20/0 v2 retired\n"
     "approve 2 actor=mia => OK 20/0 v1 retired\n"
     "approve 3 actor=mia => OK 20/0 v2 retired\n"
     "approve 4 actor=mia => COUNT_STALE 1/0 v1 retired\n"
     "set A 40 actor=tom reactivate => AWAITS_APPROVAL ...\n"
     "approve 5 actor=mia => OK 40/0 v3\n"},
    {"the approval of a new stock level does not end a later retirement of the SKU",
     "set A 1 => OK 1/0 v1\n"
     "set B 1 => OK 1/0 v1\n"
     "retire B => OK 1/0 v1 retired\n"
     "set C 1 => OK 1/0 v1\n"
     "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"
     "set A@2 20 actor=tom reactivate => AWAITS_APPROVAL ...\n"
     "set B@2 20 actor=tom reactivate => AWAITS_APPROVAL ...\n"
     "set C@2 20 actor=tom reactivate => AWAITS_APPROVAL ...\n"
     "retire A => OK 1/0 v1 retired\n"
     "approve 1 actor=mia => COUNT_STALE\n"
     "stock A@2 => absent\n"
     "approve 2 actor=mia => OK 20/0 v1\n"
     "approve 3 actor=mia => OK 20/0 v1\n"
     "set A 2 reactivate => OK 2/0 v2\n"
     "approve 1 actor=mia => OK 20/0 v1\n"},
    {"a delivery is booked once, unless it is an installment",
     "ship po A=50 to=1 outside => OK\n"
     "receive po => OK\n"
     "ship po A=50 to=1 outside id=again => ALREADY_EXISTS\n"
     "receive po => TRANSFER_STATE\n"
     "stock A => 50/0 v2\n"
     "ship po A=50 to=1 outside id=again reuse_id => ALREADY_EXISTS replayed\n"
     "ship po A=5 to=1 outside reuse_id => OK\n"
     "ship po A=5 to=1 outside reuse_id => ALREADY_EXISTS\n"
     "receive po A=1 => OK\n"
     "recall po => OK\n"
     "ship po B=1 to=1 outside => ALREADY_EXISTS\n"},
    {"each warehouse remembers a delivery for its own retention",
     "ship po A=50 to=1 outside => OK\n"
     "receive po => OK\n"
     "wait 60d\n"
     "ship po A=50 to=2 outside => OK\n"
     "receive po => OK\n"
     "ship po A=50 to=3 outside => OK\n"
     "receive po => OK\n"
     "ship po A=50 to=1 outside => ALREADY_EXISTS\n"
     "ship po A=50 to=2 outside => ALREADY_EXISTS\n"
     "ship po A=50 to=3 outside => ALREADY_EXISTS\n"
     "wait 31d\n"
     "ship po A=50 to=1 outside => OK\n"
     "receive po => OK\n"
     "ship po A=50 to=2 outside => ALREADY_EXISTS\n"
     "wait 91d\n"
     "tick\n"
     "count t => 0\n"},
    {"a cancelled installment or an internal transfer does not free the id",
     "ship po A=50 to=1 outside => OK\n"
     "receive po => OK\n"
     "ship po A=5 to=1 outside reuse_id => OK\n"
     "recall po => OK\n"
     "ship po A=50 to=1 outside => ALREADY_EXISTS\n"
     "ship po A=5 to=2 => OK\n"
     "receive po => OK\n"
     "ship po A=50 to=1 outside => ALREADY_EXISTS\n"
     "ship po A=5 to=1 outside reuse_id => OK\n"},
    {"the id of a delivery is free once its record is purged", "ship po A=50 to=1 outside => OK\n"
                                                               "receive po => OK\n"
                                                               "wait 91d\n"
                                                               "tick\n"
                                                               "ship po A=50 to=1 outside => OK\n"},
    {"other uses of a closed transfer's id stay as they were", "ship po A=50 to=1 outside => OK\n"
                                                               "receive po => OK\n"
                                                               "ship po A=5 to=2 outside => OK\n"
                                                               "recall po => OK\n"
                                                               "ship po A=5 to=2 outside => OK\n"
                                                               "receive po => OK\n"
                                                               "ship po A=5 to=2 => OK\n"
                                                               "receive po => OK\n"
                                                               "ship po A=5 to=2 => OK\n"
                                                               "receive po => OK\n"
                                                               "ship po A=5 to=3 outside => OK\n"},
    {"a delivery from version 7 counts", "version 1\n"
                                         "raise 7 => OK\n"
                                         "ship po A=50 to=1 outside => OK\n"
                                         "receive po => OK\n"
                                         "ship po A=50 to=1 outside => OK\n"
                                         "receive po => OK\n"
                                         "raise 8 => OK\n"
                                         "ship po A=50 to=1 outside => ALREADY_EXISTS\n"},
    {"owed marks cancel only late marks",
     TWO_OWED MARK_AND_LATE_DELIVERY "lots A => X=3!1 Y=5\n"
                                     "mark A 1 as=damaged lot=X force occurred=-2h => OK ...\n"
                                     "lots A => X=3!1 Y=5\n"
                                     "mark A 2 as=damaged lot=X force occurred=-2h => OK ...\n"
                                     "lots A => X=3!2 Y=5\n"},
    {"they do not cancel a new mark that precedes its late delivery",
     TWO_OWED "mark A 3 as=damaged lot=X force => OK ...\n"
              "adjust A +2 lot=X occurred=-10m => OK ...\n"
              "lots A => X=3!3 Y=5\n"},
    {"a new mark that a count did not find stays removed",
     TWO_OWED "mark A 1 as=damaged lot=X => OK ...\n"
              "mark A 1 as=damaged lot=Y => OK ...\n"
              "wait 2h\n"
              "set A 5 lot=X:0 lot=Y:5 as-of=-30m => OK ...\n"
              "mark A 1 from=damaged discard occurred=-1h force => OK ...\n"
              "adjust A +2 lot=X occurred=-10m => OK ...\n"
              "lots A => X=2 Y=5\n"},
    {"at version 7 they cancel new marks",
     "version 1\n"
     "raise 7 => OK\n" TWO_OWED MARK_AND_LATE_DELIVERY "lots A => X=3 Y=5\n"},
    {"a net figure does not add a mark twice that follows assumed marks",
     RECALLED LIFT_FROM_X "mark A 1 as=damaged lot=X => OK ...\n"
                          "set A 5 net-unsellable => OK 8/0 v1 damaged=1 blocked=2\n"},
    {"nor the assumed marks of its time",
     RECALLED LIFT_FROM_X "set A 5 net-unsellable as-of=-1h => OK 8/0 v1 blocked=3\n"},
    {"nor those that it denies",
     RECALLED LIFT_FROM_X "set A 5 net-unsellable damaged=0 as-of=-1h => OK 8/0 v1 blocked=3\n"},
    {"nor those that are assumed after it", RECALLED NET_FIGURE LIFT_FROM_X
     "stock A => 8/0 v1 blocked=3\n"
     "mark A 2 as=damaged lot=X force occurred=-2h => OK 8/0 v1 blocked=3 {X=0!2}\n"},
    {"nor those that are discarded after it", RECALLED NET_FIGURE
     "mark A 2 from=damaged discard lot=X force occurred=-1m => OK 6/0 v2 blocked=1 {X=-2!-2}\n"},
    {"at version 7 it adds them twice",
     "version 1\n"
     "raise 7 => OK\n" RECALLED NET_FIGURE LIFT_FROM_X "stock A => 10/0 v2 blocked=3\n"},
    {"after the raise, the missing report still corrects that",
     "version 1\n"
     "raise 7 => OK\n" RECALLED NET_FIGURE LIFT_FROM_X "raise 8 => OK\n"
     "mark A 2 as=damaged force occurred=-2h => OK 8/0 ...\n"},
    {"the missing report adds the marks of a lot that is not blocked",
     RECALLED NET_FIGURE LIFT_FROM_Y
     "stock A => 8/0 v1 blocked=3\n"
     "mark A 2 as=damaged lot=Y force occurred=-2h => OK 10/0 v2 blocked=3 {Y=0!2}\n"},
    {"without a blocked lot, assumed marks are added at once",
     "set A 8 lot=X:3 lot=Y:5 => OK ...\n"
     "wait 2h\n"
     "set A 6 net-unsellable => OK 6/0 v2\n"
     "wait 1h\n" LIFT_FROM_Y "stock A => 8/0 v3\n"},
    {"an undo that adds assumed marks to a net figure names the stock level", RECALLED NET_FIGURE
     "set A 9 import=wrong => OK ...\n"
     "wait 1h\n" LIFT_FROM_X "undo wrong => OK restored=0 skipped=1 | A 9>10 COUNT_STALE\n"
     "mark A 2 as=damaged force occurred=-3h => OK 8/0 ...\n"},
    {"an overruled feed row no longer states its lots",
     APPROVED_AROUND_COUNT("11") "lots A => X=17\n"},
    {"nor a lot that has run out", APPROVED_AROUND_COUNT("17") "lots A => X=17\n"},
    {"a later observation states that lot again by omitting it",
     "set A 17 lot=X:17 => OK ...\n" APPROVALS "wait 2h\n"
     "adjust A -17 force occurred=-1h lot=X actor=clerk => AWAITS_APPROVAL ...\n"
     "set A 17 import=feed by-lot as-of=-1m lot=X:17 => OK ...\n"
     "wait 1h\n"
     "approve 1 actor=manager => OK ...\n"
     "wait 1h\n"
     "open c A actor=clerk => OK ...\n"
     "submit c A=5 lot=Y:5 actor=clerk => OK ...\n"
     "post c actor=manager => OK ...\n"
     "adjust A +2 lot=X occurred=-30m => OK ...\n"
     "lots A => Y=5\n"},
    {"an overruled row still clears the deficit of another lot",
     "set A 20 lot=Y:17 => OK ...\n" APPROVALS "wait 1h\n"
     "sell o1 A=3 lot=X:3 force => OK ...\n" OVERRULED_Y(
         "17 lot=Y:17") "adjust A +5 lot=X => OK ...\n"
                        "approve 2 actor=manager => OK ...\n"
                        "lots A => X=5 Y=17\n"},
    {"and does not count a lot as left out because of an earlier recall",
     "set A 17 lot=Y:17 => OK ...\n"
     "lot A X => OK\n" APPROVALS "wait 2h\n"
     "sell o1 A=2 => OK ...\n"
     "wait 1h\n"
     "set A 17 by-lot lot=Y:17 => OK ...\n"
     "wait 1h\n"
     "block A X => OK ...\n"
     "wait 1h\n"
     "unblock A X actor=clerk => AWAITS_APPROVAL ...\n"
     "approve 1 actor=manager => OK ...\n"
     "wait 4h\n"
     "adjust A -11 lot=Y occurred=-2h actor=clerk => AWAITS_APPROVAL ...\n"
     "adjust A +11 lot=Y occurred=-1h actor=clerk => AWAITS_APPROVAL ...\n"
     "set A 17 import=feed by-lot as-of=-1m lot=Y:17 => OK ...\n"
     "wait 1h\n"
     "approve 2 actor=manager => OK ...\n"
     "approve 3 actor=manager => OK ...\n"
     "adjust A +2 lot=X occurred=-9h => OK 17/0 ...\n"
     "lots A => Y=17\n"},
    {"and still states a recalled lot",
     "set A 22 lot=X:5 lot=Y:17 => OK ...\n"
     "block A X => OK ...\n" APPROVALS OVERRULED_Y(
         "22 lot=X:5 lot=Y:17") "approve 2 actor=manager => OK ...\n"
                                "set A 22 => OK ...\n"
                                "adjust A -3 lot=X force occurred=-5h => OK ...\n"
                                "lots A => X=5 Y=17\n"},
    {"a row keeps stating a lot while the lots differ from the total",
     "set A 24 lot=X:13 lot=Y:11 => OK ...\n"
     "wait 2h\n"
     "open c A actor=clerk => OK ...\n"
     "submit c A=29 actor=clerk => OK ...\n"
     "wait 4h\n"
     "set A 24 import=feed by-lot as-of=-1m lot=X:13 lot=Y:11 => OK ...\n"
     "wait 1h\n"
     "post c actor=manager => OK ...\n"
     "adjust A +5 lot=X force occurred=-6h => OK ...\n"
     "adjust A +2 lot=X occurred=-4h => OK ...\n"
     "adjust A -2 lot=X force occurred=-3h => OK ...\n"
     "wait 1h\n"
     "set A 24 => OK ...\n"
     "wait 1h\n"
     "adjust A -5 lot=X force occurred=-4h => OK ...\n"
     "lots A => X=13 Y=11\n"},
    {"a late mark does not overrule it",
     "set A 17 lot=X:17 => OK ...\n"
     "wait 4h\n"
     "set A 17 import=feed by-lot as-of=-1m lot=X:17 => OK ...\n"
     "set A 20 as-of=-2h => OK ...\n"
     "mark A 1 as=damaged lot=X occurred=-1h => OK ...\n"
     "wait 1h\n"
     "set A 17 => OK ...\n"
     "adjust A +3 lot=X occurred=-4h => OK ...\n"
     "adjust A -3 lot=X force occurred=-2h => OK ...\n"
     "lots A => X=17!1\n"},
    {"at version 7 an overruled row still states its lots",
     "version 1\n"
     "raise 7 => OK\n" APPROVED_AROUND_COUNT("11") "lots A => X=6 unassigned=11\n"},
    {"a new lot may not differ from a recalled one only in separators",
     "set A 5 lot=AB-123:5 => OK ...\n"
     "block A AB-123 => OK ...\n"
     "adjust A +1 lot=AB123 => LOT_CONFLICT ...\n"
     "adjust A +1 lot=0a_b.1-23 => LOT_CONFLICT ...\n"
     "adjust A +1 lot=AB--123- => LOT_CONFLICT ...\n"
     "set A@2 1 lot=AB123:1 => LOT_CONFLICT ...\n"
     "ship po A=1 to=1 outside => OK\n"
     "receive po lot=AB123 => LOT_CONFLICT ...\n"
     "open c => OK ...\n"
     "submit c A=1 lot=AB123:1 => LOT_CONFLICT ...\n"
     "lot-record A AB123 => absent\n"
     "adjust A +1 lot=AB-1234 => OK ...\n"
     "adjust A +1 lot=AB12 => OK ...\n"
     "set B 1 lot=AB123:1 => OK ...\n"},
    {"nor may a provisional one, unless it is recalled itself",
     "set A 5 lot=AB-123:5 => OK ...\n"
     "block A AB-123 => OK ...\n"
     "sell o A=1 force lot=AB123 => OK ...\n"
     "adjust A +1 lot=AB123 => LOT_CONFLICT ...\n"
     "block A AB123 => OK ...\n"
     "adjust A +1 lot=AB123 => OK ...\n"},
    {"units that left by force cannot arrive under that name",
     "set A 10 lot=AB-123:5 lot=OTHER:5 => OK ...\n"
     "block A AB-123 => OK ...\n"
     "transfer 2 A=1 force lot=AB123 => LOT_CONFLICT ...\n"
     "stock A@2 => absent\n"
     "ship t A=2 to=2 force lot=AB123 => OK ...\n"
     "receive t => LOT_CONFLICT ...\n"
     "receive t A=1 lot=AB-123 => OK ...\n"
     "lots A@2 => AB-123=1\n"
     "recall t => OK ...\n"
     "transfer 2 A=1 lot=AB123 => LOT_CONFLICT ...\n"
     "sell o A=2 force lot=AB123 => OK ...\n"
     "return o A=1 into=2 => LOT_CONFLICT ...\n"
     "return o A=1 lot=AB123 => LOT_CONFLICT ...\n"
     "return o A=1 discard => OK ...\n"
     "transfer 2 A=1 force lot=AB124 => OK ...\n"
     "lot A AB123 => OK ...\n"
     "return o A=1 into=2 => OK ...\n"},
    {"a date from a forced command is kept, and does not confirm the name",
     "set A 10 lot=AB-123:5 lot=OTHER:5 => OK ...\n"
     "block A AB-123 => OK ...\n"
     "adjust A -1 force lot=AB123:1:2002-01-01 => OK ...\n"
     "adjust A +1 lot=AB123 => LOT_CONFLICT ...\n"
     "sell o A=1 force lot=A-B123 => OK ...\n"
     "adjust A -1 force lot=A-B123:1:2002-01-01 => OK ...\n"
     "adjust A +1 lot=A-B123 => LOT_CONFLICT ...\n"
     "adjust A -1 force lot=NEW:1:2002-01-01 => OK ...\n"
     "lot-record A NEW => 2002-01-01 provisional\n"
     "adjust A +1 lot=NEW:1:2002-02-02 => LOT_CONFLICT ...\n"
     "adjust A +1 lot=NEW => OK ...\n"
     "lot-record A NEW => 2002-01-01\n"},
    {"the lot is accepted after PutLot, or once the recall has ended",
     "set A 5 lot=AB-123:5 => OK ...\n"
     "block A AB-123 => OK ...\n"
     "lot A AB123 => OK\n"
     "adjust A +1 lot=AB123 => OK ...\n"
     "adjust A +1 lot=A-B123 => LOT_CONFLICT ...\n"
     "unblock A AB-123 => OK ...\n"
     "adjust A +1 lot=A-B123 => OK ...\n"},
    {"a lot from version 7 stays usable", "version 1\n"
                                          "raise 7 => OK\n"
                                          "set A 5 lot=AB-123:5 => OK ...\n"
                                          "block A AB-123 => OK ...\n"
                                          "adjust A +1 lot=AB123 => OK ...\n"
                                          "raise 8 => OK\n"
                                          "adjust A +1 lot=AB123 => OK ...\n"},
};

static void deliver(struct fixture *fixture, int warehouse)
{
    char script[80];
    snprintf(script, sizeof script, "ship po A=1 to=%d outside => OK\nreceive po => OK\n",
             warehouse);
    fixture_run(fixture, script);
}

static void test_an_id_remembers_1000_earlier_deliveries(void **)
{
    struct fixture fixture;
    fixture_open(&fixture);
    for (int warehouse = 1; warehouse <= 1002; warehouse++) {
        deliver(&fixture, warehouse);
    }
    fixture_run(&fixture, "ship po A=1 to=2 outside => ALREADY_EXISTS\n"
                          "ship po A=1 to=1 outside => OK\n");
    fixture_close(&fixture);
}

static void expect_upcoming(struct fixture *fixture, const char *step, unsigned rules)
{
    struct ledger_result result;
    fixture_take(fixture, step, &result);
    assert_int_equal(result.verdict, LEDGER_OK);
    assert_int_equal(result.upcoming_rules, rules);
}

static void test_version_7_reports_the_calls_that_change(void **)
{
    struct fixture fixture;
    fixture_open_first(&fixture);
    fixture_run(&fixture, "raise 7 => OK\n"
                          "set A 20 lot=AB-123:5 lot=OTHER:15 => OK ...\n"
                          "block A AB-123 => OK ...\n"
                          "set B 10 => OK 10/0 v1\n"
                          "reserve paid B=1 confirm => OK ACTIVE\n"
                          "reserve cart B=1 => OK ACTIVE\n");
    expect_upcoming(&fixture, "transfer 2 A=1 force lot=AB123", 1U << UPCOMING_LOT);
    expect_upcoming(&fixture, "ship t A=1 to=2 force lot=AB123", 0);
    expect_upcoming(&fixture, "receive t", 1U << UPCOMING_LOT);
    expect_upcoming(&fixture, "adjust A -1 force lot=A-B123:1:2002-01-01", 1U << UPCOMING_LOT);
    expect_upcoming(&fixture, "transfer 2 A=1 force lot=NEW:1:2002-01-01", 0);
    expect_upcoming(&fixture, "sell pickup B=1 replaces=paid", 1U << UPCOMING_CANCEL);
    expect_upcoming(&fixture, "sell checkout B=1 replaces=cart", 0);
    deliver(&fixture, 1);
    deliver(&fixture, 2);
    fixture_run(&fixture, "lot-record A A-B123 => 2002-01-01\n"
                          "cancel pickup => OK RETURNED existed\n"
                          "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"
                          "set B@2 20 actor=tom => AWAITS_APPROVAL ...\n"
                          "retire B => OK ...\n");
    expect_upcoming(&fixture, "approve 1 actor=mia", 1U << UPCOMING_NEW_LEVEL);
    fixture_run(&fixture,
                "raise 8 => OK\n"
                "ship po A=1 to=1 outside => OK\n"); /* version 7 kept only the last one */
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(test_an_id_remembers_1000_earlier_deliveries),
        cmocka_unit_test(test_version_7_reports_the_calls_that_change),
    };
    return fixture_run_cases("ledger/version_8", cases, sizeof cases / sizeof cases[0], others,
                             sizeof others / sizeof others[0]);
}
