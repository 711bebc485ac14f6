/* documents_test.c - force, the stock role flag, approvals, undo, claims and the bounds of lists.
 */
#include "cmocka_test.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "access/scope.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "memory_store.h"
#include "query/query.h"

#define TEXT(text) {(const uint8_t *)(text), sizeof(text) - 1}
#define LINES(...)                                                                                 \
    .lines = (const struct ledger_line[]){__VA_ARGS__},                                            \
    .line_count = sizeof((const struct ledger_line[]){__VA_ARGS__}) / sizeof(struct ledger_line)
#define A_IN(warehouse)    {TEXT("A"), warehouse, 1}
#define COMMAND(KIND, ...) ((struct ledger_command){.kind = LEDGER_##KIND, __VA_ARGS__})

#define NOW_MS INT64_C(1700000000000)

static struct ledger *ledger;
static struct memory_store *store;
static uint64_t log_index;

static void keep_verdict(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)position;
    *(enum ledger_verdict *)context = result->verdict;
}

static void execute_expecting(struct ledger_command command, enum ledger_verdict expected)
{
    const struct ledger_entry_header header = {
        .format = LEDGER_ENTRY_FORMAT,
        .ledger_version = log_index == 0 ? LEDGER_VERSION_FIRST : LEDGER_VERSION,
        .time_ms = NOW_MS};
    enum ledger_verdict verdict = LEDGER_VERDICT_UNSPECIFIED;
    struct buffer entry = {0};
    struct error error = {0};
    char request_id[24];
    snprintf(request_id, sizeof request_id, "r%" PRIu64, ++log_index);
    command.request_id = bytes_of_string(request_id);
    command.actor = command.actor.len != 0 ? command.actor : BYTES_LITERAL("ann");
    ledger_entry_begin(&entry, &header);
    ledger_command_encode(&entry, &command);
    ledger_entry_finish(&entry, 1);
    assert_true(
        ledger_apply(ledger, log_index, buffer_bytes(&entry), keep_verdict, &verdict, &error));
    assert_string_equal(ledger_verdict_name(verdict), ledger_verdict_name(expected));
    buffer_free(&entry);
}

static void execute(struct ledger_command command)
{
    execute_expecting(command, LEDGER_OK);
}

/* Warehouses 1 and 2 have 600 units of A. The orders "one", "two" and "both" hold units there. */
static int open_ledger(void **state)
{
    struct error error = {0};
    (void)state;
    log_index = 0;
    store = memory_store_new();
    ledger = ledger_open(memory_store_interface(store), &error);
    execute(COMMAND(RAISE_VERSION, .version = LEDGER_VERSION));
    execute(COMMAND(SET_STOCK, .sku = TEXT("A"), .warehouse = 1, .quantity = 600));
    execute(COMMAND(SET_STOCK, .sku = TEXT("A"), .warehouse = 2, .quantity = 600));
    execute(COMMAND(RESERVE, .order_id = TEXT("one"), LINES(A_IN(1))));
    execute(COMMAND(RESERVE, .order_id = TEXT("two"), LINES(A_IN(2))));
    execute(COMMAND(RESERVE, .order_id = TEXT("both"), LINES(A_IN(1), A_IN(2))));
    return 0;
}

static int close_ledger(void **state)
{
    (void)state;
    ledger_close(ledger);
    memory_store_free(store);
    return 0;
}

static void turn_approvals_on(void)
{
    execute(COMMAND(CHANGE_SETTINGS, .has_largest_adjustment = true,
                    .has_larger_adjustments_wait = true,
                    .settings = {.largest_adjustment = 100, .larger_adjustments_wait = 1}));
}

/* Makes a caller from grants as the command line takes them, such as "sell/app stock@2:TEA". */
static struct caller *caller_with(const char *grants)
{
    struct caller *caller = caller_new(BYTES_LITERAL("user"));
    while (*grants != '\0') {
        struct bytes name = bytes_of(grants, strcspn(grants, "/@: "));
        enum access_need role = NEED_READ;
        while (!bytes_equal(name, bytes_of_string(access_need_name(role)))) {
            role++;
        }
        grants += name.len;
        grants += *grants == '/';
        struct bytes channel = bytes_of(grants, strcspn(grants, "@: "));
        grants += channel.len;
        uint32_t warehouse = *grants == '@' ? (uint32_t)strtoul(grants + 1, NULL, 10) : 0;
        grants += strcspn(grants, ": ");
        grants += *grants == ':';
        struct bytes prefix = bytes_of(grants, strcspn(grants, " "));
        caller_grant_in_channel(caller, role, prefix, warehouse, channel);
        grants += prefix.len + (grants[prefix.len] == ' ');
    }
    return caller;
}

static enum scope_answer authorize(struct scope_call *call, struct ledger_command *command)
{
    struct error error = {0};
    enum access_need need = command->order_id.len != 0 ? NEED_SELL : NEED_STOCK;
    enum scope_answer answer = scope_authorize(call, need, command, &error);
    assert_true((answer == SCOPE_WITHIN) == (error.text[0] == '\0'));
    return answer;
}

static enum scope_answer authorize_at(unsigned version, const char *grants,
                                      struct ledger_command *command)
{
    struct caller *caller = caller_with(grants);
    struct scope_call call = {.caller = caller, .ledger = ledger, .ledger_version = version};
    enum scope_answer answer = authorize(&call, command);
    caller_release(caller);
    return answer;
}

static bool may(const char *grants, struct ledger_command command)
{
    enum scope_answer answer = authorize_at(LEDGER_VERSION, grants, &command);
    assert_int_not_equal(answer, SCOPE_UNAVAILABLE);
    return answer == SCOPE_WITHIN;
}

static bool is_limited(const char *grants, struct ledger_command command)
{
    assert_int_equal(authorize_at(LEDGER_VERSION, grants, &command), SCOPE_WITHIN);
    return command.lacks_stock_role;
}

/* ---- commands ---- */

static void force_needs_record_or_stock_for_each_level(void **state)
{
    (void)state;
    struct ledger_command sale =
        COMMAND(DEDUCT_NOW, .order_id = TEXT("new"), LINES(A_IN(2)), .force = true);
    assert_false(may("sell", sale));
    assert_false(may("stock", sale));
    assert_false(may("sell record@1", sale));
    assert_false(may("sell stock:B", sale));
    assert_true(may("record@2", sale));
    assert_true(may("sell stock@2", sale));
    assert_true(may("admin", sale));
    sale.replaces = BYTES_LITERAL("one");
    assert_true(may("sell record@2", sale));

    const struct ledger_command placed = COMMAND(
        DEDUCT_NOW, .order_id = TEXT("new"), LINES(A_IN(0)), .sources = {2, {2, 1}}, .force = true);
    assert_false(may("sell record@2", placed));
    assert_true(may("record@1 record@2", placed));

    assert_false(may("sell", COMMAND(DEDUCT, .order_id = TEXT("two"), .force = true)));
    assert_true(may("sell record@2", COMMAND(DEDUCT, .order_id = TEXT("two"), .force = true)));
    assert_false(may("sell record@2", COMMAND(DEDUCT, .order_id = TEXT("both"), .force = true)));
    assert_true(
        may("record@2", COMMAND(DEDUCT, .order_id = TEXT("both"), LINES(A_IN(2)), .force = true)));
    assert_false(may("sell record@2",
                     COMMAND(RESERVE, .order_id = TEXT("one"), LINES(A_IN(2)), .confirm = true,
                             .mode = LEDGER_RESERVE_ADD_LINES, .force = true)));
    assert_false(may("record", COMMAND(ADJUST_STOCK, .sku = TEXT("A"), .force = true)));
}

static void a_caller_without_the_stock_role_is_limited(void **state)
{
    (void)state;
    struct ledger_command cancel = COMMAND(CANCEL, .order_id = TEXT("two"));
    assert_true(is_limited("sell", cancel));
    assert_true(is_limited("record", cancel));
    assert_true(is_limited("sell stock@1", cancel));
    assert_false(is_limited("sell stock@2", cancel));
    assert_false(is_limited("admin", cancel));
    assert_true(is_limited("sell stock@2", COMMAND(CANCEL, .order_id = TEXT("both"))));
    assert_true(is_limited("sell stock@2", COMMAND(CANCEL, .order_id = TEXT("not yet"))));
    assert_true(is_limited("sell stock@2", COMMAND(RETURN_ORDER, .order_id = TEXT("two"),
                                                   .has_destination = true, .destination = 1)));
    const struct ledger_command back =
        COMMAND(RETURN_ORDER, .order_id = TEXT("one"), .has_destination = true, .destination = 2);
    assert_true(is_limited("read@1 sell@2 stock@2", back));
    assert_true(is_limited("read@1 sell@2 stock@2",
                           COMMAND(RETURN_ORDER, .order_id = TEXT("one"), LINES(A_IN(1)),
                                   .has_destination = true, .destination = 2)));
    assert_false(is_limited("sell@2 stock@1 stock@2", back));
    assert_true(is_limited("sell", COMMAND(RELEASE, .order_id = TEXT("two"), .occurred_at_ms = 1)));
    assert_false(is_limited("sell", COMMAND(DEDUCT, .order_id = TEXT("two"))));
    assert_false(is_limited("sell", COMMAND(RESERVE, .order_id = TEXT("new"), LINES(A_IN(1)))));

    assert_int_equal(authorize_at(LEDGER_VERSION_SIGNED_STOCK - 1, "sell", &cancel), SCOPE_WITHIN);
    assert_false(cancel.lacks_stock_role);
}

static void a_return_elsewhere_reads_the_order_and_sells_at_the_destination(void **state)
{
    (void)state;
    struct ledger_command back =
        COMMAND(RETURN_ORDER, .order_id = TEXT("one"), .has_destination = true, .destination = 2);
    assert_true(may("read@1 sell@2", back));
    assert_true(may("read sell@2:A", back));
    assert_false(may("read sell@2:B", back));
    assert_false(may("sell@2", back));
    assert_false(may("read sell@1", back));
    back.has_destination = false;
    assert_false(may("read sell@2", back));
}

static void order_commands_create_no_warehouse(void **state)
{
    (void)state;
    const struct ledger_command back =
        COMMAND(RETURN_ORDER, .order_id = TEXT("one"), .has_destination = true, .destination = 77);
    const struct ledger_command sale =
        COMMAND(DEDUCT_NOW, .order_id = TEXT("new"), LINES(A_IN(78)), .force = true);
    assert_false(may("sell", back));
    assert_false(may("record", sale));
    assert_true(may("sell stock", back));
    assert_true(may("record@78", sale));
    execute(COMMAND(PUT_WAREHOUSE, .warehouse = 77));
    execute(COMMAND(SET_STOCK, .sku = TEXT("B"), .warehouse = 78));
    assert_true(may("sell", back));
    assert_true(may("record", sale));
}

static void an_approver_needs_all_levels_of_the_waiting_command(void **state)
{
    (void)state;
    const struct ledger_command approve = COMMAND(APPROVE_ADJUSTMENT, .adjustment = 1);
    const struct ledger_command reject = COMMAND(REJECT_ADJUSTMENT, .adjustment = 2);
    turn_approvals_on();
    assert_false(may("stock@2", approve)); /* the number could still be given to any command */
    execute_expecting(COMMAND(SET_STOCK, .sku = TEXT("A"), .warehouse = 2, .quantity = 5000),
                      LEDGER_AWAITS_APPROVAL);
    execute(COMMAND(SHIP_TRANSFER, .transfer_id = TEXT("t"), .to_warehouse = 3,
                    LINES(A_IN(1), {TEXT("A"), 2, 500})));
    execute_expecting(COMMAND(CANCEL_TRANSFER, .transfer_id = TEXT("t"), .lost = true),
                      LEDGER_AWAITS_APPROVAL);
    assert_true(may("stock@2", approve));
    assert_false(may("stock@1 sell@2", approve));
    assert_false(may("stock@2", reject));
    assert_true(may("stock@1 stock@2", reject));
    execute(reject);
    assert_true(may("stock@1 stock@2", reject)); /* a retry */
}

static void an_undo_needs_the_levels_adjustments_and_cutoffs(void **state)
{
    (void)state;
    const struct ledger_command undo = COMMAND(UNDO_IMPORT, .import_id = TEXT("f"));
    const struct ledger_command complete =
        COMMAND(COMPLETE_IMPORT, .import_id = TEXT("f"), .warehouse = 2, .sku_prefix = TEXT("B"),
                .as_of_ms = NOW_MS);
    assert_false(may("stock@2", undo));
    execute(COMMAND(SET_STOCK, .sku = TEXT("A"), .warehouse = 2, .quantity = 9,
                    .import_id = TEXT("f")));
    assert_true(may("stock@2:A", undo));
    assert_false(may("stock@1", undo));
    assert_false(may("stock@1", COMMAND(UNDO_IMPORT, .import_id = TEXT("f"), .dry_run = true)));

    assert_true(may("stock@2:A stock@2:B", complete));
    assert_false(may("stock@2:A stock@2:BB", complete));
    assert_false(may("stock@1", complete));
    execute(complete);
    assert_false(may("stock@2:A", undo));
    assert_true(may("stock@2", undo));

    turn_approvals_on();
    execute_expecting(COMMAND(SET_STOCK, .sku = TEXT("A"), .warehouse = 3, .quantity = 5000,
                              .import_id = TEXT("f")),
                      LEDGER_AWAITS_APPROVAL);
    assert_false(may("stock@2", undo));
    assert_true(may("stock@2 stock@3", undo));

    struct caller *caller = caller_with("stock@2 stock@3");
    struct ledger_command copy = undo;
    struct scope_call nearly_spent = {
        .caller = caller, .ledger = ledger, .records_read = LIMIT_SCOPE_RECORDS - 2};
    assert_int_equal(authorize(&nearly_spent, &copy), SCOPE_OUTSIDE);
    caller_release(caller);
}

static void adding_to_a_partial_count_needs_its_other_skus(void **state)
{
    (void)state;
    execute(COMMAND(SET_STOCK, .sku = TEXT("B")));
    execute(COMMAND(SET_STOCK, .sku = TEXT("B2")));
    execute(COMMAND(OPEN_COUNT, .count_id = TEXT("a"), LINES({TEXT("A"), 0, 0})));
    execute(
        COMMAND(OPEN_COUNT, .count_id = TEXT("ab"), LINES({TEXT("A"), 0, 0}, {TEXT("B"), 0, 0})));
    execute(COMMAND(OPEN_COUNT, .count_id = TEXT("whole")));
    execute(COMMAND(SUBMIT_COUNT, .count_id = TEXT("whole"), LINES(A_IN(0))));
    struct ledger_command submit =
        COMMAND(SUBMIT_COUNT, .count_id = TEXT("a"), LINES({TEXT("B"), 0, 1}));
    assert_false(may("stock:B", submit));
    assert_true(may("stock:A stock:B", submit));
    assert_true(may("stock@1", submit));
    submit.count_id = BYTES_LITERAL("ab");
    assert_true(may("stock:B", submit));
    submit.count_id = BYTES_LITERAL("whole");
    assert_true(may("stock:B", submit));
    assert_false(may("stock:B", COMMAND(SUBMIT_COUNT, .count_id = TEXT("ab"),
                                        LINES({TEXT("B"), 0, 1}, {TEXT("B2"), 0, 1}))));
}

static void adding_to_an_import_needs_access_to_it(void **state)
{
    (void)state;
    static const char *const foreign_ids[] = {"row", "cutoff", "pending"};
    struct ledger_command additions[] = {
        COMMAND(SET_STOCK, .sku = TEXT("A"), .warehouse = 1),
        COMMAND(SET_POLICY, .sku = TEXT("A"), .warehouse = 1, .has_safety_stock = true),
        COMMAND(COMPLETE_IMPORT, .warehouse = 1, .as_of_ms = NOW_MS)};
    execute(COMMAND(SET_STOCK, .sku = TEXT("A"), .warehouse = 2, .quantity = 9,
                    .import_id = TEXT("row")));
    execute(COMMAND(SET_STOCK, .sku = TEXT("B"), .warehouse = 2, .import_id = TEXT("row")));
    execute(
        COMMAND(COMPLETE_IMPORT, .import_id = TEXT("cutoff"), .warehouse = 2, .as_of_ms = NOW_MS));
    turn_approvals_on();
    execute_expecting(COMMAND(SET_STOCK, .sku = TEXT("C"), .warehouse = 2, .quantity = 5000,
                              .import_id = TEXT("pending")),
                      LEDGER_AWAITS_APPROVAL);
    for (size_t i = 0; i < sizeof additions / sizeof additions[0]; i++) {
        for (size_t j = 0; j < sizeof foreign_ids / sizeof foreign_ids[0]; j++) {
            additions[i].import_id = bytes_of_string(foreign_ids[j]);
            assert_false(may("stock@1", additions[i]));
            assert_true(may("stock@1 stock@2", additions[i]));
        }
        additions[i].import_id = BYTES_LITERAL("new");
        assert_true(may("stock@1", additions[i]));
    }

    /* A call reads one record of an import, however many rows either of them has. */
    struct caller *caller = caller_with("stock@1 stock@2:A");
    struct scope_call call = {.caller = caller, .ledger = ledger};
    additions[0].import_id = BYTES_LITERAL("row");
    assert_int_equal(authorize(&call, &additions[0]), SCOPE_WITHIN);
    assert_int_equal(authorize(&call, &additions[0]), SCOPE_WITHIN);
    assert_int_equal(call.records_read, 1);
    additions[0].import_id = BYTES_LITERAL("cutoff");
    assert_int_equal(authorize(&call, &additions[0]), SCOPE_OUTSIDE);
    caller_release(caller);
}

static void the_receipt_that_closed_a_transfer_can_be_retried(void **state)
{
    (void)state;
    const struct ledger_command receive = COMMAND(RECEIVE_TRANSFER, .transfer_id = TEXT("t"));
    execute(COMMAND(SHIP_TRANSFER, .transfer_id = TEXT("t"), .to_warehouse = 2, LINES(A_IN(1))));
    execute(receive);
    assert_true(may("stock@2", receive));
    assert_false(may("stock@1", receive));
}

enum { LARGE = 1600 };

/* Creates the stock levels L0, L1 and so on in warehouse 1, and returns a line for each. */
static const struct ledger_line *large_lines(void)
{
    static char skus[LARGE][16];
    static struct ledger_line lines[LARGE];
    for (int i = 0; i < LARGE; i++) {
        snprintf(skus[i], sizeof skus[i], "L%d", i);
        lines[i] = (struct ledger_line){bytes_of_string(skus[i]), 0, 1};
        execute(COMMAND(SET_STOCK, .sku = lines[i].sku, .quantity = 9));
    }
    return lines;
}

/* Sends the two commands in turn in one call, and returns how many are accepted. */
static int accepted_in_a_batch(struct ledger_command first, struct ledger_command second)
{
    struct caller *caller = caller_with("sell:L stock:L");
    struct scope_call call = {.caller = caller, .ledger = ledger, .ledger_version = LEDGER_VERSION};
    int count = 0;
    while (count < LIMIT_BATCH_COMMANDS &&
           authorize(&call, count % 2 == 0 ? &first : &second) == SCOPE_WITHIN) {
        count++;
    }
    assert_false(first.lacks_stock_role || second.lacks_stock_role);
    caller_release(caller);
    return count;
}

static void a_call_reads_a_limited_number_of_lines(void **state)
{
    (void)state;
    const struct ledger_line *lines = large_lines();
    static const struct bytes ids[] = {TEXT("x"), TEXT("y")};
    const struct ledger_line unlisted = {TEXT("L-new"), 0, 1};
    struct ledger_command submit[2];
    struct ledger_command cancel[2];
    static struct ledger_line counted[LARGE];
    for (size_t i = 0; i < LARGE; i++) {
        counted[i].sku = lines[i].sku;
    }
    for (size_t i = 0; i < 2; i++) {
        execute(COMMAND(RESERVE, .order_id = ids[i], .lines = lines, .line_count = LARGE));
        execute(COMMAND(OPEN_COUNT, .count_id = ids[i], .lines = counted, .line_count = LARGE));
        submit[i] = COMMAND(SUBMIT_COUNT, .count_id = ids[i], .lines = &unlisted, .line_count = 1);
        cancel[i] = COMMAND(CANCEL, .order_id = ids[i]);
    }
    execute(COMMAND(SHIP_TRANSFER, .transfer_id = ids[0], .to_warehouse = 2, .lines = lines,
                    .line_count = LARGE));
    const struct ledger_command receive = COMMAND(RECEIVE_TRANSFER, .transfer_id = ids[0]);
    assert_int_equal(accepted_in_a_batch(submit[0], submit[0]), LIMIT_BATCH_COMMANDS);
    assert_int_equal(accepted_in_a_batch(cancel[0], cancel[0]), LIMIT_BATCH_COMMANDS);
    assert_int_equal(accepted_in_a_batch(submit[0], submit[1]), LIMIT_SCOPE_RECORDS / LARGE);
    assert_in_range(accepted_in_a_batch(cancel[0], cancel[1]), 100, 1000);
    assert_in_range(accepted_in_a_batch(receive, receive), 100, 1000);
}

static void an_accepted_order_stands_for_no_other_role_or_document(void **state)
{
    (void)state;
    execute(COMMAND(OPEN_COUNT, .count_id = TEXT("two"), LINES({TEXT("A"), 0, 0})));
    struct caller *caller = caller_with("sell@2 stock@2 record@3");
    struct scope_call call = {.caller = caller, .ledger = ledger};
    assert_int_equal(authorize(&call, &COMMAND(DEDUCT, .order_id = TEXT("two"))), SCOPE_WITHIN);
    assert_int_equal(authorize(&call, &COMMAND(DEDUCT, .order_id = TEXT("one"))), SCOPE_OUTSIDE);
    struct error error;
    struct bytes two = TEXT("two");
    assert_int_equal(scope_order(&call, NEED_ADMIN, two, true, &error), SCOPE_OUTSIDE);
    assert_int_equal(scope_order(&call, NEED_STOCK, two, true, &error), SCOPE_WITHIN);
    assert_int_equal(authorize(&call, &COMMAND(POST_COUNT, .count_id = two)), SCOPE_OUTSIDE);
    caller_release(caller);
}

/* ---- commands in flight ---- */

static struct claim_table claims;

static struct scope_call begin_call(const char *grants)
{
    struct caller *caller = caller_with(grants);
    return (struct scope_call){.caller = caller,
                               .ledger = ledger,
                               .ledger_version = LEDGER_VERSION,
                               .claims = {.table = &claims, .caller = caller}};
}

static void end_call(struct scope_call *call)
{
    claims_release(&call->claims);
    caller_release(call->claims.caller);
}

/* Returns whether the second command has to wait for the first, and checks that it need not wait
 * any longer than that. */
static bool waits_for(const char *first_grants, struct ledger_command first,
                      const char *second_grants, struct ledger_command second)
{
    struct scope_call first_call = begin_call(first_grants);
    struct scope_call second_call = begin_call(second_grants);
    assert_int_equal(authorize(&first_call, &first), SCOPE_WITHIN);
    enum scope_answer answer = authorize(&second_call, &second);
    assert_int_not_equal(answer, SCOPE_OUTSIDE);
    end_call(&first_call);
    assert_int_equal(authorize(&second_call, &second), SCOPE_WITHIN);
    end_call(&second_call);
    return answer == SCOPE_UNAVAILABLE;
}

static bool conflict(const char *a_grants, struct ledger_command a, const char *b_grants,
                     struct ledger_command b)
{
    bool waits = waits_for(a_grants, a, b_grants, b);
    assert_true(waits == waits_for(b_grants, b, a_grants, a));
    return waits;
}

static struct ledger_command edit_of(const char *order_id, const struct ledger_line *line)
{
    return COMMAND(RESERVE, .order_id = bytes_of_string(order_id), .lines = line, .line_count = 1,
                   .mode = LEDGER_RESERVE_ADD_LINES);
}

static const struct ledger_line in_1 = A_IN(1);
static const struct ledger_line in_2 = A_IN(2);

static void a_document_cannot_grow_under_a_scoped_command(void **state)
{
    (void)state;
    const struct ledger_command deduct = COMMAND(DEDUCT, .order_id = TEXT("two"));
    const struct ledger_command create = COMMAND(RESERVE, .order_id = TEXT("new"), LINES(A_IN(1)));
    assert_true(conflict("sell@2", deduct, "sell", edit_of("two", &in_1)));
    assert_true(conflict("sell@2", edit_of("new", &in_2), "sell@1", create));
    assert_true(conflict("sell@2", edit_of("new", &in_2), "sell@1", edit_of("new", &in_1)));
    assert_false(conflict("sell@2", deduct, "sell@2", edit_of("two", &in_2)));
    assert_false(conflict("sell@2", deduct, "sell", edit_of("one", &in_1)));
    assert_false(conflict("sell", deduct, "sell", edit_of("two", &in_1)));

    const struct ledger_command ship =
        COMMAND(SHIP_TRANSFER, .transfer_id = TEXT("t"), .to_warehouse = 3, LINES(A_IN(2)));
    execute(ship);
    assert_true(
        conflict("stock@3", COMMAND(RECEIVE_TRANSFER, .transfer_id = TEXT("t")), "stock@2", ship));

    execute(COMMAND(OPEN_COUNT, .count_id = TEXT("c"), LINES({TEXT("A"), 0, 0})));
    const struct ledger_command submit =
        COMMAND(SUBMIT_COUNT, .count_id = TEXT("c"), LINES(A_IN(0)));
    assert_true(conflict("stock:A", COMMAND(POST_COUNT, .count_id = TEXT("c")), "stock", submit));
    assert_false(conflict("stock:A", submit, "stock", submit));

    struct ledger_command row =
        COMMAND(SET_STOCK, .quantity = 9, .sku = TEXT("A"), .warehouse = 2, .import_id = TEXT("f"));
    execute(row);
    row.warehouse = 1;
    assert_true(
        conflict("stock@2", COMMAND(UNDO_IMPORT, .import_id = TEXT("f")), "stock@1 stock@2", row));
}

static void two_scopes_cannot_extend_a_document_at_once(void **state)
{
    (void)state;
    execute(COMMAND(OPEN_COUNT, .count_id = TEXT("c"), LINES({TEXT("A"), 0, 0})));
    const struct ledger_command add_b =
        COMMAND(SUBMIT_COUNT, .count_id = TEXT("c"), LINES({TEXT("B"), 0, 1}));
    const struct ledger_command add_c =
        COMMAND(SUBMIT_COUNT, .count_id = TEXT("c"), LINES({TEXT("C"), 0, 1}));
    assert_true(conflict("stock:A stock:B", add_b, "stock:A stock:C", add_c));
    assert_false(conflict("stock@1", add_b, "stock", add_c));

    const struct ledger_command row_1 =
        COMMAND(SET_STOCK, .sku = TEXT("A"), .warehouse = 1, .import_id = TEXT("new"));
    const struct ledger_command row_2 =
        COMMAND(SET_STOCK, .sku = TEXT("A"), .warehouse = 2, .import_id = TEXT("new"));
    assert_true(conflict("stock@1", row_1, "stock@2", row_2));
    assert_false(conflict("stock@1", row_1, "stock@1", row_1));
}

/* ---- channels and pools ---- */

static struct ledger_command order_in(const char *channel, const char *order_id)
{
    return COMMAND(RESERVE, .order_id = bytes_of_string(order_id),
                   .channel = bytes_of_string(channel), .lines = &in_1, .line_count = 1);
}

static bool is_denied_with(const char *grants, struct ledger_command command, const char *text)
{
    struct caller *caller = caller_with(grants);
    struct error error = {0};
    enum scope_answer answer = scope_command(caller, NEED_SELL, ledger, &command, &error);
    caller_release(caller);
    return answer == SCOPE_OUTSIDE && strstr(error.text, text) != NULL;
}

static void a_channel_role_must_name_its_channel_on_a_new_order(void **state)
{
    (void)state;
    const enum ledger_command_kind kinds[] = {LEDGER_RESERVE, LEDGER_DEDUCT_NOW};
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        struct ledger_command order = order_in("app", "new");
        order.kind = kinds[i];
        assert_true(may("sell/app", order));
        assert_true(may("sell/web sell/app@1", order));
        assert_true(may("sell", order));
        assert_false(may("sell/web", order));
        assert_false(may("sell/web@1 sell/app@2", order));
        order.channel.len = 0;
        assert_false(may("sell/app", order));
        assert_true(may("sell/app sell@1", order));
    }
    assert_false(may("sell/app", edit_of("new", &in_1)));
}

static void a_channel_role_changes_only_orders_of_its_channel(void **state)
{
    (void)state;
    execute(order_in("app", "of app"));
    execute(order_in("web", "of web"));
    const struct ledger_command commands[] = {
        COMMAND(RESERVE, LINES(A_IN(1))),
        COMMAND(RESERVE, LINES(A_IN(1)), .channel = TEXT("app")),
        COMMAND(RESERVE, LINES(A_IN(2)), .mode = LEDGER_RESERVE_ADD_LINES),
        COMMAND(RESERVE, LINES(A_IN(2)), .mode = LEDGER_RESERVE_SET_LINES),
        COMMAND(DEDUCT_NOW, LINES(A_IN(1)), .channel = TEXT("app")),
        COMMAND(EXTEND, .line_count = 0),
        COMMAND(CONFIRM, .line_count = 0),
        COMMAND(DEDUCT, .line_count = 0),
        COMMAND(DEDUCT, LINES(A_IN(1))),
        COMMAND(RELEASE, LINES(A_IN(1))),
        COMMAND(CANCEL, .line_count = 0),
        COMMAND(RETURN_ORDER, LINES(A_IN(1)), .hold_again = TEXT("again")),
        COMMAND(RETURN_ORDER, .has_destination = true, .destination = 2),
    };
    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        struct ledger_command command = commands[i];
        command.order_id = BYTES_LITERAL("of app");
        assert_true(may("sell/app", command));
        command.order_id = BYTES_LITERAL("of web");
        assert_false(may("sell/app", command));
        assert_true(may("sell", command));
        command.order_id = BYTES_LITERAL("one"); /* it has no channel */
        assert_false(may("sell/app", command));
    }

    struct ledger_command successor = order_in("app", "new");
    successor.replaces = BYTES_LITERAL("of app");
    assert_true(may("sell/app", successor));
    successor.replaces = BYTES_LITERAL("of web");
    assert_true(is_denied_with("sell/app", successor, "`replaces` belongs to another channel"));
    successor.replaces = BYTES_LITERAL("one");
    assert_false(may("sell/app", successor));
    assert_true(may("sell/app sell@1", successor));
}

static void a_channel_role_can_release_an_unknown_order_and_retry_that(void **state)
{
    (void)state;
    const struct ledger_command release = COMMAND(RELEASE, .order_id = TEXT("late"));
    assert_true(may("sell/app", release));
    execute(release);
    assert_true(may("sell/app", release));
    assert_true(may("sell/app", order_in("app", "late")));
}

static void force_is_limited_to_the_channel_of_its_role(void **state)
{
    (void)state;
    struct ledger_command sale = COMMAND(DEDUCT_NOW, .order_id = TEXT("new"), LINES(A_IN(1)),
                                         .channel = TEXT("app"), .force = true);
    assert_true(may("record/app", sale));
    assert_true(may("sell record/app", sale));
    assert_false(may("sell/app", sale));
    assert_false(may("sell/app record/web", sale));
    assert_false(may("sell record/web", sale));
    execute(order_in("web", "of web"));
    assert_false(
        may("sell record/app", COMMAND(DEDUCT, .order_id = TEXT("of web"), .force = true)));
    assert_true(is_limited("sell/web", COMMAND(CANCEL, .order_id = TEXT("of web"))));
    assert_false(is_limited("sell/web stock", COMMAND(CANCEL, .order_id = TEXT("of web"))));
}

static void sell_for_a_channel_does_not_cover_backdating(void **state)
{
    (void)state;
    execute(order_in("app", "of app"));
    const struct ledger_command commands[] = {
        COMMAND(DEDUCT_NOW, .order_id = TEXT("new"), LINES(A_IN(1)), .channel = TEXT("app")),
        COMMAND(DEDUCT, .order_id = TEXT("of app")),
        COMMAND(RELEASE, .order_id = TEXT("of app")),
        COMMAND(RETURN_ORDER, .order_id = TEXT("of app")),
    };
    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        struct ledger_command command = commands[i];
        assert_true(may("sell/app", command));
        command.occurred_at_ms = 1;
        assert_true(is_denied_with("sell/app", command, "occurred_at; that needs `record`"));
        assert_false(may("sell/app record/web", command));
        assert_false(may("sell/app record/app@2 sell@2 stock@2", command));
        assert_true(may("record/app", command));
        assert_true(may("sell/app sell@1", command));
        assert_true(may("sell/app stock", command));
    }
}

static void an_order_cannot_appear_in_another_channel_under_a_command(void **state)
{
    (void)state;
    const struct ledger_command cancel = COMMAND(CANCEL, .order_id = TEXT("new"));
    struct ledger_command sale = order_in("web", "new");
    sale.kind = LEDGER_DEDUCT_NOW;
    assert_true(conflict("sell/app", cancel, "sell/web", order_in("web", "new")));
    assert_true(conflict("sell/app", cancel, "sell", sale));
    assert_true(conflict("sell/app", cancel, "sell", edit_of("new", &in_1)));
    assert_true(conflict("sell/app", order_in("app", "new"), "sell/web", order_in("web", "new")));
    assert_false(conflict("sell/app", cancel, "sell/app", order_in("app", "new")));
    assert_false(conflict("sell/app", cancel, "sell/web", order_in("web", "other")));

    struct ledger_command successor = order_in("app", "successor");
    successor.replaces = BYTES_LITERAL("new");
    assert_true(conflict("sell/app", successor, "sell", sale));
}

static void an_order_accepted_for_its_channel_is_not_accepted_for_another(void **state)
{
    (void)state;
    execute(order_in("app", "of app"));
    struct scope_call call = begin_call("sell/app@1 sell@2");
    struct ledger_command extend = COMMAND(EXTEND, .order_id = TEXT("of app"));
    struct ledger_command successor =
        COMMAND(RESERVE, .order_id = TEXT("new"), .replaces = TEXT("of app"), LINES(A_IN(2)));
    assert_int_equal(authorize(&call, &extend), SCOPE_WITHIN);
    assert_int_equal(authorize(&call, &successor), SCOPE_OUTSIDE);
    end_call(&call);
}

static void a_pool_needs_its_skus_in_all_warehouses(void **state)
{
    (void)state;
    struct ledger_command sale =
        COMMAND(DEDUCT_NOW, .order_id = TEXT("new"), LINES(A_IN(0)), .pool = TEXT("eu"));
    assert_true(may("sell:A", sale));
    assert_false(may("sell:B", sale));
    assert_false(may("sell@1 sell@2", sale));
    sale.occurred_at_ms = 1;
    assert_true(is_limited("sell stock@1", sale));
    assert_false(is_limited("sell stock:A", sale));
    sale.force = true;
    assert_false(may("sell record@1", sale));
    assert_true(may("record:A", sale));
    sale.lines = &in_2; /* a line with a warehouse does not use the pool */
    assert_true(may("record@2", sale));

    assert_false(may("stock@1", COMMAND(PUT_POOL, .pool = TEXT("eu"))));
    assert_false(may("stock:A", COMMAND(REMOVE_POOL, .pool = TEXT("eu"))));
    assert_false(may("stock@1", COMMAND(PUT_QUOTA, .sku = TEXT("A"), .warehouse = 2)));
    assert_true(may("stock@2", COMMAND(PUT_QUOTA, .sku = TEXT("A"), .warehouse = 2)));
}

/* With `sources`, the lines match those of an existing order in any warehouse. */
static void purchase_limits_need_all_lines_of_an_existing_order(void **state)
{
    (void)state;
    struct ledger_command again = COMMAND(RESERVE, .order_id = TEXT("one"), LINES(A_IN(0)),
                                          .sources = {1, {2}}, .purchase_limits = TEXT("a list"));
    assert_false(may("sell@2", again));
    again.order_id = BYTES_LITERAL("two");
    assert_true(may("sell@2", again));
}

/* Makes adjustment 1: a late shipment "t" of the damaged units of A in warehouse 1. */
static void ship_late(uint32_t to_warehouse)
{
    execute(COMMAND(MARK_STOCK, .sku = TEXT("A"), .warehouse = 1, .quantity = 500,
                    .from_condition = LEDGER_SELLABLE, .condition = LEDGER_DAMAGED));
    execute(COMMAND(SET_STOCK, .sku = TEXT("A"), .warehouse = 1, .quantity = 600));
    turn_approvals_on();
    execute_expecting(COMMAND(SHIP_TRANSFER, .transfer_id = TEXT("t"), .to_warehouse = to_warehouse,
                              LINES({TEXT("A"), 1, 500}), .from_condition = LEDGER_DAMAGED,
                              .occurred_at_ms = NOW_MS - 2000),
                      LEDGER_AWAITS_APPROVAL);
}

static void an_approval_takes_the_claim_of_its_command(void **state)
{
    (void)state;
    const struct ledger_command receive = COMMAND(RECEIVE_TRANSFER, .transfer_id = TEXT("t"));
    const struct ledger_command approve = COMMAND(APPROVE_ADJUSTMENT, .adjustment = 1);
    execute(COMMAND(SHIP_TRANSFER, .transfer_id = TEXT("t"), .to_warehouse = 2, LINES(A_IN(1))));
    execute(receive);
    ship_late(3);
    assert_true(conflict("stock@1", approve, "stock@2", receive));
    assert_true(conflict("stock", approve, "stock@2", receive));
    assert_false(
        conflict("stock", COMMAND(REJECT_ADJUSTMENT, .adjustment = 1), "stock@2", receive));
}

static void reusing_an_id_of_another_scope_does_not_delay_its_owner(void **state)
{
    (void)state;
    execute(COMMAND(OPEN_COUNT, .count_id = TEXT("c"), .warehouse = 2));
    assert_false(conflict("stock@3", COMMAND(OPEN_COUNT, .count_id = TEXT("c"), .warehouse = 3),
                          "stock@2", COMMAND(POST_COUNT, .count_id = TEXT("c"))));
    assert_false(conflict("sell@3", COMMAND(RESERVE, .order_id = TEXT("two"), LINES(A_IN(3))),
                          "sell@2", edit_of("two", &in_2)));
    assert_false(conflict("sell@1",
                          COMMAND(RETURN_ORDER, .order_id = TEXT("one"), .hold_again = TEXT("two")),
                          "sell@2", edit_of("two", &in_2)));

    const struct ledger_command ship =
        COMMAND(SHIP_TRANSFER, .transfer_id = TEXT("t"), .to_warehouse = 2, LINES(A_IN(1)));
    const struct ledger_command other =
        COMMAND(SHIP_TRANSFER, .transfer_id = TEXT("t"), .to_warehouse = 2, LINES(A_IN(3)));
    execute(ship);
    assert_false(may("read stock@3", other));
    assert_true(may("stock@1", ship)); /* a retry */
    execute(COMMAND(RECEIVE_TRANSFER, .transfer_id = TEXT("t")));
    assert_true(may("stock@3", other));
}

static void an_edit_in_the_same_batch_gains_nothing(void **state)
{
    (void)state;
    struct scope_call call = begin_call("sell stock@2");
    struct ledger_command edit = edit_of("two", &in_1);
    struct ledger_command forced = COMMAND(DEDUCT, .order_id = TEXT("two"), .force = true);
    struct ledger_command cancel = COMMAND(CANCEL, .order_id = TEXT("two"));
    assert_int_equal(authorize(&call, &edit), SCOPE_WITHIN);
    assert_int_equal(authorize(&call, &forced), SCOPE_OUTSIDE);
    assert_int_equal(authorize(&call, &cancel), SCOPE_WITHIN);
    assert_true(cancel.lacks_stock_role);
    end_call(&call);
}

/* ---- lists ---- */

/* The caller frees the response. */
static void *list(const char *grants, const ProtobufCMessage *request,
                  const ProtobufCMessageDescriptor *response_type)
{
    struct caller *caller = caller_with(grants);
    const struct query_state state = {.ledger = ledger, .scoped_caller = caller};
    uint8_t packed[LIMIT_PAGE_TOKEN_BYTES];
    struct bytes message = bytes_of(packed, protobuf_c_message_pack(request, packed));
    struct buffer response = {0};
    struct arena arena;
    struct arena replies;
    struct error error = {0};
    arena_init(&arena, LIMIT_DECODE_BYTES);
    arena_init(&replies, LIMIT_REPLY_ARENA_BYTES);
    assert_int_equal(query_run(query_of(request->descriptor), &arena, &replies, &state, message,
                               &response, &error),
                     QUERY_DONE);
    void *unpacked = protobuf_c_message_unpack(response_type, NULL, response.len, response.data);
    arena_free(&arena);
    arena_free(&replies);
    buffer_free(&response);
    caller_release(caller);
    return unpacked;
}

static void open_count(const char *id, const char *sku)
{
    execute(
        COMMAND(OPEN_COUNT, .count_id = bytes_of_string(id), LINES({bytes_of_string(sku), 0, 0})));
}

static void hidden_rows_end_a_page_but_not_the_list(void **state)
{
    (void)state;
    char token[LIMIT_PAGE_TOKEN_BYTES + 1] = "";
    struct buffer pages = {0};
    execute(COMMAND(SET_STOCK, .sku = TEXT("B")));
    open_count("a", "A");
    for (int i = 0; i < 120; i++) {
        char id[16];
        snprintf(id, sizeof id, "b%d", i);
        open_count(id, "B");
    }
    open_count("c", "A");
    open_count("d", "A");
    open_count("e", "A");
    do {
        Holdfast__V1__ListCountsRequest request = HOLDFAST__V1__LIST_COUNTS_REQUEST__INIT;
        request.page_size = 2;
        request.page_token = token;
        Holdfast__V1__ListCountsResponse *page =
            list("read:A", &request.base, &holdfast__v1__list_counts_response__descriptor);
        for (size_t i = 0; i < page->n_counts; i++) {
            buffer_printf(&pages, "%s", page->counts[i]->count_id);
        }
        buffer_printf(&pages, "|");
        snprintf(token, sizeof token, "%s", page->next_page_token);
        protobuf_c_message_free_unpacked(&page->base, NULL);
    } while (token[0] != '\0');
    assert_string_equal((const char *)pages.data, "a|cd|e|");
    buffer_free(&pages);
}

static void pending_adjustments_are_found_behind_many_superseded_ones(void **state)
{
    (void)state;
    enum { FEEDS = LIMIT_WAITING_ADJUSTMENTS + 5 };
    const struct ledger_command adjust =
        COMMAND(ADJUST_STOCK, .sku = TEXT("A"), .quantity = 500, .reason = TEXT("FOUND"));
    turn_approvals_on();
    execute_expecting(adjust, LEDGER_AWAITS_APPROVAL);
    for (int i = 0; i < FEEDS; i++) {
        execute_expecting(COMMAND(SET_STOCK, .sku = TEXT("A"), .warehouse = 2, .quantity = 5000),
                          LEDGER_AWAITS_APPROVAL);
    }
    execute_expecting(adjust, LEDGER_AWAITS_APPROVAL);
    const Holdfast__V1__ListWaitingAdjustmentsRequest request =
        HOLDFAST__V1__LIST_WAITING_ADJUSTMENTS_REQUEST__INIT;
    Holdfast__V1__ListWaitingAdjustmentsResponse *page =
        list("read:A", &request.base, &holdfast__v1__list_waiting_adjustments_response__descriptor);
    assert_int_equal(page->n_adjustments, 3);
    assert_int_equal(page->adjustments[0]->adjustment, 1);
    assert_int_equal(page->adjustments[1]->adjustment, FEEDS + 1);
    assert_int_equal(page->adjustments[2]->adjustment, FEEDS + 2);
    protobuf_c_message_free_unpacked(&page->base, NULL);
}

static size_t adjustments_shown_to(const char *grants)
{
    const Holdfast__V1__ListWaitingAdjustmentsRequest request =
        HOLDFAST__V1__LIST_WAITING_ADJUSTMENTS_REQUEST__INIT;
    Holdfast__V1__ListWaitingAdjustmentsResponse *page =
        list(grants, &request.base, &holdfast__v1__list_waiting_adjustments_response__descriptor);
    size_t count = page->n_adjustments;
    protobuf_c_message_free_unpacked(&page->base, NULL);
    return count;
}

static void a_transfer_with_the_same_id_reveals_no_adjustment(void **state)
{
    (void)state;
    const struct ledger_command lose =
        COMMAND(CANCEL_TRANSFER, .transfer_id = TEXT("t"), .lost = true);
    ship_late(3);
    execute(COMMAND(SHIP_TRANSFER, .transfer_id = TEXT("t"), .to_warehouse = 1,
                    LINES({TEXT("A"), 2, 500})));
    assert_int_equal(adjustments_shown_to("stock@1"), 1);
    assert_int_equal(adjustments_shown_to("stock@2"), 0);

    /* Both ends of a transfer see its adjustment, but not those of the next one with that id. */
    execute(COMMAND(REJECT_ADJUSTMENT, .adjustment = 1));
    execute_expecting(lose, LEDGER_AWAITS_APPROVAL);
    assert_int_equal(adjustments_shown_to("stock@1"), 1);
    execute(COMMAND(RECEIVE_TRANSFER, .transfer_id = TEXT("t")));
    execute(COMMAND(SHIP_TRANSFER, .transfer_id = TEXT("t"), .to_warehouse = 3, LINES(A_IN(1))));
    assert_int_equal(adjustments_shown_to("stock@2"), 1);
    assert_int_equal(adjustments_shown_to("stock@3"), 0);
}

static void a_filter_is_narrowed_to_what_all_grants_share(void **state)
{
    (void)state;
    static const struct {
        const char *grants;
        const char *asked;
        const char *prefix;
        uint32_t warehouse;
    } cases[] = {
        {"read@2:TEA sell@2:TEN", "", "TE", 2},
        {"read@2:TEA sell@3:TEA", "TEAP", "TEAP", 0},
        {"read:TEA sell@2", "T", "T", 0},
        {"backup read@2:TEA", "T", "TEA", 2},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct caller *caller = caller_with(cases[i].grants);
        struct bytes prefix = bytes_of_string(cases[i].asked);
        uint32_t warehouse = 0;
        caller_narrow(caller, NEED_READ, &prefix, &warehouse);
        assert_true(bytes_equal(prefix, bytes_of_string(cases[i].prefix)));
        assert_int_equal(warehouse, cases[i].warehouse);
        caller_release(caller);
    }
}

#define LEDGER_TEST(name) cmocka_unit_test_setup_teardown(name, open_ledger, close_ledger)

int main(void)
{
    const struct CMUnitTest tests[] = {
        LEDGER_TEST(force_needs_record_or_stock_for_each_level),
        LEDGER_TEST(a_caller_without_the_stock_role_is_limited),
        LEDGER_TEST(a_return_elsewhere_reads_the_order_and_sells_at_the_destination),
        LEDGER_TEST(order_commands_create_no_warehouse),
        LEDGER_TEST(an_approver_needs_all_levels_of_the_waiting_command),
        LEDGER_TEST(an_undo_needs_the_levels_adjustments_and_cutoffs),
        LEDGER_TEST(adding_to_a_partial_count_needs_its_other_skus),
        LEDGER_TEST(adding_to_an_import_needs_access_to_it),
        LEDGER_TEST(the_receipt_that_closed_a_transfer_can_be_retried),
        LEDGER_TEST(a_document_cannot_grow_under_a_scoped_command),
        LEDGER_TEST(two_scopes_cannot_extend_a_document_at_once),
        LEDGER_TEST(a_channel_role_must_name_its_channel_on_a_new_order),
        LEDGER_TEST(a_channel_role_changes_only_orders_of_its_channel),
        LEDGER_TEST(a_channel_role_can_release_an_unknown_order_and_retry_that),
        LEDGER_TEST(force_is_limited_to_the_channel_of_its_role),
        LEDGER_TEST(sell_for_a_channel_does_not_cover_backdating),
        LEDGER_TEST(an_order_cannot_appear_in_another_channel_under_a_command),
        LEDGER_TEST(an_order_accepted_for_its_channel_is_not_accepted_for_another),
        LEDGER_TEST(a_pool_needs_its_skus_in_all_warehouses),
        LEDGER_TEST(purchase_limits_need_all_lines_of_an_existing_order),
        LEDGER_TEST(a_call_reads_a_limited_number_of_lines),
        LEDGER_TEST(an_accepted_order_stands_for_no_other_role_or_document),
        LEDGER_TEST(an_approval_takes_the_claim_of_its_command),
        LEDGER_TEST(reusing_an_id_of_another_scope_does_not_delay_its_owner),
        LEDGER_TEST(a_transfer_with_the_same_id_reveals_no_adjustment),
        LEDGER_TEST(an_edit_in_the_same_batch_gains_nothing),
        LEDGER_TEST(hidden_rows_end_a_page_but_not_the_list),
        LEDGER_TEST(pending_adjustments_are_found_behind_many_superseded_ones),
        cmocka_unit_test(a_filter_is_narrowed_to_what_all_grants_share),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
