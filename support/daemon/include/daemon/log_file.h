/*
 * log_file.h - writes the log to a file instead of stderr.
 *
 * A dedicated thread does the writing, so a slow, full or failed disk blocks no other thread. The
 * queue is bounded. Lines that do not fit or cannot be written are dropped, and their number is
 * logged once writing succeeds again.
 *
 * Threads: only the main thread may call log_file_open. Any thread may call the other functions.
 */
#ifndef DAEMON_LOG_FILE_H
#define DAEMON_LOG_FILE_H

#include <stddef.h>

#include "base/error.h"

/* Starts appending to this file, and creates it if necessary. NULL stops logging to a file. Calling
 * it again with the same path reopens the file, as logrotate requires. If the file cannot be
 * opened, returns false and keeps the current one. */
[[nodiscard]] bool log_file_open(const char *path, struct error *error);
/* Checks that the file could be opened, without creating it. */
[[nodiscard]] bool log_file_check(const char *path, struct error *error);

/* Queues a line from log.c. Returns false if no log file is open. */
bool log_file_enqueue(const char *line, size_t len);
/* Waits up to a second for all queued lines to be written. Call it before the process exits. */
void log_file_flush(void);

#endif
