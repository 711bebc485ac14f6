/* What people type as a time, and what it means where the past is asked for, its end, or the
 * future. In a zone that is an hour ahead in winter, and two in summer. */
#include "cmocka_test.h"

#include <stdlib.h>
#include <time.h>

#include "cli/moment.h"
#include "files/cell_time.h"

static int64_t at(const char *text)
{
    struct error error;
    int64_t time_ms;
    if (!cell_time(bytes_of_string(text), &time_ms, &error)) {
        fail_msg("%s %s", text, error.text);
    }
    return time_ms;
}

static const char NOON[] = "2026-11-20 12:00";

static void the_same_words(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        const char *in_sense[3]; /* past, end, ahead; NULL: refused */
    } cases[] = {
        {"now", {NOON, NOON, NOON}},
        {"9:00", {"2026-11-20 09:00", "2026-11-20 09:00", "2026-11-21 09:00"}},
        {"12:00", {NOON, NOON, NOON}},
        {"18:00", {"2026-11-19 18:00", "2026-11-20 18:00", "2026-11-20 18:00"}},
        {"18:00:30", {"2026-11-19 18:00:30", "2026-11-20 18:00:30", "2026-11-20 18:00:30"}},
        {"2h", {"2026-11-20 10:00", "2026-11-20 10:00", "2026-11-20 14:00"}},
        {"yesterday", {"2026-11-19 00:00", "2026-11-19 00:00", "2026-11-19 23:59:59.999"}},
        {"today", {"2026-11-20 00:00", "2026-11-20 00:00", "2026-11-20 23:59:59.999"}},
        {"tomorrow", {NULL, "2026-11-21 00:00", "2026-11-21 23:59:59.999"}},
        {"2026-11-18", {"2026-11-18 00:00", "2026-11-18 00:00", "2026-11-18 23:59:59.999"}},
        {"30.11.2026", {NULL, "2026-11-30 00:00", "2026-11-30 23:59:59.999"}},
        {"2026-11-18 07:35", {"2026-11-18 07:35", "2026-11-18 07:35", "2026-11-18 07:35"}},
        {"2026-11-21 07:35", {NULL, "2026-11-21 07:35", "2026-11-21 07:35"}},
        /* The clock of another machine, from which it was copied. */
        {"2026-11-20 12:05", {"2026-11-20 12:05", "2026-11-20 12:05", "2026-11-20 12:05"}},
    };
    static const char *const none[] = {"",   "noon", "15",    "24:00", "9:60", "friday",
                                       "9:", "-2h",  "9:00x", "0",     "2x",   "1969-12-31"};
    struct error error;
    int64_t time_ms;
    int64_t now_ms = at(NOON);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        for (int sense = MOMENT_PAST; sense <= MOMENT_FUTURE; sense++) {
            const char *expected = cases[i].in_sense[sense];
            bool taken =
                moment_parse(cases[i].text, (enum moment_kind)sense, now_ms, &time_ms, &error);
            if (taken != (expected != NULL) || (taken && time_ms != at(expected))) {
                fail_msg("%s in sense %d is %lld, and not %s", cases[i].text, sense,
                         (long long)time_ms, expected);
            }
            if (!taken) {
                assert_string_equal(error.text, "is in the future");
            }
        }
    }
    for (size_t i = 0; i < sizeof none / sizeof *none; i++) {
        for (int sense = MOMENT_PAST; sense <= MOMENT_FUTURE; sense++) {
            if (moment_parse(none[i], (enum moment_kind)sense, now_ms, &time_ms, &error)) {
                fail_msg("%s is taken in sense %d", none[i], sense);
            }
        }
    }
}

/* A day of 23 hours has its end, too. */
static void days_without_an_hour(void **state)
{
    (void)state;
    struct error error;
    int64_t time_ms;
    assert_true(moment_parse("tomorrow", MOMENT_FUTURE, at("2026-03-28 23:30"), &time_ms, &error));
    assert_int_equal(time_ms, at("2026-03-29 23:59:59.999"));
    assert_true(moment_parse("23:30", MOMENT_PAST, at("2026-03-30 00:10"), &time_ms, &error));
    assert_int_equal(time_ms, at("2026-03-29 23:30"));
}

static void periods(void **state)
{
    (void)state;
    static const struct {
        struct period period;
        const char *since;
        const char *until;
    } cases[] = {
        {{"9:00", "11:00"}, "2026-11-20 09:00", "2026-11-20 11:00"},
        {{"17:00", "18:00"}, "2026-11-19 17:00", "2026-11-19 18:00"},
        {{"22:00", "6:00"}, "2026-11-19 22:00", "2026-11-20 06:00"},
        {{"9:00", "18:00"}, "2026-11-20 09:00", "2026-11-20 18:00"},
        {{"yesterday", "18:00"}, "2026-11-19 00:00", "2026-11-20 18:00"},
        {{"yesterday", "today"}, "2026-11-19 00:00", "2026-11-20 00:00"},
        {{"today", "tomorrow"}, "2026-11-20 00:00", "2026-11-21 00:00"},
    };
    struct error error;
    int64_t since_ms;
    int64_t until_ms;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        if (!period_parse(&cases[i].period, at(NOON), &since_ms, &until_ms, &error)) {
            fail_msg("%s", error.text);
        }
        assert_int_equal(since_ms, at(cases[i].since));
        assert_int_equal(until_ms, at(cases[i].until));
    }
    assert_true(period_parse(&(struct period){0}, at(NOON), &since_ms, &until_ms, &error));
    assert_true(since_ms == 0 && until_ms == 0);
    assert_true(
        period_parse(&(struct period){.until = "18:00"}, at(NOON), &since_ms, &until_ms, &error));
    assert_int_equal(until_ms, at("2026-11-20 18:00"));
    assert_false(period_parse(&(struct period){"yesterday", "yesterday"}, at(NOON), &since_ms,
                              &until_ms, &error));
    assert_non_null(strstr(error.text, "--since yesterday --until today"));
    assert_false(
        period_parse(&(struct period){"9:00", "8:00"}, at(NOON), &since_ms, &until_ms, &error));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_same_words),
        cmocka_unit_test(days_without_an_hour),
        cmocka_unit_test(periods),
    };
    setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
    tzset();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
