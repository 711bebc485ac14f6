/* Text in every encoding that files come in, in pieces of every size. */
#include "cmocka_test.h"

#include "base/bytes.h"
#include "base/text_reader.h"
#include "memory_source.h"

/* All of it, read in pieces of `size`; false and `error` as the reader says. */
static bool read_all(struct bytes raw, const char *encoding, size_t step, size_t size,
                     struct buffer *text, struct error *error)
{
    struct memory_source source = {raw, step};
    struct text_reader *reader = text_reader_open(memory_source_read, &source, encoding, error);
    if (reader == NULL) {
        return false;
    }
    long len;
    do {
        len = text_reader_read(reader, buffer_reserve(text, size), size, error);
        text->len += len > 0 ? (size_t)len : 0;
    } while (len > 0);
    text_reader_close(reader);
    return len == 0;
}

static void assert_reads(struct bytes raw, const char *encoding, const char *expected)
{
    for (size_t step = 1; step < 12; step++) {
        struct buffer text = {0};
        struct error error = {0};
        assert_true(read_all(raw, encoding, step, 12 - step, &text, &error));
        if (!bytes_equal(buffer_bytes(&text), bytes_of_string(expected))) {
            fail_msg("read \"%.*s\" instead of \"%s\"", (int)text.len, (const char *)text.data,
                     expected);
        }
        buffer_free(&text);
    }
}

#define READS(raw, encoding, expected) assert_reads(BYTES_LITERAL(raw), encoding, expected)

/* ---- cases ---- */

static void marks_tell_the_encoding(void **state)
{
    (void)state;
    READS("\xef\xbb\xbfid \xc3\xa9", NULL, "id \xc3\xa9");
    READS("\xff\xfei\0d\0 \0\xe9\0", NULL, "id \xc3\xa9");
    READS("\xfe\xff\0i\0d\0 \0\xe9", NULL, "id \xc3\xa9");
    READS("\xff\xfe\0\0i\0\0\0\xe9\0\0\0", NULL, "i\xc3\xa9");
    READS("\0\0\xfe\xff\0\0\0i\0\0\0\xe9", NULL, "i\xc3\xa9");
    /* A character beyond the first plane is two units. */
    READS("\xff\xfe\x3d\xd8\xe6\xdc", NULL, "\xf0\x9f\x93\xa6");
    /* The mark is right even where something else is named. */
    READS("\xef\xbb\xbf\xc3\xa9", "cp1252", "\xc3\xa9");
}

static void without_a_mark(void **state)
{
    (void)state;
    READS("", NULL, "");
    READS("i", NULL, "i");
    READS("id = 1\n", NULL, "id = 1\n");
    READS("i\0d\0", NULL, "id");
    READS("\0i\0d", NULL, "id");
    READS("caf\xe9", "cp1252", "caf\xc3\xa9");
    READS("caf\xe9", NULL, "caf\xe9"); /* the caller's to judge */
    READS("\xf2\xe5\xf1\xf2", "CP1251", "\xd1\x82\xd0\xb5\xd1\x81\xd1\x82");
}

static void long_texts(void **state)
{
    (void)state;
    struct buffer raw = {0};
    struct buffer expected = {0};
    buffer_append(&raw, "\xff\xfe", 2);
    for (unsigned i = 0; i < 30000; i++) {
        uint16_t unit = (uint16_t)(0x20 + i % 0xd000);
        uint8_t pair[2] = {(uint8_t)unit, (uint8_t)(unit >> 8)};
        buffer_append(&raw, pair, sizeof pair);
        if (unit < 0x80) {
            buffer_printf(&expected, "%c", unit);
        } else if (unit < 0x800) {
            buffer_printf(&expected, "%c%c", 0xc0 | unit >> 6, 0x80 | (unit & 0x3f));
        } else {
            buffer_printf(&expected, "%c%c%c", 0xe0 | unit >> 12, 0x80 | (unit >> 6 & 0x3f),
                          0x80 | (unit & 0x3f));
        }
    }
    static const size_t steps[] = {7, 4096, 100000};
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        struct buffer text = {0};
        struct error error;
        assert_true(read_all(buffer_bytes(&raw), NULL, steps[i], 1000, &text, &error));
        assert_true(bytes_equal(buffer_bytes(&text), buffer_bytes(&expected)));
        buffer_free(&text);
    }
    buffer_free(&raw);
    buffer_free(&expected);
}

static void refuses(struct bytes raw, const char *encoding, const char *words)
{
    struct buffer text = {0};
    struct error error = {0};
    assert_false(read_all(raw, encoding, 3, 100, &text, &error));
    if (strstr(error.text, words) == NULL) {
        fail_msg("\"%s\" does not speak of \"%s\"", error.text, words);
    }
    buffer_free(&text);
}

static void what_is_no_text(void **state)
{
    (void)state;
    refuses(BYTES_LITERAL("x"), "klingon", "unknown encoding \"klingon\"");
    refuses(BYTES_LITERAL("\xff\xfei\0d\0="), NULL, "UTF-16LE at byte 7: the file is truncated");
    refuses(BYTES_LITERAL("\xff\xfei\0\0\xdc"), NULL, "UTF-16LE at byte 5");
    refuses(BYTES_LITERAL("ab\x81"), "cp1252", "cp1252 at byte 3");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(marks_tell_the_encoding),
        cmocka_unit_test(without_a_mark),
        cmocka_unit_test(long_texts),
        cmocka_unit_test(what_is_no_text),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
