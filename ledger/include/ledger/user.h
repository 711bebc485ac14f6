/*
 * user.h - who may do what: users with their grants, and with tokens, of which the ledger knows the
 * SHA-256 alone. They are records of the state and change by commands in the log (users.c), so that
 * all nodes know the same ones. The ledger keeps them and judges nobody: that is the nodes' to do.
 *
 * Ownership: what is read views the bytes that it was read from. Threads: none. Errors: false, and
 * words that name the field.
 */
#ifndef LEDGER_USER_H
#define LEDGER_USER_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"

/* As in ledger.proto, and in logs: forever. A further one needs a ledger version of its own. */
enum ledger_role {
    LEDGER_ROLE_READ = 1,
    LEDGER_ROLE_SELL = 2,   /* orders */
    LEDGER_ROLE_STOCK = 3,  /* stocks, warehouses, transfers, counts */
    LEDGER_ROLE_ADMIN = 4,  /* all that there is, always without a bound */
    LEDGER_ROLE_BACKUP = 5, /* backups and archiving, likewise */
};

#define LEDGER_VERSION_BACKUP_ROLE 4

struct ledger_grant {
    enum ledger_role role;
    uint32_t warehouse;      /* 0: all */
    struct bytes sku_prefix; /* empty: all SKUs */
};

/* One after the other, as entries and records have them. */
struct ledger_grants {
    uint32_t count;
    struct bytes encoded;
};

bool ledger_grant_check(const struct ledger_grant *grant, struct error *error);
/* Of one that is good. */
void ledger_grant_write(struct buffer *out, const struct ledger_grant *grant);
bool ledger_grants_check(const struct ledger_grants *grants, struct error *error);
/* All of them. False: they are damaged, which those of a user are not. */
bool ledger_grants_read(const struct ledger_grants *grants, struct ledger_grant each[LIMIT_GRANTS]);

/* The ledger version that the roles need; 0 if every version with users has them. */
unsigned ledger_grants_since(const struct ledger_grants *grants);

/* How much a user may ask of each node. */
struct ledger_limit {
    struct bytes method; /* as "Reserve"; empty: all together */
    uint32_t per_second; /* calls; 0: any */
    uint32_t burst;      /* so many may come at once after a pause; 0: as many as in a second */
    uint32_t at_once;    /* calls under way; 0: any */
};

#define METHOD_NAME_LETTERS 64

/* As grants are kept. */
struct ledger_limits {
    uint32_t count;
    struct bytes encoded;
};

bool ledger_limit_check(const struct ledger_limit *limit, struct error *error);
void ledger_limit_write(struct buffer *out, const struct ledger_limit *limit);
bool ledger_limits_check(const struct ledger_limits *limits, struct error *error);
bool ledger_limits_read(const struct ledger_limits *limits,
                        struct ledger_limit each[LIMIT_CALL_LIMITS]);

/* A token's hash is the SHA-256 in hexadecimal, lower case, as sha256sum prints it. With its first
 * digits people name the token; no two of a user have the same. */
#define TOKEN_HASH_DIGITS 64
#define TOKEN_ID_DIGITS   8

struct user_token {
    struct bytes hash;
    int64_t added_ms;
    int64_t expires_ms; /* ledger time from which on it counts no more; 0: it has no end */
};

struct user_record {
    struct bytes name; /* stands in its key: the decoder leaves it empty */
    struct bytes remark;
    struct ledger_grants grants;
    struct ledger_limits limits;
    struct user_token tokens[LIMIT_USER_TOKENS];
    uint32_t token_count;
    int64_t created_ms;
    int64_t updated_ms;
    struct bytes actor; /* who has changed it last */
};

/* Of all users. */
struct users_record {
    uint32_t count;
    uint64_t changed_index; /* log index of the last change; 0: there never was one */
};

void user_record_encode(struct buffer *out, const struct user_record *user);
bool user_record_decode(struct bytes value, struct user_record *user, struct error *error);
void users_record_encode(struct buffer *out, const struct users_record *users);
bool users_record_decode(struct bytes value, struct users_record *users, struct error *error);
/* Whose token it is. */
void token_record_encode(struct buffer *out, struct bytes name);
bool token_record_decode(struct bytes value, struct bytes *name, struct error *error);

#endif
