/* test_closed_orders.c - the list of recently closed orders: its sequence, cursors and work. */
#include "fixture.h"

#include "base/codec.h"
#include "base/limits.h"

static struct fixture fixture;
static struct error error;

static int set_up(void **state)
{
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 999999 => OK...\n");
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    fixture_close(&fixture);
    return 0;
}

struct listing {
    struct buffer ids;
    struct buffer cursor; /* after the last order that was taken */
    uint32_t room;        /* the orders that still fit in the page */
    bool is_full;
};

static bool take_order(void *context, struct bytes id, const struct order_record *order,
                       struct bytes cursor)
{
    struct listing *listing = context;
    (void)order;
    listing->is_full = listing->room-- == 0;
    if (!listing->is_full) {
        buffer_printf(&listing->ids, "%.*s ", (int)id.len, (const char *)id.data);
        buffer_clear(&listing->cursor);
        buffer_append_bytes(&listing->cursor, cursor);
    }
    return !listing->is_full;
}

static const struct ledger_order_filter CLOSED = {.recently_closed = true};

/* Reads all pages, and runs `between` after the first. Returns the number of calls. */
static int expect_pages(uint32_t page_size, const char *between, const char *expected)
{
    struct listing listing = {0};
    struct buffer from = {0};
    struct buffer next = {0};
    int calls = 0;
    do {
        listing.room = page_size;
        listing.is_full = false;
        assert_true(ledger_list_orders(fixture.ledger, &CLOSED, buffer_bytes(&from), take_order,
                                       &listing, &next, &error));
        buffer_clear(&from);
        buffer_append_bytes(&from, buffer_bytes(listing.is_full ? &listing.cursor : &next));
        fixture_run(&fixture, calls++ == 0 ? between : "");
    } while (from.len > 0 && calls < 100);
    write_u8(&listing.ids, 0);
    assert_string_equal((const char *)listing.ids.data, expected);
    buffer_free(&listing.ids);
    buffer_free(&listing.cursor);
    buffer_free(&from);
    buffer_free(&next);
    return calls;
}

static void expect_list(const char *expected)
{
    expect_pages(1, "", expected);
    assert_int_equal(expect_pages(100, "", expected), 1);
}

static void orders_are_listed_by_their_closing_time(void **state)
{
    (void)state;
    expect_list("");
    fixture_run(&fixture, "reserve b A=1 => OK...\nreserve open A=1 confirm => OK...\n"
                          "reserve a A=1 ttl=1m => OK...\nsell c A=1 => OK...\nwait 1s\n"
                          "release b => OK...\nwait 2m\ntick\nwait 1s\nsell d A=1 => OK...\n");
    expect_list("d a b c ");
    fixture_run(&fixture, "wait 1s\nreturn c => OK...\n");
    expect_list("d a b c ");
    fixture_run(&fixture, "release blocked => ...\n");
    expect_list("d a b c blocked ");
}

static void a_change_of_retention_hides_no_order(void **state)
{
    (void)state;
    fixture_run(&fixture, "sell a A=1 => OK...\nwait 1s\nsell b A=1 => OK...\nwait 1s\n"
                          "settings order_retention=30d => OK\n");
    expect_list("b a ");
    fixture_run(&fixture, "sell c A=1 => OK...\nwait 1s\nsell d A=1 => OK...\nwait 1s\n");
    expect_list("d c b a ");
    expect_pages(1, "settings order_retention=200d => OK\n", "d c b a ");
    fixture_run(&fixture, "sell e A=1 => OK...\n");
    expect_pages(1, "settings order_retention=2d => OK\n", "e b a d c ");
}

/* Each request id has a time of its own, so none can be skipped. */
static void a_call_examines_a_bounded_number_of_rows(void **state)
{
    (void)state;
    fixture_run(&fixture, "settings order_retention=1d => OK\nsell old A=1 => OK...\n");
    for (int i = 0; i < LIMIT_PAGE_RECORDS; i++) {
        fixture_run(&fixture, "wait 1s\nadjust A +1 => OK...\n");
    }
    fixture_run(&fixture, "sell new A=1 => OK...\n");
    assert_int_equal(expect_pages(100, "", "new old "), 2);

    /* The first page ends at a request id. Its cursor has that row's time and kind, but no id. */
    struct listing listing = {.room = 100};
    struct buffer next = {0};
    assert_true(ledger_list_orders(fixture.ledger, &CLOSED, bytes_of(NULL, 0), take_order, &listing,
                                   &next, &error));
    assert_int_equal(next.len, 1 + sizeof(uint64_t) + sizeof(uint64_t) + 1);
    buffer_free(&listing.ids);
    buffer_free(&listing.cursor);
    buffer_free(&next);
}

static void invalid_cursors_are_refused(void **state)
{
    (void)state;
    uint8_t too_long[LIMIT_PAGE_TOKEN_BYTES / 2] = {'c'};
    const struct bytes cursors[] = {
        BYTES_LITERAL("c"),
        BYTES_LITERAL("o\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0O"),
        BYTES_LITERAL("c\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"),
        BYTES_LITERAL("c\0\0\0\0\0\0\0\xff\0\0\0\0\0\0\0\0O"),
        BYTES_LITERAL("c\0\0\0\0\0\0\0\0\xff\0\0\0\0\0\0\0O"),
        bytes_of(too_long, sizeof too_long),
    };
    for (size_t i = 0; i < sizeof cursors / sizeof cursors[0]; i++) {
        struct buffer next = {0};
        assert_false(ledger_list_orders(fixture.ledger, &CLOSED, cursors[i], take_order, NULL,
                                        &next, &error));
        assert_int_equal(error.kind, ERROR_ARGUMENT);
        buffer_free(&next);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(orders_are_listed_by_their_closing_time, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_change_of_retention_hides_no_order, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_call_examines_a_bounded_number_of_rows, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(invalid_cursors_are_refused, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
