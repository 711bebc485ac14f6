/* The audit log: a flood of refusals is counted, acts are told, and the file can be rotated. */
#include "cmocka_test.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "daemon/audit_log.h"

static char directory[32];
static char path[64];
static char moved[64];

static int open_directory(void **state)
{
    (void)state;
    snprintf(directory, sizeof directory, "/tmp/audit-XXXXXX");
    assert_non_null(mkdtemp(directory));
    snprintf(path, sizeof path, "%s/audit", directory);
    snprintf(moved, sizeof moved, "%s/audit.1", directory);
    return 0;
}

static int remove_directory(void **state)
{
    (void)state;
    unlink(path);
    unlink(moved);
    return rmdir(directory);
}

static const struct audit_event event = {
    .who = "bob\"", .from = "10.0.0.9", .what = "/a/B", .outcome = "NO: because"};

/* How many lines have the text. */
static size_t count(const char *file, const char *text)
{
    char line[1000];
    size_t found = 0;
    FILE *lines = fopen(file, "r");
    assert_non_null(lines);
    while (fgets(line, sizeof line, lines) != NULL) {
        found += strstr(line, text) != NULL;
    }
    fclose(lines);
    return found;
}

/* Of the lines that say how many were not told. */
static size_t untold(const char *file)
{
    char line[1000];
    size_t sum = 0;
    FILE *lines = fopen(file, "r");
    assert_non_null(lines);
    while (fgets(line, sizeof line, lines) != NULL) {
        const char *outcome = strstr(line, "\"outcome\":\"");
        sum +=
            strstr(line, "more calls were refused") != NULL ? strtoul(outcome + 11, NULL, 10) : 0;
    }
    fclose(lines);
    return sum;
}

static void no_refusal_is_lost_without_a_word(void **state)
{
    (void)state;
    enum { REFUSALS = 1000 };
    struct audit_log log;
    struct error error;
    assert_true(audit_log_open(&log, path, 7, &error));
    for (int i = 0; i < REFUSALS; i++) {
        audit_log_refusal(&log, &event);
    }
    for (int i = 0; i < 30; i++) {
        audit_log_admin_action(&log, &event);
    }
    audit_log_close(&log);
    size_t told = count(path, "\"event\":\"refused\",\"who\":\"bob\\\"\"");
    assert_true(told >= REFUSALS_PER_S && told < REFUSALS);
    assert_int_equal(told + untold(path), REFUSALS);
    assert_int_equal(count(path, "\"event\":\"admin\""), 30);
}

static void a_file_that_is_moved_away_begins_anew(void **state)
{
    (void)state;
    struct audit_log log;
    struct error error;
    assert_true(audit_log_open(&log, path, 7, &error));
    assert_int_equal(rename(path, moved), 0);
    audit_log_admin_action(&log, &event);
    audit_log_tick(&log);
    audit_log_admin_action(&log, &event);
    audit_log_close(&log);
    assert_int_equal(count(moved, "\"node\":7"), 1);
    assert_int_equal(count(path, "\"node\":7"), 1);
}

static void a_failed_reopen_is_reported_once(void **state)
{
    (void)state;
    struct audit_log log;
    struct error error;
    assert_true(audit_log_open(&log, path, 7, &error));
    assert_int_equal(unlink(path), 0);
    assert_int_equal(mkdir(path, 0700), 0); /* makes the reopen fail, even for root */

    FILE *main_log = fopen(moved, "w");
    assert_non_null(main_log);
    int saved_stderr = dup(STDERR_FILENO);
    dup2(fileno(main_log), STDERR_FILENO);
    audit_log_tick(&log);
    audit_log_tick(&log);
    dup2(saved_stderr, STDERR_FILENO);
    close(saved_stderr);
    fclose(main_log);

    assert_int_equal(rmdir(path), 0);
    audit_log_tick(&log);
    audit_log_admin_action(&log, &event);
    audit_log_close(&log);
    assert_int_equal(count(moved, "Is a directory"), 1);
    assert_int_equal(count(path, "\"node\":7"), 1);
}

static void a_file_that_can_not_be_made_is_told(void **state)
{
    (void)state;
    struct audit_log log;
    struct error error;
    assert_false(audit_log_open(&log, "/does/not/exist", 7, &error));
    assert_string_equal(error.text, "/does/not/exist: No such file or directory");
}

#define IN_DIRECTORY(test) cmocka_unit_test_setup_teardown(test, open_directory, remove_directory)

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_DIRECTORY(no_refusal_is_lost_without_a_word),
        IN_DIRECTORY(a_file_that_is_moved_away_begins_anew),
        IN_DIRECTORY(a_failed_reopen_is_reported_once),
        cmocka_unit_test(a_file_that_can_not_be_made_is_told),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
