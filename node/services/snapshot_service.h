/* snapshot_service.h - reports on snapshots in the Status reply and in the node's log messages. */
#ifndef NODE_SNAPSHOT_SERVICE_H
#define NODE_SNAPSHOT_SERVICE_H

#include <stdint.h>

#include "holdfast/v1/cluster.pb-c.h"

struct core;

/* Storage for the messages that a StatusResponse points to. It must stay valid until the response
 * is serialized. */
struct snapshot_description {
    Google__Protobuf__Timestamp taken;
    Holdfast__V1__Fetching fetching;
};

/* The snapshot status that was last logged. Zero-initialize. */
struct snapshot_seen {
    /* The log index of this node's stored snapshot. */
    uint64_t index;
    uint64_t fetched_index; /* the log index of the snapshot being received, or 0 */
    /* The id of the node that is sending a snapshot, or 0. */
    uint64_t fetched_from;
    uint64_t audit_count;
    uint64_t installed_count;
};

/* Logs the snapshot activity since the previous call. Call it periodically. */
void snapshot_service_log(struct snapshot_seen *seen, const struct core *core);

/* Fills in the snapshot fields of `response`, which then points into `description`. */
void snapshot_service_describe(const struct core *core, struct snapshot_description *description,
                               Holdfast__V1__StatusResponse *response);

#endif
