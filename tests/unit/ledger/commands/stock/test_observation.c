/*
 * test_observation.c - on_hand is the newest observation plus the movements that occurred after it,
 * whatever the order of arrival.
 */
#include "fixture.h"

#include <stdio.h>

#include "base/limits.h"

#define TEN "set A 10 => OK 10/0 v1\nwait 1h\n"
#define APPROVALS                                                                                  \
    "set A 600 => OK 600/0 v1\n"                                                                   \
    "settings largest_adjustment=100 larger_adjustments_wait=1 => OK\n"
#define COUNTED_DAMAGE                                                                             \
    APPROVALS "adjust A -200 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"                           \
              "wait 1m\n"                                                                          \
              "open c => OK 0/0/0\n"                                                               \
              "submit c A=400 actor=bob => OK 1/1/0\n"

static const struct fixture_case cases[] = {
    {"before version 4 there are no such fields", "version 1\n"
                                                  "raise 3 => OK\n"
                                                  "set A 5 => OK 5/0 v1\n"
                                                  "set A 5 as-of=-1s => MALFORMED_COMMAND\n"
                                                  "set A 5 net-confirmed => MALFORMED_COMMAND\n"
                                                  "adjust A -1 occurred=-1s => MALFORMED_COMMAND\n"
                                                  "sell o A=1 occurred=-1s => MALFORMED_COMMAND\n"
                                                  "undo i => MALFORMED_COMMAND\n"},
    {"movements since the observation are kept",
     TEN "sell before A=1 => OK DEDUCTED\n"
         "wait 10m\n"
         "sell after A=2 => OK DEDUCTED\n"
         "set A 20 as-of=-5m => OK 18/0 v4\n"
         "history A => SET(10,0) DEDUCT(9,0) DEDUCT(7,0) SET(18,0)\n"},
    {"an older observation changes nothing, even if the newer one made no correction",
     TEN "set A 3 as-of=-10m => OK 3/0 v2\n"
         "set A 9 as-of=-20m => COUNT_STALE 3/0 v2\n"
         "set A 3 as-of=-5m => OK 3/0 v2\n"
         "set A 9 as-of=-7m => COUNT_STALE 3/0 v2\n"
         "set A 4 as-of=-5m => OK 4/0 v3\n"
         "set A 4 => OK 4/0 v3\n"
         "set A 9 as-of=-1ms => COUNT_STALE 4/0 v3\n"},
    {"a correction is not a movement, so one error is corrected once",
     TEN "set A 8 as-of=-6m => OK 8/0 v2\n"
         "wait 1m\n"
         "set A 8 as-of=-2m => OK 8/0 v2\n"},
    {"a late movement that the observation includes is offset",
     TEN "set A 0 as-of=-10m => OK 0/0 v2\n"
         "sell o A=4 occurred=-20m => OK DEDUCTED\n"
         "adjust A -6 occurred=-10m => OK 0/0 v6\n"
         "return o A=1 occurred=-15m => OK DEDUCTED\n"
         "history A => SET(10,0) SET(0,0) CORRECTION(4,0) DEDUCT(0,0) CORRECTION(6,0) ADJUST(0,0) "
         "RETURN(1,0) CORRECTION(0,0)\n"
         "sell p A=1 occurred=-5m => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"
         "adjust A +2 occurred=-5m => OK 2/0 v9\n"},
    {"the same reports in the other order", TEN "sell o A=4 occurred=-20m => OK DEDUCTED\n"
                                                "adjust A +2 occurred=-5m => OK 8/0 v3\n"
                                                "set A 6 as-of=-10m => OK 8/0 v3\n"},
    {"a held order that shipped before the observation",
     TEN "reserve o A=3 => OK ACTIVE\n"
         "set A 0 as-of=-10m => OK 0/3 v2\n"
         "deduct o => INSUFFICIENT_STOCK ACTIVE | A 3>0 INSUFFICIENT_STOCK\n"
         "deduct o occurred=-20m => OK DEDUCTED\n"
         "stock A => 0/0 v4\n"},
    {"each end of a transfer goes by its own observations",
     TEN "set A 0 as-of=-10m => OK 0/0 v2\n"
         "transfer 2 A=6 occurred=-20m => OK\n"
         "ship t A=4 to=2 occurred=-20m => OK\n"
         "stock A => 0/0 v6\n"
         "set A@2 10 as-of=-10m => OK 10/0 v2 incoming=4\n"
         "receive t occurred=-15m => OK\n"
         "stock A@2 => 10/0 v4\n"},
    {"late units that are included never cover a backorder",
     TEN "policy A backorders=5 => OK 10/0 v1 backordered=0/5\n"
         "set A 0 as-of=-10m => OK 0/0 v2 backordered=0/5\n"
         "reserve o A=2 backorder => OK ACTIVE waits A=2\n"
         "adjust A +2 occurred=-20m => OK 0/0 v4 backordered=2/5\n"},
    {"an observation with a time is recorded although orders hold more",
     TEN "reserve o A=3 => OK ACTIVE\n"
         "set A 2 => BELOW_RESERVED 10/3 v1\n"
         "set A 2 as-of=-1m => OK 2/3 v2\n"
         "history A => SET(10,0) RESERVE(10,3) SET(2,3) OVERCOMMITTED(2,3)\n"},
    {"at version 4, only a late receipt makes up for a negative result",
     "version 1\n"
     "raise 4 => OK\n" TEN "sell o A=3 => OK DEDUCTED\n"
     "set A 0 as-of=-10m => OK 0/0 v3 shortfall=3\n"
     "wait 1s\n"
     "adjust A +1 => OK 1/0 v4 shortfall=3\n"
     "adjust A +5 occurred=-5m => OK 3/0 v6\n"},
    {"a few seconds ahead means now, and more is refused",
     TEN "set A 9 as-of=10s => OK 9/0 v2\n"
         "set A 8 as-of=10001ms => TIME_OUT_OF_RANGE\n"
         "sell o A=1 occurred=11s => TIME_OUT_OF_RANGE\n"
         "adjust A -1 occurred=10s => OK 8/0 v3\n"
         "set A 7 as-of=0s => OK 7/0 v4\n"},
    {"movements from before version 4 are unknown, but a new stock level has none",
     "version 1\n"
     "raise 3 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "wait 1h\n"
     "sell o A=1 => OK DEDUCTED\n"
     "raise 4 => OK\n"
     "wait 1m\n"
     "set A 5 as-of=-10m => TIME_OUT_OF_RANGE 9/0 v2\n"
     "set A 5 as-of=-1m => OK 5/0 v3\n"
     "set B 5 as-of=-2d => OK 5/0 v1\n"},
    {"a stock level that a receipt created has never been observed",
     "ship t A=4 outside => OK\n"
     "receive t => OK\n"
     "set A 1 as-of=-1h => OK 5/0 v3\n"},
    {"net of confirmed units, as they were at that time",
     TEN "reserve o A=3 confirm => OK ACTIVE\n"
         "wait 10m\n"
         "deduct o => OK DEDUCTED\n"
         "set A 7 as-of=-5m net-confirmed => OK 7/0 v2\n"},
    {"a confirmed order that had already shipped is not added, whenever that is reported",
     TEN "set B 10 as-of=-1h => OK 10/0 v1\n"
         "reserve o A=3 confirm => OK ACTIVE\n"
         "reserve p B=3 confirm => OK ACTIVE\n"
         "wait 10m\n"
         "deduct o occurred=-6m => OK DEDUCTED\n"
         "set A 7 as-of=-5m net-confirmed => OK 7/0 v2\n"
         "set B 7 as-of=-5m net-confirmed => OK 10/3 v1 confirmed=3\n"
         "deduct p occurred=-6m => OK DEDUCTED\n"
         "stock B => 7/0 v2\n"},
    {"the same holds for a sale that replaces a confirmed order",
     TEN "set B 10 as-of=-1h => OK 10/0 v1\n"
         "reserve o A=3 confirm => OK ACTIVE\n"
         "reserve p B=3 confirm => OK ACTIVE\n"
         "wait 10m\n"
         "sell o2 A=3 replaces=o occurred=-6m => OK DEDUCTED\n"
         "set A 7 as-of=-5m net-confirmed => OK 7/0 v2\n"
         "set B 6 as-of=-5m net-confirmed => OK 9/3 v2 confirmed=3\n"
         "sell p2 B=4 replaces=p occurred=-6m => OK DEDUCTED\n"
         "stock B => 6/0 v4\n"},
    {"its units must be there if the observation left them out",
     TEN "reserve o A=3 confirm => OK ACTIVE\n"
         "wait 10m\n"
         "set A 0 as-of=-5m net-confirmed => OK 3/3 v2 confirmed=3\n"
         "mark A 1 as=damaged force => OK 3/3 v2 confirmed=3 damaged=1\n"
         "sell p A=3 replaces=o occurred=-6m => INSUFFICIENT_STOCK | A 3>2 INSUFFICIENT_STOCK\n"
         "mark A 1 from=damaged as=sellable => OK 3/3 v2 confirmed=3\n"
         "sell p A=5 replaces=o occurred=-6m => OK DEDUCTED\n"
         "stock A => 0/0 v4\n"},
    {"net of unsellable units, as they were at that time",
     TEN "mark A 2 as=damaged => OK 10/0 v1 damaged=2\n"
         "wait 10m\n"
         "mark A 3 as=inspection => OK 10/0 v1 damaged=2 inspection=3\n"
         "set A 7 as-of=-5m net-unsellable => OK 9/0 v2 damaged=2 inspection=3\n"
         "mark A 1 as=damaged occurred=-6m => OK 10/0 v3 damaged=3 inspection=3\n"},
    {"marks shrink to fit, damaged first",
     TEN "mark A 2 as=damaged => OK 10/0 v1 damaged=2\n"
         "mark A 3 as=inspection => OK 10/0 v1 damaged=2 inspection=3\n"
         "set A 4 => OK 4/0 v2 damaged=1 inspection=3\n"
         "set A 2 => OK 2/0 v3 inspection=2\n"},
    {"largest_adjustment limits the correction, not the distance from on_hand",
     TEN "sell o A=9 => OK DEDUCTED\n"
         "settings largest_adjustment=2 => OK\n"
         "set A 12 as-of=-1m => OK 3/0 v3\n"
         "set A 4 as-of=-1m => LIMIT_EXCEEDED 3/0 v3\n"},
    {"a SetStock that changes nothing ends a pending one",
     APPROVALS "set A 40 actor=tom id=r => AWAITS_APPROVAL #1 600/0 v1\n"
               "set A 600 actor=bob => OK 600/0 v1\n"
               "waiting =>\n"
               "approve 1 actor=mia => COUNT_STALE 600/0 v1\n"
               "set A 40 actor=tom id=r => COUNT_STALE replayed #1 600/0 v1\n"
               "history A => SET(600,0) REJECTED(600,0)tom-bob:-560\n"
               "wait 8d\n"
               "approve 1 actor=mia => ADJUSTMENT_NOT_FOUND\n"
               "count J => 0\n"},
    {"damage that is counted is not also approved",
     COUNTED_DAMAGE "post c actor=mia => OK 1/1/1\n"
                    "approve 1 actor=mia => COUNT_STALE 400/0 v2\n"
                    "stock A => 400/0 v2\n"},
    {"damage that is approved is not also counted",
     COUNTED_DAMAGE "approve 1 actor=mia => OK 400/0 v2\n"
                    "lines counted c => A=400>400\n"
                    "post c actor=mia => OK 1/1/1\n"
                    "stock A => 400/0 v2\n"},
    {"an adjustment that was requested after the count survives it",
     APPROVALS "open c => OK 0/0/0\n"
               "submit c A=590 actor=bob => OK 1/1/0\n"
               "wait 1m\n"
               "adjust A -200 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
               "post c actor=mia => OK 1/1/1\n"
               "approve 1 actor=mia => OK 390/0 v3\n"},
    {"at version 4, two pending observations correct one error once",
     "version 1\n"
     "raise 4 => OK\n" APPROVALS "set A 40 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
     "set A 50 actor=bob => AWAITS_APPROVAL #2 600/0 v1\n"
     "approve 1 actor=mia => OK 40/0 v2\n"
     "sell o A=5 => OK DEDUCTED\n"
     "approve 2 actor=mia => OK 45/0 v4\n"},
    {"a batch that is refused leaves a pending adjustment pending",
     APPROVALS "set A 40 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
               "& set A 600 => BATCH_REFUSED\n"
               "& adjust B -1 => SKU_NOT_FOUND\n"
               "batch\n"
               "approve 1 actor=mia => OK 40/0 v2\n"},
    {"an unchanged feed row supersedes only older feeds",
     APPROVALS "open c => OK 0/0/0\n"
               "submit c A=590 actor=bob => OK 1/1/0\n"
               "wait 1m\n"
               "adjust A -200 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
               "wait 10m\n"
               "set A 600 as-of=-1m import=f => OK existed 600/0 v1\n"
               "set A 601 as-of=-2m import=e => COUNT_STALE existed 600/0 v1\n"
               "history A => SET(600,0)\n"
               "post c actor=mia => OK 1/1/1\n"
               "approve 1 actor=mia => OK 390/0 v3\n"},
    {"an unchanged feed row includes earlier movements",
     TEN "set A 10 as-of=-1m import=f => OK existed 10/0 v1\n"
         "adjust A -2 occurred=-5m => OK 10/0 v3\n"},
    {"an unchanged feed row that offsets a movement has made a correction",
     APPROVALS "adjust A +200 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
               "wait 10m\n"
               "set A 600 as-of=-1m import=f => OK existed 600/0 v1\n"
               "sell o A=200 occurred=-5m => OK DEDUCTED\n"
               "approve 1 actor=mia => COUNT_STALE 600/0 v3\n"},
    {"an approval overrules an unchanged feed row",
     APPROVALS "wait 1m\n"
               "adjust A +200 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
               "wait 10m\n"
               "set A 600 as-of=-1m import=f => OK existed 600/0 v1\n"
               "approve 1 actor=mia => OK 800/0 v2\n"
               "sell o A=200 occurred=-5m => OK DEDUCTED\n"
               "stock A => 600/0 v3\n"},
    {"a feed may repeat a number, revives nothing, and applies once",
     "wait 1h\n"
     "set E 5 as-of=-3m import=a => OK 5/0 v1\n"
     "set E 0 as-of=-2m import=b => OK existed 0/0 v2\n"
     "set E 5 as-of=-2m import=c => OK existed 5/0 v3\n"
     "set E 0 as-of=-2m import=b => OK replayed existed 5/0 v3\n"
     "retire E => OK 5/0 v3 retired\n"
     "set E 6 as-of=-1m import=d => OK existed 6/0 v4 retired\n"
     "set E 6 import=e reactivate => OK existed 6/0 v4\n"},
    {"a second shelf after a sale is refused",
     TEN "open c A => OK 1/0/0\n"
         "submit c A=6 => OK 1/1/0\n"
         "sell o A=2 => OK DEDUCTED\n"
         "submit c A=2 add => COUNT_STALE 1/1/0 | A 2>8 COUNT_STALE\n"
         "submit c A=8 => OK 1/1/0\n"
         "post c => OK 1/1/1\n"
         "stock A => 8/0 v2\n"},
    {"a second shelf is refused although a receipt has made up for the sale",
     TEN "open c A => OK 1/0/0\n"
         "submit c A=6 => OK 1/1/0\n"
         "wait 1m\n"
         "sell o A=2 => OK DEDUCTED\n"
         "adjust A +2 => OK 10/0 v3\n"
         "wait 1m\n"
         "submit c A=4 add => COUNT_STALE 1/1/0 | A 4>10 COUNT_STALE\n"
         "submit c A=3 add seen=-90s => OK 1/1/0\n"
         "post c => OK 1/1/1\n"
         "stock A => 9/0 v4\n"},
    {"a sale between two shelves that is reported later spoils the line",
     TEN "open c A => OK 1/0/0\n"
         "submit c A=6 => OK 1/1/0\n"
         "wait 2m\n"
         "submit c A=2 add => OK 1/1/0\n"
         "sell o A=2 occurred=-1m => OK DEDUCTED\n"
         "post c => COUNT_STALE 1/1/0 | A 8>8 COUNT_STALE\n"},
    {"a count is not spoiled by an older feed that arrives after it",
     TEN "open c A => OK 1/0/0\n"
         "submit c A=7 => OK 1/1/0\n"
         "wait 1m\n"
         "set A 8 as-of=-10m import=f => OK existed 8/0 v2\n"
         "post c => OK 1/1/1\n"
         "stock A => 7/0 v3\n"},
    {"a count and an adjustment from before version 4 finish under the old rules",
     "version 1\n"
     "raise 3 => OK\n" APPROVALS "adjust A -200 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
     "open c => OK 0/0/0\n"
     "raise 4 => OK\n"
     "submit c A=300 actor=bob => OK 1/1/0\n"
     "sell o A=2 => OK DEDUCTED\n"
     "submit c A=290 add actor=bob => OK 1/1/0\n"
     "post c actor=mia => OK 1/1/1\n"
     "approve 1 actor=mia => OK 388/0 v4\n"},
    {"the same name in another case is the same person",
     APPROVALS "adjust A -200 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
               "approve 1 actor=Tom => NOT_APPROVED\n"
               "approve 1 actor=tomas => OK 400/0 v2\n"
               "adjust A -200 actor=Łukasz-Émile-Иван => AWAITS_APPROVAL #2 400/0 v2\n"
               "approve 2 actor=łukasz-émile-иван => NOT_APPROVED\n"
               "approve 2 actor=łukasz-émile-иван authenticated => OK 200/0 v3\n"
               "open c => OK 0/0/0\n"
               "submit c A=1 actor=bob => OK 1/1/0\n"
               "post c actor=BOB => NOT_APPROVED 1/1/0 | A 1>200 NOT_APPROVED\n"},
};

/* Executes a command and returns its message. It is valid until the next command. */
static const char *message_of(struct fixture *fixture, const char *step)
{
    struct ledger_result result;
    fixture_take(fixture, step, &result);
    return fixture->message;
}

static void replies_say_what_may_surprise(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, TEN "open c => OK 0/0/0\nwait 5m\n");
    assert_string_equal(message_of(&fixture, "submit c A=6"), "");
    assert_string_equal(message_of(&fixture, "submit c A=1 add"), "");
    assert_string_equal(
        message_of(&fixture, "submit c A=4"),
        "1 line was submitted before and replaced (to count another shelf, use add)");
    assert_non_null(
        strstr(message_of(&fixture, "submit c A=1 seen=-1m"), "A was counted more recently"));
    assert_null(strstr(message_of(&fixture, "submit c A=1 seen=-330s"), "opening time"));
    assert_non_null(strstr(message_of(&fixture, "submit c A=1 seen=1m"), "in the future"));
    fixture_run(&fixture, "sell o A=3 => OK DEDUCTED\n");
    assert_non_null(strstr(message_of(&fixture, "post c"), "on_hand is 0"));
    assert_non_null(strstr(message_of(&fixture, "set A 2 as-of=-1m"), "0 instead of -1"));
    fixture_close(&fixture);
}

static void run_many(struct fixture *fixture, int count, const char *step)
{
    struct ledger_result result;
    for (int i = 0; i < count; i++) {
        fixture_run(fixture, "wait 1ms\n");
        fixture_take(fixture, step, &result);
        assert_int_equal(result.verdict, LEDGER_OK);
    }
}

static void purged_movements_are_unknown(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, "settings history_retention=1d => OK\nset B 1 => OK 1/0 v1\n" TEN);
    run_many(&fixture, 200, "adjust A +1");
    fixture_run(&fixture, "wait 2d\ntick\n");
    assert_non_null(strstr(message_of(&fixture, "set A 5 as-of=-2890m"), "purged"));
    fixture_run(&fixture, "set B 5 as-of=-2890m => OK 5/0 v2\nset A 5 as-of=-1d => OK 5/0 v202\n");
    fixture_close(&fixture);
}

/* A store that counts the history rows that are read. */
static const struct store_ops *plain_ops;
static store_visit plain_visit;
static unsigned rows_read;

static bool count_row(void *context, struct bytes key, struct bytes value)
{
    rows_read++;
    return plain_visit(context, key, value);
}

static bool counting_scan(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                          store_visit visit, void *context, struct error *error)
{
    plain_visit = visit;
    return plain_ops->scan(store, kind, from, to, kind == LEDGER_KIND_HISTORY ? count_row : visit,
                           context, error);
}

static bool counting_scan_back(void *store, enum ledger_kind kind, struct bytes from,
                               struct bytes to, store_visit visit, void *context,
                               struct error *error)
{
    plain_visit = visit;
    return plain_ops->scan_back(store, kind, from, to,
                                kind == LEDGER_KIND_HISTORY ? count_row : visit, context, error);
}

static enum store_result counting_get(void *store, enum ledger_kind kind, struct bytes key,
                                      struct bytes *value, struct error *error)
{
    rows_read += kind == LEDGER_KIND_HISTORY;
    return plain_ops->get(store, kind, key, value, error);
}

static void the_cost_does_not_grow_with_ordinary_movements(void **state)
{
    struct fixture fixture;
    struct error error;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, TEN);
    run_many(&fixture, 3000, "adjust A +1");
    struct ledger_store store = memory_store_interface(fixture.store);
    struct store_ops counting = *store.ops;
    plain_ops = store.ops;
    counting.get = counting_get;
    counting.scan = counting_scan;
    counting.scan_back = counting_scan_back;
    ledger_close(fixture.ledger);
    fixture.ledger = ledger_open((struct ledger_store){&counting, store.store}, &error);
    rows_read = 0;
    fixture_run(&fixture, "set A 0 as-of=-2500ms => OK 2500/0 v3002\n");
    assert_in_range(rows_read, 1, 40);
    fixture_close(&fixture);
}

static void too_many_backdated_movements_are_refused(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, TEN);
    run_many(&fixture, LIMIT_DATED_ROWS + 1, "adjust A +1 occurred=-1ms");
    assert_non_null(strstr(message_of(&fixture, "set A 0 as-of=-1m"), "too many"));
    fixture_run(&fixture, "set A 0 as-of=-5ms => OK 4/0 v10003\n");
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(replies_say_what_may_surprise),
        cmocka_unit_test(purged_movements_are_unknown),
        cmocka_unit_test(the_cost_does_not_grow_with_ordinary_movements),
        cmocka_unit_test(too_many_backdated_movements_are_refused),
    };
    return fixture_run_cases("ledger/observation", cases, sizeof cases / sizeof cases[0], tests,
                             sizeof tests / sizeof tests[0]);
}
