/*
 * test_mode.h - tells the gate from the full test run, and chooses seeds
 * (docs/internals/testing.md).
 */
#ifndef TESTS_TEST_MODE_H
#define TESTS_TEST_MODE_H

#include "cmocka_test.h"

#include <stdlib.h>
#include <string.h>

/* Returns true under ./dev test --full. */
static inline bool test_is_full(void)
{
    const char *value = getenv("HOLDFAST_TEST_FULL");
    return value != NULL && strcmp(value, "1") == 0;
}

/* Returns HOLDFAST_TEST_SEED and prints it if it is set, and otherwise the fixed default. */
static inline uint64_t test_seed(uint64_t fixed)
{
    const char *text = getenv("HOLDFAST_TEST_SEED");
    if (text == NULL || text[0] == '\0') {
        return fixed;
    }
    uint64_t seed = strtoull(text, NULL, 10);
    if (text[strspn(text, "0123456789")] != '\0' || seed > INT32_MAX) {
        fail_msg("HOLDFAST_TEST_SEED is \"%s\"; expected a decimal number below 2^31", text);
    }
    print_message("# HOLDFAST_TEST_SEED=%s\n", text);
    return seed;
}

/* Runs the cases as one group, because TAP allows only one plan. */
static inline int test_run_joined(const struct CMUnitTest *tests, size_t count,
                                  const struct CMUnitTest *more, size_t more_count,
                                  CMFixtureFunction setup, CMFixtureFunction teardown)
{
    struct CMUnitTest *all = calloc(count + more_count, sizeof *all);
    if (all == NULL) {
        return 1;
    }
    memcpy(all, tests, count * sizeof *all);
    memcpy(all + count, more, more_count * sizeof *all);
    int failed = _cmocka_run_group_tests("tests", all, count + more_count, setup, teardown);
    free(all);
    return failed;
}

/* Replaces cmocka_run_group_tests in a program that has cases whose subject is elapsed time. The
 * array `timing_tests` lists them, and only the full run includes them. */
#define RUN_WITH_TIMING_TESTS(tests, timing_tests, setup, teardown)                                \
    test_run_joined(tests, sizeof(tests) / sizeof((tests)[0]), timing_tests,                       \
                    test_is_full() ? sizeof(timing_tests) / sizeof((timing_tests)[0]) : 0, setup,  \
                    teardown)

#endif
