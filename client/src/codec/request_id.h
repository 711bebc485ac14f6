/*
 * request_id.h - generates request ids for commands that have none.
 *
 * An id has 100 random bits. Even among 10^12 commands in one day, the chance of a collision is
 * below one in a million. Generating an id is thread-safe and cannot fail.
 */
#ifndef CLIENT_REQUEST_ID_H
#define CLIENT_REQUEST_ID_H

#include <stdint.h>

#define REQUEST_ID_LENGTH 20

/* Writes a new NUL-terminated id. now_ms is the wall-clock time. */
void request_id_make(char id[REQUEST_ID_LENGTH + 1], int64_t now_ms);

#endif
