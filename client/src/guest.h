/*
 * guest.h - the credentials of a guest: a caller on whose behalf the application calls the cluster.
 * hf_client_for creates a "delegated client" that makes calls for one guest.
 *
 * A guest is reference-counted, because calls in flight may outlive the delegated client that
 * started them. A guest is immutable, and may be used from any thread.
 */
#ifndef CLIENT_GUEST_H
#define CLIENT_GUEST_H

#include <stdatomic.h>

#include "base/error.h"
#include "holdfast/holdfast.h"

struct rpc_metadata;

struct guest {
    atomic_uint references;
    char *authorization; /* "Bearer TOKEN"; NULL if the guest has no token */
    char *address;       /* the guest's network address, or "-" if it is unknown */
};

/* Returns the header value "Bearer TOKEN", which the caller must free. Returns NULL if the token is
 * invalid. */
char *authorization_of(const char *token, struct error *error);

/* Creates a guest with one reference. Returns NULL and sets `error` if `config` is invalid. */
struct guest *guest_new(const hf_guest *config, struct error *error);
struct guest *guest_retain(struct guest *guest);
void guest_release(struct guest *guest); /* this function and guest_retain accept NULL */
/* Returns true if both have the same token and address, or if both are NULL. */
bool guest_equal(const struct guest *a, const struct guest *b);

/* Fills in the authentication metadata for an attempt, and returns the number of fields. If `guest`
 * is NULL, uses the client's own `authorization`, which may also be NULL. The metadata points to
 * these strings and does not copy them. */
#define GUEST_METADATA 2 /* the maximum number of fields */
size_t guest_metadata(const struct guest *guest, const char *authorization,
                      struct rpc_metadata *metadata);

#endif
