/*
 * log_file.h - the file that the log goes to, where it does not go to stderr.
 *
 * A thread of its own writes it: a disk that is slow, full or gone holds nobody up. What waits is
 * bounded; lines beyond that, and those that can't be written, are dropped and counted, and a line
 * says how many as soon as there is room again. Threads: any, but log_file_open: the main one.
 */
#ifndef DAEMON_LOG_FILE_H
#define DAEMON_LOG_FILE_H

#include <stdbool.h>
#include <stddef.h>

#include "base/error.h"

/* Appends to this file from now on, and makes it if it is not there; NULL: to none. Called again
 * with the same path it opens the file anew, which may have been renamed meanwhile (logrotate).
 * False, and all stays as it was: it can't be opened. */
bool log_file_open(const char *path, struct error *error);
/* Could it be opened? Makes nothing. */
bool log_file_check(const char *path, struct error *error);

/* For log.c. False: there is no file. */
bool log_file_take(const char *line, size_t len);
/* Until all is written, for a second at most: before the process ends. */
void log_file_flush(void);

#endif
