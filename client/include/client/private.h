/*
 * private.h - functions of libholdfast for the project's own programs. The installed
 * libraries do not export them.
 */
#ifndef CLIENT_PRIVATE_H
#define CLIENT_PRIVATE_H

#include "holdfast/holdfast.h"

/* Makes the client send reservations apart from the other commands of a batch, so that an
 * overloaded leader does not skip payments with them. Call this before the client's first call. It
 * also applies to delegated clients. */
void client_separate_reservations(hf_client *client);

/* Lets a command wait for a responsive leader until its deadline, instead of retrying it after the
 * attempt timeout (long_attempts.h). The same conditions apply. */
void client_allow_long_attempts(hf_client *client);

/* Like hf_submit_requests, for one request that its caller may abandon. Once another thread has set
 * *is_abandoned, the call is not retried. Its long attempt is cancelled too, if the other calls of
 * its batch are abandoned as well. The flag must stay valid until `callback` runs. */
int client_submit_abandonable(hf_client *client, const hf_request *request,
                              const hf_call_options *options, const _Atomic bool *is_abandoned,
                              hf_results_callback callback, void *user);

/* The asynchronous form of hf_get_order; see hf_submit. */
int client_submit_get_order(hf_client *client, const char *order_id, const hf_call_options *options,
                            void (*callback)(void *user, hf_order *order), void *user);

/* How a client's commands have travelled. A call with several commands counts as one command. */
struct client_traffic {
    uint64_t answered;  /* commands that got a verdict from the ledger */
    uint64_t forwarded; /* those of them whose verdict a follower relayed */
    uint64_t batches;   /* requests into which the library combined the commands of several calls */
};

/* Adds the counts of the client and its delegated clients to `sum`. Thread-safe. */
void client_add_traffic(const hf_client *client, struct client_traffic *sum);

#endif
