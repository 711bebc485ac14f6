/*
 * recording.h - internal definitions of the recording client (recording_client.h).
 *
 * As in Jepsen, a "process" is a logical client in the history, with one operation at a time.
 * Between recording_invoke and recording_complete, a client keeps its process number and records
 * no other operations, except through recording_invoke_concurrent. After an :info completion
 * (unknown outcome), the client takes a new process number.
 */
#ifndef JEPSEN_RECORDING_H
#define JEPSEN_RECORDING_H

#include "recording_client.h"

struct client {
    struct recorder *recorder;
    /* The next free process number, shared by all clients. */
    atomic_uint *processes;
    struct handles *handles;
    struct handle_options handle;
    char *endpoints;    /* the storage of handle.endpoints */
    hf_client *library; /* other clients may share it */
    struct random random;
    uint32_t process;
    uint32_t requests; /* number of request ids generated so far */
    uint64_t seed;
    uint64_t log_index; /* highest log index in any response */
    atomic_uint_fast64_t operations;
    uint64_t responses;
    bool is_duplicating;
    hf_watch *watch;              /* open change feed stream, or NULL */
    char *position;               /* position of the last stored event, or NULL */
    void *answer;                 /* the library's last response, owned by the client */
    struct buffer lines;          /* the current operation's lines, as struct event_line */
    struct buffer response_items; /* the response's stock levels, lines, failed lines or rows */
    struct buffer row_texts;      /* storage for the strings in those rows */
};

/* Frees the previous response, and records the invocation of `invocation`. */
void recording_invoke(struct client *client, struct event *invocation);
/* Records an invocation under a new single-use process, for an operation that overlaps the client's
 * own. */
void recording_invoke_concurrent(struct client *client, struct event *invocation);
/* Records the completion of `invocation`, and returns its outcome. The caller sets the type and the
 * response fields of `answer`. The event's function, process number and order id are copied from
 * `invocation`. */
enum client_outcome recording_complete(struct client *client, const struct event *invocation,
                                       struct event *answer);
/* Records that there was no response: as :info if `may_have_executed` is true, otherwise as
 * :fail. */
enum client_outcome recording_no_response(struct client *client, const struct event *invocation,
                                          hf_verdict verdict, const char *message,
                                          bool may_have_executed);

/* Sends and records two copies of the request (see client_set_duplicating). */
enum client_outcome recording_send_twice(struct client *client, const hf_request *request);

/* Converts a request to an invocation event. The event's lines are stored in the client's
 * buffer. */
struct event recording_invocation(struct client *client, const hf_request *request);
/* Storage for the arrays of the event that recording_answer returns. */
struct recording_storage {
    struct event_stock stock;
    uint32_t placed[EVENT_LINES];
};
/* Converts a result to a completion event. `placed` lists the lines with the warehouses that the
 * ledger chose. The event points into `storage` and into the client's buffers. */
struct event recording_answer(struct client *client, const struct event *invocation,
                              const hf_result *result, const hf_line *placed, size_t placed_count,
                              struct recording_storage *storage);
struct event_stock recording_stock(const hf_stock *stock, const hf_stock_details *details);
/* Converts a history row, leaving its string fields empty. */
struct event_row recording_row(const hf_history_row *row, const hf_history_details *details);

/* These two functions convert the library's lines to the history's types. The results are stored in
 * the client's buffers, and are valid until the next operation. */
const struct event_line *recording_lines(struct client *client, const hf_line *lines, size_t count);
const struct event_failed_line *recording_failed(struct client *client,
                                                 const hf_failed_line *failed, size_t count);

#endif
