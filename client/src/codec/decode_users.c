/*
 * decode_users.c - the replies that tell who may do what, and who calls: see decode.h.
 */
#include "decode.h"
#include "decode_parts.h"
#include "holdfast/v1/ledger.pb-c.h"

static const hf_grant *grants_of(struct arena *arena, const Holdfast__V1__User *user)
{
    hf_grant *grants = arena_zalloc_array(arena, user->n_grants, sizeof *grants);
    for (size_t i = 0; i < user->n_grants; i++) {
        grants[i] =
            (hf_grant){(hf_grant_role)user->grants[i]->role,
                       decode_text(arena, user->grants[i]->sku_prefix), user->grants[i]->warehouse};
    }
    return grants;
}

static const hf_call_limit *limits_of(struct arena *arena, const Holdfast__V1__User *user)
{
    hf_call_limit *limits = arena_zalloc_array(arena, user->n_limits, sizeof *limits);
    for (size_t i = 0; i < user->n_limits; i++) {
        const Holdfast__V1__CallLimit *limit = user->limits[i];
        limits[i] = (hf_call_limit){decode_text(arena, limit->method), limit->per_second,
                                    limit->burst, limit->at_once};
    }
    return limits;
}

static const hf_user_token *tokens_of(struct arena *arena, const Holdfast__V1__User *user)
{
    hf_user_token *tokens = arena_zalloc_array(arena, user->n_tokens, sizeof *tokens);
    for (size_t i = 0; i < user->n_tokens; i++) {
        tokens[i] = (hf_user_token){decode_text(arena, user->tokens[i]->id),
                                    decode_timestamp_ms(user->tokens[i]->added_at),
                                    decode_timestamp_ms(user->tokens[i]->expires_at)};
    }
    return tokens;
}

static void fill_user(void *item, struct arena *arena, const void *message)
{
    const Holdfast__V1__User *user = message;
    *(hf_user *)item = (hf_user){
        .name = decode_text(arena, user->user),
        .grant_count = user->n_grants,
        .grants = grants_of(arena, user),
        .token_count = user->n_tokens,
        .tokens = tokens_of(arena, user),
        .remark = decode_text(arena, user->remark),
        .created_at_ms = decode_timestamp_ms(user->created_at),
        .updated_at_ms = decode_timestamp_ms(user->updated_at),
        .actor = decode_text(arena, user->actor),
        .limit_count = user->n_limits,
        .limits = limits_of(arena, user),
    };
}

static hf_verdict decode_page(void *list, struct bytes reply, uint32_t attempts,
                              struct error *error)
{
    static const struct list_reply KIND = {&holdfast__v1__list_users_response__descriptor, "users",
                                           sizeof(hf_user), fill_user};
    return decode_list(&KIND, list, reply, attempts, error);
}

const struct reply_shape REPLY_USERS = {sizeof(hf_user_list), true, decode_page, decode_fail_list,
                                        .says_resent = false};

/* ---- who calls ---- */

static hf_verdict decode_identity(void *object, struct bytes reply, uint32_t attempts,
                                  struct error *error)
{
    hf_identity *identity = object;
    struct scratch scratch;
    const Holdfast__V1__IdentifyResponse *message =
        decode_unpack(&scratch, &holdfast__v1__identify_response__descriptor, reply, error);
    identity->verdict = message != NULL ? HF_OK : HF_VERDICT_UNSPECIFIED;
    identity->user = message != NULL ? decode_text(object_arena(object), message->user) : "";
    identity->message = hf_verdict_text(identity->verdict);
    identity->attempts = attempts;
    arena_free(&scratch.arena);
    return identity->verdict;
}

static void fail_identity(void *object, const struct reply_failure *failure)
{
    hf_identity *identity = object;
    identity->verdict = failure->verdict;
    identity->message = arena_copy_string(object_arena(object), failure->message);
    identity->attempts = failure->attempts;
    identity->user = "";
}

const struct reply_shape REPLY_IDENTITY = {sizeof(hf_identity), true, decode_identity,
                                           fail_identity, .says_resent = false};
