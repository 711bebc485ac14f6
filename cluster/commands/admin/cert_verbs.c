/*
 * cert_verbs.c - `holdfast cert ca|node|gateway|client`: certificates for TLS. They need no
 * cluster.
 */
#include <limits.h>
#include <stdio.h>

#include "cert_files.h"
#include "cli/verb.h"
#include "output/json.h"

#define DEFAULT_DIRECTORY "certs"
#define MOST_DAYS         36500
#define MOST_HOSTS        32
#define DAY_MS            (INT64_C(24) * 60 * 60 * 1000)

/* What all have in common. */
struct cert_wish {
    const char *directory;
    int64_t days;
    bool replaces;
};

#define CERT_OPTIONS(wish)                                                                         \
    {.kind = OPTION_TEXT,                                                                          \
     .name = "dir",                                                                                \
     .target = &(wish).directory,                                                                  \
     .value_name = "DIR",                                                                          \
     .max = PATH_MAX,                                                                              \
     .help = "Directory for the CA and certificates"},                                             \
        {.kind = OPTION_NUMBER,                                                                    \
         .name = "days",                                                                           \
         .target = &(wish).days,                                                                   \
         .value_name = "N",                                                                        \
         .min = 1,                                                                                 \
         .max = MOST_DAYS,                                                                         \
         .help = "Validity period in days"}
#define CERT_OVERWRITE(wish)                                                                       \
    {.kind = OPTION_FLAG,                                                                          \
     .name = "overwrite",                                                                          \
     .target = &(wish).replaces,                                                                   \
     .help = "Replace existing files; running programs reload them automatically"}

static void show(struct verb *verb, const struct cert_paths *made, const struct cert_wish *wish)
{
    struct buffer line = {0};
    int64_t end_ms = clock_wall_ms() + wish->days * DAY_MS;
    if (verb->output == OUTPUT_JSON) {
        struct json json = json_into(&line);
        json_object_begin(&json);
        json_field_text(&json, "certificate", made->certificate);
        json_field_text(&json, "key", made->key);
        json_field_time(&json, "ends_at", end_ms);
        json_object_end(&json);
    } else {
        char end[TIME_TEXT_BYTES];
        buffer_printf(&line, "%s and %s, valid until %.10s", made->certificate, made->key,
                      time_text(end_ms, end));
    }
    verb_print_line(&line);
    buffer_free(&line);
}

int verb_cert_ca(int argc, char **argv)
{
    struct verb verb = {0};
    struct cert_wish wish = {.directory = DEFAULT_DIRECTORY, .days = CERT_AUTHORITY_DAYS};
    struct cert_paths made;
    struct error error;
    const struct command_option options[] = {CERT_OPTIONS(wish), {.kind = OPTION_END}};
    struct command_syntax syntax = {
        .verb = "cert ca",
        .operands = "",
        .summary = "Create a certificate authority (ca.crt and ca.key) for signing node and client "
                   "certificates.",
        .details = "Every node and client needs ca.crt. Anyone with ca.key can issue trusted "
                   "certificates, so do not store it on the nodes.",
        .examples = "holdfast cert ca --dir certs\n",
        .options = options,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (cert_files_make_authority(wish.directory, (int)wish.days, &made, &error)) {
        show(&verb, &made, &wish);
    } else {
        verb_fail(&verb, EXIT_CODE_USAGE, "%s", error.text);
    }
    return verb_end(&verb);
}

/* For what is reached by hosts' names; the syntax has the words alone. */
static int make_for_hosts(int argc, char **argv, struct command_syntax syntax,
                          enum tls_holder holder, const char *name)
{
    struct verb verb = {0};
    struct cert_wish wish = {.directory = DEFAULT_DIRECTORY, .days = CERT_DAYS};
    struct cert_paths made;
    struct error error;
    const struct command_option options[] = {
        CERT_OPTIONS(wish), CERT_OVERWRITE(wish), {.kind = OPTION_END}};
    syntax.operands = "HOST...";
    syntax.options = options;
    syntax.operands_min = 1;
    syntax.operands_max = MOST_HOSTS;
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    char **hosts = verb.arguments.operands;
    const struct tls_wish host = {
        .holder = holder,
        .name = name,
        .hosts = (const char *const *)hosts,
        .host_count = (size_t)verb.arguments.operand_count,
        .days = (int)wish.days,
    };
    bool good = true;
    for (int i = 0; good && i < verb.arguments.operand_count; i++) {
        struct address address;
        good = parse_host(hosts[i], 1, &address, &error);
    }
    if (good && cert_files_make(wish.directory, hosts[0], &host, wish.replaces, &made, &error)) {
        show(&verb, &made, &wish);
    } else {
        verb_fail(&verb, EXIT_CODE_USAGE, "%s", error.text);
    }
    return verb_end(&verb);
}

int verb_cert_node(int argc, char **argv)
{
    const struct command_syntax syntax = {
        .verb = "cert node",
        .summary = "Create a node certificate and key (HOST.crt and HOST.key), signed by the CA.",
        .details = "List every host name and IP address that clients and peers use to reach the "
                   "node, starting with the one in --advertise-client. Connections to any other "
                   "name fail verification. Nodes authenticate each other with this certificate, "
                   "so do not use it for anything else. For a gateway, use cert gateway.",
        .examples = "holdfast cert node db1.example.com 10.0.0.11\n",
    };
    return make_for_hosts(argc, argv, syntax, TLS_NODE, "node");
}

int verb_cert_gateway(int argc, char **argv)
{
    const struct command_syntax syntax = {
        .verb = "cert gateway",
        .summary = "Create a gateway server certificate and key (HOST.crt and HOST.key), signed by "
                   "the CA.",
        .details = "Use the files for the gateway's --server-cert and --server-key. List every "
                   "host name and IP address that your services use to reach it. Nodes do not "
                   "accept this certificate from a peer or a client. If the nodes require client "
                   "certificates, create one for the gateway with `holdfast cert client`.",
        .examples = "holdfast cert gateway gateway.example.com\n",
    };
    return make_for_hosts(argc, argv, syntax, TLS_SERVER, "gateway");
}

int verb_cert_client(int argc, char **argv)
{
    struct verb verb = {0};
    struct cert_wish wish = {.directory = DEFAULT_DIRECTORY, .days = CERT_DAYS};
    struct cert_paths made;
    struct error error;
    const struct command_option options[] = {
        CERT_OPTIONS(wish), CERT_OVERWRITE(wish), {.kind = OPTION_END}};
    struct command_syntax syntax = {
        .verb = "cert client",
        .operands = "NAME",
        .summary = "Create a client certificate and key (NAME.crt and NAME.key), signed by the CA.",
        .details = "Clients need a certificate if the nodes run with --client-certs require. NAME "
                   "identifies the service or person.",
        .examples = "holdfast cert client shop --days 90\n",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    const char *name = verb.arguments.operands[0];
    const struct tls_wish client = {.holder = TLS_CLIENT, .name = name, .days = (int)wish.days};
    if (name[0] == '\0' || name[0] == '.' || strchr(name, '/') != NULL ||
        strlen(name) > LIMIT_COMMON_NAME || !bytes_is_text(bytes_of_string(name))) {
        verb_fail(&verb, EXIT_CODE_USAGE,
                  "invalid client name '%.100s': use 1 to %d bytes of UTF-8, without '/' or a "
                  "leading dot",
                  name, LIMIT_COMMON_NAME);
    } else if (cert_files_make(wish.directory, name, &client, wish.replaces, &made, &error)) {
        show(&verb, &made, &wish);
    } else {
        verb_fail(&verb, EXIT_CODE_USAGE, "%s", error.text);
    }
    return verb_end(&verb);
}
