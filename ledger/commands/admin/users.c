/*
 * users.c - SetUser, RemoveUser, AddToken and RemoveToken, which change access rights on all nodes
 * at the same log entry.
 *
 * SetUser creates a user, or replaces the grants, limits and remark of an existing user and keeps
 * the tokens. Each token also has a row that maps the token's hash to the user's name. An expired
 * token is kept until the user's next token is added, and does not count toward the limit on
 * tokens.
 *
 * Refusals:
 * - USER_NOT_FOUND: the user does not exist, or does not have the token.
 * - ALREADY_EXISTS: the token is already in use.
 * - LIMIT_EXCEEDED: there are too many users or tokens, or the token's TTL is too long. Also
 *   returned if SetUser would lift a user's restriction to sales channels in one step, which an old
 *   client can do by accident (drops_channels).
 */
#include "commands/admin/users.h"

#include <assert.h>

#include "base/codec.h"
#include "commands/command.h"
#include "ledger/timeline.h"
#include "records/store_access.h"

#define DAY_MS INT64_C(86400000)

/* ---- reading and writing ---- */

bool ledger_load_users(struct ledger *ledger, struct error *error)
{
    struct ledger_key key;
    struct bytes value;
    if (ledger_get(ledger, ledger_key_meta(&key, LEDGER_META_USERS), &value)) {
        (void)users_record_decode(value, &ledger->state.users, &ledger->error);
    }
    return ledger_take_error(ledger, error);
}

struct user_slot *ledger_load_user(struct ledger *ledger, struct bytes name)
{
    struct ledger_key key;
    struct bytes value;
    ledger_key_of(&key, LEDGER_KIND_USER, name);
    struct cache_entry entry = record_cache_entry(&ledger->cache, &key, sizeof(struct user_slot));
    struct user_slot *user = entry.slot;
    if (entry.is_new) {
        user->key = key;
        user->record.created_ms = ledger_now_ms(ledger);
        user->found = ledger_get_copy(ledger, &key, &value, &user->hash) &&
                      stored_user_decode(&ledger->times, value, &user->record, &ledger->error);
        user->record.name = ledger_key_bytes(entry.key);
    }
    return user;
}

/* Changes the number of users by `added`, which is 1, 0 or -1. Also stores the current log index as
 * that of the last change, which makes nodes refresh their cached users and tokens. */
static void record_users_change(struct ledger *ledger, int added)
{
    struct ledger_key key;
    struct buffer *encoded = ledger_encode_buffer(ledger);
    ledger->state.users.count += (uint32_t)added;
    ledger->state.users.changed_index = ledger->index;
    users_record_encode(encoded, &ledger->state.users);
    ledger_overwrite(ledger, ledger_key_meta(&key, LEDGER_META_USERS), buffer_bytes(encoded));
}

void ledger_invalidate_token_times(struct ledger *ledger)
{
    if (ledger->state.users.count != 0) {
        record_users_change(ledger, 0);
    }
}

static void save_user(struct ledger *ledger, const struct ledger_command *command,
                      struct user_slot *user)
{
    struct buffer *encoded = ledger_encode_buffer(ledger);
    assert(user->record.token_count <= LIMIT_USER_TOKENS);
    user->record.updated_ms = ledger_now_ms(ledger);
    user->record.actor = command->actor;
    stored_user_encode(&ledger->times, encoded, &user->record);
    ledger_put(ledger, &user->key, user->found ? &user->hash : NULL, buffer_bytes(encoded),
               &user->hash);
    int added = user->found ? 0 : 1;
    record_users_change(ledger, added);
    user->found = true;
}

static struct bytes encode_token_row(struct ledger *ledger, const struct user_record *user)
{
    struct buffer *encoded = ledger_encode_buffer(ledger);
    token_record_encode(encoded, user->name);
    return buffer_bytes(encoded);
}

/* Removes the token at index `at`. The caller saves the user. */
static void drop_token(struct ledger *ledger, struct user_record *user, uint32_t at)
{
    struct ledger_key key;
    assert(at < user->token_count);
    ledger_key_of(&key, LEDGER_KIND_TOKEN, user->tokens[at].hash);
    ledger_remove(ledger, &key, ledger_record_hash(&key, encode_token_row(ledger, user)));
    user->token_count--;
    for (; at < user->token_count; at++) {
        user->tokens[at] = user->tokens[at + 1];
    }
}

/* ---- users ---- */

static bool has_channel(const struct ledger_grant *grants, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (grants[i].channel.len != 0) {
            return true;
        }
    }
    return false;
}

static bool has_grant(const struct ledger_grant *grants, uint32_t count,
                      const struct ledger_grant *wanted)
{
    for (uint32_t i = 0; i < count; i++) {
        if (grants[i].role == wanted->role && grants[i].warehouse == wanted->warehouse &&
            bytes_equal(grants[i].sku_prefix, wanted->sku_prefix) &&
            bytes_equal(grants[i].channel, wanted->channel)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the change removes every grant that is limited to a sales channel, and also adds
 * such a role for all channels. An old client can make this change by accident. It does not know
 * the channel field, so it loses that field when it reads a user and writes the user back. */
static bool drops_channels(const struct ledger_grants *before, const struct ledger_grants *after)
{
    struct ledger_grant present[LIMIT_GRANTS];
    struct ledger_grant wanted[LIMIT_GRANTS];
    if (!ledger_grants_read(before, present) || !ledger_grants_read(after, wanted) ||
        !has_channel(present, before->count) || has_channel(wanted, after->count)) {
        return false;
    }
    for (uint32_t i = 0; i < after->count; i++) {
        if (ledger_role_takes_channel(wanted[i].role) &&
            !has_grant(present, before->count, &wanted[i])) {
            return true;
        }
    }
    return false;
}

static enum ledger_verdict check_set_user(const struct ledger *ledger,
                                          const struct ledger_command *command,
                                          const struct user_slot *user,
                                          struct ledger_result *result)
{
    if (user->found && drops_channels(&user->record.grants, &command->grants)) {
        result->message =
            "the user is limited to a channel, and the new roles are not; upgrade a client that "
            "does not show channels, or first add the wider role beside the limited one";
        return LEDGER_LIMIT_EXCEEDED;
    }
    if (!user->found && ledger->state.users.count >= LIMIT_USERS) {
        result->message = "the maximum number of users is reached; remove a user first";
        return LEDGER_LIMIT_EXCEEDED;
    }
    return LEDGER_OK;
}

void ledger_execute_set_user(struct ledger *ledger, const struct ledger_command *command,
                             struct ledger_result *result)
{
    struct user_slot *user = ledger_load_user(ledger, command->user);
    result->verdict = check_set_user(ledger, command, user, result);
    if (ledger_should_apply(ledger, result)) {
        user->record.grants = command->grants;
        user->record.limits = command->limits;
        user->record.remark = command->remark;
        save_user(ledger, command, user);
    }
}

void ledger_execute_remove_user(struct ledger *ledger, const struct ledger_command *command,
                                struct ledger_result *result)
{
    struct user_slot *user = ledger_load_user(ledger, command->user);
    result->verdict = user->found ? LEDGER_OK : LEDGER_USER_NOT_FOUND;
    if (ledger_should_apply(ledger, result)) {
        while (user->record.token_count > 0) {
            drop_token(ledger, &user->record, user->record.token_count - 1);
        }
        ledger_remove(ledger, &user->key, user->hash);
        user->found = false;
        record_users_change(ledger, -1);
    }
}

/* ---- tokens ---- */

static bool is_expired(const struct ledger *ledger, const struct user_token *token)
{
    return token->expires_ms != 0 && token->expires_ms <= ledger_now_ms(ledger);
}

/* Returns the index of the token whose hash begins with `digits`, or token_count if there is
 * none. */
static uint32_t find_token(const struct user_record *user, struct bytes digits)
{
    uint32_t at = 0;
    while (at < user->token_count && !bytes_begin_with(user->tokens[at].hash, digits)) {
        at++;
    }
    return at;
}

static enum ledger_verdict check_add_token(struct ledger *ledger,
                                           const struct ledger_command *command,
                                           const struct user_slot *slot,
                                           struct ledger_result *result)
{
    const struct user_record *user = &slot->record;
    struct ledger_key key;
    struct bytes value;
    uint32_t valid = 0;
    if (!slot->found) {
        return LEDGER_USER_NOT_FOUND;
    }
    if (ledger_get(ledger, ledger_key_of(&key, LEDGER_KIND_TOKEN, command->token_hash), &value)) {
        result->message = "the token is already in use; generate a new one";
        return LEDGER_ALREADY_EXISTS;
    }
    if (find_token(user, bytes_of(command->token_hash.data, TOKEN_ID_DIGITS)) < user->token_count) {
        result->message = "the user already has a token with this id; generate a new one";
        return LEDGER_ALREADY_EXISTS;
    }
    for (uint32_t i = 0; i < user->token_count; i++) {
        if (!is_expired(ledger, &user->tokens[i])) {
            valid++;
        }
    }
    if (valid == LIMIT_USER_TOKENS) {
        result->message = "the user has the maximum number of tokens; revoke one first";
        return LEDGER_LIMIT_EXCEEDED;
    }
    if (command->has_ttl && command->ttl_ms > LIMIT_TOKEN_DAYS * DAY_MS) {
        result->message =
            "a token's ttl must not exceed 10 years; omit ttl for a token that never expires";
        return LEDGER_LIMIT_EXCEEDED;
    }
    return LEDGER_OK;
}

static void apply_add_token(struct ledger *ledger, const struct ledger_command *command,
                            struct user_slot *slot)
{
    struct user_record *user = &slot->record;
    struct ledger_key key;
    int64_t now_ms = ledger_now_ms(ledger);
    /* Drop the expired tokens, last first, because drop_token shifts the later ones down. */
    for (uint32_t i = user->token_count; i > 0; i--) {
        if (is_expired(ledger, &user->tokens[i - 1])) {
            drop_token(ledger, user, i - 1);
        }
    }
    assert(user->token_count < LIMIT_USER_TOKENS);
    user->tokens[user->token_count++] =
        (struct user_token){.hash = command->token_hash,
                            .added_ms = now_ms,
                            .expires_ms = command->has_ttl ? now_ms + command->ttl_ms : 0};
    ledger_key_of(&key, LEDGER_KIND_TOKEN, command->token_hash);
    ledger_put(ledger, &key, NULL, encode_token_row(ledger, user), NULL);
    save_user(ledger, command, slot);
}

void ledger_execute_add_token(struct ledger *ledger, const struct ledger_command *command,
                              struct ledger_result *result)
{
    struct user_slot *user = ledger_load_user(ledger, command->user);
    result->verdict = check_add_token(ledger, command, user, result);
    if (ledger_should_apply(ledger, result)) {
        apply_add_token(ledger, command, user);
    }
}

static enum ledger_verdict check_remove_token(const struct ledger_command *command,
                                              const struct user_slot *user,
                                              struct ledger_result *result)
{
    if (!user->found) {
        return LEDGER_USER_NOT_FOUND;
    }
    if (find_token(&user->record, command->token_hash) == user->record.token_count) {
        result->message = "the user has no such token";
        return LEDGER_USER_NOT_FOUND;
    }
    return LEDGER_OK;
}

void ledger_execute_remove_token(struct ledger *ledger, const struct ledger_command *command,
                                 struct ledger_result *result)
{
    struct user_slot *user = ledger_load_user(ledger, command->user);
    result->verdict = check_remove_token(command, user, result);
    if (ledger_should_apply(ledger, result)) {
        drop_token(ledger, &user->record, find_token(&user->record, command->token_hash));
        save_user(ledger, command, user);
    }
}

/* ---- the tokens of all users ---- */

static bool collect_name(void *context, struct bytes key, struct bytes)
{
    write_bytes16(context, key);
    return true;
}

/* Adds by_ms to the expiry time of each token that expires after cutoff_ms. Returns whether
 * there was such a token. */
static bool extend_tokens(struct user_record *user, int64_t cutoff_ms, int64_t by_ms)
{
    bool extended = false;
    for (uint32_t i = 0; i < user->token_count; i++) {
        int64_t *expires_ms = &user->tokens[i].expires_ms;
        if (*expires_ms > cutoff_ms) {
            *expires_ms = *expires_ms < LIMIT_TIME_MS - by_ms ? *expires_ms + by_ms : LIMIT_TIME_MS;
            extended = true;
        }
    }
    return extended;
}

void ledger_extend_tokens(struct ledger *ledger, int64_t jump_ms)
{
    struct buffer names = {0};
    bool changed = false;
    ledger_scan(ledger, LEDGER_KIND_USER, bytes_of(NULL, 0), bytes_of(NULL, 0), collect_name,
                &names);
    for (struct reader in = reader_of(buffer_bytes(&names)); !reader_finished(&in);) {
        record_cache_clear(&ledger->cache);
        struct user_slot *user = ledger_load_user(ledger, read_bytes16(&in));
        if (user->found && extend_tokens(&user->record, ledger_now_ms(ledger) - jump_ms, jump_ms)) {
            struct buffer *encoded = ledger_encode_buffer(ledger);
            stored_user_encode(&ledger->times, encoded, &user->record);
            ledger_put(ledger, &user->key, &user->hash, buffer_bytes(encoded), &user->hash);
            changed = true;
        }
    }
    buffer_free(&names);
    if (changed) {
        record_users_change(ledger, 0);
    }
}

bool ledger_drop_tokens(struct ledger *ledger, struct error *error)
{
    struct buffer names = {0};
    ledger_scan(ledger, LEDGER_KIND_USER, bytes_of(NULL, 0), bytes_of(NULL, 0), collect_name,
                &names);
    for (struct reader in = reader_of(buffer_bytes(&names)); !reader_finished(&in);) {
        record_cache_clear(&ledger->cache);
        struct user_slot *user = ledger_load_user(ledger, read_bytes16(&in));
        if (!user->found || user->record.token_count == 0) {
            continue;
        }
        while (user->record.token_count > 0) {
            drop_token(ledger, &user->record, user->record.token_count - 1);
        }
        struct buffer *encoded = ledger_encode_buffer(ledger);
        stored_user_encode(&ledger->times, encoded, &user->record);
        ledger_put(ledger, &user->key, &user->hash, buffer_bytes(encoded), &user->hash);
        ledger_store_digest(ledger);
    }
    buffer_free(&names);
    return ledger_take_error(ledger, error);
}
