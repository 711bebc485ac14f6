/*
 * verb_client.c - a subcommand's connection to the cluster. This file opens the client, shows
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
#include "commands/admin/every_node.h"
#include "commands/admin/leadership.h"
#include "output/json.h"
#include "reach.h"
#include "verb.h"
#include "verb_token.h"

/* The timeout of the status requests that diagnose a failed call. */
#define PROBE_TIMEOUT_MS 500
/* In interactive use, the endpoints are probed every LOOK_AGAIN_MS for up to GRACE_MS, in case the
 * cluster is starting. An endpoint that has neither accepted nor refused a connection after
 * SILENT_MS is assumed to be reachable. */
#define GRACE_MS      3000
#define LOOK_AGAIN_MS 100
#define SILENT_MS     500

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
static bool look_up_endpoints(struct verb *verb)
{
    struct error error;
    if (!srv_is_named(verb->endpoints)) {
        return true;
    }
    if (!srv_look_up(verb->endpoints, &verb->found, &error)) {
        return verb_fail(verb, error.kind == ERROR_ARGUMENT ? EXIT_CODE_USAGE : EXIT_CODE_UNREACHED,
                         "%s", error.text);
    }
    verb->endpoints = verb->found.text;
    return true;
}

bool verb_split_endpoints(struct verb *verb, struct endpoints *endpoints)
{
    if (!look_up_endpoints(verb)) {
        return false;
    }
    return endpoints_split(endpoints, verb->endpoints) ||
           verb_fail(verb, EXIT_CODE_USAGE, "too many endpoints; the maximum is %d",
                     LIMIT_CLIENT_GIVEN_ENDPOINTS);
}

/* ---- opening the client ---- */

/* Finds the default actor, which the history records for a command without --actor. */
static bool find_actor(struct verb *verb, const char **actor)
{
    const char *given = getenv("HOLDFAST_ACTOR");
    const char *user = getenv("USER");
    *actor = given != NULL ? given : user;
    if (*actor == NULL || **actor == '\0') {
        *actor = NULL;
    } else if (strlen(*actor) > LIMIT_TEXT_BYTES || !bytes_is_utf8(bytes_of_string(*actor))) {
        *actor = NULL;
        return given == NULL ||
               verb_fail(verb, EXIT_CODE_USAGE,
                         "HOLDFAST_ACTOR is longer than %d bytes, or not valid UTF-8",
                         LIMIT_TEXT_BYTES);
    }
    return true;
}

/* Sets *tls to the TLS settings, or to NULL for plaintext. Returns false after reporting a usage
 * error. */
static bool find_tls(struct verb *verb, const hf_tls **tls)
{
    *tls = NULL;
    if (verb->tls.ca_file == NULL) {
        return (verb->tls.certificate_file == NULL && verb->tls.key_file == NULL) ||
               verb_fail(verb, EXIT_CODE_USAGE,
                         "--tls-cert and --tls-key require --tls-ca (or HOLDFAST_TLS_CA) to verify "
                         "the nodes");
    }
    if (strcmp(verb->tls.ca_file, "system") == 0) {
        verb->tls.ca_file = NULL;
    }
    verb->tls.size = sizeof verb->tls;
    *tls = &verb->tls;
    return true;
}

bool verb_open(struct verb *verb)
{
    hf_options options;
    if (verb->client != NULL) {
        return true;
    }
    hf_options_init(&options);
    if (!find_actor(verb, &options.actor)) {
        return false;
    }
    if (strstr(verb->endpoints, "://") != NULL) { /* probably a URL copied from a browser */
        return verb_fail(verb, EXIT_CODE_USAGE,
                         "endpoints: \"%s\" contains a URL; use HOST:PORT, such as 127.0.0.1:7070",
                         verb->endpoints);
    }
    if (!look_up_endpoints(verb)) {
        return false;
    }
    options.endpoints = verb->endpoints;
    options.timeout_ms = (uint32_t)verb->timeout_ms;
    const hf_tls *tls;
    if (!find_tls(verb, &tls)) {
        return false;
    }
    verb->client = hf_client_open_tls(&options, tls);
    if (verb->client == NULL) {
        return verb_fail(verb, EXIT_CODE_USAGE, "%s", hf_last_error());
    }
    hf_client_set_leader_hints(verb->client, verb->leader_hints == 0);
    return verb_load_token(verb);
}

static void fail_unreached(struct verb *verb, const char *reason, bool listens, const char *more)
{
    verb_fail(verb, EXIT_CODE_UNREACHED, "cannot reach any node at %s: %s%s%s", verb->endpoints,
              reason, listens ? "" : "; is a cluster running? start one with: holdfast playground",
              more);
}

/* Waits up to GRACE_MS for any endpoint to accept a connection, because the cluster may be
 * starting. Returns false after reporting that none did. */
static bool await_listener(struct verb *verb, const struct endpoints *endpoints)
{
    const struct timespec pause = {.tv_nsec = LOOK_AGAIN_MS * 1000000L};
    struct error reason = {0};
    uint64_t until_ns = clock_now_ns() + GRACE_MS * UINT64_C(1000000);
    bool found;
    while (!(found = reach_any(endpoints, SILENT_MS, &reason)) && clock_now_ns() < until_ns) {
        progress_line("waiting to connect to %s: %s", verb->endpoints, reason.text);
        nanosleep(&pause, NULL);
    }
    progress_clear();
    if (!found) {
        fail_unreached(verb, reason.text, false,
                       "; to wait for a cluster that is starting, use --timeout 10s");
    }
    return found;
}

bool verb_connect(struct verb *verb)
{
    struct endpoints endpoints;
    if (verb->client != NULL || verb->timeout_given || !verb_is_watched(verb)) {
        return verb_open(verb);
    }
    bool connected = verb_open(verb) && verb_split_endpoints(verb, &endpoints);
    if (connected) {
        connected = await_listener(verb, &endpoints);
        endpoints_free(&endpoints);
    }
    return connected;
}

/* ---- waiting ---- */

static volatile sig_atomic_t interrupted;

static void on_interrupt(int signal_number)
{
    (void)signal_number;
    interrupted = 1;
}

/* Closes the client after Ctrl-C, which makes the call in flight return HF_CLOSED. Runs on the
 * ticker's thread. */
static void end_if_interrupted(void *user)
{
    struct verb *verb = user;
    if (interrupted && verb->client != NULL) {
        hf_client_close(verb->client);
        verb->client = NULL;
    }
}

/* Returns true, and sets `reason`, if no node is reachable. */
static bool find_no_node(const struct verb *verb, const struct endpoints *endpoints,
                         struct error *reason)
{
    struct nodes nodes;
    if (!reach_any(endpoints, SILENT_MS, reason)) {
        return true;
    }
    nodes_ask(&nodes, verb->client, endpoints, PROBE_TIMEOUT_MS);
    bool found = nodes_authority(&nodes) != NULL;
    if (!found) {
        const char *cause;
        int len = verb_cause_of(nodes.items[0].status->message, &cause);
        error_set(reason, "%.*s", len, cause);
    }
    nodes_free(&nodes);
    return !found;
}

/* Prints one warning if no node is reachable. The client library retries until the timeout, in case
 * the cluster is starting, and the warning explains that delay to the user or in a script's log.
 * Runs on the ticker's thread, before the ticker shows anything. */
static void tell_no_node(void *user)
{
    struct verb *verb = user;
    struct endpoints endpoints;
    struct error reason;
    char limit[32];
    if (verb->told_waiting || !endpoints_split(&endpoints, verb->endpoints)) {
        return;
    }
    if (find_no_node(verb, &endpoints, &reason)) {
        amount_print((uint64_t)verb->timeout_ms, amount_ms, limit, sizeof limit);
        verb_note(verb, "cannot reach any node at %s yet: %s; retrying for up to %s",
                  verb->endpoints, reason.text, limit);
        verb->told_waiting = true;
    }
    endpoints_free(&endpoints);
}

void verb_wait(struct verb *verb)
{
    if (interrupted) { /* Ctrl-C arrived after the previous call had returned */
        verb_end(verb);
    }
    verb->waiting = (struct ticker){
        .what = "waiting for a response from",
        .whom = verb->endpoints,
        .on_tick = end_if_interrupted,
        .on_delay = tell_no_node,
        .user = verb,
    };
    ticker_begin(&verb->waiting);
    if (verb->waiting.has_thread && progress_is_seen()) {
        signal(SIGINT, on_interrupt);
    }
}

hf_verdict verb_waited(struct verb *verb, hf_verdict verdict)
{
    ticker_end(&verb->waiting);
    if (!interrupted && progress_is_seen()) {
        signal(SIGINT, SIG_DFL);
    }
    return verdict;
}

void verb_end_if_interrupted(void)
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
    verb_print_line(&line);
    buffer_free(&line);
}

int verb_cause_of(const char *message, const char **cause)
{
    *cause = message;
    for (const char *at = message; (at = strstr(at, ": ")) != NULL;) {
        at += 2;
        *cause = at;
    }
    return (int)strcspn(*cause, ")");
}

/* Returns true if the subcommand has the --stale option. */
static bool has_stale(const struct verb *verb)
{
    const struct command_option *option = verb->syntax->options;
    while (option->kind != OPTION_END && strcmp(option->name, "stale") != 0) {
        option++;
    }
    return option->kind != OPTION_END;
}

/* Reports HF_UNREACHABLE. The remedy depends on whether no node is running or the nodes have no
 * leader, so this first asks the nodes for their status. */
static void tell_unreachable(struct verb *verb, const struct endpoints *endpoints,
                             const char *message)
{
    struct nodes nodes;
    struct buffer text = {0};
    struct error ignored;
    nodes_ask(&nodes, verb->client, endpoints, PROBE_TIMEOUT_MS);
    if (nodes_leader(&nodes) != NULL) {
        verb_fail(verb, EXIT_CODE_UNREACHED, "%s; see: holdfast cluster status", message);
    } else if (nodes_authority(&nodes) != NULL) {
        leadership_append(&text, &nodes);
        verb_fail(
            verb, EXIT_CODE_UNREACHED,
            "the cluster is unavailable; nothing was changed. %.*s; see: holdfast cluster status%s",
            (int)text.len, (const char *)text.data,
            has_stale(verb) ? "; to read without a leader, use --stale" : "");
    } else {
        const char *cause;
        int len = verb_cause_of(nodes.items[0].status->message, &cause);
        bool listens = reach_any(endpoints, SILENT_MS, &ignored);
        buffer_printf(&text, "%.*s", len, cause);
        buffer_append(&text, "", 1);
        fail_unreached(verb, (const char *)text.data, listens, "");
    }
    buffer_free(&text);
    nodes_free(&nodes);
}

static void fail_unreachable(struct verb *verb, const char *message)
{
    struct endpoints endpoints;
    if (verb_split_endpoints(verb, &endpoints)) {
        tell_unreachable(verb, &endpoints, message);
        endpoints_free(&endpoints);
    }
}

/* Replaces the API fields in a node's advice with options, if the subcommand has them. */
static const char *advise_options(const struct verb *verb, const char *message, struct error *text)
{
    const char *advice = strstr(message, "specify sku_prefix and warehouse");
    for (const struct command_option *option = verb->syntax->options;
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

/* Returns the message to print for a failed call, which may be stored in `text`. A node's message
 * for HF_DENIED refers to HTTP headers, and gives an unauthenticated client no reason. This
 * function adds the source of the token and the options that the user needs. */
static const char *explain(const struct verb *verb, hf_verdict verdict, const char *message,
                           struct error *text)
{
    const char *source = verb_token_source(verb);
    if (verdict != HF_DENIED) {
        return message;
    }
    struct error advised;
    message = advise_options(verb, message, &advised);
    if (source == NULL) {
        error_set(text, "%s; no token was sent: use --token-file FILE or set HOLDFAST_TOKEN",
                  message);
    } else if (strstr(message, "authentication is required") == NULL) {
        error_set(text, "%s; the token was read from %s", message, source);
    } else if (verb->token_is_malformed) {
        error_set(text,
                  "the token is malformed: expected a JWT, or hf_ and 43 characters as printed by "
                  "holdfast user token add; the token was read from %s",
                  source);
    } else {
        error_set(text, "the token is unknown or was revoked; the token was read from %s", source);
    }
    return text->text;
}

void verb_fail_unanswered(struct verb *verb, hf_verdict verdict, const char *message,
                          const hf_result *result)
{
    enum exit_code code = exit_code_of(verdict);
    if (verdict == HF_UNREACHABLE) {
        fail_unreachable(verb, message);
    } else if (verdict == HF_CLOSED && (result == NULL || !result->may_have_executed)) {
        verb_fail(verb, code, "interrupted%s", result != NULL ? "; nothing was changed" : "");
    } else if (code == EXIT_CODE_OUTCOME_UNKNOWN && result != NULL && result->request_id != NULL) {
        verb_fail(verb, code,
                  "%s; to get the result, run the same command again within 24 hours with "
                  "--request-id %s",
                  verdict == HF_CLOSED ? "interrupted; the change may have been applied" : message,
                  result->request_id);
    } else {
        struct error words;
        verb_fail(verb, code, "%s", explain(verb, verdict, message, &words));
    }
    if (code == EXIT_CODE_OUTCOME_UNKNOWN && result != NULL && verb->output == OUTPUT_JSON) {
        print_unknown_outcome(result);
    }
}

void verb_fail_node(struct verb *verb, const char *node, hf_verdict verdict, const char *message,
                    const char *more)
{
    enum exit_code before = verb->exit_code;
    enum exit_code code = exit_code_of(verdict);
    code = code == EXIT_CODE_USAGE ? EXIT_CODE_USAGE : EXIT_CODE_UNREACHED;
    /* Only one node was tried, once, so only the root cause in the library's message is useful. */
    struct error words;
    const char *cause = explain(verb, verdict, message, &words);
    int len = verdict == HF_UNREACHABLE ? verb_cause_of(message, &cause) : (int)strlen(cause);
    verb_fail(verb, code, "%s: %.*s%s", node, len, cause, more);
    verb->exit_code = before == EXIT_CODE_USAGE ? before : code;
}

bool verb_fail_all_nodes(struct verb *verb, const struct endpoints *endpoints)
{
    struct error ignored; /* each node's error has already been printed */
    return verb_fail(
        verb, EXIT_CODE_UNREACHED, "%s",
        reach_any(endpoints, SILENT_MS, &ignored)
            ? "no node returned its status; the nodes may require --tls-ca, --tls-cert and "
              "--tls-key, or --token-file"
            : "cannot reach any node; is a cluster running? start one with: holdfast playground");
}
