/*
 * test_ledger_time.c - wrong clocks at ledger version 5: jumps, offsets and rewinds.
 */
#include "fixture.h"

#include <stdio.h>

#define MINUTE_MS INT64_C(60000)
#define HOUR_MS   (60 * MINUTE_MS)
#define DAY_MS    (24 * HOUR_MS)

#define OLD_LEDGER    "set A 10 => OK 10/0 v1\nwait 30d\ntick\n"
#define JUMP(size)    "wait " size "\ncredit " size "\ntick\n"
#define CONFIRM(size) "wait " size "\ncredit " size "\nconfirmed\ntick\n"

static const struct fixture_case cases[] = {
    {"a jump purges neither orders nor request ids, and elapsed time still does",
     OLD_LEDGER "sell o A=1 => OK DEDUCTED\n"
                "adjust A -1 id=r at=0s => OK 8/0 v3\n" JUMP(
                    "365d") "order o => DEDUCTED A=1:1/0/0\n"
                            "adjust A -1 id=r at=-365d => OK replayed 8/0 v3\n"
                            "due => 86400001\n"
                            "wait 25h\n"
                            "adjust A -1 id=r at=-8785h => REQUEST_EXPIRED\n"
                            "wait 88d\ntick\n"
                            "order o => DEDUCTED A=1:1/0/0\n"
                            "wait 1d\ntick\n"
                            "order o => absent\n"},
    {"a confirmed jump counts, and repeats no order that was sold during the wait",
     OLD_LEDGER "clocks 365d\n"
                "sell o A=1 id=r at=8759h => OK DEDUCTED\n"
                "clocks 0s\n" CONFIRM("365d") "order o => absent\n"
                                              "sell o A=1 id=r at=-1h => OK replayed DEDUCTED\n"
                                              "sell o A=1 id=t at=-1h => REQUEST_EXPIRED\n"
                                              "sell p A=1 id=s at=0s => OK DEDUCTED\n"},
    {"a credit of a minute is elapsed time",
     OLD_LEDGER "adjust A -1 => OK 9/0 v2\n" JUMP("1m") "due => 86340001\n"},
    {"a jump does not count toward longest_hold",
     OLD_LEDGER "reserve o A=1 => OK ACTIVE\n" JUMP("365d") "extend o ttl=1h => OK ACTIVE\n"},
    {"after a jump, a request is refused only if its id may have been purged",
     OLD_LEDGER JUMP("2d") "adjust A -1 at=-2d => OK 9/0 v2\n"
                           "adjust A -1 at=-71h => OK 8/0 v3\n"
                           "adjust A -1 at=-4261m => REQUEST_EXPIRED\n"},
    {"requests by the clocks are accepted for as long as ledger time is ahead",
     OLD_LEDGER JUMP("365d") "clocks -365d\ntick\n"
                             "wait 5d\n"
                             "adjust A -1 id=r at=-365d => OK 9/0 v2\n"
                             "adjust A -1 id=r at=-365d => OK replayed 9/0 v2\n"
                             "adjust A -1 at=0s => OK 8/0 v3\n"
                             "wait 25h\n"
                             "adjust A -1 id=r at=-8785h => REQUEST_EXPIRED\n"
                             "adjust A -1 at=-30h => REQUEST_EXPIRED\n"},
    {"a new ledger that began ahead accepts requests by the clocks",
     "set A 10 => OK 10/0 v1\n"
     "adjust A -1 at=-2d => REQUEST_EXPIRED\n"
     "clocks -2d\n"
     "adjust A -1 at=-2d => OK 9/0 v2\n"},
    {"clocks that step back revive no purged request, even after a real outage",
     OLD_LEDGER JUMP("3d") "adjust A -1 id=r at=0s => OK 9/0 v2\n"
                           "wait 2d\ntick\nclocks -2d\n"
                           "adjust A -1 id=r at=-2d => REQUEST_EXPIRED\n"
                           "clocks 0s\nrewind 2d\n"
                           "adjust A -1 id=r at=-1ms => REQUEST_EXPIRED\n"
                           "adjust A -1 at=0s => OK 8/0 v3\n"},
    {"a small step back does not widen the retry window",
     OLD_LEDGER JUMP("3h") "wait 2d\n"
                           "adjust A -1 id=r at=1h => OK 9/0 v2\n"
                           "wait 1441m\nclocks -2h\n"
                           "adjust A -1 id=r at=-1381m => OK replayed 9/0 v2\n"
                           "adjust A -1 id=s at=-1381m => REQUEST_EXPIRED\n"},
    {"the id of a request from ahead is kept until the request is too old",
     OLD_LEDGER "adjust A -1 at=5d => REQUEST_EXPIRED\n"
                "clocks 5d\n"
                "adjust A -1 at=122h => REQUEST_EXPIRED\n"
                "adjust A -1 id=r at=5d => OK 9/0 v2\n"
                "clocks 0s\nwait 143h\n"
                "adjust A -1 id=r at=-23h => OK replayed 9/0 v2\n"
                "wait 1ms\n"
                "adjust A -1 id=r at=-82800001ms => REQUEST_EXPIRED\n"},
    {"a feed from ahead is placed among the sales, and its retry is recognized",
     OLD_LEDGER "sell o A=1 => OK DEDUCTED\nwait 10m\n"
                "sell p A=2 => OK DEDUCTED\n"
                "set A 20 as-of=115m => TIME_OUT_OF_RANGE\n"
                "clocks 2h\n"
                "set A 20 as-of=121m => TIME_OUT_OF_RANGE\n"
                "set A 20 id=f as-of=115m => OK 18/0 v4\n"
                "sell q A=1 id=s occurred=1h => OK DEDUCTED\n"
                "clocks 7199s\n"
                "set A 20 id=f as-of=115m => OK replayed 18/0 v4\n"
                "sell q A=1 id=s occurred=1h => OK replayed DEDUCTED\n"
                "stock A => 17/0 v5\n"},
    {"while ledger time is ahead, times are converted only for senders on the clocks' time",
     OLD_LEDGER JUMP("2d") "clocks -2d\n"
                           "set A 30 => OK 30/0 v2\nwait 10m\n"
                           "sell o A=1 => OK DEDUCTED\n"
                           "set A 20 at=0s as-of=-2885m => COUNT_STALE 29/0 v3\n"
                           "set A 20 at=-2d as-of=-2885m => OK 19/0 v4\n"},
    {"a request that was ahead with ledger time is not repeated when the clocks reach its time",
     OLD_LEDGER JUMP("2d") "adjust A -1 id=r at=0s => OK 9/0 v2\n"
                           "rewind 2d\ntick\n"
                           "adjust A -1 id=s at=0s => OK 8/0 v3\n"
                           "wait 25h\n"
                           "adjust A -1 id=s at=-25h => REQUEST_EXPIRED\n"
                           "wait 46h\n"
                           "adjust A -1 id=r at=-23h => OK replayed 9/0 v2\n"
                           "wait 2h\n"
                           "adjust A -1 id=r at=-25h => REQUEST_EXPIRED\n"},
    {"the same without a rewind, before and after the clocks were corrected",
     OLD_LEDGER JUMP("3d") "adjust A -1 id=r at=0s => OK 9/0 v2\n"
                           "clocks -3d\n"
                           "adjust A -1 id=s at=0s => OK 8/0 v3\n"
                           "wait 95h\n"
                           "adjust A -1 id=r at=-95h => OK replayed 9/0 v2\n"
                           "adjust A -1 id=s at=-95h => OK replayed 8/0 v3\n"
                           "wait 2h\n"
                           "adjust A -1 id=s at=-97h => REQUEST_EXPIRED\n"},
    {"the same if no jump explains the rewind",
     OLD_LEDGER "adjust A -1 id=r at=0s => OK 9/0 v2\n"
                "rewind 2d\ntick\nwait 2d\n"
                "adjust A -1 id=r at=0s => OK replayed 9/0 v2\n"},
    {"orders that were a year ahead with ledger time are kept for that year, and later ones are "
     "not",
     OLD_LEDGER JUMP("365d") "sell o A=1 id=r at=0s => OK DEDUCTED\n"
                             "reserve p A=1 id=s at=0s => OK ACTIVE\n"
                             "rewind 365d\ntick\nwait 1m\n"
                             "deduct p => OK DEDUCTED\n"
                             "sell q A=1 => OK DEDUCTED\n"
                             "wait 365d\ntick\n"
                             "order q => absent\n"
                             "sell o A=1 id=r at=-1m => OK replayed DEDUCTED\n"
                             "reserve p A=1 id=s at=-1m => OK replayed DEDUCTED\n"},
    {"a sale from a year ahead of ledger time is recognized after its order is purged",
     OLD_LEDGER "clocks 365d\n"
                "sell o A=1 id=r at=365d => OK DEDUCTED\n"
                "clocks 0s\nwait 365d\ntick\n"
                "order o => absent\n"
                "sell o A=1 id=r at=0s => OK replayed DEDUCTED\n"
                "stock A => 9/0 v2\n"},
    {"a rewind keeps the remaining time of holds, and delays the purge of request ids",
     OLD_LEDGER "reserve o A=1 ttl=1h => OK ACTIVE\n" JUMP(
         "2d") "reserve p A=1 ttl=2h => OK ACTIVE\n"
               "adjust A -1 id=r at=-2d => OK 9/2 v2\n"
               "wait 10m\nrewind 2d\ntick\n"
               "expiry o => 2595600000\n"
               "expiry p => 2599200000\n"
               "wait 51m\ntick\n"
               "order o => EXPIRED A=1:0/0/1\n"
               "order p => ACTIVE A=1:0/0/0\n"
               "wait 1379m\nwait 2d\n"
               "adjust A -1 id=r at=-3d => OK replayed 9/2 v2\n"
               "wait 1ms\n"
               "adjust A -1 id=r at=-3d => REQUEST_EXPIRED\n"},
    {"after a rewind, a feed supersedes what was observed before it",
     OLD_LEDGER JUMP("2d") "set A 30 => OK 30/0 v2\nwait 10m\n"
                           "sell o A=1 => OK DEDUCTED\nwait 10m\n"
                           "sell p A=2 => OK DEDUCTED\n"
                           "rewind 2d\n"
                           "set A 20 as-of=-5m => OK 18/0 v5\n"},
    {"a rewind also moves the orders_until of a pending observation",
     OLD_LEDGER JUMP("2d") "settings largest_adjustment=50 larger_adjustments_wait=1 => OK\n"
                           "wait 10m\nreserve unknown A=4 confirm => OK ACTIVE\nwait 1m\n"
                           "set A 100 as-of=0s net-confirmed orders-until=-5m actor=tom => "
                           "AWAITS_APPROVAL #1 10/4 v1 confirmed=4\n"
                           "rewind 2d\n"
                           "approve 1 actor=mia => OK 100/4 v2 confirmed=4\n"},
    {"an unconfirmed jump expires no token, and a rewind restores its expiry",
     "user ann => OK\ntoken ann 1 ttl=1m => OK\ntoken ann 2 ttl=1h => OK\ntoken ann 3 => OK\n"
     "wait 2m\ntick\nwait 2d\ncredit 2d\ntick\n"
     "who ann => ann 10000000<-172860000 20000000<3480000 30000000\n"
     "rewind 2d\ntick\n"
     "who ann => ann 10000000<-60000 20000000<3480000 30000000\n"},
    {"a confirmed jump expires tokens",
     "user ann => OK\ntoken ann 2 ttl=1h => OK\nwait 2h\ncredit 2h\nconfirmed\ntick\n"
     "who ann => ann 20000000<-3600000\n"},
    {"a rewind keeps the times that clients with right clocks stated",
     OLD_LEDGER JUMP("2d") "wait 30m\n"
                           "sell o A=1 occurred=-2d => OK DEDUCTED\nwait 10m\n"
                           "rewind 2d\n"
                           "set A 20 as-of=-25m => OK 19/0 v3\n"
                           "set A 30 as-of=-5m => OK 30/0 v4\n"},
    {"the same in a new ledger that began ahead",
     "set A 10 as-of=-2d => OK 10/0 v1\nwait 30m\n"
     "sell o A=1 occurred=-2d => OK DEDUCTED\nwait 10m\n"
     "rewind 2d\n"
     "set A 20 as-of=-25m => OK 19/0 v3\n"},
    {"while ledger time is ahead, a sale without requested_at is placed by the clocks",
     OLD_LEDGER JUMP(
         "2d") "clocks -2d\n"
               "set A 1 => OK 1/0 v2\nwait 10m\n"
               "sell o A=1 occurred=-2d => OK DEDUCTED\n"
               "sell p A=1 occurred=-2d => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"},
    {"a sender that has ledger time cannot date a feed by clocks that stepped ahead",
     OLD_LEDGER "clocks 2h\n"
                "set A 20 at=0s as-of=11s => TIME_OUT_OF_RANGE\n"
                "set A 20 at=2h as-of=2h => OK 20/0 v2\n"},
    {"a lead that has shrunk does not grow again without a check",
     OLD_LEDGER JUMP("365d") "clocks -365d\ntick\nclocks -100d\ntick\nwait 5d\n"
                             "adjust A -1 at=-100d => OK 9/0 v2\n"
                             "clocks -365d\n"
                             "adjust A -1 at=-365d => REQUEST_EXPIRED\n"},
    {"below version 5, a jump counts and the clock fields mean nothing",
     "version 1\nset A 10 => OK 10/0 v1\n"
     "adjust A -1 id=r at=0s => OK 9/0 v2\n" JUMP(
         "2d") "clocks -2d\n"
               "adjust A -1 id=r at=-2d => REQUEST_EXPIRED\n"
               "count M => 2\n"},
};

struct times {
    int64_t ms[8];
    uint32_t count;
};

static bool note_time(void *context, struct bytes sku, uint32_t warehouse,
                      const struct history_record *row, struct bytes cursor)
{
    struct times *times = context;
    (void)sku;
    (void)warehouse;
    (void)cursor;
    assert_true(times->count < 8);
    times->ms[times->count++] = (row->time_ms - FIXTURE_START_MS) / MINUTE_MS;
    return true;
}

/* `expected` lists the minutes of the rows, from the start of the script. */
static void assert_history(struct fixture *fixture, struct ledger_history_filter filter,
                           const char *expected)
{
    struct times times = {0};
    struct buffer stopped = {0};
    struct error error;
    char found[128] = "";
    assert_true(ledger_find_changes(fixture->ledger, &filter, bytes_of(NULL, 0), note_time, &times,
                                    &stopped, &error));
    for (size_t i = 0, len = 0; i < times.count; i++) {
        len += (size_t)snprintf(found + len, sizeof found - len, i == 0 ? "%d" : " %d",
                                (int)times.ms[i]);
    }
    assert_string_equal(found, expected);
    buffer_free(&stopped);
}

static void a_rewind_corrects_the_history_since_the_jump(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    /* The outage took 10 minutes, and the clock was two days ahead afterwards. */
    fixture_run(&fixture, "set A 10 => OK 10/0 v1\nwait 5m\n"
                          "reserve o A=2 ttl=5h => OK ACTIVE\n" JUMP(
                              "2890m") "deduct o A=1 => OK ACTIVE\nwait 5m\n"
                                       "sell p A=1 => OK DEDUCTED\nwait 5m\n"
                                       "rewind 2d\ntick\nwait 5m\n"
                                       "deduct o => OK DEDUCTED\n");
    for (int i = 0; i < 2; i++) {
        const struct ledger_history_filter period = {
            .since_ms = FIXTURE_START_MS + (10 * MINUTE_MS),
            .until_ms = FIXTURE_START_MS + (21 * MINUTE_MS)};
        assert_int_equal(ledger_time_ms(fixture.ledger), fixture.time_ms);
        assert_history(&fixture, (struct ledger_history_filter){.sku = BYTES_LITERAL("A")},
                       "0 5 15 20 30");
        assert_history(&fixture, period, "15 20");
        assert_history(&fixture, (struct ledger_history_filter){.order_id = BYTES_LITERAL("o")},
                       "5 15 30");
        fixture_reopen(&fixture);
    }
    fixture_close(&fixture);
}

static void without_a_known_jump_later_rows_get_the_time_of_the_rewind(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, OLD_LEDGER "reserve o A=1 ttl=1m => OK ACTIVE\nwait 5m\ntick\n"
                                     "rewind 1d\nwait 1ms\n"
                                     "deduct o reacquire => OK DEDUCTED\n");
    assert_history(&fixture, (struct ledger_history_filter){.order_id = BYTES_LITERAL("o")},
                   "41765 41765 41765");
    fixture_close(&fixture);
}

static void a_stamp_from_before_a_rewind_does_not_undo_it(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, OLD_LEDGER JUMP("2d") "rewind 2d\ntick\n"
                                                "rewind -2d\nwait 1m\ntick\n");
    assert_int_equal(ledger_time_ms(fixture.ledger), FIXTURE_START_MS + (30 * DAY_MS) + MINUTE_MS);
    fixture_close(&fixture);
}

static void history_outlasts_more_jumps_than_are_listed(void **state)
{
    (void)state;
    struct fixture fixture;
    struct ledger_result result;
    struct ledger_position last;
    int64_t last_ms;
    fixture_open(&fixture);
    fixture_run(&fixture, "settings history_retention=1h => OK\nset A 100 => OK 100/0 v1\n");
    for (int i = 0; i < 50; i++) {
        fixture_take(&fixture, "adjust A -1", &result);
    }
    for (int i = 0; i < 50; i++) {
        fixture_run(&fixture, "wait 1m\ntick\n" JUMP("10d"));
    }
    fixture_run(&fixture, "wait 10m\ntick\n");
    assert_false(ledger_trimmed_history(fixture.ledger, &last, &last_ms));
    fixture_run(&fixture, "wait 1ms\ntick\n");
    assert_true(ledger_trimmed_history(fixture.ledger, &last, &last_ms));
    fixture_close(&fixture);
}

static void rewinds_are_limited(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    int count = 0;
    for (; ledger_can_rewind(fixture.ledger); count++) {
        fixture_run(&fixture, JUMP("1h") "rewind 1h\ntick\n");
    }
    assert_int_equal(count, 64);
    fixture_run(&fixture, "rewind 1h\ntick\n");
    assert_int_equal(ledger_time_ms(fixture.ledger), FIXTURE_START_MS);
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(a_rewind_corrects_the_history_since_the_jump),
        cmocka_unit_test(without_a_known_jump_later_rows_get_the_time_of_the_rewind),
        cmocka_unit_test(a_stamp_from_before_a_rewind_does_not_undo_it),
        cmocka_unit_test(history_outlasts_more_jumps_than_are_listed),
        cmocka_unit_test(rewinds_are_limited),
    };
    return fixture_run_cases("ledger time", cases, sizeof cases / sizeof cases[0], others,
                             sizeof others / sizeof others[0]);
}
