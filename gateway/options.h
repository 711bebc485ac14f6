/* options.h - the options of holdfast-gateway, validated and with defaults filled in. */
#ifndef GATEWAY_OPTIONS_H
#define GATEWAY_OPTIONS_H

#include "daemon/exposure.h"
#include "daemon/log.h"
#include "daemon/option_sources.h"
#include "expiry/options.h"
#include "queue/queues.h"
#include "service_options.h"

/* TLS mode for incoming connections. */
enum gateway_tls {
    GATEWAY_TLS_OFF,
    GATEWAY_TLS_ACCEPT, /* both plaintext and TLS */
    GATEWAY_TLS_REQUIRE,
};

struct gateway_options {
    char *address; /* address to listen on */
    enum gateway_tls tls;
    char *server_cert; /* like server_key, NULL only if TLS is off */
    char *server_key;
    char *client_ca;              /* CA for client certificates; NULL if they are not verified */
    bool is_client_cert_optional; /* with client_ca: also accept clients without a certificate */
    bool access;                  /* authenticate callers */
    char *client_tokens;          /* directory of tokens, or NULL */
    char *audit_log;              /* NULL to use the main log */
    char *endpoints;              /* client addresses of the cluster's nodes */
    char *tls_ca;                 /* NULL to connect to the nodes in plaintext */
    char *tls_cert;               /* client certificate to present to the nodes, or NULL */
    char *tls_key;
    bool leader_hints;
    uint64_t fail_fast_after_ms; /* 0 if calls always wait for the cluster */
    char *token_file;            /* file with the gateway's own access token, or NULL */
    char *host_names;            /* comma-separated host names to accept in HTTP requests */
    enum log_level log_level;
    char *log_file; /* NULL for stderr */
    char *trace_to; /* NULL if tracing is off */
    double trace_sample;
    struct service_options services;
    struct queue_options queues;
    struct expiry_options expiry;
    struct option_warnings warnings;
    struct raw_options raw_options; /* the raw value and the source of each option */
};

enum options_outcome gateway_options_read(struct gateway_options *options, int argc, char **argv,
                                          struct error *error);
/* Refuses a port that would be open to other machines by accident. */
enum exposure_outcome gateway_options_check_exposure(const struct gateway_options *options,
                                                     struct error *error);
/* Checks reloaded options against the access control that is in effect until a restart. */
[[nodiscard]] bool gateway_options_check_reload(const struct gateway_options *running,
                                                const struct gateway_options *fresh,
                                                struct error *error);
/* Warns about a port that the operator has left open. */
void gateway_options_warn_exposure(const struct gateway_options *options);
void gateway_options_free(struct gateway_options *options);
void gateway_options_print_help(void);

#endif
