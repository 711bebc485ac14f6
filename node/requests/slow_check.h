/*
 * slow_check.h - keeps a call whose permission check was given up as slow (storage/attempt.h).
 *
 * The thread pool runs the check on a view, which brings its records into the page cache. That
 * result is discarded, because only a check on the event loop sees the current state and takes
 * claims (access/claims.h). The call is then handled again, as if it had just arrived.
 *
 * The call waits in the queue of reads, and counts against that queue's limits.
 *
 * Threads: event loop only.
 */
#ifndef NODE_SLOW_CHECK_H
#define NODE_SLOW_CHECK_H

#include "requests.h"

/* Handles a call's commands. Returns false, with no effect, if it gave up `attempt`. */
typedef bool (*slow_check_handler)(void *context, struct rpc_call *call, struct bytes message,
                                   struct state_attempt *attempt);

/* Takes over the call, and copies the message. `kind` is 0 for Execute. */
void slow_check_start(struct requests *requests, struct rpc_call *call,
                      enum ledger_command_kind kind, struct bytes message,
                      slow_check_handler handler, void *context);

#endif
