/*
 * cli.c - a subcommand's messages on stderr, its output on stdout, and its exit code.
 * cli_client.c handles the connection to the cluster.
 *
 * A failed write to stdout, such as on a full disk, has the same exit code as a usage error (2).
 */
#include "cli.h"

#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "base/limits.h"
#include "help.h"
#include "output/table.h"

static void print_buffer(FILE *out, struct buffer *text)
{
    fwrite(text->data, 1, text->len, out);
    buffer_free(text);
}

void cli_record_reply(struct cli *cli, uint64_t log_index, int64_t age_ms)
{
    struct reading *reading = &cli->reading;
    reading->log_index = log_index;
    if (age_ms > reading->age_ms) {
        reading->age_ms = age_ms;
    }
    /* Later reads must not return older data than this reply. */
    if (log_index > reading->options.min_log_index) {
        reading->options.min_log_index = log_index;
    }
}

bool cli_is_interactive(const struct cli *cli)
{
    return cli->collector == NULL && cli->output == OUTPUT_TABLE && isatty(STDIN_FILENO) == 1 &&
           isatty(STDOUT_FILENO) == 1 && isatty(STDERR_FILENO) == 1;
}

/* Prints a message to stderr, or appends it to cli->messages if that is set. On stderr, the prefix
 * is the subcommand's name, or the position in the batch file if the subcommand runs in a batch. */
static void print_message(const struct cli *cli, const char *format, va_list arguments)
{
    struct buffer line = {0};
    char text[2048];
    vsnprintf(text, sizeof text, format, arguments);
    if (cli->transcript != nullptr) {
        buffer_append(cli->transcript, text, strlen(text) + 1);
    }
    if (cli->messages != NULL) {
        append_printable(cli->messages, bytes_of_string(text));
        buffer_append(cli->messages, "\n", 1);
        return;
    }
    if (cli->collector != NULL) {
        buffer_printf(&line, "%s: ", cli->collector->where);
    } else {
        buffer_printf(&line, "holdfast %s: ", cli->syntax->name);
    }
    append_printable(&line, bytes_of_string(text));
    buffer_append(&line, "\n", 1);
    print_buffer(stderr, &line);
}

bool cli_fail(struct cli *cli, enum exit_code code, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    print_message(cli, format, arguments);
    va_end(arguments);
    cli->exit_code = code;
    return false;
}

void cli_note(const struct cli *cli, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    print_message(cli, format, arguments);
    va_end(arguments);
}

bool cli_usage_error(struct cli *cli, const char *text)
{
    struct buffer usage = {0};
    cli_fail(cli, EXIT_CODE_USAGE, "%s", text);
    help_usage(cli->syntax, &usage);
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

void cli_print_line(struct buffer *line)
{
    buffer_append(line, "\n", 1);
    if (fwrite(line->data, 1, line->len, stdout) != line->len) {
        stdout_flush(); /* records errno, which stdout_end reports */
    }
    buffer_clear(line);
}

static struct buffer json_line;

struct json *json_line_begin(void)
{
    static struct json json;
    json = json_into(&json_line);
    return &json;
}

void json_line_end(void)
{
    cli_print_line(&json_line);
}

/* Returns true if stdout is a pipe or socket whose other end has been closed. */
static bool reader_is_gone(void)
{
    struct pollfd out = {.fd = STDOUT_FILENO, .events = POLLOUT};
    return poll(&out, 1, 0) == 1 && (out.revents & (POLLERR | POLLHUP)) != 0;
}

/* The errno of the first write that failed. */
static int write_failure;

void stdout_flush(void)
{
    /* stdio also writes on its own whenever its buffer is full. ferror detects a failure of such an
     * earlier write. In that case, errno is assumed to be unchanged since the failure. */
    if ((fflush(stdout) != 0 || ferror(stdout) != 0) && write_failure == 0) {
        write_failure = errno;
    }
}

enum exit_code stdout_end(const char *name, enum exit_code code)
{
    stdout_flush();
    /* A reader that stops early, such as `head`, is not an error. */
    if (!ferror(stdout) || reader_is_gone()) {
        return code;
    }
    fprintf(stderr, "holdfast%s%s: cannot write the output: %s\n", *name != '\0' ? " " : "", name,
            write_failure != 0 ? strerror(write_failure) : "write error on standard output");
    return EXIT_CODE_USAGE;
}

void cli_disconnect(struct cli *cli)
{
    hf_client_close(cli->client);
    cli->client = NULL;
}

int cli_end(struct cli *cli)
{
    cli_disconnect(cli);
    cli->exit_code = stdout_end(cli->syntax->name, cli->exit_code);
    cli_end_if_interrupted();
    return cli->exit_code;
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
