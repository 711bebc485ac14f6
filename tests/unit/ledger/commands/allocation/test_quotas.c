/* test_quotas.c - quotas, and the channel of an order. */
#include "fixture.h"

#include <stdio.h>

static const struct fixture_case cases[] = {
    {"a quota protects its units from orders without its channel",
     "set A 10 => OK 10/0 v1\n"
     "quota A 6 channel=app => OK 10/0 v1\n"
     "reserve o A=5 => INSUFFICIENT_STOCK | A 5>4 INSUFFICIENT_STOCK\n"
     "reserve o A=5 channel=web => INSUFFICIENT_STOCK | A 5>4 INSUFFICIENT_STOCK\n"
     "transfer 2 A=5 => INSUFFICIENT_STOCK | A 5>4 INSUFFICIENT_STOCK\n"
     "reserve o A=4 => OK ACTIVE\n"
     "reserve p A=6 channel=app => OK ACTIVE\n"},
    {"a channel takes its share first, and then public units",
     "set A 10 => OK 10/0 v1\n"
     "quota A 6 channel=app => OK 10/0 v1\n"
     "reserve o A=2 channel=app => OK ACTIVE\n"
     "quotas A => public=4 app:2/6,share=4,available=8\n"
     "reserve p A=7 channel=app => OK ACTIVE\n"
     "quotas A => public=1 app:9/6,share=0,available=1\n"},
    {"two quotas for all the units are served by priority, and then by age",
     "set A 10 => OK 10/0 v1\n"
     "quota A 10 channel=a => OK 10/0 v1\n"
     "quota A 10 channel=b => OK 10/0 v1\n"
     "quotas A => public=0 a:0/10,share=10,available=10 b:0/10,share=0,available=0\n"
     "quota A 3 channel=c priority=1 => OK 10/0 v1\n"
     "quotas A => public=0 c:0/3,share=3,available=3 a:0/10,share=7,available=7 "
     "b:0/10,share=0,available=0\n"},
    {"a cap keeps a channel to its share",
     "set A 10 => OK 10/0 v1\n"
     "quota A 3 channel=app cap => OK 10/0 v1\n"
     "reserve o A=4 channel=app => INSUFFICIENT_STOCK | A 4>3 INSUFFICIENT_STOCK\n"
     "sell o A=3 channel=app => OK DEDUCTED\n"
     "sell p A=1 channel=app => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"
     "return o A=1 => OK DEDUCTED\n"
     "sell p A=1 channel=app => OK DEDUCTED\n"},
    {"a channel borrows from lower priorities only, the lowest first",
     "set A 10 => OK 10/0 v1\n"
     "quota A 1 channel=top priority=9 => OK 10/0 v1\n"
     "quota A 2 channel=app priority=5 borrow => OK 10/0 v1\n"
     "quota A 1 channel=peer priority=5 => OK 10/0 v1\n"
     "quota A 2 channel=mid priority=2 => OK 10/0 v1\n"
     "quota A 3 channel=low => OK 10/0 v1\n"
     "reserve o A=9 channel=app => INSUFFICIENT_STOCK | A 9>8 INSUFFICIENT_STOCK\n"
     "reserve o A=7 channel=app => OK ACTIVE\n"
     "quotas A => public=0 top:0/1,share=1,available=1 app:7/2,share=0,available=1 "
     "peer:0/1,share=1,available=1 mid:0/2,share=1,available=1 low:0/3,share=0,available=0\n"},
    {"a feed takes public units first, and then the lowest priority",
     "set A 10 => OK 10/0 v1\n"
     "quota A 4 channel=app priority=1 => OK 10/0 v1\n"
     "quota A 4 channel=web => OK 10/0 v1\n"
     "wait 1s\n"
     "set A 5 as-of=0s import=f => OK existed 5/0 v2\n"
     "quotas A => public=0 app:0/4,share=4,available=4 web:0/4,share=1,available=1\n"
     "undo f => OK restored=1 skipped=0\n"
     "quotas A => public=2 app:0/4,share=4,available=6 web:0/4,share=4,available=6\n"},
    {"no quota revokes a hold",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=8 => OK ACTIVE\n"
     "quota A 6 channel=app => OK 10/8 v1\n"
     "reserve o A=7 set => OK ACTIVE\n"
     "reserve o A=8 set => INSUFFICIENT_STOCK ACTIVE | A 8>7 INSUFFICIENT_STOCK\n"
     "reserve p A=7 replaces=o => OK ACTIVE\n"
     "deduct p => OK DEDUCTED\n"
     "quotas A => public=0 app:0/6,share=3,available=3\n"},
    {"release, expiry, edits and cancellation credit the quota without naming the channel",
     "set A 10 => OK 10/0 v1\n"
     "quota A 8 channel=app => OK 10/0 v1\n"
     "reserve o A=4 channel=app => OK ACTIVE\n"
     "release o A=1 => OK ACTIVE existed\n"
     "reserve o A=5 set => OK ACTIVE\n"
     "deduct o A=2 => OK ACTIVE\n"
     "quotas A => public=2 app:5/8,share=3,available=5\n"
     "wait 31m\n"
     "tick\n"
     "quotas A => public=2 app:2/8,share=6,available=8\n"
     "cancel o => OK RETURNED existed\n"
     "quotas A => public=2 app:0/8,share=8,available=10\n"},
    {"a late payment draws from the quota again",
     "set A 10 => OK 10/0 v1\n"
     "quota A 3 channel=app cap => OK 10/0 v1\n"
     "reserve o A=2 channel=app => OK ACTIVE\n"
     "wait 31m\n"
     "sell p A=2 channel=app => OK DEDUCTED\n"
     "deduct o reacquire => INSUFFICIENT_STOCK EXPIRED | A 2>1 INSUFFICIENT_STOCK\n"
     "confirm o reacquire => INSUFFICIENT_STOCK EXPIRED | A 2>1 INSUFFICIENT_STOCK\n"
     "return p => OK RETURNED\n"
     "confirm o reacquire => OK ACTIVE\n"
     "quotas A => public=7 app:2/3,share=1,available=1\n"},
    {"a release never credits a later campaign of the same channel",
     "set A 10 => OK 10/0 v1\n"
     "quota A 4 channel=app => OK 10/0 v1\n"
     "reserve o A=3 channel=app => OK ACTIVE\n"
     "drop-quota A channel=app => OK existed 10/3 v1\n"
     "quota A 4 channel=app => OK 10/3 v1\n"
     "reserve p A=2 channel=app => OK ACTIVE\n"
     "release o => OK RELEASED existed\n"
     "quotas A => public=6 app:2/4,share=2,available=8\n"},
    {"changing an active quota keeps its used units, and restarting an ended one does not",
     "set A 10 => OK 10/0 v1\n"
     "quota A 4 channel=app ends=1m => OK 10/0 v1\n"
     "sell o A=3 channel=app => OK DEDUCTED\n"
     "quota A 5 channel=app ends=1m => OK 7/0 v2\n"
     "quotas A => public=5 app:3/5,share=2,available=7\n"
     "wait 1m\n"
     "quota A 5 channel=app => OK 7/0 v2\n"
     "quotas A => public=2 app:0/5,share=5,available=7\n"},
    {"a quota starts and ends on time, with an event each, and an outage does not delay it",
     "set A 10 => OK 10/0 v1\n"
     "quota A 10 channel=app starts=1m ends=3m => OK 10/0 v1\n"
     "due => 60000\n"
     "wait 59999ms\n"
     "tick\n"
     "quotas A => public=10 app:0/10,share=0,available=10\n"
     "wait 1ms\n"
     "reserve o A=1 => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"
     "wait 2m\n"
     "credit 2m\n"
     "tick\n"
     "availability A => SET:0>10 QUOTA:10>10 QUOTA:10>0! QUOTA:0>10!\n"
     "drop-quota A channel=app => OK existed 10/0 v1\n"
     "count e => 0\n"},
    {"an order's row shows the whole change of available",
     "set A 10 => OK 10/0 v1\n"
     "quota A 6 channel=app => OK 10/0 v1\n"
     "reserve o A=7 channel=app => OK ACTIVE\n"
     "release o => OK RELEASED existed\n"
     "availability A => SET:0>10 QUOTA:10>4 RESERVE:4>3 RELEASE:3>4\n"},
    {"a return that does not restock the line's stock level leaves the units used",
     "set D 15 => OK 15/0 v1\n"
     "quota D 5 channel=par cap => OK 15/0 v1\n"
     "quota D 10 channel=app => OK 15/0 v1\n"
     "sell o D=5 channel=par limit=ann:5:1d => OK DEDUCTED\n"
     "return o D=1 into=2 => OK DEDUCTED\n"
     "return o D=1 as=damaged => OK DEDUCTED\n"
     "return o D=1 as=inspection => OK DEDUCTED\n"
     "return o D=1 discard => OK DEDUCTED\n"
     "quotas D => public=0 par:5/5,share=0,available=0 app:0/10,share=10,available=10\n"
     "sell p D=1 channel=par => INSUFFICIENT_STOCK | D 1>0 INSUFFICIENT_STOCK\n"
     "return o into=1 => OK RETURNED\n"
     "quotas D => public=0 par:4/5,share=1,available=1 app:0/10,share=10,available=10\n"
     "sell q D=5 channel=app limit=ann:5:1d => OK DEDUCTED\n"},
    {"a return to another warehouse writes no row for the line's stock level",
     "set A 10 => OK 10/0 v1\n"
     "quota A 6 channel=app => OK 10/0 v1\n"
     "sell o A=2 channel=app => OK DEDUCTED\n"
     "return o into=2 => OK RETURNED\n"
     "availability A => SET:0>10 QUOTA:10>4 DEDUCT:4>4\n"},
    {"a successor inherits the channel, and cannot have another",
     "set A 10 => OK 10/0 v1\n"
     "quota A 10 channel=app => OK 10/0 v1\n"
     "reserve cart A=2 channel=app => OK ACTIVE\n"
     "reserve o A=2 replaces=cart channel=web => ORDER_CONFLICT\n"
     "reserve cart A=2 channel=web => ORDER_CONFLICT ACTIVE\n"
     "sell o A=3 replaces=cart => OK DEDUCTED\n"
     "return o A=1 hold-again=again => OK DEDUCTED\n"
     "reserve again A=2 set => OK ACTIVE\n"
     "quotas A => public=0 app:4/10,share=6,available=6\n"},
    {"an order without a channel does not get one, and does not lift a cap for its successor",
     "set A 10 => OK 10/0 v1\n"
     "quota A 3 channel=app cap => OK 10/0 v1\n"
     "reserve cart A=5 => OK ACTIVE\n"
     "reserve cart A=5 channel=app => ORDER_CONFLICT ACTIVE\n"
     "reserve o A=5 replaces=cart channel=app => INSUFFICIENT_STOCK | A 5>3 INSUFFICIENT_STOCK\n"
     "reserve o A=3 replaces=cart channel=app => OK ACTIVE\n"},
    {"backdating does not lift a cap, but a forced sale is counted",
     "set A 10 => OK 10/0 v1\n"
     "quota A 3 channel=app cap => OK 10/0 v1\n"
     "sell o A=4 channel=app occurred=-1h => INSUFFICIENT_STOCK | A 4>3 INSUFFICIENT_STOCK\n"
     "sell o A=4 channel=app force => OK DEDUCTED\n"
     "quotas A => public=6 app:4/3,share=0,available=0\n"},
    {"a refused batch leaves no quota behind",
     "set A 10 => OK 10/0 v1\n"
     "& quota A 6 channel=app starts=1m => BATCH_REFUSED\n"
     "& reserve o A=11 => INSUFFICIENT_STOCK | A 11>10 INSUFFICIENT_STOCK\n"
     "batch\n"
     "wait 2m\n"
     "tick\n"
     "quotas A => none\n"},
    {"quotas and backorders exclude each other, also through an undo",
     "set A 10 => OK 10/0 v1\n"
     "policy A backorders=5 => OK 10/0 v1 backordered=0/5\n"
     "reserve o A=11 backorder => OK ACTIVE waits A=1\n"
     "policy A backorders=0 import=i => OK 10/10 v1 backordered=1/0\n"
     "quota A 3 channel=app => LIMIT_EXCEEDED\n"
     "release o => OK RELEASED existed\n"
     "quota A 3 channel=app => OK 10/0 v1\n"
     "policy A backorders=1 => LIMIT_EXCEEDED\n"
     "undo i => OK restored=0 skipped=1 | A 0>10 LIMIT_EXCEEDED\n"
     "stock A => 10/0 v1\n"},
    {"invalid quotas change nothing",
     "set A 10 => OK 10/0 v1\n"
     "quota A 3 => MALFORMED_COMMAND\n"
     "quota A 3 channel=app cap borrow => MALFORMED_COMMAND\n"
     "quota A 3 channel=app starts=2m ends=1m => MALFORMED_COMMAND\n"
     "quota A 3 channel=ccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc => "
     "MALFORMED_COMMAND\n"
     "quotas A => none\n"},
    {"if ledger time is set back across an end or start, the sweep reverses it",
     "set A 10 => OK 10/0 v1\n"
     "quota A 4 channel=app ends=1d => OK 10/0 v1\n"
     "quota A 1 channel=web starts=2d => OK 10/0 v1\n"
     "wait 3d\n"
     "credit 3d\n"
     "tick\n"
     "quotas A => public=9 app:0/4,share=0,available=9 web:0/1,share=1,available=10\n"
     "rewind 3d\n"
     "tick\n"
     "quotas A => public=6 app:0/4,share=4,available=10 web:0/1,share=0,available=6\n"},
};

/* The sweep has a limit, so an order may arrive before it has reached the order's stock level. */
static void an_order_does_not_wait_for_the_sweep(void **state)
{
    enum { LEVELS = LIMIT_SWEPT_QUOTA_LEVELS + 1 };
    struct fixture fixture;
    char step[200];
    (void)state;
    fixture_open(&fixture);
    for (int warehouse = 1; warehouse <= LEVELS; warehouse++) {
        snprintf(step, sizeof step,
                 "set A@%d 10 => OK 10/0 v1\nquota A@%d 10 channel=app starts=1m => OK 10/0 v1",
                 warehouse, warehouse);
        fixture_run(&fixture, step);
    }
    fixture_reopen(&fixture);
    snprintf(step, sizeof step,
             "wait 1m\nreserve o A@%d=1 => INSUFFICIENT_STOCK | A@%d 1>0 INSUFFICIENT_STOCK",
             LEVELS, LEVELS);
    fixture_run(&fixture, step);
    snprintf(step, sizeof step,
             "quotas A@%d => public=10 app:0/10,share=10,available=10\ndue => 0\ntick\n"
             "quotas A@%d => public=0 app:0/10,share=10,available=10",
             LEVELS, LEVELS);
    fixture_run(&fixture, step);
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {cmocka_unit_test(an_order_does_not_wait_for_the_sweep)};
    return fixture_run_cases("quotas", cases, sizeof cases / sizeof cases[0], others,
                             sizeof others / sizeof others[0]);
}
