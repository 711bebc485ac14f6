/*
 * test_lot_budget.c - the lots of one command are bounded, but open orders and counts can always be
 * finished.
 */
#include "fixture.h"

#include <stdio.h>

#include "commands/stock/limits.h"
#include "script_answer.h"

enum {
    FITTING = LIMIT_LOADED_LOTS / LIMIT_LEVEL_LOTS,
    TOO_MANY = FITTING + 5,
    MAX_LEVELS = LIMIT_PINNED_LINES + 1
};

static char skus[MAX_LEVELS][16];
static struct ledger_line lines[MAX_LEVELS];

/* Runs a step for each of the SKUs S0000, S0001, ..., and gives each a line of one unit. */
static void for_each_sku(struct fixture *fixture, uint32_t count, const char *before,
                         const char *after)
{
    for (uint32_t i = 0; i < count; i++) {
        struct text step = {0};
        snprintf(skus[i], sizeof skus[i], "S%04u", i);
        lines[i] = (struct ledger_line){bytes_of_string(skus[i]), 1, 1};
        text_add(&step, "%s %s%s => OK ...", before, skus[i], after);
        fixture_run(fixture, step.data);
    }
}

static void take_verdict(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)position;
    *(enum ledger_verdict *)context = result->verdict;
}

static enum ledger_verdict send_order(struct fixture *fixture, enum ledger_command_kind kind,
                                      const char *order, uint32_t line_count,
                                      const char *expires_after)
{
    struct text id = {0};
    enum ledger_verdict verdict = LEDGER_VERDICT_UNSPECIFIED;
    text_add(&id, "wide-%" PRIu64, fixture->index);
    const struct ledger_command command = {.kind = kind,
                                           .request_id = bytes_of_string(id.data),
                                           .order_id = bytes_of_string(order),
                                           .lines = lines,
                                           .line_count = line_count,
                                           .expires_after = bytes_of_string(expires_after)};
    fixture_apply(fixture, &command, take_verdict, &verdict);
    return verdict;
}

static void an_order_that_has_outgrown_the_limit_is_told_what_to_do(void **state)
{
    (void)state;
    struct fixture fixture;
    struct ledger_result result;
    fixture_open(&fixture);
    for_each_sku(&fixture, TOO_MANY, "set", " 1 lot=K:1");
    assert_int_equal(send_order(&fixture, LEDGER_RESERVE, "grown", TOO_MANY, ""), LEDGER_OK);
    for_each_sku(&fixture, TOO_MANY, "adjust", " +127 lots=L:127");
    fixture_take(&fixture, "confirm grown", &result);
    assert_int_equal(result.verdict, LEDGER_LIMIT_EXCEEDED);
    assert_non_null(strstr(fixture.message, "first deduct, release or return some of its lines"));
    assert_int_equal(send_order(&fixture, LEDGER_DEDUCT, "grown", 10, ""), LEDGER_OK);
    fixture_run(&fixture, "confirm grown => OK ...\n");
    fixture_close(&fixture);
}

static void a_batch_of_orders_that_fit_alone_is_told_to_send_less(void **state)
{
    (void)state;
    struct fixture fixture;
    struct ledger_result result;
    fixture_open(&fixture);
    for_each_sku(&fixture, TOO_MANY, "set", " 128 lots=L:128");
    assert_int_equal(send_order(&fixture, LEDGER_RESERVE, "first", FITTING, ""), LEDGER_OK);
    fixture_run(&fixture, "reserve second S0314=1 S0315=1 => OK ...\n"
                          "& deduct second => BATCH_REFUSED\n"
                          "& deduct first => LIMIT_EXCEEDED ...\n");
    fixture_take(&fixture, "batch", &result);
    assert_int_equal(result.verdict, LEDGER_LIMIT_EXCEEDED);
    assert_non_null(strstr(fixture.message, "the stock levels of the request"));
    fixture_run(&fixture, "deduct first => OK ...\n");
    fixture_close(&fixture);
}

static void only_new_work_is_refused(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open_first(&fixture);
    fixture_run(&fixture, "raise 5 => OK\n");
    for_each_sku(&fixture, TOO_MANY, "set", " 128 lots=L:128:30d");
    assert_int_equal(send_order(&fixture, LEDGER_RESERVE, "shipped", TOO_MANY, ""), LEDGER_OK);
    assert_int_equal(send_order(&fixture, LEDGER_RESERVE, "released", TOO_MANY, "2001-01-01"),
                     LEDGER_OK);
    assert_int_equal(send_order(&fixture, LEDGER_RESERVE, "expired", TOO_MANY, "2001-01-01"),
                     LEDGER_OK);
    fixture_run(&fixture, "raise 6 => OK\n");
    assert_int_equal(send_order(&fixture, LEDGER_RESERVE, "new", TOO_MANY, ""),
                     LEDGER_LIMIT_EXCEEDED);
    fixture_run(&fixture, "deduct shipped => LIMIT_EXCEEDED ACTIVE\n"
                          "stock S0000 => 128/3 v1\n"
                          "release released => OK RELEASED existed\n");
    assert_int_equal(send_order(&fixture, LEDGER_DEDUCT, "shipped", FITTING, ""), LEDGER_OK);
    fixture_run(&fixture, "deduct shipped => OK DEDUCTED ...\n"
                          "reserve next S0000=1 => OK ...\n"
                          "wait 1h\n"
                          "tick\n"
                          "stock S0000 => 127/1 v2\n"
                          "tick\n"
                          "stock S0000 => 127/0 v2\n");
    fixture_close(&fixture);
}

static void a_count_is_posted_in_pages(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    for_each_sku(&fixture, 160, "set", " 128");
    fixture_run(&fixture, "open c => OK ...\n");
    for_each_sku(&fixture, 160, "submit c", "=128 lots=L:128");
    fixture_run(&fixture, "post c => OK 160/160/154 ...\n"
                          "post c => OK 160/160/160 ...\n");
    fixture_close(&fixture);
}

static void pinned_lines_are_limited(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    for_each_sku(&fixture, MAX_LEVELS, "set", " 1 lot=L:1:30d");
    assert_int_equal(send_order(&fixture, LEDGER_RESERVE, "o", MAX_LEVELS, "2001-01-01"),
                     LEDGER_LIMIT_EXCEEDED);
    assert_int_equal(send_order(&fixture, LEDGER_RESERVE, "o", LIMIT_PINNED_LINES, "2001-01-01"),
                     LEDGER_OK);
    fixture_close(&fixture);
}

static void an_order_ships_although_its_record_is_full(void **state)
{
    (void)state;
    enum { LINES = 40 };
    struct fixture fixture;
    struct text stock = {0};
    struct text named_return = {0};
    text_add(&stock, " 128 lots=%061d:128", 1);
    text_add(&named_return, "return o S0039=1 lot=%061d000 => OK ...", 1);
    fixture_open(&fixture);
    for_each_sku(&fixture, LINES, "set", stock.data);
    for_each_sku(&fixture, LINES, "reserve o add", "=128");
    for_each_sku(&fixture, LINES, "deduct o", "=128");
    fixture_run(&fixture, "lot-history S0039 => SET{128 lots} DEDUCT{128 lots}\n"
                          "return o S0000=1 => OK ...\n"
                          "return o S0039=1 => LOT_REQUIRED ...\n"
                          "cancel o => LOT_REQUIRED ...\n"
                          "return o S0039=1 as=inspection => OK ...\n");
    fixture_run(&fixture, named_return.data);
    fixture_close(&fixture);
}

static void a_future_command_is_guarded(void **state)
{
    (void)state;
    const struct ledger_command future = {.kind = LEDGER_FIRST_INTERNAL_KIND - 1};
    struct fixture fixture;
    assert_null(ledger_command_row(future.kind));
    fixture_open(&fixture);
    assert_false(ledger_may_exceed_limits(fixture.ledger, &future));
    fixture_run(&fixture, "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n");
    assert_true(ledger_may_exceed_limits(fixture.ledger, &future));
    fixture_close(&fixture);
}

static const struct fixture_case cases[] = {
    {"a line ships although its list of lots is full", "set A 300 => OK ...\n"
                                                       "reserve o A=300 => OK ...\n"
                                                       "deduct o A=128 lots=K:128 force => OK ...\n"
                                                       "deduct o A=128 lots=L:128 force => OK ...\n"
                                                       "set A 44 lot=M:44 => OK ...\n"
                                                       "deduct o => OK DEDUCTED {M=-44?}\n"
                                                       "return o A=1 => LOT_REQUIRED ...\n"
                                                       "return o A=1 lot=M => OK DEDUCTED {M=1}\n"},
};

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(an_order_that_has_outgrown_the_limit_is_told_what_to_do),
        cmocka_unit_test(a_batch_of_orders_that_fit_alone_is_told_to_send_less),
        cmocka_unit_test(only_new_work_is_refused),
        cmocka_unit_test(a_count_is_posted_in_pages),
        cmocka_unit_test(pinned_lines_are_limited),
        cmocka_unit_test(an_order_ships_although_its_record_is_full),
        cmocka_unit_test(a_future_command_is_guarded),
    };
    return fixture_run_cases("ledger/lot_budget", cases, sizeof cases / sizeof *cases, others,
                             sizeof others / sizeof *others);
}
