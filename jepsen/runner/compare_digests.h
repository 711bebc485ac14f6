/*
 * compare_digests.h - records the state digests of all nodes at one log index, for the `digests`
 * checker to compare.
 *
 * All nodes are asked concurrently for an index that is slightly ahead of the applied index. Each
 * node waits until it reaches that index. If a node is already past the index or does not respond,
 * the history records a failed read, and digests_read still succeeds.
 *
 * digests_read fails if it cannot create a thread or a client. Only the nemesis thread may call it.
 */
#ifndef JEPSEN_COMPARE_DIGESTS_H
#define JEPSEN_COMPARE_DIGESTS_H

#include <stdatomic.h>

#include "nodes.h"
#include "recording_client.h"

struct digests_options {
    struct recorder *recorder;
    struct network *network;
    struct nodes *nodes;
    atomic_uint *processes; /* counter for process numbers that no other client uses */
    uint32_t host;          /* the host from which the requests are sent */
    uint32_t timeout_ms;
    const hf_tls *tls; /* NULL for plaintext */
};

/* Reads the digests, and stores the number of nodes that returned one in `responded`. */
[[nodiscard]] bool digests_read(const struct digests_options *options, uint32_t *responded,
                                struct error *error);

#endif
