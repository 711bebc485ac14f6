/*
 * playground.c - `holdfast playground`: a cluster of one or three nodes on this machine, and a
 * gateway if it is asked for, in the foreground, until SIGINT, SIGTERM or SIGHUP.
 *
 * The happy path: the directory is made (or reused, with the number of nodes and the port it was
 * made with), the ports are seen to be free, every node is started, and when each answers and a
 * leader serves a read, and of a new cluster has raised the ledger's version, the gateway is
 * started; when it serves, too, the line "ready: ..." goes to stdout. From then on nodes may die
 * and be started again by hand; that is what a playground is for. At the end every node is stopped,
 * and a directory that was not asked for is removed.
 *
 * What can fail: no program, a directory that can't be used, a port in use (exit 2); a process that
 * dies before all is ready (1, with the end of its log); no leader in time (3).
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/machine_memory.h"
#include "cli/subcommand.h"
#include "output/readable.h"
#include "playground_directory.h"
#include "playground_gateway.h"
#include "playground_ports.h"
#include "playground_processes.h"
#include "playground_program.h"
#include "playground_tls.h"

#define DEFAULT_PORT     7070
#define GATEWAY_BELOW    10 /* the nodes' first port: with the defaults of both, 7060 */
#define START_TIMEOUT_MS 30000
#define PROBE_TIMEOUT_MS 500
#define PROBE_PAUSE_MS   50

struct playground {
    struct verb *verb;
    struct playground_layout layout;
    struct playground_directory directory;
    struct playground_node nodes[PLAYGROUND_NODES];
    struct playground_gateway gateway; /* if the layout has one */
    struct playground_processes processes;
    struct buffer endpoints; /* a string */
    bool has_tls;
    char authority[PATH_MAX]; /* with TLS: whom clients must believe */
    bool stopping;            /* a signal asked for it */
};

/* As the command line names them; NULL: they are to be found. */
struct programs_given {
    const char *holdfastd;
    const char *gateway;
};
struct programs {
    char holdfastd[PATH_MAX];
    char gateway[PATH_MAX]; /* if there is to be one */
};

/* ---- start ---- */

static bool start_nodes(struct playground *playground, const char *program, struct error *error)
{
    struct playground_node *nodes = playground->nodes;
    int count = playground->layout.nodes;
    struct buffer options = {0};
    for (int i = 0; i < count; i++) {
        buffer_printf(&options, "%s%d=%s", i > 0 ? "," : " --initial-cluster ", i + 1,
                      nodes[i].peer_address);
    }
    bool done =
        !playground->has_tls ||
        playground_tls_prepare(playground->directory.path, playground->authority, &options, error);
    for (int i = 0; done && i < count; i++) {
        nodes[i].process.memory_bytes = machine_default_memory((unsigned)count);
        done = playground_node_prepare(&nodes[i], program, buffer_bytes(&options), error) &&
               playground_process_start(&nodes[i].process, error);
    }
    buffer_free(&options);
    return done;
}

/* How many nodes answer, one after the other up to the first that does not. */
static int count_answers(struct playground *playground, const hf_call_options *probe)
{
    int answers = 0;
    hf_verdict verdict = HF_OK;
    while (verdict == HF_OK && answers < playground->layout.nodes) {
        hf_status *status;
        verdict = hf_get_status(playground->verb->client, playground->nodes[answers].client_address,
                                probe, &status);
        hf_free(status);
        answers += verdict == HF_OK;
    }
    return answers;
}

static bool leader_serves(struct playground *playground, const hf_call_options *probe)
{
    return hf_list_stock(playground->verb->client, 1, NULL, probe, NULL) == HF_OK;
}

/* A new cluster's leader raises the ledger's version by itself: from then on it takes every
 * command. */
static bool leader_has_raised(struct playground *playground, const hf_call_options *probe)
{
    bool raised = false;
    for (int i = 0; !raised && i < playground->layout.nodes; i++) {
        hf_status *status;
        raised = hf_get_status(playground->verb->client, playground->nodes[i].client_address, probe,
                               &status) == HF_OK &&
                 status->state == HF_SERVER_LEADER &&
                 status->ledger_version == status->ledger_version_known;
        hf_free(status);
    }
    return raised;
}

/* True: it is dead, and that has been said. */
static bool some_process_died(struct playground *playground)
{
    struct buffer text = {0};
    struct playground_process *dead = playground_reap(&playground->processes, &text);
    if (dead != NULL) {
        progress_clear();
        verb_fail(playground->verb, EXIT_CODE_REFUSED,
                  "%.*s; last lines of its log:", (int)text.len, (const char *)text.data);
        buffer_clear(&text);
        playground_process_append_log_tail(dead, &text);
        fwrite(text.data, 1, text.len, stderr);
    }
    buffer_free(&text);
    return dead != NULL;
}

static void show_answers(int answers, int nodes)
{
    progress_line("%d of %d %s up%s", answers, nodes,
                  readable_words((uint64_t)nodes, "node", "nodes"),
                  answers < nodes ? "" : "; electing a leader");
}

static bool cluster_is_ready(struct playground *playground)
{
    const hf_call_options probe = {.timeout_ms = PROBE_TIMEOUT_MS};
    int answers = count_answers(playground, &probe);
    show_answers(answers, playground->layout.nodes);
    return answers == playground->layout.nodes && leader_serves(playground, &probe) &&
           (!playground->directory.is_new || leader_has_raised(playground, &probe));
}

static bool gateway_is_ready(struct playground *playground)
{
    return playground_gateway_serves(&playground->gateway, PROBE_TIMEOUT_MS);
}

/* True when `is_ready` says so; false when it can't be, or a signal ended the wait. */
static bool await(struct playground *playground, bool (*is_ready)(struct playground *playground),
                  const char *what_is_missing)
{
    struct verb *verb = playground->verb;
    uint64_t until_ns = clock_now_ns() + (uint64_t)verb->timeout_ms * UINT64_C(1000000);
    while (clock_now_ns() < until_ns) {
        if (some_process_died(playground)) {
            return false;
        }
        if (is_ready(playground)) {
            progress_clear();
            return true;
        }
        playground->stopping = playground_wait_signal(&playground->processes, PROBE_PAUSE_MS);
        if (playground->stopping) {
            progress_clear();
            return false;
        }
    }
    progress_clear();
    return verb_fail(verb, EXIT_CODE_UNREACHED, "%s after %lld ms; see %s/*.log", what_is_missing,
                     (long long)verb->timeout_ms, playground->directory.path);
}

/* Once the cluster serves: so the gateway's first look at it is a good one. False: it does not
 * serve, which has been said, or a signal ended the wait. */
static bool start_gateway(struct playground *playground, const char *program)
{
    struct playground_gateway *gateway = &playground->gateway;
    struct buffer options = {0};
    struct error error;
    bool done = (!playground->has_tls ||
                 playground_tls_append_gateway(playground->directory.path, &options, &error)) &&
                playground_gateway_prepare(gateway, program, playground->verb->endpoints,
                                           buffer_bytes(&options), &error) &&
                playground_process_start(&gateway->process, &error);
    buffer_free(&options);
    if (!done) {
        return verb_fail(playground->verb, EXIT_CODE_USAGE, "%s", error.text);
    }
    return await(playground, gateway_is_ready, "the gateway is not ready");
}

/* ---- run ---- */

static void announce(struct playground *playground)
{
    const char *endpoints = (const char *)playground->endpoints.data;
    const char *tls = playground->has_tls ? " --tls-ca " : "";
    if (playground->layout.has_gateway) {
        printf("gateway: %s\n", playground->gateway.address);
    }
    printf("ready: %s\n", endpoints);
    stdout_flush(); /* verb_end sees to a failure */
    fprintf(stderr,
            "\n"
            "Console: http%s://%.*s/\n"
            "Data and logs are in %s. Try this in another terminal:\n\n"
            "  holdfast stock set apple 10 --endpoints %s%s%s\n"
            "  holdfast order reserve order-1 apple=3 --endpoints %s%s%s\n"
            "  holdfast stock get apple --endpoints %s%s%s\n\n"
            "Press Ctrl-C to stop the cluster.\n",
            playground->has_tls ? "s" : "", (int)strcspn(endpoints, ","), endpoints,
            playground->directory.path, endpoints, tls, playground->authority, endpoints, tls,
            playground->authority, endpoints, tls, playground->authority);
}

static void run_until_stopped(struct playground *playground)
{
    while (!playground->stopping) {
        struct buffer text = {0};
        playground->stopping = playground_wait_signal(&playground->processes, -1);
        for (struct playground_process *dead;
             (dead = playground_reap(&playground->processes, &text)) != NULL;) {
            fprintf(stderr, "%.*s; restart it with: sh %s\n", (int)text.len,
                    (const char *)text.data, dead->command);
            buffer_clear(&text);
        }
        buffer_free(&text);
    }
}

static void name_processes(struct playground *playground)
{
    struct playground_processes *processes = &playground->processes;
    const struct playground_layout *layout = &playground->layout;
    const char *directory = playground->directory.path;
    playground_nodes_init(playground->nodes, layout->nodes, directory, layout->port);
    for (int i = 0; i < layout->nodes; i++) {
        processes->all[processes->count++] = &playground->nodes[i].process;
    }
    if (layout->has_gateway) {
        playground_gateway_init(&playground->gateway, directory, layout->gateway_port);
        processes->all[processes->count++] = &playground->gateway.process;
    }
}

static void run_processes(struct playground *playground, const struct programs *programs)
{
    struct error error;
    playground_block_signals(&playground->processes);
    name_processes(playground);
    playground_endpoints(playground->nodes, playground->layout.nodes, &playground->endpoints);
    buffer_append(&playground->endpoints, "", 1);
    playground->verb->endpoints = (const char *)playground->endpoints.data;
    /* Its own nodes', whatever the environment says of others. */
    playground->verb->tls = (hf_tls){.ca_file = playground->has_tls ? playground->authority : NULL};
    if (!start_nodes(playground, programs->holdfastd, &error)) {
        verb_fail(playground->verb, EXIT_CODE_USAGE, "%s", error.text);
    } else if (verb_open(playground->verb) &&
               await(playground, cluster_is_ready, "no leader is ready") &&
               (!playground->layout.has_gateway || start_gateway(playground, programs->gateway))) {
        announce(playground);
        run_until_stopped(playground);
    }
    playground_stop_all(&playground->processes);
    for (int i = 0; i < playground->processes.count; i++) {
        playground_process_free(playground->processes.all[i]);
    }
}

/* What the command line does not say, and no directory remembers. */
static void fill_layout(struct playground_layout *layout)
{
    layout->nodes = layout->nodes != 0 ? layout->nodes : 3;
    layout->port = layout->port != 0 ? layout->port : DEFAULT_PORT;
    layout->gateway_port =
        layout->gateway_port != 0 ? layout->gateway_port : layout->port - GATEWAY_BELOW;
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

static void run(struct playground *playground, const char *given_directory,
                const struct programs_given *given)
{
    struct playground_layout asked = playground->layout;
    struct programs programs;
    struct error error;
    fill_layout(&asked);
    if (!playground_ports_exist(&asked, &error) ||
        !find_programs(&asked, given, &programs, &error) ||
        !playground_directory_open(&playground->directory, given_directory, &playground->layout,
                                   &error)) {
        verb_fail(playground->verb, EXIT_CODE_USAGE, "%s", error.text);
        return;
    }
    fill_layout(&playground->layout);
    if (playground_ports_are_free(&playground->layout, &error) &&
        playground_directory_keep_layout(&playground->directory, &playground->layout, &error)) {
        run_processes(playground, &programs);
    } else {
        verb_fail(playground->verb, EXIT_CODE_USAGE, "%s", error.text);
    }
    playground_directory_leave(&playground->directory);
}

static struct playground playground;
static const char *directory;
static struct programs_given programs;
static int64_t port = DEFAULT_PORT;
static int64_t gateway_port;
static bool has_gateway;
static bool nodes_given;
static bool port_given;
static const char *const counts[] = {"1", "3", NULL};
static int count_choice = 1;

static void run_playground(struct verb *verb)
{
    playground.verb = verb;
    playground.layout = (struct playground_layout){
        .nodes = !nodes_given        ? 0
                 : count_choice == 0 ? 1
                                     : 3,
        .port = port_given ? (int)port : 0,
        .has_gateway = has_gateway || gateway_port != 0,
        .gateway_port = (int)gateway_port,
    };
    run(&playground, directory, &programs);
    verb_disconnect(verb);
    buffer_free(&playground.endpoints);
}

const struct subcommand playground_subcommand = {
    .name = "playground",
    .title = "Run a local cluster for development",
    .summary = "Run a local cluster in the foreground until Ctrl-C. Prints \"ready: "
               "ENDPOINTS\" when the cluster accepts requests.",
    .details =
        "The nodes use consecutive client ports starting at --port, followed by the same "
        "number of peer ports. Data, logs and process ids are stored in a temporary directory. "
        "To keep them and resume later, use --dir.\n\n"
        "You can kill nodes to test failover: the playground reports it and keeps running. "
        "\"sh DIR/node-1.command\" restarts node 1 with the same options. Its process id is in "
        "DIR/node-1.pid and its log in DIR/node-1.log.\n\n"
        "With --gateway, the line \"gateway: HOST:PORT\" is printed before the ready line. The "
        "gateway's files are gateway.command, gateway.pid and gateway.log. At startup it reads "
        "additional options from DIR/gateway.conf.\n\n"
        "SIGINT, SIGTERM or SIGHUP stops all processes, including nodes that you restarted, "
        "and exits with status 0. Processes still running after ten seconds, or at a second "
        "signal, are killed. Killing the playground also kills its nodes.",
    .examples = "holdfast playground\n"
                "holdfast playground --nodes 3 --dir ./playground --gateway\n",
    .options = OPTIONS(
        CHOICE_OPTION("nodes", &count_choice, "1|3", counts, "Number of nodes",
                      .given = &nodes_given),
        TEXT_OPTION(
            "dir", &directory, "DIR", PATH_MAX,
            "Directory for data and logs (default: a temporary directory, removed on exit)"),
        NUMBER_OPTION("port", &port, "BASE", 1, UINT16_MAX,
                      "First port to use; each node needs two", .given = &port_given),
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
