/*
 * test_load.c - starting the clients of a run when threads run out. The program is linked with
 * --wrap=pthread_create.
 */
#include "../../lib/cmocka_test.h"

#include <errno.h>
#include <pthread.h>

#include "load.h"

static uint32_t threads_left;

int create_thread(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *),
                  void *context) __asm__("__real_pthread_create");
int create_limited_thread(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *),
                          void *context) __asm__("__wrap_pthread_create");

int create_limited_thread(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *),
                          void *context)
{
    if (threads_left == 0) {
        return EAGAIN;
    }
    threads_left--;
    return create_thread(thread, attributes, run, context);
}

/* Ends each client before it connects, so that the test needs no cluster. */
static bool refuse_to_enter(void *context, uint32_t host, struct error *error)
{
    (void)context;
    (void)host;
    return error_set(error, "no host");
}

static struct load_role role_of(void *context, uint32_t client_number)
{
    (void)context;
    return (struct load_role){.host = client_number};
}

static void test_the_error_names_the_client_without_a_thread(void **state)
{
    const struct load_options options = {.workload = workload_find("single"),
                                         .role = role_of,
                                         .enter = refuse_to_enter,
                                         .client_count = 4,
                                         .timeout_ms = 1000};
    struct error error;
    struct load *load = load_open(&options, &error);
    (void)state;
    assert_non_null(load);
    threads_left = 2;
    assert_false(load_start(load, &error));
    assert_non_null(strstr(error.text, "cannot start a thread for client 2"));
    load_close(load);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_error_names_the_client_without_a_thread),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
