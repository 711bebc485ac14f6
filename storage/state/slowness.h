/*
 * slowness.h - decides whether an attempt (storage/attempt.h) is waiting for the disk.
 *
 * An attempt is slow once it has spent SLOW_AFTER_MS in RocksDB, and its thread has then blocked
 * SLOW_AFTER_BLOCKS times. Time alone never suffices: a thread that is short of processor time is
 * preempted, but does not block, and another thread would be no faster.
 *
 * A NULL attempt is never slow.
 */
#ifndef STORAGE_SLOWNESS_H
#define STORAGE_SLOWNESS_H

#include "base/error.h"
#include "storage/attempt.h"

enum { SLOW_AFTER_MS = 10, SLOW_AFTER_BLOCKS = 16 };

/* Call it before using RocksDB. Returns false if the attempt is slow. */
bool slowness_begin(struct state_attempt *attempt);
/* Adds the time since the last call of either function. Returns false if the attempt is slow. */
bool slowness_update(struct state_attempt *attempt);
/* Gives up a slow attempt, sets `error` and returns false. */
bool slowness_give_up(struct state_attempt *attempt, struct error *error);

#endif
