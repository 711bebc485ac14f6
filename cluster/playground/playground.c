/*
 * playground.c - `holdfast playground`: runs a cluster of one or three nodes on this machine, and
 * optionally a gateway, until SIGINT, SIGTERM or SIGHUP.
 *
 * The playground creates or reuses its directory, checks the ports and starts the nodes. When every
 * node serves requests, it starts the gateway. When the gateway is ready too, it prints "ready:
 * ...". From then on, nodes can be killed and restarted by hand. On exit, it stops all processes,
 * and removes the directory if that is temporary.
 *
 * The exit code is 2 for a missing program, an unusable directory or a port in use. It is 1 if a
 * process dies during startup, and 3 if the cluster denies access or is not ready in time.
 */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/machine_memory.h"
#include "base/shell.h"
#include "cli/subcommand.h"
#include "output/readable.h"
#include "playground_access.h"
#include "playground_detach.h"
#include "playground_directory.h"
#include "playground_gateway.h"
#include "playground_ports.h"
#include "playground_probe.h"
#include "playground_processes.h"
#include "playground_program.h"
#include "playground_tls.h"

#define DEFAULT_PORT        7070
#define GATEWAY_PORT_OFFSET 10 /* the gateway's default port is this far below --port: 7060 */
#define START_TIMEOUT_MS    30000
#define PROBE_TIMEOUT_MS    500
#define PROBE_PAUSE_MS      50
/* The nodes' election timeout. It is longer than a node's default, because a development machine
 * can stall, for example during a build. With the default, a stall would cause a needless election,
 * during which requests fail. */
#define ELECTION_TIMEOUT_MS 1000

struct playground {
    struct cli *cli;
    struct playground_layout layout;
    struct playground_directory directory;
    struct playground_node nodes[PLAYGROUND_NODES];
    struct playground_gateway gateway; /* used only if layout.has_gateway */
    struct playground_processes processes;
    struct buffer endpoints; /* NUL-terminated */
    bool has_tls;
    char ca_certificate_path[PATH_MAX]; /* with --tls, the path of the CA certificate */
    bool has_access;
    bool is_open;                   /* --no-access */
    struct playground_access admin; /* with --access */
    bool is_detached;
    struct playground_detach detach; /* with --detach */
    struct playground_probe probe;
    bool has_noted_denial; /* true once "access is denied; retrying" has been printed */
    bool stopping;         /* true once a signal has asked the playground to stop */
};

/* The paths from --holdfastd and --holdfast-gateway. If a path is NULL, the program is searched
 * for. */
struct programs_given {
    const char *holdfastd;
    const char *gateway;
};
struct programs {
    char holdfastd[PATH_MAX];
    char gateway[PATH_MAX]; /* set only if the playground has a gateway */
};

/* ---- starting ---- */

static bool is_published(const struct playground_layout *layout)
{
    return strcmp(layout->listen_host, PLAYGROUND_HOST) != 0;
}

static bool start_nodes(struct playground *playground, const char *program, struct error *error)
{
    struct playground_node *nodes = playground->nodes;
    int count = playground->layout.nodes;
    struct buffer options = {0};
    /* Build " --initial-cluster 1=ADDRESS,2=ADDRESS,...". */
    for (int i = 0; i < count; i++) {
        buffer_printf(&options, "%s%d=%s", i > 0 ? "," : " --initial-cluster ", i + 1,
                      nodes[i].peer_address);
    }
    bool ok = !playground->has_tls ||
              playground_tls_prepare(playground->directory.path, playground->ca_certificate_path,
                                     &options, error);
    if (playground->has_access) {
        playground_access_append_node(&playground->admin, &options);
    } else if (playground->is_open) {
        buffer_printf(&options, " --access off");
    }
    if (!playground->has_tls && is_published(&playground->layout)) {
        buffer_printf(&options, " --tls off");
    }
    for (int i = 0; ok && i < count; i++) {
        nodes[i].process.election_timeout_ms = ELECTION_TIMEOUT_MS;
        nodes[i].process.memory_bytes = machine_default_memory((unsigned)count);
        ok = playground_node_prepare(&nodes[i], program, buffer_bytes(&options), error) &&
             playground_process_start(&nodes[i].process, error);
    }
    buffer_free(&options);
    return ok;
}

/* If a process has exited, reports the exit and the last lines of the process's log, and returns
 * true. */
static bool some_process_died(struct playground *playground)
{
    struct buffer text = {0};
    struct playground_process *dead = playground_reap(&playground->processes, &text);
    if (dead != NULL) {
        progress_clear();
        cli_fail(playground->cli, EXIT_CODE_REFUSED, "%.*s; last lines of its log:", (int)text.len,
                 (const char *)text.data);
        buffer_clear(&text);
        playground_process_append_log_tail(dead, &text);
        fwrite(text.data, 1, text.len, stderr);
    }
    buffer_free(&text);
    return dead != NULL;
}

static void show_startup_progress(int answers, int nodes)
{
    progress_line("%d of %d %s up%s", answers, nodes,
                  readable_plural((uint64_t)nodes, "node", "nodes"),
                  answers < nodes ? "" : "; electing a leader");
}

static void fail_denied(struct playground *playground)
{
    cli_fail(playground->cli, EXIT_CODE_UNREACHED,
             "the nodes have access control enabled, and denied the readiness check (%s); %s",
             playground->probe.problem.text,
             playground->has_access
                 ? "check that they use the playground's admin.token"
                 : "start the playground with --access, or set HOLDFAST_TOKEN_FILE to a token "
                   "that the nodes accept");
}

static bool cluster_is_ready(struct playground *playground)
{
    struct playground_probe *probe = &playground->probe;
    bool is_new = playground->directory.is_new;
    bool ready = playground_probe_is_ready(probe, is_new, PROBE_TIMEOUT_MS);
    if (probe->is_denied && is_new) {
        progress_clear();
        fail_denied(playground);
    } else if (probe->is_denied && !playground->has_noted_denial) {
        /* In a resumed playground, a denial can be temporary: the nodes may still be replaying the
         * log entry that grants access. */
        progress_clear();
        cli_note(playground->cli, "access is denied (%s); retrying", probe->problem.text);
        playground->has_noted_denial = true;
    } else if (!probe->is_denied) {
        show_startup_progress(probe->answers, playground->layout.nodes);
    }
    return ready;
}

static void fail_cluster(struct playground *playground)
{
    const struct playground_probe *probe = &playground->probe;
    if (probe->is_denied) {
        fail_denied(playground);
        return;
    }
    cli_fail(playground->cli, EXIT_CODE_UNREACHED, "%s after %lld ms (%s); see %s/*.log",
             probe->has_leader ? "not every node is ready" : "no leader is ready",
             (long long)playground->cli->timeout_ms, probe->problem.text,
             playground->directory.path);
}

static void fail_gateway(struct playground *playground)
{
    cli_fail(playground->cli, EXIT_CODE_UNREACHED,
             "the gateway is not ready after %lld ms; see %s/*.log",
             (long long)playground->cli->timeout_ms, playground->directory.path);
}

static bool gateway_is_ready(struct playground *playground)
{
    return playground_gateway_serves(&playground->gateway, PROBE_TIMEOUT_MS);
}

/* Polls until `is_ready` returns true. Returns false if a process dies, the check fails
 * permanently, a stop signal arrives or the timeout expires. Calls `fail` only for a timeout. */
static bool wait_until_ready(struct playground *playground,
                             bool (*is_ready)(struct playground *playground),
                             void (*fail)(struct playground *playground))
{
    struct cli *cli = playground->cli;
    uint64_t until_ns = clock_now_ns() + (uint64_t)cli->timeout_ms * UINT64_C(1000000);
    while (clock_now_ns() < until_ns) {
        if (some_process_died(playground)) {
            return false;
        }
        if (is_ready(playground)) {
            progress_clear();
            return true;
        }
        if (cli->exit_code != EXIT_CODE_DONE) { /* `is_ready` has reported a permanent failure */
            return false;
        }
        playground->stopping = playground_wait_signal(&playground->processes, PROBE_PAUSE_MS);
        if (playground->stopping) {
            progress_clear();
            return false;
        }
    }
    progress_clear();
    fail(playground);
    return false;
}

static bool await_cluster(struct playground *playground)
{
    bool ready = playground_probe_open(&playground->probe, playground->cli, playground->nodes,
                                       playground->layout.nodes) &&
                 wait_until_ready(playground, cluster_is_ready, fail_cluster);
    playground_probe_close(&playground->probe);
    return ready;
}

/* Starts the gateway and waits until it is ready. Call this once the cluster serves requests, so
 * that the gateway's first check of the cluster succeeds. Returns false after reporting a failure,
 * or if a stop signal arrived. */
static bool start_gateway(struct playground *playground, const char *program)
{
    struct playground_gateway *gateway = &playground->gateway;
    struct buffer options = {0};
    struct error error;
    if (playground->has_access) {
        playground_access_append_gateway(&playground->admin, &options);
        if (!playground->has_tls && is_published(&playground->layout)) {
            buffer_printf(&options, " --tls off");
        }
    } else if (playground->is_open) {
        buffer_printf(&options, " --access off");
    }
    bool ok = (!playground->has_tls ||
               playground_tls_append_gateway(playground->directory.path, &options, &error)) &&
              playground_gateway_prepare(gateway, program, (const char *)playground->endpoints.data,
                                         buffer_bytes(&options), &error) &&
              playground_process_start(&gateway->process, &error);
    buffer_free(&options);
    if (!ok) {
        return cli_fail(playground->cli, EXIT_CODE_USAGE, "%s", error.text);
    }
    return wait_until_ready(playground, gateway_is_ready, fail_gateway);
}

/* ---- running ---- */

static void suggest_commands(const struct playground *playground)
{
    static const char *const commands[] = {"stock set apple 10", "order reserve order-1 apple=3",
                                           "stock get apple"};
    struct buffer options = {0};
    buffer_printf(&options, "--endpoints %s", (const char *)playground->endpoints.data);
    if (playground->has_tls) {
        buffer_printf(&options, " --tls-ca %s", shell_word(playground->ca_certificate_path).text);
    }
    if (playground->has_access) {
        buffer_printf(&options, " --token-file %s", shell_word(playground->admin.token_file).text);
    }
    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        fprintf(stderr, "  holdfast %s %.*s\n", commands[i], (int)options.len,
                (const char *)options.data);
    }
    buffer_free(&options);
}

static void announce(struct playground *playground)
{
    const char *endpoints = (const char *)playground->endpoints.data;
    if (playground->layout.has_gateway) {
        printf("gateway: %s\n", playground->gateway.address);
    }
    if (playground->has_access) {
        printf("token: %s\n", playground->admin.token);
    }
    printf("ready: %s\n", endpoints);
    stdout_flush(); /* cli_end reports any write error */
    fprintf(stderr, "\nConsole: http%s://%.*s/\nData and logs are in %s. Try this%s:\n\n",
            playground->has_tls ? "s" : "", (int)strcspn(endpoints, ","), endpoints,
            playground->directory.path, playground->is_detached ? "" : " in another terminal");
    suggest_commands(playground);
    if (!playground->has_access && is_published(&playground->layout)) {
        fprintf(
            stderr,
            "\nWithout --access, any program that reaches these ports can change stock, but the\n"
            "console refuses changes from outside this machine or container.\n");
    }
    if (playground->is_detached) {
        fprintf(stderr, "\nTo stop the cluster, run: kill %d\n", (int)getpid());
        playground_detach_finish(&playground->detach);
    } else {
        fprintf(stderr, "\nPress Ctrl-C to stop the cluster.\n");
    }
}

static void run_until_stopped(struct playground *playground)
{
    while (!playground->stopping) {
        struct buffer text = {0};
        /* Wait, without a timeout, for a stop signal or for a process to exit. */
        playground->stopping = playground_wait_signal(&playground->processes, -1);
        for (struct playground_process *dead;
             (dead = playground_reap(&playground->processes, &text)) != NULL;) {
            fprintf(stderr, "%.*s; restart it with: sh %s\n", (int)text.len,
                    (const char *)text.data, shell_word(dead->command).text);
            buffer_clear(&text);
        }
        buffer_free(&text);
    }
}

static void init_processes(struct playground *playground)
{
    struct playground_processes *processes = &playground->processes;
    const struct playground_layout *layout = &playground->layout;
    const char *directory = playground->directory.path;
    playground_nodes_init(playground->nodes, directory, layout);
    for (int i = 0; i < layout->nodes; i++) {
        processes->all[processes->count++] = &playground->nodes[i].process;
    }
    if (layout->has_gateway) {
        playground_gateway_init(&playground->gateway, directory, layout);
        processes->all[processes->count++] = &playground->gateway.process;
    }
}

static bool prepare_files(struct playground *playground, struct error *error)
{
    const char *path = playground->directory.path;
    return (!playground->has_access ||
            playground_access_prepare(&playground->admin, path, error)) &&
           (!playground->is_detached ||
            playground_detach_prepare(&playground->detach, path, error));
}

static void run_processes(struct playground *playground, const struct programs *programs)
{
    struct error error;
    playground_block_signals(&playground->processes);
    init_processes(playground);
    playground_endpoints(playground->nodes, playground->layout.nodes, &playground->endpoints);
    buffer_append(&playground->endpoints, "", 1);
    /* Use the playground's own TLS settings, and ignore any from the environment. */
    playground->cli->tls =
        (hf_tls){.ca_file = playground->has_tls ? playground->ca_certificate_path : NULL};
    if (playground->has_access) {
        playground->cli->token_file = playground->admin.token_file;
        playground->cli->token_given = true;
    }
    if (!prepare_files(playground, &error) ||
        !start_nodes(playground, programs->holdfastd, &error)) {
        cli_fail(playground->cli, EXIT_CODE_USAGE, "%s", error.text);
    } else if (await_cluster(playground) &&
               (!playground->layout.has_gateway || start_gateway(playground, programs->gateway))) {
        announce(playground);
        run_until_stopped(playground);
    }
    playground_stop_all(&playground->processes);
    for (int i = 0; i < playground->processes.count; i++) {
        playground_process_free(playground->processes.all[i]);
    }
}

/* Fills in defaults for the values that neither the command line nor the directory has set. */
static void apply_layout_defaults(struct playground_layout *layout)
{
    if (layout->nodes == 0) {
        layout->nodes = 3;
    }
    if (layout->port == 0) {
        layout->port = DEFAULT_PORT;
    }
    if (layout->gateway_port == 0) {
        layout->gateway_port = layout->port - GATEWAY_PORT_OFFSET;
    }
}

static bool find_programs(const struct playground_layout *layout,
                          const struct programs_given *given, struct programs *programs,
                          struct error *error)
{
    return playground_find_program(PLAYGROUND_HOLDFASTD, given->holdfastd, programs->holdfastd,
                                   error) &&
           (!layout->has_gateway ||
            playground_find_program(PLAYGROUND_GATEWAY, given->gateway, programs->gateway, error));
}

/* A resumed playground keeps its access control and TLS. */
static bool choose_protection(struct playground *playground, const char *given_directory,
                              struct error *error)
{
    if (playground->has_access && playground->is_open) {
        return error_set(error, "--access conflicts with --no-access; remove one of them");
    }
    if (playground_directory_has(given_directory, PLAYGROUND_TOKEN_FILE) && !playground->is_open) {
        playground->has_access = true;
    }
    if (playground_directory_has(given_directory, PLAYGROUND_NODE_CERTIFICATE)) {
        playground->has_tls = true;
    }
    return playground->has_access || playground->is_open || !is_published(&playground->layout) ||
           error_set(error,
                     "with --listen %s, anyone who reaches the ports could change stock. Add "
                     "--access to require a token, or --no-access to leave them open",
                     playground->layout.listen_host);
}

static void run(struct playground *playground, const char *given_directory,
                const struct programs_given *given)
{
    /* In playground->layout, 0 means "not given". Opening the directory of a resumed playground
     * fills in those values from the saved layout. The defaults must therefore be applied after the
     * directory is opened. The checks that run earlier use `requested`, a copy with the defaults
     * applied. */
    struct playground_layout requested = playground->layout;
    struct programs programs;
    struct error error;
    apply_layout_defaults(&requested);
    if (!choose_protection(playground, given_directory, &error) ||
        !playground_ports_in_range(&requested, &error) ||
        !find_programs(&requested, given, &programs, &error) ||
        !playground_directory_open(&playground->directory, given_directory, &playground->layout,
                                   &error)) {
        cli_fail(playground->cli, EXIT_CODE_USAGE, "%s", error.text);
        return;
    }
    apply_layout_defaults(&playground->layout);
    if (playground_ports_are_free(&playground->layout, &error) &&
        playground_directory_save_layout(&playground->directory, &playground->layout, &error)) {
        run_processes(playground, &programs);
    } else {
        cli_fail(playground->cli, EXIT_CODE_USAGE, "%s", error.text);
    }
    playground_directory_close(&playground->directory);
    /* A script may start the next playground as soon as the pid file is gone. */
    playground_detach_free(&playground->detach);
}

static struct playground playground;
static const char *directory;
static struct programs_given programs;
static int64_t port = DEFAULT_PORT;
static int64_t gateway_port;
static bool has_gateway;
static bool nodes_given;
static bool port_given;
static const char *const node_counts[] = {"1", "3", NULL};
static int count_choice = 1; /* an index into `node_counts` */
/* A server has one listen address, and it must include the advertised one. */
static const char *const listen_hosts[] = {PLAYGROUND_HOST, "0.0.0.0", NULL};
static int listen_choice; /* an index into `listen_hosts` */

static void run_playground(struct cli *cli)
{
    int node_count = count_choice == 0 ? 1 : 3;
    playground.cli = cli;
    playground.layout = (struct playground_layout){
        .nodes = nodes_given ? node_count : 0,
        .port = port_given ? (int)port : 0,
        .has_gateway = has_gateway || gateway_port != 0,
        .gateway_port = (int)gateway_port,
        .listen_host = listen_hosts[listen_choice],
    };
    if (!playground.is_detached || playground_detach_fork(&playground.detach, cli)) {
        run(&playground, directory, &programs);
    }
    cli_disconnect(cli);
    buffer_free(&playground.endpoints);
}

const struct subcommand playground_subcommand = {
    .name = "playground",
    .title = "Run a local cluster for development",
    .summary = "Run a local cluster in the foreground until Ctrl-C. Prints \"ready: "
               "ENDPOINTS\" when every node serves requests.",
    .details =
        "The nodes use consecutive client ports starting at --port, followed by the same "
        "number of peer ports. Data, logs and process ids are stored in a temporary directory. "
        "To keep them and resume later, use --dir.\n\n"
        "You can kill nodes to test failover: the playground reports it and keeps running. "
        "\"sh DIR/node-1.command\" restarts node 1 with the same options. Its process id is in "
        "DIR/node-1.pid and its log in DIR/node-1.log.\n\n"
        "The election timeout is 1 s, so that a busy machine does not cause elections. To change "
        "it, set HOLDFAST_ELECTION_TIMEOUT_MS.\n\n"
        "With --detach, the command returns when the cluster is ready, and the playground "
        "continues in the background. Its process id is in DIR/playground.pid and its log in "
        "DIR/playground.log. To stop it, kill that process.\n\n"
        "With --access, the line \"token: TOKEN\" is printed before the ready line. This is the "
        "admin token, which is stored in DIR/admin.token. Use it to log in to the console and to "
        "create users. A resumed playground keeps --access and --tls.\n\n"
        "In a container, use --listen 0.0.0.0, and publish the client ports under the same "
        "numbers, because the nodes still advertise 127.0.0.1. This requires --access or "
        "--no-access. With the latter, the console refuses changes from outside the container.\n\n"
        "With --gateway, the line \"gateway: HOST:PORT\" is printed before the ready line. The "
        "gateway's files are gateway.command, gateway.pid and gateway.log. At startup it reads "
        "additional options from DIR/gateway.conf.\n\n"
        "SIGINT, SIGTERM or SIGHUP stops all processes, including nodes that you restarted, "
        "and exits with status 0. Processes still running after ten seconds, or at a second "
        "signal, are killed. Killing the playground also kills its nodes.",
    .examples = "holdfast playground\n"
                "holdfast playground --nodes 3 --dir ./playground --gateway\n"
                "holdfast playground --dir ./playground --access --detach\n",
    .options = OPTIONS(
        CHOICE_OPTION("nodes", &count_choice, "1|3", node_counts, "Number of nodes",
                      .given = &nodes_given),
        TEXT_OPTION(
            "dir", &directory, "DIR", PATH_MAX,
            "Directory for data and logs (default: a temporary directory, removed on exit)"),
        NUMBER_OPTION("port", &port, "BASE", 1, UINT16_MAX,
                      "First port to use; each node needs two", .given = &port_given),
        CHOICE_OPTION("listen", &listen_choice, "HOST", listen_hosts,
                      "Address of the client and gateway ports: 127.0.0.1 or 0.0.0.0"),
        FLAG_OPTION("detach", &playground.is_detached,
                    "Return when the cluster is ready, and keep it running in the background"),
        FLAG_OPTION("access", &playground.has_access,
                    "Enable access control, and print the admin token"),
        FLAG_OPTION("no-access", &playground.is_open,
                    "Disable access control, even with --listen 0.0.0.0 or when resuming"),
        FLAG_OPTION("tls", &playground.has_tls,
                    "Require TLS, with certificates generated in DIR/certs"),
        FLAG_OPTION("gateway", &has_gateway,
                    "Also run holdfast-gateway, which serves existing inventory APIs"),
        NUMBER_OPTION("gateway-port", &gateway_port, "PORT", 1, UINT16_MAX,
                      "Gateway port; implies --gateway (default: --port minus 10)"),
        TEXT_OPTION("holdfastd", &programs.holdfastd, "PROGRAM", PATH_MAX,
                    "Path to holdfastd (default: next to this program, then $PATH)"),
        TEXT_OPTION("holdfast-gateway", &programs.gateway, "PROGRAM", PATH_MAX,
                    "Path to holdfast-gateway (default: next to this program, then $PATH)")),
    .timeout_ms = START_TIMEOUT_MS,
    .run = run_playground,
};
