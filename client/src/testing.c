/*
 * testing.c - see holdfast/testing.h. Runs `holdfastd --ephemeral`, which prints its address when
 * it is ready, and exits when its standard input is closed.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "background.h"

#define MAX_OPTIONS      64
#define START_TIMEOUT_MS 60000

struct hf_test_node {
    pid_t pid;                             /* 0: not running */
    int input;                             /* the pipe to the node's standard input; -1: none */
    int output;                            /* the pipe from the node's standard output; -1: none */
    char address[LIMIT_ADDRESS_BYTES + 2]; /* with space for a newline and a NUL */
    hf_client *client;
};

/* Starts the node's process. Returns 0 or an errno value. */
static int spawn(hf_test_node *node, char *const *arguments, int input, int output)
{
    posix_spawn_file_actions_t actions;
    int failure = posix_spawn_file_actions_init(&actions);
    if (failure != 0) {
        return failure;
    }
    failure = posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
    if (failure == 0) {
        failure = posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    }
    pid_t pid = 0;
    if (failure == 0) {
        failure = posix_spawnp(&pid, arguments[0], &actions, NULL, arguments, environ);
    }
    node->pid = failure == 0 ? pid : 0;
    posix_spawn_file_actions_destroy(&actions);
    return failure;
}

static bool start(hf_test_node *node, const char *program, const char *const *options,
                  struct error *error)
{
    /* The three extra elements are the program, --ephemeral and the final NULL. */
    const char *arguments[MAX_OPTIONS + 3] = {program, "--ephemeral"};
    for (size_t i = 0; options != NULL && options[i] != NULL; i++) {
        if (i == MAX_OPTIONS) {
            return error_set(error, "options has more than %d elements", MAX_OPTIONS);
        }
        arguments[i + 2] = options[i];
    }
    int input[2];
    int output[2];
    if (pipe2(input, O_CLOEXEC) != 0) {
        return error_set(error, "cannot create a pipe: %s", strerror(errno));
    }
    node->input = input[1];
    if (pipe2(output, O_CLOEXEC) != 0) {
        error_set(error, "cannot create a pipe: %s", strerror(errno));
        close(input[0]);
        return false;
    }
    node->output = output[0];
    int failure = spawn(node, (char *const *)arguments, input[0], output[1]);
    close(input[0]);
    close(output[1]);
    return failure == 0 ||
           error_set(error,
                     "cannot run %s: %s. Put holdfastd on the PATH, or set HOLDFASTD to its path",
                     program, strerror(failure));
}

/* Waits for the node to exit, and returns its exit status as a shell reports it. */
static int reap(hf_test_node *node)
{
    int status = 0;
    while (waitpid(node->pid, &status, 0) < 0 && errno == EINTR) {
    }
    node->pid = 0;
    return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

/* Waits for the node to print its address. One read is enough, because the node prints the line
 * with a single write, and short writes to a pipe are atomic. */
static bool read_address(hf_test_node *node, const char *program, struct error *error)
{
    struct pollfd output = {.fd = node->output, .events = POLLIN};
    uint64_t deadline_ms = uv_hrtime() / 1000000 + START_TIMEOUT_MS;
    for (int ready = 0; ready <= 0;) {
        uint64_t now_ms = uv_hrtime() / 1000000;
        if (now_ms >= deadline_ms) {
            return error_set(error, "%s was not ready within %d s", program,
                             START_TIMEOUT_MS / 1000);
        }
        ready = poll(&output, 1, (int)(deadline_ms - now_ms));
        if (ready < 0 && errno != EINTR) {
            return error_set(error, "cannot wait for %s: %s", program, strerror(errno));
        }
    }
    ssize_t len = read(node->output, node->address, sizeof node->address - 1);
    if (len < 0) {
        return error_set(error, "cannot read the output of %s: %s", program, strerror(errno));
    }
    if (len == 0) {
        return error_set(
            error,
            "%s exited with status %d before it was ready; its standard error has the reason",
            program, reap(node));
    }
    node->address[strcspn(node->address, "\n")] = '\0';
    return true;
}

hf_test_node *hf_test_node_start(const char *const *options)
{
    const char *program = getenv("HOLDFASTD");
    if (program == NULL || program[0] == '\0') {
        program = "holdfastd";
    }
    hf_test_node *node = memory_zalloc(sizeof *node);
    node->input = -1;
    node->output = -1;
    struct error *error = background_last_error();
    if (start(node, program, options, error) && read_address(node, program, error)) {
        hf_options client_options;
        hf_options_init(&client_options);
        client_options.endpoints = node->address;
        node->client = hf_client_open(&client_options);
    }
    if (node->client == NULL) {
        hf_test_node_stop(node);
        return NULL;
    }
    return node;
}

const char *hf_test_node_address(const hf_test_node *node)
{
    return node != NULL ? node->address : NULL;
}

hf_client *hf_test_node_client(const hf_test_node *node)
{
    return node != NULL ? node->client : NULL;
}

void hf_test_node_stop(hf_test_node *node)
{
    if (node == NULL) {
        return;
    }
    hf_client_close(node->client);
    if (node->pid != 0) {
        /* Closing the pipe is not enough, because a forked process may still hold it open. */
        kill(node->pid, SIGTERM);
        (void)reap(node);
    }
    if (node->input >= 0) {
        close(node->input);
    }
    if (node->output >= 0) {
        close(node->output);
    }
    free(node);
}

void hf_assert_ok(hf_verdict verdict, const char *expression, const char *file, int line)
{
    if (verdict != HF_OK) {
        fprintf(stderr, "%s:%d: %s returned %s: %s\n", file, line, expression,
                hf_verdict_name(verdict), hf_verdict_text(verdict));
        abort();
    }
}
