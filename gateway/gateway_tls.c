/*
 * gateway_tls.c - loads the gateway's server certificate and key, and the CA for client
 * certificates.
 */
#include "gateway_tls.h"

#include "daemon/server_certificate.h"

bool gateway_tls_open(const struct gateway_options *options, struct tls_context **tls,
                      struct error *error)
{
    const struct tls_config config = {
        .is_server = true,
        .certificate = options->server_cert,
        .key = options->server_key,
        .authorities = options->client_ca,
        .is_client_cert_optional = options->is_client_cert_optional,
    };
    if (options->tls == GATEWAY_TLS_OFF) {
        return true;
    }
    *tls = tls_context_open(&config, error);
    if (*tls == NULL) {
        return error_wrap(error, "TLS");
    }
    certificate_warn_key_readable(options->server_key);
    certificate_warn_if_node(*tls, options->tls_ca);
    return true;
}

bool gateway_tls_check_ca(const char *path, struct error *error)
{
    struct tls_context *trial = tls_context_open(&(struct tls_config){.authorities = path}, error);
    bool is_valid = trial != NULL;
    tls_context_free(trial);
    return is_valid;
}

void gateway_tls_write_metrics(const struct tls_context *tls, struct metrics_text *text)
{
    const struct certificate_file files[] = {
        {"server-cert", tls, TLS_FILE_CERTIFICATE},
        {"client-ca", tls, TLS_FILE_AUTHORITIES},
    };
    certificate_write_metrics(files, sizeof files / sizeof files[0], text);
}
