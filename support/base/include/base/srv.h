/*
 * srv.h - discovers endpoints through DNS SRV records (RFC 2782), as served by Consul and
 * Kubernetes.
 *
 *     srv:_holdfast._tcp.shop.example               queries the system's resolver
 *     srv:holdfast.service.consul@127.0.0.1:8600    queries this IPv4 server (default port: 53)
 *
 * SRV records contain host names. A server given after the @ may know names that the system's
 * resolver does not. With such a server, each name is therefore replaced by its IP address, if the
 * response includes one.
 *
 * At most LIMIT_CLIENT_GIVEN_ENDPOINTS endpoints are returned, in order of priority. Weights are
 * ignored. These functions may be called from any thread.
 */
#ifndef BASE_SRV_H
#define BASE_SRV_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"

/* A list of the form "host:port,host:port". */
struct srv_endpoints {
    char text[LIMIT_CLIENT_GIVEN_ENDPOINTS * (LIMIT_ADDRESS_BYTES + 1)];
};

/* Returns true if `endpoints` is an SRV name. "srv:7070" is not one: it is port 7070 of a host
 * named "srv". */
bool srv_is_named(const char *endpoints);

/* Resolves an SRV name, blocking for up to a few seconds. Fails with ERROR_ARGUMENT if `endpoints`
 * has neither of the forms above. Also fails if no server responds, or if the response lists no
 * node. */
[[nodiscard]] bool srv_look_up(const char *endpoints, struct srv_endpoints *found,
                               struct error *error);

/* Parses a DNS response. If use_ip_addresses is set, replaces host names by the addresses in the
 * response. Returns false if the response is malformed or lists no node. */
[[nodiscard]] bool srv_read_answer(struct bytes answer, bool use_ip_addresses,
                                   struct srv_endpoints *found, struct error *error);

#endif
