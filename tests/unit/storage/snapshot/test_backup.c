/*
 * test_backup.c - what a backup says of itself: the first format stays readable, and whatever is
 * not whole is refused.
 */
#include "cmocka_test.h"

#include <string.h>

#include "base/hash.h"
#include "storage/backup.h"

static struct backup_description sample(void)
{
    static struct checkpoint_file files[] = {{"CURRENT", 16, 0x01020304}, {"000012.sst", 0, 0}};
    struct checkpoint_file first = files[0];
    if (strcmp(first.name, "CURRENT") == 0) { /* sorted by name */
        files[0] = files[1];
        files[1] = first;
    }
    return (struct backup_description){
        .cluster_id = 0x6f0c2d91a8b34e57,
        .node_id = 3,
        .index = 84210,
        .taken_ms = 1790000000123,
        .list = {.files = files, .count = 2, .bytes = 16},
    };
}

/* Byte for byte, as the first release with backups wrote it. */
static void the_first_format_is_for_good(void **state)
{
    (void)state;
    static const uint8_t written[] = {
        0x48, 0x46, 0x42, 0x4b, 0x01, 0x00, 0x00, 0x00, 0x57, 0x4e, 0xb3, 0xa8, 0x91, 0x2d,
        0x0c, 0x6f, 0x03, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0xf2, 0x48, 0x01, 0x00,
        0x00, 0x00, 0x00, 0x00, 0x7b, 0x6c, 0x50, 0xc4, 0xa0, 0x01, 0x00, 0x00, 0x3d, 0x00,
        0x00, 0x00, 0x02, 0x00, 0x00, 0x00, 0x02, 0x00, 0x00, 0x00, 0x0a, 0x00, 0x30, 0x30,
        0x30, 0x30, 0x31, 0x32, 0x2e, 0x73, 0x73, 0x74, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00,
        0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x07, 0x00, 0x43, 0x55, 0x52, 0x52, 0x45, 0x4e,
        0x54, 0x10, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x04, 0x03, 0x02, 0x01, 0x00,
        0x00, 0x00, 0x00, 0x74, 0xc6, 0x1d, 0x6a, 0x83, 0x75, 0xf2, 0x71,
    };
    struct backup_description description = sample();
    struct buffer encoded = {0};
    backup_description_encode(&description, &encoded);
    assert_int_equal(encoded.len, sizeof written);
    assert_memory_equal(encoded.data, written, sizeof written);
    buffer_free(&encoded);

    struct backup_description found;
    struct error error;
    assert_true(backup_description_decode(bytes_of(written, sizeof written), &found, &error));
    assert_int_equal(found.cluster_id, description.cluster_id);
    assert_int_equal(found.node_id, 3);
    assert_int_equal(found.index, 84210);
    assert_int_equal(found.taken_ms, description.taken_ms);
    assert_int_equal(found.list.count, 2);
    assert_string_equal(found.list.files[1].name, "CURRENT");
    assert_int_equal(found.list.files[1].crc, 0x01020304);
    checkpoint_list_free(&found.list);
}

static void expect_refused(struct bytes encoded, const char *words)
{
    struct backup_description found;
    struct error error = {0};
    assert_false(backup_description_decode(encoded, &found, &error));
    if (strstr(error.text, words) == NULL) {
        fail_msg("'%s' expected in: %s", words, error.text);
    }
    checkpoint_list_free(&found.list);
}

static void what_is_not_whole_is_refused(void **state)
{
    (void)state;
    struct backup_description description = sample();
    struct buffer encoded = {0};
    backup_description_encode(&description, &encoded);
    for (size_t len = 0; len < encoded.len; len++) {
        expect_refused(bytes_of(encoded.data, len),
                       len < 8 ? "not a backup description" : "truncated");
    }
    for (size_t at = 8; at < encoded.len; at++) {
        encoded.data[at] ^= 0x10;
        expect_refused(buffer_bytes(&encoded), "was modified");
        encoded.data[at] ^= 0x10;
    }
    encoded.data[4] = 2;
    expect_refused(buffer_bytes(&encoded),
                   "has format 2, but this program supports formats up to 1");
    encoded.data[0] = 'x';
    expect_refused(buffer_bytes(&encoded), "not a backup description");
    buffer_free(&encoded);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_first_format_is_for_good),
        cmocka_unit_test(what_is_not_whole_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
