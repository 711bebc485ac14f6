/*
 * wall_clocks.h - tracks the peers' wall clocks, and derives a time that a majority of the voters
 * supports.
 *
 * Every second, each node asks its peers for their wall clocks (PEER_PING, PEER_PONG). A peer reads
 * its clock at some point between the request and the reply. The times of the request and the reply
 * are measured on the local monotonic clock, so the reading's error is at most one round trip, even
 * if no clocks are synchronized. Each reading is stored as a lower bound and an error margin.
 *
 * The majority's time is the latest time that the clocks of a majority of the voters have reached.
 * This is analogous to Raft's commit index. For example, if three clocks show 10:00, 10:01 and
 * 15:00, the majority's time is 10:01. If only a minority of the clocks is wrong, the majority's
 * time is never later than the latest correct clock. If all clocks are known as well, the
 * majority's time is never earlier than the earliest correct clock. A single voter is its own
 * majority.
 *
 * The trusted time is the node's own clock, unless that differs from the majority's time by more
 * than LIMIT_CLOCK_SKEW_MS plus the measurement error. In that case, the majority's time is trusted
 * instead.
 *
 * The functions read no clock, and run on the event loop. Times are in milliseconds. The table
 * holds LIMIT_PEERS_KNOWN peers, and evicts the one that was pinged least recently.
 */
#ifndef NODE_CORE_WALL_CLOCKS_H
#define NODE_CORE_WALL_CLOCKS_H

#include <stddef.h>
#include <stdint.h>

#include "base/limits.h"

struct wall_clock {
    uint64_t id;       /* 0 if the slot is unused */
    uint64_t asked_ms; /* monotonic time of the last ping; 0 if none on this connection */
    bool is_known;
    uint64_t echo_ms;    /* monotonic time of the last ping that was answered */
    uint64_t heard_ms;   /* monotonic time at which the last usable reading arrived */
    int64_t offset_ms;   /* lower bound of the peer's clock, minus the local monotonic clock */
    uint32_t error_ms;   /* how far the peer's clock may be above that bound */
    uint64_t replied_ms; /* monotonic time of the last reply, usable as a reading or not */
    /* The newest ledger version that the peer supports; 0 if not reported on this connection. */
    uint32_t ledger_version_known;
};

/* A zero-initialized table is empty. */
struct wall_clocks {
    struct wall_clock peers[LIMIT_PEERS_KNOWN];
};

/* Discards the readings of a peer that has reconnected. */
void wall_clocks_connected(struct wall_clocks *clocks, uint64_t id);
/* Returns true if a ping to this peer is due, and records it as sent. The caller must then send the
 * ping, with `monotonic_ms` in it. */
bool wall_clocks_begin_ping(struct wall_clocks *clocks, uint64_t id, uint64_t monotonic_ms);
/* Records a reply. `echo_ms` is the monotonic time from the ping. The clock reading is ignored if
 * the round trip took longer than LIMIT_CLOCK_ROUND_MS. */
void wall_clocks_record_reply(struct wall_clocks *clocks, uint64_t id, uint64_t echo_ms,
                              int64_t peer_wall_ms, uint32_t ledger_version_known,
                              uint64_t monotonic_ms);

/* Returns the peer's record, or NULL if there is none. */
const struct wall_clock *wall_clocks_of(const struct wall_clocks *clocks, uint64_t id);
/* Gets how far the peer's clock is ahead of `wall_ms`. Returns false if there is no recent
 * reading. */
bool wall_clocks_offset(const struct wall_clocks *clocks, uint64_t id, uint64_t monotonic_ms,
                        int64_t wall_ms, int64_t *offset_ms);

/* The time derived from the voters' clocks. */
struct wall_time {
    bool is_known;  /* a majority of the clocks is known; if false, only own_ms is set */
    bool is_agreed; /* the clocks of a majority are within LIMIT_CLOCK_SKEW_MS of majority_ms */
    bool is_own;    /* `ms` comes from the local clock */
    int64_t ms;     /* the trusted time, as Unix time */
    int64_t own_ms; /* the local wall clock */
    int64_t majority_ms; /* the majority's time */
    int64_t latest_ms;   /* the known voter clock that is furthest ahead */
};
struct wall_time wall_clocks_time(const struct wall_clocks *clocks, uint64_t own_id,
                                  const uint64_t *voters, size_t voter_count, uint64_t monotonic_ms,
                                  int64_t wall_ms);

#endif
