/*
 * recording_client.h - a cluster client that records each call in the history, as an invocation and
 * a completion. Each client has its own process number, which identifies it in the history.
 *
 * By default, the client does not retry an attempt that may have been executed. A client with
 * `resends` lets the library retry, as a real order service would, and records the number of
 * attempts as `:attempts`.
 *
 * The completion of a command has one of these types:
 * - :ok if the verdict is HF_OK.
 * - :fail with a verdict if the ledger refused the command.
 * - :info if there is no verdict and the command may have been executed, as with
 *   HF_OUTCOME_UNKNOWN. The client then continues under a new process number.
 * - :fail with an error otherwise.
 *
 * A read without a response is recorded as :fail. A read and its retries count as one operation,
 * because reads have no effect.
 *
 * If a command needs a request id to be idempotent and has none, the history records a fresh one. A
 * client with `resends` does not send that id, so that the library must generate an id and keep it
 * in all attempts. The workload cannot repeat such a command, so the two ids are equivalent.
 *
 * Each client may be used by one thread at a time. Any number of clients can share a recorder.
 * Responses belong to the client and are valid until its next call.
 */
#ifndef JEPSEN_RECORDING_CLIENT_H
#define JEPSEN_RECORDING_CLIENT_H

#include <stdatomic.h>

#include "base/random.h"
#include "handles.h"
#include "recorder.h"

struct client_options {
    struct recorder *recorder;
    atomic_uint *processes;  /* next free process number, shared between clients */
    struct handles *handles; /* must outlive the client */
    struct handle_options handle;
    uint64_t seed;
};

struct client;

struct client *client_open(const struct client_options *options, struct error *error);
void client_close(struct client *client);
struct random *client_random(struct client *client);
/* Replaces the client's handle with a newer one, as if the program had restarted. Other clients
 * keep the old handle. Returns false and changes nothing if that fails. */
[[nodiscard]] bool client_reopen(struct client *client, struct error *error);
/* Reopens the client with new endpoints after a membership change. Does nothing if the endpoints
 * are unchanged. */
[[nodiscard]] bool client_set_endpoints(struct client *client, const char *endpoints,
                                        struct error *error);
/* Returns the highest log index in any response so far, or 0 if there was none. */
uint64_t client_log_index(const struct client *client);
/* Returns the number of operations that the client has recorded. Thread-safe. */
uint64_t client_operations(const struct client *client);
/* Returns how many of those operations got a response. */
uint64_t client_responses(const struct client *client);
/* While this is on, client_command and client_request send two copies of their command in one
 * Execute, so that both reach the same log entry. Each copy is recorded as an operation. The
 * caller gets a single outcome, and must not ask for the response. */
void client_set_duplicating(struct client *client, bool is_duplicating);

enum client_outcome { CLIENT_OK, CLIENT_REFUSED, CLIENT_FAILED, CLIENT_UNKNOWN };

/* Sends a command and records it. If `answer` is not NULL, *answer is set to the result, or to NULL
 * if there was no response. */
enum client_outcome client_command(struct client *client, const hf_command *command,
                                   const hf_result **answer);
/* Like client_command, but for requests with fields beyond hf_command. The history records only
 * some of those fields:
 * - SetPolicy: the safety stock, which the request should therefore set.
 * - PutWarehouse: `enabled`, which the request should therefore set.
 * - PutQuota: the quantity and the priority.
 * - An order: at most one purchase limit, which must cover all lines. */
enum client_outcome client_request(struct client *client, const hf_request *request,
                                   const hf_result **answer);
/* client_batch sends up to CLIENT_BATCH commands as one atomic Execute. It records one operation
 * per command, and returns a single outcome. `request_id` identifies the whole batch, and the
 * commands are not deduplicated individually. */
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
/* Reads all pages of a stock level's history, and records them as one operation at the last page's
 * log index. `row_count` may be NULL. */
enum client_outcome client_read_history(struct client *client, const char *sku, uint32_t warehouse,
                                        uint32_t *row_count);
/* The parameters of client_read_events. `consumer` is the consumer's name in the history. If
 * `killed` is true, the consumer simulates a crash before it stores the events and its position. */
struct client_feed {
    const char *consumer;
    const char *sku_prefix;
    uint32_t wait_ms;
    bool killed;
};
/*
 * Reads the available change feed events for the feed's SKUs, and records them as one operation.
 * Waits up to `wait_ms` if there are none. The first call starts at the oldest change, and later
 * calls continue from the stored position. Returns CLIENT_FAILED if the stream failed before any
 * event arrived, or if `killed` is set.
 *
 * Sets *age_ms to how far the consumer may lag. For example, 200 means that the consumer now has
 * every change that was acknowledged 200 ms or more before the call. *age_ms is -1 if there may be
 * more events.
 *
 * client_reopen closes the stream, as a crash would. The next call then resumes on any node.
 */
enum client_outcome client_read_events(struct client *client, const struct client_feed *feed,
                                       int64_t *age_ms);
/* Returns true if the client has stored a change feed position. */
bool client_follows_events(const struct client *client);
/* Reads one node's digest at exactly `at_index`, or at its applied index if `at_index` is 0. The
 * node recomputes the digest from its records (hf_verify_at). Callers should also check the
 * response's `sound` flag, which is true only if the ledger's invariants hold. Equal digests do not
 * prove that, because all nodes may have the same defect. */
enum client_outcome client_read_digest(struct client *client, uint32_t node, const char *endpoint,
                                       uint64_t at_index, uint32_t timeout_ms,
                                       const hf_verification **answer);

#endif
