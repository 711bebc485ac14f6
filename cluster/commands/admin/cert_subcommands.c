/*
 * cert_subcommands.c - `holdfast cert ca|node|gateway|client`: creates TLS certificates. These
 * subcommands do not connect to a cluster.
 */
#include <limits.h>
#include <stdio.h>

#include "cert_files.h"
#include "cli/subcommand.h"
#include "output/json.h"

#define DEFAULT_DIRECTORY "certs"
#define MAX_DAYS          36500
#define MAX_HOSTS         32
#define DAY_MS            (INT64_C(24) * 60 * 60 * 1000)

/* The options that the cert subcommands share. */
struct cert_options {
    const char *directory;
    int64_t days;
    bool overwrite;
};

#define CERT_OPTIONS(given)                                                                        \
    TEXT_OPTION("dir", &(given).directory, "DIR", PATH_MAX,                                        \
                "Directory for the CA and certificates"),                                          \
        NUMBER_OPTION("days", &(given).days, "N", 1, MAX_DAYS, "Validity period in days")
#define CERT_OVERWRITE(given)                                                                      \
    FLAG_OPTION("overwrite", &(given).overwrite,                                                   \
                "Replace existing files; running programs reload them automatically")

static void print_created(struct cli *cli, const struct cert_paths *created,
                          const struct cert_options *given)
{
    struct buffer line = {0};
    int64_t end_ms = clock_wall_ms() + given->days * DAY_MS;
    if (cli->output == OUTPUT_JSON) {
        struct json json = json_into(&line);
        json_object_begin(&json);
        json_field_text(&json, "certificate", created->certificate);
        json_field_text(&json, "key", created->key);
        json_field_time(&json, "ends_at", end_ms);
        json_object_end(&json);
    } else {
        /* A timestamp, whose first 10 characters are the date. */
        char end[TIME_TEXT_BYTES];
        buffer_printf(&line, "%s and %s, valid until %.10s", created->certificate, created->key,
                      time_text(end_ms, end));
    }
    cli_print_line(&line);
    buffer_free(&line);
}

static struct cert_options ca_options = {.directory = DEFAULT_DIRECTORY,
                                         .days = CERT_AUTHORITY_DAYS};

static void make_authority(struct cli *cli)
{
    struct cert_paths created;
    struct error error;
    if (cert_files_make_authority(ca_options.directory, (int)ca_options.days, &created, &error)) {
        print_created(cli, &created, &ca_options);
    } else {
        cli_fail(cli, EXIT_CODE_USAGE, "%s", error.text);
    }
}

const struct subcommand cert_ca_subcommand = {
    .name = "cert ca",
    .title = "Create a certificate authority",
    .summary = "Create a certificate authority (ca.crt and ca.key) for signing node and client "
               "certificates.",
    .details = "Every node and client needs ca.crt. Anyone with ca.key can issue trusted "
               "certificates, so do not store it on the nodes.",
    .examples = "holdfast cert ca --dir certs\n",
    .options = OPTIONS(CERT_OPTIONS(ca_options)),
    .run = make_authority,
};

/* The options of cert node, cert gateway and cert client. */
static struct cert_options given = {.directory = DEFAULT_DIRECTORY, .days = CERT_DAYS};

/* Creates a certificate for the hosts in the operands. `name` goes into the certificate, but the
 * files are named after the first host. */
static void make_for_hosts(struct cli *cli, enum tls_holder holder, const char *name)
{
    struct cert_paths created;
    struct error error;
    char **hosts = cli->arguments.operands;
    const struct tls_certificate_spec host = {
        .holder = holder,
        .name = name,
        .hosts = (const char *const *)hosts,
        .host_count = (size_t)cli->arguments.operand_count,
        .days = (int)given.days,
    };
    bool good = true;
    for (int i = 0; good && i < cli->arguments.operand_count; i++) {
        struct address address;
        const uint16_t any_port = 1; /* only the host is validated */
        good = parse_host(hosts[i], any_port, &address, &error);
    }
    if (good &&
        cert_files_make(given.directory, hosts[0], &host, given.overwrite, &created, &error)) {
        print_created(cli, &created, &given);
    } else {
        cli_fail(cli, EXIT_CODE_USAGE, "%s", error.text);
    }
}

static void make_node(struct cli *cli)
{
    make_for_hosts(cli, TLS_NODE, "node");
}

const struct subcommand cert_node_subcommand = {
    .name = "cert node",
    .title = "Create a node certificate",
    .operands = "HOST...",
    .operands_max = MAX_HOSTS,
    .summary = "Create a node certificate and key (HOST.crt and HOST.key), signed by the CA.",
    .details = "List every host name and IP address that clients and peers use to reach the "
               "node, starting with the one in --advertise-client. Connections to any other "
               "name fail verification. Nodes authenticate each other with this certificate, "
               "so do not use it for anything else. For a gateway, use cert gateway.",
    .examples = "holdfast cert node db1.example.com 10.0.0.11\n",
    .options = OPTIONS(CERT_OPTIONS(given), CERT_OVERWRITE(given)),
    .run = make_node,
};

static void make_gateway(struct cli *cli)
{
    make_for_hosts(cli, TLS_SERVER, "gateway");
}

const struct subcommand cert_gateway_subcommand = {
    .name = "cert gateway",
    .title = "Create a gateway certificate",
    .operands = "HOST...",
    .operands_max = MAX_HOSTS,
    .summary = "Create a gateway server certificate and key (HOST.crt and HOST.key), signed by "
               "the CA.",
    .details = "Use the files for the gateway's --server-cert and --server-key. List every "
               "host name and IP address that your services use to reach it. Nodes do not "
               "accept this certificate from a peer or a client. If the nodes require client "
               "certificates, create one for the gateway with `holdfast cert client`.",
    .examples = "holdfast cert gateway gateway.example.com\n",
    .options = OPTIONS(CERT_OPTIONS(given), CERT_OVERWRITE(given)),
    .run = make_gateway,
};

static void make_client(struct cli *cli)
{
    struct cert_paths created;
    struct error error;
    const char *name = cli->arguments.operands[0];
    const struct tls_certificate_spec client = {
        .holder = TLS_CLIENT, .name = name, .days = (int)given.days};
    if (name[0] == '\0' || name[0] == '.' || strchr(name, '/') != NULL ||
        strlen(name) > LIMIT_COMMON_NAME || !bytes_is_text(bytes_of_string(name))) {
        cli_fail(cli, EXIT_CODE_USAGE,
                 "invalid client name '%.100s': use 1 to %d bytes of UTF-8, without '/' or a "
                 "leading dot",
                 name, LIMIT_COMMON_NAME);
    } else if (cert_files_make(given.directory, name, &client, given.overwrite, &created, &error)) {
        print_created(cli, &created, &given);
    } else {
        cli_fail(cli, EXIT_CODE_USAGE, "%s", error.text);
    }
}

const struct subcommand cert_client_subcommand = {
    .name = "cert client",
    .title = "Create a client certificate",
    .operands = "NAME",
    .summary = "Create a client certificate and key (NAME.crt and NAME.key), signed by the CA.",
    .details = "Clients need a certificate if the nodes run with --client-certs require. NAME "
               "identifies the service or person.",
    .examples = "holdfast cert client shop --days 90\n",
    .options = OPTIONS(CERT_OPTIONS(given), CERT_OVERWRITE(given)),
    .run = make_client,
};
