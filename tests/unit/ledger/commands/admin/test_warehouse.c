/*
 * test_warehouse.c - what is said of a warehouse, and one that takes no new holds.
 */
#include "fixture.h"

#include <stdio.h>

static const struct fixture_case cases[] = {
    {"before version 2 there is no such command", "version 1\n"
                                                  "put 2 off => MALFORMED_COMMAND\n"
                                                  "raise 2 => OK\n"
                                                  "put 2 off => OK\n"},
    {"each part is set only where it is named",
     "warehouse 2 => absent\n"
     "put 2 name=Berlin address=Allee-1 contact=anna kind=STORE => OK\n"
     "warehouse 2 => on name=Berlin address=Allee-1 contact=anna kind=STORE\n"
     "put 2 off => OK\n"
     "put 2 contact= => OK\n"
     "warehouse 2 => off name=Berlin address=Allee-1 contact= kind=STORE\n"
     "put 0 name=Main => OK\n"
     "warehouse 1 => on name=Main address= contact= kind=\n"
     "put 3 => OK\n"
     "warehouse 3 => on name= address= contact= kind=\n"
     "count W => 3\n"
     "count D => 1\n"},
    {"a disabled one takes no new holds", "set A 10 => OK 10/0 v1\n"
                                          "set A@2 10 => OK 10/0 v1\n"
                                          "reserve o A@2=2 => OK ACTIVE\n"
                                          "put 2 off => OK\n"
                                          "reserve p A=1 A@2=1 B@2=1 => WAREHOUSE_DISABLED | A@2 "
                                          "1>0 WAREHOUSE_DISABLED | B@2 1>0 SKU_NOT_FOUND\n"
                                          "reserve p A=1 => OK ACTIVE\n"
                                          "put 2 on => OK\n"
                                          "reserve q A@2=1 => OK ACTIVE\n"
                                          "count D => 0\n"},
    {"nothing else changes for it", "set A@2 10 => OK 10/0 v1\n"
                                    "reserve o A@2=4 => OK ACTIVE\n"
                                    "put 2 off => OK\n"
                                    "reserve o A@2=4 => OK replayed ACTIVE\n"
                                    "reserve o A@2=4 ttl=1h => OK ACTIVE\n"
                                    "adjust A@2 +1 => OK 11/4 v2\n"
                                    "deduct o A@2=1 => OK ACTIVE\n"
                                    "release o A@2=1 => OK ACTIVE existed\n"
                                    "deduct o => OK DEDUCTED\n"
                                    "return o hold-again=p => OK RETURNED\n"
                                    "stock A@2 => 11/3 v5\n"},
    {"a late payment is a new hold", "set A@2 10 => OK 10/0 v1\n"
                                     "reserve o A@2=4 => OK ACTIVE\n"
                                     "wait 31m\n"
                                     "put 2 off => OK\n"
                                     "deduct o reacquire => WAREHOUSE_DISABLED EXPIRED | A@2 4>0 "
                                     "WAREHOUSE_DISABLED\n"
                                     "put 2 on => OK\n"
                                     "deduct o reacquire => OK DEDUCTED\n"},
    {"one of two is enabled again", "set A@2 10 => OK 10/0 v1\n"
                                    "set A@3 10 => OK 10/0 v1\n"
                                    "put 2 off => OK\n"
                                    "put 3 off => OK\n"
                                    "put 2 on => OK\n"
                                    "reserve o A@3=1 => WAREHOUSE_DISABLED | A@3 1>0 "
                                    "WAREHOUSE_DISABLED\n"
                                    "reserve o A@2=1 => OK ACTIVE\n"},
    {"a repetition changes nothing", "put 2 off id=r => OK\n"
                                     "put 2 on => OK\n"
                                     "put 2 off id=r => OK replayed\n"
                                     "put 2 on id=r => IDEMPOTENCY_MISMATCH\n"
                                     "put 2 id=r => IDEMPOTENCY_MISMATCH\n"
                                     "warehouse 2 => on name= address= contact= kind=\n"},
};

/* What the ledger knows of disabled warehouses is what the store says, whenever it is opened. */
static void it_is_known_when_opened_again(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 10 => OK 10/0 v1\nput 1 off => OK\n");
    fixture_reopen(&fixture);
    fixture_run(&fixture, "reserve o A=1 => WAREHOUSE_DISABLED | A 1>0 WAREHOUSE_DISABLED\n"
                          "put 1 on => OK\n");
    fixture_reopen(&fixture);
    fixture_run(&fixture, "reserve o A=1 => OK ACTIVE\n");
    fixture_close(&fixture);
}

struct listing {
    char text[64];
    struct buffer cursor;
    unsigned most;
};

static bool note_warehouse(void *context, uint32_t number, const struct warehouse_record *warehouse,
                           struct bytes cursor)
{
    struct listing *listing = context;
    size_t len = strlen(listing->text);
    snprintf(listing->text + len, sizeof listing->text - len, "%u%s ", number,
             warehouse->enabled ? "" : "-");
    buffer_clear(&listing->cursor);
    buffer_append_bytes(&listing->cursor, cursor);
    return --listing->most > 0;
}

static void they_are_listed_by_number(void **state)
{
    (void)state;
    struct fixture fixture;
    struct listing listing = {.most = 2};
    struct error error;
    fixture_open(&fixture);
    fixture_run(&fixture, "put 300 => OK\nput 2 off => OK\nput 1 => OK\n");
    assert_true(ledger_list_warehouses(fixture.ledger, TEXT(""), note_warehouse, &listing, &error));
    assert_string_equal(listing.text, "1 2- ");
    struct buffer from = listing.cursor;
    listing.cursor = (struct buffer){0};
    listing.most = 2;
    assert_true(ledger_list_warehouses(fixture.ledger, buffer_bytes(&from), note_warehouse,
                                       &listing, &error));
    assert_string_equal(listing.text, "1 2- 300 ");
    assert_false(
        ledger_list_warehouses(fixture.ledger, TEXT("sA"), note_warehouse, &listing, &error));
    assert_int_equal(error.kind, ERROR_ARGUMENT);
    buffer_free(&from);
    buffer_free(&listing.cursor);
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(it_is_known_when_opened_again),
        cmocka_unit_test(they_are_listed_by_number),
    };
    return fixture_run_cases("ledger/warehouse", cases, sizeof cases / sizeof cases[0], others,
                             sizeof others / sizeof others[0]);
}
