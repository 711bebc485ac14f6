/*
 * callers.h - from what a call shows to who that is: the admin whose token stands in a file, users
 * of the ledger by name or token, and whom others vouch for by a JWT.
 *
 * Whoever was found is remembered until something changes that could make them somebody else: a
 * user, a key, the admin's token, or the time. Ownership: the texts of the configuration are the
 * owner's. Threads: the loop's. Bounds: LIMIT_KNOWN_CALLERS are remembered.
 */
#ifndef NODE_ACCESS_CALLERS_H
#define NODE_ACCESS_CALLERS_H

#include "caller.h"
#include "credentials.h"
#include "jwt.h"

#define ADMIN_NAME     "admin"
#define ANONYMOUS_NAME "anonymous"

/* The ledger's users. */
struct users {
    void *context;
    /* Grows whenever one has changed. */
    uint64_t (*changes)(void *context);
    /* Nothing below can be asked just now. */
    bool (*is_busy)(void *context);
    /* Gives the caller what the user of this name is granted. False: there is none. */
    bool (*grant)(void *context, struct bytes name, struct caller *to);
    /* Whose token has this hash (tls/token.h), and how long it lasts still; 0 or less: it has
     * ended. False: nobody's. */
    bool (*find)(void *context, const char *hash, char name[LIMIT_ID_BYTES + 1], int64_t *left_ms);
};

struct callers_config {
    struct users users;
    const char *admin_token; /* files; NULL: there is none */
    const char *jwt_keys;
    struct jwt_rules jwt_rules;
};

struct callers;

/* NULL: a file that is no good, and why. */
struct callers *callers_open(const struct callers_config *config, struct error *error);
void callers_close(struct callers *callers); /* NULL is fine */

enum callers_answer {
    CALLER_FOUND,
    CALLER_STRANGE, /* nobody whom we know: it should hear no more than that */
    CALLER_ENDED,   /* who was known until now, or is not known here: it may hear why */
    CALLER_LATER,   /* the ledger can't be asked just now */
};

/* Who calls. *found is the callers', until the next call of this function: keep it. */
enum callers_answer callers_find(struct callers *callers, const struct credential *credential,
                                 int64_t now_s, struct caller **found, struct error *why);

/* Checks the credential against the admin token alone; this needs no ledger. */
bool callers_is_admin_token(const struct callers *callers, const struct credential *credential);

/* Nothing has changed since the caller was found that could make it somebody else. */
bool callers_is_current(const struct callers *callers, const struct caller *caller, int64_t now_s);

/* Now and then: have the files changed? Those that are no good are told, once, and the old ones
 * hold. */
void callers_look(struct callers *callers, uint64_t now_ms);

#endif
