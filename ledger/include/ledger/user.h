/*
 * user.h - users, with their grants and tokens. The ledger stores only the SHA-256 of a token.
 * Users are part of the replicated state, and change through commands in the log (users.c). The
 * ledger only stores them, and the nodes do the authorization.
 *
 * Ownership: a decoded value points into the bytes that it was decoded from.
 * Threads: no shared state.
 * Errors: a function returns false and sets a message that names the field.
 */
#ifndef LEDGER_USER_H
#define LEDGER_USER_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"
#include "ledger/versions.h"

/* These values match ledger.proto and are stored in logs, so they must never change. A new role
 * requires a new ledger version. */
enum ledger_role {
    LEDGER_ROLE_READ = 1,
    LEDGER_ROLE_SELL = 2,   /* orders */
    LEDGER_ROLE_STOCK = 3,  /* stock levels, warehouses, transfers, counts */
    LEDGER_ROLE_ADMIN = 4,  /* everything; never limited to a warehouse or SKU prefix */
    LEDGER_ROLE_BACKUP = 5, /* backups and archiving; never limited to a warehouse or prefix */
    LEDGER_ROLE_RECORD = 6, /* SELL, and `force` on order commands */
    LEDGER_ROLE_AVAILABILITY = 7, /* only GetAvailability and Identify */
};

static inline bool ledger_role_takes_channel(enum ledger_role role)
{
    return role == LEDGER_ROLE_SELL || role == LEDGER_ROLE_RECORD ||
           role == LEDGER_ROLE_AVAILABILITY;
}

struct ledger_grant {
    enum ledger_role role;
    uint32_t warehouse;      /* 0 for all warehouses */
    struct bytes sku_prefix; /* empty for all SKUs */
    struct bytes channel;    /* sales channel, or empty for all */
};

/* A sequence of grants, encoded as in entries and records. */
struct ledger_grants {
    uint32_t count;
    struct bytes encoded;
};

[[nodiscard]] bool ledger_grant_check(const struct ledger_grant *grant, struct error *error);
/* Appends a grant, which must be valid. */
void ledger_grant_write(struct buffer *out, const struct ledger_grant *grant);
[[nodiscard]] bool ledger_grants_check(const struct ledger_grants *grants, struct error *error);
/* Decodes all grants. Returns false if they are damaged, which cannot happen for a decoded user. */
bool ledger_grants_read(const struct ledger_grants *grants,
                        struct ledger_grant decoded[LIMIT_GRANTS]);

/* Returns the lowest ledger version that supports the grants. Returns 0 if the grants need no
 * particular version: none names a sales channel, and all have the role READ, SELL, STOCK or
 * ADMIN. */
unsigned ledger_grants_since(const struct ledger_grants *grants);

/* A rate and concurrency limit for a user, which each node applies separately. */
struct ledger_limit {
    struct bytes method; /* such as "Reserve"; empty for all methods together */
    uint32_t per_second; /* calls per second; 0 for unlimited */
    uint32_t burst;      /* maximum burst of calls; 0 means per_second */
    uint32_t at_once;    /* maximum calls in flight; 0 for unlimited */
};

#define METHOD_NAME_MAX_LEN 64

/* A sequence of limits, encoded as in entries and records. */
struct ledger_limits {
    uint32_t count;
    struct bytes encoded;
};

[[nodiscard]] bool ledger_limit_check(const struct ledger_limit *limit, struct error *error);
void ledger_limit_write(struct buffer *out, const struct ledger_limit *limit);
[[nodiscard]] bool ledger_limits_check(const struct ledger_limits *limits, struct error *error);
bool ledger_limits_read(const struct ledger_limits *limits,
                        struct ledger_limit decoded[LIMIT_CALL_LIMITS]);

/* A token's hash is its SHA-256 in lowercase hexadecimal, as sha256sum prints it. The first digits
 * are the token's id, which is unique among the tokens of a user. */
#define TOKEN_HASH_DIGITS 64
#define TOKEN_ID_DIGITS   8

struct user_token {
    struct bytes hash;
    int64_t added_ms;
    int64_t expires_ms; /* in ledger time; 0 if it never expires */
};

struct user_record {
    struct bytes name; /* stored in the key, so the decoder leaves it empty */
    struct bytes remark;
    struct ledger_grants grants;
    struct ledger_limits limits;
    struct user_token tokens[LIMIT_USER_TOKENS];
    uint32_t token_count;
    int64_t created_ms;
    int64_t updated_ms;
    struct bytes actor; /* the actor of the last change */
};

/* A summary of all users. */
struct users_record {
    uint32_t count;
    uint64_t changed_index; /* log index of the last change; 0 if none */
};

void user_record_encode(struct buffer *out, const struct user_record *user);
[[nodiscard]] bool user_record_decode(struct bytes value, struct user_record *user,
                                      struct error *error);
void users_record_encode(struct buffer *out, const struct users_record *users);
[[nodiscard]] bool users_record_decode(struct bytes value, struct users_record *users,
                                       struct error *error);
/* A token record holds the name of the token's user. */
void token_record_encode(struct buffer *out, struct bytes name);
[[nodiscard]] bool token_record_decode(struct bytes value, struct bytes *name, struct error *error);

#endif
