/*
 * visitors.h - a cache of the gateway's callers. Each entry holds a caller's credentials, a
 * delegated client that calls the cluster with them, and the result of the identity lookup. A
 * result expires after a few seconds.
 *
 * Entries are reference-counted, and each call holds a reference. Dropping the last reference
 * closes the delegated client. That client may be used on any thread; everything else belongs to
 * the event-loop thread.
 */
#ifndef GATEWAY_VISITORS_H
#define GATEWAY_VISITORS_H

#include <holdfast/holdfast.h>

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"
#include "rpc/server.h"

struct door;

/* Number of slots in the cache, chosen to match the connection limit. An entry takes about 1 kB
 * plus its credentials. */
#define LIMIT_VISITORS 4096

/* ---- credentials ---- */

enum shown_kind {
    SHOWN_NOTHING,
    SHOWN_TOKEN,
    SHOWN_CERTIFICATE, /* the common name of a verified client certificate */
    SHOWN_NONSENSE,    /* an Authorization header without the Bearer scheme */
};

struct shown {
    enum shown_kind kind;
    struct bytes text;   /* points into the call's header, or to `name` */
    const char *address; /* the caller's network address */
    char name[LIMIT_ID_BYTES + 1];
};

/* Extracts the credentials from a call. A token takes precedence over a client certificate, which
 * may have been presented only to establish the connection. */
void shown_read(const struct rpc_call *call, struct shown *out);

/* ---- cache entries ---- */

/* A call that is waiting for its caller's identity lookup. */
struct waiting_call {
    struct waiting_call *next;
    struct rpc_call *call;
    const char *what; /* the requested path, for the audit log */
    bool has_message; /* false if the call was suspended in door_admit */
    struct buffer message;
};

struct visitor {
    unsigned references;
    enum shown_kind kind;
    struct buffer shown;
    char address[LIMIT_ADDRESS_BYTES + 1];
    hf_client *client; /* delegated client that acts as this caller */
    /* Result of the identity lookup */
    bool is_judged;         /* false while the lookup is in flight */
    enum rpc_status status; /* RPC_OK if the caller is accepted */
    struct error why;
    char name[LIMIT_ID_BYTES + 1]; /* user or certificate name; "" if unknown */
    uint64_t until_ms;
    bool was_in; /* the caller was recently accepted, before this lookup */
    struct waiting_call *waiting;
    /* Used by door.c to pass the result of the lookup to the event-loop thread */
    struct door *door;
    hf_identity *identity;
    struct visitor *next;
};

struct visitors {
    struct visitor *known[LIMIT_VISITORS]; /* indexed by a hash of credentials and address */
};

/* Returns the entry for these credentials, even if its result has expired. Returns NULL if there is
 * no such entry. */
struct visitor *visitors_find(struct visitors *visitors, const struct shown *shown);
/* Adds an entry that has no lookup result yet, and evicts any entry in the same slot. Returns NULL
 * and sets `error` if `token` is malformed. */
struct visitor *visitors_add(struct visitors *visitors, const struct shown *shown,
                             const char *token, hf_client *client, struct error *error);
void visitors_forget(struct visitors *visitors);

struct visitor *visitor_keep(struct visitor *visitor);
void visitor_let_go(void *visitor); /* accepts NULL */

#endif
