/* playground_tls.c - creates the certificates of a playground (a local trial cluster), and builds
 * the TLS options of its nodes and gateway. See playground_tls.h. */
#include "playground_tls.h"

#include <stdio.h>
#include <unistd.h>

#include "base/shell.h"
#include "commands/admin/cert_files.h"
#include "playground_process.h"

#define VALIDITY_DAYS 3650
#define NODE          "node"
#define GATEWAY       "gateway"

/* Creates a server certificate for 127.0.0.1 and localhost. */
static bool make_server_certificate(const char *certs, enum tls_holder holder, const char *name,
                                    struct cert_paths *paths, struct error *error)
{
    static const char *const hosts[] = {"127.0.0.1", "localhost"};
    const struct tls_certificate_spec spec = {
        .holder = holder, .name = name, .hosts = hosts, .host_count = 2, .days = VALIDITY_DAYS};
    /* Pass true to overwrite existing files. The caller has found no certificate, so any existing
     * key is left over from an interrupted start. */
    return cert_files_make(certs, name, &spec, true, paths, error);
}

static bool make_certificates_if_missing(const char *certs, struct cert_paths *authority,
                                         struct cert_paths *node, struct error *error)
{
    return access(node->certificate, F_OK) == 0 ||
           (cert_files_make_authority(certs, VALIDITY_DAYS, authority, error) &&
            make_server_certificate(certs, TLS_NODE, NODE, node, error));
}

static void append_option(struct buffer *options, const char *name, const char *path)
{
    buffer_printf(options, " --%s ", name);
    shell_append_quoted(options, path);
}

static bool build_cert_paths(const char *directory, const char *name, char certs[PATH_MAX],
                             struct cert_paths *authority, struct cert_paths *holder_paths,
                             struct error *error)
{
    if (snprintf(certs, PATH_MAX, "%s/certs", directory) >= PATH_MAX) {
        return error_set(error, "the directory path is too long");
    }
    return cert_files_paths(certs, CERT_AUTHORITY, authority, error) &&
           cert_files_paths(certs, name, holder_paths, error);
}

bool playground_tls_prepare(const char *directory, char authority[PATH_MAX], struct buffer *options,
                            struct error *error)
{
    char certs[PATH_MAX];
    struct cert_paths ca_paths;
    struct cert_paths node;
    if (!build_cert_paths(directory, NODE, certs, &ca_paths, &node, error) ||
        !make_certificates_if_missing(certs, &ca_paths, &node, error)) {
        return false;
    }
    memcpy(authority, ca_paths.certificate, PATH_MAX);
    buffer_printf(options, " --tls require");
    append_option(options, "tls-ca", authority);
    append_option(options, "node-cert", node.certificate);
    append_option(options, "node-key", node.key);
    return true;
}

bool playground_tls_append_gateway(const char *directory, struct buffer *options,
                                   struct error *error)
{
    char certs[PATH_MAX];
    struct cert_paths ca_paths;
    struct cert_paths gateway;
    if (!build_cert_paths(directory, GATEWAY, certs, &ca_paths, &gateway, error) ||
        (access(gateway.certificate, F_OK) != 0 &&
         !make_server_certificate(certs, TLS_SERVER, GATEWAY, &gateway, error))) {
        return false;
    }
    buffer_printf(options, " --tls accept");
    append_option(options, "tls-ca", ca_paths.certificate);
    append_option(options, "server-cert", gateway.certificate);
    append_option(options, "server-key", gateway.key);
    return true;
}
