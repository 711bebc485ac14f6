/*
 * srv.h - endpoints that the DNS knows: SRV records (RFC 2782), as Consul and Kubernetes serve
 * them.
 *
 *     srv:_holdfast._tcp.shop.example               this machine's resolver is asked
 *     srv:holdfast.service.consul@127.0.0.1:8600    this server is asked: IPv4, port 53 by default
 *
 * Records name hosts. A server that was named may know hosts that this machine does not, so there a
 * host's address takes the place of its name if the answer has it.
 *
 * Threads: any. Bounds: the first LIMIT_CLIENT_GIVEN_ENDPOINTS by priority; weights don't count.
 */
#ifndef BASE_SRV_H
#define BASE_SRV_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"

/* "host:port,host:port" */
struct srv_endpoints {
    char text[LIMIT_CLIENT_GIVEN_ENDPOINTS * (LIMIT_ADDRESS_BYTES + 1)];
};

/* Do these endpoints have to be looked up? "srv:7070" is a port of a host with that name. */
bool srv_is_named(const char *endpoints);

/* Waits for the answer, some seconds at most. False with ERROR_ARGUMENT: `endpoints` has none of
 * the forms above; otherwise: nobody answers, or no node is listed. */
bool srv_look_up(const char *endpoints, struct srv_endpoints *found, struct error *error);

/* What a server has sent. False: it is no message of the DNS, or lists no node. */
bool srv_read_answer(struct bytes answer, bool takes_addresses, struct srv_endpoints *found,
                     struct error *error);

#endif
