/*
 * reach.h - checks whether anything listens at the endpoints.
 *
 * The client library retries until its timeout, because the cluster may still be starting. This
 * check lets the CLI report a mistake such as a wrong port sooner.
 */
#ifndef CLUSTER_REACH_H
#define CLUSTER_REACH_H

#include "base/error.h"
#include "cli.h"

/* Opens a TCP connection to all endpoints in parallel, and closes the connections again. Returns
 * true as soon as one endpoint accepts, or if an attempt is still pending after `wait_ms`. Returns
 * false if every endpoint refuses the connection, cannot be resolved or is unreachable. `reason`
 * then describes the last failure. */
[[nodiscard]] bool reach_any(const struct endpoints *endpoints, int wait_ms, struct error *reason);

#endif
