/*
 * callers.h - maps a credential to a caller. The credential can be the admin token from a file, the
 * token of a ledger user, the name in a client certificate, or a JWT.
 *
 * A caller is cached until it expires. Any change to a user, to the JWT keys or to the admin token
 * also invalidates the cache.
 *
 * Ownership: the strings in the configuration are borrowed. Threads: event loop only.
 * Bounds: the cache holds up to LIMIT_CACHED_CALLERS callers.
 */
#ifndef NODE_ACCESS_CALLERS_H
#define NODE_ACCESS_CALLERS_H

#include "caller.h"
#include "credentials.h"
#include "jwt.h"

#define ADMIN_NAME     "admin"
#define ANONYMOUS_NAME "anonymous"

/* The interface to the ledger's users. */
struct users {
    void *context;
    /* Returns a counter that increases whenever a user changes. */
    uint64_t (*changes)(void *context);
    /* Returns true if the ledger cannot be read right now. `grant` and `find` must then not be
     * called. */
    bool (*is_busy)(void *context);
    /* Adds the grants of the user `name` to a caller. Returns false if there is no such user. */
    bool (*grant)(void *context, struct bytes name, struct caller *to);
    /* Finds the owner of the token with this hash (tls/token.h). Sets *left_ms to the token's
     * remaining lifetime, which is 0 or less if it has expired. Returns false if no user has the
     * token. */
    bool (*find)(void *context, const char *hash, char name[LIMIT_ID_BYTES + 1], int64_t *left_ms);
};

struct callers_config {
    struct users users;
    /* This member and jwt_keys are file paths, or NULL if not configured. */
    const char *admin_token;
    const char *jwt_keys;
    struct jwt_rules jwt_rules;
};

struct callers;

/* Returns NULL and sets `error` if a file is unreadable or invalid. */
struct callers *callers_open(const struct callers_config *config, struct error *error);
void callers_close(struct callers *callers); /* accepts NULL */

enum callers_result {
    CALLER_FOUND,
    CALLER_UNKNOWN,     /* unknown credential; the client must not learn the reason */
    CALLER_REJECTED,    /* genuine but expired or not accepted; the client may learn the reason */
    CALLER_UNAVAILABLE, /* the ledger cannot be read right now */
};

/* Looks up the caller for a credential. The cache owns *found, and the next call of this function
 * may free it. To keep it longer, call caller_retain. */
enum callers_result callers_find(struct callers *callers, const struct credential *credential,
                                 int64_t now_s, struct caller **found, struct error *why);

/* Returns the admin token, which is empty if there is none. It is valid until the next poll. */
struct bytes callers_admin_token(const struct callers *callers);
/* Returns true if the credential is the admin token. Does not read the ledger. */
bool callers_is_admin_token(const struct callers *callers, const struct credential *credential);

/* Returns true if the caller has not expired, and no user or credential file has changed since it
 * was looked up. */
bool callers_is_current(const struct callers *callers, const struct caller *caller, int64_t now_s);

/* Reloads the files if they have changed. Call it periodically. If a changed file is invalid, one
 * warning is logged and the previous contents stay in effect. */
void callers_poll_files(struct callers *callers, uint64_t now_ms);

#endif
