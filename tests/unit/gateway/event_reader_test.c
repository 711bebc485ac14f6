/* What shops write is read as they mean it; what is wrong is named. */
#include "cmocka_test.h"

#include <stdlib.h>
#include <unistd.h>

#include "queue/event_reader.h"

/* ---- messages ---- */

static const struct event_source nameless = {"", "", ""};

/* The only line of an order with this member in it. */
static hf_line read_line(const char *member)
{
    struct event_rows rows;
    struct event event;
    struct error error;
    char body[200];
    int len =
        snprintf(body, sizeof body,
                 "{\"event\": \"OrderCreated\", \"order_id\": 1, \"sku\": \"MUG\"%s}", member);
    assert_true(event_rows_read(&rows, NULL, &error));
    if (!event_read(&event, &rows, &nameless, bytes_of(body, (size_t)len), &error)) {
        fail_msg("%s: %s", body, error.text);
    }
    assert_int_equal(event.request.command.line_count, 1);
    hf_line line = event.lines[0];
    line.sku = NULL; /* the event's */
    event_free(&event);
    event_rows_free(&rows);
    return line;
}

static void assert_refused(const char *body, const char *words)
{
    struct event_rows rows;
    struct event event;
    struct error error;
    assert_true(event_rows_read(&rows, NULL, &error));
    assert_false(event_read(&event, &rows, &nameless, bytes_of_string(body), &error));
    if (strstr(error.text, words) == NULL) {
        fail_msg("\"%s\" is not in \"%s\"", words, error.text);
    }
    event_rows_free(&rows);
}

static void numbers_may_be_texts(void **state)
{
    (void)state;
    assert_int_equal(read_line(", \"quantity\": 3").quantity, 3);
    assert_int_equal(read_line(", \"quantity\": \"3\"").quantity, 3);
    assert_int_equal(read_line(", \"quantity\": 3, \"warehouse\": \"2\"").warehouse, 2);
}

static void warehouse_0_is_the_first(void **state)
{
    (void)state;
    assert_int_equal(read_line(", \"quantity\": 3").warehouse, 0); /* as libholdfast has it */
    assert_int_equal(read_line(", \"quantity\": 3, \"warehouse\": 0").warehouse, 0);
}

static void what_is_wrong_is_named(void **state)
{
    (void)state;
    assert_refused("[]", "not a JSON object");
    assert_refused("{\"event\": \"OrderCreated\", \"sku\": 1, \"num\": 1}", "order_id");
    assert_refused("{\"event\": \"OrderCreated\", \"order_id\": 1, \"sku\": 1, \"num\": \"x\"}",
                   "quantity");
    assert_refused("{\"event\": \"OrderCreated\", \"order_id\": 1, \"sku\": 1, \"num\": 1, "
                   "\"warehouse\": -1}",
                   "warehouse_id");
}

/* However long the name is that a stranger has sent. */
static void unknown_events_come_with_advice(void **state)
{
    (void)state;
    char body[1000];
    snprintf(body, sizeof body, "{\"event\": \"%0900d\"}", 1);
    assert_refused(body, "--events");
}

/* ---- the file ---- */

static void assert_file_refused(const char *text, const char *words)
{
    char path[] = "/tmp/holdfast-events-XXXXXX";
    int file = mkstemp(path);
    struct event_rows rows;
    struct error error;
    assert_true(file >= 0);
    assert_int_equal(write(file, text, strlen(text)), (ssize_t)strlen(text));
    close(file);
    assert_false(event_rows_read(&rows, path, &error));
    unlink(path);
    if (strstr(error.text, words) == NULL) {
        fail_msg("\"%s\" is not in \"%s\"", words, error.text);
    }
}

static void an_event_has_a_name_and_one_line(void **state)
{
    (void)state;
    assert_file_refused("= sell\n", ":1: ");
    assert_file_refused("OrderPaid = deduct key=a\norder_paid = deduct key=b\n", ":2: ");
}

static void the_file_is_utf_8(void **state)
{
    (void)state;
    assert_file_refused("Pay\xe9 = deduct\n", "UTF-8");
    assert_file_refused("OrderPaid = deduct order=num\xe9ro\n", "UTF-8");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(numbers_may_be_texts),
        cmocka_unit_test(warehouse_0_is_the_first),
        cmocka_unit_test(what_is_wrong_is_named),
        cmocka_unit_test(unknown_events_come_with_advice),
        cmocka_unit_test(an_event_has_a_name_and_one_line),
        cmocka_unit_test(the_file_is_utf_8),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
