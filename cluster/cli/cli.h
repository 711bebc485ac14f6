/*
 * cli.h - the state of a running subcommand: its global options, its client (opened on demand),
 * its messages and its exit code. subcommand.h describes how a subcommand is declared.
 *
 * Results go to stdout, and all other output goes to stderr.
 */
#ifndef CLUSTER_CLI_H
#define CLUSTER_CLI_H

#include <holdfast/holdfast.h>

#include "arguments.h"
#include "base/limits.h"
#include "base/srv.h"
#include "exit_code.h"
#include "output/json.h"
#include "output/progress.h"

enum output_form { OUTPUT_TABLE, OUTPUT_JSON };

/* The list "host:port,host:port", split into single endpoints. */
struct endpoints {
    const char *each[LIMIT_CLIENT_GIVEN_ENDPOINTS];
    size_t count;
    char *text; /* private */
};
void endpoints_free(struct endpoints *endpoints);

/* The consistency that a subcommand requires of its reads, and the age of the replies so far. */
struct reading {
    hf_call_options options; /* for the next read */
    bool stale;
    uint64_t log_index; /* the log index of the last reply */
    int64_t age_ms;     /* the age of the oldest reply */
    bool has_rows;      /* true once a reply was anything but an empty page (see unknown_names.h) */
};

/* `holdfast batch` runs one subcommand for each line of its input. Such a subcommand does not send
 * its request, but passes it to the collector's `take`. The request's arrays are valid only during
 * that call. Its strings point into the line's argv. `objection` is that of checks/review.h. */
struct collector {
    void (*take)(void *user, const hf_request *request, const char *objection);
    void *user;
    const char *where;         /* identifies the input line; printed before each message about it */
    struct cli *cli;           /* the batch subcommand, which owns the connection */
    const hf_request *earlier; /* the requests of the lines above; valid until `take` is called */
    size_t earlier_count;
};

struct cli {
    const struct command_syntax *syntax;
    const struct collector *collector; /* NULL unless this is a line of a batch */
    struct buffer *messages;   /* if set, collects errors and notes as lines, in place of stderr */
    struct buffer *transcript; /* if set, gets a copy of each message, which ends with a NUL */
    struct reading reading;
    struct arguments arguments;
    const char *endpoints;
    struct srv_endpoints found; /* the result of the DNS SRV lookup of `endpoints`, if any */
    int64_t timeout_ms;
    bool timeout_given;
    bool endpoints_given;
    int leader_hints; /* 0: on, 1: off */
    bool leader_hints_given;
    hf_tls tls;             /* all NULL for a plaintext connection */
    bool token_given;       /* true if --token-file was given */
    const char *token_file; /* if NULL, the token comes from HOLDFAST_TOKEN, or there is none */
    /* True if the token is not in a standard format. The token is still sent, because an admin
     * token may have any format. */
    bool token_is_malformed;
    const char *request_id;      /* NULL if none was given */
    int output;                  /* enum output_form */
    bool wide;                   /* true if tables show all their columns */
    hf_client *client;           /* NULL until the client is opened */
    struct ticker waiting;       /* shows the elapsed time during a call */
    bool has_warned_unreachable; /* true after the warning that no node is reachable */
    enum exit_code exit_code;
};

/* Returns true if the subcommand runs interactively: on a terminal, with table output, and not in a
 * batch. An interactive subcommand may reject a likely mistake and explain how to force it. Scripts
 * are exempt from such checks. */
bool cli_is_interactive(const struct cli *cli);

/* Opens the client unless it is already open. On failure, reports the error, sets the exit code and
 * returns false. */
bool cli_open(struct cli *cli);
/* Like cli_open, for a subcommand that needs an answer from any one endpoint. In interactive use
 * without --timeout, fails after a few seconds if nothing listens at any endpoint. */
bool cli_connect(struct cli *cli);

/* Splits the endpoints, for a subcommand that queries each node. On failure, reports the error,
 * sets the exit code and returns false. */
bool cli_split_endpoints(struct cli *cli, struct endpoints *endpoints);

/* Makes a blocking call to the cluster, and returns its verdict. During the call, a terminal shows
 * the elapsed time, and one warning is printed if no node is reachable. */
#define CLI_CALL(cli, call) (cli_call_begin(cli), cli_call_end((cli), (call)))
void cli_call_begin(struct cli *cli);
hf_verdict cli_call_end(struct cli *cli, hf_verdict verdict);
/* Records a reply's log index and age, so that the next read cannot return older data and --stale
 * can report the age. */
void cli_record_reply(struct cli *cli, uint64_t log_index, int64_t age_ms);
/* Terminates the program with SIGINT if Ctrl-C interrupted a call. Call this after all cleanup. */
void cli_end_if_interrupted(void);

/* Prints an error such as "holdfast stock set: text" to stderr, and sets the exit code to `code`.
 * Returns false. */
bool cli_fail(struct cli *cli, enum exit_code code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Prints a message like cli_fail, but does not change the exit code. */
void cli_note(const struct cli *cli, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Like cli_fail with EXIT_CODE_USAGE, but also prints the usage line. */
bool cli_usage_error(struct cli *cli, const char *text);

/* Finds the root cause in an error message of the client library, such as "connection refused" in
 * "... (attempt 3, db1:7070: connection refused)". The cause follows the last ": ", and ends before
 * any closing parenthesis. Points *cause at it, and returns its length. */
int cli_error_cause(const char *message, const char **cause);

/* Reports a failed call (a negative verdict), and sets the exit code. `result` may be NULL if the
 * call has no request id, as with reads. */
void cli_fail_call(struct cli *cli, hf_verdict verdict, const char *message,
                   const hf_result *result);

/* Reports that a call to one node failed, and appends `more` to the message. Sets the exit code to
 * EXIT_CODE_USAGE or EXIT_CODE_UNREACHED. An earlier EXIT_CODE_USAGE takes precedence. */
void cli_fail_node(struct cli *cli, const char *node, hf_verdict verdict, const char *message,
                   const char *more);
/* Prints advice after cli_fail_node has been called for every endpoint. Returns false. */
bool cli_fail_all_nodes(struct cli *cli, const struct endpoints *endpoints);

/* Returns the exit code for a verdict. */
enum exit_code exit_code_of(hf_verdict verdict);

/* Writes one line to stdout and empties the buffer. */
void cli_print_line(struct buffer *line);

/* Prints one line of JSON, which render(json, ...) writes. */
#define PRINT_JSON(render, ...) (render(json_line_begin(), __VA_ARGS__), json_line_end())
struct json *json_line_begin(void);
void json_line_end(void);

/* Closes the client, which ends its thread and its callbacks. */
void cli_disconnect(struct cli *cli);
/* Closes the client, checks that all output was written, and returns the exit code. */
int cli_end(struct cli *cli);
/* Flushes stdout. Call this before printing a note about the result to stderr, so that both appear
 * in order on a terminal. */
void stdout_flush(void);
/* Flushes stdout, and returns `code` if all output was written. Otherwise reports the error and
 * returns EXIT_CODE_USAGE. A pipe that the reader has closed is not an error. `name` is the
 * subcommand's name, or "". */
enum exit_code stdout_end(const char *name, enum exit_code code);

/* Returns the monotonic time in nanoseconds. */
uint64_t clock_now_ns(void);
/* Returns the wall-clock time in milliseconds since the Unix epoch. */
int64_t clock_wall_ms(void);

#endif
