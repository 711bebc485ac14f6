/*
 * test_refusal.c - an order that lacks stock leaves one row in the history, if the setting says so;
 * and nothing else is different by that.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"nobody wants to know", "set A 5 => OK 5/0 v1\n"
                             "reserve o A=6 id=r => INSUFFICIENT_STOCK | A 6>5 INSUFFICIENT_STOCK\n"
                             "history A => SET(5,0)\n"
                             "count R => 1\n"},
    {"one row for a request, of the first line that lacked stock",
     "set A 5 => OK 5/0 v1\n"
     "set B 5 => OK 5/0 v1\n"
     "settings reserve_failed_events=1 => OK\n"
     "reserve o C=1 B=4 B=3 A=6 => SKU_NOT_FOUND | C 1>0 SKU_NOT_FOUND | B 7>5 "
     "INSUFFICIENT_STOCK | A 6>5 INSUFFICIENT_STOCK\n"
     "history A => SET(5,0)\n"
     "history B => SET(5,0) FAILED(5,0)o:7>5\n"
     "stock B => 5/0 v1\n"
     "order o => absent\n"},
    {"what is refused for something else, or is no order, leaves none",
     "set A 5 => OK 5/0 v1\n"
     "settings reserve_failed_events=1 => OK\n"
     "reserve o C=1 => SKU_NOT_FOUND | C 1>0 SKU_NOT_FOUND\n"
     "put 1 off => OK\n"
     "reserve o A=6 => WAREHOUSE_DISABLED | A 6>0 WAREHOUSE_DISABLED\n"
     "put 1 on => OK\n"
     "adjust A -6 => INSUFFICIENT_STOCK 5/0 v1\n"
     "transfer 2 A=6 => INSUFFICIENT_STOCK | A 6>5 INSUFFICIENT_STOCK\n"
     "history A => SET(5,0)\n"},
    {"a repetition gets the same answer, and leaves no second row",
     "set A 5 => OK 5/0 v1\n"
     "settings reserve_failed_events=1 => OK\n"
     "reserve o A=6 id=r => INSUFFICIENT_STOCK | A 6>5 INSUFFICIENT_STOCK\n"
     "reserve o A=6 id=r => INSUFFICIENT_STOCK replayed | A 6>5 INSUFFICIENT_STOCK\n"
     "set A 9 => OK 9/0 v2\n"
     "reserve o A=6 id=r resent => INSUFFICIENT_STOCK replayed | A 6>5 INSUFFICIENT_STOCK\n"
     "history A => SET(5,0) FAILED(5,0)o:6>5 SET(9,0)\n"
     "reserve o A=6 id=s => OK ACTIVE\n" /* another request for the order */
     "reserve p A=6 id=t => INSUFFICIENT_STOCK | A 6>3 INSUFFICIENT_STOCK\n"
     "history A => SET(5,0) FAILED(5,0)o:6>5 SET(9,0) RESERVE(9,6) FAILED(9,6)p:6>3\n"},
    {"an order that is edited, and one that is sold at once",
     "set A 5 => OK 5/0 v1\n"
     "settings reserve_failed_events=1 => OK\n"
     "reserve o A=2 => OK ACTIVE\n"
     "reserve o A=6 set => INSUFFICIENT_STOCK ACTIVE | A 6>5 INSUFFICIENT_STOCK\n"
     "sell p A=4 => INSUFFICIENT_STOCK | A 4>3 INSUFFICIENT_STOCK\n"
     "history A => SET(5,0) RESERVE(5,2) FAILED(5,2)o:6>5 FAILED(5,2)p:4>3\n"},
    {"one of a batch, though all of it is undone",
     "set A 5 => OK 5/0 v1\n"
     "settings reserve_failed_events=1 => OK\n"
     "& adjust A -3 => BATCH_REFUSED\n"
     "& reserve o A=3 => INSUFFICIENT_STOCK | A 3>2 INSUFFICIENT_STOCK\n"
     "& reserve p A=9 => BATCH_REFUSED\n"
     "batch\n"
     "history A => SET(5,0) FAILED(5,0)o:3>2\n"},
    {"of a stock that only the batch has made there is no history",
     "settings reserve_failed_events=1 => OK\n"
     "& set A 5 => BATCH_REFUSED\n"
     "& reserve o A=6 => INSUFFICIENT_STOCK | A 6>5 INSUFFICIENT_STOCK\n"
     "batch\n"
     "stock A => absent\n"
     "count H => 0\n"},
    {"one that changes the setting and is refused has not changed it",
     "set A 5 => OK 5/0 v1\n"
     "& settings reserve_failed_events=1 => BATCH_REFUSED\n"
     "& reserve o A=6 => INSUFFICIENT_STOCK | A 6>5 INSUFFICIENT_STOCK\n"
     "batch\n"
     "history A => SET(5,0)\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/refusal", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
