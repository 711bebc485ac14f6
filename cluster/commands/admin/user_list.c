/*
 * user_list.c - `holdfast user list`: lists the users with their roles, rate limits and token ids.
 */
#include <stdio.h>

#include "cli/subcommand.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/table.h"
#include "user_syntax.h"

/* In a heading, '?' hides the column if it is empty, '+' shows it only with --wide, and '~' wraps
 * its text. */
static const char *const headings[] = {"USER",     "ROLES",       "?LIMITS",  "?TOKENS",
                                       "+CHANGED", "+CHANGED BY", "?~REMARK", NULL};

/* Appends the ids and expiry times of the user's tokens, for example "9f86d081 until 2027-03-01
 * 10:00:00, 1b4f0e98". */
static void append_tokens(struct buffer *out, const hf_v1_user *user)
{
    char time[READABLE_BYTES];
    for (size_t i = 0; i < user->tokens_count; i++) {
        const hf_v1_user_token *token = user->tokens[i];
        buffer_printf(out, "%s%s", i > 0 ? ", " : "", token->id);
        if (token->expires_at_ms != 0) {
            bool is_expired = token->expires_at_ms <= clock_wall_ms();
            buffer_printf(out, is_expired ? " expired %s" : " until %s",
                          readable_local_time(token->expires_at_ms, time));
        }
    }
}

static void tabulate_user(struct table *table, const hf_v1_user *user)
{
    struct buffer text = {0};
    char time[READABLE_BYTES];
    table_text(table, user->user);
    /* The reply has hf_v1_* structs. Convert the grants and the limits to the types that
     * append_grants and append_limits take. `text` is reused for each cell. */
    hf_grant grants[LIMIT_GRANTS];
    const char *channels[LIMIT_GRANTS];
    size_t count = 0;
    for (; count < user->grants_count && count < LIMIT_GRANTS; count++) {
        const hf_v1_grant *grant = user->grants[count];
        grants[count] = (hf_grant){grant->role, grant->sku_prefix, grant->warehouse};
        channels[count] = grant->channel;
    }
    append_grants(&text, grants, channels, count);
    buffer_append(&text, "", 1);
    table_text(table, (const char *)text.data);
    buffer_clear(&text);
    hf_call_limit limits[LIMIT_CALL_LIMITS];
    for (count = 0; count < user->limits_count && count < LIMIT_CALL_LIMITS; count++) {
        const hf_v1_call_limit *limit = user->limits[count];
        limits[count] =
            (hf_call_limit){limit->method, limit->per_second, limit->burst, limit->at_once};
    }
    append_limits(&text, limits, count);
    buffer_append(&text, "", 1);
    table_text(table, (const char *)text.data);
    buffer_clear(&text);
    append_tokens(&text, user);
    buffer_append(&text, "", 1);
    table_text(table, (const char *)text.data);
    table_text(table, readable_local_time(user->updated_at_ms, time));
    table_text(table, user->actor);
    table_text(table, user->remark);
    buffer_free(&text);
}

static hf_verdict fetch_users(struct cli *cli, const char *token, void *page)
{
    const hf_v1_list_users_request list = {
        .size = sizeof list, .page_size = LIMIT_PAGE_ROWS, .page_token = token};
    return hf_v1_list_users(cli->client, &list, &cli->reading.options, page);
}

static void print_user(struct table *table, const void *page, size_t at)
{
    const hf_v1_list_users_response *list = page;
    if (table != NULL) {
        tabulate_user(table, list->items[at]);
    } else {
        PRINT_JSON(render_user, list->items[at]);
    }
}

const struct subcommand user_list_subcommand = {
    .name = "user list",
    .title = "List users, roles and token ids",
    .summary = "List users with their roles, limits and token ids.",
    .examples = "holdfast user list\n",
    .reads = true,
    .list = &(const struct listing){fetch_users, headings, print_user, NULL},
};
