/*
 * test_lot_orders.c - sales, holds and pins of stock that has lots.
 */
#include "fixture.h"

/* OLD expires first, although its id sorts last and it is named last. */
#define TWO_LOTS "set A 10 lot=NEW:5:20d lot=OLD:5:10d => OK 10/0 v1 {OLD=5 NEW=5}\n"

static const struct fixture_case cases[] = {
    {"an order spans two lots, first expired first",
     TWO_LOTS "reserve o A=7 => OK ACTIVE\n"
              "lots A => NEW=5 OLD=5\n"
              "deduct o => OK DEDUCTED {OLD=-5? NEW=-2?}\n"
              "order o => DEDUCTED A=7:7/0/0{OLD=5? NEW=2?}\n"
              "lots A => NEW=3\n"},
    {"a picker swaps the lots of two orders", TWO_LOTS "reserve o A=5 => OK ACTIVE\n"
                                                       "reserve p A=5 => OK ACTIVE\n"
                                                       "deduct o lot=NEW => OK DEDUCTED {NEW=-5}\n"
                                                       "deduct p lot=OLD => OK DEDUCTED {OLD=-5}\n"
                                                       "lots A => none\n"},
    {"the history tells reported lots from assumed ones",
     TWO_LOTS "sell o A=3 lot=NEW:1 => OK DEDUCTED {NEW=-1 OLD=-2?}\n"
              "lot-history A => SET{OLD=5 NEW=5} DEDUCT{NEW=-1 OLD=-2?}\n"},
    {"stock from before lots were enabled is unassigned, keeps its holds, and leaves first",
     "set A 10 as-of=0s import=i => OK ...\n"
     "reserve o A=8 => OK ACTIVE\n"
     "count o => 0\n"
     "adjust A +5 lot=UNDATED:2 lot=Z:3:10d => OK 15/8 ...\n"
     "lots A => UNDATED=2 Z=3 unassigned=10\n"
     "deduct o => OK DEDUCTED\n"
     "sell p A=6 => OK DEDUCTED {Z=-3? UNDATED=-1?}\n"
     "lots A => UNDATED=1\n"},
    {"another lot covers a hold whose lot expires",
     TWO_LOTS "reserve o A=5 confirm => OK ACTIVE\n"
              "wait 10d\n"
              "deduct o lot=OLD => LOT_BLOCKED ACTIVE | A 5>0 LOT_BLOCKED\n"
              "deduct o => OK DEDUCTED {NEW=-5?}\n"},
    {"a lot that expires while held overcommits the stock level, and cancels nothing",
     TWO_LOTS "reserve o A=8 confirm => OK ACTIVE\n"
              "wait 10d\n"
              "deduct o => INSUFFICIENT_STOCK ACTIVE | A 8>5 INSUFFICIENT_STOCK\n"
              "history A => SET(10,0) RESERVE(10,8) LOT(10,8) OVERCOMMITTED(10,8)\n"
              "adjust A +3 lot=NEW => OK 13/8 ...\n"
              "deduct o => OK DEDUCTED {NEW=-8?}\n"},
    {"force sells a blocked lot last, and raises an event",
     TWO_LOTS "adjust A +1 => OK ...\n"
              "block A OLD => OK existed\n"
              "sell o A=8 force => OK DEDUCTED {NEW=-5? OLD=-2?}\n"
              "lot-history A => SET{OLD=5 NEW=5} LOT{OLD=0} DEDUCT{NEW=-5? OLD=-2?} "
              "BLOCKED_SALE{OLD=-2?}\n"},
    {"a backdated sale assumes the lots of its time, but needs force if they are blocked now",
     TWO_LOTS "wait 11d\n"
              "sell o A=2 occurred=-2d => LOT_BLOCKED | A 2>0 LOT_BLOCKED\n"
              "sell o A=2 occurred=-2d force => OK DEDUCTED {OLD=-2?}\n"
              "sell p A=2 occurred=-1h => OK DEDUCTED {NEW=-2?}\n"},
    {"a backdated sale does not assume a lot that arrived later",
     TWO_LOTS "wait 2h\n"
              "adjust A +5 lot=OLDEST:5:5d => OK ...\n"
              "sell o A=2 occurred=-1h => OK DEDUCTED {OLD=-2?}\n"},
    {"a lot that lacks the named units stays at 0, and only an earlier receipt makes up for them",
     TWO_LOTS "wait 2h\n"
              "sell o A=7 lot=OLD => OK DEDUCTED {OLD=-7}\n"
              "lots A => NEW=5 unassigned=-2\n"
              "adjust A +1 lot=OLD => OK ...\n"
              "lots A => NEW=5 OLD=1 unassigned=-2\n"
              "adjust A +3 lot=OLD occurred=-1h => OK ...\n"
              "lots A => NEW=5 OLD=2\n"},
    {"a forced sale creates a lot, and its receipt supplies the date and repays the shortfall",
     "sell o A=2 lot=L force => OK DEDUCTED {L=-2}\n"
     "lot-record A L => undated provisional\n"
     "adjust A +5 lot=L:5:2002-01-31 => OK 3/0 ...\n"
     "lot-record A L => 2002-01-31\n"
     "lots A => L=3\n"},
    {"a named lot belongs to exactly one line, and fits it", TWO_LOTS
     "set B 5 lot=OLD:5 => OK ...\n"
     "sell o A=1 B=1 lot=OLD => LOT_CONFLICT | B ...\n"
     "sell o A=1 lot=B/OLD => LOT_CONFLICT\n"
     "sell o A=1 lot=A@2/OLD => LOT_CONFLICT\n"
     "sell o A=2 lot=OLD lot=NEW => LOT_CONFLICT ...\n"
     "sell o A=2 lot=OLD:2 lot=NEW => LOT_CONFLICT ...\n"
     "sell o A=3 B=1 lot=A/NEW lot=A/OLD:1 lot=B/OLD => OK DEDUCTED {NEW=-2 OLD=-1 OLD=-1}\n"},
    {"lots_required applies to every unit of a movement, but not to holds, cancellations or force",
     TWO_LOTS "policy A lots-required=1 => OK ...\n"
              "reserve o A=2 => OK ACTIVE\n"
              "deduct o lot=OLD:1 => LOT_REQUIRED ...\n"
              "adjust A +1 => LOT_REQUIRED ...\n"
              "deduct o lot=OLD => OK ...\n"
              "return o => OK RETURNED {OLD=2}\n"
              "sell p A=11 force => OK ...\n"
              "cancel p => OK ...\n"},
    {"a retry must name the same lots",
     TWO_LOTS "sell o A=1 lot=OLD id=r => OK DEDUCTED {OLD=-1}\n"
              "sell o A=1 lot=OLD id=r => OK replayed DEDUCTED\n"
              "sell o A=1 lot=NEW id=r => IDEMPOTENCY_MISMATCH\n"
              "adjust A +1 lot=NEW id=s => OK ...\n"
              "adjust A +1 lot=OLD id=s => IDEMPOTENCY_MISMATCH\n"
              "lots A => NEW=6 OLD=4\n"},
    {"other orders cannot take pinned units",
     TWO_LOTS "reserve o A=4 lot=OLD => OK ACTIVE {OLD=0^4}\n"
              "reserve p A=2 lot=OLD => INSUFFICIENT_STOCK | A 2>1 INSUFFICIENT_STOCK\n"
              "order p => absent\n"
              "sell p A=2 lot=OLD => INSUFFICIENT_STOCK | A 2>1 INSUFFICIENT_STOCK\n"
              "sell p A=2 => OK DEDUCTED {OLD=-1? NEW=-1?}\n"
              "deduct o => OK DEDUCTED {OLD=-4?}\n"},
    {"an order ships its pins first, and may name another lot",
     TWO_LOTS "reserve o A=4 lot=NEW => OK ...\n"
              "deduct o A=1 => OK ACTIVE {NEW=-1?}\n"
              "deduct o A=2 lot=OLD => OK ACTIVE {OLD=-2}\n"
              "lots A => NEW=4^1 OLD=3\n"},
    {"an order whose pinned lot is recalled or gone must name another lot",
     TWO_LOTS "reserve o A=2 lot=OLD => OK ...\n"
              "block A OLD => OK existed\n"
              "deduct o => LOT_BLOCKED ...\n"
              "adjust A -5 lot=OLD => OK ...\n"
              "unblock A OLD => OK existed\n"
              "deduct o => INSUFFICIENT_STOCK ACTIVE | A 2>0 INSUFFICIENT_STOCK\n"
              "deduct o lot=NEW => OK DEDUCTED {NEW=-2}\n"
              "lots A => NEW=3\n"},
    {"expires_after pins the earliest lots with a later date",
     "set A 8 lot=JAN:2:2002-01-31 lot=FEB:2:2002-02-01 lot=MAR:2:2002-03-01 lot=X:2 => OK ...\n"
     "set B 1 => OK ...\n"
     "reserve o A=5 after=2002-01-31 => INSUFFICIENT_STOCK | A 5>4 INSUFFICIENT_STOCK\n"
     "reserve o A=3 B=1 after=2002-01-31 => OK ACTIVE {FEB=0^2 MAR=0^1}\n"},
    {"pins can be replaced, and end with the hold",
     TWO_LOTS "reserve o A=5 lot=OLD => OK ...\n"
              "reserve o A=5 lot=OLD => OK replayed ...\n"
              "reserve o A=5 lot=NEW => OK ACTIVE {NEW=0^5}\n"
              "release o A=1 => OK ...\n"
              "lots A => NEW=5^4 OLD=5\n"
              "reserve o A=3 set => OK ACTIVE\n"
              "lots A => NEW=5^3 OLD=5\n"
              "reserve p A=5 lot=NEW replaces=o => OK ACTIVE {NEW=0^5}\n"
              "wait 31m\n"
              "tick\n"
              "lots A => NEW=5 OLD=5\n"},
    {"a short-dated lot keeps its pins, and takes no new ones",
     TWO_LOTS "reserve o A=2 lot=OLD => OK ...\n"
              "policy A window=10d => OK ...\n"
              "reserve o A=2 lot=OLD ttl=1h => OK ACTIVE {OLD=0^2}\n"
              "reserve p A=1 lot=OLD => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"},
    {"short-dated units back no new holds, so a hold survives any picking within the window",
     TWO_LOTS "policy A window=2d => OK ...\n"
              "wait 9d\n"
              "reserve o A=6 => INSUFFICIENT_STOCK | A 6>5 INSUFFICIENT_STOCK\n"
              "reserve o A=3 confirm => OK ACTIVE\n"
              "sell p A=3 lot=NEW => INSUFFICIENT_STOCK ...\n"
              "sell p A=2 lot=NEW => OK ...\n"
              "sell q A=4 lot=OLD => OK ...\n"
              "wait 2d\n"
              "deduct o => OK DEDUCTED {NEW=-3?}\n"},
    {"named short-dated units must leave enough for the holds",
     TWO_LOTS "reserve o A=8 => OK ACTIVE\n"
              "policy A window=10d => OK ...\n"
              "sell p A=3 lot=OLD => INSUFFICIENT_STOCK ...\n"
              "sell p A=2 lot=OLD => OK ...\n"
              "deduct o => OK DEDUCTED {OLD=-3? NEW=-5?}\n"},
    {"backorders get neither blocked nor short-dated units",
     "set A 0 => OK ...\n"
     "policy A backorders=9 window=2d => OK ...\n"
     "reserve o A=4 backorder => OK ACTIVE waits A=4\n"
     "adjust A +7 lot=GONE:3:-1d lot=SOON:3:1d lot=GOOD:1:9d => OK ...\n"
     "order o => ACTIVE A=4:0/0/0~3\n"
     "lot A SOON expires=9d => OK existed\n"
     "order o => ACTIVE A=4:0/0/0\n"},
    {"a batch lists the lots of each command, and sees its own recall",
     TWO_LOTS "& sell o A=1 => OK DEDUCTED {OLD=-1?}\n"
              "& block A OLD => OK existed\n"
              "& sell p A=2 => OK DEDUCTED {NEW=-2?}\n"
              "batch\n"},
    {"a refused batch leaves no lot, recall or pin",
     TWO_LOTS "& adjust A +1 lot=X:1:1d => BATCH_REFUSED\n"
              "& reserve o A=1 lot=NEW => BATCH_REFUSED\n"
              "& block A OLD => BATCH_REFUSED\n"
              "& sell p A=1 lot=OLD => LOT_BLOCKED | A 1>0 LOT_BLOCKED\n"
              "batch\n"
              "lot-record A X => absent\n"
              "lots A => NEW=5 OLD=5\n"
              "sell p A=1 lot=OLD => OK ...\n"},
    {"a refusal rolls back its earlier lines, but not the other commands of the entry",
     "set A 5 => OK ...\n"
     "set B 5 lot=L:5 => OK ...\n"
     "policy B lots-required=1 => OK ...\n"
     "+ sell o A=1 => OK DEDUCTED\n"
     "+ sell p A=2 B=1 => LOT_REQUIRED | B ...\n"
     "sell q A=1 => OK DEDUCTED\n"
     "history A => SET(5,0) DEDUCT(4,0) DEDUCT(3,0)\n"},
    {"an outdated request cannot replace pins",
     TWO_LOTS "reserve o A=2 lot=OLD => OK ...\n"
              "reserve o A=2 lot=NEW id=r at=-24h => REQUEST_EXPIRED ...\n"
              "lots A => NEW=5 OLD=5^2\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/lot_orders", cases, sizeof cases / sizeof *cases, NULL, 0);
}
