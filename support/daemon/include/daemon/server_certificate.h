/*
 * server_certificate.h - reloads a server's certificate and exports its validity as metrics. Also
 * logs warnings if the key is world-readable, or if the certificate is for the wrong host, could
 * impersonate a node, or expires soon.
 */
#ifndef DAEMON_SERVER_CERTIFICATE_H
#define DAEMON_SERVER_CERTIFICATE_H

#include "base/metrics_text.h"
#include "tls/context.h"

/* Warns if the key file is world-readable. */
void certificate_warn_key_readable(const char *path);
/* Warns if the certificate is not valid for `host`. For the message, `who` describes the clients
 * that connect to that host, and `option` names the option that configures it. */
void certificate_warn_wrong_host(const struct tls_context *context, const char *host,
                                 const char *who, const char *option);
/* For a server that is not a node, warns if its certificate would be accepted as a node's.
 * `authorities` is the CA file that the nodes trust, or NULL if it is unknown. */
void certificate_warn_if_node(const struct tls_context *context, const char *authorities);
/* Reloads the TLS files if they have changed, and warns daily if the certificate expires soon. Call
 * it periodically, with *warned_day initially 0. Returns true if new files were loaded. */
bool certificate_poll(struct tls_context *context, uint64_t now_ms, int64_t *warned_day);

struct certificate_file {
    const char *option; /* the option that names the file; used as the metric's label */
    const struct tls_context *context; /* NULL if the file is not in use */
    enum tls_file file;
};

/* Writes metrics with the validity periods of these files. */
void certificate_write_metrics(const struct certificate_file *files, size_t count,
                               struct metrics_text *text);

#endif
