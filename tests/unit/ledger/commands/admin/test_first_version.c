/*
 * test_first_version.c - what ledger version 1 has written, byte for byte: the commands in log
 * entries, and the hash by which a request is told from another one under the same id. Both stand
 * in logs and states of released nodes, and can't change any more.
 */
#include "fixture.h"

#include <stdio.h>
#include <stdlib.h>

#include "records/key.h"

static const struct ledger_line lines[] = {
    {TEXT_INIT("b"), 2, 7},
    {TEXT_INIT("a"), 0, 3},
    {TEXT_INIT("b"), 2, 1},
    {TEXT_INIT("a"), 3, INT64_C(9007199254740991)},
};

/* Each with all that its kind had. Every one is kept: it needs its id, or is resent and refused. */
static const struct {
    struct ledger_command command;
    const char *encoded;
    const char *hash; /* NULL: it has no request id */
} golden[] = {
    {{.kind = LEDGER_SET_STOCK,
      .request_id = TEXT_INIT("r1"),
      .resent = true,
      .requested_at_ms = FIXTURE_START_MS,
      .actor = TEXT_INIT("anna"),
      .reason = TEXT_INIT("opening"),
      .remark = TEXT_INIT("shelf 3"),
      .trace_id = TEXT_INIT("4bf92f35"),
      .sku = TEXT_INIT("a"),
      .warehouse = 3,
      .quantity = 500,
      .has_expected_version = true,
      .expected_version = 41},
     "0111020072310010a5d4e80000000400616e6e6107006f70656e696e6707007368656c66"
     "20330800346266393266333501006103000000f4010000000000002900000000000000",
     "cb835179048bae6a054a09c9fe0222e7"},
    {{.kind = LEDGER_SET_STOCK, .request_id = TEXT_INIT("r2"), .sku = TEXT_INIT("a")},
     "010002007232000000000000000000000000000000000100610000000000000000000000"
     "000000000000000000",
     "7c064ea1902259c90aeeb8ace34ea624"},
    {{.kind = LEDGER_ADJUST_STOCK,
      .request_id = TEXT_INIT("r3"),
      .reason = TEXT_INIT("DAMAGE"),
      .sku = TEXT_INIT("\xc3\xa4"),
      .warehouse = 1,
      .quantity = -7,
      .has_expected_version = true},
     "02010200723300000000000000000000060044414d414745000000000200c3a401000000"
     "f9ffffffffffffff0000000000000000",
     "8094f65bbf7853b314217c1e3bbfa6d6"},
    {{.kind = LEDGER_RESERVE,
      .request_id = TEXT_INIT("r4"),
      .resent = true,
      .reason = TEXT_INIT("web"),
      .order_id = TEXT_INIT("o-1"),
      .lines = lines,
      .line_count = 4,
      .has_ttl = true,
      .ttl_ms = 60000,
      .mode = LEDGER_RESERVE_ADD_LINES},
     "0312020072340000000000000000000003007765620000000003006f2d3160ea00000000"
     "000001040000000100620200000007000000000000000100610000000003000000000000"
     "0001006202000000010000000000000001006103000000ffffffffffff1f00",
     "db967c66dced394eb45ae08481a72673"},
    {{.kind = LEDGER_RESERVE,
      .request_id = TEXT_INIT("r5"),
      .resent = true,
      .order_id = TEXT_INIT("o-2"),
      .lines = lines,
      .line_count = 1},
     "0310020072350000000000000000000000000000000003006f2d32000000000000000000"
     "01000000010062020000000700000000000000",
     "f8eb31aa5714ef85c6d2088f6fd36747"},
    {{.kind = LEDGER_DEDUCT,
      .request_id = TEXT_INIT("r6"),
      .order_id = TEXT_INIT("o-3"),
      .lines = lines,
      .line_count = 3,
      .final = true},
     "0404020072360000000000000000000000000000000003006f2d33000000000000000000"
     "030000000100620200000007000000000000000100610000000003000000000000000100"
     "62020000000100000000000000",
     "46209f3b50f1276caca14946cf396bf6"},
    {{.kind = LEDGER_DEDUCT,
      .request_id = TEXT_INIT("r7"),
      .resent = true,
      .order_id = TEXT_INIT("o-3"),
      .reacquire = true},
     "0418020072370000000000000000000000000000000003006f2d33000000000000000000"
     "00000000",
     "5eb6b6f8db34fccd75bba11cdf122a73"},
    {{.kind = LEDGER_RELEASE,
      .request_id = TEXT_INIT("r8"),
      .order_id = TEXT_INIT("o-4"),
      .lines = lines + 1,
      .line_count = 1},
     "0500020072380000000000000000000000000000000003006f2d34000000000000000000"
     "01000000010061000000000300000000000000",
     "e4f6f1360dc630585ed08dda2c8fc03b"},
    {{.kind = LEDGER_RELEASE, .order_id = TEXT_INIT("o-5")},
     "050000000000000000000000000000000000000003006f2d350000000000000000000000"
     "0000",
     NULL},
    {{.kind = LEDGER_REGISTER_NODE, .node_id = 3, .incarnation = UINT64_C(0x0123456789abcdef)},
     "40000000000000000000000000000000000000000300000000000000efcdab8967452301",
     NULL},
    {{.kind = LEDGER_RAISE_VERSION, .version = 1},
     "41000000000000000000000000000000000000000100",
     NULL},
};
#define GOLDEN_COUNT (sizeof golden / sizeof golden[0])

static char *hex_of(struct bytes bytes)
{
    char *text = memory_zalloc(bytes.len * 2 + 1);
    for (size_t i = 0; i < bytes.len; i++) {
        snprintf(text + 2 * i, 3, "%02x", bytes.data[i]);
    }
    return text;
}

static void commands_have_the_same_bytes(void **state)
{
    (void)state;
    for (size_t i = 0; i < GOLDEN_COUNT; i++) {
        struct buffer encoded = {0};
        ledger_command_encode(&encoded, &golden[i].command);
        char *hex = hex_of(buffer_bytes(&encoded));
        assert_string_equal(hex, golden[i].encoded);
        free(hex);
        buffer_free(&encoded);
    }
}

static struct hash128 kept_hash(struct fixture *fixture, struct bytes request_id)
{
    struct ledger_store store = memory_store_interface(fixture->store);
    struct ledger_key key = KEY(request, request_id);
    struct request_record record;
    struct failed_lines room = {0};
    struct bytes value;
    struct error error;
    assert_int_equal(
        store.ops->get(store.store, LEDGER_KIND_REQUEST, ledger_key_bytes(&key), &value, &error),
        STORE_FOUND);
    assert_true(request_record_decode(value, &record, &room, &error));
    failed_lines_free(&room);
    return record.fields;
}

static void requests_have_the_same_hash(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    for (size_t i = 0; i < GOLDEN_COUNT; i++) {
        fixture_apply(&fixture, &golden[i].command, NULL, NULL);
        if (golden[i].hash != NULL) {
            struct hash128 hash = kept_hash(&fixture, golden[i].command.request_id);
            char *hex = hex_of(bytes_of(&hash, sizeof hash));
            assert_string_equal(hex, golden[i].hash);
            free(hex);
        }
    }
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(commands_have_the_same_bytes),
        cmocka_unit_test(requests_have_the_same_hash),
    };
    return cmocka_run_group_tests_name("ledger/first_version", tests, NULL, NULL);
}
