/*
 * recorder.h - writes history.edn during a run.
 *
 * Any number of threads may record events. The recorder assigns each event its index and time under
 * one lock, so the file is in real-time order. Record an invocation immediately before sending the
 * request, and a completion immediately after receiving the response.
 *
 * Events are buffered in one 64 KiB block, which is written when it is full and by recorder_flush.
 * Call recorder_flush about once a second, so that a run that dies leaves its history up to that
 * point. At worst the file then ends with a partial line, which the parser skips.
 *
 * Errors: after a write fails, nothing more is written, recorder_failed returns true, and
 * recorder_close returns false. The caller should end the run, because an incomplete history cannot
 * be checked.
 */
#ifndef JEPSEN_RECORDER_H
#define JEPSEN_RECORDER_H

#include "event.h"

struct recorder;

/* Creates the file, which must not exist, and starts the recorder's clock at 0. Returns NULL and
 * sets `error` on failure. */
struct recorder *recorder_open(const char *path, struct error *error);
/* Records the event, overwriting its index and time. Returns that time, in nanoseconds since the
 * start of the run. */
int64_t recorder_add(struct recorder *recorder, struct event event);
/* Returns the current time in nanoseconds since recorder_open. */
int64_t recorder_now_ns(const struct recorder *recorder);
bool recorder_flush(struct recorder *recorder);
[[nodiscard]] bool recorder_failed(struct recorder *recorder, struct error *error);
/* Writes the buffered events, syncs the file and frees the recorder. Returns false on an I/O
 * error. */
[[nodiscard]] bool recorder_close(struct recorder *recorder, struct error *error);

#endif
