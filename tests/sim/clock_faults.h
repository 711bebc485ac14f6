/*
 * clock_faults.h - wrong majorities of wall clocks.
 */
#ifndef TESTS_SIM_CLOCK_FAULTS_H
#define TESTS_SIM_CLOCK_FAULTS_H

#include "faults.h"

/* The node's wall clock has jumped. Sometimes makes a majority of the clocks jump with it, as a bad
 * time server would, and sets them back after `us`. */
void clock_faults_spread_jump(struct faults *faults, const struct sim_node *node, int64_t jump_ms,
                              uint64_t us);

#endif
