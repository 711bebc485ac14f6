/*
 * broker_url.h - parses broker URLs that can list several servers:
 * scheme://user:password@host:port,host:port/?name=value.
 */
#ifndef GATEWAY_QUEUE_BROKER_URL_H
#define GATEWAY_QUEUE_BROKER_URL_H

#include "broker.h"

/* Parses `url` into `address`. `port_suffix` is the default port with its colon, such as ":9092".
 * Returns false if the URL is invalid. The caller must free the address with broker_address_free in
 * either case. */
[[nodiscard]] bool broker_url_parse(struct broker_address *address, const char *url,
                                    const char *port_suffix, struct error *error);

/* Decodes percent escapes, such as %40 for @. The caller frees the result. Returns NULL if an
 * escape is malformed or is %00. */
char *broker_url_decode(struct bytes text);

/* Splits `text` at the first `separator`. Returns the part before that character, and stores the
 * part after it in *rest. If the character does not occur, returns all of `text` and makes *rest
 * empty. */
struct bytes broker_url_split(struct bytes text, char separator, struct bytes *rest);

/* Sets an error that shows the expected URL syntax, and returns false. The error does not quote the
 * URL, which may contain a password. */
bool broker_url_refuse(const char *scheme, const char *port_suffix, struct error *error);

#endif
