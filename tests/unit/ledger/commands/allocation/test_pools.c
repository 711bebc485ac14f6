/* test_pools.c - pools, and the nearest warehouse. */
#include "fixture.h"

#include <stdio.h>

#include "commands/allocation/position.h"
#include "state.h"

static const struct fixture_case cases[] = {
    {"an order is placed in the first warehouse of the pool that has it",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "set A@3 4 => OK 4/0 v1\n"
     "pool p 2,3,1 => OK\n"
     "reserve o A=2 pool=p => OK ACTIVE placed A@2=2\n"
     "sell p A=7 pool=p split-lines => OK DEDUCTED placed A=2 A@2=1 A@3=4\n"},
    {"overlapping pools never oversell",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "set A@3 4 => OK 4/0 v1\n"
     "pool north 1,2 => OK\n"
     "pool south 2,3 => OK\n"
     "reserve o A=5 pool=north split-lines => OK ACTIVE placed A=2 A@2=3\n"
     "reserve p A=7 pool=south fill=units => OK ACTIVE placed A@3=4\n"},
    {"near sorts by distance, and puts warehouses without a position last",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "set A@3 4 => OK 4/0 v1\n"
     "put 2 position=48.137,11.575 => OK\n"
     "put 3 position=53.551,9.994 => OK\n"
     "pool p 1,2,3 => OK\n"
     "sell berlin A=1 pool=p near=52.52,13.405 => OK DEDUCTED placed A@3=1\n"
     "sell vienna A=1 sources=1,2,3 near=48.208,16.373 => OK DEDUCTED placed A@2=1\n"
     "sell all A=6 pool=p near=52.52,13.405 split-lines => OK DEDUCTED placed A=1 A@2=2 A@3=3\n"},
    {"distances cross the date line and the poles",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "set A@3 4 => OK 4/0 v1\n"
     "put 1 position=-17,170 => OK\n"
     "put 2 position=-17,-179 => OK\n"
     "pool p 1,2 => OK\n"
     "sell fiji A=1 pool=p near=-17,179 => OK DEDUCTED placed A@2=1\n"
     "put 1 position=85,0 => OK\n"
     "put 2 position=89,180 => OK\n"
     "sell pole A=1 pool=p near=89,0 => OK DEDUCTED placed A@2=1\n"},
    {"a retry survives an edit of the pool, and its removal",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "set A@3 4 => OK 4/0 v1\n"
     "pool p 2 => OK\n"
     "reserve o A=1 pool=p id=r => OK ACTIVE placed A@2=1\n"
     "pool p 3 => OK\n"
     "reserve o A=1 pool=p id=r => OK replayed ACTIVE placed A@2=1\n"
     "drop-pool p => OK existed\n"
     "reserve o A=1 pool=p id=r => OK replayed ACTIVE placed A@2=1\n"
     "reserve q A=1 pool=p => WAREHOUSE_NOT_FOUND\n"},
    {"a pool skips units that a quota protects",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "set A@3 4 => OK 4/0 v1\n"
     "quota A@2 3 channel=app => OK 3/0 v1\n"
     "pool p 2,3 => OK\n"
     "sell o A=1 pool=p => OK DEDUCTED placed A@3=1\n"
     "sell p A=1 pool=p channel=app => OK DEDUCTED placed A@2=1\n"},
    {"invalid pools and positions change nothing",
     "set A@1 2 => OK 2/0 v1\n"
     "set A@2 3 => OK 3/0 v1\n"
     "set A@3 4 => OK 4/0 v1\n"
     "pool p 1,2,1 => MALFORMED_COMMAND\n"
     "pool p 1,2 => OK\n"
     "put 1 position=90.1,0 => MALFORMED_COMMAND\n"
     "put 1 position=0,180.000001 => MALFORMED_COMMAND\n"
     "put 1 position=52,5,13,4 => MALFORMED_COMMAND\n"
     "put 1 position=99999999999999999999999,0 => MALFORMED_COMMAND\n"
     "sell o A=1 near=1,1 => MALFORMED_COMMAND\n"
     "sell o A=1 pool=p near=Berlin => MALFORMED_COMMAND\n"
     "sell o A=1 pool=p sources=1 => MALFORMED_COMMAND\n"
     "sell o A=1 pool=p no-id => MALFORMED_COMMAND\n"
     "warehouse 1 => absent\n"},
};

static void keep_result(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)position;
    *(struct ledger_result *)context = *result;
}

/* Orders one unit of each of `count` SKUs, which only the farthest warehouse has. */
static enum ledger_verdict order_from_pool(struct fixture *fixture, uint32_t count)
{
    static const char skus[] = "ABCDEFGHIJKLMNOP";
    struct ledger_line lines[sizeof skus];
    struct ledger_result result;
    for (uint32_t i = 0; i < count; i++) {
        lines[i] = (struct ledger_line){bytes_of(&skus[i], 1), 0, 1};
    }
    fixture_apply(fixture,
                  &(struct ledger_command){.kind = LEDGER_RESERVE,
                                           .request_id = TEXT("r"),
                                           .order_id = TEXT("o"),
                                           .lines = lines,
                                           .line_count = count,
                                           .pool = TEXT("all"),
                                           .near = TEXT("0,0")},
                  keep_result, &result);
    return result.verdict;
}

static void the_largest_order_through_the_largest_pool_fits_an_entry(void **state)
{
    enum { LINES = LIMIT_POOL_LOOKUPS / LIMIT_POOL_WAREHOUSES };
    struct fixture fixture;
    struct buffer warehouses = {0};
    char step[100];
    (void)state;
    fixture_open(&fixture);
    for (uint32_t warehouse = LIMIT_POOL_WAREHOUSES; warehouse >= 1; warehouse--) {
        snprintf(step, sizeof step, "put %u position=0,0.%03u => OK", warehouse, warehouse);
        fixture_run(&fixture, step);
        write_u32(&warehouses, warehouse);
    }
    for (int i = 0; i < LINES; i++) {
        snprintf(step, sizeof step, "set %c@%d 1 => OK 1/0 v1", 'A' + i, LIMIT_POOL_WAREHOUSES);
        fixture_run(&fixture, step);
    }
    fixture_apply(&fixture,
                  &(struct ledger_command){.kind = LEDGER_PUT_POOL,
                                           .request_id = TEXT("pool"),
                                           .pool = TEXT("all"),
                                           .warehouses = buffer_bytes(&warehouses)},
                  NULL, NULL);
    assert_int_equal(order_from_pool(&fixture, LINES + 1), LEDGER_LIMIT_EXCEEDED);
    assert_int_equal(order_from_pool(&fixture, LINES), LEDGER_OK);
    assert_in_range(fixture.ledger->touched, LIMIT_POOL_LOOKUPS, LIMIT_ENTRY_LINES);
    buffer_free(&warehouses);
    fixture_close(&fixture);
}

static int64_t distance(const char *from, const char *to)
{
    struct position a;
    struct position b;
    assert_true(position_parse(bytes_of_string(from), &a));
    assert_true(position_parse(bytes_of_string(to), &b));
    return position_distance(a, b);
}

/* On the unit sphere, the square of the straight distance is 2 - 2 cos(angle). */
static void distances_are_those_of_a_sphere(void **state)
{
    const int64_t one = INT64_C(1) << 60;
    const int64_t tolerance = one / 10000000;
    (void)state;
    assert_in_range(distance("0,0", "60,0"), one - tolerance, one + tolerance);
    assert_in_range(distance("0,-170", "0,130"), one - tolerance, one + tolerance);
    assert_in_range(distance("45,10", "45,-170"), 2 * one - tolerance, 2 * one + tolerance);
    assert_in_range(distance("90,0", "-90,77"), 4 * one - tolerance, 4 * one + tolerance);
    assert_true(distance("52.52, 13.405", "52.52,13.40502") <
                distance("52.52,13.405", "52.52,13.40504"));
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(the_largest_order_through_the_largest_pool_fits_an_entry),
        cmocka_unit_test(distances_are_those_of_a_sphere)};
    return fixture_run_cases("pools", cases, sizeof cases / sizeof cases[0], others,
                             sizeof others / sizeof others[0]);
}
