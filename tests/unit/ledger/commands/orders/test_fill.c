/* test_fill.c - partial orders. */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"fill=lines grants the lines that are completely available, and drops the rest",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "reserve o A=11 B=2 C=1 fill=lines => OK ACTIVE placed B=2\n"
     "order o => ACTIVE B=2:0/0/0\n"
     "stock A => 10/0 v1\n"},
    {"fill=units grants as many units as possible",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "sell o A=11 B=2 C=1 fill=units => OK DEDUCTED placed A=10 B=2\n"
     "order o => DEDUCTED A=10:10/0/0 B=2:2/0/0\n"},
    {"an order of which nothing is available is refused",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=11 C=1 fill=lines => INSUFFICIENT_STOCK | A 11>10 INSUFFICIENT_STOCK | C 1>0 "
     "SKU_NOT_FOUND\n"
     "order o => absent\n"},
    {"a retry replays the first grant, and never tops it up",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=12 fill=units id=r => OK ACTIVE placed A=10\n"
     "adjust A +5 => OK 15/10 v2\n"
     "reserve o A=12 fill=units id=r => OK replayed ACTIVE placed A=10\n"
     "reserve o A=12 fill=units id=s => OK replayed ACTIVE placed A=10\n"
     "reserve o A=13 fill=units id=t => ORDER_CONFLICT ACTIVE | A 13>10 ORDER_CONFLICT\n"
     "stock A => 15/10 v2\n"},
    {"a repeat renews the hold, and takes nothing from another source",
     "set A 3 => OK 3/0 v1\n"
     "reserve o A=5 B=1 fill=units sources=1,2 ttl=10m => OK ACTIVE placed A=3\n"
     "set A@2 9 => OK 9/0 v1\n"
     "wait 9m\n"
     "reserve o A=5 B=1 fill=units sources=1,2 ttl=10m => OK ACTIVE placed A=3\n"
     "wait 9m\n"
     "deduct o => OK DEDUCTED\n"
     "reserve o A=5 B=1 fill=units sources=1,2 => ORDER_DEDUCTED DEDUCTED\n"},
    {"a repeat conflicts with an order that has lost units or gained other lines",
     "set A 3 => OK 3/0 v1\n"
     "set B 3 => OK 3/0 v1\n"
     "reserve o A=5 fill=units => OK ACTIVE placed A=3\n"
     "release o A=1 => OK ACTIVE existed\n"
     "reserve o A=5 fill=units => ORDER_CONFLICT ...\n"
     "reserve p A=5 fill=units => OK ACTIVE placed A=1\n"
     "reserve p B=1 add => OK ACTIVE\n"
     "reserve p A=5 fill=units => ORDER_CONFLICT ...\n"},
    {"a partial sale can be repeated until units are returned",
     "set A 3 => OK 3/0 v1\n"
     "sell o A=5 fill=units => OK DEDUCTED placed A=3\n"
     "sell o A=5 fill=units => OK replayed DEDUCTED placed A=3\n"
     "return o A=1 => OK DEDUCTED\n"
     "sell o A=5 fill=units => ORDER_DEDUCTED DEDUCTED\n"},
    {"the grant respects quotas and purchase limits",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "quota A 9 channel=app => OK 10/0 v1\n"
     "reserve o A=5 B=5 fill=units limit=ann:4:1d => OK ACTIVE placed A=1 B=3\n"
     "reserve p B=1 fill=units limit=ann:4:1d => LIMIT_EXCEEDED | B 1>0 LIMIT_EXCEEDED\n"},
    {"a line that is reduced twice gets the smaller quantity",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=12 fill=units limit=ann:4:1d => OK ACTIVE placed A=4\n"},
    {"a line that is dropped uses none of a limit",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "reserve o A=11 B=4 fill=lines limit=ann:12:1d => OK ACTIVE placed B=4\n"},
    {"a partial order can replace a cart, but cannot sell its missing units",
     "set A 10 => OK 10/0 v1\n"
     "reserve cart A=8 => OK ACTIVE\n"
     "set A 5 force => OK 5/8 v2\n"
     "sell o A=9 fill=units replaces=cart => OK DEDUCTED placed A=5\n"},
    {"with several sources, fill takes from all of them",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "set A@3 4 => OK 4/0 v1\n"
     "set B@2 1 => OK 1/0 v1\n"
     "reserve o A=4 B=1 C=1 sources=1,2,3 fill=lines => OK ACTIVE placed A@3=4 B@2=1\n"
     "reserve p A=9 sources=1,2,3 fill=units => OK ACTIVE placed A=2 A@2=3\n"},
    {"a line that a purchase limit reduces is placed like a line for its allowance",
     "set A@1 3 => OK 3/0 v1\n"
     "set A@2 5 => OK 5/0 v1\n"
     "set B@1 6 => OK 6/0 v1\n"
     "set B@2 20 => OK 20/0 v1\n"
     "reserve o A=20 sources=2,1 fill=units limit=a:6:1d => OK ACTIVE placed A=1 A@2=5\n"
     "release o => OK RELEASED existed\n"
     "reserve p A=20 sources=1,2 fill=units limit=a:6:1d => OK ACTIVE placed A=3 A@2=3\n"
     "reserve q B=20 sources=1,2 fill=units limit=b:6:1d => OK ACTIVE placed B=6\n"
     "sell r B=20 sources=1,2 fill=units replaces=q => OK DEDUCTED placed B=6\n"
     "sell s B=20 sources=2 fill=units limit=b:6:1d => LIMIT_EXCEEDED | B@2 20>0 LIMIT_EXCEEDED\n"},
    {"a sale takes the replaced order's missing units from the next source",
     "set A 6 => OK 6/0 v1\n"
     "set A@2 4 => OK 4/0 v1\n"
     "reserve cart A=6 => OK ACTIVE\n"
     "set A 3 force => OK 3/6 v2\n"
     "sell o A=5 sources=1,2 fill=units replaces=cart => OK DEDUCTED placed A=3 A@2=2\n"},
    {"without fill, that sale moves to the next source",
     "set A 6 => OK 6/0 v1\n"
     "set A@2 9 => OK 9/0 v1\n"
     "reserve cart A=6 => OK ACTIVE\n"
     "set A 3 force => OK 3/6 v2\n"
     "sell o A=5 sources=1,2 replaces=cart => OK DEDUCTED placed A@2=5\n"},
    {"a divided line is granted completely or not at all",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "set A@3 4 => OK 4/0 v1\n"
     "set B 1 => OK 1/0 v1\n"
     "reserve o A=10 B=1 sources=1,2,3 split-lines fill=lines => OK ACTIVE placed B=1\n"},
    {"a divided line that is dropped uses none of a limit",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "set B 6 => OK 6/0 v1\n"
     "reserve o A=6 B=6 sources=1,2 split-lines fill=lines limit=a:7:1d => OK ACTIVE placed B=6\n"
     "release o => OK RELEASED existed\n"
     "reserve p A=5 B=4 sources=1,2 split-lines fill=lines limit=b:4:1d => OK ACTIVE placed B=4\n"},
    {"fill excludes backorders, edits, force, past times and atomic batches, and needs a request "
     "id",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=1 fill=units backorder => MALFORMED_COMMAND\n"
     "reserve o A=1 fill=units set => MALFORMED_COMMAND\n"
     "reserve o A=1 fill=lines add => MALFORMED_COMMAND\n"
     "sell o A=1 fill=units force => MALFORMED_COMMAND\n"
     "sell o A=1 fill=units occurred=-1h => MALFORMED_COMMAND\n"
     "sell o A=1 fill=units no-id => MALFORMED_COMMAND\n"
     "& sell o A=1 fill=units no-id => MALFORMED_COMMAND\n"
     "batch\n"},
};

int main(void)
{
    return fixture_run_cases("fill", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
