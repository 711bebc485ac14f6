/*
 * test_confirm.c - confirmed orders, and the orders that a late payment must not reacquire.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"below version 4 there is no confirmation, and reacquire is as it was",
     "version 1\n"
     "raise 3 => OK\n"
     "set C 10 => OK 10/0 v1\n"
     "reserve p C=5 confirm => MALFORMED_COMMAND\n"
     "reserve p C=5 => OK ACTIVE\n"
     "confirm p => MALFORMED_COMMAND\n"
     "sell o C=2 replaces=p => OK DEDUCTED\n"
     "deduct p reacquire => OK DEDUCTED\n"},
    {"a confirmed order outlasts longest_hold, and ships",
     "set A 5 => OK 5/0 v1\n"
     "reserve o A=3 => OK ACTIVE\n"
     "confirm o => OK ACTIVE\n"
     "confirm o => OK replayed ACTIVE\n"
     "stock A => 5/3 v1 confirmed=3\n"
     "wait 400d\n"
     "reserve o A=3 ttl=7d => OK replayed ACTIVE\n"
     "extend o ttl=7d => OK replayed ACTIVE\n"
     "deduct o A=1 => OK ACTIVE\n"
     "stock A => 4/2 v2 confirmed=2\n"
     "deduct o => OK DEDUCTED\n"
     "confirm o => OK replayed DEDUCTED\n"
     "stock A => 2/0 v3\n"
     "history A => SET(5,0) RESERVE(5,3) CONFIRM(5,3) DEDUCT(4,2) DEDUCT(2,0)\n"},
    {"paid units stay off sale while the ERP still reports them",
     "set A 2 => OK 2/0 v1\n"
     "reserve o A=2 confirm => OK ACTIVE\n"
     "wait 3d\n"
     "set A 2 => OK 2/2 v1 confirmed=2\n"
     "sell p A=1 => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"},
    {"edits, Release and Cancel keep the confirmed quantity",
     "set A 9 => OK 9/0 v1\n"
     "set B 9 => OK 9/0 v1\n"
     "reserve o A=3 confirm => OK ACTIVE\n"
     "reserve o B=2 add => OK ACTIVE\n"
     "stock B => 9/2 v1 confirmed=2\n"
     "reserve o A=5 set => OK ACTIVE\n"
     "stock A => 9/5 v1 confirmed=5\n"
     "stock B => 9/0 v1\n"
     "release o A=1 => OK ACTIVE existed\n"
     "stock A => 9/4 v1 confirmed=4\n"
     "cancel o => OK RELEASED existed\n"
     "stock A => 9/0 v1\n"
     "confirm o => ORDER_RELEASED RELEASED\n"},
    {"Reserve confirms an existing order with all of its lines",
     "set A 9 => OK 9/0 v1\n"
     "set B 9 => OK 9/0 v1\n"
     "reserve o A=3 => OK ACTIVE\n"
     "reserve o B=1 add confirm => OK ACTIVE\n"
     "stock A => 9/3 v1 confirmed=3\n"
     "stock B => 9/1 v1 confirmed=1\n"
     "reserve p A=1 => OK ACTIVE\n"
     "reserve p A=1 confirm => OK ACTIVE\n"
     "reserve p A=1 confirm => OK replayed ACTIVE\n"
     "reserve q A=1 => OK ACTIVE\n"
     "reserve q A=1 set confirm => OK ACTIVE\n"
     "stock A => 9/5 v1 confirmed=5\n"},
    {"a successor inherits the confirmation of an open order only",
     "set A 5 => OK 5/0 v1\n"
     "reserve o A=3 confirm => OK ACTIVE\n"
     "reserve p A=4 replaces=o => OK ACTIVE\n"
     "stock A => 5/4 v1 confirmed=4\n"
     "release p => OK RELEASED existed\n"
     "reserve q A=1 replaces=p => OK ACTIVE\n"
     "stock A => 5/1 v1\n"},
    {"hold_again confirms on request", "set A 5 => OK 5/0 v1\n"
                                       "reserve o A=3 confirm => OK ACTIVE\n"
                                       "deduct o => OK DEDUCTED\n"
                                       "return o confirm => MALFORMED_COMMAND\n"
                                       "return o A=1 hold-again=p => OK DEDUCTED\n"
                                       "return o hold-again=q confirm => OK RETURNED\n"
                                       "wait 1h\n"
                                       "tick\n"
                                       "stock A => 5/2 v4 confirmed=2\n"},
    {"a backorder counts as confirmed once it is covered",
     "set A 1 => OK 1/0 v1\n"
     "policy A backorders=5 => OK 1/0 v1 backordered=0/5\n"
     "reserve o A=3 backorder => OK ACTIVE waits A=2\n"
     "confirm o => OK ACTIVE waits A=2\n"
     "stock A => 1/1 v1 backordered=2/5 confirmed=1\n"
     "wait 200d\n"
     "adjust A +2 => OK 3/1 v2 backordered=2/5 confirmed=1\n"
     "stock A => 3/3 v2 backordered=0/5 confirmed=3\n"},
    {"when stock is overcommitted, confirmed orders come first",
     "set A 6 => OK 6/0 v1\n"
     "reserve o A=3 => OK ACTIVE\n"
     "reserve p A=3 => OK ACTIVE\n"
     "set A 4 force => OK 4/6 v2\n"
     "confirm p => OK ACTIVE\n"
     "confirm o => INSUFFICIENT_STOCK ACTIVE | A 3>1 INSUFFICIENT_STOCK\n"
     "reserve o A=3 confirm => INSUFFICIENT_STOCK ACTIVE | A 3>1 INSUFFICIENT_STOCK\n"
     "reserve o A=2 set confirm => INSUFFICIENT_STOCK ACTIVE | A 2>1 INSUFFICIENT_STOCK\n"
     "reserve q A=2 replaces=o confirm => INSUFFICIENT_STOCK | A 2>1 INSUFFICIENT_STOCK\n"
     "sell q A=2 replaces=o => INSUFFICIENT_STOCK | A 2>1 INSUFFICIENT_STOCK\n"
     "deduct o => INSUFFICIENT_STOCK ACTIVE | A 3>1 INSUFFICIENT_STOCK\n"
     "deduct o A=1 => OK ACTIVE\n"
     "deduct p => OK DEDUCTED\n"},
    {"a confirmed order keeps its units when they go missing, but cannot ship them",
     "set A 3 => OK 3/0 v1\n"
     "reserve o A=3 confirm => OK ACTIVE\n"
     "set A 1 force => OK 1/3 v2 confirmed=3\n"
     "reserve o A=2 set => OK ACTIVE\n"
     "reserve p A=2 replaces=o => OK ACTIVE\n"
     "deduct p => INSUFFICIENT_STOCK ACTIVE | A 2>1 INSUFFICIENT_STOCK\n"
     "sell q A=1 replaces=p => OK DEDUCTED\n"},
    {"a late payment reacquires and confirms",
     "set A 5 => OK 5/0 v1\n"
     "reserve o A=3 => OK ACTIVE\n"
     "deduct o A=1 => OK ACTIVE\n"
     "wait 31m\n"
     "confirm o => ORDER_EXPIRED DEDUCTED\n"
     "confirm o reacquire no-id => MALFORMED_COMMAND\n"
     "reserve p A=3 => OK ACTIVE\n"
     "confirm o reacquire => INSUFFICIENT_STOCK DEDUCTED | A 2>1 INSUFFICIENT_STOCK\n"
     "release p => OK RELEASED existed\n"
     "confirm o reacquire id=r => OK ACTIVE\n"
     "wait 1h\n"
     "tick\n"
     "order o => ACTIVE A=3:1/0/0\n"
     "stock A => 4/2 v2 confirmed=2\n"
     "release o => OK DEDUCTED existed\n"
     "confirm o reacquire id=r => OK replayed DEDUCTED\n"
     "stock A => 4/0 v2\n"},
    {"an order that was cancelled after a partial sale cannot be reacquired",
     "set C 10 => OK 10/0 v1\n"
     "reserve p C=5 => OK ACTIVE\n"
     "deduct p C=2 => OK ACTIVE\n"
     "cancel p => OK RETURNED existed\n"
     "deduct p reacquire => ORDER_RETURNED RETURNED\n"
     "confirm p reacquire => ORDER_RETURNED RETURNED\n"
     "reserve q C=5 => OK ACTIVE\n"
     "deduct q C=2 => OK ACTIVE\n"
     "wait 31m\n"
     "cancel q => OK RETURNED existed\n"
     "deduct q reacquire => ORDER_RETURNED RETURNED\n"
     "stock C => 10/0 v5\n"},
    {"a replaced cart cannot be reacquired, even if it had expired before",
     "set C 5 => OK 5/0 v1\n"
     "reserve cart C=2 => OK ACTIVE\n"
     "sell o C=2 replaces=cart => OK DEDUCTED\n"
     "deduct cart reacquire => ORDER_RELEASED RELEASED\n"
     "confirm cart reacquire => ORDER_RELEASED RELEASED\n"
     "stock C => 3/0 v2\n"
     "reserve old C=1 => OK ACTIVE\n"
     "wait 31m\n"
     "reserve p C=1 replaces=old => OK ACTIVE\n"
     "deduct old reacquire => ORDER_EXPIRED EXPIRED\n"
     "stock C => 3/1 v2\n"},
    {"an edit keeps or reduces a backorder without asking for one",
     "set A 1 => OK 1/0 v1\n"
     "set B 1 => OK 1/0 v1\n"
     "policy A backorders=9 => OK 1/0 v1 backordered=0/9\n"
     "reserve o A=5 backorder => OK ACTIVE waits A=4\n"
     "reserve o A=3 set => OK ACTIVE waits A=2\n"
     "reserve o A=3 B=1 set => OK ACTIVE waits A=2\n"
     "reserve o A=4 set => INSUFFICIENT_STOCK ACTIVE | A 4>1 INSUFFICIENT_STOCK\n"
     "stock A => 1/1 v1 backordered=2/9\n"},
};

static bool add_id(void *context, struct bytes id, const struct order_record *order,
                   struct bytes cursor)
{
    (void)cursor;
    assert_int_equal(order->state, ORDER_ACTIVE);
    assert_int_equal(order->expires_ms == ORDER_NEVER_EXPIRES_MS, order->confirmed_ms != 0);
    buffer_printf(context, "%.*s ", (int)id.len, (const char *)id.data);
    return true;
}

static void assert_listed(struct fixture *fixture, struct ledger_order_filter filter,
                          const char *expected)
{
    struct buffer ids = {0};
    struct buffer stopped = {0};
    struct error error;
    assert_true(ledger_list_orders(fixture->ledger, &filter, bytes_of(NULL, 0), add_id, &ids,
                                   &stopped, &error));
    buffer_free(&stopped);
    buffer_append(&ids, "", 1);
    assert_string_equal((const char *)ids.data, expected);
    buffer_free(&ids);
}

static void the_oldest_confirmed_order_is_known_and_listed_first(void **state)
{
    (void)state;
    const struct ledger_order_filter confirmed = {.confirmed_only = true};
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 9 => OK 9/0 v1\n"
                          "reserve a A=1 => OK ACTIVE\n"
                          "reserve z A=1 confirm => OK ACTIVE\n"
                          "wait 1s\n"
                          "confirm a => OK ACTIVE\n");
    fixture_reopen(&fixture);
    assert_false(ledger_has_holds(fixture.ledger));
    fixture_run(&fixture, "reserve cart A=1 => OK ACTIVE\n"
                          "reserve next A=2 replaces=z => OK ACTIVE\n"
                          "& deduct next => BATCH_REFUSED\n"
                          "& deduct unknown => ORDER_NOT_FOUND\n"
                          "batch\n");
    assert_int_equal(ledger_oldest_confirmed_ms(fixture.ledger), FIXTURE_START_MS);
    assert_listed(&fixture, confirmed, "next a ");
    assert_listed(&fixture, (struct ledger_order_filter){.state = ORDER_ACTIVE}, "cart next a ");
    assert_listed(
        &fixture,
        (struct ledger_order_filter){.state = ORDER_ACTIVE, .expires_before_ms = LIMIT_TIME_MS},
        "cart ");
    fixture_run(&fixture, "deduct next => OK DEDUCTED\n");
    assert_int_equal(ledger_oldest_confirmed_ms(fixture.ledger), FIXTURE_START_MS + 1000);
    fixture_run(&fixture, "cancel a => OK RELEASED existed\n"
                          "& confirm cart => BATCH_REFUSED\n"
                          "& deduct unknown => ORDER_NOT_FOUND\n"
                          "batch\n");
    assert_int_equal(ledger_oldest_confirmed_ms(fixture.ledger), 0);
    assert_listed(&fixture, confirmed, "");
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(the_oldest_confirmed_order_is_known_and_listed_first),
    };
    return fixture_run_cases("ledger/confirm", cases, sizeof cases / sizeof cases[0], others,
                             sizeof others / sizeof others[0]);
}
