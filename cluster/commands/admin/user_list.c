/*
 * user_list.c - `holdfast user list`: who may do what, and by which tokens.
 */
#include <stdio.h>

#include "cli/subcommand.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/table.h"
#include "user_words.h"

static const char *const headings[] = {"USER",     "ROLES",       "?LIMITS",  "?TOKENS",
                                       "+CHANGED", "+CHANGED BY", "?~REMARK", NULL};

/* "9f86d081 until 2027-03-01 10:00:00, 1b4f0e98" */
static void append_tokens(struct buffer *out, const hf_user *user)
{
    char time[READABLE_BYTES];
    for (size_t i = 0; i < user->token_count; i++) {
        const hf_user_token *token = &user->tokens[i];
        buffer_printf(out, "%s%s", i > 0 ? ", " : "", token->id);
        if (token->expires_at_ms != 0) {
            bool is_over = token->expires_at_ms <= clock_wall_ms();
            buffer_printf(out, is_over ? " expired %s" : " until %s",
                          readable_local_time(token->expires_at_ms, time));
        }
    }
}

static void tabulate_user(struct table *table, const hf_user *user)
{
    struct buffer text = {0};
    char time[READABLE_BYTES];
    table_text(table, user->name);
    append_grants(&text, user->grants, user->grant_count);
    buffer_append(&text, "", 1);
    table_text(table, (const char *)text.data);
    buffer_clear(&text);
    append_limits(&text, user->limits, user->limit_count);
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

static void render_tokens(struct json *json, const hf_user *user)
{
    json_key(json, "tokens");
    json_array_begin(json);
    for (size_t i = 0; i < user->token_count; i++) {
        json_object_begin(json);
        json_field_text(json, "id", user->tokens[i].id);
        json_field_time(json, "added_at", user->tokens[i].added_at_ms);
        if (user->tokens[i].expires_at_ms != 0) {
            json_field_time(json, "expires_at", user->tokens[i].expires_at_ms);
        }
        json_object_end(json);
    }
    json_array_end(json);
}

static void render_limits(struct json *json, const hf_user *user)
{
    json_key(json, "limits");
    json_array_begin(json);
    for (size_t i = 0; i < user->limit_count; i++) {
        json_object_begin(json);
        json_field_text(json, "method", user->limits[i].method);
        json_field_uint(json, "per_second", user->limits[i].per_second);
        json_field_uint(json, "burst", user->limits[i].burst);
        json_field_uint(json, "at_once", user->limits[i].at_once);
        json_object_end(json);
    }
    json_array_end(json);
}

static void render_user(struct json *json, const hf_user *user)
{
    json_object_begin(json);
    json_field_text(json, "user", user->name);
    json_key(json, "grants");
    json_array_begin(json);
    for (size_t i = 0; i < user->grant_count; i++) {
        json_object_begin(json);
        json_field_text(json, "role", hf_grant_role_name(user->grants[i].role));
        json_field_text(json, "sku_prefix", user->grants[i].sku_prefix);
        json_field_uint(json, "warehouse", user->grants[i].warehouse);
        json_object_end(json);
    }
    json_array_end(json);
    render_limits(json, user);
    render_tokens(json, user);
    json_field_text(json, "remark", user->remark);
    json_field_time(json, "created_at", user->created_at_ms);
    json_field_time(json, "updated_at", user->updated_at_ms);
    json_field_text(json, "actor", user->actor);
    json_object_end(json);
}

static hf_verdict fetch_users(struct verb *verb, const char *token, void *page)
{
    return hf_list_users(verb->client, LIMIT_PAGE_ROWS, token, &verb->reading.options, page);
}

static void print_user(struct table *table, const void *page, size_t at)
{
    const hf_user_list *list = page;
    table != NULL ? tabulate_user(table, &list->items[at])
                  : PRINT_JSON(render_user, &list->items[at]);
}

const struct subcommand user_list_subcommand = {
    .name = "user list",
    .title = "List users, roles and token ids",
    .summary = "List users with their roles, limits and token ids.",
    .examples = "holdfast user list\n",
    .reads = true,
    .list = &(const struct listing){fetch_users, headings, print_user, NULL},
};
