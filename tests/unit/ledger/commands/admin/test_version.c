/* The ledger's version: raised by a command, kept in the state, and what a program makes of one
 * that it does not know. */
#include "cmocka_with_headers.h"

#include <stdio.h>
#include <string.h>

#include "base/limits.h"
#include "ledger/ledger.h"
#include "memory_store.h"

struct scene {
    struct memory_store *store;
    struct ledger *ledger;
    uint64_t index;
    struct ledger_result result; /* of the last command */
    struct error error;
};

static void begin(struct scene *scene, uint16_t known)
{
    *scene = (struct scene){.store = memory_store_new()};
    scene->ledger = ledger_open_knowing(memory_store_interface(scene->store), known, &scene->error);
    assert_non_null(scene->ledger);
}

static void end(struct scene *scene)
{
    ledger_close(scene->ledger);
    memory_store_free(scene->store);
}

static void note(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)position;
    ((struct scene *)context)->result = *result;
}

/* An entry with this header's version; version 0: without a command. */
static bool raise(struct scene *scene, uint16_t header_version, uint16_t version)
{
    const struct ledger_entry_header header = {
        .format = LEDGER_ENTRY_FORMAT, .ledger_version = header_version, .time_ms = 1700000000000};
    const struct ledger_command command = {.kind = LEDGER_RAISE_VERSION, .version = version};
    struct buffer entry = {0};
    ledger_entry_begin(&entry, &header);
    if (version != 0) {
        ledger_command_encode(&entry, &command);
    }
    ledger_entry_finish(&entry, version != 0);
    scene->result = (struct ledger_result){0};
    bool ok = ledger_apply(scene->ledger, ++scene->index, buffer_bytes(&entry), note, scene,
                           &scene->error);
    buffer_free(&entry);
    return ok;
}

static void count_result(void *context, uint32_t position, const struct ledger_result *result)
{
    uint32_t *executed = context;
    (void)position;
    assert_int_equal(result->verdict, LEDGER_OK);
    ++*executed;
}

static void a_new_ledger_begins_with_the_first(void **state)
{
    (void)state;
    struct scene scene;
    begin(&scene, 7);
    assert_int_equal(ledger_version(scene.ledger), LEDGER_VERSION_FIRST);
    assert_true(raise(&scene, 1, 0));
    assert_int_equal(ledger_version(scene.ledger), LEDGER_VERSION_FIRST);
    end(&scene);
}

static void it_goes_up_only(void **state)
{
    (void)state;
    struct scene scene;
    begin(&scene, 7);
    struct hash128 before = ledger_digest(scene.ledger);
    assert_true(raise(&scene, 1, 3));
    assert_int_equal(scene.result.verdict, LEDGER_OK);
    assert_false(scene.result.replayed);
    assert_int_equal(ledger_version(scene.ledger), 3);
    assert_false(hash128_equal(before, ledger_digest(scene.ledger)));
    assert_true(raise(&scene, 1, 3)); /* stamped by a leader that had not applied it yet */
    assert_int_equal(scene.result.verdict, LEDGER_OK);
    assert_true(scene.result.replayed);
    assert_true(raise(&scene, 1, 2));
    assert_int_equal(scene.result.verdict, LEDGER_VERSION_MISMATCH);
    assert_int_equal(ledger_version(scene.ledger), 3);
    end(&scene);
}

static void the_state_keeps_it(void **state)
{
    (void)state;
    struct scene scene;
    begin(&scene, 3);
    assert_true(raise(&scene, 1, 3));
    ledger_close(scene.ledger);
    scene.ledger = ledger_open_knowing(memory_store_interface(scene.store), 3, &scene.error);
    assert_non_null(scene.ledger);
    assert_int_equal(ledger_version(scene.ledger), 3);
    assert_null(ledger_open_knowing(memory_store_interface(scene.store), 2, &scene.error));
    assert_non_null(
        strstr(scene.error.text,
               "the state uses ledger version 3, but this program supports versions up to 2: "
               "upgrade this node to a release that supports version 3"));
    end(&scene);
}

/* No verdict: those who know it go on. */
static void a_program_stops_at_what_it_does_not_know(void **state)
{
    (void)state;
    struct scene scene;
    begin(&scene, 2);
    assert_false(raise(&scene, 1, 3));
    assert_non_null(strstr(scene.error.text, "raises the ledger to ledger version 3"));
    assert_non_null(strstr(scene.error.text, "up to 2"));
    end(&scene);
    begin(&scene, 2);
    assert_false(raise(&scene, 3, 0));
    assert_non_null(strstr(scene.error.text, "log entry 1: the entry uses ledger version 3"));
    end(&scene);
}

static void a_header_beyond_the_ledger_is_damage(void **state)
{
    (void)state;
    struct scene scene;
    begin(&scene, 7);
    assert_true(raise(&scene, 1, 2));
    assert_true(raise(&scene, 2, 0));
    assert_false(raise(&scene, 3, 0));
    assert_non_null(strstr(scene.error.text, "the ledger is at version 2"));
    end(&scene);
}

/* Each command counts one; what is left over leaves no trace. By the rules of the first version all
 * are executed. */
static void an_entry_has_a_budget(void **state)
{
    (void)state;
    struct scene scene;
    const uint32_t count = LIMIT_ENTRY_LINES + 10;
    begin(&scene, 2);
    for (uint16_t version = 1; version <= 2; version++) {
        struct buffer entry = {0};
        const struct ledger_entry_header header = {
            .format = LEDGER_ENTRY_FORMAT, .ledger_version = version, .time_ms = 1700000000000};
        ledger_entry_begin(&entry, &header);
        for (uint32_t i = 0; i < count; i++) {
            char sku[16];
            snprintf(sku, sizeof sku, "%u-%u", version, i);
            const struct ledger_command command = {.kind = LEDGER_SET_STOCK,
                                                   .sku = bytes_of_string(sku),
                                                   .request_id = bytes_of_string(sku),
                                                   .requested_at_ms = 1700000000000,
                                                   .quantity = 1};
            ledger_command_encode(&entry, &command);
        }
        ledger_entry_finish(&entry, count);
        uint32_t executed = 0;
        assert_true(ledger_apply(scene.ledger, ++scene.index, buffer_bytes(&entry), count_result,
                                 &executed, &scene.error));
        assert_int_equal(executed, version == 1 ? count : LIMIT_ENTRY_LINES);
        assert_int_equal(memory_store_count_kind(scene.store, LEDGER_KIND_STOCK),
                         version == 1 ? count : count + LIMIT_ENTRY_LINES);
        buffer_free(&entry);
        if (version == 1) {
            assert_true(raise(&scene, 1, 2));
        }
    }
    end(&scene);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_ledger_begins_with_the_first),
        cmocka_unit_test(it_goes_up_only),
        cmocka_unit_test(an_entry_has_a_budget),
        cmocka_unit_test(the_state_keeps_it),
        cmocka_unit_test(a_program_stops_at_what_it_does_not_know),
        cmocka_unit_test(a_header_beyond_the_ledger_is_damage),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
