/*
 * verb.h - what every verb of `holdfast` has in common: the options --endpoints, --tls-ca,
 * --tls-cert, --tls-key, --timeout, --request-id, -o, --wide, --help and --version, a client that
 * is opened when it is needed, and the way from a verdict to an exit code.
 *
 * A verb is a function that takes argv after its name and returns an exit code:
 *
 *     struct verb verb = {0};
 *     if (!verb_begin(&verb, &syntax, argc, argv)) {
 *         return verb.exit_code;
 *     }
 *     ...
 *     return verb_end(&verb);
 *
 * Answers go to stdout, everything else to stderr.
 */
#ifndef CLUSTER_VERB_H
#define CLUSTER_VERB_H

#include <holdfast/holdfast.h>

#include "arguments.h"
#include "base/limits.h"
#include "base/srv.h"
#include "exit_code.h"
#include "output/progress.h"

enum output_form { OUTPUT_TABLE, OUTPUT_JSON };

#define COMMON_OPTIONS 11

/* "host:port,host:port", each for itself. */
struct endpoints {
    const char *each[LIMIT_CLIENT_GIVEN_ENDPOINTS];
    size_t count;
    char *text; /* private */
};
void endpoints_free(struct endpoints *endpoints);

struct verb {
    const struct command_syntax *syntax;
    struct command_option common[COMMON_OPTIONS];
    struct arguments arguments;
    const char *endpoints;
    struct srv_endpoints found; /* `endpoints` once the DNS was asked for them */
    int64_t timeout_ms;         /* set before verb_begin: the verb's default; 0: 10 s */
    bool timeout_given;
    bool endpoints_given;
    int leader_hints; /* 0: on, 1: off */
    bool leader_hints_given;
    hf_tls tls;             /* all NULL: plain */
    bool token_given;       /* by --token-file */
    const char *token_file; /* NULL: HOLDFAST_TOKEN says who it is, or nobody does */
    const char *request_id; /* NULL: none given */
    int output;             /* enum output_form */
    bool wide;              /* tables have all their columns */
    hf_client *client;      /* after verb_connect */
    struct ticker waiting;
    bool told_waiting; /* that nobody listens */
    enum exit_code exit_code;
};

/* Parses the command line; syntax->common need not be set. False: the verb is over (help was
 * printed, or the usage is wrong and has been said), return verb->exit_code. */
bool verb_begin(struct verb *verb, struct command_syntax *syntax, int argc, char **argv);

/* Has a verb tell its syntax instead of doing anything: `tell` is called once, and what it is given
 * is gone when this returns. */
typedef void (*syntax_teller)(void *user, const struct command_syntax *syntax);
void verb_describe(int (*run)(int argc, char **argv), syntax_teller tell, void *user);

/* Has a verb hand over the command that it would send, and do nothing else; a verb that is none of
 * one command is refused. The request's arrays end with the call, its strings are those of argv.
 * What the verb has to say begins with `where`. EXIT_CODE_DONE: the command was taken. */
typedef void (*request_taker)(void *user, const hf_request *request);
enum exit_code verb_collect(int (*run)(int argc, char **argv), int argc, char **argv,
                            const char *where, request_taker take, void *user);
/* True: it was handed over, and is not to be sent. */
bool verb_collected(const hf_request *request);
/* It is to be handed over, and the cluster can't be asked about it. */
bool verb_is_collecting(void);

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

/* Around each call that waits for the cluster: a terminal shows for how long, and for whom; a log
 * is told once where nobody listens.
 *
 *     verb_wait(verb);
 *     hf_verdict verdict = verb_waited(verb, hf_...(verb->client, ...));
 */
void verb_wait(struct verb *verb);
hf_verdict verb_waited(struct verb *verb, hf_verdict verdict);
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

/* The verbs, each in the file of its noun. */
int verb_stock_set(int argc, char **argv);
int verb_stock_adjust(int argc, char **argv);
int verb_stock_policy(int argc, char **argv);
int verb_stock_transfer(int argc, char **argv);
int verb_stock_waiting(int argc, char **argv);
int verb_stock_approve(int argc, char **argv);
int verb_stock_reject(int argc, char **argv);
int verb_stock_retire(int argc, char **argv);
int verb_stock_get(int argc, char **argv);
int verb_stock_list(int argc, char **argv);
int verb_stock_promise(int argc, char **argv);
int verb_stock_check(int argc, char **argv);
int verb_stock_history(int argc, char **argv);
int verb_stock_movements(int argc, char **argv);
int verb_order_reserve(int argc, char **argv);
int verb_order_deduct(int argc, char **argv);
int verb_order_release(int argc, char **argv);
int verb_order_sell(int argc, char **argv);
int verb_order_cancel(int argc, char **argv);
int verb_order_extend(int argc, char **argv);
int verb_order_return(int argc, char **argv);
int verb_order_list(int argc, char **argv);
int verb_order_get(int argc, char **argv);
int verb_order_history(int argc, char **argv);
int verb_transfer_ship(int argc, char **argv);
int verb_transfer_receive(int argc, char **argv);
int verb_transfer_cancel(int argc, char **argv);
int verb_transfer_list(int argc, char **argv);
int verb_count_open(int argc, char **argv);
int verb_count_submit(int argc, char **argv);
int verb_count_show(int argc, char **argv);
int verb_count_post(int argc, char **argv);
int verb_count_cancel(int argc, char **argv);
int verb_count_list(int argc, char **argv);
int verb_warehouse_put(int argc, char **argv);
int verb_warehouse_list(int argc, char **argv);
int verb_cluster_prepare(int argc, char **argv);
int verb_cluster_init(int argc, char **argv);
int verb_cluster_replace(int argc, char **argv);
int verb_cluster_status(int argc, char **argv);
int verb_cluster_verify(int argc, char **argv);
int verb_cluster_add(int argc, char **argv);
int verb_cluster_promote(int argc, char **argv);
int verb_cluster_remove(int argc, char **argv);
int verb_cluster_transfer_leader(int argc, char **argv);
int verb_cluster_snapshot(int argc, char **argv);
int verb_cluster_upgrade(int argc, char **argv);
int verb_cert_ca(int argc, char **argv);
int verb_cert_node(int argc, char **argv);
int verb_cert_gateway(int argc, char **argv);
int verb_cert_client(int argc, char **argv);
int verb_user_set(int argc, char **argv);
int verb_user_remove(int argc, char **argv);
int verb_user_list(int argc, char **argv);
int verb_user_token_add(int argc, char **argv);
int verb_user_token_remove(int argc, char **argv);
int verb_settings(int argc, char **argv);
int verb_watch(int argc, char **argv);
int verb_backup(int argc, char **argv);
int verb_playground(int argc, char **argv);
int verb_batch(int argc, char **argv);
int verb_import(int argc, char **argv);
int verb_export_stock(int argc, char **argv);
int verb_export_orders(int argc, char **argv);
int verb_export_history(int argc, char **argv);
int verb_export_warehouses(int argc, char **argv);
int verb_replay(int argc, char **argv);
int verb_bench(int argc, char **argv);

#endif
