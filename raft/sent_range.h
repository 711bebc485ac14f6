/*
 * sent_range.h - keeps a leader from repeating entries that are still in transit to a follower
 * (rule 14 in docs/internals/replication.md).
 *
 * libraft probes a follower that rejects an append or is briefly silent, and repeats the probe's
 * entries at every heartbeat. On a slow link, those copies would displace all new entries.
 *
 * A connection delivers in order, and each result echoes the time of the last append that arrived.
 * Once the follower echoes a later time than that of the range, or rejects an append of that time,
 * its entries have arrived or are lost, and may be sent again. Waiting only for a rejection would
 * not do: if the last frames are lost, empty probes succeed forever.
 */
#ifndef RAFT_SENT_RANGE_H
#define RAFT_SENT_RANGE_H

#include <stdint.h>

/* The consecutive entries that were last sent to a peer over the current connection. */
struct sent_range {
    uint64_t term;       /* in which they were sent; 0 if there are none */
    uint64_t prev_index; /* the entry before the first one */
    uint64_t last_index;
    uint64_t last_term;
    uint64_t sent_ms; /* when the last one was sent */
    /* A repeated append must not extend a range that was cut short, because each probe would add as
     * much again to the queue. */
    bool is_cut_short;
    /* Nor must it after a rejection, because steady traffic would keep sent_ms ahead of the echo.
     * This is cleared when the match index advances, because the rejection may have been for an
     * append that preceded the range. If entries were lost, another rejection follows. */
    bool is_rejected;
    uint64_t rejected_ms; /* the time that the last rejection echoed */
};

/* The entries of an append that are worth sending. */
enum sent_range_choice {
    SEND_ALL,
    SEND_FEW, /* about one frame, because the follower may reject them */
    SEND_NEW, /* only those after the range */
    SEND_NONE,
};

/* Chooses the entries for an append that follows prev_index. echoed_ms is the latest time that the
 * peer has echoed. */
enum sent_range_choice sent_range_choose(const struct sent_range *range, uint64_t term,
                                         uint64_t prev_index, uint64_t match_index,
                                         uint64_t echoed_ms);
/* Extends the range if `sent` follows it directly, and otherwise replaces it. */
void sent_range_record(struct sent_range *range, struct sent_range sent);

#endif
