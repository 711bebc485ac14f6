/* Admission: what a client may send, and what is refused before the ledger sees it. */
#include "cmocka_test.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "requests/admission.h"
#include "requests/message_check.h"

static struct buffer pack(const ProtobufCMessage *message)
{
    struct buffer out = {0};
    size_t size = protobuf_c_message_get_packed_size(message);
    buffer_reserve(&out, size + 1);
    out.len = protobuf_c_message_pack(message, out.data);
    return out;
}

static Holdfast__V1__ReserveRequest reserve_of(Holdfast__V1__Line **lines, size_t count)
{
    Holdfast__V1__ReserveRequest request = HOLDFAST__V1__RESERVE_REQUEST__INIT;
    request.order_id = (char *)(uintptr_t)"o-1";
    request.n_lines = count;
    request.lines = lines;
    return request;
}

static Holdfast__V1__Line line_of(const char *sku, int64_t quantity)
{
    Holdfast__V1__Line line = HOLDFAST__V1__LINE__INIT;
    line.sku = (char *)(uintptr_t)sku;
    line.quantity = quantity;
    return line;
}

static void expect(enum ledger_command_kind kind, struct buffer message, const char *words)
{
    struct admission *admission = admission_new();
    struct admitted admitted = {.ledger_version = LEDGER_VERSION};
    struct error error = {0};
    bool ok = admission_command(admission, kind, buffer_bytes(&message), &admitted, &error);
    if (words == NULL) {
        if (!ok) {
            fail_msg("refused: %s", error.text);
        }
        assert_int_equal(admitted.command_count, 1);
    } else if (ok || strstr(error.text, words) == NULL) {
        fail_msg("expected '%s', got '%s'", words, ok ? "(admitted)" : error.text);
    }
    buffer_free(&admitted.encoded);
    buffer_free(&message);
    admission_free(admission);
}

static void test_a_good_reserve_comes_out_as_it_went_in(void **state)
{
    (void)state;
    Holdfast__V1__Line line = line_of("sku", 3);
    line.warehouse = 7;
    Holdfast__V1__Line *lines[] = {&line};
    Holdfast__V1__ReserveRequest request = reserve_of(lines, 1);
    Google__Protobuf__Duration ttl = GOOGLE__PROTOBUF__DURATION__INIT;
    ttl.seconds = 60;
    ttl.nanos = 500000000;
    request.ttl = &ttl;
    request.actor = (char *)(uintptr_t)"shop";
    request.request_id = (char *)(uintptr_t)"r-1";
    request.resent = true;
    struct buffer message = pack(&request.base);

    struct admission *admission = admission_new();
    struct admitted admitted = {.ledger_version = LEDGER_VERSION};
    struct error error = {0};
    assert_true(
        admission_command(admission, LEDGER_RESERVE, buffer_bytes(&message), &admitted, &error));

    struct buffer entry = {0};
    struct ledger_entry_header header = {
        .format = LEDGER_ENTRY_FORMAT,
        .ledger_version = LEDGER_VERSION_FIRST,
        .time_ms = 1,
    };
    ledger_entry_begin(&entry, &header);
    ledger_entry_append_encoded(&entry, buffer_bytes(&admitted.encoded));
    ledger_entry_finish(&entry, 1);
    struct ledger_entry_reader reader;
    struct ledger_command command;
    struct ledger_command_lines decoded = {0};
    assert_true(ledger_entry_open(&reader, buffer_bytes(&entry), &error));
    assert_true(ledger_entry_next(&reader, &command, &decoded, &error));
    assert_int_equal(command.kind, LEDGER_RESERVE);
    assert_true(bytes_equal(command.order_id, BYTES_LITERAL("o-1")));
    assert_true(bytes_equal(command.actor, BYTES_LITERAL("shop")));
    assert_true(bytes_equal(command.request_id, BYTES_LITERAL("r-1")));
    assert_true(command.resent);
    assert_true(command.has_ttl);
    assert_int_equal(command.ttl_ms, 60500);
    assert_int_equal(command.line_count, 1);
    assert_true(bytes_equal(command.lines[0].sku, BYTES_LITERAL("sku")));
    assert_int_equal(command.lines[0].warehouse, 7);
    assert_int_equal(command.lines[0].quantity, 3);

    ledger_command_lines_free(&decoded);
    buffer_free(&entry);
    buffer_free(&admitted.encoded);
    buffer_free(&message);
    admission_free(admission);
}

static void test_refused_forms(void **state)
{
    (void)state;
    Holdfast__V1__Line line = line_of("sku", 1);
    Holdfast__V1__Line *lines[] = {&line};
    Holdfast__V1__ReserveRequest request = reserve_of(lines, 1);
    expect(LEDGER_RESERVE, pack(&request.base), NULL);
    line.quantity = 0;
    expect(LEDGER_RESERVE, pack(&request.base), "quantity");
    line.quantity = -1;
    expect(LEDGER_RESERVE, pack(&request.base), "quantity");
    line.quantity = LIMIT_QUANTITY + 1;
    expect(LEDGER_RESERVE, pack(&request.base), "quantity");
    line.quantity = 1;
    request.n_lines = 0;
    expect(LEDGER_RESERVE, pack(&request.base), "line");
    request.n_lines = 1;
    char id[257];
    memset(id, 'x', 256);
    id[256] = '\0';
    request.order_id = id;
    expect(LEDGER_RESERVE, pack(&request.base), "order");
    id[255] = '\0';
    expect(LEDGER_RESERVE, pack(&request.base), NULL);
    request.order_id = (char *)(uintptr_t)"";
    expect(LEDGER_RESERVE, pack(&request.base), "order");
    request.order_id = (char *)(uintptr_t)"\xff\xfe";
    expect(LEDGER_RESERVE, pack(&request.base), "UTF-8");

    Holdfast__V1__DeductRequest deduct = HOLDFAST__V1__DEDUCT_REQUEST__INIT;
    deduct.order_id = (char *)(uintptr_t)"o";
    expect(LEDGER_DEDUCT, pack(&deduct.base), NULL);
    deduct.n_lines = 1;
    deduct.lines = lines;
    expect(LEDGER_DEDUCT, pack(&deduct.base), "request_id");

    Holdfast__V1__SetStockRequest set = HOLDFAST__V1__SET_STOCK_REQUEST__INIT;
    set.sku = (char *)(uintptr_t)"s";
    expect(LEDGER_SET_STOCK, pack(&set.base), "request_id");
    set.request_id = (char *)(uintptr_t)"r";
    expect(LEDGER_SET_STOCK, pack(&set.base), NULL);
    set.on_hand = -1;
    expect(LEDGER_SET_STOCK, pack(&set.base), "on_hand");
    set.on_hand = 1;
    Google__Protobuf__Timestamp made = GOOGLE__PROTOBUF__TIMESTAMP__INIT;
    made.seconds = INT64_MAX;
    set.requested_at = &made;
    expect(LEDGER_SET_STOCK, pack(&set.base), "requested_at");
}

/* What an older ledger does not have must not come into its log. */
static void test_a_command_of_a_later_version_waits_for_it(void **state)
{
    (void)state;
    Holdfast__V1__ReturnOrderRequest request = HOLDFAST__V1__RETURN_ORDER_REQUEST__INIT;
    request.order_id = (char *)(uintptr_t)"o";
    request.request_id = (char *)(uintptr_t)"r";
    struct buffer message = pack(&request.base);
    struct admission *admission = admission_new();
    struct admitted admitted = {.ledger_version = 1};
    struct error error = {0};
    assert_false(admission_command(admission, LEDGER_RETURN_ORDER, buffer_bytes(&message),
                                   &admitted, &error));
    assert_int_equal(error.kind, ERROR_PRECONDITION);
    assert_non_null(strstr(error.text, "holdfast cluster upgrade --to 7"));
    assert_int_equal(admitted.encoded.len, 0);
    admitted.ledger_version = 2;
    assert_true(admission_command(admission, LEDGER_RETURN_ORDER, buffer_bytes(&message), &admitted,
                                  &error));
    buffer_free(&admitted.encoded);
    buffer_free(&message);
    admission_free(admission);
}

static void test_10001_lines(void **state)
{
    (void)state;
    static Holdfast__V1__Line line;
    static Holdfast__V1__Line *lines[LIMIT_LINES + 1];
    line = line_of("s", 1);
    for (size_t i = 0; i < LIMIT_LINES + 1; i++) {
        lines[i] = &line;
    }
    Holdfast__V1__ReserveRequest request = reserve_of(lines, LIMIT_LINES);
    expect(LEDGER_RESERVE, pack(&request.base), NULL);
    request.n_lines++;
    expect(LEDGER_RESERVE, pack(&request.base), "too many lines: 10001");
}

static void raw(const char *bytes, size_t len, const char *words)
{
    struct error error = {0};
    bool ok =
        message_check(&holdfast__v1__reserve_request__descriptor, bytes_of(bytes, len), &error);
    if (words == NULL ? !ok : ok || strstr(error.text, words) == NULL) {
        fail_msg("expected '%s', got '%s'", words != NULL ? words : "(good)",
                 ok ? "(good)" : error.text);
    }
}

#define RAW(bytes, words) raw((bytes), sizeof(bytes) - 1, (words))

static void test_bytes_that_protobuf_would_let_pass(void **state)
{
    (void)state;
    RAW("\x0a\x01o", NULL);
    RAW("", NULL);
    RAW("\xa2\x06\x01x", "unknown field, number 100");
    RAW("\x12\x04\xa2\x06\x01x", "unknown field"); /* nested in a line */
    RAW("\x0a\x03o\0x", "NUL");
    RAW("\x0a\x02\xc0\x80", "UTF-8");
    RAW("\x20\x05", "unknown value"); /* mode 5 */
    RAW("\x20\x01", NULL);
    RAW("\x08\x01", "wire type"); /* order_id as a number */
    RAW("\x0a\x05o", "is truncated");
    RAW("\x0a", "is truncated");
    RAW("\x80", "not a protobuf message");
    RAW("\x00\x00", "not a protobuf message");
    RAW("\x0a\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", "is truncated");
    RAW("\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff", "not a protobuf message");
    RAW("\x0b\x0c", "wire type"); /* a group */
}

static void test_rubbish_never_crashes(void **state)
{
    (void)state;
    struct admission *admission = admission_new();
    srand(20261120);
    for (unsigned round = 0; round < 20000; round++) {
        uint8_t bytes[64];
        size_t len = (size_t)rand() % sizeof bytes;
        for (size_t i = 0; i < len; i++) {
            bytes[i] = (uint8_t)(rand() % 4 == 0 ? rand() : rand() % 32);
        }
        struct admitted admitted = {.ledger_version = LEDGER_VERSION};
        struct error error = {0};
        static const enum ledger_command_kind kinds[] = {
            LEDGER_SET_STOCK, LEDGER_ADJUST_STOCK, LEDGER_RESERVE, LEDGER_DEDUCT, LEDGER_RELEASE};
        if (!admission_command(admission, kinds[round % 5], bytes_of(bytes, len), &admitted,
                               &error)) {
            assert_true(error.text[0] != '\0');
        }
        error.text[0] = '\0';
        if (!admission_execute(admission, bytes_of(bytes, len), &admitted, &error)) {
            assert_true(error.text[0] != '\0');
        }
        buffer_free(&admitted.encoded);
    }
    admission_free(admission);
}

static void test_a_message_of_nothing_but_parts_is_bounded(void **state)
{
    (void)state;
    size_t len = 2 * (LIMIT_MESSAGE_PARTS + 10);
    uint8_t *bytes = malloc(len);
    assert_non_null(bytes);
    for (size_t i = 0; i < len; i += 2) {
        bytes[i] = 0x12; /* an empty line */
        bytes[i + 1] = 0;
    }
    struct buffer message = {bytes, len, len};
    expect(LEDGER_RESERVE, message, "nested messages");
}

static void test_execute_names_the_command(void **state)
{
    (void)state;
    Holdfast__V1__Line line = line_of("sku", 1);
    Holdfast__V1__Line *lines[] = {&line};
    Holdfast__V1__ReserveRequest good = reserve_of(lines, 1);
    Holdfast__V1__ReserveRequest bad = reserve_of(lines, 0);
    Holdfast__V1__Command commands[2] = {HOLDFAST__V1__COMMAND__INIT, HOLDFAST__V1__COMMAND__INIT};
    commands[0].command_case = HOLDFAST__V1__COMMAND__COMMAND_RESERVE;
    commands[0].reserve = &good;
    commands[1].command_case = HOLDFAST__V1__COMMAND__COMMAND_RESERVE;
    commands[1].reserve = &bad;
    Holdfast__V1__Command *pointers[] = {&commands[0], &commands[1]};
    Holdfast__V1__ExecuteRequest batch = HOLDFAST__V1__EXECUTE_REQUEST__INIT;
    batch.n_commands = 2;
    batch.commands = pointers;
    struct buffer message = pack(&batch.base);
    struct admission *admission = admission_new();
    struct admitted admitted = {.ledger_version = LEDGER_VERSION};
    struct error error = {0};
    assert_false(admission_execute(admission, buffer_bytes(&message), &admitted, &error));
    assert_non_null(strstr(error.text, "commands[1]"));
    buffer_free(&admitted.encoded);

    admitted = (struct admitted){.ledger_version = LEDGER_VERSION};
    assert_false(admission_execute(admission, (struct bytes){0}, &admitted, &error));
    assert_non_null(strstr(error.text, "empty"));
    buffer_free(&message);
    admission_free(admission);
}

/* What no log entry could hold is refused before it is written, in an atomic one too. */
static void test_an_atomic_execute_judges_forms_first(void **state)
{
    (void)state;
    char *text = malloc(70001);
    assert_non_null(text);
    memset(text, 'x', 70000);
    text[70000] = '\0';
    Holdfast__V1__Line line = line_of("sku", 1);
    Holdfast__V1__Line *lines[] = {&line};
    Holdfast__V1__ReserveRequest reserve = reserve_of(lines, 1);
    Holdfast__V1__Command command = HOLDFAST__V1__COMMAND__INIT;
    command.command_case = HOLDFAST__V1__COMMAND__COMMAND_RESERVE;
    command.reserve = &reserve;
    Holdfast__V1__Command *pointers[] = {&command};
    Holdfast__V1__ExecuteRequest batch = HOLDFAST__V1__EXECUTE_REQUEST__INIT;
    batch.atomic = true;
    batch.request_id = (char *)(uintptr_t)"r";
    batch.n_commands = 1;
    batch.commands = pointers;
    struct admission *admission = admission_new();
    static const char *const expected[] = {
        NULL, "commands[0]: remark", "commands[0]: a command in a batch must not set request_id"};
    for (int i = 0; i < 3; i++) {
        reserve.remark = i == 1 ? text : (char *)(uintptr_t)"";
        reserve.request_id = i == 2 ? text : (char *)(uintptr_t)"";
        struct buffer message = pack(&batch.base);
        struct admitted admitted = {.ledger_version = LEDGER_VERSION};
        struct error error = {0};
        bool good = admission_execute(admission, buffer_bytes(&message), &admitted, &error);
        assert_int_equal(good, expected[i] == NULL);
        if (!good && strstr(error.text, expected[i]) == NULL) {
            fail_msg("expected '%s', got '%s'", expected[i], error.text);
        }
        buffer_free(&admitted.encoded);
        buffer_free(&message);
    }
    admission_free(admission);
    free(text);
}

/* Each command for itself, or all of them. */
/* Returns the requested_at with which a Reserve from second 5000 goes into the log. */
static int64_t admitted_request_time(Holdfast__V1__ReserveRequest request)
{
    Google__Protobuf__Timestamp at = GOOGLE__PROTOBUF__TIMESTAMP__INIT;
    at.seconds = 5000;
    request.requested_at = &at;
    request.request_id = (char *)(uintptr_t)"r-1";
    struct buffer message = pack(&request.base);
    struct admission *admission = admission_new();
    struct admitted admitted = {.ledger_version = 4, .times = {4000000, 6000000, 400000}};
    struct error error;
    assert_true(
        admission_command(admission, LEDGER_RESERVE, buffer_bytes(&message), &admitted, &error));
    const struct ledger_commands commands = {.count = 1,
                                             .encoded = buffer_bytes(&admitted.encoded)};
    struct ledger_entry_reader reader = ledger_batch_open(&commands);
    struct ledger_command_lines lines = {0};
    struct ledger_command command;
    assert_true(ledger_entry_next(&reader, &command, &lines, &error));
    ledger_command_lines_free(&lines);
    buffer_free(&admitted.encoded);
    buffer_free(&message);
    admission_free(admission);
    return command.requested_at_ms;
}

static void test_a_request_time_is_replaced_only_if_the_order_recognizes_retries(void **state)
{
    (void)state;
    Holdfast__V1__Line line = line_of("sku", 1);
    Holdfast__V1__Line *lines[] = {&line};
    Holdfast__V1__ReserveRequest request = reserve_of(lines, 1);
    assert_int_equal(admitted_request_time(request), 400000);
    request.mode = HOLDFAST__V1__RESERVE_REQUEST__MODE__SET_LINES;
    assert_int_equal(admitted_request_time(request), 5000000);
}

static void test_an_execute_is_resent_in_part_or_as_a_whole(void **state)
{
    (void)state;
    Holdfast__V1__Line line = line_of("sku", 1);
    Holdfast__V1__Line *lines[] = {&line};
    Holdfast__V1__ReserveRequest first = reserve_of(lines, 1);
    Holdfast__V1__ReserveRequest second = reserve_of(lines, 1);
    second.resent = true;
    Holdfast__V1__Command commands[2] = {HOLDFAST__V1__COMMAND__INIT, HOLDFAST__V1__COMMAND__INIT};
    commands[0].command_case = commands[1].command_case = HOLDFAST__V1__COMMAND__COMMAND_RESERVE;
    commands[0].reserve = &first;
    commands[1].reserve = &second;
    Holdfast__V1__Command *pointers[] = {&commands[0], &commands[1]};
    Holdfast__V1__ExecuteRequest batch = HOLDFAST__V1__EXECUTE_REQUEST__INIT;
    batch.n_commands = 2;
    batch.commands = pointers;
    struct admission *admission = admission_new();
    for (int is_whole = 0; is_whole < 2; is_whole++) {
        batch.resent = is_whole;
        struct buffer message = pack(&batch.base);
        struct admitted admitted = {.ledger_version = LEDGER_VERSION};
        struct error error;
        assert_true(admission_execute(admission, buffer_bytes(&message), &admitted, &error));
        struct buffer entry = {0};
        struct ledger_entry_header header = {
            .format = LEDGER_ENTRY_FORMAT,
            .ledger_version = LEDGER_VERSION_FIRST,
            .time_ms = 1,
        };
        ledger_entry_begin(&entry, &header);
        ledger_entry_append_encoded(&entry, buffer_bytes(&admitted.encoded));
        ledger_entry_finish(&entry, 2);
        struct ledger_entry_reader reader;
        struct ledger_command_lines room = {0};
        struct ledger_command command;
        assert_true(ledger_entry_open(&reader, buffer_bytes(&entry), &error));
        assert_true(ledger_entry_next(&reader, &command, &room, &error));
        assert_int_equal(command.resent, is_whole);
        assert_true(ledger_entry_next(&reader, &command, &room, &error));
        assert_true(command.resent);
        ledger_command_lines_free(&room);
        buffer_free(&entry);
        buffer_free(&admitted.encoded);
        buffer_free(&message);
    }
    admission_free(admission);
}

static void test_what_orders_ask_for_is_counted(void **state)
{
    (void)state;
    Holdfast__V1__Line line = line_of("sku", 1);
    Holdfast__V1__Line *lines[] = {&line};
    Holdfast__V1__ReserveRequest order = reserve_of(lines, 1);
    Holdfast__V1__Command command = HOLDFAST__V1__COMMAND__INIT;
    command.command_case = HOLDFAST__V1__COMMAND__COMMAND_RESERVE;
    command.reserve = &order;
    Holdfast__V1__Command *pointers[HOT_SKU_MIN_ORDERS / 2];
    for (size_t i = 0; i < HOT_SKU_MIN_ORDERS / 2; i++) {
        pointers[i] = &command;
    }
    Holdfast__V1__ExecuteRequest batch = HOLDFAST__V1__EXECUTE_REQUEST__INIT;
    batch.n_commands = HOT_SKU_MIN_ORDERS / 2;
    batch.commands = pointers;
    struct admission *admission = admission_new();
    struct hot_skus *hot = admission_hot_skus(admission);
    hot_skus_upkeep(hot, HOT_SKUS_WINDOW_MS);
    for (int is_atomic = 0; is_atomic < 2; is_atomic++) {
        batch.atomic = is_atomic;
        batch.request_id = (char *)(uintptr_t)(is_atomic ? "r" : "");
        struct buffer message = pack(&batch.base);
        struct admitted admitted = {.ledger_version = LEDGER_VERSION};
        struct error error;
        assert_true(admission_execute(admission, buffer_bytes(&message), &admitted, &error));
        buffer_free(&admitted.encoded);
        buffer_free(&message);
    }
    const struct hot_sku *found;
    hot_skus_upkeep(hot, 2 * HOT_SKUS_WINDOW_MS);
    assert_int_equal(hot_skus_get(hot, &found), 1);
    assert_string_equal(found[0].sku, "sku");
    assert_int_equal(found[0].orders, HOT_SKU_MIN_ORDERS);
    admission_free(admission);
}

/* Admits an Execute of `first` and a Release. */
static bool has_reservation(Holdfast__V1__Command *first, bool atomic)
{
    Holdfast__V1__ReleaseRequest release = HOLDFAST__V1__RELEASE_REQUEST__INIT;
    release.order_id = (char *)(uintptr_t)"o-2";
    Holdfast__V1__Command second = HOLDFAST__V1__COMMAND__INIT;
    second.command_case = HOLDFAST__V1__COMMAND__COMMAND_RELEASE;
    second.release = &release;
    Holdfast__V1__Command *commands[] = {first, &second};
    Holdfast__V1__ExecuteRequest request = HOLDFAST__V1__EXECUTE_REQUEST__INIT;
    request.n_commands = 2;
    request.commands = commands;
    request.atomic = atomic;
    request.request_id = (char *)(uintptr_t)(atomic ? "r-1" : "");
    struct buffer message = pack(&request.base);
    struct admission *admission = admission_new();
    struct admitted admitted = {.ledger_version = LEDGER_VERSION};
    struct error error = {0};
    if (!admission_execute(admission, buffer_bytes(&message), &admitted, &error)) {
        fail_msg("refused: %s", error.text);
    }
    buffer_free(&admitted.encoded);
    buffer_free(&message);
    admission_free(admission);
    return admitted.has_reservation;
}

static void test_reserves_and_unforced_sales_are_reservations(void **state)
{
    (void)state;
    Holdfast__V1__Line line = line_of("sku", 1);
    Holdfast__V1__Line *lines[] = {&line};
    Holdfast__V1__ReserveRequest reserve = reserve_of(lines, 1);
    Holdfast__V1__DeductNowRequest sale = HOLDFAST__V1__DEDUCT_NOW_REQUEST__INIT;
    sale.order_id = reserve.order_id;
    sale.n_lines = 1;
    sale.lines = lines;
    Holdfast__V1__ReserveRequest paid = reserve;
    paid.confirm = paid.force = true;
    Google__Protobuf__Timestamp occurred_at = GOOGLE__PROTOBUF__TIMESTAMP__INIT;
    occurred_at.seconds = 1700000000;
    for (int atomic = 0; atomic < 2; atomic++) {
        Holdfast__V1__Command command = HOLDFAST__V1__COMMAND__INIT;
        command.command_case = HOLDFAST__V1__COMMAND__COMMAND_RESERVE;
        command.reserve = &reserve;
        assert_true(has_reservation(&command, atomic));
        command.command_case = HOLDFAST__V1__COMMAND__COMMAND_DEDUCT_NOW;
        command.deduct_now = &sale;
        sale.force = false;
        assert_true(has_reservation(&command, atomic));
        sale.force = true;
        assert_false(has_reservation(&command, atomic));
        sale.force = false;
        sale.occurred_at = &occurred_at;
        assert_false(has_reservation(&command, atomic));
        sale.occurred_at = NULL;
        command.command_case = HOLDFAST__V1__COMMAND__COMMAND_RESERVE;
        command.reserve = &paid;
        assert_false(has_reservation(&command, atomic));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_good_reserve_comes_out_as_it_went_in),
        cmocka_unit_test(test_refused_forms),
        cmocka_unit_test(test_reserves_and_unforced_sales_are_reservations),
        cmocka_unit_test(test_a_command_of_a_later_version_waits_for_it),
        cmocka_unit_test(test_10001_lines),
        cmocka_unit_test(test_bytes_that_protobuf_would_let_pass),
        cmocka_unit_test(test_rubbish_never_crashes),
        cmocka_unit_test(test_a_message_of_nothing_but_parts_is_bounded),
        cmocka_unit_test(test_execute_names_the_command),
        cmocka_unit_test(test_an_atomic_execute_judges_forms_first),
        cmocka_unit_test(test_a_request_time_is_replaced_only_if_the_order_recognizes_retries),
        cmocka_unit_test(test_an_execute_is_resent_in_part_or_as_a_whole),
        cmocka_unit_test(test_what_orders_ask_for_is_counted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
