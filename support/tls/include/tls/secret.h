/*
 * secret.h - texts that somebody is known by: compared in constant time, and wiped when they are
 * done with.
 */
#ifndef TLS_SECRET_H
#define TLS_SECRET_H

#include "base/bytes.h"

bool secret_equal(struct bytes a, struct bytes b);
/* buffer_free, and nothing of it stays in memory. */
void secret_free(struct buffer *secret);

#endif
