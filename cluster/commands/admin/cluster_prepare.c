/*
 * cluster_prepare.c - `holdfast cluster prepare`: generates the configuration files for a new
 * cluster with TLS and access control. It contacts no node, so the machines need not exist yet.
 */
#include <limits.h>
#include <stdio.h>

#include "base/shell.h"
#include "bootstrap_files.h"
#include "cli/subcommand.h"
#include "output/json.h"

#define DEFAULT_DIRECTORY   "cluster"
#define DEFAULT_CLIENT_PORT 7070
#define DEFAULT_PEER_PORT   7071

struct ports {
    int64_t client;
    int64_t peer;
};

static bool take_hosts(struct cli *cli, const struct ports *ports,
                       struct bootstrap_files *bootstrap_files)
{
    struct error error;
    if (ports->client == ports->peer) {
        return cli_usage_error(cli, "--client-port and --peer-port must differ");
    }
    for (int i = 0; i < cli->arguments.operand_count; i++) {
        const char *host = cli->arguments.operands[i];
        if (!parse_host(host, (uint16_t)ports->client, &bootstrap_files->clients[i], &error) ||
            !parse_host(host, (uint16_t)ports->peer, &bootstrap_files->peers[i], &error)) {
            return cli_usage_error(cli, error.text);
        }
        for (int before = 0; before < i; before++) {
            if (strcasecmp(bootstrap_files->clients[before].host,
                           bootstrap_files->clients[i].host) == 0) {
                return cli_fail(cli, EXIT_CODE_USAGE,
                                "%s is listed twice; each node needs its own host", host);
            }
        }
    }
    bootstrap_files->count = (size_t)cli->arguments.operand_count;
    return true;
}

static void print_nodes(const struct bootstrap_files *bootstrap_files)
{
    struct buffer line = {0};
    for (size_t i = 0; i < bootstrap_files->count; i++) {
        char name[PATH_MAX];
        snprintf(name, sizeof name, "%s/node-%zu", bootstrap_files->directory, i + 1);
        struct json json = json_into(&line);
        json_object_begin(&json);
        json_field_uint(&json, "node_id", i + 1);
        json_field_text(&json, "host", bootstrap_files->clients[i].host);
        json_field_text(&json, "directory", name);
        json_object_end(&json);
        cli_print_line(&line);
    }
    buffer_free(&line);
}

/* Prints the deployment steps as shell commands, which the user can copy or pipe into a shell. */
static void print_commands(const struct bootstrap_files *bootstrap_files)
{
    struct buffer text = {0};
    buffer_printf(
        &text, "# Install the holdfastd package on each host, then copy its files and start it:\n");
    for (size_t i = 0; i < bootstrap_files->count; i++) {
        const struct address *node = &bootstrap_files->clients[i];
        bool bracketed = node->kind == ADDRESS_IPV6;
        buffer_printf(&text, "scp %s", shell_word(bootstrap_files->directory).text);
        buffer_printf(&text,
                      "/node-%zu/* root@%s%s%s:" NODE_CONFIG_DIRECTORY
                      "/ && ssh root@%s systemctl enable --now holdfastd\n",
                      i + 1, bracketed ? "[" : "", node->host, bracketed ? "]" : "", node->host);
    }
    buffer_printf(&text, "# Then create the cluster, once:\n. ");
    /* Make a relative path start with "./", because the shell's `.` command searches $PATH for a
     * bare name. */
    buffer_printf(&text, "%s", bootstrap_files->directory[0] == '/' ? "" : "./");
    buffer_printf(&text, "%s/env\nholdfast cluster init",
                  shell_word(bootstrap_files->directory).text);
    cli_print_line(&text);
    buffer_free(&text);
}

static struct ports ports = {.client = DEFAULT_CLIENT_PORT, .peer = DEFAULT_PEER_PORT};
static struct bootstrap_files bootstrap_files = {.directory = DEFAULT_DIRECTORY};

static void run_prepare(struct cli *cli)
{
    struct error error;
    if (take_hosts(cli, &ports, &bootstrap_files)) {
        if (!bootstrap_files_write(&bootstrap_files, &error)) {
            cli_fail(cli, EXIT_CODE_USAGE, "%s", error.text);
        } else if (cli->output == OUTPUT_JSON) {
            print_nodes(&bootstrap_files);
        } else {
            print_commands(&bootstrap_files);
        }
    }
}

const struct subcommand cluster_prepare_subcommand = {
    .name = "cluster prepare",
    .title = "Generate the configuration for a new cluster",
    .operands = "HOST...",
    .operands_max = LIMIT_NODES,
    .summary = "Generate the configuration, TLS certificates and admin token for a new "
               "cluster, and print the commands that deploy them.",
    .details = "Each HOST is the name or IP address at which clients and peers reach a node. "
               "A node listens on IPv6 if its HOST has only IPv6 addresses. "
               "Three nodes are typical and tolerate one failure.\n\n"
               "The directory also contains the CA key and the admin token, so keep it secret. "
               "To issue more certificates, run `holdfast cert node` or `holdfast cert client` "
               "with --dir.",
    .examples = "holdfast cluster prepare db1.example.com db2.example.com db3.example.com\n",
    .options = OPTIONS(TEXT_OPTION("dir", &bootstrap_files.directory, "DIR", PATH_MAX / 2,
                                   "Output directory, which must not exist"),
                       NUMBER_OPTION("client-port", &ports.client, "N", 1, UINT16_MAX,
                                     "Port for client connections"),
                       NUMBER_OPTION("peer-port", &ports.peer, "N", 1, UINT16_MAX,
                                     "Port for connections between nodes")),
    .run = run_prepare,
};
