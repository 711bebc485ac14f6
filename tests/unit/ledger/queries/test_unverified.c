/*
 * test_unverified.c - which stock levels are unverified, and which are on the date check.
 */
#include "fixture.h"

#include "ledger/unverified.h"
#include "script_answer.h"

/* L1 expires after 10 days, and L2 after 20. */
#define TWO_LOTS                                                                                   \
    "set A 20 lot=L1:10:10d lot=L2:10:20d => OK ...\n"                                             \
    "wait 1h\n"
#define GUESSED                                                                                    \
    TWO_LOTS "sell guess A=10 => OK ...\n"                                                         \
             "wait 1h\n"
#define COUNT(line)                                                                                \
    "open c => OK ...\n"                                                                           \
    "submit c " line " => OK ...\n"                                                                \
    "post c => OK ...\n"                                                                           \
    "wait 1h\n"

static const struct fixture_case cases[] = {
    {"scans, holds and marks leave a stock level verified",
     TWO_LOTS "sell o A=2 lot=L2 => OK ...\n"
              "return o => OK ...\n"
              "reserve r A=1 => OK ...\n"
              "mark A 2 as=inspection => OK ...\n"
              "mark A 2 from=inspection as=sellable => OK ...\n"
              "transfer 2 A=3 lot=L1 => OK ...\n"
              "unverified => none\n"},
    {"a guess spreads to the destination of a transfer or return",
     TWO_LOTS "transfer 2 A=10 => OK ...\n"
              "sell o A=1 => OK ...\n"
              "set A@3 0 => OK ...\n"
              "return o into=3 => OK ...\n"
              "block A L2 => OK ...\n"
              "unverified => A@1:0:unscanned A@2:10:unscanned A@3:0:unscanned\n"},
    {"units without a lot count only if their SKU has lots",
     TWO_LOTS "set A@2 4 => OK ...\n"
              "set B 4 => OK ...\n"
              "set A 19 => OK ...\n"
              "unverified => A@1:19:unassigned A@2:4:unassigned\n"},
    {"a count by lot verifies, and a set or another count does not", GUESSED
     "set A 10 lot=L1:6 lot=L2:4 => OK ...\n"
     "wait 1h\n"
     "open d => OK ...\n"
     "submit d A=10 => OK ...\n"
     "post d => OK ...\n"
     "unverified => A@1:10:unscanned\n" COUNT("A=10 lot=L1:6 lot=L2:4") "unverified => none\n"},
    {"a late sale counts when it occurred",
     GUESSED COUNT("A=9 lot=L2:9") "sell before A=1 occurred=-90m => OK ...\n"
                                   "unverified => none\n"
                                   "sell after A=1 occurred=-30m => OK ...\n"
                                   "unverified => A@1:8:unscanned\n"},
    {"a sale during a count is not counted",
     TWO_LOTS "open c => OK ...\n"
              "submit c A=20 lot=L1:10 lot=L2:10 => OK ...\n"
              "sell o A=1 => OK ...\n"
              "wait 1m\n"
              "post c => OK ...\n"
              "unverified => A@1:19:unscanned\n"},
    {"an empty shelf verifies, unless a late delivery shows that it was not empty",
     GUESSED "sell rest A=10 => OK ...\n"
             "unverified => none\n"
             "wait 1h\n"
             "adjust A +5 lot=L2 => OK ...\n"
             "unverified => none\n"
             "adjust A +1 lot=L2 occurred=-90m => OK ...\n"
             "unverified => A@1:6:unscanned\n"},
    {"a late sale can show that the shelf was empty",
     GUESSED "adjust A +5 lot=L3:5:30d => OK ...\n"
             "wait 1h\n"
             "sell rest A=10 lot=L2 occurred=-90m => OK ...\n"
             "unverified => none\n"},
    {"a correction does not hide a late delivery",
     GUESSED "sell rest A=10 => OK ...\n"
             "wait 1h\n"
             "set A 5 lot=L2:5 => OK ...\n"
             "wait 1h\n"
             "adjust A +5 lot=L2 occurred=-150m => OK ...\n"
             "unverified => A@1:5:unscanned\n"},
    {"a set to 0 does not verify", GUESSED "set A 0 by-lot => OK ...\n"
                                           "wait 1h\n"
                                           "adjust A +5 lot=L2 => OK ...\n"
                                           "unverified => A@1:5:unscanned\n"},
    {"a shelf is not empty while a wrong guess leaves units in a lot",
     GUESSED "sell o A=10 lot=L1 => OK ...\n"
             "wait 1h\n"
             "return o => OK ...\n"
             "lots A => L2=10\n"
             "unverified => A@1:10:unscanned\n"},
    {"a shelf is not empty while a late sale leaves units without their lot",
     "set A 5 => OK ...\n"
     "lot A L1 expires=1d => OK\n"
     "wait 2d\n"
     "adjust A +8 lot=L1 => OK ...\n"
     "sell o A=5 lot=L1 force occurred=-36h => OK ...\n"
     "lots A => L1=3 unassigned=5\n"
     "date-check => A@1:5:unassigned:2001-09-10\n"},
    {"totals that rise and fall show unreported movements",
     TWO_LOTS "set A 30 as-of=-2m import=i => OK ...\n"
              "set A 20 as-of=-1m import=j => OK ...\n"
              "unverified => A@1:20:unscanned\n"},
    {"a late scan or an undo explains a total",
     TWO_LOTS "set A 17 as-of=-20m import=i => OK ...\n"
              "sell o A=3 lot=L1 occurred=-30m => OK ...\n"
              "unverified => none\n"
              "set A 99 as-of=-1m import=j => OK ...\n"
              "undo j => OK ...\n"
              "unverified => none\n"},
    {"a late scan explains only its own units",
     TWO_LOTS "set A 29 as-of=-2m import=i => OK ...\n"
              "set A 19 as-of=-1m import=j => OK ...\n"
              "sell o A=1 lot=L1 occurred=-30m => OK ...\n"
              "lots A => L1=9 L2=10\n"
              "unverified => A@1:19:unscanned\n"},
    {"a late scan explains only the next total",
     TWO_LOTS "set A 17 as-of=-20m import=i => OK ...\n"
              "set A 20 as-of=-10m import=j => OK ...\n"
              "sell o A=3 lot=L1 occurred=-30m => OK ...\n"
              "adjust A +3 lot=L2 occurred=-25m => OK ...\n"
              "unverified => A@1:20:unscanned\n"},
    {"a feed by lot that clears a deficit leaves a stock level verified",
     TWO_LOTS "sell o A=11 lot=L1 force occurred=-20m => OK ...\n"
              "set A 10 lot=L2:10 as-of=-10m import=i => OK ...\n"
              "adjust A +1 lot=L1 occurred=-30m => OK ...\n"
              "unverified => none\n"},
    {"late scans explain several totals", TWO_LOTS "set A 17 as-of=-20m import=i => OK ...\n"
                                                   "set A 20 as-of=-10m import=j => OK ...\n"
                                                   "sell o A=3 lot=L1 occurred=-30m => OK ...\n"
                                                   "adjust A +3 lot=L2 occurred=-15m => OK ...\n"
                                                   "unverified => none\n"},
    {"the date check doubts that expired units left, until the next count",
     "set A 6 lot=L1:6:10d => OK ...\n"
     "wait 11d\n"
     "open c => OK ...\n"
     "submit c A=6 lot=L1:6 => OK ...\n"
     "post c => OK ...\n"
     "wait 1h\n"
     "sell o A=5 force => OK ...\n"
     "adjust A +5 lot=L2:5:20d => OK ...\n"
     "date-check => A@1:5:unscanned:2001-09-19\n"
     "wait 1h\n"
     "open d => OK ...\n"
     "submit d A=6 lot=L1:1 lot=L2:5 => OK ...\n"
     "post d => OK ...\n"
     "sell p A=1 => OK ...\n"
     "date-check => none\n"},
    {"the date check doubts a sale of expired units that leaves a shortfall",
     "set A 0 => OK ...\n"
     "lot A L1 expires=1d => OK\n"
     "wait 2d\n"
     "adjust A +6 lot=L1 => OK ...\n"
     "wait 1h\n"
     "sell o A=8 force => OK ...\n"
     "wait 1h\n"
     "adjust A +8 lot=L2:8:20d occurred=-90m => OK ...\n"
     "date-check => A@1:6:unscanned:2001-09-10\n"},
    {"the date check has one visit for each date",
     GUESSED "date-check => none\n"
             "wait 10d\n"
             "date-check => A@1:10:unscanned:2001-09-19\n" COUNT(
                 "A=10 lot=L1:6 lot=L2:4") "sell o A=1 => OK ...\n"
                                           "adjust A +5 lot=L3:5:30d => OK ...\n"
                                           "wait 9d\n"
                                           "date-check => none\n"
                                           "wait 1d\n"
                                           "date-check => A@1:5:unscanned:2001-09-29\n"},
    {"the date check uses each warehouse's minimum shelf life",
     GUESSED "transfer 2 A=4 => OK ...\n"
             "policy A@2 shelf-life=3d => OK ...\n"
             "wait 7d\n"
             "date-check => A@2:4:unscanned:2001-09-19\n"},
    {"the date check leaves out shelves without sellable units, or that were empty since",
     GUESSED "wait 11d\n"
             "set A@2 3 => OK ...\n"
             "mark A 10 as=inspection => OK ...\n"
             "unverified => A@1:0:unscanned A@2:3:unassigned\n"
             "date-check => none\n"},
};

static void fill_history(struct fixture *fixture, int rows)
{
    for (int i = 0; i < rows; i++) {
        fixture_run(fixture, "adjust A +1 lot=L2 => OK ...\n"
                             "wait 1ms\n");
    }
}

static void a_long_history_is_unverified_until_a_count(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 1 lot=L2:1:20d => OK ...\n");
    fill_history(&fixture, LIMIT_VERIFIED_ROWS - 1);
    fixture_run(&fixture, "unverified => none\n");
    fill_history(&fixture, 1);
    fixture_run(&fixture, "unverified => A@1:10001:no-history\n" COUNT(
                              "A=10001 lot=L2:10001") "unverified => none\n");
    fixture_close(&fixture);
}

static void a_purged_history_is_unverified_until_a_count(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, "settings history_retention=30d => OK\n"
                          "set A 5 lot=K:5 => OK ...\n"
                          "set B 5 lot=K:5 => OK ...\n"
                          "wait 1h\n"
                          "sell o B=5 => OK ...\n");
    for (int i = 0; i < 300; i++) { /* the history is purged in whole records of the change feed */
        fixture_run(&fixture, "set OTHER 1 => OK ...\n"
                              "set OTHER 2 => OK ...\n");
    }
    fixture_run(&fixture,
                "wait 40d\n"
                "tick\n"
                "tick\n"
                "adjust B +5 lot=K => OK ...\n"
                "set C 5 lot=K:5 => OK ...\n"
                "unverified => A@1:5:no-history\n" COUNT("A=5 lot=K:5") "unverified => none\n");
    fixture_close(&fixture);
}

struct listing {
    uint32_t count;
    struct text last;
};

static bool expect_next(void *context, const struct unverified_level *level, struct bytes cursor)
{
    struct listing *listing = context;
    struct text key = {0};
    (void)cursor;
    text_add(&key, "%.*s@%04u", (int)level->key.sku.len, (const char *)level->key.sku.data,
             level->key.warehouse);
    assert_true(strcmp(listing->last.data, key.data) < 0);
    listing->last = key;
    listing->count++;
    return true;
}

/* Returns the number of pages. */
static uint32_t expect_levels(struct fixture *fixture, struct unverified_filter filter,
                              uint32_t count)
{
    struct listing listing = {0};
    struct buffer cursor = {0};
    struct error error;
    uint32_t pages = 0;
    do {
        struct buffer next = {0};
        assert_true(ledger_list_unverified(fixture->ledger, &filter, buffer_bytes(&cursor),
                                           expect_next, &listing, &next, &error));
        buffer_free(&cursor);
        cursor = next;
        pages++;
    } while (cursor.len != 0);
    buffer_free(&cursor);
    assert_int_equal(listing.count, count);
    return pages;
}

static void pages_are_bounded_and_omit_nothing(void **state)
{
    (void)state;
    struct fixture fixture;
    struct buffer next = {0};
    struct error error;
    fixture_open(&fixture);
    for (int i = 0; i < 900; i++) {
        struct text steps = {0};
        text_add(&steps, "set S%03d 2 lot=K:1 => OK ...\n", i);
        text_add(&steps, "set S450@%d 1 => OK ...\n", i + 2);
        fixture_run(&fixture, steps.data);
    }
    assert_true(expect_levels(&fixture, (struct unverified_filter){0}, 1800) > 3);
    expect_levels(&fixture, (struct unverified_filter){.is_date_check = true}, 0);
    expect_levels(&fixture, (struct unverified_filter){.levels.warehouse = 1}, 900);
    expect_levels(&fixture, (struct unverified_filter){.levels.warehouse = 7}, 1);
    expect_levels(&fixture, (struct unverified_filter){.levels.sku = BYTES_LITERAL("S450")}, 901);
    expect_levels(&fixture, (struct unverified_filter){.levels.sku = BYTES_LITERAL("S45")}, 0);
    expect_levels(&fixture, (struct unverified_filter){.levels.sku_prefix = BYTES_LITERAL("S45")},
                  910);
    assert_false(ledger_list_unverified(fixture.ledger, &(struct unverified_filter){0},
                                        BYTES_LITERAL("Sx"), expect_next, NULL, &next, &error));
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(a_long_history_is_unverified_until_a_count),
        cmocka_unit_test(a_purged_history_is_unverified_until_a_count),
        cmocka_unit_test(pages_are_bounded_and_omit_nothing),
    };
    return fixture_run_cases("ledger/unverified", cases, sizeof cases / sizeof *cases, others,
                             sizeof others / sizeof *others);
}
