/* test_signed_stock.c - the signed quantity, marks, and the times of returns and counts. */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"a cancellation repays the shortfall of an oversold order",
     "set A 5 as-of=-1h => OK 5/0 v1\n"
     "sell o A=5 => OK DEDUCTED\n"
     "set A 0 as-of=-10m import=f => OK existed 0/0 v2 shortfall=5\n"
     "stock A => 0/0 v2 shortfall=5\n"
     "cancel o => OK RETURNED existed\n"
     "stock A => 0/0 v4\n"},
    {"a mark that was assumed later does not displace a real one in a late observation",
     "set A 3 => OK ...\n"
     "mark A 3 as=inspection => OK ...\n"
     "wait 1h\n"
     "adjust A +2 occurred=-30m => OK ...\n"
     "mark A 1 from=damaged as=sellable force occurred=-10m => OK ...\n"
     "set A 3 as-of=-40m => OK ...\n"
     "mark A 2 as=damaged force occurred=-20m => OK ...\n"
     "mark A 3 from=inspection as=sellable => OK ...\n"},
    {"every arrival repays a shortfall first",
     "set A 0 => OK 0/0 v1\n"
     "sell o A=5 force => OK DEDUCTED\n"
     "adjust A +2 => OK 0/0 v5 shortfall=3\n"
     "ship t A=2 to=1 outside => OK\n"
     "receive t => OK\n"
     "stock A => 0/0 v7 shortfall=1\n"
     "adjust A +4 => OK 3/0 v9\n"
     "history A => SET(0,0) CORRECTION(5,0) DEDUCT(0,0) ADJUST(2,0) CORRECTION(0,0) IN(2,0) "
     "CORRECTION(0,0) ADJUST(4,0) CORRECTION(3,0)\n"},
    {"the next observation replaces a shortfall", "set A 0 as-of=-1h => OK 0/0 v1\n"
                                                  "sell o A=5 force => OK DEDUCTED\n"
                                                  "wait 1m\n"
                                                  "set A 0 as-of=0s import=f => OK existed 0/0 v3\n"
                                                  "adjust A +2 => OK 2/0 v4\n"},
    {"an older observation sees the units that a shortfall hides",
     "set A 2 as-of=-1h => OK 2/0 v1\n"
     "wait 1s\n"
     "sell o A=5 force => OK DEDUCTED\n"
     "wait 1m\n"
     "adjust A +1 => OK 0/0 v5 shortfall=2\n"
     "set A 10 as-of=-10m => OK 6/0 v6\n"},
    {"a return is never earlier than its sale", "set A 5 as-of=-1h => OK 5/0 v1\n"
                                                "sell o A=2 => OK DEDUCTED\n"
                                                "wait 1m\n"
                                                "return o occurred=-2h => OK RETURNED\n"
                                                "stock A => 5/0 v3\n"},
    {"a return follows its sale even in the millisecond of an observation",
     "set A 5 => OK 5/0 v1\n"
     "sell o A=2 => OK DEDUCTED\n"
     "wait 1m\n"
     "return o occurred=-2h => OK RETURNED\n"
     "stock A => 5/0 v3\n"},
    {"a cancelled transfer is never earlier than its shipment", "set A 5 as-of=-1h => OK 5/0 v1\n"
                                                                "ship t A=2 to=2 => OK\n"
                                                                "wait 1m\n"
                                                                "recall t occurred=-2h => OK\n"
                                                                "stock A => 5/0 v3\n"},
    {"in version 5, an arrival at another stock level keeps any time",
     "version 1\n"
     "raise 5 => OK\n"
     "set A 5 as-of=-3h => OK 5/0 v1\n"
     "set A@2 2 as-of=-1h => OK 2/0 v1\n"
     "ship t A=2 to=2 => OK\n"
     "receive t occurred=-2h => OK\n"
     "stock A@2 => 2/0 v3\n"},
    {"a sale that an observation includes comes back with its return",
     "set A 0 as-of=-3h => OK 0/0 v1\n"
     "set A 45 as-of=-1h => OK 45/0 v2\n"
     "sell t A=5 occurred=-2h till => OK DEDUCTED\n"
     "return t till => OK RETURNED\n"
     "stock A => 50/0 v5\n"},
    {"a delivery that an observation includes is offset", "set A 50 as-of=-1h => OK 50/0 v1\n"
                                                          "ship p A=50 to=1 outside => OK\n"
                                                          "receive p occurred=-2h => OK\n"
                                                          "stock A => 50/0 v3\n"},
    {"a feed that omits quarantined units removes their marks",
     "set A 10 => OK 10/0 v1\n"
     "mark A 10 as=inspection => OK 10/0 v1 inspection=10\n"
     "wait 1m\n"
     "set A 0 as-of=0s import=f1 => OK existed 0/0 v2\n"
     "wait 1m\n"
     "set A 10 as-of=0s import=f2 => OK existed 10/0 v3\n"},
    {"keep_missing_marks brings the marks back with the units",
     "settings keep_missing_marks=1 => OK\n"
     "set A 12 => OK 12/0 v1\n"
     "mark A 10 as=inspection => OK 12/0 v1 inspection=10\n"
     "wait 1m\n"
     "set A 0 as-of=0s import=f1 => OK existed 0/0 v2\n"
     "wait 1m\n"
     "set A 4 as-of=0s import=f2 => OK existed 4/0 v3 inspection=4\n"
     "wait 1m\n"
     "set A 15 as-of=0s import=f3 => OK existed 15/0 v4 inspection=10\n"},
    {"a plain SetStock, stated marks and a write-off clear the missing marks",
     "settings keep_missing_marks=1 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "set C 11 => OK 11/0 v1\n"
     "mark A 10 as=damaged => OK 10/0 v1 damaged=10\n"
     "mark B 10 as=damaged => OK 10/0 v1 damaged=10\n"
     "mark C 11 as=damaged => OK 11/0 v1 damaged=11\n"
     "wait 1m\n"
     "set A 0 as-of=0s import=f1 => OK existed 0/0 v2\n"
     "set B 0 as-of=0s import=f1 => OK existed 0/0 v2\n"
     "set C 1 as-of=0s import=f1 => OK existed 1/0 v2 damaged=1\n"
     "wait 1m\n"
     "set A 0 => OK 0/0 v2\n"
     "set B 0 as-of=0s import=f2 damaged=0 => OK existed 0/0 v2\n"
     "mark C 1 from=damaged discard => OK 0/0 v3\n"
     "wait 1m\n"
     "set A 10 as-of=0s import=f3 => OK existed 10/0 v3\n"
     "set B 10 as-of=0s import=f3 => OK existed 10/0 v3\n"
     "set C 10 as-of=0s import=f3 => OK existed 10/0 v4\n"},
    {"an observation states marks as of its time",
     "set A 10 as-of=-1h => OK 10/0 v1\n"
     "wait 1m\n"
     "mark A 1 as=damaged => OK 10/0 v1 damaged=1\n"
     "set A 10 as-of=-10m import=f damaged=4 => OK existed 10/0 v1 damaged=5\n"
     "mark A 4 as=damaged occurred=-20m => OK 10/0 v1 damaged=5\n"
     "set A 10 as-of=0s import=g inspection=2 => OK existed 10/0 v1 damaged=5 inspection=2\n"},
    {"stated marks cannot take the units of orders without as_of or force",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=8 => OK ACTIVE\n"
     "set A 10 damaged=4 => BELOW_RESERVED 10/8 v1\n"
     "set A 10 damaged=4 force => OK 10/8 v1 damaged=4\n"},
    {"marks shrink as of the time of the observation",
     "set A 10 as-of=-1h => OK 10/0 v1\n"
     "mark A 10 as=damaged occurred=-50m => OK 10/0 v1 damaged=10\n"
     "wait 1m\n"
     "adjust A +10 => OK 20/0 v2 damaged=10\n"
     "set A 0 as-of=-10m import=f => OK existed 10/0 v3\n"},
    {"a late write-off explains the marks that an observation removed",
     "set A 10 as-of=-1h => OK 10/0 v1\n"
     "mark A 5 as=damaged occurred=-50m => OK 10/0 v1 damaged=5\n"
     "mark A 5 as=inspection occurred=-50m => OK 10/0 v1 damaged=5 inspection=5\n"
     "set A 5 as-of=-10m => OK 5/0 v2 inspection=5\n"
     "mark A 5 from=inspection discard occurred=-20m => OK 5/0 v4 damaged=5\n"},
    {"a mark that is lifted before it is reported never becomes negative",
     "set A 10 as-of=-1h => OK 10/0 v1\n"
     "mark A 4 from=damaged as=sellable occurred=-10m => INSUFFICIENT_STOCK 10/0 v1\n"
     "mark A 4 from=damaged as=sellable occurred=-10m force => OK 10/0 v1\n"
     "wait 1m\n"
     "mark A 1 as=damaged => OK 10/0 v1 damaged=1\n"
     "mark A 4 as=damaged occurred=-20m => OK 10/0 v1 damaged=1\n"},
    {"marks beyond on_hand are hidden until units arrive",
     "set A 5 => OK 5/0 v1\n"
     "mark A 5 as=damaged => OK 5/0 v1 damaged=5\n"
     "sell o A=2 force => OK DEDUCTED\n"
     "stock A => 3/0 v2 damaged=3\n"
     "adjust A +10 => OK 13/0 v3 damaged=5\n"},
    {"damaged units keep their condition in a transfer",
     "set A 3 => OK 3/0 v1\n"
     "mark A 3 as=damaged => OK 3/0 v1 damaged=3\n"
     "ship t A=3 to=2 => INSUFFICIENT_STOCK | A 3>0 INSUFFICIENT_STOCK\n"
     "ship t A=4 to=2 from=damaged => INSUFFICIENT_STOCK | A 4>3 INSUFFICIENT_STOCK\n"
     "ship t A=3 to=2 from=damaged expected=1h => MALFORMED_COMMAND\n"
     "ship t A=3 to=2 from=damaged => OK\n"
     "stock A => 0/0 v2\n"
     "receive t A=1 => OK\n"
     "receive t A=1 as=sellable => OK\n"
     "recall t => OK\n"
     "stock A@2 => 2/0 v3 damaged=1\n"
     "stock A => 1/0 v3 damaged=1\n"
     "transfer 3 A=1 from=damaged => OK\n"
     "stock A@3 => 1/0 v1 damaged=1\n"},
    {"a count keeps a time just before it was opened", "set A 9 => OK 9/0 v1\n"
                                                       "wait 10s\n"
                                                       "sell o A=4 => OK DEDUCTED\n"
                                                       "wait 1s\n"
                                                       "open c A => OK 1/0/0\n"
                                                       "submit c A=9 seen=-5s => OK 1/1/0\n"
                                                       "post c => OK 1/1/1\n"
                                                       "stock A => 5/0 v2\n"},
    {"an assumed mark counts among the units that a figure leaves out",
     "set A 27 as-of=-1h => OK 27/0 v1\n"
     "set A 13 net-unsellable import=f as-of=-20m => OK existed 13/0 v2\n"
     "mark A 3 force from=inspection as=damaged occurred=-10m => OK 16/0 v3 damaged=3\n"
     "mark A 14 force from=sellable as=inspection occurred=-30m => OK 27/0 v5 damaged=3 "
     "inspection=11\n"},
    {"a mark that was removed because another was assumed comes back",
     "set A 12 as-of=-1h => OK 12/0 v1\n"
     "mark A 9 as=inspection occurred=-50m => OK 12/0 v1 inspection=9\n"
     "mark A 1 as=damaged occurred=-45m => OK 12/0 v1 damaged=1 inspection=9\n"
     "mark A 4 force from=damaged as=inspection occurred=-20m => OK 12/0 v1 inspection=12\n"
     "set A 12 import=f as-of=-10m => OK existed 12/0 v1 inspection=12\n"
     "mark A 3 force from=inspection as=damaged occurred=-30m => OK 12/0 v1 inspection=10\n"},
    {"a late write-off can take the marks that a feed has removed",
     "set A 200 as-of=-3h => OK 200/0 v1\n"
     "mark A 120 as=damaged occurred=-150m => OK 200/0 v1 damaged=120\n"
     "set A 80 as-of=-1h import=f => OK existed 80/0 v2 damaged=80\n"
     "mark A 120 from=damaged discard occurred=-30m => INSUFFICIENT_STOCK 80/0 v2 damaged=80\n"
     "mark A 121 from=damaged discard occurred=-2h => INSUFFICIENT_STOCK 80/0 v2 damaged=80\n"
     "mark A 120 from=damaged discard occurred=-2h => OK 80/0 v4\n"},
};

int main(void)
{
    return fixture_run_cases("signed_stock", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
