/*
 * users.h - reads of users. Reads are linearizable unless options->consistency says otherwise.
 * Include holdfast.h instead; its rules for values, ownership and errors apply here too.
 */
#ifndef HF_USERS_H
#define HF_USERS_H

#include "client.h"
#include "requests.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct hf_user_token {
    const char *id; /* the first 8 hexadecimal digits of the token's hash */
    int64_t added_at_ms;
    int64_t expires_at_ms; /* 0: never expires */
} hf_user_token;

typedef struct hf_user {
    const char *name;
    size_t grant_count;
    const hf_grant *grants;
    size_t token_count;
    const hf_user_token *tokens;
    const char *remark; /* remark and actor are "" if unset */
    int64_t created_at_ms;
    int64_t updated_at_ms;
    const char *actor; /* the actor of the last change */
    size_t limit_count;
    const hf_call_limit *limits;
} hf_user;

typedef struct hf_user_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_user *items;        /* sorted by name */
    const char *next_page_token; /* as in hf_stock_list */
} hf_user_list;

/* Lists users and their grants. Paginated like hf_list_stock.
 *
 * A grant may be limited to a sales channel, but hf_grant has no field for that. If you will write
 * the grants back with SetUser, read them with hf_v1_list_users, or the channel is lost. */
HF_API HF_MUST_CHECK hf_verdict hf_list_users(hf_client *client, uint32_t page_size,
                                              const char *page_token,
                                              const hf_call_options *options, hf_user_list **out);

#ifdef __cplusplus
}
#endif

#endif
