/*
 * test_foresight.c - a store is told what an entry's commands will ask for, before they do.
 */
#include "fixture.h"

#include "base/limits.h"

#define MOST_KEYS 64

static struct {
    struct ledger_store store;
    struct buffer keys[MOST_KEYS]; /* that were expected: the kind, then the key */
    size_t count;
    size_t foreseen; /* gets of orders, requests and stocks */
    size_t unforeseen;
} seen;

static void note_expect(void *store, enum ledger_kind kind, struct bytes key)
{
    (void)store;
    assert_true(seen.count < MOST_KEYS);
    buffer_append(&seen.keys[seen.count], &(uint8_t){(uint8_t)kind}, 1);
    buffer_append_bytes(&seen.keys[seen.count++], key);
}

static bool is_expected(enum ledger_kind kind, struct bytes key)
{
    for (size_t i = 0; i < seen.count; i++) {
        const struct buffer *each = &seen.keys[i];
        if (each->data[0] == kind && bytes_equal(bytes_of(each->data + 1, each->len - 1), key)) {
            return true;
        }
    }
    return false;
}

static enum store_result note_get(void *store, enum ledger_kind kind, struct bytes key,
                                  struct bytes *value, struct error *error)
{
    if (kind == LEDGER_KIND_ORDER || kind == LEDGER_KIND_REQUEST || kind == LEDGER_KIND_STOCK) {
        ++*(is_expected(kind, key) ? &seen.foreseen : &seen.unforeseen);
    }
    return seen.store.ops->get(store, kind, key, value, error);
}

static void open_watched(struct fixture *fixture)
{
    static struct store_ops ops;
    struct error error;
    fixture_open(fixture);
    fixture_run(fixture, "set A 9 => OK 9/0 v1\nset B@2 9 => OK 9/0 v1\n");
    seen.store = memory_store_interface(fixture->store);
    ops = *seen.store.ops;
    ops.get = note_get;
    ops.prefetch = note_expect;
    ledger_close(fixture->ledger);
    fixture->ledger = ledger_open((struct ledger_store){&ops, seen.store.store}, &error);
    assert_non_null(fixture->ledger);
    seen.foreseen = seen.unforeseen = 0;
}

static void close_watched(struct fixture *fixture)
{
    fixture_close(fixture);
    while (seen.count > 0) {
        buffer_free(&seen.keys[--seen.count]);
    }
}

static void test_each_get_is_foreseen(void **state)
{
    (void)state;
    struct fixture fixture;
    open_watched(&fixture);
    fixture_run(&fixture, "+ reserve o1 A=1 id=r1 => OK ACTIVE\n"
                          "+ reserve o2 A=1 id=r2 => OK ACTIVE\n"
                          "+ reserve o3 A=1 id=r3 => OK ACTIVE\n"
                          "+ reserve o4 A=1 id=r4 => OK ACTIVE\n"
                          "+ reserve o5 A=1 B@2=1 id=r5 => OK ACTIVE\n"
                          "set C 1 id=r6 => OK 1/0 v1\n");
    assert_int_equal(seen.unforeseen, 0);
    assert_true(seen.foreseen >= 18);
    assert_int_equal(seen.count, 18); /* each command once */
    close_watched(&fixture);
}

static void note_verdict(void *context, uint32_t position, const struct ledger_result *result)
{
    ((enum ledger_verdict *)context)[position] = result->verdict;
}

/* They are foreseen before they are checked. */
static void test_commands_that_have_no_key(void **state)
{
    (void)state;
    static uint8_t long_sku[LIMIT_ID_BYTES + 100];
    memset(long_sku, 'x', sizeof long_sku);
    const struct bytes skus[] = {BYTES_LITERAL(""), bytes_of(long_sku, sizeof long_sku)};
    struct fixture fixture;
    open_watched(&fixture);
    const struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                               .ledger_version = LEDGER_VERSION,
                                               .time_ms = fixture.time_ms};
    struct buffer entry = {0};
    ledger_entry_begin(&entry, &header);
    for (size_t i = 0; i < 2; i++) {
        const struct ledger_line line = {.sku = skus[i], .quantity = 1};
        ledger_command_encode(&entry, &(struct ledger_command){.kind = LEDGER_RESERVE,
                                                               .order_id = BYTES_LITERAL("o"),
                                                               .lines = &line,
                                                               .line_count = 1});
    }
    ledger_entry_finish(&entry, 2);
    enum ledger_verdict verdicts[2] = {LEDGER_OK, LEDGER_OK};
    struct error error;
    assert_true(ledger_apply(fixture.ledger, ++fixture.index, buffer_bytes(&entry), note_verdict,
                             verdicts, &error));
    assert_int_equal(verdicts[0], LEDGER_MALFORMED_COMMAND);
    assert_int_equal(verdicts[1], LEDGER_MALFORMED_COMMAND);
    assert_int_equal(seen.count, 2); /* the order's id */
    buffer_free(&entry);
    close_watched(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_get_is_foreseen),
        cmocka_unit_test(test_commands_that_have_no_key),
    };
    return cmocka_run_group_tests_name("foresight", tests, NULL, NULL);
}
