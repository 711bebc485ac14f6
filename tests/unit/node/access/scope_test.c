/* A role for some stocks: which commands and reads it covers, and which not. */
#include "cmocka_test.h"

#include <stdio.h>

#include "access/scope.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "memory_store.h"
#include "message_json.h"

/* Of a literal, where constants are wanted. */
#define TEXT(text) {(const uint8_t *)(text), sizeof(text) - 1}

static struct ledger *ledger;
static struct memory_store *store;
static struct caller *of_a;   /* SKUs that begin with A, anywhere */
static struct caller *of_one; /* all SKUs, in warehouse 1 */

static void do_command(struct ledger_command command)
{
    static uint64_t index;
    struct buffer entry = {0};
    struct error error = {0};
    char request_id[24];
    const struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                               .ledger_version = index == 0 ? LEDGER_VERSION_FIRST
                                                                            : LEDGER_VERSION,
                                               .time_ms = 1700000000000};
    snprintf(request_id, sizeof request_id, "r%d", (int)++index);
    command.request_id = bytes_of_string(request_id);
    ledger_entry_begin(&entry, &header);
    ledger_command_encode(&entry, &command);
    ledger_entry_finish(&entry, 1);
    if (!ledger_apply(ledger, index, buffer_bytes(&entry), NULL, NULL, &error)) {
        fail_msg("%s", error.text);
    }
    buffer_free(&entry);
}

static void set_stock(struct bytes sku, uint32_t warehouse)
{
    do_command((struct ledger_command){
        .kind = LEDGER_SET_STOCK, .sku = sku, .warehouse = warehouse, .quantity = 100});
}

/* "mine" and "mixed" are orders, transfers and, in the warehouses 1 and 2, counts. */
static int open_ledger(void **state)
{
    static const struct ledger_line lines[] = {{TEXT("A1"), 1, 2}, {TEXT("B1"), 1, 2}};
    struct error error = {0};
    (void)state;
    store = memory_store_new();
    ledger = ledger_open(memory_store_interface(store), &error);
    assert_non_null(ledger);
    do_command((struct ledger_command){.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION});
    set_stock(BYTES_LITERAL("A1"), 1);
    set_stock(BYTES_LITERAL("B1"), 1);
    set_stock(BYTES_LITERAL("A1"), 2);
    for (uint32_t count = 1; count <= 2; count++) {
        struct bytes id = bytes_of_string(count == 1 ? "mine" : "mixed");
        do_command((struct ledger_command){
            .kind = LEDGER_RESERVE, .order_id = id, .lines = lines, .line_count = count});
        do_command((struct ledger_command){.kind = LEDGER_SHIP_TRANSFER,
                                           .transfer_id = id,
                                           .to_warehouse = 2,
                                           .lines = lines,
                                           .line_count = count});
        do_command(
            (struct ledger_command){.kind = LEDGER_OPEN_COUNT, .count_id = id, .warehouse = count});
    }
    static const struct ledger_line from_2[] = {{TEXT("A1"), 2, 1}};
    static const struct ledger_line skus[] = {{TEXT("A1"), 0, 0}, {TEXT("B1"), 0, 0}};
    static const struct ledger_command others[] = {
        {.kind = LEDGER_SHIP_TRANSFER,
         .transfer_id = TEXT("inbound"),
         .to_warehouse = 1,
         .lines = from_2,
         .line_count = 1},
        {.kind = LEDGER_SHIP_TRANSFER,
         .transfer_id = TEXT("elsewhere"),
         .to_warehouse = 3,
         .lines = from_2,
         .line_count = 1},
        {.kind = LEDGER_OPEN_COUNT,
         .count_id = TEXT("of-a"),
         .warehouse = 2,
         .lines = skus,
         .line_count = 1},
        {.kind = LEDGER_OPEN_COUNT,
         .count_id = TEXT("of-both"),
         .warehouse = 1,
         .lines = skus,
         .line_count = 2},
    };
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        do_command(others[i]);
    }
    of_a = caller_new(BYTES_LITERAL("a"));
    caller_grant(of_a, NEED_SELL, BYTES_LITERAL("A"), 0);
    caller_grant(of_a, NEED_STOCK, BYTES_LITERAL("A"), 0);
    of_one = caller_new(BYTES_LITERAL("one"));
    caller_grant(of_one, NEED_SELL, BYTES_LITERAL(""), 1);
    caller_grant(of_one, NEED_STOCK, BYTES_LITERAL(""), 1);
    return 0;
}

static int close_ledger(void **state)
{
    (void)state;
    ledger_close(ledger);
    memory_store_free(store);
    caller_release(of_a);
    caller_release(of_one);
    return 0;
}

/* ---- commands ---- */

static const struct ledger_line a1[] = {{TEXT("A1"), 0, 1}};
static const struct ledger_line a1_in_2[] = {{TEXT("A1"), 2, 1}};
static const struct ledger_line a1_b1[] = {{TEXT("A1"), 0, 1}, {TEXT("B1"), 0, 1}};

#define LINES(of)    .lines = (of), .line_count = sizeof(of) / sizeof(of)[0]
#define MINE         TEXT("mine")
#define MIXED        TEXT("mixed")
#define UNKNOWN      TEXT("unknown")
#define COMMAND(...) {__VA_ARGS__}

static const struct command_case {
    struct ledger_command command;
    bool a;   /* of_a may */
    bool one; /* of_one may */
} commands[] = {
    {COMMAND(.kind = LEDGER_SET_STOCK, .sku = TEXT("A1")), true, true},
    {COMMAND(.kind = LEDGER_SET_STOCK, .sku = TEXT("B1")), false, true},
    {COMMAND(.kind = LEDGER_ADJUST_STOCK, .sku = TEXT("A1"), .warehouse = 2), true, false},
    {COMMAND(.kind = LEDGER_SET_POLICY, .sku = TEXT("B"), .warehouse = 2), false, false},
    {COMMAND(.kind = LEDGER_PUT_ITEM, .sku = TEXT("A1")), true, false},
    {COMMAND(.kind = LEDGER_PUT_ITEM, .sku = TEXT("B1")), false, false},
    {COMMAND(.kind = LEDGER_RETIRE_SKU, .sku = TEXT("A")), true, true},
    {COMMAND(.kind = LEDGER_RESERVE, .order_id = UNKNOWN, LINES(a1)), true, true},
    {COMMAND(.kind = LEDGER_RESERVE, .order_id = UNKNOWN, LINES(a1_b1)), false, true},
    {COMMAND(.kind = LEDGER_RESERVE, .order_id = UNKNOWN, LINES(a1_in_2)), true, false},
    {COMMAND(.kind = LEDGER_RESERVE, .order_id = UNKNOWN, LINES(a1), .sources = {2, {1, 2}}), true,
     false},
    {COMMAND(.kind = LEDGER_RESERVE, .order_id = UNKNOWN, LINES(a1), .replaces = MIXED), false,
     true},
    {COMMAND(.kind = LEDGER_RESERVE, .order_id = MIXED, LINES(a1),
             .mode = LEDGER_RESERVE_SET_LINES),
     false, true},
    {COMMAND(.kind = LEDGER_RESERVE, .order_id = MIXED, LINES(a1),
             .mode = LEDGER_RESERVE_ADD_LINES),
     false, true},
    {COMMAND(.kind = LEDGER_RESERVE, .order_id = MINE, LINES(a1), .mode = LEDGER_RESERVE_ADD_LINES),
     true, true},
    {COMMAND(.kind = LEDGER_RESERVE, .order_id = UNKNOWN, LINES(a1),
             .mode = LEDGER_RESERVE_ADD_LINES),
     true, true},
    {COMMAND(.kind = LEDGER_RESERVE, .order_id = MIXED, LINES(a1), .mode = LEDGER_RESERVE_ADD_LINES,
             .has_ttl = true, .ttl_ms = 1000),
     false, true},
    {COMMAND(.kind = LEDGER_DEDUCT_NOW, .order_id = UNKNOWN, LINES(a1_b1)), false, true},
    {COMMAND(.kind = LEDGER_DEDUCT, .order_id = MINE), true, true},
    {COMMAND(.kind = LEDGER_DEDUCT, .order_id = MIXED), false, true},
    {COMMAND(.kind = LEDGER_DEDUCT, .order_id = MIXED, LINES(a1)), true, true},
    {COMMAND(.kind = LEDGER_DEDUCT, .order_id = MIXED, LINES(a1), .final = true), false, true},
    {COMMAND(.kind = LEDGER_RELEASE, .order_id = UNKNOWN), false, false},
    {COMMAND(.kind = LEDGER_RELEASE, .order_id = UNKNOWN, LINES(a1)), true, true},
    {COMMAND(.kind = LEDGER_CANCEL, .order_id = MIXED), false, true},
    {COMMAND(.kind = LEDGER_EXTEND, .order_id = MINE), true, true},
    {COMMAND(.kind = LEDGER_RETURN_ORDER, .order_id = MIXED, LINES(a1_b1)), false, true},
    {COMMAND(.kind = LEDGER_TRANSFER, LINES(a1), .to_warehouse = 2), true, false},
    {COMMAND(.kind = LEDGER_TRANSFER, LINES(a1_b1), .to_warehouse = 1), false, true},
    {COMMAND(.kind = LEDGER_SHIP_TRANSFER, LINES(a1_in_2), .to_warehouse = 1, .from_outside = true),
     true, true},
    {COMMAND(.kind = LEDGER_RECEIVE_TRANSFER, .transfer_id = MINE), true, false},
    {COMMAND(.kind = LEDGER_SHIP_TRANSFER, LINES(a1_b1), .to_warehouse = 2), false, true},
    {COMMAND(.kind = LEDGER_SHIP_TRANSFER, LINES(a1_in_2), .to_warehouse = 1), true, false},
    {COMMAND(.kind = LEDGER_SHIP_TRANSFER, LINES(a1), .to_warehouse = 2, .from_outside = true),
     true, false},
    {COMMAND(.kind = LEDGER_RECEIVE_TRANSFER, .transfer_id = MIXED), false, false},
    {COMMAND(.kind = LEDGER_RECEIVE_TRANSFER, .transfer_id = MIXED, LINES(a1)), true, false},
    {COMMAND(.kind = LEDGER_RECEIVE_TRANSFER, .transfer_id = TEXT("inbound")), true, true},
    {COMMAND(.kind = LEDGER_CANCEL_TRANSFER, .transfer_id = TEXT("inbound")), true, false},
    {COMMAND(.kind = LEDGER_CANCEL_TRANSFER, .transfer_id = MIXED), false, true},
    {COMMAND(.kind = LEDGER_POST_COUNT, .count_id = TEXT("of-a")), true, false},
    {COMMAND(.kind = LEDGER_CANCEL_COUNT, .count_id = TEXT("of-both")), false, true},
    {COMMAND(.kind = LEDGER_RECEIVE_TRANSFER, .transfer_id = UNKNOWN), false, false},
    {COMMAND(.kind = LEDGER_PUT_WAREHOUSE, .warehouse = 1), false, true},
    {COMMAND(.kind = LEDGER_PUT_WAREHOUSE, .warehouse = 2), false, false},
    {COMMAND(.kind = LEDGER_OPEN_COUNT, .warehouse = 1), false, true},
    {COMMAND(.kind = LEDGER_OPEN_COUNT, .warehouse = 2, LINES(a1)), true, false},
    {COMMAND(.kind = LEDGER_SUBMIT_COUNT, .count_id = MINE, LINES(a1)), true, true},
    {COMMAND(.kind = LEDGER_SUBMIT_COUNT, .count_id = MINE, LINES(a1_b1)), false, true},
    {COMMAND(.kind = LEDGER_SUBMIT_COUNT, .count_id = MIXED, LINES(a1)), true, false},
    {COMMAND(.kind = LEDGER_POST_COUNT, .count_id = MINE), false, true},
    {COMMAND(.kind = LEDGER_CANCEL_COUNT, .count_id = MIXED), false, false},
    {COMMAND(.kind = LEDGER_SUBMIT_COUNT, .count_id = UNKNOWN, LINES(a1)), false, false},
    {COMMAND(.kind = LEDGER_CHANGE_SETTINGS), false, false},
};

static void check_command(const struct caller *caller, const struct ledger_command *command,
                          size_t at, bool expected)
{
    struct error error = {0};
    enum scope_answer answer = scope_command(caller, NEED_SELL, ledger, command, &error);
    if (answer != (expected ? SCOPE_WITHIN : SCOPE_OUTSIDE) || expected != (error.text[0] == 0)) {
        fail_msg("commands[%zu] of %s: %d %s", at, caller->name, (int)answer, error.text);
    }
}

static void commands_are_judged_by_their_stocks(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++) {
        check_command(of_a, &commands[i].command, i, commands[i].a);
        check_command(of_one, &commands[i].command, i, commands[i].one);
    }
}

/* While the ledger is busy nothing is let pass that needs a look. */
static void what_can_not_be_looked_up_waits(void **state)
{
    (void)state;
    struct error error;
    const struct ledger_command release = {.kind = LEDGER_RELEASE, .order_id = MINE};
    const struct ledger_command set = {.kind = LEDGER_SET_STOCK, .sku = TEXT("A1")};
    assert_int_equal(scope_command(of_a, NEED_SELL, NULL, &release, &error), SCOPE_UNAVAILABLE);
    assert_int_equal(scope_command(of_a, NEED_STOCK, NULL, &set, &error), SCOPE_WITHIN);
}

/* ---- reads ---- */

/* Fields as in a query: "sku=A1&warehouse=2". */
static void check_read(const char *path, const ProtobufCMessageDescriptor *type, const char *json,
                       const struct caller *caller, bool expected)
{
    struct buffer packed = {0};
    struct error error = {0};
    if (!message_from_json(type, bytes_of_string(json), &packed, &error)) {
        fail_msg("%s %s: %s", path, json, error.text);
    }
    ProtobufCMessage *request = protobuf_c_message_unpack(type, NULL, packed.len, packed.data);
    enum scope_answer answer = scope_read(caller, ledger, type, request, &error);
    if (answer != (expected ? SCOPE_WITHIN : SCOPE_OUTSIDE)) {
        fail_msg("%s %s of %s: %d %s", path, json, caller->name, (int)answer, error.text);
    }
    protobuf_c_message_free_unpacked(request, NULL);
    buffer_free(&packed);
}

#define READ(name, json, a, one)                                                                   \
    {#name, &holdfast__v1__##name##_request__descriptor, (json), (a), (one)}

static void reads_are_judged_by_what_they_show(void **state)
{
    (void)state;
    static const struct {
        const char *name;
        const ProtobufCMessageDescriptor *type;
        const char *json;
        bool a;
        bool one;
    } reads[] = {
        READ(get_stock, "{\"sku\":\"A1\"}", true, true),
        READ(get_stock, "{\"sku\":\"B1\"}", false, true),
        READ(get_stock, "{\"sku\":\"A1\",\"warehouse\":2}", true, false),
        READ(batch_get_stock, "{\"keys\":[{\"sku\":\"A1\"},{\"sku\":\"B1\"}]}", false, true),
        READ(sum_stock, "{\"skus\":[\"A1\"]}", true, false),
        READ(check_stock, "{\"lines\":[{\"sku\":\"A1\"}]}", true, true),
        READ(check_stock, "{\"lines\":[{\"sku\":\"A1\"}],\"replaces\":\"mixed\"}", false, true),
        READ(list_stock, "{}", true, true),
        READ(list_stock, "{\"sku_prefix\":\"B\"}", false, true),
        READ(list_stock, "{\"warehouse\":2}", true, false),
        READ(get_order, "{\"order_id\":\"mine\"}", true, true),
        READ(get_order, "{\"order_id\":\"mixed\"}", false, true),
        READ(get_order, "{\"order_id\":\"unknown\"}", true, true),
        READ(list_orders, "{}", true, true),
        READ(list_orders, "{\"sku\":\"B1\"}", false, true),
        READ(list_history, "{\"sku\":\"A1\"}", true, true),
        READ(list_history, "{\"sku\":\"A1\",\"order_id\":\"mixed\"}", true, true),
        READ(list_history, "{\"order_id\":\"mixed\"}", true, true),
        READ(list_history, "{\"all_skus\":true}", true, true),
        READ(list_history, "{\"all_skus\":true,\"warehouse\":2}", true, false),
        READ(list_history, "{\"sku\":\"B1\"}", false, true),
        READ(list_history, "{\"all_skus\":true,\"by_stock_level\":true,\"sku_prefix\":\"B\"}",
             false, true),
        READ(sum_history, "{}", true, true),
        READ(list_past_stock, "{\"keys\":[{\"sku\":\"A1\"}]}", true, true),
        READ(get_report, "{}", false, false),
        READ(get_report, "{\"sku_prefix\":\"A\"}", true, false),
        READ(get_report, "{\"warehouse\":1}", false, true),
        READ(batch_get_items, "{\"skus\":[\"A1\"]}", true, true),
        READ(batch_get_items, "{\"skus\":[\"A1\",\"B1\"]}", false, true),
        READ(list_past_stock, "{}", true, true),
        READ(get_transfer, "{\"transfer_id\":\"mine\"}", true, true),
        READ(get_transfer, "{\"transfer_id\":\"inbound\"}", true, true),
        READ(get_transfer, "{\"transfer_id\":\"mixed\"}", false, true),
        READ(get_transfer, "{\"transfer_id\":\"elsewhere\"}", true, false),
        READ(get_count, "{\"count_id\":\"of-a\"}", true, false),
        READ(get_count, "{\"count_id\":\"of-both\"}", false, true),
        READ(list_count_lines, "{\"count_id\":\"of-a\"}", true, false),
        READ(list_count_lines, "{\"count_id\":\"of-both\"}", false, true),
        READ(get_transfer, "{\"transfer_id\":\"unknown\"}", true, true),
        READ(list_transfers, "{}", true, true),
        READ(get_count, "{\"count_id\":\"mine\"}", false, true),
        READ(list_counts, "{}", true, true),
        READ(list_count_lines, "{\"count_id\":\"mixed\"}", false, false),
        READ(get_item, "{\"sku\":\"A1\"}", true, true),
        READ(get_item, "{\"sku\":\"B1\"}", false, true),
        READ(search_skus, "{\"terms\":[\"b\"]}", true, true),
        READ(search_items, "{}", true, true),
        READ(search_items, "{\"sku_prefix\":\"A\"}", true, true),
        READ(search_items, "{\"sku_prefix\":\"A\",\"query\":\"tea\"}", true, true),
        READ(search_items, "{\"sku_prefix\":\"B\",\"barcode\":\"1\"}", false, true),
        READ(get_warehouse, "{\"warehouse\":2}", true, true),
        READ(list_warehouses, "{}", true, true),
        READ(get_settings, "{}", true, true),
        READ(watch, "{}", false, false),
        READ(watch, "{\"warehouses\":[1]}", false, true),
        READ(watch, "{\"skus\":[\"A1\",\"A2\"]}", true, false),
        READ(watch, "{\"skus\":[\"B1\"],\"sku_prefix\":\"A\"}", false, false),
        READ(watch, "{\"sku_prefix\":\"A\",\"warehouses\":[1,2]}", true, false),
    };
    for (size_t i = 0; i < sizeof reads / sizeof reads[0]; i++) {
        check_read(reads[i].name, reads[i].type, reads[i].json, of_a, reads[i].a);
        check_read(reads[i].name, reads[i].type, reads[i].json, of_one, reads[i].one);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(commands_are_judged_by_their_stocks),
        cmocka_unit_test(what_can_not_be_looked_up_waits),
        cmocka_unit_test(reads_are_judged_by_what_they_show),
    };
    return cmocka_run_group_tests(tests, open_ledger, close_ledger);
}
