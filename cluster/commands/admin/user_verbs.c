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
         .help = "how much one may ask of a node, as \"100/s at-once=20, Reserve 50/s burst=100\""},
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "user set",
        .operands = "USER [ROLE[@W][:PREFIX]]...",
        .summary = "Makes a user, or says anew what one may do; without a ROLE: nothing.",
        .details =
            "read: ask for everything but users. sell: reserve, deduct and release, "
            "and read. stock: set and adjust stocks, warehouses, transfers and counts, and read. "
            "admin: everything.\n\n"
            "@W bounds a role to warehouse W, :PREFIX to SKUs that begin so: stock@2:TEA. Tokens "
            "stay as they are, and --remark is kept with the user.\n\n"
            "--limits: calls a second, how many of them may come at once after a pause (burst), "
            "and "
            "how many may be under way (at-once); in all, and of a method that is named. Without "
            "it, what the nodes have for everybody holds.",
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
        .summary = "Removes a user, and all tokens of the user.",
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
        .summary = "Removes a token: whoever shows it is nobody any more.",
        .details = "ID is what `holdfast user list` shows, and not the token.",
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
        verb_misused(&verb, "ID is 8 digits of 0-9 and a-f, as `holdfast user list` shows it");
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
        verb_note(verb, "this token is shown once; its id is %s", id);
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
            verb_note(verb, "if `holdfast user list` shows a token %.8s, remove it; then try again",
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
         .help = "how long it lasts, as 90d; else until it is removed"},
        {.kind = OPTION_TEXT,
         .name = "actor",
         .target = &request.command.actor,
         .value_name = "WHO",
         .max = LIMIT_TEXT_BYTES,
         .help = "who does it; else HOLDFAST_ACTOR, else USER"},
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "user token add",
        .operands = "USER",
        .summary = "Makes a token for a user, and shows it once: whoever shows it is the user.",
        .details = "The cluster keeps its SHA-256 alone. A user can have 4 tokens, so that a new "
                   "one is in use before the old one goes.",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    request.user = verb.arguments.operands[0];
    if (verb.request_id != NULL) {
        verb_misused(&verb, "--request-id is of no use here: each call makes another token");
    } else if (verb_connect(&verb)) {
        add_token(&verb, &request);
    }
    return verb_end(&verb);
}
