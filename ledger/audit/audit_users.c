/*
 * audit_users.c - audits users and tokens. The number of users must match the stored total. Each
 * token must have a row that names its user, and there must be no other token rows.
 */
#include <inttypes.h>

#include "audit_run.h"

static bool check_token(struct audit_run *run, struct bytes name, const struct user_token *token,
                        struct error *error)
{
    struct ledger_key key;
    ledger_key_of(&key, LEDGER_KIND_TOKEN, token->hash);
    struct bytes value;
    struct bytes owner;
    struct error why;
    enum store_result result = run->store.ops->get(run->store.store, LEDGER_KIND_TOKEN,
                                                   ledger_key_bytes(&key), &value, error);
    run->user_tokens++;
    if (result == STORE_FOUND &&
        (!token_record_decode(value, &owner, &why) || !bytes_equal(owner, name))) {
        audit_violation(run, "user %.*s: a token record refers to another user", (int)name.len,
                        (const char *)name.data);
    } else if (result == STORE_ABSENT) {
        audit_violation(run, "user %.*s: a token record is missing", (int)name.len,
                        (const char *)name.data);
    }
    return result != STORE_ERROR;
}

bool audit_user(struct audit_run *run, struct bytes key, struct bytes value, struct error *error)
{
    struct user_record user;
    struct error why;
    run->users_found++;
    if (!audit_is_id(key)) {
        audit_violation(run, "invalid user key (%zu bytes)", key.len);
        return true;
    }
    if (!user_record_decode(value, &user, &why)) {
        audit_violation(run, "user %.*s: %s", (int)key.len, (const char *)key.data, why.text);
        return true;
    }
    for (uint32_t i = 0; i < user.token_count; i++) {
        if (!check_token(run, key, &user.tokens[i], error)) {
            return false;
        }
    }
    return true;
}

/* Counts a token row, so that audit_user_sums can detect rows that belong to no user. The row's
 * contents need no check here, because check_token verifies each row that a user refers to. */
bool audit_token(struct audit_run *run, struct bytes, struct bytes, struct error *)
{
    run->token_rows++;
    return true;
}

void audit_user_sums(struct audit_run *run)
{
    if (run->users_found != run->users.count) {
        audit_violation(run, "found %" PRIu64 " users, expected %" PRIu32, run->users_found,
                        run->users.count);
    }
    if (run->token_rows != run->user_tokens) {
        audit_violation(run, "%" PRIu64 " token records for %" PRIu64 " user tokens",
                        run->token_rows, run->user_tokens);
    }
}
