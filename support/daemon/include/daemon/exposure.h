/*
 * exposure.h - the rule for the ports of nodes and gateways: a port that other machines can reach
 * is protected, or the operator has written that it is not. An absent option is no such statement.
 *
 * These functions resolve host names, which may block. Call them only at startup.
 */
#ifndef DAEMON_EXPOSURE_H
#define DAEMON_EXPOSURE_H

#include "daemon/option_sources.h"

/* An option that must be set if a port is reachable from other machines. */
struct exposure_rule {
    const char *address; /* the port's listen address; NULL if the rule does not apply */
    int option;
    const char *risk;   /* what the port would allow; completes "so anyone could" */
    const char *secure; /* the value that protects the port */
};

enum exposure_outcome {
    EXPOSURE_ALLOWED,
    EXPOSURE_REFUSED,    /* the operator must change the options */
    EXPOSURE_UNRESOLVED, /* an address cannot be resolved, perhaps only for now */
};

/* Checks the rules, one for each option, and that the configuration file gives none of their
 * options two values. The error describes the first port that breaks a rule, and names every
 * missing option. */
enum exposure_outcome exposure_check(const struct raw_options *raw_options,
                                     const struct exposure_rule *rules, size_t count,
                                     struct error *error);

/* Logs `message` as a warning unless `address` is a loopback address. */
void exposure_warn(const char *address, const char *message);

#endif
