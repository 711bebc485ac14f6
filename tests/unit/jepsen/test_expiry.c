/* test_expiry.c - the checker that requires holds to expire, on small histories. */
#include "../../lib/cmocka_test.h"

#include "history_words.h"
#include "text_history.h"

#define WITH_TTL(process, act, rest)                                                               \
    "{:type :invoke, :process " #process ", :f :" act ", :value {:order 'o'" rest "}}\n"
#define HOLD(rest) WITH_TTL(1, "reserve", ", :lines [['A' 1]]" rest) OK(1, "reserve", 2, "")
/* This hold must have expired after 7 s of served time. */
#define SHORT_HOLD HOLD(", :ttl-ms 1000")

/* Checks a history in which `count` commands follow each other after `before`. One is
 * invoked every `every_ms`, and takes `takes_ms`. A final read shows the order in `state`. */
static void expect_around(enum check_verdict verdict, const char *before, int count, int every_ms,
                          int takes_ms, const char *state)
{
    struct buffer text = {0};
    buffer_printf(&text, "%s", before);
    for (int i = 1; i <= count; i++) {
        buffer_printf(
            &text,
            "{:type :invoke, :process 9, :f :release, :value {:order 'x'}, :time %d000000}\n"
            "{:type :ok, :process 9, :f :release, :value {:verdict :ok, :log-index %d, "
            ":log-position 0}, :time %d000000}\n",
            i * every_ms, 10 + i, i * every_ms + takes_ms);
    }
    buffer_printf(&text,
                  "{:type :invoke, :process 1, :f :read-order, :value {:order 'o'}, "
                  ":time 900000000000}\n"
                  "{:type :ok, :process 1, :f :read-order, :value {:verdict :ok, :log-index 9000, "
                  ":state :%s}, :time 900000000000}\n%c",
                  state, '\0');
    expect(check_expiry, verdict, verdict == CHECK_INVALID ? "still active" : NULL,
           (const char *)text.data);
    buffer_free(&text);
}

static void a_hold_must_expire_while_commands_are_served(void **state)
{
    (void)state;
    expect_around(CHECK_INVALID, SHORT_HOLD, 29, 250, 10, "active");
    expect_around(CHECK_VALID, SHORT_HOLD, 29, 250, 10, "expired");
    expect_around(CHECK_SKIPPED, SHORT_HOLD, 28, 250, 10, "active");
}

static void time_that_may_be_an_outage_does_not_count(void **state)
{
    (void)state;
    expect_around(CHECK_SKIPPED, SHORT_HOLD, 28, 10000, 10, "active");
    expect_around(CHECK_SKIPPED, SHORT_HOLD, 100, 1000, 900, "active");
    expect_around(CHECK_SKIPPED, SHORT_HOLD, 600, 10, 1, "active");
}

static void the_longest_extension_counts(void **state)
{
    (void)state;
#define EXTENDED      SHORT_HOLD WITH_TTL(1, "extend", ", :ttl-ms 3000") OK(1, "extend", 3, "")
#define NOT_SHORTENED EXTENDED WITH_TTL(1, "extend", ", :ttl-ms 1") OK(1, "extend", 4, "")
    expect_around(CHECK_SKIPPED, NOT_SHORTENED, 44, 250, 10, "active");
    expect_around(CHECK_INVALID, NOT_SHORTENED, 45, 250, 10, "active");
}

static void a_hold_of_unknown_length_is_skipped(void **state)
{
    static const char *const beginnings[] = {
        HOLD(""),
        HOLD(", :ttl-ms 1000, :confirm true"),
        HOLD(", :ttl-ms 1000, :allow-backorder true"),
        SHORT_HOLD ACT(1, "confirm", "o") OK(1, "confirm", 3, ""),
        SHORT_HOLD WITH_TTL(2, "extend", ", :ttl-ms 1000") INFO(2, "extend"),
    };
    (void)state;
    for (size_t i = 0; i < sizeof beginnings / sizeof *beginnings; i++) {
        expect_around(CHECK_SKIPPED, beginnings[i], 200, 250, 10, "active");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_hold_must_expire_while_commands_are_served),
        cmocka_unit_test(time_that_may_be_an_outage_does_not_count),
        cmocka_unit_test(the_longest_extension_counts),
        cmocka_unit_test(a_hold_of_unknown_length_is_skipped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
