/*
 * options.h - what holdfast-gateway is told, checked and complete.
 */
#ifndef GATEWAY_OPTIONS_H
#define GATEWAY_OPTIONS_H

#include "daemon/log.h"
#include "daemon/option_sources.h"
#include "queue/queues.h"

/* How shops connect. */
enum gateway_tls {
    GATEWAY_TLS_OFF,
    GATEWAY_TLS_ACCEPT, /* in plain or in TLS */
    GATEWAY_TLS_REQUIRE,
};

struct gateway_options {
    char *address; /* where shops connect */
    enum gateway_tls tls;
    char *server_cert; /* NULL only if TLS is off, as the next */
    char *server_key;
    char *client_ca;     /* NULL: shops need no certificate */
    bool takes_unnamed;  /* nor with it */
    bool access;         /* who calls is asked who it is */
    char *client_tokens; /* a directory; NULL: none */
    char *audit_log;     /* NULL: the log */
    char *endpoints;     /* nodes of the cluster */
    char *tls_ca;        /* NULL: they are spoken to in plain */
    char *tls_cert;      /* NULL: none */
    char *tls_key;
    bool leader_hints;
    char *token_file; /* who this gateway is to the cluster; NULL: it does not say */
    char *host_names; /* under which browsers and scripts may reach it, with commas between */
    enum log_level log_level;
    char *log_file; /* NULL: stderr */
    char *trace_to; /* NULL: no traces */
    double trace_sample;
    struct queue_options queues;
    struct option_doubts doubts;
    struct told told; /* the texts, and where each comes from */
};

enum options_outcome gateway_options_read(struct gateway_options *options, int argc, char **argv,
                                          struct error *error);
void gateway_options_free(struct gateway_options *options);
void gateway_options_print_help(void);

#endif
