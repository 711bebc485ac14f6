/*
 * user_verbs.c - `holdfast user set|remove`, and `holdfast user token add|remove`.
 *
 * A token is made here, shown once, and known to the cluster by its hash alone: so it can neither
 * be looked up nor made again.
 */
#include <stdio.h>
#include <string.h>

#include "cli/change.h"
#include "tls/token.h"
#include "user_words.h"

#define LIMITS_TEXT_BYTES 1000

int verb_user_set(int argc, char **argv)
{
    struct verb verb = {0};
    struct error error;
    hf_request request = HF_REQUEST(HF_SET_USER);
    hf_grant grants[LIMIT_GRANTS];
    hf_call_limit limits[LIMIT_CALL_LIMITS];
    const char *limits_given = "";
    char limits_text[LIMITS_TEXT_BYTES + 1];
    const struct command_option options[] = {
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_TEXT,
         .name = "limits",
         .target = &limits_given,
         .value_name = "LIMITS",
         .max = LIMITS_TEXT_BYTES,
         .help = "Rate limits per node, such as \"100/s at-once=20, Reserve 50/s burst=100\""},
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "user set",
        .operands = "USER [ROLE[@W][:PREFIX]]...",
        .summary = "Create a user, or replace a user's roles and limits. A user without a ROLE has "
                   "no permissions.",
        .details = "The `read` role allows reading everything except users, and is included in "
                   "every other role. The `sell` role allows creating and changing orders. The "
                   "`stock` role allows managing stock levels, warehouses, transfers and counts. "
                   "The `admin` role allows everything.\n\n"
                   "@W restricts a role to warehouse W, and :PREFIX to SKUs with that prefix, as "
                   "in stock@2:TEA. Existing tokens are kept. --remark is stored with the user.\n\n"
                   "--limits sets the calls per second, the burst size (burst) and the maximum "
                   "number of concurrent calls (at-once), overall or for a named method. Without "
                   "it, the nodes' default limits apply.",
        .examples = "holdfast user set shop sell --limits 500/s\n"
                    "holdfast user set anna stock@2\n",
        .options = options,
        .operands_min = 1,
        .operands_max = 1 + LIMIT_GRANTS,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    request.user = verb.arguments.operands[0];
    request.grants = grants;
    for (int i = 1; i < verb.arguments.operand_count; i++) {
        if (!parse_grant(verb.arguments.operands[i], &grants[request.grant_count++], &error)) {
            verb_misused(&verb, error.text);
            return verb_end(&verb);
        }
    }
    memcpy(limits_text, limits_given, strlen(limits_given) + 1);
    if (!parse_limits(limits_text, limits, &request.limit_count, &error)) {
        verb_misused(&verb, error.text);
        return verb_end(&verb);
    }
    request.limits = limits;
    change_run_request(&verb, &request);
    return verb_end(&verb);
}

int verb_user_remove(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_REMOVE_USER);
    const struct command_option options[] = {
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "user remove",
        .operands = "USER",
        .summary = "Remove a user and revoke all of the user's tokens.",
        .examples = "holdfast user remove anna\n",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (verb_begin(&verb, &syntax, argc, argv)) {
        request.user = verb.arguments.operands[0];
        change_run_request(&verb, &request);
        return verb_end(&verb);
    }
    return verb.exit_code;
}

int verb_user_token_remove(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_REMOVE_TOKEN);
    const struct command_option options[] = {
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "user token remove",
        .operands = "USER ID",
        .summary = "Revoke a token.",
        .details = "ID is the token id shown by `holdfast user list`, not the token itself.",
        .examples = "holdfast user token remove shop 3fa85f64\n",
        .options = options,
        .operands_min = 2,
        .operands_max = 2,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    request.user = verb.arguments.operands[0];
    request.token_hash = verb.arguments.operands[1];
    if (strlen(request.token_hash) < TOKEN_SHOWN_DIGITS ||
        strspn(request.token_hash, "0123456789abcdef") != strlen(request.token_hash)) {
        verb_misused(&verb,
                     "ID must be 8 lowercase hexadecimal digits, as shown by `holdfast user list`");
    } else {
        change_run_request(&verb, &request);
    }
    return verb_end(&verb);
}

/* ---- a new token ---- */

static void show_token(const struct verb *verb, const char *token, const char *hash)
{
    struct buffer line = {0};
    char id[TOKEN_SHOWN_DIGITS + 1];
    snprintf(id, sizeof id, "%.8s", hash);
    if (verb->output == OUTPUT_JSON) {
        struct json json = json_into(&line);
        json_object_begin(&json);
        json_field_text(&json, "verdict", "OK");
        json_field_text(&json, "user", verb->arguments.operands[0]);
        json_field_text(&json, "id", id);
        json_field_text(&json, "token", token);
        json_object_end(&json);
    } else {
        buffer_printf(&line, "%s", token);
    }
    verb_print_line(&line);
    explicit_bzero(line.data, line.capacity);
    buffer_free(&line);
    if (verb->output == OUTPUT_TABLE) {
        stdout_flush();
        verb_note(verb, "save this token now, because it cannot be shown again; its id is %s", id);
    }
}

static void add_token(struct verb *verb, hf_request *request)
{
    char token[TOKEN_TEXT_BYTES];
    char hash[TOKEN_HASH_TEXT_BYTES];
    hf_result *result;
    token_make(token);
    token_hash(bytes_of_string(token), hash);
    request->token_hash = hash;
    verb_wait(verb);
    hf_verdict verdict = verb_waited(verb, hf_call_request(verb->client, request, NULL, &result));
    if (verdict == HF_OK) {
        show_token(verb, token, hash);
    } else if (verdict > 0) {
        change_show(verb, request, result);
    } else {
        verb_fail_unanswered(verb, verdict, result->message, NULL);
        if (result->may_have_executed) { /* nobody has seen it: nothing is lost with it */
            verb_note(verb,
                      "if `holdfast user list` shows the token %.8s, revoke it; then try again",
                      hash);
        }
    }
    hf_free(result);
    explicit_bzero(token, sizeof token);
}

int verb_user_token_add(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_ADD_TOKEN);
    const struct command_option options[] = {
        {.kind = OPTION_TIME,
         .name = "ttl",
         .target = &request.command.ttl_ms,
         .value_name = "TIME",
         .min = 1000,
         .max = LIMIT_TOKEN_DAYS * INT64_C(86400000),
         .help = "Lifetime of the token, such as 90d (default: no expiry)"},
        {.kind = OPTION_TEXT,
         .name = "actor",
         .target = &request.command.actor,
         .value_name = "NAME",
         .max = LIMIT_TEXT_BYTES,
         .help = "Actor to record (default: $HOLDFAST_ACTOR, then $USER)"},
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "user token add",
        .operands = "USER",
        .summary = "Create an access token for a user. The token is shown only once.",
        .details =
            "Anyone who has the token can act as the user. The cluster stores only its SHA-256 "
            "hash. A user can have up to 4 tokens, so you can rotate them without downtime.",
        .examples = "holdfast user token add shop --ttl 90d\n",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    request.user = verb.arguments.operands[0];
    if (verb.request_id != NULL) {
        verb_misused(&verb, "--request-id is not supported: every call creates a new token");
    } else if (verb_connect(&verb)) {
        add_token(&verb, &request);
    }
    return verb_end(&verb);
}
