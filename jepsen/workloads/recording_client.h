/*
 * recording_client.h - a client of the cluster that records what it saw: each call is an invocation
 * and a completion in the history, under a process of its own.
 *
 * Nothing is retried silently: by default an attempt that may have been executed is not repeated
 * and is an info; a client made with `resends` leaves repetition to the library, as order services
 * do, and the history has `:attempts`. After an info the client goes on as a new process.
 *
 * ok, fail, info: HF_OK is ok; another verdict of the ledger is a fail with a verdict; of negative
 * ones HF_OUTCOME_UNKNOWN and what may have been executed are info, the rest a fail with an error.
 * A read that got no answer is a fail. Repeated reads are one operation: nothing is executed.
 *
 * Identities: a command that only a request id tells from its repetition gets one here where it
 * names none, for the history has to name what was sent.
 *
 * Threads: one client, one thread; any number of clients on one recorder. Ownership: answers belong
 * to the client and live until its next call.
 */
#ifndef JEPSEN_RECORDING_CLIENT_H
#define JEPSEN_RECORDING_CLIENT_H

#include <stdatomic.h>

#include "base/random.h"
#include "recorder.h"

struct client_options {
    struct recorder *recorder;
    atomic_uint *processes; /* the next process' number; shared by all clients of a run */
    const char *endpoints;
    uint32_t timeout_ms;
    const hf_tls *tls; /* outlives the client; NULL: plain */
    bool resends;
    uint64_t seed;
};

struct client;

struct client *client_open(const struct client_options *options, struct error *error);
void client_close(struct client *client);
struct random *client_random(struct client *client);
/* Ends the library's client and goes on with another, as a program that has been restarted. False:
 * there can't be another, and it stays as it is. */
bool client_reopen(struct client *client, struct error *error);
/* The cluster's members have changed: the same, with these; nothing, where it has them already. */
bool client_set_endpoints(struct client *client, const char *endpoints, struct error *error);
/* The largest log index that it has been told; 0: none. */
uint64_t client_log_index(const struct client *client);
/* Operations that it has recorded; any thread. */
uint64_t client_operations(const struct client *client);

enum client_outcome { CLIENT_OK, CLIENT_REFUSED, CLIENT_FAILED, CLIENT_UNKNOWN };

/* A command; recorded, and answered in *answer (NULL where there was none). */
enum client_outcome client_command(struct client *client, const hf_command *command,
                                   const hf_result **answer);
/* The same, with what hf_command can't say. Of a policy the history has the safety stock, of a
 * warehouse whether it is enabled: a request names that, and nothing else of them. */
enum client_outcome client_request(struct client *client, const hf_request *request,
                                   const hf_result **answer);
/* An atomic Execute of up to CLIENT_BATCH commands; one outcome, and an operation for each. No two
 * of them are the same request again: `request_id` is for all. */
#define CLIENT_BATCH 8
enum client_outcome client_batch(struct client *client, const hf_request *requests, uint32_t count,
                                 const char *request_id, const hf_results **answer);
enum client_outcome client_read_stock(struct client *client, const hf_line *stocks, size_t count,
                                      const hf_call_options *options, const hf_stock_list **answer);
enum client_outcome client_check_stock(struct client *client, const hf_line *lines, size_t count,
                                       const hf_call_options *options,
                                       const hf_availability **answer);
enum client_outcome client_read_order(struct client *client, const char *order,
                                      const hf_call_options *options, const hf_order **answer);
enum client_outcome client_read_item(struct client *client, const char *sku);
/* All pages, as one operation, at one index or later ones; recorded with the last page's index.
 * row_count may be NULL. */
enum client_outcome client_read_history(struct client *client, const char *sku, uint32_t warehouse,
                                        uint32_t *row_count);
/* Follows the ledger's events, from the oldest on, as one consumer: takes what there is of these
 * SKUs, and waits for the first if there is none. What it has taken it has kept, with its position;
 * but if it is `killed` before that, it has neither. One operation. CLIENT_FAILED: it was told
 * nothing.
 *
 * client_reopen ends its stream as a killed process does. The next call goes on from its position,
 * at any node. */
struct client_feed {
    const char *consumer;
    const char *sku_prefix;
    uint32_t wait_ms;
    bool killed;
};
/* age_ms: it has everything that had been acknowledged so long before the call; -1: there may be
 * more. */
enum client_outcome client_read_events(struct client *client, const struct client_feed *feed,
                                       int64_t *age_ms);
/* Has it been told anything so? */
bool client_follows_events(const struct client *client);
/* One node's digest at exactly this index, recomputed from its records (hf_verify_at); 0: at what
 * it has applied. Look at `sound` too: a node whose records break an invariant may be equal to
 * others that do. */
enum client_outcome client_read_digest(struct client *client, uint32_t node, const char *endpoint,
                                       uint64_t at_index, uint32_t timeout_ms,
                                       const hf_verification **answer);

#endif
