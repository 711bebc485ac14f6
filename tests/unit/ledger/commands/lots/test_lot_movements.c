/*
 * test_lot_movements.c - returns, transfers, marks and write-offs of lots.
 */
#include "fixture.h"

/* OLD expires first. */
#define TWO_LOTS "set A 10 lot=NEW:5:20d lot=OLD:5:10d => OK ...\n"

static const struct fixture_case cases[] = {
    {"expired goods are returned as blocked",
     TWO_LOTS "sell o A=5 => OK ...\n"
              "wait 10d\n"
              "return o hold-again=p => INSUFFICIENT_STOCK ...\n"
              "return o => OK RETURNED {OLD=5?}\n"
              "sum A => 10/0 available=5 ...\n"},
    {"an ambiguous return is a blocked lot, then the earliest, then unassigned",
     "set A 4 lot=X:1:30d lot=Y:1:20d lot=Z:1:10d => OK ...\n"
     "sell o A=4 lot=X:1 lot=Y:1 lot=Z:1 => OK ...\n"
     "block A Y => OK existed\n"
     "return o A=1 => OK DEDUCTED {Y=1?}\n"
     "return o A=1 => OK DEDUCTED {Z=1?}\n"
     "return o A=1 => OK DEDUCTED {X=1?}\n"
     "return o A=1 => OK RETURNED\n"},
    {"a return can name its lot, and a discarded one restocks nothing",
     TWO_LOTS "sell o A=4 lot=OLD:2 lot=NEW:2 => OK ...\n"
              "return o A=2 lot=NEW into=2 => OK DEDUCTED {NEW=2}\n"
              "return o A=1 discard => OK ...\n"
              "order o => DEDUCTED A=4:4/0/0<3{OLD=2<1 NEW=2<2}\n"
              "lots A => NEW=3 OLD=3\n"
              "lots A@2 => NEW=2\n"},
    {"expired goods are transferred only by name, and stay blocked",
     TWO_LOTS "reserve o A=5 confirm => OK ACTIVE\n"
              "wait 10d\n"
              "transfer 2 A=5 => INSUFFICIENT_STOCK | A 5>0 INSUFFICIENT_STOCK\n"
              "transfer 2 A=6 lot=OLD => INSUFFICIENT_STOCK ...\n"
              "transfer 2 A=5 lot=OLD => OK {OLD=-5 OLD=5}\n"
              "stock A@2 => 5/0 v1 blocked=5\n"
              "lots A => NEW=5\n"},
    {"a recall reaches the units in transit",
     TWO_LOTS "ship t A=7 to=2 => OK {OLD=-5? NEW=-2?}\n"
              "block A NEW => OK existed\n"
              "receive t A=3 => OK {NEW=2? OLD=1?}\n"
              "sell o A@2=2 => INSUFFICIENT_STOCK | A@2 2>1 INSUFFICIENT_STOCK\n"
              "recall t => OK {OLD=4?}\n"
              "lots A => NEW=3 OLD=4\n"},
    {"a delivery creates its lots, and cannot change their dates",
     "ship t A=5 to=1 outside => OK\n"
     "receive t A=2 lot=L:2:2002-01-31 => OK {L=2}\n"
     "receive t lot=L:3:2002-02-28 => LOT_CONFLICT ...\n"
     "receive t lot=L => OK {L=3}\n"
     "lot-record A L => 2002-01-31\n"},
    {"blocked units are written off only by name",
     TWO_LOTS "block A OLD => OK existed\n"
              "reserve o A=5 => OK ACTIVE\n"
              "adjust A -2 => INSUFFICIENT_STOCK ...\n"
              "mark A 2 from=sellable discard => BELOW_RESERVED ...\n"
              "adjust A -2 lot=OLD => OK 8/5 ...\n"
              "mark A 3 from=sellable discard lot=OLD => OK 5/5 ...\n"
              "lots A => NEW=5\n"},
    {"marked units of a blocked lot are subtracted once, and stay blocked without the mark",
     TWO_LOTS "block A OLD => OK existed\n"
              "mark A 3 as=damaged lot=OLD => OK 10/0 v1 damaged=3 blocked=2 {OLD=0!3}\n"
              "sum A => 10/0 available=5 ...\n"
              "mark A 3 from=damaged as=sellable => OK 10/0 v1 blocked=5 {OLD=0!-3?}\n"},
    {"a mark without a lot is not assumed to be on blocked units",
     TWO_LOTS "block A OLD => OK existed\n"
              "mark A 3 as=damaged => OK 10/0 v1 damaged=3 blocked=5\n"},
    {"marked units leave from blocked lots first, and sales pass them over",
     TWO_LOTS "mark A 4 as=damaged lot=OLD:2 lot=NEW:2 => OK ...\n"
              "sell o A=4 => OK DEDUCTED {OLD=-3? NEW=-1?}\n"
              "block A NEW => OK existed\n"
              "transfer 2 A=3 from=damaged => OK ...\n"
              "lots A@2 => NEW=2!2 OLD=1!1\n"},
    {"marks that disappear from an unknown lot shrink in every lot",
     TWO_LOTS "mark A 5 as=damaged lot=OLD:3 lot=NEW:2 => OK ...\n"
              "set A 10 damaged=4 => OK ...\n"
              "lots A => NEW=5!1 OLD=5!2\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/lot_movements", cases, sizeof cases / sizeof *cases, NULL, 0);
}
