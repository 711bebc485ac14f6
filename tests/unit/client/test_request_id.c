/*
 * test_request_id.c - no id comes twice: not in one process, and not in a copy of it.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "codec/request_id.h"

enum { ID_BYTES = REQUEST_ID_LENGTH + 1 };

static int compare(const void *a, const void *b)
{
    return strcmp(a, b);
}

static void test_ids_of_one_moment_differ(void **state)
{
    (void)state;
    enum { IDS = 1000 };
    static char ids[IDS][ID_BYTES];
    for (size_t i = 0; i < IDS; i++) {
        request_id_make(ids[i], 1);
        assert_int_equal(strlen(ids[i]), REQUEST_ID_LENGTH);
    }
    qsort(ids, IDS, ID_BYTES, compare);
    for (size_t i = 1; i < IDS; i++) {
        assert_string_not_equal(ids[i - 1], ids[i]);
    }
}

/* Both make an id at `then_ms`. */
static void check_copy(pid_t (*copy)(void), int64_t now_ms, int64_t then_ms)
{
    char ours[ID_BYTES];
    char theirs[ID_BYTES];
    int ends[2];
    assert_int_equal(pipe(ends), 0);
    request_id_make(ours, now_ms);
    pid_t child = copy();
    assert_true(child >= 0);
    request_id_make(ours, then_ms);
    if (child == 0) {
        _exit(write(ends[1], ours, ID_BYTES) != ID_BYTES);
    }
    close(ends[1]);
    assert_int_equal(read(ends[0], theirs, ID_BYTES), ID_BYTES);
    close(ends[0]);
    assert_int_equal(waitpid(child, NULL, 0), child);
    assert_string_not_equal(ours, theirs);
}

static void test_a_child_has_ids_of_its_own(void **state)
{
    (void)state;
    check_copy(fork, 2, 2);
}

/* As of a machine's snapshot, nobody in the process is told. */
static pid_t copy_in_silence(void)
{
    return (pid_t)syscall(SYS_clone, SIGCHLD, 0, 0, 0, 0);
}

static void test_so_has_a_copy_that_goes_on_later(void **state)
{
    (void)state;
    check_copy(copy_in_silence, 3, 4);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_ids_of_one_moment_differ),
        cmocka_unit_test(test_a_child_has_ids_of_its_own),
        cmocka_unit_test(test_so_has_a_copy_that_goes_on_later),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
