/*
 * verb.c - the frame around every verb: common options, words on stderr, the answer on stdout, the
 * exit code. What it has to do with the cluster stands in verb_client.c.
 *
 * What can fail: the usage, and stdout, which may be a full disk (exit 2 both).
 */
#include "verb.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "base/limits.h"
#include "help.h"
#include "output/table.h"

#define MAX_ENDPOINTS_BYTES 16384

static const char *const output_names[] = {"table", "json", NULL};
static const char *const on_off[] = {"on", "off", NULL};

static void fill_common_options(struct verb *verb)
{
    const struct command_option common[COMMON_OPTIONS] = {
        {.kind = OPTION_TEXT,
         .name = "endpoints",
         .target = &verb->endpoints,
         .given = &verb->endpoints_given,
         .value_name = "HOST:PORT,...",
         .max = MAX_ENDPOINTS_BYTES,
         .help = "Addresses of one or more nodes; also set by $HOLDFAST_ENDPOINTS"},
        {.kind = OPTION_CHOICE,
         .name = "leader-hints",
         .target = &verb->leader_hints,
         .given = &verb->leader_hints_given,
         .value_name = "on|off",
         .choices = on_off,
         .help = "Follow a node's hint to the leader's address; also set by "
                 "$HOLDFAST_LEADER_HINTS"},
        {.kind = OPTION_TEXT,
         .name = "tls-ca",
         .target = &verb->tls.ca_file,
         .value_name = "FILE",
         .max = PATH_MAX,
         .help = "Use TLS and verify nodes against this CA certificate, or \"system\" for the "
                 "system trust store; also set by $HOLDFAST_TLS_CA"},
        {.kind = OPTION_TEXT,
         .name = "tls-cert",
         .target = &verb->tls.certificate_file,
         .value_name = "FILE",
         .max = PATH_MAX,
         .help = "Client certificate for mutual TLS; also set by $HOLDFAST_TLS_CERT"},
        {.kind = OPTION_TEXT,
         .name = "tls-key",
         .target = &verb->tls.key_file,
         .value_name = "FILE",
         .max = PATH_MAX,
         .help = "Private key of the client certificate; also set by $HOLDFAST_TLS_KEY"},
        {.kind = OPTION_TEXT,
         .name = "token-file",
         .target = &verb->token_file,
         .given = &verb->token_given,
         .value_name = "FILE",
         .max = PATH_MAX,
         .help = "File containing the access token (default: the token in $HOLDFAST_TOKEN if set, "
                 "otherwise the file $HOLDFAST_TOKEN_FILE)"},
        {.kind = OPTION_TIME,
         .name = "timeout",
         .target = &verb->timeout_ms,
         .given = &verb->timeout_given,
         .value_name = "TIME",
         .min = 1,
         .max = LIMIT_DEADLINE_MS,
         .help = "Time limit including retries, such as 500ms, 10s, 2m"},
        {.kind = OPTION_TEXT,
         .name = "request-id",
         .target = &verb->request_id,
         .value_name = "ID",
         .max = LIMIT_ID_BYTES,
         .help = "Idempotency key: a retry with the same id is applied only once"},
        {.kind = OPTION_CHOICE,
         .name = "output",
         .letter = 'o',
         .target = &verb->output,
         .value_name = "table|json",
         .choices = output_names,
         .help = "Output format"},
        {.kind = OPTION_FLAG,
         .name = "wide",
         .target = &verb->wide,
         .help = "Show all table columns and do not wrap rows"},
        {.kind = OPTION_END},
    };
    memcpy(verb->common, common, sizeof common);
}

/* What was not given stands there, or nowhere. */
static void read_files(struct verb *verb)
{
    const struct {
        const char **file;
        const char *variable;
    } files[] = {
        {&verb->tls.ca_file, "HOLDFAST_TLS_CA"},
        {&verb->tls.certificate_file, "HOLDFAST_TLS_CERT"},
        {&verb->tls.key_file, "HOLDFAST_TLS_KEY"},
        {&verb->token_file, "HOLDFAST_TOKEN_FILE"},
    };
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        const char *value = getenv(files[i].variable);
        if (*files[i].file == NULL && value != NULL && *value != '\0') {
            *files[i].file = value;
        }
    }
}

static bool read_leader_hints(struct verb *verb)
{
    const char *value = getenv("HOLDFAST_LEADER_HINTS");
    if (verb->leader_hints_given || value == NULL || *value == '\0') {
        return true;
    }
    verb->leader_hints = strcmp(value, "off") == 0;
    return verb->leader_hints != 0 || strcmp(value, "on") == 0 ||
           verb_misused(verb, "HOLDFAST_LEADER_HINTS must be on or off");
}

static bool read_environment(struct verb *verb)
{
    const char *endpoints = getenv("HOLDFAST_ENDPOINTS");
    read_files(verb);
    if (!read_leader_hints(verb)) {
        return false;
    }
    if (verb->endpoints_given || endpoints == NULL || *endpoints == '\0') {
        return true;
    }
    size_t len = strlen(endpoints);
    if (len > MAX_ENDPOINTS_BYTES || !bytes_is_utf8(bytes_of(endpoints, len))) {
        return verb_misused(verb, "HOLDFAST_ENDPOINTS is too long, or not valid UTF-8");
    }
    verb->endpoints = endpoints;
    return true;
}

static void print_buffer(FILE *out, struct buffer *text)
{
    fwrite(text->data, 1, text->len, out);
    buffer_free(text);
}

/* What verb_describe is about; else all zero. */
static struct {
    syntax_teller tell;
    void *user;
} describing;

void verb_describe(int (*run)(int argc, char **argv), syntax_teller tell, void *user)
{
    char *no_arguments[] = {NULL};
    describing.tell = tell;
    describing.user = user;
    run(0, no_arguments);
    describing.tell = NULL;
}

/* What verb_collect is about; else all zero. */
static struct {
    request_taker take;
    void *user;
    const char *where;
} collecting;

enum exit_code verb_collect(int (*run)(int argc, char **argv), int argc, char **argv,
                            const char *where, request_taker take, void *user)
{
    collecting.take = take;
    collecting.user = user;
    collecting.where = where;
    int code = run(argc, argv);
    collecting.take = NULL;
    return (enum exit_code)code;
}

bool verb_collected(const hf_request *request)
{
    if (collecting.take != NULL) {
        collecting.take(collecting.user, request);
    }
    return collecting.take != NULL;
}

bool verb_is_collecting(void)
{
    return collecting.take != NULL;
}

/* Only those of one command take what every command may say of itself (change.h). */
static bool sends_a_command(const struct command_syntax *syntax)
{
    for (const struct command_option *option = syntax->options;
         option != NULL && option->kind != OPTION_END; option++) {
        if (strcmp(option->name, "trace-id") == 0) {
            return true;
        }
    }
    return false;
}

/* How the call is made, and how it is shown, is the same for all that is collected. */
static bool begin_collected(struct verb *verb)
{
    if (verb->arguments.help || verb->arguments.version || verb->endpoints_given ||
        verb->timeout_given || verb->tls.ca_file != NULL || verb->tls.certificate_file != NULL ||
        verb->tls.key_file != NULL || verb->token_file != NULL || verb->request_id != NULL ||
        verb->output != OUTPUT_TABLE || verb->wide || verb->leader_hints_given) {
        return verb_fail(verb, EXIT_CODE_USAGE,
                         "--endpoints, --leader-hints, --tls-ca, --tls-cert, --tls-key, "
                         "--token-file, --timeout, --request-id, --output, --wide, --help and "
                         "--version are not allowed in a batch file; pass them to holdfast batch");
    }
    return true;
}

bool verb_begin(struct verb *verb, struct command_syntax *syntax, int argc, char **argv)
{
    struct error error;
    struct buffer text = {0};
    fill_common_options(verb);
    syntax->common = verb->common;
    verb->syntax = syntax;
    verb->endpoints = DEFAULT_CLIENT_ADDRESS;
    verb->timeout_ms = verb->timeout_ms != 0 ? verb->timeout_ms : DEFAULT_DEADLINE_MS;
    if (describing.tell != NULL) {
        describing.tell(describing.user, syntax);
        return false;
    }
    if (collecting.take != NULL && !sends_a_command(syntax)) {
        return verb_fail(verb, EXIT_CODE_USAGE, "%s cannot be used in a batch", syntax->verb);
    }
    if (!arguments_parse(syntax, argc, argv, &verb->arguments, &error)) {
        return verb_misused(verb, error.text);
    }
    if (collecting.take != NULL) {
        return begin_collected(verb);
    }
    if (verb->wide) {
        table_widen();
    }
    if (verb->arguments.help) {
        help_verb(syntax, &text);
        print_buffer(stdout, &text);
    } else if (verb->arguments.version) {
        printf("holdfast %s\n", HOLDFAST_VERSION);
    } else {
        return read_environment(verb);
    }
    verb_end(verb);
    return false;
}

bool verb_is_watched(const struct verb *verb)
{
    return collecting.take == NULL && verb->output == OUTPUT_TABLE && isatty(STDIN_FILENO) == 1 &&
           isatty(STDOUT_FILENO) == 1 && isatty(STDERR_FILENO) == 1;
}

static void say(const struct verb *verb, const char *format, va_list arguments)
{
    struct buffer line = {0};
    char text[2048];
    vsnprintf(text, sizeof text, format, arguments);
    if (collecting.take != NULL) {
        buffer_printf(&line, "%s: ", collecting.where);
    } else {
        buffer_printf(&line, "holdfast %s: ", verb->syntax->verb);
    }
    append_printable(&line, bytes_of_string(text));
    buffer_append(&line, "\n", 1);
    print_buffer(stderr, &line);
}

bool verb_fail(struct verb *verb, enum exit_code code, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    say(verb, format, arguments);
    va_end(arguments);
    verb->exit_code = code;
    return false;
}

void verb_note(const struct verb *verb, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    say(verb, format, arguments);
    va_end(arguments);
}

bool verb_misused(struct verb *verb, const char *text)
{
    struct buffer usage = {0};
    verb_fail(verb, EXIT_CODE_USAGE, "%s", text);
    help_usage(verb->syntax, &usage);
    print_buffer(stderr, &usage);
    return false;
}

enum exit_code exit_code_of(hf_verdict verdict)
{
    switch (verdict) {
    case HF_OK:
        return EXIT_CODE_DONE;
    case HF_INVALID_ARGUMENT:
        return EXIT_CODE_USAGE;
    case HF_UNREACHABLE:
    case HF_OVERLOADED:
    case HF_DENIED:
    case HF_UNSUPPORTED:
        return EXIT_CODE_UNREACHED;
    case HF_OUTCOME_UNKNOWN:
    case HF_CLOSED:
        return EXIT_CODE_OUTCOME_UNKNOWN;
    default:
        return EXIT_CODE_REFUSED;
    }
}

void verb_print_line(struct buffer *line)
{
    buffer_append(line, "\n", 1);
    if (fwrite(line->data, 1, line->len, stdout) != line->len) {
        stdout_flush();
    }
    buffer_clear(line);
}

/* A pipe or socket whose other end is closed. */
static bool reader_is_gone(void)
{
    struct pollfd out = {.fd = STDOUT_FILENO, .events = POLLOUT};
    return poll(&out, 1, 0) == 1 && (out.revents & (POLLERR | POLLHUP)) != 0;
}

/* The errno of the first write that failed. */
static int write_failure;

void stdout_flush(void)
{
    /* It may have failed before this, when the stream's buffer was full; errno is still its. */
    if ((fflush(stdout) != 0 || ferror(stdout) != 0) && write_failure == 0) {
        write_failure = errno;
    }
}

enum exit_code stdout_end(const char *name, enum exit_code code)
{
    stdout_flush();
    if (!ferror(stdout) || reader_is_gone()) {
        return code;
    }
    fprintf(stderr, "holdfast%s%s: cannot write the output: %s\n", *name != '\0' ? " " : "", name,
            write_failure != 0 ? strerror(write_failure) : "write error on standard output");
    return EXIT_CODE_USAGE;
}

int verb_end(struct verb *verb)
{
    if (collecting.take != NULL) {
        return verb->exit_code;
    }
    hf_client_close(verb->client);
    verb->client = NULL;
    verb->exit_code = stdout_end(verb->syntax->verb, verb->exit_code);
    verb_end_if_interrupted();
    return verb->exit_code;
}

uint64_t clock_now_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * UINT64_C(1000000000) + (uint64_t)now.tv_nsec;
}

int64_t clock_wall_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}
