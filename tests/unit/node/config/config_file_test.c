/* One small configuration in every form in which people write one; what is wrong is named. */
#include "cmocka_test.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/random.h"
#include "config/options.h"
#include "daemon/config_file.h"

/* What holdfastd makes of a file with this text. */
static enum options_outcome read_text(struct bytes text, struct node_options *options,
                                      struct error *error)
{
    char path[] = "/tmp/holdfast-config-XXXXXX";
    int file = mkstemp(path);
    assert_true(file >= 0);
    assert_int_equal(write(file, text.data, text.len), (ssize_t)text.len);
    close(file);
    char program[] = "holdfastd";
    char flag[] = "--config";
    char *argv[] = {program, flag, path, NULL};
    error->text[0] = '\0';
    enum options_outcome outcome = options_read(options, 3, argv, error);
    unlink(path);
    return outcome;
}

static void assert_reads(struct bytes text, const char *data, uint64_t reserve)
{
    struct node_options options;
    struct error error;
    if (read_text(text, &options, &error) != OPTIONS_RUN) {
        fail_msg("\"%.*s\": %s", (int)text.len, (const char *)text.data, error.text);
    }
    assert_int_equal(options.id, 7);
    assert_string_equal(options.data, data);
    assert_int_equal(options.disk_reserve_bytes, reserve);
    options_free(&options);
}

#define READS(text)            assert_reads(BYTES_LITERAL(text), "/srv/a", 65536)
#define READS_PATH(text, path) assert_reads(BYTES_LITERAL(text "\nid=7"), path, DISK_RESERVE_BYTES)

static void test_forms(void **state)
{
    (void)state;
    READS("id = 7\ndata = /srv/a\ndisk-reserve = 65536\n");
    READS("# a node\n\n ; or so\nid=7\r\n  data\t=\t/srv/a \t\r\ndisk-reserve = 65536");
    READS("id = 7\rdata = /srv/a\rdisk-reserve = 65536\r");
    READS("[holdfastd]\nid: 7\ndata: /srv/a\ndisk-reserve: 65536\n");
    READS("--id=7\n--data = /srv/a\n--disk-reserve=65536\n");
    READS("HOLDFAST_ID=7\nHOLDFAST_DATA=/srv/a\nexport HOLDFAST_DISK_RESERVE=65536\n");
    READS("ID = 7\nData = /srv/a\ndisk_reserve = 65536\n");
    READS("id = \"7\"\ndata = '/srv/a'\ndisk-reserve = \"64KiB\" # enough\n");
    READS("id = 7#\ndata = /srv/a # fast\ndisk-reserve = 64 KiB# enough\n");
    READS("\xef\xbb\xbfid = 7\ndata = /srv/a\ndisk-reserve = 65536\n");
    READS("\xff\xfei\0d\0=\0"
          "7\0\n\0d\0a\0t\0a\0=\0/\0s\0r\0v\0/\0a\0\r\0\n\0d\0i\0s\0k\0-\0r\0e\0s\0e\0r\0v\0e\0=\0"
          "6\0"
          "5\0"
          "5\0"
          "3\0"
          "6\0");
}

static void test_paths(void **state)
{
    (void)state;
    READS_PATH("data = /srv/a#2", "/srv/a#2");
    READS_PATH("data = /srv/a#2  # the second", "/srv/a#2");
    READS_PATH("data = /srv/a# the fast disk", "/srv/a");
    READS_PATH("data = /srv/a#", "/srv/a");
    READS_PATH("data = \"/srv/a #2\"", "/srv/a #2");
    READS_PATH("data = /srv/the data", "/srv/the data");
    READS_PATH("log-level = INFO\ndata\xc2\xa0=\xc2\xa0/srv/a", "/srv/a");
    READS_PATH("data = /srv/pay$day", "/srv/pay$day");
    READS_PATH("data = /srv/a=b", "/srv/a=b");
    READS_PATH("data = /srv/caf\xe9", "/srv/caf\xe9"); /* a path is bytes */
}

static void assert_refused(struct bytes text, const char *words)
{
    struct node_options options;
    struct error error;
    assert_int_equal(read_text(text, &options, &error), OPTIONS_REFUSED);
    if (strstr(error.text, words) == NULL) {
        fail_msg("\"%s\" does not say \"%s\"", error.text, words);
    }
    options_free(&options);
}

#define REFUSED(text, words) assert_refused(BYTES_LITERAL(text), words)

static void test_refusals(void **state)
{
    (void)state;
    setenv("HOME", "/home/ann", 1);
    unsetenv("RACK");
    REFUSED("id 7\n", ":1: expected `name = value`, found 'id 7'");
    REFUSED("id = 7\n\n[node2]\n", ":3: sections such as '[node2]' are not supported");
    REFUSED("speed = 9\n", ":1: unknown option 'speed'");
    REFUSED("config = other.conf\n", ":1: unknown option 'config'");
    REFUSED("data = ~/data\n",
            ":1: data: '~/data' contains ~ or a variable, which is not expanded. Use the full "
            "path, such as /home/ann/data");
    REFUSED("data = $HOME/data\n", "as /home/ann/data");
    REFUSED("data = /srv/${RACK}/data\n", "as /srv/.../data");
    REFUSED("data = /srv/${RACK/data\n", "as /srv/.../data");
    REFUSED("data = /srv/${RACK\n", "as /srv/...");
    REFUSED("data = /srv/a ; fast\n",
            ":1: data: '/srv/a ; fast' contains ' ;', which does not start");
    REFUSED("data = \"/srv/a\n", ":1: data: unterminated quote in");
    REFUSED("data = /d\ndisk-reserve = 64MB\n", ":2: disk-reserve: '64MB' is not a number");
    REFUSED("data =\n", ":1: data: the path is empty");
    REFUSED("data = /d\nid = 1\nid = \0\n", "the file contains a NUL byte");
}

static void test_a_second_line_is_told(void **state)
{
    (void)state;
    struct node_options options;
    struct error error;
    assert_int_equal(read_text(BYTES_LITERAL("data = /d\nid = 1\nID = 2\n"), &options, &error),
                     OPTIONS_RUN);
    assert_int_equal(options.id, 1);
    assert_int_equal(options.warnings.count, 1);
    assert_non_null(
        strstr(options.warnings.items[0].text, ":3: duplicate option id is ignored; using line 2"));
    options_free(&options);
}

/* Whatever stands in a file: options, or words. */
static void test_rubbish(void **state)
{
    (void)state;
    static const char *const pieces[] = {"id",    "data",  "disk-reserve",
                                         "=",     ":",     "\n",
                                         "\r",    "#",     "\"",
                                         "'",     " ",     "\t",
                                         "7",     "[",     "]",
                                         "~",     "$HOME", "64MiB",
                                         "/d",    ",",     "\xff",
                                         "\xfe",  ";",     "initial-cluster",
                                         "1=a:1", "--",    "\xc3\xa9"};
    struct random random = {2026};
    for (int round = 0; round < 500; round++) {
        struct buffer text = {0};
        while (text.len < 80) {
            const char *piece = pieces[random_next(&random) % (sizeof pieces / sizeof *pieces)];
            buffer_append(&text, piece, strlen(piece));
        }
        struct node_options options;
        struct error error;
        enum options_outcome outcome = read_text(buffer_bytes(&text), &options, &error);
        assert_true(outcome == OPTIONS_RUN || error.text[0] != '\0');
        options_free(&options);
        buffer_free(&text);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_forms),    cmocka_unit_test(test_paths),
        cmocka_unit_test(test_refusals), cmocka_unit_test(test_a_second_line_is_told),
        cmocka_unit_test(test_rubbish),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
