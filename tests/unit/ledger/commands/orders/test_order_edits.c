/*
 * test_order_edits.c - what happens to orders between a cart and a parcel: they are edited, take
 * another's place, come from where the goods are, are paid at once, held for longer and called off.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"a line's past and its units fit a quantity",
     "set A 9007199254740991 => OK 9007199254740991/0 v1\n"
     "reserve o A=9007199254740991 => OK ACTIVE\n"
     "release o A=9007199254740990 => OK ACTIVE existed\n"
     "reserve o A=9007199254740991 set => OVERFLOW ACTIVE | A 9007199254740991>1 OVERFLOW\n"
     "release o => OK RELEASED existed\n"},
    {"a cart keeps what it was promised when it becomes an order",
     "set A 10 => OK 10/0 v1\n"
     "reserve cart A=4 => OK ACTIVE\n"
     "policy A safety=8 => OK 10/4 v1 safety=8\n"
     "reserve o A=4 replaces=cart => OK ACTIVE\n"
     "put 1 off => OK\n"
     "reserve p A=5 replaces=o => WAREHOUSE_DISABLED | A 5>4 WAREHOUSE_DISABLED\n"
     "reserve p A=4 replaces=o => OK ACTIVE\n"
     "retire A => OK 10/4 v1 safety=8 retired\n"
     "reserve q A=5 replaces=p => SKU_NOT_FOUND | A 5>4 SKU_NOT_FOUND\n"
     "sell q A=4 sources=2,1 replaces=p => OK DEDUCTED placed A=4\n"
     "stock A => 6/0 v2 safety=8 retired\n"},
    {"an order is edited: less, more, another size",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "reserve o A=5 => OK ACTIVE\n"
     "reserve o A=3 set => OK ACTIVE\n"
     "order o => ACTIVE A=3:0/0/0\n"
     "reserve o A=5 set => OK ACTIVE\n"
     "reserve o B=5 set => OK ACTIVE\n"
     "order o => ACTIVE B=5:0/0/0\n"
     "stock A => 10/0 v1\n"
     "history A => SET(10,0) RESERVE(10,5) RELEASE(10,3) RESERVE(10,5) RELEASE(10,0)\n"
     "reserve o B=5 set => OK replayed ACTIVE\n"
     "reserve n A=1 set => OK ACTIVE\n"
     "release o => OK RELEASED existed\n"
     "reserve o B=5 set => ORDER_RELEASED RELEASED\n"},
    {"an edit changes all or nothing, and an order's own units are there for it",
     "set A 10 => OK 10/0 v1\n"
     "set B 1 => OK 1/0 v1\n"
     "reserve o A=8 => OK ACTIVE\n"
     "reserve p A=1 => OK ACTIVE\n"
     "reserve o A=9 set => OK ACTIVE\n"
     "reserve o A=10 B=1 C=1 set => INSUFFICIENT_STOCK ACTIVE | A 10>9 INSUFFICIENT_STOCK | C 1>0 "
     "SKU_NOT_FOUND\n"
     "order o => ACTIVE A=9:0/0/0\n"
     "stock B => 1/0 v1\n"},
    {"what was sold or given back stays with an edited order",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "reserve o A=6 B=2 => OK ACTIVE\n"
     "deduct o A=2 => OK ACTIVE\n"
     "release o A=1 => OK ACTIVE existed\n"
     "reserve o B=4 set => OK ACTIVE\n"
     "order o => ACTIVE A=3:2/1/0 B=4:0/0/0\n"
     "deduct o => OK DEDUCTED\n"},
    {"two edits of one order at once: the last one counts, and a repetition changes nothing",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=1 => OK ACTIVE\n"
     "+ reserve o A=2 set id=x => OK ACTIVE\n"
     "reserve o A=3 set id=y => OK ACTIVE\n"
     "reserve o A=2 set id=x resent => OK replayed ACTIVE\n"
     "order o => ACTIVE A=3:0/0/0\n"
     "reserve o A=2 set no-id => MALFORMED_COMMAND\n"},
    {"an edit across two warehouses, while another order takes the last unit",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 1 => OK 1/0 v1\n"
     "reserve o A@1=2 => OK ACTIVE\n"
     "reserve p A@2=1 => OK ACTIVE\n"
     "reserve o A@1=1 A@2=1 set => INSUFFICIENT_STOCK ACTIVE | A@2 1>0 INSUFFICIENT_STOCK\n"
     "order o => ACTIVE A=2:0/0/0\n"
     "release p => OK RELEASED existed\n"
     "reserve o A@1=1 A@2=1 set => OK ACTIVE\n"
     "order o => ACTIVE A=1:0/0/0 A@2=1:0/0/0\n"},

    {"a cart becomes an order: its units are nobody else's for a moment",
     "set A 4 => OK 4/0 v1\n"
     "reserve cart A=3 => OK ACTIVE\n"
     "reserve o A=5 replaces=cart => INSUFFICIENT_STOCK | A 5>4 INSUFFICIENT_STOCK\n"
     "order cart => ACTIVE A=3:0/0/0\n"
     "reserve o A=4 replaces=cart id=r => OK ACTIVE\n"
     "order cart => RELEASED A=3:0/3/0\n"
     "stock A => 4/4 v1\n"
     "reserve o A=4 replaces=cart id=r => OK replayed ACTIVE\n"
     "reserve o A=4 id=r => IDEMPOTENCY_MISMATCH\n"
     "reserve o A=4 replaces=o => MALFORMED_COMMAND\n"},
    {"an unseen cart can't hold anything later; a sold one is not replaced",
     "set A 4 => OK 4/0 v1\n"
     "reserve o A=1 replaces=late => OK ACTIVE\n"
     "reserve late A=1 => ORDER_RELEASED RELEASED\n"
     "reserve o A=1 replaces=late => OK replayed ACTIVE\n"
     "reserve paid A=2 => OK ACTIVE\n"
     "deduct paid A=1 => OK ACTIVE\n"
     "reserve p A=1 replaces=paid => ORDER_DEDUCTED\n"
     "order paid => ACTIVE A=2:1/0/0\n"},
    {"an order that is there takes another's place, too",
     "set A 4 => OK 4/0 v1\n"
     "set B 4 => OK 4/0 v1\n"
     "reserve cart A=4 => OK ACTIVE\n"
     "reserve o B=1 => OK ACTIVE\n"
     "reserve o A=4 add replaces=cart => OK ACTIVE\n"
     "order o => ACTIVE A=4:0/0/0 B=1:0/0/0\n"
     "reserve other B=3 => OK ACTIVE\n"
     "reserve o A=4 B=4 set replaces=other => OK ACTIVE\n"
     "order other => RELEASED B=3:0/3/0\n"},

    {"one place for all lines, if any has them",
     "set A@1 5 => OK 5/0 v1\n"
     "set B@1 1 => OK 1/0 v1\n"
     "set A@2 5 => OK 5/0 v1\n"
     "set B@2 5 => OK 5/0 v1\n"
     "reserve o A=2 B=2 sources=1,2 id=r => OK ACTIVE placed A@2=2 B@2=2\n"
     "reserve o A=2 B=2 sources=1,2 id=r => OK replayed ACTIVE placed A@2=2 B@2=2\n"
     "reserve o A=2 B=2 sources=1,2 => OK replayed ACTIVE placed A@2=2 B@2=2\n"
     "reserve o A=3 B=2 sources=1,2 => ORDER_CONFLICT ACTIVE | A@2 3>2 ORDER_CONFLICT\n"
     "reserve p A=2 B=1 sources=1,2 => OK ACTIVE placed A=2 B=1\n"},
    {"else each line by itself, if they may be split",
     "set A@1 5 => OK 5/0 v1\n"
     "set B@2 5 => OK 5/0 v1\n"
     "reserve o A=2 B=2 sources=1,2 => SKU_NOT_FOUND | B 2>0 SKU_NOT_FOUND\n"
     "reserve o A=2 B=2 sources=1,2 split => OK ACTIVE placed A=2 B@2=2\n"
     "reserve p A=4 B=1 sources=2,1 split => SKU_NOT_FOUND | A@2 4>0 SKU_NOT_FOUND\n"
     "reserve p A@1=2 B=3 sources=1,2 split => OK ACTIVE placed A=2 B@2=3\n"
     "reserve q A=1 split => MALFORMED_COMMAND\n"
     "reserve o B=1 A=3 sources=2,1 set => OK ACTIVE placed A=3 B@2=1\n"},
    {"lines of one SKU are added up before they are placed",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "reserve o A=1 A=2 sources=1,2 split => OK ACTIVE placed A@2=3\n"
     "reserve p A=9007199254740991 A=1 sources=1 => OVERFLOW\n"},
    {"a line that names its warehouse is another wish",
     "set A 9 => OK 9/0 v1\n"
     "set A@2 9 => OK 9/0 v1\n"
     "reserve o A=2 A@1=1 sources=2,1 id=r => OK ACTIVE placed A=1 A@2=2\n"
     "reserve o A@1=1 A=1 A=1 sources=2,1 id=r => OK replayed ACTIVE placed A=1 A@2=2\n"
     "reserve o A@1=2 A=1 sources=2,1 id=r => IDEMPOTENCY_MISMATCH\n"
     "reserve o A@1=3 sources=2,1 id=r => IDEMPOTENCY_MISMATCH\n"
     "reserve p A=3 id=q => OK ACTIVE\n"
     "reserve p A@1=3 id=q => OK replayed ACTIVE\n"},

    {"paid at once", "set A 4 => OK 4/0 v1\n"
                     "sell o A=3 id=r => OK DEDUCTED\n"
                     "order o => DEDUCTED A=3:3/0/0\n"
                     "history A => SET(4,0) DEDUCT(1,0)\n"
                     "sell o A=3 id=r => OK replayed DEDUCTED\n"
                     "sell o A=3 => OK replayed DEDUCTED\n"
                     "sell o A=1 => ORDER_DEDUCTED DEDUCTED\n"
                     "sell p A=2 => INSUFFICIENT_STOCK | A 2>1 INSUFFICIENT_STOCK\n"
                     "return o A=3 => OK RETURNED\n"
                     "sell o A=3 id=r => OK replayed RETURNED\n"
                     "sell o A=3 => ORDER_RETURNED RETURNED\n"},
    {"paid at once, out of a cart, from wherever the goods are",
     "set A@2 4 => OK 4/0 v1\n"
     "reserve cart A@2=4 => OK ACTIVE\n"
     "sell cart A@2=4 => ORDER_CONFLICT ACTIVE\n"
     "sell o A=4 sources=1,2 replaces=cart => OK DEDUCTED placed A@2=4\n"
     "order cart => RELEASED A@2=4:0/4/0\n"
     "stock A@2 => 0/0 v2\n"},

    {"called off, whatever has become of it", "set A 10 => OK 10/0 v1\n"
                                              "reserve o A=4 => OK ACTIVE\n"
                                              "deduct o A=1 => OK ACTIVE\n"
                                              "cancel o id=c => OK RETURNED existed\n"
                                              "stock A => 10/0 v3\n"
                                              "order o => RETURNED A=4:1/3/0<1\n"
                                              "cancel o => OK replayed RETURNED existed\n"
                                              "reserve p A=4 => OK ACTIVE\n"
                                              "deduct p => OK DEDUCTED\n"
                                              "cancel p => OK RETURNED existed\n"
                                              "reserve q A=4 => OK ACTIVE\n"
                                              "cancel q => OK RELEASED existed\n"
                                              "cancel unseen => OK RELEASED\n"
                                              "reserve unseen A=1 => ORDER_RELEASED RELEASED\n"
                                              "cancel unseen => OK replayed RELEASED\n"
                                              "stock A => 10/0 v5\n"},
    {"paid after it was called off: what its end gave back can be had, if it is there",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=4 => OK ACTIVE\n"
     "release o A=1 => OK ACTIVE existed\n"
     "cancel o => OK RELEASED existed\n"
     "deduct o => ORDER_RELEASED RELEASED\n"
     "reserve p A=8 => OK ACTIVE\n"
     "deduct o reacquire => INSUFFICIENT_STOCK RELEASED | A 3>2 INSUFFICIENT_STOCK\n"
     "deduct o A=2 reacquire => OK DEDUCTED\n"
     "deduct o => ORDER_RELEASED DEDUCTED\n"
     "release p => OK RELEASED existed\n"
     "deduct o reacquire => OK DEDUCTED\n"
     "order o => DEDUCTED A=4:3/1/0\n"
     "deduct o => OK replayed DEDUCTED\n"
     "release t => OK RELEASED\n"
     "deduct t reacquire => ORDER_RELEASED RELEASED\n"},
    {"what a Deduct gave up for good is not to be had again",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=4 => OK ACTIVE\n"
     "deduct o A=1 final => OK DEDUCTED\n"
     "deduct o reacquire => OK replayed DEDUCTED\n"
     "stock A => 9/0 v2\n"},

    {"held for longer, not for ever", "set A 10 => OK 10/0 v1\n"
                                      "reserve o A=4 ttl=30m => OK ACTIVE\n"
                                      "wait 10m\n"
                                      "extend o ttl=10m => OK replayed ACTIVE\n"
                                      "extend o ttl=30m id=e => OK ACTIVE\n"
                                      "extend o ttl=31m id=e => IDEMPOTENCY_MISMATCH\n"
                                      "wait 25m\n"
                                      "tick\n"
                                      "order o => ACTIVE A=4:0/0/0\n"
                                      "extend o ttl=8d => LIMIT_EXCEEDED ACTIVE\n"
                                      "wait 10m\n"
                                      "extend o ttl=30m => ORDER_EXPIRED EXPIRED\n"
                                      "extend x ttl=30m => ORDER_NOT_FOUND\n"
                                      "extend o no-id ttl=1m => MALFORMED_COMMAND\n"},
    {"an order has a longest life", "set A 10 => OK 10/0 v1\n"
                                    "reserve o A=4 ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => OK ACTIVE\n"
                                    "wait 6d\nextend o ttl=7d => LIMIT_EXCEEDED ACTIVE\n"
                                    "reserve o A=4 ttl=7d => LIMIT_EXCEEDED ACTIVE\n"
                                    "extend o ttl=6d => OK ACTIVE\n"},

    {"before version 2 there is none of this", "version 1\n"
                                               "set A 10 => OK 10/0 v1\n"
                                               "sell o A=1 => MALFORMED_COMMAND\n"
                                               "cancel o => MALFORMED_COMMAND\n"
                                               "extend o ttl=1m => MALFORMED_COMMAND\n"
                                               "reserve o A=1 set => MALFORMED_COMMAND\n"
                                               "reserve o A=1 sources=1 => MALFORMED_COMMAND\n"
                                               "reserve o A=1 replaces=p => MALFORMED_COMMAND\n"
                                               "reserve o A=1 => OK ACTIVE\n"
                                               "release o => OK RELEASED existed\n"
                                               "deduct o reacquire => ORDER_RELEASED RELEASED\n"
                                               "raise 2 => OK\n"
                                               "deduct o reacquire => ORDER_RELEASED RELEASED\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/order_edits", cases, sizeof cases / sizeof cases[0], NULL, 0);
}
