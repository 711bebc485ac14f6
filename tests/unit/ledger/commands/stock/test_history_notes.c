/* test_history_notes.c - the UNUSUAL event, and the metadata of history rows. */
#include "fixture.h"

#define VERSION_5 "version 1\nraise 5 => OK\n"
#define THOUSAND                                                                                   \
    "settings unusual_units=100 unusual_percent=20 => OK\nset A 1000 as-of=-1h => OK 1000/0 v1\n"

static const struct fixture_case cases[] = {
    {"a change is unusual only above both thresholds, and is never blocked",
     "settings unusual_units=10 unusual_percent=50 => OK\n"
     "set A 100 => OK 100/0 v1\n"
     "adjust A -50 => OK 50/0 v2\n"
     "adjust A -26 => OK 24/0 v3\n"
     "set A 14 => OK 14/0 v4\n"
     "set A 4 => OK 4/0 v5\n"
     "set A 15 => OK 15/0 v6\n"
     "history A => SET(100,0) ADJUST(50,0) ADJUST(24,0) UNUSUAL(24,0)-26 SET(14,0) SET(4,0) "
     "SET(15,0) UNUSUAL(15,0)+11\n"},
    {"sales, returns and transfers are not unusual, but a write-off is",
     "settings unusual_units=10 unusual_percent=50 => OK\n"
     "set A 100 => OK 100/0 v1\n"
     "sell o A=90 => OK DEDUCTED\n"
     "return o => OK RETURNED\n"
     "transfer 2 A=60 => OK\n"
     "mark A 30 from=sellable discard => OK 10/0 v5\n"
     "history A => SET(100,0) DEDUCT(10,0) RETURN(100,0) OUT(40,0) WRITE_OFF(10,0) "
     "UNUSUAL(10,0)-30\n"},
    {"version 5: the written-off excess of a cancellation is unusual, although on_hand rises",
     VERSION_5
     "set A 2 as-of=-1h => OK 2/0 v1\n"
     "settings unusual_units=2 largest_adjustment=2 larger_adjustments_wait=1 => OK\n"
     "sell o A=5 occurred=-2h => OK DEDUCTED\n"
     "cancel o => OK RETURNED existed | A 5>2 LIMIT_EXCEEDED\n"
     "history A => SET(2,0) CORRECTION(7,0) DEDUCT(2,0) RETURN(5,0) WRITE_OFF(2,0) RETURN(4,0) "
     "UNUSUAL(4,0)-3\n"},
    {"version 5: an undo is unusual, and the offset of a late sale is not",
     VERSION_5 "settings unusual_units=10 unusual_percent=50 => OK\n"
               "set A 100 as-of=-1h => OK 100/0 v1\n"
               "sell o A=90 occurred=-2h => OK DEDUCTED\n"
               "set A 5 import=i => OK existed 5/0 v4\n"
               "undo i => OK restored=1 skipped=0\n"
               "history A => SET(100,0) CORRECTION(190,0) DEDUCT(100,0) SET(5,0) UNUSUAL(5,0)-95 "
               "CORRECTION(100,0) UNUSUAL(100,0)+95\n"},
    {"version 5: a delivery is unusual, and a mark is not", VERSION_5 THOUSAND
     "adjust A +500 => OK 1500/0 v2\n"
     "mark A 900 as=damaged => OK 1500/0 v2 damaged=900\n"
     "history A => SET(1000,0) ADJUST(1500,0) UNUSUAL(1500,0)+500 MARK(1500,0)\n"},
    {"a delivery is not unusual, and a mark is", THOUSAND
     "adjust A +500 => OK 1500/0 v2\n"
     "mark A 900 as=damaged => OK 1500/0 v2 damaged=900\n"
     "mark A 900 from=damaged as=sellable => OK 1500/0 v2\n"
     "history A => SET(1000,0) ADJUST(1500,0) MARK(1500,0) UNUSUAL(1500,0)-900 MARK(1500,0)\n"},
    {"marked units are not lost again when they are written off",
     THOUSAND "mark A 900 as=inspection => OK 1000/0 v1 inspection=900\n"
              "mark A 900 from=inspection discard => OK 100/0 v2\n"
              "history A => SET(1000,0) MARK(1000,0) UNUSUAL(1000,0)-900 WRITE_OFF(100,0)\n"},
    {"a loss in transit is unusual",
     THOUSAND "ship t A=900 to=2 => OK\n"
              "recall t lost => OK\n"
              "history A => SET(1000,0) OUT(100,0) LOST(100,0) UNUSUAL(100,0)-900\n"},
    {"damaged units are not lost again in transit",
     THOUSAND "mark A 900 as=damaged => OK 1000/0 v1 damaged=900\n"
              "ship t A=900 to=2 from=damaged => OK\n"
              "recall t lost => OK\n"
              "history A => SET(1000,0) MARK(1000,0) UNUSUAL(1000,0)-900 OUT(100,0) LOST(100,0)\n"},
    {"the late report of a loss that a set has found raises no second alert", THOUSAND
     "set A 100 => OK 100/0 v2\n"
     "adjust A -900 occurred=-1m => OK 100/0 v4\n"
     "history A => SET(1000,0) SET(100,0) UNUSUAL(100,0)-900 CORRECTION(1000,0) ADJUST(100,0)\n"},
    {"an import is judged once, on the sum of its losses",
     THOUSAND "set B 60 => OK 60/0 v1\n"
              "set C 60 => OK 60/0 v1\n"
              "set D 60 => OK 60/0 v1\n"
              "set B 0 import=i => OK existed 0/0 v2\n"
              "set D 900 import=i => OK existed 900/0 v2\n"
              "set C 0 import=i => OK existed 0/0 v2\n"
              "set A 0 import=i => OK existed 0/0 v2\n"
              "undo i => OK restored=4 skipped=0\n"
              "history A => SET(1000,0) SET(0,0) CORRECTION(1000,0)\n"
              "history B => SET(60,0) SET(0,0) CORRECTION(60,0)\n"
              "history C => SET(60,0) SET(0,0) UNUSUAL(0,0)-120 CORRECTION(60,0)\n"
              "history D => SET(60,0) SET(900,0) CORRECTION(60,0) UNUSUAL(60,0)-840\n"},
    {"the losses of an import must exceed the percentage too",
     THOUSAND "set B 60 => OK 60/0 v1\n"
              "set A 850 import=i => OK existed 850/0 v2\n"
              "set B 0 import=i => OK existed 0/0 v2\n"
              "history B => SET(60,0) SET(0,0)\n"},
    {"without the setting nothing is unusual", "set A 1 => OK 1/0 v1\n"
                                               "set A 1000000 => OK 1000000/0 v2\n"
                                               "history A => SET(1,0) SET(1000000,0)\n"},
    {"metadata is stored in the command's rows, and does not identify a retry",
     "set A 10 => OK 10/0 v1\n"
     "sell o A=1 id=r metadata={\"till\":3} => OK DEDUCTED\n"
     "sell o A=1 id=r metadata={\"till\":4} => OK replayed DEDUCTED\n"
     "history A => SET(10,0) DEDUCT(9,0){\"till\":3}\n"},
    {"an approved adjustment keeps the metadata of its request",
     "set A 10 => OK 10/0 v1\n"
     "settings largest_adjustment=1 larger_adjustments_wait=1 => OK\n"
     "adjust A -5 actor=tom metadata={\"case\":7} => AWAITS_APPROVAL #1 10/0 v1\n"
     "approve 1 actor=mia => OK 5/0 v2\n"
     "history A => SET(10,0) ADJUST(5,0)tom+mia{\"case\":7}\n"},
};

int main(void)
{
    return fixture_run_cases("history_notes", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
