/* row_pack_test.c - the encoder of list rows, compared with protobuf-c. */
#include "cmocka_test.h"

#include "requests/reply.h"
#include "requests/reply_parts.h"
#include "requests/row_pack.h"
#include "rpc/protobuf_wire.h"

enum { ROWS_FIELD = 2, LONG_TEXT = 20000 };

struct filling {
    struct arena arena;
    int64_t number;
    size_t text_len;
};

static void *filled(struct filling *with, const ProtobufCMessageDescriptor *type);

static void *pointer_value(struct filling *with, const ProtobufCFieldDescriptor *field)
{
    if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
        return filled(with, field->descriptor);
    }
    char *text = must_alloc(&with->arena, with->text_len + 1);
    memset(text, 'a', with->text_len);
    text[with->text_len] = '\0';
    return text;
}

/* Sets every integer, string and message, and gives each list of the last two a pair of items. */
static void *filled(struct filling *with, const ProtobufCMessageDescriptor *type)
{
    char *message = new_message(&with->arena, type);
    for (unsigned i = 0; i < type->n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &type->fields[i];
        void *member = message + field->offset;
        void *quantifier = message + field->quantifier_offset;
        bool is_pointer =
            field->type == PROTOBUF_C_TYPE_STRING || field->type == PROTOBUF_C_TYPE_MESSAGE;
        if (field->label == PROTOBUF_C_LABEL_REPEATED) {
            void **items = (void **)must_alloc(&with->arena, 2 * sizeof(void *));
            items[0] = items[1] = is_pointer ? pointer_value(with, field) : NULL;
            *(void ***)member = items;
            *(size_t *)quantifier = is_pointer ? 2 : 1;
        } else if (is_pointer) {
            *(void **)member = pointer_value(with, field);
        } else if (field->type == PROTOBUF_C_TYPE_INT64 || field->type == PROTOBUF_C_TYPE_UINT64) {
            *(int64_t *)member = with->number;
        } else {
            *(int32_t *)member = (int32_t)with->number;
        }
        if ((field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0) {
            *(uint32_t *)quantifier = field->id;
        }
    }
    return message;
}

static void assert_packed_as_by_protobuf_c(const ProtobufCMessage *row, bool is_supported)
{
    struct buffer expected = {0};
    struct buffer found = {0};
    size_t size = protobuf_c_message_get_packed_size(row);
    uint8_t *at = buffer_reserve(&expected, 1 + VARINT_BYTES + size);
    at[0] = ROWS_FIELD << 3 | WIRE_BYTES;
    expected.len = 1 + write_varint(at + 1, size);
    expected.len += protobuf_c_message_pack(row, at + expected.len);
    assert_int_equal(row_pack(&found, ROWS_FIELD, row), is_supported);
    assert_int_equal(found.len, is_supported ? expected.len : 0);
    buffer_clear(&found);
    reply_pack_field(&found, ROWS_FIELD, row);
    assert_true(bytes_equal(buffer_bytes(&found), buffer_bytes(&expected)));
    buffer_free(&expected);
    buffer_free(&found);
}

static void the_rows_of_long_lists_are_supported(void **state)
{
    const ProtobufCMessageDescriptor *const types[] = {
        &holdfast__v1__history_row__descriptor, &holdfast__v1__stock__descriptor,
        &holdfast__v1__order__descriptor, &holdfast__v1__past_stock__descriptor,
        &holdfast__v1__lot_stock__descriptor};
    const int64_t numbers[] = {0, 1, 128, -1, INT64_MAX, INT64_MIN};
    const size_t lengths[] = {0, 1, 127, 128, LONG_TEXT};
    struct filling with;
    (void)state;
    arena_init(&with.arena, 1u << 24);
    for (size_t t = 0; t < sizeof types / sizeof(void *); t++) {
        assert_packed_as_by_protobuf_c(new_message(&with.arena, types[t]), true);
        for (size_t n = 0; n < sizeof numbers / sizeof *numbers; n++) {
            for (size_t l = 0; l < sizeof lengths / sizeof *lengths; l++) {
                with.number = numbers[n];
                with.text_len = lengths[l];
                assert_packed_as_by_protobuf_c(filled(&with, types[t]), true);
                arena_reset(&with.arena);
            }
        }
    }
    arena_free(&with.arena);
}

static void a_list_of_numbers_is_left_to_protobuf_c(void **state)
{
    struct filling with = {.number = 1, .text_len = 3};
    (void)state;
    arena_init(&with.arena, 1u << 24);
    assert_packed_as_by_protobuf_c(filled(&with, &holdfast__v1__pool__descriptor), false);
    arena_free(&with.arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_rows_of_long_lists_are_supported),
        cmocka_unit_test(a_list_of_numbers_is_left_to_protobuf_c),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
