/*
 * test_backorder.c - units that are promised before they are there: who may have them, who gets
 * what comes, and that nobody overtakes those who wait.
 */
#include "fixture.h"

#include <stdio.h>
#include <stdlib.h>

#define SHORT(what) "INSUFFICIENT_STOCK | A " what " INSUFFICIENT_STOCK\n"

static const struct fixture_case cases[] = {
    /* ---- what is promised ---- */

    {"before version 2 there is none of this", "version 1\n"
                                               "set A 1 => OK 1/0 v1\n"
                                               "policy A backorders=3 => MALFORMED_COMMAND\n"
                                               "reserve o A=1 backorder => MALFORMED_COMMAND\n"},
    {"a stock promises no more than it may, and nobody who does not ask is promised anything",
     "set A 3 => OK 3/0 v1\n"
     "reserve o A=4 backorder => " SHORT(
         "4>3") "policy A backorders=5 => OK 3/0 v1 backordered=0/5\n"
                "reserve o A=4 => " SHORT("4>3") "reserve o A=9 backorder => " SHORT(
                    "9>8") "reserve o A=5 backorder => OK ACTIVE waits A=2\n"
                           "order o => ACTIVE A=5:0/0/0~2\n"
                           "stock A => 3/3 v1 backordered=2/5\n"
                           "reserve p A=4 backorder => " SHORT(
                               "4>3") "reserve p A=3 backorder => OK ACTIVE waits A=3\n"
                                      "reserve q A=1 backorder => " SHORT(
                                          "1>0") "history A => SET(3,0) POLICY(3,0) RESERVE(3,3) "
                                                 "PROMISE(3,3)~2 PROMISE(3,3)~5\n"
                                                 "count B => 2\n"},
    {"what is there is held, and nothing waits", "set A 3 => OK 3/0 v1\n"
                                                 "policy A backorders=5 => OK 3/0 v1 "
                                                 "backordered=0/5\n"
                                                 "reserve o A=3 backorder => OK ACTIVE\n"
                                                 "history A => SET(3,0) POLICY(3,0) RESERVE(3,3)\n"
                                                 "count B => 0\n"},
    {"a lower limit takes nothing back",
     "set A 0 => OK 0/0 v1\n"
     "policy A backorders=5 => OK 0/0 v1 backordered=0/5\n"
     "reserve o A=4 backorder => OK ACTIVE waits A=4\n"
     "policy A backorders=0 => OK 0/0 v1 backordered=4/0\n"
     "reserve p A=1 backorder => " SHORT("1>0") "adjust A +4 => OK 4/0 v2 backordered=4/0\n"
                                                "stock A => 4/4 v2\n"},
    {"nothing is promised that is not sold any more, but what was promised is kept",
     "set A 0 => OK 0/0 v1\n"
     "policy A backorders=5 => OK 0/0 v1 backordered=0/5\n"
     "reserve o A=1 backorder => OK ACTIVE waits A=1\n"
     "put 1 off => OK\n"
     "reserve p A=1 backorder => WAREHOUSE_DISABLED | A 1>0 WAREHOUSE_DISABLED\n"
     "retire A => OK 0/0 v1 backordered=1/5 retired\n"
     "reserve p A=1 backorder => SKU_NOT_FOUND | A 1>0 SKU_NOT_FOUND\n"
     "reserve p C=1 backorder => SKU_NOT_FOUND | C 1>0 SKU_NOT_FOUND\n"
     "adjust A +2 => OK 2/0 v2 backordered=1/5 retired\n"
     "stock A => 2/1 v2 backordered=0/5 retired\n"
     "deduct o => OK DEDUCTED\n"},
    {"all or nothing, of promises too", "set A 0 => OK 0/0 v1\n"
                                        "set B 0 => OK 0/0 v1\n"
                                        "policy A backorders=5 => OK 0/0 v1 backordered=0/5\n"
                                        "reserve o A=1 B=1 backorder => INSUFFICIENT_STOCK | B 1>0 "
                                        "INSUFFICIENT_STOCK\n"
                                        "stock A => 0/0 v1 backordered=0/5\n"},
    {"what is there anywhere goes before a promise",
     "set A 0 => OK 0/0 v1\n"
     "set A@2 4 => OK 4/0 v1\n"
     "policy A backorders=9 => OK 0/0 v1 backordered=0/9\n"
     "reserve o A=4 sources=1,2 backorder => OK ACTIVE placed A@2=4\n"
     "reserve p A=4 sources=2,1 backorder => OK ACTIVE placed A=4 waits A=4\n"
     "reserve q A=6 sources=2,1 backorder => INSUFFICIENT_STOCK | A@2 6>0 INSUFFICIENT_STOCK\n"},

    /* ---- who gets what comes ---- */

    {"a backorder must not take what another order holds",
     "set A 5 => OK 5/0 v1\n"
     "policy A backorders=9 => OK 5/0 v1 backordered=0/9\n"
     "reserve holds A=5 => OK ACTIVE\n"
     "reserve waits A=4 backorder => OK ACTIVE waits A=4\n"
     "deduct waits => INSUFFICIENT_STOCK ACTIVE | A 4>0 INSUFFICIENT_STOCK\n"
     "deduct waits A=1 => INSUFFICIENT_STOCK ACTIVE | A 1>0 INSUFFICIENT_STOCK\n"
     "stock A => 5/5 v1 backordered=4/9\n"
     "set A 4 => BELOW_RESERVED 5/5 v1 backordered=4/9\n"
     "deduct holds => OK DEDUCTED\n"
     "order waits => ACTIVE A=4:0/0/0~4\n"
     "stock A => 0/0 v2 backordered=4/9\n"},
    {"the oldest get what comes, and nobody overtakes them",
     "set A 0 => OK 0/0 v1\n"
     "policy A backorders=9 => OK 0/0 v1 backordered=0/9\n"
     "reserve z A=3 backorder => OK ACTIVE waits A=3\n"
     "reserve a A=3 backorder => OK ACTIVE waits A=3\n"
     "+ adjust A +4 => OK 4/0 v2 backordered=6/9\n"
     "reserve new A=1 => " SHORT(
         "1>0") "order z => ACTIVE A=3:0/0/0\n"
                "order a => ACTIVE A=3:0/0/0~2\n"
                "stock A => 4/4 v2 backordered=2/9\n"
                "adjust A +5 => OK 9/4 v3 backordered=2/9\n"
                "stock A => 9/6 v3 backordered=0/9\n"
                "reserve new A=3 => OK ACTIVE\n"
                "history A => SET(0,0) POLICY(0,0) PROMISE(0,0)~3 PROMISE(0,0)~6 ADJUST(4,0)~6 "
                "COVER(4,3)~3 COVER(4,4)~2 ADJUST(9,4)~2 COVER(9,6) RESERVE(9,9)\n"
                "count B => 0\n"},
    {"units come free in many ways",
     "set A 2 => OK 2/0 v1\n"
     "set A@2 5 => OK 5/0 v1\n"
     "policy A backorders=99 safety=1 => OK 2/0 v1 safety=1 backordered=0/99\n"
     "reserve w A=30 backorder ttl=20d => OK ACTIVE waits A=29\n"
     "policy A safety=0 => OK 2/1 v1 backordered=29/99\n"
     "order w => ACTIVE A=30:0/0/0~28\n"
     "set A 4 => OK 4/2 v2 backordered=28/99\n"
     "order w => ACTIVE A=30:0/0/0~26\n"
     "transfer 1 A@2=1 => OK\n"
     "order w => ACTIVE A=30:0/0/0~25\n"
     "ship t A@2=2 to=1 => OK\n"
     "receive t A@2=1 => OK\n"
     "order w => ACTIVE A=30:0/0/0~24\n"
     "ship t2 A=5 to=1 outside => OK\n"
     "receive t2 => OK\n"
     "order w => ACTIVE A=30:0/0/0~19\n"
     "deduct w A=3 => OK ACTIVE\n"
     "return w A=2 => OK ACTIVE\n"
     "order w => ACTIVE A=30:3/0/0<2~17\n"},
    {"from who gives back, whose time is over, and who is called off",
     "set A 3 => OK 3/0 v1\n"
     "policy A backorders=99 => OK 3/0 v1 backordered=0/99\n"
     "reserve o A=1 => OK ACTIVE\n"
     "reserve p A=1 ttl=10m => OK ACTIVE\n"
     "sell q A=1 => OK DEDUCTED\n"
     "reserve w A=4 backorder ttl=1d => OK ACTIVE waits A=4\n"
     "release o => OK RELEASED existed\n"
     "order w => ACTIVE A=4:0/0/0~3\n"
     "wait 11m\n"
     "tick\n"
     "order w => ACTIVE A=4:0/0/0~2\n"
     "cancel q => OK RETURNED existed\n"
     "order w => ACTIVE A=4:0/0/0~1\n"},
    {"what is taken away before it is given is gone", "set A 0 => OK 0/0 v1\n"
                                                      "policy A backorders=9 => OK 0/0 v1 "
                                                      "backordered=0/9\n"
                                                      "reserve o A=3 backorder => OK ACTIVE waits "
                                                      "A=3\n"
                                                      "+ adjust A +2 => OK 2/0 v2 "
                                                      "backordered=3/9\n"
                                                      "adjust A -2 => OK 0/0 v3 backordered=3/9\n"
                                                      "order o => ACTIVE A=3:0/0/0~3\n"
                                                      "count B => 1\n"},
    {"what is for those who wait stays in its warehouse",
     "set A 0 => OK 0/0 v1\n"
     "policy A backorders=9 => OK 0/0 v1 backordered=0/9\n"
     "reserve o A=3 backorder => OK ACTIVE waits A=3\n"
     "+ adjust A +4 => OK 4/0 v2 backordered=3/9\n"
     "transfer 2 A=2 => " SHORT("2>1")},

    /* ---- what can be done with an order that waits ---- */

    {"a part is sold, the rest waits on, or is given up",
     "set A 3 => OK 3/0 v1\n"
     "set B 9 => OK 9/0 v1\n"
     "policy A backorders=9 => OK 3/0 v1 backordered=0/9\n"
     "reserve o A=5 B=1 backorder => OK ACTIVE waits A=2\n"
     "deduct o => INSUFFICIENT_STOCK ACTIVE | A 5>3 INSUFFICIENT_STOCK\n"
     "deduct o A=6 => QUANTITY_EXCEEDS_OPEN ACTIVE | A 6>5 QUANTITY_EXCEEDS_OPEN\n"
     "deduct o A=2 B=1 => OK ACTIVE\n"
     "order o => ACTIVE A=5:2/0/0~2 B=1:1/0/0\n"
     "deduct o A=1 final => OK DEDUCTED\n"
     "order o => DEDUCTED A=5:3/2/0 B=1:1/0/0\n"
     "stock A => 0/0 v3 backordered=0/9\n"
     "count B => 0\n"},
    {"what can be sold is there, and the order's",
     "set A 4 => OK 4/0 v1\n"
     "policy A backorders=9 => OK 4/0 v1 backordered=0/9\n"
     "reserve o A=5 backorder => OK ACTIVE waits A=1\n"
     "set A 2 force => OK 2/4 v2 backordered=1/9\n"
     "deduct o => INSUFFICIENT_STOCK ACTIVE | A 5>2 INSUFFICIENT_STOCK\n"
     "deduct o A=4 => INSUFFICIENT_STOCK ACTIVE | A 4>2 INSUFFICIENT_STOCK\n"
     "deduct o A=2 => OK ACTIVE\n"},
    {"units that it waits for are given back first", "set A 3 => OK 3/0 v1\n"
                                                     "policy A backorders=9 => OK 3/0 v1 "
                                                     "backordered=0/9\n"
                                                     "reserve o A=5 backorder => OK ACTIVE waits "
                                                     "A=2\n"
                                                     "release o A=1 => OK ACTIVE existed\n"
                                                     "order o => ACTIVE A=5:0/1/0~1\n"
                                                     "release o A=2 => OK ACTIVE existed\n"
                                                     "order o => ACTIVE A=5:0/3/0\n"
                                                     "stock A => 3/2 v1 backordered=0/9\n"
                                                     "count B => 0\n"},
    {"an order that waits ends when it says, and may say that it waits for weeks",
     "set A 1 => OK 1/0 v1\n"
     "policy A backorders=9 => OK 1/0 v1 backordered=0/9\n"
     "reserve o A=2 backorder ttl=91d => LIMIT_EXCEEDED\n"
     "reserve o A=2 ttl=8d => LIMIT_EXCEEDED\n"
     "reserve o A=2 backorder ttl=60d => OK ACTIVE waits A=1\n"
     "reserve p A=2 backorder => OK ACTIVE waits A=2\n"
     "extend p ttl=91d => LIMIT_EXCEEDED ACTIVE\n"
     "wait 20m\n"
     "extend p ttl=89d => OK ACTIVE\n"
     "reserve q A=1 backorder => OK ACTIVE waits A=1\n"
     "wait 31m\n"
     "tick\n"
     "order q => EXPIRED A=1:0/0/1\n"
     "wait 60d\n"
     "tick\n"
     "order o => EXPIRED A=2:0/0/2\n"
     "order p => ACTIVE A=2:0/0/0~1\n"
     "adjust A +1 => OK 2/1 v2 backordered=1/9\n"
     "extend p ttl=8d => OK replayed ACTIVE\n"},
    {"one that waits for nothing is not extended by more than a week",
     "set A 1 => OK 1/0 v1\n"
     "reserve o A=1 => OK ACTIVE\n"
     "extend o ttl=8d => LIMIT_EXCEEDED ACTIVE\n"},
    {"what has expired can be had if it is there", "set A 1 => OK 1/0 v1\n"
                                                   "policy A backorders=9 => OK 1/0 v1 "
                                                   "backordered=0/9\n"
                                                   "reserve o A=2 backorder => OK ACTIVE waits "
                                                   "A=1\n"
                                                   "wait 31m\n"
                                                   "deduct o reacquire => INSUFFICIENT_STOCK "
                                                   "EXPIRED | A 2>1 INSUFFICIENT_STOCK\n"
                                                   "adjust A +1 => OK 2/0 v2 backordered=0/9\n"
                                                   "deduct o reacquire => OK DEDUCTED\n"},
    {"the same again, and by somebody who does not know of promises",
     "set A 1 => OK 1/0 v1\n"
     "policy A backorders=9 => OK 1/0 v1 backordered=0/9\n"
     "reserve o A=3 backorder id=r => OK ACTIVE waits A=2\n"
     "reserve o A=3 backorder id=r => OK replayed ACTIVE waits A=2\n"
     "reserve o A=3 id=r => IDEMPOTENCY_MISMATCH\n"
     "reserve o A=3 backorder => OK replayed ACTIVE waits A=2\n"
     "reserve o A=3 => ORDER_CONFLICT ACTIVE | A 3>1 ORDER_CONFLICT\n"
     "reserve o A=1 => ORDER_CONFLICT ACTIVE\n"
     "adjust A +2 => OK 3/1 v2 backordered=2/9\n"
     "reserve o A=3 => OK replayed ACTIVE\n"
     "reserve o A=3 backorder id=r => OK replayed ACTIVE\n"},
    {"an order is edited", "set A 3 => OK 3/0 v1\n"
                           "policy A backorders=9 => OK 3/0 v1 backordered=0/9\n"
                           "reserve o A=5 backorder => OK ACTIVE waits A=2\n"
                           "reserve p A=1 backorder => OK ACTIVE waits A=1\n"
                           "reserve o A=5 set backorder => OK replayed ACTIVE waits A=2\n"
                           "reserve o A=4 set backorder => OK ACTIVE waits A=1\n"
                           "reserve o A=5 set => INSUFFICIENT_STOCK ACTIVE | A 5>3 "
                           "INSUFFICIENT_STOCK\n"
                           "adjust A +1 => OK 4/3 v2 backordered=2/9\n"
                           "order p => ACTIVE A=1:0/0/0~1\n"
                           "reserve o A=6 set backorder => OK ACTIVE waits A=2\n"
                           "adjust A +1 => OK 5/4 v3 backordered=3/9\n"
                           "order p => ACTIVE A=1:0/0/0\n"
                           "order o => ACTIVE A=6:0/0/0~2\n"
                           "reserve o A=2 set => OK ACTIVE\n"
                           "order o => ACTIVE A=2:0/0/0\n"
                           "stock A => 5/3 v3 backordered=0/9\n"
                           "count B => 0\n"},
    {"who wants more waits behind the others", "set A 0 => OK 0/0 v1\n"
                                               "policy A backorders=9 => OK 0/0 v1 "
                                               "backordered=0/9\n"
                                               "reserve o A=1 backorder => OK ACTIVE waits A=1\n"
                                               "reserve p A=2 backorder => OK ACTIVE waits A=2\n"
                                               "reserve o A=3 set backorder => OK ACTIVE waits "
                                               "A=3\n"
                                               "adjust A +2 => OK 2/0 v2 backordered=5/9\n"
                                               "order p => ACTIVE A=2:0/0/0\n"
                                               "order o => ACTIVE A=3:0/0/0~3\n"},
    {"who replaces an order takes its place",
     "set A 1 => OK 1/0 v1\n"
     "policy A backorders=5 => OK 1/0 v1 "
     "backordered=0/5\n"
     "reserve cart A=3 backorder => OK ACTIVE waits A=2\n"
     "reserve p A=3 backorder => OK ACTIVE waits A=3\n"
     "policy A backorders=0 => OK 1/1 v1 backordered=5/0\n"
     "reserve o A=3 replaces=cart => " SHORT(
         "3>1") "reserve o A=3 replaces=cart backorder => OK ACTIVE "
                "waits A=2\n"
                "order cart => RELEASED A=3:0/3/0\n"
                "adjust A +2 => OK 3/1 v2 backordered=5/0\n"
                "order o => ACTIVE A=3:0/0/0\n"
                "order p => ACTIVE A=3:0/0/0~3\n"},
    {"a shipment that failed goes out again before others get it",
     "set A 2 => OK 2/0 v1\n"
     "policy A backorders=5 => OK 2/0 v1 backordered=0/5\n"
     "sell o A=2 => OK DEDUCTED\n"
     "reserve w A=2 backorder => OK ACTIVE waits A=2\n"
     "sell p A=1 => " SHORT("1>0") "return o hold-again=o2 => OK RETURNED\n"
                                   "stock A => 2/2 v3 backordered=2/5\n"
                                   "order w => ACTIVE A=2:0/0/0~2\n"},
    {"a batch that is refused promises nothing",
     "set A 0 => OK 0/0 v1\n"
     "policy A backorders=5 => OK 0/0 v1 "
     "backordered=0/5\n"
     "reserve w A=2 backorder => OK ACTIVE waits "
     "A=2\n"
     "& adjust A +2 => BATCH_REFUSED\n"
     "& reserve o A=1 backorder => BATCH_REFUSED\n"
     "& cancel w => BATCH_REFUSED\n"
     "& reserve p A=9 => " SHORT("9>1") "batch\n"
                                        "stock A => 0/0 v1 backordered=2/5\n"
                                        "count B => 1\n"
                                        "& adjust A +2 => OK 2/0 v2 backordered=2/5\n"
                                        "& reserve o A=1 backorder => OK ACTIVE waits "
                                        "A=1\n"
                                        "batch\n"
                                        "order w => ACTIVE A=2:0/0/0\n"
                                        "order o => ACTIVE A=1:0/0/0~1\n"},
};

/* So that an entry has room for two lines. */
static void what_does_not_fit_into_an_entry_is_given_by_the_next(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    ledger_bound_entries(fixture.ledger, 8);
    fixture_run(&fixture, "set A 0 => OK 0/0 v1\n"
                          "policy A backorders=9 => OK 0/0 v1 backordered=0/9\n"
                          "reserve o A=1 backorder => OK ACTIVE waits A=1\n"
                          "reserve p A=1 backorder => OK ACTIVE waits A=1\n"
                          "reserve q A=1 backorder => OK ACTIVE waits A=1\n"
                          "adjust A +4 => OK 4/0 v2 backordered=3/9\n"
                          "stock A => 4/2 v2 backordered=1/9\n"
                          "due => 0\n");
    fixture_reopen(&fixture);
    ledger_bound_entries(fixture.ledger, 8);
    fixture_run(&fixture, "due => 0\n"
                          "reserve late A=2 => INSUFFICIENT_STOCK | A 2>1 INSUFFICIENT_STOCK\n"
                          "order q => ACTIVE A=1:0/0/0\n"
                          "stock A => 4/3 v2 backordered=0/9\n"
                          "reserve late A=1 => OK ACTIVE\n");
    fixture_close(&fixture);
}

/* ---- many lines ---- */

enum { MANY = 1000 };

struct many {
    struct fixture fixture;
    struct ledger_line lines[MANY];
    char skus[MANY][16];
};

/* So many products that are not there, and may be sold. */
static struct many *open_many(void)
{
    struct many *many = memory_zalloc(sizeof *many);
    fixture_open(&many->fixture);
    for (int i = 0; i < MANY; i++) {
        char id[16];
        snprintf(many->skus[i], sizeof many->skus[i], "S%03d", i);
        snprintf(id, sizeof id, "set%d", i);
        struct bytes sku = bytes_of_string(many->skus[i]);
        struct ledger_command command = {
            .kind = LEDGER_SET_STOCK, .request_id = bytes_of_string(id), .sku = sku};
        fixture_apply(&many->fixture, &command, NULL, NULL);
        id[0] = 'p';
        command.kind = LEDGER_SET_POLICY;
        command.has_backorder_limit = true;
        command.backorder_limit = MANY;
        fixture_apply(&many->fixture, &command, NULL, NULL);
        many->lines[i] = (struct ledger_line){.sku = sku, .quantity = 1};
    }
    return many;
}

static void close_many(struct many *many)
{
    fixture_close(&many->fixture);
    free(many);
}

/* One of each, of so many from this one on. */
static void order_some(struct many *many, const char *order_id, uint32_t from, uint32_t count)
{
    const struct ledger_command reserve = {.kind = LEDGER_RESERVE,
                                           .order_id = bytes_of_string(order_id),
                                           .lines = many->lines + from,
                                           .line_count = count,
                                           .mode = LEDGER_RESERVE_ADD_LINES,
                                           .allow_backorder = true};
    fixture_apply(&many->fixture, &reserve, NULL, NULL);
}

static void order_all(struct many *many, const char *order_id)
{
    order_some(many, order_id, 0, MANY);
}

/* So many units of each. */
static void deliver_all(struct many *many, int64_t units)
{
    struct ledger_line lines[MANY];
    struct ledger_command ship = {.kind = LEDGER_SHIP_TRANSFER,
                                  .request_id = TEXT("ship"),
                                  .transfer_id = TEXT("t"),
                                  .from_outside = true,
                                  .lines = lines,
                                  .line_count = MANY};
    const struct ledger_command receive = {
        .kind = LEDGER_RECEIVE_TRANSFER, .request_id = TEXT("receive"), .transfer_id = TEXT("t")};
    for (int i = 0; i < MANY; i++) {
        lines[i] = (struct ledger_line){.sku = many->lines[i].sku, .quantity = units};
    }
    fixture_apply(&many->fixture, &ship, NULL, NULL);
    fixture_apply(&many->fixture, &receive, NULL, NULL);
}

/* How many entries it takes until nobody waits who could have something; the last one included. */
static uint32_t serve_all(struct many *many)
{
    uint32_t entries = 1;
    while (ledger_next_due_ms(many->fixture.ledger) == many->fixture.time_ms) {
        fixture_run(&many->fixture, "tick\n");
        entries++;
    }
    return entries;
}

/* An entry serves 985 lines of such orders, whoever has them: the rest of its budget reads them. */
static void long_orders_that_wait_for_the_same_are_served_soon(void **state)
{
    (void)state;
    for (int way = 0; way < 2; way++) {
        struct many *many = open_many();
        if (way == 0) {
            order_all(many, "o");
            order_all(many, "p");
        } else { /* each is first for one half */
            order_some(many, "o", 0, MANY / 2);
            order_all(many, "p");
            order_some(many, "o", MANY / 2, MANY / 2);
        }
        assert_int_equal(memory_store_count_kind(many->fixture.store, 'B'), 2 * MANY);
        deliver_all(many, 2);
        assert_int_equal(serve_all(many), 3);
        assert_int_equal(memory_store_count_kind(many->fixture.store, 'B'), 0);
        close_many(many);
    }
}

/* Most of their lines are there. */
static void long_orders_that_wait_for_one_line_are_served_soon(void **state)
{
    (void)state;
    struct many *many = open_many();
    deliver_all(many, 100);
    fixture_run(&many->fixture, "set S000 0 => OK 0/0 v3 backordered=0/1000\n");
    for (int i = 0; i < 100; i++) {
        char id[16];
        snprintf(id, sizeof id, "o%d", i);
        order_all(many, id);
    }
    fixture_run(&many->fixture, "adjust S000 +100 => OK 100/0 v4 backordered=100/1000\n");
    assert_int_equal(serve_all(many), 2);
    fixture_run(&many->fixture, "stock S000 => 100/100 v4 backordered=0/1000\n");
    close_many(many);
}

/* A database goes on passing what was removed: those who were served, and the stocks that had units
 * for them. Neither delays who is served next. */
static void who_is_next_is_found_however_many_were_served(void **state)
{
    enum { SERVED = 200 };
    (void)state;
    struct trace_store traces;
    struct fixture fixture;
    char step[300];
    fixture_open(&fixture);
    fixture_trace(&fixture, &traces);
    for (int sku = 0; sku < 10; sku++) {
        snprintf(step, sizeof step, "set S%d 0 => OK 0/0 v1\n", sku);
        fixture_run(&fixture, step);
        snprintf(step, sizeof step, "policy S%d backorders=999 => OK 0/0 v1 backordered=0/999\n",
                 sku);
        fixture_run(&fixture, step);
    }
    for (int i = 0; i < SERVED; i++) {
        snprintf(step, sizeof step,
                 "reserve o%d S0=1 S%d=1 backorder => OK ACTIVE waits S0=1 S%d=1\n", i, 1 + i % 9,
                 1 + i % 9);
        fixture_run(&fixture, step);
    }
    for (int i = 0; i < SERVED; i++) {
        int sku = 1 + i % 9;
        traces.passed = 0;
        snprintf(step, sizeof step,
                 "+ adjust S%d +1 => OK %d/%d v%d backordered=%d/999\n"
                 "adjust S0 +1 => OK %d/%d v%d backordered=%d/999\n"
                 "order o%d => ACTIVE S0=1:0/0/0 S%d=1:0/0/0\n",
                 sku, i / 9 + 1, i / 9, i / 9 + 2, (SERVED + 9 - sku) / 9 - i / 9, i + 1, i, i + 2,
                 SERVED - i, i, sku);
        fixture_run(&fixture, step);
        assert_true(traces.passed <= 2); /* of each stock who was served last */
    }
    fixture_close(&fixture);
    trace_store_close(&traces);
}

/* To read it is as much work as an entry may have: no other is looked at after it. */
static void a_long_order_is_enough_for_an_entry(void **state)
{
    (void)state;
    struct many *many = open_many();
    deliver_all(many, 2);
    fixture_run(&many->fixture, "set S000 0 => OK 0/0 v3 backordered=0/1000\n");
    order_all(many, "o");
    order_all(many, "p");
    ledger_bound_entries(many->fixture.ledger, MANY / 16);
    fixture_run(&many->fixture, "adjust S000 +2 => OK 2/0 v4 backordered=2/1000\n"
                                "stock S000 => 2/1 v4 backordered=1/1000\n"
                                "due => 0\n"
                                "tick\n"
                                "stock S000 => 2/2 v4 backordered=0/1000\n"
                                "due => 1800001\n");
    close_many(many);
}

int main(void)
{
    const struct CMUnitTest bounds[] = {
        cmocka_unit_test(what_does_not_fit_into_an_entry_is_given_by_the_next),
        cmocka_unit_test(a_long_order_is_enough_for_an_entry),
        cmocka_unit_test(who_is_next_is_found_however_many_were_served),
        cmocka_unit_test(long_orders_that_wait_for_the_same_are_served_soon),
        cmocka_unit_test(long_orders_that_wait_for_one_line_are_served_soon),
    };
    return fixture_run_cases("ledger/backorder", cases, sizeof cases / sizeof cases[0], bounds,
                             sizeof bounds / sizeof bounds[0]);
}
