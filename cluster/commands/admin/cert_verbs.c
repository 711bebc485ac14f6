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
     .help = "where the CA is, and the files go; else " DEFAULT_DIRECTORY},                        \
        {.kind = OPTION_NUMBER,                                                                    \
         .name = "days",                                                                           \
         .target = &(wish).days,                                                                   \
         .value_name = "N",                                                                        \
         .min = 1,                                                                                 \
         .max = MOST_DAYS,                                                                         \
         .help = "how long the certificate is good"}
#define CERT_OVERWRITE(wish)                                                                       \
    {.kind = OPTION_FLAG,                                                                          \
     .name = "overwrite",                                                                          \
     .target = &(wish).replaces,                                                                   \
     .help = "replace the files; programs that use them take the new ones by themselves"}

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
        buffer_printf(&line, "%s and %s, good until %.10s", made->certificate, made->key,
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
        .summary = "Makes a CA of your own, ca.crt and ca.key, which signs the certificates of "
                   "nodes and clients.",
        .details = "Every node and client needs ca.crt. Whoever has ca.key can make certificates "
                   "that all of them believe: keep it off the nodes.",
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
        .summary = "Makes a node's certificate and key, HOST.crt and HOST.key, signed by the CA.",
        .details = "Give every name and address by which clients and other nodes reach this node, "
                   "the one of --advertise-client first: they connect only where they find it in "
                   "the certificate. Nodes believe each other by it, so give it to nothing else: "
                   "a gateway has its own (cert gateway).",
    };
    return make_for_hosts(argc, argv, syntax, TLS_NODE, "node");
}

int verb_cert_gateway(int argc, char **argv)
{
    const struct command_syntax syntax = {
        .verb = "cert gateway",
        .summary = "Makes a gateway's certificate and key, HOST.crt and HOST.key, signed by the "
                   "CA.",
        .details = "For its --server-cert and --server-key. Give every name and address by which "
                   "the shop's services reach it. Nodes take it for no node's, and for no "
                   "client's: one that they ask for is made by `holdfast cert client`.",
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
        .summary = "Makes a client's certificate and key, NAME.crt and NAME.key, signed by the CA.",
        .details = "For nodes that require one (--client-certs). The name says who it is: a "
                   "service, or a person.",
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
        verb_fail(
            &verb, EXIT_CODE_USAGE,
            "'%.100s' is no name of a client: 1 to %d bytes of UTF-8, without '/', and no dot "
            "in front",
            name, LIMIT_COMMON_NAME);
    } else if (cert_files_make(wish.directory, name, &client, wish.replaces, &made, &error)) {
        show(&verb, &made, &wish);
    } else {
        verb_fail(&verb, EXIT_CODE_USAGE, "%s", error.text);
    }
    return verb_end(&verb);
}
