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
        {{"9:00", "11:00", NULL}, "2026-11-20 09:00", "2026-11-20 11:00"},
        {{"17:00", "18:00", NULL}, "2026-11-19 17:00", "2026-11-19 18:00"},
        {{"22:00", "6:00", NULL}, "2026-11-19 22:00", "2026-11-20 06:00"},
        {{"9:00", "18:00", NULL}, "2026-11-20 09:00", "2026-11-20 18:00"},
        {{"yesterday", "18:00", NULL}, "2026-11-19 00:00", "2026-11-20 18:00"},
        {{"yesterday", "today", NULL}, "2026-11-19 00:00", "2026-11-20 00:00"},
        {{"today", "tomorrow", NULL}, "2026-11-20 00:00", "2026-11-21 00:00"},
        {{.month = "2026-11"}, "2026-11-01 00:00", "2026-12-01 00:00"},
        {{.month = "2026-10"}, "2026-10-01 00:00", "2026-11-01 00:00"},
        {{.month = "2025-12"}, "2025-12-01 00:00", "2026-01-01 00:00"},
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
    static const struct period invalid[] = {{.month = "2026-12"},
                                            {.month = "2026-13"},
                                            {.month = "2026-00"},
                                            {.month = "2026-1"},
                                            {.month = "2026-10-01"},
                                            {.month = "1969-12"},
                                            {.month = "0000-00"},
                                            {.month = ""},
                                            {.month = "2026-10", .since = "2d"},
                                            {.month = "2026-10", .until = "2d"}};
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        assert_false(period_parse(&invalid[i], at(NOON), &since_ms, &until_ms, &error));
        assert_non_null(strstr(error.text, "--month"));
    }
    assert_true(period_parse(&(struct period){0}, at(NOON), &since_ms, &until_ms, &error));
    assert_true(since_ms == 0 && until_ms == 0);
    assert_true(
        period_parse(&(struct period){.until = "18:00"}, at(NOON), &since_ms, &until_ms, &error));
    assert_int_equal(until_ms, at("2026-11-20 18:00"));
    assert_false(period_parse(&(struct period){"yesterday", "yesterday", NULL}, at(NOON), &since_ms,
                              &until_ms, &error));
    assert_non_null(strstr(error.text, "--since yesterday --until today"));
    assert_false(period_parse(&(struct period){"9:00", "8:00", NULL}, at(NOON), &since_ms,
                              &until_ms, &error));
}

static int64_t parse_at(const char *text, enum moment_kind kind, const char *now)
{
    struct error error;
    int64_t time_ms;
    if (!moment_parse(text, kind, at(now), &time_ms, &error)) {
        fail_msg("%s %s", text, error.text);
    }
    return time_ms;
}

static void assert_refused(const char *text, enum moment_kind kind, const char *now,
                           const char *message)
{
    struct error error;
    int64_t time_ms;
    assert_false(moment_parse(text, kind, at(now), &time_ms, &error));
    if (strstr(error.text, message) == NULL) {
        fail_msg("%s %s", text, error.text);
    }
}

static void a_departure_is_at_the_end_of_its_day(void **state)
{
    (void)state;
    assert_int_equal(parse_at("2026-11-18", MOMENT_DEPARTURE, NOON), at("2026-11-18 23:59:59.999"));
    assert_int_equal(parse_at("yesterday", MOMENT_DEPARTURE, NOON), at("2026-11-19 23:59:59.999"));
    assert_int_equal(parse_at("today", MOMENT_DEPARTURE, NOON), at(NOON));
    assert_int_equal(parse_at("20.11.2026", MOMENT_DEPARTURE, NOON), at(NOON));
    assert_int_equal(parse_at("18:00", MOMENT_DEPARTURE, NOON), at("2026-11-19 18:00"));
    assert_int_equal(parse_at("2h", MOMENT_DEPARTURE, NOON), at("2026-11-20 10:00"));
    assert_refused("tomorrow", MOMENT_DEPARTURE, NOON, "is in the future");
}

static void only_a_date_is_a_day(void **state)
{
    (void)state;
    static const char *const times[] = {"now", "2h", "9:00", "2026-11-18 00:00", "1795000000", ""};
    int64_t start_ms;
    int64_t end_ms;
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
        assert_false(moment_parse_day(times[i], at(NOON), &start_ms, &end_ms));
    }
    assert_true(moment_parse_day("2026-10-25", at(NOON), &start_ms, &end_ms));
    assert_int_equal(start_ms, at("2026-10-24 22:00Z"));
    assert_int_equal(end_ms, at("2026-10-25 22:59:59.999Z"));
}

static void a_local_time_that_occurs_twice_is_refused(void **state)
{
    (void)state;
    static const char forms[] = "\"2026-10-25 02:30 +02:00\" for the time before the change, or "
                                "\"2026-10-25 02:30 +01:00\" for the time after it";
    assert_refused("2026-10-25 02:30", MOMENT_PAST, NOON, forms);
    assert_refused("02:30", MOMENT_PAST, "2026-10-25 09:00", forms);
    assert_refused("02:30", MOMENT_PAST, "2026-10-26 01:00", forms);
    assert_refused("02:30", MOMENT_FUTURE, "2026-10-24 09:00", forms);
    assert_refused("2026-10-25 02:00", MOMENT_END, NOON, "is ambiguous");
    assert_int_equal(parse_at("02:30", MOMENT_PAST, "2026-10-25 01:00"), at("2026-10-24 00:30Z"));
    assert_int_equal(at("2026-10-25 02:30 +02:00"), at("2026-10-25 00:30Z"));
    assert_int_equal(at("2026-10-25 01:59:59"), at("2026-10-24 23:59:59Z"));
    assert_int_equal(at("2026-10-25 03:00"), at("2026-10-25 02:00Z"));
}

static void a_local_time_that_is_skipped_is_refused(void **state)
{
    (void)state;
    assert_refused("2026-03-29 02:00", MOMENT_PAST, NOON, "does not exist");
    assert_refused("2026-03-29 02:30", MOMENT_PAST, NOON,
                   "\"2026-03-29 02:30 +01:00\" for the time before the change, or "
                   "\"2026-03-29 02:30 +02:00\"");
    assert_int_equal(at("2026-03-29 01:59:59"), at("2026-03-29 00:59:59Z"));
    assert_int_equal(at("2026-03-29 03:00"), at("2026-03-29 01:00Z"));
}

static void assert_day(const char *zone, const char *day, const char *start, const char *end)
{
    int64_t start_ms;
    int64_t end_ms;
    setenv("TZ", zone, 1);
    assert_true(moment_parse_day(day, at(NOON), &start_ms, &end_ms));
    assert_int_equal(start_ms, at(start));
    assert_int_equal(end_ms + 1, at(end));
}

/* This test changes the time zone, so it runs last. */
static void the_clocks_change_at_midnight(void **state)
{
    (void)state;
    static const char havana[] = "CST5CDT,M3.2.0/0,M11.1.0/1";
    static const char nuuk[] = "<-02>2<-01>,M3.5.0/-1,M10.5.0/0";
    assert_day(havana, "2026-03-08", "2026-03-08 05:00Z", "2026-03-09 04:00Z");
    assert_day(havana, "2026-11-01", "2026-11-01 04:00Z", "2026-11-02 05:00Z");
    assert_day(nuuk, "2026-03-28", "2026-03-28 02:00Z", "2026-03-29 01:00Z");
    assert_day(nuuk, "2026-10-24", "2026-10-24 01:00Z", "2026-10-25 02:00Z");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_same_words),
        cmocka_unit_test(days_without_an_hour),
        cmocka_unit_test(periods),
        cmocka_unit_test(a_departure_is_at_the_end_of_its_day),
        cmocka_unit_test(only_a_date_is_a_day),
        cmocka_unit_test(a_local_time_that_occurs_twice_is_refused),
        cmocka_unit_test(a_local_time_that_is_skipped_is_refused),
        cmocka_unit_test(the_clocks_change_at_midnight),
    };
    setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
    tzset();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
