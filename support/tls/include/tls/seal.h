/* seal.h - authenticated encryption of short messages, with AES-256-GCM and a random nonce. */
#ifndef TLS_SEAL_H
#define TLS_SEAL_H

#include "base/bytes.h"

#define SEAL_KEY_BYTES 32

/* Appends the nonce, the ciphertext and the tag to `out`. Aborts if OpenSSL lacks memory or
 * randomness. */
void seal(const uint8_t key[SEAL_KEY_BYTES], struct bytes plain, struct buffer *out);
/* Appends the message to `out`. Returns false, and appends nothing, unless `key` sealed it. */
bool seal_open(const uint8_t key[SEAL_KEY_BYTES], struct bytes sealed, struct buffer *out);

#endif
