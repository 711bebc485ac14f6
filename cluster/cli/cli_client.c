/*
 * cli_client.c - a subcommand's connection to the cluster. This file opens the client, shows
 * progress during a call, and explains failed calls.
 *
 * If the client cannot be opened, the exit code is 2. If a call fails, the exit code is 1, 3 or 4,
 * depending on the verdict.
 *
 * On a terminal, Ctrl-C first cancels only the call, so that the program can still print the
 * request id of a change that may have been applied. The program then terminates with SIGINT, as
 * shells expect.
 */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/amount.h"
#include "base/limits.h"
#include "base/phrases.h"
#include "base/shell.h"
#include "cli.h"
#include "cli_token.h"
#include "commands/admin/every_node.h"
#include "commands/admin/leadership.h"
#include "output/json.h"
#include "reach.h"

/* The timeout of the status requests that diagnose a failed call. */
#define PROBE_TIMEOUT_MS 500
/* In interactive use, the endpoints are probed every PROBE_INTERVAL_MS for up to GRACE_MS, in case
 * the cluster is starting. An endpoint that has neither accepted nor refused a connection after
 * CONNECT_WAIT_MS is assumed to be reachable. */
#define GRACE_MS          3000
#define PROBE_INTERVAL_MS 100
#define CONNECT_WAIT_MS   500

/* ---- endpoints ---- */

/* Splits a comma-separated list. Returns false, with nothing to free, if it has more than
 * LIMIT_CLIENT_GIVEN_ENDPOINTS endpoints. */
static bool endpoints_split(struct endpoints *endpoints, const char *text)
{
    *endpoints = (struct endpoints){.text = memory_strdup(text)};
    char *rest = endpoints->text;
    for (char *each; (each = strsep(&rest, ",")) != NULL;) {
        if (endpoints->count == LIMIT_CLIENT_GIVEN_ENDPOINTS) {
            endpoints_free(endpoints);
            return false;
        }
        endpoints->each[endpoints->count++] = each;
    }
    return true;
}

void endpoints_free(struct endpoints *endpoints)
{
    free(endpoints->text);
    *endpoints = (struct endpoints){0};
}

/* Resolves a DNS SRV name into endpoints. The client library could do this itself, but some
 * subcommands need the list to query and name each node. */
static bool look_up_endpoints(struct cli *cli)
{
    struct error error;
    if (!srv_is_named(cli->endpoints)) {
        return true;
    }
    if (!srv_look_up(cli->endpoints, &cli->found, &error)) {
        return cli_fail(cli, error.kind == ERROR_ARGUMENT ? EXIT_CODE_USAGE : EXIT_CODE_UNREACHED,
                        "%s", error.text);
    }
    cli->endpoints = cli->found.text;
    return true;
}

bool cli_split_endpoints(struct cli *cli, struct endpoints *endpoints)
{
    if (!look_up_endpoints(cli)) {
        return false;
    }
    return endpoints_split(endpoints, cli->endpoints) ||
           cli_fail(cli, EXIT_CODE_USAGE, "too many endpoints; the maximum is %d",
                    LIMIT_CLIENT_GIVEN_ENDPOINTS);
}

/* ---- opening the client ---- */

/* Finds the default actor, which the history records for a command without --actor. It is
 * $HOLDFAST_ACTOR, or else $USER. An invalid $HOLDFAST_ACTOR is an error, but an invalid $USER is
 * ignored. */
static bool find_actor(struct cli *cli, const char **actor)
{
    const char *given = getenv("HOLDFAST_ACTOR");
    const char *user = getenv("USER");
    *actor = given != NULL ? given : user;
    if (*actor == NULL || **actor == '\0') {
        *actor = NULL;
    } else if (strlen(*actor) > LIMIT_TEXT_BYTES || !bytes_is_utf8(bytes_of_string(*actor))) {
        *actor = NULL;
        return given == NULL ||
               cli_fail(cli, EXIT_CODE_USAGE,
                        "HOLDFAST_ACTOR is longer than %d bytes, or not valid UTF-8",
                        LIMIT_TEXT_BYTES);
    }
    return true;
}

/* Sets *tls to the TLS settings, or to NULL for plaintext. Returns false after reporting a usage
 * error. */
static bool find_tls(struct cli *cli, const hf_tls **tls)
{
    *tls = NULL;
    if (cli->tls.ca_file == NULL) {
        return (cli->tls.certificate_file == NULL && cli->tls.key_file == NULL) ||
               cli_fail(cli, EXIT_CODE_USAGE,
                        "--tls-cert and --tls-key require --tls-ca (or HOLDFAST_TLS_CA) to verify "
                        "the nodes");
    }
    if (strcmp(cli->tls.ca_file, "system") == 0) {
        cli->tls.ca_file = NULL; /* the library then uses the system trust store */
    }
    cli->tls.size = sizeof cli->tls;
    *tls = &cli->tls;
    return true;
}

bool cli_open(struct cli *cli)
{
    hf_options options;
    if (cli->client != NULL) {
        return true;
    }
    hf_options_init(&options);
    if (!find_actor(cli, &options.actor)) {
        return false;
    }
    if (strstr(cli->endpoints, "://") != NULL) { /* probably a URL copied from a browser */
        return cli_fail(cli, EXIT_CODE_USAGE,
                        "endpoints: \"%s\" contains a URL; use HOST:PORT, such as 127.0.0.1:7070",
                        cli->endpoints);
    }
    if (!look_up_endpoints(cli)) {
        return false;
    }
    options.endpoints = cli->endpoints;
    options.timeout_ms =
        (uint32_t)(cli->timeout_ms < LIMIT_DEADLINE_MS ? cli->timeout_ms : LIMIT_DEADLINE_MS);
    const hf_tls *tls;
    if (!find_tls(cli, &tls)) {
        return false;
    }
    cli->client = hf_client_open_tls(&options, tls);
    if (cli->client == NULL) {
        return cli_fail(cli, EXIT_CODE_USAGE, "%s", hf_last_error());
    }
    /* leader_hints is an index into the option's choices, where 0 is "on". */
    hf_client_set_leader_hints(cli->client, cli->leader_hints == 0);
    return cli_load_token(cli);
}

#define PLAYGROUND_HINT                                                                            \
    "; is a cluster running? Resume a stopped playground by repeating its command with the same "  \
    "--dir, or start an empty one with: holdfast playground"

/* Reports that no node could be reached, and appends `more` to the message. `is_listening` means
 * that some endpoint accepts connections. If none does, the message suggests starting a cluster. */
static void fail_no_node_reached(struct cli *cli, const char *reason, bool is_listening,
                                 const char *more)
{
    cli_fail(cli, EXIT_CODE_UNREACHED, "cannot reach any node at %s: %s%s%s", cli->endpoints,
             reason, is_listening ? "" : PLAYGROUND_HINT, more);
}

/* Waits up to GRACE_MS for any endpoint to accept a connection, because the cluster may be
 * starting. Returns false after reporting that none did. */
static bool await_listener(struct cli *cli, const struct endpoints *endpoints)
{
    const struct timespec pause = {.tv_nsec = PROBE_INTERVAL_MS * 1000000L};
    struct error reason = {0};
    uint64_t until_ns = clock_now_ns() + GRACE_MS * UINT64_C(1000000);
    bool found = reach_any(endpoints, CONNECT_WAIT_MS, &reason);
    while (!found && clock_now_ns() < until_ns) {
        progress_line("waiting to connect to %s: %s", cli->endpoints, reason.text);
        nanosleep(&pause, NULL);
        found = reach_any(endpoints, CONNECT_WAIT_MS, &reason);
    }
    progress_clear();
    if (!found) {
        fail_no_node_reached(cli, reason.text, false,
                             "; to wait for a cluster that is starting, use --timeout 10s");
    }
    return found;
}

bool cli_connect(struct cli *cli)
{
    struct endpoints endpoints;
    /* Check that some endpoint accepts connections, but only in interactive use without --timeout.
     * In all other cases, the client library retries until its timeout. */
    if (cli->client != NULL || cli->timeout_given || !cli_is_interactive(cli)) {
        return cli_open(cli);
    }
    bool connected = cli_open(cli) && cli_split_endpoints(cli, &endpoints);
    if (connected) {
        connected = await_listener(cli, &endpoints);
        endpoints_free(&endpoints);
    }
    return connected;
}

/* ---- waiting ---- */

static volatile sig_atomic_t interrupted;

static void on_interrupt(int)
{
    interrupted = 1;
}

/* Closes the client after Ctrl-C, which makes the call in flight return HF_CLOSED. Runs on the
 * thread of the ticker, which shows the elapsed time during a call. */
static void end_if_interrupted(void *user)
{
    struct cli *cli = user;
    if (interrupted && cli->client != NULL) {
        hf_client_close(cli->client);
        cli->client = NULL;
    }
}

/* Returns true if a node was reached, but withheld its status from this caller, as it does from the
 * role `availability`. Without a leader, it reports that it cannot authenticate callers. */
static bool is_status_withheld(const struct nodes *nodes)
{
    for (size_t i = 0; i < nodes->count; i++) {
        const hf_status *status = nodes->items[i].status;
        if (status != NULL && (status->verdict == HF_DENIED ||
                               strstr(status->message, PHRASE_CANNOT_AUTHENTICATE) != NULL)) {
            return true;
        }
    }
    return false;
}

/* Returns how many nodes have no status because they are empty, and lists them in `text`. */
static size_t find_empty_nodes(const struct cli *cli, struct nodes *nodes, struct buffer *text)
{
    size_t count = 0;
    nodes_mark_waiting_to_join(nodes, cli->client, PROBE_TIMEOUT_MS);
    for (size_t i = 0; i < nodes->count; i++) {
        if (nodes->items[i].is_waiting) {
            buffer_printf(text, "%s%s", count++ > 0 ? ", " : "", nodes->items[i].endpoint);
        }
    }
    return count;
}

/* Returns true, and sets `reason`, if no node is reachable. */
static bool no_node_is_reachable(const struct cli *cli, const struct endpoints *endpoints,
                                 struct error *reason)
{
    struct nodes nodes;
    if (!reach_any(endpoints, CONNECT_WAIT_MS, reason)) {
        return true;
    }
    nodes_ask(&nodes, cli->client, endpoints, PROBE_TIMEOUT_MS);
    struct buffer empty = {0};
    bool found = nodes_most_current(&nodes) != NULL || is_status_withheld(&nodes) ||
                 find_empty_nodes(cli, &nodes, &empty) > 0;
    buffer_free(&empty);
    if (!found) {
        const char *cause;
        int len = cli_error_cause(nodes.items[0].status->message, &cause);
        error_set(reason, "%.*s", len, cause);
    }
    nodes_free(&nodes);
    return !found;
}

/* Prints one warning if no node is reachable. The client library retries until the timeout, because
 * the cluster may be starting. The warning tells the user why the call is taking so long. Runs on
 * the ticker's thread, before the ticker shows anything. */
static void warn_if_unreachable(void *user)
{
    struct cli *cli = user;
    struct endpoints endpoints;
    struct error reason;
    char limit[32];
    if (cli->has_warned_unreachable || !endpoints_split(&endpoints, cli->endpoints)) {
        return;
    }
    if (no_node_is_reachable(cli, &endpoints, &reason)) {
        amount_print((uint64_t)cli->timeout_ms, amount_ms, limit, sizeof limit);
        cli_note(cli, "cannot reach any node at %s yet: %s; retrying for up to %s", cli->endpoints,
                 reason.text, limit);
        cli->has_warned_unreachable = true;
    }
    endpoints_free(&endpoints);
}

void cli_call_begin(struct cli *cli)
{
    if (interrupted) { /* Ctrl-C arrived after the previous call had returned */
        cli_end(cli);  /* cleans up and raises SIGINT, so it does not return */
    }
    cli->waiting = (struct ticker){
        .what = "waiting for a response from",
        .target = cli->endpoints,
        .on_tick = end_if_interrupted,
        .on_delay = warn_if_unreachable,
        .user = cli,
    };
    ticker_begin(&cli->waiting);
    /* Catch Ctrl-C only if the ticker's thread runs, because that thread has to cancel the call. */
    if (cli->waiting.has_thread && progress_is_visible()) {
        signal(SIGINT, on_interrupt);
    }
}

hf_verdict cli_call_end(struct cli *cli, hf_verdict verdict)
{
    ticker_end(&cli->waiting);
    if (!interrupted && progress_is_visible()) {
        signal(SIGINT, SIG_DFL);
    }
    return verdict;
}

void cli_end_if_interrupted(void)
{
    if (interrupted) {
        signal(SIGINT, SIG_DFL);
        raise(SIGINT);
    }
}

/* ---- failed calls ---- */

/* Prints an unknown outcome and its request id as JSON on stdout, where a script expects the
 * result. */
static void print_unknown_outcome(const hf_result *result)
{
    struct buffer line = {0};
    struct json json = json_into(&line);
    json_object_begin(&json);
    json_field_text(&json, "verdict", hf_verdict_name(result->verdict));
    json_field_text(&json, "message", result->message);
    if (result->request_id != NULL) {
        json_field_text(&json, "request_id", result->request_id);
        json_field_time(&json, "requested_at", result->requested_at_ms);
    }
    json_object_end(&json);
    cli_print_line(&line);
    buffer_free(&line);
}

int cli_error_cause(const char *message, const char **cause)
{
    *cause = message;
    for (const char *at = message; (at = strstr(at, ": ")) != NULL;) {
        at += 2;
        *cause = at;
    }
    return (int)strcspn(*cause, ")");
}

/* Returns true if the subcommand has the --stale option. */
static bool has_stale_option(const struct cli *cli)
{
    const struct command_option *option = cli->syntax->options;
    while (option->kind != OPTION_END && strcmp(option->name, "stale") != 0) {
        option++;
    }
    return option->kind != OPTION_END;
}

static const char *stale_read_hint(const struct cli *cli)
{
    if (cli->reading.options.consistency > HF_BOUNDED) {
        return "; to read older data, raise --max-age or replace it with --stale";
    }
    return has_stale_option(cli) ? "; to read without a leader, use --stale" : "";
}

/* Reports HF_UNREACHABLE. The remedy depends on whether no node is running or the nodes have no
 * leader, so this first asks the nodes for their status. */
static void diagnose_unreachable(struct cli *cli, const struct endpoints *endpoints,
                                 const char *message)
{
    struct nodes nodes;
    struct buffer text = {0};
    struct error ignored;
    nodes_ask(&nodes, cli->client, endpoints, PROBE_TIMEOUT_MS);
    if (nodes_leader(&nodes) != NULL) {
        cli_fail(cli, EXIT_CODE_UNREACHED, "%s; see: holdfast cluster status", message);
    } else if (nodes_most_current(&nodes) != NULL) {
        leadership_append(&text, &nodes);
        cli_fail(
            cli, EXIT_CODE_UNREACHED,
            "the cluster is unavailable; nothing was changed. %.*s; see: holdfast cluster status%s",
            (int)text.len, (const char *)text.data, stale_read_hint(cli));
    } else if (is_status_withheld(&nodes)) {
        cli_fail(cli, EXIT_CODE_UNREACHED, "%s", message);
    } else if (find_empty_nodes(cli, &nodes, &text) > 0) {
        cli_fail(cli, EXIT_CODE_UNREACHED,
                 "the nodes that answered are empty, and are waiting to join a cluster: %.*s; "
                 "nothing was changed. If they had data, check their data directories, and start "
                 "the other nodes; see: holdfast cluster status",
                 (int)text.len, (const char *)text.data);
    } else {
        const char *cause;
        int len = cli_error_cause(nodes.items[0].status->message, &cause);
        bool is_listening = reach_any(endpoints, CONNECT_WAIT_MS, &ignored);
        buffer_printf(&text, "%.*s", len, cause);
        buffer_append(&text, "", 1);
        fail_no_node_reached(cli, (const char *)text.data, is_listening, "");
    }
    buffer_free(&text);
    nodes_free(&nodes);
}

static void report_unreachable_verdict(struct cli *cli, const char *message)
{
    struct endpoints endpoints;
    if (cli_split_endpoints(cli, &endpoints)) {
        diagnose_unreachable(cli, &endpoints, message);
        endpoints_free(&endpoints);
    }
}

/* Replaces a node's advice "specify sku_prefix and warehouse", which names API fields, with advice
 * that names options. The new message is stored in `text` and returned. Returns `message` unchanged
 * if it lacks that advice, or if the subcommand has no --sku-prefix option. */
static const char *advise_options(const struct cli *cli, const char *message, struct error *text)
{
    const char *advice = strstr(message, "specify sku_prefix and warehouse");
    for (const struct command_option *option = cli->syntax->options;
         advice != NULL && option != NULL && option->name != NULL; option++) {
        if (strcmp(option->name, "sku-prefix") == 0) {
            error_set(text,
                      "%.*suse --sku-prefix if your role is limited to some SKUs, and --warehouse "
                      "if it is limited to a warehouse",
                      (int)(advice - message), message);
            return text->text;
        }
    }
    return message;
}

/* Returns the message to print for a failed call. The message may be stored in `text`. Only the
 * message for HF_DENIED is rewritten: the node's wording refers to HTTP headers, and does not tell
 * an unauthenticated client why it was denied. The new message says where the token came from, and
 * which options the user needs. */
static const char *explain(const struct cli *cli, hf_verdict verdict, const char *message,
                           struct error *text)
{
    const char *source = cli_token_source(cli);
    if (verdict != HF_DENIED) {
        return message;
    }
    struct error advised;
    message = advise_options(cli, message, &advised);
    if (source == NULL) {
        error_set(text, "%s; no token was sent: use --token-file FILE or set HOLDFAST_TOKEN",
                  message);
    } else if (strstr(message, PHRASE_AUTHENTICATION_REQUIRED) == NULL) {
        error_set(text, "%s; the token was read from %s", message, source);
    } else if (cli->token_is_malformed) {
        error_set(text,
                  "the token is malformed: expected a JWT, or hf_ and 43 characters as printed by "
                  "holdfast user token add; the token was read from %s",
                  source);
    } else {
        error_set(text, "the token is unknown or was revoked; the token was read from %s", source);
    }
    return text->text;
}

void cli_fail_call(struct cli *cli, hf_verdict verdict, const char *message,
                   const hf_result *result)
{
    enum exit_code code = exit_code_of(verdict);
    if (verdict == HF_UNREACHABLE) {
        report_unreachable_verdict(cli, message);
    } else if (verdict == HF_CLOSED && (result == NULL || !result->may_have_executed)) {
        cli_fail(cli, code, "interrupted%s", result != NULL ? "; nothing was changed" : "");
    } else if (code == EXIT_CODE_OUTCOME_UNKNOWN && result != NULL && result->request_id != NULL) {
        cli_fail(cli, code,
                 "%s; to get the result, run the same command again within 24 hours with "
                 "--request-id %s",
                 verdict == HF_CLOSED ? "interrupted; the change may have been applied" : message,
                 shell_word(result->request_id).text);
    } else {
        struct error message_buffer;
        cli_fail(cli, code, "%s", explain(cli, verdict, message, &message_buffer));
    }
    if (code == EXIT_CODE_OUTCOME_UNKNOWN && result != NULL && cli->output == OUTPUT_JSON) {
        print_unknown_outcome(result);
    }
}

void cli_fail_node(struct cli *cli, const char *node, hf_verdict verdict, const char *message,
                   const char *more)
{
    enum exit_code before = cli->exit_code;
    bool is_usage_error = exit_code_of(verdict) == EXIT_CODE_USAGE;
    enum exit_code code = is_usage_error ? EXIT_CODE_USAGE : EXIT_CODE_UNREACHED;
    /* For HF_UNREACHABLE, print only the root cause. The rest of the library's message is about
     * retries, and this call made a single attempt. */
    struct error message_buffer;
    const char *cause = explain(cli, verdict, message, &message_buffer);
    int len = verdict == HF_UNREACHABLE ? cli_error_cause(message, &cause) : (int)strlen(cause);
    cli_fail(cli, code, "%s: %.*s%s", node, len, cause, more);
    cli->exit_code = before == EXIT_CODE_USAGE ? before : code;
}

bool cli_fail_all_nodes(struct cli *cli, const struct endpoints *endpoints)
{
    struct error ignored; /* each node's error has already been printed */
    return cli_fail(
        cli, EXIT_CODE_UNREACHED, "%s",
        reach_any(endpoints, CONNECT_WAIT_MS, &ignored)
            ? "no node returned its status; the nodes may require --tls-ca, --tls-cert and "
              "--tls-key, or --token-file"
            : "cannot reach any node" PLAYGROUND_HINT);
}
