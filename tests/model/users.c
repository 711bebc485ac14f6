/*
 * users.c - who may do what: users with their grants and tokens, as the rules have them. All that a
 * token tells is looked for in all users.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "base/limits.h"
#include "state.h"

static const int64_t day_ms = 24 * 3600000;

bool users_have(enum ledger_command_kind kind)
{
    return kind == LEDGER_SET_USER || kind == LEDGER_REMOVE_USER || kind == LEDGER_ADD_TOKEN ||
           kind == LEDGER_REMOVE_TOKEN;
}

/* ---- form ---- */

static bool good_grants(const struct ledger_grants *grants)
{
    struct ledger_grant each[LIMIT_GRANTS];
    bool good = grants->count <= 16 && ledger_grants_read(grants, each);
    for (uint32_t i = 0; good && i < grants->count; i++) {
        bool everywhere = each[i].warehouse == 0 && each[i].sku_prefix.len == 0;
        good = (int)each[i].role >= 1 && (int)each[i].role <= 7 &&
               (everywhere || (int)each[i].role < 4 || (int)each[i].role >= 6) &&
               each[i].sku_prefix.len <= 255 && bytes_is_text(each[i].sku_prefix);
        bool sells = each[i].role == LEDGER_ROLE_SELL || each[i].role == LEDGER_ROLE_RECORD ||
                     each[i].role == LEDGER_ROLE_AVAILABILITY;
        good = good && (each[i].channel.len == 0 ||
                        (sells && each[i].channel.len <= 64 && bytes_is_text(each[i].channel)));
    }
    return good;
}

static bool good_limits(const struct ledger_limits *limits)
{
    struct ledger_limit each[LIMIT_CALL_LIMITS];
    bool good = limits->count <= 8 && ledger_limits_read(limits, each);
    for (uint32_t i = 0; good && i < limits->count; i++) {
        good = each[i].method.len <= 64 && (each[i].per_second != 0 || each[i].at_once != 0) &&
               (each[i].per_second != 0 || each[i].burst == 0) && each[i].per_second <= 1000000 &&
               each[i].burst <= 1000000 && each[i].at_once <= 1000000;
        for (size_t at = 0; good && at < each[i].method.len; at++) {
            uint8_t letter = each[i].method.data[at] | 0x20;
            good = letter >= 'a' && letter <= 'z';
        }
        for (uint32_t other = 0; good && other < i; other++) {
            good = !bytes_equal(each[i].method, each[other].method);
        }
    }
    return good;
}

static bool good_hash(struct bytes hash, size_t least)
{
    bool good = hash.len >= least && hash.len <= 64;
    for (size_t i = 0; good && i < hash.len; i++) {
        good = memchr("0123456789abcdef", hash.data[i], 16) != NULL;
    }
    return good;
}

bool users_form_is_good(const struct ledger_command *command)
{
    struct bytes name = command->user;
    return name.len > 0 && name.len <= 255 && bytes_is_text(name) &&
           good_grants(&command->grants) && good_limits(&command->limits) &&
           (!command->has_ttl || command->ttl_ms >= 1) &&
           (command->kind != LEDGER_ADD_TOKEN || good_hash(command->token_hash, 64)) &&
           (command->kind != LEDGER_REMOVE_TOKEN || good_hash(command->token_hash, 8));
}

bool users_same(const struct ledger_command *a, const struct ledger_command *b)
{
    return bytes_equal(a->user, b->user) && a->grants.count == b->grants.count &&
           bytes_equal(a->grants.encoded, b->grants.encoded) &&
           a->limits.count == b->limits.count &&
           bytes_equal(a->limits.encoded, b->limits.encoded) &&
           bytes_equal(a->token_hash, b->token_hash) && a->has_ttl == b->has_ttl &&
           a->ttl_ms == b->ttl_ms;
}

/* ---- the rules ---- */

static struct user_record *find(struct model *model, struct bytes name)
{
    for (uint32_t i = 0; i < model->users.count; i++) {
        if (bytes_equal(model->users.items[i].name, name)) {
            return &model->users.items[i];
        }
    }
    return NULL;
}

/* The place of the token in the user's; NONE: there is none that begins so. */
static uint32_t token_at(const struct user_record *user, struct bytes digits)
{
    for (uint32_t i = 0; i < user->token_count; i++) {
        if (bytes_begin_with(user->tokens[i].hash, digits)) {
            return i;
        }
    }
    return NONE;
}

static void remove_token(struct user_record *user, uint32_t at)
{
    user->token_count--;
    memmove(&user->tokens[at], &user->tokens[at + 1],
            (user->token_count - at) * sizeof *user->tokens);
}

/* Returns whether the user would lose every channel, and gain a role for the orders of all. */
static bool widens_channel(const struct user_record *user, const struct ledger_grants *grants)
{
    struct ledger_grant had[LIMIT_GRANTS];
    struct ledger_grant gets[LIMIT_GRANTS];
    if (!ledger_grants_read(&user->grants, had) || !ledger_grants_read(grants, gets)) {
        abort();
    }
    bool had_channel = false;
    bool gets_channel = false;
    bool gains = false;
    for (const struct ledger_grant *get = gets; get < gets + grants->count; get++) {
        bool is_gain = get->role == LEDGER_ROLE_SELL || get->role == LEDGER_ROLE_RECORD ||
                       get->role == LEDGER_ROLE_AVAILABILITY;
        for (const struct ledger_grant *old = had; old < had + user->grants.count; old++) {
            had_channel |= old->channel.len != 0;
            is_gain &= old->channel.len != 0 || old->role != get->role ||
                       old->warehouse != get->warehouse ||
                       !bytes_equal(old->sku_prefix, get->sku_prefix);
        }
        gets_channel |= get->channel.len != 0;
        gains |= is_gain;
    }
    return had_channel && !gets_channel && gains;
}

static enum ledger_verdict set_user(struct model *model, const struct ledger_command *command,
                                    struct user_record *user)
{
    if (user == NULL ? model->users.count == 10000 : widens_channel(user, &command->grants)) {
        return LEDGER_LIMIT_EXCEEDED;
    }
    if (user == NULL) {
        user = array_add(&model->users);
        user->name = state_text(model, command->user);
        user->created_ms = model->time_ms;
    }
    user->grants = command->grants;
    user->grants.encoded = state_text(model, command->grants.encoded);
    user->limits = command->limits;
    user->limits.encoded = state_text(model, command->limits.encoded);
    user->remark = state_text(model, command->remark);
    return LEDGER_OK;
}

static enum ledger_verdict add_token(struct model *model, const struct ledger_command *command,
                                     struct user_record *user)
{
    struct user_record kept = *user;
    for (uint32_t i = kept.token_count; i > 0; i--) {
        int64_t end_ms = kept.tokens[i - 1].expires_ms;
        if (end_ms != 0 && end_ms <= model->time_ms) {
            remove_token(&kept, i - 1);
        }
    }
    for (uint32_t i = 0; i < model->users.count; i++) {
        if (token_at(&model->users.items[i], command->token_hash) != NONE) {
            return LEDGER_ALREADY_EXISTS;
        }
    }
    if (token_at(user, bytes_of(command->token_hash.data, 8)) != NONE) {
        return LEDGER_ALREADY_EXISTS;
    }
    if (kept.token_count == 4 || (command->has_ttl && command->ttl_ms > 3660 * day_ms)) {
        return LEDGER_LIMIT_EXCEEDED;
    }
    *user = kept;
    user->tokens[user->token_count++] = (struct user_token){
        .hash = state_text(model, command->token_hash),
        .added_ms = model->time_ms,
        .expires_ms = command->has_ttl ? model->time_ms + command->ttl_ms : 0,
    };
    return LEDGER_OK;
}

void users_judge(struct model *model, const struct ledger_command *command,
                 struct ledger_result *result)
{
    struct user_record *user = find(model, command->user);
    if (user == NULL && command->kind != LEDGER_SET_USER) {
        result->verdict = LEDGER_USER_NOT_FOUND;
        return;
    }
    if (command->kind == LEDGER_REMOVE_USER) {
        *user = model->users.items[--model->users.count];
        result->verdict = LEDGER_OK;
        model->users_changed = model->last_index;
        return;
    }
    if (command->kind == LEDGER_SET_USER) {
        result->verdict = set_user(model, command, user);
        user = find(model, command->user);
    } else if (command->kind == LEDGER_ADD_TOKEN) {
        result->verdict = add_token(model, command, user);
    } else {
        uint32_t at = token_at(user, command->token_hash);
        result->verdict = at == NONE ? LEDGER_USER_NOT_FOUND : LEDGER_OK;
        if (at != NONE) {
            remove_token(user, at);
        }
    }
    if (result->verdict == LEDGER_OK) {
        user->updated_ms = model->time_ms;
        user->actor = state_text(model, command->actor);
        model->users_changed = model->last_index;
    }
}

/* ---- comparing ---- */

static bool same_user(const struct user_record *a, const struct user_record *b)
{
    bool same =
        bytes_equal(a->name, b->name) && bytes_equal(a->remark, b->remark) &&
        bytes_equal(a->actor, b->actor) && a->created_ms == b->created_ms &&
        a->updated_ms == b->updated_ms && a->grants.count == b->grants.count &&
        bytes_equal(a->grants.encoded, b->grants.encoded) && a->limits.count == b->limits.count &&
        bytes_equal(a->limits.encoded, b->limits.encoded) && a->token_count == b->token_count;
    for (uint32_t i = 0; same && i < a->token_count; i++) {
        same = bytes_equal(a->tokens[i].hash, b->tokens[i].hash) &&
               a->tokens[i].added_ms == b->tokens[i].added_ms &&
               a->tokens[i].expires_ms == b->tokens[i].expires_ms;
    }
    return same;
}

static bool compare_user(const struct user_record *user, struct ledger *ledger, struct error *error)
{
    struct user_record found_user;
    bool found;
    if (!ledger_get_user(ledger, user->name, &found_user, &found, error)) {
        return false;
    }
    bool same = found && same_user(user, &found_user);
    for (uint32_t i = 0; same && i < user->token_count; i++) {
        if (!ledger_get_token_user(ledger, user->tokens[i].hash, &found_user, &found, error)) {
            return false;
        }
        same = found && bytes_equal(found_user.name, user->name);
    }
    return same || error_set(error, "user %.*s is another one", (int)user->name.len,
                             (const char *)user->name.data);
}

bool compare_users(const struct model *model, struct ledger *ledger, struct error *error)
{
    for (uint32_t i = 0; i < model->users.count; i++) {
        if (!compare_user(&model->users.items[i], ledger, error)) {
            return false;
        }
    }
    return model->users_changed == ledger_users_changed(ledger) ||
           error_set(error, "users changed at %" PRIu64 " is expected, not at %" PRIu64,
                     model->users_changed, ledger_users_changed(ledger));
}
