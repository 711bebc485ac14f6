/*
 * guest.h - for whom a program calls (hf_client_for), and what each attempt says of that.
 *
 * Ownership: counted, for calls under way may outlive the client that they were given to; the last
 * one that lets go frees it. Threads: any. It does not change.
 */
#ifndef CLIENT_GUEST_H
#define CLIENT_GUEST_H

#include <stdatomic.h>

#include "base/error.h"
#include "holdfast/holdfast.h"

struct rpc_metadata;

struct guest {
    atomic_uint references;
    char *authorization; /* as below; NULL: the guest has shown no token */
    char *address;       /* where it calls from, or a dash */
};

/* "Bearer TOKEN", for the caller to free. NULL: that is no token. */
char *authorization_of(const char *token, struct error *error);

/* With one reference. NULL: `about` is wrong, and why. */
struct guest *guest_new(const hf_guest *about, struct error *error);
struct guest *guest_keep(struct guest *guest);
void guest_let_go(struct guest *guest); /* NULL is fine in both */

/* What an attempt shows: the guest's, or where there is none the client's own `authorization`,
 * which may be NULL. Views both. Returns how many there are. */
#define GUEST_METADATA 2
size_t guest_tell(const struct guest *guest, const char *authorization,
                  struct rpc_metadata *metadata);

#endif
