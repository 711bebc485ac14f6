/* test_shedder.c - a shedder in front of a simulated server, and its rules one by one. */
#include "cmocka_all.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "server/shedder.h"

#define START_MS    1000000
#define PATIENCE_MS 1000
#define COMMIT_MS   50
#define MAX_CALLS   200000
#define MAX_CALLERS 30

/* The server starts one call each millisecond, in order, and answers it COMMIT_MS later. It skips
 * calls whose callers have left. If `round_trip_ms` is set, it instead commits all started calls
 * once per round trip, so a call waits for between one and two. */
struct shop {
    union {
        struct shedder shedder;
        struct shedder callers[MAX_CALLERS]; /* they take turns */
    };
    unsigned caller_count;
    unsigned arrivals;
    uint64_t round_trip_ms;
    uint64_t now_ms;
    uint64_t patience_ms;
    bool is_paused;
    struct {
        struct shedder *caller;
        uint64_t arrived_ms;
        uint64_t answer_ms; /* 0 until it is started */
    } calls[MAX_CALLS];
    size_t count;
    size_t next_to_start;
    size_t next_to_end;
    unsigned percent_due;
    unsigned answered;
    unsigned timed_out;
    unsigned refused;
};

static int open_shop(void **state)
{
    struct shop *shop = memory_zalloc(sizeof *shop);
    shop->caller_count = 1;
    shop->now_ms = START_MS;
    shop->patience_ms = PATIENCE_MS;
    *state = shop;
    return 0;
}

static int close_shop(void **state)
{
    free(*state);
    return 0;
}

static void arrive(struct shop *shop, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        struct shedder *caller = &shop->callers[shop->arrivals++ % shop->caller_count];
        if (shedder_admit(caller, 0, shop->now_ms)) {
            assert_true(shop->count < MAX_CALLS);
            shop->calls[shop->count].caller = caller;
            shop->calls[shop->count++].arrived_ms = shop->now_ms;
        } else {
            shop->refused++;
        }
    }
}

static void serve(struct shop *shop)
{
    for (; shop->next_to_end < shop->count; shop->next_to_end++) {
        uint64_t waited_ms = shop->now_ms - shop->calls[shop->next_to_end].arrived_ms;
        uint64_t answer_ms = shop->calls[shop->next_to_end].answer_ms;
        struct shedder *caller = shop->calls[shop->next_to_end].caller;
        if (waited_ms >= shop->patience_ms) {
            shop->timed_out++;
            shedder_finish(caller, SHEDDER_TIMED_OUT, waited_ms, shop->now_ms);
        } else if (answer_ms != 0 && answer_ms <= shop->now_ms && !shop->is_paused) {
            shop->answered++;
            shedder_finish(caller, SHEDDER_ANSWERED, waited_ms, shop->now_ms);
        } else {
            break;
        }
    }
    if (shop->next_to_start < shop->next_to_end) {
        shop->next_to_start = shop->next_to_end;
    }
    if (shop->next_to_start < shop->count && !shop->is_paused) {
        uint64_t trip_ms = shop->round_trip_ms;
        shop->calls[shop->next_to_start++].answer_ms =
            shop->now_ms + (trip_ms == 0 ? COMMIT_MS : 2 * trip_ms - shop->now_ms % trip_ms);
    }
}

/* Offers a load, in percent of capacity. */
static void run(struct shop *shop, unsigned percent, unsigned duration_ms)
{
    for (unsigned i = 0; i < duration_ms; i++, shop->now_ms++) {
        shop->percent_due += percent;
        arrive(shop, shop->percent_due / 100);
        shop->percent_due %= 100;
        serve(shop);
    }
}

static void assert_sells_at_capacity(struct shop *shop, unsigned percent)
{
    shop->answered = shop->timed_out = 0;
    run(shop, percent, 10000);
    assert_in_range(shop->answered, 9900, 10000);
    assert_int_equal(shop->timed_out, 0);
}

static void twice_capacity_is_shed(void **state)
{
    run(*state, 200, 4000);
    assert_sells_at_capacity(*state, 200);
}

static void ten_times_capacity_is_shed(void **state)
{
    run(*state, 1000, 4000);
    assert_sells_at_capacity(*state, 1000);
}

static void a_slight_overload_is_shed(void **state)
{
    run(*state, 110, 13000);
    assert_sells_at_capacity(*state, 110);
}

static void an_overload_that_begins_in_a_pause_is_shed_later(void **state)
{
    struct shop *shop = *state;
    shop->is_paused = true;
    run(shop, 300, 2000);
    shop->is_paused = false;
    run(shop, 300, PATIENCE_MS + SHED_PAUSE_PROOF_MS - 2000);
    assert_int_equal(shop->refused, 0);
    run(shop, 300, 2000);
    assert_sells_at_capacity(shop, 300);
}

static void a_short_stall_does_not_delay_shedding(void **state)
{
    struct shop *shop = *state;
    run(shop, 300, 600);
    shop->is_paused = true;
    run(shop, 300, 400);
    shop->is_paused = false;
    run(shop, 300, 2000);
    assert_sells_at_capacity(shop, 300);
}

static void shedding_ends_with_the_overload(void **state)
{
    struct shop *shop = *state;
    run(shop, 200, 5000);
    run(shop, 80, 100);
    shop->refused = 0;
    run(shop, 80, 1000 + SHED_MEMORY_MS); /* the queue takes a second to drain */
    arrive(shop, 900);
    assert_int_equal(shop->refused, 0);
}

static void a_long_overload_has_no_timeouts(void **state)
{
    struct shop *shop = *state;
    run(shop, 200, 4000);
    for (unsigned i = 0; i < 12; i++) {
        assert_sells_at_capacity(shop, 200);
        assert_in_range(shop->shedder.in_flight, PATIENCE_MS / 4, PATIENCE_MS * 2 / 5);
    }
}

static void many_callers_with_slow_commits_stay_within_their_timeout(void **state)
{
    struct shop *shop = *state;
    shop->caller_count = MAX_CALLERS;
    shop->round_trip_ms = 150;
    run(shop, 50, 3000);
    run(shop, 200, 10000);
    shop->answered = shop->timed_out = 0;
    run(shop, 200, 60000);
    assert_in_range(shop->answered, 58000, 60200);
    assert_int_equal(shop->timed_out, 0);
}

/* Returns a shop with a timeout of 500 ms that has been selling at 40 % of its capacity. */
static struct shop *distant_shop(void **state, uint64_t round_trip_ms)
{
    close_shop(state);
    open_shop(state);
    struct shop *shop = *state;
    shop->patience_ms = 500;
    shop->round_trip_ms = round_trip_ms;
    run(shop, 40, 10000);
    assert_int_equal(shop->refused + shop->timed_out, 0);
    return shop;
}

static void assert_shedding_ends(struct shop *shop, uint64_t round_trip_ms)
{
    assert_true(shop->refused > 0);
    shop->round_trip_ms = round_trip_ms;
    run(shop, 40, 10000);
    shop->refused = shop->timed_out = 0;
    run(shop, 40, 1);
    assert_true(shop->shedder.sheds_until_ms <= shop->now_ms);
    run(shop, 40, 60000);
    assert_int_equal(shop->timed_out, 0);
    arrive(shop, 200);
    assert_int_equal(shop->refused, 0);
}

static const uint64_t ROUND_TRIPS_MS[] = {2, 70, 130, 180};

static void shedding_ends_after_the_links_recover(void **state)
{
    for (size_t i = 0; i < 16; i++) {
        struct shop *shop = distant_shop(state, ROUND_TRIPS_MS[i / 4]);
        shop->round_trip_ms = 600;
        run(shop, 40, 7000);
        assert_shedding_ends(shop, ROUND_TRIPS_MS[i % 4]);
    }
}

static void shedding_ends_after_an_overload_of_distant_nodes(void **state)
{
    for (size_t i = 0; i < 16; i++) {
        struct shop *shop = distant_shop(state, ROUND_TRIPS_MS[i / 4]);
        run(shop, 200, 7000);
        assert_shedding_ends(shop, ROUND_TRIPS_MS[i % 4]);
    }
}

static void an_invalid_call_does_not_show_what_a_commit_takes(void **state)
{
    struct shop *shop = distant_shop(state, 180);
    shop->round_trip_ms = 600;
    run(shop, 40, 7000);
    assert_true(shop->refused > 0);
    shop->round_trip_ms = 180;
    for (unsigned i = 0; i < 1000; i++) {
        if (shedder_admit(&shop->shedder, 0, shop->now_ms)) {
            shedder_finish(&shop->shedder, SHEDDER_REJECTED, 0, shop->now_ms);
        }
        run(shop, 40, 12);
    }
    assert_true(shop->shedder.sheds_until_ms <= shop->now_ms);
}

static void a_lull_does_not_lower_the_capacity(void **state)
{
    struct shop *shop = *state;
    run(shop, 200, 5000);
    run(shop, 1, 1500);
    shop->refused = 0;
    arrive(shop, 100);
    assert_int_equal(shop->refused, 0);
    arrive(shop, 1000);
    assert_in_range(shop->refused, 700, 1000);
}

static void only_shedding_refuses_a_call_that_was_read_late(void **state)
{
    struct shop *shop = *state;
    struct shedder healthy = {0};
    assert_true(shedder_admit(&healthy, PATIENCE_MS, START_MS));
    run(shop, 200, 5000);
    run(shop, 0, 500);
    assert_false(shedder_admit(&shop->shedder, PATIENCE_MS / 5, shop->now_ms));
    assert_true(shedder_admit(&shop->shedder, PATIENCE_MS / 10, shop->now_ms));
}

static void a_pause_is_not_shed(void **state)
{
    struct shop *shop = *state;
    for (unsigned pause_ms = 250; pause_ms <= 3000; pause_ms += 250) {
        run(shop, 80, 8000);
        shop->is_paused = true;
        run(shop, 80, pause_ms);
        shop->is_paused = false;
    }
    run(shop, 80, 8000);
    assert_true(shop->timed_out > 1000);
    assert_int_equal(shop->refused, 0);
}

static void a_burst_is_not_shed(void **state)
{
    struct shop *shop = *state;
    for (unsigned burst_ms = 1; burst_ms <= 1000; burst_ms *= 3) {
        run(shop, 50, 5000);
        run(shop, 300000 / burst_ms, burst_ms);
    }
    run(shop, 50, 5000);
    assert_true(shop->timed_out > 1000);
    assert_int_equal(shop->refused, 0);
}

static void a_patient_job_is_not_shed(void **state)
{
    struct shop *shop = *state;
    shop->patience_ms = 60000;
    run(shop, 300, 20000);
    assert_int_equal(shop->refused, 0);
}

/* Each 10 ms, ends some calls that have waited for `waited_ms`, and answers others. */
static bool leads_to_shedding(enum shedder_outcome outcome, uint64_t waited_ms, unsigned ended,
                              unsigned answered)
{
    struct shedder shedder = {0};
    for (uint64_t now_ms = START_MS; now_ms < START_MS + 10000; now_ms += 10) {
        for (unsigned i = 0; i < ended + answered; i++) {
            if (!shedder_admit(&shedder, waited_ms, now_ms)) {
                return true;
            }
            shedder_finish(&shedder, i < ended ? outcome : SHEDDER_ANSWERED, waited_ms, now_ms);
        }
    }
    return false;
}

static void only_a_majority_of_slow_timeouts_counts(void **state)
{
    (void)state;
    assert_true(leads_to_shedding(SHEDDER_TIMED_OUT, 500, 21, 19));
    assert_false(leads_to_shedding(SHEDDER_TIMED_OUT, 500, 19, 21));
    assert_false(leads_to_shedding(SHEDDER_TIMED_OUT, 150, 21, 19));
    assert_false(leads_to_shedding(SHEDDER_FAILED, 500, 21, 19));
}

static void calls_that_were_never_read_in_time_count(void **state)
{
    struct shop *shop = *state;
    for (unsigned i = 0; i <= SHED_PAUSE_PROOF_MS; i++) {
        shedder_count_missed(&shop->shedder, PATIENCE_MS, ++shop->now_ms);
    }
    assert_false(shedder_admit(&shop->shedder, PATIENCE_MS / 2, shop->now_ms));
}

static void callers_never_share_an_entry(void **state)
{
    (void)state;
    struct shedder *table = memory_zalloc(SHEDDERS * sizeof *table);
    struct shedder *first = shedder_find(table, 5, START_MS);
    assert_true(shedder_admit(first, 0, START_MS));
    uint64_t key = 5 + SHEDDERS;
    for (struct shedder *other; (other = shedder_find(table, key, START_MS)) != NULL;
         key += SHEDDERS) {
        assert_int_equal(other->in_flight, 0);
        assert_true(shedder_admit(other, 0, START_MS));
        shedder_finish(other, SHEDDER_ANSWERED, 0, START_MS);
    }
    struct shedder *reused = shedder_find(table, key, START_MS + SHED_MEMORY_MS);
    assert_non_null(reused);
    assert_ptr_not_equal(reused, first);
    assert_ptr_equal(shedder_find(table, 5, START_MS + SHED_MEMORY_MS), first);
    free(table);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, open_shop, close_shop)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(twice_capacity_is_shed),
        TEST(ten_times_capacity_is_shed),
        TEST(a_slight_overload_is_shed),
        TEST(an_overload_that_begins_in_a_pause_is_shed_later),
        TEST(a_short_stall_does_not_delay_shedding),
        TEST(shedding_ends_with_the_overload),
        TEST(a_long_overload_has_no_timeouts),
        TEST(many_callers_with_slow_commits_stay_within_their_timeout),
        TEST(shedding_ends_after_the_links_recover),
        TEST(shedding_ends_after_an_overload_of_distant_nodes),
        TEST(an_invalid_call_does_not_show_what_a_commit_takes),
        TEST(a_lull_does_not_lower_the_capacity),
        TEST(only_shedding_refuses_a_call_that_was_read_late),
        TEST(a_pause_is_not_shed),
        TEST(a_burst_is_not_shed),
        TEST(a_patient_job_is_not_shed),
        cmocka_unit_test(only_a_majority_of_slow_timeouts_counts),
        TEST(calls_that_were_never_read_in_time_count),
        cmocka_unit_test(callers_never_share_an_entry),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
