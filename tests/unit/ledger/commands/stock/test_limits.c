/* test_limits.c - limits on the effect of a command. */
#include "fixture.h"

#define WITH_APPROVALS                                                                             \
    "set A 600 as-of=-1h => OK 600/0 v1\n"                                                         \
    "settings largest_adjustment=100 larger_adjustments_wait=1 => OK\n"

static const struct fixture_case cases[] = {
    {"a backdated sale and its cancellation restock at most the limit",
     WITH_APPROVALS "sell x A=1000000 occurred=-2h till => OK DEDUCTED\n"
                    "cancel x till => OK RETURNED existed | A 1000000>100 LIMIT_EXCEEDED\n"
                    "stock A => 700/0 v6\n"
                    "order x => RETURNED A=1000000:1000000/0/0<1000000\n"},
    {"without approvals they restock at most the observed quantity",
     "set A 600 as-of=-1h => OK 600/0 v1\n"
     "sell x A=1000000 occurred=-2h till => OK DEDUCTED\n"
     "cancel x till => OK RETURNED existed | A 1000000>600 LIMIT_EXCEEDED\n"
     "stock A => 1200/0 v6\n"
     "sell y A=5 occurred=-2h till => OK DEDUCTED\n"
     "return y till => OK RETURNED | A 5>0 LIMIT_EXCEEDED\n"
     "stock A => 1200/0 v10\n"},
    {"a small stock level has an allowance of 100",
     "set A 1 as-of=-1h => OK 1/0 v1\n"
     "sell x A=500 occurred=-2h till => OK DEDUCTED\n"
     "return x till => OK RETURNED | A 500>100 LIMIT_EXCEEDED\n"
     "stock A => 101/0 v6\n"},
    {"the role stock is not limited while approvals are off",
     "set A 600 as-of=-1h => OK 600/0 v1\n"
     "sell x A=1000 occurred=-2h => OK DEDUCTED\n"
     "cancel x => OK RETURNED existed\n"
     "stock A => 1600/0 v4\n"},
    {"the allowance is cumulative until the next observation",
     WITH_APPROVALS "reserve a A=60 => OK ACTIVE\n"
                    "deduct a occurred=-2h till => OK DEDUCTED\n"
                    "cancel a till => OK RETURNED existed\n"
                    "reserve b A=660 => OK ACTIVE\n"
                    "deduct b occurred=-2h till => OK DEDUCTED\n"
                    "cancel b till => OK RETURNED existed | A 660>40 LIMIT_EXCEEDED\n"
                    "reserve c A=700 => OK ACTIVE\n"
                    "deduct c occurred=-2h till => OK DEDUCTED\n"
                    "cancel c till => OK RETURNED existed | A 700>0 LIMIT_EXCEEDED\n"
                    "stock A => 700/0 v13\n"
                    "wait 1m\n"
                    "set A 700 as-of=0s import=f => OK existed 700/0 v13\n"
                    "sell d A=10 occurred=-2h till => OK DEDUCTED\n"
                    "return d till => OK RETURNED\n"
                    "stock A => 710/0 v16\n"},
    {"a late sale that explains a difference is matched",
     "set A 600 as-of=-3h => OK 600/0 v1\n"
     "set A 100 as-of=-1h => OK 100/0 v2\n"
     "settings largest_adjustment=100 larger_adjustments_wait=1 => OK\n"
     "sell x A=500 occurred=-2h till => OK DEDUCTED\n"
     "sell y A=500 occurred=-2h till => OK DEDUCTED\n"
     "return x till => OK RETURNED\n"
     "return y till => OK RETURNED | A 500>100 LIMIT_EXCEEDED\n"
     "stock A => 700/0 v10\n"},
    {"a second observation with the same time replaces a shortfall",
     "set A 10 => OK 10/0 v1\n"
     "sell x A=5000 force till => OK DEDUCTED\n"
     "set A 10 => OK 10/0 ...\n"
     "sell y A=3000 force till => OK DEDUCTED\n"
     "return y till => OK RETURNED\n"
     "return x till => OK RETURNED | A 5000>110 LIMIT_EXCEEDED\n"
     "stock A => 120/0 ...\n"},
    {"a second feed with the same as_of replaces the shortfall of a backdated shipment",
     "set A 10 => OK 10/0 v1\n"
     "reserve x A=5000 confirm force till => OK ...\n"
     "wait 1h\n"
     "set A -4990 net-backordered as-of=-10m import=f => OK ...\n"
     "deduct x force occurred=-20m till => OK DEDUCTED\n"
     "set A 10 as-of=-10m import=g => OK ...\n"
     "return x till => OK RETURNED | A 5000>110 LIMIT_EXCEEDED\n"},
    {"a forced sale is matched only while its own shortfall lasts",
     WITH_APPROVALS "sell x A=1000 force till => OK DEDUCTED\n"
                    "return x till => OK RETURNED\n"
                    "stock A => 600/0 v5\n"
                    "sell y A=1000 force till => OK DEDUCTED\n"
                    "wait 1m\n"
                    "set A 0 actor=tom => AWAITS_APPROVAL #1 0/0 v7 shortfall=400\n"
                    "approve 1 actor=mia => OK 0/0 v7\n"
                    "return y till => OK RETURNED | A 1000>700 LIMIT_EXCEEDED\n"
                    "stock A => 700/0 v10\n"},
    {"a sale whose shortfall was replaced cannot repay a newer one",
     "set A 0 as-of=-1h => OK 0/0 v1\n"
     "sell x A=5000 force till occurred=-30m => OK DEDUCTED\n"
     "set A 0 as-of=-10m import=f => OK existed 0/0 v3\n"
     "sell y A=5000 force till => OK DEDUCTED\n"
     "return x till => OK RETURNED | A 5000>100 LIMIT_EXCEEDED\n"
     "return y till => OK RETURNED\n"
     "stock A => 100/0 v11\n"},
    {"an order that ships around an observation repays only the later shortfall",
     "set A 0 as-of=-1h => OK 0/0 v1\n"
     "reserve x A=5000 confirm force till => OK ACTIVE\n"
     "deduct x A=4000 force till occurred=-30m => OK ACTIVE\n"
     "set A 0 as-of=-10m import=f => OK existed 0/1000 v3 confirmed=1000\n"
     "deduct x A=500 force till occurred=-5m => OK ACTIVE\n"
     "deduct x force till => OK DEDUCTED\n"
     "sell y A=5000 force till => OK DEDUCTED\n"
     "return x till => OK RETURNED | A 5000>1100 LIMIT_EXCEEDED\n"},
    {"even if the observation is reported last, and the order is returned in parts",
     "set A 0 as-of=-1h => OK 0/0 v1\n"
     "reserve x A=5000 confirm force till => OK ACTIVE\n"
     "deduct x A=4000 force till occurred=-30m => OK ACTIVE\n"
     "deduct x force till => OK DEDUCTED\n"
     "set A 0 as-of=-10m import=f => OK existed 0/0 v5 shortfall=1000\n"
     "sell y A=5000 force till => OK DEDUCTED\n"
     "return x A=1000 till => OK DEDUCTED\n"
     "return x till => OK RETURNED | A 4000>100 LIMIT_EXCEEDED\n"},
    {"a backdated return cannot leave the shortfall of a shipment under a net figure",
     "set A 600 as-of=-1h => OK 600/0 v1\n"
     "settings largest_adjustment=100 larger_adjustments_wait=1 => OK\n"
     "reserve x A=500 confirm => OK ACTIVE\n"
     "wait 10m\n"
     "set A 100 as-of=-1m net-confirmed => OK 600/500 v1 confirmed=500\n"
     "sell y A=600 force till => OK DEDUCTED\n"
     "deduct x force till occurred=-5m => OK DEDUCTED\n"
     "return x till occurred=-4m => LIMIT_EXCEEDED DEDUCTED | A 500>100 LIMIT_EXCEEDED\n"
     "return x till discard => LIMIT_EXCEEDED DEDUCTED | A 500>100 LIMIT_EXCEEDED\n"
     "return y till => OK RETURNED\n"
     "return x till => OK RETURNED\n"
     "stock A => 600/0 v7\n"},
    {"a forced sale of marked units does not make them sellable elsewhere",
     "set A 600 as-of=-1h => OK 600/0 v1\n"
     "set A@2 0 as-of=-1h => OK 0/0 v1\n"
     "mark A 600 as=damaged => OK 600/0 v1 damaged=600\n"
     "sell x A=600 force till => OK DEDUCTED\n"
     "return x till => OK RETURNED\n"
     "stock A => 600/0 v3 damaged=600\n"
     "sell y A=600 force till => OK DEDUCTED\n"
     "return y into=2 till => LIMIT_EXCEEDED DEDUCTED | A@2 600>100 LIMIT_EXCEEDED\n"
     "return y A=100 into=2 till => OK DEDUCTED\n"
     "return y A=1 into=2 till => LIMIT_EXCEEDED DEDUCTED | A@2 1>0 LIMIT_EXCEEDED\n"
     "return y into=2 as=damaged till => OK RETURNED\n"
     "stock A@2 => 600/0 v3 damaged=500\n"},
    {"nor does a forced transfer",
     WITH_APPROVALS "mark A 400 as=damaged => OK 600/0 v1 damaged=400\n"
                    "transfer 2 A=301 force actor=tom => AWAITS_APPROVAL #1\n"
                    "transfer 2 A=300 force actor=tom => OK\n"},
    {"a shipment that takes back a release under a net figure owes nothing",
     "set A 0 as-of=-1h => OK 0/0 v1\n"
     "reserve x A=5000 confirm force till => OK ACTIVE\n"
     "wait 10m\n"
     "release x till => OK RELEASED existed\n"
     "wait 10m\n"
     "set A 0 as-of=-1m net-confirmed => OK 0/0 v1\n"
     "sell y A=5000 force till => OK DEDUCTED\n"
     "deduct x force till occurred=-15m => OK DEDUCTED\n"
     "return x till => OK RETURNED | A 5000>100 LIMIT_EXCEEDED\n"},
    {"an offset sale cannot erase another order's shortfall",
     WITH_APPROVALS "sell real A=1100 force till => OK DEDUCTED\n"
                    "sell x A=500 occurred=-2h till => OK DEDUCTED\n"
                    "return x till => OK RETURNED | A 500>100 LIMIT_EXCEEDED\n"
                    "stock A => 0/0 v9 shortfall=400\n"},
    {"a cancelled transfer that was offset waits",
     WITH_APPROVALS "ship t A=100000 to=2 occurred=-2h => OK\n"
                    "recall t actor=tom id=r => AWAITS_APPROVAL #1\n"
                    "stock A => 600/0 v3\n"
                    "approve 1 actor=tom => NOT_APPROVED\n"
                    "approve 1 actor=mia => OK\n"
                    "stock A => 100600/0 v4\n"
                    "recall t actor=tom id=r => OK replayed #1\n"},
    {"a transfer whose arrival is offset waits",
     WITH_APPROVALS "set A@2 0 as-of=-10m => OK 0/0 v1\n"
                    "transfer 2 A=600 occurred=-30m actor=tom => AWAITS_APPROVAL #1\n"
                    "stock A => 600/0 v1\n"
                    "reject 1 actor=mia => OK\n"
                    "transfer 2 A=100 occurred=-30m actor=tom => OK\n"
                    "set A@3 0 as-of=-10m => OK 0/0 v1\n"
                    "transfer 3 A=1 occurred=-30m actor=tom => AWAITS_APPROVAL #2\n"},
    {"a forced transfer from an empty stock level waits",
     WITH_APPROVALS "transfer 2 B=600 force actor=tom => AWAITS_APPROVAL #1\n"
                    "stock B@2 => absent\n"
                    "approve 1 actor=mia => OK\n"
                    "stock B@2 => 600/0 v1\n"},
    {"a lost transfer waits, and outlives an observation",
     WITH_APPROVALS "ship t A=600 to=2 => OK\n"
                    "recall t lost => LIMIT_EXCEEDED\n"
                    "recall t lost actor=tom => AWAITS_APPROVAL #1\n"
                    "wait 1m\n"
                    "set A 0 => OK 0/0 v2\n"
                    "approve 1 actor=mia => OK\n"
                    "closed t => closed A=600:0/600\n"},
    {"an approval does not apply to a later transfer with the same id",
     WITH_APPROVALS "ship t A=600 to=2 => OK\n"
                    "recall t lost actor=tom => AWAITS_APPROVAL #1\n"
                    "recall t => OK\n"
                    "wait 1m\n"
                    "ship t A=500 to=2 => OK\n"
                    "approve 1 actor=mia => TRANSFER_STATE\n"},
    {"a discarded receipt waits",
     WITH_APPROVALS "ship t A=600 to=2 => OK\n"
                    "receive t discard actor=tom => AWAITS_APPROVAL #1\n"
                    "approve 1 actor=mia => OK\n"
                    "stock A@2 => 0/0 v3\n"},
    {"a late mark under a net figure waits",
     WITH_APPROVALS "set A 600 net-unsellable => OK 600/0 v1\n"
                    "wait 1s\n"
                    "mark A 600 as=damaged occurred=-1m actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                    "mark A 600 from=damaged as=sellable => INSUFFICIENT_STOCK 600/0 v1\n"},
    {"a write-off waits, and ends with a later count", WITH_APPROVALS
     "mark A 600 as=damaged => OK 600/0 v1 damaged=600\n"
     "mark A 600 from=damaged discard actor=tom => AWAITS_APPROVAL #1 600/0 v1 damaged=600\n"
     "wait 1m\n"
     "set A 600 => OK 600/0 v1 damaged=600\n"
     "approve 1 actor=mia => COUNT_STALE 600/0 v1 damaged=600\n"
     "mark A 600 from=damaged discard actor=tom => AWAITS_APPROVAL #2 600/0 v1 damaged=600\n"
     "wait 1m\n"
     "approve 2 actor=mia => OK 0/0 v2\n"},
    {"a discarded return is refused, and an early cancellation takes the time of the sale",
     WITH_APPROVALS "sell y A=600 till => OK DEDUCTED\n"
                    "return y discard till => LIMIT_EXCEEDED DEDUCTED | A 600>100 LIMIT_EXCEEDED\n"
                    "cancel y occurred=-2h till => OK RETURNED existed\n"
                    "stock A => 600/0 v3\n"},
    {"a return cannot hide behind an earlier part of its order", WITH_APPROVALS
     "reserve y A=600 => OK ACTIVE\n"
     "deduct y A=1 occurred=-2h till => OK ACTIVE\n"
     "deduct y till => OK DEDUCTED\n"
     "wait 1m\n"
     "return y occurred=-2h till => LIMIT_EXCEEDED DEDUCTED | A 599>100 LIMIT_EXCEEDED\n"
     "stock A => 1/0 v4\n"},
    {"a late damaged return marks at most the limit", WITH_APPROVALS
     "sell y A=600 occurred=-3h till => OK DEDUCTED\n"
     "return y as=damaged occurred=-2h till => OK RETURNED | A 600>100 LIMIT_EXCEEDED\n"
     "stock A => 600/0 v7 damaged=100\n"},
    {"a difference explains only the movements before its observation",
     "set A 0 as-of=-3h => OK 0/0 v1\n"
     "set A 500 as-of=-2h => OK 500/0 v2\n"
     "set A 500 as-of=-1h => OK 500/0 v2\n"
     "set A@2 500 as-of=-3h => OK 500/0 v1\n"
     "settings largest_adjustment=100 larger_adjustments_wait=1 => OK\n"
     "transfer 1 A@2=500 occurred=-90m actor=tom => AWAITS_APPROVAL #1\n"
     "transfer 1 A@2=500 occurred=-150m actor=tom => OK\n"},
    {"a late release under a net figure is limited", WITH_APPROVALS
     "reserve o A=600 confirm => OK ACTIVE\n"
     "wait 10m\n"
     "set A 0 as-of=0s import=f net-confirmed => OK existed 600/600 v1 confirmed=600\n"
     "wait 1m\n"
     "release o occurred=-5m till => LIMIT_EXCEEDED ACTIVE | A 600>100 LIMIT_EXCEEDED\n"
     "stock A => 600/600 v1 confirmed=600\n"},
    {"the undo of the opening import waits as one request",
     "set A 600 import=i => OK 600/0 v1\n"
     "set B 600 import=i => OK 600/0 v1\n"
     "settings largest_adjustment=100 larger_adjustments_wait=1 => OK\n"
     "undo i dry-run => OK restored=2 skipped=0\n"
     "undo i actor=tom id=r => AWAITS_APPROVAL #1\n"
     "stock A => 600/0 v1\n"
     "waiting => #1 adjust A 600-600 tom\n"
     "approve 1 actor=mia => OK restored=2 skipped=0\n"
     "stock B => 0/0 v2\n"
     "undo i actor=tom id=r => OK replayed #1 restored=2 skipped=0\n"},
    {"without approvals, the limit applies only to adjustments",
     "set A 600 import=i => OK 600/0 v1\n"
     "set B 600 => OK 600/0 v1\n"
     "settings largest_adjustment=100 => OK\n"
     "sell y B=150 => OK DEDUCTED\n"
     "return y discard => OK RETURNED\n"
     "ship t B=150 to=2 => OK\n"
     "recall t lost => OK\n"
     "undo i => OK restored=1 skipped=0\n"},
    {"deliveries from outside wait only with their own setting",
     WITH_APPROVALS "ship p A=500 to=1 outside => OK\n"
                    "receive p A=200 actor=tom => OK\n"
                    "settings larger_deliveries_wait=1 => OK\n"
                    "receive p actor=tom => AWAITS_APPROVAL #1\n"
                    "approve 1 actor=mia => OK\n"
                    "stock A => 1100/0 v3\n"},
    {"a command in a batch is refused instead",
     WITH_APPROVALS "ship t A=600 to=2 => OK\n"
                    "& set B 1 => BATCH_REFUSED\n"
                    "& recall t lost actor=tom => LIMIT_EXCEEDED\n"
                    "batch\n"
                    "stock B => absent\n"},
    {"a newer pending observation replaces an older one", WITH_APPROVALS
     "set A 0 as-of=-30m import=f1 actor=erp => AWAITS_APPROVAL existed #1 600/0 v1\n"
     "set A 0 as-of=-10m import=f3 actor=erp => AWAITS_APPROVAL existed #2 600/0 v1\n"
     "set A 0 as-of=-20m import=f2 actor=erp => COUNT_STALE existed 600/0 v1\n"
     "waiting => #2 set A 600-600 erp\n"
     "sell o A=1 => OK DEDUCTED\n"
     "approve 1 actor=mia => COUNT_STALE 599/0 v2\n"
     "approve 2 actor=mia => OK existed 0/0 v3 shortfall=1\n"},
    {"replacing a large shortfall waits",
     WITH_APPROVALS "sell o A=1000 force => OK DEDUCTED\n"
                    "wait 1m\n"
                    "set A 0 actor=tom => AWAITS_APPROVAL #1 0/0 v3 shortfall=400\n"},
    {"a pending observation does not include later sales of the same millisecond",
     WITH_APPROVALS "set A 1000 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                    "sell o A=1 => OK DEDUCTED\n"
                    "wait 1m\n"
                    "approve 1 actor=mia => OK 999/0 v3\n"},
    {"nobody who contributed to a count line may post it",
     WITH_APPROVALS "open c A => OK 1/0/0\n"
                    "submit c A=5 actor=ann => OK 1/1/0\n"
                    "submit c A=20 add actor=bob => OK 1/1/0\n"
                    "submit c A=1 add actor=eve => OK 1/1/0\n"
                    "post c actor=ann => NOT_APPROVED 1/1/0 | A 26>600 NOT_APPROVED\n"
                    "post c actor=bob => NOT_APPROVED 1/1/0 | A 26>600 NOT_APPROVED\n"
                    "post c actor=mia => OK 1/1/1\n"
                    "stock A => 26/0 v2\n"},
    {"an observation between backdated sales and their returns is refused",
     "set A 600 as-of=-1h => OK 600/0 v1\n"
     "sell a A=600 occurred=-30m till => OK DEDUCTED\n"
     "return a till => OK RETURNED\n"
     "sell b A=600 occurred=-30m till => OK DEDUCTED\n"
     "return b till => OK RETURNED\n"
     "sell c A=600 occurred=-30m till => OK DEDUCTED\n"
     "return c till => OK RETURNED\n"
     "wait 1m\n"
     "set A 600 as-of=-10m import=f => LIMIT_EXCEEDED existed 600/0 v7\n"
     "set A 600 as-of=0s import=g => OK existed 600/0 v7\n"},
    {"a forced write-off of the present can be approved",
     "set A 4 => OK 4/0 v1\n"
     "settings largest_adjustment=4 larger_adjustments_wait=1 => OK\n"
     "mark A 9 force discard from=sellable occurred=0ms actor=a => AWAITS_APPROVAL #1 4/0 v1\n"
     "approve 1 actor=b => OK 0/0 v3 shortfall=5\n"},
    {"units that became a shortfall cannot be discarded freely",
     "set A 561 as-of=-1h => OK 561/0 v1\n"
     "settings largest_adjustment=9 larger_adjustments_wait=1 => OK\n"
     "sell a A=561 => OK DEDUCTED\n"
     "sell b A=329 force => OK DEDUCTED\n"
     "return b discard => LIMIT_EXCEEDED DEDUCTED | A 329>9 LIMIT_EXCEEDED\n"},
    {"or be destroyed by an offset arrival",
     "set A 561 as-of=-1h => OK 561/0 v1\n"
     "settings largest_adjustment=9 larger_adjustments_wait=1 => OK\n"
     "set A@2 5 as-of=-1m => OK 5/0 v1\n"
     "sell a A=5000 force => OK DEDUCTED\n"
     "return a A=854 into=2 occurred=-5m => LIMIT_EXCEEDED DEDUCTED | A 854>9 LIMIT_EXCEEDED\n"},
    {"a return is matched even if another arrival repaid its shortfall",
     "set A 561 as-of=-1h => OK 561/0 v1\n"
     "settings largest_adjustment=9 larger_adjustments_wait=1 => OK\n"
     "sell a A=5000 force => OK DEDUCTED\n"
     "sell b A=54 force => OK DEDUCTED\n"
     "cancel a => OK RETURNED existed\n"
     "cancel b => OK RETURNED existed\n"
     "stock A => 561/0 v8\n"},
    {"an open sale does not hide the returns from an observation",
     "set B 0 as-of=-1h => OK 0/0 v1\n"
     "sell a B=5000 force till occurred=-10m => OK DEDUCTED\n"
     "return a till => OK RETURNED\n"
     "sell b B=5000 force till => OK DEDUCTED\n"
     "set B 0 import=f as-of=-5m => LIMIT_EXCEEDED existed 0/0 v7 shortfall=5000\n"},
    {"nor does their condition", "set B 0 as-of=-1h => OK 0/0 v1\n"
                                 "sell a B=5000 force till occurred=-10m => OK DEDUCTED\n"
                                 "return a as=damaged => OK RETURNED\n"
                                 "set B 0 import=f as-of=-5m => LIMIT_EXCEEDED existed 0/0 v5\n"},
    {"a large shortfall without returns is replaced",
     "set B 0 as-of=-1h => OK 0/0 v1\n"
     "sell a B=5000 force till occurred=-10m => OK DEDUCTED\n"
     "adjust B +300 => OK 0/0 v5 shortfall=4700\n"
     "set B 0 import=f as-of=-5m => OK existed 300/0 v6\n"},
    {"a return that is dated before its sale uses the allowance",
     "set B 100 as-of=-1h => OK 100/0 v1\n"
     "set B@2 200 as-of=-1h => OK 200/0 v1\n"
     "sell a B@2=100 till => OK DEDUCTED\n"
     "return a into=1 occurred=-30m till => OK RETURNED\n"
     "sell b B@2=100 till => OK DEDUCTED\n"
     "return b into=1 occurred=-30m till => LIMIT_EXCEEDED DEDUCTED | B 100>0 LIMIT_EXCEEDED\n"
     "return b into=1 till => OK RETURNED\n"},
    {"sales and returns cannot inflate a pending observation",
     "set K 50 as-of=-2h => OK 50/0 v1\n"
     "settings largest_adjustment=10 larger_adjustments_wait=1 => OK\n"
     "set K 30 actor=tom => AWAITS_APPROVAL #1 50/0 v1\n"
     "wait 1m\n"
     "sell o K=50 occurred=-10m till => OK DEDUCTED\n"
     "return o till => OK RETURNED\n"
     "approve 1 actor=mia => LIMIT_EXCEEDED 50/0 v3\n"},
    {"or a count that a second person posts",
     "set K 50 as-of=-2h => OK 50/0 v1\n"
     "settings largest_adjustment=10 larger_adjustments_wait=1 => OK\n"
     "open c K => OK 1/0/0\n"
     "submit c K=50 actor=tom => OK 1/1/0\n"
     "wait 1m\n"
     "sell o K=5000 force occurred=-10m till => OK DEDUCTED\n"
     "return o till => OK RETURNED\n"
     "post c actor=mia => COUNT_STALE 1/1/0 | K 50>50 COUNT_STALE\n"},
    {"a damaged return cannot mark units that are not there",
     "set K 50 as-of=-2h => OK 50/0 v1\n"
     "settings largest_adjustment=10 larger_adjustments_wait=1 => OK\n"
     "sell o K=5000 force till => OK DEDUCTED\n"
     "return o as=damaged till => LIMIT_EXCEEDED DEDUCTED | K 4950>10 LIMIT_EXCEEDED\n"
     "return o K=5 as=damaged till => OK DEDUCTED\n"},
    {"the correction of unmatched units does not explain more of them",
     "set K 50 as-of=-2h => OK 50/0 v1\n"
     "sell a K=9999 occurred=-3h till => OK DEDUCTED\n"
     "return a till => OK RETURNED | K 9999>100 LIMIT_EXCEEDED\n"
     "wait 1m\n"
     "set K 50 as-of=0s import=f => OK existed 50/0 v7\n"
     "sell b K=9999 occurred=-3h till => OK DEDUCTED\n"
     "return b till => OK RETURNED | K 9999>100 LIMIT_EXCEEDED\n"},
    {"a sale from before the previous observation explains no difference",
     "set J 1000 as-of=-1h => OK 1000/0 v1\n"
     "set J 0 as-of=-1m import=wrong => OK existed 0/0 v2\n"
     "settings largest_adjustment=20 larger_adjustments_wait=1 => OK\n"
     "sell o J=1000 occurred=-2h till => OK DEDUCTED\n"
     "return o till => OK RETURNED | J 1000>20 LIMIT_EXCEEDED\n"
     "undo wrong actor=tom => AWAITS_APPROVAL #1\n"
     "approve 1 actor=mia => OK restored=1 skipped=0\n"
     "stock J => 1020/0 v8\n"},
    {"the quantity that creates a stock level explains nothing",
     "set A 500 as-of=-4h => OK 500/0 v1\n"
     "set A@2 500 as-of=-2h => OK 500/0 v1\n"
     "settings largest_adjustment=20 larger_adjustments_wait=1 => OK\n"
     "transfer 2 A=500 occurred=-3h actor=tom => AWAITS_APPROVAL #1\n"},
    {"a release from before the confirmation explains no difference",
     "set Z 0 as-of=-4h => OK 0/0 v1\n"
     "set Z 500 as-of=-2h => OK 500/0 v2\n"
     "settings largest_adjustment=20 larger_adjustments_wait=1 => OK\n"
     "reserve o Z=500 confirm => OK ACTIVE\n"
     "wait 10m\n"
     "set Z 0 as-of=0s import=f net-confirmed => OK existed 500/500 v2 confirmed=500\n"
     "wait 1m\n"
     "release o occurred=-3h till => LIMIT_EXCEEDED ACTIVE | Z 500>20 LIMIT_EXCEEDED\n"},
    {"a return is restocked in full after an undo has booked its offset sale",
     "set X 200 as-of=-2h => OK 200/0 v1\n"
     "set X 700 as-of=-20m import=wrong => OK existed 700/0 v2\n"
     "sell o X=50 force occurred=-30m till => OK DEDUCTED\n"
     "undo wrong => OK restored=1 skipped=0\n"
     "settings largest_adjustment=20 larger_adjustments_wait=1 => OK\n"
     "return o till => OK RETURNED\n"
     "stock X => 200/0 v6\n"},
    {"an undo restocks an offset return within the allowance",
     "set F 10 as-of=-90m => OK 10/0 v1\n"
     "set F 200 as-of=-30m import=wrong => OK existed 200/0 v2\n"
     "sell o F=100 occurred=-100m till => OK DEDUCTED\n"
     "return o occurred=-60m till => OK RETURNED\n"
     "undo wrong => OK restored=1 skipped=0\n"
     "stock F => 110/0 v7\n"},
    {"and leaves the stock level alone beyond it",
     "set F 10 as-of=-90m => OK 10/0 v1\n"
     "set F 200 as-of=-30m import=wrong => OK existed 200/0 v2\n"
     "sell o F=101 occurred=-100m till => OK DEDUCTED\n"
     "return o occurred=-60m till => OK RETURNED\n"
     "undo wrong => OK restored=0 skipped=1 | F 200>200 LIMIT_EXCEEDED\n"},
    {"even if the undo is approved",
     "set F 10 as-of=-90m => OK 10/0 v1\n"
     "set F 200 as-of=-30m import=wrong => OK existed 200/0 v2\n"
     "settings largest_adjustment=50 larger_adjustments_wait=1 => OK\n"
     "undo wrong actor=tom => AWAITS_APPROVAL #1\n"
     "sell o F=51 occurred=-100m till => OK DEDUCTED\n"
     "return o occurred=-60m till => OK RETURNED\n"
     "approve 1 actor=mia => OK restored=0 skipped=1 | F 200>200 LIMIT_EXCEEDED\n"},
    {"an approved undo covers the offset transfers from before its request",
     "set F 10 as-of=-90m => OK 10/0 v1\n"
     "set F 200 as-of=-30m import=wrong => OK existed 200/0 v2\n"
     "set F@2 0 => OK 0/0 v1\n"
     "settings largest_adjustment=50 larger_adjustments_wait=1 => OK\n"
     "transfer 1 F@2=51 occurred=-60m => OK\n"
     "undo wrong actor=tom => AWAITS_APPROVAL #1\n"
     "approve 1 actor=mia => OK restored=1 skipped=0\n"
     "stock F => 61/0 v5\n"},
    {"but not those that were booked while it waited",
     "set F 10 as-of=-90m => OK 10/0 v1\n"
     "set F 200 as-of=-30m import=wrong => OK existed 200/0 v2\n"
     "set F@2 0 => OK 0/0 v1\n"
     "settings largest_adjustment=50 larger_adjustments_wait=1 => OK\n"
     "undo wrong actor=tom => AWAITS_APPROVAL #1\n"
     "transfer 1 F@2=51 occurred=-60m => OK\n"
     "approve 1 actor=mia => OK restored=0 skipped=1 | F 200>200 LIMIT_EXCEEDED\n"},
    {"nor such transfers out of the stock level",
     "set F 10 as-of=-90m => OK 10/0 v1\n"
     "set F 200 as-of=-30m import=wrong => OK existed 200/0 v2\n"
     "set F@2 0 => OK 0/0 v1\n"
     "settings largest_adjustment=50 larger_adjustments_wait=1 => OK\n"
     "undo wrong actor=tom => AWAITS_APPROVAL #1\n"
     "transfer 2 F=51 occurred=-60m => OK\n"
     "approve 1 actor=mia => OK restored=0 skipped=1 | F 200>200 LIMIT_EXCEEDED\n"},
};

int main(void)
{
    return fixture_run_cases("limits", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
