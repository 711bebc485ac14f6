/* Processes that end at the same moment make one signal: each of them is told of all the same. */
#include "cmocka_test.h"

#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "playground/playground_processes.h"

/* A child that has ended, and that nobody has taken in yet. */
static pid_t ended_child(int status)
{
    pid_t pid = fork();
    siginfo_t info;
    if (pid == 0) {
        _exit(status);
    }
    assert_true(pid > 0);
    assert_int_equal(waitid(P_PID, (id_t)pid, &info, WEXITED | WNOWAIT), 0);
    return pid;
}

static void each_that_has_ended_is_told_of(void **state)
{
    (void)state;
    struct playground_process each[] = {{.title = "node 1"}, {.title = "node 2"}, {.title = "it"}};
    struct playground_processes processes = {.all = {&each[0], &each[1], &each[2]}, .count = 3};
    struct buffer text = {0};
    each[0].pid = ended_child(5);
    each[2].pid = ended_child(7);
    assert_ptr_equal(playground_reap(&processes, &text), &each[0]);
    assert_ptr_equal(playground_reap(&processes, &text), &each[2]);
    assert_null(playground_reap(&processes, &text));
    buffer_append(&text, "", 1);
    assert_string_equal((const char *)text.data,
                        "node 1 exited with status 5it exited with status 7");
    buffer_free(&text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_that_has_ended_is_told_of),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
