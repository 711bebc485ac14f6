/*
 * address.h - parses and formats "host:port" addresses. It does not resolve names.
 *
 * The accepted forms are 10.0.0.7:7000, [2001:db8::7]:7000 and stock-3.example.com:7000. An IPv6
 * address needs brackets (RFC 3986, section 3.2.2), which separate its colons from the one before
 * the port. Host names follow RFC 1123, section 2.1, but may also contain underscores and end with
 * a dot, as resolvers allow. IPv6 zones (%eth0) are rejected, because they are meaningful on only
 * one machine.
 */
#ifndef BASE_ADDRESS_H
#define BASE_ADDRESS_H

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "base/limits.h"

enum address_kind {
    ADDRESS_IPV4 = 1,
    ADDRESS_IPV6 = 2,
    ADDRESS_NAME = 3,
};

/* The purpose of an address, which determines what is valid. Port 0 lets the system choose a port,
 * so it is valid only for listening. A wildcard such as 0.0.0.0 cannot be advertised, because other
 * machines would then connect to themselves. */
enum address_use {
    ADDRESS_TO_LISTEN = 1,
    ADDRESS_TO_CONNECT = 2,
    ADDRESS_TO_ADVERTISE = 3, /* advertised for others to connect to */
};

struct address {
    enum address_kind kind;
    char host[LIMIT_HOST_BYTES + 1]; /* without brackets */
    uint16_t port;
};

/* Parses an address. If it is invalid, returns false with an error that names the invalid part. */
[[nodiscard]] bool address_parse(const char *text, enum address_use use, struct address *address,
                                 struct error *error);

/* Describes a failed lookup of `host`, with advice, as a clause that can end a longer message.
 * is_unknown means that the name does not exist. `why` is the resolver's error message. */
void address_describe_lookup_failure(const char *host, bool is_unknown, const char *why,
                                     struct error *message);

/* Returns a peer's host for display, without the prefix of an IPv4-mapped address. A dual-stack
 * socket reports the IPv4 client 10.0.0.1 as ::ffff:10.0.0.1. */
const char *address_plain(const char *host);

/* Formats the address as "host:port", with brackets for IPv6. `out` must have LIMIT_ADDRESS_BYTES +
 * 1 bytes. */
void address_format(const struct address *address, char *out);

#endif
