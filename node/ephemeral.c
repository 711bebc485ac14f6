/*
 * ephemeral.c - see ephemeral.h.
 *
 * `holdfastd --ephemeral` forks into a throwaway node and a supervisor, which cleans up after the
 * node. The supervisor picks a free client port and a free peer port. It keeps both ports bound,
 * without listening, so that the kernel does not assign them to another process. The node can still
 * bind the same ports, because all sockets have SO_REUSEADDR.
 */
#include "ephemeral.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/listening.h"
#include "storage/file.h"

#define ENVIRONMENT_PREFIX "HOLDFAST_"
#define ANNOUNCE_POLL_MS   5

/* ---- the node's process ---- */

/* Removes all HOLDFAST_ variables from the environment. A developer's shell may have options for a
 * real node, such as its TLS files or its --config. */
static void clear_options(void)
{
    for (size_t i = 0; environ[i] != NULL;) {
        size_t name_len = strcspn(environ[i], "=");
        if (strncmp(environ[i], ENVIRONMENT_PREFIX, strlen(ENVIRONMENT_PREFIX)) != 0 ||
            environ[i][name_len] != '=') {
            i++;
            continue;
        }
        char *name = memory_strdup(environ[i]);
        name[name_len] = '\0';
        /* This moves the later variables down, so `i` then refers to the next one. */
        unsetenv(name);
        free(name);
    }
}

static void set_options(const char *directory, uint16_t client_port, uint16_t peer_port)
{
    char client[32];
    char members[32];
    snprintf(client, sizeof client, "127.0.0.1:%u", client_port);
    snprintf(members, sizeof members, "1=127.0.0.1:%u", peer_port);
    const char *const options[][2] = {
        {"HOLDFAST_ID", "1"},
        {"HOLDFAST_DATA", directory},
        {"HOLDFAST_CLIENT_ADDRESS", client},
        {"HOLDFAST_INITIAL_CLUSTER", members},
        {"HOLDFAST_MEMORY", "256MiB"},
        {"HOLDFAST_LOG_SEGMENT_BYTES", "1MiB"},
        {"HOLDFAST_DISK_RESERVE", "0"},
        {"HOLDFAST_SCRUB_INTERVAL", "0"},
        {"HOLDFAST_LOG_LEVEL", "error"},
    };
    clear_options();
    /* The socket is inherited from the program that started this node, usually a test. Only that
     * program may notify the service manager. */
    unsetenv("NOTIFY_SOCKET");
    for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
        if (setenv(options[i][0], options[i][1], 1) != 0) {
            log_fatal("start", "cannot set the options of the ephemeral node: out of memory");
        }
    }
}

/* Returns true if the node is serving and its ledger version is final. A new cluster raises the
 * ledger version automatically, to the highest that this build supports. The version is final
 * once that has happened, or if only an operator may raise it.
 *
 * Serving alone is not enough, because a new node waits only a limited time (BOOTSTRAP_WAIT_MS) for
 * the version to be raised, and then serves anyway. */
static bool is_ready(const struct node *node)
{
    const struct core *core = node->core;
    return node->metrics.is_serving &&
           (core_ledger_version(core) >= core_config(core)->ledger_version_known ||
            core_raise_needs_operator(core));
}

static void on_announce_timer(uv_timer_t *timer)
{
    const struct node *node = timer->data;
    if (is_ready(node)) {
        printf("%s\n", node->options->advertise_client);
        fflush(stdout);
    }
    if (is_ready(node) || node->stopping.state != STOPPING_NONE) {
        uv_close((uv_handle_t *)timer, NULL);
    }
}

void ephemeral_announce(struct node *node)
{
    static uv_timer_t timer;
    uv_timer_init(node->loop, &timer);
    timer.data = node;
    uv_timer_start(&timer, on_announce_timer, ANNOUNCE_POLL_MS, ANNOUNCE_POLL_MS);
}

/* ---- the supervisor ---- */

/* Returns a signalfd for the supervisor's stop signals and for the node's exit, or -1 on
 * failure. */
static int watch_signals(void)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGHUP);
    sigaddset(&set, SIGCHLD);
    /* Raise SIGCHLD only when the node exits, and not when it is paused or resumed. */
    const struct sigaction exits_only = {.sa_handler = SIG_DFL, .sa_flags = SA_NOCLDSTOP};
    bool done = sigaction(SIGCHLD, &exits_only, NULL) == 0 && signal(SIGPIPE, SIG_IGN) != SIG_ERR &&
                sigprocmask(SIG_BLOCK, &set, NULL) == 0;
    return done ? signalfd(-1, &set, SFD_CLOEXEC) : -1;
}

/* Blocks until a signal arrives, the node exits, or standard input is closed. */
static void wait_for_shutdown(int signals)
{
    struct pollfd watched[] = {{.fd = signals, .events = POLLIN},
                               {.fd = STDIN_FILENO, .events = POLLIN}};
    char ignored[512];
    for (;;) {
        if (poll(watched, 2, -1) < 0) {
            if (errno == EINTR) {
                continue;
            }
            return;
        }
        if (watched[0].revents != 0 || read(STDIN_FILENO, ignored, sizeof ignored) <= 0) {
            return;
        }
    }
}

/* Kills the node if it is still running, and returns the supervisor's exit status. The node's data
 * is discarded, so a graceful stop is unnecessary. */
static int stop_node(pid_t node)
{
    int status;
    bool ended_by_itself = waitpid(node, &status, WNOHANG) == node;
    if (!ended_by_itself) {
        kill(node, SIGKILL);
        return waitpid(node, &status, 0) == node ? 0 : 1;
    }
    /* Like a shell, report death by a signal as 128 plus the signal number. */
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

static bool make_directory(char directory[PATH_MAX], struct error *error)
{
    const char *parent = getenv("TMPDIR");
    if (parent == NULL || parent[0] == '\0') {
        parent = "/tmp";
    }
    snprintf(directory, PATH_MAX, "%s/holdfast-ephemeral-XXXXXX", parent);
    return mkdtemp(directory) != NULL ||
           error_set(error, "cannot create a directory in %s: %s; set TMPDIR to a writable one",
                     parent, strerror(errno));
}

void ephemeral_begin(void)
{
    struct error error;
    struct listening client;
    struct listening peer;
    char directory[PATH_MAX];
    int signals = watch_signals();
    if (signals < 0) {
        log_fatal("start", "cannot install signal handlers");
    }
    if (!listening_bind(&client, "127.0.0.1:0", &error) ||
        !listening_bind(&peer, "127.0.0.1:0", &error) || !make_directory(directory, &error)) {
        log_fatal("start", error.text);
    }

    pid_t supervisor = getpid();
    pid_t node = fork();
    if (node == 0) {
        /* Die with the supervisor. getppid detects a supervisor that died before the prctl. */
        if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != supervisor) {
            _exit(1);
        }
        set_options(directory, client.port, peer.port);
        listening_close(&client);
        listening_close(&peer);
        close(signals);
        return;
    }

    int status = 1;
    if (node < 0) {
        error_set(&error, "cannot start the node's process: %s", strerror(errno));
        log_error("start", LOG_TEXT("message", error.text));
    } else {
        wait_for_shutdown(signals);
        status = stop_node(node);
    }
    if (!file_system_posix.remove_tree(NULL, directory, &error)) {
        log_fatal("stop", error.text);
    }
    exit(status);
}
