/* reply_users.c - builds the User message, with the user's grants, limits and tokens. */
#include "reply.h"
#include "reply_parts.h"

static void add_grants(struct arena *arena, const struct user_record *user,
                       Holdfast__V1__User *message)
{
    struct ledger_grant grants[LIMIT_GRANTS];
    bool is_valid = ledger_grants_read(&user->grants, grants);
    assert(is_valid && "the record decoder must have validated this field");
    message->n_grants = user->grants.count;
    message->grants = must_alloc(arena, message->n_grants * sizeof *message->grants);
    for (size_t i = 0; i < message->n_grants; i++) {
        Holdfast__V1__Grant *grant = NEW_MESSAGE(arena, grant);
        grant->role = (Holdfast__V1__Grant__Role)grants[i].role;
        grant->sku_prefix = copy_text(arena, grants[i].sku_prefix);
        grant->warehouse = grants[i].warehouse;
        grant->channel = copy_text(arena, grants[i].channel);
        message->grants[i] = grant;
    }
}

static void add_limits(struct arena *arena, const struct user_record *user,
                       Holdfast__V1__User *message)
{
    struct ledger_limit limits[LIMIT_CALL_LIMITS];
    bool is_valid = ledger_limits_read(&user->limits, limits);
    assert(is_valid && "the record decoder must have validated this field");
    message->n_limits = user->limits.count;
    message->limits = must_alloc(arena, message->n_limits * sizeof *message->limits);
    for (size_t i = 0; i < message->n_limits; i++) {
        Holdfast__V1__CallLimit *limit = NEW_MESSAGE(arena, call_limit);
        limit->method = copy_text(arena, limits[i].method);
        limit->per_second = limits[i].per_second;
        limit->burst = limits[i].burst;
        limit->at_once = limits[i].at_once;
        message->limits[i] = limit;
    }
}

/* A reply never contains a token's full hash, but only its first digits, which are the token's
 * id. */
Holdfast__V1__User *reply_user(struct arena *arena, const struct user_record *user)
{
    Holdfast__V1__User *message = NEW_MESSAGE(arena, user);
    message->user = copy_text(arena, user->name);
    add_grants(arena, user, message);
    add_limits(arena, user, message);
    message->n_tokens = user->token_count;
    message->tokens = must_alloc(arena, message->n_tokens * sizeof *message->tokens);
    for (size_t i = 0; i < message->n_tokens; i++) {
        const struct user_token *token = &user->tokens[i];
        message->tokens[i] = NEW_MESSAGE(arena, user__token);
        message->tokens[i]->id = copy_text(arena, bytes_of(token->hash.data, TOKEN_ID_DIGITS));
        message->tokens[i]->added_at = timestamp(arena, token->added_ms);
        message->tokens[i]->expires_at =
            token->expires_ms != 0 ? timestamp(arena, token->expires_ms) : NULL;
    }
    message->remark = copy_text(arena, user->remark);
    message->created_at = timestamp(arena, user->created_ms);
    message->updated_at = timestamp(arena, user->updated_ms);
    message->actor = copy_text(arena, user->actor);
    return message;
}
