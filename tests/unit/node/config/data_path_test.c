/* A node's data is found where the first release left it, and nothing else is taken for it. */
#include "cmocka_test.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "config/data_path.h"
#include "storage/data_directory.h"

/* ---- fixture: an empty directory that is worked in ---- */

static char top[] = "/tmp/holdfast-data-path-XXXXXX";

static int enter(void **state)
{
    (void)state;
    return mkdtemp(top) == NULL || chdir(top) != 0;
}

static int leave(void **state)
{
    (void)state;
    struct buffer command = {0};
    buffer_printf(&command, "rm -rf %s", top);
    buffer_append(&command, "", 1);
    int status = system((const char *)command.data);
    buffer_free(&command);
    return status;
}

/* The data directory of node 1. */
static void make_node(const char *path)
{
    struct error error;
    const struct data_directory_options options = {.files = &file_system_posix,
                                                   .path = path,
                                                   .cluster_id = 5,
                                                   .node_id = 1,
                                                   .new_incarnation = 9};
    struct data_directory *directory = data_directory_open(&options, &error);
    assert_non_null(directory);
    data_directory_close(directory);
}

/* NULL: refused. */
static void assert_found(const char *value, const char *released, uint64_t node_id,
                         const char *expected)
{
    struct error doubt;
    struct error why = {0};
    char *path = data_path_find(value, released, node_id, &doubt, &why);
    if (expected == NULL) {
        assert_null(path);
        assert_string_not_equal(why.text, "");
    } else {
        assert_non_null(path);
        assert_string_equal(path, expected);
        bool is_new = access(path, F_OK) != 0 && strchr(path, '#') != NULL;
        assert_int_equal(doubt.text[0] != '\0', strcmp(expected, value) != 0 || is_new);
    }
    free(path);
}

/* ---- cases ---- */

static void test_the_path_that_is_written(void **state)
{
    (void)state;
    assert_found("a#2", "a", 1, "a#2");
    assert_int_equal(mkdir("a", 0700), 0); /* somebody's, and no node's */
    assert_found("a#2", "a", 1, "a#2");
    assert_found("b", "\"b\"", 0, "b");
}

static void test_a_node_goes_on_where_the_first_release_left_it(void **state)
{
    (void)state;
    make_node("c");
    make_node("\"d\"");
    assert_found("c#2", "c", 1, "c");
    assert_found("c#2", "c", 0, "c");
    assert_found("c#2", "c", 2, "c#2"); /* another node of this machine */
    assert_found("d", "\"d\"", 1, "\"d\"");
    assert_int_equal(mkdir("c#2", 0700), 0);
    assert_found("c#2", "c", 1, "c#2");
}

static void test_what_only_a_shell_fills_in(void **state)
{
    (void)state;
    static const char *const templates[] = {"~", "~/e", "~ann/e", "$HOME/e", "e/${RACK}", "e ; f"};
    for (size_t i = 0; i < sizeof templates / sizeof *templates; i++) {
        assert_found(templates[i], templates[i], 1, NULL);
    }
    assert_found("e$x", "e$x", 1, "e$x");
    assert_found("./~", "./~", 1, "./~");
    assert_int_equal(mkdir("~", 0700), 0); /* a directory of that name is meant */
    assert_found("~", "~", 1, "~");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_path_that_is_written),
        cmocka_unit_test(test_a_node_goes_on_where_the_first_release_left_it),
        cmocka_unit_test(test_what_only_a_shell_fills_in),
    };
    return cmocka_run_group_tests(tests, enter, leave);
}
