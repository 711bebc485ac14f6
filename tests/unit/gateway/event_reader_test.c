/* What shops write is read as they mean it; what is wrong is named. */
#include "cmocka_test.h"

#include <stdlib.h>
#include <unistd.h>

#include "queue/event_reader.h"

/* ---- messages ---- */

static const struct event_source nameless = {.key = "", .type = "", .id = ""};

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

static bool read_file(struct event_rows *rows, const char *text, struct error *error)
{
    char path[] = "/tmp/holdfast-events-XXXXXX";
    int file = mkstemp(path);
    assert_true(file >= 0);
    assert_int_equal(write(file, text, strlen(text)), (ssize_t)strlen(text));
    close(file);
    bool is_read = event_rows_read(rows, path, error);
    unlink(path);
    return is_read;
}

static void assert_file_refused(const char *text, const char *words)
{
    struct event_rows rows;
    struct error error;
    assert_false(read_file(&rows, text, &error));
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

static void options_that_an_action_would_ignore_are_refused(void **state)
{
    (void)state;
    assert_file_refused("E = hold time=at\n", "does not take time=");
    assert_file_refused("E = sell as=damaged\n", "does not take as=");
    assert_file_refused("E = mark destination=to\n", "does not take destination=");
    assert_file_refused("E = adjust net-of=confirmed\n", "net-of");
    assert_file_refused("E = set net-of=reserved\n", "net-of");
    assert_file_refused("E = hold force=yes\n", "force applies only");
    assert_file_refused("E = sell force=1\n", "yes or no");
    assert_file_refused("E = adjust damaged=blocked\n", "does not take damaged=");
    assert_file_refused("E = set orders-until=synced\n", "requires net-of");
    assert_file_refused("E = set sku-prefix=A\n", "only to the action complete");
    assert_file_refused("E = complete\n", "requires feed=");
    assert_file_refused("F = adjust\nE = complete feed=F\n", "requires feed=");
    assert_file_refused("E = mark as=broken\n", "unknown condition");
}

/* ---- times, conditions and stock events ---- */

/* Reads an event named E with these members. Returns "" or the error, and the request's scalars. */
static const char *read_as(const char *action, const char *members, hf_request *request)
{
    static struct error error;
    struct event_rows rows;
    struct event event;
    char text[300];
    snprintf(text, sizeof text, "E = %s\n", action);
    assert_true(read_file(&rows, text, &error));
    snprintf(text, sizeof text, "{\"event\": \"E\", \"order_id\": 1, \"sku\": \"MUG\", %s}",
             members);
    bool is_read = event_read(&event, &rows, &nameless, bytes_of_string(text), &error);
    if (is_read) {
        *request = event.request;
        event_free(&event);
    }
    event_rows_free(&rows);
    return is_read ? "" : error.text;
}

static void times_have_three_forms(void **state)
{
    (void)state;
    static const char *const forms[] = {"\"num\": 0, \"as_of\": \"2026-11-20T11:05:00+01:00\"",
                                        "\"num\": 0, \"as_of\": 1795169100",
                                        "\"num\": 0, \"asOf\": \"1795169100000\""};
    hf_request request;
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        assert_string_equal(read_as("set net-of=confirmed", forms[i], &request), "");
        assert_int_equal(request.as_of_ms, 1795169100000);
        assert_true(request.net_of_confirmed && !request.net_of_unsellable);
    }
    assert_non_null(
        strstr(read_as("set", "\"num\": 1, \"as_of\": \"2026-11-20 11:05\"", &request), "offset"));
    assert_non_null(
        strstr(read_as("set", "\"num\": 1, \"as_of\": 20261120", &request), "valid time"));
    assert_non_null(strstr(read_as("set", "\"num\": 1, \"event_id\": 1", &request), "has no"));
}

static void a_sale_is_dated_only_on_request(void **state)
{
    (void)state;
    hf_request request;
    assert_string_equal(read_as("sell", "\"num\": 1, \"occurred_at\": \"today\"", &request), "");
    assert_int_equal(request.occurred_at_ms, 0);
    assert_string_equal(read_as("sell time=at", "\"num\": 1, \"at\": 1795169100", &request), "");
    assert_int_equal(request.occurred_at_ms, 1795169100000);
    assert_string_equal(read_as("sell time=at", "\"num\": 1", &request), "the event has no at");
}

static void a_stock_event_needs_an_identity(void **state)
{
    (void)state;
    hf_request request;
    assert_non_null(strstr(read_as("adjust", "\"num\": -1", &request), "duplicate"));
    assert_string_equal(read_as("adjust", "\"num\": -1, \"event_id\": 7", &request), "");
    assert_int_equal(request.command.quantity, -1);
}

static void an_event_overrides_the_default_condition(void **state)
{
    (void)state;
    hf_request request;
    assert_string_equal(read_as("return as=inspection", "\"num\": 1", &request), "");
    assert_true(request.condition == HF_V1_CONDITION_INSPECTION && !request.has_destination);
    assert_string_equal(read_as("return as=inspection",
                                "\"num\": 1, \"condition\": \"DISCARD\", \"destination\": 2",
                                &request),
                        "");
    assert_true(request.discard && request.condition == HF_V1_CONDITION_UNSPECIFIED);
    assert_true(request.has_destination && request.destination == 2);
    assert_non_null(strstr(
        read_as("return", "\"items\": [{\"sku\": 1, \"num\": 1, \"condition\": \"damaged\"}]",
                &request),
        "cannot be set on a line"));
}

static void marks_and_force_apply_only_on_request(void **state)
{
    (void)state;
    const char *level = "\"num\": 9, \"as_of\": 1795169100, \"damaged\": 0, \"force\": true";
    hf_request request;
    assert_string_equal(read_as("set", level, &request), "");
    assert_false(request.has_damaged);
    assert_string_equal(read_as("set damaged=damaged", level, &request), "");
    assert_true(request.has_damaged && request.damaged == 0 && !request.has_inspection);
    assert_string_equal(read_as("sell", level, &request), "");
    assert_false(request.force);
    assert_string_equal(read_as("sell force=yes", level, &request), "");
    assert_true(request.force);
}

static void an_incomplete_observation_is_unreadable(void **state)
{
    (void)state;
    const char *level = "\"num\": 9, \"as_of\": 1795169100";
    const char *negative = "\"num\": -1, \"as_of\": 1795169100";
    hf_request request;
    assert_non_null(strstr(read_as("set inspection=qa", level, &request), "qa is missing"));
    assert_string_equal(read_as("set net-of=confirmed orders-until=synced", level, &request),
                        "the event has no synced");
    assert_non_null(strstr(read_as("set net-of=confirmed", negative, &request), "is negative"));
    assert_string_equal(read_as("set net-of=backordered", negative, &request), "");
}

static void options_for_lots_are_checked(void **state)
{
    (void)state;
    assert_file_refused("E = cancel lot=batch\n", "does not take lot=");
    assert_file_refused("E = adjust expires=until\n", "require lot=");
    assert_file_refused("E = sell lot=batch expires=until\n", "expires= applies only");
    assert_file_refused("E = sell lot=batch lots=all\n", "lots= applies only");
    assert_file_refused("E = set lot=batch\n", "requires lots=");
    assert_file_refused("E = set lot=batch lots=all net-of=confirmed\n", "net-of");
}

static void lots_are_read_only_on_request(void **state)
{
    (void)state;
    hf_request request;
    assert_string_equal(read_as("sell", "\"num\": 1, \"lot\": 7", &request), "");
    assert_int_equal(request.lots_count, 0);
    assert_string_equal(read_as("sell lot=lot", "\"num\": 1, \"lot\": 7", &request), "");
    assert_int_equal(request.lots_count, 1);
    assert_string_equal(read_as("sell lot=lot", "\"num\": 1", &request), "");
    assert_int_equal(request.lots_count, 0);
}

static void an_unclear_lot_is_unreadable(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {"sell lot=lot", "\"lot\": [1]", "not a string"},
        {"sell lot=lot", "\"lot\": 1, \"items\": [{\"sku\": 1, \"num\": 1}]", "not on the event"},
        {"adjust lot=lot expires=until", "\"until\": \"2099-01-31\"", "until requires lot"},
        {"adjust lot=lot expires=until", "\"lot\": 1, \"until\": 2099", "not a date"},
        {"set lot=lot lots=all", "\"lot\": 1", "not on the event"},
        {"set lot=lot lots=all", "\"all\": {}", "not a list"},
        {"set lot=lot lots=all", "\"all\": [{\"num\": 1}]", "has no lot"},
        {"set lot=lot lots=all", "\"all\": [{\"lot\": 1}]", "quantity"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        hf_request request;
        char members[200];
        snprintf(members, sizeof members, "\"num\": 1, \"as_of\": 1795169100, %s", cases[i][1]);
        assert_non_null(strstr(read_as(cases[i][0], members, &request), cases[i][2]));
    }
}

/* ---- where a key stands ---- */

/* Checks the event's request id and lines, or its error. The body has ' for ". */
static void assert_reads(const char *action, const char *body, const char *expected)
{
    struct event_rows rows;
    struct event event;
    struct error error;
    char text[400];
    snprintf(text, sizeof text, "E = %s\n", action);
    assert_true(read_file(&rows, text, &error));
    snprintf(text, sizeof text, "%s", body);
    for (char *quote; (quote = strchr(text, '\'')) != NULL;) {
        *quote = '"';
    }
    if (event_read(&event, &rows, &(struct event_source){.key = "E", .type = "", .id = ""},
                   bytes_of_string(text), &error)) {
        error_set(&error, "%s to=%u at=%lld", event.request_id, event.request.destination,
                  (long long)event.request.occurred_at_ms);
        for (size_t i = 0; i < event.request.command.line_count; i++) {
            const struct error start = error;
            error_set(&error, "%s %s@%u=%lld", start.text, event.lines[i].sku,
                      event.lines[i].warehouse, (long long)event.lines[i].quantity);
        }
        event_free(&event);
    }
    event_rows_free(&rows);
    if (strstr(error.text, expected) == NULL) {
        fail_msg("%s: \"%s\" is not in \"%s\"", body, expected, error.text);
    }
}

static void keys_are_read_wherever_they_stand(void **state)
{
    (void)state;
    assert_reads("sell",
                 "{'order_id':1,'warehouse_id':2,'items':[{'sku':'A','num':1},{'sku':'B','num':1,'"
                 "warehouse':3},{'sku':'C','num':1,'warehouse':0}]}",
                 "A@2=1 B@3=1 C@2=1");
    assert_reads("sell", "{'order_id':1,'warehouse':2,'data':{'items':[{'sku':'A','num':1}]}}",
                 "E:1 to=0 at=0 A@2=1");
    assert_reads("hold", "{'warehouse':2,'data':{'order_id':1,'warehouse':0,'sku':'A','num':1}}",
                 "A@2=1");
    assert_reads("return",
                 "{'items':[{'order_id':1,'event_id':'e','sku':'A','num':1,'destination':4,'"
                 "occurred_at':1795169100}]}",
                 "E:1:e to=4 at=1795169100000");
    assert_reads("return", "{'condition':'x','data':{'order_id':1,'sku':'A','num':1}}",
                 "unknown condition");
    assert_reads("cancel", "{'order_id':1,'items':[{'order_id':2}]}",
                 "several values for order_id");
    assert_reads("cancel", "{'items':[{'order_id':1},{'order_id':2}]}", "several values");
    assert_reads("cancel", "{'order_sn':'SN','items':[{'order_id':2}]}", "E:SN ");
    assert_reads("cancel order=id", "{'id':1,'items':[{'id':2}]}", "E:1 ");
    assert_reads("set lot=lot lots=all expires=until",
                 "{'sku':'A','num':1,'as_of':1795169100,'until':'2099-01-31','all':[]}",
                 "until must be set in the entries");
}

static void the_source_identifies_a_cloud_event_or_on_request(void **state)
{
    (void)state;
    const char *body = "{'id':'1','source':'/a','data':{'sku':'A','num':1,'source':'truck'}}";
    assert_reads("adjust", body, "E:A:1 ");
    assert_reads("adjust source=source", body, "E:A:2:/a:1 ");
    assert_reads("adjust",
                 "{'specversion':'1.0','id':'1','source':'/a','data':{'sku':'A','num':1}}",
                 "E:A:2:/a:1 ");
    assert_reads("adjust source=sender", body, "has no sender");
    assert_reads("sell source=source", "{'event_id':'1','order_id':7,'sku':'A','num':1}", "E:7 ");
    assert_file_refused("E = sell reacquire=yes\n", "only to the actions deduct and confirm");
    assert_file_refused("E = cancel ignore-lines=1\n", "takes yes or no");
    assert_file_refused("E = sell ignore-lines=yes\n", "only to the action cancel");
    assert_file_refused("E = deduct wait-for-lines=1\n", "takes yes or no");
    assert_file_refused("E = cancel unless-paid=yes\n", "only to the action give-back");
}

static void json_of_other_serializers_is_accepted(void **state)
{
    (void)state;
    assert_reads("sell", "\xef\xbb\xbf{'order_id':1,'sku':7.0,'quantity':2.0}", "7@0=2");
    assert_reads("sell",
                 "{'note':'\\'18446744073709551615','trace':18446744073709551615,'order_id':"
                 "9223372036854775808,'sku':'A','num':2}",
                 "E:9223372036854775808 to=0 at=0 A@0=2");
    assert_reads("sell", "{'order_id':1,'sku':7,'num':2.5}", "not an integer");
    assert_reads("sell", "{'order_id':1,'sku':7,'num':1e30}", "not an integer");
    assert_reads("sell", "{'order_id':1,'sku':7,'num':18446744073709551615}", "not an integer");
    assert_reads("sell", "{'payload':'{}'}", "table.expand.json.payload");
}

static void a_blank_or_a_boolean_is_no_quantity(void **state)
{
    (void)state;
    static const char *const values[] = {"''", "' '", "false", "true", "null", "[]"};
    static const char *const actions[] = {
        "set quantity=n",     "adjust quantity=n", "sell quantity=n", "hold quantity=n",
        "release quantity=n", "return quantity=n", "set damaged=n",   "set lot=lot lots=all"};
    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        char body[200];
        snprintf(body, sizeof body,
                 "{'order_id':1,'sku':'A','as_of':1795169100,'num':1,'n':%s,"
                 "'all':[{'lot':'L','num':%s}]}",
                 values[i], values[i]);
        for (size_t k = 0; k < sizeof actions / sizeof *actions; k++) {
            assert_reads(actions[k], body, "not an integer");
        }
    }
}

static void a_cancelled_line_without_a_valid_quantity_means_all_units(void **state)
{
    (void)state;
    static const char body[] =
        "{\"event\":\"OrderCanceled\",\"order_id\":1,\"items\":[{\"sku\":\"A\",\"quantity\":2},"
        "{\"sku\":\"B\"},{\"sku\":\"C\",\"quantity\":null},{\"sku\":\"D\",\"quantity\":\"\"},"
        "{\"sku\":\"E\",\"quantity\":false},{\"sku\":\"F\",\"quantity\":true}]}";
    struct event_rows rows;
    struct event event;
    struct error error;
    assert_true(event_rows_read(&rows, NULL, &error));
    assert_true(event_read(&event, &rows, &nameless, bytes_of_string(body), &error));
    struct listed_lines lines = event_list_lines(&event, NULL);
    assert_int_equal(lines.count, 6);
    for (size_t i = 0; i < lines.count; i++) {
        assert_int_equal(lines.items[i].quantity, i == 0 ? 2 : 0); /* 0 stands for all units */
    }
    free(lines.items);
    event_free(&event);
    event_rows_free(&rows);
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
        cmocka_unit_test(options_that_an_action_would_ignore_are_refused),
        cmocka_unit_test(times_have_three_forms),
        cmocka_unit_test(a_sale_is_dated_only_on_request),
        cmocka_unit_test(a_stock_event_needs_an_identity),
        cmocka_unit_test(an_event_overrides_the_default_condition),
        cmocka_unit_test(marks_and_force_apply_only_on_request),
        cmocka_unit_test(an_incomplete_observation_is_unreadable),
        cmocka_unit_test(options_for_lots_are_checked),
        cmocka_unit_test(lots_are_read_only_on_request),
        cmocka_unit_test(an_unclear_lot_is_unreadable),
        cmocka_unit_test(keys_are_read_wherever_they_stand),
        cmocka_unit_test(the_source_identifies_a_cloud_event_or_on_request),
        cmocka_unit_test(json_of_other_serializers_is_accepted),
        cmocka_unit_test(a_blank_or_a_boolean_is_no_quantity),
        cmocka_unit_test(a_cancelled_line_without_a_valid_quantity_means_all_units),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
