/* A file that a program carries in itself is that file: here this one. */
#include "cmocka_test.h"

#include <stdio.h>

#include "base/embedded.h"

extern const struct embedded_file embedded_test_files[];

static const char *path;

static void test_is_the_file(void **state)
{
    (void)state;
    struct bytes content = embedded_test_files[0].content;
    FILE *file = fopen(path, "rb");
    assert_non_null(file);
    for (size_t i = 0; i < content.len; i++) {
        assert_int_equal(content.data[i], fgetc(file));
    }
    assert_int_equal(fgetc(file), EOF);
    fclose(file);
}

static void test_has_its_name(void **state)
{
    (void)state;
    assert_string_equal(embedded_test_files[0].name, "/tests/unit/support/base/embed_test.c");
    assert_null(embedded_test_files[1].name);
}

int main(int argc, char **argv)
{
    if (argc != 2) {
        fprintf(stderr, "usage: %s embed_test.c\n", argv[0]);
        return 2;
    }
    path = argv[1];
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_is_the_file),
        cmocka_unit_test(test_has_its_name),
    };
    return cmocka_run_group_tests_name("embed", tests, NULL, NULL);
}
