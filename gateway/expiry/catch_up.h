/*
 * catch_up.h - finds the holds that expired while this gateway was not checking: before its start,
 * or during a gap between two scans. It searches the history for them, from the newest change back
 * to the last scan before the gap, but not beyond the window.
 *
 * Threads: the scanner only.
 */
#ifndef GATEWAY_EXPIRY_CATCH_UP_H
#define GATEWAY_EXPIRY_CATCH_UP_H

#include <holdfast/holdfast.h>

#include "base/bytes.h"
#include "base/error.h"
#include "expiry/late_orders.h"

/* Set the first three members, and zero the others. */
struct catch_up {
    const struct expiry_options *options;
    hf_client *client;
    struct late_orders *orders;

    /* --expiry-check-window, lowered to what request_retention allows; 0 until that is known */
    int64_t window_ms;
    int64_t scan_began_ms; /* of the last complete scan; 0 before the first */
    uint64_t scan_index;   /* the log index at which that scan began */
    bool has_gap;          /* a search must begin */
    uint64_t gap_index;    /* it must go back to this log index */
    /* The search in progress */
    bool is_searching;
    uint64_t search_index;
    int64_t since_ms;
    struct buffer page_token; /* NUL-terminated, or empty for the first page */
};

/* Records a scan that has listed all holds that are due. */
void catch_up_record_scan(struct catch_up *catch_up, int64_t began_ms, int64_t ended_ms,
                          uint64_t log_index);
/* Makes the next search cover the whole window. */
void catch_up_reset(struct catch_up *catch_up);
/* Returns true if expired holds may still be missing from the queue. */
bool catch_up_is_behind(const struct catch_up *catch_up);

enum catch_up_step { CATCH_UP_MORE, CATCH_UP_PAUSE, CATCH_UP_FAILED };
/* Queues the expired holds in one page of the history. */
enum catch_up_step catch_up_continue(struct catch_up *catch_up, struct error *error);
void catch_up_free(struct catch_up *catch_up);

#endif
