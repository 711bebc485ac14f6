/*
 * bootstrap_files.c - generates the files for a new cluster. See bootstrap_files.h.
 *
 * A node's secret files (its key and the admin token) are writable only by their owner, and also
 * readable by their group. On the node, the configuration directory belongs to the service's group,
 * and files that are copied there inherit that group. The service can therefore read the secrets
 * but cannot change them.
 */
#include "bootstrap_files.h"

#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/bytes.h"
#include "base/shell.h"
#include "cert_files.h"
#include "files/output_file.h"
#include "playground/playground_process.h"
#include "tls/token.h"

/* Each node's certificate expires this much later than the previous node's. If the certificates are
 * never renewed, the nodes then fail one at a time instead of on the same day. */
#define EXPIRY_STAGGER_DAYS 30

/* Umasks for the generated files. */
#define UMASK_PUBLIC 0022
#define UMASK_GROUP  0027
#define UMASK_OWNER  0077

static void append_address(struct buffer *out, const struct address *address)
{
    char text[LIMIT_ADDRESS_BYTES + 1];
    address_format(address, text);
    buffer_printf(out, "%s", text);
}

/* Returns false for a name that does not resolve, because the machine need not exist yet. */
static bool resolves_only_to_ipv6(const char *name)
{
    /* AI_ADDRCONFIG is not set, because this machine's interfaces say nothing about the node's. */
    const struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
    struct addrinfo *found;
    if (getaddrinfo(name, NULL, &hints, &found) != 0) {
        return false;
    }
    bool has_ipv4 = false;
    for (const struct addrinfo *at = found; at != NULL; at = at->ai_next) {
        has_ipv4 = has_ipv4 || at->ai_family == AF_INET;
    }
    freeaddrinfo(found);
    return !has_ipv4;
}

/* Returns the wildcard address to listen on. A node does not listen on its host name, because that
 * name may resolve to a loopback address, as it does on Debian. */
static const char *wildcard_address(const struct address *address)
{
    bool is_ipv6 = address->kind == ADDRESS_IPV6 ||
                   (address->kind == ADDRESS_NAME && resolves_only_to_ipv6(address->host));
    return is_ipv6 ? "[::]" : "0.0.0.0";
}

static void append_configuration(struct buffer *out, const struct bootstrap_files *bootstrap_files,
                                 size_t node)
{
    const struct address *client = &bootstrap_files->clients[node];
    const struct address *peer = &bootstrap_files->peers[node];
    const char *wildcard = wildcard_address(client); /* both ports have the same host */
    buffer_printf(out,
                  "# Written by `holdfast cluster prepare`. Any option of holdfastd(8) may be set "
                  "here.\n"
                  "data = /var/lib/holdfast\n"
                  "client-address = %s:%u\n"
                  "advertise-client = ",
                  wildcard, client->port);
    append_address(out, client);
    buffer_printf(out, "\npeer-address = %s:%u\nadvertise-peer = ", wildcard, peer->port);
    append_address(out, peer);
    buffer_printf(out, "\njoin = ");
    for (size_t i = 0; i < bootstrap_files->count; i++) {
        buffer_printf(out, "%s", i > 0 ? "," : "");
        append_address(out, &bootstrap_files->clients[i]);
    }
    buffer_printf(out, "\n\n"
                       "tls = require\n"
                       "tls-ca = " NODE_CONFIG_DIRECTORY "/ca.crt\n"
                       "node-cert = " NODE_CONFIG_DIRECTORY "/node.crt\n"
                       "node-key = " NODE_CONFIG_DIRECTORY "/node.key\n"
                       "access = on\n"
                       "admin-token = " NODE_CONFIG_DIRECTORY "/admin.token\n");
    buffer_printf(out,
                  "\n# Only certificates for the members' hosts and for these hosts count as node "
                  "certificates.\n"
                  "node-hosts = %s\n",
                  client->host);
}

/* Writes the file DIRECTORY/NAME. playground_path is a general helper that joins the path. */
static bool write_in(const char *directory, const char *name, struct bytes text, mode_t umask_bits,
                     struct error *error)
{
    char *path = playground_path(directory, name, "");
    bool done = output_file_write(path, text, umask_bits, error);
    free(path);
    return done;
}

static bool make_directory(const char *path, struct error *error)
{
    return mkdir(path, 0700) == 0 || error_set(error, "%s: %s", path, strerror(errno));
}

/* Writes the node's key and certificate, and the CA certificate. The node's certificate is valid
 * only for the host name that clients use. */
static bool write_pair(const struct bootstrap_files *bootstrap_files, size_t node,
                       const char *directory, const struct tls_pair *authority, struct error *error)
{
    const char *host = bootstrap_files->clients[node].host;
    const struct tls_certificate_spec spec = {.holder = TLS_NODE,
                                              .name = "node",
                                              .hosts = &host,
                                              .host_count = 1,
                                              .days = CERT_DAYS + (int)node * EXPIRY_STAGGER_DAYS};
    struct tls_pair pair = {0};
    bool done =
        tls_issue(&spec, authority, &pair, error) &&
        write_in(directory, "node.key", buffer_bytes(&pair.key), UMASK_GROUP, error) &&
        write_in(directory, "node.crt", buffer_bytes(&pair.certificate), UMASK_PUBLIC, error) &&
        write_in(directory, "ca.crt", buffer_bytes(&authority->certificate), UMASK_PUBLIC, error);
    tls_pair_free(&pair);
    return done;
}

static bool write_node(const struct bootstrap_files *bootstrap_files, size_t node,
                       const struct tls_pair *authority, struct bytes token, struct error *error)
{
    char name[32];
    struct buffer configuration = {0};
    snprintf(name, sizeof name, "node-%zu", node + 1);
    char *directory = playground_path(bootstrap_files->directory, name, "");
    append_configuration(&configuration, bootstrap_files, node);
    bool done = make_directory(directory, error) &&
                write_pair(bootstrap_files, node, directory, authority, error) &&
                write_in(directory, "admin.token", token, UMASK_GROUP, error) &&
                write_in(directory, "node.conf", buffer_bytes(&configuration), UMASK_PUBLIC, error);
    buffer_free(&configuration);
    free(directory);
    return done;
}

static void append_variable(struct buffer *out, const char *name, const char *directory,
                            const char *file)
{
    char *path = playground_path(directory, file, "");
    buffer_printf(out, "export %s=", name);
    shell_append_quoted(out, path);
    buffer_printf(out, "\n");
    free(path);
}

/* Writes the `env` file. It uses absolute paths, so that a shell can source it from any
 * directory. */
static bool write_environment(const struct bootstrap_files *bootstrap_files, struct error *error)
{
    struct buffer text = {0};
    char *directory = realpath(bootstrap_files->directory, NULL);
    if (directory == NULL) {
        return error_set(error, "%s: %s", bootstrap_files->directory, strerror(errno));
    }
    buffer_printf(&text, "export HOLDFAST_ENDPOINTS=");
    for (size_t i = 0; i < bootstrap_files->count; i++) {
        buffer_printf(&text, "%s", i > 0 ? "," : "");
        append_address(&text, &bootstrap_files->clients[i]);
    }
    buffer_printf(&text, "\n");
    append_variable(&text, "HOLDFAST_TLS_CA", directory, "ca.crt");
    append_variable(&text, "HOLDFAST_TOKEN_FILE", directory, "admin.token");
    bool done = write_in(directory, "env", buffer_bytes(&text), UMASK_PUBLIC, error);
    buffer_free(&text);
    free(directory);
    return done;
}

static bool write_all(const struct bootstrap_files *bootstrap_files, struct error *error)
{
    char token[TOKEN_TEXT_BYTES];
    struct cert_paths ca_paths;
    struct tls_pair authority = {0};
    token_make(token);
    token[TOKEN_TEXT_BYTES - 1] = '\n'; /* replace the terminating NUL with a newline */
    struct bytes line = bytes_of(token, sizeof token);
    bool done = cert_files_make_authority(bootstrap_files->directory, CERT_AUTHORITY_DAYS,
                                          &ca_paths, error) &&
                cert_files_read_authority(bootstrap_files->directory, &authority, error) &&
                write_in(bootstrap_files->directory, "admin.token", line, UMASK_OWNER, error);
    for (size_t i = 0; done && i < bootstrap_files->count; i++) {
        done = write_node(bootstrap_files, i, &authority, line, error);
    }
    tls_pair_free(&authority);
    explicit_bzero(token, sizeof token);
    return done && write_environment(bootstrap_files, error);
}

bool bootstrap_files_write(const struct bootstrap_files *bootstrap_files, struct error *error)
{
    if (!make_directory(bootstrap_files->directory, error)) {
        return false;
    }
    if (write_all(bootstrap_files, error)) {
        return true;
    }
    struct error why = *error;
    return error_set(error, "%s; %s is incomplete, remove it before you retry", why.text,
                     bootstrap_files->directory);
}
