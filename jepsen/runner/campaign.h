/*
 * campaign.h - executes a series of runs. A campaign runs each workload once, or, in a soak test,
 * cycles through the workloads until its time is up. It stops at the first run that is not valid,
 * and keeps that run's directory.
 *
 * The first run uses the campaign's seed, and each further run increments it. A nemesis is a type
 * of fault. Nemeses that have run less often than others are scheduled first in the next run
 * (--first), so that a soak test covers all of them early.
 *
 * Each run is a separate process, so runs cannot affect each other. A soak test keeps the histories
 * and plots of only its last CAMPAIGN_KEPT valid runs, which bounds its disk usage.
 */
#ifndef JEPSEN_CAMPAIGN_H
#define JEPSEN_CAMPAIGN_H

#include "run.h"

#define CAMPAIGN_KEPT 10

/* Runs the campaign and returns the status of its last run. All earlier runs were valid. */
enum run_status campaign_execute(const struct chaos_options *options);

#endif
