/*
 * nodes_spawn.c - starts a node's process. It builds the arguments and the environment, including
 * the preloaded libraries, and forks. The child enters its host's network namespace and appends its
 * output to the node's log.
 *
 * Errors from opening the log or from fork are returned to the caller. If the child cannot enter
 * the host or execute the program, it writes the error to the log and exits with status 127.
 */
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/machine_memory.h"
#include "nodes_internal.h"

#define STRINGS_MAX 128
/* Slots of the environment that are kept free for the variables that the testbed sets. */
#define OWN_VARIABLES_MAX 16

/* A NULL-terminated list that owns its strings. */
struct strings {
    char *items[STRINGS_MAX + 1];
    size_t count;
};

static void strings_add(struct strings *strings, char *string)
{
    assert(strings->count < STRINGS_MAX);
    strings->items[strings->count++] = string;
}

static void strings_free(struct strings *strings)
{
    for (size_t i = 0; i < strings->count; i++) {
        free(strings->items[i]);
    }
}

static void build_arguments(struct nodes *nodes, uint32_t id, const struct node *node,
                            struct strings *strings)
{
    strings_add(strings, memory_strdup(nodes->program));
    strings_add(strings, nodes_format("--id=%u", id));
    strings_add(strings, nodes_format("--data=%s", node->data));
    strings_add(strings, nodes_format("--client-address=%s", node->endpoint));
    strings_add(strings, nodes_format("--peer-address=%s", node->peer_address));
    if (nodes->election_timeout_ms > 0) {
        strings_add(strings, nodes_format("--election-timeout-ms=%u", nodes->election_timeout_ms));
    }
    strings_add(strings,
                nodes_format("--disk-reserve=%llu", (unsigned long long)nodes->disk_bytes / 4));
    for (char **flag = nodes->flags; *flag != NULL; flag++) {
        strings_add(strings, memory_strdup(*flag));
    }
    if (node->joins) {
        strings_add(strings, nodes_format("--cluster-id=%s", nodes->cluster_id));
        return;
    }
    struct buffer initial_members = {0};
    for (uint32_t i = 1; i <= nodes->initial_members; i++) {
        buffer_printf(&initial_members, "%s%u=%s", i > 1 ? "," : "", i,
                      nodes_of(nodes, i)->peer_address);
    }
    strings_add(strings, nodes_format("--initial-cluster=%.*s", (int)initial_members.len,
                                      (char *)initial_members.data));
    buffer_free(&initial_members);
}

static bool is_overridden_variable(const char *variable)
{
    static const char *const ours[] = {
        "LD_PRELOAD=",   "DISK_FAULTS=",         "ASAN_OPTIONS=", "FAKETIME",
        "NO_FAKE_STAT=", "DONT_FAKE_MONOTONIC=", "HOLDFAST_"};
    for (size_t i = 0; i < sizeof ours / sizeof *ours; i++) {
        if (strncmp(variable, ours[i], strlen(ours[i])) == 0) {
            return true;
        }
    }
    return false;
}

static void build_environment(const struct nodes *nodes, const struct node *node,
                              struct strings *strings)
{
    const char *disk_faults = nodes->disk_faults_library;
    const char *faketime = nodes->faketime_library;
    const char *sanitizer = getenv("ASAN_OPTIONS");
    for (char **variable = environ;
         *variable != NULL && strings->count < STRINGS_MAX - OWN_VARIABLES_MAX; variable++) {
        if (!is_overridden_variable(*variable)) {
            strings_add(strings, memory_strdup(*variable));
        }
    }
    if (disk_faults != NULL || faketime != NULL) {
        strings_add(strings,
                    nodes_format("LD_PRELOAD=%s%s%s", disk_faults != NULL ? disk_faults : "",
                                 disk_faults != NULL && faketime != NULL ? ":" : "",
                                 faketime != NULL ? faketime : ""));
        /* By default, AddressSanitizer aborts unless it is the first library loaded. It also
         * works when loaded after these libraries, so turn that check off. */
        strings_add(strings,
                    nodes_format("ASAN_OPTIONS=%s%sverify_asan_link_order=0",
                                 sanitizer != NULL ? sanitizer : "", sanitizer != NULL ? ":" : ""));
    } else if (sanitizer != NULL) {
        strings_add(strings, nodes_format("ASAN_OPTIONS=%s", sanitizer));
    }
    if (disk_faults != NULL) {
        strings_add(strings, nodes_format("DISK_FAULTS=%s", node->disk_faults));
    }
    if (faketime != NULL) {
        /* Reread the clock file every second, and leave the monotonic clock and file times
         * alone. */
        strings_add(strings, nodes_format("FAKETIME_TIMESTAMP_FILE=%s", node->clock));
        strings_add(strings, memory_strdup("FAKETIME_CACHE_DURATION=1"));
        strings_add(strings, memory_strdup("FAKETIME_DONT_FAKE_MONOTONIC=1"));
        strings_add(strings, memory_strdup("NO_FAKE_STAT=1"));
    }
    /* Give each node its share of this machine's memory, but no more than
     * FULL_BUFFERS_MEMORY_BYTES. More memory would mean larger write buffers, so a run would test
     * fewer flushes. The limit is passed in the environment, because an earlier release of
     * holdfastd would reject the flag. */
    uint64_t memory = machine_default_memory(nodes->initial_members);
    if (memory > FULL_BUFFERS_MEMORY_BYTES) {
        memory = FULL_BUFFERS_MEMORY_BYTES;
    }
    strings_add(strings, nodes_format("HOLDFAST_MEMORY=%uMiB", (unsigned)(memory >> 20)));
    if (nodes->planted != NULL) {
        strings_add(strings, nodes_format("HOLDFAST_PLANTED=%s", nodes->planted));
    }
}

/* Executes holdfastd in the forked child. Must not call anything that takes a lock. */
[[noreturn]] static void exec_node(struct nodes *nodes, uint32_t id, int log, int null_fd,
                                   const struct strings *arguments,
                                   const struct strings *environment)
{
    struct error error = {.text = ""};
    sigset_t none;
    const struct rlimit core = {RLIM_INFINITY, RLIM_INFINITY};
    sigemptyset(&none);
    if (dup2(log, STDOUT_FILENO) >= 0 && dup2(log, STDERR_FILENO) >= 0 &&
        dup2(null_fd, STDIN_FILENO) >= 0 && network_enter(nodes->network, id, &error)) {
        (void)sigprocmask(SIG_SETMASK, &none, NULL);
        (void)setrlimit(RLIMIT_CORE, &core); /* best effort: run even without core dumps */
        if (chdir(nodes->directory) == 0) {
            (void)execve(nodes->program, arguments->items, environment->items);
        }
        error_set(&error, "can't run %s: %s", nodes->program, strerror(errno));
    }
    dprintf(log, "(%s)\n", error.text);
    _exit(127);
}

pid_t nodes_spawn(struct nodes *nodes, uint32_t id, const struct node *node, struct error *error)
{
    struct strings arguments = {0};
    struct strings environment = {0};
    build_arguments(nodes, id, node, &arguments);
    build_environment(nodes, node, &environment);
    int log = open(node->log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
    int null_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
    pid_t pid = -1;
    if (log < 0 || null_fd < 0) {
        error_set(error, "can't open %s: %s", node->log, strerror(errno));
    } else if ((pid = fork()) == 0) {
        exec_node(nodes, id, log, null_fd, &arguments, &environment);
    } else if (pid < 0) {
        error_set(error, "can't make a process for node %u: %s", id, strerror(errno));
    }
    if (log >= 0) {
        (void)close(log);
    }
    if (null_fd >= 0) {
        (void)close(null_fd);
    }
    strings_free(&arguments);
    strings_free(&environment);
    return pid;
}
