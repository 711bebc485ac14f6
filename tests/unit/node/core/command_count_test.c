/* command_count_test.c - counting the client commands in a range of the log. */
#include "cmocka_test.h"

#include "../../storage/log_fixture.h"
#include "core/repair/command_count.h"
#include "ledger/command.h"
#include "raft/entry.h"

static int open_log(void **state)
{
    struct fixture *fixture = fixture_new(1, 64 << 10);
    fixture_open(fixture, NULL);
    *state = fixture;
    return 0;
}

static int close_log(void **state)
{
    fixture_free(*state);
    return 0;
}

static void append_record(struct log_store *log, enum entry_type type, struct bytes data)
{
    struct error error;
    const struct log_record record = {log_store_last_index(log) + 1, 1, (uint8_t)type, data};
    assert_true(log_store_append(log, &record, 1, &error));
}

static void append_commands(struct log_store *log, uint32_t orders, uint32_t registrations)
{
    const struct ledger_entry_header header = {
        .format = LEDGER_ENTRY_FORMAT, .ledger_version = LEDGER_VERSION_FIRST, .time_ms = 1};
    const struct ledger_line line = {.sku = BYTES_LITERAL("sku"), .quantity = 1};
    const struct ledger_command order = {
        .kind = LEDGER_RESERVE, .order_id = BYTES_LITERAL("o"), .lines = &line, .line_count = 1};
    const struct ledger_command registration = {
        .kind = LEDGER_REGISTER_NODE, .node_id = 1, .incarnation = 1};
    struct buffer entry = {0};
    ledger_entry_begin(&entry, &header);
    for (uint32_t i = 0; i < orders + registrations; i++) {
        ledger_command_encode(&entry, i < orders ? &order : &registration);
    }
    ledger_entry_finish(&entry, orders + registrations);
    append_record(log, ENTRY_COMMAND, buffer_bytes(&entry));
    buffer_free(&entry);
}

static struct command_count step_once(struct log_store *log, uint64_t first, uint64_t last)
{
    struct command_count count = command_count_of(first, last);
    assert_true(command_count_step(&count, log, &(struct error){0}));
    return count;
}

static void only_client_commands_in_the_range_count(void **state)
{
    struct log_store *log = ((struct fixture *)*state)->store;
    append_commands(log, 100, 0);
    append_record(log, ENTRY_CHANGE, BYTES_LITERAL("members"));
    append_commands(log, 0, 0);
    append_commands(log, 0, 1);
    append_commands(log, 3, 2);
    append_commands(log, 100, 0);
    struct command_count count = step_once(log, 2, 5);
    assert_true(command_count_is_complete(&count));
    assert_int_equal(count.commands, 3);
}

static void a_long_range_takes_several_steps(void **state)
{
    struct log_store *log = ((struct fixture *)*state)->store;
    for (int i = 0; i < 3000; i++) {
        append_commands(log, 2, 0);
    }
    struct command_count count = step_once(log, 1, 3000);
    assert_false(command_count_is_complete(&count));
    assert_true(command_count_step(&count, log, &(struct error){0}));
    assert_true(command_count_is_complete(&count));
    assert_int_equal(count.commands, 6000);
}

static void a_missing_or_undecodable_entry_fails_the_count(void **state)
{
    struct log_store *log = ((struct fixture *)*state)->store;
    append_commands(log, 1, 0);
    append_record(log, ENTRY_COMMAND, BYTES_LITERAL("not an entry"));
    for (uint64_t index = 2; index <= 3; index++) {
        struct command_count count = step_once(log, index, index);
        assert_true(count.has_failed);
        assert_false(command_count_is_complete(&count));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(only_client_commands_in_the_range_count, open_log,
                                        close_log),
        cmocka_unit_test_setup_teardown(a_long_range_takes_several_steps, open_log, close_log),
        cmocka_unit_test_setup_teardown(a_missing_or_undecodable_entry_fails_the_count, open_log,
                                        close_log),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
