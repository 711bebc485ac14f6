/*
 * test_lot_expiry.c - how dates and recalls reach the stock levels.
 */
#include "fixture.h"

#include "script_answer.h"

static const struct fixture_case cases[] = {
    {"the last day ends at midnight in the lot's time zone",
     "set A 9 lot=TOKYO:3:2001-09-09+9h lot=UTC:3:2001-09-09 lot=HAWAII:3:2001-09-09-10h => OK "
     "...\n"
     "# From 01:46:40 to 14:59:59.999 UTC.\n"
     "wait 47599999ms\n"
     "sell a A=1 lot=TOKYO => OK ...\n"
     "wait 1ms\n"
     "sell b A=1 lot=TOKYO => LOT_BLOCKED ...\n"
     "wait 32399999ms\n"
     "sell b A=1 lot=UTC => OK ...\n"
     "wait 1ms\n"
     "sell c A=1 lot=UTC => LOT_BLOCKED ...\n"
     "wait 35999999ms\n"
     "sell c A=1 lot=HAWAII => OK ...\n"
     "wait 1ms\n"
     "sell d A=1 lot=HAWAII => LOT_BLOCKED ...\n"
     "lot-record A HAWAII => 2001-09-09\n"},
    {"the instant of expiry falls on the printed date in some time zone",
     "lot A L expires=2002-01-31-12h => OK\n"
     "lot A L expires=2002-01-31-13h => MALFORMED_COMMAND\n"
     "lot A L expires=2002-01-31+38h => OK existed\n"
     "lot A L expires=2002-01-31+39h => MALFORMED_COMMAND\n"},
    {"a lot becomes short-dated and then blocked, without a command",
     "set A 5 lot=L:5:10s => OK ...\n"
     "policy A shelf-life=3s window=2s => OK 5/0 v1\n"
     "due => 5000\n"
     "wait 5s\n"
     "tick\n"
     "stock A => 5/0 v1 short=5\n"
     "due => 2000\n"
     "wait 2s\n"
     "tick\n"
     "stock A => 5/0 v1 blocked=5\n"
     "availability A => SET:0>5 LOT:5>5 LOT:5>0! LOT:0>0\n"
     "count x => 0\n"},
    {"an outage extends a hold, but not a lot", "set A 5 lot=L:5:1h => OK ...\n"
                                                "reserve o A=5 => OK ACTIVE\n"
                                                "wait 2h\n"
                                                "credit 2h\n"
                                                "deduct o lot=L => LOT_BLOCKED ACTIVE ...\n"},
    {"a recall and a corrected date apply to all warehouses, and to one SKU",
     "set A 5 lot=L:5:1d => OK ...\n"
     "set A@2 5 lot=L:5 => OK ...\n"
     "set AA 5 lot=L:5 => OK ...\n"
     "block A L => OK existed\n"
     "lot A L expires=-1d => OK existed\n"
     "lot A L => OK existed\n"
     "lot-record A L => 2001-09-08 recalled\n"
     "stock AA => 5/0 v1\n"
     "unblock A L => OK existed\n"
     "sum A => 10/0 available=0 ...\n"
     "lot A L expires= => OK existed\n"
     "sum A => 10/0 available=10 ...\n"},
    {"a receipt that dates a provisional lot updates the other warehouses",
     "set A 5 => OK ...\n"
     "transfer 2 A=5 lot=L force => OK ...\n"
     "adjust A +1 lot=L:1:-1d => OK ...\n"
     "tick\n"
     "stock A@2 => 5/0 v1 blocked=5\n"},
    {"in version 5, only the first receipt dates a provisional lot",
     "version 1\n"
     "raise 5 => OK\n"
     "sell o A=2 lot=L force => OK ...\n"
     "adjust A +7 lot=L => OK ...\n"
     "set A@2 1 lot=L:1:-1d => LOT_CONFLICT ...\n"
     "lot-record A L => undated\n"},
    {"available to promise counts the lots as of the promised date",
     "set A 7 lot=OLD:1:10d lot=NEW:2:20d lot=BAD:4 => OK ...\n"
     "block A BAD => OK existed\n"
     "policy A shelf-life=1d window=2d => OK ...\n"
     "sum A by=6d => 7/0 available=3 promise=3 ...\n"
     "sum A by=7d => 7/0 available=3 promise=2 ...\n"
     "sum A by=20d => 7/0 available=3 promise=0 ...\n"},
    {"a hold whose pinned lot expires by the promised date needs another lot",
     "set A 15 lot=OLD:5:10d lot=NEW:10:30d => OK ...\n"
     "reserve o A=3 lot=OLD => OK ...\n"
     "sum A by=20d => 15/3 available=12 promise=7 ...\n"},
    {"units in transit are promised by the state of their lots at the destination",
     "set A 15 lot=OLD:1:10d lot=NEW:2:20d lot=BAD:4 => OK ...\n"
     "ship t A=15 to=2 expected=2d => OK ...\n"
     "policy A@2 shelf-life=1d window=2d => OK ...\n"
     "sum A by=6d => 0/0 available=0 incoming=15 promise=15 arriving=15 ...\n"
     "block A BAD => OK existed\n"
     "sum A by=6d => 0/0 available=0 incoming=15 promise=11 arriving=15 ...\n"
     "sum A by=7d => 0/0 available=0 incoming=15 promise=10 ...\n"
     "sum A by=20d => 0/0 available=0 incoming=15 promise=8 ...\n"
     "receive t A=3 lot=BAD:1 lot=NEW:2 => OK ...\n"
     "sum A by=1d => 3/0 available=2 incoming=12 promise=2 ...\n"
     "sum A by=6d => 3/0 available=2 incoming=12 promise=11 ...\n"
     "wait 3d\n"
     "sum A by=6d => 3/0 available=2 incoming=12 promise=2 ...\n"},
    {"setting time back ends a wrong expiry, but not a recall",
     "set A 7 lot=L:5:10d lot=BAD:2 => OK ...\n"
     "wait 30d\n"
     "credit 30d\n"
     "block A BAD => OK existed\n"
     "stock A => 7/0 v1 blocked=7\n"
     "rewind 30d\n"
     "tick\n"
     "stock A => 7/0 v1 blocked=2\n"
     "wait 10d\n"
     "tick\n"
     "stock A => 7/0 v1 blocked=7\n"},
};

enum { WAREHOUSES = 700 }; /* more than the sweeps of five log entries reach */

/* Recalls a lot that all warehouses have, and returns the final digest. */
static struct hash128 run_long_recall(bool reopens)
{
    static const char *const steps[] = {
        /* The release frees units for a backorder, which the recall then blocks. */
        "+ release first => OK ...\n"
        "block A L => OK existed\n"
        "order waiting => ACTIVE A@700=5:0/0/0~5\n"
        "stock A => 5/0 v1 blocked=5\n",
        "sell o A@699=1 lot=L => LOT_BLOCKED ...\n",
        "reserve o A@698=1 => INSUFFICIENT_STOCK ...\n"
        "stock A@697 => 5/0 v1\n"
        "due => 0\n",
        "tick\ntick\ntick\ntick\n"
        "stock A@699 => 5/0 v1 blocked=5\n"
        "count x => 0\n",
        "unblock A L => OK existed\n"
        "due => 0\n",
        "tick\ntick\ntick\ntick\ntick\ntick\n"
        "order waiting => ACTIVE A@700=5:0/0/0\n",
    };
    struct fixture fixture;
    fixture_open(&fixture);
    for (int i = 1; i <= WAREHOUSES; i++) {
        struct text step = {0};
        text_add(&step, "set A@%d 5 lot=L:5 => OK ...", i);
        fixture_run(&fixture, step.data);
    }
    fixture_run(&fixture, "policy A@700 backorders=5 => OK ...\n"
                          "reserve first A@700=5 => OK ACTIVE\n"
                          "reserve waiting A@700=5 backorder => OK ACTIVE waits A@700=5\n");
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        fixture_run(&fixture, steps[i]);
        assert_true(fixture_is_tick_light(&fixture, LIMIT_LIGHT_LINES));
        if (reopens) {
            fixture_audit(&fixture);
            fixture_reopen(&fixture);
        }
    }
    const struct hash128 digest = ledger_digest(fixture.ledger);
    fixture_close(&fixture);
    return digest;
}

static void a_long_recall_stops_orders_at_once_and_survives_restarts(void **state)
{
    (void)state;
    assert_true(hash128_equal(run_long_recall(false), run_long_recall(true)));
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(a_long_recall_stops_orders_at_once_and_survives_restarts),
    };
    return fixture_run_cases("ledger/lot_expiry", cases, sizeof cases / sizeof *cases, others,
                             sizeof others / sizeof *others);
}
