/* test_purchase_limits.c - purchase limits and their counters. */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"a limit counts the held and sold units of all orders with its key and end",
     "set A 10 => OK 10/0 v1\n"
     "sell o A=1 limit=ann:2:1d => OK DEDUCTED\n"
     "reserve p A=2 limit=ann:2:1d => LIMIT_EXCEEDED | A 2>1 LIMIT_EXCEEDED\n"
     "reserve p A=1 limit=ann:2:1d => OK ACTIVE\n"
     "deduct p => OK DEDUCTED\n"
     "sell q A=1 limit=ann:2:1d => LIMIT_EXCEEDED | A 1>0 LIMIT_EXCEEDED\n"
     "sell q A=2 limit=bob:2:1d => OK DEDUCTED\n"
     "sell r A=2 limit=ann:2:2d => OK DEDUCTED\n"},
    {"release, expiry and returns credit it, and a late payment is checked again",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=2 limit=ann:2:1d => OK ACTIVE\n"
     "release o => OK RELEASED existed\n"
     "reserve p A=2 limit=ann:2:1d => OK ACTIVE\n"
     "wait 31m\n"
     "sell q A=2 limit=ann:2:1d => OK DEDUCTED\n"
     "deduct p reacquire => LIMIT_EXCEEDED EXPIRED | A 2>0 LIMIT_EXCEEDED\n"
     "confirm o reacquire => LIMIT_EXCEEDED RELEASED | A 2>0 LIMIT_EXCEEDED\n"
     "return q => OK RETURNED\n"
     "deduct p reacquire => OK DEDUCTED\n"
     "sell r A=1 limit=ann:2:1d => LIMIT_EXCEEDED | A 1>0 LIMIT_EXCEEDED\n"},
    {"an edit without the limit is checked and counted",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "reserve o A=1 limit=ann:2:1d => OK ACTIVE\n"
     "reserve o A=3 set => LIMIT_EXCEEDED ACTIVE | A 3>2 LIMIT_EXCEEDED\n"
     "reserve o B=2 add => LIMIT_EXCEEDED ACTIVE | B 2>1 LIMIT_EXCEEDED\n"
     "reserve o B=2 set => OK ACTIVE\n"
     "sell p A=1 limit=ann:2:1d => LIMIT_EXCEEDED | A 1>0 LIMIT_EXCEEDED\n"},
    {"a successor inherits the limit, and counts the difference",
     "set A 10 => OK 10/0 v1\n"
     "reserve cart A=2 limit=ann:2:1d => OK ACTIVE\n"
     "reserve o A=3 replaces=cart => LIMIT_EXCEEDED | A 3>2 LIMIT_EXCEEDED\n"
     "sell o A=2 replaces=cart => OK DEDUCTED\n"
     "return o hold-again=again => OK RETURNED\n"
     "reserve again A=3 set => LIMIT_EXCEEDED ACTIVE | A 3>2 LIMIT_EXCEEDED\n"
     "sell p A=1 limit=ann:2:1d => LIMIT_EXCEEDED | A 1>0 LIMIT_EXCEEDED\n"},
    {"a limit that is added later counts the units that the order already has",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=2 => OK ACTIVE\n"
     "reserve o A=2 limit=ann:2:1d => OK ACTIVE\n"
     "reserve o A=2 limit=ann:2:1d => OK replayed ACTIVE\n"
     "sell p A=1 limit=ann:2:1d => LIMIT_EXCEEDED | A 1>0 LIMIT_EXCEEDED\n"
     "release o => OK RELEASED existed\n"
     "sell p A=2 limit=ann:2:1d => OK DEDUCTED\n"},
    {"a limit cannot be added to an order that exceeds it",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=5 => OK ACTIVE\n"
     "reserve o A=5 limit=ann:2:1d => LIMIT_EXCEEDED ACTIVE\n"
     "reserve cart A=1 limit=ann:2:1d => OK ACTIVE\n"
     "reserve o A=5 replaces=cart => LIMIT_EXCEEDED ACTIVE\n"
     "reserve o A=2 set replaces=cart => OK ACTIVE\n"},
    {"a limit with a SKU counts only that SKU, and a line can have two limits",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "sell o A=2 B=1 limit=a:1:1d:A limit=all:5:1d => LIMIT_EXCEEDED | A 2>1 LIMIT_EXCEEDED\n"
     "sell o A=1 B=5 limit=a:1:1d:A limit=all:5:1d => LIMIT_EXCEEDED | B 5>4 LIMIT_EXCEEDED\n"
     "sell o A=1 B=4 limit=a:1:1d:A limit=all:5:1d => OK DEDUCTED\n"
     "sell p A=1 limit=a:9:1d:A limit=b:9:1d limit=c:9:1d => MALFORMED_COMMAND\n"},
    {"a counter that two limits of a line share is counted once",
     "set A 10 => OK 10/0 v1\n"
     "sell o A=1 limit=ann:2:1d:A limit=ann:5:1d => OK DEDUCTED\n"
     "sell p A=2 limit=ann:2:1d => LIMIT_EXCEEDED | A 2>1 LIMIT_EXCEEDED\n"},
    {"backordered units count",
     "set A 1 => OK 1/0 v1\n"
     "policy A backorders=9 => OK 1/0 v1 backordered=0/9\n"
     "reserve o A=2 backorder limit=ann:2:1d => OK ACTIVE waits A=1\n"
     "reserve p A=1 backorder limit=ann:2:1d => LIMIT_EXCEEDED | A 1>0 LIMIT_EXCEEDED\n"},
    {"backdating does not lift a limit, and a forced sale is counted",
     "set A 10 => OK 10/0 v1\n"
     "sell o A=3 occurred=-1h limit=ann:2:1d => LIMIT_EXCEEDED | A 3>2 LIMIT_EXCEEDED\n"
     "reserve p A=2 limit=ann:2:1d => OK ACTIVE\n"
     "sell o A=3 force limit=ann:2:1d => OK DEDUCTED\n"
     "reserve p A=2 set => OK replayed ACTIVE\n"
     "reserve p A=1 set => OK ACTIVE\n"
     "reserve p A=2 set => LIMIT_EXCEEDED ACTIVE | A 2>1 LIMIT_EXCEEDED\n"},
    {"a counter outlives purged orders, and is purged at its end",
     "set A 10 => OK 10/0 v1\n"
     "settings order_retention=1d => OK\n"
     "sell o A=2 limit=ann:2:5d => OK DEDUCTED\n"
     "wait 3d\n"
     "tick\n"
     "order o => absent\n"
     "sell p A=1 limit=ann:2:5d => LIMIT_EXCEEDED | A 1>0 LIMIT_EXCEEDED\n"
     "wait 49h\n"
     "tick\n"
     "count L => 0\n"},
    {"a limit that has ended no longer applies",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=2 ttl=2d limit=ann:2:1d => OK ACTIVE\n"
     "wait 25h\n"
     "reserve o A=5 set => OK ACTIVE\n"
     "reserve o A=5 limit=ann:2:1d => OK replayed ACTIVE\n"
     "reserve o A=5 ttl=3d limit=ann:2:1d => OK ACTIVE\n"
     "sell p A=3 limit=ann:2:1d => OK DEDUCTED\n"
     "sell q A=2 limit=ann:2:1d limit=bob:1:2d => LIMIT_EXCEEDED | A 2>1 LIMIT_EXCEEDED\n"
     "sell q A=1 limit=ann:2:3700d => TIME_OUT_OF_RANGE\n"
     "count L => 0\n"},
    {"ledger version 5 refuses a limit that has ended",
     "version 1\n"
     "raise 5 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "sell p A=1 limit=ann:2:-1h => TIME_OUT_OF_RANGE\n"
     "sell p A=1 force limit=ann:2:-1h => OK DEDUCTED\n"},
    {"a jump of the clock does not purge a counter",
     "set A 10 => OK 10/0 v1\n"
     "sell o A=2 limit=ann:2:1d => OK DEDUCTED\n"
     "wait 3d\n"
     "credit 3d\n"
     "tick\n"
     "rewind 3d\n"
     "sell p A=1 limit=ann:2:1d => LIMIT_EXCEEDED | A 1>0 LIMIT_EXCEEDED\n"},
    {"a counter that was created while the clock was ahead is kept until its end",
     "set A 10 => OK 10/0 v1\n"
     "wait 3d\n"
     "credit 3d\n"
     "sell o A=2 limit=ann:2:4d => OK DEDUCTED\n"
     "rewind 3d\n"
     "tick\n"
     "wait 2d\n"
     "sell p A=1 limit=ann:2:4d => LIMIT_EXCEEDED | A 1>0 LIMIT_EXCEEDED\n"
     "wait 49h\n"
     "tick\n"
     "count L => 0\n"},
    {"a refusal offers the smaller of the stock and the allowance",
     "set A 3 => OK 3/0 v1\n"
     "sell o A=2 limit=ann:2:1d => OK DEDUCTED\n"
     "reserve p A=2 limit=ann:2:1d => LIMIT_EXCEEDED | A 2>0 LIMIT_EXCEEDED\n"
     "reserve p A=2 fill=lines limit=ann:2:1d => LIMIT_EXCEEDED | A 2>0 LIMIT_EXCEEDED\n"
     "reserve p A=3 limit=bob:2:1d => INSUFFICIENT_STOCK | A 3>1 INSUFFICIENT_STOCK\n"},
    {"the quantities that a refusal offers can be ordered together",
     "set A 2 => OK 2/0 v1\n"
     "set B 9 => OK 9/0 v1\n"
     "set C 9 => OK 9/0 v1\n"
     "reserve o A=3 B=5 C=1 limit=ann:4:1d => INSUFFICIENT_STOCK | A 3>2 INSUFFICIENT_STOCK | B "
     "5>1 LIMIT_EXCEEDED\n"
     "reserve o A=2 B=1 C=1 limit=ann:4:1d => OK ACTIVE\n"},
    {"a refused batch counts nothing",
     "set A 10 => OK 10/0 v1\n"
     "& sell o A=2 limit=ann:2:1d => BATCH_REFUSED\n"
     "& sell p A=1 limit=ann:2:1d => LIMIT_EXCEEDED | A 1>0 LIMIT_EXCEEDED\n"
     "batch\n"
     "sell q A=2 limit=ann:2:1d => OK DEDUCTED\n"},
};

int main(void)
{
    return fixture_run_cases("purchase_limits", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
