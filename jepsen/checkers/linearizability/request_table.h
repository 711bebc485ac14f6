/*
 * request_table.h - locates each request id in the log.
 *
 * All calls with the same request id take effect at most once. This table bounds the log position
 * at which that happened. The helpers then determine which of several requests can be the latest
 * one at a given position. A log position is called a "key" (see log_order.h).
 *
 * The table is used by checkers that compare a command with a value written by another command,
 * such as a setting or a counted quantity.
 */
#ifndef JEPSEN_REQUEST_TABLE_H
#define JEPSEN_REQUEST_TABLE_H

#include "log_order.h"

struct request_span {
    uint32_t first; /* first call that may have been executed, or NAME_NONE */
    /* The call whose response has the lowest key, or NAME_NONE if no call has a response. */
    uint32_t first_response;
    uint64_t from;  /* the request took effect after this key */
    uint64_t until; /* it took effect at or before this key; KEY_NEVER if there is no response */
};

/* Returns an array that is indexed like history.texts. For a string that is not a request id,
 * `first` is NAME_NONE. The caller frees the array. */
struct request_span *request_table(const struct history *history);

/* Returns whether the request may have succeeded, which means that no response refused it. */
static inline bool request_may_have_succeeded(const struct history *history,
                                              const struct request_span *request_span)
{
    return request_span->first != NAME_NONE &&
           (request_span->first_response == NAME_NONE ||
            history->operations.items[request_span->first_response].verdict == HF_OK);
}

/* Helps to find which of several requests that overwrite each other can be the latest at `key`.
 *
 * If request A certainly took effect before `key`, then A has overwritten every request that took
 * effect at or before A's `from`. The "cutoff" is the largest `from` among the requests that
 * certainly precede `key`. For example, a request with from = 10 and until = 15 gives a cutoff of
 * 10 at key 20. A request with until = 8 then cannot be the latest.
 *
 * To compute the cutoff, call this once for each request. Pass 0 as `since` in the first call, and
 * the previous result after that. */
static inline uint64_t
request_overwrite_cutoff(uint64_t since, const struct request_span *request_span, uint64_t key)
{
    return request_span->until < key && request_span->from > since ? request_span->from : since;
}
/* Returns whether this request can be the latest write at `key`. `since` is the cutoff that
 * request_overwrite_cutoff computed over all the requests. */
static inline bool request_may_be_latest(const struct request_span *request_span, uint64_t since,
                                         uint64_t key)
{
    return request_span->until > since && request_span->from < key;
}

#endif
