/*
 * user_subcommands.c - `holdfast user set|remove`, and `holdfast user token add|remove`.
 *
 * This program generates each token and shows it once. The cluster receives only the token's hash,
 * so a lost token cannot be recovered.
 */
#include <stdio.h>
#include <string.h>

#include "cli/results/change_output.h"
#include "cli/subcommand.h"
#include "cli/warehouse_names.h"
#include "tls/token.h"
#include "user_syntax.h"

#define LIMITS_TEXT_BYTES 1000

static const char *limits_text;

static bool check_set(struct cli *cli)
{
    static hf_grant grants[LIMIT_GRANTS];
    static const char *channels[LIMIT_GRANTS];
    static hf_call_limit limits[LIMIT_CALL_LIMITS];
    struct error error;
    request.user = cli->arguments.operands[0];
    request.grants = cli->arguments.operand_count > 1 ? grants : NULL;
    request.grant_channels = channels;
    for (int i = 1; i < cli->arguments.operand_count; i++) {
        const char **channel = &channels[request.grant_count];
        hf_grant *grant = &grants[request.grant_count++];
        const char *warehouse = NULL;
        if (!parse_grant(cli->arguments.operands[i], grant, &warehouse, channel, &error)) {
            return cli_usage_error(cli, error.text);
        }
        if (warehouse != NULL &&
            !resolve_warehouse(cli, "the warehouse", warehouse, 1, &grant->warehouse)) {
            return false;
        }
    }
    /* Casting away const is safe: the text points into argv, which is writable. */
    if (limits_text != NULL &&
        !parse_limits((char *)limits_text, limits, &request.limit_count, &error)) {
        return cli_usage_error(cli, error.text);
    }
    request.limits = request.limit_count > 0 ? limits : NULL;
    return true;
}

const struct subcommand user_set_subcommand = {
    .name = "user set",
    .title = "Create a user, or replace a user's roles",
    .operands = "USER [ROLE[/CHANNEL][@W][:PREFIX]]...",
    .operands_max = 1 + LIMIT_GRANTS,
    .summary = "Create a user, or replace a user's roles and limits. A user without a ROLE has "
               "no permissions.",
    .details =
        "The `read` role allows reading everything except users, and is included in "
        "`sell`, `record` and `stock`. The `sell` role allows creating and changing orders. "
        "The `record` role is `sell` plus --force, for tills and marketplaces. The "
        "`stock` role allows managing stock levels, warehouses, transfers and counts. "
        "The `availability` role allows only `holdfast stock available`. "
        "The `backup` role allows only `holdfast backup`, `holdfast archive` and `holdfast "
        "cluster status`. "
        "The `admin` role allows everything.\n\n"
        "@W restricts a role to warehouse W (a number or a name), and :PREFIX to SKUs with "
        "that prefix, as "
        "in stock@2:TEA. /CHANNEL restricts `availability`, `sell` or `record` to a sales channel, "
        "as in sell/app. Existing tokens are kept. --remark is stored with the user.\n\n"
        "--limits sets the calls per second, the burst size (burst) and the maximum "
        "number of concurrent calls (at-once), overall or for a named method. Without "
        "it, the nodes' default limits apply.",
    .examples = "holdfast user set shop sell --limits 500/s\n"
                "holdfast user set anna stock@2\n",
    .options = OPTIONS(
        TEXT_OPTION("limits", &limits_text, "LIMITS", LIMITS_TEXT_BYTES,
                    "Rate limits per node, such as \"100/s at-once=20, Reserve 50/s burst=100\"")),
    .check = check_set,
    .sends = HF_SET_USER,
};

const struct subcommand user_remove_subcommand = {
    .name = "user remove",
    .title = "Remove a user and the user's tokens",
    .operands = "USER",
    .summary = "Remove a user and revoke all of the user's tokens.",
    .examples = "holdfast user remove anna\n",
    .id = {"the user name", &request.user},
    .sends = HF_REMOVE_USER,
};

static bool check_token_id(struct cli *cli)
{
    const char *id = cli->arguments.operands[1];
    request.user = cli->arguments.operands[0];
    request.token_hash = id;
    return (strlen(id) >= TOKEN_SHOWN_DIGITS && strspn(id, "0123456789abcdef") == strlen(id)) ||
           cli_usage_error(
               cli, "ID must be 8 lowercase hexadecimal digits, as shown by `holdfast user list`");
}

const struct subcommand user_token_remove_subcommand = {
    .name = "user token remove",
    .title = "Revoke a token",
    .operands = "USER ID",
    .summary = "Revoke a token.",
    .details = "ID is the token id shown by `holdfast user list`, not the token itself.",
    .examples = "holdfast user token remove shop 3fa85f64\n",
    .check = check_token_id,
    .sends = HF_REMOVE_TOKEN,
};

/* ---- creating a token ---- */

static void show_token(const struct cli *cli, const char *token, const char *hash)
{
    struct buffer line = {0};
    char id[TOKEN_SHOWN_DIGITS + 1];
    snprintf(id, sizeof id, "%.8s", hash);
    if (cli->output == OUTPUT_JSON) {
        struct json json = json_into(&line);
        json_object_begin(&json);
        json_field_text(&json, "verdict", "OK");
        json_field_text(&json, "user", cli->arguments.operands[0]);
        json_field_text(&json, "id", id);
        json_field_text(&json, "token", token);
        json_object_end(&json);
    } else {
        buffer_printf(&line, "%s", token);
    }
    cli_print_line(&line);
    explicit_bzero(line.data, line.capacity);
    buffer_free(&line);
    if (cli->output == OUTPUT_TABLE) {
        stdout_flush();
        cli_note(cli, "save this token now, because it cannot be shown again; its id is %s", id);
    }
}

static void add_token(struct cli *cli)
{
    char token[TOKEN_TEXT_BYTES];
    char hash[TOKEN_HASH_TEXT_BYTES];
    hf_result *result;
    token_make(token);
    token_hash(bytes_of_string(token), hash);
    request.token_hash = hash;
    hf_verdict verdict = CLI_CALL(cli, hf_call_request(cli->client, &request, NULL, &result));
    if (verdict == HF_OK) {
        show_token(cli, token, hash);
    } else if (verdict > 0) {
        change_show(cli, &request, result);
    } else {
        cli_fail_call(cli, verdict, result->message, NULL);
        /* If the outcome is unknown, the cluster may have stored a token that was never shown.
         * Nobody can be using it, so the user can safely revoke it. */
        if (result->may_have_executed) {
            cli_note(cli, "if `holdfast user list` shows the token %.8s, revoke it; then try again",
                     hash);
        }
    }
    hf_free(result);
    explicit_bzero(token, sizeof token);
}

static void run_token_add(struct cli *cli)
{
    request.command.kind = HF_ADD_TOKEN;
    request.user = cli->arguments.operands[0];
    if (cli->request_id != NULL) {
        cli_usage_error(cli, "--request-id is not supported: every call creates a new token");
    } else if (cli_connect(cli)) {
        add_token(cli);
    }
}

#define MAX_TOKEN_TTL_MS (LIMIT_TOKEN_DAYS * INT64_C(86400000))

const struct subcommand user_token_add_subcommand = {
    .name = "user token add",
    .title = "Create an access token",
    .operands = "USER",
    .summary = "Create an access token for a user. The token is shown only once.",
    .details = "Anyone who has the token can act as the user. The cluster stores only its SHA-256 "
               "hash. A user can have up to 4 tokens, so you can rotate them without downtime.",
    .examples = "holdfast user token add shop --ttl 90d\n",
    .options = OPTIONS(DURATION_OPTION("ttl", &request.command.ttl_ms, 1000, MAX_TOKEN_TTL_MS,
                                       "Lifetime of the token, such as 90d (default: no expiry)"),
                       TEXT_OPTION("actor", &request.command.actor, "NAME", LIMIT_TEXT_BYTES,
                                   "Actor to record (default: $HOLDFAST_ACTOR, then $USER)")),
    .run = run_token_add,
};
