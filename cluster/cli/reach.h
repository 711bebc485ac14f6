/*
 * reach.h - does anybody listen at the endpoints?
 *
 * The library tries until its time is up, for a cluster that is starting answers in the end. A
 * person with a wrong port in his command should hear of it sooner.
 */
#ifndef CLUSTER_REACH_H
#define CLUSTER_REACH_H

#include "base/error.h"
#include "verb.h"

/* Connects to each at the same time, and hangs up at once. True as soon as one takes the
 * connection, or when none has within `wait_ms` but not all have refused. False: every one refuses,
 * or can't be found or reached from here; `reason` has the words of the last. */
bool reach_any(const struct endpoints *endpoints, int wait_ms, struct error *reason);

#endif
