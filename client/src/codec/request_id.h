/*
 * request_id.h - an id for a command that its program has given none.
 *
 * It has 100 random bits: among the 10^12 commands of a busy day no two share an id, but for a
 * chance of one in a million. Threads: any. Errors: none.
 */
#ifndef CLIENT_REQUEST_ID_H
#define CLIENT_REQUEST_ID_H

#include <stdint.h>

#define REQUEST_ID_LETTERS 20

/* Ends with a NUL. `now_ms` is the wall clock's. */
void request_id_make(char id[REQUEST_ID_LETTERS + 1], int64_t now_ms);

#endif
