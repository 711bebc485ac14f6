/*
 * test_split_lines.c - a line that is divided among its sources.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"one unit from each of two warehouses",
     "set A 1 => OK 1/0 v1\n"
     "set A@2 1 => OK 1/0 v1\n"
     "reserve o A=2 sources=1,2 split => INSUFFICIENT_STOCK | A 2>1 INSUFFICIENT_STOCK\n"
     "reserve o A=2 split-lines => MALFORMED_COMMAND\n"
     "reserve o A=2 sources=1,2 split-lines => OK ACTIVE placed A=1 A@2=1\n"
     "reserve o A=2 sources=1,2 split-lines => OK replayed ACTIVE placed A=1 A@2=1\n"
     "release o => OK RELEASED existed\n"
     "sell p A=1 A=1 sources=2,1 split-lines => OK DEDUCTED placed A=1 A@2=1\n"
     "sell p A=2 sources=2,1 split-lines => OK replayed DEDUCTED placed A=1 A@2=1\n"},
    {"a line is divided only if no source has all of it",
     "set A 1 => OK 1/0 v1\n"
     "set A@2 1 => OK 1/0 v1\n"
     "set A@3 5 => OK 5/0 v1\n"
     "reserve o A=2 sources=1,2,3 split-lines => OK ACTIVE placed A@3=2\n"
     "reserve p A=4 sources=2,3,1 split-lines => OK ACTIVE placed A@2=1 A@3=3\n"},
    {"the shortfall is listed at the first source that sells the SKU",
     "set A 1 => OK 1/0 v1\n"
     "set A@2 1 => OK 1/0 v1\n"
     "reserve o A=3 sources=3,2,1 split-lines => INSUFFICIENT_STOCK | A@2 2>1 INSUFFICIENT_STOCK\n"
     "reserve o A=2 A@1=1 sources=1,2 split-lines => INSUFFICIENT_STOCK | A 2>1 "
     "INSUFFICIENT_STOCK\n"
     "put 1 off => OK\n"
     "reserve o A=2 sources=1,2 split-lines => INSUFFICIENT_STOCK | A@2 2>1 INSUFFICIENT_STOCK\n"
     "stock A@2 => 1/0 v1\n"},
    {"all stock is used before anything is backordered",
     "set A 1 => OK 1/0 v1\n"
     "set A@2 1 => OK 1/0 v1\n"
     "policy A@2 backorders=9 => OK 1/0 v1 backordered=0/9\n"
     "reserve o A=5 sources=2,1 split-lines backorder => OK ACTIVE placed A=1 A@2=4 waits A@2=3\n"},
    {"an edit and a successor keep the divided units",
     "set A 1 => OK 1/0 v1\n"
     "set A@2 1 => OK 1/0 v1\n"
     "reserve o A=2 sources=1,2 split-lines => OK ACTIVE placed A=1 A@2=1\n"
     "reserve p A=2 sources=1,2 split-lines replaces=o => OK ACTIVE placed A=1 A@2=1\n"
     "set A@3 9 => OK 9/0 v1\n"
     "reserve p A=3 sources=3,2,1 split-lines set => OK ACTIVE placed A=1 A@2=1 A@3=1\n"
     "reserve p A=2 sources=3,2,1 split-lines set => OK ACTIVE placed A@2=1 A@3=1\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/split_lines", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
