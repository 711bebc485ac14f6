/* test_net_figures.c - observations that leave out the units of orders. */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"a late cancellation takes off the units that were added for the order",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=3 confirm => OK ACTIVE\n"
     "wait 10m\n"
     "set A 10 as-of=0s import=f net-confirmed => OK existed 13/3 v2 confirmed=3\n"
     "wait 1m\n"
     "cancel o occurred=-5m => OK RELEASED existed\n"
     "stock A => 10/0 v3\n"},
    {"a late release gives the same result before the observation arrives",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=3 confirm => OK ACTIVE\n"
     "wait 10m\n"
     "release o occurred=-5m => OK RELEASED existed\n"
     "set A 10 as-of=-1m import=f net-confirmed => OK existed 10/0 v1\n"},
    {"a release after the observation leaves the added units",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=3 confirm => OK ACTIVE\n"
     "wait 10m\n"
     "set A 7 as-of=-5m import=f net-confirmed => OK existed 10/3 v1 confirmed=3\n"
     "release o occurred=-1m => OK RELEASED existed\n"
     "stock A => 10/0 v1\n"},
    {"an order that was confirmed after the observation was never added",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=3 => OK ACTIVE\n"
     "wait 5m\n"
     "set A 10 as-of=0s import=f net-confirmed => OK existed 10/3 v1\n"
     "wait 1m\n"
     "confirm o => OK ACTIVE\n"
     "release o occurred=-2m => OK RELEASED existed\n"
     "stock A => 10/0 v1\n"},
    {"orders_until leaves out the orders that the sender has not fetched",
     "set A 10 => OK 10/0 v1\n"
     "reserve known A=3 confirm => OK ACTIVE\n"
     "wait 10m\n"
     "reserve new A=1 confirm => OK ACTIVE\n"
     "wait 1m\n"
     "set A 7 as-of=0s import=f net-confirmed orders-until=-5m => OK existed 10/4 v1 confirmed=4\n"
     "wait 1m\n"
     "release new occurred=-90s => OK RELEASED existed\n"
     "stock A => 10/3 v1 confirmed=3\n"},
    {"orders_until follows the known orders until the observation",
     "set A 10 => OK 10/0 v1\n"
     "reserve shipped A=3 confirm => OK ACTIVE\n"
     "reserve edited A=1 confirm => OK ACTIVE\n"
     "reserve replaced A=2 confirm => OK ACTIVE\n"
     "wait 10m\n"
     "deduct shipped => OK DEDUCTED\n"
     "reserve edited A=2 set => OK ACTIVE\n"
     "reserve successor A=2 replaces=replaced => OK ACTIVE\n"
     "wait 1m\n"
     "set A 4 as-of=0s import=f net-confirmed orders-until=-5m => OK existed 7/4 v2 confirmed=4\n"},
    {"a net figure covers confirmed backorders",
     "set A 0 => OK 0/0 v1\n"
     "policy A backorders=10 => OK 0/0 v1 backordered=0/10\n"
     "reserve paid A=4 backorder confirm => OK ACTIVE waits A=4\n"
     "reserve cart A=3 backorder => OK ACTIVE waits A=3\n"
     "wait 1m\n"
     "set A 0 as-of=0s import=f net-confirmed => OK existed 0/0 v1 backordered=7/10\n"
     "wait 1m\n"
     "set A -2 as-of=0s import=g net-backordered => OK existed 2/0 v2 backordered=7/10\n"
     "stock A => 2/2 v2 backordered=5/10 confirmed=2\n"
     "wait 1m\n"
     "set A 0 as-of=0s import=h net-backordered => OK existed 4/2 v3 backordered=5/10 confirmed=2\n"
     "stock A => 4/4 v3 backordered=3/10 confirmed=4\n"},
    {"backorders count as of the time of the observation",
     "set A 0 => OK 0/0 v1\n"
     "policy A backorders=10 => OK 0/0 v1 backordered=0/10\n"
     "reserve paid A=4 backorder confirm => OK ACTIVE waits A=4\n"
     "wait 10m\n"
     "release paid => OK RELEASED existed\n"
     "reserve later A=1 backorder confirm => OK ACTIVE waits A=1\n"
     "set A 0 as-of=-5m import=f net-backordered => OK existed 4/0 v2 backordered=1/10\n"},
    {"only a net figure may be negative", "set A -1 => MALFORMED_COMMAND\n"
                                          "set A -1 net-confirmed => OK 0/0 v1 shortfall=1\n"},
    {"a shipment before the release takes the added units off",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=3 confirm => OK ACTIVE\n"
     "wait 10m\n"
     "set A 7 as-of=0s import=f net-confirmed => OK existed 10/3 v1 confirmed=3\n"
     "wait 1m\n"
     "cancel o => OK RELEASED existed\n"
     "wait 1m\n"
     "deduct o force occurred=-5m => OK DEDUCTED\n"
     "stock A => 7/0 v2\n"},
    {"an observation after the release already reflects that shipment",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=3 confirm => OK ACTIVE\n"
     "wait 10m\n"
     "cancel o => OK RELEASED existed\n"
     "wait 1m\n"
     "set A 7 as-of=0s import=f net-confirmed => OK existed 7/0 v2\n"
     "wait 1m\n"
     "deduct o force occurred=-5m => OK DEDUCTED\n"
     "stock A => 7/0 v4\n"},
    {"a late observation between that shipment and the release agrees",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=3 confirm => OK ACTIVE\n"
     "wait 10m\n"
     "cancel o => OK RELEASED existed\n"
     "wait 1m\n"
     "deduct o force occurred=-5m => OK DEDUCTED\n"
     "set A 7 as-of=-3m import=f net-confirmed => OK existed 7/0 v2\n"},
    {"a release is taken back in its own millisecond",
     "reserve o A=3 confirm force => OK ACTIVE\n"
     "wait 6m\n"
     "cancel o => OK RELEASED existed\n"
     "set A 1 as-of=-4s => OK 1/0 v2\n"
     "deduct o reacquire occurred=-5s => OK DEDUCTED\n"
     "stock A => 1/0 v4\n"},
    {"orders_until reaches back past a plain SetStock",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=4 confirm => OK ACTIVE\n"
     "wait 10s\n"
     "deduct o occurred=-1s => OK DEDUCTED\n"
     "wait 1s\n"
     "set A 5 => OK 5/0 v3\n"
     "wait 1s\n"
     "set A 5 net-confirmed orders-until=-8s => OK 5/0 v3\n"},
    {"a figure of 0 does not create the missing units of a forced order",
     "set A 10 as-of=-1h => OK 10/0 v1\n"
     "reserve o A=5000 confirm force => OK ACTIVE\n"
     "wait 10m\n"
     "set A 0 as-of=0s import=f net-confirmed => OK existed 10/5000 v1 confirmed=5000\n"
     "adjust A +5 occurred=-5m => OK 15/5000 v2 confirmed=5000\n"
     "set A -4980 as-of=0s import=g net-confirmed => OK existed 20/5000 v3 confirmed=5000\n"
     "set A 0 as-of=0s import=h net-backordered => OK existed 5000/5000 v4 confirmed=5000\n"},
};

int main(void)
{
    return fixture_run_cases("net_figures", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
