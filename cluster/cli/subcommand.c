/*
 * subcommand.c - the shared code that parses, validates and runs every subcommand. See
 * subcommand.h.
 */
#include "subcommand.h"

#include <assert.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "change.h"
#include "cli/checks/review.h"
#include "cli/checks/unknown_names.h"
#include "cli/checks/unused_warehouse.h"
#include "command_time.h"
#include "commands/lots/lot_options.h"
#include "help.h"
#include "kept_text.h"
#include "moment.h"
#include "warehouse_names.h"
#include "warnings.h"

#define MAX_ENDPOINTS_BYTES 16384

/* The options of the running subcommand write directly into these variables. */
hf_request request;
uint32_t lines_warehouse; /* the warehouse of order or transfer lines that name none */

struct invocation {
    struct cli cli;
    struct command_syntax syntax;
    struct command_option options[MAX_OPTIONS + 1]; /* specific to this subcommand */
    struct command_option common[MAX_OPTIONS + 1];  /* accepted by every subcommand */
    int64_t min_index;
    int64_t max_age_ms;
    const char *occurred_at; /* the text of --occurred-at */
};

/* ---- syntax ---- */

static void append_options(struct command_option *table, const struct command_option *more)
{
    size_t count = 0;
    while (table[count].kind != OPTION_END) {
        count++;
    }
    for (; more != NULL && more->kind != OPTION_END; more++) {
        assert(count < MAX_OPTIONS);
        table[count++] = *more;
    }
}

static void append_common_options(struct command_option *table, struct cli *cli)
{
    static const char *const output_names[] = {"table", "json", NULL};
    static const char *const on_off[] = {"on", "off", NULL};
    append_options(
        table,
        OPTIONS(
            TEXT_OPTION("endpoints", &cli->endpoints, "HOST:PORT,...", MAX_ENDPOINTS_BYTES,
                        "Addresses of one or more nodes; also set by $HOLDFAST_ENDPOINTS",
                        .given = &cli->endpoints_given),
            CHOICE_OPTION("leader-hints", &cli->leader_hints, "on|off", on_off,
                          "Follow a node's hint to the leader's address; also set by "
                          "$HOLDFAST_LEADER_HINTS",
                          .given = &cli->leader_hints_given),
            TEXT_OPTION(
                "tls-ca", &cli->tls.ca_file, "FILE", PATH_MAX,
                "Use TLS and verify nodes against this CA certificate, or \"system\" for the "
                "system trust store; also set by $HOLDFAST_TLS_CA"),
            TEXT_OPTION("tls-cert", &cli->tls.certificate_file, "FILE", PATH_MAX,
                        "Client certificate for mutual TLS; also set by $HOLDFAST_TLS_CERT"),
            TEXT_OPTION("tls-key", &cli->tls.key_file, "FILE", PATH_MAX,
                        "Private key of the client certificate; also set by $HOLDFAST_TLS_KEY"),
            TEXT_OPTION(
                "token-file", &cli->token_file, "FILE", PATH_MAX,
                "File containing the access token (default: the token in $HOLDFAST_TOKEN if set, "
                "otherwise the file $HOLDFAST_TOKEN_FILE)",
                .given = &cli->token_given),
            DURATION_OPTION("timeout", &cli->timeout_ms, 1,
                            cli->timeout_ms > LIMIT_DEADLINE_MS ? cli->timeout_ms
                                                                : LIMIT_DEADLINE_MS,
                            "Time limit including retries, such as 500ms, 10s, 2m",
                            .given = &cli->timeout_given),
            ID_OPTION("request-id", &cli->request_id, "ID",
                      "Idempotency key: a retry with the same id is applied only once"),
            CHOICE_OPTION("output", &cli->output, "table|json", output_names, "Output format",
                          .letter = 'o'),
            FLAG_OPTION("wide", &cli->wide, "Show all table columns and do not wrap rows")));
}

static const char occurred_at_help[] =
    "When the units came, left or were released (default: now), " MOMENT_HELP
    ". A date means the end of that day for units that leave or become unsellable, and otherwise "
    "its start";

static const struct command_option *const change_options =
    OPTIONS(TEXT_OPTION("actor", &request.command.actor, "NAME", LIMIT_TEXT_BYTES,
                        "Actor to record in the history (default: $HOLDFAST_ACTOR, then $USER)"),
            TEXT_OPTION("reason", &request.command.reason, "REASON", LIMIT_TEXT_BYTES,
                        "Reason to record, such as RECEIVE, ADJUST, DAMAGE or RETURN"),
            TEXT_OPTION("remark", &request.command.remark, "TEXT", LIMIT_TEXT_BYTES,
                        "Free-text note to record"),
            TEXT_OPTION("trace-id", &request.command.trace_id, "ID", LIMIT_TEXT_BYTES,
                        "Trace id to record"));

static bool command_has_metadata(hf_command_kind kind)
{
    switch ((int)kind) {
    case HF_SET_STOCK:
    case HF_ADJUST_STOCK:
    case HF_SET_POLICY:
    case HF_RETIRE_SKU:
    case HF_MARK_STOCK:
    case HF_PUT_QUOTA:
    case HF_REMOVE_QUOTA:
    case HF_PUT_LOT:
    case HF_BLOCK_LOT:
    case HF_UNBLOCK_LOT:
    case HF_TRANSFER:
    case HF_SHIP_TRANSFER:
    case HF_RECEIVE_TRANSFER:
    case HF_CANCEL_TRANSFER:
    case HF_POST_COUNT:
    case HF_RESERVE:
    case HF_CONFIRM:
    case HF_DEDUCT:
    case HF_RELEASE:
    case HF_DEDUCT_NOW:
    case HF_CANCEL:
    case HF_RETURN_ORDER:
        return true;
    default:
        return false;
    }
}

static void invocation_init(struct invocation *invocation, const struct subcommand *subcommand)
{
    struct cli *cli = &invocation->cli;
    *invocation = (struct invocation){
        .cli = {.syntax = &invocation->syntax,
                .endpoints = DEFAULT_CLIENT_ADDRESS,
                .timeout_ms =
                    subcommand->timeout_ms != 0 ? subcommand->timeout_ms : DEFAULT_DEADLINE_MS},
        .syntax = {.name = subcommand->name,
                   .operands = subcommand->operands != NULL ? subcommand->operands : "",
                   .summary = subcommand->summary,
                   .details = subcommand->details,
                   .examples = subcommand->examples,
                   .options = invocation->options,
                   .common = invocation->common},
    };
    syntax_count_operands(&invocation->syntax);
    if (subcommand->operands_max != 0) {
        invocation->syntax.operands_max = subcommand->operands_max;
    }
    append_common_options(invocation->common, cli);
    append_options(invocation->options, subcommand->options);
    append_options(invocation->options, lot_options_of(subcommand->sends));
    append_options(invocation->options, review_options_of(subcommand->sends));
    if (command_has_occurred_at(subcommand->sends)) {
        append_options(invocation->options,
                       OPTIONS(TEXT_OPTION("occurred-at", &invocation->occurred_at, "TIME",
                                           LIMIT_TEXT_BYTES, occurred_at_help)));
    }
    if (subcommand->sends != 0) {
        append_options(invocation->options, change_options);
    }
    if (command_has_metadata(subcommand->sends)) {
        append_options(invocation->options, OPTIONS(METADATA_OPTION));
    }
    if (subcommand->reads) {
        append_options(
            invocation->options,
            OPTIONS(
                FLAG_OPTION(
                    "stale", &cli->reading.stale,
                    "Read from any node, even without a leader, and report the data's maximum age"),
                DURATION_OPTION("max-age", &invocation->max_age_ms, 1, LIMIT_SUMMARY_AGE_MS,
                                "Read from any node whose data is at most this old, such as 2s"),
                NUMBER_OPTION("min-index", &invocation->min_index, "N", 0, INT64_MAX,
                              "Wait until the responding node has applied log index N")));
    }
}

void subcommand_describe(const struct subcommand *subcommand, syntax_callback callback, void *user)
{
    struct invocation invocation;
    invocation_init(&invocation, subcommand);
    callback(user, &invocation.syntax);
}

/* ---- command line and environment ---- */

/* Reads the paths of the TLS and token files from the environment. An option takes precedence over
 * its environment variable. */
static void read_path_variables(struct cli *cli)
{
    const struct {
        const char **file;
        const char *variable;
    } files[] = {
        {&cli->tls.ca_file, "HOLDFAST_TLS_CA"},
        {&cli->tls.certificate_file, "HOLDFAST_TLS_CERT"},
        {&cli->tls.key_file, "HOLDFAST_TLS_KEY"},
        {&cli->token_file, "HOLDFAST_TOKEN_FILE"},
    };
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        const char *value = getenv(files[i].variable);
        if (*files[i].file == NULL && value != NULL && *value != '\0') {
            *files[i].file = value;
        }
    }
}

static bool read_leader_hints(struct cli *cli)
{
    const char *value = getenv("HOLDFAST_LEADER_HINTS");
    if (cli->leader_hints_given || value == NULL || *value == '\0') {
        return true;
    }
    bool is_off = strcmp(value, "off") == 0;
    cli->leader_hints = is_off ? 1 : 0; /* the index into the option's choices: on, off */
    return is_off || strcmp(value, "on") == 0 ||
           cli_usage_error(cli, "HOLDFAST_LEADER_HINTS must be on or off");
}

static bool read_environment(struct cli *cli)
{
    const char *endpoints = getenv("HOLDFAST_ENDPOINTS");
    read_path_variables(cli);
    if (!read_leader_hints(cli)) {
        return false;
    }
    if (cli->endpoints_given || endpoints == NULL || *endpoints == '\0') {
        return true;
    }
    size_t len = strlen(endpoints);
    if (len > MAX_ENDPOINTS_BYTES || !bytes_is_utf8(bytes_of(endpoints, len))) {
        return cli_usage_error(cli, "HOLDFAST_ENDPOINTS is too long, or not valid UTF-8");
    }
    cli->endpoints = endpoints;
    return true;
}

/* Rejects the common options in a line of a batch file. They must be passed to `holdfast batch`
 * itself, and apply to all lines. */
static bool check_batch_line(struct cli *cli)
{
    if (cli->arguments.help || cli->arguments.version || cli->endpoints_given ||
        cli->timeout_given || cli->tls.ca_file != NULL || cli->tls.certificate_file != NULL ||
        cli->tls.key_file != NULL || cli->token_file != NULL || cli->request_id != NULL ||
        cli->output != OUTPUT_TABLE || cli->wide || cli->leader_hints_given) {
        return cli_fail(cli, EXIT_CODE_USAGE,
                        "--endpoints, --leader-hints, --tls-ca, --tls-cert, --tls-key, "
                        "--token-file, --timeout, --request-id, --output, --wide, --help and "
                        "--version are not allowed in a batch file; pass them to holdfast batch");
    }
    return true;
}

/* Returns false if there is nothing more to do: help was printed, or a problem was reported. */
static bool parse(struct cli *cli, int argc, char **argv)
{
    struct error error;
    if (!arguments_parse(cli->syntax, argc, argv, &cli->arguments, &error)) {
        return cli_usage_error(cli, error.text);
    }
    warn_about_options(cli);
    /* A subcommand has a collector only if it runs as a line of a batch file. */
    if (cli->collector != NULL) {
        return check_batch_line(cli);
    }
    if (cli->wide) {
        table_widen();
    }
    if (cli->arguments.help) {
        struct buffer text = {0};
        help_subcommand(cli->syntax, &text);
        fwrite(text.data, 1, text.len, stdout);
        buffer_free(&text);
        return false;
    }
    if (cli->arguments.version) {
        printf("holdfast %s\n", HOLDFAST_VERSION);
        return false;
    }
    return read_environment(cli);
}

/* Parses the operands from index `first` on. Each has a SKU, a quantity and optionally a warehouse,
 * and becomes an element of request.command.lines. */
static bool parse_line_operands(struct cli *cli, int first)
{
    int count = cli->arguments.operand_count - first;
    hf_line *lines = count > 0 ? memory_alloc((size_t)count * sizeof *lines) : NULL;
    request.command.lines = lines;
    for (int i = 0; i < count; i++) {
        struct error error;
        struct line_argument line;
        if (!parse_line(cli->arguments.operands[first + i], &line, &error)) {
            return cli_usage_error(cli, error.text);
        }
        lines[i] = (hf_line){line.sku, 0, line.quantity};
        if (line.warehouse != NULL &&
            !resolve_warehouse(cli, "the warehouse", line.warehouse, 0, &lines[i].warehouse)) {
            return false;
        }
        if (lines[i].warehouse == 0) {
            lines[i].warehouse = lines_warehouse;
        }
        request.command.line_count++;
    }
    return true;
}

static bool resolve_warehouse_options(struct cli *cli)
{
    const struct arguments *arguments = &cli->arguments;
    for (size_t i = 0; i < MAX_WAREHOUSE_OPTIONS && arguments->warehouses[i].option != NULL; i++) {
        const struct command_option *option = arguments->warehouses[i].option;
        char what[64];
        snprintf(what, sizeof what, "--%s", option->name);
        if (!resolve_warehouse(cli, what, arguments->warehouses[i].text, (uint32_t)option->min,
                               option->target)) {
            return false;
        }
    }
    return true;
}

/* Refuses a valid id for a new order or transfer if it has the form of a line, because the user has
 * probably forgotten the id. */
static bool check_new_id(struct cli *cli, const struct subcommand *subcommand)
{
    hf_command_kind kind = subcommand->sends;
    bool is_new = kind == HF_RESERVE || kind == HF_DEDUCT_NOW || kind == HF_SHIP_TRANSFER;
    char copy[LIMIT_ID_BYTES + 1];
    struct line_argument line;
    struct error error;
    snprintf(copy, sizeof copy, "%s", *subcommand->id.target);
    if (!is_new || cli->arguments.are_operands_literal || !parse_line(copy, &line, &error)) {
        return true;
    }
    error_set(&error,
              "\"%s\" looks like a line, but %s must come first. If it is the id, put -- before "
              "it, after all options",
              *subcommand->id.target, subcommand->id.what);
    return cli_usage_error(cli, error.text);
}

static bool validate(struct cli *cli, const struct subcommand *subcommand)
{
    struct error error;
    bool has_id = subcommand->id.target != NULL && cli->arguments.operand_count > 0;
    if (!resolve_warehouse_options(cli)) {
        return false;
    }
    if (!arguments_check_rules(cli->syntax, &error)) {
        return cli_usage_error(cli, error.text);
    }
    if (has_id) {
        *subcommand->id.target = cli->arguments.operands[0];
        if (!check_id(subcommand->id.what, bytes_of_string(*subcommand->id.target), &error)) {
            return cli_usage_error(cli, error.text);
        }
        if (!check_new_id(cli, subcommand)) {
            return false;
        }
    }
    int first_line_operand = has_id ? 1 : 0;
    /* `count submit` applies the lot options itself, once it has its lines and its time zone. */
    bool defers_lots = subcommand->sends == HF_SUBMIT_COUNT;
    return (!subcommand->lines || parse_line_operands(cli, first_line_operand)) &&
           (subcommand->check == NULL || subcommand->check(cli)) &&
           (defers_lots || lot_options_apply(cli));
}

/* ---- running ---- */

/* After a read with --stale or --max-age, prints how old the data may be. */
static void report_age(const struct cli *cli)
{
    const struct reading *reading = &cli->reading;
    if (reading->stale && reading->log_index != 0) {
        stdout_flush();
        cli_note(cli, "as of log index %" PRIu64 ", at most %" PRId64 ".%03d s old",
                 reading->log_index, reading->age_ms / 1000, (int)(reading->age_ms % 1000));
    }
}

static void run(struct invocation *invocation, const struct subcommand *subcommand, int argc,
                char **argv)
{
    struct cli *cli = &invocation->cli;
    request = (hf_request)HF_REQUEST(subcommand->sends);
    if (!parse(cli, argc, argv)) {
        return;
    }
    cli->reading.options.consistency = cli->reading.stale ? HF_STALE : HF_LINEARIZABLE;
    if (invocation->max_age_ms != 0) {
        cli->reading.options.consistency = hf_max_age(invocation->max_age_ms);
        cli->reading.stale = true;
    }
    render_options.age = cli->reading.stale;
    cli->reading.options.min_log_index = (uint64_t)invocation->min_index;
    if (validate(cli, subcommand) && parse_occurred_at(cli, invocation->occurred_at, &request) &&
        (!subcommand->lines || check_unused_warehouse(cli, &request, lines_warehouse)) &&
        (!subcommand->reads || cli_connect(cli))) {
        if (subcommand->run != NULL) {
            subcommand->run(cli);
        } else if (subcommand->list != NULL) {
            listing_print(cli, subcommand->list);
        } else {
            change_run_request(cli, &request);
        }
        if (subcommand->reads && request.command.kind == 0) { /* `settings` also writes */
            warn_about_unknown_names(cli);
        }
        report_age(cli);
    }
    free((void *)request.command.lines);
    /* Clear the pointer to prevent a double free. `holdfast batch` runs within this function, and
     * calls it again for each command of the batch. The inner and outer calls share the global
     * `request`. */
    request.command.lines = NULL;
}

/* Runs one line of a batch, and then restores the options' defaults, because a later line may run
 * the same subcommand. */
static void run_batch_line(struct invocation *invocation, const struct subcommand *subcommand,
                           int argc, char **argv)
{
    int64_t defaults[MAX_OPTIONS]; /* raw copies; no option's value is larger than an int64_t */
    const struct command_option *options = invocation->options;
    size_t count = 0;
    for (; options[count].kind != OPTION_END; count++) {
        memcpy(&defaults[count], options[count].target, option_size(&options[count]));
    }
    run(invocation, subcommand, argc, argv);
    for (size_t i = 0; i < count; i++) {
        memcpy(options[i].target, &defaults[i], option_size(&options[i]));
        if (options[i].given != NULL) {
            *options[i].given = false;
        }
    }
}

enum exit_code subcommand_run(const struct subcommand *subcommand, int argc, char **argv,
                              const struct collector *collector)
{
    struct invocation invocation;
    invocation_init(&invocation, subcommand);
    invocation.cli.collector = collector;
    if (collector == NULL) {
        run(&invocation, subcommand, argc, argv);
        kept_texts_free();
        return cli_end(&invocation.cli);
    }
    if (subcommand->sends != 0) {
        run_batch_line(&invocation, subcommand, argc, argv);
    } else {
        cli_fail(&invocation.cli, EXIT_CODE_USAGE, "%s cannot be used in a batch",
                 subcommand->name);
    }
    return invocation.cli.exit_code;
}
