/* test_unpack.c - the decoder for ordinary replies, compared with protobuf-c. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>

#include "codec/unpack.h"
#include "holdfast/v1/ledger.pb-c.h"

static const ProtobufCMessageDescriptor *const page_type =
    &holdfast__v1__list_history_response__descriptor;

static struct buffer packed(const ProtobufCMessage *message)
{
    struct buffer out = {0};
    size_t size = protobuf_c_message_get_packed_size(message);
    out.len = protobuf_c_message_pack(message, buffer_reserve(&out, size + 1));
    return out;
}

/* Returns true if the bytes are ordinary. protobuf-c must then find the same message. */
static bool is_ordinary(struct bytes in)
{
    struct arena arena;
    arena_init(&arena, NULL, 0);
    ProtobufCAllocator allocator = arena_allocator(&arena);
    const ProtobufCMessage *ours = unpack_ordinary(&arena, page_type, in);
    if (ours != NULL) {
        const ProtobufCMessage *theirs =
            protobuf_c_message_unpack(page_type, &allocator, in.len, in.data);
        assert_non_null(theirs);
        struct buffer found = packed(ours);
        struct buffer expected = packed(theirs);
        assert_true(bytes_equal(buffer_bytes(&found), buffer_bytes(&expected)));
        buffer_free(&found);
        buffer_free(&expected);
    }
    arena_free(&arena);
    return ours != NULL;
}

static struct buffer sample_page(size_t row_count)
{
    Google__Protobuf__Timestamp time = GOOGLE__PROTOBUF__TIMESTAMP__INIT;
    Holdfast__V1__LotUnits lot = HOLDFAST__V1__LOT_UNITS__INIT;
    Holdfast__V1__LotUnits *lots[] = {&lot, &lot, &lot};
    Holdfast__V1__HistoryRow row = HOLDFAST__V1__HISTORY_ROW__INIT;
    Holdfast__V1__HistoryRow *rows[20];
    Holdfast__V1__ListHistoryResponse page = HOLDFAST__V1__LIST_HISTORY_RESPONSE__INIT;
    time.seconds = 1800000000;
    time.nanos = -1;
    lot.lot = "L1";
    row.log_index = UINT64_MAX;
    row.sub = UINT32_MAX;
    row.op = HOLDFAST__V1__HISTORY_ROW__OP__TRANSFER_IN;
    row.on_hand_change = -2;
    row.time = &time;
    row.sku = "TEAPOT";
    row.forced = true;
    row.n_lots = 3;
    row.lots = lots;
    row.known_origin_case = HOLDFAST__V1__HISTORY_ROW__KNOWN_ORIGIN_FROM_OUTSIDE;
    for (size_t i = 0; i < row_count; i++) {
        rows[i] = &row;
    }
    page.n_rows = row_count;
    page.rows = rows;
    page.next_page_token = "6b";
    return packed(&page.base);
}

static void lists_of_any_length_are_ordinary(void **state)
{
    (void)state;
    for (size_t count = 0; count <= 20; count++) {
        struct buffer page = sample_page(count);
        assert_true(is_ordinary(buffer_bytes(&page)));
        buffer_free(&page);
    }
}

static void damage_is_never_read_differently(void **state)
{
    struct buffer page = sample_page(2);
    (void)state;
    for (size_t at = 0; at < page.len; at++) {
        uint8_t *cut = memory_copy(page.data, at);
        is_ordinary(bytes_of(cut, at));
        free(cut);
        for (int step = 0; step <= UINT8_MAX; step++) {
            page.data[at]++; /* the last step restores the byte */
            is_ordinary(buffer_bytes(&page));
        }
    }
    buffer_free(&page);
}

static void the_rest_is_left_to_protobuf_c(void **state)
{
    (void)state;
    assert_false(is_ordinary(BYTES_LITERAL("\xa0\x06\x01")));                     /* unknown */
    assert_false(is_ordinary(BYTES_LITERAL("\x2a\x02\x08\x01\x2a\x02\x10\x01"))); /* merged */
    assert_false(is_ordinary(BYTES_LITERAL("\x18\x01")));                         /* not a string */
    assert_false(is_ordinary(BYTES_LITERAL("\x1a\x05xy")));                       /* truncated */
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lists_of_any_length_are_ordinary),
        cmocka_unit_test(damage_is_never_read_differently),
        cmocka_unit_test(the_rest_is_left_to_protobuf_c),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
