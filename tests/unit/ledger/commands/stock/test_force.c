/* test_force.c - commands that record what has already happened. */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"an offline till sold the unit that a cart holds",
     "set A 1 as-of=-1h => OK 1/0 v1\n"
     "reserve c A=1 => OK ACTIVE\n"
     "sell t A=1 occurred=-10m => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"
     "sell t A=1 occurred=-10m force => OK DEDUCTED\n"
     "stock A => 0/1 v2\n"
     "confirm c => INSUFFICIENT_STOCK ACTIVE | A 1>0 INSUFFICIENT_STOCK\n"
     "history A => SET(1,0) RESERVE(1,1) DEDUCT(0,1) OVERCOMMITTED(0,1)\n"},
    {"a paid marketplace order ships before a cart",
     "set A 1 => OK 1/0 v1\n"
     "reserve c A=1 => OK ACTIVE\n"
     "reserve m A=1 confirm => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"
     "reserve m A=1 confirm force => OK ACTIVE\n"
     "deduct c => INSUFFICIENT_STOCK ACTIVE | A 1>0 INSUFFICIENT_STOCK\n"
     "deduct m => OK DEDUCTED\n"
     "stock A => 0/1 v2\n"},
    {"force needs confirm, or hold_again", "set A 1 => OK 1/0 v1\n"
                                           "reserve m A=1 force => MALFORMED_COMMAND\n"
                                           "sell o A=1 => OK DEDUCTED\n"
                                           "return o force => MALFORMED_COMMAND\n"},
    {"a forced edit of a confirmed order",
     "set A 1 => OK 1/0 v1\n"
     "reserve m A=1 confirm => OK ACTIVE\n"
     "reserve m A=3 set confirm => INSUFFICIENT_STOCK ACTIVE | A 3>1 INSUFFICIENT_STOCK\n"
     "reserve m A=3 set confirm force => OK ACTIVE\n"
     "stock A => 1/3 v1 confirmed=3\n"},
    {"the parcel left before the cancellation",
     "set A 1 => OK 1/0 v1\n"
     "reserve o A=1 confirm => OK ACTIVE\n"
     "wait 1m\n"
     "cancel o => OK RELEASED existed\n"
     "reserve c A=1 => OK ACTIVE\n"
     "deduct o reacquire occurred=-30s => INSUFFICIENT_STOCK RELEASED | A 1>0 INSUFFICIENT_STOCK\n"
     "deduct o force occurred=-30s => OK DEDUCTED\n"
     "stock A => 0/1 v2\n"},
    {"goods pass through between two feeds",
     "set A 0 as-of=-1h => OK 0/0 v1\n"
     "policy A backorders=5 => OK 0/0 v1 backordered=0/5\n"
     "reserve o A=2 backorder => OK ACTIVE waits A=2\n"
     "wait 10m\n"
     "set A 0 as-of=0s import=f => OK existed 0/0 v1 backordered=2/5\n"
     "adjust A +2 occurred=-5m => OK 0/0 v3 backordered=2/5\n"
     "deduct o occurred=-4m => INSUFFICIENT_STOCK ACTIVE | A 2>0 INSUFFICIENT_STOCK\n"
     "deduct o occurred=-4m force => OK DEDUCTED\n"
     "stock A => 0/0 v5 backordered=0/5\n"},
    {"sale, return and resale arrive out of order",
     "set A 1 as-of=-6h => OK 1/0 v1\n"
     "sell a A=1 occurred=-5h => OK DEDUCTED\n"
     "sell b A=1 occurred=-3h => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"
     "sell b A=1 occurred=-3h force => OK DEDUCTED\n"
     "stock A => 0/0 v4 shortfall=1\n"
     "return a occurred=-4h => OK RETURNED\n"
     "stock A => 0/0 v6\n"},
    {"force passes safety stock, retirement, a disabled warehouse and an unknown stock level",
     "set A 5 => OK 5/0 v1\n"
     "policy A safety=5 => OK 5/0 v1 safety=5\n"
     "set B 0 => OK 0/0 v1\n"
     "retire B => OK 0/0 v1 retired\n"
     "set C@2 1 => OK 1/0 v1\n"
     "put 2 off => OK\n"
     "sell o A=1 B=1 C@2=1 D=1 => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK | B 1>0 "
     "SKU_NOT_FOUND | C@2 1>0 WAREHOUSE_DISABLED | D 1>0 SKU_NOT_FOUND\n"
     "sell o A=1 B=1 C@2=1 D=1 force => OK DEDUCTED\n"
     "stock A => 4/0 v2 safety=5\n"
     "stock B => 0/0 v3 shortfall=1 retired\n"
     "stock C@2 => 0/0 v2\n"
     "stock D => 0/0 v2 shortfall=1\n"
     "adjust E -2 force => OK 0/0 v2 shortfall=2\n"
     "transfer 3 F=2 force => OK\n"
     "stock F => 0/0 v2 shortfall=2\n"
     "stock F@3 => 2/0 v1\n"
     "ship t G=2 to=3 force => OK\n"
     "stock G => 0/0 v2 shortfall=2\n"},
    {"a forced Deduct takes an expired order, but not a replaced or returned one",
     "set A 3 => OK 3/0 v1\n"
     "reserve e A=1 ttl=1m => OK ACTIVE\n"
     "reserve r A=1 => OK ACTIVE\n"
     "reserve n A=1 replaces=r => OK ACTIVE\n"
     "wait 2m\n"
     "deduct e force => OK DEDUCTED\n"
     "deduct r force => ORDER_RELEASED RELEASED\n"
     "reserve p A=1 => OK ACTIVE\n"
     "release n => OK RELEASED existed\n"
     "reserve p A=2 set => OK ACTIVE\n"
     "deduct p A=1 => OK ACTIVE\n"
     "release p => OK DEDUCTED existed\n"
     "return p => OK RETURNED\n"
     "deduct p force => ORDER_RETURNED RETURNED\n"},
    {"returned units that repay a shortfall are held again only with force",
     "set A 2 => OK 2/0 v1\n"
     "sell o A=2 => OK DEDUCTED\n"
     "sell t A=1 force => OK DEDUCTED\n"
     "return o hold-again=h => INSUFFICIENT_STOCK DEDUCTED | A 2>1 INSUFFICIENT_STOCK\n"
     "stock A => 0/0 v4 shortfall=1\n"
     "order o => DEDUCTED A=2:2/0/0\n"
     "return o hold-again=h force => OK RETURNED\n"
     "stock A => 1/2 v6\n"},
    {"force lifts no limit", "set A 10 => OK 10/0 v1\n"
                             "settings largest_adjustment=5 => OK\n"
                             "adjust A -6 force => LIMIT_EXCEEDED 10/0 v1\n"},
    {"a shortfall cannot overflow",
     "sell a A=9007199254740991 force => OK DEDUCTED\n"
     "sell b A=1 force => OVERFLOW | A 1>0 OVERFLOW\n"
     "adjust A -1 force => OVERFLOW 0/0 v2 shortfall=9007199254740991\n"
     "mark A 1 from=sellable discard force occurred=-1m => OVERFLOW 0/0 v2 "
     "shortfall=9007199254740991\n"},
    {"a forced sale fits beside the largest marks",
     "set A 9007199254740991 => OK 9007199254740991/0 v1\n"
     "mark A 9007199254740991 as=damaged => OK 9007199254740991/0 v1 damaged=9007199254740991\n"
     "sell a A=5 force => OK DEDUCTED\n"
     "stock A => 9007199254740986/0 v2 damaged=9007199254740986\n"},
    {"hold_again takes no units that were not restocked",
     "set C 500 as-of=-1h => OK 500/0 v1\n"
     "settings largest_adjustment=20 larger_adjustments_wait=1 => OK\n"
     "sell c C=400 occurred=-2h till => OK DEDUCTED\n"
     "return c hold-again=h till => INSUFFICIENT_STOCK DEDUCTED | C 400>20 INSUFFICIENT_STOCK\n"},
    {"the marks of units that a forced sale took can be lifted, but not written off",
     "set A 3 => OK 3/0 v1\n"
     "mark A 3 as=damaged => OK 3/0 v1 damaged=3\n"
     "sell o A=3 force => OK DEDUCTED\n"
     "mark A 3 from=damaged discard => INSUFFICIENT_STOCK 0/0 v2\n"
     "mark A 4 from=damaged as=sellable => INSUFFICIENT_STOCK 0/0 v2\n"
     "mark A 3 from=damaged as=sellable => OK 0/0 v4\n"
     "adjust A 5 => OK 5/0 v5\n"},
    {"a late release from inspection includes the units that were sold since",
     "set A 10 as-of=-3h => OK 10/0 v1\n"
     "mark A 10 as=inspection occurred=-2h => OK 10/0 v1 inspection=10\n"
     "sell o A=4 force occurred=-1h => OK DEDUCTED\n"
     "mark A 10 from=inspection as=sellable occurred=-90m => OK 6/0 v4\n"},
};

int main(void)
{
    return fixture_run_cases("force", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
