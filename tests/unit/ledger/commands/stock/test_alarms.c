/*
 * test_alarms.c - a stock that becomes low says so once, as a row after what made it low, and once
 * when it is not any more: in the order of all changes, with the numbers of that moment. The same
 * when orders hold more than is there.
 */
#include "fixture.h"

#include <inttypes.h>
#include <stdio.h>

struct told {
    struct buffer text;
};

static const char *const names[] = {[HISTORY_LOW_STOCK] = "LOW",
                                    [HISTORY_RECOVERED] = "RECOVERED",
                                    [HISTORY_OVERCOMMITTED] = "OVERCOMMITTED",
                                    [HISTORY_MADE_GOOD] = "MADE_GOOD"};

static bool tell(void *context, struct bytes sku, uint32_t warehouse,
                 const struct history_record *row)
{
    struct told *told = context;
    (void)warehouse;
    if (history_op_is_alarm(row->op)) {
        assert_int_equal(row->on_hand_after, row->on_hand_before);
        assert_int_equal(row->reserved_after, row->reserved_before);
        buffer_printf(&told->text,
                      "%s %.*s %" PRId64 "-%" PRId64 "-%" PRId64 "<=%" PRId64 " %.*s| ",
                      names[row->op], (int)sku.len, (const char *)sku.data, row->on_hand_after,
                      row->reserved_after, row->safety_stock, row->low_stock_threshold,
                      (int)row->order_id.len, (const char *)row->order_id.data);
    }
    return true;
}

/* Runs the steps, and holds the alarms that they have given against the text. */
static void expect(struct fixture *fixture, const char *steps, const char *alarms)
{
    struct ledger_position at = {fixture->index + 1, 0};
    struct ledger_position before;
    struct error error;
    fixture_run(fixture, steps);
    struct told told = {0};
    do {
        before = at;
        assert_true(ledger_list_changes(fixture->ledger, &at, tell, &told, &error));
    } while (ledger_position_is_before(before, at));
    buffer_append(&told.text, "", 1);
    assert_string_equal((const char *)told.text.data, alarms);
    buffer_free(&told.text);
}

static void crossings_alone_are_told(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    /* Nobody has said from how many on. */
    expect(&fixture,
           "set A 10 => OK 10/0 v1\n"
           "reserve o A=10 => OK ACTIVE\n"
           "release o => OK RELEASED existed\n",
           "");
    expect(&fixture, "policy A low=4 safety=1 => OK 10/0 v1 low=4 safety=1\n", "");
    expect(&fixture, "reserve p A=4 => OK ACTIVE\n", "");
    expect(&fixture, "reserve q A=1 => OK ACTIVE\n", "LOW A 10-5-1<=4 q| ");
    expect(&fixture, "reserve r A=1 => OK ACTIVE\n", "");
    expect(&fixture, "deduct r => OK DEDUCTED\n", "");
    expect(&fixture, "release q => OK RELEASED existed\n", "");
    expect(&fixture, "release p => OK RELEASED existed\n", "RECOVERED A 9-0-1<=4 p| ");
    fixture_close(&fixture);
}

static void policies_and_their_end_are_told(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    expect(&fixture,
           "set A 5 => OK 5/0 v1\n"
           "policy A low=5 => OK 5/0 v1 low=5\n",
           "LOW A 5-0-0<=5 | ");
    expect(&fixture, "retire A => OK 5/0 v1 low=5 retired\n", "RECOVERED A 5-0-0<=5 | ");
    expect(&fixture, "set A 5 reactivate => OK 5/0 v1 low=5\n", "LOW A 5-0-0<=5 | ");
    expect(&fixture, "policy A low=0 => OK 5/0 v1\n", "RECOVERED A 5-0-0<=0 | ");
    /* Back and full at once is no alarm between. */
    expect(&fixture,
           "policy A low=5 => OK 5/0 v1 low=5\n"
           "retire A => OK 5/0 v1 low=5 retired\n"
           "set A 50 reactivate => OK 50/0 v2 low=5\n",
           "LOW A 5-0-0<=5 | RECOVERED A 5-0-0<=5 | ");
    fixture_close(&fixture);
}

static void missing_units_are_told(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    expect(&fixture,
           "set A 10 => OK 10/0 v1\n"
           "reserve o A=6 => OK ACTIVE\n"
           "reserve p A=2 => OK ACTIVE\n"
           "set A 8 force => OK 8/8 v2\n",
           "");
    expect(&fixture, "set A 5 force => OK 5/8 v3\n", "OVERCOMMITTED A 5-8-0<=0 | ");
    /* More are missing, fewer are, a part is sold: nothing has ended. */
    expect(&fixture,
           "set A 3 force => OK 3/8 v4\n"
           "adjust A +2 => OK 5/8 v5\n"
           "deduct p => OK DEDUCTED\n",
           "");
    expect(&fixture, "adjust A +3 => OK 6/6 v7\n", "MADE_GOOD A 6-6-0<=0 | ");
    /* By a count, and its end by an order. */
    expect(&fixture,
           "open c A => OK 1/0/0\n"
           "submit c A=5 => OK 1/1/0\n"
           "post c => OK 1/1/1 | A 6>5 INSUFFICIENT_STOCK\n",
           "OVERCOMMITTED A 5-6-0<=0 c| ");
    expect(&fixture, "release o => OK RELEASED existed\n", "MADE_GOOD A 5-0-0<=0 o| ");
    fixture_close(&fixture);
}

/* What a command gives back and takes again was never there for anybody. */
static void a_cart_that_becomes_an_order_is_no_alarm(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    expect(&fixture,
           "set A 5 => OK 5/0 v1\n"
           "set B 5 => OK 5/0 v1\n"
           "policy A low=4 => OK 5/0 v1 low=4\n"
           "policy B low=4 => OK 5/0 v1 low=4\n"
           "reserve cart A=2 B=2 => OK ACTIVE\n",
           "LOW A 5-2-0<=4 cart| LOW B 5-2-0<=4 cart| ");
    expect(&fixture, "reserve o A=2 replaces=cart => OK ACTIVE\n", "RECOVERED B 5-0-0<=4 cart| ");
    expect(&fixture, "sell p A=2 replaces=o => OK DEDUCTED\n", "");
    expect(&fixture, "return p hold-again=q => OK RETURNED\n", "");
    expect(&fixture, "reserve r A=1 replaces=q => OK ACTIVE\n", "");
    expect(&fixture, "adjust A +2 => OK 7/1 v4 low=4\n", "RECOVERED A 7-1-0<=4 | ");
    /* Orders hold more than there is, before and after. */
    expect(&fixture, "set A 0 force => OK 0/1 v5 low=4\n",
           "LOW A 0-1-0<=4 | OVERCOMMITTED A 0-1-0<=4 | ");
    expect(&fixture, "reserve s A=1 replaces=r => OK ACTIVE\n", "");
    fixture_close(&fixture);
}

static void two_alarms_at_once(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    expect(&fixture,
           "set A 10 => OK 10/0 v1\n"
           "policy A low=2 => OK 10/0 v1 low=2\n"
           "reserve o A=6 => OK ACTIVE\n"
           "set A 4 force => OK 4/6 v2 low=2\n",
           "LOW A 4-6-0<=2 | OVERCOMMITTED A 4-6-0<=2 | ");
    expect(&fixture, "release o => OK RELEASED existed\n",
           "RECOVERED A 4-0-0<=2 o| MADE_GOOD A 4-0-0<=2 o| ");
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(crossings_alone_are_told),
        cmocka_unit_test(policies_and_their_end_are_told),
        cmocka_unit_test(missing_units_are_told),
        cmocka_unit_test(a_cart_that_becomes_an_order_is_no_alarm),
        cmocka_unit_test(two_alarms_at_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
