/*
 * endpoints.h - the table of known nodes, and the choice of a node for the next attempt. This
 * module uses no clock or I/O, and the caller manages the connections.
 *
 * One endpoint is preferred: the presumed leader. The preference changes when a reply names another
 * leader, or when the preferred endpoint fails.
 *
 * An endpoint that has failed is suspect for a period that doubles with each consecutive failure. A
 * suspect endpoint is chosen only if there is no alternative. A reply may name the current leader,
 * which is called a leader hint. A hint does not make a suspect endpoint preferred, because nodes
 * keep naming a dead leader for a short time.
 *
 * Every node of the cluster accepts every call, so choosing a follower only costs an extra hop. But
 * an address from a leader hint might belong to another cluster, so it is not chosen until it has
 * been verified (hints.h).
 *
 * Invariants: `preferred` is always a valid index, configured endpoints are never evicted, and
 * there are at most LIMIT_CLIENT_ENDPOINTS entries. The table is not thread-safe. Times are
 * milliseconds on a monotonic clock.
 */
#ifndef CLIENT_ENDPOINTS_H
#define CLIENT_ENDPOINTS_H

#include "base/error.h"
#include "base/limits.h"

#include <stddef.h>
#include <stdint.h>

/* Ordered from most to least trusted. */
enum endpoint_origin {
    ENDPOINT_CONFIGURED, /* configured by the application; never evicted */
    ENDPOINT_LEADER,     /* from a leader hint; may be evicted if the table is full */
    ENDPOINT_DIRECT,     /* the target of a single-node call; never chosen for other calls */
};

#define ENDPOINT_IDENTITY_BYTES 64

struct endpoint {
    char address[LIMIT_ADDRESS_BYTES + 1];
    enum endpoint_origin origin;
    /* True once the endpoint is known to be reachable. For an endpoint from a leader hint, a probe
     * must also have confirmed that the node has the identity below. */
    bool is_verified;
    bool is_probing; /* true while a probe is in flight */
    /* Identifies the node that a leader hint says is at this address. It begins with the cluster
     * id. "" if no hint has given one. */
    char identity[ENDPOINT_IDENTITY_BYTES + 1];
    uint32_t failures; /* number of consecutive failures */
    uint64_t failed_at_ms;
    uint64_t suspect_until_ms;
    /* These five are for long_attempts.h. */
    uint64_t epoch; /* the last epoch whose leader the node was seen to be or use; 0: none */
    uint64_t epoch_since_ms; /* from when that is known */
    uint64_t answered_ms;    /* when it last answered a command or a health check */
    bool is_leader;
    bool is_checking; /* true while that health check is in flight */
    uint64_t used_at_ms;
    uint32_t calls;   /* number of calls in flight; the entry is not evicted unless this is 0 */
    void *connection; /* owned by the caller; initially NULL */
};

struct endpoints {
    struct endpoint items[LIMIT_CLIENT_ENDPOINTS];
    size_t count;
    size_t preferred;
};

#define ENDPOINT_NONE SIZE_MAX

/* Initializes the table from a list such as "host:port,host:port", ignoring duplicates. Only the
 * length of each address is validated. `random` selects the first preferred endpoint, so that
 * clients spread across the nodes. Returns false if the list is invalid. */
[[nodiscard]] bool endpoints_init(struct endpoints *endpoints, const char *list, uint64_t random,
                                  struct error *error);

/* Returns true if the endpoint may be chosen for calls: it is either configured or verified. */
bool endpoint_is_usable(const struct endpoint *entry);
bool endpoint_is_suspect(const struct endpoint *entry, uint64_t now_ms);

/* Returns the index of the endpoint for the next attempt. */
size_t endpoints_choose(const struct endpoints *endpoints, uint64_t now_ms);
/* Like endpoints_choose, but starts at a random endpoint. For calls that need not go to the
 * leader. */
size_t endpoints_choose_any(const struct endpoints *endpoints, uint64_t random, uint64_t now_ms);
/* Like endpoints_choose_any, but for a read with max_age. Spreads the reads evenly over the
 * endpoints that are not suspect. */
size_t endpoints_choose_bounded(const struct endpoints *endpoints, uint64_t random,
                                uint64_t now_ms);

/* Returns `index`, or the next usable endpoint if the call has tried that one, and adds it to the
 * bit set *tried. Starts again once all are tried. Without a quorum, the one node that can answer a
 * read with max_age is suspect too, because it fails all other calls. */
size_t endpoints_choose_untried(const struct endpoints *endpoints, size_t index, uint64_t *tried);

/* Returns the index of an address, or ENDPOINT_NONE if it is not in the table. */
size_t endpoints_lookup(const struct endpoints *endpoints, const char *address);

/*
 * Returns the index of an address, and adds an entry if necessary. Returns ENDPOINT_NONE if the
 * address is empty or too long, or if no entry is available.
 *
 * If the table is full, the least recently used idle entry is evicted. Its connection is stored in
 * *dropped, and the caller must close it. Otherwise *dropped is NULL.
 */
size_t endpoints_find_or_add(struct endpoints *endpoints, const char *address,
                             enum endpoint_origin origin, uint64_t now_ms, void **dropped);

/* Marks the endpoint as in use until the matching endpoints_end. */
void endpoints_begin(struct endpoints *endpoints, size_t index, uint64_t now_ms);
/* Records a reply, which clears the endpoint's failures. */
void endpoints_answered(struct endpoints *endpoints, size_t index);
/* Records a failed attempt, and makes the endpoint suspect. An attempt that began before the last
 * recorded failure is ignored. One outage therefore counts as one failure, even if it fails many
 * calls. */
void endpoints_failed(struct endpoints *endpoints, size_t index, uint64_t began_at_ms,
                      uint64_t now_ms);
void endpoints_end(struct endpoints *endpoints, size_t index);

/* Records that a node named this endpoint as the leader. The endpoint becomes preferred if it is
 * verified and not suspect. */
void endpoints_leader_named(struct endpoints *endpoints, size_t index, uint64_t now_ms);

#endif
