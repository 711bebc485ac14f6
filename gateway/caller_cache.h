/*
 * caller_cache.h - a cache of the gateway's callers. Each entry holds a caller's credentials, a
 * delegated client that calls the cluster with them, and the result of the identity lookup. A
 * result expires after a few seconds.
 *
 * Entries are reference-counted, and each call holds a reference. Dropping the last reference
 * closes the delegated client. That client may be used on any thread; everything else belongs to
 * the event-loop thread.
 */
#ifndef GATEWAY_CALLER_CACHE_H
#define GATEWAY_CALLER_CACHE_H

#include <holdfast/holdfast.h>

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"
#include "rpc/server.h"

struct authenticator;

/* Number of slots in the cache, chosen to match the connection limit. An entry takes about 1 kB
 * plus its credentials. */
#define CALLER_CACHE_SLOTS 4096

/* ---- credentials ---- */

enum credentials_kind {
    CREDENTIALS_NONE,
    CREDENTIALS_TOKEN,
    CREDENTIALS_CERTIFICATE, /* the common name of a verified client certificate */
    CREDENTIALS_MALFORMED,   /* an Authorization header without the Bearer scheme */
};

struct credentials {
    enum credentials_kind kind;
    struct bytes text;   /* points into the call's header, or to `name` */
    const char *address; /* the caller's network address */
    char name[LIMIT_ID_BYTES + 1];
};

/* Extracts the credentials from a call. A token takes precedence over a client certificate, which
 * may have been presented only to establish the connection. */
void call_credentials_read(const struct rpc_call *call, struct credentials *out);

/* ---- cache entries ---- */

/* A call that is waiting for its caller's identity lookup. */
struct waiting_call {
    struct waiting_call *next;
    struct rpc_call *call;
    const char *what; /* the requested path, for the audit log */
    bool is_page;
    bool has_message; /* false if the call was suspended in authenticator_admit */
    struct buffer message;
};

struct cached_caller {
    unsigned references;
    enum credentials_kind kind;
    struct buffer credentials;
    char address[LIMIT_ADDRESS_BYTES + 1];
    hf_client *client; /* delegated client that acts as this caller */
    /* Result of the identity lookup */
    bool has_result;        /* false while the lookup is in flight */
    enum rpc_status status; /* RPC_OK if the caller is accepted */
    struct error why;
    char name[LIMIT_ID_BYTES + 1]; /* user or certificate name; "" if unknown */
    bool only_availability;        /* see hf_identity_has_only_availability */
    uint64_t expires_ms;
    bool was_accepted; /* the caller was recently accepted, before this lookup */
    struct waiting_call *waiting;
    /* Used by authenticator.c to pass the result of the lookup to the event-loop thread */
    struct authenticator *authenticator;
    hf_identity *identity;
    struct cached_caller *next;
};

struct caller_cache {
    /* Indexed by a hash of the credentials and the address. */
    struct cached_caller *slots[CALLER_CACHE_SLOTS];
};

/* Returns the entry for these credentials, even if its result has expired. Returns NULL if there is
 * no such entry. */
struct cached_caller *caller_cache_find(struct caller_cache *caller_cache,
                                        const struct credentials *credentials);
/* Adds an entry that has no lookup result yet, and evicts any entry in the same slot. Returns NULL
 * and sets `error` if `token` is malformed. */
struct cached_caller *caller_cache_add(struct caller_cache *caller_cache,
                                       const struct credentials *credentials, const char *token,
                                       hf_client *client, struct error *error);
void caller_cache_clear(struct caller_cache *caller_cache);

struct cached_caller *cached_caller_retain(struct cached_caller *cached_caller);
void cached_caller_release(void *cached_caller); /* accepts NULL */

#endif
