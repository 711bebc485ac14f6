/* Hot SKUs are found among many others, and only they. */
#include "cmocka_test.h"

#include <stdio.h>

#include "telemetry/hot_skus.h"

static void add(struct hot_skus *hot, const char *kind, unsigned number)
{
    char sku[32];
    int len = snprintf(sku, sizeof sku, "%s-%u", kind, number);
    hot_skus_add(hot, bytes_of(sku, (size_t)len));
}

static struct hot_skus *open_window(void)
{
    struct hot_skus *hot = hot_skus_new();
    hot_skus_upkeep(hot, HOT_SKUS_WINDOW_MS);
    return hot;
}

/* A dozen get a tenth of all orders between them; a hundred thousand others the rest. */
static void the_hottest_are_found_among_many(void **state)
{
    const struct hot_sku *found;
    struct hot_skus *hot = open_window();
    (void)state;
    for (unsigned i = 0; i < 100000; i++) {
        add(hot, "cold", i);
        for (unsigned j = 0; i % 100 == 0 && j < 12; j++) {
            for (unsigned k = 0; k <= j; k++) {
                add(hot, "hot", j);
            }
        }
    }
    assert_int_equal(hot_skus_get(hot, &found), 0); /* the minute is not over */
    hot_skus_upkeep(hot, 2 * HOT_SKUS_WINDOW_MS - 1);
    assert_int_equal(hot_skus_get(hot, &found), 0);
    hot_skus_upkeep(hot, 2 * HOT_SKUS_WINDOW_MS);
    assert_int_equal(hot_skus_get(hot, &found), HOT_SKUS);
    for (unsigned i = 0; i < 5; i++) { /* these lie clearly before the others */
        char expected[32];
        snprintf(expected, sizeof expected, "hot-%u", 11 - i);
        assert_string_equal(found[i].sku, expected);
        assert_in_range(found[i].orders, 1000 * (11 - i), 1000 * (12 - i));
    }
    hot_skus_free(hot);
}

static void nobody_is_made_hot(void **state)
{
    const struct hot_sku *found;
    struct hot_skus *hot = open_window();
    (void)state;
    for (unsigned i = 0; i < 100000; i++) {
        add(hot, "cold", i);
    }
    hot_skus_upkeep(hot, 2 * HOT_SKUS_WINDOW_MS);
    assert_int_equal(hot_skus_get(hot, &found), 0);
    hot_skus_free(hot);
}

static void each_minute_begins_anew(void **state)
{
    const struct hot_sku *found;
    struct hot_skus *hot = open_window();
    (void)state;
    for (unsigned i = 0; i < HOT_SKU_MIN_ORDERS; i++) {
        add(hot, "a", 1);
        if (i > 0) {
            add(hot, "b", 1);
        }
    }
    hot_skus_upkeep(hot, 2 * HOT_SKUS_WINDOW_MS);
    assert_int_equal(hot_skus_get(hot, &found), 1);
    assert_string_equal(found[0].sku, "a-1");
    assert_int_equal(found[0].orders, HOT_SKU_MIN_ORDERS);
    add(hot, "a", 1);
    hot_skus_upkeep(hot, 3 * HOT_SKUS_WINDOW_MS);
    assert_int_equal(hot_skus_get(hot, &found), 0);
    hot_skus_free(hot);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_hottest_are_found_among_many),
        cmocka_unit_test(nobody_is_made_hot),
        cmocka_unit_test(each_minute_begins_anew),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
