/*
 * holdfast.h - libholdfast, the C client for a Holdfast cluster.
 *
 *     hf_options options;
 *     hf_options_init(&options);
 *     options.endpoints = "10.0.0.1:7070,10.0.0.2:7070,10.0.0.3:7070";
 *     hf_client *client = hf_client_open(&options);
 *     hf_line lines[] = {{"SKU-1", 1, 2}, {"SKU-2", 1, 1}};
 *     hf_verdict verdict = hf_reserve(client, "order-17", lines, 2, 0, NULL);
 *     if (verdict == HF_OK) ...
 *
 * Overview. A client manages its connections on one background thread, finds the leader, and
 * retries each command until it gets a reply or the deadline passes. Calls return a verdict.
 * Positive values are the ledger's decisions, of which only HF_OK is a success. Negative values are
 * errors, and indicate whether the command may have been executed. 0 is never returned.
 *
 * Idempotency. A command that is sent twice is executed once. The ledger recognizes the duplicate
 * by its request id, which the library generates if you give none. If a command reserves, deducts
 * or releases a whole order, the ledger also recognizes it by its order id. A verdict is final: a
 * delayed attempt cannot succeed after a refusal.
 *
 * Retries. After HF_OUTCOME_UNKNOWN, retry with the same order id, request id and requested_at_ms.
 * hf_result has the values that were used. A retry with a new request id is a new request, which
 * has two risks:
 * - A stock command may be executed twice.
 * - An order command is still executed at most once, because of its order id. But the ledger may
 *   refuse the retry, and then accept a delayed attempt of the original request.
 *
 * Values. Strings are NUL-terminated UTF-8. Ids (SKU, order, request) are 1 to 255 bytes, compared
 * byte for byte. Actor, reason, remark and trace id are at most 255 bytes. Quantities are 1 to
 * 2^53-1. Warehouse 0 means 1. Durations are in milliseconds, and timestamps in milliseconds since
 * 1970-01-01 UTC; 0 means absent.
 *
 * Ownership. Arguments are copied before a call returns. Each returned object (a `**out` parameter
 * or a callback argument) is a single allocation that includes its strings and arrays. The caller
 * owns it and frees it with hf_free, on any thread. The library never modifies it, and it may
 * outlive the client. Any `**out` parameter may be NULL. Otherwise it is set for every verdict, so
 * `message` is always available.
 *
 * Threads. A client is thread-safe. Callbacks run on the library's thread. They may call hf_submit,
 * but must not block, make blocking calls (refused with HF_INVALID_ARGUMENT) or close the client.
 * Concurrent calls are unordered: two calls are ordered only if the second begins after the first
 * returns. A client does not survive fork; open it in the child.
 *
 * Errors and limits. Errors are returned as verdicts; errno is not used. No input aborts the
 * process, but running out of memory does. A client has at most options.max_waiting calls and 64
 * MiB of requests in flight. Further calls fail immediately with HF_OVERLOADED.
 *
 * Compatibility. Programs written for an earlier release remain source and binary compatible.
 * Structs that the caller allocates do not change. New fields go into hf_request, which begins with
 * its size. A newer library reads the fields that an older program lacks as zero. An older library
 * refuses a request that sets a field it does not know. Returned objects may grow at the end, but
 * the elements of their arrays do not. Any enum may gain values. The soname identifies the ABI.
 *
 * This is the only header to include. The declarations are in these headers:
 *
 *     Basics      verdicts.h, client.h
 *     Commands    requests.h, commands.h, explicit.h (guards against forgotten fields)
 *     Reads       stock.h, orders.h, warehouses.h, transfers.h, counts.h, history.h, settings.h,
 *                 users.h, messages.h (new reads, and new fields of replies), iterators.h (pages)
 *     Changes     watch.h
 *     Operations  node.h, membership.h, enrollment.h, backup.h
 *     Tests       testing.h (a throwaway node)
 */
#ifndef HOLDFAST_HOLDFAST_H
#define HOLDFAST_HOLDFAST_H

#include "backup.h"
#include "client.h"
#include "commands.h"
#include "counts.h"
#include "enrollment.h"
#include "history.h"
#include "membership.h"
#include "node.h"
#include "orders.h"
#include "requests.h"
#include "settings.h"
#include "stock.h"
#include "transfers.h"
#include "users.h"
#include "verdicts.h"
#include "warehouses.h"
#include "watch.h"

#include "messages.h"

#include "explicit.h"
#include "iterators.h"
#include "testing.h"

#endif
