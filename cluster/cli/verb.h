/*
 * verb.h - a running subcommand: its global options, a client that is opened when it is needed, its
 * messages and its exit code. subcommand.h describes how one is declared.
 *
 * Results go to stdout, everything else to stderr.
 */
#ifndef CLUSTER_VERB_H
#define CLUSTER_VERB_H

#include <holdfast/holdfast.h>

#include "arguments.h"
#include "base/limits.h"
#include "base/srv.h"
#include "exit_code.h"
#include "output/json.h"
#include "output/progress.h"

enum output_form { OUTPUT_TABLE, OUTPUT_JSON };

/* "host:port,host:port", each for itself. */
struct endpoints {
    const char *each[LIMIT_CLIENT_GIVEN_ENDPOINTS];
    size_t count;
    char *text; /* private */
};
void endpoints_free(struct endpoints *endpoints);

/* How fresh a subcommand's reads must be, and how old the replies were. */
struct reading {
    hf_call_options options; /* for the next read */
    bool stale;
    uint64_t log_index; /* of the last reply */
    int64_t age_ms;     /* of the oldest */
};

/* Receives the request of a line of `holdfast batch`, which is not sent. The request's arrays are
 * valid only during the call; its strings are those of argv. */
struct collector {
    void (*take)(void *user, const hf_request *request);
    void *user;
    const char *where; /* the prefix of messages */
    struct verb *verb; /* of the batch, which has the connection */
};

struct verb {
    const struct command_syntax *syntax;
    const struct collector *collector; /* NULL unless this is a line of a batch */
    struct reading reading;
    struct arguments arguments;
    const char *endpoints;
    struct srv_endpoints found; /* `endpoints` once the DNS was asked for them */
    int64_t timeout_ms;
    bool timeout_given;
    bool endpoints_given;
    int leader_hints; /* 0: on, 1: off */
    bool leader_hints_given;
    hf_tls tls;              /* all NULL: plain */
    bool token_given;        /* by --token-file */
    const char *token_file;  /* NULL: HOLDFAST_TOKEN says who it is, or nobody does */
    bool token_is_malformed; /* it is sent all the same: an admin token may have any form */
    const char *request_id;  /* NULL: none given */
    int output;              /* enum output_form */
    bool wide;               /* tables have all their columns */
    hf_client *client;       /* after verb_connect */
    struct ticker waiting;
    bool told_waiting; /* that nobody listens */
    enum exit_code exit_code;
};

/* Somebody sits at a terminal and reads the answer: what looks like a slip may be refused, with the
 * words that do it all the same. A program or a script gets what it asked for. */
bool verb_is_watched(const struct verb *verb);

/* Opens the client, if that is still to be done. False: said, exit code set. */
bool verb_open(struct verb *verb);
/* The same for a verb that needs an answer from any of its endpoints. Somebody at a terminal who
 * gave no --timeout is told where nobody listens at any of them, and soon. */
bool verb_connect(struct verb *verb);

/* The endpoints, each for itself, of a verb that asks every one. False: said, exit code set. */
bool verb_split_endpoints(struct verb *verb, struct endpoints *endpoints);

/* Makes a call that waits for the cluster, and returns its verdict. Meanwhile a terminal shows the
 * elapsed time, and one warning is logged if no node listens. */
#define VERB_CALL(verb, call) (verb_wait(verb), verb_waited((verb), (call)))
void verb_wait(struct verb *verb);
hf_verdict verb_waited(struct verb *verb, hf_verdict verdict);
/* Records a reply, so that the next read is not older and --stale can report the age. */
void verb_note_reply(struct verb *verb, uint64_t log_index, int64_t age_ms);
/* At the very end: where Ctrl-C cut a wait short, the program ends by that signal. */
void verb_end_if_interrupted(void);

/* "holdfast stock set: text" on stderr; the exit code becomes `code`. Returns false. */
bool verb_fail(struct verb *verb, enum exit_code code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The same line for something that is no failure: the exit code stays. */
void verb_note(const struct verb *verb, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* As verb_fail with EXIT_CODE_USAGE, and the usage line below. */
bool verb_misused(struct verb *verb, const char *text);

/* The library's messages go from the general to the cause, after colons: the cause, without the
 * bracket that may close after it. Its length. */
int verb_cause_of(const char *message, const char **cause);

/* Says why there is no answer, for a verdict below zero, and sets the exit code. `result` may be
 * NULL where the call has no identity (reads). */
void verb_fail_unanswered(struct verb *verb, hf_verdict verdict, const char *message,
                          const hf_result *result);

/* One node was asked, and gave no answer: says why, and `more`, and remembers how bad that is,
 * wrong usage before unreached. */
void verb_fail_node(struct verb *verb, const char *node, hf_verdict verdict, const char *message,
                    const char *more);
/* After a verb_fail_node for each endpoint: what to do about it. Returns false. */
bool verb_fail_all_nodes(struct verb *verb, const struct endpoints *endpoints);

/* What a verdict means to the shell. */
enum exit_code exit_code_of(hf_verdict verdict);

/* Writes one line to stdout and empties the buffer. */
void verb_print_line(struct buffer *line);

/* Prints one line of JSON, which render(json, ...) writes. */
#define PRINT_JSON(render, ...) (render(json_line_begin(), __VA_ARGS__), json_line_end())
struct json *json_line_begin(void);
void json_line_end(void);

/* Closes the client, which ends its thread and its callbacks. */
void verb_disconnect(struct verb *verb);
/* Closes the client, sees that stdout took everything, returns the exit code. */
int verb_end(struct verb *verb);
/* Before something is said on stderr about the answer, where both may be one terminal. */
void stdout_flush(void);
/* Sees that stdout took everything: `code`, or EXIT_CODE_USAGE after saying why not. A reader that
 * has closed the pipe had seen enough, and that is no failure. `name`: the verb's, or "". */
enum exit_code stdout_end(const char *name, enum exit_code code);

/* Monotonic, in nanoseconds. */
uint64_t clock_now_ns(void);
/* This machine's wall clock, as points in time are told. */
int64_t clock_wall_ms(void);

#endif
