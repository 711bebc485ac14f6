/*
 * users.c - SetUser, RemoveUser, AddToken, RemoveToken: who may do what, for all nodes at one
 * entry.
 *
 * SetUser makes a user, or gives one that is there other grants, limits and another remark; the
 * tokens stay. Each token has a row of its own, by its hash, which names the user. A token whose
 * end has come stays until another one is added, and takes no room from that.
 *
 * Refusals: USER_NOT_FOUND, for a token that the user does not have, too; ALREADY_EXISTS, a token
 * that somebody has; LIMIT_EXCEEDED, too many users or tokens.
 */
#include "machine.h"

#include <assert.h>

#define DAY_MS INT64_C(86400000)

/* ---- reading and writing ---- */

bool ledger_load_users(struct ledger *ledger, struct error *error)
{
    struct ledger_key key;
    ledger_key_meta(&key, LEDGER_META_USERS);
    struct bytes value;
    bool found;
    ledger->users = (struct users_record){0};
    return ledger_load(ledger, &key, &value, &found, error) &&
           (!found || users_record_decode(value, &ledger->users, error));
}

bool ledger_load_user(struct ledger *ledger, struct bytes name, struct error *error)
{
    struct user_slot *user = &ledger->user;
    struct bytes value;
    ledger_key_of(&user->key, LEDGER_KIND_USER, name);
    user->record = (struct user_record){.created_ms = ledger_now_ms(ledger)};
    if (!ledger_load(ledger, &user->key, &value, &user->found, error)) {
        return false;
    }
    if (user->found) {
        user->hash = ledger_record_hash(&user->key, value);
        buffer_clear(&user->bytes);
        buffer_append_bytes(&user->bytes, value);
        if (!user_record_decode(buffer_bytes(&user->bytes), &user->record, error)) {
            return false;
        }
    }
    user->record.name = ledger_key_bytes(&user->key);
    return true;
}

/* So many users more, and nodes hear that something has changed. */
static bool note_change(struct ledger *ledger, int more, struct error *error)
{
    struct ledger_key key;
    ledger_key_meta(&key, LEDGER_META_USERS);
    struct buffer *encoded = ledger_value(ledger);
    users_record_encode(encoded, &ledger->users);
    struct hash128 before = ledger_record_hash(&key, buffer_bytes(encoded));
    bool is_first = ledger->users.changed_index == 0;
    ledger->users.count += (uint32_t)more;
    ledger->users.changed_index = ledger->index;
    buffer_clear(encoded);
    users_record_encode(encoded, &ledger->users);
    return ledger_put(ledger, &key, is_first ? NULL : &before, buffer_bytes(encoded), NULL, error);
}

/* ledger->user, as the command has changed it. */
static bool save_user(struct ledger *ledger, const struct ledger_command *command,
                      struct error *error)
{
    struct user_slot *user = &ledger->user;
    user->record.updated_ms = ledger_now_ms(ledger);
    user->record.actor = command->actor;
    struct buffer *encoded = ledger_value(ledger);
    user_record_encode(encoded, &user->record);
    return ledger_put(ledger, &user->key, user->found ? &user->hash : NULL, buffer_bytes(encoded),
                      NULL, error) &&
           note_change(ledger, !user->found, error);
}

/* The row that says whose the token is. */
static bool put_token(struct ledger *ledger, struct bytes hash, struct error *error)
{
    struct ledger_key key;
    ledger_key_of(&key, LEDGER_KIND_TOKEN, hash);
    struct buffer *encoded = ledger_value(ledger);
    token_record_encode(encoded, ledger->user.record.name);
    return ledger_put(ledger, &key, NULL, buffer_bytes(encoded), NULL, error);
}

/* The row, and the token of ledger->user, which is to be saved. */
static bool drop_token(struct ledger *ledger, uint32_t at, struct error *error)
{
    struct user_record *user = &ledger->user.record;
    struct ledger_key key;
    ledger_key_of(&key, LEDGER_KIND_TOKEN, user->tokens[at].hash);
    struct buffer *encoded = ledger_value(ledger);
    token_record_encode(encoded, user->name);
    struct hash128 before = ledger_record_hash(&key, buffer_bytes(encoded));
    user->token_count--;
    for (; at < user->token_count; at++) {
        user->tokens[at] = user->tokens[at + 1];
    }
    return ledger_remove(ledger, &key, before, error);
}

/* Into ledger->user; the result says whether it is there. */
static bool load_known(struct ledger *ledger, const struct ledger_command *command,
                       struct ledger_result *result, struct error *error)
{
    if (!ledger_load_user(ledger, command->user, error)) {
        return false;
    }
    result->verdict = ledger->user.found ? LEDGER_OK : LEDGER_USER_NOT_FOUND;
    return true;
}

/* ---- users ---- */

bool ledger_set_user(struct ledger *ledger, const struct ledger_command *command,
                     struct ledger_result *result, struct error *error)
{
    if (!ledger_load_user(ledger, command->user, error)) {
        return false;
    }
    if (!ledger->user.found && ledger->users.count >= LIMIT_USERS) {
        result->verdict = LEDGER_LIMIT_EXCEEDED;
        result->words = "the maximum number of users is reached; remove a user first";
        return true;
    }
    result->verdict = LEDGER_OK;
    ledger->user.record.grants = command->grants;
    ledger->user.record.limits = command->limits;
    ledger->user.record.remark = command->remark;
    return save_user(ledger, command, error);
}

bool ledger_remove_user(struct ledger *ledger, const struct ledger_command *command,
                        struct ledger_result *result, struct error *error)
{
    if (!load_known(ledger, command, result, error)) {
        return false;
    }
    if (result->verdict != LEDGER_OK) {
        return true;
    }
    struct user_slot *user = &ledger->user;
    while (user->record.token_count > 0) {
        if (!drop_token(ledger, user->record.token_count - 1, error)) {
            return false;
        }
    }
    return ledger_remove(ledger, &user->key, user->hash, error) && note_change(ledger, -1, error);
}

/* ---- tokens ---- */

static bool is_over(const struct ledger *ledger, const struct user_token *token)
{
    return token->expires_ms != 0 && token->expires_ms <= ledger_now_ms(ledger);
}

/* The token of ledger->user whose hash begins so; token_count: there is none. */
static uint32_t find_token(const struct ledger *ledger, struct bytes digits)
{
    const struct user_record *user = &ledger->user.record;
    uint32_t at = 0;
    while (at < user->token_count && !bytes_begin_with(user->tokens[at].hash, digits)) {
        at++;
    }
    return at;
}

/* Can ledger->user have the token that the command brings? Else the result tells. */
static bool judge_token(struct ledger *ledger, const struct ledger_command *command,
                        struct ledger_result *result, struct error *error)
{
    const struct user_record *user = &ledger->user.record;
    struct ledger_key key;
    ledger_key_of(&key, LEDGER_KIND_TOKEN, command->token_hash);
    struct bytes id = bytes_of(command->token_hash.data, TOKEN_ID_DIGITS);
    struct bytes value;
    bool is_known;
    uint32_t kept = 0;
    if (!ledger_load(ledger, &key, &value, &is_known, error)) {
        return false;
    }
    for (uint32_t i = 0; i < user->token_count; i++) {
        kept += !is_over(ledger, &user->tokens[i]);
    }
    if (is_known || find_token(ledger, id) < user->token_count) {
        result->verdict = LEDGER_ALREADY_EXISTS;
        result->words = is_known ? "the token is already in use; generate a new one"
                                 : "the user already has a token with this id; generate a new one";
    } else if (kept == LIMIT_USER_TOKENS) {
        result->verdict = LEDGER_LIMIT_EXCEEDED;
        result->words = "the user has the maximum number of tokens; revoke one first";
    } else if (command->has_ttl && command->ttl_ms > LIMIT_TOKEN_DAYS * DAY_MS) {
        result->verdict = LEDGER_LIMIT_EXCEEDED;
        result->words =
            "a token's ttl must not exceed 10 years; omit ttl for a token that never expires";
    }
    return true;
}

bool ledger_add_token(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result, struct error *error)
{
    struct user_record *user = &ledger->user.record;
    int64_t now_ms = ledger_now_ms(ledger);
    if (!load_known(ledger, command, result, error) ||
        (result->verdict == LEDGER_OK && !judge_token(ledger, command, result, error))) {
        return false;
    }
    if (result->verdict != LEDGER_OK) {
        return true;
    }
    for (uint32_t i = user->token_count; i > 0; i--) {
        if (is_over(ledger, &user->tokens[i - 1]) && !drop_token(ledger, i - 1, error)) {
            return false;
        }
    }
    assert(user->token_count < LIMIT_USER_TOKENS);
    user->tokens[user->token_count++] =
        (struct user_token){.hash = command->token_hash,
                            .added_ms = now_ms,
                            .expires_ms = command->has_ttl ? now_ms + command->ttl_ms : 0};
    return put_token(ledger, command->token_hash, error) && save_user(ledger, command, error);
}

bool ledger_remove_token(struct ledger *ledger, const struct ledger_command *command,
                         struct ledger_result *result, struct error *error)
{
    if (!load_known(ledger, command, result, error)) {
        return false;
    }
    if (result->verdict != LEDGER_OK) {
        return true;
    }
    uint32_t at = find_token(ledger, command->token_hash);
    if (at == ledger->user.record.token_count) {
        result->verdict = LEDGER_USER_NOT_FOUND;
        result->words = "the user has no such token";
        return true;
    }
    return drop_token(ledger, at, error) && save_user(ledger, command, error);
}

OLD_STYLE_COMMAND(set_user)
OLD_STYLE_COMMAND(remove_user)
OLD_STYLE_COMMAND(add_token)
OLD_STYLE_COMMAND(remove_token)
