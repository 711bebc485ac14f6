/* archiver_metrics.h - serves the archiver's /metrics and /healthz over plain HTTP. */
#ifndef CLUSTER_ARCHIVER_METRICS_H
#define CLUSTER_ARCHIVER_METRICS_H

#include "archiver.h"

/* Accepts one connection, answers its request and closes it. Takes two seconds at most. */
void archiver_metrics_serve(struct archiver *archiver, int listener);

#endif
