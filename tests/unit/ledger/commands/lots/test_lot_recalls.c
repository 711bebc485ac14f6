/*
 * test_lot_recalls.c - wrong names and wrong guesses must not make blocked or marked units
 * sellable.
 */
#include "fixture.h"

#define TWO_LOTS "set A 20 lot=X:10:10d lot=Y:10:20d => OK ...\nwait 1h\n"

static const struct fixture_case cases[] = {
    {"a reported lot is never replaced", TWO_LOTS "sell o A=5 lot=X => OK ...\n"
                                                  "ship t A=5 to=2 lot=X => OK ...\n"
                                                  "return o lot=Y => LOT_CONFLICT ...\n"
                                                  "return o A=3 lot=X => OK ...\n"
                                                  "return o lot=Y => LOT_CONFLICT ...\n"
                                                  "receive t lot=Y => LOT_CONFLICT ...\n"},
    {"a named lot replaces unassigned units",
     TWO_LOTS "adjust A +2 => OK ...\n"
              "sell o A=22 lot=X:10 lot=Y:10 => OK ...\n"
              "return o A=12 lot=Y => OK DEDUCTED {Y=12}\n"},
    {"a return to the source cancels a wrong guess",
     TWO_LOTS "sell o A=5 => OK ...\n"
              "return o A=3 lot=Y => OK DEDUCTED {X=3?}\n"
              "return o lot=Y as=damaged => OK ...\n"
              "lots A => X=10!2 Y=10\n"},
    {"a return is booked as named after an observation by lot",
     TWO_LOTS "sell o A=5 => OK ...\n"
              "wait 1m\n"
              "set A 15 lot=X:10 lot=Y:5 => OK ...\n"
              "return o lot=Y => OK RETURNED {Y=5}\n"},
    {"a return keeps an assumed lot that is blocked, but a receipt does not",
     TWO_LOTS "sell o A=5 => OK ...\n"
              "ship t A=5 to=2 => OK ...\n"
              "return o A=1 lot=Y into=2 => OK DEDUCTED {Y=1}\n"
              "block A X => OK ...\n"
              "return o lot=Y into=2 => OK RETURNED {X=4?}\n"
              "receive t lot=Y => OK {Y=5}\n"},
    {"only the assumed units of a lot can be replaced",
     TWO_LOTS "ship t A=10 to=2 lot=X:9 => OK ...\n"
              "receive t A=2 lot=Y => LOT_CONFLICT ...\n"
              "receive t A=1 lot=X => OK ...\n"
              "receive t A=1 lot=Y => OK {Y=1}\n"
              "receive t A=1 lot=Y => OK {X=1?}\n"
              "receive t lot=Y => LOT_CONFLICT ...\n"},
    {"a wrong guess about one return does not refuse the next",
     TWO_LOTS "sell o A=4 lot=X:2 lot=Y:2 => OK ...\n"
              "return o A=2 => OK DEDUCTED {X=2?}\n"
              "return o lot=X => OK RETURNED {Y=2?}\n"},
    {"marked units of a lot do not leave as sellable",
     TWO_LOTS "mark A 8 as=damaged lot=X => OK ...\n"
              "sell o A=3 lot=X => INSUFFICIENT_STOCK ...\n"
              "transfer 2 A=3 lot=X => INSUFFICIENT_STOCK ...\n"
              "adjust A -3 lot=X => INSUFFICIENT_STOCK ...\n"
              "mark A 3 as=inspection lot=X => INSUFFICIENT_STOCK ...\n"
              "mark A 3 from=damaged as=inspection lot=X => OK ...\n"
              "sell p A=3 lot=X occurred=-2h => OK ...\n"
              "sell q A=2 lot=X => OK ...\n"
              "sell r A=1 lot=X force => OK ...\n"},
    {"marks disappear with their lot, and other lots keep theirs",
     TWO_LOTS "mark A 6 as=damaged lot=X:4 lot=Y:2 => OK ...\n"
              "block A X => OK ...\n"
              "wait 1m\n"
              "open c => OK ...\n"
              "submit c A=10 lot=Y:10 => OK ...\n"
              "post c => OK ...\n"
              "lots A => Y=10!2\n"
              "sum A => 10/0 available=8 ...\n"},
    {"marks stay if their units may have been found under another name",
     TWO_LOTS "mark A 4 as=damaged lot=X => OK ...\n"
              "set A 20 lot=Y:20 => OK ...\n"
              "sum A => 20/0 available=16 ...\n"},
    {"marks stay if they arrived in an assumed lot", TWO_LOTS "sell o A=2 => OK ...\n"
                                                              "return o as=damaged => OK ...\n"
                                                              "set A 10 lot=Y:10 => OK ...\n"
                                                              "sum A => 10/0 available=8 ...\n"},
    {"marks stay if others were removed from an assumed lot",
     TWO_LOTS "mark A 4 as=damaged lot=X:2 lot=Y:2 => OK ...\n"
              "mark A 2 from=damaged as=sellable => OK ...\n"
              "set A 10 lot=X:10 => OK ...\n"
              "sum A => 10/0 available=8 ...\n"},
    {"marks stay if a removal without a lot was reported before them",
     TWO_LOTS "mark A 2 as=damaged occurred=-30m => OK ...\n"
              "mark A 2 from=damaged as=sellable => OK ...\n"
              "mark A 2 as=damaged lot=X occurred=-20m => OK ...\n"
              "set A 10 lot=Y:10 => OK ...\n"
              "sum A => 10/0 available=8 ...\n"},
    {"late sales take the lots that went missing since the previous observation",
     TWO_LOTS "set A 40 lot=X:20 lot=Y:20 as-of=-50m => OK ...\n"
              "set A 30 lot=X:15 lot=Y:15 as-of=-10m => OK ...\n"
              "sell o A=5 force occurred=-30m => OK DEDUCTED {X=-5?}\n"
              "sell p A=5 force occurred=-20m => OK DEDUCTED {Y=-5?}\n"},
    {"a return to the source repays the deficit of its lot",
     TWO_LOTS "block A X => OK ...\n"
              "sell o A=20 force lot=Y => OK ...\n"
              "wait 1m\n"
              "return o => OK ...\n"
              "lots A => X=10 Y=10\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/lot_recalls", cases, sizeof cases / sizeof *cases, NULL, 0);
}
