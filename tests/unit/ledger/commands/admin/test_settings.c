/*
 * test_settings.c - the numbers of the rules change through the log, and nothing that was granted
 * or refused before is different afterwards.
 */
#include "fixture.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/random.h"
#include "commands/admin/settings.h"
#include "commands/idempotency.h"

static const struct fixture_case cases[] = {
    {"before version 2 there is no such command", "version 1\n"
                                                  "settings most_lines=5 => MALFORMED_COMMAND\n"
                                                  "raise 2 => OK\n"
                                                  "settings most_lines=5 => OK\n"},
    {"before version 3 there are two settings less",
     "version 1\n"
     "raise 2 => OK\n"
     "settings read_only=1 => MALFORMED_COMMAND\n"
     "settings larger_adjustments_wait=1 => MALFORMED_COMMAND\n"
     "raise 3 => OK\n"
     "settings read_only=1 larger_adjustments_wait=1 => OK\n"},
    {"what is not named stays, and nobody hears of a change that is none",
     "setting default_ttl => 1800000\n"
     "settings => OK\n"
     "settings default_ttl=30m => OK\n"
     "count M => 3\n"
     "settings default_ttl=1h most_lines=7 => OK\n"
     "count M => 4\n"
     "settings order_retention=30d => OK\n"
     "setting default_ttl => 3600000\n"
     "setting most_lines => 7\n"
     "setting order_retention => 2592000000\n"
     "setting longest_ttl => 604800000\n"},
    {"each has bounds", "settings default_ttl=999ms => MALFORMED_COMMAND\n"
                        "settings longest_ttl=367d => MALFORMED_COMMAND\n"
                        "settings longest_hold=0s => MALFORMED_COMMAND\n"
                        "settings largest_adjustment=-1 => MALFORMED_COMMAND\n"
                        "settings most_lines=0 => MALFORMED_COMMAND\n"
                        "settings most_lines=10001 => MALFORMED_COMMAND\n"
                        "settings request_retention=119m => MALFORMED_COMMAND\n"
                        "settings order_retention=23h => MALFORMED_COMMAND\n"
                        "settings history_retention=59m => MALFORMED_COMMAND\n"
                        "settings history_awaits_export=2 => MALFORMED_COMMAND\n"
                        "count R => 0\n"},
    {"they don't contradict each other",
     "settings default_ttl=8d => LIMIT_EXCEEDED\n"
     "settings longest_ttl=91d => LIMIT_EXCEEDED\n"
     "settings longest_hold=6d => LIMIT_EXCEEDED\n"
     "settings request_retention=2d order_retention=1d => LIMIT_EXCEEDED\n"
     "settings history_exported=1000 => LIMIT_EXCEEDED\n"
     "count M => 3\n"
     "settings default_ttl=8d longest_ttl=91d longest_hold=200d => OK\n"},
    {"a hold keeps its end", "set A 10 => OK 10/0 v1\n"
                             "reserve o A=1 => OK ACTIVE\n"
                             "settings default_ttl=1h => OK\n"
                             "reserve p A=1 => OK ACTIVE\n"
                             "expiry o => 1800000\n"
                             "expiry p => 3600000\n"},
    {"who was granted a ttl is told so, whatever is allowed now",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=1 ttl=5d id=r => OK ACTIVE\n"
     "settings longest_ttl=1d => OK\n"
     "reserve o A=1 ttl=5d id=r resent => OK replayed ACTIVE\n"
     "reserve p A=1 ttl=2d id=s resent => LIMIT_EXCEEDED\n"
     "extend o ttl=25h => OK replayed ACTIVE\n"
     "settings longest_ttl=7d => OK\n"
     "reserve p A=1 ttl=2d id=s => LIMIT_EXCEEDED replayed\n"
     "reserve p A=1 ttl=2d id=t => OK ACTIVE\n"},
    {"an order is held for so long in all", "set A 10 => OK 10/0 v1\n"
                                            "settings longest_ttl=1d longest_hold=2d => OK\n"
                                            "reserve o A=1 ttl=1d => OK ACTIVE\n"
                                            "wait 23h\n"
                                            "extend o ttl=1d => OK ACTIVE\n"
                                            "wait 23h\n"
                                            "extend o ttl=3h => LIMIT_EXCEEDED ACTIVE\n"
                                            "extend o ttl=2h => OK ACTIVE\n"},
    {"a correction has a bound, up and down", "set A 10 => OK 10/0 v1\n"
                                              "settings largest_adjustment=5 => OK\n"
                                              "adjust A +6 => LIMIT_EXCEEDED 10/0 v1\n"
                                              "adjust A -6 => LIMIT_EXCEEDED 10/0 v1\n"
                                              "adjust A +5 => OK 15/0 v2\n"
                                              "set A 9 => LIMIT_EXCEEDED 15/0 v2\n"
                                              "set A 21 => LIMIT_EXCEEDED 15/0 v2\n"
                                              "set A 10 => OK 10/0 v3\n"
                                              "set B 6 => LIMIT_EXCEEDED\n"
                                              "set B 5 => OK 5/0 v1\n"
                                              "settings largest_adjustment=0 => OK\n"
                                              "adjust A +600 => OK 610/0 v4\n"},
    {"an order has so many lines", "set A 10 => OK 10/0 v1\n"
                                   "set B 10 => OK 10/0 v1\n"
                                   "set C 10 => OK 10/0 v1\n"
                                   "reserve o A=1 B=1 C=1 => OK ACTIVE\n"
                                   "settings most_lines=1 => OK\n"
                                   "reserve o A=1 B=1 C=1 => OK replayed ACTIVE\n"
                                   "reserve p A=1 B=1 => LIMIT_EXCEEDED\n"
                                   "reserve p A=1 A=1 => OK ACTIVE\n"
                                   "reserve p B=1 add => LIMIT_EXCEEDED ACTIVE\n"
                                   "reserve p A=2 add => OK replayed ACTIVE\n"
                                   "reserve p A=1 B=1 set => LIMIT_EXCEEDED ACTIVE\n"
                                   "sell q A=1 B=1 => LIMIT_EXCEEDED\n"
                                   /* those that were there may stay, and become fewer */
                                   "reserve o A=1 B=2 set => OK ACTIVE\n"
                                   "order o => ACTIVE A=1:0/0/0 B=2:0/0/0\n"},
    {"a request that was judged before the retention grew is not done twice",
     "set A 10 => OK 10/0 v1\n"
     "adjust A +1 id=r at=0s => OK 11/0 v2\n"
     "wait 1h\n"
     "settings request_retention=7d => OK\n"
     "wait 24h\n"
     "tick\n"
     "adjust A +1 id=r at=-25h => REQUEST_EXPIRED\n"
     /* an hour ahead of the ledger's time is allowed, and may have been */
     "adjust A +1 id=s at=-23h => OK 12/0 v3\n"
     "adjust A +1 id=t at=-1433m => REQUEST_EXPIRED\n"
     "wait 6d\n"
     "adjust A +1 id=s at=-167h => OK replayed 12/0 v3\n"},
    {"a shorter retention holds at once",
     "set A 10 => OK 10/0 v1\n"
     "settings request_retention=2h => OK\n"
     "adjust A +1 id=r at=-1h => OK 11/0 v2\n"
     "adjust A +1 id=s at=-61m => REQUEST_EXPIRED\n"
     "wait 2h\n"
     "wait 1ms\n"
     "tick\n"
     "count R => 1\n" /* that of the first, which was told another one */
     "adjust A +1 id=r at=-3h => REQUEST_EXPIRED\n"},
    {"closed orders are kept for so long", "set A 10 => OK 10/0 v1\n"
                                           "settings order_retention=1d => OK\n"
                                           "reserve o A=1 => OK ACTIVE\n"
                                           "deduct o => OK DEDUCTED\n"
                                           "wait 24h\n"
                                           "tick\n"
                                           "order o => DEDUCTED A=1:1/0/0\n"
                                           "wait 1ms\n"
                                           "tick\n"
                                           "order o => absent\n"},
    {"a batch that is refused has changed none", "set A 10 => OK 10/0 v1\n"
                                                 "& settings most_lines=1 => BATCH_REFUSED\n"
                                                 "& adjust A -11 => INSUFFICIENT_STOCK\n"
                                                 "batch\n"
                                                 "setting most_lines => 10000\n"
                                                 "count M => 3\n"
                                                 "& settings most_lines=1 => OK\n"
                                                 "& adjust A -1 => OK 9/0 v2\n"
                                                 "batch\n"
                                                 "setting most_lines => 1\n"},
    {"the same request again", "settings most_lines=5 id=r => OK\n"
                               "settings most_lines=6 => OK\n"
                               "settings most_lines=5 id=r => OK replayed\n"
                               "settings most_lines=7 id=r => IDEMPOTENCY_MISMATCH\n"
                               "settings longest_ttl=5d id=r => IDEMPOTENCY_MISMATCH\n"
                               "setting most_lines => 6\n"},
};

static void settings_outlast_a_restart(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 10 => OK 10/0 v1\n"
                          "settings most_lines=1 request_retention=3d => OK\n");
    fixture_reopen(&fixture);
    fixture_run(&fixture, "reserve o A=1 B=1 => LIMIT_EXCEEDED\n"
                          "adjust A +1 at=-24h => REQUEST_EXPIRED\n" /* the floor, too */
                          "setting request_retention => 259200000\n");
    fixture_close(&fixture);
}

static void note_words(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)position;
    snprintf(context, 256, "%s", result->message);
}

static void a_refusal_names_the_setting(void **state)
{
    (void)state;
    struct fixture fixture;
    char message[256];
    struct ledger_line line = {.sku = TEXT("A"), .quantity = 1};
    struct ledger_command reserve = {.kind = LEDGER_RESERVE,
                                     .order_id = TEXT("o"),
                                     .lines = &line,
                                     .line_count = 1,
                                     .has_ttl = true,
                                     .ttl_ms = 90000000};
    fixture_open(&fixture);
    fixture_run(&fixture, "settings longest_ttl=1d => OK\n");
    fixture_apply(&fixture, &reserve, note_words, message);
    assert_string_equal(
        message, "the request exceeds the setting longest_ttl (1d, maximum ttl in a request)");
    fixture_close(&fixture);
}

/* The ledger itself goes on: nothing comes to it that should not (node/requests/read_only.h). Who
 * has switched it on stays named, whoever changes something else, and no longer than it lasts. */
static void who_wants_it_read_only_is_known(void **state)
{
    (void)state;
    struct fixture fixture;
    struct settings_record record;
    struct error error;
    fixture_open(&fixture);
    assert_false(ledger_is_read_only(fixture.ledger));
    fixture_run(&fixture, "settings read_only=2 => MALFORMED_COMMAND\n"
                          "wait 5m\n"
                          "settings read_only=1 actor=anna reason=moving => OK\n"
                          "wait 5m\n"
                          "settings read_only=1 actor=bob => OK\n"
                          "settings most_lines=7 actor=carl => OK\n"
                          "set A 10 => OK 10/0 v1\n");
    assert_true(ledger_is_read_only(fixture.ledger));
    assert_true(ledger_get_settings(fixture.ledger, &record, &error));
    assert_int_equal(record.read_only.since_ms, FIXTURE_START_MS + 300000);
    assert_true(bytes_equal(record.read_only.actor, BYTES_LITERAL("anna")));
    assert_true(bytes_equal(record.read_only.reason, BYTES_LITERAL("moving")));
    assert_true(bytes_equal(record.actor, BYTES_LITERAL("carl")));
    fixture_run(&fixture, "settings read_only=0 => OK\n");
    assert_false(ledger_is_read_only(fixture.ledger));
    assert_true(ledger_get_settings(fixture.ledger, &record, &error));
    assert_int_equal(record.read_only.actor.len, 0);
    fixture_close(&fixture);
}

/* ---- exactly once, however the retention changes ---- */

enum { STEPS = 40 };

/* A request is judged as new at some time. Whenever it would be judged so again, what was kept of
 * the first time must still be there; and once it was too old it stays so. */
static void follow_request(struct random *random)
{
    struct ledger ledger = {.state.settings = ledger_settings_default(),
                            .clock.time_ms = FIXTURE_START_MS};
    const int64_t hour_ms = 3600000;
    int64_t requested_at_ms = FIXTURE_START_MS + (int64_t)(random_next(random) % 200) * hour_ms / 2;
    struct ledger_command command = {.requested_at_ms = requested_at_ms};
    int64_t remembered_until_ms = 0; /* 0: it has not been judged */
    bool too_old = false;
    for (int i = 0; i < STEPS; i++) {
        ledger.clock.time_ms += (int64_t)(random_next(random) % 40) * hour_ms / 2;
        if (random_next(random) % 3 == 0) {
            ledger.state.request_floor = ledger_next_floor(&ledger);
            ledger.state.settings.request_retention =
                (int64_t)(2 + random_next(random) % 100) * hour_ms;
        }
        bool is_new = ledger_request_is_timely(&ledger, &command);
        bool is_early = ledger.clock.time_ms < requested_at_ms - hour_ms;
        assert_false(is_new && too_old);
        too_old = !is_new && !is_early;
        if (is_new && ledger.clock.time_ms > remembered_until_ms) {
            assert_int_equal(remembered_until_ms, 0);
            remembered_until_ms = ledger.clock.time_ms + ledger.state.settings.request_retention;
        }
    }
}

static void no_change_of_the_retention_does_a_request_twice(void **state)
{
    (void)state;
    struct random random = {1};
    for (int i = 0; i < 20000; i++) {
        follow_request(&random);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(settings_outlast_a_restart),
        cmocka_unit_test(a_refusal_names_the_setting),
        cmocka_unit_test(who_wants_it_read_only_is_known),
        cmocka_unit_test(no_change_of_the_retention_does_a_request_twice),
    };
    return fixture_run_cases("ledger/settings", cases, sizeof cases / sizeof cases[0], tests,
                             sizeof tests / sizeof tests[0]);
}
