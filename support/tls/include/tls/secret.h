/* secret.h - compares secrets in constant time, and wipes them after use. */
#ifndef TLS_SECRET_H
#define TLS_SECRET_H

#include "base/bytes.h"

bool secret_equal(struct bytes a, struct bytes b);
/* Wipes the buffer's memory and frees it. */
void secret_free(struct buffer *secret);

#endif
